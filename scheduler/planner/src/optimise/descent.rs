//! A descent that checks each step against the forecast.
//!
//! The search only estimates reserves. In a busy pool its moves form one group, which a single reserve can block. Small steps
//! save less, but each stands or falls alone.

use super::trial::{Tried, try_group};
use super::{Problem, SAVING_MIN_FEN};
use crate::cost::wait_fen_per_tick;
use crate::view::{Scratch, View};
use millpool_alliance::Move;
use millpool_solver as solver;
use std::cell::Cell;
use std::collections::BTreeSet;

const ITERATIONS_PER_JOB: usize = 30;
/// Limit on iterations times the modes of an average job.
const EFFORT_MAX: usize = 200_000;
/// Most steps that are tried on the state. With [`EFFORT_MAX`], it keeps a descent to about a second.
const TRIALS_MAX: usize = 1000;

/// Groups of moves that improve `state` one after the other and leave all reserves.
pub(super) fn steps(problem: &Problem, mut state: Scratch, seed: u64) -> Vec<Vec<Move>> {
    let instance = &with_planning_prices(problem, state.view());
    let incumbent = &problem.incumbent;
    let modes: usize = instance.jobs.iter().flat_map(|job| &job.ops).map(|op| op.modes.len()).sum();
    let jobs = instance.jobs.len();
    let mut iterations = 0..(ITERATIONS_PER_JOB * jobs).min(EFFORT_MAX * jobs / modes.max(1));
    let (mut steps, mut tried, trials) = (Vec::new(), BTreeSet::new(), Cell::new(0));
    let mut stop = || trials.get() == TRIALS_MAX || iterations.next().is_none();
    let mut approve = |moved: &[solver::Assignment]| {
        if !tried.insert(moved.to_vec()) {
            return false;
        }
        trials.set(tried.len());
        let moves: Vec<Move> = moved.iter().filter_map(|a| problem.move_to(a)).collect();
        match try_group(state.view(), &moves) {
            Ok(Tried { after, is_worthwhile: true, spenders, .. }) if spenders.is_empty() => {
                state = after;
                steps.push(moves);
                true
            }
            _ => false,
        }
    };
    if let Err(error) =
        solver::descend_checked(instance, incumbent, SAVING_MIN_FEN, seed, &mut stop, &mut approve)
    {
        tracing::warn!(%error, "the solver rejects the current plan");
    }
    tracing::debug!(trials = trials.get(), steps = steps.len(), "descent finished");
    steps
}

/// The problem's instance with the prices of waiting and machine time, so that the descent proposes
/// what the plan's cost accepts. It cannot follow the rise of a bid price, and counts half.
fn with_planning_prices(problem: &Problem, state: View<'_>) -> solver::Instance {
    let mut instance = problem.instance.clone();
    let fen_per_tick = problem.pool.bid_prices(state);

    for route in problem.incumbent.assignments.chunk_by(|a, b| a.job == b.job) {
        let job = &mut instance.jobs[route[0].job];
        if job.ops.iter().all(|op| op.fixed.is_some()) {
            continue;
        }

        // The wait takes the place of tardiness, so a job that is on time has to stay so.
        if route[route.len() - 1].end <= job.due {
            job.deadline = Some(job.deadline.map_or(job.due, |deadline| deadline.min(job.due)));
            job.tardiness_weight = 0;
        }
        job.due = 0;
        job.tardiness_weight += wait_fen_per_tick();

        for mode in job.ops.iter_mut().flat_map(|op| &mut op.modes) {
            mode.cost += fen_per_tick[mode.machine] * mode.duration / 2;
        }
    }
    instance
}
