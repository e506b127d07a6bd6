//! Cluster membership: the first members, and changes to them. Each change is an explicit step by an operator.
//!
//! Invariant: a node id belongs to one store permanently. The membership records a node's store id when it joins, and a node
//! that returns with another store is rejected.

use super::error::MembershipError;
use super::handle::Handle;
use super::types::{Addresses, LogId, Member, NodeId, Revision, Types};
use super::{StateMachine, limits};
use millpool_proto::v1 as pb;
use openraft::async_runtime::watch::WatchReceiver as _;
use openraft::errors::{ChangeMembershipError, ClientWriteError, InitializeError, RaftError};
use openraft::type_config::alias::InstantOf;
use openraft::{ChangeMembers, Instant as _, RaftMetrics};
use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

/// Time for voters to respond before a membership change. It spans many heartbeats.
const RESPONSE_DEADLINE: Duration = Duration::from_secs(3);
/// Polling interval while waiting for a snapshot or a peer.
const POLL_INTERVAL: Duration = Duration::from_millis(20);
/// Time without a response after which the wait for a joining node fails.
const JOIN_IDLE_TIMEOUT: Duration = Duration::from_secs(30);
/// Age at which a joint configuration counts as interrupted. A live leader ends it at once.
const JOINT_MAX: Duration = Duration::from_secs(2);
/// How long a transfer of leadership may take.
const TRANSFER_DEADLINE: Duration = Duration::from_secs(5);

impl<S: StateMachine> Handle<S> {
    /// Whether this node belongs to a cluster already.
    async fn is_initialized(&self) -> Result<bool, MembershipError> {
        let stopped = |_| MembershipError::Stopped(self.0.stop.get().unwrap_or(super::StopReason::Shutdown));
        self.0.raft.is_initialized().await.map_err(stopped)
    }

    /// Forms a new cluster of these members, this node among them. Every one of them must be up and new.
    pub async fn initialize(&self, members: BTreeMap<NodeId, Addresses>) -> Result<(), MembershipError> {
        if self.is_initialized().await? {
            return Err(MembershipError::AlreadyInitialized);
        }
        let mut asked = BTreeMap::new();
        for (node, addresses) in members {
            let store_id = match node == self.node_id() {
                true => self.0.store_id,
                false => self.new_store(node, &addresses).await?,
            };
            asked.insert(node, Member { addresses, store_id });
        }
        match self.0.raft.initialize(asked).await {
            Ok(()) => Ok(()),
            Err(RaftError::APIError(InitializeError::NotAllowed(_))) => {
                Err(MembershipError::AlreadyInitialized)
            }
            Err(RaftError::APIError(e)) => Err(MembershipError::Refused(e.to_string())),
            Err(RaftError::Fatal(e)) => Err(MembershipError::Unknown(e.to_string())),
        }
    }

    /// The store of a node that belongs to no cluster yet.
    async fn new_store(&self, node: NodeId, addresses: &Addresses) -> Result<u64, MembershipError> {
        let found = self.0.peers.identify(node, &addresses.peers).await?;
        match found.initialized {
            true => Err(MembershipError::Refused(format!("node {node} belongs to a cluster already"))),
            false => self.can_read(node, &found).map(|()| found.store_id),
        }
    }

    /// Refuses a node that could not read what this cluster writes.
    fn can_read(&self, node: NodeId, found: &pb::PeerIdentifyResponse) -> Result<(), MembershipError> {
        // A new cluster writes the oldest format that its first nodes support.
        let format = self.with_view(|view| view.state.format()).max(self.0.options.format_min);
        let (oldest, understood) = (found.format_min, found.format_max);
        match understood < format {
            true => Err(MembershipError::TooOld { node, format, understood }),
            false if oldest > format => Err(MembershipError::TooNew { node, format, oldest }),
            false => Ok(()),
        }
    }

    /// The newest format that every member supports. Fails if a member is unreachable.
    pub async fn common_format_max(&self) -> Result<u32, MembershipError> {
        let mut least = self.0.options.format_max;
        for member in self.status().members.iter().filter(|member| member.node_id != self.node_id()) {
            let found = self.0.peers.identify(member.node_id, &member.addresses.peers).await?;
            least = least.min(found.format_max);
        }
        Ok(least)
    }

    /// Adds a node that follows but does not vote, and waits until it has caught up.
    pub async fn add_learner(&self, node: NodeId, addresses: Addresses) -> Result<(), MembershipError> {
        let found = self.0.peers.identify(node, &addresses.peers).await?;
        match self.0.peers.member(node) {
            Some(known) if known.store_id != found.store_id => {
                return Err(MembershipError::StoreReplaced { node });
            }
            Some(known) if known.addresses != addresses => {
                let Addresses { peers, public } = &known.addresses;
                return Err(MembershipError::Refused(format!(
                    "node {node} is a member already, at {peers} for its peers and {public} for clients; to change that, remove it, \
                     and add it with an empty data folder under a new id"
                )));
            }
            // The node has a different log, so two clusters would share one id.
            None if found.votes => return Err(MembershipError::VotesElsewhere { node }),
            _ => {}
        }
        self.can_read(node, &found)?;
        let member = Member { addresses, store_id: found.store_id };
        self.change(ChangeMembers::AddNodes(BTreeMap::from([(node, member)]))).await?;
        self.wait_caught_up(node).await
    }

    /// Waits for a learner to catch up, as long as it responds and this node leads. There is no deadline, because a large
    /// state may cross a slow link. Promoting it earlier could block commits until it has caught up.
    async fn wait_caught_up(&self, node: NodeId) -> Result<(), MembershipError> {
        let mut responded = InstantOf::<Types>::now();
        loop {
            let now = self.status();
            if let Some(reason) = self.0.stop.get() {
                return Err(MembershipError::Stopped(reason));
            }
            if now.leader != Some(self.node_id()) {
                return Err(MembershipError::NotLeader { leader: now.leader.and_then(|id| self.hint(id)) });
            }
            let has = now.members.iter().find(|member| member.node_id == node).and_then(|m| m.matched_index);
            if has.is_some_and(|has| has + limits::CAUGHT_UP_ENTRIES >= now.last_log_index) {
                return Ok(());
            }
            responded = self.last_response(node).map_or(responded, |at| responded.max(at));
            if responded.elapsed() > JOIN_IDLE_TIMEOUT {
                let message = format!("node {node} has not caught up, and no longer responds");
                return Err(MembershipError::Unknown(message));
            }
            tokio::time::sleep(POLL_INTERVAL).await;
        }
    }

    /// The time of a node's last response to this leader.
    fn last_response(&self, node: NodeId) -> Option<InstantOf<Types>> {
        let now = self.0.raft.metrics();
        let responded = now.borrow_watched().heartbeat.as_ref()?.get(&node).copied().flatten();
        responded.map(|at| *at)
    }

    /// Whether a node has responded to this leader within the lease.
    fn is_responsive(&self, node: NodeId) -> bool {
        self.last_response(node).is_some_and(|at| at.elapsed() < self.0.options.election_timeout_max)
    }

    /// Promotes a learner to voter.
    pub async fn promote(&self, node: NodeId) -> Result<Revision, MembershipError> {
        let mut voters = self.voters();
        voters.insert(node);
        self.require_live_majority(&voters).await?;
        self.change(ChangeMembers::AddVoterIds(BTreeSet::from([node]))).await
    }

    /// Removes a member. Its id is not to be used again.
    pub async fn remove(&self, node: NodeId) -> Result<Revision, MembershipError> {
        if !self.status().members.iter().any(|m| m.node_id == node) {
            return Err(MembershipError::Refused(format!("node {node} is not a member")));
        }
        let (mut voters, one) = (self.voters(), BTreeSet::from([node]));
        if !voters.remove(&node) {
            return self.change(ChangeMembers::RemoveNodes(one)).await;
        }
        if voters.is_empty() {
            return Err(MembershipError::Refused(format!("node {node} is the last voter")));
        }
        self.require_live_majority(&voters).await?;
        self.change(ChangeMembers::RemoveVoters(one)).await
    }

    fn voters(&self) -> BTreeSet<NodeId> {
        self.status().members.iter().filter(|m| m.voter).map(|m| m.node_id).collect()
    }

    /// Refuses a voter set without a responding majority. A membership takes effect when it is appended, so nothing could be
    /// committed afterwards, not even a correction.
    async fn require_live_majority(&self, voters: &BTreeSet<NodeId>) -> Result<(), MembershipError> {
        let asked = InstantOf::<Types>::now();
        let unresponsive = |now: &RaftMetrics<Types>| -> Vec<NodeId> {
            // A follower has no heartbeat data. Its change fails later with `NotLeader`.
            let Some(responded) = &now.heartbeat else { return Vec::new() };
            let is_responsive =
                |node: &NodeId| responded.get(node).copied().flatten().is_some_and(|at| *at >= asked);
            voters.iter().copied().filter(|node| *node != self.node_id() && !is_responsive(node)).collect()
        };
        let enough = |now: &RaftMetrics<Types>| 2 * unresponsive(now).len() < voters.len();
        if self.0.raft.wait(Some(RESPONSE_DEADLINE)).metrics(enough, "voters").await.is_ok() {
            return Ok(());
        }
        let unresponsive = unresponsive(&self.0.raft.metrics().borrow_watched());
        Err(MembershipError::Refused(format!(
            "the voters would be nodes {voters:?}, of which {unresponsive:?} do not respond: without a majority nothing could be \
             committed. Start the nodes that are down, or remove them first"
        )))
    }

    /// Changes the membership, and continues if the caller is cancelled. Adding or removing one voter takes one entry, because
    /// the old and the new majorities overlap.
    async fn change(&self, change: ChangeMembers<NodeId, Member>) -> Result<Revision, MembershipError> {
        let unknown = |e: String| MembershipError::Unknown(e);
        let raft = self.0.raft.clone();
        // Removed voters do not become learners, including those of an interrupted change that this one completes.
        let attempt = move || {
            let (raft, change) = (raft.clone(), change.clone());
            tokio::spawn(async move { raft.change_membership(change, false).await })
        };
        let written = async move {
            loop {
                match attempt().await {
                    // A new leader must first commit an entry of its own term.
                    Ok(Err(RaftError::APIError(ClientWriteError::ChangeMembershipError(
                        ChangeMembershipError::UncommittedLeaderLog(_),
                    )))) => tokio::time::sleep(POLL_INTERVAL).await,
                    written => return written,
                }
            }
        };
        let written = tokio::time::timeout(limits::MEMBERSHIP_DEADLINE, written).await;
        let written = written.map_err(|_| unknown("the deadline passed".into()))?;
        match written.map_err(|e| unknown(e.to_string()))? {
            Ok(written) => Ok(written.log_id.index),
            Err(RaftError::APIError(ClientWriteError::ForwardToLeader(forward))) => {
                Err(MembershipError::NotLeader { leader: forward.leader_id.and_then(|id| self.hint(id)) })
            }
            Err(RaftError::APIError(ClientWriteError::LogEntryDiscarded(e))) => Err(unknown(e.to_string())),
            // The first entry was written, and another change continued from it.
            Err(RaftError::APIError(ClientWriteError::PreconditionFailed(e))) => Err(unknown(e.to_string())),
            Err(RaftError::APIError(e)) => Err(MembershipError::Refused(e.to_string())),
            Err(RaftError::Fatal(e)) => Err(unknown(e.to_string())),
        }
    }

    /// Completes joint configurations, until the node stops. Version 0.1 changes voters in two entries, and its leader can fail
    /// between them. A dead node that was being removed would then still count.
    pub(super) async fn complete_changes(self) {
        let stop = self.0.stop.clone();
        let mut seen = None;
        while tokio::time::timeout(JOINT_MAX, stop.wait()).await.is_err() {
            let joint = self.joint_since();
            if joint.is_some() && joint == seen {
                match self.change(ChangeMembers::AddVoterIds(BTreeSet::new())).await {
                    Ok(_) => tracing::info!("an interrupted membership change is now complete"),
                    Err(e) => tracing::warn!("an interrupted membership change is not complete yet: {e}"),
                }
            }
            seen = joint;
        }
    }

    /// The entry that began the current joint configuration, if there is one and this node leads.
    fn joint_since(&self) -> Option<LogId> {
        let server = self.0.raft.server_metrics();
        let now = server.borrow_watched();
        let members = &now.committed_membership_config;
        let is_joint = members.membership().get_joint_config().len() > 1;
        members.log_id().filter(|_| is_joint && now.current_leader == Some(self.node_id()))
    }

    /// Transfers leadership to `to`, or to the responding voter with the longest log. Returns the new leader.
    pub async fn transfer_leader(&self, to: Option<NodeId>) -> Result<NodeId, MembershipError> {
        let status = self.status();
        if status.leader != Some(self.node_id()) {
            let leader = status.leader.and_then(|id| self.hint(id));
            return Err(MembershipError::NotLeader { leader });
        }
        let others = status.members.iter().filter(|m| m.voter && m.node_id != self.node_id());
        let chosen = match to {
            Some(node) if node == self.node_id() => return Ok(node),
            Some(node) => others.into_iter().find(|m| m.node_id == node),
            None => others.max_by_key(|m| (self.is_responsive(m.node_id), m.matched_index)),
        };
        let Some(chosen) = chosen.map(|m| m.node_id) else {
            return Err(MembershipError::Refused("there is no such other voter".into()));
        };
        // A transfer to an unreachable node would leave the cluster without a leader. Wait briefly in case it has just
        // restarted.
        let responsive = async {
            while !self.is_responsive(chosen) {
                tokio::time::sleep(POLL_INTERVAL).await;
            }
        };
        if tokio::time::timeout(self.0.options.election_timeout_max, responsive).await.is_err() {
            return Err(MembershipError::Refused(format!("node {chosen} does not respond")));
        }
        let triggered = self.0.raft.trigger().transfer_leader(chosen).await;
        triggered.map_err(|e| MembershipError::Unknown(e.to_string()))?;
        let moved = tokio::time::timeout(TRANSFER_DEADLINE, self.successor(self.node_id())).await;
        match moved {
            Ok(leader) if to.is_some_and(|requested| requested != leader) => Err(MembershipError::Refused(
                format!("node {leader} is now the leader: node {chosen} could not take over"),
            )),
            Ok(leader) => Ok(leader),
            Err(_) => Err(MembershipError::Unknown(format!("node {chosen} has not taken over yet"))),
        }
    }

    /// Purges this node's log up to an applied revision. The purge waits for entries that are being replicated.
    pub async fn purge_log_through(&self, revision: Revision) -> Result<(), MembershipError> {
        if self.status().snapshot_index < revision {
            self.trigger_snapshot().await?;
        }
        let triggered = self.0.raft.trigger().purge_log(revision).await;
        triggered.map_err(|e| MembershipError::Unknown(e.to_string()))
    }

    /// Writes a snapshot of the applied state, and returns its revision.
    pub async fn trigger_snapshot(&self) -> Result<Revision, MembershipError> {
        let applied = self.revision();
        let covered = || self.status().snapshot_index;
        let written = async {
            while covered() < applied {
                // openraft ignores the trigger while it is writing an older snapshot, so repeat it.
                let triggered = self.0.raft.trigger().snapshot().await;
                triggered.map_err(|e| MembershipError::Unknown(e.to_string()))?;
                tokio::time::sleep(POLL_INTERVAL).await;
            }
            Ok(covered())
        };
        let written = tokio::time::timeout(limits::MEMBERSHIP_DEADLINE, written).await;
        written.unwrap_or_else(|_| Err(MembershipError::Unknown("the snapshot is not written yet".into())))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::disk::memory::MemoryDisk;
    use crate::suite::Counter;
    use crate::types::{Membership, Payload};
    use crate::{Forward, Offload, Options, Transport};
    use std::sync::Arc;

    struct NoRequests;

    #[tonic::async_trait]
    impl Forward for NoRequests {
        async fn forward(&self, _: NodeId, _: pb::ForwardRequest) -> pb::ForwardResponse {
            pb::ForwardResponse::default()
        }
    }

    /// A node that has just formed a cluster alone, on a disk whose writes take 100 ms.
    async fn alone() -> Handle<Counter> {
        let disk = MemoryDisk::new();
        disk.slow_down(|| Duration::from_millis(100));
        let (options, storage) = (Options::new("test", 1, 1), disk.storage(Offload::Inline));
        let started =
            crate::start(options, Counter::default(), storage, Transport::plain(), Arc::new(NoRequests));
        let node = started.await.unwrap();
        node.initialize(BTreeMap::from([(1, Addresses::default())])).await.unwrap();
        node.0.raft.wait(None).current_leader(1, "elected").await.unwrap();
        node
    }

    #[tokio::test(start_paused = true)]
    async fn a_change_waits_for_a_new_leaders_first_commit() {
        let node = alone().await;
        assert!(!node.leadership().is_ready);
        assert_eq!(node.promote(1).await, Ok(2));
    }

    #[tokio::test(start_paused = true)]
    async fn a_joint_configuration_left_by_an_earlier_leader_is_completed() {
        let node = alone().await;
        node.wait_applied(1, Duration::from_secs(10)).await.unwrap();
        let members = BTreeMap::from([(1, node.0.peers.member(1).unwrap())]);
        let joint = Membership::new(vec![BTreeSet::from([1]); 2], members).unwrap();
        node.0.raft.append_membership(joint, Payload::Blank, []).await.unwrap();
        tokio::time::sleep(POLL_INTERVAL).await;
        assert!(node.joint_since().is_some());
        tokio::time::sleep(3 * JOINT_MAX).await;
        assert_eq!(node.joint_since(), None);
    }
}
