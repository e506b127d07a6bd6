//! A client's order as the planner takes it, and the notes on it.

use super::Core;
use crate::planner::notes::{self, Note};
use crate::planner::pool::needs_pauses;
use crate::wire::{booking as wire, required};
use millpool_alliance::fulfilment::Handover;
use millpool_alliance::{Caller, Order, PlantId, Reason, Refusal, State};
use millpool_messages::msg;
use millpool_proto::v1;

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

/// The indices of the operations for which a request does not ask for pauses.
#[derive(Clone, Debug)]
pub(super) struct WithoutPauses(Vec<usize>);

impl WithoutPauses {
    pub(super) fn of(order: Option<&v1::Order>) -> Self {
        let asks_for_none = |op: &v1::Operation| match op.pause() {
            v1::PauseRule::Unspecified => !op.splittable,
            rule => rule == v1::PauseRule::Never,
        };

        let route = order.into_iter().flat_map(|order| &order.route).enumerate();
        WithoutPauses(route.filter(|(_, op)| asks_for_none(op)).map(|(k, _)| k).collect())
    }

    /// Lets those that may not pause in the stored order, which the request continues, keep that rule.
    pub(super) fn keep(&self, stored: &Order, order: &mut Order) {
        for k in &self.0 {
            if let (Some(old), Some(new)) = (stored.route.get(*k), order.route.get_mut(*k))
                && !old.splittable
            {
                new.splittable = false;
                new.between_pieces = false;
                new.forbids_pauses = old.forbids_pauses;
            }
        }
    }
}

/// Reads an order, and decides on its automatic pause rules.
pub(super) fn read(core: &Core, order: Option<v1::Order>) -> Result<Order, Refusal> {
    read_for(core, None, order)
}

/// [`read`] with the times that are expected of a buyer's work, on which the pause rules depend.
fn read_for(core: &Core, buyer: Option<&Caller>, mut order: Option<v1::Order>) -> Result<Order, Refusal> {
    let mut answered = None;
    if let Some(order) = order.as_mut().filter(|order| buyer.is_some() && order.options.is_some()) {
        answered = core.consensus.with_view(|view| super::answer_times::restore_route(&view.state.0, order));
    }

    let (automatic, without_pauses) = (Automatic::of(order.as_ref()), WithoutPauses::of(order.as_ref()));
    let mut order = read_order(core, order)?;
    if let Some(answered) = answered {
        without_pauses.keep(&answered, &mut order);
    }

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
    if order.check(state.now()).is_err() {
        return Ok(order);
    }
    for k in automatic.0 {
        let pauses = needs_pauses(&state, &order, k);
        (order.route[k].splittable, order.route[k].between_pieces) = (pauses, pauses);
    }
    Ok(order)
}

/// [`read_asked`] for an order to quote or book.
pub(super) fn read_new(core: &Core, buyer: &Caller, order: Option<v1::Order>) -> Result<Order, Refusal> {
    let order = read_asked(core, buyer, order)?;
    core.consensus.with_view(|view| super::booked_times::check_repeat(&view.state.0, &buyer.id, &order))?;
    Ok(order)
}

/// [`read`] for a new order, which may lack times. It also gets its buyer's standing exclusions.
pub(super) fn read_asked(core: &Core, buyer: &Caller, order: Option<v1::Order>) -> Result<Order, Refusal> {
    let mut order = read_for(core, Some(buyer), order)?;
    core.consensus.with_view(|view| view.state.0.check_booked_answer(&buyer.id, &order))?;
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

/// Notes on the wire.
pub(super) fn shown(notes: impl IntoIterator<Item = Note>) -> Vec<v1::Note> {
    notes
        .into_iter()
        .map(|note| v1::Note {
            code: note.code.to_owned(),
            typed_text: Some((&note.text).into()),
            text: note.text.english().to_owned(),
        })
        .collect()
}

/// A refusal inside a successful response.
pub(super) fn shown_refusal(refusal: &Refusal) -> v1::OrderRefusal {
    v1::OrderRefusal {
        reason: refusal.reason.code().to_owned(),
        message: millpool_locales::dated(&refusal.message),
        typed_message: Some((&refusal.message).into()),
        field: refusal.field.clone(),
        value: refusal.value.clone(),
        accepted: refusal.accepted.clone(),
        obstacles: refusal.obstacles.iter().map(wire::obstacle).collect(),
    }
}

/// A client's order. The plants that it excludes must exist: a wrong name would exclude nobody, and any number of them
/// would be kept.
pub(super) fn read_order(core: &Core, order: Option<v1::Order>) -> Result<Order, Refusal> {
    let mut order = required("order", order)?;
    core.consensus.with_view(|view| super::catalogue::resolve_order(&view.state.0, &mut order))?;
    let order = wire::read_client_order(order)?;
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
