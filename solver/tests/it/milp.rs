//! The model against enumeration and the verifier.

use millpool_solver::internals::{
    Bound, MilpOutcome, Placer, Program, State, greedy, latest_end, weighted, with_implied_deadlines,
};
use millpool_solver::*;

use crate::tiny;

fn solved(program: Program) -> MilpOutcome {
    program.solve(tiny::UNLIMITED, &|| false).unwrap()
}

fn first_plan(instance: &Instance) -> State<'_> {
    let mut state = State::empty(instance);
    greedy::insert_all(&mut state, &mut Placer::default(), &greedy::insertion_order(instance), &|| false);
    state
}

/// An instance with everything that the model is exact for. In every third, an operation is frozen.
fn exact_instance(seed: u64, jobs: usize, horizon: Tick) -> Instance {
    let mut instance = weighted(&tiny::rich(seed, jobs, 2, horizon)).unwrap();
    for (i, op) in instance.jobs.iter_mut().flat_map(|job| &mut job.ops).enumerate() {
        (op.needs, op.wait) = (0, i as Tick % 3);
    }
    tiny::add_teardowns(&mut instance);
    if let Some(a) = first_plan(&instance).plan().assignments.last().filter(|_| seed.is_multiple_of(3)) {
        instance.jobs[a.job].ops[a.op].fixed = Some(Fixed { machine: a.machine, start: a.start });
    }
    instance
}

/// The whole model's outcome, without and with reduced-cost fixing.
fn outcomes(instance: &Instance, cutoff: Fen, cell: Tick) -> [MilpOutcome; 2] {
    let mut bound = Bound::new(instance, cell, cutoff, &|| false).unwrap();
    (0..5).for_each(|i| bound.cycle(&|_| Some(f64::from(i) / 5.0), &|| false).unwrap());
    let candidates = bound.candidates(cutoff + 1, &|| false).unwrap();
    [None, Some(&candidates)].map(|candidates| solved(Program::whole(instance, candidates, cutoff).unwrap()))
}

#[test]
fn the_whole_model_finds_and_proves_the_optimum() {
    for seed in 0..150 {
        let instance = exact_instance(seed, 3, 24);
        let optimum = tiny::optimum(&instance);
        for outcome in outcomes(&instance, optimum + 1 + seed as Fen % 5 * 10, 1 + seed as Tick % 2) {
            let plan = State::load(&instance, outcome.chains.into_values().collect()).plan();
            let cost = verify(&instance, &plan).unwrap().objective(instance.objective);
            assert_eq!((cost, outcome.bound), (optimum, optimum), "seed {seed}");
        }
    }
}

#[test]
fn a_proof_finds_the_known_plan_again_or_is_an_error() {
    for seed in 0..60 {
        let instance = exact_instance(seed, 3, 24);
        let optimum = tiny::optimum(&instance);
        for outcome in outcomes(&instance, optimum, 1 + seed as Tick % 2) {
            assert_eq!((outcome.bound, outcome.chains.len()), (optimum, 0), "seed {seed}");
        }
        let without_it = Program::whole(&instance, None, optimum - 1).unwrap();
        let error = without_it.solve(tiny::UNLIMITED, &|| false).unwrap_err();
        assert!(error.contains("although one is known"), "seed {seed}: {error}");
    }
}

#[test]
fn glpk_reads_the_written_model_and_finds_the_optimum() {
    let dir = tempfile::tempdir().unwrap();
    for seed in 0..20 {
        let instance = exact_instance(seed, 3, 24);
        std::fs::write(dir.path().join("model.mps"), write_mps(&instance).unwrap()).unwrap();
        let output = std::process::Command::new("glpsol")
            .args(["--freemps", "model.mps", "--write", "solution"])
            .current_dir(&dir)
            .output()
            .expect("`make test-setup` installs glpsol");
        assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stdout));
        let solution = std::fs::read_to_string(dir.path().join("solution")).unwrap();
        // s mip ROWS COLUMNS STATUS OBJECTIVE
        let summary: Vec<_> =
            solution.lines().find(|line| line.starts_with("s ")).unwrap().split(' ').collect();
        let objective = summary[5].parse::<f64>().unwrap().round() as Fen;
        assert_eq!((summary[4], objective), ("o", tiny::optimum(&instance)), "seed {seed}");
    }
}

#[test]
fn implied_deadlines_keep_the_optimum() {
    let mut tightened = 0;
    for seed in 0..100 {
        let instance = exact_instance(seed, 3, 24);
        let optimum = tiny::optimum(&instance);
        let tight = with_implied_deadlines(&instance, optimum);
        for outcome in outcomes(&tight, optimum + 1, 1) {
            assert_eq!(outcome.bound, optimum, "seed {seed}");
        }
        let jobs = tight.jobs.iter().zip(&instance.jobs);
        tightened += jobs.filter(|(new, old)| latest_end(&tight, new) < latest_end(&instance, old)).count();
    }
    assert!(tightened > 10, "{tightened} deadlines");
}

#[test]
fn pieces_resources_and_zero_durations_are_validly_relaxed() {
    let mut tight = 0;
    for seed in [tiny::PIECES_AND_WAITS, tiny::EDGE_CASES].into_iter().flat_map(|first| first..first + 100) {
        let instance = weighted(&tiny::rich(seed, 3, 2, 24)).unwrap();
        let optimum = tiny::optimum(&instance);
        for outcome in outcomes(&instance, optimum + 1, 1 + seed as Tick % 2) {
            assert!(outcome.bound <= optimum, "seed {seed}: {} above {optimum}", outcome.bound);
            tight += usize::from(outcome.bound == optimum);
        }
    }
    assert!(tight > 150, "{tight} of 400");
}

#[test]
fn the_bounds_of_the_components_add_up_to_the_optimum() {
    let mut split = 0;
    for seed in 0..80 {
        let instance = exact_instance(seed, 3, 24);
        let programs =
            Program::components(&instance, None, &first_plan(&instance).job_costs()).collect::<Vec<_>>();
        split += usize::from(programs.len() > 1);
        let bound: Fen = programs.into_iter().map(|program| solved(program).bound).sum();
        assert_eq!(bound, tiny::optimum(&instance), "seed {seed}");
    }
    assert!(split >= 8, "{split}");
}

#[test]
fn a_model_that_highs_refuses_is_an_error() {
    let mut program = Program::whole(&exact_instance(1, 3, 24), None, 1000).unwrap();
    program.add_row(1e30);
    let error = program.solve(tiny::UNLIMITED, &|| false).unwrap_err();
    assert!(error.contains("HiGHS"), "{error}");
}
