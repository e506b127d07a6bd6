//! Buying an own order's remaining steps from the pool.
//!
//! A purchase is two log entries under one request id: the buyer account's booking, and the member's link to it. The first
//! links it too, and the second only adds the delivery time. A retry finds whichever of them is committed, and does the rest.

use super::scope::Scope;
use super::{pool_order, respond};
use crate::api::background::{detached, patiently};
use crate::api::status::{failure, refused};
use crate::api::{Core, booking, key, operator, order, path};
use crate::planner::Failure;
use crate::planner::own::delivery;
use crate::wire::{Mapped as _, required};
use millpool_alliance::command::Request;
use millpool_alliance::ledger::Account;
use millpool_alliance::own::{Edit, Intent, OrderView, OwnStatus, Purchase};
use millpool_alliance::{
    BookingId, Caller, Command, MemberId, Reason, Refusal, State, Status as BookingStatus,
};
use millpool_messages::msg;
use millpool_proto::v1;
use tonic::Status;

/// The buyer account that is linked to a member.
pub(super) fn buyer_of(state: &State, member: &MemberId) -> Result<Caller, Refusal> {
    state.linked(&Account::Member(member.clone())).map(Caller::of_account).ok_or_else(|| {
        let message = msg!(
            "own-buy-no-account",
            "your company has no buyer account; ask the alliance's operator to link one"
        );
        Refusal::new(Reason::WrongStatus, message)
    })
}

/// The buyer account, and a quote without options.
pub(super) fn prepare(
    state: &State,
    caller: &Caller,
    wanted: &v1::OwnPurchase,
) -> Result<(Caller, v1::QuoteOwnOrderResponse), Refusal> {
    let scope = Scope::of(caller, state.viewer());
    let (own, of) = scope.find(state, "purchase.reference", &wanted.reference)?;
    let buyer = buyer_of(state, &scope.member)?;
    check_not_bought(state, &buyer, of)?;
    let route = own.whole_route(of);
    let whole = OrderView { route: &route, ..of };
    let steps = pool_order::steps(whole, wanted)?;
    let order = pool_order::build(state, &own, whole, steps.clone(), wanted)?;

    let quote = v1::QuoteOwnOrderResponse {
        own_completes_at_s: of.outlook.completes_at.unwrap_or(0),
        from_step: steps.start as u32,
        notes: pool_order::notes(state, of, steps),
        order: Some(order),
        commercial_terms: state.policy().commercial.terms.wire(),
        ..Default::default()
    };
    Ok((buyer, quote))
}

/// It also finds a booking without a link, which format 18 leaves if a leader fails between the two entries.
fn check_not_bought(state: &State, buyer: &Caller, of: OrderView<'_>) -> Result<(), Refusal> {
    let (id, mut bookings) =
        (of.record.id().to_string(), state.bookings_of(&buyer.id, BookingId::numbered(0)));
    let unlinked =
        || bookings.find(|lot| lot.is_open() && lot.order.reference == id).map(|lot| lot.id.whole());
    let Some(booking) = of.record.purchase.map(|bought| bought.booking).or_else(unlinked) else {
        return Ok(());
    };
    let message =
        msg!("own-already-bought", "it is already bought with {booking}; cancel that first", booking);
    Err(Refusal::new(Reason::WrongStatus, message))
}

pub(in crate::api) async fn quote(
    core: Core,
    caller: Caller,
    request: v1::QuoteOwnOrderRequest,
) -> Result<v1::QuoteOwnOrderResponse, Status> {
    let wanted = required("purchase", request.purchase).map_err(|refusal| refused(&refusal))?;
    let asked = wanted.clone();
    let (buyer, mut quote) =
        respond(&core, caller.clone(), None, move |state, caller, _| prepare(state, caller, &asked)).await?;
    let v1::QuoteResponse { header, options, notes, .. } =
        crate::api::quote::quote_or_refuse(&core, buyer, quote.order.clone()).await?;
    quote.notes.extend(notes);

    respond(&core, caller, None, move |state, caller, _| {
        let (own, of) =
            Scope::of(caller, state.viewer()).find(state, "purchase.reference", &wanted.reference)?;
        let next = quote.from_step as usize + bought_count(&quote);
        let completion =
            |it: &v1::Option| own.completion_from(of, next, it.promised_by_s + i64::from(wanted.delivery_s));
        let completes_at_s = options.iter().map(|it| completion(it).unwrap_or(0)).collect();

        Ok(v1::QuoteOwnOrderResponse { header, options, completes_at_s, ..quote })
    })
    .await
}

fn bought_count(quote: &v1::QuoteOwnOrderResponse) -> usize {
    quote.order.as_ref().map_or(0, |order| order.route.len())
}

/// The edit that says where in the route the next booking belongs; None if the state knows that.
fn intent_edit(state: &State, caller: &Caller, wanted: &v1::OwnPurchase) -> Option<Edit> {
    let scope = Scope::of(caller, state.viewer());
    let (_, quote) = prepare(state, caller, wanted).ok()?;
    let (_, of) = scope.find(state, "purchase.reference", &wanted.reference).ok()?;

    let is_final = quote.from_step as usize + bought_count(&quote) == of.route.len();
    let step_count = if is_final { 0 } else { bought_count(&quote) as u32 };
    let intent = Some(Intent { number: of.record.number, from_step: quote.from_step, step_count });
    let edit =
        Edit { intent, base_revision: u64::MAX, ..state.own_edit(&scope.member, Default::default()).ok()? };

    (of.record.intent != intent.filter(|_| !is_final)).then_some(edit)
}

pub(in crate::api) async fn buy(
    core: Core,
    caller: Caller,
    request: v1::BuyOwnOrderRequest,
) -> Result<v1::BuyOwnOrderResponse, Status> {
    let wanted = required("purchase", request.purchase.clone()).map_err(|refusal| refused(&refusal))?;
    // A client that has restarted cannot get the same quote again, so only what it asked for identifies the request.
    let key = key(path::BuyOwnOrder, &request.request_id, &v1::OwnPurchase { from_step: 0, ..wanted })?;
    detached(async move {
        let turns = core.drafts().turns(&Scope::of(&caller, &core.rights()).member);
        let _turn = turns.commit.lock().await;
        book_and_link(&core, &caller, &key, request).await
    })
    .await?
}

/// The caller holds its member's turn to commit.
pub(super) async fn book_and_link(
    core: &Core,
    caller: &Caller,
    key: &Request,
    request: v1::BuyOwnOrderRequest,
) -> Result<v1::BuyOwnOrderResponse, Status> {
    let wanted = request.purchase.clone().unwrap_or_default();
    let delivery_s = wanted.delivery_s;
    if let Some(edit) = intent_edit(&core.applied().as_of(core.clock.now_s()), caller, &wanted) {
        core.planner.commit_own_edit(caller.clone(), None, edit).await.map_err(failure)?;
    }

    let booking = book(core, caller, key, wanted, request).await?;

    let revision =
        link(core, caller, key, booking::read_id(&booking.id)?, delivery_s).await.map_err(|why| {
            // The booking exists, so the client must retry.
            failure(if matches!(why, Failure::Refused(_)) { why } else { Failure::Unknown })
        })?;
    Ok(v1::BuyOwnOrderResponse { header: Some(core.header(revision)), booking: Some(booking) })
}

/// Books the order, or finds the booking of an earlier attempt.
async fn book(
    core: &Core,
    caller: &Caller,
    key: &Request,
    wanted: v1::OwnPurchase,
    request: v1::BuyOwnOrderRequest,
) -> Result<v1::Booking, Status> {
    let checked = respond(core, caller.clone(), None, move |state, caller, _| {
        let buyer = buyer_of(state, &Scope::of(caller, state.viewer()).member)?;
        Ok((buyer, prepare(state, caller, &wanted).and_then(|(_, quote)| book_request(quote, request))))
    });
    match checked.await? {
        (buyer, Ok(request)) => {
            if let Ok(order) = order::read_order(core, request.order.clone()) {
                core.hand_over_drawings(caller, &buyer.id, &order).await?;
            }
            let booked = Box::pin(booking::book_under(core.clone(), buyer, key.clone(), request)).await?;
            Ok(booked.booking.unwrap_or_default())
        }
        (buyer, Err(refusal)) => {
            Ok(booking::booked(core, &buyer, &*core.refuse(buyer.clone(), key.clone(), refusal).await?)?.1)
        }
    }
}

fn book_request(
    current: v1::QuoteOwnOrderResponse,
    request: v1::BuyOwnOrderRequest,
) -> Result<v1::BookRequest, Refusal> {
    let order =
        pool_order::with_additions(current.order.unwrap_or_default(), required("order", request.order)?)?;
    Ok(v1::BookRequest {
        order: Some(order),
        option: Some(required("option", request.option)?),
        commercial_terms: request.commercial_terms,
        ..Default::default()
    })
}

/// Marks the steps as bought, and returns the revision. If that is refused, it cancels the booking without a fee.
async fn link(
    core: &Core,
    caller: &Caller,
    key: &Request,
    booking: BookingId,
    delivery_s: u32,
) -> Result<u64, Failure> {
    let state = core.applied().as_of(core.clock.now_s());
    if let Some(earlier) = state.answered(caller, Some(key)) {
        return Ok(earlier?.1);
    }
    // The cancellation makes a refusal final, so the request id need not.
    let planner = core.planner.with_doubt(false);
    let linked = match link_command(&state, caller, booking, delivery_s) {
        Ok(command) => {
            patiently(|| planner.execute(caller.clone(), Some(key.clone()), command.clone())).await
        }
        Err(refusal) => Err(refusal.into()),
    };
    let is_open = state.lots(&booking).iter().any(|lot| lot.is_open());
    if is_open && matches!(linked, Err(Failure::Refused(_))) {
        let cancel = Command::Cancel { booking, reason: String::new() };
        patiently(|| planner.execute(operator(), None, cancel.clone())).await?;
    }
    linked.map(|outcome| outcome.revision)
}

fn link_command(
    state: &State,
    caller: &Caller,
    booking: BookingId,
    delivery_s: u32,
) -> Result<Command, Refusal> {
    let member = Scope::of(caller, state.viewer()).member;
    let purchase = || {
        let order =
            &state.bookings().get(&booking).filter(|lot| lot.status != BookingStatus::Cancelled)?.order;
        let number = BookingId::parse_reported(&order.reference).ok()?.own_number()?;
        let of = state.own_plan(&member)?.numbered(number).filter(|of| of.status != OwnStatus::Done)?;
        let from_step = of.route.len().checked_sub(order.route.len())? as u32;
        let linked = of.record.purchase.filter(|it| it.booking == booking);
        Some(Purchase {
            delivery_s,
            ..linked.unwrap_or(Purchase { number, booking, from_step, delivery_s, step_count: 0 })
        })
    };
    let purchase = Some(purchase().ok_or_else(pool_order::outdated)?);
    let edit = Edit { purchase, base_revision: u64::MAX, ..state.own_edit(&member, Default::default())? };

    Ok(Command::OwnEdit(delivery::after_purchase(state, edit).into()))
}
