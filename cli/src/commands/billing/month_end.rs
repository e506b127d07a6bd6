//! `millpool billing months`, `settlement`, `close` and `journal`.

use super::{MonthArgs, english, save, sheet_format};
use crate::commands::pages::{LimitArgs, gather};
use crate::commands::{Context, export::Lang, repeat::RepeatArgs};
use crate::display::{self, account_name, amount, money};
use crate::failure::Failure;
use crate::output::{Output, Sheet, Tone};
use clap::Args;
use millpool_proto::v1::{
    CloseMonthRequest, GetSettlementRequest, ListJournalRequest, ListJournalResponse, ListMonthsRequest,
    Settlement,
};
use millpool_tables::billing::{self, labels};
use millpool_tables::values::{self, flag};
use std::path::PathBuf;

pub(super) async fn months(context: &mut Context<'_>) -> Result<(), Failure> {
    let list = context.client()?.list_months(ListMonthsRequest::default()).await?;
    context.output.answer("ListMonthsResponse", &list, |output| {
        let mut sheet = Sheet::new(&["MONTH", "STATUS", ">TOTAL"]);
        for month in &list.months {
            let status = match month.closed_at_s {
                0 if month.ended => "ended, not closed".to_owned(),
                0 => "open".to_owned(),
                at_s => format!("closed {}", display::time(at_s, &output.clock)),
            };
            sheet.row([month.month.clone(), status, money(month.total_fen)]);
        }
        output.sheet(&sheet)?;
        let unless_zero = |fen| if fen == 0 { String::new() } else { money(fen) };
        Ok(output.particulars(&[
            ("balance", unless_zero(list.balance_fen)),
            ("open bookings", unless_zero(list.committed_fen)),
            ("credit limit", list.credit_limit_fen.map(money).unwrap_or_default()),
            (
                "unbilled bookings",
                if list.unbilled_bookings == 0 { String::new() } else { list.unbilled_bookings.to_string() },
            ),
        ])?)
    })
}

/// Show who pays whom; for an open month, a preview of its close.
#[derive(Args, Debug)]
pub(crate) struct SettlementArgs {
    #[command(flatten)]
    month: MonthArgs,
    /// Also save it as .xlsx or .csv
    #[arg(long, short, value_name = "FILE")]
    output: Option<PathBuf>,
    /// Language of the file
    #[arg(long, value_enum, default_value_t = Lang::En)]
    lang: Lang,
}

pub(super) async fn settlement(args: &SettlementArgs, context: &mut Context<'_>) -> Result<(), Failure> {
    let format = args.output.as_deref().map(|file| sheet_format(file, ".xlsx or .csv")).transpose()?;
    let request = GetSettlementRequest { month: args.month.get(), consistency: None };
    let settlement = context.client()?.get_settlement(request).await?.settlement.unwrap_or_default();
    if let Some((file, format)) = args.output.as_ref().zip(format) {
        save(file, billing::settlement(&settlement, args.lang.into(), format)?, &mut context.output)?;
    }
    print(&settlement, &mut context.output)
}

fn print(settlement: &Settlement, output: &mut Output) -> Result<(), Failure> {
    output.answer("Settlement", settlement, |output| {
        let status = english(labels::status(settlement.provisional)).to_lowercase();
        let title =
            format!("Settlement {} ({status}): {} charged", settlement.month, money(settlement.total_fen));
        output.line(output.paint(Tone::Strong, &title))?;
        let mut sheet = Sheet::new(&["PAYER", "PAYEE", "COMPANY", ">CNY", ">OUTSTANDING"]);
        for transfer in &settlement.transfers {
            let [payer, payee] = [transfer.payer.as_ref(), transfer.payee.as_ref()].map(account_name);
            sheet.row([
                payer,
                payee,
                transfer.name.clone(),
                amount(transfer.amount_fen),
                amount(transfer.outstanding_fen),
            ]);
        }
        if sheet.is_empty() {
            output.line("Nothing to pay.")?
        } else {
            output.sheet(&sheet)?
        }
        if settlement.open_disputes > 0 {
            output.line(format!(
                "Open disputes: {}; see 'millpool disputes list --open'.",
                settlement.open_disputes
            ))?;
        }
        print_incomplete_members(settlement, output)
    })
}

fn print_incomplete_members(settlement: &Settlement, output: &mut Output) -> Result<(), Failure> {
    let mut sheet = Sheet::new(&["MEMBER", "COMPANY", "MISSING"]);
    for member in &settlement.incomplete_members {
        let missing = match (member.lacks_bank_account, member.lacks_vat_rate) {
            (true, true) => "bank account, VAT rate",
            (true, false) => "bank account",
            (false, _) => "VAT rate",
        };
        sheet.row([member.member_id.as_str(), member.name.as_str(), missing]);
    }

    if !sheet.is_empty() {
        output.line("\nComplete these with 'millpool billing details --member ID' before you close:")?;
        output.sheet(&sheet)?;
    }
    Ok(())
}

/// Close a month; this cannot be undone.
#[derive(Args, Debug)]
pub(crate) struct CloseArgs {
    /// The month, e.g. 2027-01
    #[arg(long, value_parser = flag(values::month))]
    month: String,
    /// Close the current month before its end; later entries go to the next
    #[arg(long)]
    early: bool,
    #[command(flatten)]
    repeat: RepeatArgs,
}

pub(super) async fn close(args: &CloseArgs, context: &mut Context<'_>) -> Result<(), Failure> {
    let request = CloseMonthRequest {
        request_id: context.request(&args.repeat).0,
        month: args.month.clone(),
        early: args.early,
    };
    let closed = context.client()?.close_month(request).await?;
    print(&closed.settlement.unwrap_or_default(), &mut context.output)
}

/// Export a month's entries as an hledger journal.
#[derive(Args, Debug)]
#[command(after_help = "Example:\n  millpool billing journal --month 2027-01 | hledger -f - balance")]
pub(crate) struct JournalArgs {
    #[command(flatten)]
    month: MonthArgs,
    /// Save it instead of printing it
    #[arg(long, short, value_name = "FILE")]
    output: Option<PathBuf>,
}

pub(super) async fn journal(args: &JournalArgs, context: &mut Context<'_>) -> Result<(), Failure> {
    let (client, mut month, mut utc_offset_s) = (context.client()?, args.month.get(), 0);
    let all = gather(LimitArgs { limit: 0 }, async |page| {
        let page = client
            .list_journal(ListJournalRequest { month: month.clone(), page: Some(page), consistency: None })
            .await?;
        // The open month may change between pages.
        if let Some(entry) = page.entries.first() {
            month.clone_from(&entry.month);
        }
        utc_offset_s = page.utc_offset_s;
        Ok((page.header, page.entries, page.next_page_token))
    });
    let (header, entries, next_page_token) = all.await?;
    let mut text = billing::journal(&entries, utc_offset_s);
    if let Some(file) = &args.output {
        save(file, std::mem::take(&mut text), &mut context.output)?;
    }
    let list = ListJournalResponse { header, entries, next_page_token, utc_offset_s };
    context
        .output
        .answer("ListJournalResponse", &list, |output| Ok(output.answers.write_all(text.as_bytes())?))
}
