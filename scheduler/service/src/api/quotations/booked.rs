//! The bookings of a quotation's lines.
//!
//! A line has one idempotency key, whatever its quantity, so concurrent attempts book it once. Idempotency records expire, so the
//! quotation also records each booking. It is marked `is_booking` from before the first entry until that is done. If a marked
//! quotation outlasts the records, as in a long outage, a booking is found by the line's id in its details.

use super::stored::Saved;
use crate::api::Core;
use millpool_alliance::command::{Caller, Request};
use millpool_alliance::lots::Whole;
use millpool_alliance::{BookingId, State};
use millpool_proto::v1;
use tonic::Status;

/// The method in the lines' idempotency records. It is stored, so it never changes.
const METHOD: &str = "/millpool.v1.QuotationService/BookQuotation";

/// The idempotency key of a line. Its id is also the booking's `details.line`.
pub(super) fn line_key(number: &str, index: usize) -> Request {
    Request { id: format!("{number}/{}", index + 1), method: METHOD.to_owned(), fingerprint: 0 }
}

fn find(state: &State, owner: &Caller, key: &Request) -> Option<v1::LineBooking> {
    let lots = match state.answered(owner, Some(key)) {
        Some(Ok((reply, _))) => reply.lots().to_vec(),
        _ => {
            let mut all = state.bookings_of(&owner.id, BookingId::numbered(0));
            let lot =
                all.find(|lot| lot.order.details.as_ref().is_some_and(|details| details.line == key.id))?;
            state.lots(&lot.id)
        }
    };
    let whole = Whole::of(&lots)?;
    let promise = whole.promise();
    Some(v1::LineBooking {
        booking_id: whole.first.id.to_string(),
        quantity: whole.quantity() as u32,
        total_fen: state.maximum_fen(whole),
        promised_by_s: promise.by,
    })
}

fn add_unrecorded(state: &State, saved: &mut Saved) {
    let v1::Quotation { number, basket, .. } = &mut saved.quotation;
    for (index, line) in basket.iter_mut().flat_map(|basket| &mut basket.lines).enumerate() {
        if line.booking.is_none() {
            line.booking = find(state, &saved.owner, &line_key(number, index));
        }
    }
}

/// A quotation with all the bookings that `state` has for it.
pub(super) fn shown(state: &State, mut saved: Saved) -> v1::Quotation {
    if saved.head.is_booking {
        add_unrecorded(state, &mut saved);
    }
    saved.quotation
}

/// Marks a quotation as being booked. Once that is committed, the entries of earlier attempts are decided too.
pub(super) async fn begin(core: &Core, owner: &Caller, number: &str) -> Result<(), Status> {
    let mut saved = Saved::load(&core.applied(), owner, number)?;
    saved.head.is_booking = true;
    saved.store(core, None).await
}

/// Records the new bookings, and removes the mark. No entry for a line may be in flight.
pub(super) async fn finish(core: &Core, owner: &Caller, number: &str) -> Result<v1::Quotation, Status> {
    core.linearize().await?;
    let state = core.applied();
    let mut saved = Saved::load(&state, owner, number)?;
    add_unrecorded(&state, &mut saved);
    saved.head.is_booking = false;
    saved.store(core, None).await?;
    Ok(saved.quotation)
}
