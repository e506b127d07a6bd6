//! Bought overtime in the pool. It may be dropped when its work leaves, so no other work is planned in it, and the solver's
//! searches leave that work where it is.

use super::Pool;
use super::source::Source;
use millpool_alliance::line::{Occupation, Phase};
use millpool_alliance::{Window, Windows};
use std::sync::Arc;

impl Pool {
    /// The overtime that a machine's work has as a buffer for overruns.
    pub(super) fn spare_overtime(&self, m: usize) -> Option<Windows> {
        if self.sources[m].calls.is_empty() {
            return None;
        }
        let line = &self.station(m).line;
        let is_used = |call: &Window| {
            line.iter()
                .any(|o| o.phase != Phase::Done && o.operation().is_some() && o.window().overlaps(call))
        };
        let used = Windows::union(self.sources[m].calls.iter().copied().filter(is_used));
        Some(used.without(line.iter().map(Occupation::window)))
    }

    pub(crate) fn is_in_overtime(&self, m: usize, work: Window) -> bool {
        self.sources[m].calls.iter().any(|call| call.overlaps(&work))
    }

    /// Lets the work in some overtime move, until its machine is reloaded.
    pub(crate) fn release_overtime(&mut self, m: usize, window: Window) {
        let Source { station, own, calls, .. } = &*self.sources[m];
        let calls = calls.iter().copied().filter(|call| *call != window).collect();
        self.sources[m] = Arc::new(Source::new(station.clone(), own.clone(), calls, self.from));
    }
}
