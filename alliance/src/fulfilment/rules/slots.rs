//! A booked slot: its reports, its end, and its notices.

use super::*;
use crate::base::window::{STAYS_S, ceil_tick};
use crate::ledger::Source;
use crate::orders::booking::Place;
use crate::schedule::line::Phase;
use crate::schedule::slots::handover;
use crate::shopfloor::progress::OVERRUN_GRACE_S;

impl State {
    /// Applies a report about a slot; None for any other. A start records the handover, and moves nothing. Only a person can end
    /// a slot early: to an agent, the buyer's first program may look like the whole job.
    pub(super) fn report_on_slot(
        &mut self,
        plant: &PlantId,
        event: &Event,
        is_manual: bool,
    ) -> Option<Result<(), Refusal>> {
        let id = event.what.booking().filter(|id| self.is_slot(id))?;
        let lot = self.bookings().get(&id)?.clone();
        let is_own =
            self.stations().get(&event.machine).is_some_and(|station| station.machine.plant == *plant);
        if !is_own || self.known_to(&event.machine, &id, 0).is_err() {
            return Some(Err(Refusal::unknown_booking(&id)));
        }
        let (step, at) = (&lot.steps[0], self.plausible(event.at, lot.created_at));
        let is_due =
            |place: &&Place| lot.is_open() && place.machine == event.machine && at >= place.start - STAYS_S;
        match (step.place.as_ref().filter(is_due), &event.what) {
            (Some(place), Happening::Finished { by_hand: true, .. }) if at >= handover(place) => {
                self.end_slot(&lot, at)
            }
            (Some(_), what)
                if step.is_planned() && (!is_manual || matches!(what, Happening::Started { .. })) =>
            {
                self.start_slot(&lot, &event.machine, at)
            }
            _ if is_manual => {
                let message = msg!(
                    "slot-report-refused",
                    "{id} is booked by the hour and ends by itself; it takes only a start or an early finish, on its machine and in its time",
                    id
                );
                return Some(Err(Refusal::new(Reason::WrongStatus, message)));
            }
            _ => {}
        }
        Some(Ok(()))
    }

    fn start_slot(&mut self, lot: &Booking, machine: &MachineId, at: i64) {
        self.watch_slot(lot, at);
        self.pause_running_work(machine, at);
        let (before, id, mut lot) = (self.clone(), lot.id, lot.clone());
        lot.steps[0].progress = Progress::Running { started_at: at, pieces_good: 0 };
        // An early handover must not end the session of whoever has the machine until then.
        let is_due = lot.ready_at() <= at;
        self.put_booking(lot);
        if is_due {
            self.hand_over(machine, &id, 0, at);
        }
        self.edit_occupation(machine, &id, 0, |o| o.phase = Phase::Running);
        let what = Happening::Started { booking: id, operation: 0 };
        self.count(&before, &Event { seq: 0, at, machine: machine.clone(), what });
    }

    /// Completes a slot at `at`, or at its end if that is sooner, and frees the rest of its time.
    pub(super) fn end_slot(&mut self, lot: &Booking, at: i64) {
        if lot.steps[0].is_planned() {
            self.watch_slot(lot, at);
        }
        let (id, mut lot) = (lot.id, lot.clone());
        let step = &mut lot.steps[0];
        let Some(place) = &mut step.place else { return };
        if at + OVERRUN_GRACE_S < place.end {
            place.end = ceil_tick(at).max(place.start);
        }
        let (machine, end, started_at) = (place.machine.clone(), place.end, handover(place).min(place.end));
        step.progress = Progress::Finished {
            started_at,
            finished_at: end,
            pieces_good: 1,
            measured_s: end - started_at,
            energy_wh: 0,
            energy_measured: false,
        };
        lot.status = Status::Completed;
        self.put_booking(lot);
        self.meter_end(id, 0, Source::Planned, 0);
        self.meter_occupants(id);
        self.edit_occupation(&machine, &id, 0, |o| (o.end, o.phase) = (end, Phase::Done));
        self.put_down(&machine, (id, 0), end.min(at));
    }

    /// Ends the slot that was in use when other work started on its machine.
    pub(crate) fn interrupt_slots(&mut self, machine: &MachineId, at: i64) {
        for lot in self.slots_in_use(machine).iter().filter(|lot| lot.ready_at() <= at) {
            self.end_slot(lot, at);
        }
    }

    /// When a slot is closed: at its end, or if it was lost, when the buyer's time to replace it is over; 0 for other lots.
    pub(super) fn slot_closes_at(lot: &Booking, tracked: &TrackedLot) -> i64 {
        match lot.order.is_slot() && lot.is_open() {
            true => lot.completes_at().unwrap_or(tracked.decide_by),
            false => 0,
        }
    }

    /// Completes a slot whose time is over. One that returned and was not used, was lost, or never reached its plant is cancelled free.
    pub(super) fn close_slot(&mut self, operator: &Caller, id: BookingId) -> Result<(), Refusal> {
        let lot = self.booking(&id)?.clone();
        match &lot.steps[0].place {
            Some(place) if !self.is_unheard_of(&lot, &lot.steps[0]) && !self.is_returned_slot(id) => {
                self.end_slot(&lot, self.now);
                self.derive_state(&place.machine)
            }
            _ => self.cancel(operator, &id, "").map(drop),
        }
    }

    /// Tells both parties what this entry has done to a slot. It has no transfers and no parts to accept.
    pub(super) fn reconcile_slot(&self, t: &mut Traveller, lot: &Booking, slot: &HourlySlot) {
        let is_lost = lot.is_open() && lot.steps[0].place.is_none();
        let occupied = self.occupation_news(lot, slot);
        let news = self.slot_news(lot, slot, occupied.is_some());
        for summary in news.into_iter().chain(occupied) {
            t.log(self.now, 0, summary);
        }
        if let Some(j) = t.job_index(lot.id, 0).filter(|_| is_lost) {
            self.end_job(t, j, EndCause::Cancelled);
        }
        let tracked = t.lot_mut(lot.id);
        if tracked.is_unplaced != is_lost {
            tracked.is_unplaced = is_lost;
            tracked.decide_by = if is_lost { slot.end.max(self.answer_by(None)) } else { 0 };
        }
    }

    /// The member whose disturbance has made a slot late bears its late credit.
    pub(super) fn share_slot_delay(&mut self, t: &mut Traveller, lot: &Booking) {
        let blamed = lot.disturbances.last().filter(|last| !last.is_blameless());
        let owner = blamed.and_then(|last| self.owner_of(&last.machine));
        let party = owner.map_or(Account::Fee, |owner| Account::Member(owner.member));
        let seconds = lot.lateness_s().unwrap_or(0);

        let record = self.record_mut(lot.id).lot_mut(lot.id);
        record.delays.clear();
        record.record(Delay { party, reason: WaitReason::Start, operation: 0, disputed: 0, seconds });
        self.post_payments(t, lot);
    }

    fn slot_news(&self, lot: &Booking, slot: &HourlySlot, was_occupied: bool) -> Option<Message> {
        let step = &lot.steps[0];
        let (start, end) =
            step.place.as_ref().map_or((slot.start, slot.end), |place| (handover(place), place.end));
        let Some(was) = self.bookings().was(&lot.id) else {
            let machine = self.stations().get(&slot.machine)?.machine.name.clone();
            return Some(msg!(
                "event-slot-booked",
                "{machine} is booked from {start} to {end}",
                machine,
                start,
                end
            ));
        };
        let disturbance = lot.disturbances.last().filter(|_| lot.disturbances != was.disturbances);
        let why =
            disturbance.map(|it| crate::base::stored_text::restored(&it.reason, it.typed_reason.as_ref()));
        Some(match (lot.status, why) {
            _ if !was.is_open() => return None,
            (Status::Cancelled, _) => msg!("event-slot-cancelled", "The slot was cancelled"),
            (Status::Completed, _) if Some(end) < was.completes_at() => {
                msg!(
                    "event-slot-cut-short",
                    "The plant ended the slot at {end}; the rest is not charged",
                    end
                )
            }
            // The notice of an unused slot says that it is charged.
            (Status::Completed, _) if was.steps[0].is_planned() && was_occupied => return None,
            (Status::Completed, _) if was.steps[0].is_planned() => msg!(
                "event-slot-unused",
                "The slot has ended with no start reported, and is charged; dispute the charge if the machine was not available"
            ),
            (Status::Completed, _) => msg!("event-slot-ended", "The slot has ended"),
            (_, Some(why)) if step.place.is_none() => {
                msg!(
                    "event-slot-lost",
                    "The slot at {start} cannot be kept: {why}; choose another, or cancel free",
                    start,
                    why
                )
            }
            (_, Some(_)) if Some(end) > was.completes_at() => msg!(
                "event-slot-delayed",
                "Earlier work has delayed the slot to {start}, until {end}; keep it, choose another, or cancel free",
                start,
                end
            ),
            (_, Some(why)) => msg!(
                "event-slot-interrupted",
                "The machine is not available: {why}; that time is not charged",
                why
            ),
            _ if has_returned(was, lot, slot) => msg!(
                "event-slot-returned",
                "The machine is free again, so the slot is back at {start}, until {end}; it is charged only if the plant reports the handover",
                start,
                end
            ),
            _ if was.order.slot().is_some_and(|old| old.end < slot.end) => {
                msg!("event-slot-extended", "The slot was extended until {end}", end)
            }
            _ if was.steps[0].is_planned() && !step.is_planned() => {
                msg!("event-slot-started", "The machine was handed over")
            }
            _ => return None,
        })
    }
}

/// Whether a slot that `was` lost or delayed has its booked start again.
fn has_returned(was: &Booking, lot: &Booking, slot: &HourlySlot) -> bool {
    let starts_as_booked = |lot: &Booking| lot.steps[0].place.as_ref().map(handover) == Some(slot.start);
    lot.steps[0].is_planned() && starts_as_booked(lot) && !starts_as_booked(was)
}

/// The invariant of a slot: it is on its machine, at its time unless a disturbance is on record.
pub(super) fn is_in_place(lot: &Booking) -> bool {
    let placed = lot.order.slot().zip(lot.steps[0].place.as_ref()).filter(|_| lot.is_open());
    placed.is_none_or(|(slot, place)| {
        place.machine == slot.machine
            && ((handover(place), place.end) == (slot.start, slot.end) || !lot.disturbances.is_empty())
    })
}
