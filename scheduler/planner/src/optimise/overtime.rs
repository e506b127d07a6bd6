//! Leaving overtime. The search treats work in overtime as fixed, so each such lot is placed again on its own, without it.

use super::trial::{Tried, try_group};
use crate::pool::remainder::movable_from;
use crate::pool::reserve;
use crate::pool::{Freedom, Pool};
use crate::view::View;
use millpool_alliance::line::Station;
use millpool_alliance::overtime::Call;
use millpool_alliance::{Booking, MachineId, Move};
use millpool_solver as solver;
use std::collections::BTreeMap;

/// Most lots of one round.
const LOTS_MAX: usize = 200;
/// Most placements of one search that are tried on the state.
const TRIALS_MAX: usize = 3;

/// A lot's calls that can still be dropped.
pub(super) fn loose_calls<'a>(state: View<'a>, lot: &'a Booking) -> impl Iterator<Item = &'a Call> {
    state.overtime_of(lot.id).iter().filter(move |call| call.lot == lot.id && state.now() <= call.firm_at)
}

/// For each lot that is cheaper without its overtime and keeps its reserve: the moves. Overtime that is firm soonest comes first.
pub(super) fn exits(state: View<'_>) -> Vec<Vec<Move>> {
    let lots = state.open_bookings().filter(|lot| !lot.at_risk());
    let mut lots: Vec<_> =
        lots.filter_map(|lot| Some((loose_calls(state, lot).map(|call| call.firm_at).min()?, lot))).collect();
    lots.sort_by_key(|(firm_at, _)| *firm_at);
    let (mut pool, mut found) = (None, Vec::new());
    for (_, lot) in lots.into_iter().take(LOTS_MAX) {
        let pool = pool.get_or_insert_with(|| Pool::new(state, state.now()));
        found.extend(exit(state, pool, lot));
        lot.steps.iter().flat_map(|step| &step.place).for_each(|place| pool.reload(state, &place.machine));
    }
    found
}

/// Leaves the lot's machines changed in `pool`.
fn exit(state: View<'_>, pool: &mut Pool, lot: &Booking) -> Option<Vec<Move>> {
    for call in loose_calls(state, lot) {
        pool.release_overtime(pool.index(&call.machine)?, call.window);
    }
    let (first, job) = pool.booking_job(state, lot, Freedom::Unfrozen)?;
    let kept = job.ops.iter().rposition(|op| op.fixed.is_some()).map_or(0, |last| last + 1);
    let from = Some(first + kept)
        .filter(|from| loose_calls(state, lot).any(|call| call.operation as usize >= *from))?;
    let job = movable_from(state, pool, lot, from)?;
    let mut lifted: BTreeMap<&MachineId, Station> = BTreeMap::new();
    for (k, step) in (0..).zip(&lot.steps).skip(from) {
        let station = state.stations().get(&step.place.as_ref()?.machine)?;
        let station = lifted.entry(station.id()).or_insert_with(|| Station::clone(station));
        station.take(&lot.id, k);
        station.open = station
            .open
            .without(loose_calls(state, lot).filter(|call| call.operation == k).map(|call| call.window));
    }
    for mut station in lifted.into_values() {
        station.recompute().broken.is_empty().then(|| pool.pretend(station))?;
    }
    let pool = &*pool;
    let front = |job: &solver::Job| {
        let found = reserve::cheapest_few(solver::place(&pool.shop, &pool.lines, job, solver::Cost::Plan));
        found.into_iter().take(TRIALS_MAX).collect()
    };
    let found = reserve::buffers(state)
        .map(|buffer| reserve::with_buffer(pool, &job, buffer, solver::Cost::Plan, front));
    let mut moves = found
        .take_while(|found| !found.is_empty())
        .flatten()
        .map(|placement| pool.moves(lot.id, from, &placement));
    moves.find(|moves| matches!(try_group(state, moves), Ok(Tried { is_worthwhile: true, spenders, .. }) if spenders.is_empty()))
}
