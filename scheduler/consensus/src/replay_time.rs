//! Keeps restarts short by taking a snapshot early when entries are slow to apply.
//!
//! A restart applies every entry since the last snapshot. Their number alone does not bound that time, because a report at
//! a large plant costs a hundred times as much as a plain booking.

use super::limits;
use super::types::Types;
use openraft::Raft;
use openraft::storage::RaftStateMachine;
use std::time::Duration;
use tokio::sync::mpsc;

/// The limit under the default snapshot interval. It grows in proportion to a longer interval.
const DEFAULT_LIMIT: Duration = Duration::from_secs(5);

/// The time spent applying entries since the last snapshot.
pub(super) struct ReplayTime {
    spent: Duration,
    limit: Duration,
    requests: mpsc::Sender<()>,
}

impl ReplayTime {
    pub(super) fn new(snapshot_every_entries: u64) -> (Self, SnapshotRequests) {
        let scale = snapshot_every_entries as f64 / limits::SNAPSHOT_EVERY_ENTRIES as f64;
        let limit = DEFAULT_LIMIT.mul_f64(scale.max(1.0));
        let (requests, received) = mpsc::channel(1);

        (Self { spent: Duration::ZERO, limit, requests }, SnapshotRequests(received))
    }

    pub(super) fn add(&mut self, time: Duration) {
        self.spent += time;

        // openraft ignores a request while it writes an older snapshot, so every batch repeats it.
        if self.spent >= self.limit {
            let _ = self.requests.try_send(());
        }
    }

    pub(super) fn reset(&mut self) {
        self.spent = Duration::ZERO;
    }
}

pub(super) struct SnapshotRequests(mpsc::Receiver<()>);

impl SnapshotRequests {
    /// Passes the requests to openraft until the node stops.
    pub(super) async fn serve(mut self, raft: Raft<Types, impl RaftStateMachine<Types>>) {
        while self.0.recv().await.is_some() {
            if raft.trigger().snapshot().await.is_err() {
                break;
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_snapshot_is_requested_from_the_limit_until_one_is_taken() {
        let (mut time, mut requests) = ReplayTime::new(100);
        let mut requested = Vec::new();

        for batch in 0..5 {
            if batch == 3 {
                time.reset();
            }
            time.add(Duration::from_secs(3));
            requested.push(requests.0.try_recv().is_ok());
        }

        assert_eq!(requested, [false, true, true, false, true]);
    }

    #[test]
    fn a_longer_interval_raises_the_limit() {
        assert_eq!(ReplayTime::new(200_000).0.limit, Duration::from_secs(20));
        assert!(ReplayTime::new(u64::MAX).0.limit > Duration::from_secs(1 << 40));
    }
}
