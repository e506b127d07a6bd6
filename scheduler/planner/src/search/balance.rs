//! Waiting and load have a price, so that work does not queue for days on the cheapest machines.
//!
//! A queue there leaves no room for the plant's own orders, which arrive at short notice. So a buyer
//! who names no objective may pay more than the lowest price, if that gets the work done
//! clearly sooner or on machines with less to do. Such a place never delays own work.

use super::option::PlacementOption;
use super::request::{Context, PlacedLot};
use crate::cost::{load_fen, wait_fen};
use crate::pool::{Pool, reserve};
use crate::view::View;
use millpool_alliance::{MachineId, Window};
use millpool_solver::{self as solver, Job, Placement};

/// The most that the buyer pays above the lowest price that is on time.
const PREMIUM_MAX_PERCENT: i64 = 35;
/// Most placements that get a forecast.
const FORECASTS_MAX: usize = 6;

/// An option that is on time, and better than the `cheapest` once waiting and load are counted.
/// None if the cheapest machines have no other work, because there is then no queue to avoid.
pub(super) fn better_than(context: Context<'_>, cheapest: &PlacementOption) -> Option<PlacementOption> {
    let Context { state, pool, request } = context;
    if !cheapest.candidate.seats.iter().any(|(machine, _)| has_open_work(state, machine)) {
        return None;
    }

    let most_fen = cheapest.price_fen() * (100 + PREMIUM_MAX_PERCENT) / 100;
    let job = Job {
        budget: Some(most_fen),
        deadline: Some(pool.work_by(request.order, cheapest.candidate.completes_at)),
        ..pool.order_job(state, request.order, request.terms).ok()?
    };

    let search = |pool: &Pool| {
        pool.with_notice(state, &job, |job| solver::place_options(&pool.shop, &pool.lines, job))
    };
    let mut placements = pool.around_own_work(request.order, search);
    placements.sort_by_cached_key(|placement| placement_fen(context, placement));

    let is_allowed =
        |option: &PlacementOption| context.rank(option).is_on_time() && option.price_fen() <= most_fen;
    let mut options =
        placements.iter().take(FORECASTS_MAX).filter_map(|placement| option_of(context, placement));
    let best = options.find(is_allowed)?;

    (option_fen(state, &best) < option_fen(state, cheapest)).then_some(best)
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

fn option_fen(state: View<'_>, option: &PlacementOption) -> i64 {
    option.price_fen() + queue_fen(state, option)
}

/// What an option's waiting and load count.
pub(super) fn queue_fen(state: View<'_>, option: &PlacementOption) -> i64 {
    let places = option.candidate.seats.iter().zip(&option.candidate.ends);
    let load = places.map(|((machine, start), end)| load_fen(state, machine, Window::new(*start, *end)));

    wait_fen(state, option.candidate.completes_at) + load.sum::<i64>()
}

fn has_open_work(state: View<'_>, machine: &MachineId) -> bool {
    let Some(station) = state.stations().get(machine) else { return false };
    let has_pool_work = station.line.last().is_some_and(|work| work.end > state.now());

    has_pool_work || state.own_line(station).is_some_and(|line| !line.is_empty())
}
