//! Transfers between nodes at 1 Mbit/s, with a round trip of 50 ms.

use crate::cluster::addresses;
use crate::ledger::{HEAVY, HEAVY_BYTES, number};
use crate::shaped::{BYTES_PER_SECOND, Network, address, until};
use bytes::Bytes;
use millpool_proto::v1::{ForwardRequest, forward_response};
use millpool_scheduler_consensus::{ForwardFailed, NodeId, Options, limits};
use std::time::Duration;
use tokio::time::{Instant, sleep};

/// The mean size of a booking and its cancellation.
const ENTRY_BYTES: usize = 180;
const BACKLOG_ENTRIES: u64 = 5000;
/// Proposed at once, and committed well within a proposal's deadline.
const BATCH_BYTES: usize = 100_000;

fn defaults(_: &mut Options) {}

fn entry(n: u64, bytes: usize) -> Bytes {
    let mut entry = number(n).to_vec();
    entry.resize(bytes, 0);
    entry.into()
}

/// Node 1 commits entries while node 3 is cut off.
async fn leave_behind(network: &Network, entries: u64, bytes: usize) {
    network.set_cut_off(3, true);

    let leader = network.node(1);
    let numbers: Vec<u64> = (0..entries).collect();
    for batch in numbers.chunks(BATCH_BYTES.div_ceil(bytes)) {
        let proposals = batch.iter().map(|n| leader.propose(entry(*n, bytes), None));
        futures::future::try_join_all(proposals).await.expect("two of three nodes commit");
    }
}

/// Node 3 returns and catches up, with no election and with few bytes sent twice.
async fn catch_up(network: &Network, leader: NodeId, backlog_bytes: usize) {
    let term = network.node(leader).leadership().term;
    let revision = network.node(leader).revision();
    let received_before = network.received_bytes(3);
    let began = Instant::now();

    network.set_cut_off(3, false);
    until("node 3 catches up", || network.node(3).revision() >= revision).await;

    let received = network.received_bytes(3) - received_before;
    let needed = Duration::from_secs(backlog_bytes as u64) / BYTES_PER_SECOND;
    println!("{backlog_bytes} bytes need {needed:?}, and took {:?} and {received} bytes", began.elapsed());
    assert!(2 * received < 3 * backlog_bytes, "{received} bytes for a backlog of {backlog_bytes}");
    assert_eq!(network.node(3).leadership().term, term);
}

#[tokio::test(start_paused = true)]
async fn a_node_that_is_behind_catches_up() {
    let network = Network::cluster(defaults).await;
    leave_behind(&network, BACKLOG_ENTRIES, ENTRY_BYTES).await;

    catch_up(&network, 1, BACKLOG_ENTRIES as usize * ENTRY_BYTES).await;
}

#[tokio::test(start_paused = true)]
async fn a_new_leader_finds_the_end_of_a_short_log_cheaply() {
    let network = Network::cluster(defaults).await;
    leave_behind(&network, BACKLOG_ENTRIES, ENTRY_BYTES).await;
    network.node(1).transfer_leader(Some(2)).await.expect("node 2 takes over");
    until("node 2 leads", || network.node(2).leadership().is_ready).await;

    catch_up(&network, 2, BACKLOG_ENTRIES as usize * ENTRY_BYTES).await;
}

#[tokio::test(start_paused = true)]
async fn the_largest_entries_are_replicated() {
    let network = Network::cluster(defaults).await;
    leave_behind(&network, 4, limits::ENTRY_BYTES_MAX).await;

    catch_up(&network, 1, 4 * limits::ENTRY_BYTES_MAX).await;
}

#[tokio::test(start_paused = true)]
async fn a_node_joins_by_a_snapshot_while_entries_are_committed() {
    let short_log = |options: &mut Options| options.log_keep_entries = 0;
    let network = Network::cluster(short_log).await;
    let leader = network.node(1);
    let term = leader.leadership().term;

    leader.propose(number(HEAVY), None).await.expect("it is committed");
    leader.purge_log_through(leader.revision()).await.expect("the log is purged");
    sleep(Duration::from_secs(1)).await;
    network.start(4, short_log).await;

    let keep_proposing = async {
        for n in 0..u64::MAX {
            leader.propose(entry(n, ENTRY_BYTES), None).await.expect("it is committed");
        }
    };
    let join = async {
        leader.add_learner(4, addresses(&address(4))).await.expect("it joins");
        until("node 4 has the state", || network.node(4).state().state.count(HEAVY) == 1).await;
    };
    tokio::select! {
        () = keep_proposing => {}
        () = join => {}
    }

    let received = network.received_bytes(4);
    assert!((HEAVY_BYTES..HEAVY_BYTES * 5 / 4).contains(&received), "{received} bytes");
    assert_eq!(leader.leadership().term, term);
}

fn large_request() -> ForwardRequest {
    ForwardRequest { request: vec![7; 3 << 20].into(), ..ForwardRequest::default() }
}

#[tokio::test(start_paused = true)]
async fn a_large_request_is_forwarded_and_answered() {
    let network = Network::cluster(defaults).await;
    let term = network.node(1).leadership().term;

    let response = network.node(2).forward(1, large_request()).await.expect("it is answered");

    assert!(response.result == Some(forward_response::Result::Response(large_request().request)));
    assert_eq!(network.node(1).leadership().term, term);
}

#[tokio::test(start_paused = true)]
async fn a_peer_that_freezes_during_a_transfer_is_noticed_by_the_next_ping() {
    let network = Network::cluster(defaults).await;
    let follower = network.node(2);
    let forwarded = tokio::spawn(async move { follower.forward(1, large_request()).await });

    sleep(Duration::from_secs(20)).await;
    assert!(!forwarded.is_finished());
    network.set_cut_off(1, true);

    let still_arriving = Duration::from_millis(300);
    sleep(still_arriving + limits::KEEP_ALIVE_INTERVAL + limits::KEEP_ALIVE_TIMEOUT).await;
    assert!(forwarded.is_finished());
    assert!(matches!(forwarded.await, Ok(Err(ForwardFailed::Unknown { .. }))));
}
