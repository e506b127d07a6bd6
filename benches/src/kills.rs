//! Failover workload: booking downtime when the leader is killed under load, and when it restarts.

use crate::report::{Results, p99};
use crate::stage::Stage;
use crate::targets;
use anyhow::{Context as _, ensure};
use std::sync::{Arc, Mutex, PoisonError};
use std::time::{Duration, Instant};
use tokio::sync::watch;
use tokio::task::JoinSet;

/// Clients that book meanwhile.
const CLIENTS: usize = 16;
/// Load before each kill, and after the dead node is back.
const CALM: Duration = Duration::from_secs(2);
/// How long a cluster may take.
const PATIENCE: Duration = Duration::from_secs(30);

/// When bookings were acknowledged.
type Acknowledged = Arc<Mutex<Vec<Instant>>>;

/// Kills the leader `kills` times, and takes down each time without an acknowledged booking.
pub(crate) async fn run(stage: &mut Stage, kills: u32, results: &mut Results) -> anyhow::Result<()> {
    stage.forget_soon().await?;
    let acknowledged = Acknowledged::default();
    let (stop, stopped) = watch::channel(false);
    let mut clients = book(stage, &acknowledged, &stopped)?;
    let mut pause = Duration::ZERO;
    let mut slowest_restart = Duration::ZERO;
    tokio::time::sleep(CALM).await;
    for kill in 1..=kills {
        let cluster = stage.cluster()?;
        let leader = cluster.wait_for_leader(PATIENCE).await?;
        cluster.kill_node(leader).await?;
        let killed = Instant::now();
        let gap = loop {
            tokio::time::sleep(Duration::from_millis(10)).await;
            if let Some(gap) = gap(&acknowledged, killed) {
                break gap;
            }
            ensure!(
                killed.elapsed() < PATIENCE,
                "no booking was acknowledged within {PATIENCE:?} of kill {kill}"
            );
        };
        eprintln!(
            "kill {kill} of {kills}: node {} killed, {:.3} s without a booking",
            leader + 1,
            gap.as_secs_f64()
        );
        results.failovers.push(gap.as_secs_f64());
        acknowledged.lock().unwrap_or_else(PoisonError::into_inner).retain(|at| *at > killed);

        let restarted = Instant::now();
        stage.cluster()?.start_node(leader)?;
        stage.cluster()?.wait_until_level(PATIENCE).await?;
        slowest_restart = slowest_restart.max(restarted.elapsed());

        tokio::time::sleep(CALM).await;
        pause = pause.max(longest_pause(&acknowledged));
    }
    let pause = pause.as_secs_f64();
    results.note(format!("at most {pause:.2} s without a booking while killed nodes restarted"));
    results.note(format!("a killed node restarted and caught up within {slowest_restart:.1?}"));
    results.check(&targets::FAILOVER, p99(results.failovers.clone()));
    let _ = stop.send(true);
    while let Some(ended) = clients.join_next().await {
        ended.context("a client")?;
    }
    Ok(())
}

fn gap(acknowledged: &Acknowledged, killed: Instant) -> Option<Duration> {
    let all = acknowledged.lock().unwrap_or_else(PoisonError::into_inner);
    let after = all.iter().filter(|at| **at > killed).min()?;
    let before = all.iter().filter(|at| **at <= killed).max().copied().unwrap_or(killed);
    Some(*after - before)
}

/// The longest time between two bookings.
fn longest_pause(acknowledged: &Acknowledged) -> Duration {
    let all = acknowledged.lock().unwrap_or_else(PoisonError::into_inner);
    all.windows(2).map(|pair| pair[1] - pair[0]).max().unwrap_or_default()
}

/// Clients that book and cancel, over and over.
fn book(
    stage: &Stage,
    acknowledged: &Acknowledged,
    stopped: &watch::Receiver<bool>,
) -> anyhow::Result<JoinSet<()>> {
    let mut clients = JoinSet::new();
    for buyer in stage.buyers(CLIENTS)? {
        let (acknowledged, stopped) = (acknowledged.clone(), stopped.clone());
        clients.spawn(async move {
            while !*stopped.borrow() {
                let Ok(booking) = buyer.book().await else { continue };
                acknowledged.lock().unwrap_or_else(PoisonError::into_inner).push(booking.at);
                booking.cancel().await;
            }
        });
    }
    Ok(clients)
}
