//! The double-entry ledger, and the records of the audit log.
//!
//! After each entry, every booking that changed is compared with its [`Bill`], and the difference is posted. So a charge is posted
//! once, with its cause, whichever rule changed the booking. Records are only appended. Each full [`Segment`] of them leaves the
//! state through [`Changes::sealed`](crate::command::Changes::sealed), to be kept on disk; monthly totals stay.

mod accounting;
mod bill;
mod books;
mod changes;
mod command;
pub mod detail;
mod month;
pub mod ownership;
pub(crate) mod payout;
mod record;
mod rules;
mod terms;
pub mod vat;

pub use crate::capacity::commercial::{
    AMOUNT_MAX_FEN, CommercialRules, CommercialTerms, CreditLimit, WHOLE_BP,
};
pub use bill::{
    Bill, BrokenPromise, CORRECTABLE_S, Charge, LotBill, Owner, Posted, Rates, Slot, Usage, Work,
};
pub use books::{BookingTotal, Dispute, Fork, Head, Ledger, LedgerImage, Payment, Period};
pub use command::{Billing, Correction, NewPayment, Resolution};
pub use month::Month;
pub use record::{
    Account, Body, Commanded, Evidence, Item, Key, Kind, LedgerEntry, Posting, Promised, Record,
    SEGMENT_RECORDS, Segment, Source, Totals,
};
pub use rules::Auditor;
pub(crate) use rules::check;
pub use terms::{Split, share};

pub(crate) use accounting::{AccountingTables, Stored as StoredAccounting};
pub(crate) use bill::UnchargedTrip;
pub(crate) use books::Stored;
pub use changes::Actor;

// Stored types that only the coordinator's own crates use.
pub use {
    accounting::{AccountingImage, BillingProfile, Closing, Hearing, SetOff, SigningKey},
    changes::{ChangeRecord, ChangedField},
    command::{AccountingCommand, DatedPayment, DisputeAnswer, RulingReversal},
};
