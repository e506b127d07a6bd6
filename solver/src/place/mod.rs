//! Job placement: the Pareto-optimal schedules for one job with the rest of the plan fixed.
//!
//! Quotes use the whole Pareto front ([`place`]), and bookings the best placement for one aim ([`place_best`]). [`search`]
//! finds the placements for a [`query`], and prunes with lower bounds on the [`rest`] of the route.

mod front;
mod query;
mod rest;
mod search;

pub use query::{Query, TimePrices};
pub use rest::{Least, Rest};
pub use search::Placer;

use crate::model::{Fen, Job, Mode, Placement, Shop, Tick};
use crate::schedule::Lines;
use front::Front;

/// What a placement's cost counts.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Cost {
    /// The increase in the plan's cost: modes, transport, tardiness and setups, including the change in the successor's.
    Plan,
    /// What the buyer is charged: the modes' charges and transport.
    Charge,
}

/// The Pareto-optimal (completion, cost, carbon) placements of one job, earliest first.
pub fn place(shop: &Shop, lines: &Lines, job: &Job, criterion: Cost) -> Vec<Placement> {
    let emits = |mode: &Mode| {
        mode.carbon > 0 || (criterion == Cost::Plan && shop.machines[mode.machine].setup_carbon_per_tick > 0)
    };
    let by_carbon = !shop.transport_carbon.is_empty() || job.ops.iter().flat_map(|op| &op.modes).any(emits);
    placements(&Query { by_carbon, ..Query::new(shop, lines, job, criterion) })
}

/// Placements to offer a buyer, earliest first: the best for each [`Aim`], and trade-offs between completion and charge. On a
/// long route this is several times faster than [`place`], but a trade-off that returns to a machine may be missed.
pub fn place_options(shop: &Shop, lines: &Lines, job: &Job) -> Vec<Placement> {
    let placer = &mut Placer::preallocated();
    let aims = [Aim::Soonest, Aim::Cheapest, Aim::Greenest];
    let mut found: Vec<Placement> =
        aims.into_iter().filter_map(|aim| best(placer, shop, lines, job, aim)).collect();
    if let [soonest, cheapest, ..] = &found[..] {
        let between =
            Job { deadline: Some(cheapest.completion - 1), budget: Some(soonest.charge - 1), ..job.clone() };
        found.extend(placements(&Query {
            is_coarse: true,
            ..Query::new(shop, lines, &between, Cost::Charge)
        }));
    }
    found.sort_by_key(|p| (p.completion, p.charge, p.carbon));
    let mut front = Front::default();
    found.retain(|p| front.admits(p.charge, (false, 0), (true, p.carbon)));
    found
}

/// The Pareto-optimal (completion, cost) placements that cost less than `limit`, earliest first.
/// Their cost is that of [`Cost::Plan`], plus the price of their machine time.
pub fn place_priced(
    shop: &Shop,
    lines: &Lines,
    job: &Job,
    prices: TimePrices<'_>,
    limit: Fen,
) -> Vec<Placement> {
    placements(&Query { time_prices: Some(prices), limit, ..Query::new(shop, lines, job, Cost::Plan) })
}

/// The primary criterion for a single placement. The others break ties.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Aim {
    /// Earliest completion, then lowest cost.
    Soonest,
    /// Lowest cost, then earliest completion.
    Cheapest,
    /// Lowest emissions, then lowest cost, then earliest completion.
    Greenest,
}

impl Aim {
    /// The sort key of a placement. For [`Aim::Greenest`], `cost` includes the weighted emissions.
    fn of(self, end: Tick, cost: Fen) -> (i64, i64) {
        match self {
            Aim::Soonest => (end, cost),
            Aim::Cheapest | Aim::Greenest => (cost, end),
        }
    }
}

/// The buyer's best placement for an aim. It is one of the results of [`place`], but is found faster, because a greedy pass
/// first gives a bound for the full search.
pub fn place_best(shop: &Shop, lines: &Lines, job: &Job, aim: Aim) -> Option<Placement> {
    best(&mut Placer::preallocated(), shop, lines, job, aim)
}

/// [`place_best`] with the caller's buffers.
pub fn best(placer: &mut Placer, shop: &Shop, lines: &Lines, job: &Job, aim: Aim) -> Option<Placement> {
    let mut all = Query { aim: Some(aim), ..Query::new(shop, lines, job, Cost::Charge) };
    if aim == Aim::Greenest {
        match all.gram_above_any_charge() {
            Some(weight) => all.fen_per_gram = weight,
            // The weighted sum would overflow, so take the greenest placement from the full front.
            None => {
                let front = place(shop, lines, job, Cost::Charge);
                return front.into_iter().min_by_key(|p| (p.carbon, p.cost));
            }
        }
    }
    let first = match job.ops.len() {
        0 | 1 => None,
        _ => placer.best(&Query { is_greedy: true, ..all }, aim),
    };
    let first = first.map(|at| placer.placement(at));
    let cutoff = first.as_ref().map_or(all.cutoff, |first| aim.of(first.completion, first.cost));
    // A truncated search may miss the greedy placement.
    let best = placer.best(&Query { cutoff, ..all }, aim).map(|at| placer.placement(at)).or(first);
    best.map(|p| Placement { cost: p.charge, ..p })
}

/// A query's Pareto front, earliest first.
pub fn placements(query: &Query<'_>) -> Vec<Placement> {
    let mut placer = Placer::preallocated();
    placer.search(query);
    placer.finals.iter().map(|&label| placer.placement(label)).collect()
}
