//! A list's rows: reading their orders, and showing their results.

use crate::api::{Core, booked_times, order};
use crate::planner::list::Item;
use crate::planner::notes;
use crate::wire::{Mapped as _, booking as wire};
use millpool_alliance::command::{Caller, Request};
use millpool_alliance::encoding::checksum;
use millpool_alliance::lots::Whole;
use millpool_alliance::references::OrderLine;
use millpool_alliance::refusal::text;
use millpool_alliance::{Reason, Refusal, Reply, State, Terms};
use millpool_messages::msg;
use millpool_proto::v1;
use prost::Message as _;
use std::collections::BTreeSet;
use std::sync::Arc;

/// The method in the rows' idempotency records. It is stored, so it never changes.
const METHOD: &str = "/millpool.v1.OrderListService/BookOrderList";
/// Longest valid reference, characters.
const REFERENCE_LENGTH_MAX: usize = 100;

pub(super) fn key(id: String, fingerprint: u64) -> Request {
    Request { id, method: METHOD.to_owned(), fingerprint }
}

/// Relative dates differ from one import of a table to the next, so only the order line and the work identify an order.
pub(super) fn key_of(listed: &v1::ListedOrder) -> Request {
    let work = v1::Order {
        release_s: 0,
        due_s: 0,
        deadline_s: 0,
        details: Some(line_of(listed)),
        ..listed.order.clone().unwrap_or_default()
    };
    key(listed.request_id.clone(), checksum(&work.encode_to_vec()))
}

/// The details that say which order line it is.
fn line_of(listed: &v1::ListedOrder) -> v1::OrderDetails {
    let details = listed.order.as_ref().and_then(|order| order.details.clone()).unwrap_or_default();
    v1::OrderDetails { part: details.part, line: details.line, ..Default::default() }
}

/// What an earlier list has booked under this order's request id. A booking that has since been amended to another order line
/// is not this order's.
pub(super) fn booked_earlier(
    state: &State,
    buyer: &Caller,
    listed: &v1::ListedOrder,
) -> Option<Result<Reply, Refusal>> {
    let reply = state.answered(buyer, Some(&key_of(listed)))?.map(|(reply, _)| reply);
    let first = reply.as_ref().ok().and_then(|reply| reply.lots().first());
    let Some(current) = first.and_then(|lot| state.bookings().get(&lot.id)) else { return Some(reply) };
    let (details, wanted) = (current.order.details.clone().unwrap_or_default(), line_of(listed));
    if details.part == wanted.part && details.line == wanted.line {
        return Some(reply);
    }
    let message = msg!(
        "list-row-amended",
        "it was booked as {booking}, which is now another order line; use a new request id",
        booking = current.id
    );
    Some(Err(Refusal::new(Reason::RequestIdReused, message)))
}

pub(super) fn commercial_terms(core: &Core) -> Option<v1::CommercialTerms> {
    core.consensus.with_view(|view| view.state.0.policy().commercial.terms.wire())
}

/// Rows without results.
pub(super) fn blank(orders: &[v1::ListedOrder]) -> Vec<v1::OrderListRow> {
    let row = |(index, listed): (u32, &v1::ListedOrder)| v1::OrderListRow {
        index,
        reference: listed
            .order
            .iter()
            .flat_map(|order| order.reference.chars())
            .take(REFERENCE_LENGTH_MAX)
            .collect(),
        due_s: listed.order.as_ref().map_or(0, |order| order.due_s),
        ..Default::default()
    };
    (0..).zip(orders).map(row).collect()
}

pub(super) async fn read(
    core: &Core,
    buyer: &Caller,
    row: usize,
    listed: &v1::ListedOrder,
    terms: &Terms,
) -> Result<Item, Refusal> {
    let order = order::read_new(core, buyer, listed.order.clone())?;
    order::check_contact(&order)?;
    match core.missing_drawing(&buyer.id, &order).await {
        Ok(None) => Ok(Item::new(row, key_of(listed), Arc::new(order), terms.clone(), Vec::new())),
        Ok(Some(missing)) => Err(missing),
        Err(_) => {
            let message = msg!(
                "list-drawings-unavailable",
                "its drawings cannot be checked, because their store is unavailable; plan the list again later"
            );
            Err(Refusal::new(Reason::WrongStatus, message))
        }
    }
}

/// The lines of a list that books each only once.
#[derive(Default)]
pub(super) struct UniqueLines(BTreeSet<[String; 2]>);

impl UniqueLines {
    /// Refuses an order without a reference, or whose line is booked or earlier in the list.
    pub(super) fn add(&mut self, state: &State, buyer: &Caller, item: Item) -> Result<Item, Refusal> {
        let wanted = OrderLine::of(&item.order);
        text("order.reference", wanted.reference.trim(), 1, REFERENCE_LENGTH_MAX)?;
        state.check_unique_reference(&buyer.id, &wanted)?;

        if self.0.insert([wanted.reference.trim().to_owned(), wanted.line.clone()]) {
            return Ok(item);
        }
        let accepted =
            msg!("accepted-list-line-repeated", "a line that no earlier order with this reference has");
        Err(Refusal::of_field(Reason::InvalidField, "order.details.line", &wanted.line, accepted))
    }
}

/// Replaces a row's preview by its booking or its refusal.
pub(super) fn conclude(state: &State, row: &mut v1::OrderListRow, result: Result<&Reply, &Refusal>) {
    row.option = None;
    match result.map(|reply| Whole::of(reply.lots())) {
        Ok(Some(whole)) => {
            let terms = Terms { promised_by: Some(whole.promise().by), ..Terms::default() };
            row.notes.retain(|note| note.code == "PAUSES");
            row.notes.splice(0..0, order::shown(notes::of_booking(state, whole, &terms)));

            let booking = row.booking.insert(wire::whole(state, whole));
            if let Some(order) = &mut booking.order {
                booked_times::clear_steps(order, &booked_times::kept_steps(state, whole.first));
            }
        }
        Ok(None) => refuse(row, &not_booked()),
        Err(refusal) => refuse(row, refusal),
    }
}

/// For a row whose own refusal was lost with the leader that gave it.
pub(super) fn not_booked() -> Refusal {
    Refusal::new(
        Reason::PlacementConflict,
        msg!("list-row-not-booked", "it could not be booked as previewed; plan it again"),
    )
}

fn refuse(row: &mut v1::OrderListRow, refusal: &Refusal) {
    row.notes.clear();
    row.refusal = Some(order::shown_refusal(refusal));
}
