//! A booking as its buyer sees it: the sum of its lots.
//!
//! Each sub-lot is stored as a [`Booking`] of its own, with its share of the quantity and the price, and runs the whole route.
//! So planning, reports, repair and remote operation treat it like any other lot. Confirming, cancelling, amending and purging
//! apply to all lots of a booking at once.

mod rules;

use crate::base::refusal::{Reason, Refusal};
use crate::orders::booking::{Booking, Progress, Promise, Status};
use crate::orders::order::Order;
use crate::orders::price;
use millpool_messages::msg;
use std::sync::Arc;

/// All lots of one booking, in order; at least one.
#[derive(Clone, Copy, Debug)]
pub struct Whole<'a> {
    /// The lot that has the booking's id.
    pub first: &'a Booking,
    /// All of them.
    pub lots: &'a [Arc<Booking>],
}

/// What a completed booking delivered.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Delivery {
    /// Good pieces, remakes included; at most the ordered quantity.
    pub pieces_good: i64,
    /// The promised price in proportion to the good pieces, fen, rounded down.
    pub amount_due_fen: i64,
}

impl<'a> Whole<'a> {
    /// None if there are no lots.
    pub fn of(lots: &'a [Arc<Booking>]) -> Option<Self> {
        Some(Whole { first: lots.first()?, lots })
    }

    /// The lots that were ordered: all but remakes.
    pub(crate) fn ordered(&self) -> impl Iterator<Item = &'a Arc<Booking>> {
        self.lots.iter().filter(|lot| !lot.is_remake)
    }

    /// The lots that count. Cancelling a remake leaves the booking as it was before.
    pub fn current(&self) -> impl Iterator<Item = &'a Arc<Booking>> + use<'a> {
        self.lots.iter().filter(|lot| !(lot.is_remake && lot.status == Status::Cancelled))
    }

    /// Whether any operation is finished.
    pub(crate) fn has_finished_work(&self) -> bool {
        self.lots.iter().flat_map(|lot| &lot.steps).any(|step| step.is_finished())
    }

    /// Pieces ordered.
    pub fn quantity(&self) -> i64 {
        self.ordered().map(|lot| lot.order.quantity).sum()
    }

    /// The order for all pieces.
    pub fn order(&self) -> Order {
        self.first.order.lot_of(self.quantity())
    }

    /// Open while any lot is, and completed once all are.
    pub fn status(&self) -> Status {
        let open = self.current().find(|lot| lot.is_open());
        let given_up = || self.current().find(|lot| lot.status != Status::Completed);
        open.or_else(given_up).map_or(Status::Completed, |lot| lot.status)
    }

    /// The latest promised time, and the sum of prices and carbon. A remake adds nothing to the price.
    pub fn promise(&self) -> Promise {
        let (price, carbon) = price::sum(self.ordered().map(|lot| (&lot.promise.price, &lot.promise.carbon)));
        Promise { by: self.current().map(|lot| lot.promise.by).fold(0, i64::max), price, carbon }
    }

    /// When the last lot is complete, seconds since the Unix epoch; None while an operation has no place.
    pub fn completes_at(&self) -> Option<i64> {
        self.current().try_fold(0, |latest, lot| Some(lot.completes_at()?.max(latest)))
    }

    /// What it delivered; None unless it is completed.
    pub fn delivery(&self) -> Option<Delivery> {
        if self.status() != Status::Completed {
            return None;
        }
        let ordered = self.quantity();
        let pieces_good = self.current().map(|lot| lot.pieces_delivered()).sum::<i64>().min(ordered);
        let share = i128::from(self.promise().price.total_fen()) * i128::from(pieces_good);
        Some(Delivery { pieces_good, amount_due_fen: (share / i128::from(ordered.max(1))) as i64 })
    }

    /// Pieces missing from a short delivery that the buyer has not accepted. Refused if there is no such thing.
    pub(crate) fn shortfall(&self) -> Result<i64, Refusal> {
        let missing = self.delivery().map(|delivery| self.quantity() - delivery.pieces_good);
        let standing = match missing {
            None => msg!(
                "booking-has-status",
                "is {status}",
                status = format!("{:?}", self.status()).to_lowercase()
            ),
            Some(0) => msg!("booking-delivered-in-full", "was delivered in full"),
            Some(_) if self.first.accepted_short => msg!("booking-accepted-short", "was accepted as it is"),
            Some(missing) => return Ok(missing),
        };
        let accepted = msg!(
            "accepted-short-booking",
            "a completed booking with a short delivery; this one {standing}",
            standing
        );
        Err(Refusal::of_field(Reason::WrongStatus, "booking_id", self.first.id, accepted))
    }
}

impl Booking {
    /// Good pieces after the last operation. Where its plant counted none, all that were not reported as scrap.
    pub(crate) fn pieces_delivered(&self) -> i64 {
        let last = self.steps.len().saturating_sub(1);
        let arrived = self.pieces_for(last as u32);
        match self.steps.get(last).map(|step| (&step.progress, step.pieces_scrapped)) {
            Some((Progress::Finished { pieces_good: 0, .. }, scrapped)) => {
                (arrived - i64::from(scrapped)).max(0)
            }
            Some((Progress::Finished { pieces_good, .. }, _)) => arrived.min((*pieces_good).into()),
            _ => 0,
        }
    }
}
