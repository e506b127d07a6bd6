//! Limits of the consensus crate, with their units.

use std::time::Duration;

/// The largest entry that may be proposed.
pub const ENTRY_BYTES_MAX: usize = 256 * 1024;
/// Proposals that may be on their way at once, by default.
pub const PROPOSALS_IN_FLIGHT_MAX: usize = 4096;
/// Bytes of all proposals on their way at once.
pub const PROPOSAL_BYTES_IN_FLIGHT_MAX: usize = 64 * 1024 * 1024;
/// Entries that the state machine applies before it tells who waits, and answers.
pub const APPLY_BATCH_ENTRIES_MAX: usize = 256;
/// Events kept for a subscriber that is behind, by default.
pub const EVENTS_KEPT: usize = 16_384;

/// Entries in one append message.
pub const APPEND_ENTRIES_MAX: u64 = 1024;
/// Bytes of entries in one append message; a single larger entry goes alone.
pub const APPEND_BYTES_MAX: usize = 1024 * 1024;
/// How long followers are not told that something is committed where no entries come that would tell it by the way.
pub const COMMIT_ALONE_WAIT: Duration = Duration::from_millis(2);
/// The largest message that a peer may send. Above an append message and its framing.
pub const PEER_MESSAGE_BYTES_MAX: usize = 4 * 1024 * 1024;
/// Bytes of state in one message of a snapshot's transfer.
pub const SNAPSHOT_CHUNK_BYTES: usize = 512 * 1024;
/// A snapshot may take a second for each so many bytes, where that is more than its least time. 8 Mbit/s are enough.
pub const SNAPSHOT_BYTES_PER_SECOND_MIN: u64 = 1_000_000;
/// The largest state that a node takes from a peer, by default.
pub const SNAPSHOT_BYTES_MAX: u64 = 1024 * 1024 * 1024;
/// Entries between two snapshots, by default. A node that starts applies up to so many, which takes it some seconds with a
/// year's bookings; and one that serves is busy with each snapshot for a second then.
pub const SNAPSHOT_EVERY_ENTRIES: u64 = 50_000;
/// Archive segments that may wait for the disk before applying entries waits too.
pub const SEGMENTS_WAITING_MAX: usize = 16;
/// Snapshots kept on disk.
pub const SNAPSHOTS_KEPT: usize = 2;

/// Storage jobs that may wait for the writer.
pub const LOG_QUEUE_JOBS_MAX: usize = 8192;
/// Storage jobs in one fsync.
pub const GROUP_JOBS_MAX: usize = 1024;
/// Bytes of entries in one fsync, beyond which no further job joins.
pub const GROUP_BYTES_MAX: usize = 4 * 1024 * 1024;
/// Bytes of recent entries kept in memory, so that replication and apply need no disk.
pub const LOG_CACHE_BYTES_MAX: usize = 64 * 1024 * 1024;

/// How long a proposal waits for its answer, by default.
pub const PROPOSE_DEADLINE: Duration = Duration::from_secs(10);
/// Readers that may wait for one read index.
pub const READERS_MAX: usize = 4096;
/// How long a read index may take.
pub const LINEARIZE_DEADLINE: Duration = Duration::from_secs(5);
/// How long a connection to a peer may take to come up.
pub const CONNECT_DEADLINE: Duration = Duration::from_secs(1);
/// The least time without an answer after which an append stream is given up. Longer than a slow
/// fsync, shorter than an election timeout.
pub const APPEND_STALL: Duration = Duration::from_millis(500);
/// How often HTTP/2 asks a silent peer whether it is there.
pub const KEEP_ALIVE_INTERVAL: Duration = Duration::from_millis(1000);
/// How long HTTP/2 waits for that answer.
pub const KEEP_ALIVE_TIMEOUT: Duration = Duration::from_millis(1000);
/// How long a forwarded request may take when its sender names no deadline.
pub const FORWARD_DEADLINE: Duration = Duration::from_secs(15);
/// How long a change of membership may take.
pub const MEMBERSHIP_DEADLINE: Duration = Duration::from_secs(30);
/// What a node may lack of the log when it begins to vote: what comes within a moment.
pub const CAUGHT_UP_ENTRIES: u64 = 1000;

/// State hashes remembered for comparison.
pub const HASHES_KEPT: usize = 16;
