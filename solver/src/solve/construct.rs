//! The first stage of a solve: the plan that the search starts from.

use super::solution::SolveError;
use super::warm::WarmStart;
use crate::model::{Instance, chains_of};
use crate::place::Placer;
use crate::runtime::{Options, Progress, Timer};
use crate::search::{Search, State, greedy, rebase_until};

/// The greatest share of the time limit for rebasing the last solve's plan.
const RESUME_SHARE: f64 = 0.3;

/// Starts a search from the best initial plan, and reports that plan.
pub(super) fn construct<'a>(
    instance: &'a Instance,
    options: &Options,
    warm: &WarmStart,
    timer: Timer<'_>,
    progress: &mut dyn FnMut(Progress),
) -> Result<Search<'a>, SolveError> {
    let (state, found_by) = initial_plan(instance, options, timer);
    let resumed = resume(instance, options, warm, timer).filter(|resumed| resumed.score() < state.score());
    let (state, found_by) = resumed.map_or((state, found_by), |resumed| (resumed, "search"));
    let (cost, missing) = (state.cost(), state.missing() as usize);
    if missing > 0 && timer.is_cancelled() {
        return Err(SolveError::Cancelled { missing });
    }
    let elapsed = timer.started.elapsed();
    progress(Progress { elapsed, cost, missing, bound: 0, iterations: 0, found_by });
    Ok(Search::new(state, options.seed).started_by(found_by))
}

/// The best initial plan, and the name of its method.
fn initial_plan<'a>(
    instance: &'a Instance,
    options: &Options,
    timer: Timer<'_>,
) -> (State<'a>, &'static str) {
    let order = greedy::insertion_order(instance);
    let mandatory = greedy::mandatory_count(instance, &order);
    let fill = |state: &mut State<'_>| {
        let placer = &mut Placer::default();
        // A plan is infeasible without its promised jobs, so they are inserted even after the time limit.
        greedy::insert_all(state, placer, &order[..mandatory], &|| timer.is_cancelled());
        greedy::insert_all(state, placer, &order[mandatory..], &|| timer.is_over());
    };
    if let Some(incumbent) = &options.incumbent {
        let current = chains_of(instance, incumbent);
        let hinted = options.hint.as_ref().map(|hint| chains_of(instance, hint));
        let hinted = hinted.map(|hint| (State::with_hint(instance, &current, hint), "hint"));
        let starts = hinted.into_iter().chain([(State::load(instance, current), "incumbent")]);
        let repaired = starts.map(|(mut state, name)| {
            state.anchor(incumbent, options.stability);
            fill(&mut state);
            (state, name)
        });
        if let Some(best) = repaired.min_by_key(|(state, _)| state.score()) {
            return best;
        }
    }
    let mut inserted = State::load(instance, greedy::frozen_chains(instance));
    fill(&mut inserted);
    let chains = greedy::first_come_chains(instance, &|| timer.is_over());
    if timer.is_over() {
        return (inserted, "insertion");
    }
    let first_come = State::load(instance, chains);
    match first_come.score() < inserted.score() {
        true => (first_come, "first come"),
        false => (inserted, "insertion"),
    }
}

/// The last solve's best plan, rebased. With a move penalty the search stays near the incumbent, and starts there.
fn resume<'a>(
    instance: &'a Instance,
    options: &Options,
    warm: &WarmStart,
    timer: Timer<'_>,
) -> Option<State<'a>> {
    let incumbent = options.incumbent.as_ref().filter(|_| options.stability == 0)?;
    let recorded = warm.recorded_plan(instance, incumbent)?;
    let stop = || timer.is_cancelled() || timer.share() > RESUME_SHARE;
    let plan = rebase_until(instance, incumbent, &recorded, &stop)?;
    let mut state = State::from_plan(instance, &plan);
    state.anchor(incumbent, 0);
    Some(state)
}
