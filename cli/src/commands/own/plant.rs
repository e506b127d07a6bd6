//! The plant that a command is about, its time zone, and its settings and machines for own work.

use super::draft::{self, DraftArgs};
use crate::commands::Context;
pub(super) use crate::commands::plant_time::use_zone;
use crate::failure::Failure;
use crate::output::Sheet;
use clap::{Args, ValueEnum};
use millpool_proto::v1::{
    GetPlanningBoardRequest, GetPlanningBoardResponse, OwnChange, OwnMachine, OwnPlant, Shift,
};
use millpool_tables::values::{self, When, flag};

/// The named plant, or the company's only one. Times are then in its zone.
pub(super) async fn choose(named: Option<&str>, context: &mut Context<'_>) -> Result<String, Failure> {
    match &use_zone(named, context).await?[..] {
        [only] => Ok(only.clone()),
        [] => Err("--plant: name a plant; 'millpool plants list' shows them".to_owned().into()),
        several => Err(format!("--plant: name one of {}", several.join(", ")).into()),
    }
}

/// The time that a flag gives, if it is given.
pub(super) fn time(name: &str, when: Option<&When>, context: &Context<'_>) -> Result<Option<i64>, String> {
    when.map(|when| when.resolve_s(&context.output.clock)).transpose().map_err(|why| format!("{name}: {why}"))
}

pub(super) async fn board(
    plant_id: String,
    context: &Context<'_>,
) -> Result<GetPlanningBoardResponse, Failure> {
    Ok(context
        .client()?
        .get_planning_board(GetPlanningBoardRequest { plant_id, ..Default::default() })
        .await?)
}

/// The name of a board's machine.
pub(super) fn machine_name<'a>(board: &'a GetPlanningBoardResponse, id: &'a str) -> &'a str {
    let mut machines = board.machines.iter().filter_map(|row| row.machine.as_ref());
    machines.find(|machine| machine.id == id).map_or(id, |machine| &machine.name)
}

#[derive(Args, Debug)]
pub(crate) struct MachineArgs {
    /// The machine's name or id. An unknown name adds a machine that is not lent
    machine: String,
    /// The plant [default: your only one]
    #[arg(long)]
    plant: Option<String>,
    /// Replace its groups; '' removes them
    #[arg(long, value_name = "NAME,...")]
    groups: Option<String>,
    /// Replace its working time, e.g. 'mon-sat 08:00-20:00'; repeatable
    #[arg(long, value_parser = flag(values::shift))]
    shift: Vec<Shift>,
    /// Let it work the plant's shifts again
    #[arg(long, conflicts_with = "shift")]
    plant_shifts: bool,
    /// A new name for a machine that was added by its name
    #[arg(long, value_name = "NAME")]
    rename: Option<String>,
    #[command(flatten)]
    draft: DraftArgs,
}

pub(super) async fn machine(args: &MachineArgs, context: &mut Context<'_>) -> Result<(), Failure> {
    let (plant_id, name) = (choose(args.plant.as_deref(), context).await?, args.machine.clone());
    let mut rows = board(plant_id.clone(), context).await?.machines.into_iter();
    let known = rows.find(|row| row.machine.as_ref().is_some_and(|it| it.id == name || it.name == name));
    if args.rename.is_some() && known.as_ref().is_none_or(|row| !row.class_name.is_empty()) {
        return Err(format!(
            "--rename: '{name}' is not a machine that was added by its name; use 'millpool machines put'"
        )
        .into());
    }
    let mut machine =
        known.and_then(|row| row.machine).unwrap_or(OwnMachine { plant_id, name, ..Default::default() });
    machine.name = args.rename.clone().unwrap_or(machine.name);
    machine.groups = args.groups.as_deref().map_or(machine.groups, values::list);
    if args.plant_shifts || !args.shift.is_empty() {
        machine.shifts.clone_from(&args.shift);
    }
    draft::run(OwnChange { machines: vec![machine], ..Default::default() }, &args.draft, context).await
}

#[derive(Args, Debug)]
pub(crate) struct SettingsArgs {
    /// The plant [default: your only one]
    #[arg(long)]
    plant: Option<String>,
    /// How own work's progress is known
    #[arg(long, value_enum)]
    progress: Option<Progress>,
    #[command(flatten)]
    draft: DraftArgs,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
enum Progress {
    /// People or agents report it, like pool work
    Reported,
    /// It runs as planned, until you correct it
    Assumed,
}

pub(super) async fn settings(args: &SettingsArgs, context: &mut Context<'_>) -> Result<(), Failure> {
    let plant_id = choose(args.plant.as_deref(), context).await?;
    if let Some(progress) = args.progress {
        let plants = vec![OwnPlant { plant_id, reports_progress: progress == Progress::Reported }];
        return draft::run(OwnChange { plants, ..Default::default() }, &args.draft, context).await;
    }
    let board = board(plant_id, context).await?;
    let plant = board.plant.unwrap_or_default();
    let machines = board.machines.into_iter().filter_map(|row| row.machine).collect();
    // As a change, so that `own apply` reads it back.
    let settings = OwnChange { plants: vec![plant.clone()], machines, ..Default::default() };
    context.output.answer("OwnChange", &settings, |output| {
        let progress = if plant.reports_progress { "reported" } else { "assumed to run as planned" };
        output.line(format!("Own work at {} is {progress}.", plant.plant_id))?;
        let usual = if board.uses_default_shifts { "mon-fri 08:00-18:00 (default)" } else { "the plant's" };
        let mut sheet = Sheet::new(&["MACHINE", "NAME", "GROUPS", "SHIFTS"]);
        for it in &settings.machines {
            let shifts =
                if it.shifts.is_empty() { usual.to_owned() } else { values::shifts_text(&it.shifts) };
            sheet.row([it.id.clone(), it.name.clone(), it.groups.join(", "), shifts]);
        }
        Ok(output.sheet(&sheet)?)
    })
}
