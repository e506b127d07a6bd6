//! An order that one import has closed and a later one lists again. Since format 19.

use crate::base::window::floor_tick;
use crate::own::book::Record;
use crate::own::order::OwnOrder;
use crate::own::outside::OutsideStage;
use crate::own::plan::{Outlook, Stage, Task};
use crate::own::rows::Row;
use std::sync::Arc;

/// The row with its planner's values and its reports, to be merged with the `listed` order; None unless an import has closed it.
pub(super) fn reopened(closed: &Row, listed: &OwnOrder, assumes_progress: bool) -> Option<Row> {
    let record =
        Some(&*closed.record).filter(|it| it.closed_at != 0 && it.imported_at == 0 && it.is_merged)?;
    let exported = record.exported.as_ref().unwrap_or(&record.order);
    // Some shops use a reference again for the next lot.
    let is_same_lot = exported.quantity == listed.quantity && exported.due == listed.due;

    let mut order = OwnOrder::clone(&record.order);
    if !is_same_lot {
        order.quantity = listed.quantity;
        order.due = listed.due;
    }

    let mut good = order.quantity;
    let mut route = closed.route.clone();
    for (task, step) in route.iter_mut().zip(&mut order.steps) {
        good = good.saturating_sub(task.pieces_lost());
        if is_same_lot && task.pieces_elsewhere == 0 && (task.is_reported || task.stage == Stage::Bought) {
            undo_closing(task, record, good, assumes_progress);
        } else {
            *task = Task { machine: task.machine, pinned_machine: task.pinned_machine, ..Task::default() };
            step.progress = None;
        }
    }

    let record = Record {
        order: Arc::new(order),
        exported: Some(exported.clone()),
        purchase: record.purchase.filter(|_| is_same_lot),
        closed_at: 0,
        ..record.clone()
    };
    Some(Row { record: Arc::new(record), route, outlook: Outlook::default() })
}

/// `good` is the quantity less the scrap of this step and earlier ones.
fn undo_closing(task: &mut Task, record: &Record, good: u32, assumes_progress: bool) {
    let closed_at = floor_tick(record.closed_at);
    let has_pieces_left = task.pieces_made + task.pieces_scrapped < task.pieces && task.pieces_done() < good;
    // A finish without any count may be a report.
    let was_assumed = assumes_progress && task.pieces_counted() > 0;

    let outside = &mut task.outside;
    if outside.back_at == closed_at {
        outside.stage = if outside.sent_at == 0 { OutsideStage::Open } else { OutsideStage::Sent };
        outside.back_at = 0;
        outside.is_awaited = true;
    }
    if task.stage == Stage::Done && (was_assumed || task.end >= closed_at) && has_pieces_left {
        task.interrupt();
    }
}
