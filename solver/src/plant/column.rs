//! Columns: the schedule of one tree, with its cost and its load on the rows.

use super::forest::Tree;
use super::model::{Alternative, Model};
use crate::model::{Step, Tick};

/// Where a column puts an operation.
#[derive(Clone, Copy, Default)]
pub(super) struct Visit {
    /// `None` if its job is bought.
    pub(super) alternative: Option<u32>,
    pub(super) start: Tick,
    pub(super) end: Tick,
}

#[derive(Clone, Copy)]
pub(super) struct Load {
    pub(super) row: usize,
    pub(super) ticks: f64,
}

#[derive(Clone, Default)]
pub(super) struct Column {
    pub(super) cost: f64,
    /// At most one for each row, in the order of the rows.
    pub(super) loads: Vec<Load>,
    /// By node.
    pub(super) visits: Vec<Visit>,
    /// The offers that it takes.
    pub(super) offers: Vec<usize>,
    /// Its value in the LP's solution.
    pub(super) weight: f64,
}

impl Column {
    pub(super) fn new(model: &Model<'_>, tree: &Tree, visits: Vec<Visit>) -> Column {
        let mut column = Column::default();
        for (node, visit) in tree.iter().zip(&visits) {
            column.cost += model.lateness(node, visit.end);
            if let Some(alternative) = visit.alternative {
                column.add_work(model, &model.alternatives[node.op][alternative as usize], visit.start);
            }
        }

        column.loads.sort_unstable_by_key(|load| load.row);
        column.loads.dedup_by(|next, kept| {
            if next.row == kept.row {
                kept.ticks += next.ticks;
            }
            next.row == kept.row
        });
        Column { visits, ..column }
    }

    /// The tree as a plan has it, with the whole weight.
    pub(super) fn of_plan(model: &Model<'_>, tree: &Tree, plan: &[Step]) -> Column {
        let visits = tree.iter().map(|node| {
            let Step { machine, start, end, .. } = plan[node.op];
            Visit { alternative: Some(model.alternative_on(node.op, machine) as u32), start, end }
        });
        Column { weight: 1.0, ..Column::new(model, tree, visits.collect()) }
    }

    fn add_work(&mut self, model: &Model<'_>, alternative: &Alternative, start: Tick) {
        let lane = model.lane(alternative);
        let position = lane.calendar.open_until(start);
        self.cost += alternative.cost;

        for (bucket, ticks) in lane.spread(position, alternative.work) {
            self.loads.extend(lane.rows.iter().map(|row| Load { row: row + bucket, ticks: ticks as f64 }));
        }
        for row in &alternative.setter_rows {
            self.loads.push(Load { row: row + lane.bucket_at(position), ticks: alternative.setup as f64 });
        }
    }

    /// Its cost, plus its loads at these prices.
    pub(super) fn priced(&self, prices: &[f64]) -> f64 {
        self.cost + self.loads.iter().map(|load| load.ticks * prices[load.row]).sum::<f64>()
    }

    /// Writes by how much the loads change if this column replaces `old`.
    pub(super) fn changes_from(&self, old: &Column, changes: &mut Vec<Load>) {
        changes.clear();
        let mut added = self.loads.as_slice();
        for removed in &old.loads {
            let mut kept = 0.0;
            while let [load, later @ ..] = added
                && load.row <= removed.row
            {
                added = later;
                if load.row == removed.row {
                    kept = load.ticks;
                } else {
                    changes.push(*load);
                }
            }
            if kept != removed.ticks {
                changes.push(Load { row: removed.row, ticks: kept - removed.ticks });
            }
        }
        changes.extend(added);
    }
}
