//! Whatever is entered, in whatever order: no rule is broken, no promise worsened without a disturbance,
//! nothing confirmed is lost, a refusal changes nothing, and replicas agree.
//!
//! `MILLPOOL_PROPTEST_CASES` raises the number of sequences and makes their seed random.

use crate::scenes::harness::{
    KINDS, Kind, NEAR_MISSES, Step, UsageTotals, billing_sequence, quiet_panics, run, run_audited,
    run_near_seal, sequence,
};
use proptest::prelude::*;
use proptest::strategy::ValueTree;
use proptest::test_runner::{Config, RngSeed, TestCaseError, TestRunner};

fn cases() -> u32 {
    std::env::var("MILLPOOL_PROPTEST_CASES").ok().and_then(|n| n.parse().ok()).unwrap_or(3000)
}

#[test]
fn no_sequence_of_entries_breaks_a_promise() {
    let mut config =
        Config { cases: cases(), max_shrink_iters: 20_000, failure_persistence: None, ..Config::default() };
    if std::env::var_os("MILLPOOL_PROPTEST_CASES").is_none() {
        config.rng_seed = RngSeed::Fixed(1);
    }
    let sequences = (any::<u32>().no_shrink(), sequence());
    quiet_panics();
    let outcome = TestRunner::new(config)
        .run(&sequences, |(world, steps)| run(world, &steps).map(|_| ()).map_err(TestCaseError::fail));
    if let Err(error) = outcome {
        panic!("{error}");
    }
}

/// Chance comes upon this seldom: a late start takes the place of what was booked as the greenest way, and the next one is found
/// by a better plan, not by a repair.
#[test]
fn a_sequence_that_failed_once_holds() {
    let steps = [
        (Kind::PutPolicy, 3031687640),
        (Kind::BookWell, 736811903),
        (Kind::BookBlindly, 2758788690),
        (Kind::BookWell, 1663799367),
        (Kind::BookWell, 3062586390),
        (Kind::Start, 1242683370),
        (Kind::MoveBlindly, 1960505010),
    ];
    run(2018172301, &steps.map(|(kind, dice)| Step { kind, dice })).unwrap_or_else(|story| panic!("{story}"));
}

/// A harness that never gets through to a rule cannot find it broken.
#[test]
fn sequences_reach_every_kind_of_entry() {
    let mut total = UsageTotals::new();
    let mut runner = TestRunner::deterministic();
    for world in 0..1500 {
        let steps = sequence().new_tree(&mut runner).expect("steps can be drawn").current();
        for (kind, (done, refused)) in run(world, &steps).unwrap_or_else(|story| panic!("{story}")) {
            let count = total.entry(kind).or_default();
            *count = (count.0 + done, count.1 + refused);
        }
    }
    for (_, kind) in KINDS {
        let (done, refused) = total.get(&kind).copied().unwrap_or_default();
        println!("{kind:?}: {done} done, {refused} refused");
        let reached = if NEAR_MISSES.contains(&kind) { refused } else { done };
        assert!(reached >= 5, "{kind:?} reached its rule {reached} times only: {total:?}");
    }
}

#[test]
fn the_ledger_holds_through_every_kind_of_posting() {
    let mut kinds = std::collections::BTreeSet::new();
    for seed in 0..(cases() / 6).max(500) {
        kinds.extend(run_audited(seed, &billing_sequence(seed)).unwrap_or_else(|story| panic!("{story}")).1);
    }
    assert_eq!(kinds.len(), 15, "{kinds:?}");
}

#[test]
fn the_ledger_holds_while_a_segment_is_sealed() {
    let mut sealed = 0;
    for seed in 0..6 {
        let room = 2 + 3 * u64::from(seed);
        let seals =
            run_near_seal(seed, &billing_sequence(seed), room).unwrap_or_else(|story| panic!("{story}"));
        sealed += u32::from(seals == 2);
    }
    assert!(sealed >= 3, "only {sealed} of 6 sequences sealed a segment");
}
