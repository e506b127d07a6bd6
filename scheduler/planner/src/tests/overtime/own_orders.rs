//! Overtime for late own orders. The plant's default shifts end at 10:00 UTC, and its lent time at 16:00.

use super::*;
use millpool_alliance::own::{OwnChange, OwnOrder, OwnStep};
use millpool_alliance::registry::Role;
use millpool_alliance::{Caller, PlantId};

fn owner() -> Caller {
    Caller { role: Role::Member, id: PrincipalId::trusted("yb") }
}

/// Enters or changes an order of nine hours on the lathe, from Monday at eight.
fn enter(alliance: &mut Alliance, due: i64) {
    let order = OwnOrder::new("A", PlantId::trusted("yb-1"), 60, due, vec![OwnStep::on(&["l1"], 0, 540_000)]);
    let change =
        OwnChange { orders: vec![OwnOrder { release: EIGHT, ..order }.into()], ..Default::default() };
    let edit = alliance.state.own_edit(&MemberId::trusted("yb"), change).unwrap();
    alliance.ok(owner(), Command::OwnEdit(edit.into()));
}

/// Its completion, and the overtime to staff.
fn outlook(alliance: &Alliance) -> (i64, Vec<Window>) {
    let own = alliance.state.own_plan(&MemberId::trusted("yb")).unwrap();
    let overtime = alliance.state.own_overtime(own.book, own.plan).map(|(_, period)| period.window).collect();
    (own.plan.outlooks[0].completes_at.unwrap(), overtime)
}

#[test]
fn only_a_late_order_gets_overtime_and_only_where_it_is_allowed() {
    for (is_allowed, due, is_used) in
        [(true, time(0, 20), true), (false, time(0, 20), false), (true, time(3, 0), false)]
    {
        let mut alliance = shop();
        enter(&mut alliance, due);
        alliance.ok(operator(), evenings("l1", &daily(16, 18), is_allowed));
        let expected = if is_used {
            (time(0, 17), vec![Window::new(time(0, 16), time(0, 17))])
        } else {
            (time(1, 1), vec![])
        };
        assert_eq!((outlook(&alliance), balances(&alliance)), (expected, [0; 4]));
    }
}

#[test]
fn an_evening_is_dropped_only_before_it_is_firm() {
    for (hour, kept) in [(7, 0), (13, 1)] {
        let mut alliance = shop();
        alliance.ok(operator(), evenings("l1", &daily(16, 18), true));
        enter(&mut alliance, time(0, 20));
        alliance.tick(time(0, hour));
        enter(&mut alliance, time(3, 0));
        assert_eq!(outlook(&alliance).1.len(), kept);
    }
}

#[test]
fn a_buyers_overtime_makes_no_own_order_late() {
    let mut alliance = shop();
    alliance.ok(operator(), evenings("l1", &daily(16, 18), true));
    enter(&mut alliance, time(0, 20));
    let claims = vec![Claim { machine: machine_id("l1"), window: Window::new(time(0, 16), time(0, 17)) }];
    let command = book(order(vec![operation(Lathe, "a", 60)]), Terms::default(), &[("l1", time(0, 16))], 0);
    assert_eq!(
        alliance.refused(buyer("bo"), command.with_overtime(claims)).reason,
        Reason::PlacementConflict
    );
}

#[test]
fn a_restore_chooses_the_overtime_that_a_report_left_to_the_next_tick() {
    let mut alliance = shop();
    with_service_level(&mut alliance);
    alliance.ok(operator(), evenings("l1", &daily(16, 18), true));
    enter(&mut alliance, time(1, 1));

    let id = alliance.state.own_plan(&MemberId::trusted("yb")).unwrap().book.orders[0].id();
    alliance.tick(time(0, 9));
    alliance.ok(owner(), Command::ReportManually { machine: machine_id("l1"), what: started(&id, 0) });
    assert_eq!(outlook(&alliance), (time(1, 2), vec![]));

    alliance.state = alliance.state.restored("copy", time(0, 9), "a test");
    let (completes_at, overtime) = outlook(&alliance);
    assert!(completes_at <= time(1, 1));
    assert_eq!(overtime[0].start, time(0, 16));
}
