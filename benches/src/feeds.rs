//! Event feeds: the time from a booking's request to its event on many open feeds, and their memory.

use crate::report::{Results, median, p99};
use crate::stage::Stage;
use crate::targets;
use anyhow::Context as _;
use futures::future::try_join_all;
use millpool_cli::client::{Client, Events};
use millpool_demo::setup;
use millpool_demo::small::Orders;
use millpool_proto::v1::{BookRequest, EventKind, WatchEventsRequest};
use std::time::{Duration, Instant};

const BUYERS: usize = 20;
/// In each round all buyers book at once, so every feed gets an event.
const ROUNDS: usize = 20;
const PAUSE: Duration = Duration::from_millis(500);
const PATIENCE: Duration = Duration::from_secs(60);

struct Buyer {
    client: Client,
    orders: Orders,
    feeds: Vec<Events>,
}

/// Opens `count` feeds, each on its own connection.
pub(crate) async fn run(stage: &Stage, seed: u64, count: usize, results: &mut Results) -> anyhow::Result<()> {
    let operator = stage.client("operator:load", 0)?;
    setup::wait_for_format(&operator, Duration::from_secs(30)).await?;
    setup::apply_preset(&operator).await?;

    let mut buyers = Vec::new();
    for number in 0..BUYERS {
        let orders = Orders::new(seed, number, stage.alliance.blueprint.start_s, "feed");
        buyers.push(Buyer { client: stage.client(&token(number), number)?, orders, feeds: Vec::new() });
    }
    // The first bookings load code and fill caches, which is not the feeds' memory.
    for _ in 0..ROUNDS {
        round(&mut buyers).await?;
    }
    let bytes_before: u64 = stage.resident_bytes().iter().sum();

    for number in 0..count {
        let client = stage.client(&token(number % BUYERS), number)?;
        let mut feed = client.watch_events(WatchEventsRequest { cursor: "latest".into() });
        feed.next().await?;
        buyers[number % BUYERS].feeds.push(feed);
    }

    let mut took_ms = Vec::new();
    for _ in 0..ROUNDS {
        tokio::time::sleep(PAUSE).await;
        took_ms.extend(round(&mut buyers).await?);
    }

    results.note(format!(
        "{count} feeds, {} deliveries: median {:.0} ms",
        took_ms.len(),
        median(took_ms.clone())
    ));
    results.check(&targets::FEED_LATENCY, p99(took_ms));
    // The memory of another cluster's nodes is unknown.
    if bytes_before > 0 {
        let extra_bytes = stage.resident_bytes().iter().sum::<u64>().saturating_sub(bytes_before);
        results.check(&targets::FEED_MEMORY, extra_bytes as f64 / 1e6);
    }
    Ok(())
}

fn token(buyer: usize) -> String {
    format!("buyer:feed-{buyer}")
}

/// Each feed's latency, ms.
async fn round(buyers: &mut [Buyer]) -> anyhow::Result<Vec<f64>> {
    let all = tokio::time::timeout(PATIENCE, try_join_all(buyers.iter_mut().map(book)));
    Ok(all.await.context("a feed has missed a booking")??.concat())
}

async fn book(buyer: &mut Buyer) -> anyhow::Result<Vec<f64>> {
    let request = BookRequest { request_id: String::new(), ..buyer.orders.request() };
    let sent = Instant::now();

    let booked = async { anyhow::Ok(buyer.client.book(request).await?) };
    let heard = try_join_all(buyer.feeds.iter_mut().map(|feed| hear(feed, sent)));
    Ok(tokio::try_join!(booked, heard)?.1)
}

async fn hear(feed: &mut Events, sent: Instant) -> anyhow::Result<f64> {
    while feed.next().await?.events.iter().all(|event| event.kind() != EventKind::Booked) {}
    Ok(sent.elapsed().as_secs_f64() * 1000.0)
}
