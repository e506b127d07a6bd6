//! Periodic comparison of state hashes between nodes.
//!
//! Do the nodes agree? At every n-th revision each node hashes its state, off the apply path, and asks all others for
//! theirs at the same revision. It stops if most have another: the leader may be the one that is wrong.

use super::StateMachine;
use super::disk::Offload;
use super::error::StopReason;
use super::limits;
use super::network::Peers;
use super::stop::Stop;
use super::types::{NodeId, Revision};
use futures::StreamExt as _;
use futures::stream::FuturesUnordered;
use std::collections::{BTreeMap, VecDeque};
use std::time::Duration;
use tokio::sync::{mpsc, watch};

/// How often those who have no hash yet are asked.
const ASK_TIMES_MAX: u32 = 20;
/// How long to wait before asking again.
const ASK_AGAIN: Duration = Duration::from_millis(250);

/// The hashes of the last few revisions at which one was taken. Whoever waits for the next one hears of it.
#[derive(Debug, Clone, Default)]
pub(super) struct Hashes(watch::Sender<VecDeque<(Revision, u64)>>);

impl Hashes {
    fn remember(&self, revision: Revision, hash: u64) {
        self.0.send_modify(|kept| {
            if kept.len() == limits::HASHES_KEPT {
                kept.pop_front();
            }
            kept.push_back((revision, hash));
        });
    }

    pub(super) fn at(&self, revision: Revision) -> Option<u64> {
        self.0.borrow().iter().find(|(at, _)| *at == revision).map(|(_, hash)| *hash)
    }

    /// The newest hash taken.
    pub(super) fn newest(&self) -> Option<(Revision, u64)> {
        self.0.borrow().back().copied()
    }
}

/// Sets states aside for hashing, from the apply path: it never waits.
pub(super) struct Observer<S> {
    every: u64,
    states: mpsc::Sender<(Revision, S)>,
}

impl<S: StateMachine> Observer<S> {
    /// An observer, and the states that it sets aside. `every` 0 sets none aside.
    pub(super) fn new(every: u64) -> (Self, mpsc::Receiver<(Revision, S)>) {
        let (states, set_aside) = mpsc::channel(1);
        (Self { every, states }, set_aside)
    }

    pub(super) fn observe(&self, revision: Revision, state: &S) {
        if self.every == 0 || !revision.is_multiple_of(self.every) {
            return;
        }
        // If the last one is still being hashed, this one is skipped: the next will do.
        if let Ok(room) = self.states.try_reserve() {
            room.send((revision, state.clone()));
        }
    }
}

/// What the comparison needs to know.
pub(super) struct Agreement {
    pub(super) peers: Peers,
    pub(super) leader: watch::Receiver<Option<NodeId>>,
    pub(super) hashes: Hashes,
    pub(super) offload: Offload,
    pub(super) stop: Stop,
}

impl Agreement {
    /// Hashes and compares until the machine is gone. Hashing does not wait for a comparison: who is behind asks for a
    /// revision that the others passed long ago, and finds its hash.
    pub(super) async fn run<S: StateMachine>(self, set_aside: mpsc::Receiver<(Revision, S)>) {
        tokio::select! {
            () = self.hash(set_aside) => {}
            () = self.compare_newest() => {}
            _ = self.stop.wait() => {}
        }
    }

    async fn hash<S: StateMachine>(&self, mut set_aside: mpsc::Receiver<(Revision, S)>) {
        while let Some((revision, state)) = set_aside.recv().await {
            let Ok(hash) = self.offload.run(move || state.hash()).await else { return };
            self.hashes.remember(revision, hash);
        }
    }

    async fn compare_newest(&self) {
        let mut taken = self.hashes.0.subscribe();
        while taken.changed().await.is_ok() {
            let newest = taken.borrow_and_update().back().copied();
            if let Some((revision, hash)) = newest {
                self.compare(revision, hash).await;
            }
        }
    }

    /// Stops the node if its hash is not the one that counts.
    async fn compare(&self, revision: Revision, ours: u64) {
        let mut heard = Heard(BTreeMap::from([(self.peers.node_id(), ours)]));
        for attempt in 1..=ASK_TIMES_MAX {
            let others = self.peers.others();
            let busy = self.ask(revision, &others, &mut heard).await;
            // Who has not answered by then is down, and those who are left have to agree without it.
            let all_there = attempt == ASK_TIMES_MAX && busy == 0 && heard.0.len() > 1;
            let settled = heard.is_settled(others.len() + 1) || all_there;
            if settled && let Some(leader) = *self.leader.borrow() {
                return self.judge(revision, ours, &heard, leader);
            }
            tokio::time::sleep(ASK_AGAIN).await;
        }
        tracing::info!(revision, "too few nodes had a state hash to compare with");
    }

    /// Asks whoever has not been heard yet, until it is settled. Answers with how many are there and have no hash yet.
    async fn ask(&self, revision: Revision, others: &[NodeId], heard: &mut Heard) -> usize {
        let unheard = others.iter().copied().filter(|node| !heard.0.contains_key(node));
        let ask = |node| async move { (node, self.peers.state_hash(node, revision).await) };
        let mut answers: FuturesUnordered<_> = unheard.map(ask).collect();
        let mut busy = 0;
        while !heard.is_settled(others.len() + 1)
            && let Some((node, answer)) = answers.next().await
        {
            match answer {
                Ok(Some(hash)) => {
                    heard.0.insert(node, hash);
                }
                Ok(None) => busy += 1,
                Err(e) => tracing::debug!("state hash of node {node} at {revision}: {e}"),
            }
        }
        busy
    }

    fn judge(&self, revision: Revision, ours: u64, heard: &Heard, leader: NodeId) {
        let theirs = heard.prevailing(leader);
        if theirs == ours && heard.0.len() > 1 {
            metrics::counter!("millpool_consensus_hashes_equal_total").increment(1);
        } else if theirs != ours {
            self.stop.set(StopReason::Diverged { revision, ours, theirs, nodes: heard.with(theirs) });
        }
    }
}

/// The hashes of one revision that are known, by node.
struct Heard(BTreeMap<NodeId, u64>);

impl Heard {
    fn with(&self, hash: u64) -> Vec<NodeId> {
        self.0.iter().filter(|(_, other)| **other == hash).map(|(node, _)| *node).collect()
    }

    /// The hash that counts: that of most nodes. Where as many have another, nobody can tell who is wrong, and the
    /// leader's counts, so that not all of them stop.
    fn prevailing(&self, leader: NodeId) -> u64 {
        let weight = |(node, hash): &(&NodeId, &u64)| (self.with(**hash).len(), **node == leader);
        self.0.iter().max_by_key(weight).map_or(0, |(_, hash)| *hash)
    }

    /// Whoever is still to be heard changes nothing.
    fn is_settled(&self, members: usize) -> bool {
        self.0.len() >= members || self.0.values().any(|hash| 2 * self.with(*hash).len() > members)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn heard(hashes: &[(NodeId, u64)]) -> Heard {
        Heard(hashes.iter().copied().collect())
    }

    #[test]
    fn the_hash_of_most_counts_whoever_leads() {
        for leader in 1..=3 {
            for (wrong, right) in [(1, [2, 3]), (2, [1, 3]), (3, [1, 2])] {
                let all = heard(&[(wrong, 13), (right[0], 7), (right[1], 7)]);
                assert_eq!((all.prevailing(leader), all.with(7)), (7, right.to_vec()));
            }
        }
    }

    #[test]
    fn of_two_that_differ_the_leaders_counts() {
        let two = heard(&[(1, 13), (2, 7)]);
        assert_eq!((two.prevailing(1), two.prevailing(2)), (13, 7));
        let pairs = heard(&[(1, 7), (2, 13), (3, 13), (4, 7)]);
        assert_eq!((pairs.prevailing(4), pairs.prevailing(2)), (7, 13));
    }

    #[test]
    fn nothing_is_settled_while_one_that_is_missing_could_turn_it() {
        assert!(!heard(&[(1, 7)]).is_settled(2) && heard(&[(1, 7)]).is_settled(1));
        assert!(heard(&[(1, 7), (2, 7)]).is_settled(3) && !heard(&[(1, 7), (2, 13)]).is_settled(3));
        assert!(heard(&[(1, 7), (2, 13)]).is_settled(2) && !heard(&[(1, 7), (2, 7)]).is_settled(4));
    }
}
