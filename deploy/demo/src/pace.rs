//! The clock of each phase of the demo.
//!
//! The market runs on the fast clock. Set-up and checks run on a slow one, so that no window, offer or slot can expire under
//! them. A coordinator reads its clock settings at start-up, so each change restarts the cluster on its stored data.

use crate::week::office_time;
use millpool_demo::clock::{AllianceClock, wall_ms};
use millpool_demo::cluster::Cluster;
use millpool_demo::patience::PATIENCE;

/// The slowest clock that can show another date than the wall clock.
const SLOW_SCALE: i64 = 2;
/// Search time of one optimisation, ms.
pub(crate) const SEARCH_MS: u64 = 2000;
/// Search time that turns the optimiser off.
pub(crate) const NO_SEARCH: u64 = 0;

/// The clocks of a run. With a scale of 1, all of them are the wall clock.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Pace {
    /// Speed factor of the fast clock.
    pub(crate) scale: i64,
}

impl Pace {
    /// For the tour of remote operation. The simulated control's start delay takes 3 s, and a day's slot outlasts [`PATIENCE`].
    pub(crate) const TOUR: Self = Self { scale: 60 };

    /// The clock of the set-up, which starts when the offices open on the next Monday.
    pub(crate) fn first(self) -> AllianceClock {
        self.slow(office_time(AllianceClock::from_monday(wall_ms(), SLOW_SCALE).now_s()))
    }

    /// A slow clock that continues from `at_s`.
    pub(crate) fn slow(self, at_s: i64) -> AllianceClock {
        AllianceClock::reading(at_s * 1000, wall_ms(), self.scale.min(SLOW_SCALE))
    }

    /// Moves the slow clock forward to `at_s`, with the optimiser off. The wall clock cannot skip, and stays as it is.
    pub(crate) async fn skip_to(self, cluster: &mut Cluster, at_s: i64) -> anyhow::Result<()> {
        if self.scale > 1 && at_s > cluster.clock().now_s() {
            change(cluster, NO_SEARCH, |now_s| self.slow(now_s.max(at_s))).await?;
        }
        Ok(())
    }

    /// A fast clock that continues from `at_s`.
    pub(crate) fn fast(self, at_s: i64) -> AllianceClock {
        AllianceClock::reading(at_s * 1000, wall_ms(), self.scale)
    }
}

/// Restarts the cluster with another clock and search time, and returns that clock. `next` gets the time at which the old clock
/// stopped, and must not go back from it.
pub(crate) async fn change(
    cluster: &mut Cluster,
    search_ms: u64,
    next: impl FnOnce(i64) -> AllianceClock,
) -> anyhow::Result<AllianceClock> {
    cluster
        .restart(|options| {
            options.clock = next(options.clock.now_s() + 1);
            options.optimise_for_ms = search_ms;
        })
        .await?;
    cluster.wait_for_leader(PATIENCE).await?;
    Ok(cluster.clock())
}
