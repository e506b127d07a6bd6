//! A booking is placed with the plan in mind: by its real changeovers, its wait, and the bid prices
//! of its machine time. So work does not queue for days on the cheapest machines, whose hours are
//! kept for the orders that gain most from them.
//!
//! That stays within a premium above the buyer's cheapest option. A buyer who asks for the lowest
//! price pays none.

use super::option::PlacementOption;
use super::request::{Context, PlacedLot};
use crate::cost::prices::{BID_RAMP_S, EJECTION_FEN, SUB_LOT_FEN};
use crate::cost::{machine_time_fen, risk_fen, wait_fen, wait_fen_per_tick};
use crate::pool::{Pool, reserve};
use crate::view::View;
use millpool_alliance::line::{Occupation, Phase, Station};
use millpool_alliance::{MachineId, TICK_S, Window};
use millpool_solver::{self as solver, Job, Placement, TimePrices};

/// Most placements that get a forecast.
const FORECASTS_MAX: usize = 12;

/// Whether an option's machines have other work. Otherwise there is no queue to avoid.
pub(super) fn meets_a_queue(state: View<'_>, option: &PlacementOption) -> bool {
    option.candidate.seats.iter().any(|(machine, _)| has_open_work(state, machine))
}

/// Whether an option is better for the pool than the buyer's `cheapest`, within the premium.
pub(super) fn is_better(context: Context<'_>, option: &PlacementOption, cheapest: &PlacementOption) -> bool {
    is_affordable(context, option, cheapest) && pool_fen(context, option) < pool_fen(context, cheapest)
}

fn is_affordable(context: Context<'_>, option: &PlacementOption, cheapest: &PlacementOption) -> bool {
    context.rank(option).is_as_safe_as(&context.rank(cheapest))
        && option.price_fen() <= cheapest.price_fen() + premium_max_fen(context, cheapest)
        && buyer_fen(context, option) <= buyer_fen(context, cheapest) + premium_max_fen(context, cheapest)
}

fn premium_max_fen(context: Context<'_>, cheapest: &PlacementOption) -> i64 {
    cheapest.price_fen() * context.request.premium_percent.unwrap_or(0) / 100
}

/// The best option in free time that is on time, or no later than the `cheapest`. It delays no own work.
pub(super) fn in_free_time(context: Context<'_>, cheapest: &PlacementOption) -> Option<PlacementOption> {
    let Context { state, pool, request } = context;
    let by = cheapest.candidate.completes_at.max(request.planned_by(state));
    let job = pool.order_job(state, request.order, request.terms).ok()?;

    // The solver counts the wait as tardiness from now on.
    let job = Job {
        budget: Some(cheapest.price_fen() + premium_max_fen(context, cheapest)),
        deadline: Some(pool.work_by(request.order, by)),
        due: pool.tick(state.now()),
        tardiness_weight: wait_fen_per_tick(),
        ..job
    };

    let fen_per_tick = pool.bid_prices(state);
    let prices = TimePrices { fen_per_tick: &fen_per_tick, free_until: job.due, ramp: BID_RAMP_S / TICK_S };
    let limit_fen = pool_fen(context, cheapest);
    let search = |pool: &Pool| {
        pool.with_notice(state, &job, |job| {
            solver::place_priced(&pool.shop, &pool.lines, job, prices, limit_fen)
        })
    };

    let mut placements = pool.around_own_work(request.order, search);
    placements.sort_by_key(|placement| placement.cost);

    // The solver does not see the harm to other work, so a later placement can only beat a harmful one.
    let mut affordable = Vec::new();
    for option in placements.iter().take(FORECASTS_MAX).filter_map(|it| option_of(context, it)) {
        if is_affordable(context, &option, cheapest) {
            affordable.push(option);
        }
        if affordable.last().is_some_and(|option| option.harm_bp == 0) {
            break;
        }
    }
    affordable.into_iter().min_by_key(|option| pool_fen(context, option))
}

fn option_of(context: Context<'_>, placement: &Placement) -> Option<PlacementOption> {
    let lot = PlacedLot {
        quantity: context.request.order.quantity,
        places: reserve::places(context.pool, &placement.steps),
        charge_fen: placement.charge,
    };
    context.option(context.state, &[lot], Vec::new())
}

fn buyer_fen(Context { state, request, .. }: Context<'_>, option: &PlacementOption) -> i64 {
    option.price_fen() + request.tardiness_fen(state, option)
}

/// What an option counts for its buyer and for everybody else.
pub(super) fn pool_fen(context: Context<'_>, option: &PlacementOption) -> i64 {
    let PlacementOption { candidate, layout, .. } = option;
    let places_fen: i64 = (0..candidate.seats.len()).map(|k| place_fen(context, option, k)).sum();

    let further_lots = layout.lots.len() as i64 - 1;
    let disturbance_fen =
        further_lots * SUB_LOT_FEN + layout.moves.len() as i64 * EJECTION_FEN + risk_fen(option.harm_bp);

    buyer_fen(context, option)
        + wait_fen(context.state, candidate.completes_at)
        + places_fen
        + disturbance_fen
}

/// What an option's place with some index counts beyond its price, which has the longest changeover.
fn place_fen(Context { state, request, .. }: Context<'_>, option: &PlacementOption, k: usize) -> i64 {
    let (machine, start) = &option.candidate.seats[k];
    let Some(station) = state.stations().get(machine) else { return 0 };
    let place = Window::new(*start, option.candidate.ends[k]);

    let route = &request.order.route;
    let family = &route[k % route.len()].setup_family;
    let real_s = option.candidate.changeovers_s[k] + follower_changeover_s(option, station, family, place);
    let added_s = real_s - station.machine.longest_changeover_s(family);

    added_s * station.machine.setup_rate_fen_per_hour / 3600 + machine_time_fen(state, machine, place)
}

/// What an option's work of a family adds to the changeover of the work that stays directly behind it.
fn follower_changeover_s(option: &PlacementOption, station: &Station, family: &str, place: Window) -> i64 {
    let is_moved = |work: &&Occupation| {
        option.layout.moves.iter().any(|moved| work.operation() == Some((moved.booking, moved.operation)))
    };
    let behind = &station.line[station.line.partition_point(|work| work.start < place.end)..];
    let Some(follower) = behind.iter().find(|work| !is_moved(work)) else { return 0 };

    let between = place.end..follower.start;
    if option.candidate.seats.iter().any(|(id, start)| id == station.id() && between.contains(start)) {
        return 0;
    }
    station.machine.changeover_s(Some(family), &follower.family) - follower.changeover_s
}

fn has_open_work(state: View<'_>, machine: &MachineId) -> bool {
    let Some(station) = state.stations().get(machine) else { return false };
    let has_pool_work = station.line.iter().rev().any(|work| is_open(work, state.now()));

    has_pool_work || state.own_line(station).is_some_and(|line| !line.is_empty())
}

/// Finished work stays in its line until the next tick.
fn is_open(work: &Occupation, now: i64) -> bool {
    work.phase != Phase::Done && work.end > now
}
