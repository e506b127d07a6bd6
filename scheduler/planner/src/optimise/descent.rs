//! A descent that checks each step against the forecast.
//!
//! The search only estimates reserves. In a busy pool its moves form one group, which a single reserve can block. Small steps
//! save less, but each stands or falls alone.

use super::trial::{Tried, try_group};
use super::{Problem, SAVING_MIN_FEN};
use crate::view::Scratch;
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
    let Problem { instance, incumbent, .. } = problem;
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
