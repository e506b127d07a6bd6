//! The words of billing documents, from the message catalogues, as `English|Chinese`.
//! [`Language::choose`](crate::write::Language::choose) picks one.

use crate::write::{Language, bilingual};
use millpool_messages::msg;
use millpool_proto::v1::{
    Account, AccountKind, EntryKind, LedgerItem, Statement, StatementLine, UsageSource,
};

/// The notice on every statement.
pub const NOTICE: &str = "This statement is not a tax invoice.|本对账单不是税务发票。";

pub(super) fn notice() -> &'static str {
    bilingual(msg!("label-ledger-this-statement-is-not-a-tax", "This statement is not a tax invoice."))
}

/// Whether a month can still change.
pub fn status(provisional: bool) -> &'static str {
    if provisional {
        bilingual(msg!("label-ledger-provisional", "Provisional"))
    } else {
        bilingual(msg!("label-ledger-final", "Final"))
    }
}

/// The kind of an entry.
pub fn kind(kind: EntryKind) -> &'static str {
    match kind {
        EntryKind::Unspecified => bilingual(msg!("label-ledger-other", "Other")),
        EntryKind::Machining => bilingual(msg!("label-ledger-machining", "Machining")),
        EntryKind::Transport => bilingual(msg!("label-ledger-transport", "Transport")),
        EntryKind::Reversal => bilingual(msg!("label-ledger-reversal", "Reversal")),
        EntryKind::CancellationFee => bilingual(msg!("label-ledger-cancellation-fee", "Cancellation fee")),
        EntryKind::CancellationRefund => {
            bilingual(msg!("label-ledger-cancellation-refund", "Cancellation refund"))
        }
        EntryKind::LateCredit => bilingual(msg!("label-ledger-late-credit", "Late credit")),
        EntryKind::DisputeCredit => bilingual(msg!("label-ledger-dispute-credit", "Dispute credit")),
        EntryKind::ScrapCredit => bilingual(msg!("label-ledger-scrap-credit", "Scrap credit")),
        EntryKind::LostLotCredit => bilingual(msg!("label-ledger-lost-lot-credit", "Lost lot credit")),
        EntryKind::AmendmentFee => bilingual(msg!("label-ledger-amendment-fee", "Amendment fee")),
        EntryKind::Compensation => bilingual(msg!("label-ledger-compensation", "Compensation")),
        EntryKind::Carriage => bilingual(msg!("label-ledger-carriage", "Carriage")),
        EntryKind::OneOffCost => bilingual(msg!("label-ledger-one-off-cost", "One-off cost")),
        EntryKind::CreditReversal => bilingual(msg!("label-advice-credit-reversal", "Credit reversal")),
        EntryKind::SetOff => bilingual(msg!("label-advice-set-off", "Set-off")),
        EntryKind::InputVat => bilingual(msg!("label-invoice-input-vat", "VAT on income")),
        EntryKind::Payment => bilingual(msg!("label-ledger-payment", "Payment")),
        EntryKind::PaymentReversal => bilingual(msg!("label-ledger-payment-reversal", "Payment reversal")),
    }
}

/// The source of charged times.
pub fn source(source: UsageSource) -> &'static str {
    match source {
        UsageSource::Unspecified => bilingual(msg!("label-ledger-unknown", "unknown")),
        UsageSource::Measured => bilingual(msg!("label-ledger-measured", "measured")),
        UsageSource::Manual => bilingual(msg!("label-ledger-entered-by-hand", "entered by hand")),
        UsageSource::Planned => {
            bilingual(msg!("label-ledger-planned-time-no-measurement", "planned time, no measurement"))
        }
        UsageSource::Corrected => bilingual(msg!("label-ledger-corrected", "corrected")),
        UsageSource::Interrupted => bilingual(msg!("label-ledger-interrupted", "interrupted")),
    }
}

/// The source of an energy figure.
pub(super) fn energy_source(measured: bool) -> &'static str {
    if measured {
        bilingual(msg!("label-ledger-measured-other", "measured"))
    } else {
        bilingual(msg!("label-ledger-modelled", "modelled"))
    }
}

/// A grid factor's basis or source. Those of the default policy are translated; an operator's own words stay.
pub(super) fn grid_text(text: &str, language: Language) -> &str {
    let defaults = [
        bilingual(msg!("label-ledger-grid-basis", "provincial average")),
        bilingual(msg!(
            "label-ledger-grid-source",
            "Ministry of Ecology and Environment / National Bureau of Statistics"
        )),
    ];
    defaults
        .into_iter()
        .find(|label| Language::English.choose(label) == text)
        .map_or(text, |label| language.choose(label))
}

/// The kind of an account.
pub fn account(account: Option<&Account>) -> &'static str {
    match account.map(Account::kind).unwrap_or_default() {
        AccountKind::Unspecified => bilingual(msg!("label-ledger-other", "Other")),
        AccountKind::Buyer => bilingual(msg!("label-ledger-buyer", "Buyer")),
        AccountKind::Member => bilingual(msg!("label-ledger-member", "Member")),
        AccountKind::Transport => bilingual(msg!("label-ledger-transport", "Transport")),
        AccountKind::Fee => bilingual(msg!("label-ledger-alliance-fee", "Alliance fee")),
        AccountKind::Tax => bilingual(msg!("label-ledger-vat", "VAT")),
        AccountKind::Bank => bilingual(msg!("label-ledger-alliance", "Alliance")),
    }
}

/// An item's booking, with the sub-lot and operation if it has a machine: `b000042-2/0`.
pub fn job(item: &LedgerItem) -> String {
    match item.lot {
        _ if item.machine_id.is_empty() || item.kind() == EntryKind::LateCredit => item.booking_id.clone(),
        0 => format!("{}/{}", item.booking_id, item.operation),
        lot => format!("{}-{}/{}", item.booking_id, u64::from(lot) + 1, item.operation),
    }
}

/// The totals of a member with a VAT rate, as they will be once the open months are closed. An export with proofs has no invoice,
/// and shows the VAT that is posted.
fn gross_totals(statement: &Statement) -> Option<Vec<(&'static str, i64)>> {
    let is_member = statement.account.as_ref().is_some_and(|account| account.kind() == AccountKind::Member);
    let is_vat = |line: &&StatementLine| line.item.iter().any(|item| item.kind() == EntryKind::InputVat);
    let posted_fen =
        statement.lines.iter().filter(is_vat).map(|line| line.amount_fen).reduce(i64::saturating_add);
    let (net_fen, vat_fen, unposted_fen) = match (&statement.invoice, posted_fen.filter(|_| is_member)) {
        (Some(invoice), _) => (invoice.net_fen, invoice.vat_fen, invoice.unposted_vat_fen),
        (None, posted_fen) => (statement.total_fen.saturating_sub(posted_fen?), posted_fen?, 0),
    };
    let (gross_fen, closing_fen) =
        (net_fen.saturating_add(vat_fen), statement.closing_fen.saturating_add(unposted_fen));
    let opening_fen = closing_fen.saturating_sub(gross_fen).saturating_add(statement.paid_fen);
    Some(vec![
        (bilingual(msg!("label-ledger-opening-balance", "Opening balance")), opening_fen),
        (bilingual(msg!("label-ledger-fee-deducted", "Fee deducted")), statement.fee_fen),
        (bilingual(msg!("label-ledger-net-income", "Net income")), net_fen),
        (kind(EntryKind::InputVat), vat_fen),
        (bilingual(msg!("label-invoice-gross", "To invoice")), gross_fen),
        (bilingual(msg!("label-ledger-received", "Received")), statement.paid_fen),
        (bilingual(msg!("label-ledger-balance-receivable", "Balance receivable")), closing_fen),
    ])
}

/// A statement's totals in fen, named from its account's side. The closing balance is last.
pub fn totals(statement: &Statement) -> Vec<(&'static str, i64)> {
    let Statement { opening_fen, total_fen, tax_fen, fee_fen, paid_fen, closing_fen, .. } = *statement;
    if let Some(totals) = gross_totals(statement) {
        return totals;
    }
    let mut totals = vec![(bilingual(msg!("label-ledger-opening-balance", "Opening balance")), opening_fen)];
    match statement.account.as_ref().map(Account::kind) {
        Some(AccountKind::Buyer) => totals.extend([
            (bilingual(msg!("label-ledger-charges", "Charges")), total_fen),
            (bilingual(msg!("label-ledger-vat-included", "VAT included")), tax_fen),
            (bilingual(msg!("label-ledger-paid", "Paid")), paid_fen),
            (bilingual(msg!("label-ledger-balance-payable", "Balance payable")), closing_fen),
        ]),
        Some(AccountKind::Member) => totals.extend([
            (bilingual(msg!("label-ledger-net-income", "Net income")), total_fen),
            (bilingual(msg!("label-ledger-vat-deducted", "VAT deducted")), tax_fen),
            (bilingual(msg!("label-ledger-fee-deducted", "Fee deducted")), fee_fen),
            (bilingual(msg!("label-ledger-received", "Received")), paid_fen),
            (bilingual(msg!("label-ledger-balance-receivable", "Balance receivable")), closing_fen),
        ]),
        _ => totals.extend([
            (bilingual(msg!("label-ledger-total", "Total")), total_fen),
            (bilingual(msg!("label-ledger-paid-out", "Paid out")), paid_fen),
            (bilingual(msg!("label-ledger-closing-balance", "Closing balance")), closing_fen),
        ]),
    }
    totals
}
