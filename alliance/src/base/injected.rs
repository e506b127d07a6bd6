//! Injected bugs, which prove that the tests find them. Only the `planted` feature can enable one.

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
#[cfg(not(feature = "planted"))]
pub(crate) const fn planted(_: Bug) -> bool {
    false
}

/// Whether a test has inverted the format or regime gate that is being asked.
#[cfg(not(feature = "planted"))]
#[inline]
pub(crate) const fn is_gate_inverted() -> bool {
    false
}

#[cfg(feature = "planted")]
pub(crate) mod gates;

#[cfg(feature = "planted")]
pub use garden::plant;
#[cfg(feature = "planted")]
pub(crate) use garden::planted;
#[cfg(feature = "planted")]
pub(crate) use gates::is_gate_inverted;

#[cfg(feature = "planted")]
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
