//! A scratch copy of the plan, on which lots are placed one after another.

use crate::pool::Pool;
use crate::view::{Scratch, View};
use millpool_alliance::line::{Occupation, Station};
use millpool_alliance::{BookingId, MachineId, Order, Window, Windows};
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

/// The pool with edits that are undone by [`Draft::reset`], and when the draft is dropped.
pub(crate) struct Draft<'a> {
    pub(crate) state: View<'a>,
    pub(crate) pool: &'a mut Pool,
    edited: BTreeMap<MachineId, Station>,
}

impl<'a> Draft<'a> {
    pub(crate) fn new(state: View<'a>, pool: &'a mut Pool) -> Self {
        Draft { state, pool, edited: BTreeMap::new() }
    }

    pub(crate) fn reset(&mut self) {
        for machine in std::mem::take(&mut self.edited).keys() {
            self.pool.reload(self.state, machine);
        }
    }

    /// Takes these bookings' operations, each from the given index on, off their machines. The state machine does the same in
    /// the same order, so both leave the same changeovers behind.
    pub(crate) fn lift(&mut self, lifted: &BTreeMap<BookingId, usize>) {
        let (state, mut machines) = (self.state, BTreeSet::new());
        for (booking, from) in lifted.iter().filter_map(|(id, from)| Some((state.bookings().get(id)?, from)))
        {
            for (k, step) in booking.steps.iter().enumerate().skip(*from) {
                let Some(place) = &step.place else { continue };
                if let Some(station) = self.station(&place.machine) {
                    station.vacate(&booking.id, k as u32);
                    machines.insert(&place.machine);
                }
            }
        }
        machines.into_iter().for_each(|machine| self.publish(machine));
    }

    /// Puts a lot's operations, from index `from` on, into these assignments.
    pub(crate) fn occupy(
        &mut self,
        id: BookingId,
        order: &Order,
        from: usize,
        assignments: &[(MachineId, i64)],
    ) {
        for (k, (machine, start)) in (from..).zip(assignments) {
            let Some(station) = self.station(machine) else { continue };
            station.put(Occupation::of(
                (id, k as u32),
                &order.planned(k),
                order.quantity,
                &station.machine,
                *start,
            ));
        }
        let machines: BTreeSet<&MachineId> = assignments.iter().map(|(machine, _)| machine).collect();
        machines.into_iter().for_each(|machine| self.publish(machine));
    }

    /// Opens more time on a machine, for the work that is put there next.
    pub(crate) fn open(&mut self, machine: &MachineId, window: Window) {
        if let Some(station) = self.station(machine) {
            station.open = Windows::union(station.open.iter().copied().chain([window]));
        }
    }

    /// The state with the draft's schedules, for forecasts.
    pub(crate) fn schedules(&self) -> Scratch {
        let edited = self.edited.keys().filter_map(|id| self.pool.index(id));
        self.state.with_stations(edited.map(|m| self.pool.station(m).clone()).collect())
    }

    /// The same without the lots of one booking.
    pub(crate) fn schedules_without(&self, booking: BookingId) -> Scratch {
        let without = |station: &Station| {
            let mut station = station.clone();
            station.line.retain(|work| work.operation().is_none_or(|(id, _)| id.whole() != booking));
            Arc::new(station)
        };
        self.state.with_stations(self.edited.values().map(without).collect())
    }

    fn station(&mut self, id: &MachineId) -> Option<&mut Station> {
        let known = self.state.stations().get(id)?;
        let station = self.edited.entry(id.clone()).or_insert_with(|| Station::clone(known));
        station.prune(self.state.now());
        Some(station)
    }

    fn publish(&mut self, id: &MachineId) {
        if let Some(station) = self.edited.get_mut(id) {
            station.recompute();
            self.pool.pretend(station.clone());
        }
    }
}

impl Drop for Draft<'_> {
    fn drop(&mut self) {
        self.reset();
    }
}
