//! The plan as a table: pool operations, changeovers and every open own step, by machine and start.

use super::{blank, count, machine_label, notices, pieces_of, ratio, step_name, time, uncounted, yes_if};
use crate::write::{Language, Table, Value, bilingual};
use jiff::tz::TimeZone;
use millpool_messages::msg;
use millpool_proto::v1::{
    Booking, DispatchNotice, GetDispatchListRequest, GetPlanResponse, Job, Machine, OperationState, Order,
    OwnOrderStatus, OwnOrderView, OwnStepStatus, PlanEntry, PlannedChangeover, Stop, Todo, Window,
};
use std::collections::{BTreeSet, HashMap};

/// What a caller may read about a plan. Any list may be empty.
#[derive(Default)]
pub struct WholePlan {
    /// The pool work.
    pub plan: GetPlanResponse,
    /// Its orders, for a caller who may list bookings.
    pub bookings: Vec<Booking>,
    /// Its orders, for a member.
    pub jobs: Vec<Job>,
    /// Where its pieces go.
    pub todos: Vec<Todo>,
    /// A member's own orders.
    pub own_orders: Vec<OwnOrderView>,
    /// The machines, for their names.
    pub machines: Vec<Machine>,
}

#[derive(Clone, Copy, Default)]
enum State {
    #[default]
    Planned,
    Running,
    Paused,
    Finished,
    Changeover,
    Unplanned,
    Held,
    Bought,
}

#[derive(Clone, Default)]
struct Row<'a> {
    machine_id: &'a str,
    window: Window,
    setup_family: &'a str,
    changeover_s: u32,
    state: State,
    lot: String,
    reference: &'a str,
    /// The index in the route.
    operation: Option<u32>,
    pieces: u32,
    /// The count of a paused operation.
    pieces_made: u32,
    material: &'a str,
    outside_step: &'a str,
    destination: Option<&'a Stop>,
    notices: Vec<DispatchNotice>,
    part: &'a str,
    step_number: &'a str,
    step_name: &'a str,
    due_s: i64,
    is_assumed: bool,
    pieces_assumed: u32,
}

/// The optional groups of columns that a table has.
#[derive(Clone, Copy)]
struct Groups {
    destinations: bool,
    notices: bool,
    own_work: bool,
    pauses: bool,
}

impl WholePlan {
    /// The requests whose responses have the `jobs`.
    pub fn dispatch_requests(&self) -> Vec<GetDispatchListRequest> {
        let plants: BTreeSet<_> = self.plan.rows.iter().map(|row| row.plant_id.clone()).collect();
        plants.into_iter().map(|plant_id| GetDispatchListRequest { plant_id, consistency: None }).collect()
    }

    /// The table. Steps without a place come last.
    pub fn table(&self, zone: &TimeZone, language: Language) -> Table {
        let orders = self.pool_orders();
        let stops = destinations(&self.todos);
        let groups = Groups {
            destinations: !stops.is_empty(),
            notices: self.plan.entries.iter().any(|entry| !entry.notices.is_empty()),
            own_work: !self.own_orders.is_empty(),
            pauses: self.plan.entries.iter().flat_map(|entry| &entry.assignment).any(|at| at.paused_at_s > 0),
        };

        let mut rows: Vec<_> =
            self.plan.entries.iter().filter_map(|entry| pool_row(entry, &orders, &stops)).collect();
        rows.extend(self.plan.changeovers.iter().map(changeover_row));
        rows.extend(self.own_orders.iter().flat_map(own_rows));
        for row in &mut rows {
            row.machine_id = machine_label(&self.machines, row.machine_id);
        }
        rows.sort_by_key(|row| (row.window.start_s == 0, row.machine_id, row.window.start_s));

        Table {
            rows: rows.iter().map(|row| row.cells(groups, zone, language)).collect(),
            ..Table::new(bilingual(msg!("label-export-plan", "Plan")), &columns(groups), language)
        }
    }

    /// The orders by booking, each from the source that knows the most.
    fn pool_orders(&self) -> HashMap<&str, Order> {
        let mut orders = HashMap::new();
        for job in self.todos.iter().filter_map(|todo| todo.job.as_ref()) {
            let order = Order {
                reference: job.reference.clone(),
                quantity: job.quantity,
                material: job.material.clone(),
                ..Default::default()
            };
            orders.insert(booking_of(&job.booking_id), order);
        }

        orders.extend(
            self.jobs.iter().filter_map(|job| Some((booking_of(&job.booking_id), job.order.clone()?))),
        );
        orders.extend(self.bookings.iter().filter_map(|it| Some((it.id.as_str(), it.order.clone()?))));
        orders
    }
}

fn booking_of(lot: &str) -> &str {
    lot.split('-').next().unwrap_or(lot)
}

/// Where the pieces go when they next leave the plant, by lot and operation.
fn destinations(todos: &[Todo]) -> HashMap<(&str, u32), &Stop> {
    let mut stops = HashMap::new();
    for todo in todos {
        let (Some(job), Some(to)) = (&todo.job, todo.transfer.as_ref().and_then(|leg| leg.to.as_ref()))
        else {
            continue;
        };
        // The job's later operations may come after an outside step.
        let operations =
            job.operations.iter().filter(|k| **k == todo.operation || **k > todo.operation && !to.is_outside);
        stops.extend(operations.map(|k| ((todo.booking_id.as_str(), *k), to)));
    }
    stops
}

fn pool_row<'a>(
    entry: &'a PlanEntry,
    orders: &'a HashMap<&str, Order>,
    stops: &HashMap<(&str, u32), &'a Stop>,
) -> Option<Row<'a>> {
    let at = entry.assignment.as_ref()?;
    let lot = if at.sub_lot > 1 {
        format!("{}-{}", entry.booking_id, at.sub_lot)
    } else {
        entry.booking_id.clone()
    };
    let row = Row {
        machine_id: &entry.machine_id,
        window: Window { start_s: at.start_s, end_s: at.end_s },
        setup_family: &entry.setup_family,
        changeover_s: at.changeover_s,
        state: match at.state() {
            OperationState::Planned => State::Planned,
            OperationState::Running if at.paused_at_s > 0 => State::Paused,
            OperationState::Running => State::Running,
            OperationState::Finished => State::Finished,
        },
        operation: Some(at.operation),
        pieces: at.sub_lot_quantity,
        pieces_made: if at.paused_at_s > 0 { at.pieces_good } else { 0 },
        destination: stops.get(&(lot.as_str(), at.operation)).copied(),
        notices: entry.notices().collect(),
        lot,
        ..Row::default()
    };

    let Some(order) = orders.get(entry.booking_id.as_str()) else { return Some(row) };
    Some(Row {
        reference: &order.reference,
        pieces: if row.pieces > 0 { row.pieces } else { order.quantity },
        material: &order.material,
        outside_step: order.route.get(at.operation as usize).map_or("", |step| &step.outside_step),
        part: order.details.as_ref().map_or("", |details| &details.part),
        due_s: order.due_s,
        ..row
    })
}

fn changeover_row(changeover: &PlannedChangeover) -> Row<'_> {
    Row {
        machine_id: &changeover.machine_id,
        window: changeover.window.unwrap_or_default(),
        setup_family: &changeover.setup_family,
        changeover_s: changeover.changeover_s,
        state: State::Changeover,
        ..Row::default()
    }
}

/// A row for each step of an order that is not done, or for each open run of a split step.
fn own_rows(view: &OwnOrderView) -> Vec<Row<'_>> {
    let Some(order) = &view.order else { return Vec::new() };
    let mut rows = Vec::new();
    let mut good_pieces = order.quantity;

    for (index, (step, at)) in (0..).zip(order.steps.iter().zip(&view.steps)) {
        good_pieces = good_pieces.saturating_sub(at.pieces_scrapped);
        let pieces = pieces_of(at);
        let row = Row {
            machine_id: &at.machine_id,
            window: at.window.unwrap_or_default(),
            setup_family: &step.setup_family,
            state: own_state(view, at.status(), at.window),
            lot: view.id.clone(),
            reference: &order.reference,
            operation: Some(index),
            pieces: good_pieces.saturating_sub(pieces.done),
            material: &order.material,
            outside_step: &step.outside_step,
            part: &order.part,
            step_number: &step.number,
            step_name: step_name(step),
            due_s: order.due_s,
            is_assumed: at.is_assumed || pieces.is_assumed,
            pieces_assumed: uncounted(pieces),
            ..Row::default()
        };

        // The step's uncounted pieces are shown once, so that the column adds up.
        let first_open = at.runs.iter().position(|run| run.status() != OwnStepStatus::Done);
        rows.extend(at.runs.iter().enumerate().map(|(position, run)| Row {
            machine_id: &run.machine_id,
            window: run.window.unwrap_or_default(),
            state: own_state(view, run.status(), run.window),
            lot: run.id.clone(),
            pieces: run.pieces,
            is_assumed: at.is_assumed && run.status() == OwnStepStatus::Running,
            pieces_assumed: if Some(position) == first_open { row.pieces_assumed } else { 0 },
            ..row.clone()
        }));
        if at.runs.is_empty() {
            rows.push(row);
        }
    }

    rows.retain(|row| !matches!(row.state, State::Finished));
    rows
}

fn own_state(view: &OwnOrderView, status: OwnStepStatus, window: Option<Window>) -> State {
    match status {
        OwnStepStatus::Done => State::Finished,
        OwnStepStatus::Bought => State::Bought,
        OwnStepStatus::Running => State::Running,
        _ if view.status() == OwnOrderStatus::Held => State::Held,
        _ if window.is_none() => State::Unplanned,
        _ => State::Planned,
    }
}

fn columns(groups: Groups) -> Vec<&'static str> {
    let mut columns = vec![
        bilingual(msg!("label-export-machine", "machine")),
        bilingual(msg!("label-export-start", "start")),
        bilingual(msg!("label-export-end", "end")),
        bilingual(msg!("label-export-setup-family", "setup family")),
        bilingual(msg!("label-export-changeover-min", "changeover (min)")),
        bilingual(msg!("label-export-state", "state")),
        bilingual(msg!("label-export-booking", "booking")),
        bilingual(msg!("label-export-order", "order")),
        bilingual(msg!("label-export-operation", "operation")),
        bilingual(msg!("label-export-quantity", "quantity")),
        bilingual(msg!("label-export-material", "material")),
        bilingual(msg!("label-export-then", "then")),
    ];

    if groups.destinations {
        columns.extend([
            bilingual(msg!("label-export-send-to", "send to")),
            bilingual(msg!("label-export-send-address", "address")),
            bilingual(msg!("label-export-send-contact", "contact")),
        ]);
    }
    if groups.notices {
        columns.push(bilingual(msg!("label-export-notices", "notices")));
    }
    if groups.own_work {
        columns.extend([
            bilingual(msg!("label-export-part", "part")),
            bilingual(msg!("label-export-step-number", "step number")),
            bilingual(msg!("label-export-step-name", "step name")),
            bilingual(msg!("label-export-due", "due")),
            bilingual(msg!("label-export-assumed", "progress assumed")),
            bilingual(msg!("label-export-pieces-assumed", "pieces assumed")),
        ]);
    }
    if groups.pauses {
        columns.push(bilingual(msg!("label-export-made-before-pause", "made before the pause")));
    }
    columns
}

impl Row<'_> {
    fn cells(&self, groups: Groups, zone: &TimeZone, language: Language) -> Vec<Value> {
        let position = self.operation.map_or_else(blank, |index| (index + 1).into());
        let mut cells = vec![
            self.machine_id.into(),
            time(self.window.start_s, zone),
            time(self.window.end_s, zone),
            self.setup_family.into(),
            ratio(self.changeover_s, 60),
            language.choose(self.state.label()).into(),
            self.lot.as_str().into(),
            self.reference.into(),
            position.clone(),
            count(self.pieces),
            self.material.into(),
            self.outside_step.into(),
        ];

        if groups.destinations {
            let to = self.destination.cloned().unwrap_or_default();
            let name = format!("{} {}", to.name, to.processor_name);
            let contact = format!("{} {}", to.contact_name, to.contact_phone);
            cells.extend([name.trim_end(), to.address.as_str(), contact.trim()].map(Value::from));
        }
        if groups.notices {
            cells.push(notices(self.notices.iter().copied(), language).join(language.choose("; |；")).into());
        }
        if groups.own_work {
            cells.extend([
                self.part.into(),
                if self.step_number.is_empty() { position } else { self.step_number.into() },
                self.step_name.into(),
                time(self.due_s, zone),
                yes_if(self.is_assumed || self.pieces_assumed > 0, language),
                count(self.pieces_assumed),
            ]);
        }
        if groups.pauses {
            cells.push(count(self.pieces_made));
        }
        cells
    }
}

impl State {
    fn label(self) -> &'static str {
        bilingual(match self {
            Self::Planned => msg!("label-export-planned", "planned"),
            Self::Running => msg!("label-export-running", "running"),
            Self::Paused => msg!("label-export-paused", "paused"),
            Self::Finished => msg!("label-export-finished", "finished"),
            Self::Changeover => msg!("label-export-changeover", "changeover"),
            Self::Unplanned => msg!("label-export-unplanned", "unplanned"),
            Self::Held => msg!("label-export-held", "on hold"),
            Self::Bought => msg!("label-export-bought", "bought"),
        })
    }
}
