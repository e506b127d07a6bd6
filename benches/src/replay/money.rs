//! Where the money goes: what each order costs as it is booked, and what each kind of change adds.

use millpool_alliance::{Booking, BookingId, Place, State};
use serde::Serialize;
use std::collections::BTreeMap;

/// What changes the cost of an order.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "snake_case")]
pub(super) enum Stage {
    /// Its booking, and later ones that change its changeovers or move it.
    Booking,
    Optimisation,
    /// A repair of displaced or late work.
    Repair,
    /// A new sequence in the machines' queues.
    Queues,
    /// Room for a plant's own orders.
    OwnWork,
    /// Reports, detours, and changeovers other than those planned.
    Floor,
}

#[derive(Default)]
pub(super) struct Money {
    /// By lot: its cost when it last had all its places.
    planned_fen: BTreeMap<BookingId, i64>,
    added_fen: BTreeMap<BookingId, BTreeMap<Stage, i64>>,
    seen_revision: u64,
}

impl Money {
    /// Attributes the changes since the last call to a stage. A displaced lot waits for its repair.
    pub(super) fn observe(&mut self, stage: Stage, state: &State) {
        let seen_revision = std::mem::replace(&mut self.seen_revision, state.revision());
        let changed = state.open_bookings().filter(|lot| lot.revision > seen_revision);

        for lot in changed.filter(|lot| lot.completes_at().is_some()) {
            let fen = work_fen(state, lot) + premiums_fen(state, lot);
            let before_fen = self.planned_fen.insert(lot.id, fen).unwrap_or(0);
            *self.added_fen.entry(lot.id).or_default().entry(stage).or_default() += fen - before_fen;
        }
    }

    /// What each stage has added to a lot for which `paid_fen` was paid in the end.
    pub(super) fn of(&self, lot: BookingId, paid_fen: i64) -> BTreeMap<Stage, i64> {
        let mut stages = self.added_fen.get(&lot).cloned().unwrap_or_default();
        let planned_fen: i64 = stages.values().sum();

        *stages.entry(Stage::Floor).or_default() += paid_fen - planned_fen;
        stages
    }
}

/// Processing, setups, changeovers and trips.
pub(super) fn work_fen(state: &State, lot: &Booking) -> i64 {
    // After the last step, only the tardiness is left.
    state.cost_of(lot, 0) - state.cost_of(lot, lot.steps.len())
}

/// The premiums for a lot's overtime.
pub(super) fn premiums_fen(state: &State, lot: &Booking) -> i64 {
    state.overtime_of(lot.id).iter().filter(|call| call.lot == lot.id).map(|call| call.fen).sum()
}

/// The changeovers that the plan has for a lot.
pub(super) fn changeovers_fen(state: &State, lot: &Booking) -> i64 {
    let places = lot.steps.iter().flat_map(|step| &step.place);
    let of = |place: &Place| Some(state.stations().get(&place.machine)?.changeover_fen(place.changeover_s));

    places.filter_map(of).sum()
}

/// The trips between a lot's operations.
pub(super) fn trips_fen(state: &State, lot: &Booking) -> i64 {
    let places: Vec<&Place> = lot.steps.iter().flat_map(|step| &step.place).collect();
    places.windows(2).map(|pair| state.trip(&pair[0].machine, &pair[1].machine).fen).sum()
}
