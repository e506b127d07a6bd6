//! Rebasing: carrying an improved plan over to an instance that changed while the plan was searched.

use super::greedy;
use super::lns::Search;
use super::state::State;
use crate::model::{Assignment, Chain, Instance, Plan, Tick, chains_of};
use crate::place::Placer;

/// Most passes of reinserting and restoring.
const PASSES_MAX: usize = 48;
/// Iterations of local search for each reinserted job in a pass.
const ITERATIONS_PER_JOB: usize = 40;
/// Most reinserted jobs for which the local search runs. With more, so short a search gains nothing.
const SEARCHED_JOBS_MAX: usize = 16;
/// Limit on all iterations times the modes of an average job: some tens of milliseconds.
const EFFORT_MAX: usize = 25_000;

/// A feasible plan that is close to `target`, or None if none was found. `current` must be feasible and `target` need not be.
///
/// Jobs that conflict in `target` are reinserted, with a short local search around them. A promised job that fits nowhere returns to
/// its place in `current`, and the jobs that it displaces there are reinserted in the next pass. If it fails again, its changeover is
/// the likely cause, so each further failure restores one more of its predecessors on each machine.
pub fn rebase(instance: &Instance, current: &Plan, target: &Plan) -> Option<Plan> {
    rebase_until(instance, current, target, &|| false)
}

/// [`rebase`] that gives up once `stop` says so.
pub(crate) fn rebase_until(
    instance: &Instance,
    current: &Plan,
    target: &Plan,
    stop: &dyn Fn() -> bool,
) -> Option<Plan> {
    let originals = chains_of(instance, current);
    let mut sequence = current.assignments.clone();
    sequence.sort_unstable_by_key(|a| (a.machine, a.start));
    let order = greedy::insertion_order(instance);
    let promised = &order[..greedy::mandatory_count(instance, &order)];
    let mut failures = vec![0; instance.jobs.len()];
    let mut chains = chains_of(instance, target);
    // Starting work earlier makes more room than only delaying it, but moves nearly every job.
    let moves_most = 2 * chains.iter().zip(&originals).filter(|(chain, original)| chain != original).count()
        > originals.len();
    let retime = if moves_most { State::retimed } else { State::delayed };
    let mut placer = Placer::default();
    let modes: usize = instance.ops().map(|op| op.modes.len()).sum();
    let mut iterations_left = EFFORT_MAX * instance.jobs.len() / modes.max(1);
    for pass in (0..PASSES_MAX).take_while(|_| !stop()) {
        // Dropping a job can lengthen the next changeover, and in a tight plan that would drop one job after another.
        let retimed = State::load(instance, retime(instance, chains.clone()));
        let mut state = std::cmp::min_by_key(State::load(instance, chains), retimed, State::missing);
        let displaced: Vec<usize> = promised.iter().copied().filter(|&job| !state.contains(job)).collect();
        greedy::insert_all(&mut state, &mut placer, &order, &|| false);
        let iterations = (ITERATIONS_PER_JOB * displaced.len()).min(iterations_left / 3);
        if iterations > 0 && displaced.len() <= SEARCHED_JOBS_MAX {
            iterations_left -= iterations;
            let mut search = Search::new(state, pass as u64);
            search.repair_around(displaced, iterations, stop);
            state = search.state;
        }
        let plan = state.plan();
        if promised.iter().all(|&job| state.contains(job)) {
            return Some(plan);
        }
        promised.iter().filter(|&&job| !state.contains(job)).for_each(|&job| failures[job] += 1);
        chains = restore(instance, &plan, &sequence, &originals, &failures);
    }
    None
}

/// The chains of `plan`, with each failed job back in its original slots and the jobs that overlap them removed. `sequence`
/// holds the original assignments, sorted by machine and start.
fn restore(
    instance: &Instance,
    plan: &Plan,
    sequence: &[Assignment],
    originals: &[Chain],
    failures: &[usize],
) -> Vec<Chain> {
    let mut is_restored = vec![false; instance.jobs.len()];
    let mut reserved: Vec<Vec<(Tick, Tick)>> = vec![Vec::new(); instance.shop.machines.len()];
    for line in sequence.chunk_by(|a, b| a.machine == b.machine) {
        for (at, a) in line.iter().enumerate().filter(|(_, a)| failures[a.job] > 0) {
            let first = (at + 1).checked_sub(failures[a.job]);
            line[first.unwrap_or(0)..=at].iter().for_each(|before| is_restored[before.job] = true);
            reserved[a.machine].push((first.map_or(0, |first| line[first].start), a.end));
        }
    }
    for a in sequence.iter().filter(|a| is_restored[a.job]) {
        reserved[a.machine].push((a.start, a.end));
    }
    let mut chains = chains_of(instance, plan);
    for a in &plan.assignments {
        if reserved[a.machine].iter().any(|&(start, end)| a.start < end && start < a.end) {
            chains[a.job] = None;
        }
    }
    for job in (0..chains.len()).filter(|&job| is_restored[job]) {
        chains[job].clone_from(&originals[job]);
    }
    chains
}
