//! `AmendmentService`.

use super::booking::{read_id, read_terms, shown_lots, visible};
use super::order::{self, Automatic};
use super::path;
use super::status::{self, refused};
use super::{Core, key};
use crate::planner::notes;
use crate::planner::proposal::{self, Proposal};
use crate::wire::{booking as wire, unknown_enum};
use millpool_alliance::command::{Caller, Request as RequestKey};
use millpool_alliance::lots::Whole;
use millpool_alliance::{Booking, Command, Order, Reason, Refusal, State, Terms};
use millpool_messages::msg;
use millpool_proto::v1;
use std::sync::Arc;
use tonic::Status;

pub(super) async fn amend(
    core: Core,
    caller: Caller,
    request: v1::AmendBookingRequest,
) -> Result<v1::AmendBookingResponse, Status> {
    // A client that retries may have read the amended order as its base.
    let body = v1::AmendBookingRequest { request_id: String::new(), base_order: None, ..request.clone() };
    let key = (!request.preview).then(|| key(path::AmendBooking, &request.request_id, &body)).transpose()?;
    let (id, automatic) = (read_id(&request.booking_id)?, Automatic::of(request.order.as_ref()));
    let keeps_objective = request.terms.is_none_or(|terms| terms.objective() == v1::Objective::Unspecified);
    let terms = read_terms(request.terms).map_err(|refusal| refused(&refusal))?;
    let agreed = move |state: &State, terms: Terms| match state.agreement(id).filter(|_| keeps_objective) {
        Some(agreement) => Terms { objective: agreement.objective, ..terms },
        None => terms,
    };
    let keeps_options = request.order.as_ref().is_some_and(|order| order.options.is_none());
    // An older client drops the supplies from both orders.
    let keeps_supplies = request.order.as_ref().is_some_and(|order| order.supplies.is_none());
    let base = request.base_order.map(wire::read_order).transpose().map_err(|refusal| refused(&refusal))?;
    let (mut order, wanted) = (order::read(&core, request.order).map(Arc::new), terms.clone());
    let buyer =
        core.consensus.with_view(|view| Some(visible(&view.state.0, &caller, &id).ok()?.buyer.clone()));
    if let (Ok(amended), Some(buyer)) = (&order, buyer) {
        core.hand_over_drawings(&caller, &buyer, amended).await?;
        if let Some(missing) = core.missing_drawing(&buyer, amended).await? {
            order = Err(missing);
        }
    }
    let fee_max_fen = request.fee_max_fen;
    let propose = move |state: &State, caller: &Caller| {
        let mut order = order?;
        if let Some(current) = Whole::of(&state.lots_for(caller, &id)?).map(|whole| whole.order()) {
            let kept =
                |order: Order| if keeps_supplies { order.with_supplies(current.supplies()) } else { order };
            order = Arc::new(kept(Arc::unwrap_or_clone(order)));
            if base.is_some_and(|base| kept(base) != current) {
                let message = msg!(
                    "amendment-outdated",
                    "the order has changed since you opened it; read it again, and repeat your change"
                );
                return Err(Refusal {
                    field: "base_order".into(),
                    ..Refusal::new(Reason::RevisionMismatch, message)
                });
            }
            keep_options(&current, Arc::make_mut(&mut order), keeps_options);
            state.amend_learned_times(id, Arc::make_mut(&mut order));
        }
        order::check_contact(&order)?;

        // The maximum price includes one-off costs, which the planner does not price.
        let one_off_fen = state.promised_one_offs_fen(id);
        let limit_fen = wanted.price_max_fen;
        let price_max_fen = limit_fen.map(|fen| (fen - one_off_fen).max(1));
        Ok(proposal::amendment(state, caller, id, order, &agreed(state, Terms { price_max_fen, ..wanted }))
            .map_err(|refusal| with_one_offs(refusal, limit_fen, one_off_fen))?
            .with_fee_limit(fee_max_fen)
            .based_on(state))
    };

    let Changed { revision, lots, booking, fee_fen } = change(&core, caller, key, propose).await?;
    let terms = agreed(&core.applied(), terms);
    let notes =
        Whole::of(&lots).map(|whole| [notes::of_booking(whole, &terms), automatic.notes(&whole.first.order)]);
    Ok(v1::AmendBookingResponse {
        header: Some(core.header(revision)),
        booking: Some(booking),
        fee_fen,
        notes: order::shown(notes.into_iter().flatten().flatten()),
    })
}

/// Restates the refusal of a limit from which one-off costs were deducted.
fn with_one_offs(refusal: Refusal, limit_fen: Option<i64>, one_off_fen: i64) -> Refusal {
    let is_deducted = one_off_fen > 0 && refusal.field.ends_with("price_max_fen");
    let Some(limit_fen) = limit_fen.filter(|_| is_deducted) else { return refusal };

    let accepted = msg!(
        "accepted-price-with-one-offs",
        "a limit that also covers the one-off costs; a preview shows the new price"
    );
    Refusal::of_field(refusal.reason, &refusal.field, limit_fen, accepted)
}

/// Keeps the time for a first article as it was booked, and with `keeps_all` every option, which an older client drops.
fn keep_options(current: &Order, amended: &mut Order, keeps_all: bool) {
    let approval_s = |order: &Order| order.options.as_ref().map_or(0, |options| options.first_article_s);
    let given_s = approval_s(amended);
    if keeps_all {
        amended.options.clone_from(&current.options);
        if let Some(options) = &mut amended.options {
            let class =
                |route: &[millpool_alliance::Operation], k: u32| route.get(k as usize).map(|step| step.class);
            Arc::make_mut(options).programs.retain(|program| {
                class(&amended.route, program.operation) == class(&current.route, program.operation)
            });
        }
    } else if let Some(options) =
        amended.options.as_mut().filter(|options| options.first_article && approval_s(current) > 0)
    {
        Arc::make_mut(options).first_article_s = approval_s(current);
    }
    if amended.supplies().delivery {
        Arc::make_mut(amended.options.get_or_insert_default())
            .handover
            .get_or_insert(millpool_alliance::fulfilment::Handover::Deliver);
    }
    // Whose times they are is not the client's to change.
    if amended.booked_answer() != current.booked_answer() {
        let options = Arc::make_mut(amended.options.get_or_insert_default());
        options.answer = current.booked_answer().cloned();
        amended.options.take_if(|options| **options == Default::default());
    }
    let more_s = i64::from(approval_s(amended)) - i64::from(given_s);
    if let Some(last) = amended.route.last_mut() {
        last.setup_s += more_s;
    }
}

pub(super) async fn resolve(
    core: Core,
    caller: Caller,
    request: v1::ResolveShortDeliveryRequest,
) -> Result<v1::ResolveShortDeliveryResponse, Status> {
    let body = v1::ResolveShortDeliveryRequest { request_id: String::new(), ..request.clone() };
    let key = (!request.preview)
        .then(|| key(path::ResolveShortDelivery, &request.request_id, &body))
        .transpose()?;
    let (booking, choice) = (read_id(&request.booking_id)?, request.choice);
    let propose = move |state: &State, caller: &Caller| match v1::ShortDeliveryChoice::try_from(choice) {
        Ok(v1::ShortDeliveryChoice::Accept) => Proposal::of(state, caller, Command::AcceptShort { booking }),
        Ok(v1::ShortDeliveryChoice::Remake) => proposal::remake(state, caller, booking),
        _ => Err(unknown_enum("choice", choice, "accept or remake")),
    };
    let Changed { revision, booking, .. } = change(&core, caller, key, propose).await?;
    Ok(v1::ResolveShortDeliveryResponse { header: Some(core.header(revision)), booking: Some(booking) })
}

/// A booking after a change, or as it would be.
struct Changed {
    revision: u64,
    lots: Vec<Arc<Booking>>,
    booking: v1::Booking,
    /// The fee of a preview.
    fee_fen: i64,
}

/// Commits a proposal, or without a `key` previews it.
async fn change(
    core: &Core,
    caller: Caller,
    key: Option<RequestKey>,
    propose: impl FnOnce(&State, &Caller) -> Result<Proposal, Refusal> + Clone + Send + 'static,
) -> Result<Changed, Status> {
    // Previews and most refusals do not pass through the log, and must not come from a leader that was deposed.
    core.linearize().await?;
    let Some(key) = key else {
        let previewed = core.planner.preview_with_state(caller, propose).await;
        let (Proposal { lots, fee_fen, .. }, after) = previewed.map_err(status::failure)?;
        let booking = Whole::of(&lots).map(|whole| wire::whole(&after, whole)).unwrap_or_default();
        return Ok(Changed { revision: core.consensus.revision(), lots, booking, fee_fen });
    };

    let outcome = core.planner.commit(caller, key, propose).await.map_err(status::failure)?;
    let lots: Vec<Arc<Booking>> = outcome.result.iter().flat_map(|reply| reply.lots()).cloned().collect();
    Ok(Changed { revision: outcome.revision, booking: shown_lots(core, &lots)?, lots, fee_fen: 0 })
}
