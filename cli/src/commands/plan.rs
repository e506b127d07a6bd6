//! `millpool plan`: the pool's plan as a table, as bars in the terminal, drawn as SVG, or exported for the solver.

use super::status::optimisation;
use super::{Context, last_disturbance, save};
use crate::display;
use crate::failure::Failure;
use crate::gantt::{self, Grouping};
use crate::output::{Output, Sheet, Tone};
use clap::{Args, ValueEnum};
use millpool_proto::v1::{Assignment, GetPlanRequest, GetPlanResponse, Machine, OperationState, PlanEntry};
use millpool_tables::values::{When, flag};
use std::path::{Path, PathBuf};

/// Show the production plan.
///
/// Buyers see their own bookings, and members the work on their machines. Operators and auditors see the whole plan and
/// its statistics.
#[derive(Args, Debug)]
#[command(after_help = "\
Examples:
  millpool plan --machine maple-mill-1
  millpool plan --until +3d --bars
  millpool plan --until +5d --svg plan.svg --group class
  millpool plan --instance live.json --hint plan.json
  millpool plan --json | jq '.summary'")]
pub(crate) struct PlanArgs {
    /// Only this machine
    #[arg(long, value_name = "MACHINE", default_value = "")]
    machine: String,
    /// Only machines of this plant
    #[arg(long, value_name = "PLANT", default_value = "")]
    plant: String,
    /// Start of the period [default: now]
    #[arg(long, value_name = "TIME", value_parser = flag(When::read))]
    from: Option<When>,
    /// End of the period [default: the end of the last assignment]
    #[arg(long, value_name = "TIME", value_parser = flag(When::read))]
    until: Option<When>,
    /// Write a Gantt chart to this file ('-' for standard output)
    #[arg(long, value_name = "FILE")]
    svg: Option<PathBuf>,
    /// How the chart groups its machines
    #[arg(long, value_enum, default_value_t = Group::Plant)]
    group: Group,
    /// Draw the plan as bars in the terminal
    #[arg(long, conflicts_with = "svg")]
    bars: bool,
    /// Write the live scheduling problem to this file, for millpool-solve (operators only)
    #[arg(long, value_name = "FILE", conflicts_with_all = ["machine", "plant", "from", "until", "svg", "group", "bars"])]
    instance: Option<PathBuf>,
    /// With --instance: also write the current plan to this file, for millpool-solve --hint
    #[arg(long, value_name = "FILE", requires = "instance")]
    hint: Option<PathBuf>,
}

/// How machines are grouped.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
enum Group {
    Plant,
    Class,
}

/// Runs it.
pub(crate) async fn run(args: &PlanArgs, context: &mut Context<'_>) -> Result<(), Failure> {
    if let Some(instance) = &args.instance {
        return export(instance, args.hint.as_deref(), context).await;
    }
    let clock = &context.output.clock;
    let from_s = args.from.as_ref().map_or(Ok(0), |from| from.resolve_s(clock));
    let from_s = from_s.map_err(|error| format!("--from: {error}"))?;
    let start_s = from_s.max(clock.now_s());
    let until_s = args.until.as_ref().map_or(Ok(0), |until| until.resolve_after_s(start_s, clock));
    let until_s = until_s.map_err(|error| format!("--until: {error}"))?;

    let client = context.client()?;
    let request = GetPlanRequest {
        machine_id: super::machine_names::id(&client, &args.machine, &args.plant).await?,
        plant_id: args.plant.clone(),
        from_s,
        until_s,
        consistency: None,
    };
    let plan = client.get_plan(request).await?;
    let machines = super::machine_names::for_table(context).await;
    let output = &mut context.output;
    if let Some(path) = &args.svg {
        let group = if args.group == Group::Class { Grouping::Class } else { Grouping::Plant };
        return draw(&plan, (from_s, until_s), group, path, output);
    }

    output.answer("GetPlanResponse", &plan, |output| {
        figures(&plan, output)?;
        if let Some(last) = &plan.last_disturbance {
            last_disturbance::print(last, &machines, output)?;
        }
        if args.bars { bars(&plan, (from_s, until_s), output) } else { table(&plan, &machines, output) }
    })
}

async fn export(instance: &Path, hint: Option<&Path>, context: &mut Context<'_>) -> Result<(), Failure> {
    if hint == Some(instance) {
        return Err(Failure::Usage(format!(
            "--hint {}: name another file than --instance",
            instance.display()
        )));
    }
    let export = context.client()?.export_instance().await?;
    let write = |flag: &str, path: &Path, content: &[u8]| {
        std::fs::write(path, content).map_err(|error| format!("{flag} {}: {error}", path.display()))
    };
    write("--instance", instance, &export.instance)?;
    if let Some(hint) = hint {
        write("--hint", hint, &export.plan)?;
    }
    let summary = &export.summary;
    context.output.answer("InstanceSummary", summary, |output| {
        Ok(output.line(format!(
            "{}: {} operations, {} of them movable; the current plan costs {}",
            instance.display(),
            summary.operations,
            summary.movable,
            display::money(summary.cost_fen)
        ))?)
    })
}

fn draw(
    plan: &GetPlanResponse,
    span: (i64, i64),
    group: Grouping,
    path: &Path,
    output: &mut Output,
) -> Result<(), Failure> {
    let svg = gantt::svg(plan, span, group, &output.clock);
    let (machines, entries) = (plan.rows.len(), plan.entries.len());
    let what = format!("{machines} machines, {entries} assignments");
    save(path, &svg, &what, ("GetPlanResponse", plan), output)
}

/// The pool's figures, where the caller may see them.
fn figures(plan: &GetPlanResponse, output: &mut Output) -> Result<(), Failure> {
    let Some(summary) = &plan.summary else {
        let revision = plan.header.as_ref().map_or(0, |header| header.revision);
        return Ok(output.line(format!("Plan at revision {revision}\n"))?);
    };
    let risk = match display::promises_in_danger(summary) {
        None => "none at risk".to_owned(),
        Some(words) => output.paint(Tone::Bad, &words),
    };
    let heading = format!(
        "Plan at revision {}: {} open bookings, {} assignments, {risk}",
        summary.revision, summary.bookings_open, summary.assignments
    );
    output.line(heading)?;
    output.particulars(&[
        ("cost", display::money(summary.cost_fen)),
        ("last optimisation", optimisation(summary, output)),
        (
            "allocation",
            format!(
                "{} of open time ({} of {})",
                display::share(summary.booked_s, summary.open_s),
                display::duration(summary.booked_s),
                display::duration(summary.open_s)
            ),
        ),
    ])?;
    Ok(output.line("")?)
}

fn table(plan: &GetPlanResponse, machines: &[Machine], output: &mut Output) -> Result<(), Failure> {
    let mut sheet = Sheet::new(&["MACHINE", "START", "END", ">TIME", "BOOKING", ">OP", "FAMILY", "STATE"]);
    let mut rows = Vec::new();
    for entry in &plan.entries {
        let place = entry.assignment.clone().unwrap_or_default();
        rows.push((
            (&entry.machine_id, place.start_s),
            vec![
                (Tone::Strong, entry.machine_id.clone()),
                (Tone::Plain, display::time(place.start_s, &output.clock)),
                (Tone::Plain, display::time(place.end_s, &output.clock)),
                (Tone::Plain, display::duration(place.end_s - place.start_s)),
                (Tone::Plain, gantt::lot_name(entry)),
                (Tone::Plain, place.operation.to_string()),
                (Tone::Plain, entry.setup_family.clone()),
                (Tone::Plain, state(entry, &place)),
            ],
        ));
    }
    for changeover in &plan.changeovers {
        let window = changeover.window.unwrap_or_default();
        let row = vec![
            (Tone::Strong, changeover.machine_id.clone()),
            (Tone::Plain, display::time(window.start_s, &output.clock)),
            (Tone::Plain, display::time(window.end_s, &output.clock)),
            (Tone::Plain, display::duration(window.end_s - window.start_s)),
            (Tone::Faint, "–".to_owned()),
            (Tone::Plain, String::new()),
            (Tone::Plain, changeover.setup_family.clone()),
            (Tone::Warn, "changeover".to_owned()),
        ];
        let key = (&changeover.machine_id, window.start_s);
        rows.insert(rows.partition_point(|(other, _)| *other <= key), (key, row));
    }
    rows.into_iter().for_each(|(_, row)| sheet.toned(row));
    if sheet.is_empty() {
        return Ok(output.line("No assignments.")?);
    }
    sheet.name_machines(machines);
    Ok(output.sheet(&sheet)?)
}

fn state(entry: &PlanEntry, place: &Assignment) -> String {
    match place.state() {
        OperationState::Planned if entry.frozen => "frozen".to_owned(),
        _ => display::operation_state(place),
    }
}

/// A bar a machine: full where it works for somebody that the caller may see, shaded where it works for
/// others, dotted where it is open, empty where it is closed.
fn bars(plan: &GetPlanResponse, span: (i64, i64), output: &mut Output) -> Result<(), Failure> {
    let (from_s, until_s) = gantt::span(plan, span, &output.clock);
    let label = plan.rows.iter().map(|row| row.machine_id.chars().count()).max().unwrap_or(0);
    let columns = usize::from(output.width.unwrap_or(100)).saturating_sub(label + 3).clamp(20, 400);
    let column_of = |s: i64| {
        let inside = i128::from(s.clamp(from_s, until_s) - from_s) * columns as i128;
        (inside / i128::from((until_s - from_s).max(1))) as usize
    };
    for row in &plan.rows {
        let mut cells = vec![' '; columns];
        let mut fill = |start_s: i64, end_s: i64, with: char| {
            let (first, last) = (column_of(start_s), column_of(end_s));
            let last = if end_s > from_s && start_s < until_s { last.max(first + 1) } else { last };
            for cell in cells.iter_mut().take(last).skip(first) {
                *cell = with;
            }
        };
        for window in &row.open {
            fill(window.start_s, window.end_s, '·');
        }
        for entry in plan.entries.iter().filter(|entry| entry.machine_id == row.machine_id) {
            let place = entry.assignment.clone().unwrap_or_default();
            fill(place.start_s, place.end_s, '█');
        }
        for changeover in plan.changeovers.iter().filter(|changeover| changeover.machine_id == row.machine_id)
        {
            let window = changeover.window.unwrap_or_default();
            fill(window.start_s, window.end_s, '▒');
        }
        let bar: String = cells.into_iter().collect();
        output.line(format!("{:label$}  {}", row.machine_id, bar.trim_end()))?;
    }
    let (first, last) = (display::time(from_s, &output.clock), display::time(until_s, &output.clock));
    let between = columns.saturating_sub(first.chars().count() + last.chars().count());
    output.line(format!("{:label$}  {first}{:between$}{last}", "", ""))?;
    let changeover = if plan.changeovers.is_empty() { "" } else { "  ▒ changeover" };
    Ok(output.notice(format!("█ booked{changeover}  · open"))?)
}
