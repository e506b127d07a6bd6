//! Calls of HiGHS that tell a failure from an answer or a reached limit.

use highs::{HighsModelStatus as Status, HighsStatus, Model, SolvedModel};

/// A failure of HiGHS. What was proven before it still holds.
#[derive(Debug, thiserror::Error)]
pub(super) enum Failure {
    #[error("a call of HiGHS returned {0:?}")]
    Call(HighsStatus),
    #[error("HiGHS ended with status {0:?}")]
    Status(Status),
}

impl From<HighsStatus> for Failure {
    fn from(status: HighsStatus) -> Failure {
        Failure::Call(status)
    }
}

/// Solves a model. Any status but one of `answers` or a limit that we set is a failure.
pub(super) fn solve(model: Model, answers: &[Status]) -> Result<SolvedModel, Failure> {
    let solved = model.try_solve()?;
    match solved.status() {
        Status::ReachedTimeLimit | Status::ReachedIterationLimit | Status::ReachedSolutionLimit => Ok(solved),
        status if answers.contains(&status) => Ok(solved),
        status => Err(Failure::Status(status)),
    }
}
