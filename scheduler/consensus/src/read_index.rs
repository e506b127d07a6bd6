//! Read index for linearizable reads.
//!
//! Up to where a linearizable read must wait: what the leader knows to be committed, if it still leads.
//!
//! Whether it does, a majority is asked each time, after that was looked up. openraft would ask too
//! (`ReadPolicy::ReadIndex`), but it takes the answer to older entries for one to whatever says nothing more than they do
//! and was sent since: a leader that was frozen while the others elected the next could find such answers waiting, and
//! serve what is no longer so.

use super::StateMachine;
use super::error::LinearizeError;
use super::machine::Machine;
use super::network::Peers;
use super::types::{NodeId, Revision, Types, Vote};
use futures::StreamExt as _;
use futures::stream::FuturesUnordered;
use openraft::async_runtime::watch::WatchReceiver as _;
use openraft::{LinearizerOption, Raft};
use std::collections::BTreeSet;

/// The revision that holds every write acknowledged before this call, as this node, the leader, knows it. One round trip to
/// a majority.
pub(super) async fn read_index<S: StateMachine>(
    raft: &Raft<Types, Machine<S>>,
    peers: &Peers,
) -> Result<Revision, LinearizeError> {
    let no_quorum = |e: String| LinearizeError::NoQuorum(e);
    let server = raft.server_metrics();
    let vote = server.borrow_watched().vote;
    if !vote.committed || vote.leader_id.voted_for != peers.node_id() {
        return Err(no_quorum("this node is not the leader".to_owned()));
    }
    // Heard lately is enough for openraft here: it saves its round, and the one below is what counts.
    let read = raft.get_read_linearizer(LinearizerOption::new(None, true)).await;
    let revision = read.map_err(|e| no_quorum(e.to_string()))?.read_log_id().index();
    let voters = server.borrow_watched().membership_config.membership().get_joint_config().clone();
    still_follow(peers, vote, &voters).await.map_err(no_quorum)?;
    Ok(revision)
}

/// Waits until a majority of the voters has said that it still follows the leader that has this vote.
async fn still_follow(peers: &Peers, vote: Vote, voters: &[BTreeSet<NodeId>]) -> Result<(), String> {
    let mut following = BTreeSet::from([peers.node_id()]);
    let others: BTreeSet<NodeId> = voters.iter().flatten().copied().collect();
    let ask = |node| {
        let peers = peers.clone();
        async move { (node, peers.follows(node, &vote).await) }
    };
    let mut answers: FuturesUnordered<_> = others.difference(&following).copied().map(ask).collect();
    while !is_majority(&following, voters) {
        match answers.next().await.ok_or("too few nodes respond")? {
            (node, Ok(true)) => drop(following.insert(node)),
            (node, Ok(false)) => return Err(format!("node {node} knows of a later election")),
            (node, Err(e)) => tracing::debug!("checking that node {node} follows: {e}"),
        }
    }
    // Whoever is slower is heard out all the same: a call that is dropped costs both sides a reset, and of some thousands
    // the connection ends.
    if !answers.is_empty() {
        tokio::spawn(async move { while answers.next().await.is_some() {} });
    }
    Ok(())
}

/// While the members change, most of both the former and the new ones are needed.
fn is_majority(nodes: &BTreeSet<NodeId>, voters: &[BTreeSet<NodeId>]) -> bool {
    voters.iter().all(|config| 2 * config.intersection(nodes).count() > config.len())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn while_members_change_most_of_both_are_needed() {
        let nodes = |ids: &[NodeId]| ids.iter().copied().collect::<BTreeSet<_>>();
        let (former, new) = (nodes(&[1, 2, 3]), nodes(&[3, 4, 5]));
        assert!(is_majority(&nodes(&[1, 2]), std::slice::from_ref(&former)));
        assert!(!is_majority(&nodes(&[1]), std::slice::from_ref(&former)));
        assert!(!is_majority(&nodes(&[1, 2]), &[former.clone(), new.clone()]));
        assert!(is_majority(&nodes(&[1, 3, 4]), &[former, new]));
        assert!(!is_majority(&nodes(&[1]), &[nodes(&[1, 2])]));
    }
}
