//! `millpool own import`: a plant's export of work orders.

use super::draft::{self, DraftArgs};
use super::{constraints, plant};
use crate::commands::import::TableArgs;
use crate::commands::import::reading::{FaultyArgs, MappingArgs, Reading, problems_json};
use crate::commands::{Context, json_of};
use crate::display;
use crate::failure::Failure;
use crate::output::{Output, Sheet};
use clap::Args;
use millpool_locales::Locale;
use millpool_proto::v1::{GetPlanningBoardRequest, ListOwnOrdersRequest, OwnDemand, OwnOrder};
use millpool_tables::own::{self, Shop};
use serde_json::json;
use std::path::PathBuf;

/// More work than this on one machine suggests a misread time or missing shifts.
const WEEKS_MAX: f64 = 13.0;
const MACHINES_PRINTED_MAX: usize = 10;

#[derive(Args, Debug)]
#[command(after_help = "\
Example:
  millpool own import export.xlsx --write-mapping mapping.toml
  millpool own import export.xlsx --mapping mapping.toml --dry-run
  millpool own import export.xlsx --mapping mapping.toml
  millpool own import tomorrow.xlsx --accept-late")]
pub(crate) struct ImportArgs {
    /// An xlsx, xls or CSV file; '-' reads standard input
    file: PathBuf,
    /// Further files, such as routings or a bill of materials
    #[arg(value_name = "MORE", conflicts_with = "sheet")]
    more: Vec<PathBuf>,
    /// The plant [default: your only one]
    #[arg(long, value_name = "PLANT")]
    plant: Option<String>,
    /// Read only this sheet
    #[arg(long, value_name = "NAME")]
    sheet: Option<String>,
    #[command(flatten)]
    faulty: FaultyArgs,
    #[command(flatten)]
    mapping: MappingArgs,
    #[command(flatten)]
    draft: DraftArgs,
}

pub(super) async fn run(args: &ImportArgs, locale: Locale, context: &mut Context<'_>) -> Result<(), Failure> {
    let table = TableArgs { file: args.file.clone(), sheet: args.sheet.clone(), dry_run: args.draft.dry_run };
    let mapping = args.mapping.in_locale(locale);
    let plant_id = plant::choose(args.plant.as_deref(), context).await?;
    let reading = Reading::open_for_plant("own", &plant_id, &table, &args.more, &mapping, context).await?;
    let mut reading = reading.with(&args.faulty);

    let request = GetPlanningBoardRequest { plant_id: plant_id.clone(), ..Default::default() };
    let machines = reading.client.get_planning_board(request).await?.machines;
    let request = ListOwnOrdersRequest { includes_assumed_done: true, ..Default::default() };
    let orders = reading.client.all_own_orders(request).await?;

    let (catalogue, clock) = (&reading.catalogue, &context.output.clock);
    let shop = Shop { plant_id: &plant_id, machines: &machines, orders: &orders, catalogue, clock };
    let review = own::review(&reading.book, shop, &reading.mapping);
    let Some((import, notes)) = reading.checked(review, &mut context.output)? else { return Ok(()) };
    let change = import.change.unwrap_or_default();
    if !context.output.json {
        for example in &import.examples {
            print_worked(&change.orders[example.index as usize], &example.work_s, &mut context.output)?;
        }
    }
    let done = draft::carry_out(change.clone(), &args.draft, context).await?;
    if context.output.json {
        context.output.value(&json!({
            "dry_run": table.dry_run,
            "change": json_of("OwnChange", &change)?,
            "draft": json_of("OwnDraft", &done.draft)?,
            "left_out": problems_json(&reading.left_out),
            "notes": notes,
        }))?;
    } else {
        print_load(&done.draft.demand, &mut context.output)?;
    }
    done.result()?;
    reading.save(&mut context.output).await
}

fn print_worked(order: &OwnOrder, work_s: &[u64], output: &mut Output) -> Result<(), Failure> {
    let OwnOrder { reference, part, quantity, .. } = order;
    let mut facts =
        vec![format!("quantity {quantity}"), format!("due {}", display::time(order.due_s, &output.clock))];
    facts.extend(
        (order.release_s > 0)
            .then(|| format!("not before {}", display::time(order.release_s, &output.clock))),
    );
    facts.extend(order.is_held().then(|| "on hold".to_owned()));
    facts.extend(order.links.iter().map(|link| format!("after {}{}", link.reference, link.booking_id)));
    output.line(format!("{}: {}", format!("{reference} {part}").trim_end(), facts.join(", ")))?;
    let time = |seconds: u32| if seconds == 0 { String::new() } else { display::duration(seconds.into()) };
    let mut sheet = Sheet::new(&[
        "STEP",
        ">SETUP",
        ">CYCLE",
        ">LOT",
        ">DONE",
        ">HOURS LEFT",
        "THEN",
        "MACHINES",
        "HOLDS",
        "RULES",
    ]);
    for (step, work_s) in order.steps.iter().zip(work_s) {
        let cycle = format!("{} s / {} pcs", f64::from(step.cycle_ms) / 1000.0, step.pieces_per_cycle.max(1));
        sheet.row([
            step.name.clone(),
            time(step.setup_s),
            if step.cycle_ms == 0 { String::new() } else { cycle },
            time(step.lot_s),
            step.progress.as_ref().map(|progress| progress.pieces_done.to_string()).unwrap_or_default(),
            format!("{:.2}", *work_s as f64 / 3600.0),
            constraints::wait(step),
            step.choices.iter().map(|choice| choice.name.as_str()).collect::<Vec<_>>().join(", "),
            constraints::held(&step.needs),
            constraints::rules(step),
        ]);
    }
    sheet.drop_if_empty(&["HOLDS", "RULES"]);
    output.sheet(&sheet)?;
    Ok(output.line("")?)
}

/// The load against capacity of the busiest machines, and of all.
fn print_load(demand: &[OwnDemand], output: &mut Output) -> Result<(), Failure> {
    let weeks = |row: &OwnDemand| row.work_s as f64 / row.weekly_s.max(1) as f64;
    let mut rows: Vec<_> = demand.iter().filter(|row| row.work_s > 0).collect();
    if rows.is_empty() {
        return Ok(());
    }
    rows.sort_by(|a, b| weeks(b).total_cmp(&weeks(a)));
    let total = OwnDemand {
        machine_name: format!("All {}", demand.len()),
        work_s: demand.iter().map(|row| row.work_s).sum(),
        weekly_s: demand.iter().map(|row| row.weekly_s).sum(),
    };
    let mut sheet = Sheet::new(&["MACHINE", ">HOURS OF WORK", ">HOURS A WEEK", ">WEEKS"]);
    let hours = |seconds: i64| format!("{:.1}", seconds as f64 / 3600.0);
    for row in rows.iter().copied().take(MACHINES_PRINTED_MAX).chain([&total]) {
        sheet.row([
            row.machine_name.clone(),
            hours(row.work_s),
            hours(row.weekly_s),
            format!("{:.1}", weeks(row)),
        ]);
    }
    output.sheet(&sheet)?;
    if weeks(rows[0]) > WEEKS_MAX {
        output.notice(format!(
            "A machine has more than {WEEKS_MAX} weeks of work. Check the times, units and shifts."
        ))?;
    }
    Ok(())
}
