//! A booking from format 18 keeps its rules: supplies are part of their operation's charge.

use super::supplies::{finished_part, price, with_lists, with_supplied_order};
use super::*;
use millpool_alliance::Format;
use millpool_alliance::ledger::{Body, Kind};

fn listed() -> Shop {
    let mut shop = Shop::in_format(Format::V18, TERMS);
    shop.turn_on();
    with_lists(shop)
}

/// Booked before the upgrade, and made after it.
fn supplied(plants: &[&str]) -> Shop {
    let mut shop = with_supplied_order(listed(), plants);
    shop.run("op", Command::RaiseFormat { to: Format::NEWEST }).unwrap();
    shop
}

#[test]
fn the_buyer_sends_nothing_and_pays_the_prices_of_the_booking() {
    let mut shop = supplied(&["a"]);
    assert_eq!(
        (price(&shop), shop.job("a").pay_fen, shop.job("a").stage),
        (32_000, 32_000, JobStage::Accepted)
    );
    assert_eq!((shop.todo("bo"), shop.todo("a")), (vec![], vec![TodoKind::Start]));
    shop.list("a", 1, |list| list.delivery = None).unwrap();
    shop.until(MONDAY + 6 * HOUR);
    assert!(shop.on_job("a", Action::ReportMaterialMissing, "a").is_err());
    shop.make(0);
    assert_eq!((shop.fen(["bo", "a"]), shop.to_send()), ([32_000; 2], vec!["a bo 20".to_owned()]));
    assert_eq!(shop.alliance.state.pieces_held(&shop.job("a")), 20);
    let note = shop.alliance.state.ledger().tail().values().find_map(|record| match &record.body {
        Body::Entry(entry) if entry.item.kind == Kind::Machining => Some(entry.item.note.as_str()),
        _ => None,
    });
    assert_eq!(note, Some("含材料 200.00、送货 30.00 Includes material 200.00, delivery 30.00"));
}

#[test]
fn faster_work_lowers_only_the_machining() {
    let mut shop = supplied(&["a"]);
    shop.until(MONDAY + 6 * HOUR);
    shop.report("a", started(&shop.id, 0)).unwrap();
    shop.wait(HOUR / 2);
    shop.report("a", made(shop.id, 0, 20, 0)).unwrap();
    assert_eq!(shop.fen(["bo"]), [27_500]);
}

#[test]
fn the_plant_that_scraps_pays_for_the_material() {
    let mut shop = supplied(&["a", "c"]);
    shop.make(0);
    assert_eq!(shop.fen(["a"]), [33_000]);
    shop.until(MONDAY + 12 * HOUR);
    shop.report("c", started(&shop.id, 1)).unwrap();
    shop.wait(HOUR);
    shop.report("c", made(shop.id, 1, 18, 2)).unwrap();
    let trip = price(&shop) - 48_000;
    assert_eq!(shop.fen(["bo", "a", "c"]), [price(&shop) * 9 / 10, 33_000 + trip, 13_500 - 3300 - trip / 10]);
}

#[test]
fn a_remake_asks_the_buyer_for_neither_material_nor_money() {
    let mut shop = supplied(&["a"]);
    shop.make(0);
    shop.act("bo", Action::RejectParts, shop.lot(), |act| act.pieces = 2).unwrap();
    let remake = Act::new(shop.id, Action::Remake, shop.t().rejections[0].id);
    shop.fulfil("a", Fulfil::Act(remake, one_lot(2, &[("a", MONDAY + DAY)]))).unwrap();
    assert_eq!((shop.fen(["bo"]), shop.todo("bo")), ([28_800], vec![]));
    shop.id = shop.id.with_lot(1);
    shop.make(0);
    assert_eq!(shop.fen(["bo", "a", "op"]), [32_000, 32_000, 0]);
}

#[test]
fn a_stand_in_uses_its_own_material_at_the_cost_of_the_plant_that_backed_out() {
    let mut shop = supplied(&["a"]);
    shop.wait(5 * HOUR);
    shop.on_job("a", Action::DeclineJob, "a").unwrap();
    shop.repair(shop.id, 0, &["c"]);
    assert!(shop.to_send().is_empty());
    shop.make(0);
    assert_eq!(shop.fen(["bo", "a", "c", "op"]), [32_000, -7000, 39_000, 0]);
}

#[test]
fn a_cancellation_leaves_the_blanks_with_their_plant() {
    let mut shop = supplied(&["a"]);
    shop.cancel("bo").unwrap();
    assert_eq!((shop.fen(["bo", "a"]), shop.legs()), ([5800; 2], vec![]));
    shop.book(shaft(1), &[("a", MONDAY + 6 * HOUR)]);
    assert_eq!(shop.fen(["a"]), [4000], "reselling the time returns only its own fee");
}

#[test]
fn a_cancelled_order_pays_for_an_outside_step_only_if_the_pieces_have_left_for_it() {
    for (has_left, fen) in [(false, 29_000), (true, 33_000)] {
        let mut shop = supplied(&["a", "c"]);
        shop.make(0);
        if has_left {
            shop.answer("a", TodoKind::Send, Action::Send);
        }
        shop.cancel("op").unwrap();
        assert_eq!(shop.fen(["bo", "a"]), [fen; 2]);
    }
}

#[test]
fn a_stopped_job_is_paid_the_supplies_of_its_finished_pieces() {
    let mut shop = supplied(&["c"]);
    shop.until(MONDAY + 6 * HOUR);
    shop.report("c", started(&shop.id, 0)).unwrap();
    shop.wait(15 * 60);
    shop.step("c", Action::StopJob, shop.job("c").id, Some(5)).unwrap();
    assert_eq!(shop.fen(["bo", "c"]), [39_000 / 4; 2]);
    shop.id = shop.id.with_lot(1);
    shop.repair(shop.id, 0, &["a"]);
    assert_eq!(shop.to_send(), ["c bo 5"]);
    shop.make(0);
    assert_eq!(shop.fen(["a"]), [6750 + 15_000 + 3000]);
}

#[test]
fn a_smaller_order_keeps_its_rates_and_its_material_and_pays_the_fee_on_the_rest() {
    let (mut shop, seats) = (listed(), [("a", MONDAY + 3 * DAY)]);
    shop.list("a", 1000, |list| list.materials[0].lead_days = 3).unwrap();
    shop.book(finished_part(shaft(1)), &seats);
    shop.wait(2 * DAY);
    shop.list("a", 3000, |list| list.materials[0].lead_days = 3).unwrap();
    assert!(shop.amend(finished_part(shaft(1)).lot_of(21), one_lot(21, &seats)).is_err());
    shop.amend(finished_part(shaft(1)).lot_of(10), one_lot(10, &seats)).unwrap();
    assert_eq!((price(&shop), shop.fen(["a"])), (4500 + 10_000 + 3000, [900 + 2000]));
    shop.amend(shaft(1).lot_of(10), one_lot(10, &seats)).unwrap();
    assert_eq!((price(&shop), shop.fen(["a"])), (4500, [900 + 4000]));
}

#[test]
fn a_cancellation_pays_for_the_treatment_that_the_blanks_have_left_for() {
    let mut shop = listed();
    shop.book(
        finished_part(Order { outside_step_before: "oven".into(), ..shaft(1) }),
        &[("a", MONDAY + DAY)],
    );
    shop.answer("a", TodoKind::Send, Action::Send);
    shop.cancel("op").unwrap();
    shop.on_job("a", Action::Acknowledge, "a").unwrap();
    assert_eq!(shop.fen(["bo", "a"]), [4000; 2]);
}

#[test]
fn a_time_under_a_fifth_is_paid_as_planned() {
    let mut shop = supplied(&["a"]);
    shop.until(MONDAY + 6 * HOUR);
    shop.report("a", started(&shop.id, 0)).unwrap();
    shop.wait(65);
    shop.report_dated("a", made(shop.id, 0, 20, 0), (0, 0), true).unwrap();
    assert_eq!(shop.fen(["bo"]), [32_000]);
}
