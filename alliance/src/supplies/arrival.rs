//! With delivery in the price, a promise is for the arrival of the parts.
//!
//! The trip takes the working time that the policy allows between a buyer and a plant.

use crate::base::id::BookingId;
use crate::base::window::LATEST;
use crate::orders::booking::Booking;
use crate::orders::order::Order;
use crate::state::{Regime, State};

impl State {
    /// Whether an order's promise is for its arrival. `lot` is one of its lots, once it is placed.
    pub fn promises_arrival(&self, order: &Order, lot: Option<BookingId>) -> bool {
        order.supplies.delivery
            && match lot.map(|id| self.regime(id)) {
                Some(Regime::Current) => {
                    !lot.and_then(|id| self.agreement(id)).is_some_and(|it| it.is_ex_works)
                }
                Some(Regime::FairOnly) => false,
                Some(Regime::LinesOnly | Regime::Basic) | None => self.prices_by_lines(),
            }
    }

    /// The time that counts against an order's promise if its parts are ready at `ready_at`.
    pub fn handed_over_at(&self, order: &Order, lot: Option<BookingId>, ready_at: i64) -> i64 {
        if ready_at >= LATEST || !self.promises_arrival(order, lot) {
            return ready_at;
        }
        self.working_after(None, ready_at, self.fulfilment_rules().material_transit_s)
    }

    /// The reverse: when its parts must be ready for a promise of `by`.
    pub fn ready_by(&self, order: &Order, lot: Option<BookingId>, by: i64) -> i64 {
        if !(0..LATEST).contains(&by) || !self.promises_arrival(order, lot) {
            return by;
        }
        self.working_before(None, by, self.fulfilment_rules().material_transit_s)
    }

    /// Whether the plan has a lot ready in time to arrive by then.
    pub(crate) fn can_arrive_by(&self, lot: &Booking, by: i64) -> bool {
        lot.completes_at().is_some_and(|end| self.handed_over_at(&lot.order, Some(lot.id), end) <= by)
    }

    /// When a lot is to arrive: with its shared delivery if it is ready for that, and never after its promise.
    pub(crate) fn arrival_due(&self, lot: &Booking) -> i64 {
        let shared = self.delivery_of(lot).map(|found| found.delivery.due);
        shared.filter(|due| *due < lot.promise.by && self.can_arrive_by(lot, *due)).unwrap_or(lot.promise.by)
    }
}
