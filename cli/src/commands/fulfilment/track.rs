//! `millpool track` and `millpool timeline`: one booking as the caller's company sees it.

use super::lists::{job_sheet, todo_sheet};
use super::{inbox, outcome, words};
use crate::commands::consequences::print_heading;
use crate::commands::export::Lang;
use crate::commands::{Context, details, machine_names};
use crate::display;
use crate::failure::Failure;
use crate::output::{Output, Sheet};
use clap::Args;
use millpool_locales::Locale;
use millpool_proto::v1::{
    BookingStatus, Fulfilment, GetFulfilmentRequest, Machine, PartTransfer, Rejection, Remedy,
};

/// Show a booking's jobs, transfers and pieces, and the actions that are open to you.
#[derive(Args, Debug)]
pub(crate) struct TrackArgs {
    /// The booking, e.g. b000042
    booking: String,
    /// Also list every movement of pieces: sent, received, made, scrapped, lost, rejected and returned
    #[arg(long)]
    movements: bool,
}

/// Show a booking's events and messages.
#[derive(Args, Debug)]
#[command(after_help = "\
'millpool act message' writes a message, and 'millpool drawings get --all' downloads the files.
The messages that are shown count as read for your whole company; --json leaves them unread.
Events count operations from 1, as the web app does; OP columns and --op count from 0.")]
pub(crate) struct TimelineArgs {
    /// The booking, e.g. b000042
    booking: String,
    /// Language of the events
    #[arg(long, value_enum, default_value_t = Lang::En)]
    lang: Lang,
}

async fn show(
    booking: &str,
    context: &mut Context<'_>,
    print: impl FnOnce(&Fulfilment, &mut Output) -> Result<(), Failure>,
) -> Result<(), Failure> {
    let request = GetFulfilmentRequest { booking_id: booking.to_owned(), ..Default::default() };
    let response = context.client()?.get_fulfilment(request).await?;
    context.output.answer("GetFulfilmentResponse", &response, |output| {
        let Some(booking) = &response.fulfilment else { return Ok(()) };
        print_heading(booking, output)?;
        print(booking, output)?;
        if booking.status() == BookingStatus::Held {
            output.line("\nA hold has no transfers or timeline until it is confirmed.")?;
        } else if !booking.is_tracked {
            output.line("\nThere is no record of its transfers or timeline.")?;
        }
        Ok(())
    })
}

/// Prints a table under a title, unless it is empty.
pub(super) fn section(title: &str, mut sheet: Sheet, output: &mut Output) -> Result<(), Failure> {
    if !sheet.is_empty() {
        sheet.drop_if_empty(&["ACTIONS"]);
        output.line(format!("\n{title}"))?;
        output.sheet(&sheet)?;
    }
    Ok(())
}

pub(crate) async fn track(args: &TrackArgs, context: &mut Context<'_>) -> Result<(), Failure> {
    let machines = machine_names::for_table(context).await;
    show(&args.booking, context, |booking, output| {
        details::print(&booking.order.clone().unwrap_or_default(), output)?;
        let sections = [
            ("Waiting", outcome::waits(booking, output)),
            ("Disagreements", outcome::disagreements(booking, output)),
            (
                "Jobs",
                job_sheet(&booking.jobs, "ACTIONS", |job| words::actions(job.actions()), &machines, output),
            ),
            ("Transfers", transfers(&booking.transfers, output)),
            ("Pieces", lots(booking, output)),
            ("Delays", outcome::delays(booking)),
            ("Rejections", rejections(booking)),
            ("Held reports", held_reports(booking, &machines, output)),
            ("Drawings", drawings(booking, output)),
            ("To do", todo_sheet(&booking.todos, &machines, output)),
        ];
        sections.into_iter().try_for_each(|(title, sheet)| section(title, sheet, output))?;
        if args.movements {
            section("Account of pieces", outcome::movements(booking, output), output)?;
        }
        match (args.movements, booking.movements.is_empty()) {
            (true, true) => output.line("\nNo movement of pieces is recorded.")?,
            (false, false) => output.line("\n--movements adds the account of pieces.")?,
            _ => {}
        }
        Ok(())
    })
    .await
}

fn transfers(legs: &[PartTransfer], output: &Output) -> Sheet {
    let mut sheet = Sheet::new(&["BOOKING", ">ID", "CARGO", "FROM", "TO", "STATE", "ARRANGED BY", "ACTIONS"]);
    for leg in legs {
        let (state, at_s) = match (leg.sent_at_s, leg.received_at_s) {
            (0, _) if leg.is_tentative => ("not agreed yet; planned for".to_owned(), leg.send_by_s),
            (0, _) => ("send by".to_owned(), leg.send_by_s),
            (at_s, 0) if leg.pieces_received > 0 => {
                (format!("{} received so far; sent", leg.pieces_received), at_s)
            }
            (at_s, 0) => ("sent".to_owned(), at_s),
            (_, at_s) if leg.is_implied => ("counts as received".to_owned(), at_s),
            (_, at_s) => (format!("{} received", leg.pieces_received), at_s),
        };
        sheet.row([
            leg.booking_id.clone(),
            leg.id.to_string(),
            words::cargo(leg),
            words::stop(leg.from.as_ref()),
            words::stop(leg.to.as_ref()),
            format!("{state}\n{}", display::time(at_s / 60 * 60, &output.clock)),
            words::lines([
                words::name(leg.arranged_by().as_str_name(), "ARRANGER_"),
                if leg.price_fen == 0 { String::new() } else { display::money(leg.price_fen) },
                leg.carrier.clone(),
                leg.tracking_number.clone(),
            ]),
            words::actions(leg.actions()),
        ]);
    }
    sheet
}

fn lots(booking: &Fulfilment, output: &Output) -> Sheet {
    let mut sheet = Sheet::new(&[
        "BOOKING",
        ">ID",
        "PLACE",
        ">THERE",
        ">ON THE WAY",
        ">LOST",
        ">REJECTED",
        "REMAKE BY",
        "ACTIONS",
    ]);
    for lot in &booking.lots {
        sheet.row([
            lot.booking_id.clone(),
            lot.id.to_string(),
            lot.location.clone().unwrap_or_default().name,
            lot.pieces_there.to_string(),
            lot.pieces_in_transit.to_string(),
            lot.pieces_lost.to_string(),
            lot.pieces_rejected.to_string(),
            if lot.is_remake { words::minute(lot.promised_by_s, output) } else { String::new() },
            words::actions(lot.actions()),
        ]);
    }
    sheet.drop_if_empty(&["REMAKE BY"]);
    sheet
}

fn remedy(rejection: &Rejection) -> String {
    let name = |remedy: Remedy| words::name(remedy.as_str_name(), "REMEDY_");

    match (rejection.remedy(), rejection.wanted_remedy()) {
        _ if rejection.is_remake_owed => "remake, not planned yet".to_owned(),
        (Remedy::Unspecified, wanted @ (Remedy::Remake | Remedy::Credit)) => {
            format!("the buyer wants a {}", name(wanted))
        }
        (given, _) => name(given),
    }
}

fn rejections(booking: &Fulfilment) -> Sheet {
    let mut sheet = Sheet::new(&[">ID", ">JOB", ">PIECES", "REASON", "REMEDY", "ACTIONS"]);
    for rejection in &booking.rejections {
        sheet.row([
            rejection.id.to_string(),
            rejection.job_id.to_string(),
            match rejection.pieces_overruled {
                0 => rejection.pieces.to_string(),
                good => format!("{}\n{good} good after all", rejection.pieces),
            },
            rejection.reason.clone(),
            remedy(rejection),
            words::actions(rejection.actions()),
        ]);
    }
    sheet
}

fn held_reports(booking: &Fulfilment, machines: &[Machine], output: &Output) -> Sheet {
    let mut sheet = Sheet::new(&[">ID", "OP", "REPORTED", "HELD BECAUSE", "ACTIONS"]);
    for held in &booking.held_reports {
        sheet.row([
            held.id.to_string(),
            format!("{} on {}", held.operation, machine_names::label(machines, &held.machine_id)),
            display::time(held.at_s, &output.clock),
            words::doubt(held, output),
            words::actions(held.actions()),
        ]);
    }
    sheet
}

fn drawings(booking: &Fulfilment, output: &Output) -> Sheet {
    let mut sheet = Sheet::new(&[">REVISION", "SINCE", "FILE", "OPENED BY"]);
    for revision in &booking.drawing_revisions {
        for file in &revision.drawings {
            let readers = booking
                .drawing_readers
                .iter()
                .filter(|reader| reader.drawing.as_ref().is_some_and(|read| read.sha256 == file.sha256));
            sheet.row([
                revision.number.to_string(),
                display::time(revision.at_s, &output.clock),
                file.name.clone(),
                words::lines(readers.map(|reader| {
                    format!("{}, {}", reader.plant_name, display::time(reader.at_s, &output.clock))
                })),
            ]);
        }
    }
    sheet
}

pub(crate) async fn timeline(args: &TimelineArgs, context: &mut Context<'_>) -> Result<(), Failure> {
    let locale = if matches!(args.lang, Lang::Zh) { Locale::Chinese } else { Locale::English };
    let mut shown = Vec::new();
    show(&args.booking, context, |booking, output| {
        shown.extend_from_slice(&booking.unread);
        let translator = words::translator(locale, output);
        let mut sheet = Sheet::new(&["TIME", "BY", "EVENT"]);
        for event in &booking.timeline {
            // Quoting keeps a person's words from passing for an event.
            let text = event.text.lines().map(|line| format!("> {line}"));
            let files = event.files.iter().map(|file| format!("file: {}", file.name));
            let summary = words::translated(event.typed_summary.as_ref(), &event.summary, &translator);
            sheet.row([
                display::time(event.at_s / 60 * 60, &output.clock),
                event.author_name.clone(),
                words::lines([summary].into_iter().chain(text).chain(files)),
            ]);
        }
        section("Timeline", sheet, output)
    })
    .await?;
    inbox::mark_read(shown, context).await
}
