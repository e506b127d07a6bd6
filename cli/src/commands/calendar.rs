//! `millpool calendar`: a plant's shifts, and the holidays and make-up workdays of a plant, a buyer or the alliance.

use super::Context;
use super::holidays::{Owner, OwnerArgs, as_calendar};
use super::plant_time::{self, DISTURBANCE_HINT, Period, Plants, WOULD_DISTURB};
use super::repeat::RepeatArgs;
use crate::client::{Client, ClientError};
use crate::display;
use crate::failure::Failure;
use crate::output::{Output, Sheet};
use clap::{Args, Subcommand};
use jiff::civil;
use millpool_proto::v1::{
    Calendar, CalendarDay, DisturbedOperation, GetCalendarRequest, GetCalendarResponse, PutCalendarRequest,
    Shift,
};
use millpool_tables::values::{self, Clock, flag};
use std::collections::BTreeMap;

/// Most days in one range of dates.
const RANGE_DAYS_MAX: usize = 366;
const WEEKDAYS: [&str; 7] = ["Monday", "Tuesday", "Wednesday", "Thursday", "Friday", "Saturday", "Sunday"];

/// A plant's shifts, holidays and make-up workdays.
#[derive(Subcommand, Debug)]
pub(crate) enum CalendarCommand {
    /// Show a plant's shifts, holidays, make-up workdays and blocked time
    Show(OwnerArgs),
    /// Replace the plant's weekly shifts, which apply to standing offers that have no shifts of their own
    #[command(after_help = "\
Example:
  millpool calendar set --plant maple --shift 'mon-fri 08:00-12:00' --shift 'mon-fri 13:00-17:00'")]
    Set {
        /// The plant
        #[arg(long, value_name = "PLANT")]
        plant: String,
        /// A weekly shift in the plant's time zone, e.g. 'mon-fri 08:00-17:00'
        #[arg(long = "shift", required = true, value_name = "DAYS HOURS", value_parser = flag(values::shift))]
        shifts: Vec<Shift>,
        #[command(flatten)]
        change: ChangeArgs,
    },
    /// Add holidays, on which no shifts are offered
    #[command(after_help = "\
No shift begins on a holiday, and a night shift that begins the evening before ends at midnight.

Plants and buyers inherit the alliance's days, and can add, change or undo any of them for themselves.

Example:
  millpool calendar holiday --alliance 2027-02-05..2027-02-13 --name 春节
  millpool calendar holiday --plant maple 2027-02-12 --undo")]
    Holiday(DaysArgs),
    /// Add make-up workdays, which use the shifts of another weekday
    #[command(after_help = "\
Example:
  millpool calendar workday --plant maple 2027-02-14 --as fri")]
    Workday {
        /// The weekday whose shifts apply
        #[arg(long = "as", value_name = "WEEKDAY", default_value = "mon", value_parser = flag(weekday))]
        works_as: u32,
        /// Which days
        #[command(flatten)]
        days: DaysArgs,
    },
}

/// How a calendar is changed.
#[derive(Args, Debug)]
pub(crate) struct ChangeArgs {
    /// Show the result and what would be displaced without changing anything
    #[arg(long)]
    dry_run: bool,
    /// Proceed even if booked work is displaced
    #[arg(long)]
    accept_disturbance: bool,
    #[command(flatten)]
    repeat: RepeatArgs,
}

/// Days to add or remove.
#[derive(Args, Debug)]
pub(crate) struct DaysArgs {
    /// A date, or FIRST..LAST, in the plant's time zone
    #[arg(required = true, value_name = "DATE", value_parser = flag(dates))]
    dates: Vec<Period>,
    /// A name for these days
    #[arg(long, value_name = "TEXT")]
    name: Option<String>,
    /// Make them ordinary days again
    #[arg(long, conflicts_with = "name")]
    undo: bool,
    #[command(flatten)]
    whose: OwnerArgs,
    #[command(flatten)]
    change: ChangeArgs,
}

fn weekday(text: &str) -> Result<u32, String> {
    match values::shift(&format!("{} 00:00-24:00", text.trim())).map(|shift| shift.weekdays).as_deref() {
        Ok([day]) => Ok(*day),
        _ => Err("one weekday, e.g. mon or fri".to_owned()),
    }
}

fn dates(text: &str) -> Result<Period, String> {
    let days = Period::read(text).ok().filter(|period| matches!(period, Period::Days(..)));
    days.ok_or_else(|| {
        "2027-01-01 or 2027-02-05..2027-02-13; for part of a day use 'millpool block'".to_owned()
    })
}

/// Runs `calendar`.
pub(crate) async fn run(command: &CalendarCommand, context: &mut Context<'_>) -> Result<(), Failure> {
    match command {
        CalendarCommand::Show(whose) => fetch_and_show(whose, context).await,
        CalendarCommand::Set { plant, shifts, change } => {
            let set = |calendar: &mut Calendar, _: &Clock| {
                calendar.shifts = shifts.clone();
                Ok(())
            };
            put(plant, change, context, set).await
        }
        CalendarCommand::Holiday(days) => put_days(days, 0, context).await,
        CalendarCommand::Workday { works_as, days } => put_days(days, *works_as, context).await,
    }
}

async fn fetch_and_show(whose: &OwnerArgs, context: &mut Context<'_>) -> Result<(), Failure> {
    let client = context.client()?;
    if let Some(owner) = whose.owner() {
        let answer = owner.get(&client).await?;
        let days = as_calendar(answer.holidays.clone()).days;
        return context.output.answer("GetHolidaysResponse", &answer, |output| {
            show_holidays(&owner, &days, &answer.alliance_days, output)
        });
    }

    let (answer, zone) = get(&client, whose.plant_id(), context).await?;
    let calendar = answer.calendar.clone().unwrap_or_default();
    context.output.answer("GetCalendarResponse", &answer, |output| {
        show(&calendar, &answer.alliance_days, &zone, output)
    })
}

async fn put_days(args: &DaysArgs, works_as: u32, context: &mut Context<'_>) -> Result<(), Failure> {
    let change = |calendar: &mut Calendar, clock: &Clock| mark(calendar, args, works_as, clock);
    match args.whose.owner() {
        Some(owner) => put_holidays(&owner, &args.change, context, change).await,
        None => put(args.whose.plant_id(), &args.change, context, change).await,
    }
}

/// Reads a calendar and the name of its zone, and switches the output to that zone.
async fn get(
    client: &Client,
    plant: &str,
    context: &mut Context<'_>,
) -> Result<(GetCalendarResponse, String), Failure> {
    let answer =
        client.get_calendar(GetCalendarRequest { plant_id: plant.to_owned(), consistency: None }).await?;
    let plants = Plants::fetch(client, context).await?;
    context.output.clock = plants.clock(plant, &context.output.clock)?;
    Ok((answer, plants.zone_name(plant)?.to_owned()))
}

/// The request that applies `change` to a calendar, and whether it leaves the calendar unchanged.
fn request(
    args: &ChangeArgs,
    old: &Calendar,
    context: &Context<'_>,
    change: impl FnOnce(&mut Calendar, &Clock) -> Result<(), String>,
) -> Result<(PutCalendarRequest, bool), Failure> {
    let (_, clock) = args.repeat.request(&context.output.clock);
    let mut calendar = old.clone();
    change(&mut calendar, &clock)?;
    // A preview of an unchanged calendar gives the same response as a write, and writes nothing.
    let is_unchanged = calendar == *old;
    let preview = args.dry_run || is_unchanged;
    let request = PutCalendarRequest {
        request_id: args.repeat.id_at(&clock, preview, context),
        calendar: Some(Calendar { blocks: Vec::new(), ..calendar }),
        expected_revision: old.revision,
        preview,
        accept_disturbance: args.accept_disturbance,
    };
    Ok((request, is_unchanged))
}

/// The response to a change, with a hint if it was refused for displacing work.
fn hinted<T>(answer: Result<T, ClientError>, output: &mut Output) -> Result<T, Failure> {
    if answer.as_ref().is_err_and(|error| error.reason() == WOULD_DISTURB) {
        output.notice(DISTURBANCE_HINT)?;
    }
    Ok(answer?)
}

fn conclude(
    args: &ChangeArgs,
    is_unchanged: bool,
    disturbed: &[DisturbedOperation],
    output: &mut Output,
) -> Result<(), Failure> {
    match is_unchanged {
        true => Ok(output.line("The calendar is already up to date.")?),
        false => plant_time::show_displaced(disturbed, args.dry_run, output),
    }
}

async fn put(
    plant: &str,
    args: &ChangeArgs,
    context: &mut Context<'_>,
    change: impl FnOnce(&mut Calendar, &Clock) -> Result<(), String>,
) -> Result<(), Failure> {
    let client = context.client()?;
    let (found, zone) = get(&client, plant, context).await?;
    let (request, is_unchanged) = request(args, &found.calendar.unwrap_or_default(), context, change)?;
    let answer = hinted(super::impact::put_calendar(&client, request).await, &mut context.output)?;
    context.output.answer("PutCalendarResponse", &answer, |output| {
        show(&answer.calendar.clone().unwrap_or_default(), &found.alliance_days, &zone, output)?;
        conclude(args, is_unchanged, &answer.disturbed, output)?;
        Ok(super::impact::print(answer.impact.as_ref(), output)?)
    })
}

async fn put_holidays(
    owner: &Owner,
    args: &ChangeArgs,
    context: &mut Context<'_>,
    change: impl FnOnce(&mut Calendar, &Clock) -> Result<(), String>,
) -> Result<(), Failure> {
    let client = context.client()?;
    let found = owner.get(&client).await?;
    let (request, is_unchanged) = request(args, &as_calendar(found.holidays), context, change)?;
    let answer = hinted(owner.put(&client, request).await, &mut context.output)?;
    context.output.answer("PutHolidaysResponse", &answer, |output| {
        show_holidays(owner, &as_calendar(answer.holidays.clone()).days, &found.alliance_days, output)?;
        conclude(args, is_unchanged, &answer.disturbed, output)
    })
}

/// Adds or removes days that work as the weekday `works_as`; 0 is a holiday.
fn mark(calendar: &mut Calendar, args: &DaysArgs, works_as: u32, clock: &Clock) -> Result<(), String> {
    let mut days: BTreeMap<String, CalendarDay> =
        calendar.days.drain(..).map(|day| (day.date.clone(), day)).collect();
    let today = plant_time::date(clock.now_s(), clock).map_err(|why| why.to_string())?;
    for period in &args.dates {
        let dates =
            period.dates(clock.now_s(), clock).map_err(|accepted| format!("DATE: expected {accepted}"))?;
        let Some((first, last)) = dates else { continue };
        let range =
            std::iter::successors(Some(first), |day| day.tomorrow().ok()).take_while(|day| *day <= last);
        let range: Vec<civil::Date> = range.take(RANGE_DAYS_MAX + 1).collect();
        if range.len() > RANGE_DAYS_MAX {
            return Err(format!("DATE {first}..{last}: expected a range of at most {RANGE_DAYS_MAX} days"));
        }
        if last < today && !args.undo {
            return Err(format!("DATE {last} has passed; expected {today} or later"));
        }
        for date in range.iter().map(civil::Date::to_string) {
            let old = days.remove(&date);
            let is_same_kind = |old: &CalendarDay| (old.works_as_weekday == 0) == (works_as == 0);
            let day = match args.undo {
                true => old.filter(|old| !is_same_kind(old)),
                false => {
                    let name = args
                        .name
                        .clone()
                        .or(old.filter(is_same_kind).map(|old| old.name))
                        .unwrap_or_default();
                    Some(CalendarDay { date: date.clone(), works_as_weekday: works_as, name })
                }
            };
            days.extend(day.map(|day| (date, day)));
        }
    }
    calendar.days = days.into_values().collect();
    Ok(())
}

/// Days by date. Once the alliance has days, it says whose each one is, and lists those that were dropped.
fn day_sheet(days: &[CalendarDay], inherited: &[CalendarDay]) -> Sheet {
    let mut rows: BTreeMap<_, _> = inherited
        .iter()
        .map(|day| (&day.date, ("ordinary day".to_owned(), &day.name, "own choice")))
        .collect();
    for day in days {
        let kind = match WEEKDAYS.get((day.works_as_weekday as usize).wrapping_sub(1)) {
            Some(name) => format!("works as {name}"),
            None => "holiday".to_owned(),
        };
        let source = match inherited.contains(day) {
            _ if inherited.is_empty() => "",
            true => "alliance",
            false => "own choice",
        };
        rows.insert(&day.date, (kind, &day.name, source));
    }
    let mut sheet = Sheet::new(&["DATE", "DAY", "KIND", "NAME", "FROM"]);
    for (date, (kind, name, source)) in rows {
        let weekday =
            date.parse::<civil::Date>().map(|date| date.strftime("%a").to_string()).unwrap_or_default();
        sheet.row([date.clone(), weekday, kind, name.clone(), source.to_owned()]);
    }
    sheet.drop_if_empty(&["FROM"]);
    sheet
}

fn show_holidays(
    owner: &Owner,
    days: &[CalendarDay],
    inherited: &[CalendarDay],
    output: &mut Output,
) -> Result<(), Failure> {
    output.line(format!("Calendar of {}\n", owner.name()))?;
    match day_sheet(days, if owner.is_alliance() { &[] } else { inherited }) {
        sheet if sheet.is_empty() => Ok(output.line("No holidays yet ('millpool calendar holiday').")?),
        sheet => Ok(output.sheet(&sheet)?),
    }
}

fn show(
    calendar: &Calendar,
    inherited: &[CalendarDay],
    zone: &str,
    output: &mut Output,
) -> Result<(), Failure> {
    let shifts: Vec<String> = calendar.shifts.iter().map(display::shift).collect();
    let shifts =
        if shifts.is_empty() { "none ('millpool calendar set')".to_owned() } else { shifts.join("; ") };
    output.line(format!("Calendar of {}", calendar.plant_id))?;
    output.particulars(&[("time zone", zone.to_owned()), ("shifts", shifts)])?;
    let days = day_sheet(&calendar.days, inherited);
    // Blocks that several machines share take one row.
    let mut shared = BTreeMap::<_, Vec<&str>>::new();
    for block in &calendar.blocks {
        let window = block.window.unwrap_or_default();
        shared.entry((window.start_s, window.end_s, &block.reason)).or_default().push(&block.machine_id);
    }
    let mut blocks = Sheet::new(&["BLOCKED FROM", "UNTIL", "MACHINES", "REASON"]);
    for ((start_s, end_s, reason), machines) in shared {
        let [start, end] = [start_s, end_s].map(|second| display::time(second, &output.clock));
        blocks.row([start, end, machines.join(", "), reason.clone()]);
    }
    for sheet in [days, blocks].iter().filter(|sheet| !sheet.is_empty()) {
        output.line("")?;
        output.sheet(sheet)?;
    }
    Ok(())
}
