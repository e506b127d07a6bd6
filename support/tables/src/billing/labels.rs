//! The words of billing documents, as `English|Chinese`. [`Language::choose`](crate::write::Language::choose) picks one.

use millpool_proto::v1::{Account, AccountKind, EntryKind, LedgerItem, Statement, UsageSource};

/// The notice on every statement.
pub const NOTICE: &str = "This statement is not a tax invoice.|本对账单不是税务发票。";

/// Whether a month can still change.
pub fn status(provisional: bool) -> &'static str {
    if provisional { "Provisional|未结账" } else { "Final|已结账" }
}

/// The kind of an entry.
pub fn kind(kind: EntryKind) -> &'static str {
    match kind {
        EntryKind::Unspecified => "Other|其他",
        EntryKind::Machining => "Machining|加工费",
        EntryKind::Transport => "Transport|厂间运费",
        EntryKind::Reversal => "Reversal|红字冲销",
        EntryKind::CancellationFee => "Cancellation fee|取消费",
        EntryKind::CancellationRefund => "Cancellation refund|取消费退还",
        EntryKind::LateCredit => "Late credit|延期赔偿",
        EntryKind::DisputeCredit => "Dispute credit|异议调整",
        EntryKind::ScrapCredit => "Scrap credit|报废赔偿",
        EntryKind::LostLotCredit => "Lost lot credit|整批报废赔偿",
        EntryKind::AmendmentFee => "Amendment fee|改单费",
        EntryKind::Payment => "Payment|收付款",
        EntryKind::PaymentReversal => "Payment reversal|收付款冲销",
    }
}

/// The source of charged times.
pub fn source(source: UsageSource) -> &'static str {
    match source {
        UsageSource::Unspecified => "unknown|未知",
        UsageSource::Measured => "measured|设备实测",
        UsageSource::Manual => "entered by hand|人工报工",
        UsageSource::Planned => "planned time, no measurement|按计划工时",
        UsageSource::Corrected => "corrected|人工更正",
        UsageSource::Interrupted => "interrupted|计至取消时",
    }
}

/// The source of an energy figure.
pub fn energy_source(measured: bool) -> &'static str {
    if measured { "measured|实测" } else { "modelled|估算" }
}

/// The kind of an account.
pub fn account(account: Option<&Account>) -> &'static str {
    match account.map(Account::kind).unwrap_or_default() {
        AccountKind::Unspecified => "Other|其他",
        AccountKind::Buyer => "Buyer|需求方",
        AccountKind::Member => "Member|成员企业",
        AccountKind::Transport => "Transport|厂间运费",
        AccountKind::Fee => "Alliance fee|联盟服务费",
        AccountKind::Tax => "VAT|增值税",
        AccountKind::Bank => "Alliance|联盟结算账户",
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

/// A statement's totals in fen, named from its account's side. The closing balance is last.
pub fn totals(statement: &Statement) -> Vec<(&'static str, i64)> {
    let Statement { opening_fen, total_fen, tax_fen, fee_fen, paid_fen, closing_fen, .. } = *statement;
    let mut totals = vec![("Opening balance|期初余额", opening_fen)];
    match statement.account.as_ref().map(Account::kind) {
        Some(AccountKind::Buyer) => totals.extend([
            ("Charges|本期费用", total_fen),
            ("VAT included|其中增值税", tax_fen),
            ("Paid|本期已付", paid_fen),
            ("Balance payable|期末应付", closing_fen),
        ]),
        Some(AccountKind::Member) => totals.extend([
            ("Net income|本期净收入", total_fen),
            ("VAT deducted|已扣增值税", tax_fen),
            ("Fee deducted|已扣服务费", fee_fen),
            ("Received|本期已收", paid_fen),
            ("Balance receivable|期末应收", closing_fen),
        ]),
        _ => totals.extend([
            ("Total|本期发生额", total_fen),
            ("Paid out|本期已付", paid_fen),
            ("Closing balance|期末余额", closing_fen),
        ]),
    }
    totals
}
