//! An amendment or a remake keeps its booking's rates, and an amendment the material that is ordered already.

use super::types::{AgreedSupplies, Earlier, PriceList};
use crate::base::id::{BookingId, PlantId};
use crate::orders::agreement::FixedPrice;
use crate::orders::booking::Booking;
use crate::orders::lots::Whole;
use crate::orders::order::Order;
use crate::state::State;
use std::sync::Arc;

impl Order {
    /// Whether the plant supplies the same blanks for both.
    pub(crate) fn has_blanks_of(&self, other: &Order) -> bool {
        let blanks = |order: &Order| (order.supplies.material, order.size, order.mass_g);
        self.material == other.material && blanks(self) == blanks(other)
    }
}

impl State {
    /// A copy for planning `order` as the replacement of a booking's lots, or as its remake.
    pub fn continuing(&self, booking: BookingId, order: &Order, is_remake: bool) -> State {
        let mut state = self.clone();
        state.supplies.earlier = self.continued(booking, order, is_remake);
        state
    }

    /// Runs `place`, which places `order` in the same way.
    pub(crate) fn while_continuing<R>(
        &mut self,
        booking: BookingId,
        order: &Order,
        is_remake: bool,
        place: impl FnOnce(&mut State) -> R,
    ) -> R {
        self.supplies.earlier = self.continued(booking, order, is_remake);
        let placed = place(self);
        self.supplies.earlier = None;
        placed
    }

    /// A copy for planning further pieces beside a booking's lots. They take over only its fixed prices.
    pub fn adding_to(&self, booking: BookingId, order: &Order) -> State {
        let mut state = self.clone();
        state.supplies.earlier = self.with_carried_prices(booking, order, None);
        state
    }

    /// Runs `place`, which places them in the same way.
    pub(crate) fn while_adding_to<R>(
        &mut self,
        booking: BookingId,
        order: &Order,
        place: impl FnOnce(&mut State) -> R,
    ) -> R {
        self.supplies.earlier = self.with_carried_prices(booking, order, None);
        let placed = place(self);
        self.supplies.earlier = None;
        placed
    }

    fn continued(&self, booking: BookingId, order: &Order, is_remake: bool) -> Option<Arc<Earlier>> {
        let supplies = self.earlier(booking, order, is_remake).or_else(|| self.taken_over(booking, order));
        self.with_carried_prices(booking, order, supplies)
    }

    fn with_carried_prices(
        &self,
        booking: BookingId,
        order: &Order,
        supplies: Option<Arc<Earlier>>,
    ) -> Option<Arc<Earlier>> {
        let fixed = self.carried_prices(booking, order);
        if fixed.is_empty() {
            return supplies;
        }

        let agreed = supplies.as_ref().map(|it| it.agreed.clone()).unwrap_or_default();
        let blanks = supplies.map(|it| it.blanks.clone()).unwrap_or_default();
        Some(Arc::new(Earlier { order: order.clone(), fixed, agreed, blanks }))
    }

    /// None for more pieces or other blanks, which are a new purchase.
    fn earlier(&self, booking: BookingId, order: &Order, is_remake: bool) -> Option<Arc<Earlier>> {
        let lots = self.lots(&booking.whole());
        let whole = Whole::of(&lots).filter(|whole| order.quantity <= whole.quantity())?;
        if !order.supplies.any() {
            return None;
        }

        let old = &whole.first.order;
        let is_ordered = !is_remake
            && (&old.outside_step_before, old.wait_before_s)
                == (&order.outside_step_before, order.wait_before_s);
        let rows = || lots.iter().filter_map(|lot| Some((lot, self.supplies.lots.get(&lot.id)?)));
        let stock = |lot: &Booking, at| Some((self.material_supplier(lot)?.clone(), lot.order.quantity, at));
        order.has_blanks_of(old).then(|| {
            Arc::new(Earlier {
                order: order.clone(),
                fixed: Vec::new(),
                agreed: rows().flat_map(|(_, row)| row.operations.clone()).collect(),
                blanks: rows()
                    .filter(|_| is_ordered)
                    .filter_map(|(lot, row)| stock(lot, row.material_at))
                    .collect(),
            })
        })
    }

    /// For a new purchase: the delivery rates of stand-ins that list none, and have taken the agreed one over.
    fn taken_over(&self, booking: BookingId, order: &Order) -> Option<Arc<Earlier>> {
        self.agreement(booking).filter(|agreement| agreement.supplies.delivery)?;
        let lots = self.lots(&booking);
        let agreed = lots.iter().filter_map(|lot| self.supplies.lots.get(&lot.id)?.operations.last());
        let unlisted =
            agreed.filter(|it| self.price_list(&it.plant).is_none_or(|list| list.delivery.is_none()));

        let only_delivery = |it: &AgreedSupplies| AgreedSupplies {
            rates: PriceList { delivery: it.rates.delivery.clone(), ..PriceList::default() },
            ..it.clone()
        };
        Some(Arc::new(Earlier {
            order: order.clone(),
            agreed: unlisted.map(only_delivery).collect(),
            blanks: Vec::new(),
            fixed: Vec::new(),
        }))
    }

    /// Other work that moves to make room has its own supplies.
    pub(super) fn earlier_for(&self, order: &Order) -> Option<&Earlier> {
        self.supplies
            .earlier
            .as_deref()
            .filter(|it| it.order.reference == order.reference && it.order.has_blanks_of(order))
    }

    /// The fixed prices that an order takes over.
    pub(crate) fn earlier_prices(&self, order: &Order) -> &[FixedPrice] {
        self.earlier_for(order).map_or(&[], |earlier| &earlier.fixed)
    }

    /// When a plant has an order's blanks, if it has ordered enough of them already.
    pub(super) fn ordered_blanks_at(&self, order: &Order, plant: &PlantId) -> Option<i64> {
        let own = self.earlier_for(order)?.blanks.iter().filter(|(supplier, ..)| supplier == plant);
        let (pieces, at) = own.fold((0_i64, 0_i64), |sum, (_, pieces, at)| (sum.0 + pieces, sum.1.max(*at)));
        (pieces >= order.quantity).then_some(at)
    }
}
