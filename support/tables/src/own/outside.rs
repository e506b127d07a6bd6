//! Outside steps with their states. Each is stored on the machine step before it.

use super::dates::Dates;
use super::fleet::Fleet;
use super::lines::{Line, Standing};
use super::read_step::{Read, WAIT_MAX_D, add_wait, is_timed, no_machining, pieces_done};
use super::reports;
use super::statuses::{self, State};
use crate::cell::clipped;
use crate::columns::Field as F;
use millpool_proto::v1::OwnOutsideStatus::{Open, Returned, Sent};
use millpool_proto::v1::{OwnOutsideProgress, OwnProgress, OwnStep};

pub(super) const DATES: [F; 3] = [F::Sent, F::ExpectedBack, F::Returned];
const DAY_S: i64 = 86_400;
/// Ends a carrier's name, so that people can tell it from its outside step.
const CARRIER_MARK: &str = " →";

/// A carrier that a planner has given a time is a real step.
pub(super) fn is_carrier(step: &OwnStep) -> bool {
    step.is_carrier && !is_timed(step)
}

fn state(step: &OwnStep) -> Option<OwnOutsideProgress> {
    step.progress.as_ref()?.outside
}

fn is_done(step: &OwnStep) -> bool {
    step.progress.as_ref().is_some_and(|progress| progress.is_done)
}

/// Reads the state of each outside step. Parts that have left finish the earlier steps that report nothing.
pub(super) fn read_states(route: &mut [Read], line: &Line, dates: &Dates) {
    let mut have_left = false;
    for read in route.iter_mut().rev() {
        if read.is_outside() {
            read_state(read, line, dates);
        }
        if have_left && !read.report.has_status && read.report.count.is_none() {
            read.step.progress.get_or_insert_default().pieces_done = line.order.quantity;
        }
        have_left |= state(&read.step).is_some_and(|state| state.status() != Open);
    }
}

fn read_state(Read { step, record, report, .. }: &mut Read, line: &Line, dates: &Dates) {
    let sent_s = dates.read(record, F::Sent).filter(|at_s| dates.has_passed(*at_s));
    let returned_s = dates.read(record, F::Returned).filter(|at_s| dates.has_passed(*at_s));
    let expected_s =
        dates.expected_s(record, F::ExpectedBack).or_else(|| dates.expected_s(record, F::Returned));
    let stated = statuses::state(record, F::VendorStatus, line);

    // Beside an open status, the only date of return is the expected one.
    let is_actual = record.has_column(F::ExpectedBack) || !(report.has_status || stated.is_some());
    let is_back = pieces_done(step) == line.order.quantity
        || stated == Some(State::Finished)
        || (returned_s.is_some() && is_actual);
    let progress = step.progress.get_or_insert_default();
    let status = if is_back {
        progress.pieces_done = line.order.quantity;
        Returned
    } else if sent_s.is_some() || progress.is_running || stated == Some(State::Running) {
        Sent
    } else if report.is_tracked || stated.is_some() || expected_s.is_some() || record.has_column(F::Returned)
    {
        Open
    } else {
        return;
    };

    let back_s = if is_back { returned_s } else { expected_s };
    progress.outside = Some(OwnOutsideProgress {
        status: status.into(),
        sent_at_s: sent_s.unwrap_or(0),
        back_at_s: back_s.map_or(0, |back_s| back_s.max(sent_s.unwrap_or(0))),
    });

    if let Some(expected_s) = expected_s.filter(|_| step.wait_s == 0) {
        let away_s = sent_s.map_or(DAY_S, |sent_s| expected_s - sent_s);
        step.wait_s = away_s.clamp(DAY_S, WAIT_MAX_D as i64 * DAY_S) as u32;
    }
}

/// The steps on machines, each with the outside steps and waits that follow it.
pub(super) fn fold(route: Vec<Read>, line: &Line) -> Vec<OwnStep> {
    let mut steps = Vec::from_iter(carrier(&route, line.order.quantity));
    for read in route {
        let is_outside = read.is_outside();
        match steps.last_mut() {
            Some(before) if is_outside => attach(before, &read),
            Some(before) => {
                add_wait(before, &read);
                let has_begun = |it: &OwnProgress| it.is_done || it.is_running || it.pieces_done > line.done;
                if is_done(before) && read.step.progress.as_ref().is_some_and(has_begun) {
                    end_wait(before);
                }
            }
            None => {}
        }
        steps.extend((!is_outside).then_some(read.step));
    }

    if line.standing == Standing::Finished {
        steps.iter_mut().for_each(end_wait);
    }
    steps
}

/// A finished step without a time, if the route begins outside.
fn carrier(route: &[Read], quantity: u32) -> Option<OwnStep> {
    let first = route.first().filter(|read| read.is_outside())?;
    let machine_step = route.iter().find(|read| !read.is_outside());
    let choice = machine_step.and_then(|read| read.step.choices.first());

    Some(OwnStep {
        name: clipped(&first.step.name, 100 - CARRIER_MARK.len()) + CARRIER_MARK,
        number: first.step.number.clone(),
        choices: Vec::from_iter(choice.cloned()),
        progress: Some(finished(quantity)),
        is_carrier: true,
        ..OwnStep::default()
    })
}

/// The progress of a step that is finished, but has no row.
pub(super) fn finished(quantity: u32) -> OwnProgress {
    OwnProgress { pieces_done: quantity, is_done: true, is_counted: Some(false), ..OwnProgress::default() }
}

/// Every step must name a machine, so the carrier of an order with only outside steps gets any of the plant's.
pub(super) fn seat_carrier(line: &mut Line, fleet: &Fleet) {
    let Some(step) = line.order.steps.first_mut().filter(|step| step.choices.is_empty()) else { return };
    step.choices.extend(fleet.any_machine());

    if step.choices.is_empty() {
        line.order.steps.clear();
        if line.standing == Standing::Open {
            no_machining(line);
        }
    }
}

/// Marks the outside step after a step as returned, or else clears its wait.
pub(super) fn end_wait(step: &mut OwnStep) {
    if step.outside_step.is_empty() {
        step.wait_s = 0;
        return;
    }

    let outside = step.progress.get_or_insert_default().outside.get_or_insert_default();
    if outside.status() != Returned {
        outside.set_status(Returned);
        outside.back_at_s = 0;
    }
}

fn attach(before: &mut OwnStep, read: &Read) {
    let next = state(&read.step);
    let has_left = is_done(before) && next.is_some_and(|next| next.status() != Open);
    let is_back = state(before).is_some_and(|earlier| earlier.status() == Returned);
    // Of consecutive outside steps, those that are over leave the wait and the name.
    if is_back || (has_left && !before.outside_step.is_empty()) {
        before.wait_s = 0;
        before.outside_step.clear();
        before.progress.get_or_insert_default().outside = None;
    }
    add_wait(before, read);

    let mut joined = match state(before) {
        Some(earlier) => Some(merged_progress(earlier, &read.step)),
        None => next,
    };
    // Sent parts would finish a step that the export calls open.
    if let Some(joined) = joined.as_mut().filter(|_| !is_done(before)) {
        joined.set_status(Open);
        joined.sent_at_s = 0;
    }

    if joined.is_some_and(|joined| joined.back_at_s > 0) {
        before.progress.get_or_insert_with(reports::open);
    }
    if let Some(progress) = &mut before.progress {
        let lost = read.report.scrapped.min(progress.pieces_done);
        progress.pieces_done -= lost;
        progress.pieces_scrapped += lost;
        progress.outside = joined.filter(|_| !before.outside_step.is_empty());
    }
    if is_done(&read.step) {
        end_wait(before);
    }
}

/// The state of two outside steps as one: the first one's status, and the return from the second.
fn merged_progress(first: OwnOutsideProgress, second: &OwnStep) -> OwnOutsideProgress {
    let stated_s = state(second).map(|state| state.back_at_s).filter(|at_s| *at_s > 0);
    let implied_s = (first.back_at_s > 0).then(|| first.back_at_s + i64::from(second.wait_s));
    OwnOutsideProgress { back_at_s: stated_s.or(implied_s).unwrap_or(0), ..first }
}
