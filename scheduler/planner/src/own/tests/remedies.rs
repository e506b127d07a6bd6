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
