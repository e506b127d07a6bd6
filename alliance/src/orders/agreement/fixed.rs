//! Fixed prices for good pieces. One replaces an operation's setup and run time while that stays at the plant which stated it.

use crate::base::id::{BookingId, PlantId};
use crate::base::refusal::{Reason, Refusal, within};
use crate::orders::order::Order;
use crate::supplies::PriceList;
use millpool_messages::msg;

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
    /// One for each of those plants.
    pub terms: Vec<OfferTerms>,
}

/// What holds with the fixed price in a plant's answer.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct OfferTerms {
    /// The plant.
    pub plant: PlantId,
    /// The rates of its supplies.
    pub rates: PriceList,
    /// The mass of the blank that they are for.
    pub mass_g: u64,
    /// Until then the plant can correct or withdraw it.
    pub firm_from: i64,
    /// Until then it can be booked.
    pub valid_until: i64,
}

/// The fixed price in an open counter.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ProposedPrice {
    /// The job.
    pub job: u32,
    /// For its unfinished operations together.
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
        "0 here; a fixed price is for an answer or a counter, and not for a remake"
    );
    Refusal::of_field(Reason::InvalidField, "fen_per_piece", fen_per_piece, accepted)
}
