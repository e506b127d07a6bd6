//! Membership changes and identity checks.

use crate::cluster::{
    Cluster, Disk, Node, addresses, eventually, free_address, options, plain, small_snapshots,
};
use crate::gated::GatedDisk;
use millpool_scheduler_consensus::disk::memory::MemoryDisk;
use millpool_scheduler_consensus::{Addresses, MembershipError, Options, StartError};
use std::collections::BTreeMap;
use std::time::Duration;

#[tokio::test(flavor = "multi_thread")]
async fn members_are_added_and_removed() {
    let mut cluster = Cluster::new(3, small_snapshots).await;
    cluster.propose_all(0..100).await;
    cluster.disks.insert(4, Disk::Memory(MemoryDisk::new()));
    cluster.listen.insert(4, free_address());
    cluster.start(4).await;
    let leader = cluster.leader().await;
    let handle = cluster.handle(leader);
    handle.add_learner(4, addresses(&cluster.listen[&4])).await.expect("it follows");
    let voter = |node| {
        let status = handle.status();
        status.members.iter().find(|member| member.node_id == node).map(|member| member.voter)
    };
    assert_eq!(voter(4), Some(false));
    cluster.propose_all(100..110).await;
    assert_eq!(cluster.agree().await.lines.len(), 110);
    handle.promote(4).await.expect("it votes");
    assert_eq!(voter(4), Some(true));

    let gone = (1..=3).find(|node| *node != leader).expect("a follower");
    handle.remove(gone).await.expect("it goes");
    assert_eq!(voter(gone), None);
    cluster.kill(gone);
    let refused = handle.remove(gone).await;
    assert!(matches!(refused, Err(MembershipError::Refused(_))), "{refused:?}");
    cluster.propose(110).await.expect("it is committed");

    // The new one can lead, and the old leader can go.
    assert_eq!(handle.transfer_leader(Some(4)).await, Ok(4));
    assert_eq!(cluster.leader_other_than(leader).await, 4);
    cluster.handle(4).remove(leader).await.expect("it goes");
    cluster.kill(leader);
    cluster.propose(111).await.expect("it is committed");
    assert_eq!(cluster.agree().await.numbers(), (0..112).collect::<Vec<_>>());
}

#[tokio::test(flavor = "multi_thread")]
async fn a_leader_can_remove_itself() {
    let mut cluster = Cluster::new(3, plain).await;
    let leader = cluster.leader().await;
    cluster.propose(1).await.expect("it is committed");
    cluster.handle(leader).remove(leader).await.expect("it goes");
    assert_ne!(cluster.leader_other_than(leader).await, leader);
    cluster.kill(leader);
    cluster.propose(2).await.expect("the other two go on");
    assert_eq!(cluster.agree().await.numbers(), [1, 2]);
}

/// Such a change would take effect at once, never commit, and block all later changes.
#[tokio::test(flavor = "multi_thread")]
async fn a_change_that_would_leave_no_majority_is_refused() {
    let mut cluster = Cluster::new(3, plain).await;
    cluster.propose(1).await.expect("it is committed");
    let leader = cluster.leader().await;
    let (dead, wrong) = (leader % 3 + 1, (leader + 1) % 3 + 1);
    cluster.kill(dead);
    let handle = cluster.handle(leader);
    for sound in [wrong, leader] {
        let refused = handle.remove(sound).await.expect_err("the wrong one");
        assert!(matches!(refused, MembershipError::Refused(_)), "{refused}");
        assert!(refused.to_string().contains(&format!("[{dead}] do not respond")), "{refused}");
    }
    cluster.propose(2).await.expect("nothing has changed");
    cluster.handle(cluster.leader().await).remove(dead).await.expect("the right one");
    cluster.propose(3).await.expect("two of two are there");
    assert_eq!(cluster.agree().await.numbers(), [1, 2, 3]);
}

/// Otherwise the dead node would keep counting, and the cluster could not survive another failure.
#[tokio::test(flavor = "multi_thread")]
async fn a_removal_whose_leader_dies_before_it_commits_is_completed() {
    let gates: BTreeMap<u64, GatedDisk> = (1..=3).map(|node| (node, GatedDisk::default())).collect();
    let disks = gates.iter().map(|(node, gate)| (*node, gate.storage())).collect();
    let mut cluster = Cluster::on(disks, plain).await;
    cluster.agree().await;
    let leader = cluster.leader().await;
    let (dead, third) = (leader % 3 + 1, (leader + 1) % 3 + 1);
    cluster.kill(dead);
    let (handle, follower) = (cluster.handle(leader), cluster.handle(third));
    let before = handle.status().last_log_index;
    // The entry is replicated but cannot be committed.
    gates[&third].close(true);
    tokio::spawn(async move { handle.remove(dead).await });
    eventually("the entry is there", || follower.status().last_log_index > before).await;
    cluster.kill(leader);
    gates[&third].close(false);
    cluster.start(leader).await;
    let members = |up: &Node| up.handle.status().members.len();
    eventually("the dead node is gone", || cluster.nodes.values().all(|up| members(up) == 2)).await;
    cluster.propose(1).await.expect("it is committed");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_store_serves_only_the_node_and_cluster_that_it_was_made_for() {
    let disk = Disk::Memory(MemoryDisk::new());
    Node::start(options(1), &disk, &free_address()).await.expect("an empty store").kill();
    for other in [Options::new("other", 1, 9), Options::new("test", 2, 9)] {
        let refused = Node::start(other, &disk, &free_address()).await.err().expect("it must not start");
        assert!(matches!(refused, StartError::OtherStore { .. }), "{refused}");
        assert!(refused.to_string().contains("check the data folder"), "{refused}");
    }
    Node::start(options(1), &disk, &free_address()).await.expect("the right one");
}

#[tokio::test(flavor = "multi_thread")]
async fn initialisation_checks_node_identities() {
    let listen: BTreeMap<u64, String> = (1..=3).map(|node| (node, free_address())).collect();
    let memory = || Disk::Memory(MemoryDisk::new());
    let first = Node::start(options(1), &memory(), &listen[&1]).await.expect("it starts");
    let members = |nodes: &[(u64, &str)]| nodes.iter().map(|(n, at)| (*n, addresses(at))).collect();
    let absent = first.handle.initialize(members(&[(1, &listen[&1]), (2, &listen[&2])])).await;
    assert!(matches!(absent, Err(MembershipError::Unreachable { node: 2, .. })), "{absent:?}");

    let _second = Node::start(options(2), &memory(), &listen[&2]).await.expect("it starts");
    let wrong_node = first.handle.initialize(members(&[(1, &listen[&1]), (3, &listen[&2])])).await;
    assert!(
        matches!(wrong_node, Err(MembershipError::OtherNode { node: 3, found_node: 2, .. })),
        "{wrong_node:?}"
    );
    let other = Node::start(Options::new("other", 3, 9), &memory(), &listen[&3]).await.expect("it starts");
    let wrong_cluster = first.handle.initialize(members(&[(1, &listen[&1]), (3, &listen[&3])])).await;
    assert!(matches!(wrong_cluster, Err(MembershipError::OtherNode { node: 3, .. })), "{wrong_cluster:?}");
    drop(other);
    let without = first.handle.initialize(members(&[(2, &listen[&2])])).await;
    assert!(matches!(without, Err(MembershipError::Refused(_))), "{without:?}");

    first.handle.initialize(members(&[(1, &listen[&1]), (2, &listen[&2])])).await.expect("it forms");
    let again = first.handle.initialize(members(&[(1, &listen[&1])])).await;
    assert_eq!(again, Err(MembershipError::AlreadyInitialized));
}

/// The node was once run alone under the same cluster id, so it has a different log.
#[tokio::test(flavor = "multi_thread")]
async fn a_node_with_a_cluster_of_its_own_is_not_added() {
    let cluster = Cluster::new(3, plain).await;
    cluster.propose_all(0..20).await;
    let (disk, listen) = (Disk::Memory(MemoryDisk::new()), free_address());
    let own = Node::start(options(4), &disk, &listen).await.expect("it starts");
    own.handle.initialize([(4, addresses(&listen))].into()).await.expect("it forms its own");
    eventually("it leads itself", || own.handle.status().leader == Some(4)).await;
    let leader = cluster.leader().await;
    let refused = cluster.handle(leader).add_learner(4, addresses(&listen)).await;
    assert_eq!(refused, Err(MembershipError::VotesElsewhere { node: 4 }));
    cluster.propose(20).await.expect("nobody was deposed");
    assert_eq!((cluster.leader().await, cluster.agree().await.lines.len()), (leader, 21));
}

#[tokio::test(flavor = "multi_thread")]
async fn adding_a_member_again_cannot_change_its_address() {
    let cluster = Cluster::new(3, plain).await;
    cluster.propose(1).await.expect("it is committed");
    let follower = cluster.follower().await;
    let at = addresses(&cluster.listen[&follower]);
    let leader = cluster.handle(cluster.leader().await);
    leader.add_learner(follower, at.clone()).await.expect("it is one already");
    let elsewhere = Addresses { public: "10.0.0.9:7400".to_owned(), ..at };
    let refused =
        leader.add_learner(follower, elsewhere).await.expect_err("it is known elsewhere").to_string();
    assert!(refused.contains("is a member already, at"), "{refused}");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_node_with_a_replaced_disk_takes_no_part() {
    let mut cluster = Cluster::new(3, plain).await;
    cluster.propose_all(0..20).await;
    let wiped = cluster.follower().await;
    cluster.kill(wiped);
    let fresh = Options { fresh_store_id: 77, ..cluster.options(wiped) };
    let disk = Disk::Memory(MemoryDisk::new());
    let node = Node::start(fresh, &disk, &cluster.listen[&wiped]).await.expect("it starts");
    cluster.propose_all(20..40).await;
    let leader = cluster.handle(cluster.leader().await);
    let refused = leader.add_learner(wiped, addresses(&cluster.listen[&wiped])).await;
    assert_eq!(refused, Err(MembershipError::StoreReplaced { node: wiped }));
    // Several election timeouts have passed.
    tokio::time::sleep(Duration::from_millis(1500)).await;
    assert_eq!(node.handle.state().revision, 0);
    assert_eq!(node.handle.status().last_log_index, 0);
    // Its vote does not count, so one more failure loses the majority.
    let other = *cluster.nodes.keys().find(|n| **n != leader.node_id()).expect("the other");
    cluster.kill(leader.node_id());
    tokio::time::sleep(Duration::from_secs(3)).await;
    assert!(!cluster.handle(other).leadership().is_ready, "{}", cluster.describe());
}
