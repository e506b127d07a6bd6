//! Importing a plant's machines and calendar.

use super::reading::Reading;
use super::{CalendarArgs, MachinesArgs, TableArgs, counted, tally, unfinished};
use crate::commands::holidays::{Owner, as_calendar};
use crate::commands::{Context, export, impact, json_of};
use crate::display;
use crate::failure::Failure;
use crate::output::{Output, Sheet};
use millpool_locales::Locale;
use millpool_proto::v1::{
    DisturbedOperation, GetCalendarRequest, ImportMachinesRequest, ImportOutcome, ImportResult,
    PutCalendarRequest,
};
use millpool_tables::machines::{MachineRow, Plant};
use millpool_tables::values::shifts_text;
use millpool_tables::{Problem, calendar, machines};
use serde_json::json;

pub(super) async fn machines(
    args: &MachinesArgs,
    locale: Locale,
    context: &mut Context<'_>,
) -> Result<(), Failure> {
    let mapping = args.mapping.in_locale(locale);
    let mut reading = Reading::open("machines", &args.table, &[], &mapping, context).await?;
    let client = reading.client.clone();
    let output = &mut context.output;
    let request = GetCalendarRequest { plant_id: args.plant.clone(), consistency: None };
    let plant_shifts = client.get_calendar(request).await?.calendar.unwrap_or_default().shifts;
    let (existing, offers) = (export::machines(&client, &args.plant).await?, export::offers(&client).await?);
    let plant =
        Plant { id: &args.plant, machines: &existing, offers: &offers, catalogue: &reading.catalogue };
    let review = machines::review(&reading.book, plant, &plant_shifts, &reading.mapping);
    let Some((rows, mut notes)) = reading.checked(review, output)? else { return Ok(()) };

    let request = ImportMachinesRequest {
        confirmed: args.confirm,
        request_id: String::new(),
        plant_id: args.plant.clone(),
        machines: rows.iter().map(|row| row.imported.clone()).collect(),
        preview: args.table.dry_run,
        accept_disturbance: args.accept_disturbance,
    };
    let answer = client.import_machines(request).await.map_err(|error| unfinished(error, output))?;
    let results = || rows.iter().zip(&answer.results);
    let refused = results().filter(|(_, result)| result.outcome() == ImportOutcome::Refused);
    let problems: Vec<Problem> = refused
        .map(|(row, result)| {
            let message = display::legible(&result.message, &result.field, &output.clock);
            row.refusal(&ImportResult { message, ..result.clone() })
        })
        .collect();
    if !problems.is_empty() {
        if problems.iter().any(|problem| problem.message.is_confirmable()) {
            output.notice("If the questioned rates are right, repeat the command with --confirm.")?;
        }
        return Err(reading.invalid(&problems, output));
    }
    reading.save(output).await?;
    if plant_shifts.is_empty() && rows.iter().any(|row| row.imported.lend_plant_shifts) {
        let note =
            "the plant's calendar has no shifts yet, so machines without shifts of their own take no work";
        notes.push(note.to_owned());
        output.notice(format!("note: {note}"))?;
    }

    if output.json {
        let one = |(row, result): (&MachineRow, &ImportResult)| {
            Ok(json!({
                "machine_id": result.machine_id,
                "outcome": outcome(result),
                "sheet": row.source.sheet(),
                "row": row.source.row(),
                "imported": json_of("ImportedMachine", &row.imported)?,
            }))
        };
        let machines = results().map(one).collect::<Result<Vec<_>, Failure>>()?;
        let disturbed = disturbed_json(&answer.disturbed)?;
        let dry_run = args.table.dry_run;
        return Ok(output.value(
            &json!({ "dry_run": dry_run, "machines": machines, "disturbed": disturbed, "notes": notes }),
        )?);
    }
    let mut sheet = Sheet::new(&[
        ">ROW",
        "MACHINE",
        "NAME",
        "CLASS",
        "ENVELOPE MM",
        ">CNY/H",
        ">SETUP CNY/H",
        "SHIFTS",
        "RESULT",
    ]);
    for (row, result) in results() {
        let machine = row.imported.machine.clone().unwrap_or_default();
        let shifts = if row.imported.lend_plant_shifts {
            "plant calendar".to_owned()
        } else {
            shifts_text(&row.imported.shifts)
        };
        sheet.row([
            row.source.row().to_string().as_str(),
            &result.machine_id,
            &machine.name,
            display::named_class(machine.class(), &machine.class_name),
            &display::size(machine.envelope.as_ref()),
            &display::amount(machine.rate_fen_per_hour),
            &display::amount(machine.setup_rate_fen_per_hour),
            &shifts,
            outcome(result),
        ]);
    }
    output.sheet(&sheet)?;
    let summary =
        format!("{}: {}", counted(rows.len(), "machine"), tally(answer.results.iter().map(outcome)));
    conclude(&args.table, &summary, &answer.disturbed, output)
}

fn outcome(result: &ImportResult) -> &'static str {
    match result.outcome() {
        ImportOutcome::Created => "created",
        ImportOutcome::Updated => "updated",
        ImportOutcome::Unchanged => "unchanged",
        ImportOutcome::Refused | ImportOutcome::Unspecified => "refused",
    }
}

/// Imports a plant's calendar, or only the days of the alliance or a buyer.
pub(super) async fn calendar(
    args: &CalendarArgs,
    locale: Locale,
    context: &mut Context<'_>,
) -> Result<(), Failure> {
    let (owner, plant_id) = (args.whose.owner(), args.whose.plant_id());
    let mapping = args.mapping.in_locale(locale);
    let mut reading = Reading::open("calendar", &args.table, &[], &mapping, context).await?;
    let client = reading.client.clone();
    let output = &mut context.output;
    let request = GetCalendarRequest { plant_id: plant_id.to_owned(), consistency: None };
    let mut old = match &owner {
        Some(owner) => as_calendar(owner.get(&client).await?.holidays),
        None => client.get_calendar(request).await?.calendar.unwrap_or_default(),
    };
    plant_id.clone_into(&mut old.plant_id);
    let review = calendar::review(&reading.book, &old, &reading.mapping);
    let Some((mut new, mut notes)) = reading.checked(review, output)? else { return Ok(()) };
    if owner.is_some() && !std::mem::take(&mut new.shifts).is_empty() {
        let note = "only a plant has weekly shifts, so those of the table are ignored";
        notes.push(note.to_owned());
        output.notice(format!("note: {note}"))?;
    }

    let is_unchanged = (&new.shifts, &new.days) == (&old.shifts, &old.days);
    let mut disturbed = Vec::new();
    let mut impact = None;
    if !is_unchanged {
        let request = PutCalendarRequest {
            request_id: String::new(),
            calendar: Some(new.clone()),
            expected_revision: old.revision,
            preview: args.table.dry_run,
            accept_disturbance: args.accept_disturbance,
        };
        let stored = match &owner {
            Some(owner) => owner.put(&client, request).await.map(|answer| answer.disturbed),
            None => impact::put_calendar(&client, request).await.map(|answer| {
                impact = answer.impact;
                answer.disturbed
            }),
        };
        disturbed = stored.map_err(|error| unfinished(error, output))?;
    }
    reading.save(output).await?;
    let outcome = if is_unchanged { "unchanged" } else { "updated" };
    if output.json {
        return Ok(output.value(&json!({
            "dry_run": args.table.dry_run,
            "outcome": outcome,
            "calendar": json_of("Calendar", &new)?,
            "impact": impact.map(|impact| json_of("PlantImpact", &impact)).transpose()?,
            "disturbed": disturbed_json(&disturbed)?,
            "notes": notes,
        }))?);
    }
    if owner.is_none() {
        let shifts = if new.shifts.is_empty() { "none".to_owned() } else { shifts_text(&new.shifts) };
        output.line(format!("Shifts: {shifts}"))?;
    }
    let mut sheet = Sheet::new(&["DATE", "DAY", "NAME"]);
    for day in &new.days {
        let weekdays = ["Monday", "Tuesday", "Wednesday", "Thursday", "Friday", "Saturday", "Sunday"];
        let weekday = (day.works_as_weekday as usize).checked_sub(1).and_then(|at| weekdays.get(at));
        sheet.row([
            day.date.clone(),
            weekday.map_or("holiday".to_owned(), |name| format!("works as {name}")),
            day.name.clone(),
        ]);
    }
    if !sheet.is_empty() {
        output.sheet(&sheet)?;
    }
    let name = owner.as_ref().map_or(plant_id, Owner::name);
    conclude(&args.table, &format!("Calendar of {name}: {outcome}"), &disturbed, output)?;
    Ok(impact::print(impact.as_ref(), output)?)
}

fn disturbed_json(disturbed: &[DisturbedOperation]) -> Result<Vec<serde_json::Value>, Failure> {
    disturbed.iter().map(|operation| json_of("DisturbedOperation", operation)).collect()
}

fn conclude(
    table: &TableArgs,
    summary: &str,
    disturbed: &[DisturbedOperation],
    output: &mut Output,
) -> Result<(), Failure> {
    output.line(format!(
        "{summary}.{}",
        if table.dry_run { " This was a dry run: nothing was changed." } else { "" }
    ))?;
    match (counted(disturbed.len(), "booked operation"), table.dry_run) {
        _ if disturbed.is_empty() => Ok(()),
        (count, true) => {
            Ok(output.line(format!("It would displace {count}, which requires --accept-disturbance."))?)
        }
        (count, false) => Ok(output.line(format!("It displaced {count}."))?),
    }
}
