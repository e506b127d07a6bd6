//! Shared setups, steps on several machines, tools and whole cycles.

use super::*;
use millpool_alliance::command::Happening;

/// One step of an hour's setup and `hours` of work.
fn one_step(reference: &str, due_h: i64, on: &[&str], hours: u32, edit: impl Fn(&mut OwnStep)) -> OwnOrder {
    let mut step = OwnStep::on(on, 3600, hours * 60_000);
    edit(&mut step);
    OwnOrder::new(reference, site(), 60, hour(due_h), vec![step])
}

fn of_part(reference: &str, due_h: i64, part: &str) -> OwnOrder {
    OwnOrder { part: part.into(), ..one_step(reference, due_h, &["m1"], 1, |step| step.shares_setup = true) }
}

fn last_end(alliance: &Alliance) -> i64 {
    own(alliance).orders().map(|of| of.outlook.completes_at.unwrap()).max().unwrap()
}

fn pieces_of_runs(alliance: &Alliance, reference: &str) -> Vec<u32> {
    own(alliance).runs(view(alliance, reference), 0).map(|(run, k)| run.route[k].pieces).collect()
}

fn splittable(due_h: i64) -> OwnOrder {
    let mut order = one_step("A", due_h, &["m1", "m2", "锯床"], 30, |step| step.machines_max = 3);
    order.steps.push(OwnStep { name: "deburr".into(), ..OwnStep::on(&["bench"], 0, 60_000) });
    order
}

#[test]
fn orders_of_one_part_run_together_and_others_keep_their_setups() {
    let mut alliance = shop(false);
    let orders =
        [("A", "P"), ("B", "Q"), ("C", "P"), ("D", "Q")].map(|(name, part)| of_part(name, 200, part));
    add(&mut alliance, orders.clone());
    assert_eq!(last_end(&alliance), hour(6));
    for h in 1..6 {
        alliance.tick(hour(h));
        assert_eq!(last_end(&alliance), hour(6));
    }

    let mut alliance = shop(false);
    add(
        &mut alliance,
        orders.map(|it| OwnOrder { part: it.part, ..one_step(&it.reference, 200, &["m1"], 1, |_| {}) }),
    );
    assert_eq!(last_end(&alliance), hour(8));
}

#[test]
fn pool_work_in_between_costs_the_shared_setup() {
    let mut alliance = shop(true);
    add(&mut alliance, [of_part("A", 200, "P"), OwnOrder { release: hour(20), ..of_part("B", 200, "P") }]);
    assert_eq!(last_end(&alliance), hour(21));

    alliance.book_mill("a", 60, "m1", hour(10));
    assert_eq!(last_end(&alliance), hour(22));
}

#[test]
fn a_step_is_split_only_as_far_as_its_due_date_needs() {
    for (due_h, runs, end_h) in [(40, vec![60], 32), (20, vec![30, 30], 17), (13, vec![20, 20, 20], 12)] {
        let mut alliance = shop(false);
        add(&mut alliance, [splittable(due_h)]);

        assert_eq!((pieces_of_runs(&alliance, "A"), last_end(&alliance)), (runs, hour(end_h)));
        assert_eq!(own(&alliance).orders().count(), 1);
    }
}

#[test]
fn the_next_import_keeps_the_runs_going_with_the_pieces_that_are_left() {
    let mut alliance = shop(false);
    add(&mut alliance, [splittable(13)]);
    alliance.tick(hour(6));

    let mut order = splittable(13);
    order.steps[0].progress =
        Some(Stated { pieces_done: 24, is_running: true, machine: "m2".into(), ..Default::default() });
    apply(&mut alliance, OwnChange { is_import: true, ..adding([order]) }).unwrap();

    assert_eq!((pieces_of_runs(&alliance, "A"), last_end(&alliance)), (vec![12, 12, 12], hour(13)));
}

#[test]
fn a_sub_lot_is_reported_by_its_own_id_and_a_pin_joins_the_rest() {
    let mut alliance = shop(true);
    add(&mut alliance, [splittable(13)]);
    let id = BookingId::of_own_order(2);
    alliance.happens("m1", started(&id, 0));
    let mut finish = finished(&id, 0);
    if let Happening::Finished { pieces_good, pieces_scrapped, .. } = &mut finish {
        (*pieces_good, *pieces_scrapped) = (17, 3);
    }
    at(&mut alliance, hour(11), "m1", finish);
    assert_eq!(view(&alliance, "A").route[1].pieces, 57);

    apply(&mut alliance, pinning("A", 0, "m2", 0)).unwrap();
    assert_eq!(pieces_of_runs(&alliance, "A"), [40, 20]);

    apply(&mut alliance, OwnChange { remove: vec!["A".into()], ..Default::default() }).unwrap();
    assert_eq!(own(&alliance).lots().count(), 0);
}

#[test]
fn steps_take_turns_for_a_fixture_and_only_their_setups_for_a_setter() {
    for (units, shifts, is_setup_only, end_h) in [
        (1, vec![], false, 6),
        (2, vec![], false, 3),
        (1, vec![], true, 4),
        (1, daily(10, 12), true, 6),
        (2, daily(10, 12), false, 27),
    ] {
        let mut alliance = shop(false);
        let orders = ["m1", "m2"]
            .map(|on| one_step(on, 200, &[on], 2, |step| step.needs = vec![need("T", is_setup_only)]));
        apply(&mut alliance, OwnChange { tools: vec![tool("T", units, shifts)], ..adding(orders) }).unwrap();

        for half_hours in 0..2 * end_h {
            alliance.tick(hour(0) + half_hours * 1800);
            assert_eq!(last_end(&alliance), hour(end_h), "{units} units after {half_hours} half hours");
        }
    }
}

fn furnace(cycle_h: u32) -> OwnChange {
    let step = OwnStep {
        whole_cycles: true,
        pieces_per_cycle: 20,
        ..OwnStep::on(&["furnace"], 0, cycle_h * 3_600_000)
    };
    OwnChange {
        machines: vec![by_day("furnace")],
        ..adding([OwnOrder::new("A", site(), 60, hour(200), vec![step])])
    }
}

#[test]
fn a_cycle_does_not_pause_overnight() {
    let mut alliance = shop(false);
    apply(&mut alliance, furnace(3)).unwrap();

    for h in 0..27 {
        alliance.tick(hour(h));
        apply(&mut alliance, OwnChange::default()).unwrap();
        assert_eq!(last_end(&alliance), hour(27), "hour {h}");
    }
}

#[test]
fn what_can_never_run_is_unplanned_with_its_cause() {
    let needing = |tools| OwnChange {
        tools,
        machines: vec![by_day("bench")],
        ..adding([one_step("A", 200, &["bench"], 1, |step| step.needs = vec![need("T", false)])])
    };

    for (mut change, cause) in [
        (needing(vec![]), "own-cause-no-tool"),
        (needing(vec![tool("T", 0, vec![])]), "own-cause-no-units"),
        (needing(vec![tool("T", 1, daily(20, 22))]), "own-cause-tool-shifts"),
        (furnace(9), "own-cause-cycle"),
    ] {
        let mut alliance = shop(false);
        change.orders.push(job("B", 200, &[("bench", 1)]).into());
        apply(&mut alliance, change).unwrap();

        assert_eq!(own(&alliance).cause(view(&alliance, "A")).unwrap().id(), cause);
        assert_eq!(minutes(&alliance, "B", 0), (0, 60));
    }
}

#[test]
fn a_second_started_step_takes_its_seat_and_the_gap_describes_the_stored_plan() {
    let running = |reference| {
        one_step(reference, 2, &["m1"], 1, |step| {
            step.progress = Some(Stated { is_running: true, ..Default::default() })
        })
    };
    let mut alliance = shop(false);
    let draft = add(&mut alliance, [running("A"), running("B"), job("C", 700, &[("m1", 20)])]);
    assert_eq!((minutes(&alliance, "B", 0), draft.gap_bp), ((60, 180), 0));

    let mut problem = problem::OwnProblem::of(&own(&alliance), alliance.now, alliance.now, u32::MAX);
    problem.count_only_lateness();
    let mut worse = alliance.state.own_edit(&ya(), OwnChange::default()).unwrap();
    worse.machines = vec![machine_id("m1")];
    worse.seats = vec![Seat { number: 3, step: 0, machine: 0 }];
    commit(&mut alliance, worse).unwrap();
    // One hour late at best, and now 21. Being late at all counts as four more.
    assert_eq!(problem.gap_bp(&own(&alliance), 4 * 300), 8000);
}

#[test]
fn runs_follow_a_new_quantity_scrap_and_a_run_that_makes_more() {
    let finish = |number, operation, good, scrapped| {
        let mut finish = finished(&BookingId::of_own_order(number), operation);
        if let Happening::Finished { pieces_good, pieces_scrapped, .. } = &mut finish {
            (*pieces_good, *pieces_scrapped) = (good, scrapped);
        }
        finish
    };
    let runs = |alliance: &Alliance| {
        Vec::from_iter(own(alliance).runs(view(alliance, "A"), 1).map(|(run, k)| run.route[k].pieces))
    };
    let mut order = splittable(2);
    order.steps.reverse();
    let mut alliance = shop(true);
    add(&mut alliance, [order.clone()]);

    add(&mut alliance, [OwnOrder { quantity: 90, ..order }]);
    assert_eq!(runs(&alliance), [30, 30, 30]);
    alliance.happens("m1", finish(1, 0, 45, 45));
    assert_eq!(runs(&alliance), [15, 15, 15]);
    alliance.happens("m1", finish(2, 0, 25, 0));
    assert_eq!(runs(&alliance), [10, 25, 10]);
    alliance.happens("m1", finish(3, 0, 20, 0));
    assert_eq!(view(&alliance, "A").status, OwnStatus::Done);
}

#[test]
fn a_split_is_undone_when_it_is_not_needed_and_never_divides_a_cycle() {
    let mut alliance = shop(true);
    for (due_h, runs) in [(13, 3), (20, 2), (200, 1)] {
        add(&mut alliance, [splittable(due_h)]);
        assert_eq!(pieces_of_runs(&alliance, "A").len(), runs);
        assert!(own(&alliance).lots().map(|lot| lot.record.number).eq(1..=runs as u32));
    }

    let mut order = splittable(5);
    order.steps[0] = OwnStep { cycle_ms: 0, lot_s: 6 * 3600, whole_cycles: true, ..order.steps[0].clone() };
    add(&mut alliance, [order]);
    assert_eq!(pieces_of_runs(&alliance, "A"), [60]);
}

#[test]
fn scrap_in_one_run_leaves_the_others_alone_and_a_shortfall_goes_to_them() {
    for (good, scrapped, runs) in [(19, 1, [20, 20]), (14, 0, [20, 26])] {
        let mut alliance = shop(true);
        add(&mut alliance, [splittable(13)]);
        let [first, second, third] = [1, 2, 3].map(BookingId::of_own_order);
        alliance.happens("m1", started(&second, 0));
        alliance.happens("m2", started(&third, 0));
        at(
            &mut alliance,
            hour(11),
            "m1",
            Happening::Progress {
                booking: second,
                operation: 0,
                pieces_good: 20,
                expected_end: 0,
                left: None,
            },
        );

        let mut finish = finished(&first, 0);
        if let Happening::Finished { pieces_good, pieces_scrapped, .. } = &mut finish {
            (*pieces_good, *pieces_scrapped) = (good, scrapped);
        }
        alliance.happens("m1", finish);
        assert_eq!(pieces_of_runs(&alliance, "A")[1..], runs);
    }
}

#[test]
fn the_search_knows_of_a_unit_that_a_running_step_holds() {
    let needing = |reference, due_h, on, hours| {
        one_step(reference, due_h, &[on], hours, |step| step.needs = vec![need("T", false)])
    };
    let mut running = needing("R", 300, "bench", 50);
    running.steps[0].progress = Some(Stated { is_running: true, ..Default::default() });
    let orders = [running, needing("A", 300, "m1", 20), needing("B", 5, "m2", 2)];

    let mut alliance = shop(true);
    apply(&mut alliance, OwnChange { tools: vec![tool("T", 2, vec![])], ..adding(orders) }).unwrap();
    assert_eq!(minutes(&alliance, "B", 0), (0, 180));
}

#[test]
fn a_pinned_step_hands_its_setup_on() {
    let orders = [of_part("P", 200, "X"), job("R", 5, &[("m1", 1)]), of_part("Q", 4, "X")]
        .map(|order| OwnOrder { release: hour(1), ..order });

    let mut alliance = shop(true);
    apply(&mut alliance, OwnChange { pins: pinning("P", 0, "m1", hour(1)).pins, ..adding(orders) }).unwrap();
    assert_eq!(own(&alliance).weighted_lateness_s(), 0);
}
