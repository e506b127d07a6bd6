//! `millpool slots`: machine time by the hour.

use super::details::{DetailsArgs, DrawingFiles};
use super::repeat::RepeatArgs;
use super::{Context, machine_names};
use crate::display;
use crate::failure::Failure;
use crate::output::{Output, Sheet};
use clap::{Args, Subcommand};
use millpool_proto::v1::{
    BookSlotRequest, ExtendSlotRequest, HourlyMachine, ListSlotsRequest, ListSlotsResponse, Machine, Order,
    PutHourlyMachineRequest, SlotRequest,
};
use millpool_tables::values::{self, Clock, When, flag};

/// The distance between a machine's starts, seconds.
const STEP_S: i64 = 1800;

#[derive(Subcommand, Debug)]
pub(crate) enum SlotsCommand {
    /// List free slots with their prices
    #[command(
        after_help = "Example:\n  millpool slots list --class five-axis --length 4h --from 'thu 12:00'"
    )]
    List(ListArgs),
    /// Book a machine at a fixed time. All of it is charged, used or not
    #[command(
        after_help = "Example:\n  millpool slots book simulated-5x --start 'thu 13:30' --length 4h --at-most 1500"
    )]
    Book(Box<BookArgs>),
    /// Add time to a slot, before or during it, without a second changeover
    #[command(after_help = "Example:\n  millpool slots extend b000042 --by 1h --dry-run\n  \
                            millpool slots extend b000042 --by 1h --at-most 400")]
    Extend(ExtendArgs),
    /// Let buyers book a machine by the hour, within its offers and without your review
    Enable {
        /// The machine
        machine: String,
        /// Allow remote sessions; the agent's settings and your consent still apply
        #[arg(long)]
        remote: bool,
        /// What buyers should know, such as the control and the tools
        #[arg(long, value_name = "TEXT")]
        note: Option<String>,
        #[command(flatten)]
        repeat: RepeatArgs,
    },
    /// Take no more hourly bookings on a machine; booked slots stay
    Disable {
        /// The machine
        machine: String,
        #[command(flatten)]
        repeat: RepeatArgs,
    },
    /// List your machines that can be booked by the hour
    Machines,
}

#[derive(Args, Debug)]
pub(crate) struct ListArgs {
    /// Machine class [default: all]
    #[arg(long)]
    class: Option<String>,
    /// A multiple of 30m, at most 24h
    #[arg(long, value_name = "DURATION", value_parser = flag(values::some_duration_s), required_unless_present = "replace")]
    length: Option<u32>,
    /// The earliest start [default: now]
    #[arg(long, value_name = "TIME", value_parser = flag(When::read))]
    from: Option<When>,
    /// Starts before this, at most 31 days later [default: 7 days later]
    #[arg(long, value_name = "TIME", value_parser = flag(When::read))]
    until: Option<When>,
    /// Only machines that take this material
    #[arg(long)]
    material: Option<String>,
    /// List alternatives to this slot of yours
    #[arg(long, value_name = "BOOKING")]
    replace: Option<String>,
}

#[derive(Args, Debug)]
pub(crate) struct BookArgs {
    /// The machine
    machine: String,
    /// The start, on the hour or half hour
    #[arg(long, value_name = "TIME", value_parser = flag(When::read))]
    start: When,
    /// A multiple of 30m, at most 24h
    #[arg(long, value_name = "DURATION", value_parser = flag(values::some_duration_s))]
    length: u32,
    /// The most that it may cost, with any fee for --replace
    #[arg(long, value_name = "CNY", value_parser = flag(values::some_money_fen))]
    at_most: Option<i64>,
    /// Your own reference
    #[arg(long, value_name = "TEXT")]
    reference: Option<String>,
    /// What you will cut
    #[arg(long)]
    material: Option<String>,
    /// Cancel this slot of yours in the same step
    #[arg(long, value_name = "BOOKING")]
    replace: Option<String>,
    #[command(flatten)]
    repeat: RepeatArgs,
    #[command(flatten)]
    details: DetailsArgs,
}

#[derive(Args, Debug)]
pub(crate) struct ExtendArgs {
    /// The slot
    booking: String,
    /// The time to add, a multiple of 30m; without it, shows how much is free
    #[arg(long, value_name = "DURATION", value_parser = flag(values::some_duration_s))]
    by: Option<u32>,
    /// The most that it may add to the price
    #[arg(long, value_name = "CNY", requires = "by", value_parser = flag(values::some_money_fen))]
    at_most: Option<i64>,
    /// Show the added price without changing anything
    #[arg(long)]
    dry_run: bool,
    #[command(flatten)]
    repeat: RepeatArgs,
}

pub(crate) async fn run(command: &SlotsCommand, context: &mut Context<'_>) -> Result<(), Failure> {
    let (machine, repeat, settings) = match command {
        SlotsCommand::List(args) => return list(args, context).await,
        SlotsCommand::Book(args) => return book(args, context).await,
        SlotsCommand::Extend(args) => return extend(args, context).await,
        SlotsCommand::Machines => {
            let answer = context.client()?.list_hourly_machines(Default::default()).await?;
            let names = machine_names::for_table(context).await;
            return context.output.answer("ListHourlyMachinesResponse", &answer, |output| {
                print_machines(&answer.machines, &names, output)
            });
        }
        SlotsCommand::Enable { machine, remote, note, repeat } => {
            let note = note.clone().unwrap_or_default();
            (
                machine,
                repeat,
                PutHourlyMachineRequest { enabled: true, allows_remote: *remote, note, ..Default::default() },
            )
        }
        SlotsCommand::Disable { machine, repeat } => (machine, repeat, PutHourlyMachineRequest::default()),
    };
    let request = PutHourlyMachineRequest {
        request_id: context.request(repeat).0,
        machine_id: machine_names::id(&context.client()?, machine, "").await?,
        ..settings
    };
    let answer = context.client()?.put_hourly_machine(request).await?;
    let names = machine_names::for_table(context).await;
    context.output.answer("PutHourlyMachineResponse", &answer, |output| {
        print_machines(answer.machine.as_slice(), &names, output)
    })
}

fn resolve(name: &str, when: Option<&When>, clock: &Clock) -> Result<i64, String> {
    when.map_or(Ok(0), |when| when.resolve_s(clock).map_err(|why| format!("{name}: {why}")))
}

fn yes_no(yes: bool) -> &'static str {
    if yes { "yes" } else { "no" }
}

fn print_machines(machines: &[HourlyMachine], names: &[Machine], output: &mut Output) -> Result<(), Failure> {
    let mut sheet = Sheet::new(&["MACHINE", "BY THE HOUR", "REMOTE", "NOTE"]);
    for it in machines {
        sheet.row([it.machine_id.as_str(), yes_no(it.enabled), yes_no(it.allows_remote), it.note.as_str()]);
    }
    sheet.name_machines(names);
    Ok(output.sheet(&sheet)?)
}

async fn list(args: &ListArgs, context: &mut Context<'_>) -> Result<(), Failure> {
    let request = ListSlotsRequest {
        consistency: None,
        class_name: args.class.clone().unwrap_or_default(),
        length_s: args.length.unwrap_or(0).into(),
        from_s: resolve("--from", args.from.as_ref(), &context.output.clock)?,
        until_s: resolve("--until", args.until.as_ref(), &context.output.clock)?,
        material: args.material.clone().unwrap_or_default(),
        replaces_booking_id: args.replace.clone().unwrap_or_default(),
    };
    let answer = context.client()?.list_slots(request).await?;
    context.output.answer("ListSlotsResponse", &answer, |output| print_calendar(&answer, output))
}

fn print_calendar(found: &ListSlotsResponse, output: &mut Output) -> Result<(), Failure> {
    if found.class_names.is_empty() {
        return Ok(output.line("No plant lets a machine by the hour yet.")?);
    }
    if found.machines.is_empty() {
        let classes = found.class_names.join(", ");
        return Ok(output.line(format!(
            "No free slot. Try a shorter --length, a later --from, or no --material. Classes by the hour: {classes}."
        ))?);
    }
    let mut sheet =
        Sheet::new(&["MACHINE", "PLANT", "FIRST START", "LAST START", ">PRICE", "REMOTE", "NOTE"]);
    for free in &found.machines {
        let mut machine = free.machine.clone().unwrap_or_default();
        for starts in free.starts_s.chunk_by(|a, b| b - a == STEP_S) {
            sheet.row([
                machine.machine_id.clone(),
                free.plant_name.clone(),
                display::time(starts[0], &output.clock),
                display::time(starts[starts.len() - 1], &output.clock),
                display::money(free.price.unwrap_or_default().total_fen),
                yes_no(machine.allows_remote).to_owned(),
                std::mem::take(&mut machine.note),
            ]);
        }
    }
    sheet.drop_if_empty(&["NOTE"]);
    output.sheet(&sheet)?;
    let length = display::duration(found.length_s);
    output.line(format!("\nSlots of {length} start every half hour. The price includes the plant's changeover, and is charged in full."))?;
    if found.cancellation_fee_fen > 0 {
        output.line(format!(
            "Cancelling your present slot costs {}.",
            display::money(found.cancellation_fee_fen)
        ))?;
    }
    Ok(output.particulars(&super::billing::terms::rows(found.commercial_terms))?)
}

async fn book(args: &BookArgs, context: &mut Context<'_>) -> Result<(), Failure> {
    let (client, (request_id, clock), mut order) =
        (context.client()?, context.request(&args.repeat), Order::default());
    let start_s = resolve("--start", Some(&args.start), &clock)?;
    args.details.apply(&mut order)?;
    DrawingFiles::check(&args.details.drawings)?.upload(&mut order, &client).await?;
    let slot = SlotRequest {
        machine_id: machine_names::id(&client, &args.machine, "").await?,
        start_s,
        length_s: args.length.into(),
        reference: args.reference.clone().unwrap_or_default(),
        material: args.material.clone().unwrap_or_default(),
        details: order.details,
        price_max_fen: args.at_most.unwrap_or(0),
        replaces_booking_id: args.replace.clone().unwrap_or_default(),
    };
    let answer =
        client.book_slot(BookSlotRequest { request_id, slot: Some(slot), commercial_terms: None }).await?;
    let machines = machine_names::for_table(context).await;
    context.output.answer("BookSlotResponse", &answer, |output| {
        super::booking::print(answer.booking.as_ref(), &machines, output)
    })
}

async fn extend(args: &ExtendArgs, context: &mut Context<'_>) -> Result<(), Failure> {
    let preview = args.dry_run || args.by.is_none();
    let request = ExtendSlotRequest {
        request_id: args.repeat.id_at(&context.output.clock, preview, context),
        booking_id: args.booking.clone(),
        extra_s: args.by.unwrap_or(0).into(),
        price_max_fen: args.at_most.unwrap_or(0),
        preview,
    };
    let answer = context.client()?.extend_slot(request).await?;
    let machines = machine_names::for_table(context).await;
    context.output.answer("ExtendSlotResponse", &answer, |output| {
        let end = display::time(answer.end_s, &output.clock);
        if !preview {
            output.line(format!("The slot now ends at {end}."))?;
            return super::booking::print(answer.booking.as_ref(), &machines, output);
        }
        if args.by.is_some() {
            let price = display::money(answer.added_fen);
            output
                .line(format!("The slot would end at {end}, and cost {price} more. Nothing was changed."))?;
        }
        Ok(output.line(match answer.extra_max_s {
            0 => {
                "The slot cannot be extended: the machine is not free after it, or it already lasts 24 hours."
                    .to_owned()
            }
            free_s => format!("The slot can be extended by up to {}.", display::duration(free_s)),
        })?)
    })
}
