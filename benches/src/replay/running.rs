//! A running pool operation whose real time differs from the plan: when it ends, and when its plant says so.

use super::guesses::Warning;
use super::scenario::Scenario;
use super::work::{FreeOverrun, Work};
use crate::args::Reports;
use millpool_alliance::line::{Occupation, Station};
use millpool_alliance::window::{STAYS_S, ceil_tick};
use millpool_alliance::{MachineId, State, Window};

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
    warning: Warning,
}

impl Running {
    pub(super) fn start(
        station: &Station,
        planned: &Occupation,
        at: i64,
        work_s: i64,
        setup_s: i64,
        scenario: &Scenario,
    ) -> Running {
        let free_overrun_s = scenario.free_overrun_s;
        let overrun = FreeOverrun { planned_end: planned.end, limit_s: free_overrun_s };
        let mut running = Running {
            machine: station.id().clone(),
            start: at,
            work: Work::start(at, work_s, &station.open, overrun),
            work_s,
            setup_s,
            has_second_setup: false,
            tolerated_end: planned.end + free_overrun_s.max(STAYS_S),
            warning: match scenario.reports {
                Reports::Guesses => Warning::first(work_s, planned.changeover_s + planned.work_s),
                Reports::StartFinish => Warning::default(),
            },
        };
        running.update_setup(station, at);
        running
    }

    /// Adjusts to any change of the machine's open time.
    pub(super) fn reconcile(&mut self, state: &State) {
        let Some(station) = state.stations().get(&self.machine) else { return };
        let now = state.now();
        if self.work.reconcile(now, station.down.is_none().then_some(&station.open)) {
            self.update_setup(station, now);
        }
    }

    /// Its machine time, seconds.
    pub(super) fn measured_s(&self) -> i64 {
        self.work_s + if self.has_second_setup { self.setup_s } else { 0 }
    }

    /// The time of its next warning, or else of its finish; None while the machine is down.
    pub(super) fn reports_at(&self) -> Option<i64> {
        self.warning.at_left_s().map_or(self.work.end(), |left_s| self.work.reaches(left_s).map(ceil_tick))
    }

    /// The expected end, if the report that is due is a warning.
    pub(super) fn take_warning(&mut self, station: &Station, at: i64) -> Option<i64> {
        Some(station.open.go_on(at, self.warning.take()?))
    }

    /// Own work that interrupts the lot costs a second setup. Until it starts, a change of open time can avoid that.
    fn update_setup(&mut self, station: &Station, now: i64) {
        if self.has_second_setup {
            if station.spans_teardown(Window::new(self.start, now)) {
                return;
            }
            self.work.add(now, -self.setup_s);
        }
        self.has_second_setup = self.work.end().is_some_and(|end| {
            end > self.tolerated_end && station.spans_teardown(Window::new(self.start, end))
        });
        if self.has_second_setup {
            self.work.add(now, self.setup_s);
        }
    }
}
