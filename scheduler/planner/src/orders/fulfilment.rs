//! Fulfilment steps that need the planner, and what a quote says about the fulfilment rules.

use super::proposal::Proposal;
use super::remake::remake;
use crate::notes::Note;
use crate::pool::Pool;
use crate::repair;
use crate::search::PlacementOption;
use millpool_alliance::arrange::Layout;
use millpool_alliance::fulfilment::{Act, Action, Fulfil};
use millpool_alliance::{BookingId, Caller, Command, Entry, Order, Refusal, State};
use millpool_messages::{List, Message, msg};
use millpool_scheduler_store::wire::booking::own_line;
use std::collections::BTreeSet;

/// The state after a command.
pub fn after(state: &State, caller: &Caller, command: Command) -> Result<State, Refusal> {
    let (mut after, entry) =
        (state.clone(), Entry { at: state.now(), caller: caller.clone(), request: None, command });
    after.attempt(state.revision() + 1, &entry)?;
    Ok(after)
}

/// The entry for a step. A remake includes its new lots, if they can be planned now.
pub fn propose(state: &State, caller: &Caller, act: &Act) -> Result<Proposal, Refusal> {
    let command = |layout| Command::Fulfil(Box::new(Fulfil::Act(act.clone(), layout)));
    if act.action == Action::Remake {
        let credited = after(state, caller, command(Layout::default()))?;
        if let Ok(Proposal { command: Command::Arrange { layout, .. }, .. }) =
            remake(&credited, &crate::operator(), act.booking)
        {
            return Proposal::of(state, caller, command(layout));
        }
    }
    Proposal::of(state, caller, command(Layout::default()))
}

/// The state after a step and the repair of its booking.
pub fn preview(state: &State, caller: &Caller, act: &Act) -> Result<State, Refusal> {
    Ok(repaired(after(state, caller, propose(state, caller, act)?.command)?, act.booking))
}

/// The state after the repair of a booking.
pub fn repaired(mut state: State, booking: BookingId) -> State {
    for id in state.lots(&booking).iter().map(|lot| lot.id) {
        let lot = state.bookings().get(&id).filter(|lot| repair::is_needed(&state, lot));
        let Some(repair) =
            lot.and_then(|lot| repair::best(&state, &mut Pool::build(&state, state.now()), lot))
        else {
            continue;
        };
        state = after(&state, &crate::operator(), repair.command(id, state.revision())).unwrap_or(state);
    }
    state
}

/// A quote's notes on its scope, its plants and their reviews.
pub fn notes(state: &State, buyer: &Caller, order: &Order, options: &[PlacementOption]) -> Vec<Note> {
    let mut notes = vec![Note::new("SCOPE", scope(state, order))];
    notes.extend(plant_notes(state, order, options));
    notes.extend(mass_note(order));
    let assignments = options.iter().flat_map(|option| &option.candidate.seats);
    let mut machines =
        assignments.filter_map(|(id, _)| state.stations().get(id)).map(|station| &station.machine);
    let reviewing = machines.clone().filter(|machine| state.review_ends(order, machine).is_some());
    let plants: BTreeSet<String> = reviewing.map(|machine| state.plant_name(&machine.plant)).collect();
    if !plants.is_empty() {
        let text = msg!(
            "note-review-pending",
            "Work at {plants} may need the plant's review. The dates allow for it.",
            plants = List::new(&plants, ", ")
        );
        notes.push(Note::new("REVIEW_PENDING", text));
    }
    if machines.any(|machine| state.policy().assumed_power_w(machine) > 0) {
        notes.push(Note::new(
            "CARBON_ESTIMATED",
            msg!(
                "note-carbon-estimated",
                "A machine has no power figures, so its carbon is a high estimate."
            ),
        ));
    }
    if !order.preferred_plants().is_empty() {
        let plants = List::new(order.preferred_plants().iter().map(|plant| state.plant_name(plant)), ", ");
        let text = msg!(
            "note-preferred-plants",
            "This part was last made at {plants}. Unless you choose an option, it goes there again if that is on time and costs at most 20 % more.",
            plants
        );
        notes.push(Note::new("PREFERRED_PLANTS", text));
    }
    let line = |order: &Order| {
        order
            .details
            .as_ref()
            .map(|details| (details.part.clone(), own_line(&details.line).to_owned()))
            .unwrap_or_default()
    };
    if !order.reference.is_empty()
        && let Some(other) = state
            .open_with_reference(&buyer.id, &order.reference)
            .find(|other| line(&other.order) == line(order))
    {
        notes.push(Note::new(
            "REPEATED_REFERENCE",
            msg!(
                "note-repeated-reference",
                "Your open booking {id} has the same order number.",
                id = other.id
            ),
        ));
    }
    notes
}

/// What a price includes.
fn scope(state: &State, order: &Order) -> Message {
    let all: Vec<u32> = (0..order.route.len() as u32).collect();
    let chosen = order.supplies_of(&all);
    if !chosen.any() {
        return msg!(
            "note-scope",
            "The price covers setup, machining and transport between plants. It excludes material, its delivery, outside steps and \
             the delivery of the parts. The date is when the parts are ready to leave."
        );
    }
    let material = match chosen.material {
        true => msg!("note-scope-material", "It includes the material, so you send nothing."),
        false => msg!("note-scope-no-material", "It excludes the material, its treatment and its delivery."),
    };
    let steps = match chosen.outside_steps {
        true => msg!("note-scope-steps", "It includes the route's outside steps."),
        false => msg!("note-scope-no-steps", "It includes no outside step."),
    };
    if state.promises_arrival(order, None) {
        return msg!(
            "note-scope-arrival",
            "The price covers setup, machining, transport between plants and delivery. {material} {steps} The promised date is when the parts arrive.",
            material,
            steps
        );
    }

    let delivery = match chosen.delivery {
        true => msg!("note-scope-delivery", "It includes the delivery of the parts."),
        false => msg!("note-scope-no-delivery", "It excludes the delivery of the parts."),
    };
    msg!(
        "note-scope-supplies",
        "The price covers setup, machining and transport between plants. {material} {steps} {delivery} The date is when the parts are ready to leave.",
        material,
        steps,
        delivery
    )
}

/// The notes on a quote's plants: incomplete sites, and the areas that they deliver to.
fn plant_notes(state: &State, order: &Order, options: &[PlacementOption]) -> Vec<Note> {
    let (mut incomplete, mut areas) = (BTreeSet::new(), BTreeSet::new());
    let assignments = options.iter().flat_map(|option| option.candidate.seats.iter().zip(1..));
    for ((machine, _), number) in assignments {
        let Some(plant) = state.stations().get(machine).map(|station| &station.machine.plant) else {
            continue;
        };
        if !state.missing_of_site(plant).is_empty() {
            incomplete.insert(state.plant_name(plant));
        }
        let delivers = order.supplies.delivery && number % order.route.len() == 0;
        let rate = state.price_list(plant).and_then(|list| list.delivery.as_ref());
        areas.extend(
            rate.filter(|rate| delivers && !rate.name.is_empty())
                .map(|rate| (state.plant_name(plant), &rate.name)),
        );
    }
    let incomplete = (!incomplete.is_empty()).then(|| {
        let text = msg!(
            "note-plant-incomplete",
            "The address, contact or position of {plants} is missing. Ask the plant before you send or collect anything.",
            plants = List::new(&incomplete, ", ")
        );
        Note::new("PLANT_INCOMPLETE", text)
    });
    let areas = areas.into_iter().map(|(plant, area)| {
        let text = msg!(
            "note-delivery-area",
            "The delivery price of {plant} is for {area}. It may ask for more to deliver elsewhere.",
            plant,
            area
        );
        Note::new("DELIVERY_AREA", text)
    });
    incomplete.into_iter().chain(areas).collect()
}

/// Warns of a mass that sets a price, and is far from that of a solid blank of the order's size.
fn mass_note(order: &Order) -> Option<Note> {
    const DENSITIES: [(&str, f64); 6] = [
        ("aluminium", 2.7),
        ("steel", 7.85),
        ("stainless-steel", 7.93),
        ("cast-iron", 7.2),
        ("copper", 8.7),
        ("titanium", 4.5),
    ];
    let (_, g_per_cm3) = DENSITIES.iter().find(|(id, _)| order.material_ids.iter().any(|own| own == id))?;
    let is_round = order.details.as_ref().is_some_and(|details| details.diameter_mm > 0);
    let mm3: f64 = [order.size.x_mm, order.size.y_mm, order.size.z_mm].map(f64::from).iter().product();
    let solid = mm3 / 1000.0 * g_per_cm3 * if is_round { std::f64::consts::FRAC_PI_4 } else { 1.0 };
    let is_usual = (0.7 * solid..=1.5 * solid + 1.0).contains(&(order.mass_g as f64));
    (order.supplies.material && !is_usual).then(|| {
        let text = msg!(
            "note-mass-unusual",
            "The material is priced for {mass_g} g a piece, but a solid blank of this size has about {solid_g} g. Enter the blank's mass, not the finished part's.",
            mass_g = order.mass_g,
            solid_g = solid.ceil() as u64
        );
        Note::new("MASS_UNUSUAL", text)
    })
}
