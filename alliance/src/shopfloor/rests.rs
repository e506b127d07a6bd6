//! The rest of paused work keeps its turn: it follows whatever runs on its machine, and planned work waits for it.
//! Since format 21.

use crate::base::id::{BookingId, MachineId};
use crate::base::stored_text;
use crate::base::window::{TICK_S, Window, ceil_tick, floor_tick};
use crate::command::Command;
use crate::orders::booking::{Booking, DisturbanceKind, Place};
use crate::orders::disturbance::DisturbanceCause;
use crate::orders::pause::Pause;
use crate::schedule::line::{Occupation, Phase, Station};
use crate::schedule::rescheduling::Cause;
use crate::state::State;
use std::collections::BTreeSet;

/// A resumption may be at least this late before the plan follows, seconds.
const GRACE_S: i64 = 1800;
/// After this long, a pause tends to last, and the plan follows less often; seconds.
const LONG_PAUSE_S: i64 = 2 * 86_400;

impl State {
    /// Plans the rests on the machines that a command has concerned.
    pub(crate) fn plan_rests(&mut self, command: &Command) {
        let is_concerned = |machine: &MachineId, id: &BookingId| {
            matches!(command, Command::Tick)
                || self.changes.machines.contains(machine)
                || self.changes.bookings.contains_key(id)
        };
        let paused = self.paused_work().filter(|(machine, id, _)| is_concerned(machine, id));
        let machines: BTreeSet<MachineId> = paused.map(|(machine, ..)| machine.clone()).collect();

        // A setting, such as a new offer, delays nobody. The next tick follows it.
        let may_delay = matches!(
            command,
            Command::Tick | Command::Fulfil(_) | Command::Report { .. } | Command::ReportManually { .. }
        );

        for machine in machines {
            let before = self.clone();
            let Some(station) = before.stations().get(&machine) else { continue };
            self.plan_rests_on(&cause_on(station, &before), may_delay);
        }
    }

    /// When the next resumption is overdue.
    pub(crate) fn next_resumption(&self) -> Option<i64> {
        let due = self.paused_work().filter_map(|(machine, id, operation)| {
            let station = self.stations().get(machine).filter(|station| self.is_online(station))?;
            let pause = self.bookings().get(id)?.steps[*operation as usize].pause()?;
            Some(overdue_at(pause, station.line[station.find(id, *operation)?].start))
        });
        due.min()
    }

    fn is_online(&self, station: &Station) -> bool {
        self.silences().get(&station.machine.plant).is_none()
    }

    /// Plans the rests on the machine of a cause.
    pub(crate) fn plan_rests_on(&mut self, cause: &Cause, may_delay: bool) -> Option<()> {
        let machine = &cause.machine;
        self.paused_work().find(|(on, ..)| on == machine)?;

        let before = self.clone();
        let station = before.stations().get(machine)?;
        let here = before.paused_work().filter(|(on, ..)| on == machine);
        let mut paused: Vec<_> =
            here.filter_map(|(_, id, k)| Some((before.bookings().get(id)?, *k))).collect();
        paused.sort_by_key(|(lot, _)| lot.promise.by);

        let running = station.line.iter().filter(|work| work.phase == Phase::Running);
        let mut free =
            running.map(|work| work.end).chain(before.ask_own_step_ends(station)).max().unwrap_or(0);
        let mut moved = BTreeSet::new();

        for (lot, operation) in paused {
            let old = station.find(&lot.id, operation).map(|at| station.line[at]);
            let new = before.next_rest(station, lot, operation as usize, old.as_ref(), free);
            let is_later = new.zip(old).is_some_and(|(new, old)| new.end > old.end);
            let new = if is_later && !may_delay { old } else { new };
            free = new.map_or(free, |rest| rest.end);

            if new != old {
                self.put_rest(machine, &lot.id, operation, new);
                moved.insert(lot.id);
            }
        }

        (!moved.is_empty()).then(|| self.resolve_conflicts([machine.clone()].into(), moved, cause))
    }

    /// The place of a rest on a machine that is `free` from then on; None if no work is left.
    fn next_rest(
        &self,
        station: &Station,
        lot: &Booking,
        k: usize,
        old: Option<&Occupation>,
        free: i64,
    ) -> Option<Occupation> {
        let pause = lot.steps[k].pause().filter(|pause| pause.left_s > 0)?;
        let old_start = old.map(|old| old.start);

        // It may have resumed without a report.
        let is_waited_for = |start: &i64| self.now < overdue_at(pause, *start) || !self.is_online(station);
        let clock = old_start.filter(is_waited_for).map_or(self.now, |start| start.min(self.now));
        let mut from = ceil_tick(clock.max(free).max(pause.expected_until));

        // It passes no planned work on its way forward.
        let is_ahead = |work: &&Occupation| {
            work.phase == Phase::Planned && from <= work.start && Some(work.start) < old_start
        };
        from = station.line.iter().filter(is_ahead).map(|work| work.end).fold(from, i64::max);

        loop {
            let work_s = pause.left_s + self.second_setup_s(station, lot, k, from);
            let start = first_fit(station, from, work_s, lot.order.route[k].splittable);
            let rest = self.rest_at(station, lot, k, start, work_s);

            match self.slot_during(station, rest.window()) {
                Some(slot) => from = slot.end,
                None => return Some(rest),
            }
        }
    }

    fn slot_during<'a>(&self, station: &'a Station, period: Window) -> Option<&'a Occupation> {
        let is_slot = |work: &Occupation| work.operation().is_some_and(|(id, _)| self.is_slot(&id));

        station.line.iter().find(|work| work.window().overlaps(&period) && is_slot(work))
    }

    /// A rest of `work_s`, its setup included, from a start on.
    pub(super) fn rest_at(
        &self,
        station: &Station,
        lot: &Booking,
        k: usize,
        start: i64,
        work_s: i64,
    ) -> Occupation {
        let planned = lot.order.planned(k);
        let whole = Occupation::of((lot.id, k as u32), &planned, lot.order.quantity, &station.machine, start);
        let rest = Occupation { work_s: ceil_tick(work_s), pieces: None, phase: Phase::Paused, ..whole };

        Occupation { end: self.expected_end(station, &rest).max(start + TICK_S), ..rest }
    }

    /// Replaces a rest. Without one, a paused operation's place is its last run.
    fn put_rest(&mut self, machine: &MachineId, id: &BookingId, operation: u32, rest: Option<Occupation>) {
        self.edit_station(machine, |station| {
            station.take(id, operation);
            rest.into_iter().for_each(|rest| station.put(rest));
        });

        let Some(mut lot) = self.bookings().get(id).map(|lot| Booking::clone(lot)) else { return };
        let step = &mut lot.steps[operation as usize];
        let Some((started_at, pause)) = step.run_started_at().zip(step.pause().copied()) else { return };
        let last_run = Window::new(floor_tick(started_at.min(pause.since)), floor_tick(pause.since));
        let Window { start, end } = rest.map_or(last_run, |rest| rest.window());

        step.place = step.place.take().map(|place| Place { start, end, ..place });
        self.put_booking(lot);
    }

    /// Takes a rest off its machine, because its operation resumes or ends.
    pub(crate) fn lift_rest(&mut self, machine: &MachineId, id: &BookingId, operation: u32) -> Option<()> {
        let station = self.stations().get(machine)?.clone();
        station.find(id, operation).filter(|at| station.line[*at].phase == Phase::Paused)?;

        let before = self.clone();
        self.put_rest(machine, id, operation, None);
        self.resolve_conflicts([machine.clone()].into(), BTreeSet::new(), &cause_on(&station, &before));
        Some(())
    }
}

/// When a rest that is planned from `start` and has not resumed moves on.
fn overdue_at(pause: &Pause, start: i64) -> i64 {
    let length_s = start - pause.since.max(pause.expected_until);

    start + GRACE_S.max((length_s - LONG_PAUSE_S) / 8)
}

/// The first start in open time from which work fits. Work that may not pause needs one window, if the machine has such.
fn first_fit(station: &Station, from: i64, work_s: i64, may_pause: bool) -> i64 {
    let mut windows = station.open.between(from, i64::MAX).peekable();
    let first = windows.peek().map_or(from, |window| window.start);

    windows.find(|window| may_pause || window.length() >= work_s).map_or(first, |window| window.start)
}

/// Why a rest has moved, which decides who pays for a delay.
fn cause_on<'a>(station: &Station, before: &'a State) -> Cause<'a> {
    let (kind, reason) = match &station.down {
        Some(down) => {
            (DisturbanceKind::Breakdown, stored_text::restored(&down.reason, down.typed_reason.as_ref()))
        }
        None => (DisturbanceKind::Overrun, DisturbanceCause::JobPaused.message()),
    };

    Cause { kind, machine: station.id().clone(), reason, before }
}
