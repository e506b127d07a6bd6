//! Log storage on fjall.
//!
//! One keyspace holds everything: keys `e` + index (big endian) for entries, `m` + one byte for
//! the slots. A second keyspace with few writes would keep old journals alive.

use super::{LogDisk, REPLACE_NODE_ADVICE, Slot, Write};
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

/// Journal size at which memtables are flushed so that old journals can be deleted.
const JOURNAL_BYTES_MAX: u64 = 256 * 1024 * 1024;
/// Memtable size at which it is flushed to a table.
const MEMTABLE_BYTES_MAX: u64 = 8 * 1024 * 1024;
/// Table size above which a removal triggers a major compaction. fjall reclaims removed entries by itself only in small
/// logs; in large ones it compacts the newest tables and never reaches the oldest.
const TABLE_BYTES_MAX: u64 = 1024 * 1024 * 1024;
/// Background threads. A single worker deadlocks when its own queue fills up during a compaction. With two, the first only
/// flushes memtables.
const WORKERS: usize = 2;
/// Block cache size. Reads are rare, because `log.rs` caches recent entries.
const CACHE_BYTES: u64 = 8 * 1024 * 1024;

pub(super) struct FjallDisk {
    folder: PathBuf,
    db: Database,
    keys: Keyspace,
    /// [`TABLE_BYTES_MAX`], except in tests.
    table_bytes_max: u64,
    is_compacting: Arc<AtomicBool>,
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
        let open_error = |what: String, kind| {
            let place = folder.display();
            let remedy = match kind {
                io::ErrorKind::StorageFull | io::ErrorKind::ReadOnlyFilesystem => {
                    "Repair the disk, and start again".into()
                }
                io::ErrorKind::ResourceBusy => {
                    "Stop that process first; it is most likely a node that is still running".into()
                }
                _ => {
                    format!("If the disk is neither full nor read-only, it is damaged. {REPLACE_NODE_ADVICE}")
                }
            };
            io::Error::new(kind, format!("the log in {place} cannot be opened: {what}. {remedy}"))
        };
        let open = || {
            if !folder.try_exists()? {
                Self::create(folder)?;
            }
            Self::try_open(folder)
        };
        // fjall panics on some kinds of corruption.
        match catch_unwind(open) {
            // `Storage::open` adds the remedy for permission errors anywhere in the data folder.
            Ok(Err(e)) if e.kind() == io::ErrorKind::PermissionDenied => Err(e),
            Ok(opened) => opened.map_err(|e| open_error(e.to_string(), e.kind())),
            Err(panicked) => {
                let what = panicked.downcast_ref::<String>().map_or("the log store panicked", String::as_str);
                Err(open_error(what.replace('\n', ","), io::ErrorKind::InvalidData))
            }
        }
    }

    /// Creates the store under a temporary name. A partly created store cannot be opened, and would be reported as damaged
    /// although it never held data.
    fn create(folder: &Path) -> io::Result<()> {
        let unfinished = folder.with_extension("new");
        if unfinished.try_exists()? {
            std::fs::remove_dir_all(&unfinished)?;
        }
        DirBuilder::new().mode(0o700).create(&unfinished)?;
        let created = Self::try_open(&unfinished)?;
        created.db.persist(PersistMode::SyncAll).map_err(failed)?;
        drop(created);
        std::fs::rename(&unfinished, folder)?;
        folder.parent().map_or(Ok(()), |parent| File::open(parent)?.sync_all())
    }

    /// Evicts the journals from the page cache, so that recovery reads the disk. After a failed fsync the kernel marks the
    /// unwritten pages clean: they would look durable and vanish at the next power loss.
    fn evict_page_cache(folder: &Path) -> io::Result<()> {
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
        Self::evict_page_cache(folder)?;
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
        Ok(Self { folder, db, keys, table_bytes_max: TABLE_BYTES_MAX, is_compacting: Arc::default() })
    }

    /// Reclaims the space of removed entries in the background, once the tables exceed their limit.
    fn compact(&self) {
        if self.keys.disk_space() <= self.table_bytes_max || self.is_compacting.swap(true, Ordering::AcqRel) {
            return;
        }
        let (keys, is_compacting) = (self.keys.clone(), self.is_compacting.clone());
        let compaction = move || {
            let before = keys.disk_space();
            match keys.major_compact() {
                Ok(()) => {
                    tracing::info!(before, after = keys.disk_space(), "compacted the log's tables, bytes")
                }
                Err(error) => tracing::warn!(%error, "the log's tables cannot be compacted; will retry"),
            }
            is_compacting.store(false, Ordering::Release);
        };
        if let Err(error) = std::thread::Builder::new().name("log-merge".into()).spawn(compaction) {
            tracing::warn!(%error, "the log's tables cannot be compacted; will retry");
            self.is_compacting.store(false, Ordering::Release);
        }
    }
}

impl LogDisk for FjallDisk {
    fn write(&self, changes: Vec<Write>) -> io::Result<()> {
        let mut batch = self.db.batch().durability(Some(PersistMode::SyncData));
        // Installing a snapshot can purge a huge range that this node never stored, so removals stop at the log's end.
        let mut batch_end = None;
        let removes = changes.iter().any(|change| matches!(change, Write::Remove(_)));
        for change in changes {
            match change {
                Write::Slot(slot, bytes) => batch.insert(&self.keys, slot_key(slot), bytes.as_ref()),
                Write::Entry(index, bytes) => {
                    batch_end = batch_end.max(Some(index + 1));
                    batch.insert(&self.keys, entry_key(index), bytes.as_ref());
                }
                Write::Remove(range) => {
                    let stored = self.last_index()?.map(|last| last + 1);
                    for index in range.start..range.end.min(stored.max(batch_end).unwrap_or(0)) {
                        batch.remove(&self.keys, entry_key(index));
                    }
                }
            }
        }
        batch.commit().map_err(failed)?;
        if removes {
            self.compact();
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

    /// Incompressible bytes.
    fn noise(length: usize) -> Bytes {
        let mut random = 1_u64;
        let byte = || {
            random = random.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1);
            (random >> 33) as u8
        };
        std::iter::repeat_with(byte).take(length).collect::<Vec<_>>().into()
    }

    #[test]
    fn compaction_reclaims_removed_entries() {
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
        // The tombstones stay in the memtable until more writes flush it.
        (101..=140).for_each(entry);
        let started = Instant::now();
        while disk.keys.disk_space() > 60 * ENTRY as u64 {
            assert!(started.elapsed() < Duration::from_secs(60), "{} bytes", disk.keys.disk_space());
            std::thread::sleep(Duration::from_millis(50));
            disk.write(vec![Write::Remove(1..2)]).unwrap();
        }
        assert_eq!(disk.entries(0..1000, usize::MAX).unwrap().len(), 41);
    }

    /// With one worker, flushing stops for good, usually after the first compaction that takes several seconds.
    #[test]
    #[ignore = "writes gigabytes"]
    fn flushing_continues_during_compaction() {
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
                let compaction = scope.spawn(|| disk.keys.major_compact().unwrap());
                while !compaction.is_finished() {
                    write(ENTRY / 32);
                }
            });
            (0..3000).for_each(|_| write(ENTRY / 32));
            let started = Instant::now();
            while disk.db.write_buffer_size() > 2 * MEMTABLE_BYTES_MAX {
                assert!(started.elapsed() < Duration::from_secs(60), "{} bytes", disk.db.write_buffer_size());
                std::thread::sleep(Duration::from_millis(50));
            }
        }
    }
}
