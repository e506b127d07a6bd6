//! Reserves in planning: placements that can be promised at the policy's service level, and moves that leave other promises theirs.
//!
//! The solver's times are exact, and the alliance's [`Forecast`] judges its placements. A placement that ends at closing time or
//! has no time between its operations needs a long reserve, so the searches also try it with room for overruns.

#[cfg(test)]
mod tests;

use super::pool::Pool;
use super::view::View;
use millpool_alliance::arrange::Layout;
use millpool_alliance::forecast::{AHEAD, Forecast};
use millpool_alliance::line::Occupation;
use millpool_alliance::{Booking, BookingId, MachineId, Move, Order, Place, TICK_S, Terms};
use millpool_solver::{self as solver, Aim, Job, Placement};
use std::cmp::Reverse;
use std::collections::BTreeSet;
use std::sync::Arc;

/// Rooms for overruns, in percent of the standard deviation of an operation's time.
const ROOMS_PERCENT: [i64; 3] = [0, 100, 220];
/// Most searches with one room, each for an earlier end than the last.
const SEARCHES_PER_ROOM: usize = 2;
/// A broken promise weighs as much as this much tardiness.
pub(crate) const BROKEN_PROMISE_HOURS: i64 = 200;
/// Most placements of one search that get a forecast.
pub(crate) const FORECASTS_MAX: usize = 16;

/// The rooms for overruns that are tried, in thousandths of each operation's time.
pub(crate) fn rooms(state: View<'_>) -> impl Iterator<Item = i64> + use<> {
    let spread = state.forecast_spread_permille();
    ROOMS_PERCENT.into_iter().map(move |percent| spread * percent / 100)
}

/// The placements of `job` that `search` finds if each operation is followed by `room` thousandths of its time.
pub(crate) fn with_room(
    pool: &Pool,
    job: &Job,
    room: i64,
    cost: solver::Cost,
    search: impl Fn(&Job) -> Vec<Placement>,
) -> Vec<Placement> {
    if room == 0 {
        return search(job);
    }
    let mut longer = job.clone();
    longer
        .ops
        .iter_mut()
        .flat_map(|op| &mut op.modes)
        .for_each(|mode| mode.duration += mode.duration * room / 1000);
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

/// The time by which an order should be safe: its due time, or an earlier limit.
pub(crate) fn target(order: &Order, terms: &Terms) -> i64 {
    limit(order, terms).min(order.due)
}

fn limit(order: &Order, terms: &Terms) -> i64 {
    [order.deadline, terms.promised_by].into_iter().flatten().fold(i64::MAX, i64::min)
}

/// The best placement by `aim` that is safe by the due time. Failing that, the least sum of price and promised tardiness, or
/// the likeliest to meet a limit that cuts the reserve. None if nothing fits.
pub(crate) fn choose(
    state: View<'_>,
    pool: &Pool,
    order: &Order,
    terms: &Terms,
    job: &Job,
    aim: Aim,
) -> Option<Placement> {
    let target = target(order, terms);
    let search = |room, deadline: Option<solver::Tick>, aim| {
        let best = |job: &Job| {
            pool.with_notice(state, job, |job| solver::place_best(&pool.shop, &pool.lines, job, aim))
        };
        with_room(pool, &Job { deadline, ..job.clone() }, room, solver::Cost::Charge, best).pop()
    };
    let grams = |placement: &Placement| if aim == Aim::Greenest { placement.carbon } else { 0 };
    let judge = |placement: Placement| (rank(state, pool, order, terms, aim, &placement), placement);
    let mut found: Vec<(Rank, Placement)> = Vec::new();
    for room in rooms(state) {
        let mut by = pool.work_by(order, target - if room == 0 { state.policy().promise_slack_s } else { 0 });
        for _ in 0..SEARCHES_PER_ROOM {
            let may_win = |new: &Placement| {
                found.iter().all(|(rank, _)| {
                    rank.is_promised_late || (grams(new), new.charge) < (rank.grams, rank.fen)
                })
            };
            let Some((rank, placement)) = search(room, Some(by), aim).filter(may_win).map(judge) else {
                break;
            };
            if found.is_empty() && !rank.is_promised_late && rank.fen == placement.charge {
                return Some(placement);
            }
            by = sooner_than(&placement, job);
            found.push((rank, placement));
        }
    }
    if found.iter().all(|(rank, _)| rank.is_promised_late) {
        found.extend(rooms(state).filter_map(|room| search(room, job.deadline, Aim::Soonest)).map(judge));
        if let Some((rank, soonest)) = found.iter().min_by_key(|(rank, _)| *rank) {
            let deadlines = a_little_later(soonest, job, pool.work_by(order, rank.safe_at));
            found.extend(
                rooms(state)
                    .flat_map(|room| deadlines.map(|by| search(room, Some(by), aim)))
                    .flatten()
                    .map(judge),
            );
        }
    }
    found.into_iter().min_by_key(|(rank, _)| *rank).map(|(_, placement)| placement)
}

/// The deadline for the next search, an eighth of the lead time before a placement ends.
pub(crate) fn sooner_than(placement: &Placement, job: &Job) -> solver::Tick {
    placement.completion - 1 - (placement.completion - job.release) / 8
}

/// Deadlines between the `soonest` placement and a promise. An order that is late anyway may be much cheaper by one of them.
pub(crate) fn a_little_later(soonest: &Placement, job: &Job, promised: solver::Tick) -> [solver::Tick; 2] {
    let last = promised.min(job.deadline.unwrap_or(promised));
    [1, 2].map(|thirds| soonest.completion + (last - soonest.completion) * thirds / 3)
}

pub(crate) fn rank(
    state: View<'_>,
    pool: &Pool,
    order: &Order,
    terms: &Terms,
    aim: Aim,
    placement: &Placement,
) -> Rank {
    let grams = if aim == Aim::Greenest { placement.carbon } else { 0 };
    rank_places(state, order, terms, &places(pool, &placement.steps), placement.charge, grams)
}

/// The rank of an order's places, at a price and with the emissions that count.
pub(crate) fn rank_places(
    state: View<'_>,
    order: &Order,
    terms: &Terms,
    places: &[Place],
    price_fen: i64,
    grams: i64,
) -> Rank {
    let (target, limit) = (target(order, terms), limit(order, terms));
    let (forecast, harm_bp) = (state.forecast_order(order, places), state.harm_bp(places, None));
    let tardiness_fen =
        (forecast.safe_at.min(limit) - target).max(0) / TICK_S * state.policy().tardiness_fen_per_minute;
    Rank {
        confidence_bp: Reverse(forecast.confidence_bp(limit)),
        is_promised_late: forecast.safe_at > target,
        is_planned_late: forecast.planned_at > target,
        grams: if forecast.planned_at > target { 0 } else { grams },
        fen: price_fen + tardiness_fen + risk_fen(state, harm_bp) / 2,
        safe_at: forecast.safe_at,
    }
}

/// How good a placement is, most important first; lower is better.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Rank {
    confidence_bp: Reverse<u32>,
    pub(crate) is_promised_late: bool,
    is_planned_late: bool,
    grams: i64,
    /// Price, promised tardiness and the risk to other promises. That counts half, because this buyer pays for avoiding it.
    fen: i64,
    pub(crate) safe_at: i64,
}

/// What a loss of confidence below the service level weighs against cost, fen.
pub(crate) fn risk_fen(state: View<'_>, lost_bp: u32) -> i64 {
    (state.policy().tardiness_fen_per_minute * 60 * BROKEN_PROMISE_HOURS).saturating_mul(lost_bp.into())
        / 10_000
}

/// The place of an operation that starts at a seat, behind the work that stands before it in `state`.
fn place_at(
    state: View<'_>,
    order: &Order,
    k: usize,
    quantity: i64,
    (machine, start): &(MachineId, i64),
) -> Option<Place> {
    let station = state.stations().get(machine)?;
    let work = Occupation::of(
        (BookingId::numbered(0), k as u32),
        &order.planned(k),
        quantity,
        &station.machine,
        *start,
    );
    let family = station.line.iter().rfind(|o| o.end <= *start).map(|o| o.family).or(station.family);
    let changeover_s = station.machine.changeover_s(family.as_deref(), &work.family);
    let end = work.end_in(&station.open, changeover_s).unwrap_or(start + work.work_s);
    Some(Place { machine: machine.clone(), start: *start, end, changeover_s })
}

/// The forecast for the new lots of a layout. Their changeovers are estimates if other work moves.
pub(crate) fn of_layout(state: View<'_>, order: &Order, layout: &Layout) -> Forecast {
    state.forecast_order(order, &places_of_layout(state, order, layout))
}

pub(crate) fn places_of_layout(state: View<'_>, order: &Order, layout: &Layout) -> Vec<Place> {
    let places = layout.lots.iter().flat_map(|lot| {
        lot.placement
            .iter()
            .enumerate()
            .filter_map(move |(k, seat)| place_at(state, order, k, lot.quantity, seat))
    });
    places.collect()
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

/// The risk to a lot's promise and to those behind it if its operations from index `from` on had these steps, fen.
pub(crate) fn risk_at_fen(
    state: View<'_>,
    pool: &Pool,
    lot: &Booking,
    from: usize,
    steps: &[solver::Step],
) -> i64 {
    state.service_level_bp().map_or(0, |level| {
        let short_bp = level - confidence_at(state, pool, lot, from, steps);
        risk_fen(state, short_bp + state.harm_bp(&places(pool, steps), Some(lot.id)))
    })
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

/// What the policy charges for those of `moves` that take a job to another plant, fen.
pub(crate) fn plant_changes_fen(state: View<'_>, moves: &[Move]) -> i64 {
    let changes_plant = |m: &&Move| {
        let job = state.traveller(m.booking).and_then(|traveller| traveller.job_of(m.booking, m.operation));
        job.zip(state.stations().get(&m.machine)).is_some_and(|(job, to)| job.plant != to.machine.plant)
    };
    moves.iter().filter(changes_plant).count() as i64 * i64::from(state.fulfilment_rules().plant_change_fen)
}

/// The cheapest placement, and then the cheapest of those that end sooner, and so on.
pub(crate) fn cheapest_few(mut found: Vec<Placement>) -> Vec<Placement> {
    found.sort_by_key(|p| (p.cost, p.completion));
    found.dedup_by(|costlier, kept| costlier.completion >= kept.completion);
    found.truncate(FORECASTS_MAX);
    found
}
