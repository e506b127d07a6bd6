//! The commands of the rules for fair outcomes. They are carried by an [`Extension`](crate::documents::Extension).

use super::fair_action::FairAction;
use super::job::Remedy;
use super::outcome_record::Processor;
use super::transfer::Arranger;
use crate::base::id::BookingId;
use crate::capacity::registry::Policy;
use crate::orders::details::Drawing;

/// A [`FairAction`] with its arguments.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct FairAct {
    /// The booking.
    pub booking: BookingId,
    /// The step.
    pub action: FairAction,
    /// Its subject.
    pub subject: u32,
    /// A reason.
    pub text: String,
    /// Photos and reports.
    pub files: Vec<Drawing>,
    /// Corrected, lost, finished or ruled pieces.
    pub count: Option<u32>,
    /// For a ruling on a rejection: the job at fault; 0 keeps it.
    pub job: u32,
    /// For a ruling on a transfer: who bears the missing pieces and the delay.
    pub liable: Option<Arranger>,
    /// The company that does an outside step.
    pub processor: Option<Processor>,
    /// Claimed or awarded damages.
    pub fen: Option<i64>,
    /// When a transfer really left.
    pub sent_at: i64,
    /// For a rejection: what the buyer asks for.
    pub wanted: Option<Remedy>,
}

impl FairAct {
    /// A step without arguments.
    pub fn new(booking: BookingId, action: FairAction, subject: u32) -> FairAct {
        let (text, files) = Default::default();
        FairAct {
            booking,
            action,
            subject,
            text,
            files,
            count: None,
            job: 0,
            liable: None,
            processor: None,
            fen: None,
            sent_at: 0,
            wanted: None,
        }
    }
}

/// The policy's fields of format 18 and later. The default is the behaviour of format 17.
#[derive(Clone, Debug, PartialEq, Eq, Default)]
#[non_exhaustive]
pub struct PolicyExtension {
    /// New bookings follow the rules for fair outcomes.
    pub fair_outcomes: bool,
    /// Reserves follow the measured tail, breakdowns, and the promises kept and missed.
    pub adaptive_reserves: bool,
    /// The most that overtime to save one booking's promise may cost; 0 buys none.
    pub overtime_limit_fen: u32,
}

impl PolicyExtension {
    /// The values of the recommended preset.
    pub fn recommended() -> PolicyExtension {
        PolicyExtension { fair_outcomes: true, adaptive_reserves: true, overtime_limit_fen: 50_000 }
    }
}

/// Replaces the policy together with its extension.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PolicyChange {
    /// The released fields.
    pub policy: Policy,
    /// The others.
    pub extension: PolicyExtension,
    /// The revision that it replaces.
    pub expected_revision: u64,
}
