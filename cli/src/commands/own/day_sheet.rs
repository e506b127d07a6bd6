//! `own sheet`: one day's list for each machine.

use super::preview::{count, remarks};
use super::{board, constraints, pieces, plant};
use crate::commands::plant_time::{self, Period};
use crate::commands::{Context, machine_names};
use crate::display;
use crate::failure::Failure;
use crate::output::{Output, Sheet, Tone};
use clap::Args;
use millpool_proto::v1::{BoardBar, BoardMachine, GetPlanningBoardRequest, GetPlanningBoardResponse};
use millpool_tables::values::{Clock, flag};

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

    context.output.answer("GetPlanningBoardResponse", &board, |output| {
        output.line(plant_time::stretches(board.window.as_slice(), &output.clock))?;
        board.machines.iter().try_for_each(|row| print_machine(row, &board, output))
    })?;
    board::notice_cut(window, &board, &mut context.output)
}

fn print_machine(
    row: &BoardMachine,
    board: &GetPlanningBoardResponse,
    output: &mut Output,
) -> Result<(), Failure> {
    let name = row.machine.as_ref().map_or("", |machine| &machine.name);
    let down = board::outage(row, board.now_s, &output.clock).unwrap_or_else(|| "down".to_owned());
    let state = remarks(&[(row.down, &down), (row.bars.is_empty(), "no work")]);
    output.line(format!("\n{}  {state}", output.paint(Tone::Strong, name)).trim_end())?;

    if !row.bars.is_empty() {
        output.sheet(&sheet(&row.bars, board::reports_progress(board), &output.clock))?;
    }
    Ok(())
}

fn sheet(bars: &[BoardBar], reports_progress: bool, clock: &Clock) -> Sheet {
    let mut sheet = Sheet::new(&[
        "START", "END", "ORDER", "PART", "MATERIAL", "STEP", ">PIECES", ">MADE", "DUE", "NEXT", "STATE",
        "HOLDS", "NOTE",
    ]);

    for bar in bars {
        let time = bar.window.unwrap_or_default();
        sheet.row([
            display::time(time.start_s, clock),
            display::time(time.end_s, clock),
            if bar.is_own { bar.reference.clone() } else { format!("{} {} (pool)", bar.id, bar.reference) },
            bar.part.clone(),
            bar.material.clone(),
            board::step_label(bar),
            count(pieces::to_make(bar)),
            pieces::made(bar, reports_progress),
            display::time(bar.due_s, clock),
            bar.next_place.clone(),
            remarks(&[
                (bar.running, board::running(bar)),
                (bar.paused, "paused"),
                (bar.late, "late"),
                (bar.run > 0, &format!("run {}", bar.run)),
                (bar.keeps_setup, "setup kept"),
            ]),
            constraints::held(&bar.needs),
            bar.note.clone(),
        ]);
    }

    sheet.drop_if_empty(&["PART", "MATERIAL", "MADE", "NEXT", "STATE", "HOLDS", "NOTE"]);
    sheet
}
