//! The machines that cause lateness, ranked by the prices of the capacity LP.

use super::simulator::{Outcome, Simulator};
use crate::plant::Groups;
use crate::sort::CompactSort;

/// A group with less of the total value is no bottleneck, unless it is the first.
const SHARE_MIN: f64 = 0.02;
/// A machine whose time is worth less than this share of the lateness has no price.
const NEGLIGIBLE: f64 = 1e-3;

/// Interchangeable machines on which more time would reduce lateness.
#[derive(Clone, Debug, PartialEq)]
pub struct Bottleneck {
    /// Their indices, ascending.
    pub machines: Vec<usize>,
    /// Their share of the value of more time on any machines, from 0 to 1. It ranks, and promises no saving.
    pub share: f64,
}

impl Simulator<'_> {
    /// The bottlenecks of a plan without remedies. If no capacity is short, the late jobs' own work ranks them.
    pub(super) fn bottlenecks(&self, base: &Outcome) -> Vec<Bottleneck> {
        let ranked = self.with_solved_lp(&base.plan, Vec::new(), 1.0, |master, groups| {
            let values = master.machine_values();
            let is_short = values.iter().any(|&value| value > NEGLIGIBLE * base.lateness as f64);
            rank(groups, &if is_short { values } else { self.late_work(base, groups) })
        });
        ranked.unwrap_or_default()
    }

    fn late_work(&self, base: &Outcome, groups: &Groups) -> Vec<f64> {
        let is_needed = self.needed_by(&base.late_jobs);
        let mut work = vec![0.0; groups.all.len()];
        for assignment in base.plan.assignments.iter().filter(|assignment| is_needed[assignment.job]) {
            work[groups.of_machine[assignment.machine]] += (assignment.end - assignment.start) as f64;
        }
        work
    }
}

fn rank(groups: &Groups, values: &[f64]) -> Vec<Bottleneck> {
    let total: f64 = values.iter().sum();
    let valued = groups.all.iter().zip(values).filter(|(_, value)| **value > 0.0);
    let mut ranked: Vec<_> = valued
        .map(|(group, value)| Bottleneck { machines: group.machines.clone(), share: value / total })
        .collect();

    ranked.compact_sort_by(|a, b| b.share.total_cmp(&a.share));
    ranked.truncate(ranked.partition_point(|bottleneck| bottleneck.share >= SHARE_MIN).max(1));
    ranked
}
