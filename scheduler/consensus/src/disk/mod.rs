//! Storage traits for the log and for snapshots.
//!
//! [`Storage::open`] uses a data folder with a fjall database, its high-water mark and snapshot files. [`memory`] simulates
//! power loss. The rest of the crate works with either.

mod files;
mod fjall;
mod high_water_mark;
pub mod memory;

use bytes::Bytes;
use std::any::Any;
use std::fs::DirBuilder;
use std::io;
use std::ops::Range;
use std::os::unix::fs::DirBuilderExt as _;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;
use tokio::sync::oneshot;

/// Names inside a data folder.
const LOG: &str = "log";
const MARK: &str = "log.mark";
const SNAPSHOTS: &str = "snapshots";
/// The remedy for data loss.
pub(super) const REPLACE_NODE_ADVICE: &str = "This node must not start: the lost data may have been acknowledged. Keep its data folder, \
    remove the node from its cluster, and add a new one under a new id";
/// The remedy for a permission error.
pub(super) const CHOWN_ADVICE: &str = "A file in the data folder belongs to another user, perhaps because this node was started or \
    restored as root. Give the whole folder to the service's user (chown -R), and run every command on it as that user";

/// A metadata value stored beside the entries.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Slot {
    /// The cluster, node and store ids.
    Identity,
    /// The node's vote.
    Vote,
    /// The last entry known to be committed.
    Committed,
    /// The last entry dropped from the log's front.
    Purged,
}

/// One change of the log's disk.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Write {
    /// Sets a slot.
    Slot(Slot, Bytes),
    /// Sets the entry at an index.
    Entry(u64, Bytes),
    /// Removes the entries of a range.
    Remove(Range<u64>),
}

/// Storage for log entries, the vote and other Raft metadata.
pub trait LogDisk: Send + Sync + 'static {
    /// Makes the changes, all or none, in order. When this returns they are visible to reads, and survive a power
    /// failure. After an error the store is not written to again.
    fn write(&self, changes: Vec<Write>) -> io::Result<()>;
    /// Reads a slot.
    fn slot(&self, slot: Slot) -> io::Result<Option<Bytes>>;
    /// Reads entries in order from the start of the range, until its end or until `bytes_max`
    /// is passed. The first is returned whatever its size.
    fn entries(&self, range: Range<u64>, bytes_max: usize) -> io::Result<Vec<(u64, Bytes)>>;
    /// The index of the last entry stored.
    fn last_index(&self) -> io::Result<Option<u64>>;
    /// The storage's location, for error messages.
    fn place(&self) -> String {
        "the log".to_owned()
    }
    /// The simulated latency of the next write. Used only with [`Offload::Inline`].
    fn pause(&self) -> Duration {
        Duration::ZERO
    }
}

/// Storage for snapshots, as named files.
pub trait SnapshotDisk: Send + Sync + 'static {
    /// The names of all complete files.
    fn list(&self) -> io::Result<Vec<String>>;
    /// Reads a file.
    fn read(&self, name: &str) -> io::Result<Bytes>;
    /// Reads up to `bytes` from the start of a file.
    fn head(&self, name: &str, bytes: usize) -> io::Result<Bytes>;
    /// Writes a file atomically and durably.
    fn write(&self, name: &str, parts: &[Bytes]) -> io::Result<()>;
    /// Removes a file.
    fn remove(&self, name: &str) -> io::Result<()>;
    /// A file's location, for error messages.
    fn place(&self, name: &str) -> String {
        name.to_owned()
    }
}

/// Nice value of low-priority work. On a busy machine it gets a tenth of a normal thread's time, so it still finishes.
const LOW_PRIORITY_NICE: i32 = 10;

/// Where slow work runs.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Offload {
    /// On the log writer's thread and the blocking pool.
    Threads,
    /// On the calling runtime, so that a simulation stays deterministic.
    Inline,
}

impl Offload {
    /// Runs blocking or long work off the async runtime.
    pub async fn run<T: Send + 'static>(self, work: impl FnOnce() -> T + Send + 'static) -> io::Result<T> {
        if self == Self::Inline {
            return Ok(work());
        }

        // With one type of task, tokio's task code is compiled once instead of once for each caller.
        let result = run_blocking(Box::new(move || Box::new(work()))).await?;
        Ok(*result.downcast().expect("the work returns this type"))
    }

    /// Runs long work that no client waits for, at low priority.
    pub async fn run_low_priority<T: Send + 'static>(
        self,
        work: impl FnOnce() -> T + Send + 'static,
    ) -> io::Result<T> {
        if self == Self::Inline {
            return Ok(work());
        }
        let (sender, receiver) = oneshot::channel();
        // A dedicated thread, because its priority cannot be raised again.
        std::thread::Builder::new().name("aside".into()).spawn(move || {
            // Lowering the priority is best effort.
            let _ = rustix::process::setpriority_process(None, LOW_PRIORITY_NICE);
            // The caller may have been cancelled.
            let _ = sender.send(work());
        })?;
        receiver.await.map_err(|_| io::Error::other("a background task panicked"))
    }
}

async fn run_blocking(
    work: Box<dyn FnOnce() -> Box<dyn Any + Send> + Send>,
) -> io::Result<Box<dyn Any + Send>> {
    tokio::task::spawn_blocking(work).await.map_err(|e| io::Error::other(format!("background work: {e}")))
}

/// A node's storage.
#[derive(Clone)]
pub struct Storage {
    /// The log's disk.
    pub log: Arc<dyn LogDisk>,
    /// The snapshots' disk.
    pub snapshots: Arc<dyn SnapshotDisk>,
    /// Where slow work runs.
    pub offload: Offload,
}

impl Storage {
    /// Whether a folder is a node's data folder.
    pub fn is_in(folder: &Path) -> bool {
        folder.join(LOG).is_dir()
    }

    /// Opens or creates a node's data folder. Only one process can use it at a time, and only its owner can read the
    /// content.
    pub fn open(folder: &Path) -> io::Result<Self> {
        let open = || -> io::Result<Self> {
            make_private(folder)?;
            let log = fjall::FjallDisk::open(&folder.join(LOG))?;
            let log = high_water_mark::Marked::open(log, &folder.join(MARK))?;
            Self::with_log(Arc::new(log), folder)
        };
        open().map_err(explain_permission_error)
    }

    /// Opens a data folder for reading only, even if the log has lost data. Also returns a description of any known loss.
    pub fn open_for_salvage(folder: &Path) -> io::Result<(Self, Option<String>)> {
        let open = || -> io::Result<(Self, Option<String>)> {
            let log = fjall::FjallDisk::open(&folder.join(LOG))?;
            let data_loss = high_water_mark::data_loss(&log, &folder.join(MARK))?;
            Ok((Self::with_log(Arc::new(log), folder)?, data_loss))
        };
        open().map_err(explain_permission_error)
    }

    fn with_log(log: Arc<dyn LogDisk>, folder: &Path) -> io::Result<Self> {
        let snapshots = folder.join(SNAPSHOTS);
        make_private(&snapshots)?;
        let snapshots = Arc::new(files::Folder::open(&snapshots)?);
        Ok(Self { log, snapshots, offload: Offload::Threads })
    }

    /// The newest snapshot file in a data folder, even if the log is unreadable. Names sort by revision.
    pub fn newest_snapshot(folder: &Path) -> Option<PathBuf> {
        let files = std::fs::read_dir(folder.join(SNAPSHOTS)).ok()?.flatten().map(|file| file.path());
        files.filter(|path| path.extension().is_some_and(|kind| kind == "snapshot")).max()
    }
}

/// Creates a folder with mode 0700. An existing folder keeps its permissions.
fn make_private(folder: &Path) -> io::Result<()> {
    DirBuilder::new().recursive(true).mode(0o700).create(folder).map_err(|e| {
        let is_missing = matches!(folder.try_exists(), Ok(false));
        match e.kind() {
            io::ErrorKind::PermissionDenied if is_missing => io::Error::other(format!(
                "it does not exist, and cannot be created: {e}. Mount its disk, or create it for the service's user \
                 (install -d -o USER -m 700 FOLDER)"
            )),
            _ => e,
        }
    })
}

/// Adds the remedy to a permission error, so that it is not mistaken for damage.
fn explain_permission_error(e: io::Error) -> io::Error {
    match e.kind() {
        io::ErrorKind::PermissionDenied => io::Error::new(e.kind(), format!("{e}. {CHOWN_ADVICE}")),
        _ => e,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::os::unix::fs::PermissionsExt as _;

    #[test]
    fn the_data_folder_is_private() {
        let folder = tempfile::tempdir().unwrap();
        let others = |path: &Path| std::fs::metadata(path).unwrap().permissions().mode() & 0o077;
        let (new, open) = (folder.path().join("new"), folder.path().join("open"));
        DirBuilder::new().mode(0o755).create(&open).unwrap();
        Storage::open(&new).unwrap();
        Storage::open(&open).unwrap();
        assert_eq!(others(&new), 0);
        assert_eq!((others(&open.join(LOG)), others(&open.join("snapshots"))), (0, 0));
    }

    /// A node that crashed while creating its log has lost nothing, and starts.
    #[test]
    fn interrupted_log_creation_is_retried() {
        let folder = tempfile::tempdir().unwrap();
        let unfinished = folder.path().join("log.new");
        std::fs::create_dir(&unfinished).unwrap();
        std::fs::write(unfinished.join("0.jnl"), b"").unwrap();
        let storage = Storage::open(folder.path()).unwrap();
        storage.log.write(vec![Write::Entry(1, Bytes::from_static(b"1"))]).unwrap();
        drop(storage);
        assert_eq!(Storage::open(folder.path()).unwrap().log.last_index().unwrap(), Some(1));
        assert!(!unfinished.exists());
    }

    /// An operator who has lost the other nodes can salvage this one, but it still refuses to start.
    #[test]
    fn salvage_reads_a_damaged_log_and_reports_the_loss() {
        let (whole, damaged) = (tempfile::tempdir().unwrap(), tempfile::tempdir().unwrap());
        for (folder, end) in [(&whole, 3), (&damaged, 2)] {
            let storage = Storage::open(folder.path()).unwrap();
            let entries = (0..end).map(|index| Write::Entry(index, Bytes::from_static(b"1")));
            storage.log.write(entries.collect()).unwrap();
        }
        std::fs::copy(whole.path().join(MARK), damaged.path().join(MARK)).unwrap();
        assert_eq!(Storage::open_for_salvage(whole.path()).unwrap().1, None);
        for _ in 0..2 {
            let (left, data_loss) = Storage::open_for_salvage(damaged.path()).unwrap();
            assert_eq!(left.log.last_index().unwrap(), Some(1));
            assert_eq!(data_loss.as_deref(), Some("it had entries up to 2, and ends with 1"));
            drop(left);
            let refused = Storage::open(damaged.path()).err().unwrap().to_string();
            assert!(refused.contains("is damaged: it had entries up to 2"), "{refused}");
        }
    }

    #[test]
    fn a_permission_error_is_not_reported_as_damage() {
        let message = explain_permission_error(io::ErrorKind::PermissionDenied.into()).to_string();
        assert!(message.contains("chown -R") && !message.contains("damaged"), "{message}");
        let damaged = explain_permission_error(io::Error::new(io::ErrorKind::InvalidData, "it is damaged"));
        assert_eq!(damaged.to_string(), "it is damaged");
    }

    #[test]
    fn unfinished_snapshots_are_ignored() {
        let folder = tempfile::tempdir().unwrap();
        assert_eq!(Storage::newest_snapshot(folder.path()), None);
        drop(Storage::open(folder.path()).unwrap());
        let snapshots = folder.path().join(SNAPSHOTS);
        for name in ["07-1.snapshot", "12-1.snapshot", "15-1.snapshot.unfinished"] {
            std::fs::write(snapshots.join(name), b"").unwrap();
        }
        assert_eq!(Storage::newest_snapshot(folder.path()), Some(snapshots.join("12-1.snapshot")));
    }
}
