//! Importing orders: every new or changed order is previewed before anything is booked or amended.

use super::importer::Importer;
use super::outcome::{self, State};
use super::reading::{FaultyArgs, MappingArgs, Reading, file_name, problems_json};
use super::{TableArgs, counted, drawings, unfinished};
use crate::commands::{Context, export};
use crate::failure::Failure;
use crate::output::Output;
use clap::{ArgGroup, Args};
use millpool_locales::Locale;
use millpool_messages::msg;
use millpool_proto::v1::{AmendBookingRequest, Booking, BookingStatus, Objective};
use millpool_tables::Problem;
use millpool_tables::booked::{Booked, Comparison, Standing};
use millpool_tables::orders::{self, TableOrder};
use millpool_tables::values::{self, flag};
use serde_json::{Value, json};
use std::path::PathBuf;

/// Most missing bookings that are printed for people; JSON has all of them.
const MISSING_PRINTED_MAX: usize = 50;

/// The arguments of `import orders`.
#[derive(Args, Debug)]
#[command(group(ArgGroup::new("commit").args(["book", "amend"]).multiple(true)))]
pub(crate) struct OrdersArgs {
    #[command(flatten)]
    table: TableArgs,
    /// Further files, such as routings, which are joined to the orders by part number
    #[arg(value_name = "MORE", conflicts_with = "sheet")]
    more: Vec<PathBuf>,
    /// Book the new orders. They are planned together: as many as possible on time, then at the lowest price
    #[arg(long)]
    book: bool,
    /// Choose the earliest completion instead of the lowest price
    #[arg(long, conflicts_with = "greenest")]
    fastest: bool,
    /// Choose the lowest emissions instead of the lowest price
    #[arg(long)]
    greenest: bool,
    /// Book the other orders even if some cannot be quoted
    #[arg(long, requires = "commit")]
    skip_refused: bool,
    /// Amend the bookings of orders that have changed; --dry-run shows the new promises
    #[arg(long)]
    amend: bool,
    /// Accept a fee of up to this for each amendment, in CNY
    #[arg(long, value_name = "MONEY", requires = "amend", value_parser = flag(values::money_fen))]
    fee_at_most: Option<i64>,
    #[command(flatten)]
    faulty: FaultyArgs,
    /// Attach the drawings in this folder whose names start with an order's part number
    #[arg(long, value_name = "FOLDER")]
    drawings: Option<PathBuf>,
    #[command(flatten)]
    mapping: MappingArgs,
}

impl OrdersArgs {
    fn commits(&self) -> bool {
        (self.book || self.amend) && !self.table.dry_run
    }

    fn objective(&self) -> Objective {
        match (self.fastest, self.greenest) {
            (true, _) => Objective::Fastest,
            (_, true) => Objective::Greenest,
            _ => Objective::Cheapest,
        }
    }
}

pub(super) async fn run(args: &OrdersArgs, locale: Locale, context: &mut Context<'_>) -> Result<(), Failure> {
    let mapping = &args.mapping.in_locale(locale);
    let mut reading =
        Reading::open("orders", &args.table, &args.more, mapping, context).await?.with(&args.faulty);
    let (clock, output) = (context.output.clock.clone(), &mut context.output);
    let pool = export::machines(&reading.client, "").await?;
    let parts = crate::commands::parts::library(&reading.client).await?;
    let review = orders::review(&reading.book, &reading.catalogue, &pool, &parts, &clock, &reading.mapping);
    let Some((mut orders, mut notes)) = reading.checked(review, output)? else { return Ok(()) };
    let bookings = export::bookings(&reading.client, true).await?;
    let booked = Booked::new(&bookings, &reading.catalogue, &clock);
    let comparison = booked.compare(&orders);
    if let Some(folder) = &args.drawings {
        let (files, unmatched) = drawings::find(folder, &orders)?;
        if !output.json {
            unmatched.iter().try_for_each(|note| output.notice(format!("note: {note}")))?;
        }
        notes.extend(unmatched);
        let is_sent = |standing: &Standing| {
            args.commits() && if matches!(standing, Standing::New { .. }) { args.book } else { args.amend }
        };
        let sent = orders
            .iter_mut()
            .zip(&files)
            .zip(&comparison.standings)
            .filter(|(_, standing)| is_sent(standing));
        drawings::upload(sent.map(|(order, _)| order), &reading.client).await?;
    }

    let name = file_name(&args.table.file).chars().filter(|c| !c.is_control()).take(200).collect();
    let importer = Importer {
        client: &reading.client,
        clock: &clock,
        objective: args.objective(),
        name,
        orders: &orders,
        list: None.into(),
    };
    let mut states: Vec<State> = orders
        .iter()
        .zip(&comparison.standings)
        .map(|(order, standing)| State::of(order, standing))
        .collect();
    let amendments = amendments(args, &orders, &comparison, &booked);
    let ended = tokio::select! {
        ended = carry_out(args, &importer, &amendments, &mut states, output) => ended?,
        Ok(()) = tokio::signal::ctrl_c() => return Err(interrupted(&importer, output).await),
    };

    let problems: Vec<Problem> = states.iter().filter_map(State::problem).cloned().collect();
    if output.json {
        let rows = orders
            .iter()
            .zip(&states)
            .zip(&comparison.standings)
            .map(|((order, state), standing)| state.json(order, standing));
        let missing = comparison
            .missing
            .iter()
            .map(|booking| json!({ "booking_id": booking.id, "reference": reference(booking) }));
        output.value(&json!({
            "dry_run": args.table.dry_run,
            "orders": rows.collect::<Result<Value, _>>()?,
            "missing": missing.collect::<Value>(),
            "errors": problems_json(&problems),
            "left_out": problems_json(&reading.left_out),
            "notes": notes,
        }))?;
    } else {
        print(args, &orders, &states, &comparison.missing, output)?;
    }
    if !problems.is_empty() {
        let count = problems.len();
        let heading = match (&ended, counted(count, "order")) {
            (Ended::Blocked, orders) if args.book || args.amend => {
                msg!("table-cli-blocked", "{orders} cannot be booked; nothing was booked (--skip-refused books the others)", orders; count)
            }
            (_, orders) => msg!("table-cli-refused", "{orders} cannot be booked", orders; count),
        };
        let text = mapping.text(&heading) + &mapping.listed(&problems, output);
        output.error(&text)?;
    }
    match ended {
        Ended::Failed(Failure::Client(error)) => return Err(unfinished(error, output)),
        Ended::Failed(failure) => return Err(failure),
        Ended::Blocked => {}
        Ended::Done => reading.save(output).await?,
    }
    if problems.is_empty() { Ok(()) } else { Err(Failure::Refused) }
}

/// The amendment of each changed order, with the order's index.
fn amendments(
    args: &OrdersArgs,
    orders: &[TableOrder],
    comparison: &Comparison,
    booked: &Booked,
) -> Vec<(usize, AmendBookingRequest)> {
    let requests = orders.iter().zip(&comparison.standings).enumerate().filter(|_| args.amend).filter_map(
        |(at, (order, standing))| {
            let booking = match standing {
                Standing::Changed(booking, _) => booking,
                Standing::Same(booking)
                    if booking.status() == BookingStatus::Confirmed
                        && outcome::has_other_details(&order.order, booking) =>
                {
                    booking
                }
                _ => return None,
            };
            Some((
                at,
                AmendBookingRequest {
                    booking_id: booking.id.clone(),
                    order: Some(booked.amended(order, booking)),
                    base_order: booking.order.clone(),
                    fee_max_fen: args.fee_at_most.unwrap_or(0),
                    ..Default::default()
                },
            ))
        },
    );
    requests.collect()
}

/// Whether the price includes delivery before or after an amendment.
fn has_delivery(request: &AmendBookingRequest) -> bool {
    request.order.iter().chain(&request.base_order).any(|order| order.supplies.is_some_and(|it| it.delivery))
}

enum Ended {
    Done,
    /// An order was refused in the preview, so nothing was changed.
    Blocked,
    /// A change failed, perhaps after others were made.
    Failed(Failure),
}

/// Previews everything, and then commits it if the flags say so. An error means that nothing was changed.
async fn carry_out(
    args: &OrdersArgs,
    importer: &Importer<'_>,
    amendments: &[(usize, AmendBookingRequest)],
    states: &mut [State],
    output: &mut Output<'_>,
) -> Result<Ended, Failure> {
    for (at, request) in amendments {
        states[*at] = importer
            .amend(&importer.orders[*at], AmendBookingRequest { preview: true, ..request.clone() })
            .await?;
    }
    let batches = importer.batches(states);
    for batch in &batches {
        importer.submit(batch, false, states, output).await?;
    }
    if batches.len() > 1 {
        output.notice(format!("The orders are planned as {} lists, by due date. A later list may finish later than its preview.", batches.len()))?;
    }
    if !args.skip_refused && states.iter().any(|state| matches!(state, State::Refused(_))) {
        return Ok(Ended::Blocked);
    }
    let may_share_delivery = amendments.iter().filter(|(_, request)| has_delivery(request)).count() > 1;
    if !args.commits() {
        if may_share_delivery {
            output.notice(
                "Each change is priced alone. Orders that end up in one delivery pay its minimum once.",
            )?;
        }
        return Ok(Ended::Done);
    }
    let committed = async {
        for (at, request) in amendments {
            if matches!(states[*at], State::Amended { .. }) {
                states[*at] = importer.amend(&importer.orders[*at], request.clone()).await?;
                // The amendment may have taken hours that the preview used.
                importer.list.take();
            }
        }
        if may_share_delivery {
            importer.refresh_amended(states).await?;
        }
        for batch in batches.iter().filter(|_| args.book) {
            importer.submit(batch, true, states, output).await?;
        }
        Ok(Ended::Done)
    };
    Ok(committed.await.unwrap_or_else(Ended::Failed))
}

/// Stops the list after Ctrl-C. A second Ctrl-C gives up waiting.
async fn interrupted(importer: &Importer<'_>, output: &mut Output<'_>) -> Failure {
    let stopped = tokio::select! {
        stopped = importer.cancel() => stopped,
        _ = tokio::signal::ctrl_c() => false,
    };
    let effect = if stopped {
        "what is booked stays booked"
    } else {
        "the list could not be stopped, and may still be booked"
    };
    let printed = output
        .error(&format!("interrupted; {effect}\nRun the same import again: it adds only what is missing."));
    printed.map_or_else(Failure::Output, |()| Failure::InDoubt)
}

fn reference(booking: &Booking) -> &str {
    booking.order.as_ref().map_or("", |order| &order.reference)
}

fn print(
    args: &OrdersArgs,
    orders: &[TableOrder],
    states: &[State],
    missing: &[&Booking],
    output: &mut Output,
) -> Result<(), Failure> {
    if !args.commits() {
        let unbooked = orders.iter().zip(states).filter(|(_, state)| !matches!(state, State::Existing(_)));
        outcome::print_steps(unbooked.map(|(order, _)| order), output)?;
    }
    outcome::print(orders, states, output)?;
    if !missing.is_empty() {
        output.line(format!(
            "Missing from this list, and not cancelled: {}.",
            counted(missing.len(), "open booking")
        ))?;
        for booking in missing.iter().take(MISSING_PRINTED_MAX) {
            output.line(format!("  {}  {}", booking.id, reference(booking)))?;
        }
        if missing.len() > MISSING_PRINTED_MAX {
            output.line("  --json lists all")?;
        }
    }
    if (!args.book || args.table.dry_run) && states.iter().any(|state| matches!(state, State::Quoted { .. }))
    {
        output.notice("Nothing was booked. --book books the quoted orders.")?;
    }
    Ok(())
}
