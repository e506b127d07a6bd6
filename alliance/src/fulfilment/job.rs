//! Jobs, and what is asked about them.

use crate::base::id::{BookingId, MemberId, PlantId};
use crate::command::Event;
use crate::ledger::Account;
use millpool_messages::Message;

/// How far a job is.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum JobStage {
    /// The plan may still change the plant, which sees neither the buyer nor the drawings.
    Provisional,
    /// It waits for the plant's review, or for the answer to its counter.
    Offered,
    /// The plant has agreed.
    Accepted,
    /// An operation has started.
    Running,
    /// All its operations are finished.
    Finished,
    /// It has left the plant, or was cancelled.
    Ended,
}

/// Why a job ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum EndCause {
    /// The plan moved it while it was provisional.
    Replanned,
    /// The plant declined.
    Declined,
    /// The plant did not answer in time.
    Unanswered,
    /// The buyer did not approve the counter.
    CounterRefused,
    /// The member took back accepted time.
    TakenBack,
    /// A breakdown or another disturbance.
    Disturbed,
    /// The buyer changed the order or its choice of companies.
    Amended,
    /// The booking was cancelled.
    Cancelled,
}

/// The state of a first-article approval.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum FirstArticle {
    /// The plant must submit one before it finishes.
    Required,
    /// The buyer must answer.
    Submitted,
    /// Approved.
    Approved,
}

/// A plant's answer to a rejection.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Remedy {
    /// New pieces.
    Remake,
    /// A credit.
    Credit,
    /// An objection.
    Dispute,
}

/// Proposed times of an operation, at speed 1000 as in the order.
#[derive(Clone, Debug, PartialEq, Eq, Copy)]
pub struct OperationTimes {
    /// Index in the route, from 0.
    pub operation: u32,
    /// Setup, seconds.
    pub setup_s: u32,
    /// Run time of one piece, ms.
    pub run_ms_per_piece: u32,
}

/// A plant's proposal that waits for the buyer.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Counter {
    /// New times.
    pub times: Vec<OperationTimes>,
    /// A one-off cost, fen.
    pub one_off_fen: i64,
    /// What the buyer would pay more, the one-off cost included, fen.
    pub extra_fen: i64,
    /// The plant's words; empty if the counter comes from a progress report.
    pub reason: String,
    /// Silence refuses it then, seconds since the Unix epoch.
    pub answer_by: i64,
}

/// Consecutive operations of one lot at one plant.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Job {
    /// Its id as a subject.
    pub id: u32,
    /// The lot.
    pub lot: BookingId,
    /// The plant.
    pub plant: PlantId,
    /// Its company.
    pub member: MemberId,
    /// Indices in the route, in order; at least one.
    pub operations: Vec<u32>,
    /// Its stage.
    pub stage: JobStage,
    /// When it is or was offered; 0 while it is unscheduled.
    pub offer_at: i64,
    /// The plant knows the buyer.
    pub was_offered: bool,
    /// The end of the review time; 0 once a person has accepted.
    pub review_by: i64,
    /// Planned time at the plant's rates, plus one-off costs.
    pub pay_fen: i64,
    /// The open counter.
    pub counter: Option<Counter>,
    /// What each of the counter's times adds to the price.
    pub counter_fen: Vec<i64>,
    /// An early overrun was reported.
    pub has_overrun: bool,
    /// Agreed one-off costs.
    pub one_off_fen: i64,
    /// The part of them that is posted. With price lines: the part that is owed although the job is under review.
    pub one_off_charged_fen: i64,
    /// First-article approval, if required.
    pub first_article: Option<FirstArticle>,
    /// When silence approves a submitted first article.
    pub first_article_by: i64,
    /// The revision that the plant has acknowledged.
    pub drawing_revision: u32,
    /// Its member has taken back its time, and it waits for rescheduling.
    pub is_taken_back: bool,
    /// Why it ended.
    pub end_cause: Option<EndCause>,
    /// When the notice of its end leaves the to-do list; 0 if there is none.
    pub acknowledge_by: i64,
    /// Its operations do not return to this plant.
    pub bars_plant: bool,
}

/// Pieces that the buyer has rejected.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Rejection {
    /// Its id as a subject.
    pub id: u32,
    /// The job at fault.
    pub job: u32,
    /// The lot.
    pub lot: BookingId,
    /// How many.
    pub pieces: u32,
    /// The buyer's words.
    pub reason: String,
    /// When silence grants a credit.
    pub answer_by: i64,
    /// The plant's answer.
    pub remedy: Option<Remedy>,
    /// The entry of the dispute; 0 for none.
    pub disputed_entry: u64,
}

/// An implausible report that is neither applied nor charged yet.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct HeldReport {
    /// Its id as a subject.
    pub id: u32,
    /// The reporting plant's job.
    pub job: u32,
    /// Index in the route.
    pub operation: u32,
    /// The report.
    pub event: Event,
    /// Why it is held.
    pub doubt: Message,
    /// Only its duration is in doubt.
    pub plant_may_confirm: bool,
    /// A person at the plant has confirmed its duration.
    pub is_confirmed: bool,
    /// When it times out.
    pub decide_by: i64,
}

impl Job {
    /// A provisional job with one operation.
    pub fn new(id: u32, lot: BookingId, plant: PlantId, member: MemberId, operation: u32) -> Job {
        Job {
            id,
            lot,
            plant,
            member,
            operations: vec![operation],
            stage: JobStage::Provisional,
            offer_at: 0,
            was_offered: false,
            review_by: 0,
            pay_fen: 0,
            counter: None,
            counter_fen: Vec::new(),
            has_overrun: false,
            one_off_fen: 0,
            one_off_charged_fen: 0,
            first_article: None,
            first_article_by: 0,
            drawing_revision: 0,
            is_taken_back: false,
            end_cause: None,
            acknowledge_by: 0,
            bars_plant: false,
        }
    }

    /// Its member's account.
    pub fn account(&self) -> Account {
        Account::Member(self.member.clone())
    }

    /// Its first operation.
    pub fn first(&self) -> u32 {
        self.operations.first().copied().unwrap_or(0)
    }

    /// Whether it has not ended.
    pub fn is_current(&self) -> bool {
        self.stage != JobStage::Ended
    }

    /// Whether it bars a plant that has not itself refused the work.
    pub(super) fn can_be_asked_again(&self) -> bool {
        self.bars_plant && matches!(self.end_cause, Some(EndCause::Unanswered | EndCause::CounterRefused))
    }

    pub(super) fn covers(&self, lot: BookingId, operation: u32) -> bool {
        self.lot == lot && self.operations.contains(&operation)
    }
}
