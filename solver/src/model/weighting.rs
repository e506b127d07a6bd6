//! Folds the objective's weights into an instance's costs.
//!
//! Most measures are sums over operations, changeovers, trips and jobs, so the search, the integer program and the bound need only
//! one cost. The makespan is not such a sum: its weight remains, and is added wherever a plan is priced.

use std::borrow::Cow;

use super::instance::Instance;
use super::objective::Objective;
use super::{Fen, Malformed};

impl Instance {
    /// An equivalent instance whose costs include every weight except the makespan's. Each plan has the same objective value
    /// in both. Budgets and charges stay in fen.
    pub(crate) fn weighted(&self) -> Result<Cow<'_, Instance>, Malformed> {
        let weights = self.objective;
        if (Objective { makespan: 0, ..weights }) == Objective::COST {
            return Ok(Cow::Borrowed(self));
        }
        let mut weighted = self.clone();
        weighted.objective = Objective { makespan: weights.makespan, ..Objective::COST };
        let sum = |terms: &[(i64, i64)]| -> Fen {
            terms.iter().map(|&(weight, value)| weight.saturating_mul(value)).fold(0, Fen::saturating_add)
        };
        let shop = &mut weighted.shop;
        for machine in &mut shop.machines {
            let (fen, grams) = (machine.setup_cost_per_tick, machine.setup_carbon_per_tick);
            machine.setup_cost_per_tick =
                sum(&[(weights.cost, fen), (weights.setup, 1), (weights.carbon, grams)]);
        }
        if shop.transport_charge.is_empty() {
            shop.transport_charge.clone_from(&shop.transport_cost);
        }
        for (a, row) in shop.transport_cost.iter_mut().enumerate() {
            for (b, fen) in row.iter_mut().enumerate() {
                let grams = shop.transport_carbon.get(a).map_or(0, |row| row[b]);
                *fen = sum(&[(weights.cost, *fen), (weights.carbon, grams)]);
            }
        }
        for job in &mut weighted.jobs {
            job.late_cost = sum(&[(weights.tardiness, job.late_cost), (weights.late, 1)]);
            job.tardiness_weight = sum(&[(weights.tardiness, job.tardiness_weight)]);
            job.rejection_cost = job.rejection_cost.map(|fen| sum(&[(weights.rejection, fen)]));
            for mode in job.ops.iter_mut().flat_map(|op| &mut op.modes) {
                mode.cost = sum(&[(weights.cost, mode.cost), (weights.carbon, mode.carbon)]);
            }
        }
        let too_large = |e: Malformed| Malformed::new(e.place, format!("{}, including its weight", e.reason));
        weighted.check().map_err(too_large)?;
        Ok(Cow::Owned(weighted))
    }
}
