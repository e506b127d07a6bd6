//! `millpool amend` and `millpool delivery`: changes to a booking after it was made.

use super::booking::{late_by, print};
use super::details::{self, DetailsArgs, DrawingFiles};
use super::order_options::{self, OrderFlags};
use super::quote::{assignments, notes};
use super::repeat::RepeatArgs;
use super::{Context, machine_names};
use crate::failure::Failure;
use crate::output::{Output, Sheet, Tone};
use crate::{display, json, route};
use clap::{Args, Subcommand};
use millpool_proto::v1::{
    AmendBookingRequest, Booking, GetBookingRequest, Objective, ResolveShortDeliveryRequest,
    ShortDeliveryChoice, Terms,
};
use millpool_tables::values::{self, Clock, When, flag};

/// Change a booking's order and get a new promise; if refused, the old promise stands.
#[derive(Args, Debug)]
#[command(
    mut_group("OrderArgs", |group| group.required(true).args(DetailsArgs::IDS).args(order_options::ids())),
    after_help = "\
Flags change the booked order; --order FILE replaces it. Drawings, contact, address and note are kept unless you \
give new ones, and --drawing replaces all drawings. Once work may have started, the route and workpiece are fixed \
and the quantity can only increase; the reference, details, due date, deadline and budget can still change.

Examples:
  millpool amend b000042 --quantity 600 --dry-run
  millpool amend b000042 --with-material --with-delivery=false
  millpool amend b000042 --drawing bracket-v2.pdf --deliver-to 'Gate 3, Acme Pumps'
  millpool amend b000042 --quantity 600 --machines-max auto --by +40d --at-most 40000
  millpool amend b000042 --op 'lathe run=6m' --op 'heat-treatment wait=2d' --op 'grinder run=3m'"
)]
pub(crate) struct AmendArgs {
    /// The booking, e.g. b000042
    booking: String,
    /// Show the result without changing anything
    #[arg(long)]
    dry_run: bool,
    /// The order as you read it, from 'millpool show --json | jq .booking.order'; refuse if it has changed since
    #[arg(long, value_name = "FILE")]
    base: Option<std::path::PathBuf>,
    #[command(flatten)]
    order: OrderFlags,
    /// Choose the lowest price that meets the due date [default: the booking's own choice]
    #[arg(long, group = "choice", help_heading = "Choice")]
    cheapest: bool,
    /// Choose the earliest completion
    #[arg(long, group = "choice", help_heading = "Choice")]
    fastest: bool,
    /// Choose the lowest emissions that meet the due date
    #[arg(long, group = "choice", help_heading = "Choice")]
    greenest: bool,
    /// Amend only if the new promise is no later than this
    #[arg(long, value_name = "TIME", value_parser = flag(When::read), help_heading = "Terms")]
    by: Option<When>,
    /// Amend only if the new total price is at most this, in CNY
    #[arg(long, value_name = "MONEY", value_parser = flag(values::some_money_fen), help_heading = "Terms")]
    at_most: Option<i64>,
    /// Accept a fee of up to this for machine time that the change frees, in CNY; --dry-run shows it
    #[arg(long, value_name = "MONEY", value_parser = flag(values::money_fen), help_heading = "Terms")]
    fee_at_most: Option<i64>,
    #[command(flatten)]
    repeat: RepeatArgs,
    #[command(flatten)]
    order_details: DetailsArgs,
}

/// The request id and clock of a change. A dry run writes nothing, so it has no id.
fn request(context: &Context<'_>, repeat: &RepeatArgs, dry_run: bool) -> (String, Clock) {
    if dry_run { (String::new(), context.output.clock.clone()) } else { context.request(repeat) }
}

/// Runs `amend`.
pub(crate) async fn amend(args: &AmendArgs, context: &mut Context<'_>) -> Result<(), Failure> {
    let ((request_id, clock), client) = (request(context, &args.repeat, args.dry_run), context.client()?);
    let files = DrawingFiles::check(&args.order_details.drawings)?;
    let booking_id = args.booking.clone();
    let before =
        client.get_booking(GetBookingRequest { booking_id: booking_id.clone(), consistency: None }).await?;
    let before = before.booking.unwrap_or_default();
    let base_order = match &args.base {
        Some(path) => Some(
            json::read("Order", json::file(path)?, &clock)
                .map_err(|error| format!("--base {}: {error}", path.display()))?,
        ),
        None => before.order.clone(),
    };
    let mut order = args.order.amend(before.order.clone().unwrap_or_default(), &clock)?;
    args.order_details.apply(&mut order)?;
    let by = args.by.as_ref().map(|when| when.resolve_s(&clock)).transpose();
    let objective = match (args.fastest, args.greenest) {
        (true, _) => Objective::Fastest,
        (_, true) => Objective::Greenest,
        _ if args.cheapest => Objective::Cheapest,
        _ => Objective::Unspecified,
    };
    let terms = Terms {
        objective: objective.into(),
        promised_by_s: by.map_err(|error| format!("--by: {error}"))?.unwrap_or(0),
        price_max_fen: args.at_most.unwrap_or(0),
    };
    if !args.dry_run {
        files.upload(&mut order, &client).await?;
    } else if !args.order_details.drawings.is_empty() {
        context.output.notice("The drawings are valid. A dry run does not upload or show them.")?;
    }
    let request = AmendBookingRequest {
        base_order,
        request_id,
        booking_id,
        order: Some(order.clone()),
        terms: Some(terms),
        preview: args.dry_run,
        fee_max_fen: args.fee_at_most.unwrap_or(0),
    };
    let answer = client.amend_booking(request).await;
    if answer.as_ref().is_err_and(|error| error.metadata("field") == Some("fee_max_fen")) {
        context
            .output
            .notice("This change has a fee. See it with --dry-run, and accept it with --fee-at-most.")?;
    }
    let answer = answer?;
    let machines = machine_names::for_table(context).await;
    context.output.answer("AmendBookingResponse", &answer, |output| {
        let after = answer.booking.clone().unwrap_or_default();
        let heading = if args.dry_run { "would be amended" } else { "amended" };
        output.line(format!("{}  {heading}\n", output.paint(Tone::Strong, &after.id)))?;
        output.sheet(&comparison(&before, &after, &output.clock))?;
        output.line("")?;
        let mut sheet =
            assignments(&after.order.clone().unwrap_or_default(), &after.assignments, output, true);
        sheet.name_machines(&machines);
        output.sheet(&sheet)?;
        notes(&answer.notes, output)?;
        if args.dry_run { how_to_apply(&after, answer.fee_fen, output) } else { Ok(()) }
    })
}

/// The promise before and after, with every other field that changed.
fn comparison(before: &Booking, after: &Booking, clock: &Clock) -> Sheet {
    const ALWAYS: [&str; 4] = ["pieces", "planned completion", "promised by", "maximum price"];
    let fields = |booking: &Booking| {
        let (order, promise) =
            (booking.order.clone().unwrap_or_default(), booking.promise.clone().unwrap_or_default());
        [
            ("reference", order.reference.clone()),
            ("pieces", display::grouped(order.quantity.into())),
            ("material", order.material.clone()),
            ("size, mm", display::stock(&order)),
            ("mass", display::mass(order.mass_g)),
            ("route", route::in_words(&order)),
            ("maximum sub-lots", order.machines_max.max(1).to_string()),
            ("excluded plants", order.excluded_plants.join(", ")),
            ("budget", if order.budget_fen == 0 { String::new() } else { display::money(order.budget_fen) }),
            ("release", display::time(order.release_s, clock)),
            ("due", display::time(order.due_s, clock)),
            ("deadline", display::time(order.deadline_s, clock)),
            ("planned completion", display::time(booking.completes_at_s, clock)),
            ("late by", late_by(booking)),
            ("promised by", display::time(promise.by_s, clock)),
            ("maximum price", display::money(promise.price.unwrap_or_default().total_fen)),
            ("of which", display::supplies(None, promise.price.unwrap_or_default().supplies).join("\n")),
        ]
        .into_iter()
        .chain(details::fields(&order))
        .chain(order_options::fields(&order))
    };
    let mut sheet = Sheet::new(&["", "BEFORE", "AFTER"]);
    for ((name, was), (_, is)) in fields(before).zip(fields(after)) {
        let tone = if was == is { Tone::Plain } else { Tone::Strong };
        if was != is || ALWAYS.contains(&name) {
            sheet.toned(vec![(Tone::Faint, name.to_owned()), (Tone::Plain, was), (tone, is)]);
        }
    }
    sheet
}

fn how_to_apply(after: &Booking, fee_fen: i64, output: &mut Output) -> Result<(), Failure> {
    let promise = after.promise.clone().unwrap_or_default();
    let by = display::time(promise.by_s, &output.clock);
    let price = display::amount(promise.price.unwrap_or_default().total_fen.max(1));
    let mut fee = String::new();
    if fee_fen > 0 {
        output.line(format!("\nFreeing booked time costs {} on top of the price, returned as far as the time is booked again.", display::money(fee_fen)))?;
        fee = format!(" --fee-at-most {}", display::amount(fee_fen));
    }
    Ok(output.line(format!(
        "\nNothing has changed. To amend it on terms no worse than these, replace --dry-run with:\n  \
         --by '{by}' --at-most {price}{fee}"
    ))?)
}

/// What a buyer does about a short delivery.
#[derive(Subcommand, Debug)]
pub(crate) enum DeliveryCommand {
    /// Accept the good pieces and pay only for those
    Accept(DeliveryArgs),
    /// Have the missing pieces remade within the promised price
    Remake(DeliveryArgs),
}

/// A booking that was delivered short.
#[derive(Args, Debug)]
pub(crate) struct DeliveryArgs {
    /// The booking, e.g. b000042
    booking: String,
    /// Show the result without changing anything
    #[arg(long)]
    dry_run: bool,
    #[command(flatten)]
    repeat: RepeatArgs,
}

/// Runs `delivery`.
pub(crate) async fn delivery(command: &DeliveryCommand, context: &mut Context<'_>) -> Result<(), Failure> {
    let (args, choice) = match command {
        DeliveryCommand::Accept(args) => (args, ShortDeliveryChoice::Accept),
        DeliveryCommand::Remake(args) => (args, ShortDeliveryChoice::Remake),
    };
    let request = ResolveShortDeliveryRequest {
        request_id: request(context, &args.repeat, args.dry_run).0,
        booking_id: args.booking.clone(),
        choice: choice.into(),
        preview: args.dry_run,
    };
    let answer = context.client()?.resolve_short_delivery(request).await?;
    let machines = machine_names::for_table(context).await;
    context.output.answer("ResolveShortDeliveryResponse", &answer, |output| {
        print(answer.booking.as_ref(), &machines, output)?;
        if args.dry_run {
            output.line("\nNothing has changed. Repeat the command without --dry-run to apply it.")?;
        }
        Ok(())
    })
}
