//! Month end: the list of months, settlements, closing, and the journal.

use super::details::Details;
use super::*;
use millpool_alliance::ledger::{Ledger, Totals};
use std::collections::BTreeSet;

pub(super) fn buyers_fen(ledger: &Ledger, month: Month) -> i64 {
    ledger
        .all_totals(month)
        .filter(|totals| totals.account.is_buyer())
        .map(|totals| totals.total_fen)
        .fold(0, i64::saturating_add)
}

pub(crate) async fn list_months(
    core: Core,
    caller: Caller,
    request: v1::ListMonthsRequest,
) -> Result<v1::ListMonthsResponse, Status> {
    core.books(caller, request.consistency, |books| {
        let state = &books.state.with_input_vat();
        let (ledger, own) = (state.ledger(), books.own.as_ref());
        let open = state.open_month();
        let months: BTreeSet<Month> =
            ledger.periods().values().map(|period| period.month).chain([open]).collect();
        let shown = |month: Month| v1::BillingMonth {
            month: month.to_string(),
            closed_at_s: ledger.closed_at(month).unwrap_or(0),
            ended: month < state.current_month(),
            total_fen: own
                .map_or_else(|| buyers_fen(ledger, month), |own| ledger.totals(own, month).total_fen),
        };
        let buyer = if let Some(Account::Buyer(id)) = own { Some(id) } else { None };
        Ok(v1::ListMonthsResponse {
            header: books.header(),
            months: months.into_iter().rev().map(shown).collect(),
            balance_fen: own.map_or(0, |own| ledger.totals(own, open).closing_fen()),
            committed_fen: buyer.map_or(0, |id| ledger.committed_fen(id)),
            credit_limit_fen: buyer.and_then(|id| state.policy().commercial.limit_fen(id)),
            unbilled_bookings: own.map_or(ledger.unbilled().len() as u32, |_| 0),
        })
    })
    .await
}

/// The payment that clears an account's closing balance, after any set-off.
fn transfer(state: &State, totals: Totals) -> Option<v1::Transfer> {
    let (account, month, ledger) = (&totals.account, totals.month, state.ledger());
    let set_off_fen = state.set_off_fen(account, month);
    let balance = totals.closing_fen() - set_off_fen;
    let unposted_fen = if ledger.closed_at(month).is_none() { set_off_fen * balance.signum() } else { 0 };
    if balance == 0 || matches!(account, Account::Fee | Account::Bank) {
        return None;
    }
    let (payer, payee) = if account.is_buyer() == (balance > 0) {
        (account, &Account::Bank)
    } else {
        (&Account::Bank, account)
    };
    Some(v1::Transfer {
        payer: payer.wire(),
        payee: payee.wire(),
        name: name(state, account),
        amount_fen: balance.abs(),
        outstanding_fen: ledger.outstanding_fen(account, month) - unposted_fen,
        set_off_fen,
        profile: Some(receivables::shown(state, &state.statement_profile(account)))
            .filter(|it| it.revision != 0),
    })
}

fn incomplete_member(state: &State, totals: &Totals) -> Option<v1::IncompleteMember> {
    let Account::Member(member) = &totals.account else { return None };
    let lacks_bank_account = state.statement_profile(&totals.account).bank_account.is_empty();
    let lacks_vat_rate = state.member_vat_rate(member, totals.month).is_none();

    (lacks_bank_account || lacks_vat_rate).then(|| v1::IncompleteMember {
        member_id: member.to_string(),
        name: name(state, &totals.account),
        lacks_bank_account,
        lacks_vat_rate,
    })
}

fn settlement(state: &State, month: Month) -> v1::Settlement {
    let state = &state.with_input_vat();
    let (ledger, closed_at) = (state.ledger(), state.ledger().closed_at(month));
    let open = ledger
        .disputes()
        .values()
        .filter(|dispute| dispute.entry.month == month && dispute.resolved_at.is_none());
    v1::Settlement {
        month: month.to_string(),
        provisional: closed_at.is_none(),
        closed_at_s: closed_at.unwrap_or(0),
        accounts: ledger.all_totals(month).map(|totals| wire::totals(&totals)).collect(),
        transfers: ledger.all_totals(month).filter_map(|totals| transfer(state, totals)).collect(),
        total_fen: buyers_fen(ledger, month),
        open_disputes: open.count() as u32,
        incomplete_members: ledger
            .all_totals(month)
            .filter(|_| closed_at.is_none())
            .filter_map(|totals| incomplete_member(state, &totals))
            .collect(),
    }
}

pub(crate) async fn get_settlement(
    core: Core,
    caller: Caller,
    request: v1::GetSettlementRequest,
) -> Result<v1::GetSettlementResponse, Status> {
    core.books(caller, request.consistency, move |books| {
        let settlement = Some(settlement(&books.state, books.month(&request.month)?));
        Ok(v1::GetSettlementResponse { header: books.header(), settlement })
    })
    .await
}

pub(crate) async fn close_month(
    core: Core,
    caller: Caller,
    mut request: v1::CloseMonthRequest,
) -> Result<v1::CloseMonthResponse, Status> {
    let key = key(path::CloseMonth, &take(&mut request.request_id), &request)?;
    let month = Month::parse(&request.month).map_err(|refusal| refused(&refusal))?;
    let (header, _) = core.bill(caller, key, Ok(Billing::Close { month, early: request.early })).await?;
    Ok(v1::CloseMonthResponse { header, settlement: Some(settlement(&core.applied(), month)) })
}

pub(crate) async fn list_journal(
    core: Core,
    caller: Caller,
    request: v1::ListJournalRequest,
) -> Result<v1::ListJournalResponse, Status> {
    core.books(caller, request.consistency, move |books| {
        let (month, first) =
            (books.month(&request.month)?, books.rest_of(&request.month, &request.page)?.start);
        let rest = books.entries_of(month, first, Filter::All).map(|found| found.map(|(_, entry)| entry));
        let (entries, next_page_token) = page(rest, page_size(&request.page)?, |entry| entry.id - 1)?;

        let mut entries: Vec<v1::LedgerEntry> = entries.wire();
        let details = Details::of(&books.history(entries.iter().flat_map(|entry| &entry.item))?);
        entries.iter_mut().for_each(|entry| entry.detail = details.get(entry.id));

        let utc_offset_s = books.state.policy().commercial.offset_s();
        Ok(v1::ListJournalResponse { header: books.header(), entries, next_page_token, utc_offset_s })
    })
    .await
}
