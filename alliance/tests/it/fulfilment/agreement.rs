//! Offers, declines, counters, and who pays for a stand-in.

use super::shop::*;

const STRICT: CommercialTerms = CommercialTerms {
    fee_bp: 0,
    vat_bp: 0,
    cancellation_fee_bp: 1000,
    cancellation_window_s: 0,
    late_credit_bp_per_day: 200,
    late_credit_max_bp: 0,
};

fn booked(start: i64) -> Shop {
    let mut shop = Shop::with_terms(STRICT);
    shop.book(shaft(1), &[("a", start)]);
    shop
}

fn counter(shop: &mut Shop) {
    let times = vec![OperationTimes { operation: 0, setup_s: 0, run_ms_per_piece: 540_000 }];
    shop.act("a", Action::Counter, shop.job("a").id, |act| (act.times, act.amount_fen) = (times, 5000))
        .unwrap();
}

#[test]
fn a_job_is_offered_a_working_day_ahead_and_then_stays() {
    let start = SOON + 7 * DAY;
    let mut shop = Shop::new();
    shop.book(shaft(1), &[("b", start)]);
    shop.replan(PlanKind::Optimisation, "c", start).unwrap();
    assert_eq!(shop.job("b").end_cause, Some(EndCause::Replanned));
    let friday = SOON + 4 * DAY;
    assert_eq!(
        (shop.job("c").stage, shop.job("c").offer_at, shop.job("c").pay_fen),
        (JobStage::Provisional, friday, 12_000)
    );
    assert_eq!(shop.todo("bo"), []);
    shop.until(friday);
    assert_eq!((shop.job("c").stage, shop.todo("bo")), (JobStage::Accepted, vec![TodoKind::Send]));
    for kind in [PlanKind::Optimisation, PlanKind::Repair] {
        assert_eq!(shop.replan(kind, "a", start).unwrap_err().reason, Reason::PlacementConflict);
    }
    shop.replan(PlanKind::Optimisation, "c", start + HOUR).unwrap();
}

#[test]
fn review_rules_choose_what_a_person_accepts() {
    let mut shop = Shop::new();
    shop.review("a", ReviewRule::NewParts);
    shop.review("c", ReviewRule::AboveAmount);
    shop.book(shaft(1), &[("a", SOON)]);
    assert_eq!(shop.todo("a"), [TodoKind::ReviewJob]);
    shop.make(0);
    let small = Order { quantity: 10, ..shaft(1) };
    for (hour, order, plant, stage) in [
        (2, shaft(1), "a", JobStage::Accepted),
        (3, with_drawing(shaft(1), 1), "a", JobStage::Offered),
        (2, small, "c", JobStage::Accepted),
        (3, shaft(1), "c", JobStage::Offered),
    ] {
        shop.book(order, &[(plant, SOON + hour * HOUR)]);
        assert_eq!(shop.job(plant).stage, stage);
    }
    assert_eq!(shop.on_job("bo", Action::AcceptJob, "c").unwrap_err().reason, Reason::NotAllowed);
    assert_eq!(shop.on_job("a", Action::AcceptJob, "c").unwrap_err().reason, Reason::UnknownId);
    shop.on_job("c", Action::AcceptJob, "c").unwrap();
    assert_eq!(shop.on_job("c", Action::AcceptJob, "c").unwrap_err().reason, Reason::WrongStatus);
}

#[test]
fn four_working_hours_of_silence_decline() {
    let mut shop = Shop::new();
    shop.review("a", ReviewRule::All);
    shop.until(MONDAY + 8 * HOUR);
    shop.book(shaft(1), &[("a", MONDAY + DAY + 5 * HOUR)]);
    shop.alliance.now = MONDAY + DAY + 2 * HOUR;
    assert_eq!(shop.job("a").review_by, shop.alliance.now);
    assert_eq!(shop.on_job("a", Action::AcceptJob, "a").unwrap_err().reason, Reason::WrongStatus);
    shop.until(shop.alliance.now);
    assert_eq!(shop.job("a").end_cause, Some(EndCause::Unanswered));
    shop.replan(PlanKind::Repair, "a", SOON + 2 * DAY).unwrap_err();
    shop.fulfil("op", Fulfil::Unplaced(Unplaced { lot: shop.id, extra_fen: 0 })).unwrap();
    shop.answer("bo", TodoKind::DecideUnplaced, Action::Wait);
    shop.replan(PlanKind::Repair, "a", SOON + 2 * DAY).unwrap();
}

#[test]
fn the_cause_of_a_move_pays_the_stand_in() {
    let pays = |cause: fn(&mut Shop)| {
        let mut shop = booked(SOON + 8 * HOUR);
        cause(&mut shop);
        shop.replan(PlanKind::Repair, "c", SOON + DAY).unwrap();
        shop.make(0);
        assert_eq!(shop.fen(["bo", "c"]), [9000, 12_000]);
        (shop.job("a").end_cause.unwrap(), shop.fen(["a", "op"]))
    };
    assert_eq!(
        pays(|shop| shop.on_job("a", Action::DeclineJob, "a").unwrap()),
        (EndCause::Declined, [0, -3000])
    );
    assert_eq!(
        pays(|shop| shop.report("a", down(MONDAY + 20 * DAY)).unwrap()),
        (EndCause::Disturbed, [0, -3000])
    );
    assert_eq!(pays(|shop| shop.withdraw_offer("a")), (EndCause::TakenBack, [-3000, 0]));
    let declines_late = |shop: &mut Shop| {
        shop.until(SOON + 5 * HOUR);
        shop.on_job("a", Action::DeclineJob, "a").unwrap();
    };
    assert_eq!(pays(declines_late), (EndCause::TakenBack, [-3000, 0]));
}

#[test]
fn a_stand_in_does_not_cut_the_pay_of_the_next_plant() {
    let paid = |first: &str| {
        let mut shop = Shop::with_terms(CommercialTerms { vat_bp: 1300, fee_bp: 300, ..Default::default() });
        shop.book(shaft(2), &[(first, SOON), ("b", SOON + 5 * HOUR)]);
        if first == "a" {
            shop.withdraw_offer("a");
            shop.replan(PlanKind::Repair, "c", SOON).unwrap();
        }
        shop.make(0);
        shop.make(1);
        shop.fen(["c", "b"])
    };
    assert_eq!(paid("a"), paid("c"));
}

#[test]
fn a_dear_stand_in_needs_consent() {
    for (name, action, paid) in [("bo", Action::PayMore, [35_500, 0]), ("op", Action::Cover, [9000, -26_500])]
    {
        let mut shop = booked(SOON);
        shop.withdraw_offer("a");
        shop.replan(PlanKind::Repair, "d", SOON).unwrap_err();
        let extra_fen = shop
            .alliance
            .state
            .stand_in_excess_fen(shop.alliance.booking(&shop.id), &[move_to("b000001", 0, "d", SOON)]);
        shop.fulfil("op", Fulfil::Unplaced(Unplaced { lot: shop.id, extra_fen })).unwrap();
        assert_eq!(shop.alliance.state.cancellation_fee_fen(&shop.id), 0);
        let lot = shop.subject(name, TodoKind::DecideUnplaced);
        assert_eq!(shop.act(name, action, lot, |_| ()).unwrap_err().reason, Reason::PriceAboveTerms);
        shop.act(name, action, lot, |act| act.amount_fen = extra_fen).unwrap();
        shop.replan(PlanKind::Repair, "d", SOON).unwrap();
        shop.make(0);
        assert_eq!((shop.fen(["bo", "op"]), shop.fen(["a", "d"])), (paid, [-4500, 40_000]));
    }
}

#[test]
fn an_approved_counter_changes_price_and_promise() {
    let mut shop = booked(SOON);
    counter(&mut shop);
    let job = shop.subject("bo", TodoKind::AnswerCounter);
    shop.act("bo", Action::ApproveCounter, job, |act| act.amount_fen = 22_999).unwrap_err();
    shop.act("bo", Action::ApproveCounter, job, |act| act.amount_fen = 23_000).unwrap();
    shop.replan(PlanKind::Repair, "a", SOON + 11 * DAY).unwrap();
    assert_eq!(
        (shop.alliance.booking(&shop.id).promise.by, shop.job("a").pay_fen),
        // Three hours of work, and two of reserve for the service level.
        (SOON + 11 * DAY + 5 * HOUR, 32_000)
    );
    shop.make(0);
    assert_eq!(shop.fen(["bo", "a"]), [32_000, 32_000]);
}

#[test]
fn an_open_counter_lets_the_buyer_leave() {
    let mut shop = booked(SOON);
    assert_eq!(shop.alliance.state.cancellation_fee_fen(&shop.id), 900);
    counter(&mut shop);
    shop.cancel("bo").unwrap();
    assert_eq!(shop.fen(["bo"]), [0]);
    let mut shop = booked(SOON);
    counter(&mut shop);
    shop.until(MONDAY + 2 * DAY);
    assert_eq!(shop.job("a").end_cause, Some(EndCause::CounterRefused));
}

#[test]
fn an_early_overrun_asks_the_buyer() {
    for (pieces_good, approves, fen) in [(1, true, 26_820), (1, false, 8820), (5, false, 8820)] {
        let mut shop = Shop::with_terms(STRICT);
        shop.book(Order { due: SOON + HOUR, ..shaft(1) }, &[("a", SOON)]);
        shop.until(SOON);
        shop.report("a", started(&shop.id, 0)).unwrap();
        let expected_end = SOON + 3 * HOUR;
        shop.report(
            "a",
            Happening::Progress { booking: shop.id, operation: 0, pieces_good, expected_end, left: None },
        )
        .unwrap();
        shop.until(expected_end);
        shop.report("a", made(shop.id, 0, 20, 0)).unwrap();
        if approves {
            shop.act("bo", Action::ApproveCounter, shop.job("a").id, |act| act.amount_fen = 18_000).unwrap();
        }
        assert_eq!(shop.fen(["bo", "a"]), [fen, fen]);
    }
}

#[test]
fn missing_material_costs_the_fee_and_moves_the_promise() {
    let mut shop = Shop::with_terms(STRICT);
    let options = OrderOptions { material_supply: Some(MaterialSupply::BuyerSends), ..Default::default() };
    shop.book(with_options(Order { due: SOON + HOUR, ..shaft(1) }, options), &[("a", SOON)]);
    shop.on_job("a", Action::ReportMaterialMissing, "a").unwrap_err();
    shop.until(SOON + 2 * HOUR);
    shop.on_job("a", Action::ReportMaterialMissing, "a").unwrap();
    assert_eq!(shop.fen(["bo", "a"]), [900, 900]);
    for week in [1, 2] {
        let start = SOON + week * 7 * DAY;
        shop.replan(PlanKind::Repair, "a", start).unwrap();
        assert_eq!(
            shop.alliance.booking(&shop.id).promise.by,
            start + HOUR + 50 * MINUTE,
            "with its reserve"
        );
        shop.until(start + 2 * DAY);
    }
    assert_eq!((shop.alliance.booking(&shop.id).status, shop.fen(["bo"])), (Status::Cancelled, [2700]));
}

#[test]
fn accepted_pay_survives_a_move_within_the_plant() {
    let mut shop = booked(SOON);
    let mut twin = machine("a2", "a", millpool_alliance::registry::MachineClass::Mill);
    twin.speed_permille = 2000;
    shop.alliance.lend(twin, &[(MONDAY, MONDAY + DAY)]);
    shop.report("a", down(MONDAY + DAY)).unwrap();
    shop.replan(PlanKind::Repair, "a2", SOON).unwrap();
    at(&mut shop.alliance, SOON + HOUR / 2, "a2", made(shop.id, 0, 20, 0));
    assert_eq!((shop.job("a").pay_fen, shop.fen(["bo", "a", "op"])), (9000, [9000, 9000, 0]));
}

#[test]
fn a_silent_buyer_has_the_only_plant_asked_again() {
    let mut shop = booked(SOON);
    counter(&mut shop);
    shop.until(MONDAY + 2 * DAY);
    shop.fulfil("op", Fulfil::Unplaced(Unplaced { lot: shop.id, extra_fen: 0 })).unwrap();
    shop.replan(PlanKind::Repair, "a", SOON + 11 * DAY).unwrap_err();
    shop.until(MONDAY + 4 * DAY);
    shop.replan(PlanKind::Repair, "a", SOON + 11 * DAY).unwrap();
}

#[test]
fn liability_ends_with_the_repair_even_if_it_is_late() {
    let mut shop = booked(SOON);
    shop.withdraw_offer("a");
    assert_eq!(shop.t().lots[0].liable, Some(account("a")));
    shop.replan(PlanKind::Repair, "c", SOON + 11 * DAY).unwrap();
    assert_eq!(shop.t().lots[0].liable, None);
}

#[test]
fn a_later_due_date_becomes_the_promise_of_displaced_work() {
    let mut shop = booked(SOON);
    shop.withdraw_offer("a");

    let due = MONDAY + 15 * DAY;
    shop.amend(Order { due, ..shaft(1) }, Layout::default()).unwrap();
    assert_eq!(shop.alliance.booking(&shop.id).promise.by, due);
}
