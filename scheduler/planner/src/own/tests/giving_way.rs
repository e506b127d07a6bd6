//! Who gives way, row by row.

use super::*;
use millpool_alliance::people::{AccessChange, Buyer};
use millpool_alliance::registry::Policy;
use millpool_alliance::{DisturbanceKind, Window};

fn released(h: i64, order: OwnOrder) -> OwnOrder {
    OwnOrder { release: hour(h), ..order }
}

#[test]
fn a_booking_moves_own_work_up_to_its_reserve() {
    let mut alliance = shop(true);
    let (policy, expected_revision) =
        (Policy { promise_slack_s: HOUR, ..policy() }, alliance.state.policy().revision);
    alliance.ok(operator(), Command::PutPolicy { policy, expected_revision });
    add(
        &mut alliance,
        [released(4, job("A", 99, &[("m1", 2)])), after("A", 0, job("B", 11, &[("bench", 1)]))],
    );
    let refusal = alliance.try_book(milling(4), &[("m1", hour(4))]).unwrap_err();
    assert_eq!(refusal.message.english(), "the machine is taken");
    let booking = alliance.book(milling(3), &[("m1", hour(4))]);
    assert_eq!(minutes(&alliance, "B", 0), (540, 600));
    let load = alliance.state.machine_load(alliance.station("m1"), Window::new(EIGHT, hour(24)));
    assert_eq!(load, Load { own_s: 2 * HOUR, pool_s: 3 * HOUR, idle_s: 19 * HOUR, idle_unlent_s: 0 });
    alliance.ok(buyer("bo"), Command::Cancel { booking, reason: String::new() });
    assert_eq!(minutes(&alliance, "B", 0), (360, 420));
}

#[test]
fn frozen_pinned_and_late_work_stays() {
    let mut alliance = shop(true);
    let orders = [
        job("frozen", 99, &[("m1", 2)]),
        released(4, job("late", 5, &[("m1", 2)])),
        job("pinned", 99, &[("m1", 2)]),
    ];
    apply(&mut alliance, OwnChange { pins: pinning("pinned", 0, "m1", hour(8)).pins, ..adding(orders) })
        .unwrap();
    for h in [1, 4, 9] {
        assert!(alliance.try_book(milling(1), &[("m1", hour(h))]).is_err(), "hour {h}");
    }
    alliance.book(milling(2), &[("m1", hour(6))]);
}

#[test]
fn a_quote_uses_the_time_that_own_work_can_give_up() {
    let mut alliance = shop(true);
    add(&mut alliance, ["m1", "m2"].map(|on| released(3, job(on, 72, &[(on, 40)]))));
    let id = book_best(&mut alliance, milling(8), Objective::Fastest).unwrap();
    let (machine, start, _) = alliance.place(&id, 0).unwrap();
    assert_eq!((start, minutes(&alliance, &machine, 0).0), (EIGHT, 480));
}

#[test]
fn pool_work_moves_within_its_promise_for_an_urgent_order() {
    let mut alliance = shop(true);
    let id = alliance.try_book_on(milling(4), terms(Objective::Cheapest), &[("m1", hour(4))], 0).unwrap();
    let draft = add(&mut alliance, [job("A", 6, &[("m1", 6)])]);
    assert_eq!((draft.edit.waits.len(), view(&alliance, "A").status), (1, OwnStatus::OnTime));
    assert_eq!(alliance.place(&id, 0), Some(("m1".into(), hour(6), hour(10))));
    assert!(!alliance.booking(&id).at_risk() && alliance.booking(&id).disturbances.is_empty());
}

#[test]
fn beyond_its_promise_the_member_must_take_the_time_back() {
    let mut alliance = shop(true);
    let [id, other] = ["m1", "m2"].map(|on| alliance.book(milling(4), &[(on, hour(4))]));
    assert!(add(&mut alliance, [job("A", 6, &[("m1", 6)])]).take_back_would_help);
    assert_eq!(view(&alliance, "A").status, OwnStatus::Late);
    let edit = drafted(&alliance, OwnChange::default(), true).unwrap().edit;
    assert!(alliance.try_do(operator(), Command::OwnEdit(edit.clone().into())).is_err());
    commit(&mut alliance, edit).unwrap();
    assert_eq!(view(&alliance, "A").status, OwnStatus::OnTime);
    assert_eq!(
        (causes(&alliance, &id), causes(&alliance, &other)),
        (vec![DisturbanceKind::OfferWithdrawn], vec![])
    );
}

#[test]
fn a_breakdown_delays_own_work_until_it_is_repaired() {
    let mut alliance = shop(true);
    add(&mut alliance, [job("A", 4, &[("mill", 2)])]);
    assert!(repair(&alliance.state, &ya(), EFFORT).is_none());
    alliance.happens(["m1", "m2"][view(&alliance, "A").route[0].machine.unwrap() as usize], down(hour(10)));
    assert_eq!(
        (minutes(&alliance, "A", 0), own(&alliance).plan.disturbed_revision),
        ((600, 720), alliance.revision)
    );
    alliance.ok(operator(), Command::OwnEdit(repair(&alliance.state, &ya(), EFFORT).unwrap().into()));
    assert_eq!(minutes(&alliance, "A", 0), (0, 120));
}

#[test]
fn a_repair_is_dropped_if_it_no_longer_helps() {
    let mut alliance = shop(true);
    add(&mut alliance, [job("A", 4, &[("mill", 2)])]);
    let first = view(&alliance, "A").route[0].machine.unwrap() as usize;
    alliance.happens(["m1", "m2"][first], down(hour(10)));
    let edit = repair(&alliance.state, &ya(), EFFORT).unwrap();
    assert!(confirm_repair(View::of(&alliance.state), edit.clone(), EFFORT).is_ok());

    alliance.happens(["m1", "m2"][1 - first], down(hour(20)));
    assert!(confirm_repair(View::of(&alliance.state), edit.clone(), EFFORT).is_err());

    // The state machine would accept it, and the order would be ten hours later.
    alliance.ok(operator(), Command::OwnEdit(edit.into()));
    assert_eq!(minutes(&alliance, "A", 0), (1200, 1320));
}

#[test]
fn orders_wait_for_bought_parts_until_the_booking_is_cancelled() {
    let mut alliance = shop(true);
    add(
        &mut alliance,
        [
            after("blank", 0, job("A", 9, &[("bench", 30)])),
            after("A", 0, job("B", 12, &[("锯床", 1)])),
            job("blank", 99, &[("m2", 1)]),
        ],
    );
    let booking = alliance.book(Order { release: hour(2), ..milling(2) }, &[("m1", hour(4))]);
    let purchase = Some(Purchase { number: 1, booking, from_step: 0, delivery_s: 3600, step_count: 0 });
    let edit = Edit { purchase, ..alliance.state.own_edit(&ya(), OwnChange::default()).unwrap() };
    assert_eq!(
        commit(&mut alliance, edit.clone()).unwrap_err().reason,
        Reason::UnknownId,
        "another company's booking"
    );
    let id = PrincipalId::trusted("bo");
    alliance.ok(operator(), Command::PutBuyer(Buyer { id: id.clone(), name: "Bo".into() }));
    alliance.ok(operator(), Command::Access(Box::new(AccessChange::Link { member: ya(), buyer: Some(id) })));
    commit(&mut alliance, edit).unwrap();
    assert_eq!(minutes(&alliance, "B", 0), (420, 480));
    assert_eq!(view(&alliance, "blank").route[0].latest_end, hour(2), "the booking needs it then");
    alliance.happens("m2", down(hour(3)));
    assert_eq!(minutes(&alliance, "B", 0), (540, 600));
    alliance.ok(buyer("bo"), Command::Cancel { booking, reason: String::new() });
    assert_eq!(minutes(&alliance, "B", 0), (2040, 2100));
}

#[test]
fn a_repair_after_a_breakdown_makes_no_own_order_late() {
    let mut alliance = shop(true);
    let id = alliance.book(milling(4), &[("m1", hour(4))]);
    add(&mut alliance, [released(1, job("A", 11, &[("m2", 10)]))]);
    alliance.happens("m1", down(hour(30)));

    let pool = &mut Pool::build(&alliance.state, alliance.now);
    let moves = crate::repair::moves(&alliance.state, pool, alliance.booking(&id));
    alliance.plan(millpool_alliance::PlanKind::Repair, moves.unwrap()).unwrap();

    assert_eq!(view(&alliance, "A").status, OwnStatus::OnTime);
    assert_eq!(alliance.place(&id, 0), Some(("m2".into(), hour(11), hour(15))));
}
