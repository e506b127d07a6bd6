//! Joining and leaving shared deliveries.
//!
//! Orders share one if they have the same buyer, reference and address, end at the same plant, and are promised for the same day.

use super::types::{PricedSupplies, SupplyRate};
use crate::base::id::BookingId;
use crate::orders::agreement::SharedDelivery;
use crate::orders::booking::Booking;
use crate::orders::order::Order;
use crate::state::State;
use std::sync::Arc;

/// How a booking has come by its lots.
#[derive(Clone, Copy)]
pub(crate) enum Placed<'a> {
    /// They are new, and each is priced with a delivery of its own.
    Anew,
    /// An amendment has kept them. This was the first.
    AsBefore(&'a Booking),
}

/// A delivery as it would be with one more order.
struct Joined {
    payer: BookingId,
    /// In the payer's agreement; None if the payer has travelled alone so far.
    index: Option<usize>,
    delivery: SharedDelivery,
}

fn address(order: &Order) -> &str {
    order.details.as_ref().map_or("", |details| details.delivery_address.trim())
}

fn has_same_destination(a: &Order, b: &Order) -> bool {
    a.reference.trim() == b.reference.trim() && address(a) == address(b)
}

/// Sets the delivery of `quantity` pieces, which may be a part of those that were priced.
fn set_delivery(priced: &mut PricedSupplies, quantity: i64, delivery_fen: i64) {
    *priced = PricedSupplies { delivery_fen, ..priced.for_pieces(quantity) };
}

impl State {
    /// Whether an order's price can depend on the other orders of its purchase.
    #[doc(hidden)]
    pub fn may_share_delivery(&self, order: &Order, lot: Option<BookingId>) -> bool {
        self.promises_arrival(order, lot) && !order.reference.trim().is_empty()
    }

    /// Prices the delivery of a new or amended booking that is about to be promised for `by`.
    pub(crate) fn share_deliveries(&mut self, id: BookingId, by: i64, placed: Placed<'_>) {
        let lots = self.lots(&id);
        if let Placed::AsBefore(was) = placed {
            let is_same =
                has_same_destination(&was.order, &lots[0].order) && self.is_same_day(was.promise.by, by);
            if is_same || !was.order.supplies().delivery || lots.iter().any(|lot| self.ask_has_left(lot.id)) {
                return;
            }
        }

        let has_shared = self.shares_delivery(id);
        if has_shared {
            self.leave_deliveries(id);
        }

        // The first lot comes last, because it also pays for the deliveries that no lot has rejoined.
        for lot in lots.iter().rev() {
            let lone_fen = self.lone_delivery_fen(lot);
            let shared_fen = self.fen_without_minimum(lot);
            let joined = self.delivery_for(lot, by).filter(|it| it.payer == id || shared_fen < lone_fen);
            if joined.is_none() && !has_shared {
                continue;
            }

            let fen = if joined.as_ref().is_some_and(|it| it.payer != id) { shared_fen } else { lone_fen };
            if let Some(joined) = joined {
                self.join_delivery(id, joined);
            }
            self.set_delivery_pay(lot, fen);

            let left_fen: i64 = self.left_delivery_lines(lot).iter().map(|line| line.pay_fen).sum();
            self.set_delivery_price(lot, fen + left_fen);
        }
    }

    /// Follows a change of a lot that shares a delivery. One that `has_moved` joins the orders at its new plant.
    pub(super) fn follow_delivery(&mut self, lot: &Booking, has_moved: bool) {
        if has_moved && let Some(joined) = self.delivery_for(lot, lot.promise.by) {
            let fen = self.fen_without_minimum(lot).max(self.promised_supplies(lot).delivery_fen);
            if fen < self.delivery_pay_fen(lot) && joined.payer != lot.id.whole() {
                self.join_delivery(lot.id.whole(), joined);
                self.set_delivery_pay(lot, fen);
            }
        }

        let payers = self.agreement(lot.id).map(|it| it.delivered_with.clone()).unwrap_or_default();
        self.on_delivery_changed(&payers);
    }

    fn fen_without_minimum(&self, lot: &Booking) -> i64 {
        let rate = self.agreed_delivery_rate(lot).map(|rate| SupplyRate { minimum_fen: 0, ..rate.clone() });
        rate.and_then(|rate| rate.fen(&lot.order)).unwrap_or(0)
    }

    /// The first delivery of its purchase that a lot can join if it is promised for `by`.
    fn delivery_for(&self, lot: &Booking, by: i64) -> Option<Joined> {
        let plant =
            self.delivering_plant(lot).filter(|_| self.may_share_delivery(&lot.order, Some(lot.id)))?;
        let minimum_fen = self.agreed_delivery_rate(lot)?.minimum_fen;
        let goes_along = |other: &&Arc<Booking>| {
            other.id != lot.id.whole()
                && other.buyer == lot.buyer
                && has_same_destination(&other.order, &lot.order)
                && self.is_same_day(other.promise.by, by)
                && self.delivering_plant(other) == Some(plant)
                && self.has_lines(other.id)
        };

        self.bookings_by_reference(&lot.order.reference)
            .filter(goes_along)
            .filter_map(|other| self.joined_with(other, lot.id.whole(), by))
            .find(|joined| joined.delivery.minimum_fen >= minimum_fen || joined.payer == lot.id.whole())
    }

    fn joined_with(&self, other: &Booking, id: BookingId, by: i64) -> Option<Joined> {
        let mut joined = match self.delivery_of(other) {
            Some(it) => Joined { payer: it.payer, index: Some(it.index), delivery: it.delivery.clone() },
            None => Joined { payer: other.id, index: None, delivery: self.lone_delivery(other)? },
        };
        let delivery = &mut joined.delivery;

        // A buyer that pays for overtime has bought the hour, and not only the day.
        let is_rush = |id: &BookingId| self.agreed_overtime_fen(*id) > 0;
        let delays_rush =
            by < delivery.due && is_rush(&id) || by > delivery.due && delivery.orders.iter().any(is_rush);
        let has_left = self.carried_lots(delivery).any(|lot| self.ask_has_left(lot.id));
        if delays_rush || has_left || !self.is_same_day(delivery.due, by) {
            return None;
        }

        delivery.due = delivery.due.max(by);
        if let Err(at) = delivery.orders.binary_search(&id) {
            delivery.orders.insert(at, id);
        }
        Some(joined)
    }

    /// The delivery of a lot that travels alone; None unless that pays the whole minimum.
    fn lone_delivery(&self, lot: &Booking) -> Option<SharedDelivery> {
        let plant = self.delivering_plant(lot)?.clone();
        let minimum_fen = self.agreed_delivery_rate(lot)?.minimum_fen;

        (self.delivery_pay_fen(lot) >= minimum_fen).then(|| SharedDelivery {
            plant,
            minimum_fen,
            due: lot.promise.by,
            orders: vec![lot.id],
        })
    }

    fn join_delivery(&mut self, id: BookingId, Joined { payer, index, delivery }: Joined) {
        let was_due = index.and_then(|index| Some(self.agreement(payer)?.deliveries[index].due));
        if was_due != Some(delivery.due) {
            self.on_delivery_changed(&delivery.orders);
        }

        self.edit_deliveries(payer, |agreement| match index {
            Some(index) => agreement.deliveries[index] = delivery,
            None => agreement.deliveries.push(delivery),
        });
        self.edit_deliveries(id, |agreement| {
            if payer != id && !agreement.delivered_with.contains(&payer) {
                agreement.delivered_with.push(payer);
            }
        });
    }

    fn leave_deliveries(&mut self, id: BookingId) {
        let mut payers = vec![id];
        self.edit_deliveries(id, |agreement| payers.append(&mut agreement.delivered_with));
        payers.retain(|payer| self.agreement(*payer).is_some());

        for payer in &payers {
            self.edit_deliveries(*payer, |agreement| {
                agreement.deliveries.iter_mut().for_each(|it| it.orders.retain(|order| *order != id));
                agreement.deliveries.retain(|it| !it.orders.is_empty());
            });
        }
        self.on_delivery_changed(&payers);
    }

    fn set_delivery_pay(&mut self, lot: &Booking, fen: i64) {
        let row = self.supplies.lots.get_mut(&lot.id).map(Arc::make_mut);
        if let Some(last) = row.and_then(|row| row.operations.last_mut()) {
            set_delivery(&mut last.priced, lot.order.quantity, fen);
        }
    }

    fn set_delivery_price(&mut self, lot: &Booking, fen: i64) {
        let mut priced = lot.clone();
        priced.promise.price.processing_fen += fen - self.promised_supplies(lot).delivery_fen;

        if let Some(row) = self.supplies.lots.get_mut(&lot.id).map(Arc::make_mut) {
            set_delivery(&mut row.promised, lot.order.quantity, fen);
        }
        self.put_booking(priced);
    }
}
