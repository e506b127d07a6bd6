//! A leader that was frozen during an election and then receives stale responses.

use crate::cluster::{Cluster, HANG_TIMEOUT, Node, PausableProxy, eventually, free_address};
use crate::ledger::number;
use millpool_scheduler_consensus::{NodeId, Transport};
use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::{Duration, Instant};
use tonic::transport::Endpoint;

/// On a busy machine, an unplanned election can spoil a scenario. It then starts again.
const ATTEMPTS: usize = 30;

/// Responses to an old entry must not confirm a read, although they let the old leader commit and announce that entry while
/// the read waits.
#[tokio::test(flavor = "multi_thread")]
async fn stale_responses_do_not_confirm_a_leader() {
    for _ in 0..ATTEMPTS {
        if check_read_after_stale_responses().await.is_some() {
            return;
        }
    }
    panic!("unplanned elections spoiled every attempt");
}

/// None if leadership moved before the read.
async fn check_read_after_stale_responses() -> Option<()> {
    let mut cluster = Cluster::new(3, |options| {
        options.heartbeat_interval = Duration::from_millis(20);
        // The election must finish before the old leader's requests time out, or it would never see the stale responses.
        options.election_timeout_min = Duration::from_millis(80);
        options.election_timeout_max = Duration::from_millis(150);
    })
    .await;
    let (inbound, outbound) = lead_behind_proxies(&mut cluster, 1).await?;
    let frozen = cluster.handle(1);
    let last = |node| cluster.handle(node).status().last_log_index;

    // The followers have an entry, and their responses are in flight.
    let before = last(1);
    for proxy in outbound.values() {
        proxy.back.send_replace(false);
    }
    drop(frozen.submit(number(1), None).await.ok()?);
    let is_deposed = || frozen.status().leader != Some(1);
    eventually("the others have the entry", || is_deposed() || last(2) > before && last(3) > before).await;
    if is_deposed() {
        return None;
    }

    // The leader is partitioned, and the followers elect another.
    for proxy in outbound.values() {
        proxy.there.send_replace(false);
    }
    inbound.there.send_replace(false);
    let next = cluster.leader_other_than(1).await;
    let booked = cluster.handle(next).propose(number(2), None).await.ok()?.revision;

    let read = tokio::spawn({
        let frozen = frozen.clone();
        async move { frozen.linearize().await }
    });
    tokio::time::sleep(Duration::from_millis(20)).await;
    let third = if next == 2 { 3 } else { 2 };
    outbound[&third].back.send_replace(true);
    tokio::time::sleep(Duration::from_millis(10)).await;
    outbound[&next].back.send_replace(true);
    let read = read.await.expect("no panic");
    assert!(read.as_ref().map_or(true, |revision| *revision >= booked), "{read:?} misses {booked}");
    Some(())
}

/// The connection to the old leader would take two seconds to time out.
#[tokio::test(flavor = "multi_thread")]
async fn a_read_does_not_wait_for_a_leader_that_has_a_successor() {
    let mut errors = Vec::new();
    for _ in 0..ATTEMPTS {
        match error_of_read_during_election().await {
            Some(error) if error.contains("is now the leader") => return,
            other => errors.push(other),
        }
    }
    panic!("no read ended with the election: {errors:?}");
}

/// None if leadership moved before the read.
async fn error_of_read_during_election() -> Option<String> {
    let mut cluster = Cluster::new(3, |options| {
        options.heartbeat_interval = Duration::from_millis(50);
        options.election_timeout_min = Duration::from_millis(150);
        options.election_timeout_max = Duration::from_millis(300);
    })
    .await;
    let (inbound, outbound) = lead_behind_proxies(&mut cluster, 1).await?;
    inbound.there.send_replace(false);
    let follower = cluster.handle(2);
    let read = tokio::spawn(async move { follower.linearize().await });
    // The old leader gets the request and is then cut off completely.
    tokio::time::sleep(Duration::from_millis(20)).await;
    for proxy in outbound.values() {
        proxy.there.send_replace(false);
    }

    read.await.expect("no panic").err().map(|error| error.to_string())
}

/// Restarts a node behind pausable proxies in both directions, and makes it the leader.
async fn lead_behind_proxies(
    cluster: &mut Cluster,
    node: NodeId,
) -> Option<(PausableProxy, BTreeMap<NodeId, PausableProxy>)> {
    let (mut outbound, mut proxies) = (BTreeMap::new(), BTreeMap::new());
    for (other, listen) in cluster.listen.iter().filter(|(other, _)| **other != node) {
        let proxy = free_address();
        outbound.insert(*other, PausableProxy::new(&proxy, listen.clone()).await);
        proxies.insert(listen.clone(), proxy);
    }
    let dial = move |endpoint: Endpoint| {
        let address = endpoint.uri().authority().map(ToString::to_string).unwrap_or_default();
        Ok(Endpoint::from_shared(format!("http://{}", proxies[&address]))?.connect_lazy())
    };
    cluster.kill(node);
    let listen = free_address();
    let inbound = PausableProxy::new(&cluster.listen[&node], listen.clone()).await;
    let transport = Transport::new("http", Arc::new(dial));
    let started = Node::start_through(transport, cluster.options(node), &cluster.disks[&node], &listen);
    cluster.nodes.insert(node, started.await.expect("it starts"));
    let started = Instant::now();
    while cluster.leader().await != node {
        assert!(started.elapsed() < HANG_TIMEOUT, "it does not move");
        let leader = cluster.leader().await;
        // The transfer is refused until the node is reachable.
        let _ = cluster.handle(leader).transfer_leader(Some(node)).await;
    }
    let first = cluster.propose(0).await.ok()?;
    eventually("all follow it", || cluster.nodes.values().all(|up| up.handle.revision() >= first)).await;
    Some((inbound, outbound))
}
