//! One caller's flood does not lock out the others.
//!
//! The tests stall the planner of a simulated cluster, queue their requests, and check the order in which those are served.
//! The planner's own tests check the share of its time that slow searches get.

use crate::agents::{Agent, down, started};
use crate::harness::*;
use crate::simulated::WRITE_TIME;
use millpool_alliance::idempotency::LARGE_BYTES_MAX;
use millpool_proto::v1;
use millpool_scheduler_planner::QUEUE_MAX;
use millpool_scheduler_service::api;
use millpool_scheduler_store::wire;
use prost::Message as _;
use std::sync::mpsc;
use std::time::Duration;
use tokio::task::JoinSet;
use tonic::{Code, Status};
use tonic_types::StatusExt as _;

/// The requests that a node serves at once on one connection.
const REQUESTS_PER_CONNECTION: usize = 256;

fn order_of(operations: usize) -> v1::Order {
    order(["a", "b"].iter().cycle().take(operations).map(|family| operation(family, 5)).collect())
}

async fn quote(client: Client, operations: usize, serializable: bool) -> Vec<v1::Option> {
    let consistency = Some(v1::Consistency { serializable, ..Default::default() });
    let request = v1::QuoteRequest { order: Some(order_of(operations)), consistency };
    client.booking().quote(request).await.unwrap().into_inner().options
}

async fn book(client: Client) -> Result<v1::Booking, Status> {
    let request = v1::BookRequest { request_id: fresh(), order: Some(order_of(1)), ..Default::default() };
    Ok(client.booking().book(request).await?.into_inner().booking.unwrap())
}

/// Returns when every task has gone as far as it can, because only then does simulated time pass.
async fn settle() {
    tokio::time::sleep(5 * WRITE_TIME).await;
}

/// Books work at a plant, and attaches its agent.
async fn plant_with_work(cluster: &Cluster, leader: usize, plant: &str, other: &str) -> (Agent, v1::Booking) {
    let agent =
        Agent::attach(&cluster.client(leader, &format!("agent:{plant}")), plant, "agent", "outbox").await;
    let order = v1::Order { excluded_plants: vec![other.into()], ..order_of(1) };
    (agent.unwrap(), cluster.client(leader, "buyer:bo").book(order).await)
}

/// Stalls the planner for 200 ms: it repairs a breakdown at `p-2` once the report is on disk, and that write is slow.
async fn stall_planner(cluster: &Cluster, leader: usize) -> Agent {
    let (agent, _) = plant_with_work(cluster, leader, "p-2", "p-1").await;
    settle().await;
    cluster.simulation().set_write_time(Duration::from_millis(200));
    agent.report(vec![down(1, "mill-3", minutes(25 * 24 * 60))]).await;
    settle().await;
    cluster.simulation().set_write_time(WRITE_TIME);
    agent
}

#[tokio::test(start_paused = true)]
async fn who_floods_a_node_is_refused_and_nobody_else_is() {
    flooded(&Cluster::simulated(1).await, 0, 0).await;
}

/// There all callers share one connection to the leader.
#[tokio::test(start_paused = true)]
async fn who_floods_a_follower_is_refused_and_nobody_else_is() {
    let mut cluster = Cluster::simulated(3).await;
    let leader = cluster.leader().await;
    flooded(&cluster, leader, (leader + 1) % 3).await;
}

/// Counts the responses that have arrived. Each must be an overload refusal that says when to retry.
fn refusals(flood: &mut JoinSet<Result<v1::Booking, Status>>) -> usize {
    let mut count = 0;
    while let Some(response) = flood.try_join_next() {
        let refusal = response.unwrap().unwrap_err();
        assert_eq!((refusal.code(), &*said(&refusal).reason), (Code::ResourceExhausted, "OVERLOADED"));
        assert!(refusal.get_details_retry_info().is_some_and(|info| info.retry_delay.is_some()));
        count += 1;
    }
    count
}

/// Buyers call the node `asked`, and plants the leader.
async fn flooded(cluster: &Cluster, leader: usize, asked: usize) {
    found_alliance(&cluster.operator(leader)).await;
    let (mut plant, work) = plant_with_work(cluster, leader, "p-1", "p-2").await;
    let _agent = stall_planner(cluster, leader).await;
    let mut flood = JoinSet::new();
    for _ in 0..2 * QUEUE_MAX / REQUESTS_PER_CONNECTION {
        let client = cluster.client(asked, "buyer:mallory");
        for _ in 0..REQUESTS_PER_CONNECTION {
            flood.spawn(book(client.clone()));
        }
    }
    // Refusals leave in batches.
    tokio::time::sleep(Duration::from_millis(50)).await;
    settle().await;
    assert_eq!(refusals(&mut flood), QUEUE_MAX);

    let bo = cluster.client(asked, "buyer:bo");
    let quotes: JoinSet<_> = (0..10).map(|_| quote(bo.clone(), 1, false)).collect();
    let bookings: JoinSet<_> = (0..10).map(|_| book(bo.clone())).collect();
    plant.report(vec![started(1, &work.assignments[0].machine_id, &work.id, 0)]).await;
    settle().await;
    assert_eq!(refusals(&mut flood), 20, "the flood makes room for the other buyer");

    assert!(quotes.join_all().await.iter().all(|options| !options.is_empty()));
    let last = bookings.join_all().await.into_iter().map(|booking| booking.unwrap().revision).max().unwrap();
    assert!(last < work.revision + 50, "the buyers take turns: {} to {last}", work.revision);
    plant.applied().await;
    let running = bo.get(&work.id).await.unwrap();
    assert_eq!(running.assignments[0].state(), v1::OperationState::Running);
    assert!(running.revision < last, "the report does not wait for the bookings");
}

/// Operators' requests share a queue with plants' reports. Three operations are the most that the planner quotes itself.
#[tokio::test(start_paused = true)]
async fn a_backlog_of_quotes_leaves_turns_for_hundreds_of_entries() {
    let cluster = Cluster::simulated(1).await;
    let operator = cluster.operator(0);
    found_alliance(&operator).await;
    let fast = v1::Machine { speed_permille: 2000, ..mill("fast", "p-1") };
    operator.capacity().put_machine(put_machine(fast)).await.unwrap();
    let _agent = stall_planner(&cluster, 0).await;
    let buyers = [0, 1, 2, 3].map(|n| cluster.client(0, &format!("buyer:b-{n}")));
    let quotes: JoinSet<_> = (0..300).map(|n| quote(buyers[n % 4].clone(), 3, false)).collect();
    settle().await;
    let put = |n| {
        let mut capacity = operator.capacity();
        async move { capacity.put_member(put_member(&format!("new-{n}"))).await.unwrap() }
    };
    let entries: JoinSet<_> = (0..200).map(put).collect();
    settle().await;

    // The quotes that are served after this last entry use the fast mill.
    let open = offer("o-fast", "fast", minutes(-60), minutes(24 * 60));
    operator.capacity().create_offer(create_offer(open)).await.unwrap();
    entries.join_all().await;
    let quotes = quotes.join_all().await;
    let earlier = quotes.iter().filter(|options| options[0].assignments[0].machine_id != "fast").count();
    assert!((200..=201).contains(&earlier), "{earlier} quotes were served among 201 entries");
}

/// Mills in both plants, each faster and more expensive than the one before, so that a quote has many options.
async fn lend_many_mills(operator: &Client) {
    let mut capacity = operator.capacity();
    for n in 0..60 {
        let (id, plant) = (format!("many-{n}"), ["p-1", "p-2"][n as usize % 2]);
        let (speed_permille, rate_fen_per_hour) = (1000 + 50 * n, 36_000 + 3_600 * i64::from(n));
        let machine = v1::Machine { speed_permille, rate_fen_per_hour, ..mill(&id, plant) };
        capacity.put_machine(put_machine(machine)).await.unwrap();
        let open = offer(&format!("o-{id}"), &id, minutes(-60), minutes(20 * 24 * 60));
        capacity.create_offer(create_offer(open)).await.unwrap();
    }
}

/// Starts a long quote on another thread. It holds its turn and its pool's lock until the sender is dropped.
fn hold_long_quote(core: api::Core) -> (mpsc::Sender<()>, std::thread::JoinHandle<bool>) {
    let ((enter, entered), (release, released)) = (mpsc::channel(), mpsc::channel::<()>());
    let (runtime, view) = (tokio::runtime::Handle::current(), core.consensus.state());
    let newest = move || {
        let _ = enter.send(());
        assert_eq!(released.recv_timeout(PATIENCE), Err(mpsc::RecvTimeoutError::Disconnected));
        view.clone()
    };
    let order = wire::booking::read_order(order_of(4)).unwrap();
    let thread = std::thread::spawn(move || {
        runtime.block_on(core.quotes.offers(api::operator(), newest, order)).is_ok()
    });
    entered.recv_timeout(PATIENCE).unwrap();
    (release, thread)
}

#[tokio::test(start_paused = true)]
async fn nobody_waits_for_the_quote_of_a_long_route() {
    let cluster = Cluster::simulated(1).await;
    found_alliance(&cluster.operator(0)).await;
    lend_many_mills(&cluster.operator(0)).await;
    let (bo, cy) = (cluster.client(0, "buyer:bo"), cluster.client(0, "buyer:cy"));
    // Long quotes have half of the cores.
    let turns = std::thread::available_parallelism().unwrap().get().div_ceil(2);
    let (gates, threads): (Vec<_>, Vec<_>) =
        (0..turns).map(|_| hold_long_quote(cluster.simulation().core(0).clone())).unzip();
    let mut long = JoinSet::from_iter([false, true].map(|serializable| quote(cy.clone(), 16, serializable)));
    settle().await;
    for serializable in [false, true] {
        assert!(!quote(bo.clone(), 1, serializable).await.is_empty());
    }
    assert!(long.try_join_next().is_none(), "a long quote ran on the planner, or in a short quote's turn");
    drop(gates);
    assert!(threads.into_iter().all(|thread| thread.join().unwrap()));
    assert_eq!(Vec::from_iter(long.join_all().await.iter().map(Vec::len)), [6, 6]);
}

/// A mill with changeovers between all of its families, each of which has a long name: some 90 KB.
fn large_mill(id: &str, plant: &str) -> v1::Machine {
    let families: Vec<String> = (0..32).map(|n| format!("{n:0>40}")).collect();
    let pairs = families.iter().flat_map(|from| families.iter().map(|to| (from.clone(), to.clone())));
    let changeovers = pairs.map(|(from, to)| v1::Changeover { from, to, seconds: 60 }).collect();
    v1::Machine { setup_families: families, changeovers, ..mill(id, plant) }
}

#[tokio::test]
async fn who_fills_the_memory_with_answers_is_refused_also_after_a_restart_and_nobody_else_is() {
    let mut cluster = Cluster::start(1).await;
    found_alliance(&cluster.operator(0)).await;
    let large = |expected_revision| v1::PutMachineRequest {
        expected_revision,
        ..put_machine(large_mill("large", "p-1"))
    };
    let (mut acme, first) = (cluster.client(0, "member:acme").capacity(), large(0));
    let answered = acme.put_machine(first.clone()).await.unwrap().into_inner().machine.unwrap();
    let (mut revision, mut sent) = (answered.revision, 0);
    let refusal = loop {
        match acme.put_machine(large(revision)).await {
            Ok(done) => revision = done.into_inner().machine.unwrap().revision,
            Err(refusal) => break said(&refusal),
        }
        sent += answered.encoded_len();
        assert!(sent < 2 * LARGE_BYTES_MAX, "{sent} bytes are remembered");
    };
    assert_eq!((refusal.code, refusal.reason.as_str()), (Code::ResourceExhausted, "TOO_MUCH_REMEMBERED"));
    let held: f64 = cluster.meter(0, "millpool_large_answer_bytes").await.parse().unwrap();
    assert!((0.99..=1.0).contains(&(held / LARGE_BYTES_MAX as f64)), "{held}");

    cluster.kill(0);
    cluster.start_node(0);
    cluster.leader().await;
    let mut acme = cluster.client(0, "member:acme").capacity();
    assert_eq!(said(&acme.put_machine(large(revision)).await.unwrap_err()), refusal);
    assert_eq!(acme.put_machine(first).await.unwrap().into_inner().machine.unwrap(), answered);
    acme.put_machine(put_machine(mill("small", "p-1"))).await.unwrap();
    let anothers = put_machine(large_mill("another", "p-2"));
    cluster.client(0, "member:beta").capacity().put_machine(anothers).await.unwrap();
}
