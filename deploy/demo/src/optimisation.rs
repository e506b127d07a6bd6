//! The check that the plan improves in the background.

use crate::pace::{self, Pace, SEARCH_MS};
use millpool_demo::cluster::{Cluster, NODES};
use millpool_demo::patience::PATIENCE;
use std::time::{Duration, Instant};
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use tokio::net::TcpStream;

/// A backlog of this many orders always leaves something to optimise.
pub(crate) const WORTH_OPTIMISING: usize = 100;
/// Search times in ms, and how long to wait with each. A search is limited by wall time, so a slow machine needs a longer one.
const ATTEMPTS: [(u64, Duration); 3] = [
    (SEARCH_MS, Duration::from_secs(30)),
    (5 * SEARCH_MS, Duration::from_secs(90)),
    (30 * SEARCH_MS, PATIENCE),
];
/// The counter of moved operations. The plan's summary has only the last round, so a reader can miss one.
const MOVES: &str = "millpool_plan_moves_total";

/// Waits until the optimiser has moved something, and returns how many operations; 0 if it never does. The cluster must be on
/// the slow clock, so that no work freezes meanwhile.
pub(crate) async fn wait(cluster: &mut Cluster, pace: Pace) -> anyhow::Result<u64> {
    for (search_ms, patience) in ATTEMPTS {
        if search_ms != SEARCH_MS {
            pace::change(cluster, search_ms, |now_s| pace.slow(now_s)).await?;
        }
        let began = Instant::now();
        while began.elapsed() < patience {
            cluster.check_alive()?;
            let mut moved = 0;
            for node in 0..NODES {
                // A node that does not respond is asked again.
                if let Ok(Ok(text)) =
                    tokio::time::timeout(patience, scrape(cluster.metrics_address(node))).await
                {
                    moved += moves(&text);
                }
            }
            if moved > 0 {
                return Ok(moved);
            }
            tokio::time::sleep(Duration::from_millis(250)).await;
        }
    }
    Ok(0)
}

async fn scrape(address: &str) -> std::io::Result<String> {
    let (mut stream, mut text) = (TcpStream::connect(address).await?, String::new());
    stream.write_all(format!("GET /metrics HTTP/1.0\r\nHost: {address}\r\n\r\n").as_bytes()).await?;
    stream.read_to_string(&mut text).await?;
    Ok(text)
}

fn moves(metrics: &str) -> u64 {
    let samples = metrics.lines().filter(|line| line.starts_with(MOVES));
    samples.filter_map(|line| line.rsplit(' ').next()?.parse::<u64>().ok()).sum()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_samples_of_the_counter_count() {
        let others = format!("# HELP {MOVES} since 2026\nmillpool_plan_cost_fen 900\n");
        assert_eq!(moves(&others), 0);
        assert_eq!(moves(&format!("{others}{MOVES} 0\n")), 0);
        assert_eq!(moves(&format!("{others}{MOVES}{{node=\"1\"}} 17\n")), 17);
    }
}
