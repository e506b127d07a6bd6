//! Short descents from a given plan.

use millpool_solver::*;

use crate::tiny;

#[test]
fn a_checked_descent_makes_exactly_the_approved_moves() {
    let (mut approved, mut refused) = (0, 0);
    for seed in 0..5 {
        let instance = generate::alliance(24, seed, 7, 25);
        let cost = |plan: &Plan| verify(&instance, plan).unwrap().total();
        let place = |a: &Assignment| ((a.job, a.op), (a.machine, a.start));
        let places = |plan: &Plan| std::collections::BTreeMap::from_iter(plan.assignments.iter().map(place));
        let first = first_come(&instance);
        let (mut expected, mut steps, mut iterations) = (places(&first), 0, 0..2000);
        let mut approve = |moves: &[Assignment]| {
            if moves.iter().any(|a| a.job % 3 == 0) {
                refused += 1;
                return false;
            }
            expected.extend(moves.iter().map(place));
            steps += 1;
            true
        };
        let mut stop = || iterations.next().is_none();
        let plan = descend_checked(&instance, &first, 500, seed, &mut stop, &mut approve).unwrap();
        assert_eq!(places(&plan), expected, "seed {seed}");
        assert!(cost(&plan) <= cost(&first) - 500 * steps, "seed {seed}");
        approved += steps;
    }
    assert!(approved > 5 && refused > 5, "{approved} {refused}");
}

#[test]
fn descent_is_feasible_repeatable_and_never_worse() {
    let mut improved = 0;
    for seed in 0..20 {
        let mut instance = tiny::instance(seed, 12, 3, 80);
        instance.jobs.iter_mut().for_each(|job| job.budget = None);
        let cost = |plan: &Plan| verify(&instance, plan).unwrap().objective(instance.objective);
        let first = first_come(&instance);
        let run =
            |focus: &[usize]| descend(&instance, &first, focus, (100, seed % 2 * 1000), seed, &|| false);
        let plan = run(&[0, 5, 11]).unwrap();
        assert!(cost(&plan) <= cost(&first) && run(&[0, 5, 11]).unwrap() == plan, "seed {seed}");
        assert_eq!(run(&[12]).unwrap_err().place, "focus");
        improved += usize::from(cost(&plan) < cost(&first));
    }
    assert!(improved >= 10, "{improved}");
}
