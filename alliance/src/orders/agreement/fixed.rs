//! Fixed prices for good pieces. One replaces an operation's setup and run time while that stays at the plant which stated it.

use crate::base::id::{BookingId, MachineId, PlantId};
use crate::base::refusal::{Reason, Refusal, within};
use crate::command::Command;
use crate::orders::booking::Booking;
use crate::orders::order::Order;
use crate::state::State;
use millpool_messages::msg;
use std::sync::Arc;

/// Most that a lot may cost at a fixed price, so that sums cannot overflow.
const LOT_MAX_FEN: i64 = 100_000_000_000;

/// One operation's part of a plant's price.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct FixedPrice {
    /// Index in the route.
    pub operation: u32,
    /// The plant.
    pub plant: PlantId,
    /// For each good piece.
    pub fen_per_piece: i64,
}

/// A lot's fixed prices.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LotPrices {
    /// The lot.
    pub lot: BookingId,
    /// The prices.
    pub prices: Vec<FixedPrice>,
}

/// The fixed prices in the answers to an enquiry.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct OfferedPrice {
    /// The enquiry.
    pub enquiry: String,
    /// Those of all plants.
    pub prices: Vec<FixedPrice>,
}

/// The fixed price in an open counter.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ProposedPrice {
    /// The job.
    pub job: u32,
    /// For its unfinished operations together.
    pub fen_per_piece: i64,
}

/// A counter or an answer with a fixed price, for which their released types have no room.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Priced {
    /// The counter or the answer.
    pub command: Command,
    /// For each good piece.
    pub fen_per_piece: i64,
}

/// Divides a plant's price among some operations by their stated times.
pub(crate) fn divided(
    order: &Order,
    operations: &[u32],
    plant: &PlantId,
    fen_per_piece: i64,
) -> Result<Vec<FixedPrice>, Refusal> {
    within("fen_per_piece", fen_per_piece, 1, LOT_MAX_FEN / order.quantity.max(1))?;
    let weight = |k: &u32| i128::from(order.route[*k as usize].lot_time_s(order.quantity).max(1));

    let mut left_fen = fen_per_piece;
    let mut prices = Vec::new();
    for (index, k) in operations.iter().enumerate() {
        let fen =
            (i128::from(left_fen) * weight(k) / operations[index..].iter().map(weight).sum::<i128>()) as i64;
        left_fen -= fen;
        prices.push(FixedPrice { operation: *k, plant: plant.clone(), fen_per_piece: fen });
    }
    Ok(prices)
}

pub(crate) fn not_fixable(fen_per_piece: i64) -> Refusal {
    let accepted = msg!(
        "accepted-no-fixed-price",
        "0 here; a fixed price is for an answer or a counter on an order under fair outcomes, and not for a remake"
    );
    Refusal::of_field(Reason::InvalidField, "fen_per_piece", fen_per_piece, accepted)
}

fn find<'a>(prices: &'a [FixedPrice], k: usize, plant: &PlantId) -> Option<&'a FixedPrice> {
    prices.iter().find(|it| it.operation as usize == k && it.plant == *plant)
}

impl State {
    pub(crate) fn fixed_prices(&self, lot: BookingId) -> &[FixedPrice] {
        self.agreements.fixed.get(&lot).map_or(&[], |row| &row.prices)
    }

    /// What a plant gets for all pieces of a booked operation; None if it is paid by use.
    #[doc(hidden)]
    pub fn fixed_fen(&self, lot: &Booking, k: usize, plant: &PlantId) -> Option<i64> {
        Some(find(self.fixed_prices(lot.id), k, plant)?.fen_per_piece * lot.order.quantity)
    }

    /// The price of a piece for an order that books a plant's answer, or that amends or remakes work with a fixed price.
    #[doc(hidden)]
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

    /// Replaces the prices in a plant's answer.
    pub(crate) fn offer_prices(&mut self, enquiry: &String, plant: &PlantId, mut prices: Vec<FixedPrice>) {
        let old = self.agreements.offered.take(enquiry);
        prices.extend(old.iter().flat_map(|row| &row.prices).filter(|it| it.plant != *plant).cloned());

        if !prices.is_empty() {
            self.agreements
                .offered
                .put(enquiry.clone(), Arc::new(OfferedPrice { enquiry: enquiry.clone(), prices }));
        }
    }

    pub(crate) fn forget_offered_prices(&mut self, enquiry: &String) {
        self.agreements.offered.take(enquiry);
    }

    /// The fixed price in a job's open counter.
    #[doc(hidden)]
    pub fn proposed_fen_per_piece(&self, booking: BookingId, job: u32) -> Option<i64> {
        self.sheet(booking)?.proposed.iter().find(|it| it.job == job).map(|it| it.fen_per_piece)
    }

    pub(crate) fn propose_price(&mut self, booking: BookingId, job: u32, fen_per_piece: Option<i64>) {
        if let Some(sheet) = self.sheet_mut(booking) {
            sheet.proposed.retain(|it| it.job != job);
            sheet.proposed.extend(fen_per_piece.map(|fen_per_piece| ProposedPrice { job, fen_per_piece }));
        }
    }
}
