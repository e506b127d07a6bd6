//! Failover: kills the leader with SIGKILL under load, and measures the outage.

use crate::market::Market;
use anyhow::Context as _;
use millpool_demo::cluster::Cluster;
use millpool_demo::patience::PATIENCE;
use millpool_proto::v1::{ListBookingsRequest, Page};
use std::collections::BTreeSet;
use std::time::{Duration, Instant};
use tokio::task::JoinSet;

/// What the death cost.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Outage {
    /// Node that died.
    pub(crate) died: usize,
    /// Node that leads instead.
    pub(crate) leads: usize,
    /// From the last acknowledged write before the death to the first after it; None where the buyers had
    /// nothing to write.
    pub(crate) without_writes: Option<Duration>,
    /// From the death until another node led.
    pub(crate) takeover: Duration,
    /// The simulated buyers' acknowledged bookings, those around the death included.
    pub(crate) bookings: usize,
    /// Those that the surviving nodes do not have.
    pub(crate) bookings_lost: usize,
}

/// Kills the leader once `buyers` have begun to book, and waits for the next leader and for their last
/// order. Then it looks for every acknowledged booking, and lets the dead node catch up.
pub(crate) async fn kill_leader(
    cluster: &mut Cluster,
    market: &Market,
    mut buyers: JoinSet<()>,
) -> anyhow::Result<Outage> {
    let died = cluster.wait_for_leader(PATIENCE).await?;
    let written = market.tally().acknowledged.len();
    while market.tally().acknowledged.len() == written && buyers.join_next().await.is_some() {}

    cluster.kill_node(died).await.context("killing the leader")?;
    let killed = Instant::now();
    let leads = cluster.wait_for_leader(PATIENCE).await.context("after the leader was killed")?;
    let takeover = killed.elapsed();
    buyers.join_all().await;

    let told = market.ledger.told();
    let stored = booking_ids(cluster, leads).await.context("reading the bookings")?;
    let bookings_lost = told.iter().filter(|told| !stored.contains(&told.booking_id)).count();

    cluster.start_node(died)?;
    cluster.wait_until_level(PATIENCE).await.context("restarting the killed node")?;
    Ok(Outage {
        died: died + 1,
        leads: leads + 1,
        without_writes: gap(market, killed),
        takeover,
        bookings: told.len(),
        bookings_lost,
    })
}

async fn booking_ids(cluster: &Cluster, node: usize) -> anyhow::Result<BTreeSet<String>> {
    let operator = cluster.client("operator:demo", node)?;
    let mut ids = BTreeSet::new();

    let mut next = Some(String::new());
    while let Some(token) = next {
        let request = ListBookingsRequest { page: Some(Page { size: 1000, token }), ..Default::default() };
        let page = operator.list_bookings(request).await?;
        ids.extend(page.bookings.into_iter().map(|booking| booking.id));
        next = Some(page.next_page_token).filter(|token| !token.is_empty());
    }
    Ok(ids)
}

/// The time without an acknowledged write around an instant, once there is one after it.
fn gap(market: &Market, killed: Instant) -> Option<Duration> {
    let tally = market.tally();
    let after = tally.acknowledged.iter().filter(|at| **at > killed).min()?;
    let before = tally.acknowledged.iter().filter(|at| **at <= killed).max().copied().unwrap_or(killed);
    Some(*after - before)
}
