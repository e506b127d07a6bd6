//! The log's disk on fjall.
//!
//! One keyspace holds everything: keys `e` + index (big endian) for entries, `m` + one byte for
//! the slots. A second keyspace with few writes would keep old journals alive.

use super::{LogDisk, REPLACE, Slot, Write};
use bytes::Bytes;
use fjall::{Database, Keyspace, KeyspaceCreateOptions, LsmError, PersistMode};
use rustix::fs::{Advice, fadvise};
use std::fs::{DirBuilder, File};
use std::io;
use std::ops::Range;
use std::os::unix::fs::DirBuilderExt as _;
use std::panic::catch_unwind;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

/// Journals kept before memtables are flushed to let them go.
const JOURNAL_BYTES_MAX: u64 = 256 * 1024 * 1024;
/// Entries in memory before they go to a table of their own.
const MEMTABLE_BYTES_MAX: u64 = 32 * 1024 * 1024;
/// Tables on disk before what was removed is merged away. The store does so by itself for small logs only: of large ones it merges
/// what is newest, and never comes to what is old.
const TABLE_BYTES_MAX: u64 = 1024 * 1024 * 1024;
/// Threads that write tables. One alone, which waits while tables are merged, finds its own queue full after that and waits for
/// ever; of two, the first does nothing but write what is in memory.
const WORKERS: usize = 2;
/// Blocks cached: reads are rare, recent entries are cached above.
const CACHE_BYTES: u64 = 8 * 1024 * 1024;

pub(super) struct FjallDisk {
    folder: PathBuf,
    db: Database,
    keys: Keyspace,
    /// [`TABLE_BYTES_MAX`], but for tests.
    table_bytes_max: u64,
    is_merging: Arc<AtomicBool>,
}

fn entry_key(index: u64) -> [u8; 9] {
    let mut key = [b'e'; 9];
    key[1..].copy_from_slice(&index.to_be_bytes());
    key
}

fn entry_index(key: &[u8]) -> io::Result<u64> {
    let index = key.get(1..9).and_then(|bytes| bytes.try_into().ok()).map(u64::from_be_bytes);
    index.ok_or_else(|| {
        io::Error::new(io::ErrorKind::InvalidData, "the log store has a key of an unexpected length")
    })
}

fn slot_key(slot: Slot) -> [u8; 2] {
    let id = match slot {
        Slot::Identity => b'i',
        Slot::Vote => b'v',
        Slot::Committed => b'c',
        Slot::Purged => b'p',
    };
    [b'm', id]
}

fn failed(e: fjall::Error) -> io::Error {
    match e {
        fjall::Error::Io(e) | fjall::Error::Storage(LsmError::Io(e)) => e,
        fjall::Error::Locked => io::Error::new(io::ErrorKind::ResourceBusy, "another process uses it"),
        other => io::Error::other(format!("log store: {other:?}")),
    }
}

impl FjallDisk {
    pub(super) fn open(folder: &Path) -> io::Result<Self> {
        let told = |what: String, kind| {
            let place = folder.display();
            let then = match kind {
                io::ErrorKind::StorageFull | io::ErrorKind::ReadOnlyFilesystem => {
                    "Repair the disk, and start again".into()
                }
                io::ErrorKind::ResourceBusy => {
                    "Stop that process first; it is most likely a node that is still running".into()
                }
                _ => format!("If the disk is neither full nor read-only, it is damaged. {REPLACE}"),
            };
            io::Error::new(kind, format!("the log in {place} cannot be opened: {what}. {then}"))
        };
        let open = || {
            if !folder.try_exists()? {
                Self::make(folder)?;
            }
            Self::try_open(folder)
        };
        // Of some damage it makes an assertion that fails.
        match catch_unwind(open) {
            // Whoever opens the data folder knows what to do about that, wherever in it.
            Ok(Err(e)) if e.kind() == io::ErrorKind::PermissionDenied => Err(e),
            Ok(opened) => opened.map_err(|e| told(e.to_string(), e.kind())),
            Err(panicked) => {
                let what = panicked.downcast_ref::<String>().map_or("the log store panicked", String::as_str);
                Err(told(what.replace('\n', ","), io::ErrorKind::InvalidData))
            }
        }
    }

    /// Makes a store under another name first. One whose making was cut short could never be opened, and it would be told
    /// as damaged though it has held nothing.
    fn make(folder: &Path) -> io::Result<()> {
        let unfinished = folder.with_extension("new");
        if unfinished.try_exists()? {
            std::fs::remove_dir_all(&unfinished)?;
        }
        DirBuilder::new().mode(0o700).create(&unfinished)?;
        let made = Self::try_open(&unfinished)?;
        made.db.persist(PersistMode::SyncAll).map_err(failed)?;
        drop(made);
        std::fs::rename(&unfinished, folder)?;
        folder.parent().map_or(Ok(()), |parent| File::open(parent)?.sync_all())
    }

    /// Has what is read at the start come from the disk itself. Where a sync has failed the system shows what it could not write
    /// all the same, and calls it synced from then on: it would count as kept, and be gone with the next power loss.
    fn forget_cached(folder: &Path) -> io::Result<()> {
        for file in std::fs::read_dir(folder)? {
            let path = file?.path();
            if path.extension().is_some_and(|extension| extension == "jnl") {
                let journal = File::open(path)?;
                journal.sync_all()?;
                fadvise(&journal, 0, None, Advice::DontNeed)?;
            }
        }
        Ok(())
    }

    fn try_open(folder: &Path) -> io::Result<Self> {
        Self::forget_cached(folder)?;
        let db = Database::builder(folder)
            .cache_size(CACHE_BYTES)
            .max_journaling_size(JOURNAL_BYTES_MAX)
            .worker_threads(WORKERS)
            .open()
            .map_err(failed)?;
        let keys = db
            .keyspace("log", || KeyspaceCreateOptions::default().max_memtable_size(MEMTABLE_BYTES_MAX))
            .map_err(failed)?;
        let folder = folder.to_owned();
        Ok(Self { folder, db, keys, table_bytes_max: TABLE_BYTES_MAX, is_merging: Arc::default() })
    }

    /// Gives back the space of removed entries, beside all else, if there may be much of it.
    fn merge(&self) {
        if self.keys.disk_space() <= self.table_bytes_max || self.is_merging.swap(true, Ordering::AcqRel) {
            return;
        }
        let (keys, is_merging) = (self.keys.clone(), self.is_merging.clone());
        let merging = move || {
            let before = keys.disk_space();
            match keys.major_compact() {
                Ok(()) => {
                    tracing::info!(before, after = keys.disk_space(), "compacted the log's tables, bytes")
                }
                Err(error) => tracing::warn!(%error, "the log's tables cannot be compacted; will retry"),
            }
            is_merging.store(false, Ordering::Release);
        };
        if let Err(error) = std::thread::Builder::new().name("log-merge".into()).spawn(merging) {
            tracing::warn!(%error, "the log's tables cannot be compacted; will retry");
            self.is_merging.store(false, Ordering::Release);
        }
    }
}

impl LogDisk for FjallDisk {
    fn write(&self, changes: Vec<Write>) -> io::Result<()> {
        let mut batch = self.db.batch().durability(Some(PersistMode::SyncData));
        // A node that takes a snapshot for its whole log drops entries that it never had: they may be a great many.
        let mut beyond = None;
        let removes = changes.iter().any(|change| matches!(change, Write::Remove(_)));
        for change in changes {
            match change {
                Write::Slot(slot, bytes) => batch.insert(&self.keys, slot_key(slot), bytes.as_ref()),
                Write::Entry(index, bytes) => {
                    beyond = beyond.max(Some(index + 1));
                    batch.insert(&self.keys, entry_key(index), bytes.as_ref());
                }
                Write::Remove(range) => {
                    let stored = self.last_index()?.map(|last| last + 1);
                    for index in range.start..range.end.min(stored.max(beyond).unwrap_or(0)) {
                        batch.remove(&self.keys, entry_key(index));
                    }
                }
            }
        }
        batch.commit().map_err(failed)?;
        if removes {
            self.merge();
        }
        Ok(())
    }

    fn slot(&self, slot: Slot) -> io::Result<Option<Bytes>> {
        let value = self.keys.get(slot_key(slot)).map_err(failed)?;
        Ok(value.map(|value| Bytes::copy_from_slice(&value)))
    }

    fn entries(&self, range: Range<u64>, bytes_max: usize) -> io::Result<Vec<(u64, Bytes)>> {
        let mut entries = Vec::new();
        let mut bytes = 0;
        for guard in self.keys.range(entry_key(range.start)..entry_key(range.end)) {
            let (key, value) = guard.into_inner().map_err(failed)?;
            bytes += value.len();
            if bytes > bytes_max && !entries.is_empty() {
                break;
            }
            entries.push((entry_index(&key)?, Bytes::copy_from_slice(&value)));
        }
        Ok(entries)
    }

    fn last_index(&self) -> io::Result<Option<u64>> {
        let last = self.keys.prefix(b"e").next_back();
        last.map(|guard| entry_index(&guard.key().map_err(failed)?)).transpose()
    }

    fn place(&self) -> String {
        format!("the log in {}", self.folder.display())
    }
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]

    use super::*;
    use std::time::{Duration, Instant};

    /// Bytes of an entry.
    const ENTRY: usize = 1 << 20;

    /// So many bytes that cannot be compressed.
    fn noise(length: usize) -> Bytes {
        let mut random = 1_u64;
        let byte = || {
            random = random.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1);
            (random >> 33) as u8
        };
        std::iter::repeat_with(byte).take(length).collect::<Vec<_>>().into()
    }

    #[test]
    fn what_was_removed_gives_its_space_back() {
        let folder = tempfile::tempdir().unwrap();
        let mut disk = FjallDisk::open(&folder.path().join("log")).unwrap();
        disk.table_bytes_max = 0;
        let bytes = noise(ENTRY + 140);
        let entry = |index: u64| {
            let from = index as usize;
            disk.write(vec![Write::Entry(index, bytes.slice(from..from + ENTRY))]).unwrap();
        };
        (1..=100).for_each(entry);
        disk.write(vec![Write::Remove(1..100)]).unwrap();
        // What says that they are removed is in memory until there is more.
        (101..=140).for_each(entry);
        let began = Instant::now();
        while disk.keys.disk_space() > 60 * ENTRY as u64 {
            assert!(began.elapsed() < Duration::from_secs(60), "{} bytes", disk.keys.disk_space());
            std::thread::sleep(Duration::from_millis(50));
            disk.write(vec![Write::Remove(1..2)]).unwrap();
        }
        assert_eq!(disk.entries(0..1000, usize::MAX).unwrap().len(), 41);
    }

    /// With one worker it stays in memory for ever: mostly after the first merge that takes some seconds.
    #[test]
    #[ignore = "writes gigabytes"]
    fn what_is_written_while_tables_are_merged_goes_to_tables_too() {
        let folder = tempfile::tempdir().unwrap();
        let disk = FjallDisk::open(&folder.path().join("log")).unwrap();
        let bytes = noise(64 * ENTRY);
        let mut index = 0;
        let mut write = |length: usize| {
            index += 1;
            let from = index as usize * 7919 % (63 * ENTRY);
            disk.write(vec![Write::Entry(index, bytes.slice(from..from + length))]).unwrap();
        };
        (0..2000).for_each(|_| write(ENTRY));
        for _ in 0..3 {
            std::thread::scope(|scope| {
                let merging = scope.spawn(|| disk.keys.major_compact().unwrap());
                while !merging.is_finished() {
                    write(ENTRY / 32);
                }
            });
            (0..3000).for_each(|_| write(ENTRY / 32));
            let began = Instant::now();
            while disk.db.write_buffer_size() > 2 * MEMTABLE_BYTES_MAX {
                assert!(began.elapsed() < Duration::from_secs(10), "{} bytes", disk.db.write_buffer_size());
                std::thread::sleep(Duration::from_millis(50));
            }
        }
    }
}
