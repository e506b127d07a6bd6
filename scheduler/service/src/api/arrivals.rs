//! Parts that were promised for their arrival stay late after they have left.

use millpool_alliance::fulfilment::{Cargo, Transfer};
use millpool_alliance::{Booking, State};
use millpool_proto::v1;
use std::sync::Arc;

/// A lot's finished parts that have left, if its promise is for their arrival.
fn sent_legs<'a>(state: &'a State, lot: &Booking) -> Vec<&'a Transfer> {
    let Some(traveller) = state.traveller(lot.id) else { return Vec::new() };
    if lot.is_open() || !state.promises_arrival(&lot.order, Some(lot.id)) {
        return Vec::new();
    }

    traveller.route(lot.id).filter(|leg| leg.cargo == Cargo::Parts && leg.sent_at != 0).collect()
}

/// As for the late credit, a trip takes its usual time unless the buyer signs sooner.
fn late_s(state: &State, lot: &Booking, leg: &Transfer) -> i64 {
    let expected = state.handed_over_at(&lot.order, Some(lot.id), leg.sent_at);
    let arrival = if leg.received_at == 0 { expected } else { expected.min(leg.received_at) };

    arrival - lot.promise.by
}

/// Whether a lot's parts are on their way, and left too late.
pub(super) fn is_late_in_transit(state: &State, lot: &Booking) -> bool {
    sent_legs(state, lot).into_iter().any(|leg| leg.received_at == 0 && late_s(state, lot, leg) > 0)
}

/// Adds the lateness of the parts that have left. The risk ends with their receipt.
pub(super) fn add_lateness(state: &State, lots: &[Arc<Booking>], booking: &mut v1::Booking) {
    for lot in lots {
        let delays = sent_legs(state, lot).into_iter().map(|leg| late_s(state, lot, leg));
        booking.late_s = delays.fold(booking.late_s, i64::max);
        booking.at_risk |= is_late_in_transit(state, lot);
    }
}
