//! Billing commands.

use super::{Account, BillingProfile, Key, LedgerEntry, Month};
use crate::base::id::BookingId;
use std::sync::Arc;

/// A change of the ledger that no booking causes. What is only on disk is read by the leader and carried in the command.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Billing {
    /// Sets the audit log's secret, once.
    SetKey(Key),
    /// Closes a month.
    Close {
        /// Which.
        month: Month,
        /// It may be the current one.
        early: bool,
    },
    /// Records a payment.
    Pay(NewPayment),
    /// Reverses a payment.
    ReversePayment {
        /// Its account.
        account: Account,
        /// Its reference.
        reference: String,
        /// Why.
        reason: String,
    },
    /// Corrects an operation's times.
    Correct(Correction),
    /// Disputes a line.
    Dispute {
        /// The party.
        account: Account,
        /// The line's entry.
        entry: Arc<LedgerEntry>,
        /// Why.
        reason: String,
    },
    /// Resolves a dispute.
    Resolve(Resolution),
    /// Bills bookings that closed before the ledger began.
    BillEarlier {
        /// Only those that closed since, seconds since the Unix epoch.
        since: i64,
    },
    /// A command of format 17.
    Accounting(AccountingCommand),
}

/// A payment to record.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct NewPayment {
    /// The other side.
    pub account: Account,
    /// The amount.
    pub amount_fen: i64,
    /// The alliance received it.
    pub is_received: bool,
    /// The bank's reference.
    pub reference: String,
    /// A note.
    pub note: String,
}

/// Corrected times.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Correction {
    /// The lot.
    pub booking: BookingId,
    /// Index in the route.
    pub operation: u32,
    /// Setup time.
    pub setup_s: i64,
    /// Run time.
    pub run_s: i64,
    /// Why.
    pub reason: String,
}

/// The outcome of a dispute.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Resolution {
    /// The party.
    pub account: Account,
    /// The disputed entry.
    pub entry: u64,
    /// The party's credit.
    pub credit_fen: i64,
    /// The alliance pays it in any case.
    pub from_alliance: bool,
    /// What reversals and refunds have left of the entry's charge.
    pub remaining_fen: i64,
    /// The explanation.
    pub text: String,
}

/// A billing command of format 17.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum AccountingCommand {
    /// Records a payment with its value date.
    PayOn(DatedPayment),
    /// Answers a dispute.
    Answer(DisputeAnswer),
    /// Takes back a ruling.
    ReverseRuling(RulingReversal),
    /// Replaces payment details.
    PutProfile(BillingProfile),
    /// Replaces the signing key.
    RotateKey(Key),
}

/// A payment with its value date.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct DatedPayment {
    /// The payment.
    pub payment: NewPayment,
    /// The day, such as 2027-02-05.
    pub value_date: String,
}

/// A member's answer to a dispute.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct DisputeAnswer {
    /// The disputed entry.
    pub entry: u64,
    /// The answer.
    pub text: String,
}

/// The reversal of a ruling.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RulingReversal {
    /// The party.
    pub account: Account,
    /// The disputed entry.
    pub entry: u64,
    /// The latest credit for it, which the leader may have to read from disk.
    pub credit: Option<Arc<LedgerEntry>>,
    /// Why.
    pub reason: String,
}
