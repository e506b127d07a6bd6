//! Export of the live problem in the solver's file formats.

use super::Problem;
use crate::view::View;
use millpool_alliance::State;
use millpool_solver as solver;

/// The optimiser's problem and the current plan, as files for `millpool-solve`.
pub struct Export {
    /// The instance, as JSON.
    pub instance: String,
    /// The current plan, as JSON.
    pub plan: String,
    /// The time of tick 0, seconds since the Unix epoch.
    pub origin_s: i64,
    /// Operations that have not started.
    pub operations: usize,
    /// Operations that are not frozen.
    pub movable: usize,
    /// Cost of the current plan in the instance, fen.
    pub cost_fen: i64,
    /// Unavoidable tardiness that the instance omits, fen.
    pub overdue_fen: i64,
}

impl Export {
    /// Exports `state`, even if nothing in it can move.
    pub fn of(state: &State) -> Export {
        let problem = Problem::build(View::of(state));
        let cost_fen = problem.cost_before_fen - problem.overdue_fen;
        let plan = solver::Plan { objective: Some(cost_fen), ..problem.incumbent.clone() };
        Export {
            instance: solver::write_json(&problem.instance),
            plan: plan.write_json(&problem.instance),
            origin_s: problem.pool.second(0),
            operations: plan.assignments.len(),
            movable: problem.movable(),
            cost_fen,
            overdue_fen: problem.overdue_fen,
        }
    }
}
