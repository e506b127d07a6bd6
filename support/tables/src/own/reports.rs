//! What an export states about each step, and what it leaves open, for the merge with the plan.

use super::lines::{Line, Standing};
use super::progress::{done_in, made, optional_count};
use super::read_step::{Read, Report, pieces_done};
use super::statuses;
use super::steps::Alternative;
use crate::cell::{Record, unusable};
use crate::columns::Field as F;
use crate::header::Column;
use crate::problem::Problem;
use crate::words::{mentions, share, spaced};
use millpool_proto::v1::{OwnOutsideProgress, OwnOutsideStatus, OwnProgress};

impl Report {
    pub fn read(alternatives: &[Alternative], line: &Line) -> Self {
        let record = alternatives[0].record;
        let status = line.detail.status_field(record);
        let rows = || {
            alternatives
                .iter()
                .flat_map(|alternative| std::iter::once(&alternative.record).chain(&alternative.repeats))
        };
        let combine =
            |a: u32, b: u32| if alternatives[0].adds_reports { a.saturating_add(b) } else { a.max(b) };

        // The count of an order with one step is that step's.
        let counts_step = record.source.header.first_of(&[F::Done, F::Remaining]).is_some()
            && (line.detail.has_counts_by_step
                || record.source.header.is_routing()
                || line.rows.steps.len() == 1);
        let count = |row: &&Record| {
            let quantity = line.order.quantity;
            if statuses::state(row, status, line) == Some(statuses::State::Finished) {
                // Nobody needs to correct the count of a closed step.
                let field = if counts_step && !row.has(F::StepDone) { F::Done } else { F::StepDone };
                return optional_count(row, field);
            }
            made(row, F::StepDone, quantity)
                .or_else(|| done_in(row, quantity).filter(|_| counts_step))
                .or_else(|| share(&row.cell(status)?.text).and_then(|_| made(row, status, quantity)))
        };

        Self {
            is_tracked: counts_step || record.has_column(status) || record.has_column(F::StepDone),
            has_status: record.has(status),
            shows_start: line.detail.shows_starts || statuses::says_unstarted(record, status),
            count: rows().filter_map(count).reduce(combine),
            scrapped: rows()
                .filter(|row| has_step_scrap(row, line))
                .map(|row| scrapped(row))
                .fold(0, combine),
        }
    }
}

fn has_step_scrap(record: &Record, line: &Line) -> bool {
    let header = &record.source.header;
    header.column(F::Scrapped).is_some_and(|column| {
        line.detail.has_scrap_by_step
            || header.is_routing()
            || record.has_column(F::StepDone)
            || mentions(&spaced(&column.title), "工序 op$ oper step")
    })
}

/// The sum of a row's scrap columns.
fn scrapped(record: &Record) -> u32 {
    let read = |column: &Column| {
        let text = &column.value(record.row)?.text;
        let count = record.count_in(column)?;
        if let Err(accepted) = &count {
            record
                .findings
                .problem(Problem { message: unusable(text, accepted), ..record.source.place(Some(column)) });
        }
        count.ok()
    };

    let columns = record.source.header.columns.iter().filter(|column| column.field == F::Scrapped);
    columns.filter_map(read).fold(0, u32::saturating_add)
}

/// The pieces that an open quantity has lost have passed the last step, and no others have. As a
/// vendor's count, they would claim that the whole lot was sent.
pub(super) fn count_last_step(route: &mut [Read], line: &Line) {
    if let Some(last) = route.last_mut().filter(|last| line.has_only_open_quantity && !last.is_outside()) {
        last.report.count.get_or_insert(line.done);
        last.report.is_tracked = true;
    }
}

/// Limits scrap to the pieces that the order lacks, and finishes the steps that have used up their pieces.
pub(super) fn settle_scrap(route: &mut [Read], line: &Line) {
    let quantity = line.order.quantity;
    // An order's scrap names no step. At the last one, it shortens no work that may still be needed.
    if !line.rows.steps.iter().any(|row| has_step_scrap(row, line))
        && let Some(last) = route.last_mut()
    {
        last.report.scrapped = scrapped(line.rows.first());
    }

    let mut left = quantity;
    for at in 0..route.len() {
        // A shop that starts with spare blanks can scrap some and still make the quantity.
        let good = route[at..].iter().filter_map(|read| read.report.count).fold(line.done, u32::max);
        let Read { step, report, .. } = &mut route[at];
        report.scrapped = report.scrapped.min(left.saturating_sub(good));
        left -= report.scrapped;

        if left > 0 && !report.has_status && report.count.is_some_and(|count| count >= left) {
            step.progress.get_or_insert_default().pieces_done = quantity;
        }
    }
}

/// Gives each step its final progress. Until then, a finished step has the whole quantity as its pieces done.
pub(super) fn state_progress(route: &mut [Read], quantity: u32) {
    let mut left = quantity;
    for Read { step, report, .. } in route {
        left = left.saturating_sub(report.scrapped);
        let passed = pieces_done(step);
        let mut progress =
            OwnProgress { pieces_scrapped: report.scrapped, ..step.progress.take().unwrap_or_default() };

        if passed == quantity {
            let count = report.count.filter(|count| *count > 0);
            progress.pieces_done = count.unwrap_or(left).min(left);
            progress.is_counted = Some(count.is_some());
            progress.is_running = false;
            progress.run_left_s = None;
            progress.is_done = true;
        } else {
            progress.pieces_done = passed.min(left);
            progress.is_counted = Some(report.count.is_some_and(|count| count >= passed));
            progress.may_be_running = !progress.is_running && !report.shows_start;
            if report.has_status {
                keep_open(&mut progress);
            }
        }

        let says_something =
            report.is_tracked || passed > 0 || report.scrapped > 0 || progress.outside.is_some();
        step.progress = says_something.then_some(progress);
    }
}

/// The progress of a step of which the export only says that it is not finished.
pub(super) fn open() -> OwnProgress {
    OwnProgress { is_counted: Some(false), may_be_running: true, ..OwnProgress::default() }
}

/// A mere minimum would let an assumed finish stand, so it is sent as a count.
fn keep_open(progress: &mut OwnProgress) {
    if progress.may_be_running && progress.pieces_done > 0 {
        progress.is_counted = Some(true);
    }
}

/// Applies what only all orders together show: whether a 0 is a count, and whether a listed step is open.
pub(super) fn conclude(lines: &mut [Line]) {
    let is_partial = |it: &OwnProgress| !it.is_done && it.pieces_done > 0 && it.is_counted == Some(true);
    let shows_partial_counts = lines
        .iter()
        .flat_map(|line| &line.order.steps)
        .filter_map(|step| step.progress.as_ref())
        .any(is_partial);
    let drops_steps = lines.iter().any(|line| line.has_dropped_steps);

    let open_lines = lines.iter_mut().filter(|line| line.standing == Standing::Open);
    for step in open_lines.flat_map(|line| &mut line.order.steps) {
        if drops_steps {
            let progress = step.progress.get_or_insert_with(open);
            keep_open(progress);
            if !step.outside_step.is_empty() {
                let status = OwnOutsideStatus::Open.into();
                progress.outside.get_or_insert(OwnOutsideProgress { status, ..Default::default() });
            }
        }

        if let Some(progress) = &mut step.progress
            && progress.pieces_done == 0
            && !shows_partial_counts
        {
            progress.is_counted = Some(false);
        }
    }
}
