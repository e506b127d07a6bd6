//! `solve`: from an instance to a plan with a bound, anytime.

use std::sync::Arc;
use std::sync::atomic::AtomicBool;
use std::time::{Duration, Instant};

use crate::bound::{Bound, Proof};
use crate::conflict::{self, Conflict, Found, Limits};
use crate::greedy;
use crate::makespan;
use crate::place::Placer;
use crate::run::{Rounds, Run, Watch};
use crate::search::Search;
use crate::state::State;
use crate::{Fen, Fixed, Instance, Malformed, Plan, Priced, Prices, verify};

/// Tries to send a moved operation home, or to make it worth its move.
const TRIES_PER_MOVE: usize = 100;

/// How to solve.
#[derive(Clone, Debug)]
pub struct Options {
    /// Wall-clock limit.
    pub time_limit: Duration,
    /// Limit on search tries; with it the result depends on nothing but the instance and the seed.
    pub iterations: Option<u64>,
    /// Threads to use, at least 1.
    pub threads: usize,
    /// Seed of the search.
    pub seed: u64,
    /// A plan to start from. What of it no longer holds is repaired.
    pub incumbent: Option<Plan>,
    /// A plan that was found for the same shop a moment ago. As much of it as goes with the rest of the
    /// incumbent is taken over before the search begins.
    pub hint: Option<Plan>,
    /// What moving an operation against the incumbent weighs, in fen.
    pub stability: Fen,
    /// What moving an operation against the incumbent must save at least, in fen. The search is free to move it for less, unless
    /// that weighs as much, and in the end it goes back.
    pub worth: Fen,
    /// Set from outside to stop early.
    pub cancel: Arc<AtomicBool>,
    /// Run the solver's threads at the lowest scheduling priority.
    pub idle_priority: bool,
    /// A part to do without, to see what it is good for. Flexible job shops have no such parts.
    pub without: Option<Part>,
}

/// A part of the solver that others can do without.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Part {
    /// Removing and reinserting, under annealing.
    Search,
    /// Assembling a plan from the chains that search and bound have met, by integer programming.
    Master,
    /// Pricing machine time for a better bound than what each job costs by itself.
    Bound,
}

impl Options {
    pub(crate) fn searches(&self) -> bool {
        self.without != Some(Part::Search)
    }

    /// The bound of an instance, to be worked at until the watch is over.
    pub(crate) fn bound<'a>(&self, instance: &'a Instance, watch: Watch<'a>) -> Bound<'a> {
        match self.without {
            Some(Part::Bound) => Bound::plain(instance),
            _ => Bound::new(instance).watched(watch),
        }
    }

    /// Whether the master takes part. What it assembles moves much, so that where moves weigh it gains nothing.
    pub(crate) fn assembles(&self) -> bool {
        self.without != Some(Part::Master) && self.stability == 0
    }
}

impl Default for Options {
    fn default() -> Options {
        Options {
            time_limit: Duration::from_secs(10),
            iterations: None,
            threads: 1,
            seed: 1,
            incumbent: None,
            hint: None,
            stability: 0,
            worth: 0,
            cancel: Arc::default(),
            idle_priority: false,
            without: None,
        }
    }
}

/// Where a solve stands.
#[derive(Clone, Copy, Debug)]
pub struct Progress {
    /// Time since the start.
    pub elapsed: Duration,
    /// Cost of the best plan so far.
    pub cost: Fen,
    /// Promised jobs that it leaves out; it is no plan before there are none.
    pub missing: usize,
    /// The bound so far.
    pub bound: Fen,
    /// Search tries so far.
    pub iterations: u64,
    /// What found the best plan.
    pub found_by: &'static str,
}

/// A plan, what it costs, and how much better any plan could be.
#[derive(Clone, Debug)]
pub struct Solution {
    /// The plan, with its objective and bound filled in.
    pub plan: Plan,
    /// Its cost in parts.
    pub priced: Priced,
    /// Its cost, or its makespan.
    pub cost: Fen,
    /// No plan costs less.
    pub bound: Fen,
    /// What machine time is worth where the bound comes from.
    pub prices: Prices,
    /// What found it.
    pub found_by: &'static str,
    /// Search tries made.
    pub iterations: u64,
    /// Operations that stand elsewhere than in the incumbent.
    pub moved: usize,
    /// Time taken.
    pub elapsed: Duration,
}

impl Solution {
    /// How far the bound lies below the cost, as a share of the cost.
    pub fn gap(&self) -> f64 {
        if self.cost == 0 { 0.0 } else { (self.cost - self.bound) as f64 / self.cost as f64 }
    }
}

/// Why there is no plan.
#[derive(Clone, Debug, thiserror::Error)]
pub enum SolveError {
    /// The instance is not one.
    #[error("malformed instance: {0}")]
    Malformed(#[from] Malformed),
    /// No plan that keeps these promised jobs was found.
    #[error("no plan was found that keeps the promised jobs {}: {conflict}", .jobs.join(", "))]
    Unkeepable {
        /// Their ids.
        jobs: Vec<String>,
        /// A set of promised or frozen jobs, as small as was found, that cannot be kept together.
        conflict: Box<Conflict>,
        /// The best plan without them: they are in neither of its lists.
        plan: Box<Plan>,
    },
    /// It was cancelled before every promised job had been given a place.
    #[error("cancelled before every promised job had a place: {missing} are without")]
    Cancelled {
        /// How many had none.
        missing: usize,
    },
    /// The solver's own plan fails the checker; a defect.
    #[error("the solver made a plan that breaks a rule: {0}")]
    Broken(String),
}

/// Finds a plan and a bound within the options' limits. `progress` is called at each improvement.
pub fn solve(
    instance: &Instance,
    options: &Options,
    mut progress: impl FnMut(Progress),
) -> Result<Solution, SolveError> {
    let started = Instant::now();
    instance.check()?;
    lower_priority(options);
    if instance.is_flexible_job_shop() {
        return makespan::solve(instance, options, started, progress);
    }
    let (asked, weighed) = (instance, instance.weighed()?);
    let instance = weighed.as_ref();
    let watch = Watch { started, limit: options.time_limit, cancel: &options.cancel };
    let (state, found_by) = start(instance, options, watch);
    let (cost, missing) = (state.cost(), state.missing() as usize);
    if missing > 0 && watch.is_cancelled() {
        return Err(SolveError::Cancelled { missing });
    }
    progress(Progress { elapsed: started.elapsed(), cost, missing, bound: 0, iterations: 0, found_by });
    let rounds = Rounds::expecting(0.0, instance.jobs.len());
    let mut run = Run {
        rounds,
        round: 0,
        asked,
        instance,
        options,
        watch,
        best: state.weight(),
        found_by,
        checked: None,
        progress: &mut progress,
    };
    let mut search = Search::new(state, options.seed);
    let proof = match (options.iterations, options.threads) {
        (Some(tries), _) => run.counted(&mut search, tries),
        (None, 0 | 1) => run.sliced(&mut search),
        (None, _) => run.parallel(&mut search),
    };
    let (found_by, checked) = (run.found_by, run.checked);
    let checked = checked.unwrap_or_else(|| Checked::new(asked, &search));
    let solution = finish(asked, options, &search, checked, (proof, found_by), started)?;
    match &options.incumbent {
        // What the search has overlooked, and was found after it, is not in its state.
        Some(incumbent)
            if options.worth > options.stability && solution.moved > 0 && search.best_missing() == 0 =>
        {
            let Solution { bound, prices, found_by, iterations, moved, .. } = solution;
            let homewards = send_home(search.best_state(), incumbent, options, moved);
            let (iterations, moved) = (iterations + homewards.tries, homewards.best_moved());
            let (checked, proof) = (Checked::new(asked, &homewards), Proof { bound, prices });
            told(asked, checked, (proof, found_by), (iterations, moved), started)
        }
        _ => Ok(solution),
    }
}

/// A search in which moves weigh what they have to be worth, from a plan that was found without: what has moved for less goes
/// back where it stood, and all of it if that is best. It takes a tenth of the time again.
fn send_home<'a>(mut found: State<'a>, incumbent: &Plan, options: &Options, moved: usize) -> Search<'a> {
    let instance = found.instance;
    let mut stood = State::load(instance, chains_of(instance, incumbent));
    [&mut found, &mut stood].into_iter().for_each(|state| state.anchor(incumbent, options.worth));
    let watch = Watch { started: Instant::now(), limit: options.time_limit / 10, cancel: &options.cancel };
    let mut search = Search::new(found, options.seed);
    for _ in 0..TRIES_PER_MOVE * moved {
        if options.iterations.is_none() && watch.is_over() {
            break;
        }
        search.attempt(1.0);
    }
    if stood.weight() <= search.best_weight() { Search::new(stood, options.seed) } else { search }
}

/// The best plan and what the checker says of it.
pub(crate) struct Checked {
    plan: Plan,
    verdict: Result<Priced, Vec<crate::Violation>>,
}

impl Checked {
    pub(crate) fn new(instance: &Instance, search: &Search<'_>) -> Checked {
        let plan = search.best_plan();
        let verdict = verify(instance, &plan);
        Checked { plan, verdict }
    }
}

/// Gives way to everything else on the machine, where that is asked for. Linux keeps the priority by
/// thread, so this is called on each.
///
/// To be nice is not enough: a core with a nice thread counts as busy, so that threads that wake up queue on the other cores.
/// One with only `SCHED_IDLE` threads counts as free.
pub(crate) fn lower_priority(options: &Options) {
    use thread_priority::{NormalThreadSchedulePolicy, ThreadPriority, ThreadSchedulePolicy};
    #[cfg(target_os = "linux")]
    let policy = ThreadSchedulePolicy::Normal(NormalThreadSchedulePolicy::Idle);
    #[cfg(not(target_os = "linux"))]
    let policy = ThreadSchedulePolicy::Normal(NormalThreadSchedulePolicy::Other);
    if options.idle_priority {
        let thread = thread_priority::thread_native_id();
        // Failing to be modest is no reason to fail.
        let _ = thread_priority::set_thread_priority_and_policy(thread, ThreadPriority::Min, policy);
    }
}

/// The best of the starting plans.
fn start<'a>(instance: &'a Instance, options: &Options, watch: Watch<'_>) -> (State<'a>, &'static str) {
    let order = greedy::insertion_order(instance);
    let must = greedy::must_keep(instance, &order);
    let fill = |state: &mut State<'_>| {
        let placer = &mut Placer::default();
        // Without the promised jobs it is no plan, so they get their places though the time be up.
        greedy::insert_all(state, placer, &order[..must], &|| watch.is_cancelled());
        greedy::insert_all(state, placer, &order[must..], &|| watch.is_over());
    };
    if let Some(incumbent) = &options.incumbent {
        let stands = chains_of(instance, incumbent);
        let fitted = options.hint.as_ref().map(|hint| chains_of(instance, hint));
        let fitted = fitted.map(|hint| (State::fitted(instance, &stands, hint), "hint"));
        let starts = fitted.into_iter().chain([(State::load(instance, stands), "incumbent")]);
        let mended = starts.map(|(mut state, name)| {
            state.anchor(incumbent, options.stability);
            fill(&mut state);
            (state, name)
        });
        if let Some(best) = mended.min_by_key(|(state, _)| state.weight()) {
            return best;
        }
    }
    let mut inserted = State::load(instance, greedy::frozen_chains(instance));
    fill(&mut inserted);
    let chains = greedy::first_come(instance, &|| watch.is_over());
    if watch.is_over() {
        return (inserted, "insertion");
    }
    let first_come = State::load(instance, chains);
    match first_come.weight() < inserted.weight() {
        true => (first_come, "first come"),
        false => (inserted, "insertion"),
    }
}

/// The places of a plan's whole jobs; frozen operations where they are frozen.
pub(crate) fn chains_of(instance: &Instance, plan: &Plan) -> Vec<Option<Vec<Fixed>>> {
    let mut places: Vec<Vec<Option<Fixed>>> =
        instance.jobs.iter().map(|job| vec![None; job.ops.len()]).collect();
    for a in &plan.assignments {
        if let Some(place) = places.get_mut(a.job).and_then(|job| job.get_mut(a.op)) {
            let known = instance.jobs[a.job].ops[a.op].mode_on(a.machine).is_some();
            *place = known.then_some(Fixed { machine: a.machine, start: a.start });
        }
    }
    for (job, places) in instance.jobs.iter().zip(&mut places) {
        for (op, place) in job.ops.iter().zip(places) {
            *place = op.fixed.or(*place);
        }
    }
    places.into_iter().map(|chain| chain.into_iter().collect()).collect()
}

fn finish(
    instance: &Instance,
    options: &Options,
    search: &Search<'_>,
    mut checked: Checked,
    found: (Proof, &'static str),
    started: Instant,
) -> Result<Solution, SolveError> {
    let plan = &mut checked.plan;
    if search.best_missing() > 0 {
        let (missing, rejected): (Vec<usize>, Vec<usize>) =
            plan.rejected.iter().partition(|&&j| instance.jobs[j].rejection_cost.is_none());
        let time_limit = options.iterations.is_none().then_some(options.time_limit);
        let state = search.best_state();
        match conflict::find(&state, &missing, &Limits::after(time_limit, &options.cancel)) {
            Found::Kept(chains) => {
                // The search had overlooked that way; the rest goes in beside it.
                let mut kept = State::load(state.instance, chains);
                kept.anchor_like(&state);
                let order = greedy::insertion_order(instance);
                greedy::insert_all(&mut kept, &mut Placer::default(), &order, &|| false);
                if kept.missing() > 0 {
                    return Err(SolveError::Broken(
                        "jobs that were kept alone are not kept among others".into(),
                    ));
                }
                let plan = kept.plan();
                let verdict = verify(instance, &plan);
                let (checked, moved) = (Checked { plan, verdict }, kept.moved() as usize);
                return told(instance, checked, (found.0, "conflict"), (search.tries, moved), started);
            }
            Found::Conflict(conflict) => {
                plan.rejected = rejected;
                let jobs = missing.into_iter().map(|j| instance.jobs[j].id.clone()).collect();
                let (conflict, plan) = (Box::new(conflict), Box::new(checked.plan));
                return Err(SolveError::Unkeepable { jobs, conflict, plan });
            }
        }
    }
    let moved = if options.incumbent.is_some() { search.best_moved() } else { 0 };
    let solution = told(instance, checked, found, (search.tries, moved), started)?;
    assert_eq!(solution.cost, search.best_cost(), "what the search reckons and what the checker does");
    Ok(solution)
}

/// The solution that a checked plan is.
fn told(
    instance: &Instance,
    Checked { mut plan, verdict }: Checked,
    (proof, found_by): (Proof, &'static str),
    (iterations, moved): (u64, usize),
    started: Instant,
) -> Result<Solution, SolveError> {
    let broken = |violations: Vec<crate::Violation>| {
        let first: Vec<String> = violations.iter().take(3).map(ToString::to_string).collect();
        SolveError::Broken(first.join("; "))
    };
    let priced = verdict.map_err(broken)?;
    let cost = priced.objective(instance.objective);
    plan.objective = Some(cost);
    let (bound, prices, elapsed) = (proof.bound.min(cost), proof.prices, started.elapsed());
    plan.bound = Some(bound);
    Ok(Solution { plan, priced, cost, bound, prices, found_by, iterations, moved, elapsed })
}

#[cfg(test)]
mod tests {
    use std::sync::atomic::Ordering;

    use super::*;
    use crate::{Assignment, Calendar, Job, Machine, Mode, Op, SetupMatrix, Shop, Tick, tiny};

    fn counted(iterations: u64, threads: usize) -> Options {
        Options {
            iterations: Some(iterations),
            threads,
            time_limit: Duration::from_secs(3600),
            ..Options::default()
        }
    }

    #[test]
    fn counted_tries_come_to_their_end_where_there_is_no_job() {
        let instance = Instance { jobs: Vec::new(), ..tiny::instance(0, 3, 2, 24) };
        let options = Options { iterations: Some(20), ..Options::default() };
        let solution = solve(&instance, &options, |_| ()).unwrap();
        assert_eq!((solution.iterations, solution.cost), (20, 0), "it is the clock that has ended them");
    }

    #[test]
    fn the_optimum_lies_between_bound_and_plan() {
        let (mut optimal, mut tight, mut sum) = (0, 0, (0, 0));
        for seed in 0..300 {
            let instance = match seed % 2 {
                0 => tiny::instance(seed, 3, 2, 24),
                _ => tiny::rich(seed, 3, 2, 24),
            };
            let optimum = tiny::optimum(&instance);
            let solution = solve(&instance, &counted(3000, 1), |_| ()).unwrap();
            assert!(
                solution.bound <= optimum,
                "seed {seed}: bound {} above optimum {optimum}",
                solution.bound
            );
            assert!(solution.cost >= optimum, "seed {seed}: plan {} below optimum {optimum}", solution.cost);
            optimal += usize::from(solution.cost == optimum);
            tight += usize::from(solution.bound == optimum);
            sum = (sum.0 + solution.bound, sum.1 + optimum);
        }
        assert!(optimal >= 265, "the search finds tiny optima: {optimal} of 300");
        assert!(tight >= 20 && 10 * sum.0 >= 6 * sum.1, "the bound is of use: {tight} tight, {sum:?}");
    }

    #[test]
    fn promised_work_and_a_makespan_are_bounded_from_below_too() {
        let (mut tight, mut unkeepable) = (0, 0);
        for seed in 0..200 {
            let mut instance = tiny::rich(seed, 3, 2, 24);
            let makespan = 1 + seed as i64 % 9;
            instance.objective = match seed % 2 {
                0 => crate::Objective { makespan, ..crate::Objective::MAKESPAN },
                _ => crate::Objective { makespan, ..crate::Objective::COST },
            };
            instance.jobs.iter_mut().skip(seed as usize % 2).for_each(|job| job.rejection_cost = None);
            let optimum = tiny::optimum(&instance);
            match solve(&instance, &counted(1000, 1), |_| ()) {
                Ok(solution) => {
                    let (bound, cost) = (solution.bound, solution.cost);
                    assert!(bound <= optimum && optimum <= cost, "seed {seed}: {bound} {optimum} {cost}");
                    tight += usize::from(bound == optimum);
                }
                Err(SolveError::Unkeepable { conflict, .. }) => {
                    assert!(optimum == Fen::MAX || !conflict.proven, "seed {seed}: {conflict}");
                    unkeepable += 1;
                }
                Err(other) => panic!("seed {seed}: {other}"),
            }
        }
        assert!(tight >= 5 && unkeepable < 150, "{tight} tight, {unkeepable} unkeepable");
    }

    #[test]
    fn a_seed_and_a_limit_give_one_result() {
        let instance = tiny::instance(7, 30, 3, 300);
        let one = solve(&instance, &counted(5000, 1), |_| ()).unwrap();
        for threads in [1, 2] {
            let again = solve(&instance, &counted(5000, threads), |_| ()).unwrap();
            assert_eq!((&again.plan, again.bound), (&one.plan, one.bound));
        }
    }

    #[test]
    fn every_try_is_priced_to_the_fen() {
        for seed in 0..60 {
            let mut instance = match seed % 3 {
                0 => tiny::instance(seed, 14, 3, 60),
                _ => tiny::rich(seed, 14, 3, 60),
            };
            instance.jobs.iter_mut().step_by(5).for_each(|job| job.rejection_cost = None);
            let instance = instance.weighed().unwrap().into_owned();
            let mut search = Search::new(State::empty(&instance), seed);
            if seed % 2 == 0 {
                let order = greedy::insertion_order(&instance);
                greedy::insert_all(&mut search.state, &mut Placer::default(), &order, &|| false);
                let incumbent = search.state.plan();
                search.state.anchor(&incumbent, 5);
            }
            for i in 0..1500 {
                let before = (search.state.weight(), search.state.plan());
                search.attempt(f64::from(i) / 1500.0);
                let after = State::load(&instance, chains_of(&instance, &search.state.plan()));
                assert_eq!(after.cost(), search.state.cost(), "seed {seed}, try {i}");
                assert_eq!(after.lines, search.state.lines, "seed {seed}, try {i}");
                if search.state.weight() == before.0 {
                    continue;
                }
                let mut plan = search.state.plan();
                plan.rejected.retain(|&j| instance.jobs[j].rejection_cost.is_some());
                if search.state.missing() == 0 {
                    let priced = verify(&instance, &plan).unwrap();
                    assert_eq!(priced.objective(instance.objective), search.state.cost());
                }
            }
        }
    }

    #[test]
    fn an_incumbent_is_repaired_where_it_no_longer_holds() {
        let (mut moved, mut touched) = (0, 0);
        for seed in 0..40 {
            let mut instance = tiny::instance(seed, 12, 3, 80);
            let first = solve(&instance, &counted(500, 1), |_| ()).unwrap();
            let kept = &first.plan.assignments;
            let machine = &mut instance.shop.machines[0];
            let windows =
                machine.calendar.windows().iter().filter(|w| w.0 < 20 || w.0 > 40).copied().collect();
            machine.calendar = Calendar::new(windows).unwrap();
            let options =
                Options { incumbent: Some(first.plan.clone()), stability: 1 << 20, ..counted(300, 1) };
            let second = solve(&instance, &options, |_| ()).unwrap();
            let place = |a: &Assignment| (a.job, a.op, a.machine, a.start);
            let stays = |a: &&Assignment| second.plan.assignments.iter().any(|b| place(b) == place(a));
            assert_eq!(second.moved, kept.len() - kept.iter().filter(stays).count(), "seed {seed}");
            let hit: Vec<usize> = kept
                .iter()
                .filter(|a| a.machine == 0 && (20..=43).contains(&a.start))
                .map(|a| a.job)
                .collect();
            moved += second.moved;
            touched += kept.iter().filter(|a| hit.contains(&a.job)).count();
        }
        assert!(moved <= touched, "{moved} moved, {touched} touched");
    }

    #[test]
    fn promises_that_cannot_be_kept_are_named() {
        let mut instance = tiny::instance(3, 6, 2, 40);
        instance.jobs[2].rejection_cost = None;
        instance.jobs[2].deadline = Some(instance.jobs[2].release);
        match solve(&instance, &counted(200, 1), |_| ()) {
            Err(SolveError::Unkeepable { jobs, conflict, .. }) => {
                assert_eq!((&jobs, &conflict.ids), (&vec!["J2".to_owned()], &jobs));
                assert!(conflict.proven && conflict.minimal, "{conflict:?}");
                let told = conflict.to_string();
                assert!(told.starts_with("J2 cannot be kept, even alone: it ends on day 1"), "{told}");
            }
            other => panic!("{other:?}"),
        }
    }

    #[test]
    fn without_time_promises_alone_get_their_places_and_cancelled_none_does() {
        for (seed, threads) in (0..20).flat_map(|seed| [(seed, 1), (seed, 2)]) {
            let mut instance = tiny::instance(seed, 12, 3, 200);
            let time_limit = Duration::ZERO;
            let options = || Options { time_limit, threads, ..Options::default() };
            let nothing = solve(&instance, &options(), |_| ()).unwrap();
            assert_eq!(nothing.plan.rejected.len(), 12, "seed {seed}");
            let may = solve(&instance, &counted(500, 1), |_| ()).unwrap().plan.assignments[0].job;
            instance.jobs[may].rejection_cost = None;
            let kept = solve(&instance, &options(), |_| ()).unwrap();
            assert_eq!((kept.priced.accepted, kept.plan.rejected.len()), (1, 11), "seed {seed}");
            let cancelled = options();
            cancelled.cancel.store(true, Ordering::Relaxed);
            let refused = solve(&instance, &cancelled, |_| ());
            assert!(matches!(refused, Err(SolveError::Cancelled { missing: 1 })), "seed {seed}: {refused:?}");
        }
    }

    #[test]
    fn a_broken_promise_is_mended_by_moving_others() {
        let (mut mended, mut broken, mut more) = (0, 0, 0);
        for seed in 0..180 {
            let mut instance = tiny::instance(seed, 20, 3, 200);
            let plan = solve(&instance, &counted(2000, 1), |_| ()).unwrap().plan;
            for j in (0..14).filter(|j| !plan.rejected.contains(j)) {
                instance.jobs[j].rejection_cost = None;
            }
            // The machine fails for what would have been its first work.
            let Some(first) = plan.assignments.iter().filter(|a| a.machine == 0).map(|a| a.end).min() else {
                continue;
            };
            let calendar = &mut instance.shop.machines[0].calendar;
            let left = calendar.windows().iter().map(|w| (w.0.max(first), w.1)).filter(|w| w.0 < w.1);
            *calendar = Calendar::new(left.collect()).unwrap();
            let mut missing = Vec::new();
            let options = Options { incumbent: Some(plan), stability: 1 << 10, ..counted(3000, 1) };
            let _ = solve(&instance, &options, |p| missing.push(p.missing));
            assert!(missing.is_sorted_by(|a, b| a >= b), "seed {seed}: {missing:?}");
            let mut afresh = usize::MAX;
            let _ = solve(&instance, &counted(3000, 1), |p| afresh = p.missing);
            let last = missing.last().copied().unwrap_or(0);
            broken += usize::from(missing[0] > 0);
            mended += usize::from(last < missing[0]);
            more += last.saturating_sub(afresh);
        }
        assert!(
            broken >= 10 && mended >= 10 && more <= 1,
            "{mended} mended of {broken}, {more} more than afresh"
        );
    }

    #[test]
    fn where_moves_weigh_much_promises_are_kept_all_the_same_and_few_move() {
        let (mut displaced, mut lost, mut moved, mut planned) = (0, 0, 0, 0);
        for seed in 0..4 {
            let mut instance = tiny::instance(seed, 110, 6, 400);
            let mut first = Search::new(State::empty(&instance), seed);
            (0..1000).for_each(|i| _ = first.attempt(f64::from(i) / 1e3));
            let plan = first.best_plan();
            for j in (0..110).filter(|j| !plan.rejected.contains(j)) {
                instance.jobs[j].rejection_cost = None;
            }
            let calendar = &mut instance.shop.machines[0].calendar;
            let (from, until) = (100, 180);
            let left = calendar.windows().iter().flat_map(|w| [(w.0, w.1.min(from)), (w.0.max(until), w.1)]);
            *calendar = Calendar::new(left.filter(|w| w.0 < w.1).collect()).unwrap();
            let mut state = State::load(&instance, chains_of(&instance, &plan));
            state.anchor(&plan, 1 << 20);
            displaced += state.missing();
            let mut search = Search::new(state, seed);
            (0..4000).for_each(|_| _ = search.attempt(0.5));
            lost += search.best_missing();
            moved += search.best_moved();
            planned += plan.assignments.len();
        }
        // Six and more are lost where broken promises do not go first, or moves are not let go of for them.
        assert!(displaced > 60 && lost <= 4, "{lost} of {displaced} lost");
        assert!(2 * planned > 3 * moved, "{moved} moved of {planned}");
    }

    /// Five jobs that fill a machine, each as dear to leave out as any job can be, and a promised one as long as all.
    #[test]
    fn a_promise_is_kept_whatever_the_others_cost() {
        let job = |id: String, duration: Tick, rejection_cost: Option<Fen>| {
            let op = Op { modes: vec![Mode { machine: 0, duration, ..Mode::default() }], ..Op::default() };
            Job { id, due: 50, deadline: Some(50), rejection_cost, ops: vec![op], ..Job::default() }
        };
        let machine = Machine { calendar: Calendar::always(50), ..Machine::default() };
        let shop = Shop {
            plants: vec!["P".into()],
            transport: vec![vec![0]],
            transport_cost: vec![vec![0]],
            setups: vec![SetupMatrix::free(1)],
            machines: vec![machine],
            ..Shop::default()
        };
        let mut jobs: Vec<Job> = (0..5).map(|i| job(format!("J{i}"), 10, Some(1000))).collect();
        jobs.push(job("promised".into(), 50, None));
        let instance = Instance { tick_seconds: 60, horizon: 50, shop, jobs, ..Instance::default() };
        instance.check().unwrap();
        let stand = (0..5).map(|i| Some(vec![Fixed { machine: 0, start: 10 * i }]));
        let mut search = Search::new(State::load(&instance, stand.chain([None]).collect()), 1);
        assert_eq!((search.best_missing(), search.best_cost()), (1, 0));
        (0..5000).for_each(|_| _ = search.attempt(0.5));
        assert_eq!((search.best_missing(), search.best_cost()), (0, 5000));
    }

    #[test]
    fn a_hint_is_taken_over_as_far_as_it_fits() {
        let (mut gained, mut lost) = (0, 0);
        for seed in 0..60 {
            let mut instance = tiny::instance(seed, 14, 3, 100);
            let first = solve(&instance, &counted(0, 1), |_| ()).unwrap();
            let better = solve(&instance, &counted(2000, 1), |_| ()).unwrap();
            // Meanwhile a job more has come, and stands in the way.
            let mut incumbent = first.plan.clone();
            let mut late = instance.jobs[seed as usize % 14].clone();
            late.id = "late".into();
            let mut placer = Placer::default();
            instance.jobs.push(late);
            let mut state = State::load(&instance, chains_of(&instance, &incumbent));
            if !state.insert_best(&mut placer, 14, Fen::MAX.into()) {
                continue;
            }
            incumbent = state.plan();
            let before = verify(&instance, &incumbent).unwrap().total();
            let options = Options { incumbent: Some(incumbent), hint: Some(better.plan), ..counted(0, 1) };
            let fitted = solve(&instance, &options, |_| ()).unwrap();
            assert!(fitted.cost <= before, "seed {seed}: never worse than what stands");
            gained += before - fitted.cost;
            lost += (first.cost - better.cost) - (before - fitted.cost);
        }
        assert!(gained > 2 * lost.max(0), "gained {gained}, lost {lost}");
    }

    #[test]
    fn nothing_moves_for_less_than_it_is_worth() {
        const WORTH: Fen = 3;
        let (mut moved, mut spared) = (0, 0);
        for seed in 0..40 {
            let instance = match seed % 2 {
                0 => tiny::instance(seed, 14, 3, 300),
                _ => tiny::rich(seed, 14, 3, 100),
            };
            let first = solve(&instance, &counted(0, 1), |_| ()).unwrap();
            let free = Options { incumbent: Some(first.plan.clone()), ..counted(2000, 1) };
            let thrifty = Options { worth: WORTH, ..free.clone() };
            let [free, thrifty] = [free, thrifty].map(|options| solve(&instance, &options, |_| ()).unwrap());
            let fewer = free.moved as i64 - thrifty.moved as i64;
            assert!(
                thrifty.cost <= free.cost + WORTH * fewer,
                "seed {seed}: {fewer} stay, and cost too much"
            );
            let saved = first.cost - thrifty.cost;
            assert!(saved >= WORTH * thrifty.moved as i64, "seed {seed}: moves for less than they are worth");
            (moved, spared) = (moved + free.moved as i64, spared + fewer);
        }
        assert!(spared > moved / 4, "{spared} of {moved} stay where they were");
    }

    #[test]
    fn the_master_improves_plans_without_a_search() {
        let mut improved = 0;
        for seed in 0..6 {
            let instance = tiny::instance(seed, 40, 3, 400);
            let first = solve(&instance, &counted(0, 1), |_| ()).unwrap();
            let time_limit = Duration::from_secs(2);
            let alone = Options { threads: 2, time_limit, without: Some(Part::Search), ..Options::default() };
            let enough = alone.cancel.clone();
            let is_better = |now: Progress| enough.store(now.cost < first.cost, Ordering::Relaxed);
            let alone = solve(&instance, &alone, is_better).unwrap();
            assert!(alone.cost <= first.cost && alone.iterations == 0, "seed {seed}");
            improved += usize::from(alone.cost < first.cost && alone.found_by == "master");
        }
        assert!(improved >= 3, "{improved} of 6 improved");
    }

    #[test]
    fn a_cancelled_solve_returns_at_once() {
        let instance = tiny::instance(5, 40, 3, 400);
        for threads in [1, 2] {
            let options = Options { threads, time_limit: Duration::from_secs(60), ..Options::default() };
            let cancel = options.cancel.clone();
            let canceller = std::thread::spawn(move || {
                std::thread::sleep(Duration::from_millis(300));
                cancel.store(true, Ordering::Relaxed);
                Instant::now()
            });
            let solution = solve(&instance, &options, |_| ()).unwrap();
            let late = canceller.join().unwrap().elapsed();
            assert!(solution.bound <= solution.cost);
            // `make bench-solver` measures how soon.
            assert!(late < Duration::from_secs(5), "cancelled {late:?} ago");
        }
    }
}
