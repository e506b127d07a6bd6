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
use crate::orders::booking::{Booking, Place, Progress, Status, Step};
use crate::schedule::line::Phase;
use crate::schedule::rescheduling::TOLD_WITHIN_S;
use crate::state::State;
use millpool_messages::msg;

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
        self.end_what_is_in_work(id);
        self.release(id, Status::Cancelled);
        if self.has(Feature::IdleAfterCancelling) {
            booking.in_work().try_for_each(|(machine, _)| self.derive_state(machine))?;
        }
        Ok(())
    }

    /// Whether the time of an operation has come, and it is not too late to hear that it was begun then. On a machine that was
    /// down it was not. A plant that is not heard may not have heard by then that it is cancelled, if its time comes within a day.
    pub(crate) fn may_have_begun(&self, booking: &Booking) -> bool {
        let is_due = |place: &Place| {
            let down = self.stations().get(&place.machine).and_then(|station| station.down.as_ref());
            (place.start + 1..place.end + TOLD_WITHIN_S).contains(&self.now)
                && down.is_none_or(|down| down.since > place.start)
        };
        let may_be_made_in_silence = |step: &Step, place: &Place| {
            self.is_listed_in_silence(booking, step) && place.start < self.now + TOLD_WITHIN_S
        };
        let mut planned = booking.steps.iter().filter(|step| step.is_planned());
        booking.status == Status::Confirmed
            && planned.any(|step| {
                step.place.as_ref().is_some_and(|place| is_due(place) || may_be_made_in_silence(step, place))
            })
    }

    /// Work in hand ends, as far as anybody knows, when its plant was last heard. What was made of it by then, and how long that
    /// took, stays on record: it is to be paid for. Format 14 forgot it.
    fn end_what_is_in_work(&mut self, id: &BookingId) {
        let Some(was) = self.bookings().get(id).cloned() else { return };
        let heard = |(machine, operation): (&MachineId, u32)| {
            // What it has told of was heard.
            let told_until = self.accounts().get(machine).map_or(0, |account| account.until);
            let silent_since = self.silent_since(&was.steps[operation as usize]);
            (machine.clone(), operation, silent_since.map_or(self.now, |since| told_until.max(since)))
        };
        let in_work: Vec<(MachineId, u32, i64)> = was.in_work().map(heard).collect();
        if in_work.is_empty() {
            return;
        }
        let (until, is_forgotten) = (ceil_tick(self.now), !self.has(Feature::CancelledWorkKept));
        let mut booking = Booking::clone(&was);
        for (_, operation, heard) in &in_work {
            let step = &mut booking.steps[*operation as usize];
            match step.progress {
                Progress::Running { started_at, pieces_good } if !is_forgotten => {
                    let finished_at = started_at.max(*heard);
                    let measured_s = finished_at - started_at;
                    // Nobody has told what it used.
                    let (energy_wh, energy_measured) = (0, false);
                    step.progress = Progress::Finished {
                        started_at,
                        finished_at,
                        pieces_good,
                        measured_s,
                        energy_wh,
                        energy_measured,
                    };
                    step.place.iter_mut().for_each(|place| place.end = place.end.min(until).max(place.start));
                }
                _ => (step.progress, step.place) = (Progress::Planned, None),
            }
        }
        self.put_booking(booking);
        for (machine, operation, heard) in in_work {
            if is_forgotten {
                self.spend(&machine, id, operation);
            } else {
                self.edit_occupation(&machine, id, operation, |o| {
                    (o.end, o.phase) = (o.end.min(until).max(o.start), Phase::Done);
                });
                self.count_output(&machine, (*id, operation), 0);
            }
            self.put_down(&machine, (*id, operation), heard);
            self.on_operation_interrupted(*id, operation);
        }
    }
}
