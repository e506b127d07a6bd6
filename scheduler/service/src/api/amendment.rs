//! `AmendmentService`: changes to a booked order, and the buyer's choice after a short delivery.
//!
//! A handler reads its request, and gives the planner a function that proposes the change. The
//! planner may call that function more than once, each time on a newer state.

use super::booking::{self, read_id, read_terms, shown_lots, visible};
use super::order::{self, Automatic, WithoutPauses};
use super::path;
use super::status::{self, refused};
use super::{Core, booked_times, key};
use crate::planner::notes;
use crate::planner::{self, Proposal};
use crate::wire::{booking as wire, unknown_enum};
use millpool_alliance::command::{Caller, Request as RequestKey};
use millpool_alliance::details::Details;
use millpool_alliance::fulfilment::Handover;
use millpool_alliance::lots::Whole;
use millpool_alliance::references::OrderLine;
use millpool_alliance::{
    Booking, BookingId, Command, Operation, Order, PrincipalId, Reason, Refusal, State, Terms,
};
use millpool_messages::msg;
use millpool_proto::v1;
use std::sync::Arc;
use tonic::Status;

/// A price limit stays positive, even if the one-off costs use all of it.
const PRICE_LIMIT_MIN_FEN: i64 = 1;

pub(super) async fn amend(
    core: Core,
    caller: Caller,
    request: v1::AmendBookingRequest,
) -> Result<v1::AmendBookingResponse, Status> {
    let mode = Mode::of_amendment(&request)?;
    let automatic = Automatic::of(request.order.as_ref());
    let amendment = Amendment::read(&core, &caller, request).await?;

    let proposed = amendment.clone();
    let changed = change(&core, caller, mode, move |state, caller| proposed.propose(state, caller)).await?;

    let state = core.applied();
    let terms = amendment.terms_in(&state);
    Ok(v1::AmendBookingResponse {
        header: Some(core.header(changed.revision)),
        booking: Some(changed.booking),
        fee_fen: changed.fee_fen,
        notes: shown_notes(&state, &changed.lots, &terms, &automatic),
    })
}

pub(super) async fn resolve(
    core: Core,
    caller: Caller,
    request: v1::ResolveShortDeliveryRequest,
) -> Result<v1::ResolveShortDeliveryResponse, Status> {
    let mode = Mode::of_resolution(&request)?;
    let id = read_id(&request.booking_id)?;
    let choice = request.choice;

    let propose = move |state: &State, caller: &Caller| propose_resolution(state, caller, id, choice);
    let changed = change(&core, caller, mode, propose).await?;

    Ok(v1::ResolveShortDeliveryResponse {
        header: Some(core.header(changed.revision)),
        booking: Some(changed.booking),
    })
}

/// A request to amend a booking, in the state machine's types.
#[derive(Clone)]
struct Amendment {
    id: BookingId,
    /// The new order. Its refusal waits for the planner, so a retry still gets its stored reply.
    order: Result<Arc<Order>, Refusal>,
    /// The order that the client has edited, if it says so.
    base: Option<Order>,
    terms: Terms,
    fee_max_fen: i64,
    omitted: Omitted,
    without_pauses: WithoutPauses,
}

/// The parts that a request leaves out. They stay as booked.
#[derive(Clone, Copy)]
struct Omitted {
    objective: bool,
    options: bool,
    supplies: bool,
    details: bool,
}

impl Omitted {
    fn of(request: &v1::AmendBookingRequest) -> Self {
        let order = request.order.as_ref();

        Omitted {
            objective: request.terms.is_none_or(|terms| terms.objective() == v1::Objective::Unspecified),
            options: order.is_some_and(|order| order.options.is_none()),
            supplies: order.is_some_and(|order| order.supplies.is_none()),
            details: order.is_some_and(|order| order.details.is_none()),
        }
    }
}

impl Amendment {
    /// Reads a request, and hands the new order's drawings over to the booking's buyer.
    async fn read(
        core: &Core,
        caller: &Caller,
        mut request: v1::AmendBookingRequest,
    ) -> Result<Self, Status> {
        let omitted = Omitted::of(&request);
        let id = read_id(&request.booking_id)?;
        restore_times(core, caller, id, &mut request);

        let terms = read_terms(request.terms).map_err(|refusal| refused(&refusal))?;
        let base =
            request.base_order.map(wire::read_order).transpose().map_err(|refusal| refused(&refusal))?;

        let without_pauses = WithoutPauses::of(request.order.as_ref());
        let mut order = order::read(core, request.order).map(Arc::new);
        if let Ok(amended) = &order
            && let Some(buyer) = buyer_of(core, caller, id)
        {
            core.hand_over_drawings(caller, &buyer, amended).await?;
            if let Some(missing) = core.missing_drawing(&buyer, amended).await? {
                order = Err(missing);
            }
        }

        Ok(Amendment { id, order, base, terms, fee_max_fen: request.fee_max_fen, omitted, without_pauses })
    }

    fn propose(&self, state: &State, caller: &Caller) -> Result<Proposal, Refusal> {
        let order = self.order_in(state, caller)?;
        order::check_contact(&order)?;

        // The buyer's limit includes one-off costs, which the planner does not price.
        let one_off_fen = state.promised_one_offs_fen(self.id);
        let limit_fen = self.terms.price_max_fen;
        let price_max_fen = limit_fen.map(|fen| (fen - one_off_fen).max(PRICE_LIMIT_MIN_FEN));
        let terms = Terms { price_max_fen, ..self.terms_in(state) };

        match planner::amendment(state, caller, self.id, order, &terms) {
            Ok(proposal) => Ok(proposal.with_fee_limit(self.fee_max_fen).based_on(state)),
            Err(refusal) => Err(with_one_offs(refusal, limit_fen, one_off_fen)),
        }
    }

    /// The new order, completed with what it keeps of the booked one.
    fn order_in(&self, state: &State, caller: &Caller) -> Result<Arc<Order>, Refusal> {
        let requested = self.order.clone()?;
        let lots = state.lots_for(caller, &self.id)?;
        let Some(whole) = Whole::of(&lots) else { return Ok(requested) };

        let current = whole.order();
        self.check_base(&current)?;

        let mut amended = self.with_kept_supplies(Arc::unwrap_or_clone(requested), &current);
        self.without_pauses.keep(&current, &mut amended);
        self.merge_options(&current, &mut amended);
        self.merge_details(&current, &mut amended);
        check_line(state, &whole.first.buyer, &current, &amended)?;
        state.amend_learned_times(self.id, &mut amended);

        Ok(Arc::new(amended))
    }

    /// The requested terms, with the agreed objective unless the request names one.
    fn terms_in(&self, state: &State) -> Terms {
        let mut terms = self.terms.clone();
        if self.omitted.objective
            && let Some(agreement) = state.agreement(self.id)
        {
            terms.objective = agreement.objective;
        }

        terms
    }

    /// Refuses the edit of an order that has changed since the client read it.
    fn check_base(&self, current: &Order) -> Result<(), Refusal> {
        let Some(base) = self.base.clone() else { return Ok(()) };
        if self.with_kept_supplies(base, current) == *current {
            return Ok(());
        }

        let message = msg!(
            "amendment-outdated",
            "the order has changed since you opened it; read it again, and repeat your change"
        );
        Err(Refusal { field: "base_order".into(), ..Refusal::new(Reason::RevisionMismatch, message) })
    }

    /// Restores the supplies, if the request leaves them out of both the new order and its base.
    fn with_kept_supplies(&self, order: Order, current: &Order) -> Order {
        if self.omitted.supplies { order.with_supplies(current.supplies) } else { order }
    }

    /// Restores the reference and the details that a request does not mention. An empty field
    /// removes a value only if the request's base shows that its client knew that value.
    fn merge_details(&self, current: &Order, amended: &mut Order) {
        if self.base.is_none() {
            keep_text(&mut amended.reference, &current.reference);
        }

        let Some(booked) = &current.details else { return };
        if self.omitted.details {
            return amended.details.clone_from(&current.details);
        }

        let mut details = amended.details.as_deref().cloned().unwrap_or_default();
        keep_text(&mut details.line, &booked.line);
        if self.base.is_none() {
            keep_details(&mut details, booked);
        }
        if self.base.is_none() && details.diameter_mm == 0 && amended.size == current.size {
            details.diameter_mm = booked.diameter_mm;
        }
        amended.details = (details != Details::default()).then(|| Arc::new(details));
    }

    /// Restores the options that the client has omitted or may not change.
    fn merge_options(&self, current: &Order, amended: &mut Order) {
        let requested_s = first_article_s(amended);

        if self.omitted.options {
            keep_all_options(current, amended);
        } else {
            keep_first_article_time(current, amended);
        }
        default_to_delivery(amended);
        keep_booked_answer(current, amended);

        // The last operation's setup includes the time for approving a first article.
        let added_s = i64::from(first_article_s(amended)) - i64::from(requested_s);
        if let Some(last) = amended.route.last_mut() {
            last.setup_s += added_s;
        }
    }
}

/// Gives the new order and its base the minutes that stay with a plant.
fn restore_times(core: &Core, caller: &Caller, id: BookingId, request: &mut v1::AmendBookingRequest) {
    core.consensus.with_view(|view| {
        let state = &view.state.0;
        let Ok(lot) = visible(state, caller, &id.whole()) else { return };

        for order in request.order.iter_mut().chain(&mut request.base_order) {
            booked_times::restore(state, lot, order);
        }
    });
}

/// The buyer of a booking, if the caller may see it.
fn buyer_of(core: &Core, caller: &Caller, id: BookingId) -> Option<PrincipalId> {
    core.consensus.with_view(|view| {
        let booking = visible(&view.state.0, caller, &id).ok()?;
        Some(booking.buyer.clone())
    })
}

/// Refuses to move a booking onto a line that another one has.
fn check_line(state: &State, buyer: &PrincipalId, current: &Order, amended: &Order) -> Result<(), Refusal> {
    let [old, new] = [current, amended].map(OrderLine::of);
    if new.line.is_empty() || (old.reference.trim(), &old.line) == (new.reference.trim(), &new.line) {
        return Ok(());
    }

    state.check_unique_reference(buyer, &new.unless_cancelled())
}

fn keep_text(requested: &mut String, booked: &str) {
    if requested.is_empty() {
        booked.clone_into(requested);
    }
}

fn keep_details(requested: &mut Details, booked: &Details) {
    if requested.drawings.is_empty() {
        requested.drawings.clone_from(&booked.drawings);
    }

    keep_text(&mut requested.part, &booked.part);
    keep_text(&mut requested.part_revision, &booked.part_revision);
    keep_text(&mut requested.contact_name, &booked.contact_name);
    keep_text(&mut requested.contact_phone, &booked.contact_phone);
    keep_text(&mut requested.delivery_address, &booked.delivery_address);
    keep_text(&mut requested.note, &booked.note);
}

/// The time that an order allows for approving its first article.
fn first_article_s(order: &Order) -> u32 {
    order.options.as_ref().map_or(0, |options| options.first_article_s)
}

/// Keeps the booked options, except the programs of operations whose machine class has changed.
fn keep_all_options(current: &Order, amended: &mut Order) {
    amended.options.clone_from(&current.options);
    let Some(options) = &mut amended.options else { return };

    let programs = &mut Arc::make_mut(options).programs;
    programs.retain(|program| has_same_class(&current.route, &amended.route, program.operation as usize));
}

fn has_same_class(current: &[Operation], amended: &[Operation], index: usize) -> bool {
    let current_class = current.get(index).map(|operation| operation.class);
    let amended_class = amended.get(index).map(|operation| operation.class);

    current_class == amended_class
}

/// Keeps the booked time for approving a first article, if the order still asks for one.
fn keep_first_article_time(current: &Order, amended: &mut Order) {
    let booked_s = first_article_s(current);
    let Some(options) = &mut amended.options else { return };

    if options.first_article && booked_s > 0 {
        Arc::make_mut(options).first_article_s = booked_s;
    }
}

/// Has the parts delivered if the order buys a delivery and names no handover.
fn default_to_delivery(order: &mut Order) {
    if order.supplies.delivery {
        let options = Arc::make_mut(order.options.get_or_insert_default());
        options.handover.get_or_insert(Handover::Deliver);
    }
}

/// Keeps the plant's answer that the times come from. A client cannot add, change or remove it.
fn keep_booked_answer(current: &Order, amended: &mut Order) {
    if amended.booked_answer() == current.booked_answer() {
        return;
    }

    let options = Arc::make_mut(amended.options.get_or_insert_default());
    options.answer = current.booked_answer().cloned();
    if *options == Default::default() {
        amended.options = None;
    }
}

/// Restates the refusal of a price limit from which one-off costs were deducted.
fn with_one_offs(refusal: Refusal, limit_fen: Option<i64>, one_off_fen: i64) -> Refusal {
    let Some(limit_fen) = limit_fen else { return refusal };
    if one_off_fen <= 0 || !refusal.field.ends_with("price_max_fen") {
        return refusal;
    }

    let accepted = msg!(
        "accepted-price-with-one-offs",
        "a limit that also covers the one-off costs; a preview shows the new price"
    );
    Refusal::of_field(refusal.reason, &refusal.field, limit_fen, accepted)
}

/// The notes on an amended booking, and then those on its automatic pause rules.
fn shown_notes(state: &State, lots: &[Arc<Booking>], terms: &Terms, automatic: &Automatic) -> Vec<v1::Note> {
    let Some(whole) = Whole::of(lots) else { return Vec::new() };

    let mut notes = notes::of_booking(state, whole, terms);
    notes.extend(automatic.notes(&whole.first.order));
    order::shown(notes)
}

fn propose_resolution(
    state: &State,
    caller: &Caller,
    booking: BookingId,
    choice: i32,
) -> Result<Proposal, Refusal> {
    match v1::ShortDeliveryChoice::try_from(choice) {
        Ok(v1::ShortDeliveryChoice::Accept) => Proposal::of(state, caller, Command::AcceptShort { booking }),
        Ok(v1::ShortDeliveryChoice::Remake) => planner::remake(state, caller, booking),
        _ => Err(unknown_enum("choice", choice, "accept or remake")),
    }
}

/// Whether a change is only shown, or logged under an idempotency key.
enum Mode {
    Preview,
    Commit(RequestKey),
}

impl Mode {
    fn of_amendment(request: &v1::AmendBookingRequest) -> Result<Self, Status> {
        if request.preview {
            return Ok(Mode::Preview);
        }

        // The key leaves out the base, because a client may read the amended order and then retry.
        let body = v1::AmendBookingRequest { request_id: String::new(), base_order: None, ..request.clone() };
        key(path::AmendBooking, &request.request_id, &body).map(Mode::Commit)
    }

    fn of_resolution(request: &v1::ResolveShortDeliveryRequest) -> Result<Self, Status> {
        if request.preview {
            return Ok(Mode::Preview);
        }

        let body = v1::ResolveShortDeliveryRequest { request_id: String::new(), ..request.clone() };
        key(path::ResolveShortDelivery, &request.request_id, &body).map(Mode::Commit)
    }
}

/// A booking after a change, or as it would be.
struct Changed {
    revision: u64,
    lots: Vec<Arc<Booking>>,
    booking: v1::Booking,
    /// The fee that a preview announces. The API reports 0 for a committed change.
    fee_fen: i64,
}

/// Previews or commits a proposal.
async fn change(
    core: &Core,
    caller: Caller,
    mode: Mode,
    propose: impl FnOnce(&State, &Caller) -> Result<Proposal, Refusal> + Clone + Send + 'static,
) -> Result<Changed, Status> {
    // Previews and most refusals bypass the log, and must not come from a deposed leader.
    core.linearize().await?;

    match mode {
        Mode::Preview => {
            let previewed = core.planner.preview(caller.clone(), propose).await;
            let (Proposal { lots, fee_fen, .. }, after) = previewed.map_err(status::failure)?;
            let booking =
                Whole::of(&lots).map(|whole| booking::shown(&after, &caller, whole)).unwrap_or_default();

            Ok(Changed { revision: core.consensus.revision(), lots, booking, fee_fen })
        }
        Mode::Commit(key) => {
            let outcome = core.planner.commit(caller.clone(), key, propose).await.map_err(status::failure)?;
            let lots = outcome.result.as_ref().map(|reply| reply.lots().to_vec()).unwrap_or_default();
            let booking = shown_lots(core, &caller, &lots)?;

            Ok(Changed { revision: outcome.revision, lots, booking, fee_fen: 0 })
        }
    }
}
