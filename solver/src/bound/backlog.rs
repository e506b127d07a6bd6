//! The backlog bound on tardiness, which sees links and scales to the largest plants.
//!
//! The work that a machine completes by a tick cannot exceed its open time until then. That is relaxed with a multiplier for each
//! machine and each tick of a grid, so an operation pays less the later it ends. Each operation keeps only its most urgent
//! successor, which leaves a forest, and dynamic programming finds each tree's cheapest ends. Rejectable jobs are left out.
//!
//! An operation's state is the cell of its end plus its distance to the root, so rounding does not add up along a chain.

use super::chains::Chains;
use crate::model::{Fen, Tick};

/// The fewest and the most cells.
const CELLS: (usize, usize) = (24, 128);
/// The shortest and the longest step of a multiplier's logarithm.
const STEPS: (f64, f64) = (0.01, 0.4);
/// The relative overload from which a multiplier takes a whole step.
const OVERLOAD: f64 = 0.2;
/// How sharply the load that steers the multipliers prefers an operation's cheapest machine.
const SHARPNESS: i32 = 12;
/// The share of the sums that is given up for floating-point error.
const ROUNDING: f64 = 1e-9;

struct Node {
    op: usize,
    parent: Option<usize>,
    /// The least time from its end to the end of its root.
    tail: Tick,
}

#[derive(Clone, Copy)]
struct Multiplier {
    value: f64,
    step: f64,
    was_overloaded: bool,
}

/// The backlog relaxation, between passes.
pub struct Backlog<'a> {
    chains: &'a Chains<'a>,
    /// Parents first.
    nodes: Vec<Node>,
    /// Cell `c` has the ticks after `c * cell` up to the next multiple. The last cell has no end, and is free.
    cell: Tick,
    cells: usize,
    /// By machine and cell, except the last.
    multipliers: Vec<Vec<Multiplier>>,
    /// By operation and state: the least cost of its subtree, in that state or an earlier one.
    costs: Vec<f64>,
    /// By operation: its end in the cheapest trees, averaged over the latest passes.
    pub(crate) ends: Vec<Tick>,
    passes: Tick,
}

impl<'a> Backlog<'a> {
    /// Given the cost and the makespan of a plan. `size` is the wanted number of cells times operations.
    pub fn new(chains: &'a Chains<'a>, incumbent: Fen, makespan: Tick, size: usize) -> Backlog<'a> {
        let Chains { instance, dag, .. } = *chains;
        let cells = (size / dag.len().max(instance.shop.machines.len()).max(1)).clamp(CELLS.0, CELLS.1);
        let work: f64 = instance.ops().map(|op| op.least_duration() as f64).sum();
        let value = 2.0 * (incumbent - chains.bound).max(1) as f64 / work.max(1.0) / cells as f64;
        let first = Multiplier { value, step: STEPS.1, was_overloaded: false };
        Backlog {
            chains,
            nodes: forest(chains),
            cell: makespan / cells as Tick + 1,
            cells,
            multipliers: vec![vec![first; cells - 1]; instance.shop.machines.len()],
            costs: vec![0.0; dag.len() * cells],
            ends: vec![makespan; dag.len()],
            passes: 0,
        }
    }

    /// The effort of a pass.
    pub(crate) fn lookups(&self) -> u64 {
        let modes: usize = self.chains.instance.ops().map(|op| op.modes.len() + 3).sum();
        ((modes + 10 * self.multipliers.len() + 1) * self.cells) as u64
    }

    /// Returns the bound at the current multipliers, and improves them.
    pub fn pass(&mut self) -> Fen {
        let mut prices = vec![vec![0.0; self.cells]; self.multipliers.len()];
        for (prices, multipliers) in prices.iter_mut().zip(&self.multipliers) {
            (0..multipliers.len()).rev().for_each(|c| prices[c] = prices[c + 1] + multipliers[c].value);
        }
        let paid = self.cheapest_trees(&prices);
        let loads = self.loads(&prices);
        let earned = self.adjust(&loads);
        self.passes += 1;
        let excess = (paid * (1.0 - ROUNDING) - earned * (1.0 + ROUNDING)).ceil();
        self.chains.bound.saturating_add((excess as Fen).max(0))
    }

    /// The latest cell in which a node can end in a state.
    fn cell_of(&self, state: usize, shift: usize) -> usize {
        if state + 1 == self.cells { state } else { state.saturating_sub(shift) }
    }

    /// The least sum of the prices paid and of the tardiness above the chains' bound.
    fn cheapest_trees(&mut self, prices: &[Vec<f64>]) -> f64 {
        let (Chains { instance, dag, heads, .. }, cells) = (self.chains, self.cells);
        self.costs.fill(0.0);
        let mut total = 0.0;
        for &Node { op, parent, tail } in self.nodes.iter().rev() {
            let (vertex, modes, head) = (&dag.vertices[op], &dag.op(instance, op).modes, heads[op].end);
            let (job, shift) = (&instance.jobs[vertex.job], (tail / self.cell) as usize);
            let first = (((head + tail - 1) / self.cell).max(0) as usize).min(cells - 1);
            let mut least = f64::INFINITY;
            for state in 0..cells {
                if state >= first {
                    let cell = self.cell_of(state, shift);
                    let price = modes
                        .iter()
                        .map(|m| prices[m.machine][cell] * m.duration as f64)
                        .fold(f64::MAX, f64::min);
                    let end = if state == first { head } else { state as Tick * self.cell + 1 - tail };
                    let late = if vertex.is_last { job.tardiness(end) - job.tardiness(head) } else { 0 };
                    least = least.min(self.costs[op * cells + state] + price + late as f64);
                }
                self.costs[op * cells + state] = least;
                if let Some(parent) = parent {
                    self.costs[parent * cells + state] += least;
                }
            }
            total += if parent.is_none() { least } else { 0.0 };
        }
        total
    }

    /// By machine and cell: the work that the cheapest trees end there.
    fn loads(&mut self, prices: &[Vec<f64>]) -> Vec<Vec<f64>> {
        let Chains { instance, dag, .. } = *self.chains;
        let (mut loads, mut states) = (vec![vec![0.0; self.cells]; prices.len()], vec![0; dag.len()]);
        for &Node { op, parent, tail } in &self.nodes {
            let latest = parent.map_or(self.cells - 1, |parent| states[parent]);
            let costs = &self.costs[op * self.cells..][..=latest];
            states[op] = costs.partition_point(|&cost| cost > costs[latest]);
            self.ends[op] += (states[op] as Tick * self.cell - tail - self.ends[op]) / (1 + self.passes / 4);
            let (cell, modes) =
                (self.cell_of(states[op], (tail / self.cell) as usize), &dag.op(instance, op).modes);
            let paid = modes.iter().map(|m| prices[m.machine][cell] * m.duration as f64 + f64::MIN_POSITIVE);
            let least = paid.clone().fold(f64::MAX, f64::min);
            let shares = paid.map(|price| (least / price).powi(SHARPNESS));
            let sum: f64 = shares.clone().sum();
            modes
                .iter()
                .zip(shares)
                .for_each(|(m, share)| loads[m.machine][cell] += m.duration as f64 * share / sum);
        }
        loads
    }

    /// Returns what the machines' open time earned, and moves each multiplier with its overload.
    fn adjust(&mut self, loads: &[Vec<f64>]) -> f64 {
        let (machines, mut earned) = (&self.chains.instance.shop.machines, 0.0);
        for ((machine, multipliers), loads) in machines.iter().zip(&mut self.multipliers).zip(loads) {
            let mut done = 0.0;
            for ((multiplier, load), count) in multipliers.iter_mut().zip(loads).zip(1..) {
                let open = machine.calendar.open_until(count * self.cell) as f64;
                earned += multiplier.value * open;
                done += load;
                let has_turned =
                    std::mem::replace(&mut multiplier.was_overloaded, done > open) != (done > open);
                multiplier.step =
                    (multiplier.step * if has_turned { 0.7 } else { 1.1 }).clamp(STEPS.0, STEPS.1);
                let overload = (done - open) / open.max(1.0) / OVERLOAD;
                multiplier.value *= (multiplier.step * overload.clamp(-1.0, 1.0)).exp();
            }
        }
        earned
    }
}

/// The operations of promised jobs, each under the successor that passes the earliest due date back to it.
fn forest(&Chains { instance, dag, .. }: &Chains<'_>) -> Vec<Node> {
    let job = |o: usize| &instance.jobs[dag.vertices[o].job];
    let is_promised = |o: usize| job(o).relaxed_rejection_cost().is_none();
    let (mut nodes, mut tails, mut dues) = (Vec::new(), vec![0; dag.len()], vec![0; dag.len()]);
    for op in dag.order.iter().rev().copied().filter(|&o| is_promised(o)) {
        let successors = dag.distances(instance, op).filter(|next| is_promised(next.0));
        let parent = successors.min_by_key(|&(next, distance)| dues[next] - distance);
        let own = if dag.vertices[op].is_last && job(op).tardiness_weight > 0 {
            job(op).due
        } else {
            instance.horizon
        };
        (tails[op], dues[op]) = parent
            .map_or((0, own), |(next, distance)| (tails[next] + distance, own.min(dues[next] - distance)));
        nodes.push(Node { op, parent: parent.map(|parent| parent.0), tail: tails[op] });
    }
    nodes
}
