//! The planner's error type.

use crate::consensus::LeaderHint;
use millpool_alliance::Refusal;

/// Why a request failed.
#[derive(Clone, Debug, thiserror::Error)]
pub enum Failure {
    /// The state machine or the planner refused it.
    #[error(transparent)]
    Refused(#[from] Refusal),
    /// This node is not the leader.
    #[error("this node is not the leader")]
    NotLeader {
        /// The leader, if known.
        leader: Option<LeaderHint>,
    },
    /// Too many requests are waiting.
    #[error("too many requests at once")]
    Overloaded,
    /// The leader takes only reports until every node runs its release. Nothing was done.
    #[error("the cluster is being upgraded")]
    Upgrading,
    /// It may or may not have been applied.
    #[error("the outcome is unknown")]
    Unknown,
    /// The node is shutting down.
    #[error("the node is shutting down")]
    Stopped,
}
