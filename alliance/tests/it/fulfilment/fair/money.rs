//! Late credits, fees, and backing out.

use super::*;
use millpool_alliance::ledger::{Body, Kind};
use std::convert::identity;

fn counter(shop: &mut Shop, name: &str, run_ms_per_piece: u32) {
    let times = vec![OperationTimes { operation: 0, setup_s: 0, run_ms_per_piece }];
    shop.act(name, Action::Counter, shop.job(name).id, |act| act.times = times).unwrap();
}

#[test]
fn an_earlier_revision_is_due_at_its_own_price() {
    let mut shop = booked(|order| order, &["a"]);
    shop.make(0);
    let completed = shop.alliance.state.lots(&shop.id);

    shop.on_job("a", Action::WithdrawReport, "a").unwrap();
    shop.on_job("a", Action::WithdrawReport, "a").unwrap();
    shop.amend(Order { quantity: 10, ..shaft(1) }, one_lot(10, &[("a", MONDAY + 2 * DAY)])).unwrap();

    let whole = millpool_alliance::lots::Whole::of(&completed).unwrap();
    assert_eq!(shop.alliance.booking(&shop.id).promise.price.total_fen(), 4500);
    assert_eq!(shop.alliance.state.delivered_fen(whole), Some(9000));
}

#[test]
fn a_member_that_declines_earns_no_more_at_its_other_plant() {
    let mut shop = booked(identity, &["a"]);
    shop.on_job("a", Action::DeclineJob, "a").unwrap();
    shop.repair(shop.id, 0, &["annex"]);
    shop.until(shop.alliance.place(&shop.id, 0).unwrap().1);
    for (what, wait_s) in [(started(&shop.id, 0), HOUR), (made(shop.id, 0, 20, 0), 0)] {
        shop.run("a", Command::ReportManually { machine: machine_id("annex"), what }).unwrap();
        shop.wait(wait_s);
    }
    assert_eq!(shop.fen(["bo", "a", "op"]), [9000, 9000, 0]);
}

#[test]
fn every_payment_names_its_cause_and_a_trip_is_one_line() {
    let mut shop = booked(|order| Order { due: MONDAY + 9 * DAY, ..order }, &["c", "a"]);
    shop.make(0);
    shop.wait(4 * HOUR);
    shop.withdraw_offer("a");
    let moves = vec![move_to(&shop.id.to_string(), 1, "b", MONDAY + 2 * DAY)];
    let extra_fen = shop.alliance.state.stand_in_excess_fen(shop.alliance.booking(&shop.id), &moves);
    shop.fulfil("op", Fulfil::Unplaced(Unplaced { lot: shop.id, extra_fen })).unwrap();
    shop.act("op", Action::Cover, shop.lot(), |act| act.amount_fen = extra_fen).unwrap();
    shop.alliance.plan(PlanKind::Repair, moves).unwrap();
    shop.make(1);
    let records = shop.alliance.state.ledger().tail().values();
    let entries =
        records.filter_map(|record| if let Body::Entry(entry) = &record.body { Some(entry) } else { None });
    let payments: Vec<_> =
        entries.filter(|entry| matches!(entry.item.kind, Kind::Compensation | Kind::Carriage)).collect();
    assert!(payments.iter().all(|entry| !entry.item.note.is_empty()));
    let lines = |name| payments.iter().filter(|entry| entry.posting(&account(name)).is_some()).count();
    assert_eq!([lines("a"), lines("b"), lines("c")], [1, 1, 1]);
    let trip = shop.alliance.state.work(shop.id, 1).unwrap().trip.quoted_fen;
    assert_eq!(shop.fen(["b", "c"]), [12_000, 12_000 + trip]);
}

#[test]
fn a_counter_does_not_wipe_the_late_credit() {
    for is_approved in [false, true] {
        let mut shop = booked(identity, &["c"]);
        shop.wait(6 * DAY);
        shop.report("c", started(&shop.id, 0)).unwrap();
        shop.wait(HOUR);
        counter(&mut shop, "c", 180_001);
        if is_approved {
            shop.act("bo", Action::ApproveCounter, shop.job("c").id, |act| act.amount_fen = 100).unwrap();
        }
        shop.report("c", made(shop.id, 0, 20, 0)).unwrap();
        assert_eq!(shop.fen(["bo", "c", "op"]), [10_800, 10_800, 0]);
    }
}

#[test]
fn the_plant_that_kept_the_pieces_pays_the_late_credit() {
    let mut shop = booked(identity, &["c", "a"]);
    shop.make(0);
    shop.wait(8 * DAY);
    shop.answer("c", TodoKind::Send, Action::Send);
    shop.make_now("a", 1, 20);
    let price = shop.alliance.booking(&shop.id).promise.price.total_fen();
    assert_eq!(shop.fen(["bo", "a", "op"]), [price - price / 10, 9000, 0]);
}

#[test]
fn a_receiver_gains_no_time_by_not_signing() {
    let mut shop = booked(identity, &["c", "a"]);
    shop.make(0);
    shop.answer("c", TodoKind::Send, Action::Send);
    shop.wait(6 * DAY);
    shop.make_now("a", 1, 20);
    let price = shop.alliance.booking(&shop.id).promise.price.total_fen();
    assert_eq!(shop.fen(["a", "op"]), [9000 - price / 10, 0]);
}

#[test]
fn a_buyer_earns_a_credit_only_for_the_time_that_others_took() {
    for (idle_days, pays) in [(0, 12_000), (10, 10_800)] {
        let mut shop = booked(sent_by_buyer, &["c"]);
        shop.wait(DAY + HOUR);
        shop.answer("bo", TodoKind::Send, Action::Send);
        shop.wait(5 * HOUR + idle_days * DAY);
        shop.make_now("c", 0, 20);
        assert_eq!(shop.fen(["bo", "c"]), [pays; 2]);
    }
}

#[test]
fn a_backdated_finish_does_not_hide_a_late_dispatch() {
    let mut shop = booked(identity, &["c"]);
    shop.wait(7 * DAY);
    shop.report_dated("c", made(shop.id, 0, 20, 0), (MONDAY + 6 * HOUR, MONDAY + 7 * HOUR), false).unwrap();
    shop.answer("c", TodoKind::Send, Action::Send);
    assert_eq!(shop.fen(["bo", "c"]), [10_800; 2]);
}

#[test]
fn a_buyer_that_makes_its_order_impossible_pays_as_if_it_had_cancelled() {
    let mut shop = booked(sent_by_buyer, &["c"]);
    shop.wait(7 * HOUR);
    shop.cancel("bo").unwrap();
    assert_eq!(shop.fen(["bo", "c"]), [2400; 2], "it never sent its material");

    let mut shop = fair(TERMS);
    shop.book(shaft(1), &[("c", MONDAY + 8 * DAY)]);
    shop.settings("bo", |company| company.excluded_members = vec![MemberId::trusted("c")]).unwrap();
    shop.fulfil("op", Fulfil::Unplaced(Unplaced { lot: shop.id, extra_fen: 0 })).unwrap();
    assert_eq!((shop.fen(["bo"]), shop.alliance.state.cancellation_fee_fen(&shop.id)), ([0], 2400));
    shop.cancel("bo").unwrap();
    assert_eq!(shop.fen(["bo", "c"]), [2400; 2], "it excluded the only plant");
}

#[test]
fn a_buyer_cancels_free_when_the_plant_is_late() {
    let mut shop = booked(sent_by_buyer, &["c"]);
    shop.answer("bo", TodoKind::Send, Action::Send);
    shop.wait(3 * DAY);
    shop.cancel("bo").unwrap();
    assert_eq!(shop.fen(["bo"]), [0]);
}

#[test]
fn a_trip_that_was_made_is_paid_after_a_cancellation() {
    let mut shop = booked(identity, &["c", "b"]);
    shop.make(0);
    shop.answer("c", TodoKind::Send, Action::Send);
    let trip = shop.alliance.state.work(shop.id, 1).unwrap().trip.quoted_fen;
    shop.cancel("bo").unwrap();
    assert_eq!(
        (shop.fen(["bo", "c"]), shop.to_send()),
        ([14_400 + trip, 12_000 + trip], vec!["b bo 20".to_owned()])
    );
    shop.answer("b", TodoKind::Send, Action::Send);
    let back = shop.leg(Cargo::Return);
    shop.count("bo", Action::Receive, back, 10).unwrap();
    shop.step("b", Action::Concede, back, None).unwrap();
    assert_eq!(
        shop.fen(["bo"]),
        [2400 + (12_000 + trip) / 2],
        "the buyer pays for the pieces that came back"
    );
}

#[test]
fn pay_by_use_has_no_jump_at_a_minute_or_at_a_fifth_of_the_run_time() {
    for (took_s, pays) in [
        (0, 2400),
        (55, 2400),
        (65, 2400),
        (11 * 60, 2400),
        (12 * 60, 2400),
        (13 * 60, 2600),
        (30 * 60, 6000),
    ] {
        let mut shop = booked(identity, &["c"]);
        shop.until(MONDAY + 6 * HOUR);
        shop.report("c", started(&shop.id, 0)).unwrap();
        shop.wait(took_s);
        shop.report_dated("c", made(shop.id, 0, 20, 0), (0, 0), true).unwrap();
        assert_eq!(shop.fen(["bo"]), [pays], "{took_s} s");
    }
}

#[test]
fn a_start_and_finish_entered_after_the_work_are_paid_from_the_real_start() {
    let mut shop = booked(identity, &["c"]);
    shop.until(MONDAY + 7 * HOUR);
    shop.report("c", started(&shop.id, 0)).unwrap();
    shop.wait(8);

    let refusal = shop.report_dated("c", made(shop.id, 0, 20, 0), (0, 0), false).unwrap_err();
    assert_eq!(refusal.field, "confirmed");
    assert_eq!(shop.fen(["bo"]), [0]);

    let started_at = shop.alliance.now - 45 * 60;
    shop.report_dated("c", made(shop.id, 0, 20, 0), (started_at, 0), false).unwrap();
    assert_eq!(shop.fen(["bo", "c"]), [9000; 2]);
}

#[test]
fn a_plant_expects_one_carriage_however_many_boxes_it_sends() {
    let mut shop = booked(identity, &["a", "b"]);
    shop.make(0);
    let expected = |shop: &Shop| shop.alliance.state.expected_fen(&shop.t(), &account("a"));
    let whole = expected(&shop);
    shop.count("a", Action::Send, shop.leg(Cargo::Workpieces), 5).unwrap();
    assert!(whole > 0);
    assert_eq!(expected(&shop), whole);
}
