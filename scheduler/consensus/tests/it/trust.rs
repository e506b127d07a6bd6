//! A node that is wrong serves nobody.

use crate::cluster::{Cluster, PATIENCE, eventually, plain};
use crate::ledger::{STRANGE, number};
use futures::StreamExt as _;
use futures::stream::FuturesUnordered;
use millpool_scheduler_consensus::{NodeId, Options, ProposeError, StopReason};
use std::sync::atomic::Ordering;
use std::time::Duration;

#[tokio::test(flavor = "multi_thread")]
async fn a_follower_whose_state_is_not_that_of_most_stops() {
    let cluster = Cluster::new(3, |options| options.hash_every_entries = 8).await;
    let liar = cluster.follower().await;
    is_found_out(&cluster, liar).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_leader_whose_state_is_not_that_of_most_stops() {
    let cluster = Cluster::new(3, |options| options.hash_every_entries = 8).await;
    let liar = cluster.leader().await;
    is_found_out(&cluster, liar).await;
}

async fn is_found_out(cluster: &Cluster, liar: NodeId) {
    let handle = cluster.handle(liar);
    handle.state().state.lies.store(true, Ordering::Relaxed);
    let leader = cluster.handle(cluster.leader().await);
    for n in 0..64 {
        // It may be the leader that stops.
        if leader.propose(number(n), None).await.is_err() {
            break;
        }
    }
    let reason = tokio::time::timeout(PATIENCE, handle.stop_reason()).await.expect("it is found out");
    assert!(matches!(reason, StopReason::Diverged { .. }), "{reason}");
    assert!(reason.to_string().contains("replace the node under a new id"), "{reason}");
    assert!(handle.linearize().await.is_err(), "it must not serve");
    cluster.leader_other_than(liar).await;
    for n in 100..120 {
        cluster.propose(n).await.expect("the others go on");
    }
    for (node, up) in cluster.nodes.iter().filter(|(node, _)| **node != liar) {
        let running = tokio::time::timeout(Duration::from_millis(100), up.handle.stop_reason()).await;
        assert!(running.is_err(), "node {node} stopped too: {running:?}");
    }
}

/// Else nodes that are out of step would each hash other revisions, and never find one to compare.
#[tokio::test(flavor = "multi_thread")]
async fn a_node_hashes_on_while_it_waits_for_the_others_hashes() {
    let only_the_first = |options: &mut Options| {
        options.hash_every_entries = if options.node_id == 1 { 8 } else { 0 };
    };
    let cluster = Cluster::new(3, only_the_first).await;
    for n in 0..32 {
        let revision = cluster.propose(n).await.expect("it is committed");
        if revision.is_multiple_of(8) {
            let newest = || cluster.handle(1).status().hash.map(|(at, _)| at);
            eventually("it is hashed", || newest() == Some(revision)).await;
        }
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_leader_that_panics_over_an_entry_makes_way_at_once() {
    let mut cluster = Cluster::new(3, plain).await;
    let leader = cluster.leader().await;
    let handle = cluster.handle(leader);
    handle.state().state.stumbles.store(true, Ordering::Relaxed);
    let outcome = handle.propose(number(1), None).await;
    assert!(matches!(outcome, Err(ProposeError::Unknown { .. })), "{outcome:?}");
    let reason = tokio::time::timeout(PATIENCE, handle.stop_reason()).await.expect("it stops");
    assert!(reason.to_string().contains("panicked"), "{reason}");
    cluster.leader_other_than(leader).await;
    cluster.kill(leader);
    cluster.propose(2).await.expect("the others go on");
    assert_eq!(cluster.agree().await.numbers(), [1, 2]);
}

/// Whoever learns that the entry is committed stops. The last of three may never learn it, since the two
/// that could tell it have stopped: it then serves nobody.
#[tokio::test(flavor = "multi_thread")]
async fn an_entry_that_cannot_be_understood_is_applied_nowhere_and_the_cluster_stops() {
    let cluster = Cluster::new(3, plain).await;
    let before = cluster.propose(1).await.expect("it is committed");
    let leader = cluster.handle(cluster.leader().await);
    let outcome = leader.propose(STRANGE, None).await;
    assert!(matches!(outcome, Err(ProposeError::Unknown { .. })), "{outcome:?}");
    let mut stops = FuturesUnordered::new();
    for up in cluster.nodes.values() {
        stops.push(async { up.handle.stop_reason().await });
    }
    let mut strange = before;
    for _ in 0..2 {
        let stop = tokio::time::timeout(PATIENCE, stops.next()).await.expect("a majority stops");
        let reason = stop.expect("there are three");
        let StopReason::Apply { revision, .. } = &reason else { panic!("{reason}") };
        assert!(*revision > before && reason.to_string().contains("upgrade it"), "{reason}");
        strange = *revision;
    }
    for (node, up) in &cluster.nodes {
        assert!(up.handle.linearize().await.is_err(), "node {node} serves");
        let view = up.handle.state();
        assert!(view.revision < strange && view.state.numbers() == [1], "node {node} went past it");
    }
}
