//! Holds, interruptions, other machines, purchases in mid-route, and delivery dates.

use super::*;

/// A lot of 60 hours on m1, which has run for 20.
fn under_way() -> Alliance {
    let mut alliance = shop(false);
    add(&mut alliance, [job("A", 200, &[("m1", 60)])]);
    alliance.tick(hour(20));
    alliance
}

#[test]
fn a_held_order_frees_its_machine_and_keeps_its_pieces() {
    let mut alliance = under_way();
    let order = view(&alliance, "A").order.clone();
    add(&mut alliance, [OwnOrder { hold: Some(true), ..order.clone() }, job("B", 99, &[("m1", 2)])]);
    assert_eq!((view(&alliance, "A").status, minutes(&alliance, "B", 0).0), (OwnStatus::Held, 20 * 60));

    alliance.tick(hour(100));
    add(&mut alliance, [OwnOrder { hold: Some(false), ..order }]);

    assert_eq!(
        (view(&alliance, "A").route[0].pieces_assumed, minutes(&alliance, "A", 0)),
        (20, (100 * 60, 140 * 60))
    );
}

#[test]
fn the_rest_of_a_lot_moves_to_a_machine_that_its_step_does_not_name() {
    let mut alliance = under_way();
    let mut change = pinning("A", 0, "m2", 0);
    change.pins[0].adds_machine = true;
    change.interruptions.push(Interruption {
        reference: "A".into(),
        pieces_done: Some(25),
        ..Default::default()
    });
    apply(&mut alliance, change).unwrap();

    assert_eq!(
        (view(&alliance, "A").route[0].machine, minutes(&alliance, "A", 0)),
        (Some(1), (20 * 60, 55 * 60))
    );
}

#[test]
fn a_stand_in_takes_a_lot_off_a_broken_machine() {
    for (until, machine, end) in [(22, 0, 62), (100, 1, 60), (300, 1, 60)] {
        let mut alliance = under_way();
        alliance.happens("m1", down(hour(until)));
        let stand_ins =
            vec![StandIn { plant: site(), machine: "m1".into(), stand_in: "m2".into(), remove: false }];
        apply(&mut alliance, OwnChange { stand_ins, ..Default::default() }).unwrap();

        assert_eq!(
            (view(&alliance, "A").route[0].machine, minutes(&alliance, "A", 0).1),
            (Some(machine), end * 60)
        );
    }
}

#[test]
fn only_a_higher_priority_interrupts_a_running_lot() {
    for (priority, end) in [(Priority::Normal, 62), (Priority::High, 22)] {
        let mut alliance = under_way();
        add(&mut alliance, [OwnOrder { priority, ..job("rush", 30, &[("m1", 2)]) }]);

        assert_eq!(minutes(&alliance, "rush", 0).1, end * 60);
    }
}

#[test]
fn a_delivery_date_uses_slack_and_can_be_kept() {
    let mut alliance = shop(true);
    add(&mut alliance, [job("tight", 10, &[("m1", 10)]), job("loose", 99, &[("m1", 10)])]);

    let found =
        delivery::estimate(&alliance.state, &ya(), job("new", 4000, &[("锯床", 1), ("m1", 3)])).unwrap();
    assert_eq!(found.harmless.as_ref().unwrap().completes_at, hour(13));
    let [sooner] = &found.sooner[..] else { panic!("{} sooner dates", found.sooner.len()) };
    let delayed: Vec<_> =
        sooner.own().delayed_since(&found.present()).map(|(_, of)| of.order.reference.clone()).collect();
    assert_eq!((sooner.completes_at, delayed), (hour(4), vec!["tight".to_owned()]));

    add(&mut alliance, [job("new", 13, &[("锯床", 1), ("m1", 3)])]);
    assert!(own(&alliance).orders().all(|of| of.status == OwnStatus::OnTime));
}

/// Sixty hours of milling that both mills may share.
fn divisible(due_h: i64) -> OwnOrder {
    let mut order = job("A", due_h, &[("mill", 60)]);
    order.steps[0].machines_max = 2;
    order
}

#[test]
fn a_move_takes_only_the_run_on_the_broken_machine() {
    for (broken, healthy) in [("m1", 1), ("m2", 0)] {
        let mut alliance = shop(false);
        add(&mut alliance, [divisible(35)]);
        alliance.tick(hour(10));
        alliance.happens(broken, down(hour(200)));

        let mut change = pinning("A", 0, "bench", 0);
        change.pins[0].adds_machine = true;
        change.interruptions.push(Interruption { reference: "A".into(), ..Default::default() });
        apply(&mut alliance, change).unwrap();

        let mut runs: Vec<_> =
            own(&alliance).plan.tasks.iter().map(|it| (it.machine, it.start, it.end)).collect();
        runs.sort_unstable();
        assert_eq!(runs, [(Some(healthy), hour(0), hour(30)), (Some(3), hour(10), hour(30))]);
    }
}

#[test]
fn a_delivery_date_uses_several_machines_and_can_be_kept() {
    let mut alliance = shop(true);
    let found = delivery::estimate(&alliance.state, &ya(), divisible(4000)).unwrap();
    assert_eq!(found.harmless.unwrap().completes_at, hour(30));

    add(&mut alliance, [divisible(30)]);
    assert_eq!(view(&alliance, "A").status, OwnStatus::OnTime);
}

#[test]
fn a_sooner_date_names_only_the_evenings_that_it_needs() {
    let mut alliance = shop(true);
    let drill = MachineSettings { shifts: daily(0, 8), ..always("drill") };
    apply(&mut alliance, OwnChange { machines: vec![drill], ..Default::default() }).unwrap();

    let found =
        delivery::estimate(&alliance.state, &ya(), job("A", 4000, &[("m1", 71), ("drill", 2)])).unwrap();
    let sooner = &found.sooner[0];
    let evenings: Vec<_> = sooner.edit().change.overtime.iter().map(|it| it.window.start).collect();
    assert_eq!((sooner.completes_at, evenings), (hour(73), vec![hour(72)]));
}
