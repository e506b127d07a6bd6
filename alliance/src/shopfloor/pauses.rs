//! Pausing and resuming pool work. Since format 21.
//!
//! A pause is reported, or follows from a reported start of other work on the machine. The operation
//! stays started, with its count, its machine and its price. `rests` plans what is left of it.

use super::expected_end::time_until;
use super::worked::Cutoff;
use crate::base::features::Feature;
use crate::base::id::{BookingId, MachineId};
use crate::base::refusal::{Reason, Refusal};
use crate::base::window::{STAYS_S, Window, ceil_tick, floor_tick};
use crate::orders::booking::{Booking, Place, Progress};
use crate::orders::order::AHEAD_MAX_S;
use crate::orders::pause::Pause;
use crate::schedule::line::{Occupation, Phase, Station, Use};
use crate::schedule::rescheduling::Cause;
use crate::state::State;
use millpool_messages::msg;

/// What a plant says when it pauses an operation.
#[derive(Clone, Copy)]
pub(super) struct PauseReport {
    pub(super) at: i64,
    /// 0 keeps the last count.
    pub(super) pieces_good: u32,
    pub(super) expected_until: i64,
}

impl State {
    /// Whether an operation is paused.
    pub(crate) fn is_paused(&self, id: &BookingId, operation: u32) -> bool {
        let step = self.bookings().get(id).and_then(|lot| lot.steps.get(operation as usize));
        step.is_some_and(|step| step.pause().is_some())
    }

    /// Whether a start at a time would resume an operation. One that other work overtook before format 21 has no pause on record.
    pub(super) fn can_resume(&self, id: &BookingId, operation: u32, at: i64) -> bool {
        let started = self.bookings().get(id).filter(|lot| lot.in_work().any(|(_, k)| k == operation));
        let Some(lot) = started else { return false };
        let paused_at = lot.steps[operation as usize].pause().map_or(0, |pause| pause.since);

        !is_outdated(lot, at, paused_at)
            && self.last_in_hand(id, operation).is_none()
            && self.has(Feature::JobPauses)
    }

    /// Applies a reported pause. For an operation that is paused already, it corrects the count and the times.
    pub(super) fn record_pause(
        &mut self,
        id: &BookingId,
        operation: u32,
        report: PauseReport,
        cause: &Cause,
    ) -> Result<(), Refusal> {
        let (lot, place) = self.in_work(&cause.machine, id, operation)?;
        let run_started_at = lot.steps[operation as usize].run_started_at().unwrap_or(0);
        if is_outdated(&lot, report.at, run_started_at) {
            return Ok(());
        }

        let at = self.plausible(report.at, run_started_at);
        if self.is_paused(id, operation) {
            self.backdate_pause(id, operation, at);
        } else {
            self.take_off(id, operation, at, self.planned_rest_s(id, operation, at));
        }

        let mut lot = Booking::clone(self.booking(id)?);
        let k = operation as usize;
        if let Progress::Running { pieces_good, .. } = &mut lot.steps[k].progress
            && report.pieces_good > 0
        {
            *pieces_good = report.pieces_good;
        }

        let pace = self.step_pace(self.station(&place.machine)?, &lot, k, self.worked_so_far_s(&lot, k));
        let by_count_s = pace.left_s(report.pieces_good.into(), None);
        if let Some(pause) = lot.steps[k].pause_mut() {
            // Whoever pauses a job says that it is not finished.
            let by_plan_s = if pause.left_s > 0 { pause.left_s } else { pace.overdue_left_s(0) };
            pause.left_s = by_count_s.unwrap_or(by_plan_s);
            pause.expected_until = report.expected_until.clamp(0, self.now + AHEAD_MAX_S);
        }

        self.put_booking(lot);
        self.changes.machines.insert(place.machine);
        Ok(())
    }

    /// Lets an operation's pause begin at a time, if that is earlier.
    fn backdate_pause(&mut self, id: &BookingId, operation: u32, at: i64) -> Option<()> {
        let mut lot = Booking::clone(self.bookings().get(id)?);
        let step = &mut lot.steps[operation as usize];
        let machine = step.place.as_ref()?.machine.clone();
        let pause = step.pause_mut().filter(|pause| at < pause.since)?;

        let lent = self.open_account(&machine).lent.clone();
        pause.left_s += Window::new(at, pause.since).parts_in(&lent).map(|it| it.length()).sum::<i64>();
        pause.since = at;

        self.put_booking(lot);
        self.put_down(&machine, (*id, operation), at);
        Some(())
    }

    /// Takes back an operation's last pause, or the resumption that has ended it.
    pub(crate) fn withdraw_pause_or_resumption(
        &mut self,
        id: &BookingId,
        operation: u32,
        cause: &Cause,
    ) -> Result<(), Refusal> {
        let mut pauses = self.booking(id)?.steps[operation as usize].pauses.clone();
        let Some(last) = pauses.pop() else { return Ok(()) };

        if let Some(resumed_at) = last.resumed_at {
            self.take_off(id, operation, resumed_at, last.left_s);
            pauses.push(Pause { resumed_at: None, setup_s: 0, ..last });
        } else {
            self.resume(id, operation, last.since, cause)?;
        }

        let mut lot = Booking::clone(self.booking(id)?);
        lot.steps[operation as usize].pauses = pauses;
        self.put_booking(lot);
        Ok(())
    }

    /// Pauses the pool work that ran on a machine when other work started there.
    pub(crate) fn pause_running_work(&mut self, machine: &MachineId, at: i64) {
        let Some(station) = self.stations().get(machine) else { return };
        let running = station.line.iter().filter(|work| work.phase == Phase::Running && work.start <= at);
        let operations: Vec<_> = running.filter_map(Occupation::operation).collect();

        for (id, operation) in operations {
            if !self.is_slot(&id) && self.has(Feature::JobPauses) {
                self.pause_for_other_work(&id, operation, at);
            }
        }

        let here = self.paused_work().filter(|(on, ..)| on == machine);
        for (id, operation) in Vec::from_iter(here.map(|(_, id, operation)| (*id, *operation))) {
            self.note_overtaken(&id, operation);
        }
    }

    fn note_overtaken(&mut self, id: &BookingId, operation: u32) -> Option<()> {
        let mut lot = Booking::clone(self.bookings().get(id)?);
        let pause = lot.steps[operation as usize].pause_mut().filter(|pause| !pause.is_overtaken)?;

        pause.is_overtaken = true;
        self.put_booking(lot);
        Some(())
    }

    /// Pauses work whose start was reported late, if other work has started on its machine since.
    pub(crate) fn pause_if_overtaken(&mut self, id: &BookingId, operation: u32) -> Option<()> {
        let lot = self.bookings().get(id).filter(|lot| !lot.order.is_slot())?;
        let step = lot.steps.get(operation as usize).filter(|step| step.pause().is_none())?;
        let (Progress::Running { .. }, Some(place)) = (&step.progress, &step.place) else { return None };
        let station = self.stations().get(&place.machine)?;

        let others = station.line.iter().filter(|work| work.phase.has_begun() && !work.is_of(id, operation));
        let pool_starts = others.map(|work| work.start).filter(|start| *start > place.start);
        let own_start = self.ask_own_step_running(station.id()).map(|(.., start)| start);
        let next_start = pool_starts.chain(own_start.filter(|at| Some(*at) > step.run_started_at())).min()?;

        self.has(Feature::JobPauses).then(|| self.pause_for_other_work(id, operation, next_start))
    }

    fn pause_for_other_work(&mut self, id: &BookingId, operation: u32, at: i64) {
        let left_s = self.planned_rest_s(id, operation, at);
        let may_be_finished = left_s <= STAYS_S
            || self.ask_has_held_report(*id, operation)
            || self.is_end_only_a_guess(id, operation, at);

        self.take_off(id, operation, at, if may_be_finished { 0 } else { left_s });
        self.note_overtaken(id, operation);
    }

    /// The work from a time until an operation's expected end.
    fn planned_rest_s(&self, id: &BookingId, operation: u32, at: i64) -> i64 {
        let place = self.bookings().get(id).and_then(|lot| lot.steps[operation as usize].place.as_ref());
        let station = place.and_then(|place| self.stations().get(&place.machine));

        place.zip(station).map_or(0, |(place, station)| time_until(station, floor_tick(at), place.end))
    }

    /// Whether an operation has had its planned time, and its plant has not said that it takes longer.
    fn is_end_only_a_guess(&self, id: &BookingId, operation: u32, at: i64) -> bool {
        let (Some(lot), k) = (self.bookings().get(id), operation as usize) else { return false };
        let step = &lot.steps[k];
        let has_news = step.pieces_so_far() > 0 || self.named_end(*id, operation) > at;

        !has_news
            && self.worked_s(lot, k, Cutoff::count(at)) >= self.stated_s(lot, k, lot.pieces_for(operation))
    }

    /// Begins a pause. The machine's time so far is spent, and it stays set up.
    fn take_off(&mut self, id: &BookingId, operation: u32, at: i64, left_s: i64) -> Option<()> {
        let mut lot = Booking::clone(self.bookings().get(id)?);
        let step = &mut lot.steps[operation as usize];
        let since = at.max(step.run_started_at()?);
        step.begin_pause(Pause { since, left_s, ..Pause::default() });

        let place = step.place.as_mut()?;
        place.end = place.end.min(floor_tick(since)).max(place.start);
        let Place { machine, end, .. } = place.clone();
        self.put_booking(lot);

        self.edit_occupation(&machine, id, operation, |spent| {
            spent.end = spent.end.min(end).max(spent.start);
            spent.phase = Phase::Done;
            spent.purpose = Use::Tooling;
        });
        self.note_named_end(*id, operation, 0);
        self.put_down(&machine, (*id, operation), since);
        Some(())
    }

    /// Puts a paused operation back on its machine.
    pub(super) fn resume(
        &mut self,
        id: &BookingId,
        operation: u32,
        at: i64,
        cause: &Cause,
    ) -> Result<(), Refusal> {
        let (_, place) = self.in_work(&cause.machine, id, operation)?;
        let machine = &place.machine;
        if *machine != cause.machine {
            let accepted =
                msg!("accepted-paused-machine", "{machine}, on which the operation was paused", machine);
            return Err(Refusal::of_field(Reason::WrongStatus, "machine_id", &cause.machine, accepted));
        }
        if !self.is_paused(id, operation) {
            self.take_off(id, operation, place.end.min(self.now), 0);
        }

        let k = operation as usize;
        let paused = self.booking(id)?.steps[k].pause().copied().unwrap_or_default();
        let at = self.plausible(at, paused.since);
        self.lift_rest(machine, id, operation);
        self.pause_running_work(machine, at);

        let mut lot = Booking::clone(self.booking(id)?);
        let station = self.station(machine)?;
        let setup_s = self.second_setup_s(station, &lot, k, at).min(at - paused.since);
        let work = self.resumed_work(station, &lot, k, floor_tick(at), setup_s);
        if let Some(pause) = lot.steps[k].pause_mut() {
            *pause = Pause { resumed_at: Some(at), setup_s, ..paused };
        }
        lot.steps[k].place = Some(Place { start: work.start, end: work.end, ..place.clone() });
        self.put_booking(lot);

        self.hand_over(machine, id, operation, at);
        self.on_operation_starting(machine, at);
        self.occupy(machine, work);
        self.put_in_hand(machine, (*id, operation), at);
        self.resolve_conflicts([machine.clone()].into(), [*id].into(), cause);
        Ok(())
    }

    fn resumed_work(
        &self,
        station: &Station,
        lot: &Booking,
        k: usize,
        start: i64,
        setup_s: i64,
    ) -> Occupation {
        let step = &lot.steps[k];
        let left_s = match step.pause().map_or(0, |pause| pause.left_s) {
            0 => {
                let pace = self.step_pace(station, lot, k, self.worked_so_far_s(lot, k));
                pace.overdue_left_s(step.pieces_so_far().into())
            }
            left_s => left_s,
        };

        Occupation { phase: Phase::Running, ..self.rest_at(station, lot, k, start, left_s + setup_s) }
    }

    /// The changeover and the setup that an operation repeats if it resumes at a time.
    pub(super) fn second_setup_s(&self, station: &Station, lot: &Booking, k: usize, at: i64) -> i64 {
        let wanted = &lot.order.route[k];
        let is_before = |work: &&Occupation| work.start <= at && !work.is_of(&lot.id, k as u32);
        let mounted = station.line.iter().rfind(is_before).map(|work| work.family).or(station.family);
        let family = station.machine.family_for(&wanted.setup_family);

        station.machine.changeover_s(mounted.as_deref(), family)
            + wanted.setup_s.min(self.worked_so_far_s(lot, k))
    }

    /// Changes the rest of a paused operation whose agreed times have changed by so much.
    pub(crate) fn prolong_paused_work(&mut self, id: &BookingId, operation: u32, added_s: i64) -> Option<()> {
        let mut lot = Booking::clone(self.bookings().get(id)?);
        let pause = lot.steps[operation as usize].pause_mut()?;

        pause.left_s = ceil_tick((pause.left_s + added_s).max(0));
        self.put_booking(lot);
        Some(())
    }
}

/// Whether a report dates from before a later one that has been applied. An agent that was offline sends such reports.
fn is_outdated(lot: &Booking, at: i64, last_change: i64) -> bool {
    (lot.created_at..last_change).contains(&at)
}
