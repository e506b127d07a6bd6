//! The policy's switches in formats 18 to 20, for replaying their logs.

use crate::capacity::registry::Policy;

/// The switches. The default is the behaviour of format 17.
#[derive(Clone, Debug, PartialEq, Eq, Default)]
pub struct PolicySwitches {
    /// New bookings follow the rules for fair outcomes.
    pub fair_outcomes: bool,
    /// Reserves follow the measured tail, breakdowns, and the promises kept and missed.
    pub adaptive_reserves: bool,
    /// The most that overtime to save one booking's promise may cost; 0 buys none.
    pub overtime_limit_fen: u32,
}

/// Replaces the policy together with its switches.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PolicyChange {
    /// The policy.
    pub policy: Policy,
    /// Its switches.
    pub switches: PolicySwitches,
    /// The revision that it replaces.
    pub expected_revision: u64,
}
