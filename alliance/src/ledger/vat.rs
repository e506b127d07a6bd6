//! The VAT that members add to their income, and that the alliance deducts as input VAT. Since format 18.
//!
//! Charges credit a member with net amounts. Closing a month adds one entry for each rate, from [`Account::Tax`](super::Account)
//! to the member, so the tax account's balance is the VAT that the alliance has to pay.

use super::{BillingProfile, Item, Kind, Month, share};
use crate::base::declare::tables;
use crate::base::id::MemberId;
use crate::capacity::commercial::WHOLE_BP;

/// Replaces a member's payment details, and sets its rate.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PutVatProfile {
    /// The details.
    pub profile: BillingProfile,
    /// The rate.
    pub vat_bp: u32,
    /// The first month that it applies to; None for the one that takes new entries.
    pub from: Option<Month>,
}

/// A member's rate from one month until its next rate.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct VatRate {
    /// The member.
    pub member: MemberId,
    /// The first month.
    pub from: Month,
    /// The rate.
    pub vat_bp: u32,
}

/// An entry that takes back a member's income of an earlier month, and so has that month's rate.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct VatAdjustment {
    /// The member.
    pub member: MemberId,
    /// The entry's month.
    pub month: Month,
    /// The entry.
    pub entry: u64,
    /// The month of the income.
    pub origin: Month,
    /// The amount on the member's statement.
    pub net_fen: i64,
}

/// The part of a member's income of one month that has one rate.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct TaxedIncome {
    /// The rate.
    pub vat_bp: u32,
    /// The income.
    pub net_fen: i64,
}

impl TaxedIncome {
    /// Its VAT, rounded half away from zero.
    pub fn vat_fen(self) -> i64 {
        let doubled = share(self.net_fen, 2 * i64::from(self.vat_bp), WHOLE_BP);
        doubled.saturating_add(doubled.signum()) / 2
    }
}

tables! {
    /// Members' VAT as plain lists, for snapshots.
    #[derive(Clone, Debug, PartialEq, Eq, Default)]
    pub struct VatImage;
    pub(crate) struct Tables {
        /// Rates. Those of closed months never change.
        rates: Table<(MemberId, Month), VatRate> = key(|row| (row.member.clone(), row.from)),
        /// Adjustments, also of members that have no rate yet.
        adjustments: Table<(MemberId, Month, u64), VatAdjustment> = key(|row| (row.member.clone(), row.month, row.entry)),
    }
}

/// A rate as a percentage, such as `13%` or `0.5%`.
pub(super) fn percent(vat_bp: u32) -> String {
    let decimals = format!(".{:02}", vat_bp % 100);
    format!("{}{}%", vat_bp / 100, decimals.trim_end_matches('0').trim_end_matches('.'))
}

impl Item {
    /// The item of a member's VAT. Its reference is the rate.
    pub(super) fn input_vat(member: MemberId, vat_bp: u32) -> Item {
        Item { kind: Kind::InputVat, member: Some(member), reference: percent(vat_bp), ..Item::default() }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn vat_is_rounded_half_away_from_zero() {
        let vat_fen = |net_fen| TaxedIncome { vat_bp: 100, net_fen }.vat_fen();
        assert_eq!([49, 50, 149, 0, -49, -50].map(vat_fen), [0, 1, 1, 0, 0, -1]);
        assert_eq!([1300, 1000, 50, 125, 0].map(percent), ["13%", "10%", "0.5%", "1.25%", "0%"]);
    }
}
