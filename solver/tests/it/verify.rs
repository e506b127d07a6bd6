//! The verifier, against a recount in Python and against known breaches.

use millpool_solver::internals::{Placer, Random, State, greedy};
use millpool_solver::*;

use crate::tiny;

fn planned(seed: u64) -> (Instance, Plan) {
    let mut instance = match seed % 2 {
        0 => tiny::instance(seed, 8, 3, 60),
        _ => tiny::rich(seed, 8, 3, 60),
    };
    let mut state = State::empty(&instance);
    greedy::insert_all(&mut state, &mut Placer::default(), &greedy::insertion_order(&instance), &|| false);
    let plan = state.plan();
    if let Some(a) = plan.assignments.first() {
        let fixed = Fixed { machine: a.machine, start: a.start };
        instance.jobs[a.job].ops[a.op].fixed = Some(fixed);
    }
    (instance, plan)
}

/// Makes a small random change to a plan, which often invalidates it.
fn spoil(plan: &mut Plan, r: &mut Random, machines: usize) {
    if plan.assignments.is_empty() {
        return;
    }
    let i = r.below(plan.assignments.len());
    let a = &mut plan.assignments[i];
    match r.below(8) {
        0 => a.start += 1,
        1 => (a.start, a.end) = (a.start + 1, a.end + 1),
        2 => a.end += 1,
        3 => a.machine = r.below(machines),
        4 => (a.start, a.end) = (a.start - 1, a.end - 1),
        5 => {
            plan.assignments.remove(i);
        }
        6 => plan.rejected.push(a.job),
        _ => {
            let j = a.job;
            plan.assignments.retain(|a| a.job != j);
            plan.rejected.push(j);
        }
    }
}

#[test]
fn a_recount_in_python_agrees_on_every_verdict_and_every_fen() {
    check_recount(0);
}

#[test]
fn a_recount_in_python_agrees_on_every_verdict_and_every_fen_with_pieces_and_waits() {
    check_recount(tiny::PIECES_AND_WAITS);
}

#[test]
fn a_recount_in_python_agrees_on_every_verdict_and_every_fen_in_edge_cases() {
    check_recount(tiny::EDGE_CASES);
}

fn check_recount(first: u64) {
    let (mut input, mut verdicts) = (String::new(), Vec::new());
    for seed in first..first + 1500 {
        let (instance, mut plan) = planned(seed);
        let mut r = Random::new(seed);
        for _ in 0..seed % 3 {
            spoil(&mut plan, &mut r, instance.shop.machines.len());
        }
        if plan.assignments.iter().any(|a| a.start < 0) {
            continue;
        }
        let (instance_json, plan_json) = (write_json(&instance), plan.write_json(&instance));
        input += &format!("{{\"instance\":{instance_json},\"plan\":{plan_json}}}\n");
        verdicts
            .push((seed, verify(&instance, &plan).ok().map(|priced| priced.objective(instance.objective))));
    }
    let recounted = tiny::recount(input);
    assert_eq!(recounted.len(), verdicts.len());
    for ((seed, ours), theirs) in verdicts.iter().zip(&recounted) {
        assert_eq!(ours, theirs, "seed {seed}");
    }
    let broken = recounted.iter().filter(|v| v.is_none()).count();
    assert!(broken > 300 && recounted.len() - broken > 500, "{broken} of {} broken", recounted.len());
}

#[test]
fn a_pause_across_a_teardown_is_named() {
    let pausing = |(mut instance, plan): (Instance, Plan)| {
        let (machine, close) = plan.assignments.iter().find_map(|a| {
            let mut windows = instance.shop.machines[a.machine].calendar.windows().iter();
            windows.find(|w| a.start < w.1 && w.1 < a.end).map(|w| (a.machine, w.1))
        })?;
        let calendar = &mut instance.shop.machines[machine].calendar;
        *calendar = calendar.clone().with_teardowns(vec![close]).unwrap();
        Some((instance, plan))
    };
    let (instance, plan) = (0..).map(planned).find_map(pausing).unwrap();
    assert!(verify(&instance, &plan).unwrap_err()[0].what.contains("across the teardown"));
}

#[test]
fn each_planted_breach_is_named() {
    let (instance, plan) = (0..).map(planned).find(|(_, plan)| plan.assignments.len() > 8).unwrap();
    verify(&instance, &plan).unwrap();
    let told = |spoil: &dyn Fn(&mut Instance, &mut Plan)| {
        let (mut instance, mut plan) = (instance.clone(), plan.clone());
        spoil(&mut instance, &mut plan);
        let violations = verify(&instance, &plan).expect_err("the breach is seen");
        violations.iter().map(ToString::to_string).collect::<Vec<_>>().join("; ")
    };
    let last = |plan: &Plan| *plan.assignments.last().unwrap();
    type Breach<'a> = (&'a str, &'a dyn Fn(&mut Instance, &mut Plan));
    let breaches: [Breach<'_>; 11] = [
        ("assigned twice", &|_, p| p.assignments.push(last(p))),
        ("neither fully", &|_, p| p.assignments.truncate(p.assignments.len() - 1)),
        ("both rejected", &|_, p| p.rejected.push(last(p).job)),
        ("may not be rejected", &|i, p| i.jobs[p.rejected[0]].rejection_cost = None),
        ("unknown", &|_, p| p.assignments[0].machine = 99),
        ("out of range", &|_, p| p.assignments[0].end = i64::MAX),
        ("its part arrives", &|i, p| i.jobs[last(p).job].release = 59),
        ("deadline", &|i, p| i.jobs[last(p).job].deadline = Some(0)),
        ("budget", &|i, p| {
            let a = last(p);
            i.jobs[a.job].budget = Some(0);
            i.jobs[a.job].ops[a.op].modes.iter_mut().for_each(|m| m.charge = 1);
        }),
        ("frozen", &|i, p| {
            let a = last(p);
            i.jobs[a.job].ops[a.op].fixed = Some(Fixed { machine: a.machine, start: a.start + 1 });
        }),
        ("claimed bound", &|_, p| p.bound = Some(1 << 40)),
    ];
    for (word, breach) in breaches {
        let what = told(breach);
        assert!(what.contains(word), "{word}: {what}");
    }
}
