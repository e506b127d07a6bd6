//! Overtime is dropped when its lot leaves it. Other pool work that ran in it then ends the next morning, where own work is.

use super::*;
use millpool_alliance::overtime::{Claim, OvertimeTerms};
use millpool_alliance::planning::{Blocking, Planning};
use millpool_alliance::zone::ZoneOffsets;
use millpool_alliance::{Move, PlanKind, Window};

/// Returns the lot that has bought two hours of overtime. A block delays another into the first, and A has no slack.
fn shared_evening() -> (Alliance, BookingId) {
    let mut alliance = Alliance::mills(&[]);
    alliance.lend(machine("m1", "ya-1", MachineClass::Mill), &[(hour(24), hour(32)), (hour(48), hour(56))]);
    let (window, zone) = (Window::new(hour(32), hour(34)), ZoneOffsets::resolve("Asia/Shanghai", None));
    let evening = offer("evening", "m1", &[(window.start, window.end)]);
    let premium = OvertimeTerms { premium_bp: 5000, for_own_orders: false };
    alliance.ok(operator(), Command::lend_overtime(evening, zone.unwrap(), premium));
    let claims = vec![Claim { machine: machine_id("m1"), window }];
    let command = book(milling(1), terms(Objective::Cheapest), &[("m1", hour(33))], 0);
    let id = alliance.ok(buyer("bo"), command.with_overtime(claims)).lots()[0].id;
    let mut other = milling(3);
    other.route[0].splittable = true;
    alliance.try_book_on(other, terms(Objective::Cheapest), &[("m1", hour(29))], 0).unwrap();
    let (machines, windows) = ([machine_id("m1")].into(), vec![Window::new(hour(30), hour(31))]);
    let block =
        Blocking { machines, windows, reason: String::new(), unblock: false, accept_disturbance: true };
    alliance.ok(operator(), Command::Planning(Box::new(Planning::Block(block))));
    add(&mut alliance, [OwnOrder { release: hour(48), ..job("A", 50, &[("m1", 2)]) }]);
    assert_eq!(view(&alliance, "A").route[0].start, hour(48));
    (alliance, id)
}

#[test]
fn an_edit_and_its_preview_plan_around_the_longer_work() {
    let (mut alliance, booking) = shared_evening();
    let taken_back = vec![TakenBack { booking, operation: 0 }];
    let edit = Edit { taken_back, ..alliance.state.own_edit(&ya(), OwnChange::default()).unwrap() };
    let preview = alliance.state.with_own_edit(&edit).unwrap();
    commit(&mut alliance, edit).unwrap();
    assert_eq!(view(&alliance, "A").route[0].start, hour(49));
    assert_eq!(preview.own_plan(&ya()).unwrap().plan.tasks, own(&alliance).plan.tasks);
    let mut pool = Pool::build(&alliance.state, alliance.now);
    let moves = crate::repair::moves(&alliance.state, &mut pool, alliance.booking(&booking));
    alliance.plan(PlanKind::Repair, moves.unwrap()).unwrap();
    assert!(!alliance.booking(&booking).at_risk());
}

#[test]
fn a_repair_may_leave_its_overtime() {
    let (mut alliance, booking) = shared_evening();
    let moves = vec![Move { booking, operation: 0, machine: machine_id("m1"), start: hour(24) }];
    alliance.plan(PlanKind::Repair, moves).unwrap();
    let order = view(&alliance, "A");
    assert_eq!((order.route[0].start, order.outlook.is_known_late), (hour(49), true));
}
