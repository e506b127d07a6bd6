//! Exports that state the time that is left, and not the time of the whole lot.
//!
//! A step keeps its whole time, which belongs to the route. What is left becomes its progress.

use super::lines::Line;
use super::outside::is_carrier;
use super::read_step::{Read, is_timed, pieces_done, same_step};
use super::work::{order_time_s, whole_work_s, work_s};
use crate::cell::Record;
use crate::columns::Field as F;
use crate::words::{TIME_LEFT, mentions, spaced};
use millpool_messages::msg;
use millpool_proto::v1::OwnStep;

/// Each step's share of an order's time is rounded up to a second.
const ROUNDING_S: u64 = 64;

fn is_titled_left(record: &Record, field: F) -> bool {
    let column = record.source.header.column(field);
    column.is_some_and(|column| mentions(&spaced(&column.title), TIME_LEFT))
}

/// The time that a whole order has left. Beside an open quantity, a time that has shrunk is that
/// too.
pub(super) fn of_order_s(line: &Line) -> Option<u32> {
    let stated_s = order_time_s(line)?;
    let known_s = line.known.map_or(0, |known| {
        let steps = known.steps.iter();
        steps.map(|step| whole_work_s(step, known.quantity)).sum()
    });

    let has_shrunk = line.has_only_open_quantity && u64::from(stated_s) + ROUNDING_S < known_s;
    (has_shrunk || is_titled_left(line.rows.first(), F::OrderTime)).then_some(stated_s)
}

/// Reads the times that single steps have left.
pub(super) fn read_steps(route: &mut [Read], line: &Line) {
    for read in route.iter_mut().filter(|read| is_machined(read)) {
        let known = same_step(&read.step, line).cloned().unwrap_or_default();
        if is_titled_left(read.record, F::Setup) {
            read.step.setup_s = read.step.setup_s.max(known.setup_s);
        }

        let stated_s = read.step.lot_s;
        let has_shrunk = line.has_only_open_quantity && stated_s < known.lot_s;
        let known_s = known_lot_s(&read.step, line);
        let is_left = has_shrunk || is_titled_left(read.record, F::RunPerLot);
        if !is_left || read.step.cycle_ms > 0 || !read.record.has(F::RunPerLot) || read.is_finished(line) {
            continue;
        }

        read.step.lot_s = whole_time_s(&read.step, stated_s, known_s, line);
        state_left(read, stated_s);
    }
}

/// Divides the time that an order has left among its open steps, from the last one backwards.
pub(super) fn read_order(route: &mut [Read], line: &Line, stated_s: u32) {
    let quantity = line.order.quantity;
    let open = route.iter().filter(|read| is_machined(read) && !read.is_finished(line));
    let explained_s: u64 = open.map(|read| work_s(&read.step, quantity)).sum();
    let mut left_s = u64::from(stated_s).saturating_sub(explained_s) as u32;

    let (finished, mut open): (Vec<_>, Vec<_>) = route
        .iter_mut()
        .filter(|read| is_machined(read) && !is_timed(&read.step))
        .partition(|read| read.is_finished(line));
    let known_s = |step: &OwnStep| known_lot_s(step, line);
    let all_known_s = open.iter().map(|read| known_s(&read.step)).fold(0, u32::saturating_add);
    let excess_s = left_s.saturating_sub(all_known_s).div_ceil(open.len().max(1) as u32);

    for read in finished {
        read.step.lot_s = Some(known_s(&read.step)).filter(|lot_s| *lot_s > 0).unwrap_or(excess_s);
    }
    for (at, read) in open.iter_mut().enumerate().rev() {
        let known_s = known_s(&read.step);
        read.step.lot_s = whole_time_s(&read.step, known_s + excess_s, known_s, line);

        // Pieces that have passed the step need none of the time.
        let pieces_left = u64::from(quantity - pieces_done(&read.step).min(quantity));
        let needed_s = (u64::from(read.step.lot_s) * pieces_left / u64::from(quantity)) as u32;
        let share_s = if at == 0 { left_s.min(read.step.lot_s) } else { left_s.min(needed_s) };
        state_left(read, share_s);
        left_s -= share_s;
    }
}

/// A known step's time for the lot, in proportion to the export's quantity.
fn known_lot_s(step: &OwnStep, line: &Line) -> u32 {
    let Some((known, old_quantity)) = same_step(step, line).zip(line.last_quantity()) else { return 0 };

    u32::try_from(u64::from(known.lot_s) * u64::from(line.order.quantity) / u64::from(old_quantity.max(1)))
        .unwrap_or(u32::MAX)
}

fn is_machined(read: &Read) -> bool {
    !read.is_outside() && !is_carrier(&read.step)
}

/// The longer of the known and the stated time. A new step's is scaled up by the pieces that it has
/// made.
fn whole_time_s(step: &OwnStep, stated_s: u32, known_s: u32, line: &Line) -> u32 {
    if known_s > 0 {
        return known_s.max(stated_s);
    }

    let quantity = u64::from(line.order.quantity);
    let pieces_left = quantity.saturating_sub(pieces_done(step).into()).max(1);
    u32::try_from(u64::from(stated_s) * quantity / pieces_left).unwrap_or(u32::MAX)
}

fn state_left(read: &mut Read, left_s: u32) {
    read.step.progress.get_or_insert_default().run_left_s = Some(left_s);
    read.report.is_tracked = true;

    let note =
        msg!("table-time-left", "the times are read as what is left; known steps keep their whole time");
    read.record.findings.note(0, note);
}

/// Finishes the first steps that have no time left. A step that the export calls open, or whose
/// pieces have not arrived, has only used up its estimate.
pub(super) fn finish_spent_steps(route: &mut [Read], line: &Line) {
    let last = route.len().saturating_sub(1);
    let is_order_open = line.rows.has(&[F::Status, F::Remaining]);
    let mut have_arrived = true;

    for (at, read) in route.iter_mut().enumerate() {
        let is_stated_open =
            read.report.has_status || read.report.count.is_some() || (at == last && is_order_open);
        let progress = read.step.progress.get_or_insert_default();

        if progress.run_left_s.take_if(|left_s| *left_s == 0).is_some() && have_arrived && !is_stated_open {
            progress.pieces_done = line.order.quantity;
        }
        have_arrived &= read.is_finished(line) || (read.is_outside() && !is_stated_open);
    }
}

/// Gives finished steps their known times, if the export no longer has any.
pub(super) fn keep_finished_times(steps: &mut [OwnStep], line: &Line) {
    for step in steps.iter_mut().filter(|step| step.progress.as_ref().is_some_and(|it| it.is_done)) {
        let Some(known) = same_step(step, line) else { continue };

        if !is_timed(step) && !step.is_carrier {
            step.setup_s = step.setup_s.max(known.setup_s);
            step.cycle_ms = known.cycle_ms;
            step.pieces_per_cycle = known.pieces_per_cycle;
            step.lot_s = known.lot_s;
        }
        if step.wait_s == 0 && !step.outside_step.is_empty() && step.outside_step == known.outside_step {
            step.wait_s = known.wait_s;
            step.waits_working_days = known.waits_working_days;
        }
    }
}
