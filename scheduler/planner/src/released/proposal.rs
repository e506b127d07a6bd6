//! Proposals: the log entry for a booking, an amendment or a remake that needs a search, tried out on a copy of the state.

pub use crate::orders::{Proposal, amendment, remake};

use super::arrange::Fit;
use crate::notes::Note;
use crate::orders::{self, BookingRequest, Quoted};
use crate::pool::Pool;
use crate::search::AllowedMoves;
use crate::view::View;
use millpool_alliance::{Caller, Order, Refusal, State};

/// What a search found, and what splitting would achieve beyond that.
pub struct Searched {
    /// The best layout, or why there is none.
    pub fit: Result<Fit, Refusal>,
    /// Set if the order is late or refused, and more sub-lots than it allows would help.
    pub advice: Option<Note>,
}

/// The search for a new booking.
pub fn booking(state: &State, caller: &Caller, wanted: &BookingRequest) -> Searched {
    let state = View::of(state);
    let pool = Pool::new(state, state.now());
    let request = wanted.placement_request(AllowedMoves::in_regular_time(&wanted.order));

    let planned =
        orders::plan_booking(state, &pool, caller, wanted, request).with_advice(state, &pool, &request);
    Searched {
        fit: planned.options.map(|mut options| Fit::of(options.swap_remove(0))),
        advice: planned.advice,
    }
}

/// A quote for an order that is late or refused as one lot.
pub fn quote(state: &State, caller: &Caller, order: &Order) -> Result<Quoted, Refusal> {
    Ok(orders::offers(View::of(state), caller, order, AllowedMoves::in_regular_time(order))?.into_quoted())
}
