//! How much an export says about single steps, judged by all of its rows.

use super::lines::Line;
use super::progress::varies;
use super::statuses::{self, State};
use crate::cell::Record;
use crate::columns::Field as F;

#[derive(Clone, Copy, Default)]
pub(super) struct Detail {
    /// The column for an order's status differs between steps.
    pub has_status_by_step: bool,
    /// So does the column for its done or remaining pieces.
    pub has_counts_by_step: bool,
    /// So does the column for scrap.
    pub has_scrap_by_step: bool,
    /// It has a status for started steps.
    pub shows_starts: bool,
    /// Finished steps stay in it.
    pub lists_finished_steps: bool,
}

impl Detail {
    pub fn of(lines: &[Line]) -> Self {
        let by_step = |field| lines.iter().any(|line| varies(line, field));
        let mut detail = Self {
            has_status_by_step: by_step(F::Status),
            has_counts_by_step: by_step(F::Done) || by_step(F::Remaining),
            has_scrap_by_step: by_step(F::Scrapped),
            ..Self::default()
        };

        let first = lines.iter().find_map(|line| line.rows.steps.first());
        detail.shows_starts =
            first.is_some_and(|row| statuses::has_running_answer(row, detail.status_field(row)));

        for line in lines {
            let quantity = line.rows.first().folded(F::Quantity);
            for row in &line.rows.steps {
                let state = statuses::apparent(row, detail.status_field(row));
                let count = row.folded(if detail.has_counts_by_step { F::Done } else { F::StepDone });
                let is_full = state.is_none() && count.is_some() && count == quantity;

                detail.shows_starts |= state == Some(State::Running);
                detail.lists_finished_steps |= state == Some(State::Finished) || is_full;
            }
        }
        detail
    }

    /// The field that holds the status of a row's step.
    pub fn status_field(self, row: &Record) -> F {
        if self.has_status_by_step && !row.has_column(F::StepStatus) { F::Status } else { F::StepStatus }
    }
}
