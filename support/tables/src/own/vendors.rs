//! What the row of an outside step says about its parts.

use super::dates::Dates;
use super::lines::Line;
use super::read_step::{Read, WAIT_MAX_D, pieces_done};
use super::statuses::{self, State};
use crate::cell::Record;
use crate::columns::Field as F;
use millpool_messages::msg;
use millpool_proto::v1::OwnOutsideStatus::{Open, Returned, Sent};
use millpool_proto::v1::{OwnOutsideProgress, OwnStepStatus};

pub(super) const DATES: [F; 3] = [F::Sent, F::ExpectedBack, F::Returned];
const DAY_S: i64 = 86_400;
/// A lot that lacks more of its quantity is taken for the first of several deliveries.
const SHORTFALL_MAX_PERCENT: u32 = 25;

/// The dates in the row of an outside step.
struct Trip {
    sent_s: Option<i64>,
    expected_s: Option<i64>,
    returned_s: Option<i64>,
}

impl Trip {
    fn read(record: &Record, dates: &Dates) -> Self {
        let past_s = |field| dates.read(record, field).filter(|at_s| dates.has_passed(*at_s));
        let expected_s = |field| dates.expected_s(record, field);

        Self {
            sent_s: past_s(F::Sent),
            expected_s: expected_s(F::ExpectedBack).or_else(|| expected_s(F::Returned)),
            returned_s: past_s(F::Returned),
        }
    }
}

/// Gives each outside step without a lead time the time between its dates.
pub(super) fn time_by_dates(route: &mut [Read], dates: &Dates) {
    for read in route.iter_mut().filter(|read| read.is_outside() && read.step.wait_s == 0) {
        let trip = Trip::read(read.record, dates);
        let Some(expected_s) = trip.expected_s else { continue };

        let away_s = trip.sent_s.map_or(DAY_S, |sent_s| expected_s - sent_s);
        read.step.wait_s = away_s.clamp(DAY_S, WAIT_MAX_D as i64 * DAY_S) as u32;
    }
}

/// Finds the lots that are back from a vendor a few pieces short. Each step without a status that
/// has counted those pieces is finished.
pub(super) fn finish_short_lots(route: &mut [Read], line: &Line, dates: &Dates) {
    for at in 1..route.len() {
        let Some(lot) = short_lot(&route[at - 1], &route[at], line, dates) else { continue };
        route[at].record.note(msg!(
            "table-lot-back-short",
            "a lot that is back from its vendor with all the pieces that were made goes on short"
        ));

        for Read { step, report, .. } in route.iter_mut() {
            if !report.has_status && report.count.is_some_and(|count| count >= lot) {
                step.progress.get_or_insert_default().pieces_done = line.order.quantity;
            }
        }
    }
}

/// The pieces of a vendor that has returned all that the step before it made, unless a status calls
/// one of the two open.
fn short_lot(before: &Read, vendor: &Read, line: &Line, dates: &Dates) -> Option<u32> {
    let is_stated_open = (before.report.has_status && !before.is_finished(line))
        || vendor.report.has_status
        || vendor.record.has(F::VendorStatus);
    if !vendor.is_outside() || vendor.is_finished(line) || is_stated_open {
        return None;
    }

    let quantity = line.order.quantity;
    let lot = vendor.report.count.filter(|count| *count > 0 && before.report.count == Some(*count))?;
    let is_nearly_whole = quantity.saturating_sub(lot) <= (quantity * SHORTFALL_MAX_PERCENT).div_ceil(100);
    (is_nearly_whole && Trip::read(vendor.record, dates).returned_s.is_some()).then_some(lot)
}

/// Reads the state of each outside step. Parts that have left finish the earlier steps that report
/// nothing.
pub(super) fn read_states(route: &mut [Read], line: &Line, dates: &Dates) {
    let mut have_left = false;
    let mut have_moved_on = false;

    for read in route.iter_mut().rev() {
        if read.is_outside() {
            read_state(read, line, dates, have_moved_on);
        }
        if have_left && !read.report.has_status && read.report.count.is_none() {
            read.step.progress.get_or_insert_default().pieces_done = line.order.quantity;
        }

        have_left |= read.outside().is_some_and(|state| state.status() != Open);
        have_moved_on |= have_left || read.has_begun(line);
    }
}

/// `have_moved_on` says that a later step has begun.
fn read_state(read: &mut Read, line: &Line, dates: &Dates, have_moved_on: bool) {
    let Read { step, record, report, .. } = read;
    let trip = Trip::read(record, dates);
    let stated = statuses::state(record, F::VendorStatus, line);
    let has_status = report.has_status || stated.is_some();
    let pieces_back = report.count.unwrap_or(0);

    // Beside an open status, the only date of return is the expected one.
    let is_actual = record.has_column(F::ExpectedBack) || !has_status;
    let returned_s = trip.returned_s.filter(|_| is_actual);
    let is_back = pieces_done(step) == line.order.quantity
        || stated == Some(State::Finished)
        || (returned_s.is_some() && pieces_back == 0);
    check_sequence(record, trip.sent_s, returned_s);

    let progress = step.progress.get_or_insert_default();
    let is_sent = trip.sent_s.is_some() || progress.is_running || stated == Some(State::Running);
    let is_tracked = report.is_tracked
        || has_status
        || DATES.iter().any(|field| record.has_column(*field) && *field != F::ExpectedBack)
        || trip.expected_s.is_some();

    let mut outside = OwnOutsideProgress::default();
    if is_back {
        progress.pieces_done = line.order.quantity;
        outside.set_status(Returned);
    } else if is_sent || pieces_back > 0 {
        outside.set_status(Sent);
        outside.pieces_back = pieces_back;
    } else if is_tracked {
        outside.set_status(Open);
        outside.is_unsent =
            says_unsent(record, line) || (implies_unsent(record, line, dates) && !have_moved_on);
    } else {
        return;
    }

    let back_s = if is_back { trip.returned_s } else { trip.expected_s };
    outside.sent_at_s = trip.sent_s.unwrap_or(0);
    outside.back_at_s = back_s.map_or(0, |back_s| back_s.max(outside.sent_at_s));
    progress.outside = Some(outside);
}

fn status_texts<'r>(record: &'r Record, line: &Line) -> impl Iterator<Item = &'r str> {
    let fields = [F::VendorStatus, line.detail.status_field(record)];
    fields.into_iter().filter_map(|field| record.cell(field)).map(|cell| &*cell.text)
}

fn says_unsent(record: &Record, line: &Line) -> bool {
    status_texts(record, line).any(statuses::is_unsent)
}

/// Whether an open row would look different if its parts had left.
fn implies_unsent(record: &Record, line: &Line, dates: &Dates) -> bool {
    let has_telling_status = status_texts(record, line).any(|text| !statuses::is_not_back(text));
    let shows_sent_parts = line.detail.shows_sent_parts || was_unsent(line, dates);
    record.has_column(F::Sent) || (shows_sent_parts && has_telling_status)
}

/// Whether the order's parts were last known to be ready but unsent. Today's export may have no parts at any vendor to tell by.
fn was_unsent(line: &Line, dates: &Dates) -> bool {
    let steps = line.view.into_iter().flat_map(|view| &view.steps);
    let made = steps.filter(|step| step.status() == OwnStepStatus::Done);

    made.filter_map(|step| step.outside.as_ref())
        .filter(|outside| outside.status() == Open)
        .any(|outside| outside.window.is_some_and(|window| dates.has_passed(window.start_s)))
}

/// A date without a time stands for its whole day.
fn check_sequence(record: &Record, sent_s: Option<i64>, returned_s: Option<i64>) {
    if sent_s.zip(returned_s).is_some_and(|(sent_s, returned_s)| returned_s + DAY_S <= sent_s) {
        record
            .note(msg!("table-back-before-sent", "the parts are back before they were sent; correct a date"));
    }
}
