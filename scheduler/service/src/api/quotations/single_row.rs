//! A purchase's row that is booked or held by itself, with `Book`.

use super::line_key;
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

/// None for an order that is no purchase's row. The order of a row's enquiry gets the row's own line.
pub(in crate::api) async fn guard(
    core: &Core,
    buyer: &Caller,
    order: Option<&mut v1::Order>,
) -> Result<Option<RowGuard>, Status> {
    let Some(v1::Order { reference, details: Some(details), .. }) = order else { return Ok(None) };
    let Some(key) = row_key(core, buyer, reference, &details.line) else { return Ok(None) };

    let _lock = stored::lock(core, buyer).await?;
    let Some(row) = row(core, buyer, reference, &key) else {
        return Ok(Some(RowGuard { _lock, refusal: None }));
    };

    let refusal = row.booking.map(|booking| already_booked(&booking, &details.line));
    details.line = row.order.and_then(|order| order.details).map_or(key, |saved| saved.line);
    Ok(Some(RowGuard { _lock, refusal }))
}

/// The key of the row that has a line. The buyer's own line is looked up only if it is booked.
fn row_key(core: &Core, buyer: &Caller, reference: &str, line: &str) -> Option<String> {
    if millpool_proto::own_line(line).is_empty() {
        return line.starts_with(PURCHASE_PREFIX).then(|| line.to_owned());
    }

    let state = core.applied();
    let line = line.trim();
    state
        .bookings_by_reference(reference)
        .find(|lot| lot.buyer == buyer.id && line_key::is_line(lot, line))?;

    let has_line =
        |row: &&v1::PurchaseRow| row.order.iter().flat_map(|it| &it.details).any(|it| it.line == line);
    Purchase::with_number(&state, buyer, reference).into_iter().find_map(|id| {
        let purchase = Purchase::load(&state, buyer, &id).ok()?;
        Some(line_key::new(&id, purchase.content.rows.iter().find(has_line)?.id).id)
    })
}

/// Under another reference it is a repeat order, and not the row.
fn row(core: &Core, buyer: &Caller, reference: &str, key: &str) -> Option<v1::PurchaseRow> {
    let (id, row_id) = key.split_once('/')?;
    let purchase = Purchase::load(&core.applied(), buyer, id).ok()?;

    purchase.row(row_id.parse().ok()?).filter(|_| [purchase.reference(), id].contains(&reference)).cloned()
}

fn already_booked(booking: &v1::LineBooking, line: &str) -> Refusal {
    let accepted = msg!(
        "accepted-unbooked-row",
        "a row that is not booked; this one is booking {booking_id}",
        booking_id = booking.booking_id
    );
    Refusal::of_field(Reason::AlreadyExists, "order.details.line", line, accepted)
}
