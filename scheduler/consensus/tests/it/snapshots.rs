//! Snapshot creation and transfer, and errors for damaged data.

use crate::cluster::{
    Cluster, Disk, HANG_TIMEOUT, Node, addresses, eventually, free_address, options, plain, small_snapshots,
    throttled_proxy,
};
use crate::ledger::{HEAVY, HEAVY_BYTES, SLOW};
use bytes::Bytes;
use millpool_scheduler_consensus::disk::SnapshotDisk;
use millpool_scheduler_consensus::disk::memory::MemoryDisk;
use millpool_scheduler_consensus::{Change, Offload, Options, Storage, limits};
use std::collections::BTreeMap;
use std::io;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::Duration;

#[tokio::test(flavor = "multi_thread")]
async fn a_lagging_follower_gets_a_snapshot() {
    let mut cluster = Cluster::new(3, small_snapshots).await;
    let behind = cluster.propose_all(0..10).await;
    let away = cluster.follower().await;
    cluster.kill(away);
    for n in 1..=40 {
        cluster.propose_all(n * 10..n * 10 + 10).await;
    }
    // A leader purges entries that it is sending only after the send has failed.
    let leader = cluster.handle(cluster.leader().await);
    eventually("the log is purged", || leader.status().purged_index > behind).await;
    cluster.start(away).await;
    let (before, mut changes) = cluster.handle(away).subscribe();
    let ledger = cluster.agree().await;
    assert_eq!(ledger.numbers(), (0..410).collect::<Vec<_>>());
    // The subscriber is told that it missed some, and misses none of the rest.
    let mut last = before.revision;
    let mut replaced = 0;
    let mut seen = Vec::new();
    while last < cluster.handle(away).state().revision && seen.last() != Some(&409) {
        let change = tokio::time::timeout(HANG_TIMEOUT, changes.next()).await.expect("it comes");
        match change.expect("it runs").expect("it is fast") {
            Change::Replaced { revision } => {
                assert!(revision > last);
                (last, replaced) = (revision, replaced + 1);
                seen.clear();
            }
            Change::Applied { revision, event } => {
                assert!(revision > last);
                last = revision;
                seen.push(event);
            }
        }
        if last + 1 >= cluster.handle(away).state().revision {
            break;
        }
    }
    assert!(replaced >= 1 || before.revision > 300, "no snapshot was needed: {}", cluster.describe());
    assert!(seen.windows(2).all(|pair| pair[1] == pair[0] + 1), "{seen:?}");
}

#[tokio::test(flavor = "multi_thread")]
async fn slow_entries_bring_the_snapshot_forward() {
    let cluster = Cluster::new(1, plain).await;
    let node = cluster.handle(cluster.leader().await);
    let quick = cluster.propose_all(0..20).await;
    assert_eq!(node.status().snapshot_index, 0);

    for _ in 0..100 {
        cluster.propose_all([SLOW]).await;
    }

    eventually("a snapshot is written", || node.status().snapshot_index > quick).await;
}

/// Fetching a snapshot blocks applying, and openraft fetches one every second for a node that is down.
#[tokio::test(flavor = "multi_thread")]
async fn no_state_is_read_for_a_node_that_is_down() {
    let reads = Arc::<AtomicUsize>::default();
    let disk = |node| {
        let disk = MemoryDisk::new();
        let snapshots = Arc::new(Counting { disk: disk.clone(), reads: reads.clone() });
        (node, Disk::Given(Storage { log: Arc::new(disk), snapshots, offload: Offload::Threads }))
    };
    let mut cluster = Cluster::on((1..=3).map(disk).collect(), small_snapshots).await;
    let away = cluster.follower().await;
    cluster.kill(away);
    for n in 0..40 {
        cluster.propose_all(n * 10..n * 10 + 10).await;
    }
    tokio::time::sleep(Duration::from_secs(4)).await;
    assert_eq!(reads.load(Ordering::Relaxed), 0);
    cluster.start(away).await;
    assert_eq!(cluster.agree().await.numbers(), (0..400).collect::<Vec<_>>());
    assert!(reads.load(Ordering::Relaxed) > 0, "no snapshot was needed: {}", cluster.describe());
}

/// Snapshot storage that counts full reads.
struct Counting {
    disk: MemoryDisk,
    reads: Arc<AtomicUsize>,
}

impl SnapshotDisk for Counting {
    fn list(&self) -> io::Result<Vec<String>> {
        self.disk.list()
    }

    fn read(&self, name: &str) -> io::Result<Bytes> {
        self.reads.fetch_add(1, Ordering::Relaxed);
        self.disk.read(name)
    }

    fn head(&self, name: &str, bytes: usize) -> io::Result<Bytes> {
        self.disk.head(name, bytes)
    }

    fn write(&self, name: &str, parts: &[Bytes]) -> io::Result<()> {
        SnapshotDisk::write(&self.disk, name, parts)
    }

    fn remove(&self, name: &str) -> io::Result<()> {
        self.disk.remove(name)
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_large_snapshot_crosses_a_slow_link() {
    let impatient = |options: &mut Options| {
        small_snapshots(options);
        options.snapshot_timeout = Duration::from_secs(1);
    };
    let cluster = Cluster::on(BTreeMap::from([(1, Disk::Memory(MemoryDisk::new()))]), impatient).await;
    cluster.propose(HEAVY).await.expect("it is committed");
    cluster.propose_all(0..200).await;
    cluster.handle(1).trigger_snapshot().await.expect("it is written");
    let (disk, listen) = (Disk::Memory(MemoryDisk::new()), free_address());
    let new = Node::start(cluster.options(2), &disk, &listen).await.expect("it starts");
    let line = throttled_proxy(listen, HEAVY_BYTES / 3).await;
    cluster.handle(1).add_learner(2, addresses(&line)).await.expect("it has it in three seconds");
    assert_eq!(new.handle.state().state.count(HEAVY), 1);
}

/// Waiting until the log is as large as the state would make start-up too slow with a year's data.
#[tokio::test(flavor = "multi_thread")]
async fn a_large_state_is_written_as_often_as_a_small_one() {
    let cluster = Cluster::on(BTreeMap::from([(1, Disk::Memory(MemoryDisk::new()))]), small_snapshots).await;
    let node = cluster.handle(1);
    cluster.propose(HEAVY).await.expect("it is committed");
    let asked = node.trigger_snapshot().await.expect("it is written");
    cluster.propose_all(0..100).await;
    eventually("the next is written", || node.status().snapshot_index > asked).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_damaged_snapshot_is_refused_with_advice() {
    let folder = tempfile::tempdir().expect("a folder");
    let disk = Disk::Folder(folder.path().into());
    let cluster = Cluster::on(BTreeMap::from([(1, disk.clone())]), small_snapshots).await;
    cluster.propose_all(0..120).await;
    let covered = cluster.handle(1).trigger_snapshot().await.expect("it is written");
    assert!(covered >= 120);
    cluster.handle(1).shutdown().await;
    drop(cluster);
    let snapshots: Vec<PathBuf> = files(&folder.path().join("snapshots"));
    assert!(snapshots.len() <= limits::SNAPSHOTS_KEPT, "{snapshots:?}");
    let newest = snapshots.last().expect("a snapshot").clone();
    let whole = std::fs::read(&newest).expect("it is read");
    let flipped = {
        let mut bytes = whole.clone();
        let middle = bytes.len() / 2;
        bytes[middle] ^= 4;
        bytes
    };
    for damaged in [&whole[..whole.len() - 1], &whole[..7], &[], &flipped] {
        std::fs::write(&newest, damaged).expect("it is damaged");
        let refused = Node::start(options(1), &disk, &free_address()).await;
        let text = refused.err().expect("it must not start").to_string();
        assert!(text.contains("is damaged") && text.contains("put back an undamaged copy"), "{text}");
        assert!(text.contains(newest.file_name().unwrap().to_str().unwrap()), "{text}");
    }
    // An unfinished file is ignored, and the undamaged copy is used.
    std::fs::write(&newest, &whole).expect("it is put back");
    std::fs::write(newest.with_extension("snapshot.unfinished"), b"torn").expect("it is left over");
    let node = Node::start(options(1), &disk, &free_address()).await.expect("it starts");
    eventually("it leads", || node.handle.leadership().is_ready).await;
    assert_eq!(node.handle.state().state.numbers(), (0..120).collect::<Vec<_>>());
}

#[tokio::test(flavor = "multi_thread")]
async fn a_corrupted_log_is_refused_or_complete() {
    let folder = tempfile::tempdir().expect("a folder");
    let sound = folder.path().join("sound");
    let cluster = Cluster::on(BTreeMap::from([(1, Disk::Folder(sound.clone()))]), plain).await;
    cluster.propose_all(0..120).await;
    cluster.handle(1).shutdown().await;
    drop(cluster);
    let whole = std::fs::read(sound.join("log/0.jnl")).expect("it is read");
    let end = whole.iter().rposition(|byte| *byte != 0).expect("something is written");
    let mut damaged: Vec<Vec<u8>> = (1..4).map(|quarter| whole[..end * quarter / 4].to_vec()).collect();
    // Corrupt many batches, including places where the store mistakes an unknown byte for the journal's end.
    for at in (0..end).step_by(end / 40 + 7) {
        damaged.push(whole.clone());
        damaged.last_mut().expect("it was pushed")[at] ^= 0x40;
    }
    let mut refusals = 0;
    for (number, bytes) in damaged.iter().enumerate() {
        let data = folder.path().join(number.to_string());
        assert!(Command::new("cp").arg("-r").args([&sound, &data]).status().expect("it is copied").success());
        std::fs::write(data.join("log/0.jnl"), bytes).expect("it is damaged");
        match Node::start(options(1), &Disk::Folder(data.clone()), &free_address()).await {
            Err(refused) => {
                refusals += 1;
                let text = refused.to_string();
                assert!(text.contains("damaged") && text.contains("under a new id"), "{text}");
                assert!(text.contains(&data.join("log").display().to_string()), "{text}");
            }
            Ok(node) => {
                eventually("it leads", || node.handle.leadership().is_ready).await;
                let numbers = node.handle.state().state.numbers();
                assert_eq!(numbers, (0..120).collect::<Vec<_>>(), "with damage {number}");
            }
        }
        std::fs::remove_dir_all(&data).expect("it goes");
    }
    assert!(refusals > damaged.len() / 2, "{refusals} of {}", damaged.len());
}

#[tokio::test(flavor = "multi_thread")]
async fn a_log_that_begins_after_the_newest_snapshot_is_refused_with_advice() {
    let folder = tempfile::tempdir().expect("a folder");
    let disk = Disk::Folder(folder.path().into());
    // No automatic snapshots: one taken just before the last would also cover the purged entries.
    let short_log = |options: &mut Options| options.log_keep_entries = 10;
    let cluster = Cluster::on(BTreeMap::from([(1, disk.clone())]), short_log).await;
    cluster.propose_all(0..300).await;
    let older = cluster.handle(1).trigger_snapshot().await.expect("it is written");
    cluster.propose_all(300..600).await;
    cluster.handle(1).trigger_snapshot().await.expect("it is written");
    eventually("the log is purged", || cluster.handle(1).status().purged_index > older).await;
    // This append syncs the purge to disk.
    cluster.propose_all(600..601).await;
    cluster.handle(1).shutdown().await;
    drop(cluster);
    while let Some(newest) = files(&folder.path().join("snapshots")).pop() {
        std::fs::remove_file(newest).expect("it is gone");
        let refused = Node::start(options(1), &disk, &free_address()).await;
        let text = refused.err().expect("it must not start").to_string();
        assert!(text.contains("lacks a snapshot") && text.contains("under a new id"), "{text}");
        assert!(text.contains(&folder.path().join("snapshots").display().to_string()), "{text}");
    }
}

fn files(folder: &Path) -> Vec<PathBuf> {
    let entries = std::fs::read_dir(folder).expect("a folder");
    let mut files: Vec<PathBuf> = entries.map(|entry| entry.expect("an entry").path()).collect();
    files.sort();
    files
}
