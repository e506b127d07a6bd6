//! Commands that exit without starting a node.

use super::exit_code::{self, fail, report};
use clap::CommandFactory as _;
use millpool_scheduler_server::config::{Act, Config, Flags, exit};
use millpool_scheduler_server::{backups, recovery, serve};
use millpool_scheduler_store::clock::Clock;
use std::io::{self, Write as _};
use std::process::ExitCode;

/// The completion script for a shell.
pub(crate) fn completions(shell: clap_complete::Shell) -> anyhow::Result<String> {
    let mut script = Vec::new();
    clap_complete::generate(shell, &mut Flags::command(), "millpool-scheduler", &mut script);
    Ok(String::from_utf8(script)?)
}

/// Prints the settings, and reads every file that they name.
pub(crate) fn check_config(config: &Config) -> ExitCode {
    // A closed pipe, as with `| head`, is not an error.
    let _ = writeln!(io::stdout(), "{config:#?}");

    match serve::check_files(config) {
        Ok(()) => ExitCode::from(exit::OK),
        Err(failed) => fail(exit_code::of_node(&failed), failed),
    }
}

/// Runs `restore`, `salvage` or `fetch-backup`, and prints its report.
pub(crate) async fn recover(act: &Act, config: &Config) -> ExitCode {
    let outcome = match act {
        Act::Restore { backup, reason, drill } => {
            recovery::restore(config, backup, reason, Clock::wall().now_s(), *drill).await
        }
        Act::Salvage { backup } => recovery::salvage(config, backup).await,
        Act::FetchBackup { backup, name } => {
            return report(backups::fetch(config, name.as_deref(), backup).await);
        }
        Act::Setup(_) | Act::Completions { .. } => unreachable!("these run before the settings are loaded"),
    };

    match outcome {
        Ok(summary) => {
            println!("{summary}");
            ExitCode::from(exit::OK)
        }
        Err(failed) => fail(exit_code::of_recovery(&failed), failed),
    }
}
