//! Fees and late credits across amendments.

use super::*;
use millpool_alliance::arrange::{Change, Layout, Lot};
use millpool_alliance::command::PlanKind;

/// Replaces the first booking with one piece of `minutes`.
fn replace(minutes: i64, on: &str, start: i64, fee_max_fen: i64) -> Command {
    let order = Arc::new(order(vec![operation(Mill, "a", minutes)]));
    let lots = vec![Lot { quantity: 1, placement: vec![(machine_id(on), start)] }];
    Command::Arrange {
        change: Change::Amend {
            booking: BookingId::numbered(1),
            order,
            terms: Default::default(),
            keeps_lots: false,
            fee_max_fen,
        },
        layout: Layout { lots, ..Default::default() },
    }
}

/// An hour that costs 90 CNY to cancel.
fn with_fee() -> (Alliance, BookingId) {
    one_hour(CommercialTerms {
        cancellation_fee_bp: 2000,
        cancellation_window_s: 86_400,
        ..Default::default()
    })
}

#[test]
fn an_amendment_pays_for_the_time_that_it_does_not_reuse() {
    for (minutes, on, start, fee) in [
        (90, "m1", EIGHT, 0),
        (60, "m1", EIGHT + 10 * MINUTE, 0),
        (20, "m1", EIGHT, 6000),
        (20, "m1", EIGHT + 50 * MINUTE, 6000),
        (60, "m1", EIGHT + 2 * DAY, 9000),
        (60, "m2", EIGHT, 9000),
    ] {
        let (mut alliance, _) = with_fee();
        assert_eq!(alliance.refused(buyer("bo"), replace(minutes, on, start, fee - 1)).field, "fee_max_fen");
        alliance.ok(buyer("bo"), replace(minutes, on, start, fee));
        assert_eq!([bo(), of("ya")].map(|account| total(&alliance, &account)), [fee; 2]);
    }
    let (mut alliance, _) = with_fee();
    alliance.ok(operator(), replace(60, "m2", EIGHT, 0));
    assert!(entries(&alliance).is_empty());
}

#[test]
fn an_amendment_fee_is_refundable_and_takes_nothing_from_the_work() {
    let (mut alliance, id) = with_fee();
    alliance.ok(buyer("bo"), replace(20, "m1", EIGHT, 6000));
    alliance.ok(buyer("bo"), replace(30, "m1", EIGHT, 0));
    alliance.book_mill("a", 20, "m1", EIGHT + 40 * MINUTE);
    make(&mut alliance, id, 0, 30, (1, 0));
    bill(&mut alliance, correction(id, 45)).expect("in time");
    assert_eq!(lines(&alliance, &bo()), [6000, -1500, -3000, 18_000, -18_000, 27_000]);
    alliance.tick(NINE + CORRECTABLE_S);
    assert_eq!(alliance.state.ledger().charged_fen(&id), Some(28_500));
}

#[test]
fn an_amendment_keeps_a_late_credit_and_adds_nothing_to_it() {
    let order = Arc::new(Order { due: MONDAY + 9 * DAY, ..order(vec![operation(Mill, "a", 60)]) });
    let change = Change::Amend {
        booking: BookingId::numbered(1),
        order,
        terms: Default::default(),
        keeps_lots: true,
        fee_max_fen: 0,
    };
    for (is_repaired, amendment, minutes, credit) in [
        (true, Command::Arrange { change, layout: Layout::default() }, 60, -3600),
        (true, replace(60, "m2", NINE + DAY, 0), 60, -3600),
        (false, replace(60, "m2", NINE + DAY, 0), 60, -3600),
        // Still two days, on the 450 CNY that were promised.
        (true, replace(600, "m2", NINE + 4 * DAY, 0), 600, -4500),
        (true, replace(60, "m2", TEN, 0), 60, -1800),
        (true, replace(60, "m2", EIGHT, 0), 60, 0),
    ] {
        let (mut alliance, id) = one_hour(CommercialTerms {
            late_credit_bp_per_day: 500,
            cancellation_fee_bp: 2000,
            ..Default::default()
        });
        alliance.happens("m1", down(MONDAY + 5 * DAY));
        if is_repaired {
            alliance.plan(PlanKind::Repair, vec![move_to("b000001", 0, "m2", NINE + DAY)]).expect("free");
        }
        alliance.ok(buyer("bo"), amendment);
        make(&mut alliance, id, 0, minutes, (1, 0));
        assert_eq!(
            [total(&alliance, &bo()), total(&alliance, &of("ya")) + total(&alliance, &Account::Fee)],
            [600 * minutes + credit, credit]
        );
    }
}

#[test]
fn a_shift_that_the_buyer_asks_for_is_not_free() {
    let ((mut alliance, _), start) = (with_fee(), EIGHT + 10 * MINUTE);
    let mut amendment = replace(60, "m1", start, 1500);
    if let Command::Arrange { change: Change::Amend { order, .. }, .. } = &mut amendment {
        Arc::make_mut(order).release = start;
    }
    alliance.ok(buyer("bo"), amendment);
    assert_eq!(lines(&alliance, &bo()), [1500]);
}
