//! The steps that people take, and the lines of their to-do lists.

use crate::base::id::{BookingId, PlantId};
use crate::ledger::Account;
use crate::people::Duties;

/// A step.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[expect(missing_docs, reason = "the API's enumeration of the same name documents each variant")]
pub enum Action {
    AcceptJob,
    DeclineJob,
    Counter,
    ApproveCounter,
    RefuseCounter,
    FixPlant,
    Acknowledge,
    ReportMaterialMissing,
    WithdrawReport,
    AttachInspection,
    SubmitFirstArticle,
    ApproveFirstArticle,
    RejectFirstArticle,
    Message,
    Send,
    Receive,
    Wait,
    PayMore,
    Cover,
    AcceptParts,
    RejectParts,
    Remake,
    Credit,
    Object,
    ConfirmReport,
    DiscardReport,
    OpenDrawing,
    ReportNotReceived,
    CorrectCount,
    ReportLost,
    Concede,
    Rule,
    StopJob,
    DropRemake,
    RequestReturn,
    NameProcessor,
    ClaimDamages,
    BackdateSending,
    FinishRest,
}

impl Action {
    /// Who in a company may take it. What commits the company or costs money is the planner's.
    pub fn duties(self) -> Duties {
        use Action::*;
        match self {
            Message => Duties::ANY,
            Acknowledge
            | ReportMaterialMissing
            | WithdrawReport
            | AttachInspection
            | SubmitFirstArticle
            | ApproveFirstArticle
            | RejectFirstArticle
            | Send
            | Receive
            | AcceptParts
            | RejectParts
            | OpenDrawing
            | ReportNotReceived
            | CorrectCount
            | NameProcessor
            | BackdateSending
            | FinishRest => Duties::PLANNER.or(Duties::FLOOR),
            Credit | Object | Concede | Rule | ClaimDamages => Duties::PLANNER.or(Duties::FINANCE),
            _ => Duties::PLANNER,
        }
    }

    /// Whether it corrects, contests or unwinds the normal course of an order.
    pub fn is_exception(self) -> bool {
        use Action::*;
        matches!(
            self,
            ReportNotReceived
                | CorrectCount
                | ReportLost
                | Concede
                | Rule
                | StopJob
                | DropRemake
                | RequestReturn
                | NameProcessor
                | ClaimDamages
                | BackdateSending
                | FinishRest
        )
    }

    /// Every action.
    pub const ALL: &[Action] = &[
        Self::AcceptJob,
        Self::DeclineJob,
        Self::Counter,
        Self::ApproveCounter,
        Self::RefuseCounter,
        Self::FixPlant,
        Self::Acknowledge,
        Self::ReportMaterialMissing,
        Self::WithdrawReport,
        Self::AttachInspection,
        Self::SubmitFirstArticle,
        Self::ApproveFirstArticle,
        Self::RejectFirstArticle,
        Self::Message,
        Self::Send,
        Self::Receive,
        Self::Wait,
        Self::PayMore,
        Self::Cover,
        Self::AcceptParts,
        Self::RejectParts,
        Self::Remake,
        Self::Credit,
        Self::Object,
        Self::ConfirmReport,
        Self::DiscardReport,
        Self::OpenDrawing,
        Self::ReportNotReceived,
        Self::CorrectCount,
        Self::ReportLost,
        Self::Concede,
        Self::Rule,
        Self::StopJob,
        Self::DropRemake,
        Self::RequestReturn,
        Self::NameProcessor,
        Self::ClaimDamages,
        Self::BackdateSending,
        Self::FinishRest,
    ];
}

/// What is to be done.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[expect(missing_docs, reason = "the API's enumeration of the same name documents each variant")]
pub enum TodoKind {
    ReviewJob,
    AnswerCounter,
    Start,
    Finish,
    Send,
    Receive,
    AcknowledgeDrawing,
    AcknowledgeEnd,
    SubmitFirstArticle,
    ApproveFirstArticle,
    DecideUnplaced,
    InspectParts,
    AnswerRejection,
    ResolveShort,
    ConfirmReport,
    ResolveDispute,
}

/// A line of a to-do list. The order of the fields is the order of the list.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Todo {
    /// Whose list.
    pub account: Account,
    /// It is another party's turn.
    pub is_waiting: bool,
    /// When it is due; the latest time if that is unknown.
    pub due: i64,
    /// The lot.
    pub lot: BookingId,
    /// What to do.
    pub kind: TodoKind,
    /// The subject.
    pub subject: u32,
    /// For a start or a finish: index in the route.
    pub operation: u32,
    /// The plant that it concerns.
    pub plant: Option<PlantId>,
}

impl Todo {
    /// Whether it is on the list of someone with these rights.
    pub fn concerns(&self, rights: &crate::people::Rights) -> bool {
        use TodoKind::*;
        let duty = match self.kind {
            Start | Finish | Send | Receive | AcknowledgeDrawing | AcknowledgeEnd | SubmitFirstArticle
            | ApproveFirstArticle | InspectParts => Duties::FLOOR,
            AnswerRejection | ResolveDispute => Duties::FINANCE,
            _ => Duties::PLANNER,
        };
        rights.allow(duty.or(Duties::PLANNER)) && (self.plant.is_none() || rights.cover(self.plant.as_ref()))
    }
}
