//! The steps of the rules for fair outcomes.

use super::action::Action;
use crate::people::Duties;

/// A step that only the fair rules have. The API documents each.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum FairAction {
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
    /// The released step, with the remedy that the buyer wants.
    RejectParts,
}

impl FairAction {
    /// Every action that is not offered as a released one.
    pub const ALL: &[FairAction] = &[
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

    /// Who in a company may take it. What costs the company money is not the shop floor's.
    pub fn duties(self) -> Duties {
        match self {
            Self::ReportNotReceived
            | Self::CorrectCount
            | Self::NameProcessor
            | Self::BackdateSending
            | Self::FinishRest => Duties::PLANNER.or(Duties::FLOOR),
            Self::RejectParts => Action::RejectParts.duties(),
            Self::Concede | Self::Rule | Self::ClaimDamages => Duties::PLANNER.or(Duties::FINANCE),
            _ => Duties::PLANNER,
        }
    }
}
