//! Bookings by the buyer's own reference.

use super::Context;
use crate::failure::Failure;
use millpool_proto::v1::ListBookingsRequest;

/// A blank reference is refused, because it would match every booking.
pub(super) fn read(text: &str) -> Result<String, &'static str> {
    match text.trim() {
        "" => Err("expected a reference, such as PO-1001"),
        reference => Ok(reference.to_owned()),
    }
}

/// The id of the only booking with this reference.
pub(super) async fn booking_id(reference: &str, context: &mut Context<'_>) -> Result<String, Failure> {
    let request = ListBookingsRequest { reference: reference.to_owned(), ..Default::default() };
    let found = context.client()?.list_bookings(request).await?;
    let ids: Vec<_> = found.bookings.into_iter().map(|booking| booking.id).collect();

    match ids.as_slice() {
        [only] => Ok(only.clone()),
        [] => {
            context
                .output
                .error(&format!("no booking has the reference '{reference}'; see 'millpool list'"))?;
            Err(Failure::Refused)
        }
        _ => {
            Err(format!("several bookings have the reference '{reference}'; name one of {}", ids.join(", "))
                .into())
        }
    }
}
