//! Faults of the basic rules that a test can put back, to prove that the property test finds them.

/// A wrong outcome.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Fault {
    /// A short receipt writes the missing pieces off at once.
    ShortReceiptStands,
    /// A count cannot be corrected, and nobody can concede or rule.
    CountIsFinal,
    /// Work without the buyer's material is charged.
    StartWithoutMaterialPays,
    /// Material that was sent costs the buyer a fee when the plant reports it missing.
    MissingMaterialCosts,
    /// A cancellation returns the ordered quantity.
    ReturnsOrderedQuantity,
    /// A member that declines earns its other machine's rate.
    DecliningPaysMore,
    /// Any counter waives the late credit.
    CounterWaivesLateCredit,
    /// The plant that finishes pays the whole late credit.
    LastPlantPaysDelay,
    /// A buyer that never sent its material cancels free.
    MissingMaterialCancelsFree,
    /// A running job cannot be stopped.
    RunningWorkHasNoExit,
    /// A plant that loses its objection bears only its own charge.
    ObjectionCapsLiability,
    /// Rejected pieces stay rejected after they are found good.
    OverruledRejectionStays,
    /// A buyer's deadlines run through holidays.
    HolidaysCount,
}

#[cfg(not(feature = "planted"))]
pub(super) const fn fault(_: Fault) -> bool {
    false
}

#[cfg(feature = "planted")]
thread_local! {
    static INJECTED: std::cell::Cell<Option<Fault>> = const { std::cell::Cell::new(None) };
}

#[cfg(feature = "planted")]
pub(super) fn fault(fault: Fault) -> bool {
    INJECTED.get() == Some(fault)
}

/// Puts back this fault, and no other, for this thread.
#[cfg(feature = "planted")]
pub fn inject(fault: Option<Fault>) {
    INJECTED.set(fault);
}
