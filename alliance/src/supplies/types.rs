//! Price lists, and the supplies of booked lots. Amounts include VAT.

use crate::base::id::{BookingId, PlantId};
use crate::orders::agreement::FixedPrice;
use crate::orders::order::Order;

/// Most that one supply of a lot can cost, so that sums cannot overflow.
const SUPPLY_MAX_FEN: i128 = 100_000_000_000;

/// A plant's price for a material, an outside step or delivery.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct SupplyRate {
    /// The name that the plant has entered; for delivery, its area.
    pub name: String,
    /// The catalogue id by which orders match it.
    pub id: String,
    /// Per kilogram of blanks.
    pub fen_per_kg: i64,
    /// Per piece.
    pub fen_per_piece: i64,
    /// The least for one lot.
    pub minimum_fen: i64,
    /// Working days for a material, and calendar days for an outside step.
    pub lead_days: u32,
}

impl SupplyRate {
    /// The price for an order as one lot; None if it is too large to book.
    pub(super) fn fen(&self, order: &Order) -> Option<i64> {
        let grams = i128::from(order.mass_g) * i128::from(order.quantity);
        let by_mass = (grams.saturating_mul(self.fen_per_kg.into()).saturating_add(999)) / 1000;
        let fen = by_mass + i128::from(self.fen_per_piece) * i128::from(order.quantity);
        (fen <= SUPPLY_MAX_FEN).then(|| self.minimum_fen.max(fen as i64))
    }
}

/// What a plant provides besides machining.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct PriceList {
    /// Materials.
    pub materials: Vec<SupplyRate>,
    /// Outside steps.
    pub outside_steps: Vec<SupplyRate>,
    /// Delivery of the parts.
    pub delivery: Option<SupplyRate>,
    /// The revision of the last change. In a command: the revision that it replaces.
    pub revision: u64,
}

/// A plant with its list.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PlantPrices {
    /// The plant.
    pub plant: PlantId,
    /// Its list.
    pub list: PriceList,
}

/// What supplies cost for a number of pieces.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct PricedSupplies {
    /// The pieces.
    pub quantity: i64,
    /// The blanks.
    pub material_fen: i64,
    /// The outside step before the first operation.
    pub step_before_fen: i64,
    /// Outside steps after operations.
    pub step_after_fen: i64,
    /// Delivery.
    pub delivery_fen: i64,
}

impl PricedSupplies {
    /// All outside steps.
    pub fn outside_steps_fen(&self) -> i64 {
        self.step_before_fen + self.step_after_fen
    }

    /// The sum.
    pub fn total_fen(&self) -> i64 {
        self.material_fen + self.outside_steps_fen() + self.delivery_fen
    }

    /// The amounts times `part` over `whole`, rounded down.
    pub(crate) fn scaled(self, part: i64, whole: i64) -> PricedSupplies {
        let scale = |fen| (i128::from(fen) * i128::from(part) / i128::from(whole.max(1))) as i64;
        let [material_fen, step_before_fen, step_after_fen, delivery_fen] =
            [self.material_fen, self.step_before_fen, self.step_after_fen, self.delivery_fen].map(scale);
        PricedSupplies { material_fen, step_before_fen, step_after_fen, delivery_fen, ..self }
    }

    /// The share of some of its pieces.
    pub(crate) fn for_pieces(self, quantity: i64) -> PricedSupplies {
        PricedSupplies { quantity, ..self.scaled(quantity, self.quantity) }
    }
}

impl std::iter::Sum for PricedSupplies {
    fn sum<I: Iterator<Item = Self>>(all: I) -> Self {
        all.fold(PricedSupplies::default(), |sum, more| PricedSupplies {
            quantity: sum.quantity.max(more.quantity),
            material_fen: sum.material_fen + more.material_fen,
            step_before_fen: sum.step_before_fen + more.step_before_fen,
            step_after_fen: sum.step_after_fen + more.step_after_fen,
            delivery_fen: sum.delivery_fen + more.delivery_fen,
        })
    }
}

/// An operation's supplies, which keep their price while it stays at its plant.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct AgreedSupplies {
    /// Where it is placed, or was last.
    pub plant: PlantId,
    /// Their price there.
    pub priced: PricedSupplies,
    /// The rates behind that price.
    pub rates: PriceList,
}

/// The supplies of one lot.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LotSupplies {
    /// The lot.
    pub lot: BookingId,
    /// Their part of its promised price.
    pub promised: PricedSupplies,
    /// One per operation; none if it only pays for a delivery that it has left.
    pub operations: Vec<AgreedSupplies>,
    /// When the blanks are ready for the first operation; 0 until that is placed.
    pub material_at: i64,
}

/// What an order takes over from the lots that it replaces or remakes.
#[derive(Debug)]
pub(crate) struct Earlier {
    pub(super) order: Order,
    pub(super) agreed: Vec<AgreedSupplies>,
    /// The supplier, the pieces, and when they are ready.
    pub(super) blanks: Vec<(PlantId, i64, i64)>,
    pub(super) fixed: Vec<FixedPrice>,
}
