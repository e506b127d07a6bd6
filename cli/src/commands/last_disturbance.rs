//! What the last disturbance moved and what that saved, for `millpool plan`.

use crate::display;
use crate::output::{Output, Sheet};
use millpool_proto::v1::{DisturbanceKind, LastDisturbance, Machine, MovedStep, PlannedStart};
use millpool_tables::values::Clock;
use std::io;

const ROWS_MAX: usize = 10;

pub(super) fn print(last: &LastDisturbance, machines: &[Machine], output: &mut Output) -> io::Result<()> {
    output.line(heading(last, &output.clock))?;

    let mut sheet = Sheet::new(&["BOOKING", ">OP", "BEFORE", "AFTER", "PROMISE"]);
    for step in last.steps.iter().take(ROWS_MAX) {
        sheet.row([
            step.booking_id.clone(),
            step.operation.to_string(),
            place(step.from.as_ref(), machines, &output.clock),
            place(step.to.as_ref(), machines, &output.clock),
            outcome(step).to_owned(),
        ]);
    }
    output.sheet(&sheet)?;

    if last.steps.len() > ROWS_MAX {
        output.line(format!("{} more; --json lists them.", last.steps.len() - ROWS_MAX))?;
    }
    output.line("")
}

fn heading(last: &LastDisturbance, clock: &Clock) -> String {
    let kind = match last.kind() {
        DisturbanceKind::Unspecified => "work had to wait".to_owned(),
        kind => display::disturbance_cause(last.cause(), kind),
    };
    let counts = [
        (last.steps.len() as u32, "operation", "moved"),
        (last.promises_saved, "promise", "saved"),
        (last.own_orders_saved, "own order", "saved"),
        (last.promises_at_risk, "promise", "still at risk"),
    ];
    let effects: Vec<_> = counts
        .into_iter()
        .filter(|(count, ..)| *count > 0)
        .map(|(count, noun, effect)| format!("{count} {noun}{} {effect}", if count == 1 { "" } else { "s" }))
        .collect();

    format!("Last disturbance ({kind}, {}): {}", display::time(last.at_s, clock), effects.join(", "))
}

fn place(start: Option<&PlannedStart>, machines: &[Machine], clock: &Clock) -> String {
    let Some(start) = start else { return "–".to_owned() };
    let named = machines.iter().find(|machine| machine.id == start.machine_id && !machine.name.is_empty());
    let name = named.map_or(&start.machine_id, |machine| &machine.name);

    format!("{name}, {}", display::time(start.start_s, clock))
}

fn outcome(step: &MovedStep) -> &'static str {
    match (step.was_at_risk, step.is_at_risk) {
        (_, true) => "still at risk",
        (true, false) => "on time again",
        (false, false) => "on time",
    }
}
