//! Waiting and load have a price, so that work does not queue for days on the cheapest machines.
//!
//! A queue there leaves no room for the plant's own orders, which arrive at short notice. So a buyer
//! who names no objective may pay more than the lowest price, if that gets the work done
//! clearly sooner, on machines with less to do, or with fewer sub-lots and moves.

use super::option::PlacementOption;
use super::request::{Context, PlacedLot};
use crate::cost::prices::{EJECTION_FEN, SUB_LOT_FEN};
use crate::cost::{load_fen, wait_fen};
use crate::pool::{Pool, reserve};
use crate::view::View;
use millpool_alliance::{MachineId, Window};
use millpool_solver::{self as solver, Job, Placement};

/// The most that the buyer pays above the price of its own best option.
const PREMIUM_MAX_PERCENT: i64 = 50;
/// Most placements that get a forecast.
const FORECASTS_MAX: usize = 6;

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
        && option.price_fen() <= cheapest.price_fen() + premium_max_fen(cheapest)
        && buyer_fen(context, option) <= buyer_fen(context, cheapest) + premium_max_fen(cheapest)
}

fn premium_max_fen(cheapest: &PlacementOption) -> i64 {
    cheapest.price_fen() * PREMIUM_MAX_PERCENT / 100
}

/// The best option in free time that ends no later than the `cheapest`. It delays no own work.
pub(super) fn in_free_time(context: Context<'_>, cheapest: &PlacementOption) -> Option<PlacementOption> {
    let Context { state, pool, request } = context;
    let job = Job {
        budget: Some(cheapest.price_fen() + premium_max_fen(cheapest)),
        deadline: Some(pool.work_by(request.order, cheapest.candidate.completes_at)),
        ..pool.order_job(state, request.order, request.terms).ok()?
    };

    let search = |pool: &Pool| {
        pool.with_notice(state, &job, |job| solver::place_options(&pool.shop, &pool.lines, job))
    };
    let mut placements = pool.around_own_work(request.order, search);
    placements.sort_by_cached_key(|placement| placement_fen(context, placement));

    let mut options =
        placements.iter().take(FORECASTS_MAX).filter_map(|placement| option_of(context, placement));
    options.find(|option| is_affordable(context, option, cheapest))
}

fn option_of(context: Context<'_>, placement: &Placement) -> Option<PlacementOption> {
    let lot = PlacedLot {
        quantity: context.request.order.quantity,
        places: reserve::places(context.pool, &placement.steps),
        charge_fen: placement.charge,
    };
    context.option(context.state, &[lot], Vec::new())
}

fn placement_fen(Context { state, pool, .. }: Context<'_>, placement: &Placement) -> i64 {
    let places = reserve::places(pool, &placement.steps);
    let load =
        places.iter().map(|place| load_fen(state, &place.machine, Window::new(place.start, place.end)));

    placement.charge + wait_fen(state, pool.second(placement.completion)) + load.sum::<i64>()
}

fn buyer_fen(Context { state, request, .. }: Context<'_>, option: &PlacementOption) -> i64 {
    option.price_fen() + request.tardiness_fen(state, option)
}

/// What an option counts for its buyer and for everybody else.
pub(super) fn pool_fen(context: Context<'_>, option: &PlacementOption) -> i64 {
    let PlacementOption { candidate, layout, .. } = option;
    let places = candidate.seats.iter().zip(&candidate.ends);
    let load =
        places.map(|((machine, start), end)| load_fen(context.state, machine, Window::new(*start, *end)));

    let queue_fen = wait_fen(context.state, candidate.completes_at) + load.sum::<i64>();
    let further_lots = layout.lots.len() as i64 - 1;
    let disturbance_fen = further_lots * SUB_LOT_FEN + layout.moves.len() as i64 * EJECTION_FEN;

    buyer_fen(context, option) + queue_fen + disturbance_fen
}

fn has_open_work(state: View<'_>, machine: &MachineId) -> bool {
    let Some(station) = state.stations().get(machine) else { return false };
    let has_pool_work = station.line.last().is_some_and(|work| work.end > state.now());

    has_pool_work || state.own_line(station).is_some_and(|line| !line.is_empty())
}
