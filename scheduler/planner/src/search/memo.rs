//! What the tracks of one search would otherwise compute many times for the work that they move.

use crate::pool::remainder::movable_from;
use crate::pool::{Pool, Source, reserve};
use crate::view::View;
use millpool_alliance::{Booking, BookingId};
use millpool_solver::Job;
use std::cell::RefCell;
use std::collections::BTreeMap;
use std::sync::Arc;

#[derive(Default)]
pub(super) struct Memo {
    /// By lot and first operation.
    jobs: RefCell<BTreeMap<(BookingId, usize), Option<Job>>>,
    confidences_bp: RefCell<BTreeMap<BookingId, u32>>,
    /// By machine.
    cleared: RefCell<BTreeMap<usize, Arc<Source>>>,
}

impl Memo {
    /// A lot's operations from index `from` on, within its promise; None if one of them is frozen.
    pub(super) fn job(&self, state: View<'_>, pool: &Pool, lot: &Booking, from: usize) -> Option<Job> {
        self.jobs
            .borrow_mut()
            .entry((lot.id, from))
            .or_insert_with(|| movable_from(state, pool, lot, from))
            .clone()
    }

    /// A machine without all of its movable work.
    pub(super) fn cleared(&self, m: usize, clear: impl FnOnce() -> Arc<Source>) -> Arc<Source> {
        self.cleared.borrow_mut().entry(m).or_insert_with(clear).clone()
    }

    /// The confidence in a lot's promise before anything moves.
    pub(super) fn confidence_bp(&self, state: View<'_>, id: BookingId) -> u32 {
        *self.confidences_bp.borrow_mut().entry(id).or_insert_with(|| reserve::confidence(state, &id))
    }
}
