//! An operator: a lot takes free time, and no other pool work moves.

use super::plan::Repair;
use super::remainder::{self, Keep, first_movable_step, is_stranded, must_move};
use super::selection::LESS_LATE_S;
use crate::cost;
use crate::pool::{Pool, reserve};
use crate::view::View;
use millpool_alliance::line::Station;
use millpool_alliance::{Booking, MachineId, Move, Place, Status, Step};
use millpool_solver::{self as solver, Job, Placement};
use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

/// A repair of a lot in the pool's free time. It also lowers `excess_fen` to the least amount by which
/// a placement exceeds the limit for stand-ins.
pub(super) fn propose(
    state: View<'_>,
    pool: &mut Pool,
    lot: &Booking,
    kept: Keep,
    excess_fen: &mut Option<i64>,
) -> Option<Repair> {
    let from = first_movable_step(state, lot)?;
    let is_displaced = must_move(state, lot);
    if !is_displaced && lot.steps.last()?.place.as_ref().is_some_and(|last| last.end <= lot.work_due()) {
        return None;
    }

    let count = lot.steps.len();
    let staying = (from + 1..count).find(|k| stays_offline(state, lot, &lot.steps[*k], is_displaced));

    staying.into_iter().chain([count]).find_map(|until| {
        let lifted = lift(state, pool, lot, from..until);
        let moves = Gaps { state, pool, lot, steps: from..until }.moves(kept, excess_fen);

        lifted.iter().for_each(|machine| pool.reload(state, machine));
        moves.map(Repair::of_moves)
    })
}

/// An offline plant keeps the work on its dispatch list if the part arrives in time. When only
/// displaced steps need placing, it also keeps work that it can still learn of in time.
fn stays_offline(state: View<'_>, lot: &Booking, step: &Step, is_displaced: bool) -> bool {
    let may_still_learn =
        lot.status != Status::Held && state.silent_since(step).is_some() && !is_stranded(state, lot, step);

    state.is_listed_in_silence(lot, step) || is_displaced && may_still_learn
}

/// Takes those of `steps` that are planned out of the pool, so that they can be placed together.
fn lift(state: View<'_>, pool: &mut Pool, booking: &Booking, steps: Range<usize>) -> BTreeSet<MachineId> {
    let mut lifted: BTreeMap<MachineId, Station> = BTreeMap::new();
    for k in steps {
        let step = &booking.steps[k];
        let (true, Some(place)) = (step.is_planned(), &step.place) else { continue };
        let Some(station) = state.stations().get(&place.machine) else { continue };
        let station = lifted.entry(place.machine.clone()).or_insert_with(|| Station::clone(station));
        station.vacate(&booking.id, k as u32);
    }
    let machines = lifted.keys().cloned().collect();
    for mut station in lifted.into_values() {
        // The state machine does the same before it places anything.
        station.prune(state.now());
        station.recompute();
        pool.pretend(station);
    }
    machines
}

/// The search for some steps' places, with all other work fixed.
struct Gaps<'a> {
    state: View<'a>,
    pool: &'a Pool,
    lot: &'a Booking,
    steps: Range<usize>,
}

impl Gaps<'_> {
    /// The most promising placement that is in time, or else a late one.
    fn moves(&self, kept: Keep, excess_fen: &mut Option<i64>) -> Option<Vec<Move>> {
        let Gaps { state, pool, lot, .. } = *self;
        let from = self.steps.start;
        let job = remainder::job_of(state, pool, lot, self.steps.clone())?;
        let job = remainder::keeping(state, pool, lot, from, job, kept)?;

        // A lot that has its places keeps its price, and moves only to be much less late.
        let has_places =
            lot.steps[from..].iter().all(|it| it.place.is_some() && !is_stranded(state, lot, it));
        let budget = pool.budget_from(state, lot, from).filter(|_| has_places);
        let last = lot.steps.last()?.place.as_ref().filter(|_| has_places);
        let less_late = last.map(|last| pool.tick(last.end - LESS_LATE_S).max(0));

        let needed_at = self.next_place().map_or(lot.work_due(), |next| next.start);
        let in_time = Job { budget, deadline: Some(pool.tick(needed_at).max(0)), ..job };
        let mut found = self.best(&in_time, excess_fen);
        if found.is_none() && self.next_place().is_none() {
            found = self.best(&Job { deadline: less_late, ..in_time }, excess_fen);
        }

        found.map(|placement| pool.moves(lot.id, from, &placement))
    }

    /// The place of the step after these, which stays.
    fn next_place(&self) -> Option<&Place> {
        self.lot.steps.get(self.steps.end)?.place.as_ref()
    }

    /// A placement without a reserve is also tried with buffers for overruns.
    fn best(&self, job: &Job, excess_fen: &mut Option<i64>) -> Option<Placement> {
        let mut found = self.placements(job, 0, excess_fen);
        if self.short_bp(found.first()?) > 0 {
            for buffer in reserve::buffers(self.state).filter(|buffer| *buffer > 0) {
                found.extend(self.placements(job, buffer, excess_fen));
            }
        }

        found.into_iter().min_by_key(|placement| self.estimate_fen(placement))
    }

    /// A few placements of a job: the soonest, and the cheapest ones, cheapest first.
    fn placements(&self, job: &Job, buffer: i64, excess_fen: &mut Option<i64>) -> Vec<Placement> {
        let Gaps { state, pool, lot, .. } = *self;
        let search = |job: &Job| {
            let mut found = solver::place(&pool.shop, &pool.lines, job, solver::Cost::Plan);
            found.retain(|placement| self.reaches_next_step(placement));
            if buffer == 0 { found } else { reserve::cheapest_few(found) }
        };
        let mut found = reserve::with_buffer(pool, job, buffer, solver::Cost::Plan, search);

        found.retain(|placement| {
            let fen = state.stand_in_excess_fen(lot, &pool.moves(lot.id, self.steps.start, placement));
            if fen > 0 {
                *excess_fen = Some(excess_fen.map_or(fen, |least| least.min(fen)));
            }
            fen == 0
        });

        let soonest = found.iter().min_by_key(|placement| placement.completion).cloned();
        reserve::cheapest_few(found).into_iter().chain(soonest).collect()
    }

    fn reaches_next_step(&self, placement: &Placement) -> bool {
        let Some((next, last)) = self.next_place().zip(placement.steps.last()) else { return true };
        let wait_s = self.lot.order.route[self.steps.end - 1].wait_after_s();
        let trip_s = self.state.trip(self.pool.machine(last.machine), &next.machine).seconds;

        self.pool.second(placement.completion) + wait_s + trip_s <= next.start
    }

    /// The confidence that a placement costs this promise and those behind it, basis points.
    fn short_bp(&self, placement: &Placement) -> u32 {
        let Gaps { state, pool, lot, .. } = *self;
        let Some(level_bp) = state.service_level_bp() else { return 0 };

        let confidence_bp = reserve::confidence_at(state, pool, lot, self.steps.start, &placement.steps);
        level_bp - confidence_bp + state.harm_bp(&reserve::places(pool, &placement.steps), Some(lot.id))
    }

    /// The terms of the plan's cost that are known without applying a placement.
    fn estimate_fen(&self, placement: &Placement) -> i64 {
        let end = self.pool.second(placement.completion);

        placement.cost
            + cost::wait_fen(self.state, end)
            + cost::risk_fen(self.short_bp(placement))
            + cost::broken_promise_fen(end - self.lot.work_due())
    }
}
