//! Joining and leaving shared deliveries.
//!
//! Orders share one if they have the same buyer, purchase and address, end at the same plant, and are promised for the same day.
//! It is due at the earliest of their promises, so the plan must have all of them ready for that. Sub-lots can also join
//! their order's first lot.

use super::types::{LotSupplies, PricedSupplies, SupplyRate};
use crate::base::id::BookingId;
use crate::orders::agreement::SharedDelivery;
use crate::orders::booking::{Booking, Status};
use crate::orders::order::Order;
use crate::state::{BookingRule, State};
use std::cmp::Ordering;
use std::sync::Arc;

/// How a booking has come by its lots.
#[derive(Clone, Copy)]
pub(crate) enum Placed<'a> {
    /// They are new, and each is priced with a delivery of its own.
    New,
    /// An amendment has kept them. This was the first.
    AsBefore(&'a Booking),
}

/// A delivery as it would be with one more order.
struct Joined {
    payer: BookingId,
    /// In the payer's agreement; None if the payer has travelled alone so far.
    index: Option<usize>,
    delivery: SharedDelivery,
    /// What the new order pays, unless it is the payer.
    fen: i64,
}

/// The delivery address, without spaces and line breaks.
fn address(order: &Order) -> impl Iterator<Item = char> {
    order.details.iter().flat_map(|details| details.delivery_address.chars()).filter(|c| !c.is_whitespace())
}

fn has_same_destination(a: &Order, b: &Order) -> bool {
    a.is_same_purchase(b) && address(a).eq(address(b))
}

/// Sets the delivery of `quantity` pieces, which may be a part of those that were priced.
fn set_delivery(priced: &mut PricedSupplies, quantity: i64, delivery_fen: i64) {
    *priced = PricedSupplies { delivery_fen, ..priced.for_pieces(quantity) };
}

impl State {
    /// Whether an order's price can depend on the other orders of its purchase.
    pub fn may_share_delivery(&self, order: &Order, lot: Option<BookingId>) -> bool {
        self.promises_arrival(order, lot) && !order.reference.trim().is_empty()
    }

    /// Prices the delivery of a new or amended booking that is about to be promised for `by`.
    pub(crate) fn share_deliveries(&mut self, id: BookingId, by: i64, placed: Placed<'_>) {
        let lots = self.lots(&id);
        if let Placed::AsBefore(was) = placed {
            let is_same = has_same_destination(&was.order, &lots[0].order) && was.promise.by == by;
            if is_same || !was.order.supplies.delivery || lots.iter().any(|lot| self.ask_has_left(lot.id)) {
                return;
            }
        }

        let has_shared = self.shares_delivery(id);
        let old_payers = self.joined_payers(id);
        if has_shared {
            self.leave_deliveries(id);
            // Its sub-lots can join the first lot only if that pays a whole minimum.
            self.set_delivery_pay(&lots[0], self.lone_delivery_fen(&lots[0]));
        }

        // The first lot comes last, because it also pays for the deliveries that no lot has rejoined.
        for lot in lots.iter().rev() {
            let lone_fen = self.lone_delivery_fen(lot);
            let pays_for_sub_lots = self.delivery_payer(lot) == Some(lot.id);
            let is_worthwhile = |it: &Joined| (it.payer == id && it.index.is_some()) || it.fen < lone_fen;
            let joined = self.delivery_for(lot, by).filter(|it| !pays_for_sub_lots && is_worthwhile(it));
            if joined.is_none() && !has_shared {
                continue;
            }

            let fen = joined.as_ref().filter(|it| it.payer != lot.id).map_or(lone_fen, |it| it.fen);
            if let Some(joined) = joined {
                self.join_delivery(id, joined);
            }
            self.set_delivery_pay(lot, fen);
            self.set_delivery_price(lot, fen + self.left_deliveries_fen(lot));
        }

        for payer in old_payers {
            self.lower_delivery_price(payer);
        }
    }

    fn joined_payers(&self, id: BookingId) -> Vec<BookingId> {
        self.agreement(id).map(|it| it.delivered_with.clone()).unwrap_or_default()
    }

    fn left_deliveries_fen(&self, lot: &Booking) -> i64 {
        self.left_delivery_lines(lot).iter().map(|line| line.pay_fen).sum()
    }

    /// Takes the trips that no order needs any more out of a payer's price.
    fn lower_delivery_price(&mut self, payer: BookingId) {
        let Some(lot) = self.bookings().get(&payer).filter(|lot| lot.is_open()).cloned() else { return };
        let fen = self.delivery_pay_fen(&lot) + self.left_deliveries_fen(&lot);

        if fen < self.promised_supplies(&lot).delivery_fen {
            self.set_delivery_price(&lot, fen);
        }
    }

    /// Follows a change of a lot that shares a delivery. One that `has_moved` joins the orders at its new plant.
    pub(super) fn reconcile_delivery(&mut self, lot: &Booking, has_moved: bool) {
        if has_moved && let Some(joined) = self.delivery_for(lot, lot.promise.by) {
            let fen = joined.fen.max(self.promised_supplies(lot).delivery_fen);
            if fen < self.delivery_pay_fen(lot) && joined.payer != lot.id.whole() {
                self.join_delivery(lot.id.whole(), joined);
                self.set_delivery_pay(lot, fen);
            }
        }

        let payers = self.joined_payers(lot.id);
        for payer in payers.iter().copied().chain([lot.id.whole()]) {
            self.pass_on_excess(payer);
        }
        self.on_delivery_changed(&payers);
    }

    /// Limits a cancelled payer to its promised delivery price. A stand-in earns the rest with an order that it still delivers.
    fn pass_on_excess(&mut self, payer: BookingId) {
        let lots = self.lots(&payer);
        if !lots.iter().all(|lot| lot.status == Status::Cancelled && lot.order.supplies.delivery) {
            return;
        }

        let mut promised_fen: i64 = lots.iter().map(|lot| self.promised_supplies(lot).delivery_fen).sum();
        for delivery in self.agreement(payer).map(|it| it.deliveries.clone()).unwrap_or_default() {
            let shortfall_fen = self.shortfall_fen(payer, &delivery).unwrap_or(0);
            let Some(next) = self.carried_lots(&delivery).next() else { continue };

            if shortfall_fen > promised_fen {
                let excess_fen = self.below_minimum_fen(&delivery) - promised_fen;
                self.set_delivery_pay(&next, self.delivery_pay_fen(&next) + excess_fen);
                self.on_delivery_changed(&[next.id.whole()]);
            }
            promised_fen = (promised_fen - shortfall_fen).max(0);
        }
    }

    fn fen_without_minimum(&self, lot: &Booking) -> i64 {
        let rate = self.agreed_delivery_rate(lot).map(|rate| SupplyRate { minimum_fen: 0, ..rate.clone() });
        rate.and_then(|rate| rate.fen(&lot.order)).unwrap_or(0)
    }

    /// The first delivery of its purchase that a lot can join if it is promised for `by`.
    fn delivery_for(&self, lot: &Booking, by: i64) -> Option<Joined> {
        let plant =
            self.delivering_plant(lot).filter(|_| self.may_share_delivery(&lot.order, Some(lot.id)))?;
        let goes_along = |other: &&Arc<Booking>| {
            other.id != lot.id
                && other.buyer == lot.buyer
                && has_same_destination(&other.order, &lot.order)
                && self.is_same_day(other.promise.by, by)
                && self.delivering_plant(other) == Some(plant)
        };

        self.bookings_by_purchase(&lot.order)
            .filter(|other| other.id != lot.id.whole() && self.applies(BookingRule::SharedDelivery, other.id))
            .chain(self.bookings().get(&lot.id.whole()))
            .filter(goes_along)
            .find_map(|other| self.joined_with(other, lot, by))
    }

    fn joined_with(&self, other: &Booking, lot: &Booking, by: i64) -> Option<Joined> {
        let (payer, index, mut delivery) = match self.delivery_of(other) {
            Some(it) => (it.payer, Some(it.index), it.delivery.clone()),
            None => (other.id, None, self.lone_delivery(other)?),
        };
        let carried: Vec<_> = self.carried_lots(&delivery).filter(|it| it.id != lot.id).collect();
        let due = carried.iter().map(|it| it.promise.by).min()?;

        let keeps_promises = match by.cmp(&due) {
            Ordering::Less => carried.iter().all(|it| self.can_arrive_by(it, by)),
            Ordering::Equal => true,
            Ordering::Greater => self.can_arrive_by(lot, due),
        };
        let has_left = carried.iter().any(|it| self.ask_has_left(it.id));
        if !keeps_promises || has_left || !self.is_same_day(due, by) {
            return None;
        }

        let paid_fen = carried.iter().map(|it| self.delivery_pay_fen(it)).sum::<i64>()
            + self.shortfall_fen(payer, &delivery).unwrap_or(0);
        delivery.due = due.min(by);
        if let Err(at) = delivery.orders.binary_search(&lot.id.whole()) {
            delivery.orders.insert(at, lot.id.whole());
        }

        let fen = self.fen_without_minimum(lot).max(self.highest_minimum_fen(&delivery) - paid_fen);
        Some(Joined { payer, index, delivery, fen })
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

    fn join_delivery(&mut self, id: BookingId, Joined { payer, index, delivery, .. }: Joined) {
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
        } else if fen > 0 {
            // It has no supplies any more, but pays for a delivery that it has left.
            let promised =
                PricedSupplies { quantity: lot.order.quantity, delivery_fen: fen, ..Default::default() };
            let row = LotSupplies { lot: lot.id, promised, operations: Vec::new(), material_at: 0 };
            self.supplies.lots.put(lot.id, Arc::new(row));
        }
        self.put_booking(priced);
    }
}
