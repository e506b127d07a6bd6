//! Right shifts, reasons for rejection and the timing of occupations.

use millpool_solver::internals::{Placer, Span, State, greedy, weighted};
use millpool_solver::*;

use crate::tiny;

/// Compares the predicted and the actual cost of each placement of the last job.
#[test]
fn a_right_shift_is_priced_in_advance() {
    check_shifts(0);
}

#[test]
fn a_right_shift_is_priced_in_advance_with_pieces_and_waits() {
    check_shifts(tiny::PIECES_AND_WAITS);
}

#[test]
fn a_right_shift_is_priced_in_advance_in_edge_cases() {
    check_shifts(tiny::EDGE_CASES);
}

fn check_shifts(first: u64) {
    let (mut ways, mut cheaper, mut exact) = (0, 0, 0);
    for seed in first..first + 2200 {
        let mut instance = match seed % 2 {
            0 => tiny::instance(seed, 10, 3, 60),
            _ => tiny::rich(seed, 10, 3, 60),
        };
        instance.objective.makespan = 0;
        let mut instance = weighted(&instance).unwrap();
        let order: Vec<usize> = (0..9).collect();
        if seed % 5 < 2 {
            // Freeze the first two jobs where they are planned.
            let mut state = State::load(&instance, greedy::frozen_chains(&instance));
            greedy::insert_all(&mut state, &mut Placer::default(), &order, &|| false);
            for a in state.plan().assignments.iter().filter(|a| a.job < 2) {
                instance.jobs[a.job].ops[a.op].fixed = Some(Fixed { machine: a.machine, start: a.start });
            }
        }
        let mut state = State::load(&instance, greedy::frozen_chains(&instance));
        greedy::insert_all(&mut state, &mut Placer::default(), &order, &|| false);
        if seed % 3 == 0 {
            let plan: Plan = state.plan();
            state.anchor(&plan, 7);
        }
        if state.contains(9) {
            continue;
        }
        let mut placer = Placer::default();
        state.find(&mut placer, 9, i128::MAX);
        let predicted: Vec<Fen> = placer.finals.iter().map(|&label| placer.placement(label).cost).collect();
        for (&label, predicted) in placer.finals.iter().zip(&predicted) {
            let before = (state.score(), state.plan());
            state.checkpoint();
            state.insert(&placer, 9, label);
            let costs = state.score() - before.0 + state.rejection_penalty(9);
            assert!(costs <= i128::from(*predicted), "seed {seed}: {costs} where {predicted} was said");
            exact += usize::from(costs == i128::from(*predicted));
            ways += 1;
            let mut plan = state.plan();
            plan.rejected.retain(|&j| instance.jobs[j].rejection_cost.is_some());
            if state.missing() == 0 {
                verify(&instance, &plan).unwrap();
            }
            state.rollback();
            assert_eq!((state.score(), state.plan()), before, "seed {seed}");
        }
        let still = place(&instance.shop, &state.lines, &instance.jobs[9], Cost::Plan);
        let still = still.iter().map(|placement| placement.cost).min();
        if !state.is_anchored() {
            let least = predicted.iter().copied().min();
            assert!(still.is_none_or(|still| least.is_some_and(|least| least <= still)), "seed {seed}");
            cheaper += usize::from(least < still || still.is_none() && least.is_some());
        }
    }
    assert!(
        ways > 500 && cheaper > 60 && 10 * exact > 9 * ways,
        "{ways} ways, {exact} exact, {cheaper} cheaper"
    );
}

#[test]
fn a_job_with_a_reason_has_no_plan_and_most_without_a_plan_have_a_reason() {
    let (mut infeasible, mut explained) = (0, 0);
    for seed in tiny::EDGE_CASES..tiny::EDGE_CASES + 1000 {
        let instance = tiny::rich(seed, 1, 3, 20);
        let fits = tiny::Appended::each(&instance, &[0], &mut |plan| verify(&instance, plan).is_ok());
        let reasons = Plan { rejected: vec![0], ..Plan::default() }.rejection_reasons(&instance);
        assert!(!fits || reasons.is_empty(), "seed {seed}: {reasons:?}");
        infeasible += usize::from(!fits);
        explained += reasons.len();
    }
    assert!(infeasible > 200 && 10 * explained > 8 * infeasible, "{explained} of {infeasible}");
}

#[test]
fn times_agree_with_walking_tick_by_tick() {
    let mut paused = 0;
    for seed in tiny::EDGE_CASES..tiny::EDGE_CASES + 300 {
        let instance = tiny::rich(seed, 3, 2, 40);
        let shop = &instance.shop;
        for op in instance.jobs.iter().flat_map(|job| &job.ops) {
            let span = Span::of(op, &op.modes[0], seed as Tick % 5);
            let walked: Vec<_> = (0..40).map(|start| tiny::walk(shop, &span, start)).collect();
            let spans = || (0..).zip(&walked).filter_map(|(start, w)| Some((start, w.as_ref()?.end)));
            assert!(spans().map(|span| span.1).is_sorted(), "seed {seed}");
            for (start, walk) in (0..).zip(&walked) {
                let end = span.finish(shop, start);
                assert_eq!(end, walk.as_ref().map(|walk| walk.end), "seed {seed}, start {start}");
                assert!(walk.iter().all(|walk| span.setup_end(shop, start) == Some(walk.setup_end)));
                let earliest = spans().find(|span| span.0 >= start && span.1 <= start + 9);
                assert_eq!(span.earliest(shop, start, start + 9), earliest, "seed {seed}, from {start}");
                paused += usize::from(end > Span { needs: 0, ..span }.finish(shop, start));
            }
        }
    }
    assert!(paused > 1000, "{paused}");
}
