//! `BookingService`, apart from quotes.

use super::order::{self, Automatic};
use super::path;
use super::status::{self, refused};
use super::{Core, arrivals, booked_times, key, page_of};
use crate::planner::BookingRequest;
use crate::planner::notes;
use crate::wire::{Mapped as _, booking as wire};
use millpool_alliance::arrange::Lot;
use millpool_alliance::command::{Caller, Request as RequestKey};
use millpool_alliance::lots::Whole;
use millpool_alliance::overtime::Claim;
use millpool_alliance::references::OrderLine;
use millpool_alliance::refusal::{text, within};
use millpool_alliance::registry::Role;
use millpool_alliance::window::LATEST;
use millpool_alliance::{
    Booking, BookingId, Command, MachineId, Outcome, PrincipalId, Reason, Refusal, State, Terms,
};
use millpool_messages::msg;
use millpool_proto::v1;
use std::sync::Arc;
use tonic::Status;

const REFERENCE_LENGTH_MAX: usize = 100;

pub(super) async fn book(
    core: Core,
    caller: Caller,
    request: v1::BookRequest,
) -> Result<v1::BookResponse, Status> {
    // A spreadsheet row keeps its request id when it is quoted again under other terms.
    let body = v1::BookRequest { request_id: String::new(), commercial_terms: None, ..request.clone() };
    let key = key(path::Book, &request.request_id, &body)?;
    book_under(core, caller, key, request).await
}

/// Books under an idempotency key other than the request's own.
pub(super) async fn book_under(
    core: Core,
    caller: Caller,
    key: RequestKey,
    mut request: v1::BookRequest,
) -> Result<v1::BookResponse, Status> {
    let automatic = Automatic::of(request.order.as_ref());
    let row = super::quotations::single_row::guard(&core, &caller, request.order.as_mut()).await?;
    let unique = unique_line(&request);
    let is_balanced = leaves_choice(&request);
    // This comes first, because an order that is booked already may be invalid by now.
    let checked = unique.as_ref().map_or(Ok(()), |line| check_unique(&core, &caller, line));
    let checked = checked.and_then(|()| row.as_ref().and_then(|row| row.refusal.clone()).map_or(Ok(()), Err));

    let mut read = checked.and_then(|()| read_wish(&core, &caller, request));
    if let Ok((wish, ..)) = &read
        && let Some(missing) = core.missing_drawing(&caller.id, &wish.order).await?
    {
        read = Err(missing);
    }
    let terms = read.as_ref().map(|(wish, ..)| wish.terms.clone()).unwrap_or_default();
    let mut searched = Vec::new();
    let outcome = match read {
        Ok((wish, lots, claims)) => {
            let (buyer, order) = (caller.id.clone(), wish.order.clone());
            let planner = core.planner.booking_once(unique).balancing(is_balanced);
            let booked = planner.book_option(caller.clone(), Some(key), wish, lots, claims).await;
            let booked = booked
                .inspect_err(|failure| core.insights.count(&buyer, &order, failure))
                .map_err(status::failure)?;

            searched = booked.notes;
            booked.outcome
        }
        Err(refusal) => core.refuse(caller.clone(), key, refusal).await?,
    };
    let (header, booking) = booked(&core, &caller, &outcome)?;
    let whole = outcome.result.as_ref().ok().and_then(|reply| Whole::of(reply.lots()));
    let notes = whole.map(|whole| {
        let of_dates = core.consensus.with_view(|view| notes::of_booking(&view.state.0, whole, &terms));
        [of_dates, searched, automatic.notes(&whole.first.order)]
    });
    let learned = whole.map(|Whole { first, .. }| {
        core.consensus
            .with_view(|view| crate::planner::learned_notes(&view.state.0, &first.buyer, &first.order))
    });
    let notes = order::shown(notes.into_iter().flatten().chain(learned).flatten());
    Ok(v1::BookResponse { header: Some(header), booking: Some(booking), notes })
}

/// Whether a request names neither an objective nor an option.
fn leaves_choice(request: &v1::BookRequest) -> bool {
    let objective = request.terms.map_or(v1::Objective::Unspecified, |terms| terms.objective());
    objective == v1::Objective::Unspecified && request.option.is_none()
}

/// The line that a request may book only once.
fn unique_line(request: &v1::BookRequest) -> Option<OrderLine> {
    let order = request.order.as_ref().filter(|_| request.unique_reference)?;
    let v1::OrderDetails { line, part, .. } = order.details.clone().unwrap_or_default();

    Some(OrderLine {
        reference: order.reference.clone(),
        line,
        part,
        quantity: order.quantity.into(),
        counts_cancelled: true,
    })
}

/// Checks the applied state. The planner checks again, with the bookings in flight.
fn check_unique(core: &Core, caller: &Caller, line: &OrderLine) -> Result<(), Refusal> {
    text("order.reference", line.reference.trim(), 1, REFERENCE_LENGTH_MAX)?;
    core.consensus.with_view(|view| view.state.0.check_unique_reference(&caller.id, line))
}

pub(super) fn read_terms(terms: Option<v1::Terms>) -> Result<Terms, Refusal> {
    let terms = wire::read_terms(terms)?;
    within("terms.promised_by_s", terms.promised_by.unwrap_or(0), 0, LATEST)?;
    within("terms.price_max_fen", terms.price_max_fen.unwrap_or(0), 0, i64::MAX)?;
    Ok(terms)
}

/// What is to be booked, and the sub-lots and the overtime of its option.
fn read_wish(
    core: &Core,
    caller: &Caller,
    request: v1::BookRequest,
) -> Result<(BookingRequest, Vec<Lot>, Vec<Claim>), Refusal> {
    let order = order::read_new(core, caller, request.order)?;
    order::check_contact(&order)?;
    let mut terms = read_terms(request.terms)?;
    let (mut quoted, mut lots, mut claims) = (None, Vec::new(), Vec::new());
    let current = || core.consensus.with_view(|view| view.state.0.policy().commercial.terms.wire());
    let shown =
        [request.commercial_terms, request.option.as_ref().and_then(|option| option.commercial_terms)];
    if shown.into_iter().flatten().any(|shown| Some(shown) != current()) {
        let message = msg!(
            "quote-terms-changed",
            "the commercial terms have changed since this quote; ask for a new quote"
        );
        return Err(Refusal::new(Reason::RevisionMismatch, message));
    }
    if let Some(option) = request.option {
        claims = Vec::read(option.overtime)?;
        for lot in option.assignments.chunk_by(|a, b| a.sub_lot == b.sub_lot).filter(|lot| lot[0].sub_lot > 0)
        {
            lots.push(Lot {
                quantity: lot[0].sub_lot_quantity.into(),
                placement: read_assignments(lot, order.route.len())?,
            });
        }
        if lots.is_empty() {
            quoted = Some(read_assignments(&option.assignments, order.route.len())?);
        }
        // An option booked as quoted is owed what it said, wherever it is placed in the end.
        if let Some(price) = option.price {
            // What is free may cost a fen then: a limit of 0 is none, in the log as well.
            let said = price.total_fen.saturating_sub(price.one_off_fen).max(1);
            terms.price_max_fen = Some(terms.price_max_fen.map_or(said, |most| most.min(said)));
        }
        if option.promised_by_s > 0 {
            let said = option.promised_by_s;
            terms.promised_by = Some(terms.promised_by.map_or(said, |by| by.min(said)));
        }
    }
    let (buyer, hold_s) = (caller.id.clone(), request.hold_s.into());
    Ok((BookingRequest { buyer, order: Arc::new(order), terms, quoted, hold_s }, lots, claims))
}

fn read_assignments(
    assignments: &[v1::Assignment],
    operations: usize,
) -> Result<Vec<(MachineId, i64)>, Refusal> {
    if assignments.len() != operations {
        return Err(Refusal::of_field(
            Reason::InvalidField,
            "option.assignments (count)",
            assignments.len(),
            msg!("accepted-placements", "{operations}, one per operation of the route", operations),
        ));
    }
    assignments.iter().map(|a| Ok((MachineId::parse(&a.machine_id)?, a.start_s))).collect()
}

/// The booking in an outcome, as it was when it was done.
pub(super) fn booked(
    core: &Core,
    caller: &Caller,
    outcome: &Outcome,
) -> Result<(v1::Header, v1::Booking), Status> {
    let lots = outcome.result.as_ref().map_or(&[][..], |reply| reply.lots());
    Ok((core.header(outcome.revision), shown_lots(core, caller, lots)?))
}

/// The booking that these are the lots of, as the caller may see it.
pub(super) fn shown_lots(core: &Core, caller: &Caller, lots: &[Arc<Booking>]) -> Result<v1::Booking, Status> {
    let whole = Whole::of(lots).ok_or_else(|| Status::internal("unexpected reply to a booking command"))?;
    Ok(core.consensus.with_view(|view| shown(&view.state.0, caller, whole)))
}

/// A booking as a change has left it.
pub(super) fn shown(state: &State, caller: &Caller, whole: Whole<'_>) -> v1::Booking {
    booked_times::shown(state, caller, whole.first, wire::whole(state, whole))
}

/// A booking for a caller who asks `now`.
fn shown_at(state: &State, caller: &Caller, whole: Whole<'_>, now: i64) -> v1::Booking {
    let mut booking = wire::whole_by(state, whole, now);
    arrivals::add_lateness(state, whole.lots, &mut booking);

    booked_times::shown(state, caller, whole.first, booking)
}

pub(super) async fn confirm(
    core: Core,
    caller: Caller,
    request: v1::ConfirmBookingRequest,
) -> Result<v1::ConfirmBookingResponse, Status> {
    let body = v1::ConfirmBookingRequest { request_id: String::new(), ..request.clone() };
    let key = key(path::ConfirmBooking, &request.request_id, &body)?;
    let command = Command::Confirm { booking: read_id(&request.booking_id)? };
    let (header, booking) = booked(&core, &caller, &*core.execute(caller.clone(), key, command).await?)?;
    Ok(v1::ConfirmBookingResponse { header: Some(header), booking: Some(booking) })
}

pub(super) async fn cancel(
    core: Core,
    caller: Caller,
    request: v1::CancelBookingRequest,
) -> Result<v1::CancelBookingResponse, Status> {
    let body = v1::CancelBookingRequest { request_id: String::new(), ..request.clone() };
    let key = key(path::CancelBooking, &request.request_id, &body)?;
    let command = Command::Cancel { booking: read_id(&request.booking_id)?, reason: request.reason };
    let (header, booking) = booked(&core, &caller, &*core.execute(caller.clone(), key, command).await?)?;
    Ok(v1::CancelBookingResponse { header: Some(header), booking: Some(booking) })
}

pub(super) fn read_id(id: &str) -> Result<BookingId, Status> {
    BookingId::parse(id).map_err(|refusal| refused(&refusal))
}

/// The booking, if the caller may see it. Another's does not exist.
pub(super) fn visible<'a>(
    state: &'a State,
    caller: &Caller,
    id: &BookingId,
) -> Result<&'a Arc<Booking>, Status> {
    state
        .bookings()
        .get(id)
        .filter(|b| caller.role != Role::Buyer || b.buyer == caller.id)
        .ok_or_else(|| refused(&Refusal::unknown_booking(id)))
}

pub(super) async fn get(
    core: Core,
    caller: Caller,
    request: v1::GetBookingRequest,
) -> Result<v1::GetBookingResponse, Status> {
    let view = core.read(request.consistency).await?;
    let state = &view.state.0;
    let lots = state.lots(&visible(state, &caller, &read_id(&request.booking_id)?)?.id);
    Ok(v1::GetBookingResponse {
        header: Some(core.header(view.revision)),
        booking: Whole::of(&lots).map(|whole| shown_at(state, &caller, whole, core.clock.now_s())),
    })
}

pub(super) async fn list(
    core: Core,
    caller: Caller,
    request: v1::ListBookingsRequest,
) -> Result<v1::ListBookingsResponse, Status> {
    let status = match request.status {
        0 => None,
        status => Some(wire::read_status(status).map_err(|refusal| refused(&refusal))?),
    };
    let view = core.read(request.consistency).await?;
    let (state, now) = (&view.state.0, core.clock.now_s());
    let last_shown = match request.page.as_ref().map_or("", |p| &p.token) {
        "" => None,
        token => Some(BookingId::parse(token).map_err(|_| refused(&bad_token(token)))?),
    };
    let is_at_risk =
        |lot: &Arc<Booking>| state.is_in_doubt(lot, now) || arrivals::is_late_in_transit(state, lot);
    let matches = |lots: &[Arc<Booking>]| {
        status.is_none_or(|status| Whole::of(lots).is_some_and(|whole| whole.status() == status))
            && (!request.at_risk_only || lots.iter().any(is_at_risk))
    };
    let wanted = |b: &&Arc<Booking>| match b.is_split {
        true => b.id.lot() == 0 && matches(&state.lots(&b.id)),
        false => matches(std::slice::from_ref(*b)),
    };
    let whole = |b: &Arc<Booking>| {
        let charged_fen = request.with_charges.then(|| state.ledger().charged_fen(&b.id)).flatten();
        Some(v1::Booking { charged_fen, ..shown_at(state, &caller, Whole::of(&state.lots(&b.id))?, now) })
    };
    let id = |b: &&Arc<Booking>| b.id.to_string();
    let own_only = caller.role == Role::Buyer || request.own_only;
    let lots = listed(state, own_only.then_some(&caller.id), &request, last_shown);
    let (shown, next_page_token) = page_of(lots.filter(wanted), &request.page, id)?;

    Ok(v1::ListBookingsResponse {
        header: Some(core.header(view.revision)),
        bookings: shown.into_iter().filter_map(whole).collect(),
        next_page_token,
    })
}

type Lots<'a> = Box<dyn Iterator<Item = &'a Arc<Booking>> + 'a>;

/// The lots that follow `last_shown` in the order of a request, with its reference if it has one.
fn listed<'a>(
    state: &'a State,
    buyer: Option<&'a PrincipalId>,
    request: &'a v1::ListBookingsRequest,
    last_shown: Option<BookingId>,
) -> Lots<'a> {
    let is_reversed = request.newest_first;
    let start = last_shown.unwrap_or(BookingId::numbered(if is_reversed { u64::MAX } else { 0 }));

    let lots: Lots<'a> = match buyer {
        _ if !request.reference.is_empty() => {
            let mut found: Vec<_> = state.bookings_by_reference(&request.reference).collect();
            found.retain(|lot| buyer.is_none_or(|buyer| lot.buyer == *buyer));
            if is_reversed {
                found.reverse();
            }
            Box::new(found.into_iter())
        }
        Some(buyer) if is_reversed => Box::new(state.bookings_before(buyer, start)),
        Some(buyer) => Box::new(state.bookings_of(buyer, start)),
        None if is_reversed => Box::new(state.bookings().values().rev()),
        None => Box::new(state.bookings().from(start).map(|(_, lot)| lot)),
    };
    Box::new(lots.filter(move |lot| if is_reversed { lot.id < start } else { lot.id > start }))
}

pub(super) fn bad_token(token: &str) -> Refusal {
    Refusal::of_field(
        Reason::InvalidField,
        "page.token",
        token,
        msg!("accepted-page-token", "the next_page_token of an earlier response"),
    )
}
