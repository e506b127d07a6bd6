//! Quantities, and the pieces that orders and steps have made.

use super::lines::{Line, Standing};
use super::statuses::{self, State, is_cancelled, state};
use crate::cell::Record;
use crate::columns::Field as F;
use crate::orders::check_quantity_unit;
use crate::words::share;
use millpool_messages::msg;
use millpool_proto::v1::OwnProgress;

pub(super) const QUANTITY_MAX: u32 = 10_000_000;
/// A count can exceed the quantity by this share, or by this many pieces.
const SPARES_PERCENT: u32 = 25;
const SPARES_MIN: u32 = 5;
/// The fields that report progress.
pub(super) const FIELDS: [F; 4] = [F::Done, F::StepDone, F::Remaining, F::StepStatus];

/// A count. A surplus shows as a negative remainder, which counts as 0.
fn pieces(record: &Record, field: F) -> Option<u32> {
    let text = &record.cell(field)?.text;
    if field == F::Remaining && text.parse::<f64>().is_ok_and(|left| left < 0.0) {
        return Some(0);
    }
    record.count(field, 0..=QUANTITY_MAX)
}

/// The pieces that a row reports as made. A shop starts with some spare blanks.
pub(super) fn made(record: &Record, field: F, quantity: u32) -> Option<u32> {
    if let Some(share) = share(&record.cell(field)?.text) {
        return Some((share.min(1.0) * f64::from(quantity)).round() as u32);
    }

    let done = pieces(record, field)?;
    let spares = (quantity * SPARES_PERCENT / 100).max(SPARES_MIN);
    if quantity > 0 && done > quantity + spares {
        let message = msg!(
            "table-done-too-many",
            "{done} pieces are done, but only {quantity} are ordered; correct one of the numbers",
            done,
            quantity
        );
        record.findings.contradiction(record.source.at(&[field], message));
        return None;
    }
    Some(done.min(quantity))
}

/// A count that nobody needs to correct.
pub(super) fn optional_count(record: &Record, field: F) -> Option<u32> {
    record.optional_count(record.cell(field).and(record.source.header.column(field))?)
}

pub(super) fn done_in(record: &Record, quantity: u32) -> Option<u32> {
    let Some(left) = pieces(record, F::Remaining) else { return made(record, F::Done, quantity) };
    let implied = quantity.saturating_sub(left);
    let stated = optional_count(record, F::Done);
    if let Some(done) = stated.filter(|done| record.has_column(F::Quantity) && quantity.min(*done) != implied)
    {
        let question = msg!(
            "table-ask-balance",
            "{done} done and {left} remaining do not add up to {quantity}; which number counts?",
            done,
            left,
            quantity
        );
        if record.guess("done-or-remaining", F::Remaining, &["done", "remaining"], question) == "done" {
            return made(record, F::Done, quantity);
        }
    }
    Some(implied)
}

/// The pieces that a row reports for its step alone.
pub(super) fn reported(record: &Record, line: &Line) -> u32 {
    let done = record.cell(F::Done).map(|cell| &cell.text);
    let varies = || full_rows(line).any(|other| other.cell(F::Done).map(|cell| &cell.text) != done);
    let field =
        if done.is_some() && !record.has_column(F::StepDone) && varies() { F::Done } else { F::StepDone };
    // `of_step` reports a count that cannot be read.
    let column = record.cell(field).and(record.source.header.column(field));
    column.and_then(|column| record.count_in(column)?.ok()).unwrap_or(0)
}

/// Sets a line's quantity, pieces done and standing.
pub(super) fn of_order(line: &mut Line) {
    let (rows, first) = (&line.rows, line.rows.first());
    let stated = rows.records.iter().filter_map(|record| state(record, F::Status, line)).min();
    line.standing = match stated.max(statuses::of_note(line)) {
        Some(State::Finished) if !has_step_statuses(line) => Standing::Finished,
        Some(State::Skipped) => Standing::Skipped,
        _ => Standing::Open,
    };
    if line.standing != Standing::Open {
        return;
    }
    check_quantity_unit(first);
    rows.require(&[F::Quantity, F::Remaining]);
    let ordered = rows.agreed(&[F::Quantity], |record| pieces(record, F::Quantity));
    let Some(quantity) = ordered.or_else(|| whole_quantity(line)) else { return };

    line.has_only_open_quantity = ordered.is_none();
    line.order.quantity = quantity;
    line.done = full_rows(line).map(|record| done_in(record, quantity).unwrap_or(0)).min().unwrap_or(0);
    if line.done == quantity {
        line.standing = Standing::Finished;
    }
}

/// The quantity of an order that states only its open pieces. Those that it had before are made.
fn whole_quantity(line: &Line) -> Option<u32> {
    let open = line.rows.records.iter().filter_map(|record| pieces(record, F::Remaining)).max()?;
    Some(line.last_quantity().unwrap_or(0).max(open))
}

/// The rows that state the order's values, or progress. In such a row, a blank cell does not repeat the one above.
fn full_rows<'l>(line: &'l Line) -> impl Iterator<Item = &'l Record<'l>> {
    line.rows.records.iter().copied().filter(|record| {
        [F::Quantity, F::Done, F::Remaining, F::Status].iter().any(|field| record.has(*field))
    })
}

/// Whether the status column differs between the rows of an order, and so describes its steps.
pub(super) fn has_step_statuses(line: &Line) -> bool {
    varies(line, F::Status)
}

/// Whether a field differs between the rows of an order.
pub(super) fn varies(line: &Line, field: F) -> bool {
    let first = line.rows.first().folded(field);
    full_rows(line).any(|record| record.folded(field) != first)
}

/// The progress in a step's row. None if the step is skipped.
pub(super) fn of_step(record: &Record, line: &Line, status: F) -> Option<OwnProgress> {
    let (quantity, state) = (line.order.quantity, state(record, status, line));
    let in_status = || {
        record.cell(status).and_then(|cell| share(&cell.text)).and_then(|_| made(record, status, quantity))
    };
    let pieces_done = match state {
        Some(State::Skipped) if status == F::StepStatus => return None,
        Some(State::Finished) if status == F::Status && is_cancelled(record) => return None,
        Some(State::Finished) => quantity,
        _ => made(record, F::StepDone, quantity)
            .or_else(|| done_in(record, quantity))
            .or_else(in_status)
            .unwrap_or(0)
            .max(line.done),
    };
    Some(OwnProgress {
        pieces_done,
        is_running: state == Some(State::Running) && pieces_done < quantity,
        ..OwnProgress::default()
    })
}
