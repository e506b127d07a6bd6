//! The commercial rules.

use super::*;
use millpool_alliance::command::PlanKind;

#[test]
fn vat_and_fee_come_out_of_the_price_by_the_terms_of_booking() {
    let (mut alliance, id) = one_hour(CommercialTerms { vat_bp: 1300, fee_bp: 500, ..Default::default() });
    set_rules(&mut alliance, Default::default());
    make(&mut alliance, id, 0, 60, (1, 0));
    assert_eq!(
        [bo(), Account::Tax, Account::Fee, of("ya")].map(|to| lines(&alliance, &to)),
        [[36_000], [4142], [1592], [30_266]]
    );
}

#[test]
fn a_cancellation_fee_is_returned_as_far_as_the_time_is_resold() {
    let terms = CommercialTerms {
        cancellation_fee_bp: 2000,
        cancellation_window_s: 86_400,
        vat_bp: 1300,
        ..Default::default()
    };
    let (mut alliance, soon) = one_hour(terms);
    let [far, waived] = [EIGHT + DAY, TEN].map(|start| alliance.book_mill("a", 60, "m1", start));
    let held = alliance.hold(order(vec![operation(Mill, "a", 60)]), &[("m1", NINE)], 600);
    let at_risk = alliance.book_mill("a", 60, "m2", EIGHT);
    alliance.happens("m2", down(TEN + DAY));
    assert_eq!(alliance.state.cancellation_fee_fen(&soon), 9000);
    for booking in [far, waived, held, at_risk, soon] {
        alliance.ok(
            if booking == waived { operator() } else { buyer("bo") },
            Command::Cancel { booking, reason: String::new() },
        );
    }
    alliance.book_mill("a", 20, "m1", EIGHT);
    alliance.book_mill("a", 90, "m1", EIGHT + 20 * MINUTE);
    assert_eq!(lines(&alliance, &bo()), [9000, -3000, -6000]);
    assert_eq!([of("ya"), Account::Tax].map(|to| lines(&alliance, &to).iter().sum::<i64>()), [0, 0]);
}

#[test]
fn the_member_that_broke_a_promise_pays_the_credit() {
    for (late_credit_max_bp, credit) in [(0, -3600), (700, -2520)] {
        let (mut alliance, id) = one_hour(CommercialTerms {
            late_credit_bp_per_day: 500,
            late_credit_max_bp,
            ..Default::default()
        });
        alliance.happens("m1", down(MONDAY + 5 * DAY));
        alliance.plan(PlanKind::Repair, vec![move_to("b000001", 0, "m2", NINE + DAY)]).expect("free");
        make(&mut alliance, id, 0, 60, (1, 0));
        assert_eq!(lines(&alliance, &bo()), [36_000, credit]);
        assert_eq!([of("ya"), of("bao")].map(|to| lines(&alliance, &to)), [[credit], [36_000]]);
    }
}

#[test]
fn a_credit_limit_counts_the_balance_and_open_bookings() {
    let (mut alliance, id) = one_hour(Default::default());
    let credit_limits = vec![CreditLimit { buyer: buyer("bo").id, limit_fen: 80_000 }];
    set_rules(&mut alliance, CommercialRules { credit_limit_fen: 1, credit_limits, ..Default::default() });
    let more = |alliance: &mut Alliance| {
        alliance
            .try_book(order(vec![operation(Mill, "a", 60)]), &[("m1", TEN)])
            .err()
            .map(|r| (r.reason, r.value))
    };
    assert_eq!(more(&mut alliance), Some((Reason::CreditLimit, "90000".into())));
    make(&mut alliance, id, 0, 60, (1, 0));
    assert_eq!(more(&mut alliance), Some((Reason::CreditLimit, "81000".into())));
    bill(&mut alliance, payment(1000, "r")).expect("new");
    assert_eq!(more(&mut alliance), None);
}
