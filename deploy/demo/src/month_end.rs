//! The demo's commercial terms, and its last step: close the books, check them and print the settlement.

use anyhow::Context as _;
use comfy_table::{CellAlignment, Table, presets};
use millpool_audit::History;
use millpool_cli::client::{Client, ClientError};
use millpool_cli::display::{account_name, amount, money};
use millpool_cli::verify;
use millpool_demo::checks::{Fault, billing};
use millpool_demo::setup;
use millpool_proto::v1::{self, AccountKind, Settlement};
use std::path::Path;

/// Turns on a fee, VAT, a cancellation fee and a late credit.
pub(crate) async fn set_terms(operator: &Client) -> Result<(), ClientError> {
    let terms = v1::CommercialTerms {
        fee_bp: 300,
        vat_bp: 1300,
        cancellation_fee_bp: 1000,
        cancellation_window_s: 86_400,
        late_credit_bp_per_day: 200,
        late_credit_max_bp: 1000,
    };
    let commercial = Some(v1::CommercialRules { terms: Some(terms), ..Default::default() });
    setup::change_policy(operator, |policy| v1::Policy { commercial, ..policy }).await
}

/// Closes every month, and checks the ledger. Returns the last settlement. Only bookings that a person has changed
/// (`by_hand`) may have one-off costs and amendment fees on top of their promise.
pub(crate) async fn close(
    operator: &Client,
    bookings: &[v1::Booking],
    by_hand: &[&str],
    faults: &mut Vec<Fault>,
) -> anyhow::Result<Settlement> {
    let (mut entries, mut month, mut has_begun) = (Vec::new(), String::new(), true);
    for listed in operator.list_months(Default::default()).await?.months.into_iter().rev() {
        month = listed.month;
        // If a visitor has closed the current month, the next one takes entries but cannot be closed yet.
        if listed.closed_at_s == 0 && has_begun {
            operator
                .close_month(v1::CloseMonthRequest {
                    month: month.clone(),
                    early: true,
                    ..Default::default()
                })
                .await?;
        }
        has_begun = listed.ended;
        let mut next = Some(String::new());
        while let Some(token) = next {
            let request = v1::ListJournalRequest {
                month: month.clone(),
                page: Some(v1::Page { size: 1000, token }),
                consistency: None,
            };
            let page = operator.list_journal(request).await?;
            entries.extend(page.entries);
            next = Some(page.next_page_token).filter(|token| !token.is_empty());
        }
    }
    let response = operator.get_settlement(v1::GetSettlementRequest { month, consistency: None }).await?;
    let settlement = response.settlement.unwrap_or_default();
    let mut bookings = bookings.to_vec();
    for booking in bookings.iter_mut().filter(|booking| by_hand.contains(&booking.id.as_str())) {
        let is_extra = |item: &v1::LedgerItem| {
            item.booking_id == booking.id
                && matches!(item.kind(), v1::EntryKind::OneOffCost | v1::EntryKind::AmendmentFee)
        };
        let postings = entries
            .iter()
            .filter(|entry| entry.item.as_ref().is_some_and(is_extra))
            .flat_map(|entry| &entry.postings);
        let extra_fen: i64 = postings.map(|posting| posting.amount_fen.max(0)).sum();
        let price = booking.promise.get_or_insert_default().price.get_or_insert_default();
        price.total_fen += (extra_fen - price.one_off_fen).max(0);
    }
    faults.extend(billing::judge(&entries, &settlement, &bookings));
    Ok(settlement)
}

/// The audit checkpoints in an agent's folder.
pub(crate) fn checkpoints(folder: &Path) -> anyhow::Result<History> {
    let text = std::fs::read_to_string(folder.join("audit-checkpoints"))
        .context("reading an agent's checkpoints")?;
    Ok(History::parse(&text)?)
}

/// Verifies every party's statement against the checkpoints in an agent's folder.
pub(crate) async fn audit(
    operator: &Client,
    settlement: &Settlement,
    folder: &Path,
) -> anyhow::Result<Vec<Fault>> {
    let kept = checkpoints(folder)?;
    let alarm = std::fs::read_to_string(folder.join("audit-rejected")).ok();
    let mut faults = Vec::from_iter(alarm.map(|why| Fault::new("the audit log only grows", why)));
    let accounts = settlement.accounts.iter().filter_map(|totals| totals.account.as_ref());
    for party in accounts.filter(|account| matches!(account.kind(), AccountKind::Buyer | AccountKind::Member))
    {
        let request = v1::ExportStatementRequest {
            month: settlement.month.clone(),
            account: Some(party.clone()),
            since_size: kept.newest().map_or(0, |kept| kept.checkpoint.size),
            consistency: None,
        };
        if let Err(why) = verify::statement(&operator.export_statement(request).await?, &kept) {
            faults.push(Fault::new("every statement verifies", format!("{}: {why:?}", party.id)));
        }
    }
    Ok(faults)
}

/// Payments to and from the alliance, side by side.
pub(crate) fn table(settlement: &Settlement) -> String {
    let (mut incoming, mut outgoing) = (Vec::new(), Vec::new());
    for transfer in &settlement.transfers {
        let name =
            |account| if transfer.name.is_empty() { account_name(account) } else { transfer.name.clone() };
        match transfer.payee.as_ref().map(v1::Account::kind) {
            Some(AccountKind::Bank) => incoming.push((name(transfer.payer.as_ref()), transfer.amount_fen)),
            _ => outgoing.push((name(transfer.payee.as_ref()), transfer.amount_fen)),
        }
    }
    for totals in settlement.accounts.iter().filter(|totals| totals.closing_fen != 0) {
        match totals.account.as_ref().map(v1::Account::kind) {
            Some(AccountKind::Fee) => outgoing.push(("Alliance fee".to_owned(), totals.closing_fen)),
            Some(AccountKind::Bank) => incoming.push(("Already in the bank".to_owned(), -totals.closing_fen)),
            _ => {}
        }
    }
    let (sides, mut table) = ([incoming, outgoing], Table::new());
    table.load_style(presets::UTF8_HORIZONTAL_ONLY).set_header(["pays", "CNY", "receives", "CNY"]);
    table.add_row(Vec::from_iter(sides.iter().flat_map(|side| {
        let (names, amounts): (Vec<_>, Vec<_>) =
            side.iter().map(|(name, fen)| (name.as_str(), amount(*fen))).unzip();
        [names.join("\n"), amounts.join("\n")]
    })));
    table.add_row(
        sides.map(|side| ["total".to_owned(), amount(side.iter().map(|(_, fen)| fen).sum())]).concat(),
    );
    for column in table.column_iter_mut().skip(1).step_by(2) {
        column.set_cell_alignment(CellAlignment::Right);
    }
    format!("settlement of {}: {} charged\n{table}", settlement.month, money(settlement.total_fen))
}
