//! Members' own orders, entered without the planner.

use millpool_alliance::fulfilment::{OrderOptions, Rules};
use millpool_alliance::offer::Shift;
use millpool_alliance::overtime::{Claim, OvertimeTerms};
use millpool_alliance::own::{
    Edit, MachineSettings, OwnChange, OwnOrder, OwnPlan, OwnStep, PlantSettings, Purchase, Stage, Stated,
};
use millpool_alliance::people::{AccessChange, Buyer};
use millpool_alliance::planning::{Blocking, Planning};
use millpool_alliance::registry::{MachineClass, Policy, Role};
use millpool_alliance::sample::*;
use millpool_alliance::zone::ZoneOffsets;
use millpool_alliance::{
    BookingId, Caller, Command, MemberId, Order, PlanKind, PlantId, Refusal, Terms, Window,
};

fn ya() -> MemberId {
    MemberId::trusted("ya")
}

fn hour(hours: i64) -> i64 {
    EIGHT + hours * HOUR
}

fn own(alliance: &Alliance) -> OwnPlan<'_> {
    alliance.state.own_plan(&ya()).unwrap()
}

fn commit(alliance: &mut Alliance, edit: Edit) -> Result<(), Refusal> {
    alliance.try_do(Caller { role: Role::Member, ..buyer("ya") }, Command::OwnEdit(edit.into())).map(drop)
}

fn apply(alliance: &mut Alliance, change: OwnChange) -> Result<(), Refusal> {
    commit(alliance, alliance.state.own_edit(&ya(), change)?)
}

fn adding(order: OwnOrder) -> OwnChange {
    OwnChange { orders: vec![order.into()], ..Default::default() }
}

fn importing(order: OwnOrder) -> OwnChange {
    OwnChange { is_import: true, ..adding(order) }
}

/// Monday at eight, with the lent mill m1, and a saw that has only a name and works around the clock.
fn shop() -> Alliance {
    let mut alliance = Alliance::mills(&["m1"]);
    alliance.tick(EIGHT);

    let shifts = vec![Shift { weekdays: (1..=7).collect(), start_minute: 0, end_minute: 1440 }];
    let saw = MachineSettings {
        id: None,
        plant: PlantId::trusted("ya-1"),
        name: "saw".into(),
        groups: names(&[]),
        shifts,
    };
    apply(&mut alliance, OwnChange { machines: vec![saw], ..Default::default() }).unwrap();
    alliance
}

/// Sixty pieces that take an hour on each machine. A step has its machine's name.
fn job(machines: &[&str]) -> OwnOrder {
    let step = |on: &&str| OwnStep { name: (*on).into(), ..OwnStep::on(&[on], 0, 60_000) };
    OwnOrder::new("A", PlantId::trusted("ya-1"), 60, hour(99), machines.iter().map(step).collect())
}

fn milling(hours: i64) -> Order {
    order(vec![operation(MachineClass::Mill, "a", 60 * hours)])
}

fn overtime(machine: &str, window: Window, for_own_orders: bool) -> Command {
    let evening = offer("evening", machine, &[(window.start, window.end)]);
    let zone = ZoneOffsets::resolve("Asia/Shanghai", None).unwrap();
    Command::lend_overtime(evening, zone, OvertimeTerms { premium_bp: 5000, for_own_orders })
}

/// An imported order whose second step is booked at another member.
fn bought() -> (Alliance, BookingId) {
    let mut alliance = shop();
    apply(&mut alliance, importing(job(&["saw", "m1"]))).unwrap();

    alliance.ok(operator(), Command::PutMember { member: member("yb"), expected_revision: 0 });
    alliance.plant(plant("yb-1", "yb"));
    alliance.lend(machine("m2", "yb-1", MachineClass::Mill), &[(EIGHT, hour(99))]);

    let link = AccessChange::Link { member: ya(), buyer: Some(buyer("bo").id) };
    alliance.ok(operator(), Command::PutBuyer(Buyer { id: buyer("bo").id, name: "Bo".into() }));
    alliance.ok(operator(), Command::Access(link.into()));

    let reference = own(&alliance).book.orders[0].id().to_string();
    let options = Some(OrderOptions { excluded_members: vec![ya()], ..Default::default() }.into());
    let booking =
        alliance.book(Order { reference, options, release: hour(2), ..milling(1) }, &[("m2", hour(4))]);
    (alliance, booking)
}

#[test]
fn a_booking_links_its_own_order_and_an_edit_adds_the_delivery_time() {
    let (mut alliance, booking) = bought();
    let linked = Purchase { number: 1, booking, from_step: 1, delivery_s: 0, step_count: 0 };
    assert_eq!(own(&alliance).book.orders[0].purchase, Some(linked));

    let purchase = Some(Purchase { delivery_s: 3600, ..linked });
    let edit = Edit { purchase, ..alliance.state.own_edit(&ya(), OwnChange::default()).unwrap() };
    commit(&mut alliance, edit).unwrap();
    assert_eq!(own(&alliance).book.orders[0].purchase, purchase);
}

#[test]
fn an_export_that_reroutes_a_bought_order_still_gives_its_progress() {
    let (mut alliance, _) = bought();
    let mut rerouted = job(&["saw"]);
    rerouted.steps[0].progress = Some(Stated { pieces_done: 20, is_running: true, ..Stated::default() });
    apply(&mut alliance, importing(rerouted)).unwrap();

    let route = own(&alliance).order(0).route;
    assert_eq!((route[0].pieces_counted(), route[1].stage), (20, Stage::Bought));
}

#[test]
fn an_edit_needs_no_time_for_a_finished_step() {
    let mut alliance = shop();
    let mut untimed = job(&["saw", "m1"]);
    untimed.steps[0].cycle_ms = 0;
    assert!(apply(&mut alliance, adding(untimed.clone())).unwrap_err().field.ends_with("cycle_ms"));

    let mut sawn = untimed.clone();
    sawn.steps[0].progress = Some(Stated { pieces_done: 60, ..Stated::default() });
    apply(&mut alliance, importing(sawn)).unwrap();
    apply(&mut alliance, adding(OwnOrder { due: hour(50), ..untimed })).unwrap();

    let edited = own(&alliance).order(0);
    assert_eq!((edited.order.due, edited.route[0].stage), (hour(50), Stage::Done));
}

#[test]
fn a_machine_with_only_a_name_has_overtime_only_for_own_orders() {
    let mut alliance = shop();
    let saw = alliance
        .state
        .stations()
        .values()
        .find(|it| it.machine.has_only_a_name())
        .unwrap()
        .machine
        .id
        .clone();
    let lend = |for_own_orders| overtime(saw.as_str(), Window::new(hour(8), hour(10)), for_own_orders);

    assert_eq!(alliance.refused(operator(), lend(false)).field, "offer.machine_id");
    alliance.ok(operator(), lend(true));
}

#[test]
fn a_booking_leaves_own_work_on_other_machines_alone() {
    // The lead time exceeds the frozen time, so a whole pass would start the step sooner.
    let mut alliance = shop();
    let policy = Policy { lead_s: HOUR, freeze_s: 0, ..alliance.state.policy().clone() };
    alliance.ok(operator(), Command::PutPolicy { expected_revision: policy.revision, policy });
    apply(&mut alliance, adding(job(&["saw"]))).unwrap();

    alliance.book(milling(1), &[("m1", hour(8))]);
    assert_eq!(own(&alliance).plan.tasks[0].start, hour(1));
}

#[test]
fn dropped_overtime_only_pushes_own_work_that_has_slack() {
    let mut alliance = Alliance::mills(&[]);
    let window = Window::new(hour(32), hour(34));
    alliance.lend(machine("m1", "ya-1", MachineClass::Mill), &[(hour(24), hour(32)), (hour(48), hour(56))]);
    alliance.ok(operator(), overtime("m1", window, false));
    let command = book(milling(1), Terms::default(), &[("m1", hour(33))], 0);
    alliance.ok(buyer("bo"), command.with_overtime(vec![Claim { machine: machine_id("m1"), window }]));

    // A block delays a second lot into the first one's evening.
    let mut second = milling(3);
    second.route[0].splittable = true;
    alliance.try_book_on(second, Terms::default(), &[("m1", hour(29))], 0).unwrap();
    let block = Blocking {
        machines: [machine_id("m1")].into(),
        windows: vec![Window::new(hour(30), hour(31))],
        reason: String::new(),
        unblock: false,
        accept_disturbance: true,
    };
    alliance.ok(operator(), Command::Planning(Planning::Block(block).into()));
    apply(&mut alliance, adding(OwnOrder { release: hour(48), ..job(&["m1"]) })).unwrap();

    alliance.tick(MONDAY + MINUTE);
    alliance.plan(PlanKind::Repair, vec![move_to("b000001", 0, "m1", hour(24))]).unwrap();

    let plan = own(&alliance).plan;
    assert_eq!(plan.tasks[0].start, hour(49));
    assert_eq!(plan.rolled_at, MONDAY, "the working time is not calculated again");
}

#[test]
fn the_step_after_a_reported_finish_can_start_at_once() {
    let mut alliance = shop();
    let fulfilment = Some(Rules::recommended().into());
    let policy = Policy { lead_s: HOUR, fulfilment, ..alliance.state.policy().clone() };
    alliance.ok(operator(), Command::PutPolicy { expected_revision: policy.revision, policy });

    let plants = vec![PlantSettings { plant: PlantId::trusted("ya-1"), reports_progress: true }];
    apply(&mut alliance, OwnChange { plants, ..adding(job(&["m1", "saw"])) }).unwrap();

    alliance.now += HOUR / 2;
    let what = finished(&BookingId::of_own_order(1), 0);
    let report = Command::ReportManually { machine: machine_id("m1"), what };
    alliance.ok(Caller { role: Role::Member, ..buyer("ya") }, report);

    assert_eq!(own(&alliance).order(0).route[1].start, alliance.now);
}
