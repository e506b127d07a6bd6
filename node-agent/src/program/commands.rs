//! The subcommands, and `--check-config`.

use super::flags::{Command, Flags};
use clap::CommandFactory as _;
use millpool_agent_remote::consent::Rule;
use millpool_agent_runtime::config::{self, Config};
use millpool_agent_runtime::process::{EXIT_CONFIG, EXIT_FAILED, EXIT_STOPPED};
use millpool_agent_runtime::recording::replay;
#[cfg(windows)]
use millpool_agent_runtime::service;
use millpool_agent_runtime::{console, join, probe};
use std::io::Write as _;
use std::path::Path;
use std::process::ExitCode;

/// Runs a subcommand.
pub(crate) fn run(command: Command, flags: &Flags) -> ExitCode {
    match command {
        Command::Console(console) => ExitCode::from(open_console(console, flags)),
        Command::Samples(samples) => ExitCode::from(show_samples(samples, flags)),
        Command::Probe(request) => ExitCode::from(probe_endpoint(*request, flags)),
        Command::Replay(replay) => finish("replay", replay::run(&replay)),
        Command::Join(join) => finish("join", join::run(join, &flags.config)),
        #[cfg(windows)]
        Command::Service(command) => finish("service", service::run(&command, &flags.config)),
        Command::Completions { shell } => print_completions(shell),
    }
}

/// Prints the warnings and a summary of a valid configuration.
pub(crate) fn check_config(config: &Config, file: &Path) -> ExitCode {
    for machine in config.agents.iter().flat_map(|agent| &agent.machines) {
        for fault in machine.adapter.ignored_settings() {
            eprintln!("{}: {fault}", machine.id);
        }
        if let Some(folder) = machine.remote.as_ref().and_then(Rule::missing_folder) {
            eprintln!("{}: programs in {folder:?}: the folder does not exist yet", machine.id);
        }
    }

    let machines: usize = config.agents.iter().map(|agent| agent.machines.len()).sum();
    println!("{} is valid; plants: {}, machines: {machines}", file.display(), config.agents.len());
    ExitCode::from(EXIT_STOPPED)
}

fn open_console(console: console::command::Flags, flags: &Flags) -> u8 {
    let folders = match console.socket() {
        Some(_) => Ok(Vec::new()),
        None => config::folders(&flags.config, flags.data_dir.as_deref()),
    };

    match folders {
        Ok(folders) => console::command::run(console, &folders),
        Err(error) => {
            eprintln!("millpool-node-agent console: {error}");
            EXIT_CONFIG
        }
    }
}

fn show_samples(samples: console::samples::Flags, flags: &Flags) -> u8 {
    let folders = match samples.socket() {
        Some(_) => Ok(Vec::new()),
        None => config::folders(&flags.config, flags.data_dir.as_deref()),
    };

    match folders {
        Ok(folders) => console::samples::run(&samples, &folders),
        Err(error) => {
            eprintln!("millpool-node-agent samples: {error}");
            EXIT_CONFIG
        }
    }
}

fn probe_endpoint(mut request: millpool_agent_core::probe::Request, flags: &Flags) -> u8 {
    request.folders = config::folders(&flags.config, flags.data_dir.as_deref()).unwrap_or_default();
    request.config_file.clone_from(&flags.config);
    probe::run(request)
}

fn print_completions(shell: clap_complete::Shell) -> ExitCode {
    let mut script = Vec::new();
    clap_complete::generate(shell, &mut Flags::command(), "millpool-node-agent", &mut script);
    std::io::stdout().write_all(&script).map_or(ExitCode::FAILURE, |()| ExitCode::SUCCESS)
}

/// Prints a command's report or error.
fn finish(command: &str, outcome: anyhow::Result<String>) -> ExitCode {
    match outcome {
        Ok(report) => {
            // A closed pipe, as with `| head`, is not an error.
            let _ = writeln!(std::io::stdout(), "{report}");
            ExitCode::SUCCESS
        }
        Err(error) => {
            eprintln!("millpool-node-agent {command}: {error:#}");
            ExitCode::from(EXIT_FAILED)
        }
    }
}
