//! What a machine's calendar and schedule in the pool are made from. A source is replaced and never
//! edited, so the copies of a pool share it with the calendars that were derived from it.

use super::calendars::ByCut;
use crate::view::View;
use millpool_alliance::line::{Occupation, Phase, Station};
use millpool_alliance::own::Held;
use millpool_alliance::window::ceil_tick;
use millpool_alliance::{BookingId, Window, Windows};
use std::sync::{Arc, Mutex, PoisonError};

pub(crate) struct Source {
    pub(crate) station: Arc<Station>,
    /// Its plant's own steps.
    pub(super) own: Option<Arc<[Held]>>,
    /// The overtime that was bought.
    pub(super) calls: Vec<Window>,
    /// How many occupations the solver does not see.
    started: usize,
    /// When those have ended, and planning has begun.
    pub(super) free_from: i64,
    from: i64,
    pub(super) calendars: ByCut,
    /// The last result of [`Source::with_overtime`].
    opened: Mutex<Option<Opened>>,
    /// The last result of [`Source::cleared`].
    cleared: Mutex<Option<Cleared>>,
}

struct Opened {
    periods: Vec<Window>,
    source: Arc<Source>,
}

struct Cleared {
    frozen: Window,
    unplaced: Vec<BookingId>,
    /// None if no work can move.
    source: Option<Arc<Source>>,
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

        Source {
            station,
            own,
            calls,
            started,
            free_from,
            from,
            calendars: ByCut::default(),
            opened: Mutex::default(),
            cleared: Mutex::default(),
        }
    }

    /// The same machine with another schedule.
    pub(crate) fn with_station(&self, station: Arc<Station>) -> Source {
        Source::new(station, self.own.clone(), self.calls.clone(), self.from)
    }

    /// The same with these periods open, except those across which its work pauses.
    pub(crate) fn with_overtime(self: &Arc<Self>, mut periods: Vec<Window>) -> Arc<Source> {
        let line = &self.station.line;
        periods.retain(|period| {
            let ahead = &line[..line.partition_point(|work| work.start < period.end)];
            ahead.last().is_none_or(|work| work.end <= period.start)
        });
        if periods.is_empty() {
            return self.clone();
        }

        let mut last = self.opened.lock().unwrap_or_else(PoisonError::into_inner);
        if let Some(opened) = last.as_ref().filter(|opened| opened.periods == periods) {
            return opened.source.clone();
        }

        let open = Windows::union(self.station.open.iter().chain(&periods).copied());
        let source = Arc::new(self.with_station(Arc::new(Station { open, ..Station::clone(&self.station) })));
        *last = Some(Opened { periods, source: source.clone() });
        source
    }

    /// The same without its movable work, as `clear` gives it. Besides the schedule, only the
    /// `frozen` time and the `unplaced` lots decide what may move, so the result holds until they change.
    pub(crate) fn cleared(
        self: &Arc<Self>,
        frozen: Window,
        unplaced: &[BookingId],
        clear: impl FnOnce() -> Arc<Source>,
    ) -> Arc<Source> {
        let is_current = |cleared: &&Cleared| cleared.frozen == frozen && cleared.unplaced == unplaced;

        let mut last = self.cleared.lock().unwrap_or_else(PoisonError::into_inner);
        if let Some(cleared) = last.as_ref().filter(is_current) {
            return cleared.source.as_ref().unwrap_or(self).clone();
        }

        let source = clear();
        *last = Some(Cleared {
            frozen,
            unplaced: unplaced.to_vec(),
            source: Some(source.clone()).filter(|source| !Arc::ptr_eq(source, self)),
        });
        source
    }

    pub(super) fn has_inputs_of(&self, other: &Source) -> bool {
        let own = |source: &Source| source.own.as_ref().map(|line| Arc::as_ptr(line).cast::<()>());

        Arc::ptr_eq(&self.station, &other.station)
            && own(self) == own(other)
            && (&self.calls, self.from) == (&other.calls, other.from)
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
