//! Proofs about the current plan: each plant's next day, and the independent components.

use super::Problem;
use super::exact::PART_LIMIT;
use crate::view::View;
use millpool_alliance::{PlantId, State};
use millpool_solver as solver;
use std::collections::BTreeSet;
use std::time::Duration;

/// The result for one part of the plan.
#[derive(Clone, Debug)]
pub struct Proof {
    /// The plants of its movable operations.
    pub plants: BTreeSet<PlantId>,
    /// Its movable operations.
    pub operations: usize,
    /// What is proven.
    pub status: solver::ProofStatus,
    /// What the best change found would save, fen.
    pub saving_fen: i64,
    /// No change saves more, fen.
    pub saving_max_fen: Option<i64>,
    /// Time taken.
    pub took: Duration,
}

/// What is proven about a plan. Parts in which nothing can move are left out.
#[derive(Clone, Debug)]
pub struct Proofs {
    /// The end of the next day, seconds since the Unix epoch.
    pub until: i64,
    /// Each plant's next day, given the rest of the plan.
    pub plants: Vec<Proof>,
    /// The independent components, smallest first.
    pub components: Vec<Proof>,
}

impl Proofs {
    /// Every plant's next day, within a second each.
    pub fn of_plants(state: &State) -> Proofs {
        Proofs::of(state, |_| true, false, Duration::MAX)
    }

    /// The wanted plants, and then optionally the components. Parts that `budget` does not reach are undecided.
    pub fn of(
        state: &State,
        is_wanted: impl Fn(&PlantId) -> bool,
        with_components: bool,
        mut budget: Duration,
    ) -> Proofs {
        let state = View::of(state);
        let problem = Problem::build(state);
        let mut proofs = Proofs {
            until: problem.pool.second(problem.day_end),
            plants: Vec::new(),
            components: Vec::new(),
        };
        let Ok(exact) = solver::Exact::new(&problem.instance, &problem.incumbent) else {
            problem.log_flaws();
            let plants = state.plants().values().map(|plant| plant.id.clone()).filter(is_wanted).collect();
            let (status, took) = (solver::ProofStatus::Failed, Duration::ZERO);
            proofs.plants.push(Proof {
                plants,
                operations: 0,
                status,
                saving_fen: 0,
                saving_max_fen: None,
                took,
            });
            return proofs;
        };
        let mut prove = |solve: &dyn Fn(&solver::Options) -> Option<solver::Proof>| {
            // A hard part leaves time for those after it.
            let proof =
                solve(&solver::Options { time_limit: (budget / 2).min(PART_LIMIT), ..Default::default() })?;
            budget = budget.saturating_sub(proof.elapsed);
            Some(described(&problem, proof))
        };
        let wanted = state.plants().values().filter(|plant| is_wanted(&plant.id));
        for plant in wanted.filter_map(|plant| problem.pool.plant(&plant.id)) {
            proofs.plants.extend(prove(&|options| exact.plant(plant, problem.day_end, options)));
        }
        for jobs in if with_components { exact.components() } else { Vec::new() } {
            proofs.components.extend(prove(&|options| exact.component(&jobs, options)));
        }
        proofs
    }
}

fn described(problem: &Problem, proof: solver::Proof) -> Proof {
    if let Some(error) = &proof.error {
        tracing::warn!(%error, "an integer program failed");
        metrics::counter!("millpool_milp_errors_total").increment(1);
        metrics::counter!("millpool_solver_errors_total").increment(1);
    }
    Proof {
        plants: proof.free.iter().map(|a| problem.pool.to_come(a.machine).0.machine.plant.clone()).collect(),
        operations: proof.free.len(),
        status: proof.status,
        saving_fen: proof.saving,
        saving_max_fen: proof.saving_max,
        took: proof.elapsed,
    }
}
