//! `millpool`: the command-line client.
//!
//! This file passes the process's arguments, streams, clock and environment to [`run`], which does the rest.

mod program;

use jiff::Timestamp;
use millpool_cli::connection::Environment;
use millpool_cli::{Clock, EXIT_USAGE, Surroundings, printable, run};
use program::signals::Interrupt;
use program::terminal;
use std::io::{IsTerminal as _, stderr, stdout};
use std::process::ExitCode;

fn main() -> ExitCode {
    let arguments = std::env::args_os().map(|argument| argument.to_string_lossy().into_owned()).collect();
    let runtime = match tokio::runtime::Builder::new_current_thread().enable_all().build() {
        Ok(runtime) => runtime,
        Err(error) => {
            eprintln!("error: cannot start the async runtime: {error}");
            return ExitCode::FAILURE;
        }
    };

    let zone = match terminal::time_zone() {
        Ok(zone) => zone,
        Err(error) => {
            eprintln!("error: {}", printable(&error));
            return ExitCode::from(EXIT_USAGE);
        }
    };

    let interrupt = Interrupt::default();
    let surroundings = Surroundings {
        answers: &mut stdout(),
        notices: &mut stderr(),
        clock: Clock { now: Timestamp::now(), zone },
        follows_simulated_clock: true,
        environment: Environment::read(),
        terminal: stdout().is_terminal().then(terminal::width),
        interrupted: Box::pin(interrupt.wait()),
    };
    let exit_code = runtime.block_on(run(arguments, surroundings));

    interrupt.reraise_ctrl_c();
    // Do not wait for a DNS lookup that is still running.
    runtime.shutdown_background();
    ExitCode::from(exit_code)
}
