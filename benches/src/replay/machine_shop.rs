//! Reads the variation of cutting times from the public machine shop's orders.

use super::numeric::quantile;
use anyhow::{Context as _, ensure};
use std::collections::BTreeMap;

/// The table's path in the folder of public data. It has no quoted fields.
pub(super) const FILE: &str = "machine-shop/orders.csv";
const TIME_COLUMN: &str = "run (min/piece)";
/// The processes that count as cutting. Lapping, marking, inspection, packing and rework do not.
const CUTTING: [&str; 6] =
    ["Turning", "Milling", "Turning & Milling", "Round Grinding", "Flat Grinding", "Wire Cut"];

/// The logarithm of each cutting step's time per piece over the median for its part and process. Steps with a time of 0 are skipped.
pub(super) fn log_ratios(table: &str) -> anyhow::Result<Vec<f64>> {
    let mut lines = table.trim_end().lines();
    let header: Vec<_> = lines.next().unwrap_or_default().split(',').collect();
    let column = |name: &str| {
        header.iter().position(|it| *it == name).with_context(|| format!("the column '{name}' is missing"))
    };
    let (part, process, time) = (column("part")?, column("process")?, column(TIME_COLUMN)?);
    let mut groups = BTreeMap::<_, Vec<f64>>::new();
    for (number, line) in (2_usize..).zip(lines) {
        let cells: Vec<_> = line.split(',').collect();
        ensure!(
            cells.len() == header.len(),
            "line {number} has {} fields; expected {}",
            cells.len(),
            header.len()
        );
        if !CUTTING.contains(&cells[process]) {
            continue;
        }
        let minutes = cells[time].parse::<f64>().ok().filter(|it| it.is_finite() && *it >= 0.0);
        let minutes = minutes.with_context(|| {
            format!("line {number}: '{TIME_COLUMN}' is '{}'; expected a number from 0", cells[time])
        })?;
        if minutes > 0.0 {
            groups.entry((cells[part], cells[process])).or_default().push(minutes);
        }
    }
    ensure!(!groups.is_empty(), "no step has a time and one of the processes {CUTTING:?}");
    let mut logs = Vec::new();
    for mut times in groups.into_values() {
        times.sort_by(f64::total_cmp);
        let median = quantile(&times, 0.5);
        logs.extend(times.iter().map(|minutes| (minutes / median).ln()));
    }
    Ok(logs)
}

#[cfg(test)]
mod tests {
    use super::log_ratios;

    const HEADER: &str = "part,process,run (min/piece)\n";

    #[test]
    fn cutting_steps_are_compared_within_their_part_and_process() {
        let rows = "a,Turning,6\na,Turning,2\na,Turning,0\na,Milling,9\na,Packing,1\nb,Turning,7\n";
        let logs = log_ratios(&format!("{HEADER}{rows}")).unwrap();
        let percentages: Vec<_> = logs.iter().map(|log| (100.0 * log.exp()).round()).collect();
        assert_eq!(percentages, [100.0, 50.0, 150.0, 100.0]);
    }

    #[test]
    fn a_malformed_table_is_refused() {
        for (rows, expected) in [("", "no step"), ("a,Turning", "2 fields"), ("a,Turning,NaN", "line 2")] {
            let error = log_ratios(&format!("{HEADER}{rows}")).unwrap_err().to_string();
            assert!(error.contains(expected), "{error}");
        }
    }
}
