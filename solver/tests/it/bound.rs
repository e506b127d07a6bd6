//! Tests that no lower bound exceeds the cost of a plan.

use millpool_solver::internals::{Bound, Capacity, Placer, State, greedy, slot_count, weighted};
use millpool_solver::*;

use crate::tiny;

/// The decomposition's cell length; 0 for the capacity relaxation.
const WAYS: [Tick; 4] = [1, 2, 3, 0];

fn cool(bound: &mut Bound<'_>, passes: usize) {
    while bound.passes < passes {
        bound.cycle(&|done| (done < passes).then(|| done as f64 / passes as f64), &|| false).unwrap();
    }
}

fn proven(instance: &Instance, cell: Tick, incumbent: Fen) -> Option<Fen> {
    if cell == 0 {
        let mut capacity = Capacity::new(instance, incumbent, &|| false)?;
        return (0..80).filter_map(|pass| capacity.pass(f64::from(pass) / 80.0, &|| false)).max();
    }
    let mut bound = Bound::new(instance, cell, incumbent, &|| false)?;
    cool(&mut bound, 200);
    Some(bound.best())
}

/// From family 0 to 2 it is far, and what comes between may not be packed: work that may pause, or what the
/// machine is set up for at first.
#[test]
fn a_family_without_packed_work_may_save_others_a_changeover() {
    let job = |family: usize, pauses: bool| {
        format!(
            r#"{{"id": "J{family}", "release": 0, "due": 60, "deadline": null, "tardiness_weight": 0,
                "rejection_cost": null, "ops": [{{"family": {family}, "splittable": {pauses}, "modes":
                [{{"machine": 0, "duration": 10, "cost": 0}}], "fixed": null}}]}}"#
        )
    };
    let text = |setup: &str, initial: usize, jobs: &[String]| {
        format!(
            r#"{{"format": "alliance-instance/1", "name": "between", "tick_seconds": 60, "horizon": 60,
                "plants": ["P"], "transport": [[0]], "transport_cost": [[0]], "setup": {setup},
                "machines": [{{"id": "M", "class": "mill", "plant": 0, "open": [[0, 60]],
                "setup_cost_per_tick": 10, "initial_family": {initial}}}], "jobs": [{}]}}"#,
            jobs.join(", ")
        )
    };
    let (zero, one, two) = (job(0, false), job(1, true), job(2, false));
    let pausing = text("[[0, 1, 10], [10, 0, 1], [10, 10, 0]]", 0, &[zero.clone(), one, two.clone()]);
    let initial = text("[[0, 10, 10], [10, 0, 1], [1, 10, 0]]", 1, &[zero, two]);
    for text in [pausing, initial] {
        let instance = read_instance("between", &text).unwrap();
        assert_eq!(tiny::optimum(&instance), 20);
        for way in [1, 2, 3] {
            let best = proven(&instance, way, 1000);
            assert!(best.is_some_and(|best| (1..=20).contains(&best)), "{best:?}, and a plan costs 20");
        }
    }
}

/// An instance of one machine, which is open from the start to the end, and begins in family 0.
fn on_one_machine(horizon: i64, setup: &str, jobs: impl Iterator<Item = (usize, i64)>) -> Instance {
    let job = |(family, due): (usize, i64)| {
        format!(
            r#"{{"id": "J{family}", "release": 0, "due": {due}, "deadline": {due}, "tardiness_weight": 0,
                "rejection_cost": null, "ops": [{{"family": {family}, "splittable": false, "modes":
                [{{"machine": 0, "duration": 60, "cost": 0}}], "fixed": null}}]}}"#
        )
    };
    let jobs: Vec<String> = jobs.map(job).collect();
    let text = format!(
        r#"{{"format": "alliance-instance/1", "name": "one", "tick_seconds": 60, "horizon": {horizon},
            "plants": ["P"], "transport": [[0]], "transport_cost": [[0]], "setup": {setup},
            "machines": [{{"id": "M", "class": "mill", "plant": 0, "open": [[0, {horizon}]],
            "setup_cost_per_tick": 10, "initial_family": 0}}], "jobs": [{}]}}"#,
        jobs.join(", ")
    );
    read_instance("one", &text).unwrap()
}

#[test]
fn what_may_be_gone_is_not_counted_on() {
    let mut instance = on_one_machine(480, "[[0, 30], [30, 0]]", [(1, 480)].into_iter());
    let packed = |instance: &Instance| proven(instance, WAYS[0], 1000);
    assert!(packed(&instance).is_some_and(|best| (1..=300).contains(&best)));
    instance.jobs[0].may_go = true;
    assert_eq!(packed(&instance), Some(0));
}

/// Tables are as long as what may be done in a window, and not as the window.
#[test]
fn a_window_of_ten_years_takes_no_memory_to_speak_of() {
    let far = |f: usize| (0..6).map(|g| if f == g { "0" } else { "30" }).collect::<Vec<_>>().join(", ");
    let setup = format!("[{}]", (0..6).map(|f| format!("[{}]", far(f))).collect::<Vec<_>>().join(", "));
    let instance = on_one_machine(5_256_000, &setup, (0..6).map(|family| (family, 20_000)));
    assert!(slot_count(&instance, 1).unwrap() < 1 << 20);
    let few = on_one_machine(5_256, &setup, (0..6).map(|family| (family, 5_000)));
    let best = proven(&few, 15, 10_000);
    assert!(best.is_some_and(|best| (1..=1500).contains(&best)), "{best:?}, and five changeovers cost 1500");
}

/// X changes the machine over in its first window, and pays no toll, as it may as well be left out: Y, in the second,
/// has no room for a changeover and needs none.
#[test]
fn work_that_pays_nothing_may_have_changed_the_machine_over() {
    let job = |id: &str, release: i64, duration: i64, cost: i64, out: i64| {
        format!(
            r#"{{"id": "{id}", "release": {release}, "due": 60, "deadline": null, "tardiness_weight": 0,
                "rejection_cost": {out}, "ops": [{{"family": 1, "splittable": false, "modes":
                [{{"machine": 0, "duration": {duration}, "cost": {cost}}}], "fixed": null}}]}}"#
        )
    };
    let text = format!(
        r#"{{"format": "alliance-instance/1", "name": "unseen", "tick_seconds": 60, "horizon": 60,
            "plants": ["P"], "transport": [[0]], "transport_cost": [[0]], "setup": [[0, 10], [10, 0]],
            "machines": [{{"id": "M", "class": "mill", "plant": 0, "open": [[0, 20], [30, 45]],
            "setup_cost_per_tick": 0, "initial_family": 0}}], "jobs": [{}, {}]}}"#,
        job("X", 0, 5, 1, 0),
        job("Y", 30, 14, 0, 1000)
    );
    let instance = read_instance("unseen", &text).unwrap();
    assert_eq!(tiny::optimum(&instance), 1);
    for way in WAYS {
        let best = proven(&instance, way, 1000);
        assert!(best.is_none_or(|best| best <= 1), "{best:?}, and a plan costs 1");
    }
}

/// In every other instance some operations are frozen where a plan has them, and promised.
#[test]
fn no_relaxation_proves_more_than_the_optimum() {
    check_bounds(0);
}

#[test]
fn no_relaxation_proves_more_than_the_optimum_with_pieces_and_waits() {
    check_bounds(tiny::PIECES_AND_WAITS);
}

#[test]
fn no_relaxation_proves_more_than_the_optimum_in_edge_cases() {
    check_bounds(tiny::EDGE_CASES);
}

fn check_bounds(first: u64) {
    let (mut applied, mut tight, mut frozen) = ([0; 4], [0; 4], 0);
    for seed in first..first + 300 {
        let mut instance = match seed % 4 {
            0 | 1 => tiny::instance(seed, 3, 2, 24),
            _ => tiny::rich(seed, 3, 2, 24),
        };
        if seed % 2 == 1 {
            let mut state = State::empty(&instance);
            greedy::insert_all(&mut state, &mut Placer::default(), &[0, 1, 2], &|| false);
            let plan = state.plan();
            for a in plan.assignments.iter().skip(seed as usize % 3).step_by(2) {
                let job = &mut instance.jobs[a.job];
                job.rejection_cost = None;
                job.ops[a.op].fixed = Some(Fixed { machine: a.machine, start: a.start });
                frozen += 1;
            }
        }
        let optimum = tiny::optimum(&instance);
        let instance = weighted(&instance).unwrap();
        for (w, way) in WAYS.into_iter().enumerate() {
            // Steps that aim above the optimum, so that nothing but the proof holds them back.
            let Some(best) = proven(&instance, way, 2 * optimum.min(1 << 40) + 100) else { continue };
            assert!(best <= optimum, "seed {seed}, way {w}: bound {best} above optimum {optimum}");
            applied[w] += 1;
            tight[w] += usize::from(best == optimum);
        }
    }
    assert!(applied == [300; 4] && tight[0] > 120 && frozen > 100, "{applied:?} {tight:?} {frozen}");
    assert!(tight.iter().all(|&n| n > 20), "{tight:?} of {applied:?} are tight");
}

#[test]
fn a_stopped_cycle_proves_nothing() {
    let instance = tiny::instance(5, 40, 3, 100);
    let mut bound = Bound::new(&instance, 1, 4000, &|| false).unwrap();
    let first = bound.best();
    assert_eq!(bound.cycle(&|_| Some(0.5), &|| true), None);
    assert_eq!(bound.best(), first);
    cool(&mut bound, 100);
    assert!(bound.best() > first);
}

#[test]
fn saved_multipliers_carry_over_to_a_shifted_clock() {
    let instance = tiny::instance(5, 40, 3, 100);
    let mut first = Bound::new(&instance, 1, 4000, &|| false).unwrap();
    cool(&mut first, 100);
    let mut shifted = instance.clone();
    shifted.horizon += 7;
    shifted.jobs.reverse();
    for machine in &mut shifted.shop.machines {
        machine.calendar =
            Calendar::new(machine.calendar.windows().iter().map(|w| (w.0 + 7, w.1 + 7)).collect()).unwrap();
    }
    for job in &mut shifted.jobs {
        (job.release, job.due, job.deadline) = (job.release + 7, job.due + 7, job.deadline.map(|t| t + 7));
        job.ops.iter_mut().flat_map(|op| &mut op.modes).for_each(|mode| mode.earliest += 7);
    }
    let mut second = Bound::new(&shifted, 1, 4000, &|| false).unwrap();
    second.resume(&first.save(1000), 993);
    let resumed = second.current();
    assert_eq!(resumed, first.current());
    assert!(resumed > Some(second.best()));
}

/// A report may freeze work where its job is too late already.
#[test]
fn frozen_work_behind_its_jobs_deadline_is_bounded_as_left_out() {
    let mut frozen = 0;
    for seed in 0..200 {
        let mut instance = tiny::instance(seed, 3, 2, 24);
        let horizon = instance.horizon;
        for job in instance.jobs.iter_mut().filter(|job| job.deadline.is_some()) {
            let machine = job.ops[0].modes[0].machine;
            let start = (job.deadline.unwrap_or(0) + seed as Tick % 3).min(horizon - 1);
            job.ops[0].fixed = Some(Fixed { machine, start });
            frozen += 1;
        }
        let optimum = tiny::optimum(&instance);
        for way in WAYS {
            let best = proven(&instance, way, 1000);
            assert!(best.is_none_or(|best| best <= optimum), "seed {seed}: {best:?} above {optimum}");
        }
    }
    assert!(frozen > 100, "{frozen}");
}

/// A frozen operation begins with its changeover, so that its work is not where it is frozen.
#[test]
fn frozen_work_behind_a_changeover_does_not_lift_the_bound_above_the_plan() {
    let text = r#"{"format": "alliance-instance/1", "name": "frozen", "tick_seconds": 60, "horizon": 120,
        "plants": ["P"], "transport": [[0]], "transport_cost": [[0]], "setup": [[0, 15], [15, 0]],
        "machines": [{"id": "M", "class": "mill", "plant": 0, "open": [[0, 120]], "setup_cost_per_tick": 1,
            "initial_family": 0}],
        "jobs": [{"id": "J", "release": 0, "due": 120, "deadline": null, "tardiness_weight": 0,
            "rejection_cost": null, "ops": [{"family": 1, "splittable": false, "modes":
            [{"machine": 0, "duration": 15, "cost": 15}], "fixed": {"machine": 0, "start": 0}}]}]}"#;
    let instance = read_instance("frozen", text).unwrap();
    for way in WAYS {
        let best = proven(&instance, way, 1000);
        assert!(best.is_some_and(|best| best <= 30), "the only plan costs 30, the bound is {best:?}");
    }
    let options = Options { iterations: Some(10), time_limit: tiny::UNLIMITED, ..Options::default() };
    assert_eq!(solve(&instance, &options, |_| ()).unwrap().cost, 30);
}

/// Twenty one-hour jobs compete for a machine with ten hours, and rejecting the n-th costs n x 1000 fen. Another class
/// is open all day for one hour of work.
#[test]
fn an_hour_is_worth_what_the_next_job_would_save() {
    let job = |id: usize, machine: usize, out: i64| {
        format!(
            r#"{{"id": "J{id}", "release": 0, "due": 1440, "deadline": null, "tardiness_weight": 0,
                "rejection_cost": {out}, "ops": [{{"family": 0, "splittable": false, "modes":
                [{{"machine": {machine}, "duration": 60, "cost": 0}}], "fixed": null}}]}}"#
        )
    };
    let jobs: Vec<String> = (1..=20).map(|n| job(n, 0, 1000 * n as i64)).chain([job(21, 1, 5000)]).collect();
    let machine = |id: &str, class: &str, open: &str| {
        format!(
            r#"{{"id": "{id}", "class": "{class}", "plant": 0, "open": {open}, "setup_cost_per_tick": 0,
                "initial_family": 0}}"#
        )
    };
    let text = format!(
        r#"{{"format": "alliance-instance/1", "name": "prices", "tick_seconds": 60, "horizon": 2880,
            "plants": ["P"], "transport": [[0]], "transport_cost": [[0]], "setup": [[0]],
            "machines": [{}, {}], "jobs": [{}]}}"#,
        machine("M1", "mill", "[[0, 600]]"),
        machine("M2", "lathe", "[[0, 1440], [1500, 2880]]"),
        jobs.join(", ")
    );
    let instance = read_instance("prices", &text).unwrap();
    for threads in [1, 2] {
        let time_limit = tiny::UNLIMITED;
        let options = Options { iterations: Some(100_000), time_limit, threads, ..Options::default() };
        let solution = solve(&instance, &options, |_| ()).unwrap();
        assert_eq!(solution.cost, 55_000);
        let [lathe, mill] = &solution.prices.classes[..] else { panic!("{:?}", solution.prices) };
        assert_eq!((lathe.class.as_str(), mill.class.as_str()), ("lathe", "mill"));
        assert_eq!(lathe.hourly, [Some(0), Some(0)]);
        let [Some(scarce), None] = mill.hourly[..] else { panic!("{mill:?}") };
        // Any price between the tenth and the eleventh job's rejection cost is optimal. The ascent comes within 20 % of
        // that range.
        assert!((8_000..=13_200).contains(&scarce), "threads {threads}: {scarce} fen an hour");
    }
}
