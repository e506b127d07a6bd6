//! Pricing: the cheapest schedule of one tree, by dynamic programming from its leaves to its root.
//!
//! Each node keeps the labels that no other beats in both end and cost, thinned to one in an interval.

use std::ops::Range;

use super::column::{Column, Visit};
use super::forest::{Child, Node, Tree};
use super::model::{Alternative, Model};
use super::sweep::{Inputs, Label, Saving, Sweep};
use crate::model::Tick;

/// The interval between the labels from which columns are built, in buckets.
const SPACING: f64 = 0.7;

/// A job that is bought.
#[derive(Clone, Copy)]
pub(super) struct Delivery {
    pub(super) job: usize,
    pub(super) arrives: Tick,
}

pub(super) struct Request<'a> {
    pub(super) tree: &'a Tree,
    pub(super) prices: &'a [f64],
    /// Only schedules that cost less are of interest.
    pub(super) cutoff: f64,
    pub(super) deliveries: &'a [Delivery],
}

pub(super) struct Pricer<'a> {
    model: &'a Model<'a>,
    labels: Vec<Label>,
    /// By node: its labels, with rising ends and falling costs.
    fronts: Vec<Range<usize>>,
    candidates: Vec<Label>,
    inputs: Inputs,
}

impl<'a> Pricer<'a> {
    pub(super) fn new(model: &'a Model<'a>) -> Pricer<'a> {
        Pricer {
            model,
            labels: Vec::new(),
            fronts: Vec::new(),
            candidates: Vec::new(),
            inputs: Inputs::default(),
        }
    }

    /// A cheap column, if one is found below the cutoff.
    pub(super) fn column(&mut self, request: &Request<'_>) -> Option<Column> {
        let tree = request.tree;
        let mut chosen = vec![self.label_tree(request, None)?; tree.len()];
        for (index, node) in tree.iter().enumerate() {
            for child in &node.children {
                chosen[child.node] = self.label_before(node, &chosen[index], child);
            }
        }

        let visits =
            chosen.iter().map(|&Label { alternative, start, end, .. }| Visit { alternative, start, end });
        Some(Column::new(self.model, tree, visits.collect()))
    }

    /// A cost that no schedule of the tree is below. A shorter stride is slower and tighter.
    pub(super) fn least_cost(&mut self, request: &Request<'_>, stride: Tick) -> f64 {
        self.label_tree(request, Some(stride)).map_or(request.cutoff, |label| label.cost)
    }

    /// Returns the root's cheapest label.
    fn label_tree(&mut self, request: &Request<'_>, stride: Option<Tick>) -> Option<Label> {
        self.labels.clear();
        self.fronts.resize(request.tree.len(), 0..0);

        // The least cost of the labelled subtrees that the current node does not wait for.
        let mut elsewhere = 0.0;
        for (index, node) in request.tree.iter().enumerate().rev() {
            let below: f64 = node.children.iter().map(|child| self.cheapest(child.node).cost).sum();
            elsewhere -= below;
            let request = &Request { cutoff: request.cutoff - elsewhere, ..*request };

            self.candidates.clear();
            match request.deliveries.iter().find(|delivery| delivery.job == node.job) {
                Some(&Delivery { arrives: end, .. }) => {
                    self.candidates.push(Label {
                        start: end,
                        end,
                        first_batch: end,
                        cost: below,
                        alternative: None,
                    });
                }
                None => self.sweep_alternatives(request, node, below, stride),
            }

            let first = self.labels.len();
            self.keep_front(request, index);
            match stride {
                Some(stride) => self.merge_front(stride),
                None => self.thin_front(request, index),
            }
            self.fronts[index] = first..self.labels.len();
            elsewhere += self.front(index).last()?.cost;
        }
        Some(self.cheapest(0))
    }

    fn front(&self, node: usize) -> &[Label] {
        &self.labels[self.fronts[node].clone()]
    }

    fn cheapest(&self, node: usize) -> Label {
        self.labels[self.fronts[node].end - 1]
    }

    fn sweep_alternatives(&mut self, request: &Request<'_>, node: &Node, below: f64, stride: Option<Tick>) {
        let model = self.model;
        let Request { prices, cutoff, .. } = *request;
        let mut earliest = 0;
        let mut latest_end = model.setting.instance.horizon;
        // Tails assume that nothing is bought, and heads also that nobody works overtime.
        if request.deliveries.is_empty() {
            latest_end = self.latest_end(&request.tree[0], cutoff - below) - node.tail;
            if model.capacity.overtime.is_empty() {
                earliest = model.chains.heads[node.op].start;
            }
        }

        let alternatives = &model.alternatives[node.op];
        for (alternative_index, alternative) in (0..).zip(alternatives) {
            self.gather_inputs(node, alternative, earliest);
            let sweep = Sweep {
                lane: model.lane(alternative),
                alternative,
                alternative_index,
                prices,
                latest_end,
                cutoff,
                stride,
            };
            sweep.run(&self.inputs, &mut self.candidates);
        }
        if alternatives.len() > 1 {
            self.candidates.sort_by_key(|label| label.end);
        }
    }

    /// The last end at which the root's lateness can cost less than `budget`.
    fn latest_end(&self, root: &Node, budget: f64) -> Tick {
        let instance = self.model.setting.instance;
        let job = &instance.jobs[root.job];
        if job.tardiness_weight == 0 {
            return instance.latest_end(job);
        }

        let late = (budget - job.late_cost as f64).max(0.0) / job.tardiness_weight as f64;
        job.due.saturating_add((late + 1.0) as Tick).min(instance.latest_end(job))
    }

    fn gather_inputs(&mut self, node: &Node, alternative: &Alternative, earliest: Tick) {
        let model = self.model;
        let inputs = &mut self.inputs;
        inputs.from = model.lane(alternative).calendar.open_until(earliest.max(alternative.earliest));
        inputs.dearest = 0.0;
        inputs.cheapest = 0.0;
        inputs.savings.clear();

        for child in &node.children {
            let front = &self.labels[self.fronts[child.node].clone()];
            inputs.from = inputs.from.max(position_after(model, alternative, child, &front[0]));
            inputs.dearest += front[0].cost;
            inputs.cheapest += front[front.len() - 1].cost;
            inputs.savings.extend(front.windows(2).map(|pair| Saving {
                position: position_after(model, alternative, child, &pair[1]),
                amount: pair[0].cost - pair[1].cost,
            }));
        }
        if node.children.len() > 1 {
            inputs.savings.sort_by_key(|saving| saving.position);
        }
    }

    /// Adds lateness to the candidates, and keeps those that are cheaper than all earlier ones.
    fn keep_front(&mut self, request: &Request<'_>, index: usize) {
        let model = self.model;

        // A label stands for the later ones that it beats, so its first batch must be no later than theirs.
        let mut first_batch = Tick::MAX;
        for label in self.candidates.iter_mut().rev() {
            first_batch = first_batch.min(label.first_batch);
            label.first_batch = first_batch;
        }

        let mut least = f64::INFINITY;
        self.candidates.retain_mut(|label| {
            label.cost += model.lateness(&request.tree[index], label.end);
            let is_cheaper = label.cost < least;
            least = least.min(label.cost);
            is_cheaper && outlook(model, request, index, label) < request.cutoff
        });
    }

    /// Replaces the candidates within each stride by one with their first end and their least cost.
    fn merge_front(&mut self, stride: Tick) {
        let first = self.labels.len();
        for label in &self.candidates {
            match self.labels[first..].last_mut().filter(|kept| label.end < kept.end + stride) {
                Some(kept) => kept.cost = label.cost,
                None => self.labels.push(*label),
            }
        }
    }

    /// Keeps the first candidate, and the most promising one of each interval after it.
    fn thin_front(&mut self, request: &Request<'_>, index: usize) {
        let spacing = (SPACING * self.model.capacity.grid.width) as Tick;
        self.labels.extend(self.candidates.first());

        let mut interval_end = Tick::MIN;
        let mut best = 0.0;
        for label in self.candidates.iter().skip(1) {
            let outlook = outlook(self.model, request, index, label);
            if label.end >= interval_end {
                interval_end = label.end + spacing;
            } else if outlook < best {
                self.labels.pop();
            } else {
                continue;
            }
            self.labels.push(*label);
            best = outlook;
        }
    }

    /// The child's cheapest label that is in time for its parent's.
    fn label_before(&self, parent: &Node, label: &Label, child: &Child) -> Label {
        let Some(alternative) = label.alternative else { return self.cheapest(child.node) };
        let alternative = &self.model.alternatives[parent.op][alternative as usize];
        let position = self.model.lane(alternative).calendar.open_until(label.start);

        let front = self.front(child.node);
        front[front[1..]
            .partition_point(|earlier| position_after(self.model, alternative, child, earlier) <= position)]
    }
}

/// A label's cost, plus the lateness of the root that it makes certain.
#[inline]
fn outlook(model: &Model<'_>, request: &Request<'_>, index: usize, label: &Label) -> f64 {
    if index == 0 || !request.deliveries.is_empty() {
        return label.cost;
    }
    label.cost + model.lateness(&request.tree[0], label.end + request.tree[index].tail)
}

/// The first position at which an alternative can start after a child's label.
#[inline]
fn position_after(model: &Model<'_>, alternative: &Alternative, child: &Child, label: &Label) -> Tick {
    let calendar = &model.lane(alternative).calendar;
    let whole = calendar.open_until(label.end + child.lag);
    if child.overlaps {
        calendar.open_until(label.first_batch + child.lag).max(whole - alternative.before_last_batch)
    } else {
        whole
    }
}
