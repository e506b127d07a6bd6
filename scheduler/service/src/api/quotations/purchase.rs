//! A purchase as a document, with the bookings of its rows. It changes only under its company's lock.

use super::stored::{self, MAIN_PART};
use super::{DAY_S, line_key, row_enquiries};
use crate::api::Core;
use crate::api::status::refused;
use millpool_alliance::booking::Status as BookingStatus;
use millpool_alliance::command::Caller;
use millpool_alliance::documents::DocumentKind;
use millpool_alliance::lots::Whole;
use millpool_alliance::refusal::text;
use millpool_alliance::{Booking, BookingId, Reason, Refusal, State};
use millpool_messages::msg;
use millpool_proto::state::v1::{QuotationHead, StoredPurchase};
use millpool_proto::v1;
use prost::Message as _;
use std::sync::Arc;
use tonic::Status;

const KEEP_S: i64 = 180 * DAY_S;

/// A decoded purchase.
#[derive(Clone)]
pub(in crate::api) struct Purchase {
    pub(in crate::api) owner: Caller,
    pub(in crate::api) head: QuotationHead,
    pub(in crate::api) content: v1::Purchase,
}

impl Purchase {
    pub(in crate::api) fn load(state: &State, owner: &Caller, id: &str) -> Result<Purchase, Status> {
        let document = state.documents().get(&stored::key(DocumentKind::Purchase, owner, id, MAIN_PART));
        let stored = document.and_then(|document| StoredPurchase::decode(&document.content[..]).ok());
        let Some(StoredPurchase { head: Some(head), purchase: Some(content) }) = stored else {
            let accepted = msg!("accepted-purchase-id", "the id of one of your purchases");
            return Err(refused(&Refusal::of_field(Reason::UnknownId, "id", id, accepted)));
        };

        let mut purchase = Purchase { owner: owner.clone(), head, content };
        purchase.add_bookings(state);
        Ok(purchase)
    }

    /// A hold that has expired or was given up leaves its row free.
    fn add_bookings(&mut self, state: &State) {
        let reference = self.reference().to_owned();
        let booked = self.content.rows.iter().filter_map(|row| row.booking.as_ref());
        let mut taken: Vec<String> = booked.map(|booking| booking.booking_id.clone()).collect();

        for row in self.content.rows.iter_mut().filter(|row| row.booking.is_none()) {
            let key = line_key::new(&self.content.id, row.id);
            let candidates = live_bookings(state, &self.owner, &reference)
                .filter(|lot| !taken.contains(&lot.id.whole().to_string()));

            let is_rows = |lot: &Booking| line_key::is_line(lot, &key.id) || has_buyers_line(state, row, lot);
            row.booking = line_key::booking(state, &self.owner, &key, candidates.filter(|lot| is_rows(lot)));
            taken.extend(row.booking.iter().map(|booking| booking.booking_id.clone()));
        }
    }

    /// The ids of a company's purchases with this number.
    pub(in crate::api) fn with_number(state: &State, owner: &Caller, number: &str) -> Vec<String> {
        let has_number = |id: &&String| {
            let document = state.documents().get(&stored::key(DocumentKind::Purchase, owner, id, MAIN_PART));
            let stored = document.and_then(|document| StoredPurchase::decode(&document.content[..]).ok());
            stored.and_then(|it| it.purchase).is_some_and(|it| it.number == number.trim())
        };

        let ids = stored::heads_of(state, DocumentKind::Purchase, owner).map(|(key, _)| &key.name);
        ids.filter(has_number).cloned().collect()
    }

    pub(super) fn reference(&self) -> &str {
        if self.content.number.is_empty() { &self.content.id } else { &self.content.number }
    }

    pub(in crate::api) fn row(&self, id: u32) -> Option<&v1::PurchaseRow> {
        self.content.rows.iter().find(|row| row.id == id)
    }

    /// Sets the buyer's number, and gives each row's order its reference, and a line if it has none.
    pub(in crate::api) fn set_number(&mut self, field: &str, number: &str) -> Result<(), Refusal> {
        text(field, number, 0, 100)?;
        let before = self.reference().to_owned();
        self.content.number = number.trim().to_owned();
        let reference = self.reference().to_owned();

        if reference != before && self.content.rows.iter().any(|row| row.booking.is_some()) {
            let accepted = msg!(
                "accepted-purchase-number",
                "{number}, under which rows are booked already",
                number = before
            );
            return Err(Refusal::of_field(Reason::InvalidField, field, number, accepted));
        }

        for row in &mut self.content.rows {
            let order = row.order.get_or_insert_default();
            order.reference.clone_from(&reference);

            let line = &mut order.details.get_or_insert_default().line;
            *line = line_key::line(line, &line_key::new(&self.content.id, row.id));
        }
        Ok(())
    }

    /// The numbers of its quotations, newest first.
    pub(in crate::api) fn quotations(&self, state: &State) -> Vec<String> {
        let all = stored::heads_of(state, DocumentKind::Quotation, &self.owner);
        let mut numbers: Vec<String> = all
            .filter(|(_, head)| head.purchase_id == self.content.id)
            .map(|(key, _)| key.name.clone())
            .collect();

        numbers.sort_by_cached_key(|number| stored::newest_first(number));
        numbers
    }

    /// Stores it with its confirmed bookings, and closes the enquiries that no row needs any more.
    pub(in crate::api) async fn store(mut self, core: &Core) -> Result<(), Status> {
        let state = core.applied();
        for row in &mut self.content.rows {
            row.booking.take_if(|booking| has_status(&state, booking, BookingStatus::Held));
        }
        self.close_enquiries(core).await?;

        self.content.updated_at_s = core.clock.now_s();
        self.head.kept_until_s = self.content.updated_at_s + KEEP_S;
        let key = stored::key(DocumentKind::Purchase, &self.owner, &self.content.id, MAIN_PART);
        let document = StoredPurchase { head: Some(self.head), purchase: Some(self.content) };
        stored::put(core, key, document.encode_to_vec(), None).await
    }

    async fn close_enquiries(&self, core: &Core) -> Result<(), Status> {
        for enquiry in row_enquiries::of_purchase(&core.applied(), &self.owner, &self.content.id) {
            let is_needed = self
                .content
                .rows
                .iter()
                .any(|row| row.booking.is_none() && row_enquiries::is_of(&enquiry, row));
            if !is_needed {
                row_enquiries::close(core, &self.owner, &enquiry).await?;
            }
        }
        Ok(())
    }

    /// Its quotations go first, because they would not know which rows are booked.
    pub(in crate::api) async fn delete(mut self, core: &Core) -> Result<(), Status> {
        for number in self.quotations(&core.applied()) {
            stored::delete(core, DocumentKind::Quotation, &self.owner, &number).await?;
        }

        self.content.rows.clear();
        self.close_enquiries(core).await?;
        stored::delete(core, DocumentKind::Purchase, &self.owner, &self.content.id).await
    }
}

/// A buyer's bookings under a reference that are neither cancelled nor expired.
pub(super) fn live_bookings<'a>(
    state: &'a State,
    buyer: &'a Caller,
    reference: &'a str,
) -> impl Iterator<Item = &'a Arc<Booking>> {
    state.bookings_by_reference(reference).filter(|lot| {
        lot.buyer == buyer.id && !matches!(lot.status, BookingStatus::Expired | BookingStatus::Cancelled)
    })
}

/// Whether a booking has a row's own line, for the same part. Its quantity may differ by an amendment.
fn has_buyers_line(state: &State, row: &v1::PurchaseRow, lot: &Booking) -> bool {
    let Some(details) = row.order.as_ref().and_then(|order| order.details.as_ref()) else { return false };
    let quantity = Whole::of(&state.lots(&lot.id)).map_or(0, |whole| whole.quantity());

    line_key::is_line(lot, &details.line)
        && lot.order.part_name().0 == details.part
        && (lot.amended_at != 0 || row_enquiries::quantities(row).contains(&(quantity as u32)))
}

pub(in crate::api) fn has_status(state: &State, booking: &v1::LineBooking, status: BookingStatus) -> bool {
    let lot = BookingId::parse(&booking.booking_id).ok().and_then(|id| state.bookings().get(&id));
    lot.is_some_and(|lot| lot.status == status)
}

/// Deletes a purchase that is past its time, once its quotations and enquiries are too.
pub(super) async fn expire(core: &Core, owner: &Caller, id: &str) -> Result<(), Status> {
    let state = core.applied();
    let Ok(purchase) = Purchase::load(&state, owner, id) else { return Ok(()) };

    let is_in_use =
        !purchase.quotations(&state).is_empty() || !row_enquiries::of_purchase(&state, owner, id).is_empty();
    if is_in_use || core.clock.now_s() < purchase.head.kept_until_s {
        return Ok(());
    }
    purchase.delete(core).await
}
