//! The baseline of a comparison: an instance planned first come, first served around its fixed work.

use millpool_solver::{self as solver, Assignment, Instance, Job, Lines, Placement, Plan};

/// Places the jobs one by one, in the instance's order, and never moves one again. `current` must be feasible and sorted.
/// A job that finds no time is rejected, but its fixed operations stay. None if `stop` returns true first.
pub(super) fn plan(
    instance: &Instance,
    current: &Plan,
    stop: impl Fn() -> bool,
) -> Result<Option<Plan>, solver::Refusal> {
    let kept = kept_counts(instance, &Lines::from_plan(instance, current)?);
    let is_kept = |at: &&Assignment| at.op < kept[at.job];
    let mut plan = Plan {
        assignments: current.assignments.iter().filter(is_kept).copied().collect(),
        ..Plan::default()
    };
    let mut lines = Lines::from_plan(instance, &plan)?;

    let mut last_kept = vec![None; kept.len()];
    for at in &plan.assignments {
        last_kept[at.job] = Some(*at);
    }

    for (index, job) in instance.jobs.iter().enumerate().filter(|(index, job)| kept[*index] < job.ops.len()) {
        if stop() {
            return Ok(None);
        }

        let rest = rest_of(instance, job, last_kept[index]);
        let Some(placement) = choose(&instance.shop, &lines, &rest) else {
            plan.rejected.push(index);
            continue;
        };

        // The kept operations already have the job's index as their handle.
        lines.insert(&instance.shop, (kept.len() + index) as u32, &rest, &placement)?;
        for (op, step) in (kept[index]..).zip(placement.steps) {
            let solver::Step { machine, start, end, .. } = step;
            plan.assignments.push(Assignment { job: index, op, machine, start, end });
        }
    }

    // A later insertion can shorten a changeover.
    for at in &mut plan.assignments {
        let line = lines.on(at.machine);
        at.end = line[line.partition_point(|other| other.start < at.start)].end;
    }
    plan.assignments.sort();
    Ok(Some(plan))
}

/// How many of each job's first operations stay: up to its last fixed one, or one without which a kept operation would need a
/// longer changeover.
fn kept_counts(instance: &Instance, current: &Lines) -> Vec<usize> {
    let fixed_count = |job: &Job| job.ops.iter().rposition(|op| op.fixed.is_some()).map_or(0, |op| op + 1);
    let mut kept: Vec<usize> = instance.jobs.iter().map(fixed_count).collect();

    loop {
        let before = kept.clone();
        for machine in 0..current.machines() {
            if let Some(key) = missing_predecessor(instance, current, machine, &kept) {
                kept[key.job as usize] = key.op as usize + 1;
            }
        }
        if kept == before {
            return kept;
        }
    }
}

/// The first operation on a machine that is not kept, although its kept successor relies on its setup.
fn missing_predecessor(
    instance: &Instance,
    current: &Lines,
    machine: usize,
    kept: &[usize],
) -> Option<solver::Key> {
    let mut family = None;
    let mut dropped = None;

    for at in current.on(machine) {
        if at.key.op as usize >= kept[at.key.job as usize] {
            dropped = Some(at.key);
        } else if instance.shop.setup_ticks(machine, family, at.family as usize) > at.setup {
            return dropped;
        } else {
            family = Some(at.family as usize);
            dropped = None;
        }
    }
    None
}

/// A job's operations after its last kept one, bound by the buyer's due date. Its promised time and
/// price come from the real plan, so they do not bind the baseline.
fn rest_of(instance: &Instance, job: &Job, last_kept: Option<Assignment>) -> Job {
    let mut rest = Job { budget: None, deadline: Some(job.due.max(0)), ..job.clone() };
    if let Some(at) = last_kept {
        rest.release = at.end + job.ops[at.op].wait;
        rest.origin = Some(instance.shop.machines[at.machine].plant);
        rest.ops.drain(..=at.op);
    }
    rest
}

/// The placement within the deadline that is cheapest by the optimiser's own objective, or else the earliest.
fn choose(shop: &solver::Shop, lines: &Lines, job: &Job) -> Option<Placement> {
    let in_time = solver::place(shop, lines, job, solver::Cost::Plan);
    let cheapest = in_time.into_iter().min_by_key(|placement| placement.cost);

    cheapest.or_else(|| {
        solver::place_best(shop, lines, &Job { deadline: None, ..job.clone() }, solver::Aim::Soonest)
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_baseline_is_feasible_and_leaves_fixed_work_in_place() {
        for seed in 0..10 {
            let mut instance = solver::generate::alliance(24, seed, 7, 25);
            for job in &mut instance.jobs {
                job.budget = None;
                job.deadline = None;
            }
            for index in solver::first_come(&instance).rejected.into_iter().rev() {
                instance.jobs.remove(index);
            }

            let current = solver::first_come(&instance);
            for at in current.assignments.iter().step_by(7) {
                instance.jobs[at.job].ops[at.op].fixed =
                    Some(solver::Fixed { machine: at.machine, start: at.start });
            }

            let baseline = plan(&instance, &current, || false).unwrap().unwrap();
            assert_ne!(baseline.assignments, current.assignments);

            // The verifier allows no rejected job to keep some operations.
            let flaws = solver::verify(&instance, &baseline).err().unwrap_or_default();
            let is_rejected =
                |flaw: &solver::Violation| flaw.job.is_some_and(|job| baseline.rejected.contains(&job));
            assert!(flaws.iter().all(is_rejected), "seed {seed}: {flaws:?}");
            assert!(baseline.rejected.len() < instance.jobs.len() / 4, "seed {seed}");
        }
    }
}
