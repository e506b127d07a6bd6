//! An own order's remaining steps as an order for the pool. Other companies read it, so it has the own order's id in place of its
//! reference, and neither part, customer, note, vendors nor step names.

use super::orders::note;
use crate::wire::{catalogue::class_name, narrow, registry, required};
use millpool_alliance::order::{AHEAD_MAX_S, LOTS_MAX, OPERATION_MAX_S, QUANTITY_MAX, ROUTE_MAX, WAIT_MAX_S};
use millpool_alliance::own::{OrderView, OwnPlan, OwnStep, Stage};
use millpool_alliance::refusal::within;
use millpool_alliance::registry::MachineClass;
use millpool_alliance::window::floor_tick;
use millpool_alliance::{Reason, Refusal, State, TICK_S};
use millpool_messages::{Message, msg};
use millpool_proto::v1;
use std::ops::Range;

/// The order for some of an own order's steps.
pub(super) fn build<'a>(
    state: &State,
    own: &OwnPlan<'a>,
    of: OrderView<'a>,
    steps: Range<usize>,
    wanted: &v1::OwnPurchase,
) -> Result<v1::Order, Refusal> {
    within("purchase.delivery_s", wanted.delivery_s.into(), 0, WAIT_MAX_S)?;
    let from = steps.start;
    let now = state.now();
    let ready = own.parts_ready_at(of, from).filter(|at| *at < now + AHEAD_MAX_S - TICK_S).ok_or_else(|| {
        impossible(msg!(
            "own-buy-not-ready",
            "the parts for step {number} have no date within a year; first plan or buy the steps and orders before it",
            number = of.order.step_number(from)
        ))
    })?;
    let release_s = if ready > now { ready } else { 0 };
    // The pool accepts an overdue order, but none that is due before its material.
    let earliest_due = (release_s + TICK_S).max(now - AHEAD_MAX_S / 2);
    let later_steps_s =
        own.completion_from(of, steps.end, ready.max(now)).map_or(0, |end| floor_tick(end - ready.max(now)));

    let route = steps.map(|k| operation(state, of, k, class(state, own, of, k, wanted)?));
    let options = v1::OrderOptions {
        excluded_members: vec![own.book.member.to_string()],
        material_supply: v1::MaterialSupply::BuyerSends.into(),
        ..Default::default()
    };
    Ok(v1::Order {
        reference: of.record.id().to_string(),
        quantity: of.route[from].pieces,
        material: if wanted.material.is_empty() { &of.order.material } else { &wanted.material }.clone(),
        size: Some(required("purchase.size", wanted.size)?),
        mass_g: wanted.mass_g,
        route: route.collect::<Result<_, _>>()?,
        release_s,
        due_s: floor_tick(of.order.due - later_steps_s - i64::from(wanted.delivery_s))
            .clamp(earliest_due, now + AHEAD_MAX_S),
        options: Some(options),
        machines_max: LOTS_MAX,
        ..Default::default()
    })
}

/// The steps to buy.
pub(super) fn steps(of: OrderView<'_>, wanted: &v1::OwnPurchase) -> Result<Range<usize>, Refusal> {
    within("purchase.from_step", wanted.from_step.into(), 0, of.route.len() as i64 - 1)?;
    let left = of.route.len() - wanted.from_step as usize;
    within("purchase.step_count", wanted.step_count.into(), 0, left as i64)?;
    if of.order.is_held() {
        return Err(impossible(msg!("own-buy-held", "the order is on hold; resume it first")));
    }

    let open = of
        .route
        .iter()
        .skip(wanted.from_step as usize)
        .position(|task| task.stage == Stage::Waiting)
        .unwrap_or(0);
    let end = match wanted.step_count as usize {
        0 => of.route.len(),
        count => of.route.len().min(wanted.from_step as usize + open + count),
    };
    Ok(first_step(OrderView { route: &of.route[..end], ..of }, wanted.from_step)?..end)
}

/// The first step to buy: the one asked for, or the first after all that have started.
fn first_step(of: OrderView<'_>, asked: u32) -> Result<usize, Refusal> {
    let started = of.route.iter().rposition(|task| task.stage != Stage::Waiting);
    let from = started.map_or(0, |k| k + 1).max(asked as usize);
    let Some(last) = of.route[from..].last() else {
        return Err(impossible(msg!(
            "own-buy-started",
            "its last step has started or is done; correct its progress, or enter the remaining pieces as a new order"
        )));
    };
    if let Some(k) = of.route[from..].iter().rposition(|task| task.pieces != last.pieces) {
        return Err(impossible(msg!(
            "own-buy-uneven",
            "its steps have different numbers of pieces left; buy from step {number} on, or split the order",
            number = of.order.step_number(from + k + 1)
        )));
    }
    if of.route.len() - from > ROUTE_MAX {
        return Err(impossible(msg!(
            "own-buy-long-route",
            "a booking has at most {most} steps; buy from step {number} on, or split the order",
            most = ROUTE_MAX,
            number = of.order.step_number(of.route.len() - ROUTE_MAX)
        )));
    }
    Ok(from)
}

/// The class that was asked for, or else that of the step's machine or of another that can do it, or one that its names say.
fn class<'a>(
    state: &State,
    own: &OwnPlan<'a>,
    of: OrderView<'a>,
    k: usize,
    wanted: &v1::OwnPurchase,
) -> Result<MachineClass, Refusal> {
    let field = format!("purchase.class_names[{k}]");
    if let Some(name) = wanted.class_names.get(k).filter(|name| !name.is_empty()) {
        return state.catalogue().class(&field, name);
    }
    let machines = of.route[k].machine.into_iter().chain(own.alternatives(of, k).map(|(m, _)| m));
    let described =
        machines.filter_map(|m| own.station(m)).find(|station| !station.machine.has_only_a_name());
    let step = &of.order.steps[k];
    let machine = of.route[k].machine.and_then(|m| own.station(m)).map(|station| &station.machine.name);
    let mut names = step.choices.iter().map(|choice| &choice.name).chain(machine).chain([&step.name]);
    let named = || names.find_map(|name| state.catalogue().class(&field, without_number(name)).ok());

    described.map(|station| station.machine.class).or_else(named).ok_or_else(|| {
        let accepted = msg!(
            "accepted-own-buy-class",
            "a machine class for step {number}, whose machine has none",
            number = of.order.step_number(k)
        );
        Refusal::of_field(Reason::InvalidField, &field, "", accepted)
    })
}

/// The kind of machine in a name such as `车床2` or `Lathe #3`.
fn without_number(name: &str) -> &str {
    name.trim_matches(|c: char| c.is_ascii_digit() || " #-_号".contains(c))
}

fn operation(
    state: &State,
    of: OrderView<'_>,
    k: usize,
    class: MachineClass,
) -> Result<v1::Operation, Refusal> {
    let (step, task, quantity) = (&of.order.steps[k], &of.route[k], of.order.quantity);
    if task.work_s() > OPERATION_MAX_S || i64::from(task.pieces) > QUANTITY_MAX {
        return Err(impossible(msg!(
            "own-buy-large",
            "step {number} exceeds a booking's {days} days of work or {most} pieces; split the order",
            number = of.order.step_number(k),
            days = OPERATION_MAX_S / 86_400,
            most = QUANTITY_MAX
        )));
    }
    // The runs of a split step add up to slightly another time.
    let planned = step.choices.iter().min_by_key(|it| {
        let (setup_s, run_s) = step.times_s(it, task.pieces, quantity);
        (setup_s - task.setup_s).abs() + (run_s - task.run_s).abs()
    });
    let (choice, pieces) = (planned.cloned().unwrap_or_default(), u64::from(task.pieces.max(1)));
    let cycles = pieces.div_ceil(choice.pieces_per_cycle.unwrap_or(step.pieces_per_cycle).max(1).into());
    let piece_ms = (cycles * u64::from(choice.cycle_ms.unwrap_or(step.cycle_ms))).div_ceil(pieces) as u32;
    let lot_s = narrow((u64::from(step.lot_s) * pieces).div_ceil(quantity.into()) as i64);
    Ok(v1::Operation {
        class: registry::class(class).into(),
        class_name: class_name(class),
        setup_s: choice.setup_s.unwrap_or(step.setup_s),
        run_s_per_piece: piece_ms.div_ceil(1000),
        run_ms_per_piece: if piece_ms.is_multiple_of(1000) { 0 } else { piece_ms },
        // An operation needs some run time, even if the step is only a setup.
        run_s_per_lot: lot_s.max((piece_ms == 0).into()),
        splittable: !step.whole_cycles,
        pause: if step.whole_cycles { v1::PauseRule::Automatic } else { v1::PauseRule::Unspecified }.into(),
        wait_s: step.wait_s,
        outside_step: public_outside_step(state, step).unwrap_or_default().to_owned(),
        ..Default::default()
    })
}

/// None for an outside step that the catalogue lacks, because its text may name a vendor.
fn public_outside_step<'a>(state: &State, step: &'a OwnStep) -> Option<&'a str> {
    Some(step.outside_step.as_str())
        .filter(|name| name.is_empty() || state.catalogue().outside_steps.find(name).is_some())
}

/// A note for each outside step of a purchase that the order leaves unnamed.
pub(super) fn notes(state: &State, of: OrderView<'_>, steps: Range<usize>) -> Vec<v1::Note> {
    let unnamed = steps.filter(|k| public_outside_step(state, &of.order.steps[*k]).is_none());
    let texts = unnamed.map(|k| {
        msg!(
            "own-buy-outside-step",
            "The booking has the wait after step {number}, but not its name, {name}. Say in a note what the plant must arrange then.",
            number = of.order.step_number(k),
            name = of.order.steps[k].outside_step
        )
    });
    texts.map(|text| note("OUTSIDE_STEP_WITHHELD", text)).collect()
}

/// The `current` order with what its member has added to the `quoted` one. Refuses if the work has changed since.
pub(super) fn with_additions(current: v1::Order, quoted: v1::Order) -> Result<v1::Order, Refusal> {
    let times = |op: &v1::Operation| {
        (op.setup_s, op.run_s_per_piece, op.run_ms_per_piece, op.run_s_per_lot, op.wait_s)
    };
    if quoted.quantity != current.quantity
        || quoted.route.iter().map(times).ne(current.route.iter().map(times))
    {
        return Err(outdated());
    }
    let mut options = quoted.options.unwrap_or_default();
    options.excluded_members.extend(current.options.into_iter().flat_map(|it| it.excluded_members));
    options.excluded_members.sort();
    options.excluded_members.dedup();
    let v1::Order { reference, release_s, due_s, .. } = current;
    Ok(v1::Order { reference, release_s, due_s, options: Some(options), ..quoted })
}

pub(super) fn outdated() -> Refusal {
    let message = msg!(
        "own-buy-outdated",
        "the own order has changed since this quote, and nothing is bought; ask for a new quote"
    );
    Refusal::new(Reason::RevisionMismatch, message)
}

fn impossible(why: Message) -> Refusal {
    Refusal { field: "purchase.from_step".to_owned(), ..Refusal::new(Reason::WrongStatus, why) }
}
