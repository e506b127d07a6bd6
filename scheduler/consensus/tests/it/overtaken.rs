//! A leader that was frozen while the others elected the next one, and finds what they had answered before.

use crate::cluster::{Cluster, HeldLine, Node, PATIENCE, eventually, free_address};
use crate::ledger::number;
use millpool_scheduler_consensus::{NodeId, Transport};
use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::{Duration, Instant};
use tonic::transport::Endpoint;

/// The others' answers to an old entry must not pass for an answer to the read, though they let the old leader commit that
/// entry, and tell of it, while it waits.
#[tokio::test(flavor = "multi_thread")]
async fn old_answers_do_not_confirm_a_leader() {
    let mut cluster = Cluster::new(3, |options| {
        options.heartbeat_interval = Duration::from_millis(20);
        // They elect another one before the first gives up what it waits for, or it would not hear the old answers.
        options.election_timeout_min = Duration::from_millis(80);
        options.election_timeout_max = Duration::from_millis(150);
    })
    .await;
    let (to_it, from_it) = lead_over_lines(&mut cluster, 1).await;
    let frozen = cluster.handle(1);
    let last = |node| cluster.handle(node).status().last_log_index;

    // The others have an entry, and their answers are on their way.
    let before = last(1);
    for line in from_it.values() {
        line.back.send_replace(false);
    }
    drop(frozen.submit(number(1), None).await.expect("it is taken"));
    eventually("the others have the entry", || last(2) > before && last(3) > before).await;
    // Nothing comes or goes any more, and they elect another leader.
    for line in from_it.values() {
        line.there.send_replace(false);
    }
    to_it.there.send_replace(false);
    let next = cluster.leader_other_than(1).await;
    let booked = cluster.handle(next).propose(number(2), None).await.expect("it is committed").revision;

    let read = tokio::spawn({
        let frozen = frozen.clone();
        async move { frozen.linearize().await }
    });
    tokio::time::sleep(Duration::from_millis(20)).await;
    let third = if next == 2 { 3 } else { 2 };
    from_it[&third].back.send_replace(true);
    tokio::time::sleep(Duration::from_millis(10)).await;
    from_it[&next].back.send_replace(true);
    let read = read.await.expect("no panic");
    assert!(read.as_ref().map_or(true, |revision| *revision >= booked), "{read:?} misses {booked}");
}

/// Only after two seconds its connection would be given up.
#[tokio::test(flavor = "multi_thread")]
async fn a_read_does_not_wait_for_a_leader_that_has_a_successor() {
    let mut cluster = Cluster::new(3, |options| {
        options.heartbeat_interval = Duration::from_millis(50);
        options.election_timeout_min = Duration::from_millis(150);
        options.election_timeout_max = Duration::from_millis(300);
    })
    .await;
    let (to_it, from_it) = lead_over_lines(&mut cluster, 1).await;
    to_it.there.send_replace(false);
    let follower = cluster.handle(2);
    let read = tokio::spawn(async move { follower.linearize().await });
    // It is asked, and then nothing comes from it either.
    tokio::time::sleep(Duration::from_millis(20)).await;
    for line in from_it.values() {
        line.there.send_replace(false);
    }
    // Where the next one was known before it was asked, that one has answered.
    let read = read.await.expect("no panic").map_err(|e| e.to_string());
    assert!(read.as_ref().map_or_else(|e| e.contains("is now the leader"), |_| true), "{read:?}");
}

/// Restarts a node so that the others reach it, and it reaches each of them, by lines that can be held; and has it lead.
async fn lead_over_lines(cluster: &mut Cluster, node: NodeId) -> (HeldLine, BTreeMap<NodeId, HeldLine>) {
    let (mut from_it, mut near_ends) = (BTreeMap::new(), BTreeMap::new());
    for (other, listen) in cluster.listen.iter().filter(|(other, _)| **other != node) {
        let near_end = free_address();
        from_it.insert(*other, HeldLine::new(&near_end, listen.clone()).await);
        near_ends.insert(listen.clone(), near_end);
    }
    let dial = move |endpoint: Endpoint| {
        let address = endpoint.uri().authority().map(ToString::to_string).unwrap_or_default();
        Ok(Endpoint::from_shared(format!("http://{}", near_ends[&address]))?.connect_lazy())
    };
    cluster.kill(node);
    let listen = free_address();
    let to_it = HeldLine::new(&cluster.listen[&node], listen.clone()).await;
    let transport = Transport::new("http", Arc::new(dial));
    let started = Node::start_through(transport, cluster.options(node), &cluster.disks[&node], &listen);
    cluster.nodes.insert(node, started.await.expect("it starts"));
    let begun = Instant::now();
    while cluster.leader().await != node {
        assert!(begun.elapsed() < PATIENCE, "it does not move");
        let leader = cluster.leader().await;
        // It is refused while the node is not back.
        let _ = cluster.handle(leader).transfer_leader(Some(node)).await;
    }
    let first = cluster.propose(0).await.expect("it leads");
    eventually("all follow it", || cluster.nodes.values().all(|up| up.handle.revision() >= first)).await;
    (to_it, from_it)
}
