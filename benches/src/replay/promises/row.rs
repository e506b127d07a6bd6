//! The results of one case, as JSON and as a line of a Markdown table. Columns have fixed widths, so each line can be printed at once.

use super::case::Case;
use super::totals::Totals;
use crate::targets::Outcome;
use serde::Serialize;

/// Definitions, printed below the table.
pub(super) const NOTES: &str = "\
Tight promises are those after the due date, which have only their reserve. Lead is the promised lead time.
Long routes have three or more steps. Paid is processing at stated times, changeovers, transport and all premiums, per stated
hour of completed orders. Penalty is what planning counts for the time after due dates; nobody pays it.
Overrun is free. Bought and rescue are paid overtime and its premiums, summed over the seeds.
Correction is the mean of the seeds' final correction_permille. Matched is first come, first served with the reserve shown.
Finish is the time from a booking to its last finish. Moves are those of 30 minutes or more, or to another machine, per operation.
New turns are moves to another machine, or to another position among a machine's pool work, per operation.
Utilisation is own work and finished pool work at stated times, without changeovers, per staffed hour of the measured weeks.
Repair is the time spent on repairs. SE is the standard error over the seeds; that of the cost includes the penalty.";

/// The headings before the measures, padded to their longest values.
const HEADINGS: [&str; 9] = [
    "demand %",
    "orders",
    "times    ",
    "overrun h",
    "paid overtime",
    "policy     ",
    "own work",
    "reserve min",
    "elapsed s",
];

#[derive(Debug, Serialize)]
pub(crate) struct Row {
    #[serde(flatten)]
    pub(super) case: Case,
    #[serde(flatten)]
    pub(super) totals: Totals,
    /// Wall-clock time for all seeds, with any calibration.
    pub(super) elapsed_s: f64,
    pub(crate) targets: Vec<Outcome>,
}

impl Row {
    pub(super) fn header() -> String {
        let rules = headings().map(|heading| "-".repeat(heading.len()));
        format!("{}\n{}", line(headings().map(str::to_owned)), line(rules))
    }

    pub(super) fn line(&self) -> String {
        let Case { setting, policy, reserve_minutes } = self.case;
        let names = [
            setting.demand.to_string(),
            self.totals.orders.to_string(),
            format!("{:?}", setting.condition),
            setting.overtime_hours.to_string(),
            format!("{:?}", setting.paid_overtime),
            format!("{policy:?}"),
            format!("{:?}", setting.own_work),
            reserve_minutes.map_or("-".to_owned(), |minutes| minutes.to_string()),
            format!("{:.0}", self.elapsed_s),
        ];
        let values = self
            .totals
            .columns()
            .map(|(_, value)| value.map_or("-".to_owned(), |value| format!("{value:.1}")));
        line(names.into_iter().chain(values))
    }
}

fn headings() -> impl Iterator<Item = &'static str> {
    HEADINGS.into_iter().chain(Totals::default().columns().map(|(name, _)| name))
}

fn line(cells: impl Iterator<Item = String>) -> String {
    let padded: Vec<_> =
        cells.zip(headings().map(str::len)).map(|(cell, width)| format!("{cell:width$}")).collect();
    format!("| {} |", padded.join(" | "))
}
