//! Input and output of `millpool-solve`: files, log, CSV, hint diagnostics and explanations.

pub(crate) mod csv;
pub(crate) mod explain;
pub(crate) mod hint;
pub(crate) mod input;
pub(crate) mod log;

/// Text of several lines, made safe for a terminal: only the line feeds stay control characters.
pub(crate) fn printable_lines(text: &str) -> String {
    text.split('\n').map(millpool_solver::printable).collect::<Vec<_>>().join("\n")
}
