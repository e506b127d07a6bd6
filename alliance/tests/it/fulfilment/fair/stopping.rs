//! Ways out of a running job.

use super::*;
use millpool_alliance::internals;
use std::convert::identity;

/// The last operation runs at `c`, which has reported five pieces after a quarter of an hour.
fn running(plants: &[&str]) -> Shop {
    let mut shop = booked(|order| Order { due: MONDAY + 20 * DAY, ..order }, plants);
    let operation = plants.iter().position(|plant| *plant == "c").unwrap() as u32;
    (0..operation).for_each(|k| shop.make(k));
    shop.until(shop.alliance.place(&shop.id, operation as usize).unwrap().1);
    shop.report("c", started(&shop.id, operation)).unwrap();
    shop.wait(15 * 60);
    shop.report(
        "c",
        Happening::Progress { booking: shop.id, operation, pieces_good: 5, expected_end: 0, left: None },
    )
    .unwrap();
    shop
}

#[test]
fn after_a_long_breakdown_the_rest_moves_and_finished_pieces_are_paid() {
    for name in ["bo", "c"] {
        let mut shop = running(&["c"]);
        assert!(shop.step("bo", Action::StopJob, shop.job("c").id, None).is_err());
        shop.report("c", down(MONDAY + 30 * DAY)).unwrap();
        assert_eq!(shop.todo("bo"), [TodoKind::DecideUnplaced]);
        shop.step(name, Action::StopJob, shop.t().jobs[0].id, None).unwrap();
        assert_eq!(shop.fen(["bo", "c"]), [3000; 2]);
        let rest = shop.id.with_lot(1);
        shop.repair(rest, 0, &["a"]);
        assert_eq!(shop.to_send(), ["c bo 5", "c a 15"]);
        shop.until(shop.alliance.place(&rest, 0).unwrap().1);
        shop.report("a", started(&rest, 0)).unwrap();
        shop.wait(45 * 60);
        shop.report("a", made(rest, 0, 15, 0)).unwrap();
        assert_eq!(shop.fen(["bo", "a"]), [9750, 6750]);
    }
}

#[test]
fn a_stop_in_the_middle_of_a_route_leaves_earlier_work_paid() {
    let mut shop = running(&["a", "c", "b"]);
    let earned = shop.fen(["a"]);
    shop.act("c", Action::DeclineJob, shop.job("c").id, |act| act.pieces = 4).unwrap();
    let rest = shop.id.with_lot(1);
    assert_eq!([shop.id, rest].map(|lot| shop.alliance.booking(&lot).order.quantity), [4, 16]);
    assert_eq!(shop.fen(["a"]), [earned[0] + 600], "with the trip of the finished pieces");
    assert!(!shop.alliance.state.may_work(shop.alliance.booking(&rest), 1, &PlantId::trusted("c")));
    assert_eq!(shop.t().lots[1].liable, Some(account("c")));
    assert_eq!(shop.t().lots[0].liable, Some(account("c")), "the next plant has given nothing up");
    let limit = internals::pay_limit_fen(&shop.alliance.state, rest, 1, &MemberId::trusted("c"));
    assert_eq!(limit, Some(9600), "it earns no more for the rest than it would have");
}

#[test]
fn a_plant_whose_early_counter_is_refused_stops_at_no_cost() {
    for (worked_s, run_ms_per_piece, is_free) in
        [(9 * 60, 540_000, true), (9 * 60, 181_000, false), (5 * HOUR, 540_000, false)]
    {
        let mut shop = booked(|order| Order { due: MONDAY + 20 * DAY, ..order }, &["a"]);
        shop.until(MONDAY + 6 * HOUR);
        shop.report("a", started(&shop.id, 0)).unwrap();
        shop.wait(worked_s);
        let times = vec![OperationTimes { operation: 0, setup_s: 0, run_ms_per_piece }];
        shop.act("a", Action::Counter, shop.job("a").id, |act| act.times = times).unwrap();
        shop.on_job("bo", Action::RefuseCounter, "a").unwrap();
        shop.on_job("a", Action::DeclineJob, "a").unwrap();
        shop.repair(shop.id, 0, &["c"]);
        shop.make(0);
        assert_eq!(
            shop.fen(["bo", "c", "a"]),
            [9000, 12_000, if is_free { 3000 } else { -3000 }],
            "its trip to the stand-in is paid"
        );
    }
}

#[test]
fn a_free_cancellation_costs_only_the_finished_pieces() {
    let mut idle = booked(identity, &["c"]);
    idle.until(MONDAY + 6 * HOUR);
    idle.report("c", started(&idle.id, 0)).unwrap();
    for (mut shop, pays, back) in
        [(idle, 0, vec!["c bo 20"]), (running(&["c"]), 3000, vec!["c bo 5", "c bo 15"])]
    {
        shop.wait(10 * HOUR);
        shop.act("c", Action::Counter, shop.job("c").id, |act| act.amount_fen = 900_000).unwrap();
        shop.cancel("bo").unwrap();
        assert_eq!(shop.fen(["bo", "c"]), [pays; 2]);
        assert_eq!(shop.to_send(), back);
    }
}

#[test]
fn a_plant_that_provokes_a_cancellation_gets_no_one_off_cost() {
    let mut shop = booked(identity, &["c"]);
    shop.act("c", Action::Counter, shop.job("c").id, |act| act.amount_fen = 5000).unwrap();
    shop.act("bo", Action::ApproveCounter, shop.job("c").id, |act| act.amount_fen = 5000).unwrap();
    shop.act("c", Action::Counter, shop.job("c").id, |act| act.amount_fen = 900_000).unwrap();
    shop.cancel("bo").unwrap();
    assert_eq!(shop.fen(["bo", "c"]), [0, 0]);
}

#[test]
fn a_buyer_can_stop_a_plant_that_has_gone_quiet_and_the_count_is_the_plants() {
    for (count, fen) in [(Some(18), 10_800), (None, 3000)] {
        let mut shop = running(&["c"]);
        shop.wait(DAY);
        assert!(shop.cancel("bo").is_err());
        shop.wait(2 * DAY);
        let job = shop.job("c").id;
        assert_eq!(shop.step("bo", Action::StopJob, job, Some(0)).unwrap_err().field, "count");
        shop.step("bo", Action::StopJob, job, None).unwrap();
        assert!(shop.todo("c").contains(&TodoKind::DecideUnplaced));
        match count {
            Some(_) => shop.step("c", Action::StopJob, job, count).unwrap(),
            None => shop.wait(2 * DAY),
        }
        assert_eq!(shop.fen(["bo", "c"]), [fen; 2]);
    }
}

#[test]
fn pieces_that_were_finished_before_a_cancellation_are_paid_once_they_are_confirmed() {
    for (name, action, count, fen) in [
        ("bo", Action::Concede, None, 10_800),
        ("c", Action::Concede, None, 3000),
        ("op", Action::Rule, Some(5), 6000),
    ] {
        let mut shop = running(&["c"]);
        shop.wait(40 * 60);
        shop.report("c", down(MONDAY + 30 * DAY)).unwrap();
        shop.cancel("bo").unwrap();
        let job = shop.t().jobs.iter().rfind(|job| !job.is_current()).unwrap().id;
        assert!(shop.step("c", Action::CorrectCount, job, Some(16)).is_err());
        shop.step("c", Action::CorrectCount, job, Some(13)).unwrap();
        assert_eq!(shop.fen(["bo", "c"]), [3000; 2]);
        shop.step(name, action, job, count).unwrap();
        assert_eq!(shop.fen(["bo", "c"]), [fen; 2]);
        assert!(shop.step("c", Action::CorrectCount, job, Some(1)).is_err());
    }
}

/// A plant starts an order that is due at once, and asks for three times the time.
fn countered() -> Shop {
    let mut shop = booked(identity, &["a"]);
    shop.until(MONDAY + 6 * HOUR);
    shop.report("a", started(&shop.id, 0)).unwrap();
    let times = vec![OperationTimes { operation: 0, setup_s: 0, run_ms_per_piece: 540_000 }];
    shop.act("a", Action::Counter, shop.job("a").id, |act| act.times = times).unwrap();
    shop
}

#[test]
fn an_open_counter_gives_neither_side_a_free_stop() {
    let mut shop = countered();
    assert!(shop.step("bo", Action::StopJob, shop.job("a").id, None).is_err());
    shop.step("a", Action::StopJob, shop.job("a").id, None).unwrap();
    assert_eq!(shop.t().lots[0].liable, Some(account("a")));
}

#[test]
fn an_early_counter_excuses_the_overrun_until_the_buyer_answers() {
    for (is_refused, fen) in [(false, 9000), (true, 8820)] {
        let mut shop = countered();
        if is_refused {
            shop.on_job("bo", Action::RefuseCounter, "a").unwrap();
        }
        shop.wait(3 * HOUR);
        shop.report("a", made(shop.id, 0, 20, 0)).unwrap();
        assert_eq!(shop.fen(["bo", "a"]), [fen; 2]);
    }
}

#[test]
fn late_parts_earn_their_credit_although_the_rest_is_cancelled() {
    let mut shop = booked(identity, &["c"]);
    shop.wait(7 * DAY);
    shop.report("c", started(&shop.id, 0)).unwrap();
    shop.wait(HOUR);
    shop.step("c", Action::StopJob, shop.job("c").id, Some(19)).unwrap();
    shop.cancel("bo").unwrap();
    assert_eq!(shop.fen(["bo", "c"]), [10_260; 2]);
}

#[test]
fn pieces_can_be_claimed_although_the_cancelled_order_has_no_charge() {
    let mut shop = booked(identity, &["c"]);
    shop.until(MONDAY + 6 * HOUR);
    shop.report("c", started(&shop.id, 0)).unwrap();
    shop.wait(55 * 60);
    shop.report("c", down(MONDAY + 30 * DAY)).unwrap();
    shop.cancel("bo").unwrap();
    let job = shop.t().jobs[0].id;
    shop.step("c", Action::CorrectCount, job, Some(18)).unwrap();
    shop.step("bo", Action::Concede, job, None).unwrap();
    assert_eq!(shop.fen(["bo", "c"]), [10_800; 2]);
}

#[test]
fn a_stop_finishes_the_unreported_operations_before_it() {
    for pieces in [0, 5] {
        let mut reported = running(&["a", "c"]);
        reported.step("c", Action::StopJob, reported.job("c").id, Some(pieces)).unwrap();

        let mut shop = booked(|order| Order { due: MONDAY + 20 * DAY, ..order }, &["a", "c"]);
        shop.until(MONDAY + 12 * HOUR);
        shop.report_dated("c", started(&shop.id, 1), (0, 0), true).unwrap();
        shop.wait(15 * 60);
        shop.step("c", Action::StopJob, shop.job("c").id, Some(pieces)).unwrap();

        assert_eq!(shop.fen(["bo", "a", "c"]), reported.fen(["bo", "a", "c"]));
        assert_eq!(shop.to_send(), reported.to_send());
    }
}

#[test]
fn a_disputed_count_goes_with_the_rest_of_a_stopped_job() {
    for (have_turned_up, onward) in [(true, "c annex 15"), (false, "c annex 13")] {
        let mut shop = booked(|order| Order { due: MONDAY + 20 * DAY, ..order }, &["a", "c"]);
        shop.make(0);
        let leg = shop.leg(Cargo::Workpieces);
        shop.count("a", Action::Send, leg, 20).unwrap();
        shop.count("c", Action::Receive, leg, 18).unwrap();
        shop.until(MONDAY + 12 * HOUR);
        shop.report("c", started(&shop.id, 1)).unwrap();
        shop.wait(15 * 60);

        let job = shop.job("c").id;
        assert_eq!(shop.step("c", Action::StopJob, job, Some(19)).unwrap_err().field, "count");
        shop.step("c", Action::StopJob, job, Some(5)).unwrap();
        let rest = shop.id.with_lot(1);
        let found = shop.outcome_record().open_disagreement(leg).unwrap().clone();
        assert_eq!((found.lot, found.supplier_pieces, found.objector_pieces), (rest, 15, 13));
        assert_eq!(shop.fen(["c"]), [3000]);

        shop.step(if have_turned_up { "c" } else { "a" }, Action::Concede, leg, None).unwrap();
        shop.repair(rest, 1, &["annex"]);
        assert_eq!(shop.to_send(), ["c bo 5", onward]);
        assert_eq!(shop.fen(["a"]), [750 + if have_turned_up { 9000 } else { 8100 }]);
    }
}

#[test]
fn a_plant_that_takes_its_time_back_gets_no_one_off_cost() {
    let mut shop = booked(identity, &["c"]);
    shop.act("c", Action::Counter, shop.job("c").id, |act| act.amount_fen = 50_000).unwrap();
    shop.act("bo", Action::ApproveCounter, shop.job("c").id, |act| act.amount_fen = 50_000).unwrap();

    shop.withdraw_offer("c");
    shop.cancel("bo").unwrap();
    assert_eq!(shop.fen(["bo", "c"]), [0; 2]);
}
