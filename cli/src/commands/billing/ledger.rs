//! `millpool billing`, and those of its subcommands that post entries.

use super::{AccountArgs, month_end, receivables};
use crate::commands::{Context, repeat::RepeatArgs};
use crate::display::{account_name, money};
use crate::failure::Failure;
use clap::{Args, Subcommand};
use jiff::civil::{Date, Time};
use millpool_proto::v1::{
    AccountKind, BillEarlierBookingsRequest, CorrectUsageRequest, PaymentDirection, RecordPaymentRequest,
    ReversePaymentRequest,
};
use millpool_tables::values::{self, flag};

/// The subcommands of `billing`.
#[derive(Subcommand, Debug)]
pub(crate) enum BillingCommand {
    /// List the billing months, with your balance and credit limit
    Months,
    Settlement(month_end::SettlementArgs),
    Close(month_end::CloseArgs),
    Pay(PayArgs),
    Reverse(ReverseArgs),
    Correct(CorrectArgs),
    Earlier(EarlierArgs),
    Journal(month_end::JournalArgs),
    Details(receivables::DetailsArgs),
    /// List unpaid balances by how long they are overdue
    Ageing,
}

pub(crate) async fn run(command: &BillingCommand, context: &mut Context<'_>) -> Result<(), Failure> {
    match command {
        BillingCommand::Months => month_end::months(context).await,
        BillingCommand::Settlement(args) => month_end::settlement(args, context).await,
        BillingCommand::Close(args) => month_end::close(args, context).await,
        BillingCommand::Pay(args) => pay(args, context).await,
        BillingCommand::Reverse(args) => reverse(args, context).await,
        BillingCommand::Correct(args) => correct(args, context).await,
        BillingCommand::Earlier(args) => earlier(args, context).await,
        BillingCommand::Journal(args) => month_end::journal(args, context).await,
        BillingCommand::Details(args) => receivables::details(args, context).await,
        BillingCommand::Ageing => receivables::ageing(context).await,
    }
}

/// Record a payment from a buyer, or to any other account.
#[derive(Args, Debug)]
#[command(
    after_help = "Example:\n  millpool billing pay --buyer tern --amount 1,234.56 --reference 20270205-0017"
)]
pub(crate) struct PayArgs {
    #[command(flatten)]
    account: AccountArgs,
    /// The amount, above 0
    #[arg(long, value_name = "CNY", allow_hyphen_values = true, value_parser = flag(payment_fen))]
    amount: i64,
    /// The bank's reference; an account accepts each one once
    #[arg(long, value_name = "TEXT")]
    reference: String,
    /// The money went the other way: to a buyer, or from any other account
    #[arg(long)]
    refund: bool,
    /// A note for the statement
    #[arg(long, value_name = "TEXT")]
    note: Option<String>,
    /// The day on which the bank booked it [default: today]
    #[arg(long, value_name = "DATE", value_parser = flag(values::date))]
    value_date: Option<Date>,
    /// Accept a payment that is questioned as a likely typing error
    #[arg(long)]
    confirm: bool,
    #[command(flatten)]
    repeat: RepeatArgs,
}

fn payment_fen(text: &str) -> Result<i64, String> {
    let accepted = "0.01 to 10,000,000,000 CNY with at most two decimals; use --refund for money that went the other way";
    values::some_money_fen(text).map_err(|_| accepted.to_owned())
}

async fn pay(args: &PayArgs, context: &mut Context<'_>) -> Result<(), Failure> {
    let account = args.account.required()?;
    let (direction, verb) = match (account.kind() == AccountKind::Buyer) != args.refund {
        true => (PaymentDirection::Received, "received from"),
        false => (PaymentDirection::PaidOut, "paid to"),
    };
    let what = format!("{} {verb} {}", money(args.amount), account_name(Some(&account)));
    let request = RecordPaymentRequest {
        request_id: context.request(&args.repeat).0,
        account: Some(account),
        amount_fen: args.amount,
        reference: args.reference.clone(),
        direction: direction.into(),
        confirmed: args.confirm,
        value_date: args.value_date.map(|day| day.to_string()).unwrap_or_default(),
        note: args.note.clone().unwrap_or_default(),
    };
    let paid = context.client()?.record_payment(request).await?;
    context.output.answer("RecordPaymentResponse", &paid, |output| {
        Ok(output.line(format!("Entry {}: {what}", paid.entry_id))?)
    })
}

/// Reverse a payment that was recorded by mistake.
#[derive(Args, Debug)]
pub(crate) struct ReverseArgs {
    #[command(flatten)]
    account: AccountArgs,
    /// The payment's reference
    #[arg(long, value_name = "TEXT")]
    reference: String,
    /// The reason, shown on the statement
    #[arg(long, value_name = "TEXT")]
    reason: String,
    #[command(flatten)]
    repeat: RepeatArgs,
}

async fn reverse(args: &ReverseArgs, context: &mut Context<'_>) -> Result<(), Failure> {
    let request = ReversePaymentRequest {
        account: Some(args.account.required()?),
        request_id: context.request(&args.repeat).0,
        reference: args.reference.clone(),
        reason: args.reason.clone(),
    };
    let reversed = context.client()?.reverse_payment(request).await?;
    context.output.answer("ReversePaymentResponse", &reversed, |output| {
        Ok(output.line(format!("Entry {}: payment {} reversed", reversed.entry_id, args.reference))?)
    })
}

/// Correct a finished operation's times; its charge is reversed and posted again.
#[derive(Args, Debug)]
#[command(
    after_help = "Example:\n  millpool billing correct b000042/0 --setup 20m --run 1h30m --reason 'finish reported late'"
)]
pub(crate) struct CorrectArgs {
    /// The booking and operation as 'millpool charges' shows them; b000042/0 is the first operation
    #[arg(value_parser = flag(operation))]
    operation: (String, u32),
    /// The setup time, changeover included
    #[arg(long, value_name = "DURATION", allow_hyphen_values = true, value_parser = flag(values::duration_s))]
    setup: u32,
    /// The run time of the whole lot
    #[arg(long, value_name = "DURATION", allow_hyphen_values = true, value_parser = flag(values::duration_s))]
    run: u32,
    /// The reason, which the buyer sees
    #[arg(long, value_name = "TEXT")]
    reason: String,
    #[command(flatten)]
    repeat: RepeatArgs,
}

fn operation(text: &str) -> Result<(String, u32), String> {
    let text = millpool_tables::text::narrow(text);
    let parts =
        text.split_once('/').and_then(|(booking, index)| Some((booking.to_owned(), index.parse().ok()?)));
    parts.ok_or_else(|| "a booking and an operation, e.g. b000042/0".to_owned())
}

async fn correct(args: &CorrectArgs, context: &mut Context<'_>) -> Result<(), Failure> {
    let (booking, operation) = &args.operation;
    let request = CorrectUsageRequest {
        request_id: context.request(&args.repeat).0,
        booking_id: booking.clone(),
        lot: 0,
        operation: *operation,
        setup_s: args.setup.into(),
        run_s: args.run.into(),
        reason: args.reason.clone(),
    };
    let corrected = context.client()?.correct_usage(request).await?;
    context.output.answer("CorrectUsageResponse", &corrected, |output| {
        Ok(output.line(format!("Corrected {booking}/{operation}; see 'millpool charges {booking}'."))?)
    })
}

/// Bill bookings that closed before billing began; without --post, only a preview.
#[derive(Args, Debug)]
pub(crate) struct EarlierArgs {
    /// Only bookings that closed on or after this day
    #[arg(long, value_name = "DATE", value_parser = flag(values::date))]
    since: Option<Date>,
    /// Post the charges in the open month
    #[arg(long)]
    post: bool,
    #[command(flatten)]
    repeat: RepeatArgs,
}

async fn earlier(args: &EarlierArgs, context: &mut Context<'_>) -> Result<(), Failure> {
    let (id, clock) =
        if args.post { context.request(&args.repeat) } else { args.repeat.request(&context.output.clock) };
    let since = args.since.map(|day| clock.zone.to_zoned_datetime(day.to_datetime(Time::MIN))).transpose();
    let since_s = since.map_err(|why| format!("--since: {why}"))?.map_or(0, |at| at.timestamp().as_second());
    let client = context.client()?;
    let bill = |request_id| {
        client.bill_earlier_bookings(BillEarlierBookingsRequest { request_id, since_s, preview: !args.post })
    };
    let mut all = bill(id.clone()).await?;
    while args.post && all.remaining > 0 {
        let batch = bill(format!("{id}-{}", all.bookings)).await?;
        all.bookings += batch.bookings;
        all.total_fen = all.total_fen.saturating_add(batch.total_fen);
        (all.header, all.remaining) = (batch.header, batch.remaining);
        if batch.bookings == 0 {
            break;
        }
    }
    context.output.answer("BillEarlierBookingsResponse", &all, |output| {
        let what = format!(
            "{} booking{} for {}",
            all.bookings,
            if all.bookings == 1 { "" } else { "s" },
            money(all.total_fen)
        );
        Ok(output.line(if args.post {
            format!("Billed {what}.")
        } else {
            format!("--post would bill {what}.")
        })?)
    })
}
