//! Reported, assumed and imported progress.

use super::overlap_tests::in_format_18;
use super::*;
use millpool_alliance::Format;
use millpool_alliance::command::Event;
use millpool_alliance::fulfilment::{DatedReport, Fulfil};

fn export(done: [u32; 2], is_running: bool) -> OwnChange {
    let mut order = job("A", 99, &[("锯床", 2), ("m1", 6)]);
    for (step, pieces_done) in order.steps.iter_mut().zip(done) {
        (step.setup_s, step.progress) =
            (1800, Some(Stated { pieces_done, is_running, ..Default::default() }));
    }
    OwnChange { is_import: true, ..adding([order]) }
}

#[test]
fn work_in_progress_is_not_made_again() {
    for (is_running, end) in [(false, 150), (true, 120)] {
        let mut alliance = shop(true);
        apply(&mut alliance, export([60, 40], is_running)).unwrap();
        assert_eq!((view(&alliance, "A").route[1].pieces, minutes(&alliance, "A", 1)), (20, (0, end)));
    }
}

#[test]
fn assumed_progress_stands_until_the_next_days_import() {
    let mut alliance = shop(false);
    apply(&mut alliance, export([0, 0], false)).unwrap();
    assert_eq!(alliance.state.next_due(), Some(EIGHT + 1));
    alliance.tick(hour(3));
    assert_eq!(
        view(&alliance, "A").route.iter().map(|task| task.stage).collect::<Vec<_>>(),
        [Stage::Done, Stage::Running]
    );
    assert!(drafted(&alliance, export([0, 0], false), false).unwrap().changes_nothing);
    alliance.tick(hour(24));
    assert_eq!(view(&alliance, "A").status, OwnStatus::Done);
    apply(&mut alliance, export([0, 0], false)).unwrap();
    assert_eq!(minutes(&alliance, "A", 0), (1440, 1590));
    alliance.tick(hour(40 * 24));
    assert_eq!(own(&alliance).orders().count(), 0);
}

#[test]
fn a_report_moves_what_follows_and_outlasts_an_unchanged_export() {
    let mut alliance = shop(true);
    apply(&mut alliance, export([0, 0], false)).unwrap();
    let (id, machine) = (view(&alliance, "A").record.id(), machine_id("ya-1-m003"));
    assert!(BookingId::parse("w000001").is_err() && BookingId::parse_reported("w000001") == Ok(id));
    let report = |what| Command::ReportManually { machine: machine.clone(), what };
    assert_eq!(alliance.refused(operator(), report(started(&id, 0))).reason, Reason::UnknownId);
    alliance.ok(owner(), report(started(&id, 0)));

    // An end so far beyond the plan must be confirmed.
    let what = progress(&id, 0, hour(20));
    assert_eq!(alliance.refused(owner(), report(what.clone())).field, "confirmed");
    let event = Event { seq: 0, at: alliance.now, machine: machine.clone(), what };
    let confirmed = DatedReport { event, started_at: 0, is_confirmed: true };
    alliance.ok(owner(), Command::Fulfil(Box::new(Fulfil::Report(confirmed))));
    assert_eq!(minutes(&alliance, "A", 1).0, 1200);

    alliance.tick(hour(15));
    alliance.ok(owner(), report(finished(&id, 0)));
    assert_eq!(alliance.refused(owner(), report(finished(&id, 0))).reason, Reason::WrongStatus);
    assert!(apply(&mut alliance, export([0, 0], false)).unwrap().changes_nothing);
    assert_eq!(minutes(&alliance, "A", 1).0, 900);
}

#[test]
fn unreported_work_never_moves_a_booking() {
    let mut alliance = shop(true);
    add(&mut alliance, [job("A", 99, &[("m1", 4)])]);
    let id = alliance.book(milling(2), &[("m1", hour(4))]);
    let booked = alliance.booking(&id).clone();
    alliance.tick(hour(1));
    assert_eq!(minutes(&alliance, "A", 0), (360, 600), "it no longer fits before the booking");
    alliance.tick(hour(3));
    assert_eq!(minutes(&alliance, "A", 0), (360, 600));
    assert_eq!(*alliance.booking(&id), booked);
}

#[test]
fn pool_work_waits_for_a_running_step_or_else_loses_its_place() {
    for (objective, start) in [(Objective::Cheapest, Some(hour(4) + 1200)), (Objective::Fastest, None)] {
        let mut alliance = shop(true);
        add(&mut alliance, [job("A", 99, &[("m1", 4)])]);
        let id = alliance.try_book_on(milling(2), terms(objective), &[("m1", hour(4))], 0).unwrap();
        at(&mut alliance, EIGHT + 1200, "m1", started(&BookingId::of_own_order(1), 0));

        assert_eq!(minutes(&alliance, "A", 0), (20, 260));
        assert_eq!(alliance.place(&id, 0).map(|(_, start, _)| start), start);
    }
}

#[test]
fn correcting_a_step_takes_back_what_was_assumed_after_it() {
    let mut alliance = shop(false);
    apply(&mut alliance, export([0, 0], false)).unwrap();
    add(&mut alliance, [after("A", 0, job("B", 99, &[("mill", 1)]))]);
    apply(&mut alliance, pinning("B", 0, "m2", 0)).unwrap();
    alliance.tick(hour(11));
    assert_eq!(view(&alliance, "B").status, OwnStatus::Done);
    apply(&mut alliance, export([30, 0], false)).unwrap();
    assert_eq!((minutes(&alliance, "A", 1), minutes(&alliance, "B", 0)), ((750, 1140), (1140, 1200)));
    assert_eq!(view(&alliance, "B").route[0].pinned_machine, Some(1));
}

#[test]
fn a_paused_step_makes_no_progress_during_pool_work() {
    let mut alliance = shop(false);
    let id = alliance.book(milling(4), &[("m1", hour(2))]);
    apply(&mut alliance, export([60, 10], true)).unwrap();
    at(&mut alliance, hour(2), "m1", started(&id, 0));
    at(&mut alliance, hour(6), "m1", finished(&id, 0));
    assert_eq!(minutes(&alliance, "A", 1), (0, 570), "three hours and a second setup are left");
}

#[test]
fn reading_the_preview_does_not_shift_stated_progress() {
    let mut alliance = shop(false);
    alliance.tick(EIGHT + 20);
    let edit = drafted(&alliance, export([60, 40], true), false).unwrap().edit;
    alliance.tick(EIGHT + 300);
    commit(&mut alliance, edit).unwrap();
    assert_eq!(minutes(&alliance, "A", 1), (0, 120));
}

#[test]
fn more_pieces_pass_every_step_and_a_closed_order_stays_closed() {
    let mut alliance = shop(true);
    apply(&mut alliance, export([60, 40], false)).unwrap();
    let mut more = export([60, 40], false);
    std::sync::Arc::make_mut(&mut more.orders[0]).quantity = 70;
    apply(&mut alliance, more.clone()).unwrap();
    let left: Vec<_> = view(&alliance, "A").route.iter().map(|task| (task.stage, task.pieces)).collect();
    assert_eq!(left, [(Stage::Waiting, 10), (Stage::Waiting, 30)]);
    apply(&mut alliance, OwnChange { finish: vec!["A".into()], ..Default::default() }).unwrap();
    assert!(apply(&mut alliance, more).unwrap().changes_nothing);
}

#[test]
fn pieces_that_are_back_from_an_outside_step_do_not_wait_again() {
    for (done, start) in [(0, 1440), (40, 0)] {
        let (mut alliance, mut change) = (shop(true), export([60, done], false));
        std::sync::Arc::make_mut(&mut change.orders[0]).steps[0].wait_s = 86_400;
        apply(&mut alliance, change).unwrap();
        assert_eq!(minutes(&alliance, "A", 1).0, start);
    }
}

#[test]
fn a_running_step_without_a_machine_avoids_pool_work() {
    let (mut alliance, mut order) = (shop(true), job("A", 99, &[("mill", 4)]));
    alliance.book(milling(1), &[("m1", NINE)]);
    order.steps[0].progress = Some(Stated { is_running: true, ..Stated::default() });
    add(&mut alliance, [order]);
    assert_eq!(minutes(&alliance, "A", 0), (0, 240));
}

#[test]
fn a_gap_shorter_than_the_setup_does_not_delay_a_paused_step() {
    let mut alliance = shop(false);
    let [_, booking, _] = [(120, 60), (180, 10), (190, 50)].map(|(start, length)| {
        alliance
            .book(order(vec![operation(MachineClass::Mill, "a", length)]), &[("m1", EIGHT + start * MINUTE)])
    });
    apply(&mut alliance, export([60, 10], true)).unwrap();
    let moved = millpool_alliance::Move { booking, operation: 0, machine: machine_id("m2"), start: hour(3) };
    alliance.plan(millpool_alliance::PlanKind::Repair, vec![moved]).unwrap();
    for minute in [0, 110, 185] {
        alliance.tick(EIGHT + minute * MINUTE);
        alliance.book(milling(1), &[("m2", hour(24) + minute * MINUTE)]);
        assert_eq!(minutes(&alliance, "A", 1), (0, 450), "at minute {minute}");
    }
}

#[test]
fn a_member_is_told_of_an_order_that_is_late_after_the_leaders_replan() {
    let mut alliance = shop(true);
    add(&mut alliance, [job("A", 5, &[("m1", 2)])]);
    let replan = alliance.state.own_edit(&ya(), OwnChange::default()).unwrap();
    assert!(!view(&alliance, "A").outlook.is_known_late);

    alliance.now = hour(4);
    alliance.ok(operator(), Command::OwnEdit(replan.into()));

    assert_eq!(minutes(&alliance, "A", 0), (240, 360));
    assert!(view(&alliance, "A").outlook.is_known_late);
}

#[test]
fn the_upgrade_tells_a_member_of_an_order_that_a_replan_made_late() {
    let mut alliance = shop(true);
    add(&mut alliance, [job("A", 5, &[("m1", 2)])]);
    let mut alliance = in_format_18(alliance);
    let replan = alliance.state.own_edit(&ya(), OwnChange::default()).unwrap();

    alliance.now = hour(4);
    alliance.ok(operator(), Command::OwnEdit(replan.into()));
    assert!(!view(&alliance, "A").outlook.is_known_late);

    alliance.ok(operator(), Command::RaiseFormat { to: Format::V19 });
    assert_eq!(minutes(&alliance, "A", 0), (240, 360));
    assert!(view(&alliance, "A").outlook.is_known_late);
}
