//! Months, payments and disputes.

use super::*;

fn month(text: &str) -> Month {
    Month::parse(text).expect("a month")
}

fn dispute(alliance: &mut Alliance, account: Account, credit_fen: i64) -> Result<Reply, Refusal> {
    let entry = entries(alliance)[0].clone();
    let resolution = Resolution {
        account: account.clone(),
        entry: entry.id,
        credit_fen,
        from_alliance: false,
        remaining_fen: 36_000,
        text: "agreed".into(),
    };
    bill(alliance, Billing::Dispute { account, entry, reason: "too long".into() })?;
    bill(alliance, Billing::Resolve(resolution))
}

#[test]
fn a_month_ends_at_midnight_in_china() {
    let (end, offset_s) = (MONDAY + 26 * DAY + 16 * HOUR, CommercialRules::default().offset_s());
    assert_eq!([end - 1, end].map(|at| Month::of(at, offset_s).to_string()), ["2026-01", "2026-02"]);
    assert_eq!(
        month("2026-01").window(offset_s),
        millpool_alliance::window::Window::new(end - 31 * DAY, end)
    );
    assert!(
        ["2026", "2026-13", "2026-00", "2026-01-05", "2147483647-01"]
            .iter()
            .all(|text| Month::parse(text).is_err())
    );
}

#[test]
fn months_close_once_and_in_order_and_corrections_go_to_the_open_one() {
    let (mut alliance, id) = one_hour(Default::default());
    make(&mut alliance, id, 0, 60, (1, 0));
    alliance.tick(MONDAY + 30 * DAY);
    for (text, early, closes) in [
        ("2026-02", true, false),
        ("2026-01", false, true),
        ("2026-01", false, false),
        ("2026-02", false, false),
        ("2026-02", true, true),
        ("2026-03", true, false),
    ] {
        assert_eq!(
            bill(&mut alliance, Billing::Close { month: month(text), early }).is_ok(),
            closes,
            "{text}"
        );
    }
    bill(&mut alliance, correction(id, 50)).expect("in time");
    let totals = |text| alliance.state.ledger().totals(&bo(), month(text));
    assert_eq!(
        ["2026-01", "2026-02", "2026-03"].map(totals).map(|t| (t.total_fen, t.closing_fen())),
        [(36_000, 36_000), (0, 36_000), (-6000, 30_000)]
    );
    assert_eq!(entries(&alliance).len(), 3);
}

#[test]
fn a_repeated_or_impossible_payment_posts_nothing() {
    let (mut alliance, _) = one_hour(Default::default());
    bill(&mut alliance, payment(500, "ICBC-1")).expect("new");
    let before = alliance.state.hash();
    for (fen, reference) in
        [(500, " ｉｃｂｃ-1 "), (0, "r"), (-1, "r"), (i64::MAX, "r"), (i64::MIN, "r"), (1, " ")]
    {
        assert!(bill(&mut alliance, payment(fen, reference)).is_err());
    }
    assert_eq!(alliance.state.hash(), before);
    let reversal =
        Billing::ReversePayment { account: bo(), reference: "ICBC-1".into(), reason: "typo".into() };
    assert_eq!(
        [reversal.clone(), reversal, payment(50, "ICBC-1")].map(|c| bill(&mut alliance, c).is_ok()),
        [true, false, true]
    );
    assert_eq!(alliance.state.ledger().totals(&bo(), month("2026-01")).closing_fen(), -50);
}

#[test]
fn a_credit_for_a_dispute_is_given_once_whatever_follows() {
    let (mut alliance, id) = one_hour(CommercialTerms { vat_bp: 1300, fee_bp: 500, ..Default::default() });
    make(&mut alliance, id, 0, 60, (1, 0));
    let before: State = alliance.state.clone();
    assert_eq!(dispute(&mut alliance, bo(), 36_001).map_err(|r| r.field), Err("credit_fen".into()));
    alliance.state = before;
    assert_eq!(
        [bo(), bo(), of("bao")].map(|party| dispute(&mut alliance, party, 1000).is_ok()),
        [true, false, false]
    );
    bill(&mut alliance, correction(id, 50)).expect("in time");
    at(&mut alliance, NINE, "m1", scrapped(&id, 0));
    dispute(&mut alliance, of("ya"), 700).expect("its line");
    assert_eq!(lines(&alliance, &bo()), [36_000, -1000, -35_000, 29_000, -29_000]);
    assert_eq!(
        [of("ya"), Account::Fee, Account::Tax].map(|to| lines(&alliance, &to).iter().sum::<i64>()),
        [700, -700, 0]
    );
}

#[test]
fn later_payments_and_credits_reduce_what_is_outstanding() {
    let (mut alliance, id) = one_hour(Default::default());
    let january = month("2026-01");
    let outstanding = |alliance: &Alliance| {
        [bo(), of("ya")].map(|account| alliance.state.ledger().outstanding_fen(&account, january))
    };
    make(&mut alliance, id, 0, 60, (1, 0));
    bill(&mut alliance, Billing::Close { month: january, early: true }).expect("open");
    let later = alliance.book_mill("a", 60, "m1", TEN);
    make(&mut alliance, later, 0, 60, (1, 0));
    assert_eq!(outstanding(&alliance), [36_000, 36_000]);

    let mut credited = Alliance { state: alliance.state.clone(), events: Default::default(), ..alliance };
    dispute(&mut credited, bo(), 1000).expect("its line");
    assert_eq!(outstanding(&credited), [35_000, 35_000]);

    bill(&mut alliance, correction(id, 50)).expect("in time");
    bill(&mut alliance, payment(20_000, "r")).expect("new");
    assert_eq!(outstanding(&alliance), [10_000, 30_000]);
    bill(&mut alliance, correction(id, 70)).expect("in time");
    assert_eq!(outstanding(&alliance), [16_000, 36_000], "an increase is due with its own month");
}

#[test]
fn later_charges_use_up_an_advance_that_was_to_be_refunded() {
    let (mut alliance, id) = one_hour(Default::default());
    bill(&mut alliance, payment(50_000, "r")).expect("new");
    bill(&mut alliance, Billing::Close { month: month("2026-01"), early: true }).expect("open");
    make(&mut alliance, id, 0, 60, (1, 0));
    assert_eq!(alliance.state.ledger().outstanding_fen(&bo(), month("2026-01")), 14_000);
}
