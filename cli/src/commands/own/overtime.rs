//! `own overtime`: working time for own orders beyond a machine's shifts.

use super::draft::{self, DraftArgs};
use super::plant;
use crate::commands::Context;
use crate::commands::plant_time::{self, Period};
use crate::display;
use crate::failure::Failure;
use crate::output::Sheet;
use clap::{Args, Subcommand};
use millpool_proto::v1::{OwnChange, OwnOvertime, Window};
use millpool_tables::values::{self, Clock, flag};

#[derive(Args, Debug)]
pub(crate) struct OvertimeArgs {
    /// The plant [default: your only one]
    #[arg(long, global = true)]
    plant: Option<String>,
    #[command(subcommand)]
    action: Option<Action>,
}

#[derive(Subcommand, Debug)]
enum Action {
    /// List the overtime that has not ended (the default)
    List,
    /// Let machines work on own orders beyond their shifts
    #[command(
        after_help = "Example:\n  millpool own overtime add lathe-1,lathe-2 'fri 17:00..+3h' 'sat 08:00..+8h'"
    )]
    Add(PeriodArgs),
    /// Take periods out of machines' overtime
    Remove(PeriodArgs),
}

#[derive(Args, Debug)]
struct PeriodArgs {
    /// The machines' names or ids, separated by commas
    machines: String,
    /// START..END or a day, in the plant's time zone; at most 24 hours each
    #[arg(required = true, value_name = "PERIOD", value_parser = flag(Period::read))]
    periods: Vec<Period>,
    #[command(flatten)]
    draft: DraftArgs,
}

pub(super) async fn run(args: &OvertimeArgs, context: &mut Context<'_>) -> Result<(), Failure> {
    let plant_id = plant::choose(args.plant.as_deref(), context).await?;
    let Some(Action::Add(stated) | Action::Remove(stated)) = &args.action else {
        return list(plant_id, context).await;
    };

    let clock = &context.output.clock;
    let windows = plant_time::windows("PERIOD", &stated.periods, clock.now_s(), clock)?;
    let machines = values::list(&stated.machines);
    if machines.is_empty() {
        return Err("MACHINES is empty; 'millpool own settings' shows the machines".to_owned().into());
    }

    let mut change = OwnChange::default();
    for machine in machines {
        change.overtime.extend(windows.iter().map(|window| OwnOvertime {
            plant_id: plant_id.clone(),
            machine: machine.clone(),
            window: Some(*window),
            remove: matches!(args.action, Some(Action::Remove(_))),
        }));
    }
    draft::run(change, &stated.draft, context).await
}

async fn list(plant_id: String, context: &mut Context<'_>) -> Result<(), Failure> {
    let board = plant::board(plant_id, context).await?;

    let periods =
        board.overtime.iter().map(|period| (plant::machine_name(&board, &period.machine), period.window));
    let sheet = sheet(periods, &context.output.clock);

    // The JSON is a change, so that `own apply` reads it back.
    let change = OwnChange { overtime: board.overtime, ..Default::default() };
    context.output.answer("OwnChange", &change, |output| {
        Ok(if sheet.is_empty() { output.line("No overtime.") } else { output.sheet(&sheet) }?)
    })
}

/// Periods of overtime, each with its machine's name.
pub(super) fn sheet<'a>(periods: impl Iterator<Item = (&'a str, Option<Window>)>, clock: &Clock) -> Sheet {
    let mut sheet = Sheet::new(&["MACHINE", "START", "END", ">OVERTIME"]);
    for (machine, window) in periods {
        let Window { start_s, end_s } = window.unwrap_or_default();
        sheet.row([
            machine.to_owned(),
            display::time(start_s, clock),
            display::time(end_s, clock),
            display::duration(end_s - start_s),
        ]);
    }
    sheet
}
