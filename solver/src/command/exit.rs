//! Failures and exit codes. `--help` describes each code.

use millpool_solver::SolveError;

use super::printable_lines;

pub(crate) const SOLVED: i32 = 0;
const UNKEEPABLE: i32 = 1;
const USAGE: i32 = 2;
const FILE: i32 = 3;
const INTERNAL: i32 = 4;
pub(crate) const CANCELLED: i32 = 5;
/// The shell's exit code for a command ended by SIGINT.
pub(crate) const KILLED: i32 = 130;

/// An error, classified by its exit code.
pub(crate) enum Failure {
    Arguments(anyhow::Error),
    Unkeepable(anyhow::Error),
    File(anyhow::Error),
    Solver(anyhow::Error),
    Cancelled(anyhow::Error),
}

impl Failure {
    /// Prints the error, and returns its exit code.
    pub(crate) fn report(self) -> i32 {
        let (code, error) = match self {
            Failure::Unkeepable(error) => (UNKEEPABLE, error),
            Failure::Arguments(error) => (USAGE, error),
            Failure::File(error) => (FILE, error),
            Failure::Solver(error) => (INTERNAL, error),
            Failure::Cancelled(error) => (CANCELLED, error),
        };

        eprintln!("millpool-solve: {}", printable_lines(&format!("{error:#}")));
        code
    }
}

impl From<SolveError> for Failure {
    fn from(error: SolveError) -> Self {
        match error {
            SolveError::Malformed(_) => Failure::File(error.into()),
            SolveError::Unkeepable { .. } => Failure::Unkeepable(error.into()),
            SolveError::Cancelled { .. } => Failure::Cancelled(error.into()),
            SolveError::Broken(_) => Failure::Solver(error.into()),
        }
    }
}

/// Ends the process without running exit handlers. Close all files and flush standard output first.
///
/// The `highs` crate cannot interrupt HiGHS, which crashes if exit handlers run while it works.
pub(crate) fn immediately(code: i32) -> ! {
    signal_hook::low_level::exit(code)
}
