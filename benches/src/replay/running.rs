//! A running pool operation whose real time differs from the plan: when it ends, and when its plant says so.
//!
//! An overrun is first reported halfway through, or at the planned end if that is sooner. Later changes are reported at once.

use super::work::{FreeOverrun, Work};
use millpool_alliance::line::{Occupation, Phase, Station};
use millpool_alliance::window::STAYS_S;
use millpool_alliance::{MachineId, State, TICK_S, Window};

#[derive(Clone)]
pub(super) struct Running {
    machine: MachineId,
    start: i64,
    work: Work,
    /// Its machine time without a second setup, seconds.
    work_s: i64,
    setup_s: i64,
    has_second_setup: bool,
    /// Own work waits for an operation that ends by this time.
    tolerated_end: i64,
    warns_at: Option<i64>,
    warned_at: Option<i64>,
}

impl Running {
    pub(super) fn start(
        station: &Station,
        planned: &Occupation,
        at: i64,
        work_s: i64,
        setup_s: i64,
        free_overrun_s: i64,
    ) -> Running {
        let overrun = FreeOverrun { planned_end: planned.end, limit_s: free_overrun_s };
        let mut running = Running {
            machine: station.id().clone(),
            start: at,
            work: Work::start(at, work_s, &station.open, overrun),
            work_s,
            setup_s,
            has_second_setup: false,
            tolerated_end: planned.end + free_overrun_s.max(STAYS_S),
            warns_at: None,
            warned_at: None,
        };
        running.update_setup(station, at);
        running.warns_at = running.next_warning(at, planned.end);
        running
    }

    /// Follows any change of the machine's open time.
    pub(super) fn follow(&mut self, state: &State) {
        let Some(station) = state.stations().get(&self.machine) else { return };
        let now = state.now();
        if self.work.follow(now, station.down.is_none().then_some(&station.open)) {
            self.update_setup(station, now);
            let planned = station.line.iter().find(|o| o.phase == Phase::Running);
            self.warns_at = planned.and_then(|o| self.next_warning(now, o.end));
        }
    }

    /// Its machine time, seconds.
    pub(super) fn measured_s(&self) -> i64 {
        self.work_s + if self.has_second_setup { self.setup_s } else { 0 }
    }

    /// The time of its next warning, or else of its finish; None while the machine is down.
    pub(super) fn reports_at(&self) -> Option<i64> {
        self.warns_at.or(self.work.end())
    }

    /// The expected end, if the report that is due is a warning.
    pub(super) fn take_warning(&mut self, at: i64) -> Option<i64> {
        self.warns_at.take()?;
        self.warned_at = Some(at);
        self.work.end().filter(|end| *end > at)
    }

    /// Own work that interrupts the lot costs a second setup. Until it starts, a change of open time can avoid that.
    fn update_setup(&mut self, station: &Station, now: i64) {
        if self.has_second_setup {
            if station.spans_own_work(Window::new(self.start, now)) {
                return;
            }
            self.work.add(now, -self.setup_s);
        }
        self.has_second_setup = self.work.end().is_some_and(|end| {
            end > self.tolerated_end && station.spans_own_work(Window::new(self.start, end))
        });
        if self.has_second_setup {
            self.work.add(now, self.setup_s);
        }
    }

    fn next_warning(&self, now: i64, planned_end: i64) -> Option<i64> {
        let (end, half_s) = (self.work.end()?, self.measured_s() - self.measured_s() / 2);
        let at = match self.warned_at {
            // A warning can change the overtime, and so cause another. The tick between them keeps the clock moving.
            Some(last) if end != planned_end => now.max(last + TICK_S),
            _ if end <= planned_end => return None,
            _ if self.work.left_s(now) <= half_s => now,
            _ => self.work.reaches(half_s)?.min(planned_end),
        };
        (at < end).then_some(at)
    }
}
