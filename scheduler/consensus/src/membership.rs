//! Cluster membership: the first members, and changes to them. Each change is an explicit step by an operator.
//!
//! Invariant: a node id belongs to one store for ever. Before a node becomes a member it is asked who it
//! is, and its store's number goes into the membership; a node that comes back with another store is
//! refused by everybody.

use super::error::MembershipError;
use super::handle::Handle;
use super::types::{Addresses, LogId, Member, NodeId, Revision, Types};
use super::{StateMachine, limits};
use millpool_proto::v1 as pb;
use openraft::async_runtime::watch::WatchReceiver as _;
use openraft::errors::{ClientWriteError, InitializeError, RaftError};
use openraft::type_config::alias::InstantOf;
use openraft::{ChangeMembers, Instant as _, RaftMetrics};
use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

/// How long voters may take to answer before their set is changed: many heartbeats.
const ANSWER_DEADLINE: Duration = Duration::from_secs(3);
/// How often a snapshot that was ordered, or a learner, is looked for.
const LOOK_AGAIN: Duration = Duration::from_millis(20);
/// How long a node that joins may be silent before nobody waits for it any more.
const JOIN_SILENCE_MAX: Duration = Duration::from_secs(30);
/// How long a joint configuration may last: the entry that ends it follows at once, if its leader lives.
const JOINT_MAX: Duration = Duration::from_secs(2);
/// How long a transfer of leadership may take.
const TRANSFER_DEADLINE: Duration = Duration::from_secs(5);

impl<S: StateMachine> Handle<S> {
    /// Whether this node belongs to a cluster already.
    pub async fn is_initialized(&self) -> Result<bool, MembershipError> {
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
        // One that has just begun writes the oldest that its first nodes know.
        let format = self.look(|view| view.state.format()).max(self.0.options.format_min);
        let (oldest, understood) = (found.format_min, found.format_max);
        match understood < format {
            true => Err(MembershipError::TooOld { node, format, understood }),
            false if oldest > format => Err(MembershipError::TooNew { node, format, oldest }),
            false => Ok(()),
        }
    }

    /// The newest format that every member understands; an error if one of them cannot be asked.
    pub async fn understood_by_all(&self) -> Result<u32, MembershipError> {
        let mut least = self.0.options.format_max;
        for member in self.status().members.iter().filter(|member| member.node_id != self.node_id()) {
            let found = self.0.peers.identify(member.node_id, &member.addresses.peers).await?;
            least = least.min(found.format_max.max(1));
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
            // Its log is another one, and two clusters would go by one name.
            None if found.votes => return Err(MembershipError::VotesElsewhere { node }),
            _ => {}
        }
        self.can_read(node, &found)?;
        let member = Member { addresses, store_id: found.store_id };
        self.change(ChangeMembers::AddNodes(BTreeMap::from([(node, member)]))).await?;
        self.caught_up(node).await
    }

    /// Waits until a learner has all but the last entries, for as long as it answers and this node leads: a large state may
    /// come over a slow line. Were it to vote before, nothing might be committed until it has caught up.
    async fn caught_up(&self, node: NodeId) -> Result<(), MembershipError> {
        let mut heard = InstantOf::<Types>::now();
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
            heard = self.last_heard(node).map_or(heard, |at| heard.max(at));
            if heard.elapsed() > JOIN_SILENCE_MAX {
                let words = format!("node {node} has not caught up, and no longer responds");
                return Err(MembershipError::Unknown(words));
            }
            tokio::time::sleep(LOOK_AGAIN).await;
        }
    }

    /// When a node last answered this one, the leader.
    fn last_heard(&self, node: NodeId) -> Option<InstantOf<Types>> {
        let now = self.0.raft.metrics();
        let heard = now.borrow_watched().heartbeat.as_ref()?.get(&node).copied().flatten();
        heard.map(|at| *at)
    }

    /// Whether a node has answered this one, the leader, within its lease.
    fn answers(&self, node: NodeId) -> bool {
        self.last_heard(node).is_some_and(|at| at.elapsed() < self.0.options.election_timeout_max)
    }

    /// Lets a learner vote.
    pub async fn promote(&self, node: NodeId) -> Result<Revision, MembershipError> {
        let mut voters = self.voters();
        voters.insert(node);
        self.majority_answers(&voters).await?;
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
        self.majority_answers(&voters).await?;
        self.change(ChangeMembers::RemoveVoters(one)).await
    }

    fn voters(&self) -> BTreeSet<NodeId> {
        self.status().members.iter().filter(|m| m.voter).map(|m| m.node_id).collect()
    }

    /// Refuses a set of voters of which no majority answers now. It counts from the moment in which it is written to the
    /// log: nothing would be committed any more, not even another change that puts it right.
    async fn majority_answers(&self, voters: &BTreeSet<NodeId>) -> Result<(), MembershipError> {
        let asked = InstantOf::<Types>::now();
        let silent = |now: &RaftMetrics<Types>| -> Vec<NodeId> {
            // Who does not lead hears of nobody, and will be told so when it tries.
            let Some(heard) = &now.heartbeat else { return Vec::new() };
            let answers = |node: &NodeId| heard.get(node).copied().flatten().is_some_and(|at| *at >= asked);
            voters.iter().copied().filter(|node| *node != self.node_id() && !answers(node)).collect()
        };
        let enough = |now: &RaftMetrics<Types>| 2 * silent(now).len() < voters.len();
        if self.0.raft.wait(Some(ANSWER_DEADLINE)).metrics(enough, "voters").await.is_ok() {
            return Ok(());
        }
        let silent = silent(&self.0.raft.metrics().borrow_watched());
        Err(MembershipError::Refused(format!(
            "the voters would be nodes {voters:?}, of which {silent:?} do not respond: without a majority nothing could be \
             committed. Start the nodes that are down, or remove them first"
        )))
    }

    /// Makes a change, and goes on where whoever asked has lost patience: one of the voters takes two entries, between which
    /// most of both the former and the new voters are needed.
    async fn change(&self, change: ChangeMembers<NodeId, Member>) -> Result<Revision, MembershipError> {
        let unknown = |e: String| MembershipError::Unknown(e);
        let raft = self.0.raft.clone();
        // Voters that go are not kept as learners; nor are those of a change, cut in half, that this one completes.
        let written = tokio::spawn(async move { raft.change_membership(change, false).await });
        let written = tokio::time::timeout(limits::MEMBERSHIP_DEADLINE, written).await;
        let written = written.map_err(|_| unknown("the deadline passed".into()))?;
        match written.map_err(|e| unknown(e.to_string()))? {
            Ok(written) => Ok(written.log_id.index),
            Err(RaftError::APIError(ClientWriteError::ForwardToLeader(forward))) => {
                Err(MembershipError::NotLeader { leader: forward.leader_id.and_then(|id| self.hint(id)) })
            }
            Err(RaftError::APIError(ClientWriteError::LogEntryDiscarded(e))) => Err(unknown(e.to_string())),
            // Its first entry is written, and another change has gone on from there.
            Err(RaftError::APIError(ClientWriteError::PreconditionFailed(e))) => Err(unknown(e.to_string())),
            Err(RaftError::APIError(e)) => Err(MembershipError::Refused(e.to_string())),
            Err(RaftError::Fatal(e)) => Err(unknown(e.to_string())),
        }
    }

    /// Completes changes of the voters whose leader did not live to do so, until the node stops: while the former voters are
    /// needed too, a cluster that was to be rid of a dead one bears no other loss.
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

    /// The first entry of a change of the voters that lacks its second, if there is one and this node leads.
    fn joint_since(&self) -> Option<LogId> {
        let server = self.0.raft.server_metrics();
        let now = server.borrow_watched();
        let members = &now.committed_membership_config;
        let is_joint = members.membership().get_joint_config().len() > 1;
        members.log_id().filter(|_| is_joint && now.current_leader == Some(self.node_id()))
    }

    /// Hands leadership to a voter, or to the one whose log is furthest of those that answer. Answers with who leads then.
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
            None => others.max_by_key(|m| (self.answers(m.node_id), m.matched_index)),
        };
        let Some(chosen) = chosen.map(|m| m.node_id) else {
            return Err(MembershipError::Refused("there is no such other voter".into()));
        };
        // One that does not answer could not take over, and for a while nobody would lead. One that has just come back is
        // waited for.
        let answering = async {
            while !self.answers(chosen) {
                tokio::time::sleep(LOOK_AGAIN).await;
            }
        };
        if tokio::time::timeout(self.0.options.election_timeout_max, answering).await.is_err() {
            return Err(MembershipError::Refused(format!("node {chosen} does not respond")));
        }
        let order = self.0.raft.trigger().transfer_leader(chosen).await;
        order.map_err(|e| MembershipError::Unknown(e.to_string()))?;
        let moved = tokio::time::timeout(TRANSFER_DEADLINE, self.successor(self.node_id())).await;
        match moved {
            Ok(leader) if to.is_some_and(|meant| meant != leader) => Err(MembershipError::Refused(format!(
                "node {leader} is now the leader: node {chosen} could not take over"
            ))),
            Ok(leader) => Ok(leader),
            Err(_) => Err(MembershipError::Unknown(format!("node {chosen} has not taken over yet"))),
        }
    }

    /// Has this node's log begin after a revision that is applied: soon, as somebody may just be sent what was before it.
    pub async fn begin_log_after(&self, revision: Revision) -> Result<(), MembershipError> {
        if self.status().snapshot_index < revision {
            self.trigger_snapshot().await?;
        }
        let order = self.0.raft.trigger().purge_log(revision).await;
        order.map_err(|e| MembershipError::Unknown(e.to_string()))
    }

    /// Writes a snapshot of what is applied now, and answers with the revision that it covers.
    pub async fn trigger_snapshot(&self) -> Result<Revision, MembershipError> {
        let applied = self.revision();
        let covered = || self.status().snapshot_index;
        let written = async {
            while covered() < applied {
                // One that is being written already does not cover all, and swallows the order.
                let order = self.0.raft.trigger().snapshot().await;
                order.map_err(|e| MembershipError::Unknown(e.to_string()))?;
                tokio::time::sleep(LOOK_AGAIN).await;
            }
            Ok(covered())
        };
        let written = tokio::time::timeout(limits::MEMBERSHIP_DEADLINE, written).await;
        written.unwrap_or_else(|_| Err(MembershipError::Unknown("the snapshot is not written yet".into())))
    }
}
