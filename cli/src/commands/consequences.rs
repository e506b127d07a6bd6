//! What `--dry-run` says about money.

use super::quote::in_words;
use crate::commands::Context;
use crate::display::{self, amount, money};
use crate::failure::Failure;
use crate::output::{Output, Sheet, Tone};
use crate::route;
use millpool_proto::v1::{AccountKind, Consequence, Fulfilment, GetFulfilmentRequest};
use millpool_tables::billing::kinds;
use millpool_tables::write::Language;

const NOTHING_CHANGED: &str = "Nothing has changed. Repeat the command without --dry-run to apply it.";

/// Ends a dry run: each company's lines and totals, and how to go on.
pub(super) fn print(consequences: &[Consequence], output: &mut Output) -> Result<(), Failure> {
    consequences.iter().try_for_each(|consequence| print_one(consequence, output))?;
    if consequences.is_empty() {
        output.line("\nNo charge or credit is shown for this step.")?;
    }
    Ok(output.line(format!("\n{NOTHING_CHANGED}"))?)
}

fn print_one(consequence: &Consequence, output: &mut Output) -> Result<(), Failure> {
    let is_buyer = consequence.account.as_ref().is_some_and(|account| account.kind() == AccountKind::Buyer);
    let change = |fen: i64| {
        let (verb, direction) =
            (if is_buyer { "pays" } else { "earns" }, if fen > 0 { "more" } else { "less" });
        if fen == 0 {
            "no change".to_owned()
        } else {
            format!("{verb} {} {direction}", money(fen.saturating_abs()))
        }
    };
    output.line(format!("\n{}", consequence.name))?;
    output.particulars(&[
        ("posted now", change(consequence.posted_fen)),
        ("for work not charged yet", change(consequence.expected_fen)),
    ])?;
    if consequence.lines.is_empty() {
        return Ok(());
    }
    let mut sheet = Sheet::new(&["POSTED NOW", ">CNY", "CAUSE"]);
    for line in &consequence.lines {
        let kind = kinds::name(line.kind(), line.detail.as_ref(), Language::English);
        sheet.row([kind, amount(line.fen), kinds::note(&line.note, line.detail.as_ref()).to_owned()]);
    }
    sheet.drop_if_empty(&["CAUSE"]);
    output.line("")?;
    Ok(output.sheet(&sheet)?)
}

/// Runs `cancel --dry-run`.
pub(crate) async fn of_cancelling(booking_id: &str, context: &mut Context<'_>) -> Result<(), Failure> {
    let request = GetFulfilmentRequest {
        booking_id: booking_id.to_owned(),
        preview_cancellation: true,
        ..Default::default()
    };
    let response = context.client()?.get_fulfilment(request).await?;

    context.output.answer("GetFulfilmentResponse", &response, |output| {
        response.fulfilment.iter().try_for_each(|booking| print_heading(booking, output))?;
        print(&response.consequences, output)
    })
}

/// The booking that a preview or a timeline is about.
pub(super) fn print_heading(booking: &Fulfilment, output: &mut Output) -> Result<(), Failure> {
    let (order, id) =
        (booking.order.clone().unwrap_or_default(), output.paint(Tone::Strong, &booking.booking_id));
    output.line(format!("{id}  {}", display::booking_status(booking.status())))?;
    Ok(output.particulars(&[
        ("stage", display::order_stage(booking.stage())),
        ("reference", order.reference.clone()),
        ("order", in_words(&order)),
        ("route", route::in_words(&order).replace('\n', "; ")),
        ("promised by", display::time(booking.promised_by_s, &output.clock)),
        ("late", lateness(booking, output).unwrap_or_default()),
        ("maximum price", if booking.price_fen == 0 { String::new() } else { money(booking.price_fen) }),
    ])?)
}

/// A promise never passes the deadline, so the plan can end after it.
fn lateness(booking: &Fulfilment, output: &Output) -> Option<String> {
    let end =
        booking.jobs.iter().flat_map(|job| &job.assignments).map(|assignment| assignment.end_s).max()?;
    let planned = end + i64::from(booking.order.as_ref()?.route.last()?.wait_s);
    let is_late =
        booking.status() == millpool_proto::v1::BookingStatus::Confirmed && planned > booking.promised_by_s;

    let ready = display::time(planned, &output.clock);
    is_late.then(|| format!("ready only at {ready}; a delay that the buyer approves earns no late credit"))
}
