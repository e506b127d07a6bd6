//! Labelling search for the placements of one job.
//!
//! This is a label-setting shortest path. A label in layer `k` is a placement of the operations up to `k`: the machine, gap
//! and end of operation `k`, and the cost so far. It is extended to every gap of every machine that is eligible for the next
//! operation, at the earliest start with free resources. Within a gap both adjacent setups are fixed, so a later start is
//! never better. The plan search may also shift the gap's successors right. Labels at the same plant are filtered by
//! dominance in time and cost. A quote also compares carbon, and a search under a budget compares the charge.
//!
//! A job may return to a machine. If two of its operations share a gap, the second's setup depends on the first's family. To
//! stay exact, a label carries a history of the gaps that later operations may return to, and is compared only with labels
//! of the same history. An operation that would delay the gap's successor is kept as pending if a later operation of the job
//! may still come between the two.
//!
//! There is a history for each route through the machines, so histories are merged once a layer would exceed
//! [`EXTENSIONS_MAX`] extensions. A layer of more than [`LABELS_MAX`] non-dominated labels, as in quotes by time, price and
//! carbon on a long route, is thinned. Every placement found is still feasible and has exact setups, but a better one may be
//! missed.

mod extend;

use super::front::Front;
use super::rest::{Least, Rest};
use super::{Aim, Query};
use crate::model::{Fen, Placement, Step, Tick};
use crate::runtime::Random;
use std::collections::{BTreeMap, BTreeSet};

const NO_PARENT: u32 = u32::MAX;
/// Initial capacity for labels, which is enough for most searches.
const LABELS: usize = 512;
/// Most label extensions in a layer with separate histories, or after thinning: about ten milliseconds.
const EXTENSIONS_MAX: usize = 100_000;
/// Most labels in a layer unless histories are merged. Six operations with hundreds of machines each stay below it.
const LABELS_MAX: usize = 10_000;
#[derive(Clone, Copy, Debug)]
struct Label {
    end: Tick,
    cost: Fen,
    charge: Fen,
    carbon: i64,
    start: Tick,
    setup: Tick,
    machine: u32,
    plant: u32,
    gap: u32,
    parent: u32,
    history: u32,
    /// Gaps whose follower is still delayed.
    pending: u16,
    /// Whether this operation, as the last of the job in its gap, delays the follower.
    delays: bool,
}

/// A label of the previous layer, after transport to the current plant.
#[derive(Clone, Copy, Debug)]
struct Arrival {
    at: Tick,
    cost: Fen,
    charge: Fen,
    carbon: i64,
    parent: u32,
    history: u32,
    pending: u16,
}

/// A label's history after merging. A label that still delays a successor must not dominate one that does not.
fn merged_history(pending: u16) -> u32 {
    u32::from(pending > 0)
}

/// The search with its buffers, for callers that place many jobs.
#[derive(Debug, Default)]
pub struct Placer {
    labels: Vec<Label>,
    fresh: Vec<Label>,
    arrivals: Vec<Arrival>,
    front: Front,
    modes: Vec<(u32, u32)>,
    rest: Rest,
    /// Lower bounds for the remaining operations, from the current plant.
    ahead: Least,
    revisited: Vec<bool>,
    /// By arrival: whether it needs no further gap of the current machine.
    placed: Vec<bool>,
    /// The earliest, cheapest and greenest comparable labels so far, which dominate most others.
    best: Vec<Label>,
    /// The cutoff on the aim's key. It starts as the query's, and tightens as placements are found.
    cutoff: (i64, i64),
    histories: BTreeMap<(u32, u32, u32, u32), u32>,
    /// Whether histories are no longer kept apart, as there were too many.
    merged: bool,
    /// Disables merging and thinning, for tests.
    pub unlimited: bool,
    /// Decides which gaps to overlook.
    blinks: Option<Random>,
    /// The last layer's Pareto front.
    pub finals: Vec<u32>,
}

impl Placer {
    pub(super) fn preallocated() -> Placer {
        let (labels, fresh) = (Vec::with_capacity(LABELS), Vec::with_capacity(LABELS));
        Placer { labels, fresh, ..Placer::default() }
    }

    /// The capacity of the label buffers, an upper bound on the largest layer.
    pub fn room(&self) -> usize {
        self.labels.capacity() + self.fresh.capacity()
    }

    /// Searches, and returns the label of the best placement for an aim.
    pub(super) fn best(&mut self, query: &Query<'_>, aim: Aim) -> Option<u32> {
        self.search(query);
        let by = |&at: &u32| aim.of(self.labels[at as usize].end, self.labels[at as usize].cost);
        self.finals.iter().copied().min_by_key(by)
    }

    /// A placer that overlooks gaps at random.
    pub(crate) fn blinking(seed: u64) -> Placer {
        Placer { blinks: Some(Random::new(!seed)), ..Placer::default() }
    }

    pub(crate) fn is_blinking(&self) -> bool {
        self.blinks.is_some()
    }

    /// Fills `finals` with the Pareto front of placements cheaper than `limit`, earliest first.
    pub fn search(&mut self, query: &Query<'_>) {
        self.prepare(query);
        let job = query.job;
        let mut layer = 0..0;
        for k in 0..job.ops.len() {
            self.fresh.clear();
            self.best.clear();
            self.order_modes(query, k);
            let mut here = u32::MAX;
            for i in 0..self.modes.len() {
                let (plant, mode) = self.modes[i];
                if plant != here {
                    self.arrive(query, k, layer.clone(), plant as usize);
                    (here, self.ahead) = (plant, self.rest.behind(k, plant as usize));
                    // Before the last operation only labels of the same plant are compared.
                    if k + 1 < job.ops.len() {
                        self.best.clear();
                    }
                }
                self.extend(query, k, mode as usize);
            }
            let last = k + 1 == job.ops.len();
            self.drop_dominated(query, last);
            if let Some(aim) = query.aim.filter(|_| query.is_greedy) {
                let at_best = |l: &&Label| {
                    let rest = self.rest.behind(k, l.plant as usize);
                    aim.of(l.end + rest.time, l.cost + rest.cost)
                };
                // A label that still delays a successor may have no feasible extension.
                let best = self.fresh.iter().filter(|l| l.pending == 0).min_by_key(at_best).copied();
                self.fresh.clear();
                self.fresh.extend(best);
            }
            if !last {
                self.limit_extensions(query, k + 1);
            }
            layer = self.labels.len()..self.labels.len() + self.fresh.len();
            self.labels.append(&mut self.fresh);
            if layer.is_empty() {
                return;
            }
        }
        self.finals.extend(layer.map(|i| i as u32));
    }

    /// The index of the cheapest placement found, the earliest among equals.
    pub(crate) fn cheapest(&self) -> Option<u32> {
        self.finals
            .iter()
            .copied()
            .min_by_key(|&i| (self.labels[i as usize].cost, self.labels[i as usize].end))
    }

    /// The steps of the chain that ends in `label`, last operation first.
    pub(crate) fn steps_reversed(&self, label: u32) -> impl Iterator<Item = Step> + '_ {
        let step =
            |l: &Label| Step { machine: l.machine as usize, start: l.start, end: l.end, setup: l.setup };
        self.chain(label).map(move |at| step(&self.labels[at as usize]))
    }

    /// The placement that ends in a label.
    pub fn placement(&self, label: u32) -> Placement {
        let l = &self.labels[label as usize];
        let mut steps: Vec<Step> = self.steps_reversed(label).collect();
        steps.reverse();
        Placement { completion: l.end, cost: l.cost, charge: l.charge, carbon: l.carbon, steps }
    }

    /// Lower bounds on what the operations after each still need, and which machines may be revisited.
    fn prepare(&mut self, query: &Query<'_>) {
        self.labels.clear();
        self.finals.clear();
        self.histories.clear();
        self.merged = false;
        self.cutoff = query.cutoff;
        let ops = &query.job.ops;
        self.rest.compute(query);
        self.revisited.clear();
        for (k, op) in ops.iter().enumerate() {
            let later = |machine| ops[k + 1..].iter().any(|other| other.mode_on(machine).is_some());
            self.revisited.extend(op.modes.iter().map(|mode| later(mode.machine)));
        }
    }

    /// Merges histories and thins the labels, to limit the extensions for operation `next`.
    fn limit_extensions(&mut self, query: &Query<'_>, next: usize) {
        if self.unlimited {
            return;
        }
        let apart = !self.histories.is_empty() && !self.merged;
        if apart && (query.is_coarse || self.fresh.len() * query.gap_count(next) > EXTENSIONS_MAX) {
            self.merged = true;
            self.revisited.fill(false);
            self.fresh.iter_mut().for_each(|l| l.history = merged_history(l.pending));
            self.drop_dominated(query, false);
        }
        let most = (EXTENSIONS_MAX / query.job.ops[next].modes.len().max(1)).max(1);
        let room = if self.merged { most } else { LABELS_MAX };
        if self.fresh.len() > room {
            self.thin(self.fresh.len().div_ceil(most));
        }
    }

    /// Keeps one label in `one_in`, and at each plant the best in each measure.
    fn thin(&mut self, one_in: usize) {
        let mut kept = Vec::new();
        for alike in self.fresh.chunk_by(|a, b| (a.plant, a.history) == (b.plant, b.history)) {
            let least = |measure: fn(&Label) -> i64| (0..alike.len()).min_by_key(|&i| measure(&alike[i]));
            let best = [least(|l| l.cost), least(|l| l.carbon), least(|l| l.charge)];
            let some = (0..alike.len()).step_by(one_in);
            let chosen: BTreeSet<usize> = some.chain(best.into_iter().flatten()).collect();
            kept.extend(chosen.into_iter().map(|i| alike[i]));
        }
        self.fresh = kept;
    }

    fn order_modes(&mut self, query: &Query<'_>, k: usize) {
        self.modes.clear();
        let op = &query.job.ops[k];
        for (i, mode) in op.modes.iter().enumerate() {
            if op.fixed.is_none_or(|f| f.machine == mode.machine) {
                self.modes.push((query.shop.machines[mode.machine].plant as u32, i as u32));
            }
        }
        match query.aim {
            // Cheapest first, so that the first feasible machine prunes the others.
            Some(Aim::Cheapest | Aim::Greenest) if query.job.ops.len() == 1 => {
                self.modes
                    .sort_unstable_by_key(|&(plant, i)| (query.mode_cost(&op.modes[i as usize]), plant, i));
            }
            _ => self.modes.sort_unstable(),
        }
    }

    /// Brings the layer's labels to a plant, sorted by time, dominated ones dropped.
    fn arrive(&mut self, query: &Query<'_>, k: usize, layer: std::ops::Range<usize>, plant: usize) {
        let (job, shop) = (query.job, query.shop);
        self.arrivals.clear();
        if k == 0 {
            let by = |table: &dyn Fn(usize) -> i64| job.origin.map_or(0, table);
            self.arrivals.push(Arrival {
                at: job.release + by(&|o| shop.transport[o][plant]),
                cost: by(&|o| query.trip_cost(o, plant)),
                charge: by(&|o| shop.trip_charge(o, plant)),
                carbon: by(&|o| shop.trip_carbon(o, plant)),
                parent: NO_PARENT,
                history: 0,
                pending: 0,
            });
            return;
        }
        let wait = job.wait_before(k);
        for i in layer {
            let label = &self.labels[i];
            let here = label.plant as usize;
            self.arrivals.push(Arrival {
                at: label.end + wait + shop.transport[here][plant],
                cost: label.cost + query.trip_cost(here, plant),
                charge: label.charge + shop.trip_charge(here, plant),
                carbon: label.carbon + shop.trip_carbon(here, plant),
                parent: i as u32,
                history: label.history,
                pending: label.pending,
            });
        }
        if query.is_coarse {
            let charges = job.ops[k].modes.iter().filter(|mode| shop.machines[mode.machine].plant == plant);
            let rest = charges.map(|mode| mode.charge).min().unwrap_or(0) + self.rest.behind(k, plant).charge;
            self.arrivals
                .retain(|a| a.pending == 0 && job.budget.is_none_or(|budget| a.charge + rest <= budget));
        }
        self.arrivals.sort_unstable_by_key(|a| (a.at, a.cost, a.charge, a.carbon));
        if self.histories.is_empty() || query.is_coarse {
            self.front.clear();
            let (by_charge, by_carbon) = (query.by_charge(), query.by_carbon);
            self.arrivals.retain(|a| self.front.admits(a.cost, (by_charge, a.charge), (by_carbon, a.carbon)));
        }
    }

    /// The labels of a chain, the last operation's first.
    fn chain(&self, label: u32) -> impl Iterator<Item = u32> + '_ {
        let known = |label: u32| (label != NO_PARENT).then_some(label);
        std::iter::successors(known(label), move |&at| known(self.labels[at as usize].parent))
    }

    /// Keeps the fresh labels that none dominates. In the last layer it no longer matters what is charged.
    fn drop_dominated(&mut self, query: &Query<'_>, last: bool) {
        let class = |l: &Label| if last { (0, 0) } else { (l.plant, l.history) };
        let (by_charge, by_carbon) = (query.by_charge() && !last, query.by_carbon);
        // A label must come after those that dominate it, so a measure that is not compared only breaks the last tie.
        let rest = |l: &Label| if last && by_carbon { (l.carbon, l.charge) } else { (l.charge, l.carbon) };
        self.fresh.sort_unstable_by_key(|l| (class(l), l.end, l.cost, rest(l)));
        let mut here = (u32::MAX, u32::MAX);
        self.fresh.retain(|l| {
            if class(l) != here {
                here = class(l);
                self.front.clear();
            }
            self.front.admits(l.cost, (by_charge, l.charge), (by_carbon, l.carbon))
        });
    }
}
