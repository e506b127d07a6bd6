//! Soak workload: sustained load, to detect memory growth.

use crate::args::Length;
use crate::calls::{self, PEAK_CLIENTS};
use crate::pace::{Pace, drive};
use crate::report::{Results, median};
use crate::stage::Stage;
use crate::targets;
use std::time::Duration;

/// Of the peak, of bookings and cancellations together.
const SHARE: f64 = 0.7;
/// Between two looks.
const LOOK: Duration = Duration::from_secs(60);

/// Offers so many minutes of load, and looks at the nodes every minute.
pub(crate) async fn run(
    stage: &Stage,
    length: Length,
    minutes: u64,
    results: &mut Results,
) -> anyhow::Result<()> {
    stage.forget_soon().await?;
    stage.forget_what_is_over().await?;
    let peak = calls::peak(stage, length, results).await?;
    // Each is cancelled, which is a write, too.
    let pace = Pace { rate: Some(peak * SHARE / 2.0), measured: LOOK };
    let buyers = stage.buyers(PEAK_CLIENTS)?;
    let (mut looks, mut booked, mut in_vain) = (Vec::new(), 0, 0);
    for minute in 1..=minutes {
        let sample = drive(pace, &buyers, async |buyer| {
            // What is measured is the booking alone.
            buyer.book().await.map(|booking| tokio::spawn(booking.cancel())).into()
        });
        let (sample, bytes) = tokio::join!(sample, median_resident_bytes(stage));
        let sample = sample?;
        booked += sample.latency_us.len();
        in_vain += sample.told().map(|(_, count)| count).sum::<u64>();
        let resident: Vec<u64> = bytes.iter().map(|bytes| bytes >> 20).collect();
        let what = pace.name(&format!("minute {minute}, resident {resident:?} MiB: book"));
        results.add(&what, PEAK_CLIENTS, &sample);
        looks.push(Reading { booked, bytes });
    }
    results.check(&targets::IN_VAIN, in_vain as f64);

    // At first memory grows with what is remembered for a while.
    if let Some(growth) = Growth::of(&looks[looks.len() / 3..]) {
        results.note(format!("fitted memory growth of each node: {:.0?} MiB", growth.by_node_mib));
        results.check(&targets::MEMORY, growth.shared_kib);
        results.check(&targets::NODE_GROWTH, growth.by_node_mib.into_iter().fold(0.0, f64::max));
    }
    Ok(())
}

/// Each node's memory after a number of bookings.
struct Reading {
    booked: u64,
    bytes: Vec<u64>,
}

struct Growth {
    /// Per booking, of whichever node is smallest. That is the steadiest measure of the state and the log.
    shared_kib: f64,
    /// From the first reading to the last.
    by_node_mib: Vec<f64>,
}

impl Growth {
    fn of(readings: &[Reading]) -> Option<Growth> {
        let first = readings.first()?;
        let booked = (readings.last()?.booked - first.booked) as f64;

        let mut by_node_mib = Vec::new();
        for node in 0..first.bytes.len() {
            let own: Vec<_> =
                readings.iter().filter_map(|it| Some((it.booked, *it.bytes.get(node)?))).collect();
            by_node_mib.extend(slope(&own).map(|bytes| bytes * booked / f64::from(1 << 20)));
        }

        let smallest: Vec<_> =
            readings.iter().filter_map(|it| Some((it.booked, *it.bytes.iter().min()?))).collect();
        Some(Growth { shared_kib: slope(&smallest)? / 1024.0, by_node_mib })
    }
}

/// Each node's median memory over the next minute. A single reading can fall on a snapshot or an optimisation.
async fn median_resident_bytes(stage: &Stage) -> Vec<u64> {
    let mut readings = vec![Vec::new(); stage.resident_bytes().len()];
    let mut seconds = tokio::time::interval(Duration::from_secs(1));

    for _ in 0..LOOK.as_secs() {
        seconds.tick().await;
        for (node, bytes) in readings.iter_mut().zip(stage.resident_bytes()) {
            node.push(bytes as f64);
        }
    }

    readings.into_iter().map(|node| median(node) as u64).collect()
}

/// How much the second of each pair grows with the first, by least squares: single looks fall on peaks.
fn slope(pairs: &[(u64, u64)]) -> Option<f64> {
    let count = pairs.len() as f64;
    let mean = |of: fn(&(u64, u64)) -> u64| pairs.iter().map(|pair| of(pair) as f64).sum::<f64>() / count;
    let (x, y) = (mean(|p| p.0), mean(|p| p.1));
    let both: f64 = pairs.iter().map(|p| (p.0 as f64 - x) * (p.1 as f64 - y)).sum();
    let square: f64 = pairs.iter().map(|p| (p.0 as f64 - x).powi(2)).sum();
    (square > 0.0).then(|| both / square)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn growth_of_all_nodes_and_of_the_leader_alone_are_both_seen() {
        let reading =
            |n: u64| Reading { booked: 1024 * n, bytes: vec![(400 + 9 * n) << 20, (300 + n) << 20] };
        let growth = Growth::of(&[0, 1, 2].map(reading)).unwrap();

        assert_eq!((growth.shared_kib, growth.by_node_mib), (1.0, vec![18.0, 2.0]));
    }

    #[test]
    fn a_peak_in_the_middle_does_not_hide_what_grows() {
        assert_eq!(slope(&[(0, 10), (1, 12), (2, 14)]), Some(2.0));
        assert!(slope(&[(0, 10), (1, 12), (2, 30), (3, 16), (4, 18)]).is_some_and(|s| s > 1.9));
        assert_eq!(slope(&[(5, 10)]), None);
    }
}
