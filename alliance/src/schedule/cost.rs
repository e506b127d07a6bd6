//! Plan cost, the objective of the optimiser. Buyers pay by [`crate::price`].

use crate::base::id::MachineId;
use crate::base::refusal::Refusal;
use crate::base::window::{TICK_S, floor_tick};
use crate::capacity::registry::{Machine, Plant};
use crate::command::Changes;
use crate::orders::booking::Booking;
use crate::orders::order::Order;
use crate::orders::price::{self, Carbon, Price};
use crate::schedule::line::{Occupation, Phase, Station, Use};
use crate::state::State;
use std::sync::Arc;

impl State {
    /// Cost of a booking's placed steps from `first` on, fen: processing, own setups, changeovers as they
    /// stand, transport to each of these steps, tardiness against the due date.
    pub fn cost_of(&self, booking: &Booking, first: usize) -> i64 {
        let mut total = 0;
        for (k, step) in booking.steps.iter().enumerate().skip(first) {
            let Some(place) = &step.place else { continue };
            let Some(station) = self.stations().get(&place.machine) else { continue };
            let machine = &station.machine;
            let operation = &booking.order.route[k];
            total += price::reckon(operation, booking.order.quantity, machine).cost_fen;
            total += self.supplies_fen_at(booking, k, &machine.plant).unwrap_or(0);
            total += station.changeover_fen(place.changeover_s);
            if let Some(before) = k.checked_sub(1).and_then(|p| booking.steps[p].place.as_ref()) {
                total += self.trip(&before.machine, &place.machine).fen;
            }
        }
        let late_s = booking.completes_at().map_or(0, |end| end - floor_tick(booking.order.due)).max(0);
        total + late_s / TICK_S * self.policy.tardiness_fen_per_minute
    }

    /// Cost of all work to come, fen, with the changeovers of what is planned besides: steps that a plant
    /// has passed over for later ones, and tooling. O(occupations).
    pub fn cost_fen(&self) -> i64 {
        self.cost_among(self.open_bookings(), self.stations().values())
    }

    /// By how much a plan that made these `changes` has lowered [`State::cost_fen`] and the premiums for overtime, fen.
    /// O(changed bookings + occupations of changed machines).
    pub fn saved_fen(&self, before: &State, changes: &Changes) -> i64 {
        let cost = |state: &State| {
            let bookings = changes.bookings.keys().filter_map(|id| state.bookings().get(id));
            let stations = changes.machines.iter().filter_map(|id| state.stations().get(id));
            let calls = changes
                .bookings
                .keys()
                .flat_map(|id| state.overtime_of(*id).iter().filter(move |call| call.lot == *id));
            state.cost_among(bookings.filter(|booking| booking.is_open()), stations)
                + calls.map(|call| call.fen).sum::<i64>()
        };
        cost(before) - cost(self)
    }

    fn cost_among<'a>(
        &self,
        bookings: impl Iterator<Item = &'a Arc<Booking>>,
        stations: impl Iterator<Item = &'a Arc<Station>>,
    ) -> i64 {
        let to_come = |b: &Booking| match first_to_come(b) {
            first if first == b.steps.len() => 0,
            first => self.cost_of(b, first),
        };
        let bookings: i64 = bookings.map(|b| to_come(b)).sum();
        let besides: i64 = stations.map(|s| self.changeovers_besides(s)).sum();
        bookings + besides
    }

    /// The changeovers on a line that no booking's cost has in it, fen.
    fn changeovers_besides(&self, station: &Station) -> i64 {
        let besides = |o: &&Occupation| match &o.purpose {
            _ if o.phase != Phase::Planned || o.changeover_s == 0 => false,
            Use::Tooling => true,
            Use::Work { booking, operation } => {
                self.bookings().get(booking).is_some_and(|b| (*operation as usize) < first_to_come(b))
            }
        };
        let changeovers = station.line.iter().filter(besides).map(|o| o.changeover_s);
        changeovers.map(|s| station.changeover_fen(s)).sum()
    }

    /// The same state, said to stand at `revision`: entries of the log that are not the state machine's
    /// change nothing but this.
    pub fn seen_at(&self, revision: u64) -> State {
        State { revision: self.revision.max(revision), ..self.clone() }
    }

    /// The same state with a later clock, nothing expired: for planning ahead.
    pub fn as_of(&self, now: i64) -> State {
        State { now: self.now.max(now), ..self.clone() }
    }

    /// Price and carbon of making `order` on these machines, one an operation. Its supplies count as processing.
    pub fn price(&self, order: &Order, machines: &[MachineId]) -> Result<(Price, Carbon), Refusal> {
        let (mut price, carbon) = self.price_of_work(order, machines)?;
        price.processing_fen += self.supplies_on(order, machines.iter()).total_fen();

        for (k, (operation, id)) in order.route.iter().zip(machines).enumerate() {
            let machine = &self.station(id)?.machine;
            if let Some(fen) = self.offered_fen_per_piece(order, k, &machine.plant) {
                let by_use = price::reckon(operation, order.quantity, machine);
                price.processing_fen += fen * order.quantity - by_use.processing_fen;
                price.setup_fen -= by_use.setup_fen;
            }
        }
        Ok((price, carbon))
    }

    /// The same by use, and without supplies.
    pub(super) fn price_of_work(
        &self,
        order: &Order,
        machines: &[MachineId],
    ) -> Result<(Price, Carbon), Refusal> {
        let mut chain: Vec<(&Machine, &Plant)> = Vec::with_capacity(machines.len());
        for id in machines {
            let machine = &self.station(id)?.machine;
            chain.push((machine, self.plant(&machine.plant)?));
        }
        Ok(price::of_chain(&self.policy, order, &chain))
    }
}

/// The index of the first step behind all that have begun.
fn first_to_come(booking: &Booking) -> usize {
    booking.steps.iter().rposition(|s| !s.is_planned()).map_or(0, |last| last + 1)
}
