//! Eligible machines, links, overlap, priorities, pins and bad input.

use super::*;

#[test]
fn transfer_batches_overlap_the_steps() {
    for (transfer_batch, setup_s, end) in
        [(0, 0, hour(60)), (60, 0, hour(24)), (60, 1200, hour(25)), (1, 0, hour(20) + 2400)]
    {
        let mut alliance = shop(true);
        let steps = ["锯床", "m1", "bench"]
            .map(|on| OwnStep { transfer_batch, ..OwnStep::on(&[on], setup_s, 120_000) });
        add(&mut alliance, [OwnOrder::new("A", site(), 600, hour(100), steps.into())]);
        assert_eq!(view(&alliance, "A").outlook.completes_at, Some(end), "batches of {transfer_batch}");
    }
}

#[test]
fn a_step_goes_to_the_machine_that_meets_its_date() {
    let mut alliance = shop(true);
    let mut order = job("A", 2, &[("mill", 12)]);
    order.steps[0].choices.push(Choice { name: "M2".into(), pieces_per_cycle: Some(6), ..Choice::default() });
    add(&mut alliance, [order]);
    assert_eq!((view(&alliance, "A").route[0].machine, minutes(&alliance, "A", 0)), (Some(1), (0, 120)));
}

#[test]
fn own_work_follows_the_default_shifts_and_costs_nothing() {
    let mut alliance = shop(true);
    let machines =
        vec![MachineSettings { shifts: Vec::new(), groups: names(&["喷涂"]), ..always("paint") }];
    apply(&mut alliance, OwnChange { machines, ..Default::default() }).unwrap();
    let records = alliance.state.ledger().head();
    add(&mut alliance, [job("A", 48, &[("喷涂", 3)])]);
    // It is 16:00 in Chongqing.
    assert_eq!(minutes(&alliance, "A", 0), (0, 17 * 60));
    assert_eq!((alliance.state.ledger().head(), alliance.state.bookings().len()), (records, 0));
    let lent = Command::CreateOffer(offer("o", "ya-1-m005", &[(NINE, TEN)]));
    assert_eq!(alliance.refused(owner(), lent).field, "offer.machine_id");
}

#[test]
fn priority_decides_who_is_late_and_the_chain_says_why() {
    let mut alliance = shop(true);
    add(
        &mut alliance,
        [after("blank", 1800, job("housing", 5, &[("m1", 1)])), job("blank", 99, &[("锯床", 3)])],
    );
    assert_eq!(minutes(&alliance, "housing", 0), (210, 270));
    add(&mut alliance, [OwnOrder { priority: Priority::High, ..job("rush", 4, &[("锯床", 4)]) }]);
    assert_eq!(
        [view(&alliance, "rush").status, view(&alliance, "housing").status],
        [OwnStatus::OnTime, OwnStatus::Late]
    );
    let chain = own(&alliance).delays(view(&alliance, "housing"));
    assert_eq!(chain[0].text.english(), "Step 1 of housing waits for order blank");
    assert_eq!(chain[1].text.english(), "Step 1 of blank waits for 锯床, which is making rush");
    add(&mut alliance, [OwnOrder { priority: Priority::Low, ..job("rush", 4, &[("锯床", 4)]) }]);
    assert_eq!(view(&alliance, "housing").status, OwnStatus::OnTime);
}

#[test]
fn what_fits_nowhere_is_listed_with_its_cause() {
    let mut alliance = shop(true);
    let orders = [
        job("huge", 9, &[("bench", 5000)]),
        after("huge", 0, job("next", 9, &[("m1", 1)])),
        job("old", -99, &[("bench", 1)]),
    ];
    add(&mut alliance, orders);
    let cause =
        |reference| own(&alliance).cause(view(&alliance, reference)).map(|cause| cause.id().to_owned());
    assert_eq!(
        [cause("huge"), cause("next"), cause("old")],
        [Some("own-cause-horizon".into()), Some("own-cause-link".into()), None]
    );
    assert_eq!(minutes(&alliance, "old", 0), (0, 60));
}

#[test]
fn a_pin_moves_other_work_and_is_reported_when_it_breaks() {
    let mut alliance = shop(true);
    add(&mut alliance, [job("A", 99, &[("锯床", 2), ("mill", 2)]), job("B", 4, &[("锯床", 2), ("m2", 2)])]);
    apply(&mut alliance, pinning("A", 1, "m2", hour(3))).unwrap();
    assert_eq!((minutes(&alliance, "A", 1), minutes(&alliance, "B", 1)), ((180, 300), (300, 420)));
    alliance.happens("m2", down(hour(4)));
    assert!(view(&alliance, "A").route[1].pin_is_broken());
    apply(&mut alliance, pinning("A", 1, "", 0)).unwrap();
    assert_eq!(minutes(&alliance, "B", 1), (240, 360));
}

#[test]
fn bad_input_names_the_orders_and_changes_nothing() {
    let mut alliance = shop(true);
    add(&mut alliance, [job("A", 9, &[("m1", 2)]), after("A", 0, job("B", 9, &[("m2", 1)]))]);
    let mut too_many = job("C", 9, &[("m1", 1)]);
    too_many.steps[0].progress = Some(Stated { pieces_done: 61, ..Stated::default() });
    let chain = (0..64).map(|k| {
        after(
            &if k == 0 { "A".into() } else { format!("L{}", k - 1) },
            0,
            job(&format!("L{k}"), 9, &[("m1", 1)]),
        )
    });
    let hash = alliance.state.hash();
    for (mut change, words) in [
        (adding([after("B", 0, job("A", 9, &[("m1", 2)]))]), "A -> B -> A"),
        (adding([after("Z", 0, job("C", 9, &[("m1", 2)]))]), "order C: links[0].reference is \"Z\""),
        (adding([job("C", 9, &[("bensh", 1)])]), "bench"),
        (adding([job("C", 9, &[("m1", 0)])]), "order C: steps[0].cycle_ms"),
        (adding([too_many]), "order C: steps[0].progress.pieces_done is \"61\"; accepted: 0 to 60"),
        (adding([job("C", 9, &[("m1", 1)]), job("C", 9, &[("m1", 1)])]), "each reference once"),
        (adding(chain), "at most 64 orders"),
        (pinning("B", 0, "m2", NINE), "step 1 of B cannot start then, because it waits for order A"),
        (pinning("B", 0, "m1", 0), "order B: machine is \"m1\""),
        (OwnChange { remove: vec!["A".into()], ..Default::default() }, "remove the link from B"),
    ] {
        change.machines.push(always("new"));
        let edit = alliance.state.own_edit(&ya(), change).unwrap();
        let refusal = commit(&mut alliance, edit).unwrap_err();
        assert!(refusal.message.english().contains(words), "{refusal}");
        assert_eq!(alliance.state.hash(), hash);
    }
}

#[test]
fn a_large_edit_takes_effect_with_its_last_part() {
    let mut alliance = shop(true);
    let orders =
        (0..400).map(|k| OwnOrder { note: "x".repeat(900), ..job(&k.to_string(), 999, &[("mill", 1)]) });
    let edit = alliance.state.own_edit(&ya(), adding(orders)).unwrap();
    let parts: Vec<_> =
        edit.clone().into_parts().into_iter().map(|part| Command::OwnEdit(part.into())).collect();
    assert!(parts.len() > 2);
    assert_eq!(alliance.refused(operator(), parts[0].clone()).reason, Reason::UnknownId);
    alliance.ok(owner(), parts[0].clone());
    assert_eq!(alliance.refused(owner(), parts[2].clone()).reason, Reason::RevisionMismatch);
    assert_eq!(own(&alliance).orders().count(), 0);
    commit(&mut alliance, edit.clone()).unwrap();
    assert_eq!(own(&alliance).orders().count(), 400);
    assert_eq!(commit(&mut alliance, edit).unwrap_err().reason, Reason::RevisionMismatch);
}
