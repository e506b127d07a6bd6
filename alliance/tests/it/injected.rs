//! Proofs that the property tests find known bugs.
//!
//! `cargo test -p millpool-alliance --features planted --test it injected::`

use crate::fulfilment::fair::properties::check;
use crate::scenes::harness::{quiet_panics, run, sequence};
use millpool_alliance::injected::{Bug, plant};
use millpool_alliance::internals::{Fault, inject};
use proptest::strategy::{Strategy, ValueTree};
use proptest::test_runner::TestRunner;

/// Sequences that must expose each bug. One alone could be luck, which the next change to the generator ends.
const FINDS: usize = 10;

/// How many sequences the harness needs to find a bug `times` times, and what it says; None after `most`.
fn hunt(bug: Option<Bug>, times: usize, most: usize) -> Option<(usize, String)> {
    quiet_panics();
    plant(bug.as_slice());
    let mut runner = TestRunner::deterministic();
    let mut finds = (1..=most).filter_map(|n| {
        let steps = sequence().new_tree(&mut runner).expect("steps can be drawn").current();
        let story = run(n as u32, &steps).err()?;
        Some((n, story.lines().take(3).collect::<Vec<_>>().join(" ")))
    });
    let found = finds.nth(times - 1);
    plant(&[]);
    found
}

#[test]
fn the_harness_finds_every_planted_bug() {
    for bug in [
        Bug::OverlapUnchecked,
        Bug::PromiseUnchecked,
        Bug::FrozenUnchecked,
        Bug::HoldNeverExpires,
        Bug::AnyBodyAnswered,
        Bug::DigestKeepsTaken,
        Bug::RefusalKeepsRows,
        Bug::RefusalKeepsIndexes,
        Bug::EligibilityUnchecked,
        Bug::TransportIgnored,
        Bug::EventsRepeated,
        Bug::OutboxForgotten,
        Bug::ForgottenTooSoon,
        Bug::TimeCountedTwice,
        Bug::GreenestUnchecked,
    ] {
        let found = hunt(Some(bug), FINDS, 2000);
        println!("{bug:?}: {found:?}");
        assert!(found.is_some(), "2000 sequences did not find {bug:?} {FINDS} times");
    }
}

#[test]
fn the_harness_finds_nothing_where_nothing_is_planted() {
    assert_eq!(hunt(None, 1, 300), None);
}

#[test]
fn the_properties_find_the_faults_of_the_frozen_rules() {
    use Fault::*;
    for fault in [
        ShortReceiptStands,
        CountIsFinal,
        StartWithoutMaterialPays,
        MissingMaterialCosts,
        ReturnsOrderedQuantity,
        DecliningPaysMore,
        CounterWaivesLateCredit,
        LastPlantPaysDelay,
        MissingMaterialCancelsFree,
        RunningWorkHasNoExit,
        ObjectionCapsLiability,
        OverruledRejectionStays,
        HolidaysCount,
    ] {
        inject(Some(fault));
        // These seeds pass without a fault.
        let found = (0..110).find_map(|seed| {
            std::panic::catch_unwind(|| check(seed).err()).unwrap_or(Some("an invariant".into()))
        });
        inject(None);

        println!("{fault:?}: {found:?}");
        assert!(found.is_some(), "no story finds {fault:?}");
    }
}
