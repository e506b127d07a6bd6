//! Catching up with overtime and purchases.

use std::sync::atomic::Ordering;

use millpool_solver::internals::Random;
use millpool_solver::*;

use crate::common::counted;
use crate::plant::random_plant;
use crate::problems::plant;

/// A plant that works the first 8 of every 24 ticks.
fn day_plant(routes: &str, dues: &[Tick]) -> Problem {
    let mut problem = plant(routes, dues);
    let days = Calendar::new((0..40).map(|day| (24 * day, 24 * day + 8)).collect()).unwrap();
    problem.instance.shop.machines.iter_mut().for_each(|machine| machine.calendar = days.clone());
    problem.instance.jobs.iter_mut().flat_map(|job| &mut job.ops).for_each(|op| op.splittable = true);
    problem
}

/// Four more ticks on the first machine, on as many days as there are costs.
fn evenings(costs: &[Fen]) -> Vec<ExtraShift> {
    (0..)
        .zip(costs)
        .map(|(day, &cost)| ExtraShift { machine: 0, from: 24 * day + 8, until: 24 * day + 12, cost })
        .collect()
}

fn complete(problem: &Problem, shifts: Vec<ExtraShift>, subcontracts: Vec<Subcontract>) -> Option<Package> {
    let mut found = catch_up(problem, &Remedies { shifts, subcontracts }, &counted(200)).unwrap();
    assert_eq!(found.solver_errors, Vec::<String>::new());
    found.packages.pop()
}

#[test]
fn one_late_order_gets_the_cheapest_shifts_that_suffice_whatever_they_cost() {
    let problem = day_plant("1 1\n1 1 1 30", &[60]);
    let package = complete(&problem, evenings(&[5_000_000, 9_000_000, 7_000_000, 1]), vec![]).unwrap();

    assert_eq!((package.shifts, package.cost, package.late_jobs), (vec![0, 2], 12_000_000, vec![]));
    assert_eq!(package.plan.assignments[0].end, 58);
}

#[test]
fn free_shifts_are_taken_only_as_needed() {
    let package = complete(&day_plant("1 1\n1 1 1 26", &[60]), evenings(&[0; 5]), vec![]).unwrap();
    assert_eq!((package.shifts.len(), package.late_jobs), (1, vec![]));
}

#[test]
fn the_cheaper_of_a_purchase_and_overtime_wins() {
    let problem = day_plant("2 1 1\n1 1 1 6\n1 1 1 6", &[12, 12]);
    for (quote, cost) in [(99, 99), (101, 100)] {
        let package = complete(
            &problem,
            evenings(&[100]),
            vec![Subcontract { jobs: vec![0], arrives: 10, cost: quote }],
        )
        .unwrap();
        assert_eq!((package.cost, package.late_jobs), (cost, vec![]));
    }
}

#[test]
fn an_assembly_waits_for_its_bought_component() {
    let mut problem = day_plant("2 2\n2 1 1 40 1 1 9\n1 1 2 3", &[900, 32]);
    problem.links.push(Link { from: (0, 1), to: (1, 0), lag: 2 });
    let quotes = vec![
        Subcontract { jobs: vec![0], arrives: 30, cost: 10 },
        Subcontract { jobs: vec![0], arrives: 25, cost: 500 },
    ];
    let package = complete(&problem, vec![], quotes).unwrap();

    assert_eq!(package.subcontracts, [1]);
    assert_eq!(package.plan.assignments, [Assignment { job: 1, op: 0, machine: 1, start: 27, end: 30 }]);
}

#[test]
fn nothing_is_offered_if_nothing_is_late_or_nothing_helps() {
    for due in [-5, 11, 500] {
        assert_eq!(complete(&day_plant("1 1\n1 1 1 30", &[due]), evenings(&[1, 1]), vec![]), None);
    }
}

#[test]
fn a_shift_does_not_carry_work_across_a_teardown() {
    let mut problem = day_plant("1 1\n1 1 1 10", &[12]);
    assert!(complete(&problem, evenings(&[1]), vec![]).is_some());

    let machine = &mut problem.instance.shop.machines[0];
    machine.calendar = machine.calendar.clone().with_teardowns(vec![8]).unwrap();
    assert_eq!(complete(&problem, evenings(&[1]), vec![]), None);
}

#[test]
fn the_overloaded_machine_is_the_first_bottleneck() {
    let problem = day_plant(&format!("10 2 1\n{}", "2 1 1 1 1 2 8\n".repeat(10)), &[60; 10]);
    let found = catch_up(&problem, &Remedies::default(), &counted(50)).unwrap();
    assert_eq!(found.bottlenecks[0].machines, [1]);
}

#[test]
fn bad_remedies_are_named_and_a_cancelled_run_ends() {
    let problem = day_plant("1 1\n1 1 1 30", &[60]);
    for (shifts, subcontracts, error) in [
        (
            vec![ExtraShift { machine: 1, from: 8, until: 12, cost: 1 }],
            vec![],
            "shifts[0]: machine 1 does not exist",
        ),
        (vec![ExtraShift { machine: 0, from: 8, until: 8, cost: 1 }], vec![], "shifts[0]: until is 8"),
        (
            vec![],
            vec![Subcontract { jobs: vec![3], arrives: 5, cost: 1 }],
            "subcontracts[0]: job 3 does not exist",
        ),
        (vec![], vec![Subcontract { jobs: vec![0], arrives: 5, cost: -1 }], "subcontracts[0]: cost is -1"),
    ] {
        let refusal = catch_up(&problem, &Remedies { shifts, subcontracts }, &counted(1)).unwrap_err();
        assert!(refusal.to_string().contains(error), "{refusal}");
    }

    let options = counted(u64::MAX);
    options.cancel.store(true, Ordering::Relaxed);
    assert!(matches!(catch_up(&problem, &Remedies::default(), &options), Err(SolveError::Cancelled { .. })));
}

fn random_remedies(instance: &Instance, random: &mut Random) -> Remedies {
    let mut remedies = Remedies::default();
    for (index, machine) in instance.shop.machines.iter().enumerate() {
        for pair in machine.calendar.windows().windows(2).take(2) {
            remedies.shifts.push(ExtraShift {
                machine: index,
                from: pair[0].1,
                until: pair[1].0,
                cost: random.below(50) as Fen,
            });
        }
    }
    for job in 1..instance.jobs.len() {
        let jobs = (job - random.below(2)..=job).collect();
        remedies.subcontracts.push(Subcontract {
            jobs,
            arrives: random.below(15) as Tick,
            cost: random.below(200) as Fen,
        });
    }
    remedies
}

/// The late jobs according to a package's plan and purchases.
fn late_jobs(instance: &Instance, remedies: &Remedies, package: &Package) -> Vec<usize> {
    let late = (0..instance.jobs.len()).filter(|&job| {
        let bought = package.subcontracts.iter().map(|&index| &remedies.subcontracts[index]);
        let arrives = bought.filter(|quote| quote.jobs.contains(&job)).map(|quote| quote.arrives).min();
        let ends =
            package.plan.assignments.iter().rfind(|assignment| assignment.job == job).map(|last| last.end);
        instance.jobs[job].tardiness(arrives.xor(ends).unwrap()) > 0
    });
    late.collect()
}

#[test]
fn packages_repeat_state_their_late_jobs_and_each_buys_more_punctuality() {
    let mut with_three = 0;
    for seed in 0..6 {
        let problem = random_plant(seed, 7, 300);
        let remedies = random_remedies(&problem.instance, &mut Random::new(seed));
        let found = catch_up(&problem, &remedies, &counted(30)).unwrap();
        assert_eq!(found, catch_up(&problem, &remedies, &counted(30)).unwrap(), "seed {seed}");
        assert!(found.packages.len() <= 3 && found.solver_errors.is_empty(), "seed {seed}");

        for package in &found.packages {
            assert_eq!(package.late_jobs, late_jobs(&problem.instance, &remedies, package), "seed {seed}");
        }
        for pair in found.packages.windows(2) {
            assert!(
                pair[0].cost < pair[1].cost && pair[0].late_jobs.len() > pair[1].late_jobs.len(),
                "seed {seed}"
            );
        }
        with_three += usize::from(found.packages.len() == 3);
    }
    assert!(with_three > 0);
}
