//! The replay's results as text.

use super::{Level, REPORTED_UTILISATION, SERIES};
use comfy_table::{Table, presets};

/// Definitions, printed below the table and the chart.
pub(super) const NOTES: [&str; 4] = [
    "Demand and completed utilisation count setup and run time at nominal speed, without changeovers. Utilisation includes own work.",
    "Cost is processing, changeovers, transport and tardiness, per such hour of completed orders.",
    "The bound knows all orders in advance and has no breakdowns. Utilisation and orders accepted are limited by each class's lent time;",
    "cost is the solver's lower bound for the orders that Millpool completed. No schedule need reach it.",
];

pub(super) fn table(levels: &[Level]) -> String {
    let mut table = Table::new();
    table.load_style(presets::ASCII_MARKDOWN);
    table.set_header([
        "demand %",
        "orders",
        "policy",
        "utilisation %",
        "busy %",
        "accepted %",
        "promises kept %",
        "promised lead h",
        "CNY/h",
    ]);
    for level in levels {
        for (name, m) in SERIES.into_iter().zip(level.series()) {
            let values = [
                Some(m.utilisation),
                m.busy,
                Some(m.accepted),
                m.promises_kept,
                m.promised_lead_hours,
                Some(m.cost),
            ];
            let values = values.map(|value| value.map_or("-".to_owned(), |value| format!("{value:.1}")));
            table.add_row(
                [level.demand.to_string(), level.orders.to_string(), name.to_owned()]
                    .into_iter()
                    .chain(values),
            );
        }
    }
    let reached: Vec<_> =
        (0..SERIES.len()).map(|series| format!("{}: {}", SERIES[series], reaches(levels, series))).collect();
    format!(
        "{table}\n{}\n{}\nBusy is utilisation in machine hours, with changeovers.",
        reached.join("\n"),
        NOTES.join("\n")
    )
}

/// Says at what demand a series reaches the reported utilisation.
pub(super) fn reaches(levels: &[Level], series: usize) -> String {
    let points: Vec<_> =
        levels.iter().map(|level| (f64::from(level.demand), level.series()[series].utilisation)).collect();
    format!("{REPORTED_UTILISATION} % utilisation {}", crossing(&points))
}

/// Interpolates between points of demand and utilisation, and never beyond them.
fn crossing(points: &[(f64, f64)]) -> String {
    match points.iter().position(|(_, utilisation)| *utilisation >= REPORTED_UTILISATION) {
        None => "is not reached".to_owned(),
        Some(0) => format!("at a demand of {:.0} % or less", points[0].0),
        Some(at) => {
            let ((x0, y0), (x1, y1)) = (points[at - 1], points[at]);
            format!("at a demand of {:.0} %", x0 + (x1 - x0) * (REPORTED_UTILISATION - y0) / (y1 - y0))
        }
    }
}

#[cfg(test)]
mod tests {
    use super::crossing;

    #[test]
    fn the_crossing_is_interpolated_but_not_extrapolated() {
        let points = [(30.0, 70.0), (40.0, 76.0), (60.0, 84.0)];
        assert_eq!(crossing(&points), "at a demand of 45 %");
        assert_eq!(crossing(&points[..2]), "is not reached");
        assert_eq!(crossing(&points[2..]), "at a demand of 60 % or less");
    }
}
