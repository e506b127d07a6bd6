//! What a shared delivery carries, and who pays for it. Since format 19.
//!
//! The first order, its payer, has the plant's minimum in its price, and the others pay only by mass and piece. If the payer is
//! cancelled, moved or amended away, it still pays what the others lack of the minimum. So no other order's price rises, and the
//! plant earns at least that minimum. An order with a higher minimum adds the difference.

use super::types::{AgreedSupplies, SupplyRate};
use crate::base::id::{BookingId, PlantId};
use crate::orders::agreement::{Line, LineKind, SharedDelivery};
use crate::orders::booking::{Booking, Status};
use crate::shopfloor::totals::DAY_S;
use crate::state::State;
use std::sync::Arc;

/// A delivery, and where it is stored.
pub(super) struct Found<'a> {
    pub(super) payer: BookingId,
    /// In the payer's agreement.
    pub(super) index: usize,
    pub(super) delivery: &'a SharedDelivery,
}

impl State {
    pub(crate) fn is_same_day(&self, a: i64, b: i64) -> bool {
        let offset_s = i64::from(self.policy.commercial.offset_s());
        a.saturating_add(offset_s).div_euclid(DAY_S) == b.saturating_add(offset_s).div_euclid(DAY_S)
    }

    /// The supplies of a lot's last operation.
    pub(super) fn last_supplies(&self, lot: &Booking) -> Option<&AgreedSupplies> {
        self.supplies.lots.get(&lot.id)?.operations.last()
    }

    pub(super) fn agreed_delivery_rate(&self, lot: &Booking) -> Option<&SupplyRate> {
        self.last_supplies(lot)?.rates.delivery.as_ref()
    }

    /// The plant that delivers a lot's ordered pieces. A hold has none yet, and a remake travels alone.
    pub(super) fn delivering_plant(&self, lot: &Booking) -> Option<&PlantId> {
        let is_ordered = matches!(lot.status, Status::Confirmed | Status::Completed) && !lot.is_remake;
        self.last_supplies(lot).filter(|it| is_ordered && it.rates.delivery.is_some()).map(|it| &it.plant)
    }

    /// What that plant earns for it.
    pub(super) fn delivery_pay_fen(&self, lot: &Booking) -> i64 {
        self.agreed_supplies(lot, lot.steps.len() - 1).delivery_fen
    }

    /// What a lot's delivery would cost by itself.
    pub(super) fn lone_delivery_fen(&self, lot: &Booking) -> i64 {
        self.agreed_delivery_rate(lot).and_then(|rate| rate.fen(&lot.order)).unwrap_or(0)
    }

    /// Whether a booking pays for a shared delivery, or has joined one.
    pub(crate) fn shares_delivery(&self, id: BookingId) -> bool {
        self.agreement(id).is_some_and(|it| !it.deliveries.is_empty() || !it.delivered_with.is_empty())
    }

    /// By how much sharing has lowered a lot's promised price. Negative if it also pays for a delivery that it has left.
    pub fn delivery_saving_fen(&self, lot: &Booking) -> i64 {
        if lot.is_remake || !self.shares_delivery(lot.id) {
            return 0;
        }
        self.lone_delivery_fen(lot) - self.promised_supplies(lot).delivery_fen
    }

    /// The shared delivery that carries a lot.
    pub(super) fn delivery_of(&self, lot: &Booking) -> Option<Found<'_>> {
        let plant = self.delivering_plant(lot)?;
        let own = self.agreement(lot.id)?;
        let others = own.delivered_with.iter().filter_map(|id| self.agreement(*id));
        let carries =
            |it: &SharedDelivery| it.plant == *plant && it.orders.binary_search(&own.booking).is_ok();

        others.chain([own]).find_map(|agreement| {
            let index = agreement.deliveries.iter().position(carries)?;
            Some(Found { payer: agreement.booking, index, delivery: &agreement.deliveries[index] })
        })
    }

    /// The booking that pays the minimum of a lot's shared delivery.
    pub fn delivery_payer(&self, lot: &Booking) -> Option<BookingId> {
        self.delivery_of(lot).map(|found| found.payer)
    }

    /// Whether an operation must stay at its plant, because its parts leave there with other orders.
    pub(crate) fn is_tied_by_delivery(&self, lot: BookingId, operation: u32) -> bool {
        let is_tied =
            |lot: &Arc<Booking>| operation as usize + 1 == lot.steps.len() && self.delivery_of(lot).is_some();
        self.shares_delivery(lot) && self.bookings().get(&lot).is_some_and(is_tied)
    }

    pub(super) fn carried_lots<'a>(
        &'a self,
        delivery: &'a SharedDelivery,
    ) -> impl Iterator<Item = Arc<Booking>> + 'a {
        let lots = delivery.orders.iter().flat_map(|id| self.lots(id));
        lots.filter(|lot| self.delivering_plant(lot) == Some(&delivery.plant))
    }

    pub(super) fn highest_minimum_fen(&self, delivery: &SharedDelivery) -> i64 {
        self.carried_lots(delivery)
            .filter_map(|lot| Some(self.agreed_delivery_rate(&lot)?.minimum_fen))
            .fold(delivery.minimum_fen, i64::max)
    }

    /// What a delivery's lots lack of its highest minimum.
    pub(super) fn below_minimum_fen(&self, delivery: &SharedDelivery) -> i64 {
        let paid_fen: i64 = self.carried_lots(delivery).map(|lot| self.delivery_pay_fen(&lot)).sum();
        self.highest_minimum_fen(delivery) - paid_fen
    }

    /// What a payer owes of that since it has left; None if nothing, or if the delivery carries nothing.
    pub(super) fn shortfall_fen(&self, payer: BookingId, delivery: &SharedDelivery) -> Option<i64> {
        self.carried_lots(delivery).next()?;
        if self.carried_lots(delivery).any(|lot| lot.id == payer) {
            return None;
        }

        Some(self.below_minimum_fen(delivery).min(delivery.minimum_fen)).filter(|fen| *fen > 0)
    }

    /// What a payer's delivery costs even without its own pieces, because it carries good ones of other orders.
    pub(crate) fn delivery_for_others_fen(&self, lot: &Booking) -> i64 {
        let Some(found) = self.delivery_of(lot).filter(|found| found.payer == lot.id) else { return 0 };
        let paid_fen = self
            .carried_lots(found.delivery)
            .filter(|other| other.id != lot.id && (other.is_open() || other.pieces_delivered() > 0))
            .map(|other| self.delivery_pay_fen(&other))
            .reduce(|sum, fen| sum + fen);

        paid_fen.map_or(0, |fen| (self.highest_minimum_fen(found.delivery) - fen).max(0))
    }

    /// The lines for the deliveries that a booking has left. They belong to its first lot, and are charged at once.
    pub(crate) fn left_delivery_lines(&self, lot: &Booking) -> Vec<Line> {
        let Some(agreement) = self.agreement(lot.id).filter(|it| it.booking == lot.id) else {
            return Vec::new();
        };

        let line = |(delivery, number): (&SharedDelivery, i64)| {
            let fen = self.shortfall_fen(lot.id, delivery)?;
            let payee = self.plants().get(&delivery.plant)?.member.clone();
            let line = Line::new(LineKind::Delivery, lot.id, lot.steps.len() as u32 - 1, Some(payee), fen);
            Some(Line { subject: -number, is_kept: true, minimum_fen: fen, ..line })
        };
        agreement.deliveries.iter().zip(1..).filter_map(line).collect()
    }
}
