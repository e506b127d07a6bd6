//! Layouts for an order, with sub-lots and with other work moved.

pub use crate::search::may_overcome;

use crate::pool::Pool;
use crate::search::{self, AllowedMoves, PlacementOption, PlacementRequest};
use crate::view::View;
use millpool_alliance::arrange::Layout;
use millpool_alliance::order::LOTS_MAX;
use millpool_alliance::{Order, Refusal, State, Terms};

/// A layout with its completion and price.
#[derive(Clone, Debug)]
pub struct Fit {
    /// Where the lots go, and what moves.
    pub layout: Layout,
    /// When the last lot is complete, seconds since the Unix epoch.
    pub completes_at: i64,
    /// What the buyer pays, fen.
    pub price_fen: i64,
}

impl Fit {
    pub(super) fn of(option: PlacementOption) -> Fit {
        Fit {
            completes_at: option.candidate.completes_at,
            price_fen: option.price_fen(),
            layout: option.layout,
        }
    }

    /// Whether it is one lot, with nothing moved.
    pub fn is_plain(&self) -> bool {
        self.layout.lots.len() == 1 && self.layout.moves.is_empty()
    }
}

/// The best layout for `order` within `terms`: on time if any is found, else late. `is_valid` has the last word on any layout
/// but a plain one.
pub fn best(
    state: &State,
    pool: &mut Pool,
    order: &Order,
    terms: &Terms,
    is_valid: &dyn Fn(&Layout) -> bool,
) -> Result<Fit, Refusal> {
    let is_valid = |option: &PlacementOption| is_valid(&option.layout);
    let request = PlacementRequest {
        is_valid: &is_valid,
        ..PlacementRequest::new(order, terms, AllowedMoves::in_regular_time(order))
    };

    Ok(Fit::of(search::plan(View::of(state), pool, &request)?.best()))
}

/// What more sub-lots than `order` allows would achieve, if they beat the `found` layout.
pub fn if_split(
    state: &State,
    pool: &mut Pool,
    order: &Order,
    terms: &Terms,
    found: Option<&Fit>,
) -> Option<Fit> {
    let free = Order { machines_max: LOTS_MAX, ..order.clone() };
    let is_on_time = found.is_some_and(|fit| fit.completes_at <= order.due);
    if is_on_time || free.lots_max() == order.lots_max() {
        return None;
    }
    let fit = best(state, pool, &free, terms, &|_| true).ok()?;
    let is_sooner = found.is_none_or(|found| fit.completes_at < found.completes_at);
    (is_sooner && fit.layout.lots.len() as i64 > order.lots_max()).then_some(fit)
}
