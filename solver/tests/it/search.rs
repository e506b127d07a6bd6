//! The search's moves and incremental costs, checked against the verifier.

use millpool_solver::internals::{
    Bound, Placer, Random, Search, Sequences, State, free_setups, greedy, weighted, with_ties_sorted,
};
use millpool_solver::*;

use crate::tiny;

#[test]
fn every_iteration_is_priced_to_the_fen() {
    check_iterations(0);
}

#[test]
fn every_iteration_is_priced_to_the_fen_with_pieces_and_waits() {
    check_iterations(tiny::PIECES_AND_WAITS);
}

#[test]
fn every_iteration_is_priced_to_the_fen_in_edge_cases() {
    check_iterations(tiny::EDGE_CASES);
}

fn check_iterations(first: u64) {
    for seed in first..first + 60 {
        let mut instance = match seed % 3 {
            0 => tiny::instance(seed, 14, 3, 60),
            _ => tiny::rich(seed, 14, 3, 60),
        };
        instance.jobs.iter_mut().step_by(5).for_each(|job| job.rejection_cost = None);
        let instance = weighted(&instance).unwrap();
        let mut search = Search::new(State::empty(&instance), seed);
        if seed % 2 == 0 {
            let order = greedy::insertion_order(&instance);
            greedy::insert_all(&mut search.state, &mut Placer::default(), &order, &|| false);
            let incumbent = search.state.plan();
            search.state.anchor(&incumbent, 5);
        }
        for i in 0..1500 {
            let before = (search.state.score(), search.state.plan());
            search.attempt(f64::from(i) / 1500.0);
            let after = State::from_plan(&instance, &search.state.plan());
            assert_eq!(after.cost(), search.state.cost(), "seed {seed}, try {i}");
            assert_eq!(
                with_ties_sorted(&after.lines),
                with_ties_sorted(&search.state.lines),
                "seed {seed}, try {i}"
            );
            if search.state.score() == before.0 {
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
fn where_moves_weigh_much_promises_are_kept_all_the_same_and_few_move() {
    let (mut displaced, mut lost, mut moved, mut planned) = (0, 0, 0, 0);
    // The plans are stored, because a better search packs in more promises and so changes how many can be saved.
    for (seed, line) in (0..).zip(include_str!("../data/before-breakdown.jsonl").lines()) {
        let mut instance = tiny::instance(seed, 110, 6, 400);
        let mut plan = Plan::default();
        for (job, op, machine, start, end) in serde_json::from_str::<Vec<_>>(line).unwrap() {
            plan.assignments.push(Assignment { job, op, machine, start, end });
        }
        plan.rejected = (0..110).filter(|&j| plan.assignments.iter().all(|a| a.job != j)).collect();
        for j in (0..110).filter(|j| !plan.rejected.contains(j)) {
            instance.jobs[j].rejection_cost = None;
        }
        let calendar = &mut instance.shop.machines[0].calendar;
        let (from, until) = (100, 180);
        let left = calendar.windows().iter().flat_map(|w| [(w.0, w.1.min(from)), (w.0.max(until), w.1)]);
        *calendar = Calendar::new(left.filter(|w| w.0 < w.1).collect()).unwrap();
        let mut state = State::from_plan(&instance, &plan);
        state.anchor(&plan, 1 << 20);
        displaced += state.missing();
        let mut search = Search::new(state, seed);
        (0..4000).for_each(|_| _ = search.attempt(0.5));
        lost += search.best_missing();
        moved += search.best_moved();
        planned += plan.assignments.len();
    }
    // At least six are lost if broken promises do not come first, or if their repair is allowed no extra moves.
    assert!(displaced > 60 && lost <= 4, "{lost} of {displaced} lost");
    assert!(2 * planned > 3 * moved, "{moved} moved of {planned}");
}

/// Five jobs with a high rejection cost fill a machine, and a promised job needs all of its time.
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
        setups: vec![free_setups(1)],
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
fn rebasing_delays_the_work_behind_an_overrun_and_nothing_else() {
    let job = |j: usize| {
        let op = Op { modes: vec![Mode { machine: 0, duration: 10, ..Mode::default() }], ..Op::default() };
        Job { id: format!("J{j}"), due: 200, ops: vec![op], ..Job::default() }
    };
    let shop = Shop {
        plants: vec!["P".into()],
        transport: vec![vec![0]],
        transport_cost: vec![vec![0]],
        setups: vec![free_setups(1)],
        machines: vec![Machine { calendar: Calendar::always(200), ..Machine::default() }],
        ..Shop::default()
    };
    let jobs = (0..5).map(job).collect();
    let mut instance = Instance { tick_seconds: 60, horizon: 200, shop, jobs, ..Instance::default() };
    instance.jobs[0].ops[0].fixed = Some(Fixed { machine: 0, start: 3 });
    let plan = |starts: [Tick; 5]| {
        let assign = |(job, start)| Assignment { job, op: 0, machine: 0, start, end: start + 10 };
        Plan { assignments: (0..).zip(starts).map(assign).collect(), ..Plan::default() }
    };
    let rebased = rebase(&instance, &plan([3, 60, 50, 100, 150]), &plan([0, 10, 20, 100, 150]));
    assert_eq!(rebased.unwrap().assignments, plan([3, 13, 23, 100, 150]).assignments);
}

#[test]
fn resequencing_keeps_plans_valid_and_prices_them_exactly() {
    let mut improved = 0;
    for seed in (0..60).chain(tiny::PIECES_AND_WAITS..tiny::PIECES_AND_WAITS + 60) {
        let instance =
            if seed % 2 == 0 { tiny::instance(seed, 12, 3, 80) } else { tiny::rich(seed, 12, 3, 80) };
        let instance = weighted(&instance).unwrap();
        let mut state = State::empty(&instance);
        greedy::insert_all(&mut state, &mut Placer::default(), &greedy::insertion_order(&instance), &|| {
            false
        });
        let (mut sequences, mut random) = (Sequences::new(&state, 1000), Random::new(seed));
        for i in 0..400 {
            sequences.attempt(&mut random, None, if i < 100 { 10 } else { 0 });
            let plan = State::load(&instance, sequences.chains()).plan();
            assert_eq!(plan.rejected, state.plan().rejected, "seed {seed}, move {i}");
            assert_eq!(
                verify(&instance, &plan).unwrap().objective(instance.objective),
                sequences.cost(),
                "seed {seed}"
            );
        }
        improved += usize::from(sequences.cost() < state.cost());
    }
    assert!(improved >= 40, "{improved} of 120");
}

#[test]
fn a_guided_search_keeps_plans_valid() {
    for seed in [0, tiny::PIECES_AND_WAITS, tiny::EDGE_CASES].into_iter().flat_map(|first| first..first + 30)
    {
        let instance = weighted(&tiny::rich(seed, 12, 3, 80)).unwrap();
        let mut search = Search::new(State::empty(&instance), seed);
        let mut bound = Bound::new(&instance, 1, search.best_cost(), &|| false).unwrap();
        bound.cycle(&|_| Some(0.5), &|| false).unwrap();
        search.adopt_guide(bound.guide(), &|| false);
        for i in 0..20 {
            search.advance(20, f64::from(i) / 20.0, &|| false);
            let priced = verify(&instance, &search.state.plan()).unwrap();
            assert_eq!(priced.objective(instance.objective), search.state.cost(), "seed {seed}");
        }
        assert!(bound.best() <= search.best_cost(), "seed {seed}");
    }
}
