//! Lower bounds on the remaining time, cost and charge of a route, for pruning.
//!
//! A search for one placement, or a coarse one, computes them by plant with trips included: a backward shortest path over
//! plants, in O(modes x plants). Without trips, almost no label of a long route is pruned before its end. Other searches
//! treat all plants as one: a full front needs the expensive labels too, and the plan search must place a job in
//! microseconds.

use super::Query;
use crate::model::{Fen, Mode, Tick};

/// Independent lower bounds on time, cost and charge.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Least {
    /// The least time.
    pub time: Tick,
    /// The least cost.
    pub cost: Fen,
    /// The least charge.
    pub charge: Fen,
}

impl Least {
    /// The bounds for two steps in sequence.
    fn and(self, then: Least) -> Least {
        Least { time: self.time + then.time, cost: self.cost + then.cost, charge: self.charge + then.charge }
    }

    /// The bounds for a choice between two steps.
    fn or(self, other: Least) -> Least {
        Least {
            time: self.time.min(other.time),
            cost: self.cost.min(other.cost),
            charge: self.charge.min(other.charge),
        }
    }
}

/// Lower bounds for one job.
#[derive(Debug, Default)]
pub struct Rest {
    /// Number of plants that are distinguished.
    plants: usize,
    /// By operation and plant: the bounds for the later operations.
    behind: Vec<Least>,
    /// By eligible plant: the bounds for the current operation and the later ones.
    from: Vec<Option<Least>>,
}

impl Rest {
    /// The bounds for the operations after `k`, if `k` runs at `plant`.
    pub fn behind(&self, k: usize, plant: usize) -> Least {
        self.behind[k * self.plants + plant % self.plants]
    }

    /// Computes the bounds for a query's job.
    pub fn compute(&mut self, query: &Query<'_>) {
        let (shop, ops) = (query.shop, &query.job.ops);
        let by_plant = (query.aim.is_some() || query.is_coarse) && ops.len() > 1;
        self.plants = if by_plant { shop.transport.len().max(1) } else { 1 };
        let plant = |mode: &Mode| if by_plant { shop.machines[mode.machine].plant } else { 0 };
        let trip = |from: usize, to: usize| match by_plant {
            true => Least {
                time: shop.transport[from][to],
                cost: query.trip_cost(from, to),
                charge: shop.trip_charge(from, to),
            },
            false => Least::default(),
        };
        self.behind.clear();
        self.behind.resize(ops.len() * self.plants, Least::default());
        for (k, op) in ops.iter().enumerate().skip(1).rev() {
            self.from.clear();
            self.from.resize(self.plants, None);
            for mode in &op.modes {
                let own = Least { time: mode.duration, cost: query.least(op, mode), charge: mode.charge };
                let with = own.and(self.behind[k * self.plants + plant(mode)]);
                let known = &mut self.from[plant(mode)];
                *known = Some(known.map_or(with, |known| known.or(with)));
            }
            // Only possible trips are priced, because the others have not been checked for overflow.
            let mut done = None;
            for here in ops[k - 1].modes.iter().map(plant) {
                if done.replace(here) == Some(here) {
                    continue;
                }
                let ways = self
                    .from
                    .iter()
                    .enumerate()
                    .filter_map(|(there, from)| from.map(|from| trip(here, there).and(from)));
                let wait = Least { time: ops[k - 1].wait, ..Least::default() };
                self.behind[(k - 1) * self.plants + here] =
                    wait.and(ways.reduce(Least::or).unwrap_or_default());
            }
        }
    }
}
