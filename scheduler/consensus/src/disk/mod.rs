//! The two disks of a node, behind small traits: the log's, and the snapshots'.
//!
//! [`Storage::open`] gives the real ones, a folder with a fjall database, a mark of how far it has got, and snapshot
//! files.
//! [`memory`] gives ones that can lose power, for simulations: the rest of the room runs on either without knowing.

mod files;
mod fjall;
mod marked;
pub mod memory;

use bytes::Bytes;
use std::fs::DirBuilder;
use std::io;
use std::ops::Range;
use std::os::unix::fs::DirBuilderExt as _;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;
use tokio::sync::oneshot;

/// What a data folder has.
const LOG: &str = "log";
const MARK: &str = "log.mark";
const SNAPSHOTS: &str = "snapshots";
/// What to do with a node whose disk has lost something.
pub(super) const REPLACE: &str = "This node must not start: the lost data may have been acknowledged. Keep its data folder, \
    remove the node from its cluster, and add a new one under a new id";
/// What to do where a node may not read or write what is its own.
pub(super) const CHOWN: &str = "A file in the data folder belongs to another user, perhaps because this node was started or \
    restored as root. Give the whole folder to the service's user (chown -R), and run every command on it as that user";

/// What is stored once, next to the entries.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Slot {
    /// Whose store this is.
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

/// Where log entries, the vote and the rest of consensus' own state live.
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
    /// What and where it is, for those who have to see to it.
    fn place(&self) -> String {
        "the log".to_owned()
    }
    /// How long the next write is to take where the disk is a simulated one, whose writes take no time by
    /// themselves. Only with [`Offload::Inline`].
    fn pause(&self) -> Duration {
        Duration::ZERO
    }
}

/// Where snapshots live, each a file with a name.
pub trait SnapshotDisk: Send + Sync + 'static {
    /// The names of all complete files.
    fn list(&self) -> io::Result<Vec<String>>;
    /// Reads a file.
    fn read(&self, name: &str) -> io::Result<Bytes>;
    /// Reads a file's first bytes; all, if it has no more.
    fn head(&self, name: &str, bytes: usize) -> io::Result<Bytes>;
    /// Writes a file, durably: afterwards it is there whole; before, not at all.
    fn write(&self, name: &str, parts: &[Bytes]) -> io::Result<()>;
    /// Removes a file.
    fn remove(&self, name: &str) -> io::Result<()>;
    /// Where a file is, for those who have to see to it.
    fn place(&self, name: &str) -> String {
        name.to_owned()
    }
}

/// How far work aside steps back: on a busy machine it has a tenth of what others have, and does come to its end.
const ASIDE_NICE: i32 = 10;

/// Where slow work runs.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Offload {
    /// On threads of its own: the log's writer, and the blocking pool.
    Threads,
    /// On the calling runtime, so that a simulation stays deterministic.
    Inline,
}

impl Offload {
    /// Runs blocking or long work where it disturbs nobody.
    pub async fn run<T: Send + 'static>(self, work: impl FnOnce() -> T + Send + 'static) -> io::Result<T> {
        match self {
            Self::Threads => tokio::task::spawn_blocking(work)
                .await
                .map_err(|e| io::Error::other(format!("background work: {e}"))),
            Self::Inline => Ok(work()),
        }
    }

    /// Runs long work that gives way to everything else: no buyer waits for it.
    pub async fn run_aside<T: Send + 'static>(
        self,
        work: impl FnOnce() -> T + Send + 'static,
    ) -> io::Result<T> {
        if self == Self::Inline {
            return Ok(work());
        }
        let (answer, answered) = oneshot::channel();
        // A thread of its own, as its priority never rises again.
        std::thread::Builder::new().name("aside".into()).spawn(move || {
            // Failing to be modest is no reason to fail.
            let _ = rustix::process::setpriority_process(None, ASIDE_NICE);
            // Whoever asked may have gone.
            let _ = answer.send(work());
        })?;
        answered.await.map_err(|_| io::Error::other("a background task panicked"))
    }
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

    /// Opens a node's data folder, and creates it if it is not there. A folder serves one process
    /// at a time. What is in it is for its owner's eyes only.
    pub fn open(folder: &Path) -> io::Result<Self> {
        let open = || -> io::Result<Self> {
            make_private(folder)?;
            let log = fjall::FjallDisk::open(&folder.join(LOG))?;
            let log = marked::Marked::open(log, &folder.join(MARK))?;
            Self::beside(Arc::new(log), folder)
        };
        open().map_err(or_chown)
    }

    /// Opens what is left in a node's data folder, to be read and no more: the log may have less than it had. Answers
    /// with what is known to be missing, too.
    pub fn open_left(folder: &Path) -> io::Result<(Self, Option<String>)> {
        let open = || -> io::Result<(Self, Option<String>)> {
            let log = fjall::FjallDisk::open(&folder.join(LOG))?;
            let lacking = marked::lacking(&log, &folder.join(MARK))?;
            Ok((Self::beside(Arc::new(log), folder)?, lacking))
        };
        open().map_err(or_chown)
    }

    fn beside(log: Arc<dyn LogDisk>, folder: &Path) -> io::Result<Self> {
        let snapshots = folder.join(SNAPSHOTS);
        make_private(&snapshots)?;
        let snapshots = Arc::new(files::Folder::open(&snapshots)?);
        Ok(Self { log, snapshots, offload: Offload::Threads })
    }

    /// The newest snapshot's file in a data folder, whatever has become of the log. Names sort like revisions.
    pub fn newest_snapshot(folder: &Path) -> Option<PathBuf> {
        let files = std::fs::read_dir(folder.join(SNAPSHOTS)).ok()?.flatten().map(|file| file.path());
        files.filter(|path| path.extension().is_some_and(|kind| kind == "snapshot")).max()
    }
}

/// Makes a folder that is not there. Whoever made one that is may have let others in.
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

/// What may not be read or written is not damaged.
fn or_chown(e: io::Error) -> io::Error {
    match e.kind() {
        io::ErrorKind::PermissionDenied => io::Error::new(e.kind(), format!("{e}. {CHOWN}")),
        _ => e,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::os::unix::fs::PermissionsExt as _;

    #[test]
    fn what_a_node_keeps_is_for_its_owners_eyes_only() {
        let folder = tempfile::tempdir().unwrap();
        let others = |path: &Path| std::fs::metadata(path).unwrap().permissions().mode() & 0o077;
        let (new, open) = (folder.path().join("new"), folder.path().join("open"));
        DirBuilder::new().mode(0o755).create(&open).unwrap();
        Storage::open(&new).unwrap();
        Storage::open(&open).unwrap();
        assert_eq!(others(&new), 0);
        assert_eq!((others(&open.join(LOG)), others(&open.join("snapshots"))), (0, 0));
    }

    /// A node that died while its log was first made has nothing to lose, and starts.
    #[test]
    fn a_log_whose_making_was_cut_short_is_made_anew() {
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

    /// Whoever has lost the other nodes reads what this one still has, and the node does not start from it all the same.
    #[test]
    fn what_is_left_of_a_damaged_log_is_read_and_what_is_missing_is_told() {
        let (whole, damaged) = (tempfile::tempdir().unwrap(), tempfile::tempdir().unwrap());
        for (folder, end) in [(&whole, 3), (&damaged, 2)] {
            let storage = Storage::open(folder.path()).unwrap();
            let entries = (0..end).map(|index| Write::Entry(index, Bytes::from_static(b"1")));
            storage.log.write(entries.collect()).unwrap();
        }
        std::fs::copy(whole.path().join(MARK), damaged.path().join(MARK)).unwrap();
        assert_eq!(Storage::open_left(whole.path()).unwrap().1, None);
        for _ in 0..2 {
            let (left, lacking) = Storage::open_left(damaged.path()).unwrap();
            assert_eq!(left.log.last_index().unwrap(), Some(1));
            assert_eq!(lacking.as_deref(), Some("it had entries up to 2, and ends with 1"));
            drop(left);
            let refused = Storage::open(damaged.path()).err().unwrap().to_string();
            assert!(refused.contains("is damaged: it had entries up to 2"), "{refused}");
        }
    }

    #[test]
    fn a_folder_of_another_users_is_not_told_as_damaged() {
        let told = or_chown(io::ErrorKind::PermissionDenied.into()).to_string();
        assert!(told.contains("chown -R") && !told.contains("damaged"), "{told}");
        let damaged = or_chown(io::Error::new(io::ErrorKind::InvalidData, "it is damaged"));
        assert_eq!(damaged.to_string(), "it is damaged");
    }

    #[test]
    fn the_newest_snapshot_is_found_beside_one_that_was_never_finished() {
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
