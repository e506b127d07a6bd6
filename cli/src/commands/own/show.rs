//! `own list` and `own show`.

use super::lookup::fetch;
use super::preview::{count, remarks, status, totals};
use super::step_labels::label_in;
use super::{constraints, obstacles, outside, pieces, plant};
use crate::commands::Context;
use crate::commands::pages::LimitArgs;
use crate::display;
use crate::failure::Failure;
use crate::output::{Output, Sheet, Tone};
use clap::{Args, ValueEnum};
use millpool_proto::v1::{
    ListOwnOrdersRequest, OwnLink, OwnOrder, OwnOrderStatus, OwnOrderView, OwnPriority, OwnStep,
    OwnStepStatus, OwnStepView,
};
use std::collections::BTreeSet;

#[derive(Args, Debug)]
pub(crate) struct ListArgs {
    /// Text in the id, reference, part or customer
    search: Option<String>,
    /// Only this plant's orders
    #[arg(long)]
    plant: Option<String>,
    /// Only these [default: all that are not done]
    #[arg(long, value_enum, value_delimiter = ',')]
    status: Vec<Status>,
    /// Also list the orders that are only assumed to be done
    #[arg(long)]
    assumed_done: bool,
    #[command(flatten)]
    limit: LimitArgs,
}

#[derive(Clone, Copy, Debug, ValueEnum)]
enum Status {
    OnTime = OwnOrderStatus::OnTime as isize,
    Late = OwnOrderStatus::Late as isize,
    Unplanned = OwnOrderStatus::Unplanned as isize,
    Held = OwnOrderStatus::Held as isize,
    Done = OwnOrderStatus::Done as isize,
}

pub(super) async fn list(args: &ListArgs, context: &mut Context<'_>) -> Result<(), Failure> {
    plant::use_zone(args.plant.as_deref(), context).await?;
    let request = ListOwnOrdersRequest {
        plant_id: args.plant.clone().unwrap_or_default(),
        statuses: args.status.iter().map(|status| *status as i32).collect(),
        includes_assumed_done: args.assumed_done,
        search: args.search.clone().unwrap_or_default(),
        ..Default::default()
    };
    let most = if args.limit.limit == 0 { usize::MAX } else { args.limit.limit };
    let list = context.client()?.first_own_orders(request, most).await?;
    context.output.answer("ListOwnOrdersResponse", &list, |output| {
        output.line(totals(list.totals.unwrap_or_default()))?;
        Ok(if list.orders.is_empty() {
            output.line("No orders.")
        } else {
            output.sheet(&orders(&list.orders, output))
        }?)
    })?;
    if list.orders.len() < list.total as usize {
        context.output.notice(format!(
            "Showing {} of {}; --limit 0 shows all.",
            list.orders.len(),
            list.total
        ))?;
    }
    Ok(())
}

fn orders(views: &[OwnOrderView], output: &Output) -> Sheet {
    let mut sheet =
        Sheet::new(&["ID", "ORDER", "PART", "CUSTOMER", ">PIECES", "PRIORITY", "DUE", "COMPLETE", "STATUS"]);
    for view in views {
        let order = view.order.clone().unwrap_or_default();
        let (tone, status) = standing(view, &order);
        let [due, complete] = [order.due_s, view.completes_at_s].map(|at| display::time(at, &output.clock));
        let (id, pieces, priority) = (view.id.clone(), count(order.quantity), priority(&order));
        let cells =
            [id, order.reference, order.part, order.customer, pieces, priority, due, complete, status];
        sheet.toned(cells.map(|cell| (tone, cell)).into());
    }
    sheet.drop_if_empty(&["PART", "CUSTOMER", "PRIORITY"]);
    sheet
}

/// An order's status, with what is assumed or missing.
fn standing(view: &OwnOrderView, order: &OwnOrder) -> (Tone, String) {
    let (tone, status) = status(view.status(), view.completes_at_s - order.due_s);
    let status = if view.is_assumed_done { format!("{status} (assumed)") } else { status };
    let is_overdue = view.steps.iter().filter_map(|step| step.outside.as_ref()).any(|it| it.is_overdue);

    let short = format!("{} short", view.pieces_short);
    (tone, remarks(&[(true, &status), (view.pieces_short > 0, &short), (is_overdue, "vendor overdue")]))
}

fn priority(order: &OwnOrder) -> String {
    remarks(&[(order.priority() == OwnPriority::High, "high"), (order.priority() == OwnPriority::Low, "low")])
}

/// The order or booking that a link names.
pub(super) fn target(link: &OwnLink) -> &str {
    if link.reference.is_empty() { &link.booking_id } else { &link.reference }
}

pub(super) async fn one(name: &str, context: &mut Context<'_>) -> Result<(), Failure> {
    let (order, found) = fetch(name, context).await?;
    let view = found.order.clone().unwrap_or_default();
    let obstacles =
        if context.output.json { Vec::new() } else { obstacles::describe(&view, context).await? };

    context.output.answer("GetOwnOrderResponse", &found, |output| {
        let (tone, status) = standing(&view, &order);
        output.line(format!("{} ({}): {}", order.reference, view.id, output.paint(tone, &status)))?;
        let time = |at| if at == 0 { String::new() } else { display::time(at, &output.clock) };
        let link = |link: &OwnLink| match link.lag_s {
            0 => target(link).to_owned(),
            lag_s => format!("{} + {}", target(link), display::duration(lag_s.into())),
        };
        let rows = [
            ("cause", view.cause.clone()),
            ("plant", order.plant_id.clone()),
            ("part", order.part.clone()),
            ("customer", order.customer.clone()),
            ("material", order.material.clone()),
            ("pieces", count(order.quantity)),
            ("priority", priority(&order)),
            ("release", time(order.release_s)),
            ("due", time(order.due_s)),
            ("complete", time(view.completes_at_s)),
            ("waits for", order.links.iter().map(link).collect::<Vec<_>>().join(", ")),
            ("needed by", found.waited_for_by.join(", ")),
            ("bought with", view.booking_id.clone()),
            ("note", order.note.clone()),
        ];
        output.particulars(&rows)?;
        output.line("")?;
        output.sheet(&steps(&order, &view, output))?;
        print_runs(&order, &view, output)?;
        print_outside_steps(&view, output)?;
        print_delays(&view, output)?;
        obstacles::print(&obstacles, output)?;
        advise(&view, output)
    })
}

fn steps(order: &OwnOrder, view: &OwnOrderView, output: &Output) -> Sheet {
    let mut sheet = Sheet::new(&[
        "STEP", "MACHINE", "START", "END", ">WORK", "PIECES", "STATE", "THEN", "HOLDS", "RULES",
    ]);
    for (step, at) in order.steps.iter().zip(&view.steps) {
        // A route that begins at a vendor has an empty step before it, which has made nothing.
        if at.outside.is_some() && at.status() == OwnStepStatus::Done && !takes_time(step) {
            continue;
        }

        let (time, is_bought) = (at.window.unwrap_or_default(), at.status() == OwnStepStatus::Bought);
        sheet.row([
            at.label.clone(),
            if is_bought { view.booking_id.clone() } else { machines(at) },
            display::time(time.start_s, &output.clock),
            display::time(time.end_s, &output.clock),
            display::duration(at.work_s),
            pieces::at_step(at),
            remarks(&[
                (at.status() == OwnStepStatus::Running, "running"),
                (at.status() == OwnStepStatus::Done, "done"),
                (is_bought, "bought"),
                (at.is_assumed, "assumed"),
                (at.keeps_setup, "setup kept"),
                (at.pin.is_some(), if at.pin_is_broken { "pin cannot hold" } else { "pinned" }),
            ]),
            constraints::wait(step),
            constraints::held(&step.needs),
            constraints::rules(step),
        ]);
    }
    sheet.drop_if_empty(&["PIECES", "STATE", "THEN", "HOLDS", "RULES"]);
    sheet
}

/// Several runs can share one machine.
fn machines(step: &OwnStepView) -> String {
    let names: BTreeSet<_> =
        step.runs.iter().map(|run| &run.machine_name).filter(|it| !it.is_empty()).collect();
    if names.len() > 1 { format!("{} machines", names.len()) } else { step.machine_name.clone() }
}

fn takes_time(step: &OwnStep) -> bool {
    [step.setup_s, step.cycle_ms, step.lot_s] != [0; 3] || step.choices.iter().any(|it| it.cycle_ms.is_some())
}

fn print_outside_steps(view: &OwnOrderView, output: &mut Output) -> Result<(), Failure> {
    let rows = outside::rows(view);
    if !rows.is_empty() {
        output.line("")?;
        output.sheet(&outside::sheet(&rows, &output.clock))?;
    }
    Ok(())
}

/// Prints the runs of the steps that have several.
fn print_runs(order: &OwnOrder, view: &OwnOrderView, output: &mut Output) -> Result<(), Failure> {
    for (index, step) in (0..).zip(&view.steps).filter(|(_, step)| !step.runs.is_empty()) {
        output.line(format!("\nRuns of step {}", label_in(order, index)))?;
        output.sheet(&runs(step, output))?;
    }
    Ok(())
}

fn runs(step: &OwnStepView, output: &Output) -> Sheet {
    let mut sheet = Sheet::new(&["ID", ">OP", "MACHINE", "START", "END", ">PIECES", "STATE"]);
    for run in &step.runs {
        let time = run.window.unwrap_or_default();
        sheet.row([
            run.id.clone(),
            run.operation.to_string(),
            run.machine_name.clone(),
            display::time(time.start_s, &output.clock),
            display::time(time.end_s, &output.clock),
            count(run.pieces),
            remarks(&[
                (run.status() == OwnStepStatus::Running, "running"),
                (run.status() == OwnStepStatus::Done, "done"),
                (step.is_assumed && run.status() != OwnStepStatus::Waiting, "assumed"),
            ]),
        ]);
    }

    sheet.drop_if_empty(&["STATE"]);
    sheet
}

fn print_delays(view: &OwnOrderView, output: &mut Output) -> Result<(), Failure> {
    if !view.delays.is_empty() {
        output.line("\nWhy it is late")?;
    }
    for delay in &view.delays {
        output.line(format!("  {}, until {}", delay.text, display::time(delay.until_s, &output.clock)))?;
    }
    Ok(())
}

fn advise(view: &OwnOrderView, output: &mut Output) -> Result<(), Failure> {
    if matches!(view.status(), OwnOrderStatus::Late | OwnOrderStatus::Unplanned) && view.booking_id.is_empty()
    {
        output.notice(format!(
            "'millpool own buy {} --size ... --mass ...' asks the pool for a date and price. See also 'own priority', \
             'own move', 'own overtime' and 'own catch-up'.",
            view.id
        ))?;
    }
    Ok(())
}
