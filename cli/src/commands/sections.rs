//! Titled tables that show only their first rows.

use crate::output::{Output, Sheet};

/// Most orders and moves that are printed; JSON has more.
pub(super) const ROWS_MAX: usize = 20;

pub(super) fn section(title: &str, rows: usize, sheet: &Sheet, output: &mut Output) -> std::io::Result<()> {
    match rows {
        0 => return Ok(()),
        1..=ROWS_MAX => output.line(format!("\n{title}"))?,
        _ => output.line(format!("\n{title} (the first {ROWS_MAX}; --json has more)"))?,
    }
    output.sheet(sheet)
}
