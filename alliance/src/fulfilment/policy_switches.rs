//! The policy's switches.

use crate::capacity::registry::Policy;

/// The policy's fields of format 18 and later. The default is the behaviour of format 17.
#[derive(Clone, Debug, PartialEq, Eq, Default)]
pub struct PolicyExtension {
    /// New bookings follow the rules for fair outcomes.
    pub fair_outcomes: bool,
    /// Reserves follow the measured tail, breakdowns, and the promises kept and missed.
    pub adaptive_reserves: bool,
    /// The most that overtime to save one booking's promise may cost; 0 buys none.
    pub overtime_limit_fen: u32,
}

impl PolicyExtension {
    /// The values of the recommended preset.
    pub fn recommended() -> PolicyExtension {
        PolicyExtension { fair_outcomes: true, adaptive_reserves: true, overtime_limit_fen: 50_000 }
    }
}

/// Replaces the policy together with its extension.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PolicyChange {
    /// The released fields.
    pub policy: Policy,
    /// The others.
    pub extension: PolicyExtension,
    /// The revision that it replaces.
    pub expected_revision: u64,
}
