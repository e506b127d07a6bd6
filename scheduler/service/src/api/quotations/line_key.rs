//! The idempotency key of a quotation's line or a purchase's row. Its id is also the booking's
//! `details.line`, unless the row has the buyer's own.

use millpool_alliance::command::{Caller, Request};
use millpool_alliance::lots::Whole;
use millpool_alliance::{Booking, State};
use millpool_proto::v1;
use std::sync::Arc;

/// The method in the idempotency records. It is stored, so it never changes.
const METHOD: &str = "/millpool.v1.QuotationService/BookQuotation";

/// `position` counts from 1.
pub(in crate::api) fn new(document: &str, position: u32) -> Request {
    Request { id: format!("{document}/{position}"), method: METHOD.to_owned(), fingerprint: 0 }
}

/// The line under which a row is booked, given what its order says.
pub(super) fn line(stated: &str, key: &Request) -> String {
    match millpool_proto::own_line(stated.trim()) {
        "" => key.id.clone(),
        own => own.to_owned(),
    }
}

pub(super) fn is_line(lot: &Booking, line: &str) -> bool {
    lot.order.details.as_ref().is_some_and(|details| details.line.trim() == line)
}

/// The booking in a key's idempotency record, or else the first of `candidates`.
pub(super) fn booking<'a>(
    state: &State,
    owner: &Caller,
    key: &Request,
    mut candidates: impl Iterator<Item = &'a Arc<Booking>>,
) -> Option<v1::LineBooking> {
    let lots = match state.answered(owner, Some(key)) {
        Some(Ok((reply, _))) => reply.lots().to_vec(),
        _ => state.lots(&candidates.next()?.id),
    };

    let whole = Whole::of(&lots)?;
    Some(v1::LineBooking {
        booking_id: whole.first.id.to_string(),
        quantity: whole.quantity() as u32,
        total_fen: state.maximum_fen(whole),
        promised_by_s: whole.promise().by,
    })
}
