//! The optimiser: one search per round, and the state that carries over to the next.

use super::exact::{Refinement, Tallies};
use super::penalty::MovePenalty;
use super::{Pending, Problem, SAVING_MIN_FEN};
use millpool_alliance::TICK_S;
use millpool_solver as solver;

/// Searches successive problems of one alliance. It keeps the solver's multipliers and search state between them.
#[derive(Default)]
pub struct Optimiser {
    warm: solver::WarmStart,
    penalty: MovePenalty,
    rounds: u64,
    tallies: Tallies,
    /// Whether the last round found a repair, whose cost its figures do not include.
    pub(crate) has_repaired: bool,
}

impl Optimiser {
    /// Searches from the current plan, and then solves parts of the result exactly. `limits` gives time, iterations, threads and priority.
    pub fn search(
        &mut self,
        problem: &Problem,
        limits: solver::Options,
    ) -> Result<Pending, solver::SolveError> {
        self.rounds += 1;
        let (movable, seed) = (problem.movable(), problem.base_revision + self.rounds);
        let options = solver::Options {
            incumbent: Some(problem.incumbent.clone()),
            seed,
            stability: self.penalty.fen(movable),
            worth: SAVING_MIN_FEN,
            ..limits
        };
        self.warm.set_origin(problem.pool.second(0) / TICK_S);
        let solved = solver::solve_warm(&problem.instance, &options, &mut self.warm, |_| {});
        record(&self.warm.take_milp_report());
        let mut solution = solved.inspect_err(|_| problem.log_flaws())?;
        let mut report = solver::MilpReport::default();
        let mut refinement = Refinement::new(problem, options, &mut report);
        refinement.solve_plants(&mut solution.plan, &mut self.tallies.plants);
        solution.cost = solution.plan.objective.unwrap_or(solution.cost);
        self.has_repaired = refinement.repair(&mut solution.plan, &mut self.tallies.repairs);
        record(&report);
        let mut found = problem.figures(&solution);
        found.cost_fen = found.cost_fen.min(found.cost_before_fen);
        if found.bound_fen > found.cost_fen {
            problem.log_flaws();
            return Err(solver::SolveError::Broken("the bound exceeds the current plan's cost".into()));
        }
        let groups = problem.groups(&solution.plan);
        let largest = groups.iter().map(Vec::len).max().unwrap_or(0);
        self.penalty.adapt(movable, largest);
        tracing::debug!(
            movable,
            moves = solution.moved,
            groups = groups.len(),
            largest,
            ?found,
            "plan found"
        );
        Ok(Pending::new(groups, found, problem.plan_revision, seed))
    }

    /// For benchmarks.
    pub fn tallies(&self) -> Tallies {
        self.tallies
    }

    /// Whether the next round has another move penalty, and so may succeed where the last one did not.
    pub(crate) fn is_adapting(&self) -> bool {
        self.penalty.is_adapting()
    }
}

fn record(report: &solver::MilpReport) {
    metrics::counter!("millpool_milp_solves_total").increment(report.solves);
    metrics::counter!("millpool_milp_improvements_total").increment(report.improvements);
    metrics::counter!("millpool_milp_saved_fen_total").increment(report.saved.max(0) as u64);
    metrics::counter!("millpool_milp_errors_total").increment(report.errors.len() as u64);
    metrics::counter!("millpool_solver_errors_total").increment(report.errors.len() as u64);
    tracing::debug!(report.solves, report.improvements, report.saved, "integer programs solved");
    for error in &report.errors {
        tracing::warn!(%error, "an integer program failed");
    }
}
