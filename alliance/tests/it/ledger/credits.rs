//! Rulings, their reversal, and the VAT of every kind of credit.

use super::*;
use crate::office_hours::close_plant;
use millpool_alliance::registry::Machine;
use proptest::prelude::*;
use proptest::test_runner::RngSeed;

fn open(alliance: &mut Alliance) {
    let entry = entries(alliance)[0].clone();
    bill(alliance, Billing::Dispute { account: bo(), entry, reason: "bad".into() }).expect("its line");
}

fn ruling(alliance: &Alliance, credit_fen: i64, from_alliance: bool) -> Resolution {
    let entry = entries(alliance)[0].id;
    Resolution {
        account: bo(),
        entry,
        credit_fen,
        from_alliance,
        remaining_fen: i64::MAX,
        text: "agreed".into(),
    }
}

fn rule(alliance: &mut Alliance, credit_fen: i64, from_alliance: bool) {
    let ruling = ruling(alliance, credit_fen, from_alliance);
    bill(alliance, Billing::Resolve(ruling)).expect("an open dispute");
}

fn reverse(alliance: &mut Alliance) -> Result<Reply, Refusal> {
    let all = entries(alliance);
    let credit = all.iter().rfind(|entry| entry.item.kind == Kind::DisputeCredit).cloned();
    let reversal = RulingReversal { account: bo(), entry: all[0].id, credit, reason: "typo".into() };
    keep_accounts(alliance, AccountingCommand::ReverseRuling(reversal))
}

fn balances(alliance: &Alliance) -> [i64; 4] {
    [bo(), of("ya"), Account::Fee, Account::Tax].map(|account| total(alliance, &account))
}

/// An hour for 360 CNY, disputed.
fn disputed() -> (Alliance, BookingId) {
    let (mut alliance, id) = one_hour(CommercialTerms { vat_bp: 1300, fee_bp: 300, ..Default::default() });
    make(&mut alliance, id, 0, 60, (1, 0));
    open(&mut alliance);
    (alliance, id)
}

#[test]
fn a_correction_neither_empties_a_dispute_nor_undoes_its_ruling() {
    for (credit_fen, from_alliance, may_lower) in
        [(0, false, true), (36_000, false, true), (36_000, true, false)]
    {
        let (mut alliance, id) = disputed();
        assert!(bill(&mut alliance, correction(id, 0)).is_err());
        rule(&mut alliance, credit_fen, from_alliance);
        let before = alliance.state.hash();
        assert!(bill(&mut alliance, correction(id, 70)).is_err());
        assert_eq!(alliance.state.hash(), before);
        assert_eq!(bill(&mut alliance, correction(id, 50)).is_ok(), may_lower);
        assert_eq!(total(&alliance, &bo()), if credit_fen == 0 { 30_000 } else { 0 });
    }
}

#[test]
fn only_the_charging_member_answers_and_only_before_the_ruling() {
    let (mut alliance, _) = disputed();
    let entry = entries(&alliance)[0].id;
    let answers = |alliance: &mut Alliance, member: &str| {
        let answer = AccountingCommand::Answer(DisputeAnswer { entry, text: "in tolerance".into() });
        alliance
            .try_do(
                Caller { role: Role::Member, ..buyer(member) },
                Command::Billing(Billing::Accounting(answer).into()),
            )
            .is_ok()
    };
    assert_eq!(["bao", "ya"].map(|member| answers(&mut alliance, member)), [false, true]);
    rule(&mut alliance, 0, false);
    assert!(!answers(&mut alliance, "ya"));
    assert_eq!(State::from_image(alliance.state.image()).hash(), alliance.state.hash());
}

#[test]
fn a_credit_above_its_line_is_questioned_and_takes_back_no_more_vat() {
    let (mut alliance, _) = disputed();
    let passes =
        |alliance: &Alliance, fen| alliance.state.question_credit(&ruling(alliance, fen, true)).is_ok();
    assert_eq!([36_000, 360_000].map(|fen| passes(&alliance, fen)), [true, false]);
    rule(&mut alliance, 360_000, true);
    assert_eq!(total(&alliance, &Account::Tax), 0);
}

/// Finds the net price by bisection: the least whose price with VAT, plus half a fen's worth, reaches the amount.
fn vat_in(gross_fen: i64, vat_bp: u32) -> i64 {
    let (mut low, mut high) = (0, gross_fen);
    while low < high {
        let net = (low + high) / 2;
        if (2 * net + 1) * (10_000 + i64::from(vat_bp)) >= 20_000 * gross_fen {
            high = net
        } else {
            low = net + 1
        }
    }
    gross_fen - low
}

/// Two members whose first mill has an odd rate.
fn priced(terms: CommercialTerms, rate_fen_per_hour: i64) -> Alliance {
    let mut alliance = two_members(terms);
    let machine = Machine { rate_fen_per_hour, ..Machine::clone(&alliance.station("m1").machine) };
    alliance.ok(operator(), Command::PutMachine { expected_revision: machine.revision, machine });
    alliance
}

/// The books hold the VAT of what the buyer still pays, after an entry of this kind.
#[track_caller]
fn assert_vat(alliance: &Alliance, kind: Kind, vat_bp: u32) {
    assert!(entries(alliance).iter().any(|entry| entry.item.kind == kind), "no {kind:?}");
    assert_eq!(total(alliance, &Account::Tax), vat_in(total(alliance, &bo()), vat_bp), "{kind:?}");
}

fn any_terms() -> impl Strategy<Value = CommercialTerms> {
    (prop_oneof![Just(1300), 1..2500_u32], 0..1000_u32).prop_map(|(vat_bp, fee_bp)| CommercialTerms {
        vat_bp,
        fee_bp,
        ..Default::default()
    })
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 64, rng_seed: RngSeed::Fixed(1), ..ProptestConfig::default() })]

    #[test]
    fn vat_of_rulings_and_their_reversal(
        terms in any_terms(), rate in 1000..99_999_i64, tenths in 1..=10_i64,
        (from_alliance, is_fee, is_final) in any::<(bool, bool, bool)>(),
    ) {
        let mut alliance = priced(CommercialTerms { cancellation_fee_bp: 3333, ..terms }, rate);
        let id = alliance.book_mill("a", 60, "m1", EIGHT);
        if is_fee {
            alliance.ok(buyer("bo"), Command::Cancel { booking: id, reason: String::new() });
        } else {
            make(&mut alliance, id, 0, 60, (1, 0));
        }
        if is_final {
            alliance.tick(MONDAY + 50 * DAY);
        }
        let before = balances(&alliance);
        open(&mut alliance);
        rule(&mut alliance, before[0] * tenths / 10, from_alliance);
        assert_vat(&alliance, Kind::DisputeCredit, terms.vat_bp);
        assert_eq!([(); 2].map(|()| reverse(&mut alliance).is_ok()), [true, false]);
        assert_eq!(balances(&alliance), before);
        rule(&mut alliance, before[0], false);
        assert_eq!(balances(&alliance), [0; 4]);
    }

    #[test]
    fn vat_of_late_credits_and_corrections(terms in any_terms(), rate in 1000..99_999_i64, bp in 100..2000_u32) {
        let mut alliance = priced(CommercialTerms { late_credit_bp_per_day: bp, ..terms }, rate);
        let id = alliance.book_mill("a", 60, "m1", EIGHT);
        let late = alliance.booking(&id).promise.by + HOUR;
        at(&mut alliance, late, "m1", started(&id, 0));
        at(&mut alliance, late + HOUR, "m1", done(id, 0, 60, (1, 0)));
        assert_vat(&alliance, Kind::LateCredit, terms.vat_bp);
        bill(&mut alliance, correction(id, 37)).expect("in time");
        assert_vat(&alliance, Kind::Reversal, terms.vat_bp);
        open(&mut alliance);
        rule(&mut alliance, 77, rate % 2 == 0);
        assert_vat(&alliance, Kind::DisputeCredit, terms.vat_bp);
    }

    #[test]
    fn vat_of_refunded_fees(terms in any_terms(), rate in 1000..99_999_i64, minutes in 1..=60_i64) {
        let mut alliance = priced(CommercialTerms { cancellation_fee_bp: 3333, ..terms }, rate);
        let booking = alliance.book_mill("a", 60, "m1", EIGHT);
        alliance.ok(buyer("bo"), Command::Cancel { booking, reason: String::new() });
        alliance.book_mill("a", minutes, "m1", EIGHT);
        assert_vat(&alliance, Kind::CancellationRefund, terms.vat_bp);
    }

    #[test]
    fn vat_of_scrap(terms in any_terms(), rate in 1000..99_999_i64, good in 0..6_u32) {
        let mut alliance = priced(terms, rate);
        let lot = Order { quantity: 6, ..order(vec![operation(Mill, "a", 10); 2]) };
        let booking = alliance.book(lot, &[("m1", EIGHT), ("m2", TEN + HOUR)]);
        make(&mut alliance, booking, 0, 60, (6, 0));
        if good == 0 {
            at(&mut alliance, TEN + HOUR, "m2", started(&booking, 1));
            let lost = Happening::Scrapped { booking, operation: 1, pieces_scrapped: 6, reason: String::new() };
            at(&mut alliance, TEN + 2 * HOUR, "m2", lost);
            assert_vat(&alliance, Kind::LostLotCredit, terms.vat_bp);
        } else {
            make(&mut alliance, booking, 1, 60, (good, 6 - good));
        }
        let payable = [rate, 3000, 36_000].map(|fen| fen * i64::from(good) / 6);
        assert_eq!(total(&alliance, &bo()), payable.iter().sum::<i64>());
        assert_eq!(total(&alliance, &Account::Tax), payable.iter().map(|fen| vat_in(*fen, terms.vat_bp)).sum::<i64>());
    }
}

#[test]
fn a_plants_holidays_extend_its_time_to_answer_a_dispute() {
    let answer_by = |holidays: &[i64]| {
        let (mut alliance, id) = one_hour(Default::default());
        make(&mut alliance, id, 0, 60, (1, 0));
        close_plant(&mut alliance, "ya-1", holidays);
        open(&mut alliance);

        let ledger = alliance.state.ledger();
        ledger.hearing(ledger.disputes().values().next().unwrap()).answer_by
    };
    assert_eq!(answer_by(&[1]), answer_by(&[]) + DAY);
}
