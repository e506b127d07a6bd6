//! Placement queries: the job, machine schedules, objectives and limits of a search.

use super::{Aim, Cost};
use crate::model::{Fen, Fixed, Job, Mode, Op, Shop, Tick};
use crate::schedule::{Lines, Shifter};
use std::collections::BTreeSet;

/// The input of one placement search.
pub struct Query<'a> {
    pub(crate) shop: &'a Shop,
    pub(crate) lines: &'a Lines,
    pub(crate) job: &'a Job,
    pub(crate) criterion: Cost,
    /// Only placements cheaper than this are of interest.
    pub(crate) limit: Fen,
    /// If set, only the best placement for this aim is wanted.
    pub aim: Option<Aim>,
    /// Placements whose [`Aim::of`] key exceeds this are pruned.
    pub(crate) cutoff: (i64, i64),
    /// Whether the search is greedy: each layer keeps only the label with the best lower bound for the aim.
    pub(crate) is_greedy: bool,
    /// The cost of a gram of CO2e.
    pub(crate) fen_per_gram: Fen,
    /// Each operation's slot in the incumbent, and the penalty for moving it.
    pub(crate) anchor: Option<(&'a [Option<Fixed>], Fen)>,
    /// The makespan's weight, and the makespan without the job.
    pub(crate) makespan: (Fen, Tick),
    /// Whether carbon is a Pareto criterion.
    pub by_carbon: bool,
    /// Whether labels are always compared regardless of the machines that they have visited.
    pub(crate) is_coarse: bool,
    /// If set, planned work may be shifted right.
    pub(crate) shifter: Option<Shifter<'a>>,
    pub(crate) time_prices: Option<TimePrices<'a>>,
}

/// Prices of machine time that rise with its start, so a later start in a gap is still never better.
#[derive(Clone, Copy, Debug)]
pub struct TimePrices<'a> {
    /// By machine: the full price.
    pub fen_per_tick: &'a [Fen],
    /// Work that starts by then counts nothing.
    pub free_until: Tick,
    /// Work that starts this much later counts in full. Positive.
    pub ramp: Tick,
}

impl TimePrices<'_> {
    pub(super) fn fen(&self, machine: usize, start: Tick, work: Tick) -> Fen {
        self.fen_per_tick[machine] * work * (start - self.free_until).clamp(0, self.ramp) / self.ramp
    }
}

impl<'a> Query<'a> {
    /// A query for the Pareto front of completion and cost.
    pub fn new(shop: &'a Shop, lines: &'a Lines, job: &'a Job, criterion: Cost) -> Query<'a> {
        Query {
            shop,
            lines,
            job,
            criterion,
            limit: Fen::MAX,
            aim: None,
            cutoff: (i64::MAX, i64::MAX),
            is_greedy: false,
            fen_per_gram: 0,
            anchor: None,
            makespan: (0, 0),
            by_carbon: false,
            shifter: None,
            time_prices: None,
            is_coarse: false,
        }
    }

    /// Whether dominance compares the charge, besides time and cost.
    pub(super) fn by_charge(&self) -> bool {
        self.job.budget.is_some() && (self.criterion == Cost::Plan || self.fen_per_gram > 0)
    }

    /// Whether a step's cost depends only on its machine, so that the earliest gap of each machine is its best.
    pub(super) fn pays_by_machine(&self) -> bool {
        self.criterion == Cost::Charge && self.anchor.is_none()
    }

    /// The number of gaps to try for operation `k` per label: all of them, or only the first feasible one of each machine.
    pub(super) fn gap_count(&self, k: usize) -> usize {
        let modes = &self.job.ops[k].modes;
        match k + 1 == self.job.ops.len() && self.pays_by_machine() {
            true => modes.len(),
            false => modes.iter().map(|mode| self.lines.on(mode.machine).len() + 1).sum(),
        }
    }

    /// Whether dominance compares only time and cost.
    pub(super) fn is_plain(&self) -> bool {
        !self.by_charge() && !self.by_carbon
    }

    /// A cost per gram that outweighs any difference in charge; `None` if sums could overflow. Like the search, it considers
    /// every pair of plants between which the part may travel.
    pub(super) fn gram_above_any_charge(&self) -> Option<Fen> {
        let plant = |mode: &Mode| self.shop.machines[mode.machine].plant;
        let mut from: BTreeSet<usize> = self.job.origin.into_iter().collect();
        let (mut charge, mut carbon): (Fen, i64) = (0, 0);
        for op in &self.job.ops {
            let to: BTreeSet<usize> = op.modes.iter().map(plant).collect();
            let trips = || from.iter().flat_map(|from| to.iter().map(move |to| (*from, *to)));
            let most = |of: fn(&Mode) -> i64| op.modes.iter().map(of).max().unwrap_or(0);
            let fare = trips().map(|(from, to)| self.shop.trip_charge(from, to)).max().unwrap_or(0);
            let grams = trips().map(|(from, to)| self.shop.trip_carbon(from, to)).max().unwrap_or(0);
            charge = charge.checked_add(most(|mode| mode.charge))?.checked_add(fare)?;
            carbon = carbon.checked_add(most(|mode| mode.carbon))?.checked_add(grams)?;
            from = to;
        }
        let weight = charge.checked_add(1)?;
        carbon.checked_add(1)?.checked_mul(weight).filter(|most| *most < Fen::MAX / 4).map(|_| weight)
    }

    pub(super) fn mode_cost(&self, mode: &Mode) -> Fen {
        let cost = match self.criterion {
            Cost::Plan => mode.cost,
            Cost::Charge => mode.charge,
        };
        cost + self.fen_per_gram * mode.carbon
    }

    pub(super) fn tardiness(&self, end: Tick) -> Fen {
        match self.criterion {
            Cost::Plan => self.job.tardiness(end) + self.makespan.0 * (end - self.makespan.1).max(0),
            Cost::Charge => 0,
        }
    }

    pub(super) fn trip_cost(&self, from: usize, to: usize) -> Fen {
        let cost = match self.criterion {
            Cost::Plan => self.shop.transport_cost[from][to],
            Cost::Charge => self.shop.trip_charge(from, to),
        };
        cost + self.fen_per_gram * self.shop.trip_carbon(from, to)
    }

    pub(super) fn setup_carbon(&self, machine: usize) -> i64 {
        match self.criterion {
            Cost::Plan => self.shop.machines[machine].setup_carbon_per_tick,
            Cost::Charge => 0,
        }
    }

    pub(super) fn setup_rate(&self, machine: usize) -> Fen {
        match self.criterion {
            Cost::Plan => self.shop.machines[machine].setup_cost_per_tick,
            Cost::Charge => 0,
        }
    }

    /// A lower bound on the cost that `op` adds in a mode, in any gap.
    pub(super) fn least(&self, op: &Op, mode: &Mode) -> Fen {
        let machine = &self.shop.machines[mode.machine];
        let saved = self.shop.setups[machine.setup].least_increment(op.family);
        self.mode_cost(mode) + saved * self.setup_rate(mode.machine)
    }
}
