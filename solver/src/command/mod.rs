//! The parts of `millpool-solve` that the library lacks: flags, files, the log, signals and exit codes.

pub(crate) mod arguments;
mod csv;
pub(crate) mod exit;
pub(crate) mod explain;
pub(crate) mod hint;
pub(crate) mod input;
pub(crate) mod log;
pub(crate) mod output;
pub(crate) mod signals;

/// Text of several lines, made safe for a terminal: only the line feeds stay control characters.
pub(crate) fn printable_lines(text: &str) -> String {
    text.split('\n').map(millpool_solver::printable).collect::<Vec<_>>().join("\n")
}
