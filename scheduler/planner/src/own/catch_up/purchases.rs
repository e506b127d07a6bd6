//! Quoting own orders in the pool, and buying them on a copy of the state.

use crate::orders::{BookingRequest, plan_booking};
use crate::own::search::Search;
use crate::pool::Pool;
use crate::search::{AllowedMoves, PlacementOption};
use crate::view::{Scratch, View};
use millpool_alliance::own::{Edit, OwnChange, Purchase};
use millpool_alliance::{Caller, MemberId, Objective, Order, Refusal, Terms};
use std::sync::Arc;

/// The last steps of an own order, as an order for the pool.
#[derive(Clone, Debug)]
pub struct Buyable {
    /// The own order.
    pub number: u32,
    /// Its member's buyer account.
    pub buyer: Caller,
    /// The order for the pool.
    pub order: Arc<Order>,
    /// Time from its completion until the parts are at the plant.
    pub delivery_s: u32,
    /// A late order waits for it, so it is wanted as soon as possible.
    pub is_awaited: bool,
}

/// The pool's best answer for it.
#[derive(Clone)]
pub struct Quote {
    /// What is quoted.
    pub buyable: Buyable,
    /// The price, the promise and the places.
    pub option: PlacementOption,
}

impl Buyable {
    pub(super) fn best_quote(&self, state: View<'_>) -> Result<Quote, Refusal> {
        let objective = if self.is_awaited { Objective::Fastest } else { Objective::Cheapest };
        self.quote(state, Terms { objective, ..Terms::default() })
    }

    pub(super) fn quote(&self, state: View<'_>, terms: Terms) -> Result<Quote, Refusal> {
        let wanted = BookingRequest::new(&self.buyer, self.order.clone(), terms);
        let pool = Pool::new(state, state.now());
        let planned = plan_booking(
            state,
            &pool,
            &self.buyer,
            &wanted,
            wanted.placement_request(AllowedMoves::of(&self.order)),
        );

        Ok(Quote { buyable: self.clone(), option: planned.options?.swap_remove(0) })
    }
}

impl Quote {
    /// The limits of a booking that is no later and no more expensive.
    pub(super) fn limits(&self) -> Terms {
        Terms {
            promised_by: Some(self.option.promised_by),
            price_max_fen: Some(self.option.price_fen().max(1)),
            ..Terms::default()
        }
    }

    fn booked(&self, state: View<'_>) -> Result<Scratch, Refusal> {
        let Buyable { buyer, order, .. } = &self.buyable;
        let wanted = BookingRequest::new(buyer, order.clone(), self.limits());

        Ok(state
            .after_command(buyer, wanted.command(self.option.layout.clone(), self.option.claims.clone()))?
            .0)
    }

    /// A copy in which it is booked as quoted, and linked with its delivery time.
    pub(super) fn bought(&self, state: View<'_>, member: &MemberId) -> Result<Scratch, Refusal> {
        let booked = self.booked(state)?;
        let state = booked.view();

        let linked =
            state.own_plan(member).and_then(|own| own.numbered(self.buyable.number)?.record.purchase);
        let purchase =
            Some(Purchase { delivery_s: self.buyable.delivery_s, ..linked.ok_or_else(Edit::outdated)? });
        state.after_own_edit(&Edit { purchase, ..state.own_edit(member, OwnChange::default())? })
    }
}

/// Quotes each order as if it were the only one. Returns the quotes that can be booked, and the indices of the others.
pub(super) fn quote_each(search: &Search<'_>, buyable: &[Buyable]) -> (Vec<Quote>, Vec<(usize, Refusal)>) {
    let mut quotes = Vec::new();
    let mut refused = Vec::new();

    for (index, order) in buyable.iter().enumerate().take_while(|_| !search.control.is_cancelled()) {
        match order.best_quote(search.state).and_then(|quote| quote.booked(search.state).map(|_| quote)) {
            Ok(quote) => quotes.push(quote),
            Err(refusal) => refused.push((index, refusal)),
        }
    }
    (quotes, refused)
}
