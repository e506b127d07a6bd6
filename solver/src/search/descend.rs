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

#[cfg(test)]
mod tests {
    use super::*;
    use crate::search::greedy::first_come;
    use crate::tiny;
    use crate::verify::verify;

    #[test]
    fn a_checked_descent_makes_exactly_the_approved_moves() {
        let (mut approved, mut refused) = (0, 0);
        for seed in 0..5 {
            let instance = crate::generate::alliance(24, seed, 7, 25);
            let cost = |plan: &Plan| verify(&instance, plan).unwrap().total();
            let place = |a: &Assignment| ((a.job, a.op), (a.machine, a.start));
            let places =
                |plan: &Plan| std::collections::BTreeMap::from_iter(plan.assignments.iter().map(place));
            let first = first_come(&instance);
            let (mut expected, mut steps, mut iterations) = (places(&first), 0, 0..2000);
            let mut approve = |moves: &[Assignment]| {
                if moves.iter().any(|a| a.job % 3 == 0) {
                    refused += 1;
                    return false;
                }
                expected.extend(moves.iter().map(place));
                steps += 1;
                true
            };
            let mut stop = || iterations.next().is_none();
            let plan = descend_checked(&instance, &first, 500, seed, &mut stop, &mut approve).unwrap();
            assert_eq!(places(&plan), expected, "seed {seed}");
            assert!(cost(&plan) <= cost(&first) - 500 * steps, "seed {seed}");
            approved += steps;
        }
        assert!(approved > 5 && refused > 5, "{approved} {refused}");
    }

    #[test]
    fn descent_is_feasible_repeatable_and_never_worse() {
        let mut improved = 0;
        for seed in 0..20 {
            let mut instance = tiny::instance(seed, 12, 3, 80);
            instance.jobs.iter_mut().for_each(|job| job.budget = None);
            let cost = |plan: &Plan| verify(&instance, plan).unwrap().objective(instance.objective);
            let first = first_come(&instance);
            let run =
                |focus: &[usize]| descend(&instance, &first, focus, (100, seed % 2 * 1000), seed, &|| false);
            let plan = run(&[0, 5, 11]).unwrap();
            assert!(cost(&plan) <= cost(&first) && run(&[0, 5, 11]).unwrap() == plan, "seed {seed}");
            assert_eq!(run(&[12]).unwrap_err().place, "focus");
            improved += usize::from(cost(&plan) < cost(&first));
        }
        assert!(improved >= 10, "{improved}");
    }
}
