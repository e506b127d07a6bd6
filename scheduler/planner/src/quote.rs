//! The search on a given state and pool, without the request loop. Benchmarks and checks of the planner use it.

pub use crate::search::{Candidate, is_long};

use crate::orders::{self, Offers};
use crate::pool::Pool;
use crate::search::{self, AllowedMoves, PlacementOption, PlacementRequest};
use crate::view::View;
use millpool_alliance::{Order, Refusal, State, Terms};

/// What is offered for `order` as one lot in free time at `now`, seconds since the Unix epoch.
pub fn offers(state: &State, pool: &Pool, order: &Order, now: i64) -> Result<Offers, Refusal> {
    orders::plain_offers(View::of(state), pool, order, now)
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
    let request = PlacementRequest::new(order, terms, AllowedMoves::PLAIN);

    Ok(search::plan(View::of(state), pool, &request)?.best().candidate)
}

/// The best option with sub-lots, moves and overtime, as the search finds it before the state machine has checked it.
pub fn best_layout(
    state: &State,
    pool: &Pool,
    order: &Order,
    terms: &Terms,
) -> Result<PlacementOption, Refusal> {
    let request = PlacementRequest::new(order, terms, AllowedMoves::of(order));

    Ok(search::plan(View::of(state), pool, &request)?.best())
}
