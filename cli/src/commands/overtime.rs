//! `millpool overtime`: the overtime that the plan uses.

use super::Context;
use super::plant_time::{Plants, zone_note};
use crate::display;
use crate::failure::Failure;
use crate::output::{Output, Sheet, Tone};
use clap::Args;
use millpool_proto::v1::{ListOvertimeRequest, Machine, Overtime, OvertimePayer};
use millpool_tables::values::Clock;

/// The most rows that the API returns.
const ROWS_MAX: usize = 2000;

/// List the overtime that plants have to staff
#[derive(Args, Debug)]
#[command(after_help = "\
Planned overtime may still be dropped at no cost. It becomes firm when its notice period begins: the plant then staffs \
it, and is paid even if the work does not come. A member sees its own machines, and a buyer its own bookings.

To offer overtime, use 'millpool offers create --premium'.")]
pub(crate) struct OvertimeArgs {
    /// Only this plant's
    #[arg(long)]
    plant: Option<String>,
    /// Only this booking's, including its past overtime
    #[arg(long)]
    booking: Option<String>,
}

pub(crate) async fn run(args: &OvertimeArgs, context: &mut Context<'_>) -> Result<(), Failure> {
    let client = context.client()?;
    let request = ListOvertimeRequest {
        plant_id: args.plant.clone().unwrap_or_default(),
        booking_id: args.booking.clone().unwrap_or_default(),
    };
    let found = client.list_overtime(request).await?;
    let mut clocks = Vec::new();
    let mut machines = Vec::new();
    if !context.output.json && !found.overtime.is_empty() {
        let plants = Plants::fetch(&client, context).await?;
        let clock = |row: &Overtime| plants.machine_clock(&row.machine_id, &context.output.clock);
        clocks = found.overtime.iter().map(clock).collect::<Result<_, _>>()?;
        machines = plants.machines;
    }
    context
        .output
        .answer("ListOvertimeResponse", &found, |output| show(&found.overtime, &clocks, &machines, output))?;
    if found.overtime.len() >= ROWS_MAX {
        context.output.notice(format!("Only the first {ROWS_MAX} are listed; use --plant or --booking."))?;
    }
    Ok(())
}

/// A table of overtime, each row in the zone of its clock.
fn show(
    rows: &[Overtime],
    clocks: &[Clock],
    machines: &[Machine],
    output: &mut Output,
) -> Result<(), Failure> {
    if rows.is_empty() {
        return Ok(output.line("No overtime is planned.")?);
    }
    let mut sheet =
        Sheet::new(&["PLANT", "MACHINE", "START", "END", "STATE", "FOR", ">PREMIUM", "PAID BY", "NOTE"]);
    for (row, clock) in rows.iter().zip(clocks) {
        let window = row.window.unwrap_or_default();
        let work = match row.booking_id.as_str() {
            "" => "own orders".to_owned(),
            booking => format!("{booking} op {}", row.operation),
        };
        let note = match (row.is_idle, row.is_rescue) {
            (true, _) => "no work is planned",
            (_, true) => "saves a promise",
            _ => "",
        };
        sheet.toned(vec![
            (Tone::Plain, row.plant_id.clone()),
            (Tone::Strong, row.machine_id.clone()),
            (Tone::Plain, display::time(window.start_s, clock)),
            (Tone::Plain, display::time(window.end_s, clock)),
            state(row, clock),
            (Tone::Plain, work),
            (Tone::Plain, if row.premium_fen == 0 { String::new() } else { display::money(row.premium_fen) }),
            (Tone::Plain, payer(row.payer()).to_owned()),
            (Tone::Plain, note.to_owned()),
        ]);
    }
    sheet.name_machines(machines);
    sheet.drop_if_empty(&["PREMIUM", "PAID BY", "NOTE"]);
    output.sheet(&sheet)?;
    Ok(output.notice(zone_note(clocks))?)
}

fn state(row: &Overtime, clock: &Clock) -> (Tone, String) {
    match (row.is_settled, row.is_firm) {
        (true, _) => (Tone::Faint, "settled".to_owned()),
        (_, true) => (Tone::Good, "firm".to_owned()),
        _ => (Tone::Plain, format!("planned; firm from {}", display::time(row.firm_at_s, clock))),
    }
}

fn payer(payer: OvertimePayer) -> &'static str {
    match payer {
        OvertimePayer::Unspecified => "",
        OvertimePayer::Buyer => "the buyer",
        OvertimePayer::OtherMember => "the member at fault",
        OvertimePayer::Alliance => "the alliance",
        OvertimePayer::SameMember => "the plant itself",
    }
}
