//! The command line. The doc comments are the text of `--help`.

use crate::bug::Bug;
use clap::Parser;

/// Simulates one cluster under faults for each seed, and checks every response against the log.
///
/// Exit codes: 0 all seeds passed (with --bug: the bug was found), 1 a seed failed (with --bug: all passed),
/// 2 usage error, 3 a seed timed out and none failed.
#[derive(Parser)]
#[command(name = "millpool-sim", version)]
pub(crate) struct Arguments {
    /// Number of seeds
    #[arg(long, default_value_t = 50)]
    pub(crate) seeds: u64,
    /// The first seed
    #[arg(long, default_value_t = 1)]
    pub(crate) from: u64,
    /// Run one seed, and print its event trace
    #[arg(long, conflicts_with_all = ["seeds", "from"])]
    pub(crate) seed: Option<u64>,
    /// Print only the outcome, and which seeds fail and why
    #[arg(long)]
    pub(crate) quiet: bool,
    /// Inject a bug that a seed must find
    #[arg(long, value_enum)]
    pub(crate) bug: Option<Bug>,
    /// Simulations to run in parallel
    #[arg(long, default_value_t = std::thread::available_parallelism().map_or(1, usize::from))]
    pub(crate) at_once: usize,
}
