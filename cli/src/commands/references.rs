//! Bookings by the buyer's own reference.

use super::Context;
use crate::client::Client;
use crate::failure::Failure;
use millpool_proto::v1::{ListBookingsRequest, WhoAmIRequest};

/// A blank reference is refused, because it would match every booking.
pub(super) fn read(text: &str) -> Result<String, &'static str> {
    match text.trim() {
        "" => Err("expected a reference, such as PO-1001"),
        reference => Ok(reference.to_owned()),
    }
}

/// Fails for a coordinator that would ignore the reference fields, which came with `WhoAmI`.
pub(super) async fn check_supported(client: &Client) -> Result<(), Failure> {
    match client.who_am_i(WhoAmIRequest {}).await {
        Ok(_) => Ok(()),
        Err(error) if error.details.code == tonic::Code::Unimplemented => Err(Failure::Usage(
            "the coordinator cannot look up references; ask the operator to upgrade".into(),
        )),
        Err(error) => Err(error.into()),
    }
}

/// The id of the only booking with this reference.
pub(super) async fn booking_id(reference: &str, context: &mut Context<'_>) -> Result<String, Failure> {
    let client = context.client()?;
    check_supported(&client).await?;

    let request = ListBookingsRequest { reference: reference.to_owned(), ..Default::default() };
    let found = client.list_bookings(request).await?;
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
