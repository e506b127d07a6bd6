//! What the tracks of one search would otherwise compute many times for the work that they move.

use crate::pool::remainder::movable_from;
use crate::pool::{Pool, Source, reserve};
use crate::view::View;
use millpool_alliance::digest::Fold;
use millpool_alliance::{Booking, BookingId};
use millpool_solver::Job;
use std::cell::RefCell;
use std::collections::{BTreeMap, HashMap};
use std::hash::BuildHasherDefault;
use std::sync::Arc;

/// What decides whether a lot makes way.
#[derive(Clone, Copy)]
pub(super) struct Urgency {
    pub(super) work_due: i64,
    /// The time between its completion and that; None for a lot that cannot move.
    pub(super) slack_s: Option<i64>,
}

impl Urgency {
    fn of(lot: &Booking) -> Urgency {
        let work_due = lot.work_due();
        let may_move = !lot.order.is_slot() && lot.steps.iter().all(|step| step.place.is_some());
        let last_place = lot.steps.last().and_then(|step| step.place.as_ref());

        let slack_s = if may_move { last_place.map(|place| work_due - place.end) } else { None };
        Urgency { work_due, slack_s }
    }
}

#[derive(Default)]
pub(super) struct Memo {
    /// By lot and first operation.
    jobs: RefCell<BTreeMap<(BookingId, usize), Option<Job>>>,
    confidences_bp: RefCell<BTreeMap<BookingId, u32>>,
    urgencies: RefCell<HashMap<BookingId, Option<Urgency>, BuildHasherDefault<Fold>>>,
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

    /// None for a lot that is only being tried.
    pub(super) fn urgency(&self, state: View<'_>, id: BookingId) -> Option<Urgency> {
        let look_up = || state.bookings().get(&id).map(|lot| Urgency::of(lot));
        *self.urgencies.borrow_mut().entry(id).or_insert_with(look_up)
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
