//! A slot that was delayed or lost returns to its booked time when its machine is free again.
//!
//! The length of a breakdown or an overrun is a guess. Work that was planned into the slot's time
//! meanwhile gives way, because the slot was promised first.

use super::*;
use crate::base::window::Window;
use crate::orders::disturbance::DisturbanceCause;
use crate::schedule::line::{Occupation, Station};
use crate::schedule::slots::require_changeover;

/// When a machine's outage and started work are expected to end.
fn busy_until(station: &Station) -> i64 {
    let started = station.line.iter().filter(|work| work.phase.has_begun());

    started.map(|work| work.end).chain(station.down.as_ref().map(|down| down.until)).max().unwrap_or(0)
}

/// The time that a slot was booked for, with its changeover.
fn booked_time(lot: &Booking, slot: &HourlySlot) -> Window {
    Window::new(lot.order.release, slot.end)
}

fn has_booked_time(lot: &Booking, slot: &HourlySlot) -> bool {
    let place = lot.steps[0].place.as_ref();
    place.is_some_and(|place| Window::new(place.start, place.end) == booked_time(lot, slot))
}

/// Whether a breakdown or an overrun has moved a slot. A plant that took the time back has decided so.
fn waited_for_machine(lot: &Booking) -> bool {
    let kind = lot.disturbances.last().map(|disturbance| disturbance.kind);
    matches!(kind, Some(DisturbanceKind::Breakdown | DisturbanceKind::Overrun))
}

impl State {
    /// The pass after every command.
    pub(crate) fn return_slots(&mut self) {
        for lot in self.slots_to_return() {
            let before = self.clone();
            if self.return_slot(&lot, &before).is_none() {
                *self = before;
            }
        }
    }

    /// Whether a slot has returned, and has not been handed over. Its buyer was told of another time
    /// or of none, and may have made other plans.
    pub(crate) fn is_returned_slot(&self, id: BookingId) -> bool {
        let Some(lot) = self.bookings().get(&id).filter(|lot| lot.is_open()) else { return false };
        let is_at_booked_time = lot.order.slot().is_some_and(|slot| has_booked_time(lot, slot));

        is_at_booked_time && lot.steps[0].is_planned() && waited_for_machine(lot)
    }

    /// The slots that lack their time on a machine which this entry has freed sooner than expected.
    fn slots_to_return(&self) -> Vec<Arc<Booking>> {
        let is_freed = |id: &MachineId| {
            let versions = self.stations().was(id).zip(self.stations().get(id));
            versions.is_some_and(|(old, new)| busy_until(old) > busy_until(new).max(self.now))
        };
        let mut changed = self.stations().changed().map(|(id, ..)| id);
        if !changed.any(|id| self.hourly_machines().get(id).is_some() && is_freed(id)) {
            return Vec::new();
        }

        let may_return = |lot: &&Arc<Booking>| {
            let slot = lot.order.slot().filter(|_| lot.steps[0].is_planned() && waited_for_machine(lot));
            slot.is_some_and(|slot| is_freed(&slot.machine) && !has_booked_time(lot, slot))
        };
        self.open_bookings().filter(may_return).cloned().collect()
    }

    /// None if the slot cannot have its time; the caller then restores the state.
    fn return_slot(&mut self, lot: &Booking, before: &State) -> Option<()> {
        let slot = lot.order.slot().filter(|_| self.has(Feature::SlotsReturn))?;
        let time = booked_time(lot, slot);
        let in_the_way = self.work_during_slot(lot, slot)?;

        let machine = slot.machine.clone();
        let reason = DisturbanceCause::MachineBack.message();
        let cause = Cause { kind: DisturbanceKind::Breakdown, machine: machine.clone(), reason, before };
        for (id, operation) in &in_the_way {
            self.displace(id, *operation, &cause);
        }

        self.edit_station(&machine, |station| {
            station.take(&lot.id, 0);
            station.remove_tooling_during(time);
        });
        self.seat(&lot.id, 0, &machine, time.start).ok()?;
        self.edit_station(&machine, |station| require_changeover(station, &lot.id));
        self.resolve_conflicts([machine].into(), in_the_way.iter().map(|(id, _)| *id).collect(), &cause);

        has_booked_time(self.bookings().get(&lot.id)?, slot).then_some(())
    }

    /// The operations that are planned in a slot's booked time. None if it is too late for that time,
    /// or something in it cannot give way.
    fn work_during_slot(&self, lot: &Booking, slot: &HourlySlot) -> Option<Vec<(BookingId, u32)>> {
        let station = self.stations().get(&slot.machine)?;
        let time = booked_time(lot, slot);

        // The buyer needs time to come after all.
        if time.start < busy_until(station).max(self.now + self.policy.lead_s) {
            return None;
        }

        let during = station.line.iter().filter(|work| work.window().overlaps(&time));
        let others: Vec<_> =
            during.filter_map(Occupation::operation).filter(|(id, _)| *id != lot.id).collect();
        others.iter().all(|(id, _)| !self.is_slot(id)).then_some(others)
    }
}
