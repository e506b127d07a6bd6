//! The bookings of a quotation's lines.
//!
//! A line has one idempotency key, whatever its quantity, so concurrent attempts book it once. Idempotency records expire, so the
//! quotation also records each booking. It is marked `is_booking` from before the first entry until that is done. If a marked
//! quotation outlasts the records, as in a long outage, a booking is found by the line's id in its details.

use super::line_key;
use super::purchase::Purchase;
use super::stored::Saved;
use crate::api::Core;
use millpool_alliance::command::Caller;
use millpool_alliance::{BookingId, State};
use millpool_proto::v1;
use tonic::Status;

fn add_unrecorded(state: &State, saved: &mut Saved) {
    let v1::Quotation { number, basket, purchase_id, .. } = &mut saved.quotation;
    let purchase = Purchase::load(state, &saved.owner, purchase_id).ok();

    for (line, position) in basket.iter_mut().flat_map(|basket| &mut basket.lines).zip(1..) {
        if let Some(purchase) = &purchase {
            line.booking = purchase.row(line.row_id).and_then(|row| row.booking.clone());
        } else if line.booking.is_none() {
            let all = state.bookings_of(&saved.owner.id, BookingId::numbered(0));
            let key = line_key::new(number, position);
            line.booking = line_key::booking(
                state,
                &saved.owner,
                &key,
                all.filter(|lot| line_key::is_line(lot, &key.id)),
            );
        }
    }
}

/// A quotation with all the bookings that `state` has for it.
pub(super) fn shown(state: &State, mut saved: Saved) -> v1::Quotation {
    if saved.head.is_booking || !saved.head.purchase_id.is_empty() {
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
    if let Ok(purchase) = Purchase::load(&state, owner, &saved.head.purchase_id) {
        purchase.store(core).await?;
    }

    add_unrecorded(&state, &mut saved);
    saved.head.is_booking = false;
    saved.store(core, None).await?;
    Ok(saved.quotation)
}
