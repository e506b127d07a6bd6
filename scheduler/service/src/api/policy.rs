//! The policy together with its extension.

use crate::wire::registry;
use millpool_alliance::fulfilment::{PolicyChange, PolicyExtension};
use millpool_alliance::registry::Policy;
use millpool_alliance::{Command, State};
use millpool_proto::v1;

/// A policy as the API shows it.
pub(super) fn shown(policy: &Policy, extension: &PolicyExtension) -> v1::Policy {
    let mut shown = registry::policy(policy);
    if let Some(rules) = &mut shown.fulfilment {
        // Left out while off, so that the policy of an upgraded alliance reads as before.
        rules.fair_outcomes = extension.fair_outcomes.then_some(true);
        rules.adaptive_reserves = extension.adaptive_reserves.then_some(true);
        rules.overtime_limit_fen = Some(extension.overtime_limit_fen).filter(|fen| *fen > 0);
    }
    shown
}

/// The stored extension with the fields that a request sets.
pub(super) fn requested(state: &State, policy: Option<&v1::Policy>) -> PolicyExtension {
    let mut extension = state.policy_extension();
    if let Some(rules) = policy.and_then(|policy| policy.fulfilment.as_ref()) {
        extension.fair_outcomes = rules.fair_outcomes.unwrap_or(extension.fair_outcomes);
        extension.adaptive_reserves = rules.adaptive_reserves.unwrap_or(extension.adaptive_reserves);
        extension.overtime_limit_fen = rules.overtime_limit_fen.unwrap_or(extension.overtime_limit_fen);
    }
    extension
}

/// The command that stores a policy. It is the released one unless the extension changes.
pub(super) fn command(
    state: &State,
    policy: Policy,
    extension: PolicyExtension,
    expected_revision: u64,
) -> Command {
    match extension == state.policy_extension() {
        true => Command::PutPolicy { policy, expected_revision },
        false => Command::PolicyChange(PolicyChange { policy, extension, expected_revision }.into()),
    }
}

/// The command that stores a policy of the recommended preset.
pub fn preset_command(state: &State, policy: Policy) -> Command {
    let revision = policy.revision;
    command(state, policy, PolicyExtension::recommended(), revision)
}

/// The commercial rules that are proposed to a new alliance. The VAT is China's rate for processing services.
pub(super) fn suggested_commercial() -> v1::CommercialRules {
    let terms = v1::CommercialTerms {
        vat_bp: 1300,
        fee_bp: 300,
        cancellation_fee_bp: 2000,
        cancellation_window_s: 2 * 86_400,
        late_credit_bp_per_day: 200,
        late_credit_max_bp: 1000,
    };
    v1::CommercialRules { terms: Some(terms), credit_limit_fen: 5_000_000, ..Default::default() }
}
