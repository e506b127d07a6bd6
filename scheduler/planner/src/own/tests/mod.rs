//! Own work through the planner and the state machine. Every entry is also checked against the state's invariants.

mod catching_up;
mod constraints;
mod dropped_overtime;
mod giving_way;
mod local_edits;
mod mornings;
mod overlap_tests;
mod pieces;
mod progress;
mod property_tests;
mod pushing_tests;
mod queues;
mod remedies;
mod routes;
mod slots;

use super::*;
use crate::pool::Pool;
use crate::quote;
use millpool_alliance::offer::Shift;
use millpool_alliance::own::*;
use millpool_alliance::registry::{MachineClass, Role};
use millpool_alliance::sample::*;
use millpool_alliance::{BookingId, Caller, Command, Objective, Order, PlantId, PrincipalId, Reason};

const EFFORT: Effort = Effort::Iterations(100);

fn ya() -> MemberId {
    MemberId::trusted("ya")
}

fn owner() -> Caller {
    Caller { role: Role::Member, id: PrincipalId::trusted("ya") }
}

fn site() -> PlantId {
    PlantId::trusted("ya-1")
}

/// A machine that works around the clock.
fn always(name: &str) -> MachineSettings {
    let shifts = vec![Shift { weekdays: (1..=7).collect(), start_minute: 0, end_minute: 1440 }];
    MachineSettings { id: None, plant: site(), name: name.into(), groups: names(&[]), shifts }
}

/// A machine that works from eight to sixteen.
fn by_day(name: &str) -> MachineSettings {
    MachineSettings { shifts: daily(8, 16), ..always(name) }
}

/// Hours of UTC, like all times here. The plant is eight hours ahead.
fn daily(from: i64, until: i64) -> Vec<Shift> {
    let start_minute = (from + 8) % 24 * 60;
    vec![Shift { weekdays: (1..=7).collect(), start_minute, end_minute: start_minute + (until - from) * 60 }]
}

fn tool(name: &str, units: u32, shifts: Vec<Shift>) -> Tool {
    Tool { plant: site(), name: name.into(), units, shifts, remove: false }
}

fn need(name: &str, is_setup_only: bool) -> ToolRequirement {
    ToolRequirement { resource: name.into(), is_setup_only }
}

/// Monday at eight, with the lent mills m1 and m2, and a saw and a bench that have only names.
fn shop(reports_progress: bool) -> Alliance {
    let mut alliance = Alliance::mills(&["m1", "m2"]);
    alliance.tick(EIGHT);
    let machines = ["m1", "m2", "锯床", "bench"].map(always).into();
    let plants = vec![PlantSettings { plant: site(), reports_progress }];
    apply(&mut alliance, OwnChange { plants, machines, ..Default::default() }).unwrap();
    alliance
}

/// Sixty pieces, with a machine and the hours of each step, due `due_h` hours after eight.
fn job(reference: &str, due_h: i64, steps: &[(&str, u32)]) -> OwnOrder {
    let steps = steps.iter().map(|(on, hours)| OwnStep::on(&[on], 0, hours * 60_000)).collect();
    OwnOrder::new(reference, site(), 60, hour(due_h), steps)
}

fn after(other: &str, lag_s: u32, order: OwnOrder) -> OwnOrder {
    OwnOrder { links: vec![Link { reference: other.into(), booking: None, lag_s }], ..order }
}

fn hour(h: i64) -> i64 {
    EIGHT + h * HOUR
}

fn adding(orders: impl IntoIterator<Item = OwnOrder>) -> OwnChange {
    OwnChange { orders: orders.into_iter().map(Into::into).collect(), ..Default::default() }
}

fn pinning(reference: &str, step: u32, machine: &str, start: i64) -> OwnChange {
    OwnChange {
        pins: vec![Pin {
            reference: reference.into(),
            step,
            machine: machine.into(),
            start,
            adds_machine: false,
        }],
        ..Default::default()
    }
}

fn drafted(alliance: &Alliance, change: OwnChange, take_back: bool) -> Result<Draft, Refusal> {
    plan(
        &alliance.state,
        &OwnRequest { member: ya(), change, take_back, replans: false },
        EFFORT,
        &Control::default(),
    )
}

fn commit(alliance: &mut Alliance, edit: Edit) -> Result<(), Refusal> {
    edit.into_parts()
        .into_iter()
        .try_for_each(|part| alliance.try_do(owner(), Command::OwnEdit(part.into())).map(drop))
}

fn apply(alliance: &mut Alliance, change: OwnChange) -> Result<Draft, Refusal> {
    let draft = drafted(alliance, change, false)?;
    commit(alliance, draft.edit.clone()).map(|()| draft)
}

fn add(alliance: &mut Alliance, orders: impl IntoIterator<Item = OwnOrder>) -> Draft {
    apply(alliance, adding(orders)).unwrap()
}

fn own(alliance: &Alliance) -> OwnPlan<'_> {
    alliance.state.own_plan(&ya()).unwrap()
}

fn view<'a>(alliance: &'a Alliance, reference: &str) -> OrderView<'a> {
    own(alliance).find(reference).unwrap()
}

/// A step's start and end, in minutes after eight.
fn minutes(alliance: &Alliance, reference: &str, step: usize) -> (i64, i64) {
    let task = view(alliance, reference).route[step];
    ((task.start - EIGHT) / MINUTE, (task.end - EIGHT) / MINUTE)
}

fn milling(hours: i64) -> Order {
    order(vec![operation(MachineClass::Mill, "a", 60 * hours)])
}

/// Books what the planner finds. The state machine must accept it.
fn book_best(alliance: &mut Alliance, order: Order, objective: Objective) -> Option<BookingId> {
    let pool = Pool::build(&alliance.state, alliance.now);
    let best = quote::best(&alliance.state, &pool, &order, &terms(objective)).ok()?;
    let seats: Vec<_> = best.seats.iter().map(|(machine, start)| (machine.as_str(), *start)).collect();
    Some(alliance.try_book_on(order, terms(objective), &seats, 0).expect("a quoted place is free"))
}
