//! Limits of the consensus crate, with their units.

use std::time::Duration;

/// The largest entry that may be proposed.
pub const ENTRY_BYTES_MAX: usize = 256 * 1024;
/// Default maximum number of proposals in flight.
pub const PROPOSALS_IN_FLIGHT_MAX: usize = 4096;
/// Maximum total size of the proposals in flight.
pub const PROPOSAL_BYTES_IN_FLIGHT_MAX: usize = 64 * 1024 * 1024;
/// Maximum entries applied before waiters and proposers are notified.
pub(crate) const APPLY_BATCH_ENTRIES_MAX: usize = 256;
/// Events kept for a subscriber that is behind, by default.
pub(crate) const EVENTS_KEPT: usize = 16_384;

/// Entries in one append message.
pub(crate) const APPEND_ENTRIES_MAX: u64 = 1024;
/// Bytes of entries in one append message; a single larger entry goes alone. It is small, because
/// each step of the search for a follower's last entry sends one, and so does a broken connection.
pub(crate) const APPEND_BYTES_MAX: usize = 16 * 1024;
/// Maximum delay of a commit-index update while it waits for the next append.
pub(crate) const COMMIT_COALESCE_DELAY: Duration = Duration::from_millis(2);
/// The largest response of a peer, and the flow-control window. Above an append message and its framing.
pub(crate) const PEER_MESSAGE_BYTES_MAX: usize = 4 * 1024 * 1024;
/// The largest request to a peer. Above any client's request that is forwarded.
pub(crate) const PEER_REQUEST_BYTES_MAX: usize = 9 * 1024 * 1024;
/// Bytes of a forwarded request's response in flight: a quarter of a second at 1 Mbit/s.
pub(crate) const FORWARD_WINDOW_BYTES: u32 = 32 * 1024;
/// Bytes of state in one message of a snapshot's transfer.
pub(crate) const SNAPSHOT_CHUNK_BYTES: usize = 64 * 1024;
/// The slowest supported installation of a snapshot. It extends the timeout of large snapshots.
pub(crate) const SNAPSHOT_BYTES_PER_SECOND_MIN: u64 = 1_000_000;
/// The largest state that a node takes from a peer, by default.
pub const SNAPSHOT_BYTES_MAX: u64 = 1024 * 1024 * 1024;
/// Default entries between snapshots. A snapshot is taken sooner if applying them has taken five seconds.
pub const SNAPSHOT_EVERY_ENTRIES: u64 = 50_000;
/// Archive segments that may wait for the disk before applying entries waits too.
pub(crate) const SEGMENTS_WAITING_MAX: usize = 16;
/// Snapshots kept on disk.
pub const SNAPSHOTS_KEPT: usize = 2;

/// Storage jobs that may wait for the writer.
pub(crate) const LOG_QUEUE_JOBS_MAX: usize = 8192;
/// Storage jobs in one fsync.
pub(crate) const GROUP_JOBS_MAX: usize = 1024;
/// Bytes of entries in one fsync, beyond which no further job joins.
pub(crate) const GROUP_BYTES_MAX: usize = 4 * 1024 * 1024;
/// Bytes of recent entries kept in memory, so that replication and apply need no disk.
pub const LOG_CACHE_BYTES_MAX: usize = 64 * 1024 * 1024;

/// Default timeout of a proposal.
pub(crate) const PROPOSE_DEADLINE: Duration = Duration::from_secs(10);
/// Readers that may wait for one read index.
pub(crate) const READERS_MAX: usize = 4096;
/// How long a read index may take.
pub(crate) const LINEARIZE_DEADLINE: Duration = Duration::from_secs(5);
/// How long a connection to a peer may take to come up.
pub const CONNECT_DEADLINE: Duration = Duration::from_secs(1);
/// Minimum time without progress before an append stream is abandoned. Longer than a slow fsync,
/// shorter than an election timeout.
pub(crate) const APPEND_STALL: Duration = Duration::from_millis(500);
/// Interval of HTTP/2 keep-alive pings.
pub const KEEP_ALIVE_INTERVAL: Duration = Duration::from_millis(1000);
/// Timeout of a keep-alive ping.
pub const KEEP_ALIVE_TIMEOUT: Duration = Duration::from_millis(1000);
/// How long a forwarded request may make no progress when its sender names no deadline.
pub(crate) const FORWARD_DEADLINE: Duration = Duration::from_secs(15);
/// How long a change of membership may take.
pub(crate) const MEMBERSHIP_DEADLINE: Duration = Duration::from_secs(30);
/// Maximum lag of a learner that counts as caught up. This many entries replicate almost at once.
pub(crate) const CAUGHT_UP_ENTRIES: u64 = 1000;

/// State hashes remembered for comparison.
pub(crate) const HASHES_KEPT: usize = 16;
