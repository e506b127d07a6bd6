//! The policy's commercial rules.

use crate::base::id::PrincipalId;
use crate::base::refusal::{Reason, Refusal, within};
use crate::orders::order::AHEAD_MAX_S;
use millpool_messages::msg;
use std::collections::BTreeSet;

/// 100 % in basis points.
pub const WHOLE_BP: i64 = 10_000;

/// The largest payment, credit or limit, fen.
pub const AMOUNT_MAX_FEN: i64 = 1_000_000_000_000;

/// Most buyers with a credit limit of their own.
const CREDIT_LIMITS_MAX: i64 = 2000;

/// China Standard Time.
const UTC_OFFSET_S: i32 = 8 * 3600;

/// The terms of one booking. Rates are in basis points, and 0 turns a rule off.
#[derive(Clone, Debug, PartialEq, Eq, Copy, Default, Hash)]
pub struct CommercialTerms {
    /// The alliance's share of a member's income before VAT.
    pub fee_bp: u32,
    /// The VAT included in all prices.
    pub vat_bp: u32,
    /// The share of a cancelled operation's price that its buyer pays.
    pub cancellation_fee_bp: u32,
    /// The fee applies to operations that start within this time; 0 means all.
    pub cancellation_window_s: u32,
    /// The share of the charges that is credited for each started day of delay.
    pub late_credit_bp_per_day: u32,
    /// The limit of that credit; 0 means all charges.
    pub late_credit_max_bp: u32,
}

/// One buyer's own credit limit.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct CreditLimit {
    /// The buyer.
    pub buyer: PrincipalId,
    /// The limit; 0 means payment in advance.
    pub limit_fen: i64,
}

/// The commercial part of the policy.
#[derive(Clone, Debug, PartialEq, Eq, Default, Hash)]
pub struct CommercialRules {
    /// The terms of new bookings.
    pub terms: CommercialTerms,
    /// The default credit limit; 0 means none.
    pub credit_limit_fen: i64,
    /// Limits that replace the default.
    pub credit_limits: Vec<CreditLimit>,
    /// The time zone of billing months; None for China.
    pub utc_offset_s: Option<i32>,
}

impl CommercialRules {
    /// The time zone of billing months, seconds east of UTC.
    pub fn offset_s(&self) -> i32 {
        self.utc_offset_s.unwrap_or(UTC_OFFSET_S)
    }

    /// A buyer's credit limit, if it has one.
    pub fn limit_fen(&self, buyer: &PrincipalId) -> Option<i64> {
        let own = self.credit_limits.iter().find(|limit| limit.buyer == *buyer);
        own.map(|limit| limit.limit_fen).or((self.credit_limit_fen > 0).then_some(self.credit_limit_fen))
    }

    pub(crate) fn check(&self) -> Result<(), Refusal> {
        let terms = &self.terms;
        for (field, value, most) in [
            ("terms.fee_bp", terms.fee_bp.into(), WHOLE_BP),
            ("terms.vat_bp", terms.vat_bp.into(), WHOLE_BP),
            ("terms.cancellation_fee_bp", terms.cancellation_fee_bp.into(), WHOLE_BP),
            ("terms.cancellation_window_s", terms.cancellation_window_s.into(), AHEAD_MAX_S),
            ("terms.late_credit_bp_per_day", terms.late_credit_bp_per_day.into(), WHOLE_BP),
            ("terms.late_credit_max_bp", terms.late_credit_max_bp.into(), WHOLE_BP),
            ("credit_limit_fen", self.credit_limit_fen, AMOUNT_MAX_FEN),
            ("credit_limits (count)", self.credit_limits.len() as i64, CREDIT_LIMITS_MAX),
        ] {
            within(format_args!("policy.commercial.{field}"), value, 0, most)?;
        }
        let mut buyers = BTreeSet::new();
        for CreditLimit { buyer, limit_fen } in &self.credit_limits {
            within("policy.commercial.credit_limits.limit_fen", *limit_fen, 0, AMOUNT_MAX_FEN)?;
            if !buyers.insert(buyer) {
                let field = "policy.commercial.credit_limits.buyer_id";
                return Err(Refusal::of_field(
                    Reason::InvalidField,
                    field,
                    buyer,
                    msg!("accepted-buyer-once", "each buyer once"),
                ));
            }
        }
        within("policy.commercial.utc_offset_s", self.offset_s().into(), -12 * 3600, 14 * 3600)
    }
}
