//! The hours that own steps have had on each machine, for utilisation. Since format 21.
//!
//! Reports and imports can still change the last two days, so those are read from the plan. Older time is stored in the
//! machine's tallies, before the plan forgets it.

use super::book::Book;
use super::plan::{Plan, Stage, Task};
use super::rules::PAST_S;
use crate::base::features::Feature;
use crate::base::id::MachineId;
use crate::base::window::{Window, Windows, floor_tick};
use crate::schedule::line::Station;
use crate::shopfloor::totals::DAY_S;
use crate::shopfloor::usage::{LATE_MAX_S, OwnTime};
use crate::state::State;

impl State {
    /// Stores each machine's own time about once a day.
    pub(crate) fn count_settled_own_time(&mut self) {
        let until = self.now - LATE_MAX_S;
        let machines = self.own.books.values().flat_map(|book| &book.machines).map(|machine| &machine.id);
        let due: Vec<MachineId> =
            machines.filter(|id| self.own_time_counted_until(id) + DAY_S <= until).cloned().collect();

        for machine in due {
            self.count_own_time(&machine, until);
        }
    }

    /// Stores the time of the runs that a new plan of their member no longer has.
    pub(super) fn count_interrupted_runs(&mut self, book: &Book, plan: &Plan) {
        let is_kept = |machine: &MachineId, run: &Task| {
            let place = (book.machine_index(machine), run.start);
            plan.tasks.iter().any(|task| has_started(task) && (task.machine, task.start) == place)
        };

        for id in book.machines.iter().map(|machine| &machine.id) {
            let Some(station) = self.stations().get(id) else { continue };
            let running = self.own_tasks_on(station).find(|task| task.stage == Stage::Running);

            if running.is_some_and(|run| !is_kept(id, run)) {
                self.count_own_time(id, self.now);
            }
        }
    }

    /// Stores a machine's own time up to a time.
    pub(super) fn count_own_time(&mut self, machine: &MachineId, until: i64) {
        if let Some(time) = self.uncounted_own_time(machine, until)
            && self.has(Feature::WorkedTime)
        {
            self.add_own_time(machine, &time);
        }
    }

    /// A machine's own time since it was last stored; None if it has had no working time. O(steps).
    pub(crate) fn uncounted_own_time(&self, machine: &MachineId, until: i64) -> Option<OwnTime> {
        let station = self.stations().get(machine)?;
        let from = self.own_time_counted_until(machine).max(floor_tick(self.now - PAST_S));
        let period = Window::new(from, floor_tick(until));

        let working = Windows::union(self.own_shifts(station)?.between(period.start, period.end));
        if working.is_empty() {
            return None;
        }

        let started = self.own_tasks_on(station).filter(|task| has_started(task));
        let idle = working.without(started.filter_map(Task::window));
        let for_pool = self.pool_time(machine, None);
        let worked = working.without(idle.iter().copied()).without(for_pool.iter().copied());
        Some(OwnTime { period, worked, working })
    }

    /// A machine's working time, with the last week; None if its plant plans no own work.
    pub(crate) fn own_shifts(&self, station: &Station) -> Option<&Windows> {
        let member = self.owner_of_station(station)?;
        let machine = self.own.books.get(member)?.machine_index(station.id())?;

        Some(&self.own.plans.get(member)?.working.get(machine as usize)?.windows)
    }

    /// The steps that are, or were, on a machine.
    pub(super) fn own_tasks_on(&self, station: &Station) -> impl Iterator<Item = &Task> {
        let member = self.owner_of_station(station);
        let machine = member.and_then(|member| self.own.books.get(member)?.machine_index(station.id()));
        let plan = member.and_then(|member| self.own.plans.get(member)).filter(|_| machine.is_some());

        plan.into_iter().flat_map(|plan| &plan.tasks).filter(move |task| task.machine == machine)
    }

    /// The times of the own steps that were reported on a machine. The finish of a running one may have been forgotten, so it
    /// has no more than its stated time.
    pub(crate) fn reported_own_work(&self, station: &Station) -> Vec<Window> {
        let Some(shifts) = self.own_shifts(station) else { return Vec::new() };
        let reported = self.own_tasks_on(station).filter(|task| task.is_reported && !task.is_assumed);

        let time_of = |task: &Task| match task.stage {
            Stage::Running => {
                Some(Window::new(task.start, shifts.go_on(task.start, task.work_s()).min(self.now)))
            }
            Stage::Done => task.window(),
            Stage::Waiting | Stage::Bought => None,
        };
        reported.filter_map(time_of).collect()
    }
}

fn has_started(task: &Task) -> bool {
    matches!(task.stage, Stage::Running | Stage::Done)
}
