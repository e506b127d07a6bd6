//! Read index for linearizable reads.

use super::StateMachine;
use super::error::LinearizeError;
use super::machine::Machine;
use super::types::{Revision, Types};
use openraft::{Raft, ReadPolicy};

/// On the leader: a revision that includes every write acknowledged before this call. A majority confirms the leadership
/// with a fresh heartbeat, so the result does not depend on a lease or on clocks.
pub(super) async fn read_index<S: StateMachine>(
    raft: &Raft<Types, Machine<S>>,
) -> Result<Revision, LinearizeError> {
    let read = raft.get_read_linearizer(ReadPolicy::ReadIndex).await;
    Ok(read.map_err(|e| LinearizeError::NoQuorum(e.to_string()))?.read_log_id().index())
}
