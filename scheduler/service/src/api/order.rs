//! A client's order as the planner takes it, and the notes on it.

use super::Core;
use super::path;
use super::status::refused;
use crate::planner::notes::{self, Note};
use crate::planner::open_time::needs_pauses;
use crate::wire::{booking as wire, required};
use millpool_alliance::fulfilment::Handover;
use millpool_alliance::{Caller, Format, Order, PlantId, Reason, Refusal, State};
use millpool_messages::msg;
use millpool_proto::v1;
use prost::Message;
use tonic::Status;

/// The indices of the operations for which a request leaves the pause rule to the coordinator.
#[derive(Clone, Debug)]
pub(super) struct Automatic(Vec<usize>);

impl Automatic {
    pub(super) fn of(order: Option<&v1::Order>) -> Self {
        let route = order.into_iter().flat_map(|order| &order.route).enumerate();
        Automatic(route.filter(|(_, op)| op.pause() == v1::PauseRule::Automatic).map(|(k, _)| k).collect())
    }

    /// One note for each of them that pauses in `order`.
    pub(super) fn notes(&self, order: &Order) -> Vec<Note> {
        let pauses = |k: &&usize| order.route.get(**k).is_some_and(|op| op.between_pieces);
        self.0.iter().filter(pauses).map(|k| notes::pauses(*k)).collect()
    }
}

/// Reads an order, and decides on its automatic pause rules.
pub(super) fn read(core: &Core, order: Option<v1::Order>) -> Result<Order, Refusal> {
    read_for(core, None, order)
}

/// [`read`] with the times that are expected of a buyer's work, on which the pause rules depend.
fn read_for(core: &Core, buyer: Option<&Caller>, order: Option<v1::Order>) -> Result<Order, Refusal> {
    let automatic = Automatic::of(order.as_ref());
    let mut order = read_order(core, order)?;
    match buyer {
        Some(buyer) => {
            core.consensus.with_view(|view| view.state.0.add_expected_times(&buyer.id, &mut order))
        }
        None => order.set_planned(|_, _| 1000),
    }
    if automatic.0.is_empty() {
        return Ok(order);
    }
    let state = core.applied().as_of(core.clock.now_s());
    // The planner refuses an invalid order, unless the request is a repeat of one that was valid.
    if state.format() < Format::V16 || order.check(state.now()).is_err() {
        return Ok(order);
    }
    for k in automatic.0 {
        let pauses = needs_pauses(&state, &order, k);
        (order.route[k].splittable, order.route[k].between_pieces) = (pauses, pauses);
    }
    Ok(order)
}

/// [`read`] for a new order, which also gets its buyer's standing exclusions.
pub(super) fn read_new(core: &Core, buyer: &Caller, order: Option<v1::Order>) -> Result<Order, Refusal> {
    let mut order = read_for(core, Some(buyer), order)?;
    core.consensus.with_view(|view| view.state.0.check_booked_answer(&buyer.id, &order))?;
    if order.options.as_ref().is_some_and(|options| options.first_article && options.first_article_s == 0) {
        let accepted =
            msg!("accepted-no-first-article", "false, until the operator turns on the fulfilment rules");
        return Err(Refusal::of_field(Reason::InvalidField, "order.options.first_article", true, accepted));
    }
    core.consensus.with_view(|view| view.state.0.add_exclusions(&buyer.id, &mut order));
    core.consensus.with_view(|view| view.state.0.fit_planned_times(&mut order));
    Ok(order)
}

/// Refuses to book parts for delivery or collection without saying to whom. A quote needs no contact.
pub(super) fn check_contact(order: &Order) -> Result<(), Refusal> {
    let Some(handover) = order.options.as_ref().and_then(|options| options.handover) else { return Ok(()) };
    let details = order.details.clone().unwrap_or_default();
    let address = (handover == Handover::Deliver).then_some(("delivery_address", &details.delivery_address));
    let mut needed = [("contact_name", &details.contact_name), ("contact_phone", &details.contact_phone)]
        .into_iter()
        .chain(address);
    let Some((field, value)) = needed.find(|(_, value)| value.trim().is_empty()) else { return Ok(()) };
    let accepted = msg!(
        "accepted-contact",
        "a value; the plant needs a contact and a phone number to hand over the parts, and an address to deliver them"
    );
    Err(Refusal::of_field(Reason::InvalidField, &format!("order.details.{field}"), value, accepted))
}

/// Whether a report has fields that a leader before format 17 would ignore.
pub(super) fn is_dated(report: &v1::ReportWorkRequest) -> bool {
    report.at_s != 0 || report.started_at_s != 0 || report.confirmed
}

/// The same for any request, apart from its order.
fn has_fulfilment_fields(rpc: &str, request: &[u8]) -> bool {
    match rpc {
        path::ReportWork => v1::ReportWorkRequest::decode(request).is_ok_and(|report| is_dated(&report)),
        path::PutPolicy => v1::PutPolicyRequest::decode(request)
            .ok()
            .and_then(|put| put.policy?.fulfilment)
            .is_some_and(|rules| rules.enabled),
        _ => matches!(
            rpc,
            path::BookSlot | path::PutHourlyMachine | path::Act | path::PutCompany | path::ApplyPreset
        ),
    }
}

/// What a request asks for that a leader before format 18 would ignore or not know.
fn feature_of_format_18(rpc: &str, request: &[u8]) -> Option<&'static str> {
    match rpc {
        path::PutHolidays => Some("a holiday calendar of the alliance or a buyer"),
        path::PutPolicy => {
            let request = v1::PutPolicyRequest::decode(request).ok()?;
            let rules = request.policy?.fulfilment?;
            let fields = [
                (rules.fair_outcomes(), "policy.fulfilment.fair_outcomes"),
                (rules.adaptive_reserves(), "policy.fulfilment.adaptive_reserves"),
                (rules.overtime_limit_fen() > 0, "policy.fulfilment.overtime_limit_fen"),
            ];
            fields.into_iter().find_map(|(is_set, field)| is_set.then_some(field))
        }
        path::CreateOffer => {
            v1::CreateOfferRequest::decode(request).ok()?.offer?.overtime.map(|_| "overtime")
        }
        path::ExtendSlot => Some("extending a slot"),
        path::PutBillingProfile => {
            let request = v1::PutBillingProfileRequest::decode(request).ok()?;
            request.profile?.vat_bp.map(|_| "a member's VAT rate")
        }
        path::PriceBasket
        | path::SaveQuotation
        | path::DeleteQuotation
        | path::RepriceQuotation
        | path::BookQuotation => Some("a basket or a quotation"),
        path::SavePlant => Some("the plant form"),
        path::PutPriceList => Some("a price list"),
        path::MarkMessagesRead => Some("unread messages"),
        _ => {
            let has_supplies =
                |order: &v1::Order| order.supplies.is_some_and(|it| it != v1::Supplies::default());
            orders_in(rpc, request)?.iter().any(has_supplies).then_some("order.supplies")
        }
    }
}

/// The same for format 19.
fn feature_of_format_19(rpc: &str, request: &[u8]) -> Option<&'static str> {
    match rpc {
        path::Book => v1::BookRequest::decode(request).ok()?.unique_reference.then_some("unique_reference"),
        path::BookQuotation => {
            (!v1::BookQuotationRequest::decode(request).ok()?.reference.is_empty()).then_some("reference")
        }
        path::AnswerEnquiry => {
            let answer = v1::AnswerEnquiryRequest::decode(request).ok()?;
            let blank = (answer.size.is_some() || answer.mass_g > 0).then_some("size");
            blank.or((answer.fen_per_piece != 0).then_some("fen_per_piece"))
        }
        path::SavePurchase => Some("a purchase"),
        _ => None,
    }
}

/// The orders in a request that a released leader knows.
fn orders_in(rpc: &str, request: &[u8]) -> Option<Vec<v1::Order>> {
    fn typed<T: Message + Default>(request: &[u8]) -> Option<T> {
        T::decode(request).ok()
    }
    Some(match rpc {
        path::Quote => vec![typed::<v1::QuoteRequest>(request)?.order?],
        path::Book => vec![typed::<v1::BookRequest>(request)?.order?],
        path::AmendBooking => vec![typed::<v1::AmendBookingRequest>(request)?.order?],
        path::OpenEnquiry => vec![typed::<v1::OpenEnquiryRequest>(request)?.order?],
        path::PutPart => vec![typed::<v1::PutPartRequest>(request)?.order?],
        path::PlanOrderList => {
            typed::<v1::PlanOrderListRequest>(request)?.orders.into_iter().flat_map(|row| row.order).collect()
        }
        _ => return None,
    })
}

/// Notes on the wire.
pub(super) fn shown(notes: impl IntoIterator<Item = Note>) -> Vec<v1::Note> {
    notes
        .into_iter()
        .map(|note| v1::Note {
            code: note.code.to_owned(),
            typed_text: crate::wire::typed(&note.text),
            text: note.text,
        })
        .collect()
}

/// A refusal inside a successful response.
pub(super) fn shown_refusal(refusal: &Refusal) -> v1::OrderRefusal {
    v1::OrderRefusal {
        reason: refusal.reason.code().to_owned(),
        message: millpool_locales::dated(&refusal.typed()),
        typed_message: Some((&refusal.typed()).into()),
        field: refusal.field.clone(),
        value: refusal.value.clone(),
        accepted: refusal.accepted.clone(),
        obstacles: refusal.obstacles.iter().map(wire::obstacle).collect(),
    }
}

fn has_commercial_rules(request: &[u8]) -> bool {
    let policy = v1::PutPolicyRequest::decode(request).ok().and_then(|request| request.policy);
    policy
        .and_then(|policy| crate::wire::registry::read_policy(policy).ok())
        .is_some_and(|policy| policy.commercial != Default::default())
}

impl Core {
    /// Refuses to forward an order or policy that the cluster's format cannot store: an older leader would ignore its new fields.
    pub(super) async fn refuse_newer_order(&self, rpc: &str, request: &[u8]) -> Result<(), Status> {
        let format = self.consensus.with_view(|view| view.state.0.format());
        if format < Format::V19
            && let Some(feature) = feature_of_format_19(rpc, request)
        {
            return self.require_cluster_format(Format::V19, feature).await;
        }
        if format < Format::V18
            && let Some(feature) = feature_of_format_18(rpc, request)
        {
            return self.require_cluster_format(Format::V18, feature).await;
        }
        if format >= Format::V17 {
            return Ok(());
        }
        if has_fulfilment_fields(rpc, request) {
            return self.require_cluster_format(Format::V17, "fulfilment").await;
        }
        let order = match rpc {
            path::AmendBooking => {
                v1::AmendBookingRequest::decode(request).ok().and_then(|request| request.order)
            }
            path::Book => v1::BookRequest::decode(request).ok().and_then(|request| request.order),
            path::Quote => v1::QuoteRequest::decode(request).ok().and_then(|request| request.order),
            path::PutPolicy if has_commercial_rules(request) => {
                return self.require_cluster_format(Format::V16, "policy.commercial").await;
            }
            _ => return Ok(()),
        };
        // The leader refuses an overdue order itself, after it has looked for the request id.
        let feature = read_order(self, order).ok().and_then(|order| order.required_format(i64::MIN));
        let Some((format, feature)) = feature.filter(|(format, _)| self.applied().format() < *format) else {
            return Ok(());
        };
        self.require_cluster_format(format, feature).await
    }

    async fn require_cluster_format(&self, format: Format, feature: &str) -> Result<(), Status> {
        self.linearize().await?;
        // A new cluster chooses its format a moment after its first election.
        self.wait_while(|state| state.format() < Format::OLDEST).await;
        self.applied().require_format(format, feature).map_err(|refusal| refused(&refusal))
    }
}

/// A client's order. The plants that it excludes must exist: a wrong name would exclude nobody, and any number of them
/// would be kept.
pub(super) fn read_order(core: &Core, order: Option<v1::Order>) -> Result<Order, Refusal> {
    let mut order = required("order", order)?;
    core.consensus.with_view(|view| super::catalogue::resolve_order(&view.state.0, &mut order))?;
    let order = wire::read_order(order)?;
    if let Some(program) = order.programs().last() {
        let last = order.route.len() as i64 - 1;
        millpool_alliance::refusal::within(
            "order.options.programs.operation",
            program.operation.into(),
            0,
            last,
        )?;
    }
    let exists = |state: &State, plant: &PlantId| state.plants().get(plant).is_some();
    let unknown = core
        .consensus
        .with_view(|view| order.excluded_plants.iter().find(|plant| !exists(&view.state.0, plant)).cloned());
    unknown.map_or(Ok(order), |plant| Err(Refusal::unknown("order.excluded_plants", plant)))
}
