//! What an order's supplies and fixed prices mean for an operation's modes: fewer plants, a higher price, and a lead time.

use super::Pool;
use crate::view::View;
use millpool_alliance::{Booking, Order, Refusal};
use millpool_solver::Mode;
use std::collections::BTreeMap;

impl Pool {
    /// Keeps the modes of a new order's operation whose plants provide its supplies; refused if none does.
    pub(super) fn supply_new(
        &self,
        state: View<'_>,
        order: &Order,
        k: usize,
        modes: &mut Vec<Mode>,
    ) -> Result<(), Refusal> {
        for mode in modes.iter_mut() {
            if let Some(fen) = state.offered_fen_per_piece(order, k, self.plant_of_mode(mode)) {
                mode.charge = fen * order.quantity;
            }
        }

        let needed = order.supplies_of(&[k as u32]);
        if !needed.any() {
            return Ok(());
        }
        let mut prices = BTreeMap::new();
        modes.retain_mut(|mode| {
            let station = self.station(mode.machine);
            let plant = &station.machine.plant;
            let Some(priced) = prices.entry(plant).or_insert_with(|| state.listed_supplies(order, k, plant))
            else {
                return false;
            };
            (mode.cost, mode.charge) = (mode.cost + priced.total_fen(), mode.charge + priced.total_fen());
            if needed.material {
                let ordered_at = state.review_ends(order, &station.machine).unwrap_or(state.now());
                // As for a review, the extra tick keeps `within_notice` from looking for earlier gaps.
                let ready = self.tick_from(state.supplied_from(order, plant, ordered_at));
                mode.earliest = ready.max(mode.earliest + i64::from(!station.notices.is_empty()));
            }
            true
        });
        if modes.is_empty() { Err(state.unsupplied(order, k, prices.into_keys().collect())) } else { Ok(()) }
    }

    /// Adds a booked operation's supplies to the price of its modes.
    pub(super) fn supply_booked(&self, state: View<'_>, lot: &Booking, k: usize, modes: &mut [Mode]) {
        if state.chosen_supplies(lot).any() {
            for mode in modes {
                let fen = state.supplies_fen_at(lot, k, self.plant_of_mode(mode)).unwrap_or(0);
                (mode.cost, mode.charge) = (mode.cost + fen, mode.charge + fen);
            }
        }
    }
}
