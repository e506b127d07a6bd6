//! Remakes.

use super::plants::Continuation;
use super::proposal::Proposal;
use crate::search::{AllowedMoves, PlacementOption, PlacementRequest};
use millpool_alliance::arrange::Change;
use millpool_alliance::lots::Whole;
use millpool_alliance::{BookingId, Caller, Command, Refusal, State, Terms};

/// The remake of the pieces missing from a short delivery.
pub fn remake(state: &State, caller: &Caller, booking: BookingId) -> Result<Proposal, Refusal> {
    let lots = state.lots_for(caller, &booking)?;
    let whole = Whole::of(&lots).ok_or_else(|| Refusal::unknown_booking(&booking))?;
    let mut order = state.remake_order(whole)?;

    // Only the plan waits for the material. The stored order has no such release, so early material can start early.
    if let Some(release) = state.remake_release(whole.first) {
        order.release = order.release.max(release);
    }

    // A remake adds nothing to the price, so nobody has accepted a premium for it.
    let terms = Terms::default();
    let request = PlacementRequest::new(&order, &terms, AllowedMoves::in_regular_time(&order));
    let request = PlacementRequest { wanted_by: order.due.max(whole.promise().by), ..request };

    let planned = &state.continuing(booking, &order, true);
    let command = |option: &PlacementOption| Command::Arrange {
        change: Change::Remake { booking },
        layout: option.layout.clone(),
    };
    let search = Continuation { state, planned, caller, whole, command: &command, gives_advice: false };
    Proposal::of(state, caller, command(&search.best(request)?))
}
