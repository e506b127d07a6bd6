//! Links and overlaps against enumeration: the search, the bounds, the MILP and the verifier.

use millpool_solver::internals::{
    Chains, Dag, Draft, Program, Random, Recipe, Setting, Span, capacity_bounds, free_setups, weighted,
};
use millpool_solver::*;

use crate::common::counted;
use crate::tiny;

/// A random problem. Odd seeds have no changeovers, and every third seed has only promised jobs.
fn problem(seed: u64, jobs: usize, horizon: Tick) -> Problem {
    let mut problem = Problem::from(weighted(&tiny::rich(seed, jobs, 2, horizon)).unwrap());
    let (instance, r) = (&mut problem.instance, &mut Random::new(seed + 7));
    tiny::add_teardowns(instance);
    if seed % 2 == 1 {
        instance.shop.setups.fill(free_setups(3));
    }
    for (j, job) in instance.jobs.iter_mut().enumerate() {
        job.rejection_cost = job.rejection_cost.map(|cost| 4 * cost);
        if seed.is_multiple_of(3) {
            (job.rejection_cost, job.deadline, job.budget, job.release, job.due) =
                (None, None, None, 0, job.due / 3);
        }
        let overlaps = job.ops.len() > 1 && r.chance(0.8);
        for op in job.ops.iter_mut().filter(|_| overlaps || seed < tiny::PIECES_AND_WAITS) {
            (op.needs, op.wait, op.splittable) = (0, r.below(3) as Tick / 2, r.chance(0.8));
            op.modes.iter_mut().for_each(|mode| (mode.pieces, mode.duration) = (None, 2 * mode.duration));
        }
        let overlap = Overlap::new((j, 0), 2 + r.below(6) as u32, 1 + r.below(2) as u32);
        problem
            .overlaps
            .extend(overlaps.then(|| overlap.with_setups(r.below(3) as Tick, r.below(3) as Tick)));
    }
    while problem.links.len() < jobs / 2 {
        let [from, to] =
            [r.below(jobs), r.below(jobs)].map(|j| (j, r.below(problem.instance.jobs[j].ops.len())));
        problem.links.push(Link { from, to, lag: r.below(3) as Tick });
        if problem.check().is_err() {
            problem.links.pop();
        }
    }
    problem
}

/// The least cost of any completion of a plan. Each operation is appended on each machine, at the first start that the verifier
/// accepts for it.
pub(crate) fn optimum(problem: &Problem, placed: &mut Vec<Assignment>) -> Option<Fen> {
    let (jobs, shop) = (&problem.instance.jobs, &problem.instance.shop);
    let counts: Vec<usize> = (0..jobs.len()).map(|j| placed.iter().filter(|a| a.job == j).count()).collect();
    let rejected = (0..jobs.len()).filter(|&j| counts[j] == 0).collect();
    let priced = verify_problem(problem, &Plan { assignments: placed.clone(), rejected, ..Plan::default() });
    let mut best = priced.ok().map(|priced| priced.objective(problem.instance.objective));
    for (job, &k) in counts.iter().enumerate().filter(|&(j, &k)| k < jobs[j].ops.len()) {
        // The verifier follows only complete routes.
        let mut prefix = problem.clone();
        prefix.instance.jobs[job].ops.truncate(k + 1);
        prefix.links.retain(|link| link.to == (job, k));
        prefix.overlaps.retain(|overlap| overlap.from.0 != job || overlap.from.1 < k);
        for mode in &jobs[job].ops[k].modes {
            let (op, last) = (&jobs[job].ops[k], placed.iter().rfind(|a| a.machine == mode.machine));
            let setup = shop.setup_ticks(mode.machine, last.map(|a| jobs[a.job].ops[a.op].family), op.family);
            let first = (last.map_or(0, |a| a.end)..problem.instance.horizon).find_map(|start| {
                let end = tiny::walk(shop, &Span::of(op, mode, setup), start)?.end;
                let new = Assignment { job, op: k, machine: mode.machine, start, end };
                let plan = Plan { assignments: [placed, &[new][..]].concat(), ..Plan::default() };
                verify_problem(&prefix, &plan)
                    .err()
                    .iter()
                    .flatten()
                    .all(|fault| fault.op.is_none())
                    .then_some(new)
            });
            // The other orders of the same starts give the same plan.
            if let Some(new) = first.filter(|new| placed.last().is_none_or(|a| a.start <= new.start)) {
                placed.push(new);
                best = best.into_iter().chain(optimum(problem, placed)).min();
                placed.pop();
            }
        }
    }
    best
}

fn solved_problems(seeds: std::ops::Range<u64>) -> impl Iterator<Item = (u64, Problem, Fen)> {
    let problems = seeds.map(|seed| (seed, problem(seed, 3, 36)));
    problems.filter_map(|(seed, problem)| {
        optimum(&problem, &mut Vec::new()).map(|optimum| (seed, problem, optimum))
    })
}

#[test]
fn the_milp_finds_and_proves_the_optimum_and_the_search_mostly_finds_it() {
    let (mut count, mut found, mut overlapped) = (0, 0, 0);
    for (seed, problem, optimum) in solved_problems(0..150) {
        let (instance, dag) = (&problem.instance, &Dag::new(&problem).unwrap());
        let relaxed = Chains::new(instance, dag).relaxed((seed % 5 > 0).then_some(optimum));
        let program = Program::of_problem(instance, dag, &relaxed, optimum + 1).unwrap();
        let outcome = program.solve(tiny::UNLIMITED, &|| false).unwrap();
        let setting = &Setting::new(instance, dag, &Options::default());
        let recipe = Recipe::of_chains(setting, &outcome.chains.into_values().collect::<Vec<_>>());
        let draft = Draft::new(setting, recipe, "", &|| false).unwrap();
        let plan = draft.plan(setting);
        let cost = verify_problem(&problem, &plan).unwrap().objective(instance.objective);
        assert_eq!([outcome.bound, draft.cost, cost], [optimum; 3], "seed {seed}");
        overlapped += usize::from(plan.assignments.windows(2).any(|a| a[1].op > 0 && a[1].start < a[0].end));
        found +=
            usize::from(solve_problem(&problem, &counted(2000), |_| ()).is_ok_and(|s| s.cost == optimum));
        count += 1;
    }
    assert!(count > 100 && overlapped > 20 && 10 * found > 9 * count, "{count} {overlapped} {found}");
}

#[test]
fn no_bound_exceeds_the_optimum() {
    let mut raised = 0;
    for (seed, problem, optimum) in
        [1000, tiny::EDGE_CASES].into_iter().flat_map(|s| solved_problems(s..s + 120))
    {
        let (instance, dag) = (&problem.instance, &Dag::new(&problem).unwrap());
        let chains = Chains::new(instance, dag);
        let bounds = capacity_bounds(instance, dag, [4, 12, 40][seed as usize / 3 % 3], 32.0).unwrap();
        let bound = bounds.into_iter().fold(chains.bound, Fen::max);
        let relaxed = chains.relaxed(Some(optimum));
        let exact =
            Program::of_problem(instance, dag, &relaxed, optimum).unwrap().solve(tiny::UNLIMITED, &|| false);
        assert!(bound <= optimum && exact.is_ok(), "seed {seed}: {bound} {optimum} {exact:?}");
        assert!(relaxed.jobs.len() > 4 || tiny::optimum(&relaxed) <= optimum, "seed {seed}");
        raised += usize::from(bound > chains.bound);
    }
    assert!(raised > 10, "{raised}");
}

#[test]
fn plans_keep_every_rule_and_python_agrees_on_changed_ones() {
    let (mut input, mut verdicts) = (String::new(), Vec::new());
    for seed in [0, tiny::PIECES_AND_WAITS, tiny::EDGE_CASES].into_iter().flat_map(|s| s..s + 200) {
        let (mut problem, r) = (problem(seed, 6, 80), &mut Random::new(seed));
        let first = match solve_problem(&problem, &counted(60), |_| ()) {
            Err(SolveError::Unkeepable { .. }) => continue,
            solved => solved.unwrap_or_else(|error| panic!("seed {seed}: {error}")),
        };
        let Some(a) = first.plan.assignments.last() else { continue };
        problem.instance.jobs[a.job].ops[a.op].fixed = Some(Fixed { machine: a.machine, start: a.start });
        let again =
            solve_problem(&problem, &Options { incumbent: Some(first.plan), ..counted(20) }, |_| ()).unwrap();
        assert!(again.cost < first.cost || (again.cost, again.moved) == (first.cost, 0), "seed {seed}");

        problem.links.iter_mut().for_each(|link| link.lag += Tick::from(r.chance(0.2)));
        problem.overlaps.iter_mut().for_each(|overlap| overlap.batch += r.below(2) as u32);
        input += &format!(
            "{{\"instance\":{},\"plan\":{}}}\n",
            problem.write_json(),
            problem.write_plan(&again.plan)
        );
        verdicts.push(verify_problem(&problem, &again.plan).ok().map(|_| again.cost));
    }
    assert_eq!(tiny::recount(input), verdicts);
    let broken = verdicts.iter().filter(|verdict| verdict.is_none()).count();
    assert!(broken > 50 && verdicts.len() - broken > 200, "{broken} of {}", verdicts.len());
}

#[test]
fn the_tabu_search_finds_the_optimum_of_assembly_shops() {
    for seed in 0..60 {
        let r = &mut Random::new(seed);
        let mut names = [0, 1, 2, 3, 4];
        tiny::shuffle(r, &mut names);
        let mut text = "5 4 3\n".to_owned();
        (1..5).for_each(|_| {
            let after = 1 + r.below(4);
            text += &format!("{} {}\n", names[r.below(after)], names[after]);
        });
        (0..5).for_each(|_| text += &format!("2 0 {} {} {}\n", r.below(6), 1 + r.below(2), 1 + r.below(5)));
        let problem = JobShopFile::new(&text).unwrap().read_problem(0, "shop", None).unwrap();
        let solution = solve_problem(&problem, &counted(5000), |_| ()).unwrap();
        assert_eq!(
            (solution.found_by, Some(solution.cost)),
            ("tabu", optimum(&problem, &mut Vec::new())),
            "{text}"
        );
    }
}
