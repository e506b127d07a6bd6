//! `millpool-scheduler`: runs one coordinator, or a subcommand that sets one up or recovers its data.
//!
//! [`Flags`] defines the command line, and [`serve`] starts and stops the node. The crates in this folder do the
//! work, and ARCHITECTURE.md follows one booking through them.

mod program;

use clap::{CommandFactory as _, FromArgMatches as _};
use millpool_scheduler_server::config::{Act, Config, Flags, exit};
use millpool_scheduler_server::serve;
use program::exit_code::{self, fail, report};
use program::{commands, logging, signals};
use std::io::{self, IsTerminal as _};
use std::process::ExitCode;
use std::time::Duration;
use tokio::runtime::Runtime;

const VERSION: &str = concat!(env!("CARGO_PKG_VERSION"), " (", env!("MILLPOOL_COMMIT"), ")");
/// How long blocking tasks may take to end after the node has stopped.
const RUNTIME_SHUTDOWN: Duration = Duration::from_secs(2);

/// Allocation speed matters, because every entry allocates and frees hundreds of small map nodes.
#[global_allocator]
static MEMORY: mimalloc::MiMalloc = mimalloc::MiMalloc;

// Clippy is exempt, because it may run with all features and builds no executable.
#[cfg(not(clippy))]
const _: () = assert!(
    !millpool_scheduler_store::injected::ENABLED,
    "the coordinator must not be built with injected bugs"
);

fn main() -> ExitCode {
    // A coordinator analyses uploaded files in a child process of this executable.
    if let Some(code) = millpool_parts::worker::intercept() {
        return code;
    }

    let flags = parse_flags();
    match flags.act.clone() {
        Some(Act::Setup(setup)) => report(setup.run(flags)),
        Some(Act::Completions { shell }) => report(commands::completions(shell)),
        _ => run_with_settings(flags),
    }
}

fn parse_flags() -> Flags {
    let matches = Flags::command().version(VERSION).get_matches();
    Flags::from_arg_matches(&matches).unwrap_or_else(|error| error.format(&mut Flags::command()).exit())
}

/// Loads the settings, and then checks them, recovers data or runs the node.
fn run_with_settings(flags: Flags) -> ExitCode {
    let Flags { check_config, check_stores, .. } = flags;
    let act = flags.act.clone();

    let config = match Config::load(flags) {
        Ok(config) => config,
        Err(error) => return fail(exit::CONFIG, error),
    };
    if check_config {
        return commands::check_config(&config);
    }

    if let Err(error) = logging::start(&config) {
        return fail(exit::CONFIG, error);
    }
    let runtime = match Runtime::new() {
        Ok(runtime) => runtime,
        Err(error) => return fail(exit::FAILED, format!("cannot start its threads: {error}")),
    };

    if check_stores {
        return report(runtime.block_on(serve::check_stores(&config)));
    }
    match act {
        Some(act) => runtime.block_on(commands::recover(&act, &config)),
        None => run_node(runtime, config),
    }
}

/// Runs the coordinator until a signal or a failure stops it.
fn run_node(runtime: Runtime, config: Config) -> ExitCode {
    // Check at startup, because `is_terminal` is false after a hangup.
    let in_terminal = io::stderr().is_terminal();
    let shutdown = Box::pin(signals::signalled(in_terminal));
    let outcome =
        runtime.block_on(serve::run(config, millpool_web::FILES, env!("MILLPOOL_COMMIT"), shutdown));

    runtime.shutdown_timeout(RUNTIME_SHUTDOWN);
    millpool_scheduler_planner::await_stragglers();

    match outcome {
        Ok(()) => ExitCode::from(exit::OK),
        Err(failed) => {
            tracing::error!("{failed}");
            fail(exit_code::of_node(&failed), failed)
        }
    }
}
