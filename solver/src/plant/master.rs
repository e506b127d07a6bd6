//! The master problem: the columns so far, their weights, and the first-order method that improves both.

use super::column::{Column, Load};
use super::model::Model;
use super::pricing::{Pricer, Request};
use super::rows::Rows;
use super::setups::Setups;
use super::supply::Offers;
use super::sweep::TOLERANCE;
use crate::list::{Draft, Stint};
use crate::model::{Fen, Tick};
use crate::runtime::{Random, Timer};
use crate::sort::CompactSort;

/// Passes over the known columns after each pricing.
const PASSES: usize = 6;
/// The first and the last penalty for overload, relative to the known plan's cost per tick of work.
const PENALTIES: (f64, f64) = (15.0, 3.0);
/// The first and the last share of the way to its row's price that a multiplier moves after a pass.
const DUAL_STEPS: (f64, f64) = (0.4, 0.1);
/// How far from the first to the last values a second solve begins.
const WARM_PROGRESS: f64 = 0.4;
/// Most columns that a tree keeps with weight, and without.
const USED_COLUMNS: usize = 12;
const SPARE_COLUMNS: usize = 3;
/// The factor by which a bound that is behind its schedule takes fewer steps for the next tree.
const HURRY: f64 = 0.95;
/// The share of the sums that the bound gives up for floating-point error.
const ROUNDING: f64 = 1e-9;

pub(crate) struct Master<'a> {
    pub(super) model: &'a Model<'a>,
    /// Sets of columns whose weights add up to 1: one for each tree, and then one for each extra shift.
    pub(super) blocks: Vec<Vec<Column>>,
    pub(super) rows: Rows,
    pub(super) offers: Offers,
    /// The order of magnitude of the prices.
    pub(super) price_scale: f64,
    pub(super) pricer: Pricer<'a>,
    pub(super) random: Random,
    pub(super) timer: Timer<'a>,
    is_warm: bool,
    changes: Vec<Load>,
}

impl<'a> Master<'a> {
    /// Starts from a plan that has every promised job.
    pub(crate) fn new(model: &'a Model<'a>, known: &Draft, timer: Timer<'a>, seed: u64) -> Master<'a> {
        let blocks: Vec<_> =
            model.trees.iter().map(|tree| vec![Column::of_plan(model, tree, &known.steps)]).collect();
        let mut rows = Rows::new(model);
        for column in blocks.iter().flatten() {
            rows.add(&column.loads, column.weight);
        }

        let work = model.setting.mean_duration * model.alternatives.len().max(1) as f64;
        Master {
            model,
            blocks,
            rows,
            offers: Offers::default(),
            price_scale: (known.cost - model.chains.bound).max(1) as f64 / work,
            pricer: Pricer::new(model),
            random: Random::new(seed),
            timer,
            is_warm: false,
            changes: Vec::new(),
        }
    }

    /// Approaches the LP's optimum for a share of the capacity. Each of the stint's iterations prices all trees.
    pub(crate) fn approximate(&mut self, utilisation: f64, stint: Stint) {
        let began = self.timer.share();
        let is_warm = self.is_warm;
        self.is_warm = true;
        self.rows.set_utilisation(utilisation);

        for round in 0..stint.iterations {
            let now = self.timer.share();
            if now >= stint.until || self.timer.is_over() {
                break;
            }

            let progress =
                (round as f64 / stint.iterations as f64).max((now - began) / (stint.until - began));
            let progress = if is_warm { WARM_PROGRESS + (1.0 - WARM_PROGRESS) * progress } else { progress };
            self.rows.set_penalty(between(PENALTIES, progress), self.price_scale);
            self.round(between(DUAL_STEPS, progress));
        }
    }

    /// Each tree sees the prices that the trees before it left, so they do not all rush into the same bucket.
    fn round(&mut self, dual_step: f64) {
        let mut order: Vec<usize> = (0..self.blocks.len()).collect();
        for index in 1..order.len() {
            order.swap(index, self.random.below(index + 1));
        }

        for &tree in order.iter().filter(|&&block| block < self.model.trees.len()) {
            if self.timer.is_over() {
                return;
            }
            self.concentrate(tree, USED_COLUMNS);
            self.drop_spare_columns(tree);
            self.add_column(tree);
            self.add_purchase_columns(tree);
            self.rebalance(tree);
        }

        for _ in 0..PASSES {
            order.iter().for_each(|&block| self.rebalance(block));
            self.rows.update_multipliers(dual_step);
        }
    }

    /// Adds a column that beats the tree's known ones, and returns whether it found one.
    pub(super) fn add_column(&mut self, tree: usize) -> bool {
        let prices = &self.rows.prices;
        let own = self.blocks[tree].iter().filter(|column| column.offers.is_empty());
        let cutoff = least_priced(own, prices) * (1.0 - ROUNDING) - TOLERANCE;

        let column =
            self.pricer.column(&Request { tree: &self.model.trees[tree], prices, cutoff, deliveries: &[] });
        let is_found = column.is_some();
        self.blocks[tree].extend(column);
        is_found
    }

    /// Gives the weight of all but a tree's heaviest `most` columns to those.
    fn concentrate(&mut self, tree: usize, most: usize) {
        let columns = &mut self.blocks[tree];
        if columns.iter().filter(|column| column.weight > 0.0).count() <= most {
            return;
        }

        columns.compact_sort_by(|a, b| b.weight.total_cmp(&a.weight));
        let kept: f64 = columns[..most].iter().map(|column| column.weight).sum();
        for (rank, column) in columns.iter_mut().enumerate() {
            let weight = if rank < most { column.weight / kept } else { 0.0 };
            self.rows.add(&column.loads, weight - column.weight);
            column.weight = weight;
        }
    }

    fn drop_spare_columns(&mut self, tree: usize) {
        let columns = &mut self.blocks[tree];
        while columns.iter().filter(|column| column.weight == 0.0).count() > SPARE_COLUMNS {
            let spare = columns.iter().enumerate().filter(|(_, column)| column.weight == 0.0);
            let costs = spare.map(|(index, column)| (index, column.priced(&self.rows.prices)));
            if let Some((dearest, _)) = costs.max_by(|a, b| a.1.total_cmp(&b.1)) {
                columns.swap_remove(dearest);
            }
        }
    }

    /// Shifts weight to a block's cheapest column.
    fn rebalance(&mut self, block: usize) {
        let columns = &mut self.blocks[block];
        let costs = columns.iter().map(|column| column.priced(&self.rows.prices)).enumerate();
        let Some((cheapest, _)) = costs.min_by(|a, b| a.1.total_cmp(&b.1)) else { return };

        for other in 0..columns.len() {
            if let Ok([from, to]) = columns.get_disjoint_mut([other, cheapest])
                && from.weight > 0.0
            {
                to.changes_from(from, &mut self.changes);
                let step = self.rows.step(to.cost - from.cost, &self.changes, from.weight);
                self.rows.add(&self.changes, step);
                from.weight -= step;
                to.weight += step;
            }
        }
    }

    /// The effort of pricing all trees: the alternatives times the buckets.
    pub(crate) fn cells(&self) -> usize {
        self.model.alternatives.iter().map(Vec::len).sum::<usize>() * self.model.capacity.grid.len()
    }

    /// The nonzero coefficients of the capacity rows.
    pub(crate) fn entries(&self) -> usize {
        self.blocks.iter().flatten().map(|column| column.loads.len()).sum()
    }

    /// A lower bound on the cost of any plan: what the trees pay at least, minus what all capacity earns.
    ///
    /// It holds for any prices. Starts are examined in up to `steps_max` steps a bucket, so as to end at the
    /// share `until` of the time. `None` if the time runs out, or the model estimates changeovers.
    pub(crate) fn bound(&mut self, steps_max: f64, until: f64) -> Option<Fen> {
        let model = self.model;
        if model.setups != Setups::Least {
            return None;
        }

        let prices = &self.rows.steady_prices();
        let mut scheduled = self.timer.share();
        let share_per_op = (until - scheduled) / model.alternatives.len() as f64;
        let mut steps = steps_max;
        let mut paid = 0.0;
        for (tree, columns) in model.trees.iter().zip(&self.blocks) {
            if self.timer.is_over() {
                return None;
            }

            scheduled += share_per_op * tree.len() as f64;
            let is_behind = self.timer.share() > scheduled;
            steps = if is_behind { (steps * HURRY).max(1.0) } else { (steps / HURRY).min(steps_max) };

            let stride = (model.capacity.grid.width / steps).max(1.0) as Tick;
            let request =
                Request { tree, prices, cutoff: least_priced(columns.iter(), prices), deliveries: &[] };
            paid += self.pricer.least_cost(&request, stride) - 2.0 * TOLERANCE * tree.len() as f64;
        }

        let earned: f64 = prices.iter().zip(&self.rows.limits).map(|(price, limit)| price * limit).sum();
        let together = (paid * (1.0 - ROUNDING) - earned * (1.0 + ROUNDING)).ceil() as Fen;

        // The chains' bound also counts the makespan, and the jobs that are in no tree.
        let jobs = model.trees.iter().flatten().filter(|node| node.ends_job);
        let alone: Fen = jobs.map(|node| model.chains.alone(node.job)).sum();
        Some(model.chains.bound - alone + together.max(alone))
    }

    /// By group: what all the time of one of its machines is worth at the LP's prices.
    pub(crate) fn machine_values(&self) -> Vec<f64> {
        let capacity = &self.model.capacity;
        let prices = self.rows.steady_prices();
        let values = capacity.groups.all.iter().enumerate().map(|(index, group)| {
            let rows = capacity.group_row(index)..capacity.group_row(index + 1);
            rows.map(|row| prices[row] * self.rows.limits[row]).sum::<f64>() / group.machines.len() as f64
        });
        values.collect()
    }

    /// Prices every tree without a cutoff, and returns the sum of their costs. It measures the kernel.
    pub(crate) fn price_all(&mut self) -> f64 {
        let prices = &self.rows.prices;
        let requests = self.model.trees.iter().map(|tree| Request {
            tree,
            prices,
            cutoff: f64::INFINITY,
            deliveries: &[],
        });
        requests.filter_map(|request| self.pricer.column(&request)).map(|column| column.cost).sum()
    }
}

pub(super) fn least_priced<'c>(columns: impl Iterator<Item = &'c Column>, prices: &[f64]) -> f64 {
    columns.map(|column| column.priced(prices)).fold(f64::INFINITY, f64::min)
}

/// Interpolates geometrically.
fn between((first, last): (f64, f64), progress: f64) -> f64 {
    first * (last / first).powf(progress)
}
