//! A step between its rows and the order, and what the passes over a route share.

use super::lines::Line;
use crate::cell::{Record, clipped};
use crate::columns::Field as F;
use millpool_messages::msg;
use millpool_proto::v1::OwnStep;

pub(super) const WAIT_MAX_D: u64 = 90;

/// A step as it was read. One without choices is done outside, and only has a wait.
pub(super) struct Read<'a> {
    pub step: OwnStep,
    pub record: &'a Record<'a>,
    pub wait_before_s: u32,
    pub report: Report,
}

impl Read<'_> {
    pub fn is_outside(&self) -> bool {
        self.step.choices.is_empty()
    }
}

/// What a step's rows say about that step alone.
#[derive(Clone, Copy, Default)]
pub(super) struct Report {
    /// The export would show it if the step were finished.
    pub is_tracked: bool,
    pub has_status: bool,
    /// The export would show it if the step had started.
    pub shows_start: bool,
    /// Its good pieces.
    pub count: Option<u32>,
    pub scrapped: u32,
}

pub(super) fn pieces_done(step: &OwnStep) -> u32 {
    step.progress.as_ref().map_or(0, |progress| progress.pieces_done)
}

pub(super) fn is_timed(step: &OwnStep) -> bool {
    step.cycle_ms > 0 || step.lot_s > 0
}

/// Adds the wait that a step needs before it, and an outside step's own time and name, to the step before it.
pub(super) fn add_wait(before: &mut OwnStep, next: &Read) {
    before.wait_s = before.wait_s.saturating_add(next.wait_before_s);
    if next.is_outside() {
        let names = format!("{}, {}", before.outside_step, next.step.outside_step);
        before.outside_step = clipped(names.trim_matches([',', ' ']), 100);
        before.wait_s = before.wait_s.saturating_add(next.step.wait_s);
    }

    if u64::from(before.wait_s) > WAIT_MAX_D * 86_400 {
        let message = msg!(
            "table-wait-long",
            "the waits between two steps add up to more than {days} days; check their unit",
            days = WAIT_MAX_D
        );
        next.record.problem(F::VendorTime, message);
    }
}

pub(super) fn no_machining(line: &Line) {
    line.rows.first().problem(F::Reference, msg!("table-no-machining", "the order has no step on a machine"));
}
