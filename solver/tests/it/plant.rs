//! A plant's own work: every bound against enumeration, and the list search with changeovers and resources.

use millpool_solver::internals::{Chains, Dag, Program, Random, capacity_bounds, free_setups, random_pieces};
use millpool_solver::*;

use crate::common::counted;
use crate::links::optimum;
use crate::problems::plant;
use crate::tiny;

/// A crowded plant with calendars, teardowns, links, overlaps, changeovers, needs, pieces and costs for being late.
pub(crate) fn random_plant(seed: u64, jobs: usize, horizon: Tick) -> Problem {
    let random = &mut Random::new(seed);
    let mut shop = random_shop(random, horizon);
    let has_twins = random.chance(0.5);
    let jobs = (0..jobs).map(|number| random_job(random, &mut shop, number, has_twins)).collect();
    let mut problem =
        Problem::from(Instance { tick_seconds: 60, horizon, shop, jobs, ..Instance::default() });

    let count = problem.instance.jobs.len();
    for job in 0..count {
        let overlap = Overlap::new((job, 0), 2 + random.below(4) as u32, 1);
        problem.overlaps.push(overlap.with_setups(ticks(random, 2), ticks(random, 2)));
        if random.chance(0.3) || problem.check().is_err() {
            problem.overlaps.pop();
        }

        problem.links.push(Link {
            from: (random.below(count), random.below(2)),
            to: (job, 0),
            lag: ticks(random, 3),
        });
        if random.chance(0.3) || problem.check().is_err() {
            problem.links.pop();
        }
    }
    problem
}

fn ticks(random: &mut Random, below: usize) -> Tick {
    random.below(below) as Tick
}

fn random_shop(random: &mut Random, horizon: Tick) -> Shop {
    let mut shop = plant("1 3\n1 1 1 1", &[]).instance.shop;
    let rows: Vec<Vec<Tick>> = (0..3).map(|_| (0..3).map(|_| ticks(random, 3)).collect()).collect();
    shop.setups = vec![if random.chance(0.5) { SetupMatrix::new(&rows).unwrap() } else { free_setups(3) }];

    let shifts = tiny::calendar(random, horizon);
    for machine in &mut shop.machines {
        machine.initial_family = random.chance(0.8).then(|| random.below(3));
        machine.setup_cost_per_tick = Fen::from(random.chance(0.2));
        machine.calendar = match random.below(4) {
            0 => tiny::calendar(random, horizon),
            1 => with_pool_work(&shifts, random.below(2)),
            _ => shifts.clone(),
        };
    }

    shop.resources = vec![
        Resource { id: "fixture".into(), units: 1, calendar: Calendar::always(horizon) },
        Resource {
            id: "people".into(),
            units: 1 + random.below(2) as u32,
            calendar: tiny::calendar(random, horizon),
        },
    ];
    shop
}

/// The shifts with a teardown in the last two ticks of one window.
fn with_pool_work(shifts: &Calendar, window: usize) -> Calendar {
    let mut windows = shifts.windows().to_vec();
    windows[window].1 -= 2;
    let teardown = windows[window].1;
    Calendar::new(windows).unwrap().with_teardowns(vec![teardown]).unwrap()
}

fn random_job(random: &mut Random, shop: &mut Shop, number: usize, has_twins: bool) -> Job {
    Job {
        id: number.to_string(),
        release: ticks(random, 3),
        due: ticks(random, 14 + 2 * number) - 2,
        tardiness_weight: [0, 1, 4, 16][random.below(4)],
        late_cost: [0, 20][random.below(2)],
        ops: (0..1 + random.below(2)).map(|_| random_op(random, shop, has_twins)).collect(),
        ..Job::default()
    }
}

/// Twins are the first two machines, if they run the same operations equally fast.
fn random_op(random: &mut Random, shop: &mut Shop, has_twins: bool) -> Op {
    let machines: &[usize] = if random.chance(0.5) { &[0, 1] } else { &[2] };
    let usual = 1 + ticks(random, 6);
    let mut modes = Vec::new();
    for &machine in machines {
        let duration = if has_twins { usual } else { 1 + ticks(random, 6) };
        let pieces = random.chance(0.15).then(|| random_pieces(random, duration));
        modes.push(Mode { machine, duration, pieces, earliest: ticks(random, 3), ..Mode::default() });
    }

    let mut needs = Vec::new();
    for resource in 0..shop.resources.len() {
        let during = if random.chance(0.3) { During::Setup } else { During::Occupation };
        needs.extend(random.chance(0.3).then_some(Need { resource, during }));
    }
    let needs = shop.need_set(needs);
    Op {
        family: random.below(3),
        splittable: random.chance(0.8),
        wait: ticks(random, 2),
        modes,
        needs,
        fixed: None,
    }
}

fn solved(problem: &Problem, options: &Options) -> Solution {
    solve_problem(problem, options, |_| ()).unwrap()
}

#[test]
fn no_bound_of_a_plant_exceeds_its_optimum() {
    let mut raised = 0;
    let mut tight = 0;
    for seed in 0..300 {
        let problem = random_plant(seed, 3, 60);
        let Some(optimum) = optimum(&problem, &mut Vec::new()) else { continue };
        let instance = &problem.instance;
        let dag = &Dag::new(&problem).unwrap();
        let chains = Chains::new(instance, dag);

        let grids = [(3, 2.0), (6, 32.0), (40, 32.0)].into_iter();
        let bounds =
            grids.flat_map(|(buckets, steps)| capacity_bounds(instance, dag, buckets, steps).unwrap());
        let bound = bounds.fold(chains.bound, Fen::max);
        assert!(bound <= optimum, "seed {seed}: {bound} > {optimum}");
        raised += usize::from(bound > chains.bound);
        tight += usize::from(bound > chains.bound && bound == optimum);
    }
    assert!(raised > 100 && tight > 20, "{raised} {tight}");
}

#[test]
fn neither_the_milp_nor_the_relaxed_instance_cuts_off_the_optimum_of_a_plant() {
    for seed in 0..40 {
        let problem = random_plant(seed, 3, 60);
        let Some(optimum) = optimum(&problem, &mut Vec::new()) else { continue };
        let dag = &Dag::new(&problem).unwrap();
        let relaxed = Chains::new(&problem.instance, dag).relaxed(Some(optimum));
        assert!(relaxed.jobs.len() > 4 || tiny::optimum(&relaxed) <= optimum, "seed {seed}");

        let program = Program::of_problem(&problem.instance, dag, &relaxed, optimum + 1).unwrap();
        let bound = program.solve(tiny::UNLIMITED, &|| false).unwrap().bound;
        assert!(bound <= optimum, "seed {seed}: {bound} > {optimum}");
    }
}

#[test]
fn plans_of_plants_keep_every_rule_and_stay_unless_a_change_gains() {
    let mut input = String::new();
    let mut costs = Vec::new();
    for seed in 0..40 {
        let problem = random_plant(seed, 12, 400);
        let first = solved(&problem, &counted(100));
        input += &format!(
            "{{\"instance\":{},\"plan\":{}}}\n",
            problem.write_json(),
            problem.write_plan(&first.plan)
        );
        costs.push(Some(first.cost));

        let again = solved(&problem, &Options { incumbent: Some(first.plan), ..counted(20) });
        assert!(again.cost < first.cost || (again.cost, again.moved) == (first.cost, 0), "seed {seed}");
        assert!(first.bound <= again.cost && first.solver_errors.is_empty(), "seed {seed}");
    }
    assert_eq!(tiny::recount(input), costs);
}

#[test]
fn the_lp_improves_an_incumbent_of_the_dispatch_rules_and_its_bound() {
    let problem = Problem::from(generate::busy_plant(300, 3));
    let rules = solved(&problem, &Options { without: Some(Part::Bound), ..counted(200) });
    let whole = solved(&problem, &Options { incumbent: Some(rules.plan), ..counted(200) });

    assert!(10 * whole.cost < 9 * rules.cost, "{} {}", whole.cost, rules.cost);
    assert!(whole.bound > 2 * rules.bound, "{} {}", whole.bound, rules.bound);
}

#[test]
fn a_resource_that_is_never_short_changes_nothing() {
    let mut problem = Problem::from(generate::busy_plant(60, 1));
    let without = solved(&problem, &counted(50));

    let Instance { shop, jobs, .. } = &mut problem.instance;
    let calendar = shop.machines[0].calendar.clone();
    shop.resources.push(Resource { id: "operators".into(), units: shop.machines.len() as u32, calendar });
    let needs = shop.need_set(vec![Need { resource: 0, during: During::Occupation }]);
    jobs.iter_mut().flat_map(|job| &mut job.ops).for_each(|op| op.needs = needs);

    assert_eq!(solved(&problem, &counted(50)).plan, without.plan);
}

fn with_one_fixture(mut problem: Problem) -> Problem {
    let Instance { shop, jobs, horizon, .. } = &mut problem.instance;
    shop.resources.push(Resource { id: "fixture".into(), units: 1, calendar: Calendar::always(*horizon) });
    let needs = shop.need_set(vec![Need { resource: 0, during: During::Occupation }]);
    for job in jobs {
        job.ops[0].needs = needs;
        job.ops[0].splittable = true;
    }
    problem
}

#[test]
fn the_bound_sees_a_fixture_that_two_machines_share() {
    let routes = format!("20 2 1\n{}", "1 1 1 10\n1 1 2 10\n".repeat(10));
    let solution = solved(&with_one_fixture(plant(&routes, &[0; 20])), &counted(200));

    assert_eq!(solution.cost, 10 * (1..=20).sum::<Fen>());
    assert!(solution.gap() < 0.1, "{}", solution.gap());
}

#[test]
fn an_overlap_may_need_only_resources_that_are_always_open() {
    let mut problem = with_one_fixture(plant("1 2\n2 1 1 100 1 2 100", &[0]));
    problem.overlaps.push(Overlap::new((0, 0), 10, 1));
    assert_eq!(solved(&problem, &counted(10)).cost, 110);

    problem.instance.shop.resources[0].calendar = Calendar::new(vec![(0, 50), (60, 500)]).unwrap();
    assert!(problem.check().unwrap_err().reason.contains("pauses for pieces or needs"));
}

#[test]
fn a_setup_cost_groups_the_families_when_nothing_is_late() {
    const FAMILIES: usize = 1500;
    let mut problem = plant(&format!("60 1 1\n{}", "1 1 1 10\n".repeat(60)), &[100_000; 60]);
    let Instance { shop, jobs, .. } = &mut problem.instance;
    let mut rows = vec![(0..FAMILIES).map(|family| 30 + family as Tick / 10).collect::<Vec<_>>(); FAMILIES];
    (0..FAMILIES).for_each(|family| rows[family][family] = 0);
    shop.setups = vec![SetupMatrix::new(&rows).unwrap()];
    shop.machines[0].initial_family = Some(3);
    shop.machines[0].setup_cost_per_tick = 1;
    jobs.iter_mut().enumerate().for_each(|(number, job)| job.ops[0].family = number % 6);

    assert_eq!(solved(&problem, &counted(200)).priced.setup_ticks, 5 * 30);
}
