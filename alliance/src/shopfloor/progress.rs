//! Progress reports from plants. A report is a fact, so the plan adapts to it ([`crate::rescheduling`]).

use crate::base::features::Feature;
use crate::base::id::{BookingId, MachineId, PlantId};
use crate::base::refusal::{Reason, Refusal, text};
use crate::base::stored_text;
use crate::base::window::{TICK_S, ceil_tick, floor_tick};
use crate::command::{Event, Happening, RefusedEvent, Reply};
use crate::orders::booking::{Booking, DisturbanceKind, Place, Progress, Status, Step};
use crate::orders::disturbance::DisturbanceCause;
use crate::orders::price::{self, Reckoned};
use crate::schedule::line::{Down, MachineState, Occupation, Phase, Station, Use};
use crate::schedule::rescheduling::Cause;
use crate::shopfloor::agent::Agent;
use crate::shopfloor::pauses::PauseReport;
use crate::state::State;
use millpool_messages::{Message, msg};
use std::collections::BTreeSet;
use std::sync::Arc;

/// A machine that is down for nobody knows how long is taken to be down this long, seconds.
pub const DOWN_UNKNOWN_S: i64 = 8 * 3600;
/// An operation may end this much after its time before the plan gives way, seconds.
pub const OVERRUN_GRACE_S: i64 = TICK_S;
/// Most events in one entry.
pub const EVENTS_MAX: usize = 256;

/// Longest that an operation is taken to have occupied a machine, seconds.
pub const MEASURED_MAX_S: i64 = crate::orders::order::AHEAD_MAX_S;
/// Most energy that an operation is taken to have used, Wh.
pub const ENERGY_MAX_WH: u64 = 1_000_000_000_000;
/// Longest reason that is kept, characters.
pub const REASON_LENGTH_MAX: usize = 200;

impl State {
    /// Whether a reported reason has the id of a cause that only the rules may give, some of which free the plant of blame.
    fn passes_for_own_cause(&self, reported: &Message) -> bool {
        DisturbanceCause::of_message(reported).is_some() && self.has(Feature::ReportedCauses)
    }

    pub(crate) fn attach_agent(
        &mut self,
        plant: PlantId,
        agent: String,
        outbox: String,
    ) -> Result<Reply, Refusal> {
        self.plant(&plant)?;
        text("agent_id", &agent, 1, 40)?;
        text("outbox_id", &outbox, 1, 64)?;
        let known = self.agents().get(&plant);
        // What another one has last told may have changed since, and this one does not say when.
        let is_other = known.is_some_and(|known| known.outbox != outbox);
        let attached = match known {
            Some(known) => known.with_outbox(agent, outbox),
            None => Agent { plant: plant.clone(), agent, outbox, applied_seq: 0, earlier: Vec::new() },
        };
        let applied_seq = attached.applied_seq;
        if applied_seq == 0 || is_other {
            self.leave_untold(&plant);
        }
        self.drop_forgotten_refusals(&attached);
        self.shopfloor.agents.put(plant, Arc::new(attached));
        Ok(Reply::Applied(applied_seq, Vec::new()))
    }

    /// Stores how far an agent's outbox is applied, and which of its events were refused.
    pub(crate) fn acknowledge_report(&mut self, agent: Agent, refused: Vec<RefusedEvent>) -> Reply {
        let applied_seq = agent.applied_seq;
        self.keep_refusals(&agent, &refused);
        self.shopfloor.agents.put(agent.plant.clone(), Arc::new(agent));

        Reply::Applied(applied_seq, refused)
    }

    /// Without an agent, a machine's state follows from the reports, so that its time is counted.
    pub(crate) fn derive_state(&mut self, machine: &MachineId) -> Result<(), Refusal> {
        let station = self.station(machine)?;
        let state = match station.line.iter().any(|o| o.phase == Phase::Running) {
            _ if station.down.is_some() => MachineState::Blocked,
            true => MachineState::Producing,
            false => MachineState::Idle,
        };
        if state != station.state && self.agents().get(&station.machine.plant).is_none() {
            self.set_machine_state(machine, self.now, state);
        }
        Ok(())
    }

    /// Records that a machine has been in `state` since `at`.
    pub(crate) fn set_machine_state(&mut self, machine: &MachineId, at: i64, state: MachineState) {
        let Some(station) = self.stations().get(machine) else { return };
        let since = self.plausible(at, station.state_since);
        self.count_until(machine, since);
        if let Some(station) = self.station_mut(machine) {
            (station.state, station.state_since) = (state, since);
            self.changes.machines.insert(machine.clone());
        }
    }

    /// Changes the plan for one event. After a refusal, the caller restores the state `before`.
    pub(crate) fn dispatch_event(
        &mut self,
        before: &State,
        plant: &PlantId,
        event: &Event,
    ) -> Result<(), Refusal> {
        let at = event.at;
        let machine = &event.machine;
        let cause = |kind, reason| Cause { kind, machine: machine.clone(), reason, before };
        match &event.what {
            Happening::State(_) | Happening::Gap { .. } => Ok(()),
            Happening::Operated { session, nonce, outcome, taken_back } => {
                self.operated(plant, session, *nonce, outcome, *taken_back)
            }
            Happening::Started { booking, operation } if self.can_resume(booking, *operation, at) => {
                let cause = cause(DisturbanceKind::Overrun, DisturbanceCause::JobPaused.message());
                self.resume(booking, *operation, at, &cause)
            }
            Happening::Started { booking, operation } => {
                let cause = cause(DisturbanceKind::LatePart, DisturbanceCause::LateStart.message());
                self.record_start(booking, *operation, at, &cause)
            }
            Happening::Paused { booking, operation, pieces_good, expected_until } => {
                let cause = cause(DisturbanceKind::Overrun, DisturbanceCause::JobPaused.message());
                let report = PauseReport { at, pieces_good: *pieces_good, expected_until: *expected_until };
                self.record_pause(booking, *operation, report, &cause)
            }
            Happening::Progress { booking, operation, pieces_good, expected_end, left } => {
                let cause = cause(DisturbanceKind::Overrun, DisturbanceCause::Overrun.message());
                // An agent that has not heard of the pause counts other work's pieces.
                if self.is_paused(booking, *operation) && !event.is_from_agent() {
                    let report = PauseReport { at, pieces_good: *pieces_good, expected_until: 0 };
                    self.record_progress_in_pause(booking, *operation, report, &cause)?;
                }
                if self.is_paused(booking, *operation) {
                    return Ok(());
                }

                let station = self.station(machine)?;
                let end_of_rest = left.map_or(0, |left| {
                    let work_s = left.work_s.clamp(0, crate::orders::order::OPERATION_MAX_S);
                    let setup_s = station
                        .find(booking, *operation)
                        .map_or(0, |at| self.repeated_setup_s(&station.line[at]));
                    let from = self.plausible(left.at, 0);
                    self.with_repeated_setups(station, setup_s, from, station.open.go_on(from, work_s))
                });
                let by_count = self.estimate_end(event).and_then(|estimate| estimate.end);
                if *expected_end > 0 {
                    self.note_named_end(*booking, *operation, *expected_end);
                }
                self.record_progress(
                    booking,
                    *operation,
                    *pieces_good,
                    end_of_rest.max(*expected_end),
                    by_count,
                    &cause,
                )
            }
            Happening::Finished {
                booking,
                operation,
                pieces_good,
                pieces_scrapped,
                measured_s,
                energy_wh,
                energy_measured,
                by_hand: _,
            } => {
                let done = Progress::Finished {
                    started_at: at,
                    finished_at: at,
                    pieces_good: *pieces_good,
                    measured_s: (*measured_s).clamp(0, MEASURED_MAX_S),
                    energy_wh: (*energy_wh).min(ENERGY_MAX_WH),
                    energy_measured: *energy_measured,
                };
                let cause = cause(DisturbanceKind::Overrun, DisturbanceCause::LateFinish.message());
                self.record_finish(booking, *operation, *pieces_scrapped, done, at, &cause)
            }
            Happening::Scrapped { booking, operation, pieces_scrapped, reason } => {
                let cause = cause(DisturbanceKind::Scrap, super::scrap::reason(&told(reason)));
                self.record_scrap(booking, *operation, *pieces_scrapped, &cause)
            }
            Happening::Down { reason, typed_reason, expected_until, .. } => {
                let typed = typed_reason.as_ref().filter(|typed| !self.passes_for_own_cause(typed));
                let reason = stored_text::restored(&told(reason), typed);
                self.record_breakdown(*expected_until, &cause(DisturbanceKind::Breakdown, reason));
                Ok(())
            }
            Happening::Up => {
                self.record_recovery(
                    at,
                    &cause(DisturbanceKind::Breakdown, DisturbanceCause::MachineBack.message()),
                );
                Ok(())
            }
        }
    }

    /// When something happened that cannot have happened before `earliest`, nor later than now. A time that
    /// cannot be tells nothing, so it happened when it was heard of: an old date must not show a machine
    /// free that works, nor a late booking in time.
    pub(crate) fn plausible(&self, at: i64, earliest: i64) -> i64 {
        if (earliest..=self.now).contains(&at) { at } else { self.now }
    }

    /// The booking of an operation, as far as the plant of `machine` may know of it. What it may not know of does not
    /// exist, before anything else is looked at: what is refused must tell a competitor nothing.
    pub(crate) fn known_to(
        &self,
        machine: &MachineId,
        id: &BookingId,
        operation: u32,
    ) -> Result<&Arc<Booking>, Refusal> {
        let booking = self.booking(id)?;
        match booking.steps.get(operation as usize) {
            Some(step) if self.may_report(machine, step) => Ok(booking),
            _ => Err(Refusal::unknown_booking(id)),
        }
    }

    /// A booking and the index of an operation that is to be done, or is in hand.
    fn step(&self, machine: &MachineId, id: &BookingId, operation: u32) -> Result<(Booking, usize), Refusal> {
        let booking = self.known_to(machine, id, operation)?;
        if booking.status != Status::Confirmed {
            return Err(Refusal::new(
                Reason::WrongStatus,
                msg!(
                    "report-booking-closed",
                    "operation {operation} of {id} ({status:?}) is not to be done",
                    operation,
                    id,
                    status = booking.status
                ),
            ));
        }
        Ok((Booking::clone(booking), operation as usize))
    }

    /// Whether the plant of `machine` may report on an operation: the plant where it is; and while it has
    /// not begun, also one where it was before, which may be cut off with an older dispatch list and make
    /// it. What has happened is believed.
    fn may_report(&self, machine: &MachineId, step: &Step) -> bool {
        let plant = |id: &MachineId| self.stations().get(id).map(|s| &s.machine.plant);
        let Some(reporter) = plant(machine) else { return false };
        let here = step.place.as_ref().and_then(|p| plant(&p.machine)) == Some(reporter);
        here || (step.is_planned() && step.left.contains(reporter))
    }

    fn record_start(
        &mut self,
        id: &BookingId,
        operation: u32,
        at: i64,
        cause: &Cause,
    ) -> Result<(), Refusal> {
        let booking = self.known_to(&cause.machine, id, operation)?;
        self.are_there_still(&cause.machine, booking, operation, at)?;
        let machines = self.begin(&cause.machine, id, operation, at)?;
        self.resolve_conflicts(machines, [*id].into(), cause);
        Ok(())
    }

    /// Puts an operation in hand. Answers with the machines whose lines change by it.
    fn begin(
        &mut self,
        machine: &MachineId,
        id: &BookingId,
        operation: u32,
        at: i64,
    ) -> Result<BTreeSet<MachineId>, Refusal> {
        let (booking, k) = self.step(machine, id, operation)?;
        if !booking.steps[k].is_planned() {
            return Err(Refusal::new(
                Reason::WrongStatus,
                msg!(
                    "report-already-started",
                    "operation {operation} of {id} has begun before",
                    operation,
                    id
                ),
            ));
        }
        let at = self.plausible(at, booking.created_at);
        self.pause_running_work(machine, at);
        // That may have been another operation of this lot.
        let mut booking = Booking::clone(self.booking(id)?);

        let mut machines = BTreeSet::from([machine.clone()]);
        let occupation = self.occupation_as_begun(&booking, k, machine, at)?;
        if let Some(place) = booking.steps[k].place.take() {
            self.edit_station(&place.machine, |s| match place.machine == *machine {
                true => s.take(id, operation),
                false => s.vacate(id, operation),
            });
            machines.insert(place.machine);
        }
        booking.steps[k].progress = Progress::Running { started_at: at, pieces_good: 0 };
        booking.steps[k].place = Some(crate::schedule::rules::place_of(machine, &occupation));
        self.put_booking(booking);
        self.note_named_end(*id, operation, 0);
        self.hand_over(machine, id, operation, at);
        self.on_operation_starting(machine, at);
        self.occupy(machine, occupation);
        Ok(machines)
    }

    /// The occupation of an operation that begins at `at`: as planned if it begins in time, sooner over if
    /// it begins much sooner, else as long as it takes. What cuts by then has had its setup, which nobody saw.
    fn occupation_as_begun(
        &self,
        booking: &Booking,
        k: usize,
        machine: &MachineId,
        at: i64,
    ) -> Result<Occupation, Refusal> {
        let station = self.station(machine)?;
        let wanted = &*booking.order.planned(k);
        let Reckoned { run_s, .. } = price::reckon(wanted, booking.order.quantity, &station.machine);
        let planned = booking.steps[k].place.as_ref().filter(|p| p.machine == *machine);
        let changeover_s = planned.map_or(0, |p| p.changeover_s);
        let start = floor_tick(at);
        let fresh =
            Occupation::of((booking.id, k as u32), wanted, booking.order.quantity, &station.machine, start);
        let reckoned = self.expected_end(station, &Occupation { changeover_s, ..fresh });
        let is_set_up = station.state == MachineState::Producing;
        let end = match planned {
            Some(place) if start <= place.start || is_in_time(start, place.start) => place.end.min(reckoned),
            Some(place) if is_set_up => {
                place.end.max(self.reported_end(station, start, ceil_tick(run_s), wanted.splittable))
            }
            _ => reckoned,
        };
        Ok(Occupation { end: end.max(start + TICK_S), changeover_s, phase: Phase::Running, ..fresh })
    }

    /// Puts what is in hand on the machine's line; what was in hand before it has ended by then.
    pub(crate) fn occupy(&mut self, machine: &MachineId, occupation: Occupation) {
        // Starts are rounded to a tick, so within one tick the order of the reports decides.
        let ends_ties = self.has(Feature::StartsWithinTick);
        self.edit_station(machine, |station| {
            for other in &mut station.line {
                let is_tie = ends_ties && other.phase == Phase::Running && other.start == occupation.start;
                if is_tie || (other.phase.has_begun() && other.start < occupation.start) {
                    other.end = other.end.min(occupation.start);
                }
            }
            station.put(occupation);
        });
    }

    /// The booking and the place of an operation in work.
    pub(crate) fn in_work(
        &self,
        machine: &MachineId,
        id: &BookingId,
        operation: u32,
    ) -> Result<(Booking, Place), Refusal> {
        let (booking, k) = self.step(machine, id, operation)?;
        match (&booking.steps[k].progress, booking.steps[k].place.clone()) {
            (Progress::Running { .. }, Some(place)) => Ok((booking, place)),
            _ => Err(Refusal::new(
                Reason::WrongStatus,
                msg!("report-not-started", "operation {operation} of {id} is not in work", operation, id),
            )),
        }
    }

    fn record_progress(
        &mut self,
        id: &BookingId,
        operation: u32,
        pieces: u32,
        expected_end: i64,
        by_count: Option<i64>,
        cause: &Cause,
    ) -> Result<(), Refusal> {
        let (mut booking, place) = self.in_work(&cause.machine, id, operation)?;
        if let Progress::Running { pieces_good, .. } = &mut booking.steps[operation as usize].progress {
            *pieces_good = pieces;
        }
        self.put_booking(booking);
        let expected_end = ceil_tick(expected_end.clamp(0, self.now + crate::orders::order::OPERATION_MAX_S));
        if self.takes_up_again(id, operation, expected_end, cause) {
            return Ok(());
        }
        // Only a count brings it nearer than the work should take.
        let soonest = self.soonest_end(id, operation).filter(|_| expected_end > 0);
        let named = expected_end.max(soonest.map_or(place.end, |soonest| soonest.min(place.end)));
        let end = by_count.unwrap_or(named);
        if (end - place.end).abs() > OVERRUN_GRACE_S {
            self.ends_at(id, operation, place, end, cause);
        }
        Ok(())
    }

    fn record_finish(
        &mut self,
        id: &BookingId,
        operation: u32,
        scrapped: u32,
        mut done: Progress,
        at: i64,
        cause: &Cause,
    ) -> Result<(), Refusal> {
        let (booking, k) = self.step(&cause.machine, id, operation)?;
        if booking.steps[k].is_finished() {
            return Err(Refusal::new(
                Reason::WrongStatus,
                msg!(
                    "report-already-finished",
                    "operation {operation} of {id} is finished already",
                    operation,
                    id
                ),
            ));
        }
        let at = self.plausible(at, booking.steps[k].started_at().unwrap_or(booking.created_at));
        if let Progress::Finished { pieces_good, .. } = done
            && self.is_paused(id, operation)
        {
            self.end_pause_by_finish(id, operation, i64::from(pieces_good) + i64::from(scrapped), at, cause)?;
        }

        let mut machines = BTreeSet::new();
        if booking.steps[k].is_planned() {
            self.are_there_still(&cause.machine, &booking, operation, at)?;
            // The start was never seen: it began as planned, and at the latest when it ended.
            let planned = booking.steps[k].place.as_ref().filter(|p| p.machine == cause.machine);
            let began = planned.map_or(at, |p| p.start.min(at));
            machines = self.begin(&cause.machine, id, operation, began)?;
        }
        let (mut booking, mut place) = self.in_work(&cause.machine, id, operation)?;
        let step = &mut booking.steps[k];
        if let (
            Progress::Running { started_at: began, .. },
            Progress::Finished { started_at, finished_at, .. },
        ) = (&step.progress, &mut done)
        {
            *started_at = *began;
            *finished_at = at.max(*began);
        }
        let ends = if is_in_time(at, place.end) { ceil_tick(at).min(place.end) } else { ceil_tick(at) };
        let end = ends.max(place.start);
        place.end = end;
        step.progress = done;
        step.pieces_scrapped = step.pieces_scrapped.saturating_add(scrapped);
        step.place = Some(place.clone());
        if booking.steps.iter().all(|s| s.is_finished()) {
            booking.status = Status::Completed;
        }
        self.put_booking(booking);
        self.edit_occupation(&place.machine, id, operation, |o| {
            o.end = end.max(o.start);
            o.phase = Phase::Done;
        });
        machines.insert(place.machine);
        self.resolve_conflicts(machines, [*id].into(), cause);
        Ok(())
    }

    pub(crate) fn edit_occupation(
        &mut self,
        machine: &MachineId,
        id: &BookingId,
        operation: u32,
        edit: impl FnOnce(&mut Occupation),
    ) {
        self.edit_station(machine, |s| {
            if let Some(at) = s.find(id, operation) {
                edit(&mut s.line[at]);
            }
        });
    }

    fn record_breakdown(&mut self, until: i64, cause: &Cause) {
        let latest = self.now + crate::orders::order::AHEAD_MAX_S;
        let until = if until > self.now { until.min(latest) } else { self.now + DOWN_UNKNOWN_S };
        let down = self.stations().get(&cause.machine).and_then(|station| station.down.as_ref());
        let since = down.map_or(self.now, |down| down.since);
        let typed_reason = stored_text::typed(self.format, Some(&cause.reason));
        let down = Down { since, until, reason: cause.reason.to_string(), typed_reason };
        self.wait_until(until, Some(down), cause);
    }

    fn record_recovery(&mut self, at: i64, cause: &Cause) {
        let (machine, now) = (&cause.machine, self.now);
        let down = self.stations().get(machine).and_then(|station| station.down.as_ref());
        let since = down.map(|down| down.since);
        self.wait_until(now, None, cause);
        let Some(since) = since else { return };
        let back = self.plausible(at, since);
        // What is in hand takes longer by that, and its end comes no nearer than so.
        self.edit_station(machine, |Station { open, line, .. }| {
            for o in line.iter_mut().filter(|o| o.phase == Phase::Running) {
                let from = since.max(o.start);
                o.work_s += match o.splittable {
                    true => open.between(from, back).map(|window| window.length()).sum(),
                    false => (back - from).max(0),
                };
            }
        });
    }

    /// The machine of `cause` works again from `until` on: what is in hand waits till then, and goes on.
    /// It may have been waiting already, for another time.
    fn wait_until(&mut self, until: i64, down: Option<Down>, cause: &Cause) {
        let (machine, now) = (&cause.machine, self.now);
        let mut waiting = Vec::new();
        let slots = self.slots_in_use(machine);
        let waits =
            |o: &Occupation| o.phase == Phase::Running && !slots.iter().any(|slot| o.is_of(&slot.id, 0));
        self.edit_station(machine, |s| {
            let expected = s.down.as_ref().map_or(now, |d| d.until.max(now));
            let last = s.line.iter_mut().rfind(|o| o.phase.has_begun());
            if let Some(last) = last.filter(|o| down.is_some() && waits(o)) {
                // It waits, too, where it should be over by now: nobody has told that it is.
                last.end = last.end.max(now + TICK_S);
            }
            for o in s.line.iter_mut().filter(|o| waits(o) && o.end > now) {
                let (left, open_s) = match o.end > expected {
                    true => (o.end - expected, s.open.work_between(expected, o.end)),
                    false => (o.end - now, o.end - now),
                };
                o.end = ceil_tick(until + left);
                if let Use::Work { booking, operation } = &o.purpose {
                    let pausing_s = o.splittable.then_some(open_s);
                    waiting.push((*booking, *operation, o.end, pausing_s));
                }
            }
            s.down = down;
        });
        self.recompute_open(machine);
        let mut bookings = self.displace_kept_waiting(cause);
        for (id, operation, mut end, pausing_s) in waiting {
            // Only now it is known when the machine is open.
            if let (Some(open_s), Some(station)) = (pausing_s, self.stations().get(machine)) {
                end = ceil_tick(station.open.go_on(until, open_s));
                self.edit_occupation(machine, &id, operation, |o| o.end = end);
            }
            let Some(mut booking) = self.bookings().get(&id).map(|b| Booking::clone(b)) else { continue };
            if let Some(place) = booking.steps.get_mut(operation as usize).and_then(|s| s.place.as_mut()) {
                place.end = end;
            }
            self.put_booking(booking);
            bookings.insert(id);
        }
        self.resolve_conflicts([machine.clone()].into(), bookings, cause);
    }
}

/// Whether what begins or ends at `at` is so little late that it takes nobody's time.
fn is_in_time(at: i64, planned: i64) -> bool {
    at <= planned + OVERRUN_GRACE_S
}

/// What a plant gives as a reason, fit to be kept: a report is not refused for its wording.
fn told(reason: &str) -> String {
    reason.chars().map(|c| if c.is_control() { ' ' } else { c }).take(REASON_LENGTH_MAX).collect()
}
