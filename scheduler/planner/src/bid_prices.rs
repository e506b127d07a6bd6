//! Bid prices from recent demand: the orders of the last two weeks compete for the time that machines
//! are lent in the next two, less the plants' own work.

use crate::pool::{Pool, repaired_by};
use crate::view::View;
use millpool_alliance::learning::bid_prices::{BidPrice, BidPrices};
use millpool_alliance::line::Station;
use millpool_alliance::{Booking, Command, MachineId, Order, State, Status, TICK_S, Terms};
use millpool_solver::{self as solver, Job, Tick};
use std::collections::BTreeMap;
use std::sync::Arc;

const DAY_S: i64 = 86_400;
/// How often the prices are computed.
pub const EVERY_S: i64 = DAY_S / 2;
/// The longest period of demand. It has whole weeks, so that shifts repeat after it.
const PERIOD_S: i64 = 14 * DAY_S;
/// With a shorter history, all prices are zero.
const HISTORY_MIN_S: i64 = 2 * DAY_S;
/// A plant that has been offline for longer lends nothing. This outlasts a weekend.
const OFFLINE_MAX_S: i64 = 3 * DAY_S;
/// Beyond this many lots, an even sample competes for its share of the time.
const LOTS_MAX: usize = 1500;
/// The share of lent time that a schedule can fill.
const USABLE_PERCENT: i64 = 90;
/// The changeover that each operation is taken to need.
const CHANGEOVER_S: i64 = 1200;
/// The cost of an hour beyond a machine's capacity, and so the highest price.
const OVERLOAD_FEN_PER_HOUR: i64 = 24_000;

/// The command that stores today's prices; None if they are all zero, as before.
pub fn update(state: &State) -> Option<Command> {
    let state = View::of(state);
    let prices = compute(state).unwrap_or_else(|error| {
        metrics::counter!("millpool_solver_errors_total").increment(1);
        tracing::warn!(%error, "the bid prices could not be computed, and are zero");
        Vec::new()
    });
    if prices.is_empty() && state.bid_prices().is_none() {
        return None;
    }

    Some(Command::PutBidPrices(Arc::new(BidPrices { at: state.now(), prices })))
}

fn compute(state: View<'_>) -> Result<Vec<BidPrice>, String> {
    let first_at = state.bookings().first().map_or(state.now(), |(_, lot)| lot.created_at);
    let kept_s = Some(state.policy().history_keep_s).filter(|kept_s| *kept_s > 0).unwrap_or(PERIOD_S);
    let history_s = PERIOD_S.min(kept_s).min(state.now() - first_at);
    if history_s < HISTORY_MIN_S {
        return Ok(Vec::new());
    }

    let pool = Pool::new(state, state.now());
    let lots = demand(state, history_s);
    let one_in = lots.len().div_ceil(LOTS_MAX).max(1);
    let jobs: Vec<Job> = lots.iter().step_by(one_in).filter_map(|lot| job_of(state, &pool, lot)).collect();

    let past_own_s = past_own_work_s(state, history_s);
    let free_ticks = |station: &Arc<Station>| {
        let past_s = past_own_s.get(station.id()).copied().unwrap_or(0);
        capacity_s(state, station, history_s, past_s) / TICK_S / one_in as Tick
    };
    let capacity: Vec<Tick> = state.stations().values().map(free_ticks).collect();

    let overload_fen = OVERLOAD_FEN_PER_HOUR * TICK_S / 3600;
    let market = solver::Market { shop: &pool.shop, jobs: &jobs, capacity: &capacity, overload_fen };

    let mut prices = Vec::new();
    for (m, fen) in solver::bid_prices(market)?.into_iter().enumerate().filter(|(_, fen)| *fen > 0) {
        prices.push(BidPrice { machine: pool.machine(m).clone(), fen_per_hour: fen * 3600 / TICK_S });
    }
    Ok(prices)
}

/// The lots that were ordered within some time, and not cancelled.
fn demand(state: View<'_>, within_s: i64) -> Vec<&Arc<Booking>> {
    let recent = state.bookings().values().filter(|lot| lot.created_at >= state.now() - within_s);
    recent.filter(|lot| matches!(lot.status, Status::Confirmed | Status::Completed)).collect()
}

/// A lot as if it were ordered again, on the machines that are still lent; None if there are none.
fn job_of(state: View<'_>, pool: &Pool, lot: &Booking) -> Option<Job> {
    let order = Order { deadline: None, ..Order::clone(&lot.order) };
    let mut job = pool.order_job(state, &order, &Terms::default()).ok()?;

    for op in &mut job.ops {
        op.modes.retain(|mode| lent_s(state, pool.station(mode.machine)) > 0);
        op.modes.iter_mut().for_each(|mode| mode.duration += CHANGEOVER_S / TICK_S);
    }
    job.ops.iter().all(|op| !op.modes.is_empty()).then_some(job)
}

/// A machine's lent time in the next period, once it is repaired.
fn lent_s(state: View<'_>, station: &Station) -> i64 {
    let offline_since = state.silences().get(&station.machine.plant);
    if offline_since.is_some_and(|since| state.now() - since > OFFLINE_MAX_S) {
        return 0;
    }

    let until = state.now() + PERIOD_S;
    station.open.work_between(repaired_by(state, station).clamp(state.now(), until), until)
}

/// A machine's time for pool work in a period as long as the history. Own work arrives at short
/// notice, so it takes at least what it took in that history.
fn capacity_s(state: View<'_>, station: &Station, history_s: i64, past_own_s: i64) -> i64 {
    let until = state.now() + PERIOD_S;
    let planned = state.own_line(station).into_iter().flat_map(|line| line.iter().map(|held| held.planned));
    let planned_s: i64 = planned
        .filter(|place| place.end > state.now() && place.start < until)
        .map(|place| station.open.work_between(place.start.max(state.now()), place.end.min(until)))
        .sum();

    let usable_s = lent_s(state, station) * USABLE_PERCENT / 100 * history_s / PERIOD_S;
    (usable_s - past_own_s.max(planned_s * history_s / PERIOD_S)).max(0)
}

/// By machine: its recent own work in the hours of the week that are lent now.
fn past_own_work_s(state: View<'_>, within_s: i64) -> BTreeMap<&MachineId, i64> {
    let mut totals = BTreeMap::new();

    for own in state.own_members().filter_map(|member| state.own_plan(member)) {
        let period = state.now() - within_s..state.now();
        for task in own.plan.tasks.iter().filter(|task| period.contains(&task.start) && task.start < task.end)
        {
            let machine = task.machine.map(|m| &own.book.machines[m as usize].id);
            let Some(station) = machine.and_then(|id| state.stations().get(id)) else { continue };

            let lent_s = station.open.work_between(task.start + PERIOD_S, task.end + PERIOD_S);
            *totals.entry(station.id()).or_default() += lent_s.min(task.setup_s + task.run_s);
        }
    }
    totals
}
