//! What a machine's calendar and schedule in the pool are made from. A source is replaced and never
//! edited, so the copies of a pool share it with the calendars that were derived from it.

use super::calendars::ByCut;
use crate::view::View;
use millpool_alliance::Window;
use millpool_alliance::line::{Occupation, Phase, Station};
use millpool_alliance::own::Held;
use millpool_alliance::window::ceil_tick;
use std::sync::Arc;

pub(super) struct Source {
    pub(super) station: Arc<Station>,
    /// Its plant's own steps.
    pub(super) own: Option<Arc<[Held]>>,
    /// The overtime that was bought.
    pub(super) calls: Vec<Window>,
    /// How many occupations the solver does not see.
    started: usize,
    /// When those have ended, and planning has begun.
    pub(super) free_from: i64,
    pub(super) calendars: ByCut,
}

impl Source {
    /// The machine as it is in `state`, for a pool that plans from `from` on.
    pub(super) fn of(state: View<'_>, station: &Arc<Station>, from: i64) -> Source {
        let calls = state.overtime_calls(station.id(), state.now()).iter().map(|call| call.window).collect();
        Source::new(station.clone(), state.own_line(station).cloned(), calls, from)
    }

    pub(super) fn new(
        station: Arc<Station>,
        own: Option<Arc<[Held]>>,
        calls: Vec<Window>,
        from: i64,
    ) -> Source {
        // Work before a started operation is fixed too, even without a report.
        let is_fixed = |o: &Occupation| o.phase != Phase::Planned || o.start < from;
        let started = station.line.iter().rposition(is_fixed).map_or(0, |i| i + 1);
        // Work in progress may end within a minute, but new work starts on a whole one.
        let free_from = station.line[..started].iter().map(|o| ceil_tick(o.end)).fold(from, i64::max);

        Source { station, own, calls, started, free_from, calendars: ByCut::default() }
    }

    /// The occupations that the solver sees.
    pub(super) fn to_come(&self) -> &[Occupation] {
        &self.station.line[self.started..]
    }

    /// What the machine is set up for before them.
    pub(super) fn initial_family(&self) -> Option<&str> {
        self.station.line[..self.started].last().map(|o| &*o.family).or(self.station.family.as_deref())
    }

    /// Cuts with the same number of own steps before them give the same calendar.
    pub(super) fn steps_before(&self, cut: i64) -> usize {
        self.own.as_ref().map_or(0, |line| line.partition_point(|held| held.planned.start < cut))
    }
}
