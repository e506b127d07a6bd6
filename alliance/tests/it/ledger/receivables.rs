//! Net payments, due dates and implausible payments.

use super::*;
use millpool_alliance::people::{AccessChange, Buyer};

fn close(alliance: &mut Alliance) -> Month {
    let month = alliance.state.current_month();
    bill(alliance, Billing::Close { month, early: true }).expect("open");
    month
}

fn received(amount_fen: i64) -> NewPayment {
    NewPayment { account: bo(), amount_fen, is_received: true, reference: "r".into(), note: String::new() }
}

#[test]
fn a_company_on_both_sides_has_one_payment() {
    // It buys for 750 CNY and earns 390. An advance turns the direction.
    for (advance_fen, expected) in [(1000, [35_000, 0]), (50_000, [0, 14_000]), (80_000, [0, 44_000])] {
        let mut alliance = two_members(Default::default());
        alliance.ok(operator(), Command::PutBuyer(Buyer { id: buyer("bo").id, name: "Bo".into() }));
        let id = across(&mut alliance);
        (0..2).for_each(|k| make(&mut alliance, id, k, 60, (1, 0)));
        let link = AccessChange::Link { member: MemberId::trusted("ya"), buyer: Some(buyer("bo").id) };
        alliance.ok(operator(), Command::Access(link.into()));
        bill(&mut alliance, payment(advance_fen, "r")).expect("new");
        let preview = alliance.state.set_off_fen(&bo(), alliance.state.open_month());
        let month = close(&mut alliance);
        let (sides, ledger) = ([bo(), of("ya")], alliance.state.ledger());
        assert_eq!(sides.each_ref().map(|side| ledger.outstanding_fen(side, month)), expected);
        assert_eq!(sides.each_ref().map(|side| ledger.totals(side, month.plus(1)).closing_fen()), expected);
        assert_eq!(alliance.state.set_off_fen(&bo(), month), preview);
        assert_eq!(entries(&alliance).last().map(|entry| entry.item.kind), Some(Kind::SetOff));
    }
}

#[test]
fn payments_clear_the_oldest_overdue_month_first() {
    let (mut alliance, id) = one_hour(Default::default());
    make(&mut alliance, id, 0, 60, (1, 0));
    close(&mut alliance);
    let later = alliance.book_mill("a", 30, "m1", TEN);
    make(&mut alliance, later, 0, 30, (1, 0));
    let profile = BillingProfile { payment_days: 10, ..alliance.state.billing_profile(&Account::Bank) };
    keep_accounts(&mut alliance, AccountingCommand::PutProfile(profile)).expect("valid");
    alliance.tick(MONDAY + 30 * DAY);
    close(&mut alliance);
    assert!(alliance.state.overdue_amounts(&bo()).is_empty(), "a due date stays, and its day is in time");
    alliance.tick(MONDAY + 45 * DAY);
    assert_eq!(alliance.state.overdue_amounts(&bo()), [(15, 36_000), (5, 18_000)]);
    let pay_on = |date: &str| {
        AccountingCommand::PayOn(DatedPayment { payment: received(40_000), value_date: date.into() })
    };
    let dates = ["2026-02-20", "2026-02-30", "2026-02-19"];
    assert_eq!(dates.map(|date| keep_accounts(&mut alliance, pay_on(date)).is_ok()), [false, false, true]);
    assert_eq!(alliance.state.overdue_amounts(&bo()), [(5, 14_000)]);
}

#[test]
fn a_payment_far_from_the_balance_is_questioned() {
    let (mut alliance, id) = one_hour(Default::default());
    make(&mut alliance, id, 0, 60, (1, 0));
    let passes = |payment, date| alliance.state.question_payment(&payment, date).is_ok();
    assert_eq!(
        [360, 10_000, 36_000, 63_000, 360_000].map(|fen| passes(received(fen), "")),
        [false, true, true, false, false]
    );
    assert!(!passes(NewPayment { is_received: false, ..received(36_000) }, ""));
    assert!(!passes(received(36_000), "2025-01-05"));
}
