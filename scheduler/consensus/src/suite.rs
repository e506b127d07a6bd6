//! openraft's storage test suite on both kinds of storage, and a case that it does not cover.

use super::disk::memory::MemoryDisk;
use super::disk::{Offload, Storage};
use super::hash_check::Observer;
use super::log::LogStore;
use super::machine::{Machine, Outputs};
use super::replay_time::ReplayTime;
use super::snapshot::Snapshots;
use super::stop::Stop;
use super::types::{Entry, LogId, Types};
use super::view::Shared;
use super::{Applied, ApplyError, DecodeError, Revision, StateMachine};
use openraft::StorageError;
use openraft::storage::{IOFlushed, RaftLogStorage as _};
use openraft::testing::log::{StoreBuilder, Suite};
use std::sync::Arc;
use std::time::Duration;
use tempfile::TempDir;
use tokio::sync::{broadcast, watch};

/// Counts applied entries.
#[derive(Clone, Default)]
pub(super) struct Counter(u64);

impl StateMachine for Counter {
    type Reply = u64;
    type Event = ();

    fn apply(&mut self, _: Revision, _: &[u8]) -> Result<Applied<u64, ()>, ApplyError> {
        self.0 += 1;
        Ok(Applied { reply: self.0, event: None })
    }

    fn encode(&self) -> Vec<u8> {
        self.0.to_le_bytes().into()
    }

    fn decode(&self, bytes: &[u8]) -> Result<Self, DecodeError> {
        let bytes = bytes.try_into().map_err(|_| DecodeError("not 8 bytes".into()))?;
        Ok(Self(u64::from_le_bytes(bytes)))
    }

    fn hash(&self) -> u64 {
        self.0
    }
}

fn machine(storage: &Storage) -> Machine<Counter> {
    let (revision, _) = watch::channel(0);
    let (changes, _) = broadcast::channel(1);
    let (term, _) = watch::channel(0);
    let (observer, _) = Observer::new(0);
    let shared = Shared::new(Counter(0));
    let outputs = Outputs { shared, revision, changes, term, observer, stop: Stop::new() };
    let snapshots = Snapshots::new(storage.snapshots.clone(), storage.offload, "suite", Stop::new());
    let (replay_time, _) = ReplayTime::new(u64::MAX);
    // The suite starts its logs at any index; a real log starts at 0.
    Machine::new(outputs, snapshots, replay_time).allowing_gaps()
}

fn open(storage: &Storage) -> (LogStore, Machine<Counter>) {
    let (log, _) = LogStore::open(storage.log.clone(), storage.offload, Stop::new()).unwrap();
    (log, machine(storage))
}

struct InMemory(Offload);

impl StoreBuilder<Types, LogStore, Machine<Counter>> for InMemory {
    async fn build(&self) -> Result<((), LogStore, Machine<Counter>), StorageError<Types>> {
        let (log, machine) = open(&MemoryDisk::new().storage(self.0));
        Ok(((), log, machine))
    }
}

struct InFolder;

impl StoreBuilder<Types, LogStore, Machine<Counter>, TempDir> for InFolder {
    async fn build(&self) -> Result<(TempDir, LogStore, Machine<Counter>), StorageError<Types>> {
        let folder = TempDir::new().unwrap();
        let (log, machine) = open(&Storage::open(folder.path()).unwrap());
        Ok((folder, log, machine))
    }
}

/// The suites mostly sleep, so they run concurrently.
#[tokio::test]
async fn the_suite_passes_on_every_disk() {
    let (inline, thread, folder) = tokio::join!(
        Suite::test_all(InMemory(Offload::Inline)),
        Suite::test_all(InMemory(Offload::Threads)),
        Suite::test_all(InFolder),
    );
    inline.unwrap();
    thread.unwrap();
    folder.unwrap();
}

/// A majority can commit an entry before this disk has it. The node must restart after a power loss in between.
#[tokio::test(start_paused = true)]
async fn the_commit_index_on_disk_is_of_an_entry_on_disk() {
    let disk = MemoryDisk::new();
    disk.slow_down(|| Duration::from_millis(10));
    let (mut log, _end) = LogStore::open(Arc::new(disk.clone()), Offload::Inline, Stop::new()).unwrap();
    let entry = |index| Entry { log_id: log_id(1, index), payload: openraft::EntryPayload::Blank };
    log.append([entry(0)], IOFlushed::noop()).await.unwrap();
    // The first write is under way, and the second entry waits for the next.
    tokio::time::sleep(Duration::from_millis(5)).await;
    log.append([entry(1)], IOFlushed::noop()).await.unwrap();
    log.save_committed(Some(log_id(1, 1))).await.unwrap();
    tokio::time::sleep(Duration::from_millis(7)).await;
    let left = disk.after_power_loss();
    let (mut again, _end) = LogStore::open(Arc::new(left), Offload::Inline, Stop::new()).unwrap();
    assert_eq!(again.get_log_state().await.unwrap().last_log_id, Some(log_id(1, 0)));
    assert_eq!(again.read_committed().await.unwrap(), None);
    // The commit index is stored together with its entry.
    tokio::time::sleep(Duration::from_millis(20)).await;
    let (mut again, _end) =
        LogStore::open(Arc::new(disk.after_power_loss()), Offload::Inline, Stop::new()).unwrap();
    assert_eq!(again.read_committed().await.unwrap(), Some(log_id(1, 1)));
}

fn log_id(term: u64, index: u64) -> LogId {
    LogId::new(openraft::vote::leader_id_std::CommittedLeaderId::new(term), index)
}
