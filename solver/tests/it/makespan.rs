//! The tabu search and the proofs for flexible job shops, against enumeration.

use std::collections::BTreeMap;
use std::time::{Duration, Instant};

use millpool_solver::internals::{
    Graph, Random, Schedule, Tabu, is_flexible_job_shop, proof_errors, time_indexed_bound,
};
use millpool_solver::*;

use crate::common::counted;
use crate::tiny;

/// A random shop in the text format, small enough to enumerate.
fn shop(seed: u64, jobs: usize, ops: usize, machines: usize) -> Instance {
    let mut r = Random::new(seed);
    let mut text = format!("{jobs} {machines} 1\n");
    for _ in 0..jobs {
        let count = 1 + r.below(ops);
        text += &count.to_string();
        for _ in 0..count {
            let first = r.below(machines);
            let able: Vec<usize> = (0..machines).filter(|&m| m == first || r.chance(0.4)).collect();
            text += &format!(" {}", able.len());
            able.iter().for_each(|m| text += &format!(" {} {}", m + 1, 1 + r.below(9)));
        }
        text += "\n";
    }
    read_instance("shop", &text).unwrap()
}

/// The shortest makespan by enumeration: operations appended in every order that the jobs allow, on every
/// machine.
fn shortest(instance: &Instance) -> Tick {
    fn append(graph: &Graph, next: &mut [u32], ready: &mut [Tick], free: &mut [Tick], least: &mut Tick) {
        let so_far = ready.iter().copied().max().unwrap_or(0);
        if so_far >= *least {
            return;
        }
        let mut done = true;
        for job in 0..next.len() {
            if next[job] == graph.base[job + 1] {
                continue;
            }
            done = false;
            for &(machine, duration) in graph.modes(next[job]) {
                let (was, open) = (ready[job], free[machine as usize]);
                let end = was.max(open) + duration;
                (ready[job], free[machine as usize]) = (end, end);
                next[job] += 1;
                append(graph, next, ready, free, least);
                next[job] -= 1;
                (ready[job], free[machine as usize]) = (was, open);
            }
        }
        if done {
            *least = so_far;
        }
    }
    let graph = Graph::new(instance);
    let jobs = graph.base.len() - 1;
    let (mut next, mut least) = (graph.base[..jobs].to_vec(), Tick::MAX);
    append(&graph, &mut next, &mut vec![0; jobs], &mut vec![0; graph.machines], &mut least);
    least
}

#[test]
fn bound_and_search_meet_at_the_optimum_of_small_shops() {
    let (mut found, mut proven) = (0, 0);
    for seed in 0..150 {
        let instance = shop(seed, 3, 3, 3);
        let optimum = shortest(&instance);
        let solution = solve(&instance, &counted(2000), |_| ()).unwrap();
        assert!(solution.bound <= optimum, "seed {seed}: bound {} above {optimum}", solution.bound);
        assert!(solution.cost >= optimum, "seed {seed}: {} below the optimum {optimum}", solution.cost);
        found += usize::from(solution.cost == optimum);
        proven += usize::from(solution.bound == optimum);
    }
    assert!(found >= 149 && proven >= 149, "of 150: {found} found, {proven} proven");
}

/// The same shop with a share of its durations set to zero.
fn with_zeros(mut instance: Instance, seed: u64) -> Instance {
    let (mut r, share) = (Random::new(!seed), [0.1, 0.3, 0.6, 0.95][seed as usize % 4]);
    let modes = instance.jobs.iter_mut().flat_map(|job| &mut job.ops).flat_map(|op| &mut op.modes);
    modes.filter(|_| r.chance(share)).for_each(|mode| mode.duration = 0);
    instance.horizon += 1;
    instance.shop.machines.iter_mut().for_each(|m| m.calendar = Calendar::always(instance.horizon));
    instance
}

#[test]
fn shops_with_zero_durations_are_solved_to_their_optimum() {
    for seed in 0..150 {
        let instance = with_zeros(shop(seed, 3, 3, 3), seed);
        assert!(is_flexible_job_shop(&instance));
        let solution = solve(&instance, &counted(5000), |_| ()).unwrap();
        assert_eq!((solution.cost, solution.solver_errors), (shortest(&instance), vec![]), "seed {seed}");
        assert_eq!(Schedule::like(&Graph::new(&instance), &solution.plan).makespan, solution.cost);
    }
}

#[test]
fn moves_among_zero_durations_close_no_cycle() {
    for seed in 0..60 {
        let instance = with_zeros(shop(seed, 12, 6, 4), seed);
        let (graph, mut random) = (Graph::new(&instance), Random::new(seed));
        let mut tabu = Tabu::new(&graph, Schedule::dispatch(&graph, &mut random, 1.0), random);
        for _ in 0..400 {
            tabu.step(&graph);
            assert_eq!(verify(&instance, &tabu.now.plan(&graph)).unwrap().makespan, tabu.now.makespan);
        }
    }
}

#[test]
fn an_unexpected_answer_of_highs_is_reported() {
    // No schedule has the makespan that the proof is told of, so the assignment model is infeasible.
    let instance = read_instance("shop", "2 2 1\n1 1 1 5\n1 1 1 5\n").unwrap();
    let errors = proof_errors(&instance, &counted(0), 7);
    assert_eq!(errors, ["assignment model: HiGHS ended with status Infeasible"]);
}

#[test]
fn refuting_ends_at_the_optimum() {
    for seed in 0..150 {
        let instance = shop(seed, 3, 3, 3);
        let optimum = shortest(&instance);
        // As if no schedule had been found that is short.
        let proven = time_indexed_bound(&instance, optimum + 5, Instant::now() + tiny::UNLIMITED);
        assert_eq!(proven.unwrap(), optimum, "seed {seed}");
    }
}

#[test]
fn an_incumbent_is_where_the_search_begins_mended_where_it_must_be() {
    for seed in 0..30 {
        let instance = shop(seed, 4, 3, 3);
        let found = solve(&instance, &counted(1000), |_| ()).unwrap();
        let begins = |plan: &Plan| {
            let mut first = None;
            let incumbent = Some(plan.clone());
            let options = Options { incumbent, ..counted(0) };
            solve(&instance, &options, |p| {
                first.get_or_insert((p.cost, p.found_by));
            })
            .unwrap();
            first.unwrap()
        };
        assert_eq!(begins(&found.plan), (found.cost, "incumbent"), "seed {seed}");
        let mut half = found.plan.clone();
        half.assignments.retain(|a| (a.job + a.op) % 2 == 0);
        half.assignments.iter_mut().step_by(3).for_each(|a| a.start += 5);
        assert!(begins(&half).0 >= found.bound, "seed {seed}");
    }
}

/// Heads, tails and makespan by walking the plan, sharing nothing with the schedule.
fn walked(shop: &Shop, plan: &Plan) -> Tick {
    let mut by_machine: BTreeMap<usize, Vec<&Assignment>> = BTreeMap::new();
    plan.assignments.iter().for_each(|a| by_machine.entry(a.machine).or_default().push(a));
    assert!(by_machine.len() <= shop.machines.len());
    for line in by_machine.values_mut() {
        line.sort_by_key(|a| a.start);
        assert!(line.windows(2).all(|pair| pair[0].end <= pair[1].start), "two at once");
    }
    plan.assignments.iter().map(|a| a.end).max().unwrap_or(0)
}

#[test]
fn every_move_leaves_a_schedule_and_every_blend_is_one() {
    let mut between = 0;
    for seed in 0..40 {
        let instance = shop(seed, 12, 5, 4);
        let graph = Graph::new(&instance);
        let mut random = Random::new(seed);
        let start = Schedule::dispatch(&graph, &mut random, 0.3);
        let other = Schedule::dispatch(&graph, &mut random, 1.0);
        let blend = Schedule::between(&graph, &start, &other, 0.5, &mut random);
        assert_eq!(start.distance(&start), 0);
        between += usize::from(blend.distance(&start) > 0 && blend.distance(&other) > 0);
        let mut tabu = Tabu::new(&graph, blend, Random::new(seed));
        for _ in 0..400 {
            tabu.step(&graph);
            let plan = tabu.now.plan(&graph);
            assert_eq!(walked(&instance.shop, &plan), tabu.now.makespan, "seed {seed}");
            assert_eq!(verify(&instance, &plan).unwrap().makespan, tabu.now.makespan, "seed {seed}");
        }
    }
    assert!(between >= 30, "only {between} of 40 lie between");
}

#[test]
fn where_moves_are_counted_the_proof_ends_by_itself_and_repeats() {
    assert_proof_repeats(&generate::flexible_job_shop(1, 10, 15, 10).unwrap());
}

#[test]
#[ignore = "needs public data: make conformance DATA=DIR"]
fn conformance_the_proof_for_mk06_ends_by_itself_and_repeats() {
    let data = std::env::var("MILLPOOL_DATA").expect("set MILLPOOL_DATA to the public data folder");
    let path = format!("{data}/fjsp/mk06.fjs");
    let text = std::fs::read_to_string(&path).unwrap_or_else(|error| panic!("{path}: {error}"));
    assert_proof_repeats(&read_fjs("mk06", &text).unwrap());
}

fn assert_proof_repeats(instance: &Instance) {
    let bound = || {
        let solution = solve(instance, &counted(100), |_| ()).unwrap();
        assert!(solution.solver_errors.is_empty(), "{:?}", solution.solver_errors);
        solution.bound
    };
    assert_eq!(bound(), bound());
}

#[test]
fn two_threads_stop_at_a_proven_optimum() {
    let instance = shop(5, 6, 4, 4);
    // The proof starts after a share of the time limit, so a short limit is quickest. A slow machine gets a longer one.
    let mut last = 0;
    let stopped = [8, 120, 3600].map(Duration::from_secs).into_iter().find_map(|time_limit| {
        let options = Options { threads: 2, time_limit, ..Options::default() };
        let solution = solve(&instance, &options, |p| last = p.bound).unwrap();
        (solution.elapsed < time_limit).then_some(solution)
    });
    let solution = stopped.expect("the proof ends a run");
    assert_eq!((solution.bound, solution.cost), (last, last));
}
