//! Findings about the policy. An alliance may choose these settings, so they stay off the to-do list.

use crate::checks::{Finding, Subject};
use millpool_alliance::State;
use millpool_messages::{List, Message, msg};

pub(super) fn findings(state: &State) -> Vec<Finding> {
    missing_terms(state).into_iter().chain(settings_off(state)).collect()
}

/// The names of the settings that are off, if there are any.
fn names_off(settings: impl IntoIterator<Item = (bool, Message)>) -> Option<Vec<Message>> {
    let names: Vec<_> = settings.into_iter().filter(|(is_on, _)| !is_on).map(|(_, name)| name).collect();
    (!names.is_empty()).then_some(names)
}

fn missing_terms(state: &State) -> Option<Finding> {
    let rules = &state.policy().commercial;
    let names = names_off([
        (rules.terms.vat_bp > 0, msg!("doctor-policy-vat", "VAT")),
        (rules.terms.fee_bp > 0, msg!("doctor-policy-fee", "alliance fee")),
        (rules.terms.cancellation_fee_bp > 0, msg!("doctor-policy-cancellation", "cancellation fee")),
        (rules.terms.late_credit_bp_per_day > 0, msg!("doctor-policy-late-credit", "late credit")),
        (rules.credit_limit_fen > 0, msg!("doctor-policy-credit-limit", "credit limit")),
    ])?;

    let what = msg!(
        "doctor-terms-missing",
        "Commercial terms that are not set: {names}",
        names = List::new(names, ", ")
    );
    let remedy = msg!(
        "doctor-terms-missing-remedy",
        "A booking keeps its terms, so set them first: see `millpool terms`"
    );
    Some(Finding::warning(Subject::Policy, what, remedy))
}

fn settings_off(state: &State) -> Option<Finding> {
    let rules = state.fulfilment_rules();
    let names = names_off([
        (state.overtime_limit_fen() > 0, msg!("doctor-policy-overtime", "repairs with overtime")),
        (rules.service_level_bp > 0, msg!("doctor-policy-service-level", "service level")),
        (rules.learn_times, msg!("doctor-policy-learning", "learned times")),
    ])?;

    let what = msg!(
        "doctor-settings-off",
        "Recommended settings that are off: {names}",
        names = List::new(names, ", ")
    );
    let remedy = msg!(
        "doctor-settings-off-remedy",
        "Change them in the policy, or restore all recommended values with `millpool policy preset recommended`"
    );
    Some(Finding::warning(Subject::Policy, what, remedy))
}
