//! `millpool-node-agent`: connects a plant's machines to the coordinators.
//!
//! [`Flags`] defines the command line. [`millpool_agent_runtime::process`] runs the agents, handles signals
//! and defines the exit codes.

mod program;

use clap::Parser as _;
use millpool_agent_runtime::process::{EXIT_CONFIG, run_to_end};
use millpool_agent_runtime::{config, logging};
use program::commands;
use program::flags::Flags;
use std::process::ExitCode;

fn main() -> ExitCode {
    let mut flags = Flags::parse();

    match flags.command.take() {
        Some(command) => commands::run(command, &flags),
        None => run_agents(&flags),
    }
}

/// Loads the configuration, and runs the agent of each plant until a signal or a failure stops them.
fn run_agents(flags: &Flags) -> ExitCode {
    let config = match config::load(&flags.config, &flags.overrides()) {
        Ok(config) => config,
        Err(error) => {
            eprintln!("millpool-node-agent: {error}");
            return ExitCode::from(EXIT_CONFIG);
        }
    };
    if flags.check_config {
        return commands::check_config(&config, &flags.config);
    }

    if let Err(error) = logging::start(&config) {
        eprintln!("millpool-node-agent: {error:#}");
        return ExitCode::from(EXIT_CONFIG);
    }

    ExitCode::from(run_to_end(config))
}
