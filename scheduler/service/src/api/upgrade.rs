//! Requests wait until the state has this node's format, so that no handler sees older data.
//!
//! The exception is a rolling upgrade, whose state has the previous format until the last node is upgraded. It is read as it is.
//! The leader's planner decides which writes it takes.

use super::status::failure;
use super::{Core, path};
use crate::planner::Failure;
use millpool_alliance::Format;
use tonic::Status;

/// What an operator needs to finish an upgrade, also with a node that is lost. An agent does not wait either: only the leader
/// takes it, and only if the planner logs its attachment.
const IN_ANY_FORMAT: [&str; 13] = [
    path::Attach,
    path::GetStatus,
    path::GetLeaderStatus,
    path::ListFindings,
    path::Diagnose,
    path::AddNode,
    path::RemoveNode,
    path::TransferLeader,
    path::TakeSnapshot,
    path::Backup,
    path::BackupDrawings,
    path::WhoAmI,
    path::GetConnection,
];

/// What a request does about the state's format.
#[derive(Debug, PartialEq, Eq)]
enum Step {
    Serve,
    /// It waits briefly, and is then served even without the raise.
    Wait,
    /// It waits briefly, and fails without the raise.
    WaitOrFail,
}

impl Step {
    fn of(format: Format, newest: Format, is_held_back: bool) -> Step {
        if format >= newest {
            Step::Serve
        } else if format < Format::PREVIOUS {
            Step::WaitOrFail
        } else if is_held_back {
            Step::Serve
        } else {
            Step::Wait
        }
    }
}

impl Core {
    /// Returns once a request to `rpc` may be served.
    pub(super) async fn await_format(&self, rpc: &str) -> Result<(), Status> {
        if self.format_step() == Step::Serve || IN_ANY_FORMAT.contains(&rpc) {
            return Ok(());
        }

        // A node that is only behind the others, or has no leader, says that instead.
        if self.format_step() == Step::WaitOrFail {
            self.linearize().await?;
        }
        self.wait_while(|| self.format_step() != Step::Serve).await;

        match self.format_step() {
            Step::Serve | Step::Wait => Ok(()),
            Step::WaitOrFail => Err(failure(Failure::Upgrading)),
        }
    }

    fn format_step(&self) -> Step {
        let is_held_back = self.planner.is_upgrade_held_back();
        self.consensus.with_view(|view| Step::of(view.state.0.format(), view.state.1, is_held_back))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The steps without and with a member that holds the upgrade back.
    fn steps(format: Format) -> [Step; 2] {
        [false, true].map(|is_held_back| Step::of(format, Format::NEWEST, is_held_back))
    }

    #[test]
    fn the_previous_format_is_served_at_once_only_in_a_rolling_upgrade() {
        assert_eq!(steps(Format::NEWEST), [Step::Serve, Step::Serve]);
        assert_eq!(steps(Format::PREVIOUS), [Step::Wait, Step::Serve]);
    }

    #[test]
    fn older_data_and_a_new_cluster_are_never_served_before_the_raise() {
        for format in [Format::default(), Format::OLDEST] {
            assert_eq!(steps(format), [Step::WaitOrFail, Step::WaitOrFail], "{format}");
        }
    }
}
