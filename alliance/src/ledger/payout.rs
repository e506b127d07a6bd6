//! Payments between members and the alliance for one operation.

use super::{Account, Kind};

/// The sum that is posted from one account to another for an operation.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Payout {
    /// Compensation or carriage.
    pub kind: Kind,
    /// Index in the route.
    pub operation: u32,
    /// Who pays.
    pub payer: Account,
    /// Who is paid.
    pub payee: Account,
    /// The amount.
    pub fen: i64,
}
