//! Small changes to own orders: priority, progress, holds, completion, removal and pins.

use super::draft::{self, DraftArgs};
use super::order::{self, Priority};
use super::step_names::{NamedStep, StepArgs};
use super::{lookup, plant};
use crate::commands::Context;
use crate::failure::Failure;
use crate::json;
use clap::Args;
use millpool_proto::v1::{OwnChange, OwnOrder, OwnPin, OwnProgress};
use millpool_tables::values::{self, When, flag};
use std::path::PathBuf;

#[derive(Args, Debug)]
pub(crate) struct PriorityArgs {
    /// The order's reference or id
    order: String,
    /// An hour of lateness weighs 1, 4 or 16
    #[arg(value_enum)]
    priority: Priority,
    #[command(flatten)]
    draft: DraftArgs,
}

pub(super) async fn priority(args: &PriorityArgs, context: &mut Context<'_>) -> Result<(), Failure> {
    let (order, _) = lookup::open_order(&args.order, context).await?;
    order::put(OwnOrder { priority: args.priority as i32, ..order }, &args.draft, context).await
}

#[derive(Args, Debug)]
pub(crate) struct ProgressArgs {
    /// Pieces that have passed the step; the order's quantity finishes it
    #[arg(long, value_name = "N", value_parser = flag(values::count), required_unless_present = "running")]
    done: Option<u32>,
    /// Pieces that the step has scrapped in all, besides --done; later steps get that many fewer
    #[arg(long, value_name = "N", value_parser = flag(values::count), requires = "done")]
    scrapped: Option<u32>,
    /// It is set up and running. Otherwise the remaining pieces are planned with a new setup
    #[arg(long)]
    running: bool,
    /// The machine that runs it [default: the planned one]
    #[arg(long, requires = "running")]
    machine: Option<String>,
    #[command(flatten)]
    of: StepArgs,
}

pub(super) async fn progress(args: &ProgressArgs, context: &mut Context<'_>) -> Result<(), Failure> {
    let NamedStep { mut order, index, view: step } = args.of.find(context).await?;
    order.steps[index as usize].progress = Some(OwnProgress {
        pieces_done: args.done.unwrap_or(step.pieces_done),
        is_running: args.running,
        machine: if args.running { args.machine.clone().unwrap_or(step.machine_id) } else { String::new() },
        pieces_scrapped: args.scrapped.unwrap_or(step.pieces_scrapped),
        ..Default::default()
    });
    order::put(order, &args.of.draft, context).await
}

#[derive(Args, Debug)]
pub(crate) struct PinArgs {
    /// The machine's name or id [default: the planned one]
    #[arg(long)]
    machine: Option<String>,
    /// Allow a machine that the routing does not name; it takes the step's present times
    #[arg(long, requires = "machine")]
    any_machine: bool,
    /// The start, in the plant's time zone [default: any]
    #[arg(long, value_name = "TIME", value_parser = flag(When::read))]
    start: Option<When>,
    #[command(flatten)]
    of: StepArgs,
}

pub(super) async fn pin(args: &PinArgs, context: &mut Context<'_>) -> Result<(), Failure> {
    let step = args.of.find(context).await?;
    let machine = args.machine.as_ref().unwrap_or(&step.view.machine_id).clone();
    if machine.is_empty() {
        return Err("--machine: name the machine that is to do the step".to_owned().into());
    }

    let start_s = plant::time("--start", args.start.as_ref(), context)?.unwrap_or(0);
    let pins = vec![OwnPin { start_s, adds_machine: args.any_machine, ..step.pin(machine) }];
    draft::run(OwnChange { pins, ..Default::default() }, &args.of.draft, context).await
}

pub(super) async fn unpin(args: &StepArgs, context: &mut Context<'_>) -> Result<(), Failure> {
    let pins = vec![args.find(context).await?.pin(String::new())];
    draft::run(OwnChange { pins, ..Default::default() }, &args.draft, context).await
}

#[derive(Args, Debug)]
pub(crate) struct OrdersArgs {
    /// The orders' references or ids
    #[arg(required = true)]
    orders: Vec<String>,
    #[command(flatten)]
    draft: DraftArgs,
}

pub(super) async fn set_held(
    args: &OrdersArgs,
    is_held: bool,
    context: &mut Context<'_>,
) -> Result<(), Failure> {
    let mut change = OwnChange::default();
    for name in &args.orders {
        let (order, _) = lookup::open_order(name, context).await?;
        change.orders.push(OwnOrder { is_held: Some(is_held), ..order });
    }
    draft::run(change, &args.draft, context).await
}

/// Finishes or removes orders, by adding them to that `list` of a change.
pub(super) async fn close(
    args: &OrdersArgs,
    list: fn(&mut OwnChange) -> &mut Vec<String>,
    context: &mut Context<'_>,
) -> Result<(), Failure> {
    let mut change = OwnChange::default();
    for name in &args.orders {
        list(&mut change).push(lookup::fetch(name, context).await?.0.reference);
    }
    draft::run(change, &args.draft, context).await
}

#[derive(Args, Debug)]
pub(crate) struct FileArgs {
    /// JSON or TOML with the lists of the API's OwnChange: plants, machines, orders, finish, remove, pins,
    /// resources, overtime, interruptions, outside_reports, stand_ins; '-' reads JSON from standard input
    file: PathBuf,
    #[command(flatten)]
    draft: DraftArgs,
}

pub(super) async fn from_file(args: &FileArgs, context: &mut Context<'_>) -> Result<(), Failure> {
    let content = json::file(&args.file)?;
    plant::use_zone(None, context).await?;
    let change = json::read("OwnChange", content, &context.output.clock);
    draft::run(change.map_err(|why| format!("{}: {why}", args.file.display()))?, &args.draft, context).await
}
