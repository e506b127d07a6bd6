//! Payment details, and unpaid balances by age.

use super::*;
use millpool_alliance::BookingId;
use millpool_alliance::calendar::format_day;
use millpool_alliance::ledger::vat::PutVatProfile;
use millpool_alliance::ledger::{BillingProfile, Totals};
use std::cmp::Reverse;
use std::collections::BTreeSet;

const AGE_BAND_DAYS: i64 = 30;
const AGE_BANDS: usize = 4;

/// An amount of a statement as what the company owes the alliance.
pub(super) fn owed_fen(account: &Account, fen: i64) -> i64 {
    if account.is_buyer() { fen } else { fen.saturating_neg() }
}

/// Payment details, with a member's present VAT rate.
pub(super) fn shown(state: &State, profile: &BillingProfile) -> v1::BillingProfile {
    let rate = match &profile.account {
        Account::Member(member) => state.member_vat_rate(member, state.open_month()),
        _ => None,
    };
    v1::BillingProfile {
        vat_bp: rate.map(|rate| rate.vat_bp),
        vat_since_month: rate.map(|rate| rate.from).wire(),
        ..profile.wire()
    }
}

/// How a company's statement is paid. The balances of `state` include the members' VAT of open months.
pub(super) fn advice(
    state: &State,
    account: &Account,
    month: Month,
    statement: &v1::Statement,
) -> v1::PaymentAdvice {
    let rate = |line: &v1::StatementLine| {
        let item = line.item.as_ref().filter(|item| {
            line.tax_fen != 0 || item.kind() == v1::EntryKind::Machining && line.amount_fen != 0
        })?;
        let gross_fen = line.amount_fen + if account.is_buyer() { 0 } else { line.tax_fen + line.fee_fen };
        Some(state.vat_bp(BookingId::parse(&item.booking_id).ok(), gross_fen, line.tax_fen))
    };
    let set_off_fen = state.set_off_fen(account, month);
    v1::PaymentAdvice {
        issuer: state.billing_profile(&Account::Bank).wire(),
        company: Some(shown(state, &state.statement_profile(account))),
        payable_fen: owed_fen(account, state.ledger().totals(account, month).closing_fen() - set_off_fen),
        set_off_fen,
        due_date: state.due_day(month).map(format_day).unwrap_or_default(),
        vat_bp: statement.lines.iter().filter_map(rate).collect::<BTreeSet<_>>().into_iter().collect(),
    }
}

pub(crate) async fn get_billing_profile(
    core: Core,
    caller: Caller,
    request: v1::GetBillingProfileRequest,
) -> Result<v1::GetBillingProfileResponse, Status> {
    core.books(caller, request.consistency, move |books| {
        let is_alliance = request
            .account
            .as_ref()
            .map_or(books.own.is_none(), |named| named.kind() == v1::AccountKind::Bank);
        let account = if is_alliance { Account::Bank } else { books.account(request.account)? };
        Ok(v1::GetBillingProfileResponse {
            header: books.header(),
            profile: Some(shown(&books.state, &books.state.billing_profile(&account))),
        })
    })
    .await
}

pub(crate) async fn put_billing_profile(
    core: Core,
    caller: Caller,
    mut request: v1::PutBillingProfileRequest,
) -> Result<v1::PutBillingProfileResponse, Status> {
    let key = key(path::PutBillingProfile, &take(&mut request.request_id), &request)?;
    let mut profile = required("profile", request.profile).map_err(|refusal| refused(&refusal))?;
    profile.account.get_or_insert_with(|| Account::of(&caller).unwrap_or(Account::Bank).wire());
    let vat_bp = profile.vat_bp;
    let profile = BillingProfile::read(profile).map_err(|refusal| refused(&refusal))?;
    let account = profile.account.clone();
    let plausible = match request.confirmed {
        true => Ok(()),
        false => core.applied().question_profile(&caller, &profile, vat_bp),
    };
    let command = plausible.and_then(|()| profile_command(profile, vat_bp, &request.vat_from_month));
    let revision = core.execute_if(caller, key, command).await?.revision;
    let state = core.applied();
    let profile = Some(shown(&state, &state.billing_profile(&account)));
    Ok(v1::PutBillingProfileResponse { header: Some(core.header(revision)), profile })
}

fn profile_command(profile: BillingProfile, vat_bp: Option<u32>, month: &str) -> Result<Command, Refusal> {
    let refuse = |accepted| Refusal::of_field(Reason::InvalidField, "vat_from_month", month, accepted);
    let from = (!month.is_empty()).then(|| Month::parse(month)).transpose();
    let from = from.map_err(|_| refuse(msg!("accepted-month", "a year and month, such as 2027-01")))?;
    match (vat_bp, from) {
        (Some(vat_bp), _) => Ok(Command::PutVatProfile(PutVatProfile { profile, vat_bp, from }.into())),
        (None, Some(_)) => {
            Err(refuse(msg!("accepted-month-with-vat", "empty, unless the request has a VAT rate")))
        }
        (None, None) => {
            Ok(Command::Billing(Billing::Accounting(AccountingCommand::PutProfile(profile)).into()))
        }
    }
}

fn aged(state: &State, totals: &Totals) -> v1::AgedBalance {
    let (account, mut overdue_fen, mut overdue_days) = (&totals.account, vec![0; AGE_BANDS], 0);
    for (days, fen) in state.overdue_amounts(account) {
        overdue_fen[(((days - 1) / AGE_BAND_DAYS) as usize).min(AGE_BANDS - 1)] += owed_fen(account, fen);
        overdue_days = (days as u32).max(overdue_days);
    }
    let total_fen = owed_fen(account, totals.closing_fen());
    v1::AgedBalance {
        account: account.wire(),
        name: name(state, account),
        total_fen,
        not_due_fen: total_fen - overdue_fen.iter().sum::<i64>(),
        overdue_fen,
        overdue_days,
    }
}

pub(crate) async fn get_ageing(
    core: Core,
    caller: Caller,
    request: v1::GetAgeingRequest,
) -> Result<v1::GetAgeingResponse, Status> {
    core.books(caller, request.consistency, |books| {
        let state = books.state.with_input_vat();
        let all = state.ledger().all_totals(state.open_month());
        let unpaid = all.filter(|totals| !totals.account.id().is_empty() && totals.closing_fen() != 0);
        let mut balances: Vec<_> = unpaid.map(|totals| aged(&state, &totals)).collect();
        balances.sort_by_key(|balance| Reverse((balance.overdue_days, balance.total_fen)));
        Ok(v1::GetAgeingResponse { header: books.header(), balances })
    })
    .await
}
