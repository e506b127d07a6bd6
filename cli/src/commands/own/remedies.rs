//! `own interrupt`, `own move` and `own stand-in`: getting work off a machine.

use super::draft::{self, DraftArgs};
use super::plant;
use super::step_names::{NamedStep, StepArgs};
use crate::commands::Context;
use crate::failure::Failure;
use crate::output::Sheet;
use clap::Args;
use millpool_proto::v1::{OwnChange, OwnInterruption, OwnPin, OwnStandIn, OwnStepStatus};
use millpool_tables::values::{self, flag};

#[derive(Args, Debug)]
pub(crate) struct InterruptArgs {
    /// Pieces that are done [default: the reported or assumed number]
    #[arg(long, value_name = "N", value_parser = flag(values::count))]
    done: Option<u32>,
    /// For a step on several machines: only the run on this machine
    #[arg(long)]
    machine: Option<String>,
    #[command(flatten)]
    of: StepArgs,
}

pub(super) async fn interrupt(args: &InterruptArgs, context: &mut Context<'_>) -> Result<(), Failure> {
    let step = args.of.find(context).await?;
    let machine = args.machine.clone().unwrap_or_default();
    let interruptions = vec![OwnInterruption { machine, ..interruption(&step, args.done) }];

    draft::run(OwnChange { interruptions, ..Default::default() }, &args.of.draft, context).await
}

fn interruption(step: &NamedStep, pieces_done: Option<u32>) -> OwnInterruption {
    OwnInterruption {
        reference: step.order.reference.clone(),
        step: step.index,
        pieces_done,
        machine: String::new(),
    }
}

#[derive(Args, Debug)]
pub(crate) struct MoveArgs {
    /// The machine's name or id; the routing need not name it
    #[arg(long, value_name = "MACHINE", value_parser = clap::builder::NonEmptyStringValueParser::new())]
    to: String,
    /// Pieces that the moved run has done [default: the reported or assumed number]
    #[arg(long, value_name = "N", value_parser = flag(values::count))]
    done: Option<u32>,
    #[command(flatten)]
    of: StepArgs,
}

pub(super) async fn move_step(args: &MoveArgs, context: &mut Context<'_>) -> Result<(), Failure> {
    let step = args.of.find(context).await?;
    let pin = OwnPin { adds_machine: true, ..step.pin(args.to.clone()) };
    let mut change = OwnChange { pins: vec![pin], ..Default::default() };

    if step.view.status() == OwnStepStatus::Running {
        change.interruptions.push(interruption(&step, args.done));
    } else if let Some(done) = args.done {
        return Err(format!("--done {done}: the step is not running; use 'millpool own progress'").into());
    }
    draft::run(change, &args.of.draft, context).await
}

#[derive(Args, Debug)]
pub(crate) struct StandInArgs {
    /// The machine that can take over; without it, the stand-ins are listed
    #[arg(requires = "replaced")]
    machine: Option<String>,
    /// The machine that the routings name
    #[arg(long = "for", value_name = "MACHINE", requires = "machine")]
    replaced: Option<String>,
    /// Each of the two can replace the other
    #[arg(long, requires = "machine")]
    both_ways: bool,
    /// It can no longer take over
    #[arg(long, requires = "machine")]
    undo: bool,
    /// The plant [default: your only one]
    #[arg(long)]
    plant: Option<String>,
    #[command(flatten)]
    draft: DraftArgs,
}

pub(super) async fn stand_in(args: &StandInArgs, context: &mut Context<'_>) -> Result<(), Failure> {
    let plant_id = plant::choose(args.plant.as_deref(), context).await?;
    let (Some(stand_in), Some(machine)) = (args.machine.clone(), args.replaced.clone()) else {
        return list_stand_ins(plant_id, context).await;
    };

    let stated = OwnStandIn { plant_id, machine, stand_in, remove: args.undo };
    let mut stand_ins = vec![stated.clone()];
    if args.both_ways {
        stand_ins.push(OwnStandIn { machine: stated.stand_in, stand_in: stated.machine, ..stated });
    }
    draft::run(OwnChange { stand_ins, ..Default::default() }, &args.draft, context).await
}

async fn list_stand_ins(plant_id: String, context: &mut Context<'_>) -> Result<(), Failure> {
    let board = plant::board(plant_id, context).await?;

    let mut sheet = Sheet::new(&["MACHINE", "CAN REPLACE"]);
    for pair in &board.stand_ins {
        sheet.row([plant::machine_name(&board, &pair.stand_in), plant::machine_name(&board, &pair.machine)]);
    }

    // The JSON is a change, so that `own apply` reads it back.
    let change = OwnChange { stand_ins: board.stand_ins, ..Default::default() };
    context.output.answer("OwnChange", &change, |output| {
        Ok(if sheet.is_empty() { output.line("No stand-ins.") } else { output.sheet(&sheet) }?)
    })
}
