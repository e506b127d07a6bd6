//! The third stage of a solve: a verified plan with every promised job, or the conflict that prevents one.

use super::solution::{Solution, SolveError};
use crate::bound::Proof;
use crate::conflict::{self, Found, Limits};
use crate::model::Instance;
use crate::place::Placer;
use crate::runtime::Options;
use crate::search::{Search, State, greedy};

/// Verifies the search's best plan. If that lacks promised jobs, conflict analysis either schedules them or explains why not.
pub(super) fn enforce_promises(
    instance: &Instance,
    options: &Options,
    search: &Search<'_>,
    proof: Proof,
) -> Result<Solution, SolveError> {
    let (mut plan, iterations) = (search.best_plan(), search.iterations);
    if search.best_missing() == 0 {
        let solution = Solution::verified(instance, plan, proof)?;
        assert_eq!(solution.cost, search.best_cost(), "the search's cost differs from the verifier's");
        let moved = search.best_moved();
        return Ok(Solution { found_by: search.found_by(), iterations, moved, ..solution });
    }
    let is_promised = |j: &mut usize| instance.jobs[*j].rejection_cost.is_none();
    let missing: Vec<usize> = plan.rejected.extract_if(.., is_promised).collect();
    let time_limit = options.iterations.is_none().then_some(options.time_limit);
    let best = search.best_state();
    match conflict::find(&best, &missing, &Limits::after(time_limit, &options.cancel)) {
        Found::Kept(chains) => {
            // The search missed this schedule of the promised jobs. The other jobs are inserted around it.
            let mut state = State::load(best.instance, chains);
            state.anchor_like(&best);
            let order = greedy::insertion_order(instance);
            greedy::insert_all(&mut state, &mut Placer::default(), &order, &|| false);
            if state.missing() > 0 {
                let reason = "jobs that are feasible on their own became infeasible in the full plan";
                return Err(SolveError::Broken(reason.into()));
            }
            let solution = Solution::verified(instance, state.plan(), proof)?;
            Ok(Solution { found_by: "conflict", iterations, moved: state.moved() as usize, ..solution })
        }
        Found::Conflict(conflict) => {
            let jobs = missing.into_iter().map(|j| instance.jobs[j].id.clone()).collect();
            Err(SolveError::Unkeepable { jobs, conflict: Box::new(conflict), plan: Box::new(plan) })
        }
    }
}
