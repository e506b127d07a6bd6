//! Clock skew: decides whether a plant's clock or this node's is wrong.
//!
//! As a rule it is the plant's, whose agent is refused. Where most plants differ in the same way it is this node's own: it
//! would hear none of them, and nothing could be booked while it leads. So another node is to lead.

use super::Core;
use millpool_alliance::PlantId;
use std::cmp::Ordering;
use std::collections::BTreeMap;
use std::sync::{Mutex, PoisonError};
use std::time::Duration;
use tokio::time::Instant;

/// What was said longer ago counts no more.
const SAID_WITHIN: Duration = Duration::from_secs(30);
/// Fewer may be wrong alike: one member's plants, say, with a time server of their own.
const ALIKE_MIN: usize = 3;
/// Leadership is given up for this so often at most: where the plants are wrong after all, it would go round.
const AGAIN_AFTER: Duration = Duration::from_secs(3600);

/// How the plants' clocks stood to this node's when they were last heard.
#[derive(Default)]
pub(super) struct Clocks(Mutex<Said>);

#[derive(Default)]
struct Said {
    plants: BTreeMap<PlantId, (Instant, Ordering)>,
    /// When this node last gave way.
    gave_way: Option<Instant>,
}

impl Clocks {
    /// Takes down that a plant's clock is behind this node's, ahead of it, or right. Answers with whether this node's is wrong,
    /// and it has not given way for that lately.
    fn compare(&self, plant: &PlantId, stands: Ordering) -> bool {
        let mut said = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        let Said { plants, gave_way } = &mut *said;
        plants.retain(|_, (at, _)| at.elapsed() < SAID_WITHIN);
        plants.insert(plant.clone(), (Instant::now(), stands));
        let alike = plants.values().filter(|(_, other)| *other == stands).count();
        let is_own = stands != Ordering::Equal && alike >= ALIKE_MIN && 2 * alike > plants.len();
        let gives_way = is_own && gave_way.is_none_or(|at| at.elapsed() >= AGAIN_AFTER);
        if gives_way {
            *gave_way = Some(Instant::now());
        }
        gives_way
    }
}

impl Core {
    /// A plant's clock was `off_ms` ahead of this node's, or so little that it is right (0).
    pub(super) fn note_clock(&self, plant: &PlantId, off_ms: i64) {
        if !self.clocks.compare(plant, off_ms.cmp(&0)) {
            return;
        }
        let consensus = self.consensus.clone();
        tokio::spawn(async move {
            let behind_s = off_ms / 1000;
            tracing::error!(
                behind_s,
                "this node's clock is wrong according to most plants; correct it, e.g. with NTP. Transferring leadership"
            );
            if let Err(why) = consensus.transfer_leader(None).await {
                tracing::error!(%why, "leadership could not be transferred: plants are refused, and nothing can be booked");
            }
        });
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn say(clocks: &Clocks, said: &[(&str, Ordering)]) -> Vec<bool> {
        said.iter().map(|(plant, stands)| clocks.compare(&PlantId::parse(plant).unwrap(), *stands)).collect()
    }

    #[tokio::test(start_paused = true)]
    async fn a_nodes_clock_is_wrong_if_most_plants_say_so_and_at_least_three() {
        use Ordering::{Equal, Greater, Less};
        let clocks = Clocks::default();
        let most = [("a", Greater), ("b", Greater), ("b", Greater), ("c", Less), ("d", Greater)];
        assert_eq!(say(&clocks, &most), [false, false, false, false, true]);
        assert_eq!(say(&clocks, &[("d", Greater)]), [false], "once is enough for an hour");
        tokio::time::sleep(AGAIN_AFTER).await;
        assert_eq!(say(&clocks, &most), [false, false, false, false, true]);

        let clocks = Clocks::default();
        let half = [("a", Equal), ("b", Equal), ("c", Equal), ("d", Less), ("e", Less), ("f", Less)];
        assert!(!say(&clocks, &half).contains(&true));
        tokio::time::sleep(SAID_WITHIN).await;
        assert_eq!(say(&clocks, &[("d", Less), ("e", Less)]), [false; 2]);
        tokio::time::sleep(SAID_WITHIN).await;
        assert_eq!(say(&clocks, &[("f", Less)]), [false], "the others have said nothing for long");
    }
}
