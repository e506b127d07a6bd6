//! The optimiser: one search per round, and the state that carries over to the next.

use super::penalty::MovePenalty;
use super::{Pending, Problem, SAVING_MIN_FEN};
use millpool_solver as solver;

/// Searches successive problems of one alliance. It keeps the solver's multipliers and search state between them.
#[derive(Default)]
pub struct Optimiser {
    penalty: MovePenalty,
    rounds: u64,
}

impl Optimiser {
    /// Searches from the current plan. `limits` gives time, iterations, threads and priority.
    pub fn search(
        &mut self,
        problem: &Problem,
        limits: solver::Options,
    ) -> Result<Pending, solver::SolveError> {
        self.rounds += 1;
        let movable = problem.movable();
        let options = solver::Options {
            incumbent: Some(problem.incumbent.clone()),
            seed: problem.base_revision + self.rounds,
            stability: self.penalty.fen(movable),
            worth: SAVING_MIN_FEN,
            ..limits
        };
        let solved = solver::solve(&problem.instance, &options, |_| {});
        let solution = solved.inspect_err(|_| problem.log_flaws())?;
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
        Ok(Pending::new(groups, found, problem.plan_revision))
    }

    /// Whether the next round has another move penalty, and so may succeed where the last one did not.
    pub(crate) fn is_adapting(&self) -> bool {
        self.penalty.is_adapting()
    }
}
