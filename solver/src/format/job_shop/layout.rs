//! Recognises a job shop's layout from its content.

use super::Layout;
use super::routes::Routes;
use super::section::{Row, Section};
use crate::model::Malformed;

impl Layout {
    /// The layout of a section. For a damaged one it is the closest, so that its reader reports the damage.
    pub(super) fn of(section: &Section<'_>) -> Result<Layout, Malformed> {
        let Section { header, body, .. } = section;
        if section.has_headings {
            return Ok(Layout::Taillard);
        }
        // A third number is the average flexibility.
        let (Some(jobs), Some(machines), false) =
            (header.count(0), header.count(1), header.tokens.len() == 3)
        else {
            return Ok(Layout::Flexible);
        };
        let is_classic = body.len() == jobs && body.iter().all(|row| lists_every_machine(row, 2, machines));
        let is_matrix = body.iter().skip(jobs).any(|row| lists_every_machine(row, 1, machines));
        let flexible_rows = body.iter().filter(|row| is_flexible_job(row)).count();
        if let Ok(routes) = Routes::read(section, Layout::Flexible) {
            // A valid file in the standard form, with machines from 1, is always read as such.
            if routes.machines.start == 1 || !is_classic {
                return Ok(Layout::Flexible);
            }
            if flexible_rows == jobs {
                return Err(
                    header.error("the numbers fit two layouts; pass --layout flexible or --layout job-shop")
                );
            }
        }
        let even_rows = body.iter().filter(|row| row.tokens.len().is_multiple_of(2)).count();
        if is_matrix {
            Ok(Layout::Taillard)
        } else if is_classic || (2 * flexible_rows < body.len() && 2 * even_rows >= body.len()) {
            check_lengths(body, jobs, machines).map(|()| Layout::JobShop)
        } else {
            Ok(Layout::Flexible)
        }
    }
}

/// Jobs may differ in length, but a single exception to one operation per machine is more likely a damaged line.
fn check_lengths(body: &[Row<'_>], jobs: usize, machines: usize) -> Result<(), Malformed> {
    let is_irregular = |row: &&Row<'_>| row.tokens.len() != 2 * machines;
    match body.iter().filter(is_irregular).collect::<Vec<_>>()[..] {
        [row]
            if body.len() == jobs
                && row.tokens.len().is_multiple_of(2)
                && row.tokens.last() != Some(&"-1") =>
        {
            let count = row.tokens.len() / 2;
            Err(row.error(format!(
                "the job has {count} operations, expected {machines}; if that is intended, pass --layout job-shop"
            )))
        }
        _ => Ok(()),
    }
}

/// Whether every `step`th token forms a permutation of the machines, numbered from 0 or from 1.
fn lists_every_machine(row: &Row<'_>, step: usize, machines: usize) -> bool {
    let mut listed: Vec<_> = (0..row.tokens.len()).step_by(step).map(|at| row.count(at)).collect();
    listed.sort_unstable();
    row.tokens.len() == step * machines
        && [0, 1].into_iter().any(|first| (first..first + machines).map(Some).eq(listed.iter().copied()))
}

/// Whether the counts in a row add up to its length in the flexible layout.
fn is_flexible_job(row: &Row<'_>) -> bool {
    let skip_op =
        |at: usize, _| row.count(at).filter(|n| (1..row.tokens.len()).contains(n)).map(|n| at + 1 + 2 * n);
    row.count(0).and_then(|ops| (0..ops).try_fold(1, skip_op)) == Some(row.tokens.len())
}
