//! A purchase's row that is booked or held by itself, with `Book`.

use super::purchase::Purchase;
use super::stored::{self, PURCHASE_PREFIX};
use crate::api::Core;
use millpool_alliance::command::Caller;
use millpool_alliance::{Reason, Refusal};
use millpool_messages::msg;
use millpool_proto::v1;
use tokio::sync::OwnedMutexGuard;
use tonic::Status;

/// Keeps other requests from booking a row until it is dropped.
pub(in crate::api) struct RowGuard {
    _lock: OwnedMutexGuard<()>,
    /// The row is booked already.
    pub(in crate::api) refusal: Option<Refusal>,
}

/// None for an order that is no purchase's row.
pub(in crate::api) async fn guard(
    core: &Core,
    buyer: &Caller,
    order: Option<&v1::Order>,
) -> Result<Option<RowGuard>, Status> {
    let Some(order) = order else { return Ok(None) };
    let line = order.details.as_ref().map_or("", |details| &details.line);
    if !line.starts_with(PURCHASE_PREFIX) || !millpool_proto::own_line(line).is_empty() {
        return Ok(None);
    }

    let _lock = stored::lock(core, buyer).await?;
    Ok(Some(RowGuard { _lock, refusal: refusal(core, buyer, &order.reference, line) }))
}

/// Under another reference it is a repeat order, and not the row.
fn refusal(core: &Core, buyer: &Caller, reference: &str, line: &str) -> Option<Refusal> {
    let (id, row_id) = line.split_once('/')?;
    let purchase = Purchase::load(&core.applied(), buyer, id).ok()?;
    let row = purchase.row(row_id.parse().ok()?)?;
    let booking = row.booking.as_ref().filter(|_| [purchase.reference(), id].contains(&reference))?;

    let accepted = msg!(
        "accepted-unbooked-row",
        "a row that is not booked; this one is booking {booking_id}",
        booking_id = booking.booking_id
    );
    Some(Refusal::of_field(Reason::AlreadyExists, "order.details.line", line, accepted))
}
