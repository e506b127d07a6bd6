//! The exit code of each failure. A service manager uses it to decide whether a restart can help.

use millpool_scheduler_consensus::{StartError, StopReason};
use millpool_scheduler_server::config::exit;
use millpool_scheduler_server::recovery;
use millpool_scheduler_server::serve::Failed;
use std::fmt::Display;
use std::io::{self, Write as _};
use std::process::ExitCode;

/// Prints an error, and returns `code`.
pub(crate) fn fail(code: u8, error: impl Display) -> ExitCode {
    eprintln!("millpool-scheduler: {error}");
    ExitCode::from(code)
}

/// Prints a command's output, or its error with the causes.
pub(crate) fn report(outcome: anyhow::Result<String>) -> ExitCode {
    match outcome {
        Ok(text) => {
            let _ = writeln!(io::stdout(), "{text}");
            ExitCode::from(exit::OK)
        }
        Err(error) => fail(exit::CONFIG, format!("{error:#}")),
    }
}

/// The code for a node that could not start, or that stopped by itself.
pub(crate) fn of_node(failed: &Failed) -> u8 {
    match failed {
        Failed::Listen { .. } => exit::LISTEN,
        // The data may be intact, so a restart can succeed once the disk is writable.
        Failed::Data { source: StartError::Storage(e), .. } if is_disk_unwritable(e) => exit::FAILED,
        Failed::Data { source: StartError::Stopped(StopReason::Storage(_)), .. } => exit::FAILED,
        // A restart on the same data would fail in the same way.
        Failed::Data { .. } | Failed::Stopped(StopReason::Diverged { .. } | StopReason::Apply { .. }) => {
            exit::DATA
        }
        Failed::File { .. } | Failed::Setting(_) | Failed::Tls(_) => exit::CONFIG,
        Failed::Planner(_) | Failed::Stopped(_) => exit::FAILED,
    }
}

/// The code for a failed restore or salvage.
pub(crate) fn of_recovery(failed: &recovery::Failed) -> u8 {
    match failed {
        recovery::Failed::Data { .. } | recovery::Failed::Log { .. } => exit::DATA,
        _ => exit::CONFIG,
    }
}

fn is_disk_unwritable(error: &io::Error) -> bool {
    matches!(error.kind(), io::ErrorKind::StorageFull | io::ErrorKind::ReadOnlyFilesystem)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_node_whose_state_is_wrong_is_not_started_again_and_one_whose_disk_was_full_is() {
        let diverged = StopReason::Diverged { revision: 8, ours: 1, theirs: 2, nodes: vec![1, 3] };
        assert_eq!(of_node(&Failed::Stopped(diverged)), exit::DATA);
        let too_new = StopReason::Apply { revision: 8, reason: "of format 99".into() };
        assert_eq!(of_node(&Failed::Stopped(too_new)), exit::DATA);
        assert_eq!(of_node(&Failed::Stopped(StopReason::Storage("no space".into()))), exit::FAILED);
        let start = |kind: io::ErrorKind| {
            of_node(&Failed::Data { folder: "here".into(), source: StartError::Storage(kind.into()) })
        };
        assert_eq!(start(io::ErrorKind::ReadOnlyFilesystem), exit::FAILED);
        assert_eq!(start(io::ErrorKind::StorageFull), exit::FAILED);
        assert_eq!(start(io::ErrorKind::InvalidData), exit::DATA);
    }
}
