//! Links, overlaps and a plant's own work, through the public interface.

use std::sync::atomic::Ordering;

use millpool_solver::{
    Calendar, JobShopFile, Link, Objective, Options, Overlap, Plan, Problem, Solution, SolveError, Tick,
    read_fjs, read_json, solve_problem, verify, verify_problem,
};

use crate::common::counted;

/// A plant with the routes of `.fjs` text and these due dates.
pub(crate) fn plant(routes: &str, dues: &[Tick]) -> Problem {
    let mut instance = read_fjs("plant", routes).expect("valid routes");
    (instance.objective, instance.horizon) = (Objective::COST, 1 << 36);
    instance.shop.machines.iter_mut().for_each(|machine| machine.calendar = Calendar::always(1 << 36));
    instance.jobs.iter_mut().zip(dues).for_each(|(job, &due)| (job.due, job.tardiness_weight) = (due, 1));
    instance.into()
}

fn solved(problem: &Problem, incumbent: Option<Plan>) -> Solution {
    solve_problem(problem, &Options { incumbent, ..counted(200) }, |_| ()).expect("a plan")
}

fn starts(solution: &Solution) -> Vec<Tick> {
    solution.plan.assignments.iter().map(|a| a.start).collect()
}

#[test]
fn batches_of_60_take_600_pieces_through_three_steps_in_24_hours_plus_setups() {
    let mut problem = plant("1 3\n3 1 1 1230 1 2 1230 1 3 1230", &[0]);
    assert_eq!(solved(&problem, None).cost, 60 * 60 + 90);
    problem.overlaps = (0..2).map(|k| Overlap::new((0, k), 600, 60).with_setups(30, 30)).collect();
    let solution = solved(&problem, None);
    assert_eq!((solution.cost, solution.bound, solution.iterations), (24 * 60 + 90, 24 * 60 + 90, 0));
    assert!(verify(&problem.instance, &solution.plan).is_err());
}

#[test]
fn a_faster_step_starts_late_enough_never_to_wait() {
    let mut problem = plant("1 2\n2 1 1 100 1 2 20", &[0]);
    problem.overlaps.push(Overlap::new((0, 0), 10, 5));
    let mut solution = solved(&problem, None);
    assert_eq!(starts(&solution), [0, 90]);
    (solution.plan.assignments[1].start, solution.plan.assignments[1].end) = (89, 109);
    let faults = verify_problem(&problem, &solution.plan).unwrap_err();
    assert_eq!(faults[0].what, "1/1: begins batch 2 at 99, which arrives at 100");
}

#[test]
fn a_heavy_job_pulls_what_it_waits_for_ahead_of_overdue_work() {
    let mut problem = plant("3 2\n1 1 1 10\n1 1 1 50\n1 1 2 1", &[-100, 1000, 56]);
    problem.instance.jobs[2].tardiness_weight = 1_000_000;
    problem.links.push(Link { from: (1, 0), to: (2, 0), lag: 5 });
    assert_eq!(starts(&solved(&problem, None)), [50, 0, 55]);
}

#[test]
fn a_new_job_leaves_the_order_of_the_others() {
    let routes = |jobs: usize| format!("{jobs} 1 1\n{}", "1 1 1 10\n".repeat(jobs));
    let current = solved(&plant(&routes(3), &[300, 200, 100]), None).plan;
    let with_new = |due| starts(&solved(&plant(&routes(4), &[100, 200, 300, due]), Some(current.clone())));
    assert_eq!(with_new(50), [20, 10, 0, 30]);
    assert_eq!(with_new(20), [30, 20, 0, 10]);
}

#[test]
fn a_gain_on_one_machine_changes_nothing_on_another() {
    let routes = "5 2 1\n1 1 1 10\n1 1 1 10\n1 1 2 10\n1 1 2 10\n1 1 2 10";
    let current = solved(&plant(routes, &[99, 10, 90, 80, 70]), None).plan;
    let solution = solved(&plant(routes, &[10, 99, 70, 80, 90]), Some(current));
    assert_eq!((starts(&solution), solution.moved), (vec![0, 10, 20, 10, 0], 2));
}

fn queue_of(jobs: usize) -> Problem {
    let routes: String = (0..jobs).map(|j| format!("1 1 1 {}\n", 5 + j * 7 % 23)).collect();
    let mut problem = plant(&format!("{jobs} 1 1\n{routes}"), &vec![0; jobs]);
    problem.links = (0..jobs / 2).map(|j| Link { from: (2 * j, 0), to: (2 * j + 1, 0), lag: 0 }).collect();
    problem
}

#[test]
fn a_counted_solve_repeats_and_its_bound_sees_the_backlog() {
    let [first, second] = [(); 2].map(|()| solved(&queue_of(200), None));
    assert!(first.gap() < 0.15, "{}", first.gap());
    assert_eq!(first.plan, second.plan);
}

#[test]
fn a_proof_or_a_cancellation_ends_a_solve() {
    for threads in [1, 2] {
        let options = Options { iterations: None, threads, ..counted(0) };
        let proven = solve_problem(&queue_of(6), &options, |_| ()).unwrap();
        assert_eq!((proven.bound, proven.solver_errors), (proven.cost, vec![]));
        let cancel = |_| options.cancel.store(true, Ordering::Relaxed);
        assert_eq!(solve_problem(&queue_of(200), &options, cancel).unwrap().iterations, 0);
    }
}

#[test]
fn a_deadline_that_links_rule_out_is_a_proven_conflict() {
    let mut problem = queue_of(2);
    problem.instance.jobs[1].deadline = Some(16);
    let Err(SolveError::Unkeepable { conflict, .. }) = solve_problem(&problem, &counted(50), |_| ()) else {
        panic!("the deadline cannot be kept");
    };
    assert_eq!((conflict.jobs, conflict.proven), (vec![1], true));
}

#[test]
fn links_and_overlaps_read_back_and_bad_ones_are_named() {
    let mut good = plant("3 1 1\n2 1 1 5 1 1 5\n1 1 1 5\n1 1 1 5", &[]);
    good.links = vec![Link { from: (0, 1), to: (2, 0), lag: 3 }];
    good.overlaps = vec![Overlap::new((0, 0), 9, 4).with_setups(1, 2)];
    let text = good.write_json();
    let read = Problem::read_json(&text).unwrap();
    assert_eq!((read.links, read.overlaps), (good.links, good.overlaps));
    assert!(read_json(&text).is_err());
    for (old, new, error) in [
        (r#""lag":3}"#, r#""lag":3},{"from":[2,0],"to":[0,0]}"#, r#"cycle through the jobs "1", "3";"#),
        (r#""lag":3"#, r#""lag":-3"#, "links[0]: lag is -3"),
        (r#""to":[2,0]"#, r#""to":[2,1]"#, "links[0].to: operation 1 does not exist"),
        (r#""batch":4"#, r#""batch":0"#, "overlaps[0]: batch is 0"),
        (r#""pieces":9"#, r#""pieces":4001"#, "batches is 1001, expected 1 to 1000"),
        (r#""from":[0,0]"#, r#""from":[1,0]"#, "2/0 is the job's last operation"),
    ] {
        let refusal = Problem::read_json(&text.replace(old, new)).unwrap_err().to_string();
        assert!(refusal.contains(error), "{refusal}");
    }
}

#[test]
fn a_damaged_assembly_shop_is_refused_with_its_line() {
    for (text, error) in [
        ("2 1 1\n0 2\n1 0 5\n1 0 5", "line 2: an arc's operation is 2, expected a whole number from 0 to 1"),
        ("2 1 1\n0 1\n1 0 5\n1 1 5", "line 4: a machine is 1"),
        ("2 1 1\n0 1\n1 0 5", "line 3: the file ends where operation 1 should be"),
        ("2 2 1\n0 1\n1 0\n1 0 5\n1 0 5", "links: they form a cycle"),
    ] {
        let refusal = JobShopFile::new(text).unwrap().read_problem(0, "shop", None).unwrap_err().to_string();
        assert!(refusal.starts_with(error), "{refusal}");
    }
}
