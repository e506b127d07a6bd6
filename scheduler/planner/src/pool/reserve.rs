//! Reserves in planning: placements that can be promised at the policy's service level, and moves that leave other promises theirs.
//!
//! The solver's times are exact, and the alliance's forecast judges its placements. A placement
//! that ends at closing time or has no time between its operations needs a long reserve, so the
//! searches also try it with a buffer for overruns.

use crate::pool::Pool;
use crate::view::View;
use millpool_alliance::forecast::AHEAD;
use millpool_alliance::line::Occupation;
use millpool_alliance::{Booking, BookingId, Move, Place, TICK_S};
use millpool_solver::{self as solver, Job, Placement};
use std::collections::BTreeSet;
use std::sync::Arc;

/// Buffers for overruns, in percent of the standard deviation of an operation's time.
const BUFFERS_PERCENT: [i64; 3] = [0, 100, 220];
/// Most placements of one search that get a forecast.
pub(crate) const FORECASTS_MAX: usize = 16;

/// The buffers for overruns that are tried, in thousandths of each operation's time.
pub(crate) fn buffers(state: View<'_>) -> impl Iterator<Item = i64> + use<> {
    let spread = state.forecast_spread_permille();
    BUFFERS_PERCENT.into_iter().map(move |percent| spread * percent / 100)
}

/// The same for a promise, which gains nothing from a buffer without a service level.
pub(crate) fn useful_buffers(state: View<'_>) -> impl Iterator<Item = i64> + use<> {
    buffers(state).take(if state.service_level_bp().is_some() { BUFFERS_PERCENT.len() } else { 1 })
}

/// The placements of `job` that `search` finds if each operation is followed by `buffer`
/// thousandths of its time.
pub(crate) fn with_buffer(
    pool: &Pool,
    job: &Job,
    buffer: i64,
    cost: solver::Cost,
    search: impl Fn(&Job) -> Vec<Placement>,
) -> Vec<Placement> {
    if buffer == 0 {
        return search(job);
    }
    let mut longer = job.clone();
    longer
        .ops
        .iter_mut()
        .flat_map(|op| &mut op.modes)
        .for_each(|mode| mode.duration += mode.duration * buffer / 1000);
    let shorten = |found: Placement| {
        let mut pinned = job.clone();
        for (op, step) in pinned.ops.iter_mut().zip(&found.steps) {
            op.modes.retain(|mode| mode.machine == step.machine);
            op.modes.iter_mut().for_each(|mode| mode.earliest = step.start);
        }
        let is_same =
            |placed: &Placement| placed.steps.iter().zip(&found.steps).all(|(a, b)| a.start == b.start);
        solver::place(&pool.shop, &pool.lines, &pinned, cost).into_iter().find(is_same)
    };
    search(&longer).into_iter().filter_map(shorten).collect()
}

/// The solver's steps as places in the plan.
pub(crate) fn places(pool: &Pool, steps: &[solver::Step]) -> Vec<Place> {
    let place = |step: &solver::Step| Place {
        machine: pool.machine(step.machine).clone(),
        start: pool.second(step.start),
        end: pool.second(step.end),
        changeover_s: step.setup * TICK_S,
    };
    steps.iter().map(place).collect()
}

/// The confidence in a lot's promise if its operations from index `from` on had these steps, basis points.
pub(crate) fn confidence_at(
    state: View<'_>,
    pool: &Pool,
    lot: &Booking,
    from: usize,
    steps: &[solver::Step],
) -> u32 {
    let mut moved = lot.clone();
    moved.steps[from..]
        .iter_mut()
        .zip(places(pool, steps))
        .for_each(|(step, place)| step.place = Some(place));
    state.confidence_bp(&[Arc::new(moved)], lot.promise.by)
}

/// The confidence in a lot's promise, basis points.
pub(crate) fn confidence(state: View<'_>, id: &BookingId) -> u32 {
    state.bookings().get(id).map_or(0, |lot| state.confidence_bp(std::slice::from_ref(lot), lot.promise.by))
}

/// Whether a lot's promise is less certain `after` a change, and below the service level.
fn is_weakened(before: View<'_>, after: View<'_>, id: &BookingId) -> bool {
    let now = confidence(after, id);
    Some(now) < after.service_level_bp() && now < confidence(before, id)
}

/// The lot of a move that `state` has made, and those that it can delay on its machine.
pub(crate) fn affected<'a>(state: View<'a>, m: &Move) -> impl Iterator<Item = BookingId> + use<'a> {
    let line = state.stations().get(&m.machine).map_or(&[][..], |station| &station.line);
    let from_it = &line[line.partition_point(|o| o.start < m.start)..];
    from_it.iter().filter_map(Occupation::operation).take(1 + AHEAD).map(|(id, _)| id)
}

/// The lots whose `moves` use up a reserve: their own, or that of the work behind them.
pub(crate) fn spenders(before: View<'_>, after: View<'_>, moves: &[Move]) -> BTreeSet<BookingId> {
    if after.service_level_bp().is_none() {
        return BTreeSet::new();
    }
    let affected = |m: &Move| affected(after, m);
    let mut weakened: BTreeSet<BookingId> = moves.iter().flat_map(affected).collect();
    weakened.retain(|id| is_weakened(before, after, id));
    // A weakened lot that has moved is to blame itself.
    let moved: BTreeSet<BookingId> = moves.iter().map(|m| m.booking).collect();
    let spends =
        |m: &&Move| affected(m).any(|id| weakened.contains(&id) && (id == m.booking || !moved.contains(&id)));
    moves.iter().filter(spends).map(|m| m.booking).collect()
}

/// The cheapest placement, and then the cheapest of those that end sooner, and so on.
pub(crate) fn cheapest_few(mut found: Vec<Placement>) -> Vec<Placement> {
    found.sort_by_key(|p| (p.cost, p.completion));
    found.dedup_by(|costlier, kept| costlier.completion >= kept.completion);
    found.truncate(FORECASTS_MAX);
    found
}
