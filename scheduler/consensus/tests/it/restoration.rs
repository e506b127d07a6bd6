//! Restoring a lost cluster's state into a new cluster.

use crate::cluster::{Cluster, Disk, addresses, free_address, options, plain};
use crate::ledger::{Ledger, number};
use futures::TryStreamExt as _;
use millpool_scheduler_consensus::disk::memory::MemoryDisk;
use millpool_scheduler_consensus::{
    Backup, ExportedState, Offload, Options, StartError, StateMachine as _, backup_file, read_backup,
    restore, salvage,
};

#[tokio::test]
async fn a_state_newer_than_its_header_is_damaged() {
    let mut state = Ledger::default();
    for revision in 1..=7 {
        state.apply(revision, &number(revision)).expect("it is applied");
    }
    let taken =
        |revision| ExportedState { cluster_id: "test".to_owned(), revision, term: 1, state: state.clone() };
    let read = |revision| read_backup(backup_file(&taken(revision)).concat().into(), &Ledger::default());
    // The last entry need not be one of the state's own.
    assert!(read(7).is_ok() && read(9).is_ok());
    let refused = read(6).expect_err("it cannot have been taken there").to_string();
    assert!(refused.contains("header has revision 6, but its state has 7"), "{refused}");

    let disk = MemoryDisk::new().storage(Offload::Inline);
    restore(&disk, &options(1), addresses("127.0.0.1:1"), &taken(6), Vec::new()).await.expect("it is empty");
    let refused = salvage(&disk, Ledger::default()).await.expect_err("it is the same").to_string();
    assert!(refused.contains("header has revision 6, but its state has 7"), "{refused}");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_restored_cluster_keeps_the_state_and_accepts_members() {
    let mut lost = Cluster::new(3, plain).await;
    lost.propose_all(0..40).await;
    let leader = lost.leader().await;
    lost.handle(leader).trigger_snapshot().await.expect("it is written");
    lost.propose_all(40..60).await;
    let hash = lost.agree().await.hash();
    let Backup { revision, parts, .. } =
        lost.handle(leader).stream_backup().await.expect("it is put together");
    let file: Vec<_> = parts.try_collect().await.expect("it is read");
    (1..=3).for_each(|node| lost.kill(node));

    // The leader's backup and another node's salvaged store give the same state.
    let backup = read_backup(file.concat().into(), &Ledger::default()).expect("it is whole");
    let Disk::Memory(disk) = &lost.disks[&(leader % 3 + 1)] else { panic!("a disk in memory") };
    let left = disk.storage(Offload::Threads);
    let salvaged = salvage(&left, Ledger::default()).await.expect("it is sound").taken;
    for taken in [&backup, &salvaged] {
        assert_eq!((taken.cluster_id.as_str(), taken.state.hash()), ("test", hash));
        assert!(taken.revision >= revision, "{} of {revision}", taken.revision);
    }
    let refused = restore(&left, &options(1), addresses("127.0.0.1:1"), &backup, Vec::new()).await;
    assert!(matches!(refused, Err(StartError::NotEmpty(_))), "{refused:?}");

    // Only the first node is restored; the others join normally.
    let elsewhere = |options: &mut Options| options.cluster_id = "elsewhere".to_owned();
    let (disk, listen) = (MemoryDisk::new(), free_address());
    let mut first = options(1);
    elsewhere(&mut first);
    let jumped = ExportedState { revision: salvaged.revision + 1_000_000_000, ..salvaged };
    restore(&disk.storage(Offload::Threads), &first, addresses(&listen), &jumped, Vec::new())
        .await
        .expect("it is empty");
    let mut again = Cluster::started(1, Disk::Memory(disk), listen, elsewhere).await;
    assert!(again.propose(60).await.expect("it is committed") > jumped.revision);
    let folder = tempfile::tempdir().expect("a folder");
    for node in [2, 3] {
        let listen = free_address();
        again.disks.insert(node, Disk::Folder(folder.path().join(node.to_string())));
        again.listen.insert(node, listen.clone());
        again.start(node).await;
        let leader = again.handle(again.leader().await);
        leader.add_learner(node, addresses(&listen)).await.expect("it is added");
        leader.promote(node).await.expect("it votes");
    }
    again.propose(61).await.expect("it is committed");
    assert_eq!(again.agree().await.numbers(), (0..62).collect::<Vec<_>>());
    // The cluster survives the loss of the restored node.
    again.kill(1);
    again.propose(62).await.expect("two of three are enough");
    again.start(1).await;
    assert_eq!(again.agree().await.count(62), 1);
}
