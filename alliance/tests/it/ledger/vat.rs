//! Members' VAT: rates, the entries of a close, and the amounts that are paid.

use super::*;
use crate::scenes::in_format;
use millpool_alliance::Format;
use millpool_alliance::ledger::vat::PutVatProfile;
use millpool_alliance::people::{AccessChange, Buyer};

fn set_rate(
    alliance: &mut Alliance,
    caller: Caller,
    account: Account,
    vat_bp: u32,
    from: Option<Month>,
) -> Result<(), String> {
    let command = PutVatProfile { profile: alliance.state.billing_profile(&account), vat_bp, from };
    let outcome = alliance.try_do(caller, Command::PutVatProfile(command.into()));
    outcome.map(drop).map_err(|refusal| refusal.field)
}

fn rate(alliance: &mut Alliance, vat_bp: u32) {
    set_rate(alliance, operator(), of("ya"), vat_bp, None).expect("a valid rate");
}

/// January 2026, in which `ya` has earned 360 CNY.
fn earned() -> (Alliance, BookingId, Month) {
    let (mut alliance, id) = one_hour(Default::default());
    make(&mut alliance, id, 0, 60, (1, 0));
    let january = alliance.state.current_month();
    (alliance, id, january)
}

/// Closes a month, and checks that the preview had its balances.
fn close(alliance: &mut Alliance, month: Month) {
    let totals = |state: &State| state.ledger().all_totals(month).collect::<Vec<_>>();
    let preview = totals(&alliance.state.with_input_vat());
    bill(alliance, Billing::Close { month, early: true }).expect("an open month");
    assert_eq!(totals(&alliance.state), preview);
}

/// The rates and amounts of the VAT that a month's statement of `ya` has.
fn vat_lines(alliance: &Alliance, month: Month) -> Vec<(String, i64)> {
    let ranges = alliance.state.entry_ranges(month);
    let all = entries(alliance)
        .into_iter()
        .filter(|entry| ranges.iter().any(|range| range.contains(&(entry.id - 1))));
    all.filter(|entry| entry.month == month && entry.item.kind == Kind::InputVat)
        .filter_map(|entry| Some((entry.item.reference.clone(), -entry.posting(&of("ya"))?.amount_fen)))
        .collect()
}

fn balance(alliance: &Alliance, account: &Account) -> i64 {
    alliance.state.ledger().totals(account, alliance.state.open_month()).closing_fen()
}

#[test]
fn a_member_is_paid_its_net_income_with_its_own_vat() {
    let mut alliance = two_members(CommercialTerms { vat_bp: 1300, fee_bp: 300, ..Default::default() });
    let (id, month) = (across(&mut alliance), alliance.state.current_month());
    (0..2).for_each(|k| make(&mut alliance, id, k, 60, (1, 0)));
    let collected_fen = balance(&alliance, &Account::Tax);
    rate(&mut alliance, 1300);
    close(&mut alliance, month);
    // Of 360.00, VAT is 41.42 and the fee 9.55. `ya` also earns 26.55 for the trip. `bao` has no rate.
    assert_eq!(
        [of("ya"), of("bao")].map(|member| lines(&alliance, &member)),
        [vec![30_903, 2655, 4363], vec![30_903]]
    );
    assert_eq!(balance(&alliance, &Account::Tax), collected_fen - 4363);
    assert_eq!(alliance.state.ledger().outstanding_fen(&of("ya"), month), 37_921);
    alliance.tick(MONDAY + 40 * DAY);
    assert_eq!(alliance.state.overdue_amounts(&of("ya")), [(10, 37_921)]);
}

#[test]
fn a_close_after_the_months_end_has_that_months_rate_and_reaches_later_balances() {
    let (mut alliance, id, january) = earned();
    rate(&mut alliance, 1300);
    alliance.tick(MONDAY + 30 * DAY);
    rate(&mut alliance, 100);
    bill(&mut alliance, correction(id, 30)).expect("correctable");
    close(&mut alliance, january);
    assert_eq!(vat_lines(&alliance, january), [("13%".into(), 4680)]);
    assert_eq!(alliance.state.ledger().totals(&of("ya"), january.plus(1)).opening_fen, 40_680);
    close(&mut alliance, january.plus(1));
    // The reversal takes January's VAT back, and the new charge has February's rate.
    assert_eq!(vat_lines(&alliance, january.plus(1)), [("1%".into(), 180), ("13%".into(), -4680)]);
    assert_eq!([balance(&alliance, &of("ya")), balance(&alliance, &Account::Tax)], [18_180, -180]);
}

#[test]
fn a_credit_and_its_reversal_have_the_rate_of_the_charge() {
    for first_bp in [None, Some(600)] {
        let (mut alliance, _, january) = earned();
        first_bp.into_iter().for_each(|bp| rate(&mut alliance, bp));
        close(&mut alliance, january);
        let (entry, paid_fen) = (entries(&alliance)[0].clone(), balance(&alliance, &of("ya")));
        alliance.tick(MONDAY + 30 * DAY);
        rate(&mut alliance, 1300);
        bill(&mut alliance, Billing::Dispute { account: bo(), entry: entry.clone(), reason: "bad".into() })
            .expect("its line");
        let ruling = Resolution {
            account: bo(),
            entry: entry.id,
            credit_fen: 36_000,
            from_alliance: false,
            remaining_fen: 36_000,
            text: "agreed".into(),
        };
        bill(&mut alliance, Billing::Resolve(ruling)).expect("an open dispute");
        close(&mut alliance, january.plus(1));
        assert_eq!(balance(&alliance, &of("ya")), 0);

        let credit = entries(&alliance).into_iter().rfind(|entry| entry.item.kind == Kind::DisputeCredit);
        let reversal = RulingReversal { account: bo(), entry: entry.id, credit, reason: "typo".into() };
        keep_accounts(&mut alliance, AccountingCommand::ReverseRuling(reversal)).expect("a ruling");
        alliance.tick(MONDAY + 60 * DAY);
        close(&mut alliance, january.plus(2));
        assert_eq!(balance(&alliance, &of("ya")), paid_fen);
    }
}

#[test]
fn a_rate_is_the_members_own_and_reaches_back_only_into_open_months() {
    let (mut alliance, _, january) = earned();
    alliance.tick(MONDAY + 30 * DAY);
    let member = |id| Caller { role: Role::Member, ..buyer(id) };
    for (caller, account, vat_bp, from, field) in [
        (member("bao"), of("ya"), 1300, None, "account.id"),
        (buyer("bo"), bo(), 1300, None, "profile.vat_bp"),
        (operator(), Account::Bank, 1300, None, "profile.vat_bp"),
        (member("ya"), of("ya"), 10_001, None, "profile.vat_bp"),
        (member("ya"), of("ya"), 1300, Some(january.plus(2)), "vat_from_month"),
    ] {
        assert_eq!(set_rate(&mut alliance, caller, account, vat_bp, from), Err(field.into()));
    }
    rate(&mut alliance, 1300);
    assert_eq!(set_rate(&mut alliance, member("ya"), of("ya"), 300, Some(january)), Ok(()));
    let present = alliance.state.member_vat_rate(&MemberId::trusted("ya"), january.plus(1));
    assert_eq!(present.map(|rate| (rate.vat_bp, rate.from)), Some((300, january)));
    close(&mut alliance, january);
    assert_eq!(vat_lines(&alliance, january), [("3%".into(), 1080)]);
    assert_eq!(
        set_rate(&mut alliance, operator(), of("ya"), 100, Some(january)),
        Err("vat_from_month".into())
    );
}

#[test]
fn set_off_and_plausibility_use_the_gross_amount() {
    let mut alliance = two_members(Default::default());
    alliance.ok(operator(), Command::PutBuyer(Buyer { id: buyer("bo").id, name: "Bo".into() }));
    let (id, month) = (across(&mut alliance), alliance.state.current_month());
    (0..2).for_each(|k| make(&mut alliance, id, k, 60, (1, 0)));
    let payout = NewPayment {
        account: of("ya"),
        amount_fen: 44_070,
        is_received: false,
        reference: "r".into(),
        note: String::new(),
    };
    assert!(alliance.state.question_payment(&payout, "").is_err());
    rate(&mut alliance, 1300);
    assert_eq!(alliance.state.question_payment(&payout, ""), Ok(()));

    let link = AccessChange::Link { member: MemberId::trusted("ya"), buyer: Some(buyer("bo").id) };
    alliance.ok(operator(), Command::Access(link.into()));
    assert_eq!(alliance.state.with_input_vat().set_off_fen(&bo(), month), 44_070);
    close(&mut alliance, month);
    assert_eq!([balance(&alliance, &bo()), balance(&alliance, &of("ya"))], [75_000 - 44_070, 0]);
}

#[test]
fn a_mistyped_tax_number_or_an_unusual_rate_is_questioned_once() {
    let mut alliance = two_members(Default::default());
    let doubt = |alliance: &Alliance, typed: &str, vat_bp| {
        let profile =
            BillingProfile { tax_number: typed.into(), ..alliance.state.billing_profile(&of("ya")) };
        let refusal = alliance.state.question_profile(&operator(), &profile, vat_bp).err();
        refusal.map(|refusal| refusal.message.id().to_owned())
    };
    for (typed, vat_bp, expected) in [
        ("9135 0100 m000 100y 43", Some(1300), None),
        ("350100123456789", Some(0), None),
        ("91350100M000100Y44", None, Some("accepted-if-confirmed-tax-number")),
        ("91350100MOOO1OOY43", None, Some("accepted-if-confirmed-tax-letter")),
        ("", Some(13), Some("accepted-if-confirmed-vat")),
    ] {
        assert_eq!(doubt(&alliance, typed, vat_bp).as_deref(), expected, "{typed}");
    }
    let profile = BillingProfile {
        tax_number: "91350100M000100Y44".into(),
        ..alliance.state.billing_profile(&of("ya"))
    };
    keep_accounts(&mut alliance, AccountingCommand::PutProfile(profile)).expect("confirmed");
    rate(&mut alliance, 13);
    assert_eq!(doubt(&alliance, "91350100M000100Y44", Some(13)), None);
}

#[test]
fn format_17_takes_no_rate_and_stores_no_adjustment() {
    let (mut alliance, id, _) = earned();
    alliance.state = in_format(&alliance.state, Format::V17);
    assert!(set_rate(&mut alliance, operator(), of("ya"), 1300, None).is_err());
    alliance.tick(MONDAY + 30 * DAY);
    bill(&mut alliance, correction(id, 30)).expect("correctable");

    assert_eq!(alliance.state.image().vat, Default::default());
}
