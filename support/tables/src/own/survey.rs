//! A pass over all lines that finds how detailed an export is.

use super::detail::Detail;
use super::lines::Line;
use super::progress::varies;
use super::statuses::{self, State};
use crate::columns::Field as F;

pub(super) fn detail(lines: &[Line]) -> Detail {
    let by_step = |field| lines.iter().any(|line| varies(line, field));
    let mut detail = Detail {
        has_status_by_step: by_step(F::Status),
        has_counts_by_step: by_step(F::Done) || by_step(F::Remaining),
        has_scrap_by_step: by_step(F::Scrapped),
        ..Detail::default()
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
