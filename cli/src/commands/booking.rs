//! `millpool book`, `confirm`, `show`, `list` and `cancel`: a buyer's bookings.

use super::details::{self, DetailsArgs, DrawingFiles};
use super::order_options::OrderFlags;
use super::pages::{LimitArgs, Part, gather, notice_rest};
use super::quote::{SAVED_DRAWINGS, assignments, in_words, notes};
use super::repeat::RepeatArgs;
use super::{Context, consequences, json_of, machine_names, references};
use crate::client::Client;
use crate::failure::Failure;
use crate::json;
use crate::output::{Output, Sheet, Tone};
use crate::{display, route};
use clap::{Args, ValueEnum};
use millpool_proto::v1::{
    BookRequest, Booking, BookingStatus, CancelBookingRequest, ConfirmBookingRequest, Delivery,
    GetBookingRequest, ListBookingsRequest, ListBookingsResponse, Machine, Objective, Option as Choice,
    Order, Page, Price, PriceLine, QuoteResponse, Terms,
};
use millpool_tables::values::{self, Clock, When, flag};
use serde_json::Value;
use std::path::{Path, PathBuf};

/// Book an order and print the promise.
#[derive(Args, Debug)]
#[command(after_help = "\
By default, this books an option that meets the due date, at the lowest price or up to 50 % more if that avoids a \
queue; --cheapest takes the lowest price in free time. If no option meets the due date, it books the cheapest that meets \
--by, or weighs price against delay if --by is not given. With a saved quote it books the option marked cheapest, \
which may be late. A saved option is booked as quoted while its time is still free; otherwise it is rescheduled, but \
never later or at a higher price than quoted.

Examples:
  millpool book --order bracket.toml --cheapest --by +35d --at-most 5000
  millpool book --order bracket.toml --drawing bracket.pdf --contact Purchasing --phone 023-5550100
  millpool quote --order bracket.toml --save quote.json
  millpool book --quote quote.json --option 2 --hold 2h
  millpool confirm b000042")]
pub(crate) struct BookArgs {
    #[command(flatten)]
    order: OrderFlags,
    /// A quote saved by 'millpool quote --save'
    #[arg(long, value_name = "FILE", conflicts_with_all = ["OrderArgs", "OptionArgs"], help_heading = "Choice")]
    quote: Option<PathBuf>,
    /// Book this option of the saved quote
    #[arg(long, value_name = "N", group = "choice", help_heading = "Choice",
          value_parser = clap::value_parser!(u32).range(1..))]
    option: Option<u32>,
    /// Choose the lowest price that meets the due date, or else --by
    #[arg(long, group = "choice", help_heading = "Choice")]
    cheapest: bool,
    /// Choose the earliest completion
    #[arg(long, group = "choice", help_heading = "Choice")]
    fastest: bool,
    /// Choose the lowest emissions that meet the due date, or else --by
    #[arg(long, group = "choice", help_heading = "Choice")]
    greenest: bool,
    /// Book only if promised by this time; a date alone means 00:00
    #[arg(long, value_name = "TIME", value_parser = flag(When::read), help_heading = "Terms")]
    by: Option<When>,
    /// Book only if the price is at most this, in CNY
    #[arg(long, value_name = "MONEY", value_parser = flag(values::some_money_fen), help_heading = "Terms")]
    at_most: Option<i64>,
    /// Hold the capacity for this long (at most 1d) instead of confirming; work starts after the hold period
    #[arg(long, value_name = "DURATION", value_parser = flag(values::some_duration_s), help_heading = "Terms")]
    hold: Option<u32>,
    /// Refuse the order if you already have a booking with its reference
    #[arg(long, help_heading = "Terms")]
    unique_reference: bool,
    #[command(flatten)]
    repeat: RepeatArgs,
    #[command(flatten)]
    order_details: DetailsArgs,
}

/// Books.
pub(crate) async fn book(args: &BookArgs, context: &mut Context<'_>) -> Result<(), Failure> {
    let (request_id, clock) = context.request(&args.repeat);
    let (mut order, option, saved_drawings) = match (&args.quote, args.option) {
        (Some(path), number) => kept_quote(path, number, objective(args), &clock)?,
        (None, None) => (
            super::parts::new_order(&args.order, &args.order_details, &clock, context).await?,
            None,
            Vec::new(),
        ),
        (None, Some(number)) => {
            return Err(Failure::Usage(format!(
                "--option {number} needs --quote FILE (from 'millpool quote --save FILE'); or use \
                 --cheapest, --fastest or --greenest"
            )));
        }
    };
    let terms = terms(args, option.as_ref(), &clock)?;
    args.order_details.apply(&mut order)?;
    let given = &args.order_details.drawings;
    let files = DrawingFiles::check(if given.is_empty() { &saved_drawings } else { given })?;
    let client = context.client()?;
    files.upload(&mut order, &client).await?;
    let request = BookRequest {
        request_id,
        order: Some(order),
        terms: Some(terms),
        option,
        hold_s: args.hold.unwrap_or(0),
        unique_reference: args.unique_reference,
        ..BookRequest::default()
    };
    let booked = client.book(request).await?;
    let machines = machine_names::for_table(context).await;
    context.output.answer("BookResponse", &booked, |output| {
        print(booked.booking.as_ref(), &machines, output)?;
        notes(&booked.notes, output)
    })
}

/// A saved quote's order, one option (by its number from 1, or the best by a measure) and the drawings to upload.
fn kept_quote(
    path: &Path,
    number: Option<u32>,
    measure: Objective,
    clock: &Clock,
) -> Result<(Order, Option<Choice>, Vec<PathBuf>), Failure> {
    let told = |error: String| format!("--quote {}: {error}", path.display());
    let mut kept = json::file(path)?;
    let drawings = kept.get(SAVED_DRAWINGS).cloned().map(serde_json::from_value::<Vec<PathBuf>>).transpose();
    let drawings = drawings.map_err(|error| told(format!("{SAVED_DRAWINGS}: {error}")))?.unwrap_or_default();
    let mut part =
        |name: &str| kept.get_mut(name).map(Value::take).ok_or_else(|| told(format!("'{name}' is missing")));
    let order = json::read("Order", part("order")?, clock).map_err(told)?;
    let options = serde_json::json!({ "options": part("options")? });
    let quote: QuoteResponse = json::read("QuoteResponse", options, clock).map_err(told)?;
    let option = match number {
        Some(number) => chosen(number, quote.options)?,
        None => best(measure, quote.options).map_err(told)?,
    };
    Ok((order, Some(option), drawings))
}

/// What was quoted is what is booked, also where only a measure is named.
fn best(measure: Objective, options: Vec<Choice>) -> Result<Choice, String> {
    let mut options = options.into_iter();
    options.find(|option| option.best_for().any(|best| best == measure)).ok_or_else(|| {
        format!("no option is marked {}; choose one with --option", display::objective(measure))
    })
}

fn chosen(number: u32, options: Vec<Choice>) -> Result<Choice, Failure> {
    let count = options.len();
    options.into_iter().nth(number as usize - 1).ok_or_else(|| {
        Failure::Usage(match count {
            0 => "--option: the quote has no options; run 'millpool quote' to see why".to_owned(),
            _ => format!("--option {number}: the quote has options 1 to {count}"),
        })
    })
}

/// What an option is taken for. Who takes one that is the best by no measure wants to be done so soon for that money.
fn aim(option: &Choice) -> Objective {
    let measures = [Objective::Cheapest, Objective::Greenest, Objective::Fastest];
    let is_best = |measure: &Objective| option.best_for().any(|best| best == *measure);
    measures.into_iter().find(is_best).unwrap_or(Objective::Fastest)
}

fn objective(args: &BookArgs) -> Objective {
    match (args.fastest, args.greenest) {
        (true, _) => Objective::Fastest,
        (_, true) => Objective::Greenest,
        _ => Objective::Cheapest,
    }
}

/// The terms: what was said, and never worse than the option that was chosen.
fn terms(args: &BookArgs, option: Option<&Choice>, clock: &Clock) -> Result<Terms, Failure> {
    let by = args.by.as_ref().map(|when| when.resolve_s(clock)).transpose();
    let by = by.map_err(|error| format!("--by: {error}"))?;
    let price = option.and_then(|option| option.price.as_ref()).map(|price| price.total_fen);
    // Who takes an option by its number wants what it is best for, also if it has to be placed anew.
    let by_number = option.filter(|_| args.option.is_some());
    let is_chosen = option.is_some() || args.cheapest || args.fastest || args.greenest;
    let objective = if is_chosen { by_number.map_or(objective(args), aim) } else { Objective::Unspecified };

    Ok(Terms {
        objective: objective.into(),
        promised_by_s: by.or(option.map(|option| option.promised_by_s)).unwrap_or(0),
        price_max_fen: args.at_most.or(price).unwrap_or(0),
    })
}

/// Confirm a held booking.
#[derive(Args, Debug)]
pub(crate) struct ConfirmArgs {
    /// The held booking, e.g. b000042
    booking: String,
    #[command(flatten)]
    repeat: RepeatArgs,
}

/// Confirms.
pub(crate) async fn confirm(args: &ConfirmArgs, context: &mut Context<'_>) -> Result<(), Failure> {
    let (request_id, _) = context.request(&args.repeat);
    let request = ConfirmBookingRequest { request_id, booking_id: args.booking.clone() };
    let answer = context.client()?.confirm_booking(request).await?;
    let machines = machine_names::for_table(context).await;
    context
        .output
        .answer("ConfirmBookingResponse", &answer, |output| print(answer.booking.as_ref(), &machines, output))
}

/// Show a booking with its promise, operations, details and disturbances.
#[derive(Args, Debug)]
pub(crate) struct ShowArgs {
    /// The booking, e.g. b000042
    #[arg(required_unless_present = "reference")]
    booking: Option<String>,
    /// Find it by your reference, e.g. a purchase order number
    #[arg(long, value_name = "TEXT", conflicts_with = "booking", value_parser = references::read)]
    reference: Option<String>,
}

/// Shows one booking.
pub(crate) async fn show(args: &ShowArgs, context: &mut Context<'_>) -> Result<(), Failure> {
    let id = match &args.reference {
        Some(reference) => references::booking_id(reference, context).await?,
        None => args.booking.clone().unwrap_or_default(),
    };

    let request = GetBookingRequest { booking_id: id.clone(), consistency: None };
    let answer = context.client()?.get_booking(request).await?;
    let machines = machine_names::for_table(context).await;
    context
        .output
        .answer("GetBookingResponse", &answer, |output| print(answer.booking.as_ref(), &machines, output))?;
    super::insights::print_forecast(&id, context).await?;
    super::billing::statement::print_charged(answer.booking.as_ref(), context).await
}

/// Cancel a booking that has not started and release its machine time.
///
/// Work that is due may already have started, and an offline plant may start it up to a day early. Only an operator can
/// cancel such work, or work in progress.
#[derive(Args, Debug)]
pub(crate) struct CancelArgs {
    /// The booking, e.g. b000042
    booking: String,
    /// Reason, at most 200 characters; it is not stored with the booking
    #[arg(long, value_name = "TEXT", default_value = "")]
    reason: String,
    /// Show what cancelling would cost now without changing anything
    #[arg(long)]
    dry_run: bool,
    #[command(flatten)]
    repeat: RepeatArgs,
}

/// Cancels.
pub(crate) async fn cancel(args: &CancelArgs, context: &mut Context<'_>) -> Result<(), Failure> {
    if args.dry_run {
        return consequences::of_cancelling(&args.booking, context).await;
    }
    let (request_id, _) = context.request(&args.repeat);
    let request =
        CancelBookingRequest { request_id, booking_id: args.booking.clone(), reason: args.reason.clone() };
    let answer = context.client()?.cancel_booking(request).await?;
    let machines = machine_names::for_table(context).await;
    context.output.answer("CancelBookingResponse", &answer, |output| {
        print(answer.booking.as_ref(), &machines, output)
    })?;
    super::billing::statement::print_charged(answer.booking.as_ref(), context).await
}

/// Where a booking stands, as a filter.
#[derive(Clone, Copy, Debug, ValueEnum)]
enum Status {
    Held,
    Confirmed,
    Completed,
    Cancelled,
    Expired,
}

/// List bookings.
#[derive(Args, Debug)]
#[command(after_help = "--json output is written page by page, and is complete only if the exit code is 0.")]
pub(crate) struct ListArgs {
    /// Only bookings with this status
    #[arg(long, value_enum)]
    status: Option<Status>,
    /// Only bookings whose promise is at risk
    #[arg(long)]
    at_risk: bool,
    /// Only bookings with this reference
    #[arg(long, value_name = "TEXT", value_parser = references::read)]
    reference: Option<String>,
    /// Start with the newest booking
    #[arg(long)]
    newest_first: bool,
    #[command(flatten)]
    limit: LimitArgs,
}

/// Lists bookings.
pub(crate) async fn list(args: &ListArgs, context: &mut Context<'_>) -> Result<(), Failure> {
    let (client, output) = (context.client()?, &mut context.output);
    if output.json {
        return list_json(args, &client, output).await;
    }
    let (_, bookings, rest) = gather(args.limit, |page| fetch(args, &client, page)).await?;
    let sheet = sheet(&bookings, output);
    output.sheet(&sheet)?;
    notice_rest(bookings.len(), &rest, output)
}

/// What the JSON of a list of bookings begins with.
const BOOKINGS: &str = "{\n  \"bookings\": [";

/// Writes the whole answer, but page by page: the JSON of all bookings at once takes gigabytes.
async fn list_json(args: &ListArgs, client: &Client, output: &mut Output<'_>) -> Result<(), Failure> {
    let mut before = BOOKINGS;
    let (header, written, next_page_token) = gather(args.limit, async |page| {
        let (header, bookings, next) = fetch(args, client, page).await?;
        for booking in &bookings {
            let indented = format!("{:#}", json_of("Booking", booking)?).replace('\n', "\n    ");
            write!(output.answers, "{before}\n    {indented}")?;
            before = ",";
        }
        Ok((header, vec![(); bookings.len()], next))
    })
    .await?;
    let none = ListBookingsResponse { header, bookings: Vec::new(), next_page_token };
    let end = format!("{:#}", json_of("ListBookingsResponse", &none)?);
    let end = if written.is_empty() { end } else { end.replace(BOOKINGS, "\n  ") };
    output.line(end)?;
    notice_rest(written.len(), &none.next_page_token, output)
}

/// A page of the bookings that are asked for.
async fn fetch(args: &ListArgs, client: &Client, page: Page) -> Result<Part<Booking>, Failure> {
    let status = match args.status {
        None => BookingStatus::Unspecified,
        Some(Status::Held) => BookingStatus::Held,
        Some(Status::Confirmed) => BookingStatus::Confirmed,
        Some(Status::Completed) => BookingStatus::Completed,
        Some(Status::Cancelled) => BookingStatus::Cancelled,
        Some(Status::Expired) => BookingStatus::Expired,
    };
    let request = ListBookingsRequest {
        status: status.into(),
        at_risk_only: args.at_risk,
        newest_first: args.newest_first,
        reference: args.reference.clone().unwrap_or_default(),
        page: Some(page),
        with_charges: true,
        ..ListBookingsRequest::default()
    };
    let answer = client.list_bookings(request).await?;
    Ok((answer.header, answer.bookings, answer.next_page_token))
}

fn sheet(bookings: &[Booking], output: &Output) -> Sheet {
    let mut sheet = Sheet::new(&[
        "BOOKING",
        "REFERENCE",
        "STATUS",
        "STAGE",
        ">PIECES",
        "MATERIAL",
        "PLANNED END",
        "LATE BY",
        "PROMISED BY",
        ">MAX PRICE",
        ">DUE AT MOST",
        ">CHARGED",
    ]);
    for booking in bookings {
        let order = booking.order.clone().unwrap_or_default();
        let promise = booking.promise.as_ref();
        sheet.toned(vec![
            (Tone::Strong, booking.id.clone()),
            (Tone::Plain, order.reference),
            status(booking),
            (Tone::Plain, display::order_stage(booking.stage())),
            (Tone::Plain, pieces(booking)),
            (Tone::Plain, order.material),
            (Tone::Plain, display::time(booking.completes_at_s, &output.clock)),
            (Tone::Warn, late_by(booking)),
            (Tone::Plain, display::time(promise.map_or(0, |promise| promise.by_s), &output.clock)),
            (
                Tone::Plain,
                promise
                    .and_then(|promise| promise.price)
                    .map_or_else(String::new, |price| display::money(price.total_fen)),
            ),
            (
                Tone::Plain,
                booking.delivery.map_or_else(String::new, |delivery| display::money(delivery.amount_due_fen)),
            ),
            (Tone::Plain, booking.charged_fen.map_or_else(String::new, display::money)),
        ]);
    }
    sheet.drop_if_empty(&["STAGE", "LATE BY", "DUE AT MOST", "CHARGED"]);
    sheet
}

/// The delivery of a booking, if it has fewer good pieces than were ordered.
fn short_delivery(booking: &Booking) -> Option<Delivery> {
    booking
        .delivery
        .filter(|delivery| booking.order.as_ref().is_some_and(|order| delivery.pieces_good < order.quantity))
}

/// The ordered pieces: "500", or "400 of 500" after a short delivery.
fn pieces(booking: &Booking) -> String {
    if booking.order.iter().flat_map(|order| &order.options).any(|options| options.slot.is_some()) {
        return "hourly".to_owned();
    }
    let ordered = display::grouped(booking.order.as_ref().map_or(0, |order| order.quantity.into()));
    match short_delivery(booking) {
        Some(delivery) => format!("{} of {ordered}", display::grouped(delivery.pieces_good.into())),
        None => ordered,
    }
}

/// How long after its due date a booking completes. Empty if it is on time, cancelled or expired.
pub(super) fn late_by(booking: &Booking) -> String {
    let is_dropped = matches!(booking.status(), BookingStatus::Cancelled | BookingStatus::Expired);
    match booking.order.as_ref().map(|order| order.due_s) {
        Some(due_s) if !is_dropped && (1..booking.completes_at_s).contains(&due_s) => {
            display::duration(booking.completes_at_s - due_s)
        }
        _ => String::new(),
    }
}

fn delivered(booking: &Booking) -> String {
    let Some(delivery) = booking.delivery else { return String::new() };
    let accepted = if delivery.accepted_short { ", accepted" } else { "" };
    format!(
        "{} pieces{accepted}; amount due at most {}",
        pieces(booking),
        display::money(delivery.amount_due_fen)
    )
}

/// A booking's status in words, and the tone that it calls for.
pub(crate) fn status(booking: &Booking) -> (Tone, String) {
    let words = display::booking_status(booking.status());
    if booking.late_s > 0 {
        return (Tone::Bad, format!("{words}, {}", display::late(booking.late_s)));
    }
    if booking.at_risk {
        return (Tone::Bad, format!("{words}, at risk"));
    }
    if short_delivery(booking).is_some_and(|delivery| !delivery.accepted_short) {
        return (Tone::Warn, format!("{words}, short"));
    }
    let tone = match booking.status() {
        BookingStatus::Held => Tone::Warn,
        BookingStatus::Confirmed | BookingStatus::Completed => Tone::Good,
        _ => Tone::Faint,
    };
    (tone, words.to_owned())
}

/// Prints a booking for people.
pub(super) fn print(
    booking: Option<&Booking>,
    machines: &[Machine],
    output: &mut Output,
) -> Result<(), Failure> {
    let Some(booking) = booking else { return Ok(()) };
    let clock = output.clock.clone();
    let at = |s: i64| format!("{} ({})", display::time(s, &clock), display::relative(s, &clock));
    let order = booking.order.clone().unwrap_or_default();
    let (tone, words) = status(booking);
    let heading = format!("{}  {}", output.paint(Tone::Strong, &booking.id), output.paint(tone, &words));
    output.line(heading)?;
    if let Some(slot) = order.options.as_ref().and_then(|options| options.slot.as_ref()) {
        return print_slot(booking, &order, slot, machines, output);
    }
    let held = booking.status() == BookingStatus::Held;
    let promise = booking.promise.as_ref().map_or_else(String::new, |promise| {
        let price = promise.price.unwrap_or_default();
        format!("done by {}, for at most {}", at(promise.by_s), price_in_words(&price, &booking.price_lines))
    });
    let carbon = booking.promise.as_ref().and_then(|promise| promise.carbon.as_ref());
    let carbon = carbon.map_or_else(String::new, |carbon| {
        format!("{} CO2e as quoted ({})", display::carbon(carbon.total_g), carbon.grid_factors.join(", "))
    });
    let or_nothing = |s: i64| if s == 0 { String::new() } else { at(s) };
    let booked = match booking.created_at_s {
        0 => String::new(),
        at_s => display::past_time(at_s, &clock),
    };
    output.particulars(&[
        ("stage", display::order_stage(booking.stage())),
        ("reference", order.reference.clone()),
        ("order", in_words(&order)),
        ("initial wait", route::wait_in_words(order.wait_before_s, &order.outside_step_before)),
        ("due", or_nothing(order.due_s)),
        ("deadline", or_nothing(order.deadline_s)),
        (if held { "held promise" } else { "promise" }, promise),
        ("planned", planned(booking, &at)),
        ("late by", late_by(booking)),
        ("delivered", delivered(booking)),
        ("carbon", carbon),
        ("hold expires", or_nothing(booking.hold_expires_at_s)),
        ("booked", booked),
    ])?;
    output.particulars(&super::billing::terms::rows(booking.commercial_terms))?;
    if !booking.assignments.is_empty() {
        output.line("")?;
        let mut sheet = assignments(&order, &booking.assignments, output, true);
        sheet.name_machines(machines);
        output.sheet(&sheet)?;
    }
    details::print(&order, output)?;
    if !booking.disturbances.is_empty() {
        output.line("\nDisturbances")?;
        let sheet = disturbances(booking, machines, output);
        output.sheet(&sheet)?;
    }
    if short_delivery(booking).is_some_and(|delivery| !delivery.accepted_short) {
        let id = &booking.id;
        output.line(format!(
            "\nTo accept the good pieces, or to have the rest remade:\n  millpool delivery accept {id}\n  \
             millpool delivery remake {id}"
        ))?;
    }
    if held {
        output.line(format!("\nTo confirm it:\n  millpool confirm {}", booking.id))?;
    }
    Ok(())
}

fn print_slot(
    booking: &Booking,
    order: &Order,
    slot: &millpool_proto::v1::HourlySlot,
    machines: &[Machine],
    output: &mut Output,
) -> Result<(), Failure> {
    let period = |(start, end)| {
        format!("{} to {}", display::time(start, &output.clock), display::time(end, &output.clock))
    };
    let (id, booked) = (&booking.id, (slot.start_s, slot.end_s));
    let placed = booking.assignments.first().map(|it| (it.start_s + i64::from(it.changeover_s), it.end_s));
    let price = booking.promise.as_ref().and_then(|promise| promise.price).unwrap_or_default();
    let rows = [
        ("reference", order.reference.clone()),
        ("machine", machine_names::label(machines, &slot.machine_id)),
        ("by the hour", period(booked)),
        ("changed to", placed.filter(|placed| *placed != booked).map(period).unwrap_or_default()),
        ("price", price_in_words(&price, &booking.price_lines)),
    ];
    output.particulars(&rows)?;
    output.particulars(&super::billing::terms::rows(booking.commercial_terms))?;
    details::print(order, output)?;
    if !booking.disturbances.is_empty() {
        output.line("\nDisturbances")?;
        output.sheet(&disturbances(booking, machines, output))?;
    }
    if booking.at_risk {
        output.line(format!(
            "\nYou can cancel free, or choose another slot:\n  millpool slots list --replace {id}"
        ))?;
    } else if slot.allows_remote && booking.status() == BookingStatus::Confirmed {
        output.line(format!("\nTo operate the machine in that time:\n  millpool remote open {id}"))?;
    }
    Ok(())
}

fn price_in_words(price: &Price, lines: &[PriceLine]) -> String {
    if !lines.is_empty() {
        return format!("{} ({})", display::money(price.total_fen), display::price_lines(lines).join(", "));
    }

    format!(
        "{} ({}, {} setup, {} transport)",
        display::money(price.total_fen),
        display::processing(price),
        display::amount(price.setup_fen),
        display::amount(price.transport_fen)
    )
}

fn planned(booking: &Booking, at: &impl Fn(i64) -> String) -> String {
    let open = matches!(booking.status(), BookingStatus::Held | BookingStatus::Confirmed);
    match (booking.completes_at_s, booking.promise.as_ref()) {
        (0, _) if open => "an operation is unscheduled".to_owned(),
        (0, _) => String::new(),
        (done, Some(promise)) if done > promise.by_s => {
            format!("done {}, {} after the promise", at(done), display::duration(done - promise.by_s))
        }
        (done, _) => format!("done {}", at(done)),
    }
}

fn disturbances(booking: &Booking, machines: &[Machine], output: &Output) -> Sheet {
    let mut sheet = Sheet::new(&["TIME", "KIND", "MACHINE", "OP", "REASON"]);
    for disturbance in &booking.disturbances {
        sheet.row([
            display::time(disturbance.at_s, &output.clock),
            display::disturbance_cause(disturbance.cause(), disturbance.kind()),
            disturbance.machine_id.clone(),
            disturbance.operation.to_string(),
            disturbance.reason.clone(),
        ]);
    }
    sheet.name_machines(machines);
    sheet
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_option_is_wanted_for_what_it_is_best_for_or_else_as_soon_as_for_that_money() {
        for (best_for, wanted) in [
            (vec![], Objective::Fastest),
            (vec![Objective::Greenest], Objective::Greenest),
            (vec![Objective::Fastest, Objective::Cheapest], Objective::Cheapest),
        ] {
            let best_for = best_for.into_iter().map(i32::from).collect();
            assert_eq!(aim(&Choice { best_for, ..Choice::default() }), wanted);
        }
    }
}
