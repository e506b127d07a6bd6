//! `millpool amend` and `millpool delivery`: changes to a booking after it was made.

use super::Desk;
use super::booking::{late_by, print};
use super::quote::{assignments, notes};
use super::repeat::RepeatArgs;
use crate::failure::Failure;
use crate::order::OrderArgs;
use crate::output::{Output, Sheet, Tone};
use crate::written::{self, Clock, When, flag};
use crate::{route, shown};
use clap::{Args, Subcommand};
use millpool_proto::v1::{
    AmendBookingRequest, Booking, GetBookingRequest, Objective, ResolveShortDeliveryRequest,
    ShortDeliveryChoice, Terms,
};

/// Changes a booking's order and gives a new promise. If that is refused, the old promise stands.
#[derive(Args, Debug)]
#[command(
    mut_group("OrderArgs", |group| group.required(true)),
    after_help = "\
Flags change the booked order; --order FILE replaces it. Once work may have begun, only the reference, the due date, the \
deadline and the budget can change, and the quantity can only rise.

Examples:
  millpool amend b000042 --quantity 600 --dry-run
  millpool amend b000042 --quantity 600 --machines-max auto --by 2027-01-20 --at-most 40000
  millpool amend b000042 --op 'lathe run=6m' --op 'heat-treatment wait=2d' --op 'grinder run=3m'"
)]
pub struct AmendArgs {
    /// The booking, e.g. b000042
    booking: String,
    /// Show the result and change nothing
    #[arg(long, alias = "preview")]
    dry_run: bool,
    #[command(flatten)]
    order: OrderArgs,
    /// Take the lowest price that meets the due date (the default)
    #[arg(long, group = "choice", help_heading = "Choice")]
    cheapest: bool,
    /// Take the earliest completion
    #[arg(long, group = "choice", help_heading = "Choice")]
    fastest: bool,
    /// Take the least carbon that meets the due date
    #[arg(long, group = "choice", help_heading = "Choice")]
    greenest: bool,
    /// Only if the new promise is no later than this
    #[arg(long, value_name = "TIME", value_parser = flag(When::read), help_heading = "Terms")]
    by: Option<When>,
    /// Only if the whole order then costs no more than this, CNY
    #[arg(long, value_name = "MONEY", value_parser = flag(written::some_money_fen), help_heading = "Terms")]
    at_most: Option<i64>,
    #[command(flatten)]
    repeat: RepeatArgs,
}

/// The request id and clock of a change. A dry run writes nothing, so it has no id.
fn request(desk: &Desk<'_>, repeat: &RepeatArgs, dry_run: bool) -> (String, Clock) {
    if dry_run { (String::new(), desk.output.clock.clone()) } else { desk.request(repeat) }
}

/// Runs `amend`.
pub async fn amend(args: &AmendArgs, desk: &mut Desk<'_>) -> Result<(), Failure> {
    let ((request_id, clock), client) = (request(desk, &args.repeat, args.dry_run), desk.client()?);
    let booking_id = args.booking.clone();
    let before =
        client.get_booking(GetBookingRequest { booking_id: booking_id.clone(), consistency: None }).await?;
    let before = before.booking.unwrap_or_default();
    let order = args.order.amend(before.order.clone().unwrap_or_default(), &clock)?;
    let by = args.by.as_ref().map(|when| when.resolve_s(&clock)).transpose();
    let objective = match (args.fastest, args.greenest) {
        (true, _) => Objective::Fastest,
        (_, true) => Objective::Greenest,
        _ => Objective::Cheapest,
    };
    let terms = Terms {
        objective: objective.into(),
        promised_by_s: by.map_err(|error| format!("--by: {error}"))?.unwrap_or(0),
        price_max_fen: args.at_most.unwrap_or(0),
    };
    let request = AmendBookingRequest {
        request_id,
        booking_id,
        order: Some(order),
        terms: Some(terms),
        preview: args.dry_run,
    };
    let answer = client.amend_booking(request).await?;
    desk.output.answer("AmendBookingResponse", &answer, |output| {
        let after = answer.booking.clone().unwrap_or_default();
        let heading = if args.dry_run { "would be amended" } else { "amended" };
        output.line(format!("{}  {heading}\n", output.paint(Tone::Strong, &after.id)))?;
        output.sheet(&comparison(&before, &after, &output.clock))?;
        output.line("")?;
        output.sheet(&assignments(
            &after.order.clone().unwrap_or_default(),
            &after.assignments,
            output,
            true,
        ))?;
        notes(&answer.notes, output)?;
        if args.dry_run { how_to_apply(&after, output) } else { Ok(()) }
    })
}

/// The promise before and after, with every other field that changed.
fn comparison(before: &Booking, after: &Booking, clock: &Clock) -> Sheet {
    const ALWAYS: [&str; 4] = ["pieces", "done by plan", "promised by", "at most"];
    let fields = |booking: &Booking| {
        let (order, promise) =
            (booking.order.clone().unwrap_or_default(), booking.promise.clone().unwrap_or_default());
        [
            ("reference", order.reference.clone()),
            ("pieces", shown::grouped(order.quantity.into())),
            ("material", order.material.clone()),
            ("size, mm", shown::size(order.size.as_ref())),
            ("mass", shown::mass(order.mass_g)),
            ("route", route::in_words(&order)),
            ("most sub-lots", order.machines_max.max(1).to_string()),
            ("excluded plants", order.excluded_plants.join(", ")),
            ("budget", if order.budget_fen == 0 { String::new() } else { shown::money(order.budget_fen) }),
            ("release", shown::time(order.release_s, clock)),
            ("wanted by", shown::time(order.due_s, clock)),
            ("no use after", shown::time(order.deadline_s, clock)),
            ("done by plan", shown::time(booking.completes_at_s, clock)),
            ("late by", late_by(booking)),
            ("promised by", shown::time(promise.by_s, clock)),
            ("at most", shown::money(promise.price.unwrap_or_default().total_fen)),
        ]
    };
    let mut sheet = Sheet::new(&["", "BEFORE", "AFTER"]);
    for ((name, was), (_, is)) in fields(before).into_iter().zip(fields(after)) {
        let tone = if was == is { Tone::Plain } else { Tone::Strong };
        if was != is || ALWAYS.contains(&name) {
            sheet.toned(vec![(Tone::Faint, name.to_owned()), (Tone::Plain, was), (tone, is)]);
        }
    }
    sheet
}

fn how_to_apply(after: &Booking, output: &mut Output) -> Result<(), Failure> {
    let promise = after.promise.clone().unwrap_or_default();
    let by = shown::time(promise.by_s, &output.clock);
    let price = shown::amount(promise.price.unwrap_or_default().total_fen.max(1));
    Ok(output.line(format!(
        "\nNothing has changed. To amend it on terms no worse than these, replace --dry-run with:\n  \
         --by '{by}' --at-most {price}"
    ))?)
}

/// What a buyer does about a short delivery.
#[derive(Subcommand, Debug)]
pub enum DeliveryCommand {
    /// Accepts the good pieces, and pays for those
    Accept(DeliveryArgs),
    /// Has the missing pieces remade, within the promised price
    Remake(DeliveryArgs),
}

/// A booking that was delivered short.
#[derive(Args, Debug)]
pub struct DeliveryArgs {
    /// The booking, e.g. b000042
    booking: String,
    /// Show the result and change nothing
    #[arg(long, alias = "preview")]
    dry_run: bool,
    #[command(flatten)]
    repeat: RepeatArgs,
}

/// Runs `delivery`.
pub async fn delivery(command: &DeliveryCommand, desk: &mut Desk<'_>) -> Result<(), Failure> {
    let (args, choice) = match command {
        DeliveryCommand::Accept(args) => (args, ShortDeliveryChoice::Accept),
        DeliveryCommand::Remake(args) => (args, ShortDeliveryChoice::Remake),
    };
    let request = ResolveShortDeliveryRequest {
        request_id: request(desk, &args.repeat, args.dry_run).0,
        booking_id: args.booking.clone(),
        choice: choice.into(),
        preview: args.dry_run,
    };
    let answer = desk.client()?.resolve_short_delivery(request).await?;
    desk.output.answer("ResolveShortDeliveryResponse", &answer, |output| {
        print(answer.booking.as_ref(), output)?;
        if args.dry_run {
            output.line("\nNothing has changed. Repeat the command without --dry-run to apply it.")?;
        }
        Ok(())
    })
}
