//! Entry point of `millpool`: passes the process's arguments, streams, clock and environment to the library.

use jiff::{Timestamp, tz::TimeZone};
use millpool_cli::connection::Environment;
use millpool_cli::failure::EXIT_USAGE;
use millpool_cli::parse::Clock;
use millpool_cli::{Surroundings, run};
use signal_hook::consts::SIGINT;
use signal_hook::low_level::emulate_default_handler;
use std::cell::Cell;
use std::io::{IsTerminal as _, stderr, stdout};
use std::process::ExitCode;
use tokio::signal::unix::{SignalKind, signal};

fn main() -> ExitCode {
    let words = std::env::args_os().map(|word| word.to_string_lossy().into_owned()).collect();
    let runtime = match tokio::runtime::Builder::new_current_thread().enable_all().build() {
        Ok(runtime) => runtime,
        Err(error) => {
            eprintln!("error: cannot start the async runtime: {error}");
            return ExitCode::FAILURE;
        }
    };
    let zone = match here() {
        Ok(zone) => zone,
        Err(told) => {
            eprintln!("error: {}", millpool_cli::output::printable(&told));
            return ExitCode::from(EXIT_USAGE);
        }
    };
    let by_ctrl_c = Cell::new(false);
    let around = Surroundings {
        answers: &mut stdout(),
        notices: &mut stderr(),
        clock: Clock { now: Timestamp::now(), zone },
        environment: Environment::read(),
        terminal: stdout().is_terminal().then(terminal_width),
        interrupted: Box::pin(interrupted(&by_ctrl_c)),
    };
    let exit_code = runtime.block_on(run(words, around));
    if by_ctrl_c.get() {
        // A shell leaves its loop only if the command dies of the signal. Where it cannot, the exit code has to do.
        let _survived = emulate_default_handler(SIGINT);
    }
    // A name that is still being looked up is not waited for.
    runtime.shutdown_background();
    ExitCode::from(exit_code)
}

/// The time zone of whoever types. One that nobody knows would be taken for UTC, and every time with it.
fn here() -> Result<TimeZone, String> {
    let named = std::env::var("TZ").unwrap_or_default();
    match TimeZone::try_system() {
        // A path that is not there, as in a small container, means nothing else.
        Err(error) if !named.is_empty() && !named.starts_with([':', '/']) => {
            Err(format!("TZ '{named}' is not a known time zone; use a name such as Asia/Shanghai: {error}"))
        }
        found => Ok(found.unwrap_or(TimeZone::UTC)),
    }
}

/// Resolves on the next SIGTERM or SIGINT, and notes whether it was the latter; never where they cannot be heard.
async fn interrupted(by_ctrl_c: &Cell<bool>) {
    let (Ok(mut term), Ok(mut int)) = (signal(SignalKind::terminate()), signal(SignalKind::interrupt()))
    else {
        return std::future::pending().await;
    };
    tokio::select! {
        _ = term.recv() => {}
        _ = int.recv() => by_ctrl_c.set(true),
    }
}

/// Columns of the terminal that answers go to.
fn terminal_width() -> u16 {
    comfy_table::Table::new().width().unwrap_or(100).max(60)
}
