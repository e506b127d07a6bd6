//! The least that the rest of a route takes and costs, by which a search gives up chains early.
//!
//! Whoever wants one placement has it by plant, trips included: a shortest path backwards over plants, in
//! O(modes x plants). Without the trips nearly every chain of a long route stays hopeful until its end. Quotes, which want the
//! dear chains too, and a search of the whole plan, which places a job in microseconds, take all plants for one.

use super::Query;
use crate::{Fen, Mode, Tick};

/// A time and a cost, neither of which any chain falls short of.
pub(super) type Least = (Tick, Fen);

/// Lower bounds for one job.
#[derive(Debug, Default)]
pub(super) struct Rest {
    /// Plants that are told apart.
    plants: usize,
    /// By operation and then by plant: what the operations behind it need.
    behind: Vec<Least>,
    /// By plant: what the operation at hand and those behind it need, where it can be done.
    from: Vec<Option<Least>>,
}

fn lower(a: Least, b: Least) -> Least {
    (a.0.min(b.0), a.1.min(b.1))
}

impl Rest {
    /// What the operations behind `k` need, where `k` is done at `plant`.
    pub(super) fn behind(&self, k: usize, plant: usize) -> Least {
        self.behind[k * self.plants + plant % self.plants]
    }

    pub(super) fn reckon(&mut self, query: &Query<'_>) {
        let (shop, ops) = (query.shop, &query.job.ops);
        let by_plant = query.aim.is_some() && ops.len() > 1;
        self.plants = if by_plant { shop.transport.len().max(1) } else { 1 };
        let plant = |mode: &Mode| if by_plant { shop.machines[mode.machine].plant } else { 0 };
        let trip = |from: usize, to: usize| match by_plant {
            true => (shop.transport[from][to], query.trip_cost(from, to)),
            false => (0, 0),
        };
        self.behind.clear();
        self.behind.resize(ops.len() * self.plants, (0, 0));
        for (k, op) in ops.iter().enumerate().skip(1).rev() {
            self.from.clear();
            self.from.resize(self.plants, None);
            for mode in &op.modes {
                let (time, cost) = self.behind[k * self.plants + plant(mode)];
                let with = (time + mode.duration, cost + query.least(op, mode));
                let known = &mut self.from[plant(mode)];
                *known = Some(known.map_or(with, |known| lower(known, with)));
            }
            // Only trips that the part may make: of others nobody has seen to it that their costs can be added up.
            let mut done = None;
            for here in ops[k - 1].modes.iter().map(plant) {
                if done.replace(here) == Some(here) {
                    continue;
                }
                let ways = self.from.iter().enumerate().filter_map(|(there, from)| {
                    let (time, cost) = (*from)?;
                    let (trip_time, fare) = trip(here, there);
                    Some((time + trip_time, cost + fare))
                });
                self.behind[(k - 1) * self.plants + here] = ways.reduce(lower).unwrap_or_default();
            }
        }
    }
}
