//! Counts, shipments and disagreements about them.

use super::*;
use Action::*;
use std::convert::identity;

#[test]
fn an_ordinary_job_takes_three_steps() {
    let mut shop = booked(sent_by_buyer, &["c"]);
    assert_eq!(shop.todo("c"), [], "the start waits for the material");
    shop.answer("bo", TodoKind::Send, Send);
    shop.make(0);
    shop.answer("c", TodoKind::Send, Send);
    assert_eq!(shop.alliance.state.order_stage(shop.id), Some(OrderStage::InDelivery));
    shop.answer("bo", TodoKind::Receive, Receive);
    assert_eq!(shop.alliance.state.order_stage(shop.id), Some(OrderStage::ToInspect));
    shop.answer("bo", TodoKind::InspectParts, AcceptParts);
    assert_eq!(shop.alliance.state.order_stage(shop.id), Some(OrderStage::Accepted));
    assert_eq!((shop.fen(["bo", "c", "op"]), shop.t().todos.len()), ([12_000, 12_000, 0], 0));
}

#[test]
fn what_is_owed_follows_what_is_held() {
    let short = |received| {
        let mut shop = booked(sent_by_buyer, &["c"]);
        shop.answer("bo", TodoKind::Send, Send);
        shop.count("c", Receive, shop.leg(Cargo::Material), received).unwrap();
        shop
    };
    let mut shop = short(16);
    assert_eq!(shop.to_send(), ["bo c 4"]);
    shop.amend(sent_by_buyer(Order { quantity: 16, ..shaft(1) }), one_lot(16, &[("c", MONDAY + 6 * HOUR)]))
        .unwrap();
    assert!(shop.to_send().is_empty());
    shop.step("bo", Concede, shop.leg(Cargo::Material), None).unwrap();
    shop.amend(sent_by_buyer(Order { quantity: 10, ..shaft(1) }), one_lot(10, &[("c", MONDAY + 6 * HOUR)]))
        .unwrap();
    assert_eq!(shop.to_send(), ["c bo 6"]);

    let mut shop = short(12);
    shop.cancel("bo").unwrap();
    assert_eq!(shop.to_send(), ["c bo 12"]);
}

#[test]
fn other_stock_goes_back_and_new_stock_comes() {
    let mut shop = booked(sent_by_buyer, &["c"]);
    shop.count("bo", Send, shop.leg(Cargo::Material), 7).unwrap();
    let mut order = sent_by_buyer(shaft(1));
    order.size.x_mm += 1;
    shop.amend(order, one_lot(20, &[("c", MONDAY + 6 * HOUR)])).unwrap();
    assert_eq!(shop.to_send(), ["c bo 7", "bo c 20"]);
}

#[test]
fn spare_blanks_go_back_after_the_first_operation() {
    let mut shop = booked(sent_by_buyer, &["c"]);
    shop.count("bo", Send, shop.leg(Cargo::Material), 23).unwrap();
    assert!(shop.to_send().is_empty());
    shop.make(0);
    assert_eq!(shop.to_send(), ["c bo 3", "c bo 20"]);
    assert_eq!(shop.alliance.state.pieces_held(&shop.job("c")), 23);
}

#[test]
fn blanks_that_never_came_cost_the_plant_nothing() {
    let mut shop = booked(sent_by_buyer, &["c", "b"]);
    shop.count("bo", Send, shop.leg(Cargo::Material), 15).unwrap();
    shop.until(MONDAY + 6 * HOUR);
    shop.report("c", started(&shop.id, 0)).unwrap();
    shop.wait(45 * 60);
    shop.report("c", made(shop.id, 0, 15, 0)).unwrap();
    assert_eq!((shop.fen(["c"]), shop.to_send()), ([9000], vec!["c b 15".to_owned()]));
    shop.answer("c", TodoKind::Send, Send);
    shop.make(1);
    let trip = shop.alliance.state.work(shop.id, 1).unwrap().trip.quoted_fen;
    assert_eq!(shop.fen(["c"]), [9000 + trip]);
}

#[test]
fn parts_can_come_in_two_boxes() {
    let mut shop = booked(identity, &["c"]);
    shop.make(0);
    shop.count("c", Send, shop.leg(Cargo::Parts), 5).unwrap();
    assert_eq!(shop.count("bo", RejectParts, shop.lot(), 6).unwrap_err().field, "pieces");
    shop.count("bo", RejectParts, shop.lot(), 2).unwrap();
    shop.answer("c", TodoKind::AnswerRejection, Credit);
    assert_eq!(shop.to_send(), ["c bo 15"]);
    shop.answer("c", TodoKind::Send, Send);
    shop.answer("bo", TodoKind::Receive, Receive);
    shop.answer("bo", TodoKind::InspectParts, AcceptParts);
    assert_eq!((shop.fen(["bo", "c"]), shop.t().todos.len()), ([10_800, 10_800], 0));
}

#[test]
fn a_mistyped_receipt_moves_no_money_and_is_corrected_by_a_counter_entry() {
    for (name, by_receipt) in [("bo", true), ("bo", false), ("op", false)] {
        let mut shop = booked(identity, &["c"]);
        shop.make(0);
        let parts = shop.leg(Cargo::Parts);
        shop.count("c", Send, parts, 0).unwrap();
        shop.count("bo", Receive, parts, 2).unwrap();
        assert_eq!((shop.fen(["bo", "c"]), shop.todo("c")), ([12_000; 2], vec![TodoKind::ResolveDispute]));
        assert_eq!(shop.count("bo", Receive, parts, 2).unwrap_err().reason, Reason::WrongStatus);
        match by_receipt {
            true => shop.count(name, Receive, parts, 20).unwrap(),
            false => shop.step(name, CorrectCount, parts, Some(20)).unwrap(),
        }
        assert_eq!((shop.fen(["bo", "c"]), shop.todo("c")), ([12_000; 2], vec![]));
        let lines = shop.outcome_record().movements.clone();
        let received =
            lines.iter().filter(|line| (line.subject, line.kind) == (parts, MovementKind::Received));
        assert_eq!(received.map(|line| line.pieces).collect::<Vec<_>>(), [2, 18]);
    }
}

#[test]
fn pieces_that_turn_up_after_a_concession_are_paid_again() {
    let mut shop = booked(identity, &["c"]);
    shop.make(0);
    let parts = shop.leg(Cargo::Parts);
    shop.count("c", Send, parts, 0).unwrap();
    shop.count("bo", Receive, parts, 15).unwrap();
    shop.step("c", Concede, parts, None).unwrap();
    assert_eq!(shop.fen(["bo", "c"]), [9000; 2]);
    shop.step("bo", CorrectCount, parts, Some(20)).unwrap();
    assert_eq!(shop.fen(["bo", "c"]), [12_000; 2]);
    assert!(!shop.todo("bo").contains(&TodoKind::ResolveShort));
}

#[test]
fn a_lost_shipment_never_counts_as_received() {
    for (liable, earns) in [(Arranger::Sender, 0), (Arranger::Alliance, 12_000)] {
        let mut shop = booked(identity, &["c", "b"]);
        shop.make(0);
        let trip = shop.leg(Cargo::Workpieces);
        shop.count("c", Send, trip, 0).unwrap();
        shop.wait(2 * DAY);
        shop.on_job("b", ReportMaterialMissing, "b").unwrap();
        shop.wait(20 * DAY);
        assert_eq!((shop.fen(["bo", "b"]), shop.todo("op")), ([12_000, 0], vec![TodoKind::ResolveDispute]));
        let ruling = Act {
            text: "lost".into(),
            count: Some(0),
            liable: Some(liable),
            ..Act::new(shop.id, Rule, trip)
        };
        shop.run("op", Command::act(ruling)).unwrap();
        assert_eq!((shop.fen(["bo", "c", "b"]), shop.to_send()), ([0, earns, 0], vec!["bo c 20".to_owned()]));
    }
}

#[test]
fn the_receiver_of_a_short_shipment_is_paid_for_what_it_made() {
    let mut shop = booked(identity, &["c", "a"]);
    shop.make(0);
    let trip = shop.leg(Cargo::Workpieces);
    shop.count("c", Send, trip, 0).unwrap();
    shop.count("a", Receive, trip, 10).unwrap();
    shop.until(MONDAY + 12 * HOUR);
    shop.report("a", started(&shop.id, 1)).unwrap();
    shop.wait(HOUR / 2);
    shop.report("a", made(shop.id, 1, 10, 0)).unwrap();
    assert_eq!(
        (shop.fen(["bo", "c", "a"]), shop.to_send()),
        ([12_000, 12_000, 0], vec!["a bo 10".to_owned()])
    );
    shop.step("c", Concede, trip, None).unwrap();
    let promised = shop.alliance.booking(&shop.id).promise.price.total_fen();
    assert_eq!(shop.fen(["bo", "a", "op"]), [promised / 2, 4500, 0]);
}

#[test]
fn a_sender_writes_off_what_it_has_lost() {
    let mut shop = booked(identity, &["c"]);
    shop.make(0);
    shop.step("c", ReportLost, shop.leg(Cargo::Parts), Some(5)).unwrap();
    assert_eq!((shop.fen(["bo", "c"]), shop.to_send()), ([9000; 2], vec!["c bo 15".to_owned()]));
}

#[test]
fn work_without_the_buyers_material_is_charged_once_the_buyer_confirms_it() {
    let confirmations: [fn(&mut Shop); 3] = [
        |shop| shop.count("bo", Send, shop.leg(Cargo::Material), 0).unwrap(),
        |shop| shop.count("bo", Receive, shop.leg(Cargo::Parts), 0).unwrap(),
        |shop| shop.step("op", Rule, shop.leg(Cargo::Material), Some(20)).unwrap(),
    ];
    let worked = || {
        let mut shop = booked(sent_by_buyer, &["c"]);
        shop.make(0);
        assert_eq!((shop.fen(["bo", "c"]), shop.todo("bo")), ([0, 0], vec![TodoKind::Send]));
        shop
    };
    for confirm in confirmations {
        let mut shop = worked();
        confirm(&mut shop);
        assert_eq!(shop.fen(["bo", "c"]), [12_000; 2]);
    }
    let mut shop = worked();
    shop.wait(60 * DAY);
    assert_eq!(
        (shop.fen(["bo"]), shop.todo("op")),
        ([0], vec![TodoKind::ResolveDispute]),
        "silence proves nothing"
    );
    shop.step("op", Rule, shop.leg(Cargo::Material), Some(0)).unwrap();
    assert_eq!((shop.fen(["bo", "c"]), shop.to_send()), ([0, 0], vec!["bo c 20".to_owned()]));
}

#[test]
fn material_that_was_sent_costs_the_buyer_a_fee_only_if_it_is_found_missing() {
    for (arrived, pays) in [(20, 0), (0, 2400)] {
        let mut shop = booked(sent_by_buyer, &["c"]);
        let material = shop.leg(Cargo::Material);
        shop.count("bo", Send, material, 0).unwrap();
        // By then silence has assumed the receipt.
        shop.wait(9 * DAY);
        shop.on_job("c", ReportMaterialMissing, "c").unwrap();
        shop.repair(shop.id, 0, &["c"]);
        shop.until(shop.alliance.place(&shop.id, 0).unwrap().1 + 60);
        assert!(shop.on_job("c", ReportMaterialMissing, "c").is_err());
        assert_eq!(shop.fen(["bo"]), [0]);
        shop.step("op", Rule, material, Some(arrived)).unwrap();
        assert_eq!(shop.fen(["bo", "c"]), [pays; 2]);
    }
}

#[test]
fn an_outside_step_gets_a_name_and_an_address() {
    let hardened = |mut order: Order| {
        order.route[0].outside_step = "oven".into();
        order
    };
    let mut shop = booked(hardened, &["c", "b"]);
    shop.make(0);
    let leg = shop.t().transfers.iter().find(|leg| leg.to.outside_step == "oven").unwrap().clone();
    let processor = Processor { name: "热处理厂".into(), address: "北门".into(), ..Default::default() };
    let act = Act { processor: Some(processor.clone()), ..Act::new(shop.id, NameProcessor, leg.id) };
    assert_eq!(shop.run("bo", Command::act(act.clone())).unwrap_err().reason, Reason::NotAllowed);
    shop.run("c", Command::act(act)).unwrap();
    assert_eq!(shop.outcome_record().processor(&leg.to), Some(&processor));
    shop.make(1);
    assert_eq!(shop.to_send(), ["b bo 20"]);
}

#[test]
fn a_refused_step_says_what_can_be_done_instead() {
    let mut shop = booked(identity, &["c"]);
    shop.make(0);
    let parts = shop.leg(Cargo::Parts);
    shop.count("c", Send, parts, 0).unwrap();
    let again = shop.count("c", Send, parts, 0).unwrap_err().message.to_string();
    assert!(again.ends_with("instead you can: correct-count"), "{again}");
    let other = shop.count("bo", Send, parts, 0).unwrap_err().message.to_string();
    assert!(other.ends_with("instead you can: receive, report-not-received"), "{other}");
}

#[test]
fn a_finish_does_not_write_off_pieces_that_the_plant_before_still_holds() {
    let mut shop = booked(identity, &["a", "c"]);
    shop.make(0);
    let earned = shop.fen(["a"]);
    shop.count("a", Send, shop.leg(Cargo::Workpieces), 12).unwrap();
    shop.until(MONDAY + 12 * HOUR);
    shop.report("c", started(&shop.id, 1)).unwrap();
    shop.wait(HOUR);
    let finish =
        |shop: &mut Shop, is_confirmed| shop.report_dated("c", made(shop.id, 1, 12, 0), (0, 0), is_confirmed);
    assert!(finish(&mut shop, false).unwrap_err().message.english().contains("8 pieces have yet to be sent"));
    finish(&mut shop, true).unwrap();
    assert_eq!(shop.fen(["a"]), earned);
    assert!(shop.todo("a").contains(&TodoKind::ResolveDispute));
}

#[test]
fn the_receipt_corrects_a_mistyped_finish() {
    let mut shop = booked(identity, &["c"]);
    shop.until(MONDAY + 6 * HOUR);
    shop.make_now("c", 0, 2);
    shop.answer("c", TodoKind::Send, Send);
    assert!(shop.count("bo", Receive, shop.leg(Cargo::Parts), 21).is_err());
    shop.count("bo", Receive, shop.leg(Cargo::Parts), 20).unwrap();
    assert_eq!((shop.fen(["bo", "c"]), shop.todo("bo")), ([12_000; 2], vec![TodoKind::InspectParts]));
}

#[test]
fn mistyped_spare_blanks_can_be_corrected_after_the_finish() {
    let mut shop = booked(sent_by_buyer, &["c"]);
    let material = shop.leg(Cargo::Material);
    shop.count("bo", Send, material, 200).unwrap();
    shop.make(0);
    assert!(shop.step("bo", CorrectCount, material, Some(19)).is_err());
    shop.step("bo", CorrectCount, material, Some(20)).unwrap();
    assert_eq!(shop.to_send(), ["c bo 20"]);
}

#[test]
fn pieces_that_were_left_behind_rejoin_their_lot() {
    let book = || booked(|order| Order { due: MONDAY + 20 * DAY, ..order }, &["a", "c"]);
    let mut whole = book();
    (0..2).for_each(|k| whole.make(k));

    for is_written_off in [false, true] {
        let mut shop = book();
        shop.make(0);
        shop.count("a", Send, shop.leg(Cargo::Workpieces), 12).unwrap();
        shop.until(MONDAY + 12 * HOUR);
        shop.report("c", started(&shop.id, 1)).unwrap();
        shop.wait(36 * 60);
        shop.report_dated("c", made(shop.id, 1, 12, 0), (0, 0), true).unwrap();
        shop.answer("c", TodoKind::Send, Send);
        let rest = shop.leg(Cargo::Workpieces);
        let job = shop.job("c").id;
        if is_written_off {
            shop.step("a", Concede, rest, None).unwrap();
            let claim = Act {
                damages_fen: Some(3200),
                text: "blanks".into(),
                ..Act::new(shop.id, ClaimDamages, rest)
            };
            shop.run("bo", Command::act(claim)).unwrap();
            shop.step("a", Concede, rest, None).unwrap();
        }
        shop.run("bo", Command::AcceptShort { booking: shop.id }).unwrap();

        shop.wait(HOUR);
        assert!(shop.step("c", FinishRest, job, Some(8)).is_err(), "they have not come");
        shop.count("c", Receive, rest, 8).unwrap();
        assert!(shop.todo("c").contains(&TodoKind::Finish));
        assert_eq!(shop.step("c", FinishRest, job, Some(9)).unwrap_err().field, "count");
        shop.step("c", FinishRest, job, Some(8)).unwrap();

        assert_eq!(shop.to_send(), ["c bo 8"]);
        assert_eq!(shop.fen(["bo", "a", "c"]), whole.fen(["bo", "a", "c"]), "written off: {is_written_off}");
    }
}

#[test]
fn a_ruling_that_late_pieces_never_came_pays_the_receiver_for_its_time() {
    for is_signed_for in [false, true] {
        let mut shop = booked(|order| Order { due: MONDAY + 9 * DAY, ..order }, &["a", "c"]);
        shop.make(0);
        shop.count("a", Send, shop.leg(Cargo::Workpieces), 12).unwrap();
        shop.until(MONDAY + 12 * HOUR);
        shop.report("c", started(&shop.id, 1)).unwrap();
        shop.wait(36 * 60);
        shop.report_dated("c", made(shop.id, 1, 12, 0), (0, 0), true).unwrap();

        let rest = shop.leg(Cargo::Workpieces);
        shop.wait(HOUR);
        if is_signed_for {
            shop.count("c", Receive, rest, 8).unwrap();
        }
        shop.step("op", Rule, rest, Some(0)).unwrap();

        assert_eq!(shop.fen(["c"]), [7200], "signed for: {is_signed_for}");
    }
}

#[test]
fn late_pieces_are_refused_once_their_remake_has_started() {
    let mut shop = booked(|order| Order { due: MONDAY + 20 * DAY, ..order }, &["a", "c"]);
    shop.make(0);
    shop.count("a", Send, shop.leg(Cargo::Workpieces), 12).unwrap();
    shop.until(MONDAY + 12 * HOUR);
    shop.report("c", started(&shop.id, 1)).unwrap();
    shop.wait(36 * MINUTE);
    shop.report_dated("c", made(shop.id, 1, 12, 0), (0, 0), true).unwrap();
    let rest = shop.leg(Cargo::Workpieces);

    let lot = shop.book_remake("bo", one_lot(8, &[("a", MONDAY + DAY), ("c", MONDAY + 2 * DAY)]));
    shop.until(MONDAY + DAY);
    shop.report("a", started(&lot, 0)).unwrap();

    let refusal = shop.count("c", Receive, rest, 8).unwrap_err();
    assert!(refusal.message.english().contains("the remake of these pieces has started"), "{refusal}");
}

#[test]
fn a_plant_is_to_make_only_the_pieces_that_it_has_counted() {
    let mut shop = booked(sent_by_buyer, &["c"]);
    shop.answer("bo", TodoKind::Send, Send);
    shop.count("c", Receive, shop.leg(Cargo::Material), 16).unwrap();

    assert_eq!(shop.alliance.state.pieces_to_work(&shop.t(), shop.alliance.booking(&shop.id), 0), 16);
}

#[test]
fn an_amendment_closes_the_transfer_to_an_operation_that_it_removes() {
    let mut shop = booked(|order| Order { due: MONDAY + 20 * DAY, ..order }, &["a", "c"]);
    shop.until(MONDAY + 5 * HOUR);
    shop.report_dated("c", started(&shop.id, 1), (0, 0), true).unwrap();
    let trip = shop.leg(Cargo::Workpieces);
    shop.step("c", CorrectCount, trip, Some(18)).unwrap();
    shop.on_job("c", WithdrawReport, "c").unwrap();

    let is_on_route = |shop: &Shop| shop.t().transfers.iter().find(|leg| leg.id == trip).unwrap().is_on_route;
    assert!(is_on_route(&shop));

    shop.amend(shaft(1), one_lot(20, &[("a", MONDAY + 3 * DAY)])).unwrap();
    assert!(!is_on_route(&shop));
}

#[test]
fn pieces_that_return_early_from_an_outside_step_go_on_early() {
    let mut order = shaft(2);
    order.route[0].outside_step = "oven".into();
    order.route[0].wait_s = 3 * DAY;
    let mut shop = fair(TERMS);
    shop.book(order, &[("c", MONDAY + 6 * HOUR), ("c", MONDAY + 4 * DAY)]);
    shop.make(0);

    for leg in shop.t().transfers.iter().filter(|leg| leg.cargo == Cargo::Workpieces) {
        shop.count("c", Send, leg.id, 20).unwrap();
        shop.count("c", Receive, leg.id, 20).unwrap();
    }
    let sooner = vec![move_to(&shop.id.to_string(), 1, "c", MONDAY + DAY)];
    shop.alliance.plan(PlanKind::Repair, sooner).unwrap();

    let state = &shop.alliance.state;
    let likely_at = state.forecast(&state.lots(&shop.id)).unwrap().likely_at;
    assert!(likely_at < MONDAY + 2 * DAY, "{} h", (likely_at - MONDAY) / HOUR);
}
