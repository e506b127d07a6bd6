//! `own sheet`: one day's list for each machine.

use super::preview::{count, remarks};
use super::{board, constraints, plant};
use crate::commands::plant_time::{self, Period};
use crate::commands::{Context, machine_names};
use crate::display;
use crate::failure::Failure;
use crate::output::{Output, Sheet, Tone};
use crate::parse::{Clock, flag};
use clap::Args;
use millpool_proto::v1::{BoardBar, BoardMachine, GetPlanningBoardRequest};

#[derive(Args, Debug)]
pub(crate) struct SheetArgs {
    /// Only this machine, by name or id
    #[arg(long)]
    machine: Option<String>,
    /// A day, or START..END for one shift, in the plant's time zone
    #[arg(long, default_value = "today", value_parser = flag(Period::read))]
    day: Period,
    /// The plant [default: your only one]
    #[arg(long)]
    plant: Option<String>,
}

pub(super) async fn run(args: &SheetArgs, context: &mut Context<'_>) -> Result<(), Failure> {
    let plant_id = plant::choose(args.plant.as_deref(), context).await?;
    let client = context.client()?;
    let clock = &context.output.clock;
    let window = plant_time::windows("--day", std::slice::from_ref(&args.day), clock.now_s(), clock)?.pop();

    let request = GetPlanningBoardRequest { plant_id: plant_id.clone(), window, consistency: None };
    let mut board = client.get_planning_board(request).await?;
    if let Some(name) = &args.machine {
        let id = machine_names::id(&client, name, &plant_id).await?;
        board.machines.retain(|row| row.machine.as_ref().is_some_and(|machine| machine.id == id));
        if board.machines.is_empty() {
            let hint = "'millpool own settings' shows the machines";
            return Err(format!("--machine: {plant_id} has no machine '{name}'; {hint}").into());
        }
    }

    let assumes_progress = board.plant.as_ref().is_some_and(|plant| !plant.reports_progress);
    context.output.answer("GetPlanningBoardResponse", &board, |output| {
        output.line(plant_time::stretches(board.window.as_slice(), &output.clock))?;
        board.machines.iter().try_for_each(|row| print_machine(row, assumes_progress, output))
    })?;
    board::notice_cut(window, &board, &mut context.output)
}

fn print_machine(row: &BoardMachine, assumes_progress: bool, output: &mut Output) -> Result<(), Failure> {
    let name = row.machine.as_ref().map_or("", |machine| &machine.name);
    let state = remarks(&[(row.down, "down"), (row.bars.is_empty(), "no work")]);
    output.line(format!("\n{}  {state}", output.paint(Tone::Strong, name)).trim_end())?;

    if !row.bars.is_empty() {
        output.sheet(&sheet(&row.bars, assumes_progress, &output.clock))?;
    }
    Ok(())
}

fn sheet(bars: &[BoardBar], assumes_progress: bool, clock: &Clock) -> Sheet {
    let mut sheet = Sheet::new(&[
        "START", "END", "ORDER", "PART", "STEP", ">PIECES", ">MADE", "DUE", "NEXT", "STATE", "HOLDS", "NOTE",
    ]);

    for bar in bars {
        let time = bar.window.unwrap_or_default();
        let is_estimate = assumes_progress && bar.is_own && bar.pieces_made > 0;
        sheet.row([
            display::time(time.start_s, clock),
            display::time(time.end_s, clock),
            if bar.is_own { bar.reference.clone() } else { format!("{} {} (pool)", bar.id, bar.reference) },
            bar.part.clone(),
            board::step_label(bar),
            count(if bar.pieces == 0 { bar.quantity } else { bar.pieces }),
            if is_estimate { format!("{} assumed", bar.pieces_made) } else { count(bar.pieces_made) },
            display::time(bar.due_s, clock),
            bar.next_place.clone(),
            remarks(&[
                (bar.running, board::running(bar)),
                (bar.late, "late"),
                (bar.keeps_setup, "setup kept"),
            ]),
            constraints::held(&bar.needs),
            bar.note.clone(),
        ]);
    }

    sheet.drop_if_empty(&["PART", "MADE", "NEXT", "STATE", "HOLDS", "NOTE"]);
    sheet
}
