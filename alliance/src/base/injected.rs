//! Injected bugs, which prove that the tests find them. Only unit tests and the `planted` feature can enable one.

/// A bug that can be planted.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Bug {
    /// Occupations of a machine may overlap.
    OverlapUnchecked,
    /// A plan may make a booking late.
    PromiseUnchecked,
    /// A plan may move frozen work.
    FrozenUnchecked,
    /// A hold that has run out keeps its time.
    HoldNeverExpires,
    /// A known request id is answered, whatever is asked under it.
    AnyBodyAnswered,
    /// What is taken from a table stays in its digest.
    DigestKeepsTaken,
    /// A refused entry leaves what it has changed in the tables.
    RefusalKeepsRows,
    /// A refused entry leaves what it has changed in the indexes.
    RefusalKeepsIndexes,
    /// An operation may be placed on a machine that cannot do it.
    EligibilityUnchecked,
    /// Parts travel in no time.
    TransportIgnored,
    /// Events that were applied are applied again.
    EventsRepeated,
    /// An outbox begins anew after another has been attached.
    OutboxForgotten,
    /// What is over is known for half of the time that it should be.
    ForgottenTooSoon,
    /// A machine's time is counted again with every report.
    TimeCountedTwice,
    /// A better plan may have the greenest way made with more carbon.
    GreenestUnchecked,
    /// What is held since an even second cannot be confirmed.
    ConfirmationRefused,
}

/// Whether this build can inject bugs.
pub const ENABLED: bool = cfg!(feature = "planted");

/// Whether `bug` is planted: never, but for tests.
#[cfg(not(any(test, feature = "planted")))]
pub(crate) const fn planted(_: Bug) -> bool {
    false
}

#[cfg(any(test, feature = "planted"))]
pub use garden::plant;
#[cfg(any(test, feature = "planted"))]
pub(crate) use garden::planted;

#[cfg(any(test, feature = "planted"))]
mod garden {
    use super::Bug;
    use std::cell::RefCell;

    thread_local! {
        static PLANTED: RefCell<Vec<Bug>> = const { RefCell::new(Vec::new()) };
    }

    /// Plants these bugs, and no other, for this thread.
    pub fn plant(bugs: &[Bug]) {
        PLANTED.set(bugs.to_vec());
    }

    pub(crate) fn planted(bug: Bug) -> bool {
        PLANTED.with_borrow(|planted| planted.contains(&bug))
    }
}

#[cfg(test)]
mod tests {
    use super::{Bug, plant};
    use crate::scenes::harness::{quiet_panics, run, sequence};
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
}
