//! Whole solves on small random instances.

use std::sync::atomic::Ordering;
use std::time::Duration;

use millpool_solver::internals::{Placer, State, weighted};
use millpool_solver::*;

use crate::tiny;

fn counted(iterations: u64, threads: usize) -> Options {
    Options {
        iterations: Some(iterations),
        threads,
        time_limit: Duration::from_secs(3600),
        ..Options::default()
    }
}

/// Options for tests that look only at the plan. In a counted run the bound does not affect the search.
fn search_only(iterations: u64) -> Options {
    Options { without: Some(Part::Bound), ..counted(iterations, 1) }
}

/// Gives the bound the effort of `iterations`, and the search a tenth of them, which is enough for three jobs.
fn solve_tiny(instance: &Instance, iterations: u64) -> Result<Solution, SolveError> {
    let incumbent = Some(solve(instance, &search_only(iterations / 10), |_| ())?.plan);
    solve(instance, &Options { incumbent, without: Some(Part::Search), ..counted(iterations, 1) }, |_| ())
}

#[test]
fn counted_tries_come_to_their_end_where_there_is_no_job() {
    let instance = Instance { jobs: Vec::new(), ..tiny::instance(0, 3, 2, 24) };
    let solution = solve(&instance, &counted(20, 1), |_| ()).unwrap();
    assert_eq!((solution.iterations, solution.cost), (20, 0), "it is the clock that has ended them");
}

#[test]
fn the_optimum_lies_between_bound_and_plan() {
    check_optima(0);
}

#[test]
fn the_optimum_lies_between_bound_and_plan_with_pieces_and_waits() {
    check_optima(tiny::PIECES_AND_WAITS);
}

#[test]
fn the_optimum_lies_between_bound_and_plan_in_edge_cases() {
    check_optima(tiny::EDGE_CASES);
}

fn check_optima(first: u64) {
    let (mut optimal, mut tight, mut sum) = (0, 0, (0, 0));
    for seed in first..first + 300 {
        let instance = match seed % 2 {
            0 => tiny::instance(seed, 3, 2, 24),
            _ => tiny::rich(seed, 3, 2, 24),
        };
        let optimum = tiny::optimum(&instance);
        let solution = solve_tiny(&instance, 3000).unwrap();
        assert!(solution.bound <= optimum, "seed {seed}: bound {} above optimum {optimum}", solution.bound);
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
    check_makespans(0);
}

#[test]
fn promised_work_and_a_makespan_are_bounded_from_below_too_with_pieces_and_waits() {
    check_makespans(tiny::PIECES_AND_WAITS);
}

#[test]
fn promised_work_and_a_makespan_are_bounded_from_below_too_in_edge_cases() {
    check_makespans(tiny::EDGE_CASES);
}

fn check_makespans(first: u64) {
    let (mut tight, mut unkeepable) = (0, 0);
    for seed in first..first + 200 {
        let mut instance = tiny::rich(seed, 3, 2, 24);
        let makespan = 1 + seed as i64 % 9;
        instance.objective = match seed % 2 {
            0 => Objective { makespan, ..Objective::MAKESPAN },
            _ => Objective { makespan, ..Objective::COST },
        };
        instance.jobs.iter_mut().skip(seed as usize % 2).for_each(|job| job.rejection_cost = None);
        let optimum = tiny::optimum(&instance);
        match solve_tiny(&instance, 1000) {
            Ok(solution) => {
                let (bound, cost) = (solution.bound, solution.cost);
                assert!(bound <= optimum && optimum <= cost, "seed {seed}: {bound} {optimum} {cost}");
                tight += usize::from(bound == optimum);
            }
            Err(SolveError::Unkeepable { conflict, .. }) => {
                assert!(optimum == Fen::MAX || !conflict.in_any_company, "seed {seed}: {conflict}");
                let jobs = conflict.jobs.iter().map(|&j| instance.jobs[j].clone()).collect();
                let alone = tiny::optimum(&Instance { jobs, ..instance });
                assert!(alone == Fen::MAX || !conflict.proven, "seed {seed}: {conflict}");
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
fn an_incumbent_is_repaired_where_it_no_longer_holds() {
    let (mut moved, mut touched) = (0, 0);
    for seed in 0..40 {
        let mut instance = tiny::instance(seed, 12, 3, 80);
        let first = solve(&instance, &counted(500, 1), |_| ()).unwrap();
        let kept = &first.plan.assignments;
        let machine = &mut instance.shop.machines[0];
        let windows = machine.calendar.windows().iter().filter(|w| w.0 < 20 || w.0 > 40).copied().collect();
        machine.calendar = Calendar::new(windows).unwrap();
        let options = Options { incumbent: Some(first.plan.clone()), stability: 1 << 20, ..counted(300, 1) };
        let second = solve(&instance, &options, |_| ()).unwrap();
        let place = |a: &Assignment| (a.job, a.op, a.machine, a.start);
        let stays = |a: &&Assignment| second.plan.assignments.iter().any(|b| place(b) == place(a));
        assert_eq!(second.moved, kept.len() - kept.iter().filter(stays).count(), "seed {seed}");
        let hit: Vec<usize> =
            kept.iter().filter(|a| a.machine == 0 && (20..=43).contains(&a.start)).map(|a| a.job).collect();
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
            assert!(told.starts_with("J2 is infeasible, even alone: it ends on day 1"), "{told}");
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

/// The missing promises in each progress report of a counted search.
fn missing_while_searching(instance: &Instance, options: &Options) -> Vec<usize> {
    let mut missing = Vec::new();
    let _ = solve(instance, options, |progress| {
        missing.push(progress.missing);

        // Skip the conflict analysis, which may run until its time limit.
        if Some(progress.iterations) >= options.iterations {
            options.cancel.store(true, Ordering::Relaxed);
        }
    });
    missing
}

#[test]
fn a_broken_promise_is_mended_by_moving_others() {
    let (mut mended, mut broken, mut more) = (0, 0, 0);
    for seed in 0..180 {
        let mut instance = tiny::instance(seed, 20, 3, 200);
        let plan = solve(&instance, &search_only(2000), |_| ()).unwrap().plan;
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
        let options = Options { incumbent: Some(plan), stability: 1 << 10, ..search_only(3000) };
        let missing = missing_while_searching(&instance, &options);
        assert!(missing.is_sorted_by(|a, b| a >= b), "seed {seed}: {missing:?}");
        let last = missing.last().copied().unwrap_or(0);
        broken += usize::from(missing[0] > 0);
        mended += usize::from(last < missing[0]);
        if last > 0 {
            let afresh = missing_while_searching(&instance, &search_only(3000)).pop().unwrap();
            more += last.saturating_sub(afresh);
        }
    }
    assert!(
        broken >= 10 && mended >= 10 && more <= 1,
        "{mended} mended of {broken}, {more} more than afresh"
    );
}

#[test]
fn a_saving_that_was_not_taken_over_is_kept_for_the_next_solve() {
    let mut kept = 0;
    for seed in 0..20 {
        let mut instance = tiny::instance(seed, 14, 3, 100);
        let mut first = solve(&instance, &counted(0, 1), |_| ()).unwrap().plan;
        for (j, job) in instance.jobs.iter_mut().enumerate() {
            job.rejection_cost = first.rejected.contains(&j).then_some(0);
        }
        (first.objective, first.bound) = (None, None);
        let before = verify(&instance, &first).unwrap().total();
        let options = Options { incumbent: Some(first.clone()), ..counted(500, 1) };
        let best = solve(&instance, &options, |_| ()).unwrap().cost;
        let mut warm = WarmStart::default();
        warm.set_origin(1000);
        let unmoved =
            solve_warm(&instance, &Options { worth: 1 << 30, ..options }, &mut warm, |_| ()).unwrap();
        assert_eq!(unmoved.moved, 0, "seed {seed}");

        // Jobs are matched by id, not by position.
        instance.jobs.reverse();
        first
            .assignments
            .iter_mut()
            .map(|a| &mut a.job)
            .chain(&mut first.rejected)
            .for_each(|j| *j = 13 - *j);
        let options = Options { incumbent: Some(first), ..counted(0, 1) };
        let resumed = solve_warm(&instance, &options, &mut warm, |_| ()).unwrap().cost;
        assert!(resumed <= best, "seed {seed}: {resumed} after {best}");
        kept += usize::from(best < before);
    }
    assert!(kept >= 10, "{kept}");
}

#[test]
fn a_hint_is_taken_over_as_far_as_it_fits() {
    let (mut gained, mut lost) = (0, 0);
    for seed in 0..60 {
        let mut instance = tiny::instance(seed, 14, 3, 100);
        let first = solve(&instance, &counted(0, 1), |_| ()).unwrap();
        let better = solve(&instance, &search_only(2000), |_| ()).unwrap();
        // Meanwhile a job more has come, and stands in the way.
        let mut incumbent = first.plan.clone();
        let mut late = instance.jobs[seed as usize % 14].clone();
        late.id = "late".into();
        let mut placer = Placer::default();
        instance.jobs.push(late);
        let mut state = State::from_plan(&instance, &incumbent);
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
        let free = Options { incumbent: Some(first.plan.clone()), ..search_only(2000) };
        let thrifty = Options { worth: WORTH, ..free.clone() };
        let [free, thrifty] = [free, thrifty].map(|options| solve(&instance, &options, |_| ()).unwrap());
        let fewer = free.moved as i64 - thrifty.moved as i64;
        assert!(thrifty.cost <= free.cost + WORTH * fewer, "seed {seed}: {fewer} stay, and cost too much");
        let saved = first.cost - thrifty.cost;
        assert!(saved >= WORTH * thrifty.moved as i64, "seed {seed}: moves for less than they are worth");
        (moved, spared) = (moved + free.moved as i64, spared + fewer);
    }
    assert!(spared > moved / 4, "{spared} of {moved} stay where they were");
}

#[test]
fn a_small_instance_is_proven_optimal_and_the_solve_stops() {
    for (seed, threads) in (0..10).flat_map(|seed| [(seed, 1), (seed, 2)]) {
        let instance = tiny::instance(seed, 4, 2, 24);
        let options = Options { threads, time_limit: tiny::UNLIMITED, ..Options::default() };
        let solution = solve(&instance, &options, |_| ()).unwrap();
        let optimum = tiny::optimum(&instance);
        assert_eq!((solution.cost, solution.bound), (optimum, optimum), "seed {seed}");
        assert!(solution.solver_errors.is_empty());
    }
}

#[test]
fn a_constant_added_to_every_cost_does_not_change_the_search() {
    for seed in 0..10 {
        let instance = tiny::instance(seed, 20, 3, 150);
        let mut raised = instance.clone();
        for job in &mut raised.jobs {
            job.rejection_cost = job.rejection_cost.map(|cost| cost + 1_000_000 * job.ops.len() as Fen);
            job.ops.iter_mut().flat_map(|op| &mut op.modes).for_each(|mode| mode.cost += 1_000_000);
        }
        let options =
            Options { incumbent: Some(Plan::default()), without: Some(Part::Bound), ..counted(1000, 1) };
        let [plain, raised] =
            [instance, raised].map(|instance| solve(&instance, &options, |_| ()).unwrap().plan);
        assert_eq!(plain.assignments, raised.assignments, "seed {seed}");
    }
}

#[test]
fn a_cancelled_solve_returns_its_best_plan() {
    let instance = tiny::instance(5, 40, 3, 400);
    for threads in [1, 2] {
        // HiGHS cannot be interrupted, so it would outlive the test.
        let without = Some(Part::Master);
        let options = Options { threads, without, time_limit: tiny::UNLIMITED, ..Options::default() };
        let cancel = options.cancel.clone();
        let canceller = std::thread::spawn(move || {
            std::thread::sleep(Duration::from_millis(300));
            cancel.store(true, Ordering::Relaxed);
        });
        let solution = solve(&instance, &options, |_| ()).unwrap();
        canceller.join().unwrap();
        assert!(solution.bound <= solution.cost);
        verify(&instance, &solution.plan).unwrap();
    }
}

#[test]
fn a_weighed_instance_is_refused_where_its_costs_leave_the_range() {
    let mut instance = tiny::instance(1, 3, 2, 24);
    instance.jobs[0].tardiness_weight = FEN_MAX;
    instance.objective.tardiness = 2;
    let error = weighted(&instance).unwrap_err().to_string();
    assert!(error.contains("tardiness_weight") && error.contains("including its weight"), "{error}");
}
