//! Cancellation of bookings.
//!
//! A buyer may cancel until somebody may have begun. That need not have been told: a plant may set up where no agent sees it, or
//! write up its day in the evening; and one that is cut off makes what is on its list, whatever is cancelled meanwhile. What it
//! has made it is to be paid for. An operator may cancel all that, and what is in hand, too, as where a plant has left for good.

use crate::base::features::Feature;
use crate::base::id::{BookingId, MachineId};
use crate::base::refusal::{Reason, Refusal, text};
use crate::base::window::ceil_tick;
use crate::capacity::registry::Role;
use crate::command::{Caller, Reply};
use crate::orders::booking::{Booking, Progress, Status};
use crate::schedule::line::Phase;
use crate::schedule::rescheduling::TOLD_WITHIN_S;
use crate::state::State;
use millpool_messages::msg;

pub(super) struct RunningOperation {
    pub(super) machine: MachineId,
    pub(super) operation: u32,
    /// Now, or the last contact with a plant that is offline.
    pub(super) known_until: i64,
}

impl State {
    pub(crate) fn cancel(&mut self, caller: &Caller, id: &BookingId, reason: &str) -> Result<Reply, Refusal> {
        text("reason", reason, 0, 200)?;
        self.owned(caller, id)?;
        let may_cancel = self.ask_may_cancel(*id);
        if caller.role == Role::Buyer {
            self.on_buyer_cancelling(id)?;
        }
        let lots = self.lots(id);
        let any_open = lots.iter().any(|lot| lot.is_open());
        for lot in lots.iter().filter(|lot| lot.is_open() || !any_open) {
            self.cancel_lot(caller, lot, may_cancel)?;
        }
        self.booking_reply(id)
    }

    /// Cancels one lot. With `may_cancel`, its buyer can do so although work may have begun.
    pub(crate) fn cancel_lot(
        &mut self,
        caller: &Caller,
        booking: &Booking,
        may_cancel: bool,
    ) -> Result<(), Refusal> {
        let id = &booking.id;
        let can_be_told = || {
            !booking.steps.iter().any(|step| !step.is_finished() && self.is_listed_in_silence(booking, step))
        };
        let is_up_to_caller = caller.role == Role::Operator || may_cancel && can_be_told();
        let in_the_way = match booking.status {
            status if !booking.is_open() => Some(msg!("booking-status", "{status:?}", status)),
            _ if is_up_to_caller => None,
            _ if booking.in_work().next().is_some() => Some(msg!("booking-in-progress", "in progress")),
            _ if self.may_have_begun(booking) => Some(msg!(
                "booking-due-at-plant",
                "due at its plant and may already be in production, so only an operator can cancel it"
            )),
            _ => None,
        };
        if let Some(standing) = in_the_way {
            let accepted = msg!(
                "accepted-cancellable-booking",
                "a held or confirmed booking with no work in progress; this one is {standing}",
                standing
            );
            return Err(Refusal::of_field(Reason::WrongStatus, "booking_id", id.whole(), accepted));
        }
        self.interrupt_running_work(id);
        self.release(id, Status::Cancelled);
        if self.has(Feature::IdleAfterCancelling) {
            booking.in_work().try_for_each(|(machine, _)| self.derive_state(machine))?;
        }
        Ok(())
    }

    /// Whether a planned operation may be in production without a report.
    pub(crate) fn may_have_begun(&self, booking: &Booking) -> bool {
        let may_be_running = |k: usize| self.is_due_at_plant(booking, k) || self.may_run_offline(booking, k);

        booking.status == Status::Confirmed
            && (0..booking.steps.len()).filter(|k| booking.steps[*k].is_planned()).any(may_be_running)
    }

    /// Whether an operation's start has passed while its machine was up, and its report may still come.
    fn is_due_at_plant(&self, booking: &Booking, k: usize) -> bool {
        let Some(place) = &booking.steps[k].place else { return false };
        let agreed = self.agreed_start(booking, k as u32).filter(|start| *start > place.start);
        let start = agreed.filter(|_| self.has(Feature::CancelUntilAgreedStart)).unwrap_or(place.start);
        let reported_by = start + (place.end - place.start) + TOLD_WITHIN_S;

        let down = self.stations().get(&place.machine).and_then(|station| station.down.as_ref());
        (start + 1..reported_by).contains(&self.now) && down.is_none_or(|down| down.since > start)
    }

    /// Whether an offline plant may start an operation before it learns of a cancellation.
    fn may_run_offline(&self, booking: &Booking, k: usize) -> bool {
        let step = &booking.steps[k];
        let is_soon = step.place.as_ref().is_some_and(|place| place.start < self.now + TOLD_WITHIN_S);

        is_soon && self.is_listed_in_silence(booking, step)
    }

    /// Ends a cancelled lot's running operations. Their pieces and time stay on record, to be paid.
    fn interrupt_running_work(&mut self, id: &BookingId) {
        if let Some(lot) = self.bookings().get(id).cloned() {
            for (machine, operation) in lot.paused() {
                self.lift_rest(machine, id, operation);
            }
        }

        let Some(was) = self.bookings().get(id).filter(|lot| lot.in_work().next().is_some()).cloned() else {
            return;
        };
        if !self.has(Feature::CancelledWorkKept) {
            return self.discard_running_work(&was);
        }

        let running = self.running_operations(&was);
        let until = ceil_tick(self.now);
        let mut booking = Booking::clone(&was);
        for work in &running {
            let step = &mut booking.steps[work.operation as usize];
            let Progress::Running { started_at, pieces_good } = step.progress else { continue };
            let finished_at = started_at.max(work.known_until);

            step.progress = Progress::Finished {
                started_at,
                finished_at,
                pieces_good,
                measured_s: finished_at - started_at,
                energy_wh: 0,
                energy_measured: false,
            };
            step.place.iter_mut().for_each(|place| place.end = place.end.min(until).max(place.start));
        }
        self.put_booking(booking);

        for RunningOperation { machine, operation, known_until } in running {
            self.edit_occupation(&machine, id, operation, |occupation| {
                occupation.end = occupation.end.min(until).max(occupation.start);
                occupation.phase = Phase::Done;
            });
            self.count_output(&machine, (*id, operation), 0);
            self.put_down(&machine, (*id, operation), known_until);
            self.on_operation_interrupted(*id, operation);
        }
    }

    pub(super) fn running_operations(&self, lot: &Booking) -> Vec<RunningOperation> {
        let mut running = Vec::new();
        for (machine, operation) in lot.in_work() {
            let reported_until = self.accounts().get(machine).map_or(0, |account| account.until);
            let offline_since = self.silent_since(&lot.steps[operation as usize]);
            let known_until = offline_since.map_or(self.now, |since| reported_until.max(since));

            running.push(RunningOperation { machine: machine.clone(), operation, known_until });
        }
        running
    }
}
