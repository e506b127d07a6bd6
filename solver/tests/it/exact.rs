//! Exact solves against enumeration.

use std::time::Duration;

use millpool_solver::*;

use crate::tiny::{self, Appended};

fn unlimited() -> Options {
    Options { time_limit: tiny::UNLIMITED, ..Options::default() }
}

/// A first-come plan, and its instance without the rejected jobs.
fn planned(seed: u64) -> (Instance, Plan) {
    let mut instance = tiny::instance(seed, 4, 2, 30);
    tiny::add_teardowns(&mut instance);
    first_come(&instance).rejected.iter().rev().for_each(|&j| drop(instance.jobs.remove(j)));
    instance.jobs.truncate(3);
    let plan = first_come(&instance);
    plan.assignments.iter().for_each(|a| instance.jobs[a.job].rejection_cost = None);
    (instance, plan)
}

fn cost_of(instance: &Instance, plan: &Plan) -> Fen {
    verify(instance, plan).unwrap().objective(instance.objective)
}

/// The least cost of the allowed plans in which only the free assignments differ.
fn least(
    instance: &Instance,
    plan: &Plan,
    free: &[Assignment],
    is_allowed: impl Fn(&Assignment, &Assignment) -> bool,
) -> Option<Fen> {
    let (mut fixed, mut costs) = (instance.clone(), Vec::new());
    for a in plan.assignments.iter().filter(|a| !free.contains(a)) {
        fixed.jobs[a.job].ops[a.op].fixed = Some(Fixed { machine: a.machine, start: a.start });
    }
    let jobs: Vec<usize> = (0..instance.jobs.len()).filter(|j| !plan.rejected.contains(j)).collect();
    Appended::each(&fixed, &jobs, &mut |other| {
        let holds = |old: &Assignment| {
            other.assignments.iter().any(|new| (new.job, new.op) == (old.job, old.op) && is_allowed(old, new))
        };
        if free.iter().all(holds) {
            costs.extend(verify(&fixed, other).ok().map(|priced| priced.total()));
        }
        false
    });
    costs.into_iter().min()
}

#[test]
fn a_plant_is_optimal_only_if_enumeration_finds_nothing_cheaper() {
    let mut counts = [0; 2];
    for seed in (0..120).chain(tiny::EDGE_CASES..tiny::EDGE_CASES + 60) {
        let ((instance, plan), until) = (planned(seed), 8 + seed as Tick % 20);
        let exact = Exact::new(&instance, &plan).unwrap();
        let Some(proof) = exact.plant(0, until, &unlimited()) else { continue };
        let is_allowed = |_: &Assignment, new: &Assignment| {
            new.start < until && instance.shop.machines[new.machine].plant == 0
        };
        let saving = cost_of(&instance, &plan) - least(&instance, &plan, &proof.free, is_allowed).unwrap();
        assert!(proof.error.is_none() && proof.saving <= saving, "seed {seed}: {proof:?}");
        assert!(proof.saving_max.is_none_or(|most| saving <= most), "seed {seed}: {proof:?}");
        if seed < tiny::EDGE_CASES {
            let status = if saving == 0 { ProofStatus::Optimal } else { ProofStatus::Improvable };
            assert_eq!((proof.status, proof.saving), (status, saving), "seed {seed}");
            counts[usize::from(saving > 0)] += 1;
            let calm = exact.plant(0, until, &Options { stability: saving, ..unlimited() });
            assert_eq!(calm.unwrap().status, ProofStatus::Optimal, "seed {seed}");
        }
    }
    assert!(counts.iter().all(|&count| count >= 15), "{counts:?}");
}

#[test]
fn a_stopped_solve_proves_nothing() {
    let (instance, plan) = (0..)
        .map(planned)
        .find(|(instance, plan)| instance.shop.plants.len() == 1 && plan.assignments.len() > 2)
        .unwrap();
    let cancelled = Options { cancel: std::sync::Arc::new(true.into()), ..unlimited() };
    for options in [cancelled, Options { time_limit: Duration::ZERO, ..unlimited() }] {
        let proof = Exact::new(&instance, &plan).unwrap().plant(0, 30, &options).unwrap();
        assert_eq!((proof.status, proof.saving_max), (ProofStatus::Undecided, None));
    }
    await_stragglers();
}

#[test]
fn the_savings_of_the_components_lead_to_the_optimum() {
    for seed in 0..12 {
        let (instance, plan) = planned(seed);
        let exact = Exact::new(&instance, &plan).unwrap();
        let proofs: Vec<Proof> =
            exact.components().iter().filter_map(|jobs| exact.component(jobs, &unlimited())).collect();
        assert!(proofs.iter().all(|proof| proof.saving_max == Some(proof.saving)), "seed {seed}");
        let saving: Fen = proofs.iter().map(|proof| proof.saving).sum();
        assert_eq!(cost_of(&instance, &plan) - saving, tiny::optimum(&instance), "seed {seed}");
    }
}

#[test]
fn a_job_is_expedited_at_the_least_cost() {
    let mut costlier = 0;
    for seed in 0..150 {
        let (instance, plan) = planned(seed);
        let Some(&last) = plan.assignments.iter().max_by_key(|a| a.end) else { continue };
        let exact = Exact::new(&instance, &plan).unwrap();
        let Some(proof) = exact.expedite(last.job, last.end - 2, &unlimited()) else { continue };
        let plant = |a: &Assignment| instance.shop.machines[a.machine].plant;
        let is_allowed = |old: &Assignment, new: &Assignment| match new.job == last.job {
            true => new.end <= last.end - 2,
            false => plant(old) == plant(new) && new.start <= 2 * last.end,
        };
        let cost = proof.better.and_then(|better| better.objective);
        assert_eq!(cost, least(&instance, &plan, &proof.free, is_allowed), "seed {seed}");
        assert_ne!(proof.status, ProofStatus::Optimal);
        costlier += usize::from(proof.saving < 0);
    }
    assert!(costlier >= 5, "{costlier}");
}
