//! The LP's solution as targets for dispatch.

use super::column::Column;
use super::master::Master;
use crate::list::{ModeAdvice, Setting, Target};
use crate::model::Tick;

impl Master<'_> {
    /// By operation: its mean times and its machines. Jobs that may be rejected come last.
    pub(crate) fn targets(&self) -> Vec<Target> {
        let Setting { instance, dag, .. } = self.model.setting;
        let prices = self.rows.steady_prices();
        let horizon = instance.horizon as f64;
        let mut targets = vec![Target { start: horizon, end: horizon, modes: Vec::new() }; dag.len()];
        for (tree, columns) in self.model.trees.iter().zip(&self.blocks) {
            for (index, node) in tree.iter().enumerate() {
                targets[node.op] = self.target(node.op, index, columns, &prices);
            }
        }

        // The trees leave out some links.
        for &o in &dag.order {
            for (next, distance) in dag.distances(instance, o) {
                let delay = (targets[o].end + distance as f64 - targets[next].end).max(0.0);
                targets[next].start += delay;
                targets[next].end += delay;
            }
        }
        targets
    }

    fn target(&self, o: usize, node: usize, columns: &[Column], prices: &[f64]) -> Target {
        let model = self.model;
        let alternatives = &model.alternatives[o];
        let mut target = Target::default();
        let mut shares = vec![0.0; alternatives.len()];
        for column in columns {
            let visit = column.visits[node];
            target.start += column.weight * visit.start as f64;
            target.end += column.weight * visit.end as f64;
            if let Some(alternative) = visit.alternative {
                shares[alternative as usize] += column.weight;
            }
        }

        if alternatives.len() > 1 {
            let bucket = model.capacity.grid.bucket_of(target.start as Tick);
            for mode in &model.setting.ops[o].modes {
                let index = model.alternative_on(o, mode.machine);
                let alternative = &alternatives[index];
                let price = alternative.cost
                    + alternative.work as f64 * model.lane(alternative).price(prices, bucket);
                target.modes.push(ModeAdvice { share: shares[index], price });
            }
        }
        target
    }
}
