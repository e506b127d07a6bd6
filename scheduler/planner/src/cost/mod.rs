//! The cost of a change to the plan. Operators only propose moves, and [`added_fen`] decides.
//!
//! It counts money, the risk to promises and to own due dates, lateness, waiting, machine time and the
//! change itself. Searches that try many places estimate it with the same `prices` and `penalty`.

mod machine_time;
mod own_orders;
mod penalty;
pub(crate) mod prices;

pub(crate) use machine_time::machine_time_fen;
pub(crate) use own_orders::with_open_steps;
pub(crate) use penalty::DueDatePenalty;

use crate::pool::reserve;
use crate::view::View;
use millpool_alliance::command::Changes;
use millpool_alliance::window::floor_tick;
use millpool_alliance::{Booking, BookingId, Move, TICK_S};
use prices::{MOVE_FEN, MOVE_MIN_S, PROMISE_FEN, UNDER_WAY_FACTOR, UNPLACED_S, WAIT_FEN_PER_HOUR};
use std::collections::BTreeSet;
use std::sync::Arc;

/// A plan before and after some moves.
#[derive(Clone, Copy)]
pub(crate) struct Trial<'a> {
    pub(crate) before: View<'a>,
    pub(crate) after: View<'a>,
    pub(crate) moves: &'a [Move],
    pub(crate) changes: &'a Changes,
}

/// What the moves add to the cost of the plan; negative if they improve it.
pub(crate) fn added_fen(trial: Trial<'_>) -> i64 {
    let Trial { before, after, moves, changes } = trial;

    let mut lots: BTreeSet<BookingId> = changes.bookings.keys().copied().collect();
    lots.extend(moves.iter().flat_map(|it| reserve::affected(after, it)));
    let dates_fen: i64 =
        lots.iter().filter_map(|id| before.bookings().get(id)).map(|lot| added_date_fen(trial, lot)).sum();

    let money_fen = -after.saved_fen(before, changes);
    let own_fen = own_orders::added_fen(before, after, &changes.machines);
    let moved_fen = moves.iter().filter(|it| is_noticed(before, it)).count() as i64 * MOVE_FEN;

    money_fen
        + dates_fen
        + own_fen
        + machine_time::added_fen(trial)
        + moved_fen
        + plant_changes_fen(before, moves)
}

/// What a loss of confidence below the service level counts.
pub(crate) fn risk_fen(lost_bp: u32) -> i64 {
    PROMISE_FEN * i64::from(lost_bp) / 10_000
}

/// What a promise counts that is missed by some time; nothing if that is not positive.
pub(crate) fn broken_promise_fen(late_s: i64) -> i64 {
    if late_s > 0 { penalty::late_fen(PROMISE_FEN, late_s) } else { 0 }
}

/// What it counts that an order is not finished until some time.
pub(crate) fn wait_fen(state: View<'_>, until: i64) -> i64 {
    (until - state.now()) * WAIT_FEN_PER_HOUR / 3600
}

/// The same for one tick.
pub(crate) fn wait_fen_per_tick() -> i64 {
    WAIT_FEN_PER_HOUR * TICK_S / 3600
}

/// What those of `moves` count that take a job to another plant.
pub(crate) fn plant_changes_fen(state: View<'_>, moves: &[Move]) -> i64 {
    moves.iter().filter_map(|it| plant_change_fen(state, it)).sum()
}

/// None if the move stays at its plant.
fn plant_change_fen(state: View<'_>, to: &Move) -> Option<i64> {
    let job = state.traveller(to.booking)?.job_of(to.booking, to.operation)?;
    if job.plant == state.stations().get(&to.machine)?.machine.plant {
        return None;
    }

    let is_offered = |operation| state.committed_plant(to.booking, operation).is_some();
    let is_under_way = (0..=to.operation).any(is_offered);
    let charges = if is_under_way { UNDER_WAY_FACTOR } else { 1 };

    let lot = state.bookings().get(&to.booking)?;
    let outlay_fen = if to.operation == job.first() { state.outlay_fen(lot, to.operation) } else { 0 };
    Some(charges * i64::from(state.fulfilment_rules().plant_change_fen) + outlay_fen)
}

fn is_noticed(state: View<'_>, to: &Move) -> bool {
    let lot = state.bookings().get(&to.booking);
    let place = lot.and_then(|lot| lot.steps[to.operation as usize].place.as_ref());

    place.is_some_and(|from| from.machine != to.machine || (from.start - to.start).abs() >= MOVE_MIN_S)
}

fn added_date_fen(Trial { before, after, .. }: Trial<'_>, lot: &Arc<Booking>) -> i64 {
    date_fen(after, &parts_of(lot, before, after), lot.promise.by)
        - date_fen(before, std::slice::from_ref(lot), lot.promise.by)
}

/// What has become of a lot: itself, and the sub-lots that were taken out of it.
pub(crate) fn parts_of(lot: &Booking, before: View<'_>, after: View<'_>) -> Vec<Arc<Booking>> {
    let is_split = after.bookings().get(&lot.id).is_some_and(|it| it.order.quantity < lot.order.quantity);

    let mut parts = after.lots(&lot.id);
    parts.retain(|part| part.id == lot.id || is_split && before.bookings().get(&part.id).is_none());
    parts
}

/// What the date of a lot's parts counts beyond the plan's money. A promise that has moved from
/// `promised_by` counts as broken.
fn date_fen(plan: View<'_>, parts: &[Arc<Booking>], promised_by: i64) -> i64 {
    let Some(forecast) = plan.forecast(parts) else { return broken_promise_fen(UNPLACED_S) };
    let last_promise = parts.iter().map(|part| part.promise.by).fold(promised_by, i64::max);

    let late_s = forecast.planned_at.max(last_promise) - promised_by;
    let short_bp = plan.service_level_bp().map_or(0, |level| level - forecast.confidence_bp(last_promise));

    broken_promise_fen(late_s) + risk_fen(short_bp) + wait_fen(plan, forecast.planned_at)
        - repeated_tardiness_fen(plan, parts)
}

/// The plan's money has the tardiness of each sub-lot, but the buyer only waits for the last.
fn repeated_tardiness_fen(plan: View<'_>, lots: &[Arc<Booking>]) -> i64 {
    let waiting = lots.iter().filter(|lot| lot.steps.last().is_some_and(|step| step.is_planned()));
    let minutes =
        waiting.filter_map(|lot| Some((lot.completes_at()? - floor_tick(lot.order.due)).max(0) / TICK_S));
    let last = minutes.clone().max().unwrap_or(0);

    (minutes.sum::<i64>() - last) * plan.policy().tardiness_fen_per_minute
}
