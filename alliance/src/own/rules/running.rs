//! An own step that is set up is finished. When it takes longer, the pool work behind it waits, as
//! it does behind a pool operation.
//!
//! It still pauses for an hourly slot, for pool work that its machinist has started, and where its
//! planner has accepted a preview with that pause.

use super::reconcile::Impact;
use crate::base::id::MemberId;
use crate::base::stored_text;
use crate::base::window::{Window, Windows, floor_tick};
use crate::command::Command;
use crate::orders::booking::DisturbanceKind;
use crate::orders::disturbance::DisturbanceCause;
use crate::own::book::Book;
use crate::own::hours::Hours;
use crate::own::plan::{Plan, Stage, Task};
use crate::own::timing::Trigger;
use crate::schedule::line::{Occupation, Phase, Station};
use crate::schedule::rescheduling::Cause;
use crate::state::State;
use std::collections::BTreeSet;
use std::sync::Arc;

/// The time for which a running own step still needs its machine.
struct Rest {
    /// Its machine before this entry.
    station: Arc<Station>,
    /// Its end before this entry; 0 if it has only just started.
    planned_end: i64,
    window: Window,
}

impl Rest {
    /// Whether the step was planned to pause for some work before this entry.
    fn pauses_for(&self, work: &Occupation) -> bool {
        let is_same = |old: &Occupation| old.purpose == work.purpose && old.start == work.start;
        work.start < self.planned_end && self.station.line.iter().any(is_same)
    }
}

impl State {
    /// Delays or displaces the pool work that a member's running steps now reach.
    pub(super) fn let_running_steps_finish(&mut self, member: &MemberId, impact: Impact, command: &Command) {
        for rest in self.rests(member, impact) {
            self.clear(&rest, command);
        }
    }

    /// When the step ends that is reported to run on a machine with paused pool work.
    pub(crate) fn own_step_ends(&self, station: &Station) -> Option<i64> {
        self.own_step_running(station.id())?;
        let rests = self.rests(self.owner_of_station(station)?, Impact::WorkingTime);

        rests.iter().find(|rest| rest.station.id() == station.id()).map(|rest| rest.window.end)
    }

    /// The rests of a member's running steps, on the machines that have planned or paused pool work.
    fn rests(&self, member: &MemberId, impact: Impact) -> Vec<Rest> {
        let Some((book, plan)) = self.own.books.get(member).zip(self.own.plans.get(member)) else {
            return Vec::new();
        };
        if !plan.tasks.iter().any(|task| self.contested_station(book, task).is_some()) {
            return Vec::new();
        }

        let mut plan = Plan::clone(plan);
        self.assume_own_progress(book, &mut plan);
        if impact >= Impact::WorkingTime || !self.overdue_repairs(book).is_empty() {
            self.roll_working_time(book, &mut plan);
        }

        let timing = self.own_timing(book, &plan);
        let old_tasks = self.own.plans.was(member).into_iter().flat_map(|old| &old.tasks);
        let were_running: Vec<&Task> = old_tasks.filter(|old| old.stage == Stage::Running).collect();

        let mut rests = Vec::new();
        for (t, task) in plan.tasks.iter().enumerate() {
            let Some((station, m)) = self.contested_station(book, task).zip(task.machine) else { continue };
            let mut rest = self.rest_as_planned(&were_running, station, task);

            let hours = Hours::new(&plan.working[m as usize].windows, self.firm_pool_time(station, &rest));
            let continued = timing.continued(&plan, t, &hours, Trigger::Events);

            // A step with no work left may only lack its report, and one that waits for pieces can pause.
            let is_starved = timing.inflow(&plan, t, &hours).is_some_and(|it| it.missing_s > 0);
            if continued.left_s > 0 && !is_starved {
                rest.window.end = continued.end;
                rests.push(rest);
            }
        }
        rests
    }

    /// The machine of a step that is known to be running, if it has planned pool work. An offline
    /// plant works from its last dispatch list, and an overdue repair is no news, so nothing moves there.
    fn contested_station(&self, book: &Book, task: &Task) -> Option<&Arc<Station>> {
        let machine = task.machine.filter(|_| task.stage == Stage::Running && !task.is_assumed)?;
        let station = self.stations().get(&book.machines[machine as usize].id)?;
        let is_online = self.silences().get(&station.machine.plant).is_none();
        let is_overdue = self.own_outage(station).map(|it| it.end) > station.down.as_ref().map(|it| it.until);

        let has_pool_work = station.line.iter().any(|work| work.phase == Phase::Planned)
            || self.paused_work().any(|(machine, ..)| machine == station.id());

        (is_online && !is_overdue && has_pool_work).then_some(station)
    }

    /// What was known of a running step before this entry. Its window is still empty.
    fn rest_as_planned(&self, were_running: &[&Task], station: &Arc<Station>, task: &Task) -> Rest {
        let old = were_running.iter().find(|old| (old.machine, old.start) == (task.machine, task.start));
        let now = floor_tick(self.now);

        Rest {
            station: self.stations().was(station.id()).unwrap_or(station).clone(),
            planned_end: old.map_or(0, |old| old.end),
            window: Window::new(now, now),
        }
    }

    fn waits_for(&self, work: &Occupation, rest: &Rest) -> bool {
        let is_slot = work.operation().is_some_and(|(id, _)| self.is_slot(&id));
        work.phase == Phase::Planned && !is_slot && !rest.pauses_for(work)
    }

    /// The pool's time on a machine that is past, or does not wait.
    fn firm_pool_time(&self, station: &Station, rest: &Rest) -> Windows {
        let is_firm = |work: &&Occupation| work.phase != Phase::Paused && !self.waits_for(work, rest);
        let firm = station.line.iter().filter(is_firm).map(Occupation::window);
        Windows::union(self.past_pool_time(station.id()).chain(firm))
    }

    /// Moves the pool work that is planned during a rest behind it, or else takes its place.
    fn clear(&mut self, rest: &Rest, command: &Command) {
        let machine = rest.station.id();
        let line = self.stations().get(machine).into_iter().flat_map(|station| &station.line);
        let is_in_the_way =
            |work: &&Occupation| work.window().overlaps(&rest.window) && self.waits_for(work, rest);
        let in_the_way: Vec<Occupation> = line.filter(is_in_the_way).copied().collect();
        if in_the_way.is_empty() {
            return;
        }

        let before = self.clone();
        let cause = cause_of(rest, command, &before);

        // The last one moves first, which keeps their sequence.
        let mut lots = BTreeSet::new();
        for (id, operation) in in_the_way.iter().rev().filter_map(Occupation::operation) {
            if self.right_shift(&id, operation, rest.window.end, &cause).is_none() {
                self.displace(&id, operation, &cause);
            }
            lots.insert(id);
        }

        self.edit_station(machine, |station| station.remove_tooling_during(rest.window));
        self.resolve_conflicts([machine.clone()].into(), lots, &cause);
    }
}

/// What has prolonged a step, which decides who pays for the delay.
fn cause_of<'a>(rest: &Rest, command: &Command, state: &'a State) -> Cause<'a> {
    let machine = rest.station.id();
    let down = state.stations().get(machine).and_then(|station| station.down.as_ref());
    let cause = |kind, reason| Cause { kind, machine: machine.clone(), reason, before: state };

    match down {
        Some(down) => {
            cause(DisturbanceKind::Breakdown, stored_text::restored(&down.reason, down.typed_reason.as_ref()))
        }
        None if rest.station.down.is_some() => {
            cause(DisturbanceKind::Breakdown, DisturbanceCause::MachineBack.message())
        }
        None if matches!(command, Command::PutHolidays(_)) => {
            cause(DisturbanceKind::OfferWithdrawn, DisturbanceCause::AllianceHolidays.message())
        }
        None => cause(DisturbanceKind::Overrun, DisturbanceCause::Overrun.message()),
    }
}
