//! What stays of an agreement through amendments, counters, declines and breakdowns.

use super::*;
use millpool_alliance::fulfilment::{Act, Action, Fulfil, OperationTimes};
use millpool_alliance::ledger::Account;
use millpool_alliance::{MemberId, PrincipalId};

/// Takes a step on a booking's first job, and repairs the plan.
fn act(alliance: &mut Alliance, id: BookingId, action: Action, edit: impl FnOnce(&mut Act)) {
    let job = alliance.state.traveller(id).unwrap().job_of(id, 0).unwrap().id;
    let mut act = Act { text: "because".into(), ..Act::new(id, action, job) };
    edit(&mut act);

    alliance.ok(operator(), Command::Fulfil(Box::new(Fulfil::Act(act, Default::default()))));
    repair_all(alliance);
}

fn agree_on_counter(alliance: &mut Alliance, id: BookingId, minutes: u32, one_off_fen: i64) {
    let times = vec![OperationTimes { operation: 0, setup_s: 0, run_ms_per_piece: 60_000 * minutes }];
    act(alliance, id, Action::Counter, |act| (act.times, act.amount_fen) = (times, one_off_fen));
    act(alliance, id, Action::ApproveCounter, |act| act.amount_fen = 1_000_000);
}

fn pay_fen(alliance: &Alliance, id: BookingId) -> i64 {
    alliance.state.traveller(id).unwrap().job_of(id, 0).unwrap().pay_fen
}

#[test]
fn the_accepted_rate_holds_for_less_work_and_not_for_more() {
    let mut alliance = mills(&["m"]);
    let id = place(&mut alliance, &pieces(10, time(20, 17)), Objective::Cheapest);
    let setup_fen = deal(&alliance, id).fen - 120_000;
    let expected_revision = alliance.station("m").machine.revision;
    alliance
        .ok(operator(), Command::PutMachine { machine: rated("m", "ya-1", Mill, 150), expected_revision });

    for (quantity, fen) in [(9, 108_000), (11, 165_000)] {
        let amended = amend(&mut alliance, id, &pieces(quantity, time(20, 17)));
        assert_eq!([amended.fen, pay_fen(&alliance, id)], [setup_fen + fen; 2]);
    }
}

#[test]
fn less_work_keeps_its_start_within_the_lead_time() {
    let mut alliance = mills(&["m"]);
    configure(&mut alliance, |policy| policy.lead_s = 2 * HOUR);
    let id = place(&mut alliance, &pieces(9, time(20, 17)), Objective::Fastest);
    fill(&mut alliance, 3);
    alliance.tick(time(0, 7));

    amend(&mut alliance, id, &pieces(8, time(20, 17)));
    assert_eq!(alliance.place(&id, 0).unwrap(), ("m".into(), time(0, 8), time(0, 16)));
}

#[test]
fn an_amendment_buys_overtime_as_a_new_order_would() {
    let mut alliance = mills(&["m"]);
    offer_evenings(&mut alliance, "m");
    let twelve = strict(pieces(12, time(0, 22)));
    let fresh = Deal::of(&best(&alliance, &twelve));

    let id = place(&mut alliance, &twelve.lot_of(10), Objective::Cheapest);
    assert_eq!(amend(&mut alliance, id, &twelve), fresh);
}

#[test]
fn a_counter_keeps_its_turn_and_its_promise() {
    let mut alliance = mills(&["m"]);
    let id = place(&mut alliance, &pieces(9, time(3, 17)), Objective::Cheapest);
    fill(&mut alliance, 10);

    agree_on_counter(&mut alliance, id, 66, 0);
    assert_eq!((alliance.place(&id, 0).unwrap().1, deal(&alliance, id).by), (time(0, 8), time(3, 17)));
}

#[test]
fn no_counter_moves_a_promise_past_the_deadline() {
    for (minutes, is_late) in [(60, false), (64, false), (120, true)] {
        let mut alliance = mills(&["m"]);
        let id = place(&mut alliance, &strict(pieces(8, time(0, 18))), Objective::Cheapest);

        agree_on_counter(&mut alliance, id, minutes, 5000);
        assert_eq!((deal(&alliance, id).by, alliance.booking(&id).at_risk()), (time(0, 18), is_late));
        assert_eq!(alliance.state.traveller(id).unwrap().forfeits_late_credit, is_late);
    }
}

#[test]
fn a_declined_lot_is_split_and_its_stand_ins_are_paid_in_full() {
    let mut alliance = mills(&["a", "b", "c", "d"]);
    alliance.lend(rated("nonstop", "yb-1", Mill, 110), &[(time(0, 8), time(56, 0))]);
    let id =
        place(&mut alliance, &Order { machines_max: 32, ..pieces(60, time(6, 17)) }, Objective::Cheapest);
    let agreed = deal(&alliance, id);
    assert_eq!(alliance.state.lots(&id).len(), 1);

    act(&mut alliance, id, Action::DeclineJob, |_| {});
    let lots = alliance.state.lots(&id);
    assert!(lots.len() > 1 && lots.iter().all(|lot| !lot.at_risk()));
    assert_eq!((deal(&alliance, id), Whole::of(&lots).unwrap().quantity()), (agreed, 60));

    let mut reports = Vec::new();
    for lot in &lots {
        let (machine, start, end) = alliance.place(&lot.id, 0).unwrap();
        let mut finish = finished(&lot.id, 0);
        if let millpool_alliance::command::Happening::Finished { pieces_good, measured_s, .. } = &mut finish {
            (*pieces_good, *measured_s) = (lot.order.quantity as u32, 0);
        }
        reports.extend([(start, machine.clone(), started(&lot.id, 0)), (end, machine, finish)]);
    }
    reports.sort_by_key(|(now, ..)| *now);
    reports.into_iter().for_each(|(now, machine, what)| at(&mut alliance, now, &machine, what));

    let balance =
        |account| alliance.state.ledger().totals(&account, alliance.state.open_month()).closing_fen();
    assert_eq!(balance(Account::Buyer(PrincipalId::trusted("bo"))), agreed.fen);
    assert_eq!(balance(Account::Member(MemberId::trusted("ya"))), 60 * 12_000);
}

#[test]
fn a_stand_in_takes_over_the_delivery_and_less_work_stays_at_the_promised_rate() {
    let mut alliance = mills(&["m"]);
    alliance.lend(rated("n", "yb-1", Mill, 140), &weekdays(8, 17));
    list_supplies(&mut alliance, "ya-1");
    let order = supplied(pieces(10, time(4, 17)), false, true);
    let id = place(&mut alliance, &order, Objective::Cheapest);
    let agreed = deal(&alliance, id);

    alliance.happens("m", down(time(30, 17)));
    repair_all(&mut alliance);
    assert_eq!((alliance.place(&id, 0).unwrap().0, deal(&alliance, id)), ("n".into(), agreed));
    assert_eq!(pay_fen(&alliance, id), agreed.fen + 10 * 2000);

    let reduced = amend(&mut alliance, id, &order.lot_of(9));
    assert!(reduced.by == agreed.by && reduced.fen < agreed.fen - 10_000, "{reduced:?} {agreed:?}");
    assert!(amend(&mut alliance, id, &Order { release: time(1, 8), ..order.lot_of(9) }).fen <= reduced.fen);

    amend(&mut alliance, id, &order.lot_of(12));
    assert_eq!(alliance.place(&id, 0).unwrap().0, "n");
}

#[test]
fn a_new_date_reopens_a_declined_order_and_a_new_reference_does_not() {
    let order = pieces(9, time(3, 17));
    let renamed = Order { reference: "other".into(), ..order.clone() };

    for (amended, is_placed) in [(pieces(9, time(10, 17)), true), (renamed, false)] {
        let mut alliance = mills(&["m"]);
        let id = place(&mut alliance, &order, Objective::Cheapest);
        act(&mut alliance, id, Action::DeclineJob, |_| {});

        amend(&mut alliance, id, &amended);
        assert_eq!(alliance.place(&id, 0).is_some(), is_placed);
    }
}

#[test]
fn the_accepted_rate_ends_with_a_cut_a_decline_or_another_part() {
    let order = pieces(10, time(10, 17));
    let other_part = Order { mass_g: 2000, ..order.clone() };
    let later = pieces(10, time(11, 17));

    for (yuan, declines, amended) in
        [(80, false, order.lot_of(9)), (150, true, later), (150, false, other_part)]
    {
        let mut alliance = mills(&["m"]);
        let id = place(&mut alliance, &order, Objective::Cheapest);
        let setup_fen = deal(&alliance, id).fen - 120_000;
        if declines {
            act(&mut alliance, id, Action::DeclineJob, |_| {});
        }
        let expected_revision = alliance.station("m").machine.revision;
        alliance.ok(
            operator(),
            Command::PutMachine { machine: rated("m", "ya-1", Mill, yuan), expected_revision },
        );

        let fen = amend(&mut alliance, id, &amended).fen;
        assert_eq!([fen, pay_fen(&alliance, id)], [setup_fen + 100 * yuan * amended.quantity; 2]);
    }
}

#[test]
fn a_late_booking_is_reduced_with_its_promise_and_its_causes() {
    let mut alliance = mills(&["m"]);
    let order = strict(pieces(18, time(3, 17)));
    let id = place(&mut alliance, &order, Objective::Cheapest);
    alliance.happens("m", down(time(8, 0)));
    repair_all(&mut alliance);
    let before = causes(&alliance, &id);

    assert_eq!(amend(&mut alliance, id, &order.lot_of(17)).by, order.due);
    assert_eq!((alliance.booking(&id).at_risk(), causes(&alliance, &id)), (true, before));
}

#[test]
fn work_follows_its_material_to_another_plant() {
    let mut alliance = mills(&["m"]);
    alliance.lend(rated("n", "yb-1", Mill, 140), &weekdays(8, 17));
    let id = place(&mut alliance, &pieces(9, time(10, 17)), Objective::Cheapest);

    let material_supply = Some(millpool_alliance::fulfilment::MaterialSupply::AtPlant);
    let options = OrderOptions {
        material_supply,
        material_plant: Some(PlantId::trusted("yb-1")),
        ..Default::default()
    };
    amend(&mut alliance, id, &Order { options: Some(Arc::new(options)), ..pieces(8, time(10, 17)) });
    assert_eq!(alliance.place(&id, 0).unwrap().0, "n");
}

#[test]
fn a_later_date_gives_up_the_overtime() {
    let mut alliance = mills(&["m"]);
    offer_evenings(&mut alliance, "m");
    let id = place(&mut alliance, &strict(pieces(12, time(0, 22))), Objective::Cheapest);
    assert!(alliance.state.agreed_overtime_fen(id) > 0);

    amend(&mut alliance, id, &pieces(12, time(30, 17)));
    assert_eq!((alliance.state.agreed_overtime_fen(id), alliance.state.overtime_of(id).len()), (0, 0));
}
