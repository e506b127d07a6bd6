//! Bought overtime in the pool. It may be dropped when its work leaves, so no other work is planned in it, and the solver's
//! searches leave that work where it is.

use super::Pool;
use crate::view::View;
use millpool_alliance::line::{Occupation, Phase, Station};
use millpool_alliance::{Window, Windows};

pub(super) fn calls(state: View<'_>, station: &Station) -> Vec<Window> {
    state.overtime_calls(station.id(), state.now()).iter().map(|call| call.window).collect()
}

impl Pool {
    /// The overtime that a machine's work has as a buffer for overruns.
    pub(super) fn spare_overtime(&self, m: usize) -> Option<Windows> {
        if self.calls[m].is_empty() {
            return None;
        }
        let line = &self.stations[m].line;
        let is_used = |call: &Window| {
            line.iter()
                .any(|o| o.phase != Phase::Done && o.operation().is_some() && o.window().overlaps(call))
        };
        let used = Windows::union(self.calls[m].iter().copied().filter(is_used));
        Some(used.without(line.iter().map(Occupation::window)))
    }

    pub(crate) fn is_in_overtime(&self, m: usize, work: Window) -> bool {
        self.calls[m].iter().any(|call| call.overlaps(&work))
    }

    /// Lets the work in some overtime move, until its machine is reloaded.
    pub(crate) fn release_overtime(&mut self, m: usize, window: Window) {
        self.calls[m].retain(|call| *call != window);
    }
}
