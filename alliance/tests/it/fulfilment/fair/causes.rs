//! Who bears a loss. At `a`, the shaft costs 90.00, its steel 200.00 and its delivery 30.00.

use super::supplies::supplied;
use super::*;

#[test]
fn a_delivery_of_nothing_costs_the_buyer_nothing() {
    let mut shop = supplied(&["a"]);
    shop.make(0);
    shop.step("a", Action::ReportLost, shop.leg(Cargo::Parts), Some(20)).unwrap();

    assert_eq!(shop.fen(["bo", "a"]), [0, 0]);
}

#[test]
fn undelivered_parts_still_use_the_buyers_credit() {
    let committed_fen = |shop: &Shop| shop.alliance.state.ledger().committed_fen(&who("bo").id);
    let mut shop = supplied(&["a"]);
    let booked_fen = committed_fen(&shop);

    shop.make(0);
    assert_eq!((shop.fen(["bo"]), committed_fen(&shop)), ([0], booked_fen));

    shop.answer("a", TodoKind::Send, Action::Send);
    assert_eq!((shop.fen(["bo"]), committed_fen(&shop)), ([32_000], 0));
}

#[test]
fn a_fixed_price_pays_the_setup_for_blanks_that_never_came() {
    let with_setup = |mut order: Order| {
        order.route[0].setup_s = HOUR;
        sent_by_buyer(Order { due: MONDAY + 9 * DAY, ..order })
    };
    let mut shop = booked(with_setup, &["c"]);
    shop.agree_on("c", shop.job("c").id, 0, 2000).unwrap();
    shop.count("bo", Action::Send, shop.leg(Cargo::Material), 10).unwrap();

    shop.until(MONDAY + 6 * HOUR);
    shop.report("c", started(&shop.id, 0)).unwrap();
    shop.wait(90 * 60);
    shop.report("c", made(shop.id, 0, 10, 0)).unwrap();

    // The price of 400.00 includes 180.00 of setup, which is paid whole. The rest is halved.
    assert_eq!(shop.fen(["bo", "c"]), [29_000; 2]);
}

#[test]
fn a_buyer_whose_blanks_are_late_has_held_its_lot_up() {
    let mut shop = booked(sent_by_buyer, &["c"]);
    shop.until(MONDAY + 7 * HOUR);
    shop.on_job("c", Action::ReportMaterialMissing, "c").unwrap();

    assert!(shop.alliance.state.is_held_up_by_buyer(shop.alliance.booking(&shop.id)));
}
