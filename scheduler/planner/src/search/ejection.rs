//! Ejection of other work. The lots are placed as if all movable work were gone, and then only the
//! work in their way moves. Work that finds no other place stays, and the lots are placed again
//! around it.
//!
//! In a tight plan that could take a round for every booking. So after a few rounds, only work with more slack counts as movable.

use super::chain::{Chain, Movable, Stuck};
use super::memo::Memo;
use super::option::PlacementOption;
use super::request::Context;
use super::trial_pool::{Attempt, TrialPool};
use crate::pool::{PoolCopy, Source};
use millpool_alliance::BookingId;
use millpool_alliance::line::{Occupation, Station};
use std::collections::BTreeSet;
use std::sync::Arc;

/// The least slack of movable work at each level, hours.
const SLACKS_H: [i64; 5] = [0, 24, 48, 96, 192];
/// Most failed rounds at one level.
const FAILURES_MAX: usize = 5;
/// Most operations that are placed in the failed rounds of one level.
const WASTED_MAX: usize = 100;

pub(super) struct Ejector<'a> {
    context: Context<'a>,
    /// The pool in which other work moves.
    pool: PoolCopy,
    movable: Movable<'a>,
    /// Index in [`SLACKS_H`].
    level: usize,
    failures: usize,
    wasted: usize,
}

impl<'a> Ejector<'a> {
    /// Clears the trial pool of movable work; None if there is none.
    pub(super) fn new(context: Context<'a>, memo: &'a Memo, trial: &mut TrialPool<'_>) -> Option<Self> {
        let movable = Movable::new(context, memo);
        let has_work = |m: &usize| movable.on(context.pool, *m).next().is_some();
        if !trial.machines.iter().any(has_work) {
            return None;
        }

        let ejector =
            Ejector { context, pool: context.pool.copy(), movable, level: 0, failures: 0, wasted: 0 };
        let unplaced = context.state.unplaced_lots();
        for m in trial.machines.clone() {
            trial.set_schedule(m, memo.cleared(m, || ejector.first_cleared(m, &unplaced)));
        }
        Some(ejector)
    }

    /// Whether some work was left in place only to save time.
    pub(super) fn is_cut_short(&self) -> bool {
        self.level > 0
    }

    /// The option for an attempt, with the moves that it needs.
    pub(super) fn place(&mut self, trial: &mut TrialPool<'_>, attempt: &Attempt) -> Option<PlacementOption> {
        while self.level < SLACKS_H.len() {
            let outline = trial.place(attempt)?;
            self.pool.hold_own_work(attempt.cut);

            let chain = Chain::new(self.context, &mut self.pool, &self.movable);
            match chain.run(trial, attempt, &outline) {
                Ok(option) => return Some(option),
                Err(stuck) if stuck.lots.is_empty() => return None,
                Err(stuck) => self.leave(trial, stuck),
            }
        }
        None
    }

    /// Puts work that cannot move back into the trial pool.
    fn leave(&mut self, trial: &mut TrialPool<'_>, stuck: Stuck) {
        let Context { state, pool, .. } = self.context;
        let lots = stuck.lots.iter().filter_map(|id| state.bookings().get(id));
        let places = lots.flat_map(|lot| &lot.steps).flat_map(|step| &step.place);
        let machines: BTreeSet<usize> = places.filter_map(|place| pool.index(&place.machine)).collect();

        self.movable.pinned.extend(stuck.lots);
        self.failures += 1;
        self.wasted += stuck.placed;
        if self.failures < FAILURES_MAX && self.wasted < WASTED_MAX {
            return self.clear(trial, |m| machines.contains(m));
        }

        self.level += 1;
        self.failures = 0;
        self.wasted = 0;
        if let Some(hours) = SLACKS_H.get(self.level) {
            self.movable.slack_min_s = Some(hours * 3600);
            self.clear(trial, |_| true);
        }
    }

    fn clear(&self, trial: &mut TrialPool<'_>, is_changed: impl Fn(&usize) -> bool) {
        for m in trial.machines.clone().into_iter().filter(is_changed) {
            trial.set_schedule(m, self.cleared(m));
        }
    }

    /// [`Ejector::cleared`] before any round has failed, which most searches can share.
    fn first_cleared(&self, m: usize, unplaced: &[BookingId]) -> Arc<Source> {
        if !self.movable.pinned.is_empty() {
            return self.cleared(m);
        }

        let pool = self.context.pool;
        let frozen = self.movable.frozen(pool, m);
        pool.source(m).cleared(frozen, unplaced, || self.cleared(m))
    }

    /// A machine without its movable work.
    fn cleared(&self, m: usize) -> Arc<Source> {
        let Context { state, pool, .. } = self.context;

        // From the last on, so that no changeover stays behind for work that goes too.
        let mut movable = self.movable.on(pool, m).rev().filter_map(Occupation::operation).peekable();
        if movable.peek().is_none() {
            return pool.source(m).clone();
        }

        let mut station = Station::clone(pool.station(m));
        for (id, operation) in movable {
            station.vacate(&id, operation);
        }
        station.prune(state.now());
        station.recompute();
        Arc::new(pool.source(m).with_station(Arc::new(station)))
    }
}
