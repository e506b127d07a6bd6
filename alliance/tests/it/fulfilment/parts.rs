//! Transfers, drawings and the acceptance of parts.

use super::shop::*;
use millpool_alliance::ledger::{Billing, Body, Resolution};

/// 90 yuan at a, a trip of 128, and 120 at b.
fn two_plants() -> Shop {
    let mut shop = Shop::new();
    shop.book(shaft(2), &[("a", SOON), ("b", SOON + 5 * HOUR)]);
    shop
}

fn rejected(pieces: u32, plant: &str) -> Shop {
    let mut shop = two_plants();
    shop.make(0);
    shop.make(1);
    shop.answer("bo", TodoKind::Receive, Action::Receive);
    let (lot, job) = (shop.subject("bo", TodoKind::InspectParts), shop.job(plant).id);
    assert_eq!(shop.act("bo", Action::RejectParts, lot, |act| act.pieces = 21).unwrap_err().field, "pieces");
    shop.act("bo", Action::RejectParts, lot, |act| (act.pieces, act.job) = (pieces, job)).unwrap();
    shop
}

#[test]
fn an_ordinary_job_takes_three_actions_and_silence_closes_it() {
    let mut shop = two_plants();
    assert_eq!(shop.legs(), ["bo A 20", "A B 20", "B bo 20"]);
    for (k, plant) in [(0, "a"), (1, "b")] {
        assert!(shop.todo(plant).contains(&TodoKind::Start));
        shop.make(k);
        assert_eq!(shop.todo(plant), [TodoKind::Send]);
        shop.answer(plant, TodoKind::Send, Action::Send);
        assert_eq!(shop.todo(plant), []);
    }
    assert_eq!(shop.fen(["bo", "a", "b"]), [33_800, 21_800, 12_000]);
    shop.until(MONDAY + 14 * DAY);
    assert_eq!(shop.todo("bo"), [TodoKind::InspectParts]);
    shop.until(MONDAY + 15 * DAY);
    assert!(shop.t().todos.is_empty() && !shop.t().timeline.is_empty());
    shop.until(MONDAY + 200 * DAY);
    assert!(shop.t().timeline.is_empty() && shop.t().next_timeout == 0);
}

#[test]
fn a_receipt_counts_at_most_what_was_sent() {
    let mut shop = two_plants();
    let leg = shop.t().transfers[1].id;
    assert_eq!(shop.act("a", Action::Send, leg, |_| ()).unwrap_err().reason, Reason::WrongStatus);

    shop.make(0);
    shop.act("a", Action::Send, leg, |act| act.arranged_by = Some(Arranger::Receiver)).unwrap();
    assert_eq!(shop.act("b", Action::Receive, leg, |act| act.pieces = 21).unwrap_err().field, "pieces");
    assert_eq!(shop.act("a", Action::Receive, leg, |_| ()).unwrap_err().reason, Reason::NotAllowed);

    shop.act("b", Action::Receive, leg, |_| ()).unwrap();
    assert_eq!(shop.act("b", Action::Receive, leg, |_| ()).unwrap_err().reason, Reason::WrongStatus);
    shop.make(1);
    assert_eq!(shop.fen(["bo", "b"]), [33_800, 12_000 + 12_800]);
}

#[test]
fn an_outside_step_has_its_own_legs() {
    let (mut shop, mut order) = (Shop::new(), shaft(2));
    (order.route[0].outside_step, order.route[0].wait_s) = ("oven".into(), HOUR);
    let options = OrderOptions {
        material_supply: Some(MaterialSupply::AtPlant),
        material_plant: Some(PlantId::trusted("a")),
        ..Default::default()
    };
    shop.book(with_options(order, options), &[("a", SOON), ("a", SOON + 2 * HOUR)]);
    assert_eq!(shop.legs(), ["A oven 20", "oven A 20", "A bo 20"]);
}

#[test]
fn material_follows_a_job_that_moves() {
    let mut shop = two_plants();
    shop.answer("a", TodoKind::Receive, Action::Receive);
    shop.report("a", down(MONDAY + 20 * DAY)).unwrap();
    shop.replan(PlanKind::Repair, "c", SOON).unwrap();
    assert_eq!(shop.legs(), ["bo A 20", "A C 20", "C B 20", "B bo 20"]);
    assert_eq!(shop.todo("a"), [TodoKind::AcknowledgeEnd, TodoKind::Send]);
    shop.make(0);
    assert_eq!(shop.fen(["a"]), [3000]);
}

#[test]
fn a_larger_order_needs_more_material() {
    let mut shop = two_plants();
    shop.answer("bo", TodoKind::Send, Action::Send);
    shop.amend(Order { quantity: 30, ..shaft(1) }, one_lot(30, &[("a", SOON)])).unwrap();
    assert_eq!(shop.legs(), ["bo A 20", "bo A 10", "A bo 30"]);
    assert_eq!(shop.job("b").end_cause, Some(EndCause::Amended));
}

#[test]
fn a_cancelled_job_stays_until_it_is_acknowledged() {
    let mut shop = two_plants();
    shop.report("a", started(&shop.id, 0)).unwrap();
    shop.cancel("op").unwrap();
    assert_eq!(shop.alliance.station("a").state, millpool_alliance::line::MachineState::Idle);
    assert_eq!(shop.legs(), ["bo A 20", "A bo 20"]);
    shop.answer("a", TodoKind::AcknowledgeEnd, Action::Acknowledge);
    assert_eq!((shop.todo("a"), shop.todo("b")), (vec![TodoKind::Send], vec![TodoKind::AcknowledgeEnd]));
}

#[test]
fn a_new_drawing_is_logged_and_must_be_acknowledged() {
    let mut shop = Shop::new();
    shop.book(with_drawing(shaft(1), 1), &[("a", SOON)]);
    let stale = Layout { base_revision: shop.alliance.revision, ..Layout::default() };
    shop.amend(with_drawing(shaft(1), 2), stale.clone()).unwrap();
    shop.amend(with_drawing(shaft(1), 1), stale).unwrap_err();
    // The last record is the amendment's own.
    let logged = &shop.alliance.state.ledger().tail().values().nth_back(1).unwrap().body;
    assert!(matches!(logged, Body::Promise(promise) if promise.drawings == [drawing(2).sha256.to_string()]));
    shop.report("a", started(&shop.id, 0)).unwrap_err();
    let job = shop.subject("a", TodoKind::AcknowledgeDrawing);
    shop.act("a", Action::Acknowledge, job, |act| act.drawing_revision = 1).unwrap_err();
    shop.act("a", Action::Acknowledge, job, |act| act.drawing_revision = 2).unwrap();
    shop.make(0);
}

fn submit_first_article(shop: &mut Shop) {
    let job = shop.subject("a", TodoKind::SubmitFirstArticle);
    shop.act("a", Action::SubmitFirstArticle, job, |act| act.files = vec![drawing(1)]).unwrap();
}

#[test]
fn a_first_article_precedes_the_finish() {
    let mut shop = Shop::new();
    shop.book(
        with_options(shaft(1), OrderOptions { first_article: true, ..Default::default() }),
        &[("a", SOON)],
    );
    shop.report("a", started(&shop.id, 0)).unwrap();
    submit_first_article(&mut shop);
    shop.answer("bo", TodoKind::ApproveFirstArticle, Action::RejectFirstArticle);
    submit_first_article(&mut shop);
    shop.until(SOON);
    shop.report_dated("a", made(shop.id, 0, 20, 0), (0, 0), true).unwrap_err();
    shop.until(SOON + HOUR);
    shop.report("a", made(shop.id, 0, 20, 0)).unwrap();
}

#[test]
fn the_plant_at_fault_pays_the_credit() {
    for (pieces, plant, fen) in [
        (2, "b", [30_420, 21_800, 8620]),
        (2, "a", [30_420, 18_420, 12_000]),
        (20, "b", [0, 21_800, -21_800]),
    ] {
        let mut shop = rejected(pieces, plant);
        shop.until(MONDAY + 3 * DAY);
        assert_eq!((shop.fen(["bo", "a", "b"]), shop.t().todos.len()), (fen, 0));
    }
}

#[test]
fn a_remake_stays_within_the_promise_and_pays_the_other_plant() {
    let mut shop = rejected(2, "b");
    let act = Act::new(shop.id, Action::Remake, shop.subject("b", TodoKind::AnswerRejection));
    shop.fulfil("b", Fulfil::Act(act, one_lot(2, &[("a", SOON + DAY), ("b", SOON + 2 * DAY)]))).unwrap();
    shop.id = shop.id.with_lot(1);
    shop.make(0);
    shop.make(1);
    let [paid, earned, alliance] = shop.fen(["bo", "a", "op"]);
    assert!((33_798..=33_800).contains(&paid), "{paid}");
    assert_eq!((earned, alliance), (21_800 + 900 + 12_800, 0));
}

#[test]
fn an_objection_becomes_a_dispute() {
    let mut shop = rejected(2, "b");
    let rejection = shop.subject("b", TodoKind::AnswerRejection);
    let entry = shop.contested(rejection).unwrap();
    shop.act("b", Action::Object, rejection, |act| act.entry = Some(entry.clone())).unwrap();
    assert_eq!(shop.todo("op"), [TodoKind::ResolveDispute]);
    let ruling = Resolution {
        account: account("bo"),
        entry: entry.id,
        credit_fen: 600,
        from_alliance: false,
        remaining_fen: 12_000,
        text: "one".into(),
    };
    shop.run("op", Command::Billing(Billing::Resolve(ruling).into())).unwrap();
    assert_eq!((shop.fen(["b"]), shop.t().todos.len()), ([11_400], 0));
}

#[test]
fn short_material_stays_owed_and_is_not_returned() {
    let mut shop = two_plants();
    shop.act("a", Action::Receive, shop.t().transfers[0].id, |act| act.pieces = 12).unwrap();
    shop.report("a", started(&shop.id, 0)).unwrap();
    assert_eq!(shop.legs()[..2], ["bo A 12", "bo A 8"]);
    shop.cancel("op").unwrap();
    assert_eq!(shop.legs(), ["bo A 12", "A bo 12"]);
}

#[test]
fn a_lost_lot_needs_new_material_and_a_delivery_needs_sending() {
    let mut shop = Shop::new();
    let options = OrderOptions {
        material_supply: Some(MaterialSupply::AtPlant),
        material_plant: Some(PlantId::trusted("a")),
        handover: Some(Handover::Deliver),
        ..Default::default()
    };
    shop.book(with_options(shaft(1), options), &[("a", SOON)]);
    shop.report("a", made(shop.id, 0, 0, 20)).unwrap();
    assert_eq!(shop.legs(), ["bo A 20", "A bo 20"]);
    shop.replan(PlanKind::Repair, "a", SOON).unwrap();
    shop.make(0);
    shop.until(MONDAY + 30 * DAY);
    assert_eq!(shop.todo("a"), [TodoKind::Send]);
}
