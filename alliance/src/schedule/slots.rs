//! Bookings by the hour in the plan: they keep their machine and times, and other work gives way.

use crate::base::id::{BookingId, MachineId};
use crate::base::refusal::Refusal;
use crate::orders::booking::{Booking, Place};
use crate::schedule::line::{Phase, Station};
use crate::schedule::rescheduling::Cause;
use crate::schedule::rules::{conflict, place_of};
use crate::state::State;
use millpool_messages::msg;
use std::sync::Arc;

/// The refusal of a plan or an edit that would move a slot.
pub(crate) fn fixed() -> Refusal {
    conflict(msg!("slot-fixed", "a booking by the hour keeps its machine and time"))
}

/// The first work on a machine that was never set up has no changeover. A slot always has one, so that its times do not depend
/// on the work before it.
pub(crate) fn require_changeover(station: &mut Station, id: &BookingId) {
    if station.family.is_none() && station.find(id, 0) == Some(0) {
        station.family = Some("".into());
        station.set_open(station.open.clone());
    }
}

/// When the buyer gets the machine.
pub(crate) fn handover(place: &Place) -> i64 {
    place.start + place.changeover_s
}

impl State {
    /// Whether a booking is by the hour.
    pub fn is_slot(&self, id: &BookingId) -> bool {
        self.bookings().get(id).is_some_and(|lot| lot.order.is_slot())
    }

    /// Refuses a change of other work, or of the machine, that has changed a slot's times.
    pub(crate) fn check_slot(&self, lot: &Booking, was: Option<&Arc<Booking>>) -> Result<(), Refusal> {
        let old = was.filter(|was| was.order.is_slot()).and_then(|was| was.steps[0].place.as_ref());
        let Some(old) = old.filter(|old| lot.steps[0].place.as_ref() != Some(*old)) else { return Ok(()) };
        match self.with_changeover(lot) {
            Some(station) if place_of(station.id(), &station.line[0]) == *old => Ok(()),
            _ => Err(fixed()),
        }
    }

    /// The machine of a slot that has just lost its changeover, with [`require_changeover`] applied.
    fn with_changeover(&self, lot: &Booking) -> Option<Station> {
        let place = lot.order.slot().and(lot.steps.first()?.place.as_ref())?;
        let mut station =
            Station::clone(self.stations().get(&place.machine).filter(|station| station.family.is_none())?);
        require_changeover(&mut station, &lot.id);
        (station.family.is_some() && station.recompute().broken.is_empty()).then_some(station)
    }

    /// Gives their changeovers back to the slots whose predecessors this entry has removed.
    pub(crate) fn restore_changeovers(&mut self) {
        let bare =
            self.changes.bookings.values().filter_map(|lot| Some((lot.id, self.with_changeover(lot)?)));
        for (id, restored) in bare.collect::<Vec<_>>() {
            let machine = restored.id().clone();
            self.edit_station(&machine, |station| *station = restored);
            self.sync(&machine, [(id, 0, 0)]);
        }
    }

    /// The operation that gives way when `blocked` cannot stay: itself, unless it is a slot that planned work has grown into.
    pub(crate) fn giving_way(&self, machine: &MachineId, blocked: (BookingId, u32)) -> (BookingId, u32) {
        let intruder = || {
            let station = self.stations().get(machine).filter(|_| self.is_slot(&blocked.0))?;
            let at = station.find(&blocked.0, 0)?;
            let before = station.line[..at]
                .last()
                .filter(|o| o.phase == Phase::Planned && o.end > station.line[at].start)?;
            before.operation().filter(|(id, _)| !self.is_slot(id))
        };
        intruder().unwrap_or(blocked)
    }

    /// The slots that are in use on a machine.
    pub(crate) fn slots_in_use(&self, machine: &MachineId) -> Vec<Arc<Booking>> {
        let lots = self.running_on(machine).filter_map(|(id, _)| self.bookings().get(id));
        lots.filter(|lot| lot.order.is_slot()).cloned().collect()
    }

    /// Records on the slots in use that their machine has just closed. They keep their times, because it may soon be back.
    pub(crate) fn disturb_slots(&mut self, cause: &Cause) {
        for lot in self.slots_in_use(&cause.machine) {
            let Some(end) = lot.completes_at() else { continue };
            let is_open = |state: &State| {
                let station = state.stations().get(&cause.machine);
                let from = self.now.max(lot.ready_at());
                station.is_some_and(|station| station.open.finish(from, end - from, false).is_some())
            };
            if is_open(cause.before) && !is_open(self) {
                let mut lot = Booking::clone(&lot);
                self.record(&mut lot, 0, cause);
                self.put_booking(lot);
            }
        }
    }
}
