//! Local descent: short searches for callers that cannot wait for a whole solve, or that have rules of their own.

use super::lns::Search;
use super::state::State;
use crate::model::{Assignment, Fen, Instance, Malformed, Plan};

/// How often resequencing and reinsertion alternate.
const PHASES: usize = 4;

/// Improves `plan` by removing and reinserting the jobs in `focus` and their neighbours for some `iterations`, with
/// resequencing `moves` in between, which reduce tardiness. The result is never worse than `plan`.
/// Jobs whose assignments are infeasible start as rejected. Unless `stop` ends it early, the result depends only on the arguments.
pub fn descend(
    instance: &Instance,
    plan: &Plan,
    focus: &[usize],
    (iterations, moves): (usize, u64),
    seed: u64,
    stop: &dyn Fn() -> bool,
) -> Result<Plan, Malformed> {
    instance.check()?;
    if let Some(job) = focus.iter().find(|job| **job >= instance.jobs.len()) {
        return Err(Malformed::new(
            "focus",
            format!("job {job} does not exist, there are {}", instance.jobs.len()),
        ));
    }
    let instance = instance.weighted()?;
    let mut state = State::from_plan(&instance, plan);
    state.checkpoint();
    state.shift_left();
    let mut search = Search::new(state, seed);
    for phase in 0..PHASES {
        if moves > 0 && !instance.jobs.is_empty() {
            search.calibrate(stop);
            search.resequence(moves / PHASES as u64, 1.0, stop);
        }
        search.repair_around(focus.to_vec(), (iterations + phase) / PHASES, stop);
    }
    Ok(search.best_plan())
}

/// Improves a feasible `plan` in small steps, for a caller with rules that the instance cannot express. A step moves a few
/// operations, saves at least `saving_min`, and is kept only if `approve` accepts its moves. No job is accepted or rejected.
/// It ends when `stop`, which is called before each iteration, says so.
pub fn descend_checked(
    instance: &Instance,
    plan: &Plan,
    saving_min: Fen,
    seed: u64,
    stop: &mut dyn FnMut() -> bool,
    approve: &mut dyn FnMut(&[Assignment]) -> bool,
) -> Result<Plan, Malformed> {
    instance.check()?;
    let instance = instance.weighted()?;
    let mut state = State::from_plan(&instance, plan);
    // A reinserted job that gains nothing returns to its place.
    state.anchor(&state.plan(), 1);
    let mut search = Search::new(state, seed);
    while !instance.jobs.is_empty() && !stop() {
        search.attempt_checked(saving_min.max(1), &mut *approve);
    }
    Ok(search.best_plan())
}
