//! The outbox for webhooks. An event is stored by the entry that causes it, and stays until every webhook has passed it, so a
//! new leader continues where the old one stopped. Nothing is stored while there is no webhook.

mod rules;
mod tables;

pub(crate) use tables::{Stored, Tables};

use crate::base::id::BookingId;
use crate::ledger::Account;

/// Most webhooks.
pub const WEBHOOKS_MAX: usize = 100;
/// Most stored notifications; a further one drops the oldest.
pub const NOTIFICATIONS_MAX: usize = 50_000;

/// What happened.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Topic {
    /// A booking was made, or a hold confirmed.
    Booked,
    /// A promise may be missed.
    AtRisk,
    /// All lots of a booking are finished.
    Completed,
    /// A month was closed.
    StatementReady,
}

/// An event. The fields of a booking are empty for a statement.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Notification {
    /// Its position in the outbox.
    pub seq: u64,
    /// The entry that caused it.
    pub revision: u64,
    /// When, seconds since the Unix epoch.
    pub at: i64,
    /// What happened.
    pub topic: Topic,
    /// The company that it concerns.
    pub account: Account,
    /// The booking's id, or the month.
    pub subject: String,
    /// The buyer's reference.
    pub reference: String,
    /// Pieces ordered.
    pub quantity: i64,
    /// Good pieces of a completed booking.
    pub pieces_good: i64,
    /// The promised time, seconds since the Unix epoch.
    pub promised_by: i64,
    /// The promised price, or the month's total.
    pub amount_fen: i64,
}

/// How far a webhook has come.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Cursor {
    /// Its name.
    pub webhook: String,
    /// The last notification that it has delivered, skipped or given up.
    pub seq: u64,
}

/// A promise that was reported as at risk, and is not reported again.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Warning {
    /// The booking.
    pub booking: BookingId,
    /// The promised time, seconds since the Unix epoch.
    pub promised_by: i64,
}
