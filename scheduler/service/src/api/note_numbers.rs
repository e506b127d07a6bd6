//! The one number of a delivery note. Finished parts of a purchase that leave together share the lowest of their
//! transfers' numbers. The web app prints notes by the same rule, in `fulfilment/delivery/lines.ts`.

use millpool_alliance::fulfilment::{Cargo, Transfer};
use millpool_alliance::{Booking, BookingId, State};
use millpool_proto::v1;

/// Parts that are reported as sent within this time are on one vehicle, seconds.
const SAME_TRIP_S: i64 = 1800;

/// Replaces the transfers' own numbers on a statement's line. Those of a purged booking stay.
pub(super) fn share(state: &State, line: &mut v1::StatementPart) {
    let Some(booking) = BookingId::parse(&line.booking_id).ok().and_then(|id| state.bookings().get(&id))
    else {
        return;
    };

    for delivery in &mut line.deliveries {
        let leg = sent_parts(state, booking).find(|leg| own_number(leg) == delivery.number);
        if let Some(number) = leg.and_then(|leg| note_number(state, booking, leg)) {
            delivery.number = number;
        }
    }
}

fn note_number(state: &State, booking: &Booking, leg: &Transfer) -> Option<String> {
    let purchase = state.bookings_by_purchase(&booking.order).map(|other| &**other).chain([booking]);

    purchase
        .filter(|other| other.buyer == booking.buyer && address(other) == address(booking))
        .flat_map(|other| sent_parts(state, other))
        .filter(|other| other.from == leg.from && (other.sent_at - leg.sent_at).abs() <= SAME_TRIP_S)
        .map(own_number)
        .min()
}

fn sent_parts<'a>(state: &'a State, booking: &Booking) -> impl Iterator<Item = &'a Transfer> + use<'a> {
    let transfers = state.traveller(booking.id).into_iter().flat_map(|t| &t.transfers);

    transfers.filter(|leg| leg.cargo == Cargo::Parts && leg.sent_at != 0)
}

fn address(booking: &Booking) -> &str {
    booking.order.details.as_ref().map_or("", |details| &details.delivery_address)
}

fn own_number(leg: &Transfer) -> String {
    format!("{}-T{}", leg.lot, leg.id)
}
