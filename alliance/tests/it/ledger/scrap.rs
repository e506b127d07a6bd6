//! Who pays for scrap.

use super::*;
use millpool_alliance::arrange::{Change, Layout, Lot};
use millpool_alliance::command::PlanKind;
use millpool_alliance::registry::Machine;

/// Ten pieces, with an hour at `ya` and an hour at `bao`.
fn ten_across(terms: CommercialTerms) -> (Alliance, BookingId) {
    let mut alliance = two_members(terms);
    let ten = Order { quantity: 10, ..order(vec![operation(Mill, "a", 6); 2]) };
    let id = alliance.book(ten, &[("m1", EIGHT), ("m2", TEN)]);
    (alliance, id)
}

fn totals(alliance: &Alliance) -> [i64; 4] {
    [bo(), of("ya"), Account::Transport, of("bao")].map(|account| total(alliance, &account))
}

fn lose(booking: BookingId, pieces_scrapped: u32) -> Happening {
    Happening::Scrapped { booking, operation: 1, pieces_scrapped, reason: "crash".into() }
}

#[test]
fn the_member_that_scraps_pays_for_the_earlier_work() {
    let (mut alliance, id) = ten_across(Default::default());
    make(&mut alliance, id, 0, 60, (10, 0));
    make(&mut alliance, id, 1, 60, (8, 2));
    assert_eq!(totals(&alliance), [60_000, 39_000, 0, 28_800 - 7800]);
    at(&mut alliance, TEN + HOUR, "m2", lose(id, 3));
    assert_eq!(totals(&alliance), [37_500, 39_000, 0, 18_000 - 19_500]);
    assert_eq!(lines(&alliance, &of("ya")), [36_000, 3000]);
    bill(&mut alliance, correction(id, 50)).expect("in time");
    assert_eq!(totals(&alliance), [34_500, 33_000, 0, 18_000 - 16_500]);
}

#[test]
fn vat_and_fee_are_due_on_the_good_pieces_only() {
    let (mut alliance, id) = ten_across(CommercialTerms { vat_bp: 2000, fee_bp: 1000, ..Default::default() });
    make(&mut alliance, id, 0, 60, (10, 0));
    make(&mut alliance, id, 1, 60, (8, 2));
    assert_eq!(totals(&alliance), [60_000, 27_000 + 2500, 0, 15_700]);
    assert_eq!([Account::Tax, Account::Fee].map(|account| total(&alliance, &account)), [10_000, 4800]);
}

#[test]
fn each_member_pays_for_its_own_scrap() {
    let (mut alliance, id) = ten_across(Default::default());
    make(&mut alliance, id, 0, 60, (8, 2));
    make(&mut alliance, id, 1, 48, (8, 0));
    assert_eq!(totals(&alliance), [60_000, 28_800 - 600 + 3000, 0, 28_800]);
    at(&mut alliance, TEN + HOUR, "m2", lose(id, 8));
    assert_eq!(totals(&alliance), [0, 28_800 - 600 + 3000, 0, -28_800 - 2400]);
}

#[test]
fn work_on_a_lot_that_another_member_loses_is_paid_both_times() {
    for way in 0..3 {
        let (mut alliance, id) = ten_across(Default::default());
        make(&mut alliance, id, 0, 60, (10, 0));
        at(&mut alliance, TEN, "m2", started(&id, 1));
        let reports = [
            vec![lose(id, 10)],
            vec![done(id, 1, 60, (0, 10))],
            vec![done(id, 1, 60, (10, 0)), lose(id, 10)],
        ];
        reports[way].iter().for_each(|what| at(&mut alliance, TEN + HOUR, "m2", what.clone()));
        assert_eq!(totals(&alliance), [0, 39_000, 0, -39_000], "way {way}");
        let again = vec![move_to("b000001", 0, "m1", EIGHT + DAY), move_to("b000001", 1, "m2", TEN + DAY)];
        alliance.plan(PlanKind::Repair, again).expect("free");
        (0..2).for_each(|k| make(&mut alliance, id, k, 60, (10, 0)));
        assert_eq!(totals(&alliance), [75_000, 78_000, 0, -3000], "way {way}");
    }
}

#[test]
fn scrap_in_a_cheap_sub_lot_takes_nothing_from_another() {
    let mut alliance = two_members(Default::default());
    let cheap = Machine { rate_fen_per_hour: 6000, ..machine("m3", "ya-1", Mill) };
    alliance.lend(cheap, &[(EIGHT, TEN)]);
    let order = Arc::new(Order { quantity: 20, machines_max: 2, ..order(vec![operation(Mill, "a", 6)]) });
    let lots = ["m3", "m2"].map(|on| Lot { quantity: 10, placement: vec![(machine_id(on), EIGHT)] }).into();
    let change = Change::Book { buyer: buyer("bo").id, order, terms: Default::default(), hold_s: 0 };
    let id = alliance
        .ok(buyer("bo"), Command::Arrange { change, layout: Layout { lots, ..Default::default() } })
        .lots()[0]
        .id;
    make(&mut alliance, id, 0, 60, (1, 9));
    make(&mut alliance, id.with_lot(1), 0, 60, (10, 0));
    // 11 of 20 pieces, promised at 600 CNY.
    assert_eq!(totals(&alliance), [33_000, -3000, 0, 36_000]);
}
