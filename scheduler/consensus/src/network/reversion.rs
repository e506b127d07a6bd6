//! Detection of a follower whose log has lost entries that it acknowledged.
//!
//! openraft's `allow_log_reversion` is on, so the leader sends such a follower its log again. That adds no risk:
//!
//! - A node whose log is shorter than its high-water mark refuses to start, and a replaced disk has another store id. What
//!   remains is a whole data folder that was rolled back, for example by a virtual machine snapshot.
//! - The risk of such a node is its vote while it lacks the entries. The setting does not affect votes, and the next leader
//!   would send the log again anyway. Without it the node would lack the entries for longer.
//! - openraft never lowers the commit index because of a reversion.
//!
//! The operator must still learn of it, so each case is logged as an error and counted.

use crate::types::NodeId;
use std::sync::atomic::{AtomicU64, Ordering};

/// How many entries a follower has acknowledged on one link, which lasts for one term at most.
#[derive(Default)]
pub(super) struct Acknowledged(AtomicU64);

impl Acknowledged {
    /// The follower has the log up to `index`.
    pub(super) fn matched(&self, index: u64) {
        self.0.fetch_max(index.saturating_add(1), Ordering::Relaxed);
    }

    /// The follower lacks the entry at `index`. Raises the alert if it had acknowledged that entry.
    pub(super) fn conflicted(&self, node: NodeId, index: u64) -> bool {
        let has_reverted = index < self.0.load(Ordering::Relaxed);
        if has_reverted {
            self.0.store(0, Ordering::Relaxed);
            metrics::counter!("millpool_log_reversions_total").increment(1);
            tracing::error!(
                node,
                index,
                "a follower lost log entries that it had acknowledged and is receiving them again; check its disk, and never \
                 roll a data folder back"
            );
        }
        has_reverted
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_conflict_on_an_acknowledged_entry_is_a_reversion() {
        let acknowledged = Acknowledged::default();
        assert!(!acknowledged.conflicted(2, 0), "a new leader probes for the end of the log");
        acknowledged.matched(7);
        assert!(!acknowledged.conflicted(2, 8));
        assert!(acknowledged.conflicted(2, 7));
        assert!(!acknowledged.conflicted(2, 3), "the search that follows is the same reversion");
    }
}
