//! `millpool-node-agent`: connects a plant's machines to the coordinators.
//!
//! ```text
//!   machines                                                        coordinators
//!   mtconnect ─┐                                                        ▲
//!   opcua     ─┤                                                        │
//!   sparkplug ─┤                                                        │
//!   modbus    ─┤                                                        │
//!   s7, http  ─┤                                                        │
//!   manual    ─┤                                                        │
//!   simulated ─┼─ ─ events ──────► outbox (disk) ─► session ── Attach ──┘
//!              └◄──── dispatch list (disk) ◄───────────┘
//! ```
//!
//! | Crate, after `millpool-agent-` | Contents |
//! |---|---|
//! | `core` | The `Protocol` trait, events, outbox, dispatch list, samples, health, operating-system calls |
//! | `mtconnect`, `opcua`, `mqtt`, `modbus`, `s7`, `http`, `simulator` | One protocol each |
//! | `remote` | Remote operation: guard, consent and quarantine |
//! | `runtime` | Configuration, protocol registry, coordinator session and console |
//!
//! **Invariant:** adapters and the session never communicate directly. Events go through the outbox and work
//! through the dispatch list, both on disk first. So a disconnection or a restart of either side delays
//! events but does not change them.
//!
//! **Invariant:** an adapter's state is a checkpoint in the outbox, written in the same frame as the events
//! that led to it. No other file holds a machine's state.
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
