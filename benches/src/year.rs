//! Large-state workload: snapshot impact and restart time with a year of mostly closed bookings.

use crate::args::Args;
use crate::calls;
use crate::pace::Pace;
use crate::report::{Results, median};
use crate::sample::Sample;
use crate::stage::Stage;
use crate::targets;
use anyhow::Context as _;
use millpool_demo::cluster::NODES;
use millpool_proto::v1::TakeSnapshotRequest;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::{Duration, Instant};

/// Clients that fill the year.
const FILLING: usize = 64;
/// Clients at which the writes are measured.
const CLIENTS: usize = 16;
/// Of so many bookings all but one are over, so that the pool does not fill up.
const OPEN_ONE_OF: u64 = 40;
/// How often a node is started, and writes are measured with and without snapshots.
const REPEATS: usize = 3;
/// How long a node may take.
const PATIENCE: Duration = Duration::from_secs(120);

/// Fills the year with so many bookings, and measures.
pub(crate) async fn run(
    stage: &mut Stage,
    args: &Args,
    bookings: u64,
    results: &mut Results,
) -> anyhow::Result<()> {
    stage.forget_soon().await?;
    fill(stage, bookings).await?;
    let pace = calls::easy_pace(stage, args, results).await?;
    let (mut calm, mut busy) = (Vec::new(), Vec::new());
    for _ in 0..REPEATS {
        let quiet = calls::book(stage, pace, CLIENTS).await?;
        let beside = with_snapshots(stage, pace).await?;
        results.add(&pace.name("book"), CLIENTS, &quiet);
        results.add(&pace.name("book beside snapshots"), CLIENTS, &beside);
        calm.push(quiet.ms(0.99));
        busy.push(beside.ms(0.99));
    }
    results.check(&targets::BESIDE_SNAPSHOTS, median(busy) / median(calm));
    starts(stage, results).await?;
    let mib: Vec<String> = stage.resident_bytes().iter().map(|bytes| format!("{}", bytes >> 20)).collect();
    results.note(format!("resident memory of the nodes: {} MiB", mib.join(", ")));
    Ok(())
}

/// Books, and gives up most of it.
async fn fill(stage: &Stage, bookings: u64) -> anyhow::Result<()> {
    let made = &AtomicU64::new(0);
    let fillers = stage.buyers(FILLING)?.into_iter().map(|buyer| async move {
        while made.load(Ordering::Relaxed) < bookings {
            let Ok(booking) = buyer.book().await else { continue };
            let count = made.fetch_add(1, Ordering::Relaxed) + 1;
            if count.is_multiple_of(20_000) {
                eprintln!("{count} of {bookings} bookings made");
            }
            if !count.is_multiple_of(OPEN_ONE_OF) {
                booking.cancel().await;
            }
        }
    });
    futures::future::join_all(fillers).await;
    Ok(())
}

/// Bookings while the leader writes one snapshot after the other.
async fn with_snapshots(stage: &Stage, pace: Pace) -> anyhow::Result<Sample> {
    let operator = stage.client("operator:load", 0)?.with_patience(PATIENCE, PATIENCE);
    let snapshots = async {
        loop {
            if let Err(error) = operator.take_snapshot(TakeSnapshotRequest {}).await {
                return anyhow::Error::from(error);
            }
        }
    };
    tokio::select! {
        sample = calls::book(stage, pace, CLIENTS) => sample,
        error = snapshots => Err(error).context("taking a snapshot"),
    }
}

/// How long a follower takes from its start to knowing what the others know, and all nodes until they serve.
async fn starts(stage: &mut Stage, results: &mut Results) -> anyhow::Result<()> {
    let mut took = Vec::new();
    for _ in 0..REPEATS {
        let cluster = stage.cluster()?;
        let leader = cluster.wait_for_leader(PATIENCE).await?;
        let follower = (leader + 1) % NODES;
        cluster.kill_node(follower).await?;
        let began = Instant::now();
        cluster.start_node(follower)?;
        cluster.wait_until_level(PATIENCE).await?;
        took.push(began.elapsed().as_secs_f64());
    }
    results.check(&targets::ONE_START, median(took));
    let cluster = stage.cluster()?;
    for index in 0..NODES {
        cluster.kill_node(index).await?;
    }
    let began = Instant::now();
    for index in 0..NODES {
        cluster.start_node(index)?;
    }
    cluster.wait_for_leader(PATIENCE).await?;
    for buyer in stage.buyers(1)? {
        buyer.book().await?;
    }
    results.check(&targets::ALL_START, began.elapsed().as_secs_f64());
    Ok(())
}
