//! The ledger's tables of format 17: hearings, payment details, due dates and signing keys.

use super::{Account, Actor, Key, Month};
use crate::base::declare::tables;
use std::sync::Arc;

/// A company's or the alliance's details on statements.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct BillingProfile {
    /// The company; [`Account::Bank`] for the alliance.
    pub account: Account,
    /// The registered name.
    pub legal_name: String,
    /// The taxpayer number.
    pub tax_number: String,
    /// The address and phone number.
    pub address: String,
    /// The bank and its branch.
    pub bank_name: String,
    /// The account number.
    pub bank_account: String,
    /// The alliance only: days from a close until payment is due; 0 for the default.
    pub payment_days: u32,
    /// Revision of the last change. In a command: the revision that it replaces.
    pub revision: u64,
}

/// The member's answer to a dispute, and the source of its credit.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Hearing {
    /// The disputed entry.
    pub entry: u64,
    /// The party that disputes it.
    pub account: Account,
    /// The member's answer.
    pub answer: String,
    /// When it was given, seconds since the Unix epoch; 0 for never.
    pub answered_at: i64,
    /// Until when the operator waits for it, seconds since the Unix epoch.
    pub answer_by: i64,
    /// The entry of the ruling's credit; 0 for none.
    pub credit_entry: u64,
    /// What the alliance has credited on the entry at its own cost.
    pub alliance_fen: i64,
}

/// The part of an account's closing balance that was netted against its company's other account.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SetOff {
    /// The account.
    pub account: Account,
    /// The amount, with the sign of a statement.
    pub fen: i64,
}

/// What was fixed when a month was closed.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Closing {
    /// The month.
    pub month: Month,
    /// The last day to pay, in days since the Unix epoch.
    pub due_day: i64,
    /// The set-offs.
    pub set_offs: Vec<SetOff>,
}

/// A key that has replaced an earlier one.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SigningKey {
    /// The size of the log when it did.
    pub since: u64,
    /// Its secret.
    pub key: Key,
}

tables! {
    /// The accounting tables as plain lists, for snapshots.
    #[derive(Clone, Debug, PartialEq, Eq, Default)]
    pub struct AccountingImage;
    pub(crate) struct AccountingTables {
        /// Hearings.
        hearings: Table<(u64, Account), Hearing> = insert(Self::put_hearing),
        /// Payment details.
        profiles: Table<Account, BillingProfile> = key(|row| row.account.clone()),
        /// Closed months.
        closings: Table<Month, Closing> = key(|row| row.month),
        /// Signing keys.
        keys: Table<u64, SigningKey> = key(|row| row.since),
    }
    per_entry {
        /// The actor that came with the present entry. It takes effect after the expiries that precede the command.
        named: Option<Arc<Actor>>,
        /// The actor of the records that are logged now.
        actor: Option<Arc<Actor>>,
    }
}

impl AccountingTables {
    pub(crate) fn is_empty(&self) -> bool {
        self.hearings.is_empty()
            && self.profiles.is_empty()
            && self.closings.is_empty()
            && self.keys.is_empty()
    }

    pub(super) fn put_hearing(&mut self, hearing: Hearing) {
        self.hearings.put((hearing.entry, hearing.account.clone()), hearing);
    }
}
