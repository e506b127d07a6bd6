//! One caller asks for far more than a node bears, and the others go about their business.

use crate::agents::{Agent, started};
use crate::harness::*;
use millpool_proto::v1;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use tokio::task::JoinSet;
use tonic::Code;
use tonic_types::StatusExt as _;

/// With 256 requests open on each, they are twice as many as may wait.
const CONNECTIONS: usize = 8;

/// Asks over and over for a long route at a price that nobody makes it for, and counts how often that is too much.
async fn flood(client: Client, overloaded: Arc<AtomicUsize>) {
    let route: Vec<_> = ["a", "b"].iter().cycle().take(8).map(|family| operation(family, 30)).collect();
    loop {
        let request = v1::BookRequest {
            request_id: fresh(),
            order: Some(order(route.clone())),
            terms: Some(v1::Terms { price_max_fen: 1, ..Default::default() }),
            ..Default::default()
        };
        let refusal = client.booking().book(request).await.unwrap_err();
        if said(&refusal).reason == "OVERLOADED" {
            let delay = refusal.get_details_retry_info().and_then(|info| info.retry_delay);
            assert_eq!((refusal.code(), delay.is_some()), (Code::ResourceExhausted, true));
            overloaded.fetch_add(1, Ordering::Relaxed);
        }
    }
}

#[tokio::test]
async fn who_floods_a_node_is_refused_and_nobody_else_is() {
    let cluster = Cluster::start(1).await;
    found_alliance(&cluster.operator(0)).await;
    let mut plants = Vec::new();
    for plant in ["p-1", "p-2"] {
        let client = cluster.client(0, &format!("agent:{plant}"));
        plants.push(Agent::attach(&client, plant, "agent", &format!("outbox-{plant}")).await.unwrap());
    }
    let (overloaded, mut flooding) = (Arc::new(AtomicUsize::new(0)), JoinSet::new());
    for client in std::iter::repeat_with(|| cluster.client(0, "buyer:mallory")).take(CONNECTIONS) {
        (0..256).for_each(|_| drop(flooding.spawn(flood(client.clone(), overloaded.clone()))));
    }
    let refused = || overloaded.load(Ordering::Relaxed);
    eventually("a full queue", || async { (refused() > 0).then_some(()) }).await;

    // Each of these is asked once.
    let (bo, before) = (cluster.client(0, "buyer:bo"), refused());
    let mut booked = Vec::new();
    for _ in 0..10 {
        let order = order(vec![operation("a", 30)]);
        let quote = v1::QuoteRequest { order: Some(order.clone()), consistency: None };
        bo.booking().quote(quote).await.unwrap();
        booked.push(bo.book(order).await);
    }
    let (first, place) = (&booked[0].id, &booked[0].assignments[0]);
    let plant = &mut plants[usize::from(place.plant_id == "p-2")];
    plant.report(vec![started(1, &place.machine_id, first, 0)]).await;
    plant.applied().await;
    assert_eq!(bo.get(first).await.unwrap().assignments[0].state(), v1::OperationState::Running);

    assert!(refused() > before, "the flood went on meanwhile");
    assert!(flooding.try_join_next().is_none(), "and each of its refusals said when to ask again");
}
