//! The policy together with its extension.

use crate::wire::registry;
use millpool_alliance::fulfilment::{PolicyChange, PolicyExtension};
use millpool_alliance::registry::Policy;
use millpool_alliance::{Command, Format, State};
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
        false => Command::of_policy_change(PolicyChange { policy, extension, expected_revision }),
    }
}

/// The extension of the recommended preset, as far as the cluster's format can store it.
fn recommended(state: &State) -> PolicyExtension {
    if state.format() >= Format::V18 { PolicyExtension::recommended() } else { state.policy_extension() }
}

/// The command that stores a policy of the recommended preset.
#[doc(hidden)]
pub fn preset_command(state: &State, policy: Policy) -> Command {
    let revision = policy.revision;
    command(state, policy, recommended(state), revision)
}
