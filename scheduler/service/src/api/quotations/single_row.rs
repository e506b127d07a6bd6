//! A purchase's row that is booked or held by itself, with `Book` or a list.

use super::line_key;
use super::purchase::{Purchase, live_bookings};
use super::stored::{self, PURCHASE_PREFIX};
use crate::api::Core;
use millpool_alliance::command::Caller;
use millpool_alliance::{Order, Reason, Refusal, State};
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
    let key = details.line.clone();
    let is_key = millpool_proto::own_line(&key).is_empty() && key.starts_with(PURCHASE_PREFIX);
    let refusal = own_line_refusal(&core.applied(), buyer, reference, &key);
    if !is_key && refusal.is_none() {
        return Ok(None);
    }

    let _lock = stored::lock(core, buyer).await?;
    let Some(row) = row(core, buyer, reference, &key) else {
        return Ok(Some(RowGuard { _lock, refusal }));
    };

    let refusal = row.booking.map(|booking| already_booked(&booking.booking_id, &key));
    details.line = row.order.and_then(|order| order.details).map_or(key, |saved| saved.line);
    Ok(Some(RowGuard { _lock, refusal }))
}

/// Refuses a list's order if a purchase has its line, and that is booked.
pub(in crate::api) fn check_own_line(state: &State, buyer: &Caller, order: &Order) -> Result<(), Refusal> {
    let line = order.details.as_ref().map_or("", |details| &details.line);
    own_line_refusal(state, buyer, &order.reference, line).map_or(Ok(()), Err)
}

fn own_line_refusal(state: &State, buyer: &Caller, reference: &str, line: &str) -> Option<Refusal> {
    let line = Some(millpool_proto::own_line(line.trim())).filter(|line| !line.is_empty())?;
    let booked = live_bookings(state, buyer, reference).find(|lot| line_key::is_line(lot, line))?;

    let ids = Purchase::with_number(state, buyer, reference);
    let purchases = ids.iter().filter_map(|id| Purchase::load(state, buyer, id).ok());
    let rows = purchases.flat_map(|purchase| purchase.content.rows);
    let is_in_purchase = rows.filter_map(|row| row.order?.details).any(|details| details.line == line);

    is_in_purchase.then(|| already_booked(&booked.id.whole().to_string(), line))
}

/// Under another reference it is a repeat order, and not the row.
fn row(core: &Core, buyer: &Caller, reference: &str, key: &str) -> Option<v1::PurchaseRow> {
    let (id, row_id) = key.split_once('/')?;
    let purchase = Purchase::load(&core.applied(), buyer, id).ok()?;

    purchase.row(row_id.parse().ok()?).filter(|_| [purchase.reference(), id].contains(&reference)).cloned()
}

fn already_booked(booking_id: &str, line: &str) -> Refusal {
    let accepted = msg!(
        "accepted-unbooked-row",
        "a row that is not booked; this one is booking {booking_id}",
        booking_id
    );
    Refusal::of_field(Reason::AlreadyExists, "order.details.line", line, accepted)
}
