//! Fulfilment commands.

use super::action::Action;
use super::company::Company;
use super::job::{OperationTimes, Remedy};
use super::outcome_record::Processor;
use super::slot::{HourlyMachine, SlotRequest};
use super::transfer::Arranger;
use crate::base::id::BookingId;
use crate::command::Event;
use crate::ledger::{Account, LedgerEntry};
use crate::orders::arrange::Layout;
use crate::orders::details::Drawing;
use std::sync::Arc;

/// A fulfilment command.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Fulfil {
    /// A step, with the lots of a remake if it plans one.
    Act(Act, Layout),
    /// Replaces a company's settings.
    PutCompany(Company),
    /// A person's report with its real times.
    Report(DatedReport),
    /// The planner has found no place for a lot.
    Unplaced(Unplaced),
    /// A channel's progress.
    Delivered(Delivered),
    /// Books a machine by the hour.
    BookSlot(SlotRequest),
    /// Opts a machine in to that, or out.
    PutHourly(HourlyMachine),
}

/// A step that a person takes.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Act {
    /// The booking.
    pub booking: BookingId,
    /// The step.
    pub action: Action,
    /// Its subject.
    pub subject: u32,
    /// A reason or a message.
    pub text: String,
    /// Photos and reports.
    pub files: Vec<Drawing>,
    /// Pieces received or rejected.
    pub pieces: u32,
    /// A one-off cost, or an agreed amount.
    pub amount_fen: i64,
    /// Proposed times.
    pub times: Vec<OperationTimes>,
    /// The latest new promise; 0 for any.
    pub promised_by: i64,
    /// The acknowledged revision.
    pub drawing_revision: u32,
    /// The job at fault; 0 for the last.
    pub job: u32,
    /// The carrier.
    pub carrier: String,
    /// Its tracking number.
    pub tracking_number: String,
    /// Who arranges the transfer.
    pub arranged_by: Option<Arranger>,
    /// For an objection: the disputed charge, which the leader may have to read from disk.
    pub entry: Option<Arc<LedgerEntry>>,
    /// Corrected, lost, finished or ruled pieces.
    pub count: Option<u32>,
    /// For a ruling on a transfer: who bears the missing pieces and the delay.
    pub liable: Option<Arranger>,
    /// The company that does an outside step.
    pub processor: Option<Processor>,
    /// Claimed or awarded damages.
    pub damages_fen: Option<i64>,
    /// When a transfer really left.
    pub sent_at: i64,
    /// For a rejection: what the buyer asks for.
    pub wanted: Option<Remedy>,
    /// For a counter: the price of a good piece; 0 for pay by use.
    pub fen_per_piece: i64,
}

/// A person's report.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct DatedReport {
    /// What happened; the time 0 means now.
    pub event: Event,
    /// The real start of a finished operation; 0 keeps the reported one.
    pub started_at: i64,
    /// The person insists on it.
    pub is_confirmed: bool,
}

/// A lot that no plant takes within the price limit.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Unplaced {
    /// The lot.
    pub lot: BookingId,
    /// By how much the cheapest stand-in exceeds the limit; 0 if there is none.
    pub extra_fen: i64,
}

/// A channel's progress.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Delivered {
    /// The company.
    pub account: Account,
    /// The channel's name.
    pub channel: String,
    /// The last alert that was delivered or given up.
    pub number: u64,
    /// Why the last attempt failed; empty after a success.
    pub error: String,
}

impl Act {
    /// Whether it rejects parts, and says which remedy the buyer wants.
    pub(crate) fn names_remedy(&self) -> bool {
        self.action == Action::RejectParts && self.wanted.is_some()
    }

    /// A step without arguments.
    pub fn new(booking: BookingId, action: Action, subject: u32) -> Act {
        Act {
            booking,
            action,
            subject,
            text: String::new(),
            files: Vec::new(),
            pieces: 0,
            amount_fen: 0,
            times: Vec::new(),
            promised_by: 0,
            drawing_revision: 0,
            job: 0,
            carrier: String::new(),
            tracking_number: String::new(),
            arranged_by: None,
            entry: None,
            count: None,
            liable: None,
            processor: None,
            damages_fen: None,
            sent_at: 0,
            wanted: None,
            fen_per_piece: 0,
        }
    }
}
