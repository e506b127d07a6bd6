//! Quantities, and the pieces that orders and steps have made.

use super::lines::{Line, Standing};
use super::statuses::{self, State, is_cancelled, state};
use crate::cell::Record;
use crate::columns::Field as F;
use crate::orders::check_quantity_unit;
use crate::text::excerpt;
use crate::values;
use crate::words::share;
use millpool_messages::msg;
use millpool_proto::v1::OwnProgress;

pub(super) const QUANTITY_MAX: u32 = 10_000_000;
/// The fields that report progress.
pub(super) const FIELDS: [F; 4] = [F::Done, F::StepDone, F::Remaining, F::StepStatus];

/// A count. A surplus shows as a negative remainder, which counts as 0.
fn pieces(record: &Record, field: F) -> Option<u32> {
    let text = &record.cell(field)?.text;
    if field == F::Remaining && text.parse::<f64>().is_ok_and(|left| left < 0.0) {
        return Some(0);
    }
    if let Some(whole @ ..1000) = text.strip_suffix(".000").and_then(|whole| whole.parse::<u32>().ok()) {
        let question = msg!(
            "table-ask-three-zeros",
            "does the dot in '{text}' begin decimals, or separate thousands?",
            text = excerpt(text)
        );
        let is_thousands = whole > 0
            && record.guess("three-zeros", field, &["decimals", "thousands"], question) == "thousands";
        return Some(if is_thousands { whole * 1000 } else { whole });
    }
    record.count(field, 0..=QUANTITY_MAX)
}

/// The pieces that a row reports as made. Up to a tenth more than the quantity is a usual surplus.
pub(super) fn made(record: &Record, field: F, quantity: u32) -> Option<u32> {
    if let Some(share) = share(&record.cell(field)?.text) {
        return Some((share.min(1.0) * f64::from(quantity)).round() as u32);
    }
    let done = pieces(record, field)?;
    if quantity > 0 && done > quantity + quantity / 10 {
        record.problem(
            field,
            msg!(
                "table-done-too-many",
                "{done} pieces are done, but only {quantity} are ordered; correct one of the numbers",
                done,
                quantity
            ),
        );
        return None;
    }
    Some(done.min(quantity))
}

pub(super) fn done_in(record: &Record, quantity: u32) -> Option<u32> {
    let Some(left) = pieces(record, F::Remaining) else { return made(record, F::Done, quantity) };
    let implied = quantity.saturating_sub(left);
    let stated = record.cell(F::Done).and_then(|cell| values::count(&cell.text).ok());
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
    record.cell(field).and_then(|cell| values::count(&cell.text).ok()).unwrap_or(0)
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
    let left = || rows.records.iter().filter_map(|record| pieces(record, F::Remaining)).max();
    let Some(quantity) = rows.agreed(&[F::Quantity], |record| pieces(record, F::Quantity)).or_else(left)
    else {
        return;
    };
    line.order.quantity = quantity;
    line.done = full_rows(line).map(|record| done_in(record, quantity).unwrap_or(0)).min().unwrap_or(0);
    if line.done == quantity {
        line.standing = Standing::Finished;
    }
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
