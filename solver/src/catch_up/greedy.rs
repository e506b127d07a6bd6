//! The baseline of the benchmarks: a greedy choice that simulates every remedy.

use std::time::Duration;

use super::simulator::{Outcome, Simulator};
use super::{Package, Remedies};
use crate::model::{Fen, Problem};
use crate::runtime::Options;
use crate::solve::SolveError;
use crate::sort::CompactSort;

/// The iterations with which each pass's choice is planned again.
const ITERATIONS: u64 = 500;

/// Simulates each remedy alone, and takes in order of return those that still pay. It repeats that until none
/// does, without a time limit. `value` is the fen that a unit of lateness is worth.
pub fn simulating_greedy(
    problem: &Problem,
    remedies: &Remedies,
    options: &Options,
    value: Fen,
) -> Result<Package, SolveError> {
    let options = Options { iterations: Some(ITERATIONS), time_limit: Duration::MAX, ..options.clone() };
    let simulator = Simulator::new(problem, remedies, &options)?;
    let mut current = simulator.today()?;
    loop {
        let mut paying = Vec::new();
        for remedy in 0..simulator.remedies.len() {
            if let Some(trial) = with_remedy(&simulator, &current, remedy, value) {
                let saved = (current.lateness - trial.lateness) as f64;
                paying.push((saved / (trial.cost - current.cost) as f64, remedy));
            }
        }
        if paying.is_empty() {
            return simulator.package(current);
        }

        paying.compact_sort_by(|a, b| b.0.total_cmp(&a.0));
        for (_, remedy) in paying {
            current = with_remedy(&simulator, &current, remedy, value).unwrap_or(current);
        }
        current = simulator.replan(current.choice.clone(), &current, 1.0).unwrap_or(current);
    }
}

/// The outcome with one more remedy, if that saves more than it costs.
fn with_remedy(simulator: &Simulator<'_>, current: &Outcome, remedy: usize, value: Fen) -> Option<Outcome> {
    let mut choice = current.choice.clone();
    if !choice.insert(remedy) {
        return None;
    }

    let trial = simulator.adjust_for(choice, current, 1)?;
    (value * (current.lateness - trial.lateness) > trial.cost - current.cost).then_some(trial)
}
