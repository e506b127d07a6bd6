//! The Raft log: a majority of coordinators agrees on it, and every node applies it in the same order.
//!
//! This is the only crate that knows openraft, and it knows nothing of the business: a [`StateMachine`] goes
//! in and a [`Handle`] comes out. The path of a proposal:
//!
//! - `handle`: [`Handle::submit`] passes it to the leader's Raft core, in the caller's order.
//! - `log`: it is appended and fsynced in a group; [`disk`] is the storage.
//! - `network`, `service`: followers receive it, do the same and respond. `coalesce` batches commit-index
//!   updates. `progress` is the deadline of every transfer.
//! - `machine`: once a majority has it, each node applies it, publishes the state and notifies subscribers.
//! - `snapshot`, `backup`: the state is written out, and the log before it is purged.
//! - [`archive`]: files that the state has moved to disk travel with snapshots and backups.
//! - `hash_check`: nodes compare their state hashes periodically. `read_index` serves linearizable reads.
//!
//! Invariants: a proposal is acknowledged only after a majority has fsynced it. A node stops when an fsync
//! fails or an entry cannot be decoded. Nothing of openraft's own encoding reaches a disk or the network
//! (`format`).

pub mod archive;
mod backup;
mod coalesce;
pub mod disk;
mod error;
mod format;
mod handle;
mod hash_check;
pub mod limits;
mod log;
mod machine;
mod membership;
mod network;
mod options;
pub mod progress;
mod read_index;
mod replay_time;
mod resolver;
mod revocable_stream;
mod runtime;
mod service;
mod snapshot;
mod start;
mod stop;
mod subscription;
#[cfg(test)]
mod suite;
mod types;
mod view;

pub use backup::{
    Backup, ExportedState, Salvaged, backup_file, backup_segments, read_backup, restore, salvage,
    verify_backup,
};
pub use disk::{Offload, Storage};
pub use error::{
    ApplyError, DecodeError, ForwardFailed, LinearizeError, MembershipError, ProposeError, StartError,
    StopReason, WaitError,
};
pub use handle::{Committed, Handle, Leadership, PeerLag, Status};
pub use network::{Dial, Transport};
pub use options::Options;
pub use runtime::{fresh_secret, seed_this_thread};
pub use service::{Forward, PeerApi};
pub use start::start;
pub use subscription::{Change, Lagged, Subscription};
pub use types::{Addresses, LeaderHint, Member, NodeId, Revision, Term};
pub use view::View;

/// The default log filter. Libraries log warnings only. Failed heartbeats are left out, because replication already reports
/// an unreachable node every 1.5 s.
pub const LOG_DEFAULT: &str = "info,openraft=warn,openraft::core::heartbeat=error,fjall=warn,lsm_tree=warn";

/// The application state that the log replicates.
///
/// Cloning must be cheap, as with persistent maps: every retained view is a clone.
pub trait StateMachine: Clone + Send + Sync + 'static {
    /// The reply to an entry's proposer.
    type Reply: Clone + Send + Sync + 'static;
    /// What one applied entry changed, for subscribers.
    type Event: Clone + Send + Sync + 'static;

    /// Applies a committed entry. It must depend on nothing but `self` and the arguments, since
    /// every node does the same and compares hashes. `revision` is the entry's log index.
    ///
    /// An error is for an entry that this version cannot understand. It stops the node: a refused
    /// command is a reply, not an error.
    fn apply(
        &mut self,
        revision: Revision,
        entry: &[u8],
    ) -> Result<Applied<Self::Reply, Self::Event>, ApplyError>;

    /// The whole state, for a snapshot. The format and its version are the state machine's own.
    fn encode(&self) -> Vec<u8>;

    /// The inverse of [`encode`](Self::encode). `self` only supplies the formats that this node accepts.
    fn decode(&self, bytes: &[u8]) -> Result<Self, DecodeError>;

    /// The last entry that the state has applied. It detects a state that is newer than its snapshot header.
    fn revision(&self) -> Revision {
        0
    }

    /// The format in which its entries and snapshots are written: a node must understand it to take part.
    fn format(&self) -> u32 {
        1
    }

    /// The numbered segments that an entry has moved from the state to the [`archive`].
    fn sealed(_reply: &Self::Reply) -> Vec<(u64, archive::Content)> {
        Vec::new()
    }

    /// How many segments it has moved there so far.
    fn segments(&self) -> u64 {
        0
    }

    /// A hash of the whole state, equal on every node at an equal revision.
    fn hash(&self) -> u64;
}

/// The result of applying one entry.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Applied<R, E> {
    /// The reply to the proposer.
    pub reply: R,
    /// The event for subscribers, if there is one.
    pub event: Option<E>,
}
