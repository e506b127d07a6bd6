//! The placements of one lot in free time that no other beats in completion, price and carbon.

use super::option::Candidate;
use super::refusal::nothing_fits;
use crate::pool::{Pool, reserve};
use crate::view::View;
use millpool_alliance::{MachineId, Objective, Order, Refusal, Terms};
use millpool_solver::{self as solver, Job, Placement};

/// Most options of a quote.
pub(crate) const OPTIONS_MAX: usize = 6;
/// Most operations of an order whose quote takes some milliseconds as a rule.
const SHORT_ROUTE_MAX: usize = 3;

/// Whether a quote for `order` may take 100 ms or more, because the placements multiply with each operation.
pub fn is_long(order: &Order) -> bool {
    order.route.len() > SHORT_ROUTE_MAX
}

/// The whole front within `terms`, soonest first; refused with the reason if it is empty.
pub(crate) fn all_options(
    state: View<'_>,
    pool: &Pool,
    order: &Order,
    terms: &Terms,
) -> Result<Vec<Candidate>, Refusal> {
    let job = pool.order_job(state, order, terms)?;
    let found = front(state, pool, order, &job, true);
    if found.is_empty() {
        return Err(nothing_fits(state, pool, order, terms, &job));
    }

    let mut options = Vec::with_capacity(found.len());
    for placement in &found {
        let places = reserve::places(pool, &placement.steps);
        let machines: Vec<MachineId> = places.iter().map(|place| place.machine.clone()).collect();
        let (price, carbon) = state.price(order, &machines)?;
        let completes_at = pool.second(placement.completion) + order.final_wait_s();
        options.push(Candidate { completes_at, price, carbon, ..Candidate::at(&places) });
    }

    for (objective, index) in winners(&found) {
        options[index].best_for.push(objective);
    }
    Ok(options)
}

/// At most [`OPTIONS_MAX`] of the front, starting with the best for each objective. It then prefers those that are cheaper than
/// all sooner ones to those that are only greener. Among either, it takes the price farthest from those selected, which tells
/// the buyer most. O(placements), of which there may be tens of thousands.
pub(super) fn shortlist(state: View<'_>, pool: &Pool, order: &Order, job: &Job) -> Vec<Placement> {
    let found = front(state, pool, order, job, !is_long(order));
    let prices: Vec<i64> = found.iter().map(|placement| placement.charge).collect();
    let undercuts = |lowest: &mut i64, &fen: &i64| Some(fen < std::mem::replace(lowest, fen.min(*lowest)));
    let is_worth_waiting: Vec<bool> = prices.iter().scan(i64::MAX, undercuts).collect();

    let mut chosen: Vec<usize> = winners(&found).map(|(_, index)| index).collect();
    chosen.sort_unstable();
    chosen.dedup();
    while chosen.len() < OPTIONS_MAX {
        let distance = |i: usize| chosen.iter().map(|&c| prices[c].abs_diff(prices[i])).min();
        let left = (0..prices.len()).filter(|i| !chosen.contains(i));
        let Some(next) = left.max_by_key(|&i| (is_worth_waiting[i], distance(i))) else { break };
        chosen.push(next);
    }

    found
        .into_iter()
        .enumerate()
        .filter(|(i, _)| chosen.contains(i))
        .map(|(_, placement)| placement)
        .collect()
}

/// Unless `is_complete`, placements that are only greener are left out, except the greenest.
fn front(state: View<'_>, pool: &Pool, order: &Order, job: &Job, is_complete: bool) -> Vec<Placement> {
    let search = |pool: &Pool| {
        pool.with_notice(state, job, |job| match is_complete {
            true => solver::place(&pool.shop, &pool.lines, job, solver::Cost::Charge),
            false => solver::place_options(&pool.shop, &pool.lines, job),
        })
    };

    pool.at_cuts(state, order, search).into_iter().reduce(merged).unwrap_or_default()
}

/// The index of the best placement for each objective.
fn winners(found: &[Placement]) -> impl Iterator<Item = (Objective, usize)> {
    let key = |objective, placement: &Placement| match objective {
        Objective::Fastest => (placement.completion, placement.charge),
        Objective::Cheapest => (placement.charge, placement.completion),
        Objective::Greenest => (placement.carbon, placement.charge),
    };
    let best =
        move |objective| Some((objective, (0..found.len()).min_by_key(|i| key(objective, &found[*i]))?));

    [Objective::Fastest, Objective::Cheapest, Objective::Greenest].into_iter().filter_map(best)
}

/// The undominated placements of two searches, soonest first.
fn merged(mut all: Vec<Placement>, more: Vec<Placement>) -> Vec<Placement> {
    all.extend(more);
    all.sort_by_key(|it| (it.completion, it.charge, it.carbon));
    let mut front: Vec<(i64, i64)> = Vec::new();
    all.retain(|it| {
        let is_new = front.iter().all(|(charge, carbon)| it.charge < *charge || it.carbon < *carbon);
        if is_new {
            front.retain(|(charge, carbon)| *charge < it.charge || *carbon < it.carbon);
            front.push((it.charge, it.carbon));
        }
        is_new
    });
    all
}
