//! Which fixed prices hold for a lot, an answer or an amendment.

use super::fixed::{FixedPrice, LotPrices, OfferTerms, OfferedPrice, ProposedPrice};
use super::lines::LineKind;
use crate::base::id::{BookingId, MachineId, PlantId};
use crate::orders::booking::Booking;
use crate::orders::order::Order;
use crate::state::State;
use std::sync::Arc;

fn find<'a>(prices: &'a [FixedPrice], k: usize, plant: &PlantId) -> Option<&'a FixedPrice> {
    prices.iter().find(|it| it.operation as usize == k && it.plant == *plant)
}

/// Whether an operation of `new` is that of `old` on the same workpiece, and takes no longer.
fn is_same_operation(old: &Order, new: &Order, k: usize) -> bool {
    let is_same_piece = old.material == new.material && old.size == new.size;

    is_same_piece
        && old.route.get(k).zip(new.route.get(k)).is_some_and(|(was, is)| {
            was.class == is.class && is.lot_time_s(new.quantity) <= was.lot_time_s(new.quantity)
        })
}

impl State {
    /// The fixed prices that hold for an amendment or a remake: one for each operation and plant.
    pub(crate) fn carried_prices(&self, booking: BookingId, order: &Order) -> Vec<FixedPrice> {
        let lots = self.lots(&booking.whole());
        let mut carried = Vec::new();

        for lot in &lots {
            for price in self.fixed_prices(lot.id) {
                let k = price.operation as usize;
                if is_same_operation(&lot.order, order, k) && find(&carried, k, &price.plant).is_none() {
                    carried.push(FixedPrice { fen_per_piece: self.mean_fen(&lots, price), ..price.clone() });
                }
            }
        }
        carried
    }

    /// What a piece of this operation costs at this plant. Its sub-lots can have other prices, or be paid by use.
    fn mean_fen(&self, lots: &[Arc<Booking>], price: &FixedPrice) -> i64 {
        let k = price.operation as usize;
        let mut fen = 0_i64;
        let mut pieces = 0;

        for lot in lots.iter().filter(|lot| !lot.is_remake) {
            let station = lot.steps[k].place.as_ref().and_then(|place| self.stations().get(&place.machine));
            if station.is_some_and(|it| it.machine.plant == price.plant) {
                let lines = self.price_lines(lot.id).into_iter().flat_map(|priced| priced.of(lot.id));
                let work = lines.filter(|it| {
                    it.operation == price.operation
                        && matches!(it.kind, LineKind::Machining | LineKind::Setup)
                });
                fen +=
                    self.fixed_fen(lot, k, &price.plant).unwrap_or_else(|| work.map(|it| it.pay_fen).sum());
                pieces += lot.order.quantity;
            }
        }
        fen.checked_div(pieces).unwrap_or(price.fen_per_piece)
    }

    /// Whether a lot that replaces `old` on these machines has its fixed prices.
    pub(crate) fn keeps_fixed_prices(&self, old: &Booking, order: &Order, chain: &[MachineId]) -> bool {
        chain.iter().enumerate().all(|(k, machine)| {
            let Some(station) = self.stations().get(machine) else { return true };
            let plant = &station.machine.plant;
            find(self.fixed_prices(old.id), k, plant).map(|it| it.fen_per_piece)
                == self.offered_fen_per_piece(order, k, plant)
        })
    }

    /// Whether this entry has ended a plant's fixed price, or left it fewer pieces to cover its setup.
    pub(crate) fn has_cut_fixed_price(&self, lot: BookingId, plant: &PlantId) -> bool {
        let Some((old, new)) = self.bookings().was(&lot).zip(self.bookings().get(&lot)) else { return false };
        let agreed = self.agreements.fixed.was(&lot).into_iter().flat_map(|row| &row.prices);

        let has_too_few =
            new.order.quantity < old.order.quantity && !self.ask_is_nearby_quantity(&new.order, plant);

        agreed
            .filter(|it| it.plant == *plant)
            .any(|it| has_too_few || self.fixed_fen(new, it.operation as usize, plant).is_none())
    }

    /// Whether this entry has changed the drawings or the note for which a plant has fixed its price.
    pub(crate) fn has_revised_fixed_work(&self, lot: BookingId, plant: &PlantId) -> bool {
        let Some((old, new)) = self.bookings().was(&lot).zip(self.bookings().get(&lot)) else { return false };
        if !self.fixed_prices(lot).iter().any(|price| price.plant == *plant) {
            return false;
        }

        let was = old.order.details.clone().unwrap_or_default();
        let is = new.order.details.clone().unwrap_or_default();
        was.drawings != is.drawings || was.note != is.note
    }

    pub(crate) fn fixed_prices(&self, lot: BookingId) -> &[FixedPrice] {
        self.agreements.fixed.get(&lot).map_or(&[], |row| &row.prices)
    }

    /// What a plant gets for all pieces of a booked operation; None if it is paid by use.
    pub fn fixed_fen(&self, lot: &Booking, k: usize, plant: &PlantId) -> Option<i64> {
        Some(find(self.fixed_prices(lot.id), k, plant)?.fen_per_piece * lot.order.quantity)
    }

    /// The price of a piece for an order that books a plant's answer, or that amends or remakes work with a fixed price.
    pub fn offered_fen_per_piece(&self, order: &Order, k: usize, plant: &PlantId) -> Option<i64> {
        let answered = || {
            let offered = self.agreements.offered.get(&order.options.as_ref()?.answer.as_ref()?.enquiry)?;
            find(&offered.prices, k, plant).filter(|_| self.ask_has_plant_times(order, plant))
        };
        Some(find(self.earlier_prices(order), k, plant).or_else(answered)?.fen_per_piece)
    }

    /// Records those prices for a lot that is about to be placed.
    pub(crate) fn promise_fixed_prices(
        &mut self,
        lot: BookingId,
        order: &Order,
        placement: &[(MachineId, i64)],
    ) {
        let price = |(k, (machine, _)): (usize, &(MachineId, i64))| {
            let plant = &self.stations().get(machine)?.machine.plant;
            let fen_per_piece = self.offered_fen_per_piece(order, k, plant)?;
            Some(FixedPrice { operation: k as u32, plant: plant.clone(), fen_per_piece })
        };
        self.set_fixed_prices(lot, placement.iter().enumerate().filter_map(price).collect());
    }

    pub(crate) fn set_fixed_prices(&mut self, lot: BookingId, prices: Vec<FixedPrice>) {
        if prices.is_empty() {
            self.agreements.fixed.take(&lot);
        } else {
            self.agreements.fixed.put(lot, Arc::new(LotPrices { lot, prices }));
        }
    }

    /// The terms of a plant's answer, if it has a fixed price.
    pub fn offer_terms(&self, enquiry: &str, plant: &PlantId) -> Option<&OfferTerms> {
        self.agreements.offered.get(enquiry)?.terms.iter().find(|terms| terms.plant == *plant)
    }

    /// The price of a piece in a plant's answer; 0 if it is paid by use.
    pub fn answered_fen_per_piece(&self, enquiry: &str, plant: &PlantId) -> i64 {
        let prices = self.agreements.offered.get(enquiry).into_iter().flat_map(|offered| &offered.prices);
        prices.filter(|price| price.plant == *plant).map(|price| price.fen_per_piece).sum()
    }

    /// Replaces the prices in a plant's answer.
    pub(crate) fn offer_prices(
        &mut self,
        enquiry: &String,
        plant: &PlantId,
        mut prices: Vec<FixedPrice>,
        terms: Option<OfferTerms>,
    ) {
        let mut terms = Vec::from_iter(terms);
        if let Some(old) = self.agreements.offered.take(enquiry) {
            prices.extend(old.prices.iter().filter(|it| it.plant != *plant).cloned());
            terms.extend(old.terms.iter().filter(|it| it.plant != *plant).cloned());
        }

        if !prices.is_empty() {
            let offered = OfferedPrice { enquiry: enquiry.clone(), prices, terms };
            self.agreements.offered.put(enquiry.clone(), Arc::new(offered));
        }
    }

    pub(crate) fn forget_offered_prices(&mut self, enquiry: &String) {
        self.agreements.offered.take(enquiry);
    }

    /// The fixed price in a job's open counter.
    pub fn proposed_fen_per_piece(&self, booking: BookingId, job: u32) -> Option<i64> {
        self.price_lines(booking)?.proposed.iter().find(|it| it.job == job).map(|it| it.fen_per_piece)
    }

    pub(crate) fn propose_price(&mut self, booking: BookingId, job: u32, fen_per_piece: Option<i64>) {
        if let Some(priced) = self.price_lines_mut(booking) {
            priced.proposed.retain(|it| it.job != job);
            priced.proposed.extend(fen_per_piece.map(|fen_per_piece| ProposedPrice { job, fen_per_piece }));
        }
    }
}
