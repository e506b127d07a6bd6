//! `own board` and `own load`.

use super::preview::{count, remarks, totals};
use super::{constraints, pieces, plant};
use crate::commands::{Context, plant_time};
use crate::display;
use crate::failure::Failure;
use crate::output::{Output, Sheet, Tone};
use clap::Args;
use millpool_proto::v1::{
    BoardBar, BoardMachine, GetMachineLoadRequest, GetPlanningBoardRequest, GetPlanningBoardResponse,
    WeekLoad, Window,
};
use millpool_tables::values::{Clock, When, flag};

#[derive(Args, Debug)]
pub(crate) struct BoardArgs {
    /// The plant [default: your only one]
    #[arg(long)]
    plant: Option<String>,
    /// The start of the period [default: now]
    #[arg(long, value_name = "TIME", value_parser = flag(When::read))]
    from: Option<When>,
    /// Its length
    #[arg(long, value_name = "N", default_value_t = 7, value_parser = clap::value_parser!(i64).range(1..=31))]
    days: i64,
}

pub(super) async fn board(args: &BoardArgs, context: &mut Context<'_>) -> Result<(), Failure> {
    let plant_id = plant::choose(args.plant.as_deref(), context).await?;
    let start_s =
        plant::time("--from", args.from.as_ref(), context)?.unwrap_or(context.output.clock.now_s() / 60 * 60);
    let window = Some(Window { start_s, end_s: start_s + args.days * 86_400 });
    let board = context
        .client()?
        .get_planning_board(GetPlanningBoardRequest { plant_id, window, consistency: None })
        .await?;
    context.output.answer("GetPlanningBoardResponse", &board, |output| {
        output.line(plant_time::stretches(board.window.as_slice(), &output.clock))?;
        output.line(totals(board.totals.unwrap_or_default()))?;
        for pin in &board.broken_pins {
            let mut bars = board.machines.iter().flat_map(|row| &row.bars);
            let bar = bars.find(|bar| bar.is_own && bar.reference == pin.reference && bar.step == pin.step);
            let step = bar.map_or_else(|| format!("#{}", pin.step + 1), step_label);
            output.line(format!("The pin of step {step} of {} cannot hold.", pin.reference))?;
        }
        for row in &board.machines {
            if let (Some(machine), Some(down)) = (&row.machine, outage(row, board.now_s, &output.clock)) {
                output.line(format!("{} is {down}.", machine.name))?;
            }
        }
        let sheet = bars(&board, output);
        Ok(if sheet.is_empty() { output.line("No work in this period.") } else { output.sheet(&sheet) }?)
    })?;
    notice_cut(window, &board, &mut context.output)
}

/// Says so if a board ends sooner than was asked.
pub(super) fn notice_cut(
    asked: Option<Window>,
    board: &GetPlanningBoardResponse,
    output: &mut Output,
) -> Result<(), Failure> {
    let end_s = board.window.unwrap_or_default().end_s;
    if asked.is_some_and(|asked| end_s < asked.end_s) {
        let end = display::time(end_s, &output.clock);
        output.notice(format!("Work from {end} on is left out; 'millpool export plan' has all of it."))?;
    }
    Ok(())
}

/// A machine stays down after the expected end of its repair, until somebody reports it as up.
pub(super) fn outage(row: &BoardMachine, now_s: i64, clock: &Clock) -> Option<String> {
    let outage = row.outage?;

    Some(if outage.end_s <= now_s {
        format!("down: its repair is overdue since {}", display::time(outage.end_s, clock))
    } else {
        format!("down: {}", plant_time::stretches(&[outage], clock))
    })
}

pub(super) fn reports_progress(board: &GetPlanningBoardResponse) -> bool {
    board.plant.as_ref().is_some_and(|plant| plant.reports_progress)
}

pub(super) fn step_label(bar: &BoardBar) -> String {
    if bar.id.is_empty() { "reserved".to_owned() } else { bar.step_label.clone() }
}

/// The state of a bar that runs.
pub(super) fn running(bar: &BoardBar) -> &'static str {
    if bar.is_assumed { "running (assumed)" } else { "running" }
}

fn bars(board: &GetPlanningBoardResponse, output: &Output) -> Sheet {
    let mut sheet = Sheet::new(&[
        "MACHINE", "START", "END", "FOR", "ID", "ORDER", "PART", "STEP", ">PIECES", ">MADE", "STATE", "HOLDS",
    ]);
    for (row, bar) in board.machines.iter().flat_map(|row| row.bars.iter().map(move |bar| (row, bar))) {
        let time = bar.window.unwrap_or_default();
        let cells = [
            row.machine.as_ref().map(|machine| machine.name.clone()).unwrap_or_default(),
            display::time(time.start_s, &output.clock),
            display::time(time.end_s, &output.clock),
            if bar.is_own { "own" } else { "pool" }.to_owned(),
            bar.id.clone(),
            bar.reference.clone(),
            bar.part.clone(),
            step_label(bar),
            count(pieces::to_make(bar)),
            pieces::made(bar, reports_progress(board)),
            remarks(&[
                (bar.running, running(bar)),
                (bar.paused, "paused"),
                (bar.late, "late"),
                (bar.pinned, "pinned"),
                (bar.run > 0, &format!("run {}", bar.run)),
                (bar.keeps_setup, "setup kept"),
                (bar.whole_cycles, "no pause"),
                (row.down, "machine down"),
            ]),
            constraints::held(&bar.needs),
        ];
        sheet.toned(cells.map(|cell| (if bar.late { Tone::Warn } else { Tone::Plain }, cell)).into());
    }
    sheet.drop_if_empty(&["PART", "MADE", "STATE", "HOLDS"]);
    sheet
}

#[derive(Args, Debug)]
pub(crate) struct LoadArgs {
    /// Only this plant's machines
    #[arg(long)]
    plant: Option<String>,
    /// Weeks from now
    #[arg(long, value_name = "N", default_value_t = 4, value_parser = clap::value_parser!(u32).range(1..=13))]
    weeks: u32,
}

pub(super) async fn load(args: &LoadArgs, context: &mut Context<'_>) -> Result<(), Failure> {
    plant::use_zone(args.plant.as_deref(), context).await?;
    let request = GetMachineLoadRequest {
        plant_id: args.plant.clone().unwrap_or_default(),
        weeks: args.weeks,
        consistency: None,
    };
    let load = context.client()?.get_machine_load(request).await?;
    context.output.answer("GetMachineLoadResponse", &load, |output| {
        let mut sheet = Sheet::new(&[
            "PLANT",
            "MACHINE",
            "WEEK FROM",
            ">OWN H",
            ">POOL H",
            ">IDLE H",
            ">OWN ONLY",
            ">WITH POOL",
            ">COULD EARN",
        ]);
        for machine in &load.machines {
            for (week, hours) in load.weeks.iter().zip(&machine.weeks) {
                let from =
                    plant_time::date(week.start_s, &output.clock).map_err(|why| why.to_string())?.to_string();
                sheet.row(
                    [machine.plant_id.clone(), machine.machine_name.clone(), from]
                        .into_iter()
                        .chain(figures(&[*hours])),
                );
            }
        }
        let all: Vec<_> = load.machines.iter().flat_map(|machine| &machine.weeks).copied().collect();
        sheet.row(["all", "", ""].map(str::to_owned).into_iter().chain(figures(&all)));
        sheet.drop_if_empty(&["COULD EARN"]);
        output.sheet(&sheet)?;
        if load.machines.iter().any(|machine| !machine.plans_own_work) {
            output.notice("Only lent hours are known of plants that plan no own work.")?;
        }
        Ok(())
    })
}

/// Hours, utilisation without and with the pool, and what lending the idle hours would earn.
fn figures(weeks: &[WeekLoad]) -> [String; 6] {
    let sum = |of: fn(&WeekLoad) -> i64| weeks.iter().map(of).sum::<i64>();
    let (own_s, pool_s, all_s, fen) =
        (sum(|it| it.own_s), sum(|it| it.pool_s), sum(|it| it.working_s), sum(|it| it.could_earn_fen));
    let [own, pool, idle] =
        [own_s, pool_s, sum(|it| it.idle_s)].map(|seconds| format!("{:.1}", seconds as f64 / 3600.0));
    let earnings = if fen == 0 { String::new() } else { display::money(fen) };
    [own, pool, idle, display::share(own_s, all_s), display::share(own_s + pool_s, all_s), earnings]
}
