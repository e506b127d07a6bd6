//! Options for an order as one lot in free time.

pub use crate::orders::Quoted;
pub use crate::search::{Candidate, OPTIONS_MAX, is_long};

use crate::orders;
use crate::pool::Pool;
use crate::search::{self, AllowedMoves, PlacementRequest};
use crate::view::View;
use millpool_alliance::{Order, Refusal, State, Terms};

/// What is offered for `order` at `now`, seconds since the Unix epoch: at most [`OPTIONS_MAX`].
pub fn quoted(state: &State, pool: &Pool, order: &Order, now: i64) -> Result<Quoted, Refusal> {
    Ok(orders::plain_offers(View::of(state), pool, order, now)?.into_quoted())
}

/// Every undominated way to make `order` within `terms`, soonest first; refused with the reason if there is none.
pub fn candidates(
    state: &State,
    pool: &Pool,
    order: &Order,
    terms: &Terms,
) -> Result<Vec<Candidate>, Refusal> {
    search::all_options(View::of(state), pool, order, terms)
}

/// The best option by the objective of `terms` among those that are promised on time; failing that, among those that meet the
/// promise that the terms ask for; else the one with the soonest promise. It is faster than listing all options.
pub fn best(state: &State, pool: &Pool, order: &Order, terms: &Terms) -> Result<Candidate, Refusal> {
    Ok(search::plan(View::of(state), pool, &PlacementRequest::new(order, terms, AllowedMoves::PLAIN))?
        .best()
        .candidate)
}
