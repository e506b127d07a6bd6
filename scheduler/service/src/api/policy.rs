//! The policy as the API shows and reads it.

use crate::wire::registry;
use millpool_alliance::Refusal;
use millpool_alliance::fulfilment::rules_are_fixed;
use millpool_alliance::registry::Policy;
use millpool_proto::v1;

/// A policy as the API shows it.
pub(super) fn shown(policy: &Policy) -> v1::Policy {
    let mut shown = registry::policy(policy);
    if let Some(rules) = &mut shown.fulfilment {
        rules.fair_outcomes = Some(true);
        rules.adaptive_reserves = Some(true);
    }
    shown
}

/// The policy that a request asks for. What the request leaves out stays as it is `stored`.
pub(super) fn requested(stored: &Policy, mut asked: v1::Policy) -> Result<Policy, Refusal> {
    if asked.fulfilment.as_ref().is_some_and(turns_rules_off) {
        return Err(rules_are_fixed());
    }

    let kept = registry::policy(stored);
    if let (Some(rules), Some(kept)) = (&mut asked.fulfilment, &kept.fulfilment) {
        rules.overtime_limit_fen = rules.overtime_limit_fen.or(kept.overtime_limit_fen);
    }

    registry::read_policy(v1::Policy {
        commercial: asked.commercial.or(kept.commercial),
        fulfilment: asked.fulfilment.or(kept.fulfilment),
        operators_need_totp: asked.operators_need_totp.or(kept.operators_need_totp),
        ..asked
    })
}

fn turns_rules_off(rules: &v1::FulfilmentRules) -> bool {
    !rules.enabled || rules.fair_outcomes == Some(false) || rules.adaptive_reserves == Some(false)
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

#[cfg(test)]
mod tests {
    use super::*;
    use millpool_alliance::fulfilment::Rules;
    use millpool_alliance::sample;

    fn stored() -> Policy {
        let rules = Rules { overtime_limit_fen: 7000, workdays: 6, ..Rules::recommended() };
        let mut policy =
            Policy { fulfilment: Some(rules.into()), operators_need_totp: true, ..sample::policy() };
        policy.commercial.terms.vat_bp = 1300;
        policy
    }

    fn after(edit: impl FnOnce(&mut v1::FulfilmentRules)) -> Result<Policy, Refusal> {
        let mut asked = shown(&stored());
        edit(asked.fulfilment.as_mut().unwrap());
        requested(&stored(), asked)
    }

    #[test]
    fn the_rules_show_as_on_and_can_be_sent_back() {
        let rules = shown(&stored()).fulfilment.unwrap();

        assert_eq!(
            (rules.enabled, rules.fair_outcomes, rules.adaptive_reserves),
            (true, Some(true), Some(true))
        );
        assert_eq!(after(|_| ()), Ok(stored()));
    }

    #[test]
    fn no_rule_can_be_turned_off() {
        assert_eq!(after(|rules| rules.enabled = false), Err(rules_are_fixed()));
        assert_eq!(after(|rules| rules.fair_outcomes = Some(false)), Err(rules_are_fixed()));
        assert_eq!(after(|rules| rules.adaptive_reserves = Some(false)), Err(rules_are_fixed()));
    }

    #[test]
    fn what_a_request_leaves_out_stays() {
        let bare =
            v1::Policy { commercial: None, fulfilment: None, operators_need_totp: None, ..shown(&stored()) };
        assert_eq!(requested(&stored(), bare), Ok(stored()));

        let without_optional_fields = after(|rules| {
            (rules.fair_outcomes, rules.adaptive_reserves, rules.overtime_limit_fen) = (None, None, None);
        });
        assert_eq!(without_optional_fields, Ok(stored()));
    }

    #[test]
    fn an_overtime_limit_of_zero_is_stored() {
        let policy = after(|rules| rules.overtime_limit_fen = Some(0)).unwrap();
        assert_eq!(policy.fulfilment.unwrap().overtime_limit_fen, 0);
    }
}
