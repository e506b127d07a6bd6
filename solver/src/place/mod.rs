//! Job placement: the Pareto-optimal schedules for one job with the rest of the plan fixed.
//!
//! Whoever asks for quotes is given all that are worth telling ([`place`]), whoever books the one that is best for him
//! ([`place_best`]). [`search`] finds them, for what a [`query`] asks, and gives up early by what the [`rest`] of a route needs.

mod front;
mod query;
mod rest;
mod search;
#[cfg(test)]
mod tests;

pub(crate) use query::Query;
pub(crate) use search::Placer;

use crate::model::{Fen, Job, Mode, Placement, Shop, Tick};
use crate::schedule::Lines;
use front::Front;

/// What a placement's cost counts.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Cost {
    /// What the plan's cost grows by: modes, setups with the change of the follower's, transport,
    /// tardiness.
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
    let placer = &mut Placer::with_room();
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

/// What a single placement is to be first of all; what else it is decides among equals.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Aim {
    /// Done as soon as can be, then cheap.
    Soonest,
    /// As cheap as can be, then soon.
    Cheapest,
    /// As green as can be, then cheap, then soon.
    Greenest,
}

impl Aim {
    /// By what placements compare, where the cost has what they emit in it if that is to count.
    fn of(self, end: Tick, cost: Fen) -> (i64, i64) {
        match self {
            Aim::Soonest => (end, cost),
            Aim::Cheapest | Aim::Greenest => (cost, end),
        }
    }
}

/// The placement of one job that is best for whoever is charged for it, by its aim: as [`place`] has it among others, but
/// sooner found. What a first chain comes to, which takes what seems best at each operation, bounds the search of all.
pub fn place_best(shop: &Shop, lines: &Lines, job: &Job, aim: Aim) -> Option<Placement> {
    best(&mut Placer::with_room(), shop, lines, job, aim)
}

fn best(placer: &mut Placer, shop: &Shop, lines: &Lines, job: &Job, aim: Aim) -> Option<Placement> {
    let mut all = Query { aim: Some(aim), ..Query::new(shop, lines, job, Cost::Charge) };
    if aim == Aim::Greenest {
        match all.gram_above_any_charge() {
            Some(weight) => all.fen_per_gram = weight,
            // Numbers so large that they cannot be added up: the front has the greenest, too.
            None => {
                let front = place(shop, lines, job, Cost::Charge);
                return front.into_iter().min_by_key(|p| (p.carbon, p.cost));
            }
        }
    }
    let first = match job.ops.len() {
        0 | 1 => None,
        _ => placer.best(&Query { narrow: true, ..all }, aim),
    };
    let first = first.map(|at| placer.placement(at));
    let to_match = first.as_ref().map_or(all.to_match, |first| aim.of(first.completion, first.cost));
    // A search that has to leave something out may miss what the first one has found.
    let best = placer.best(&Query { to_match, ..all }, aim).map(|at| placer.placement(at)).or(first);
    best.map(|p| Placement { cost: p.charge, ..p })
}

pub(crate) fn placements(query: &Query<'_>) -> Vec<Placement> {
    let mut placer = Placer::with_room();
    placer.search(query);
    placer.finals.iter().map(|&label| placer.placement(label)).collect()
}
