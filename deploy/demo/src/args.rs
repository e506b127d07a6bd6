//! The command line.

use clap::Parser;
use std::path::PathBuf;

/// Runs an alliance of 23 members on this machine: three coordinators, the plants' agents with simulated
/// machines, and buyers who order through an ordinary week. It checks every promise at the end.
#[derive(Parser, Clone, Debug)]
#[command(
    name = "millpool-demo",
    version,
    max_term_width = 110,
    after_help = "\
Examples:
  millpool-demo                 runs until Ctrl-C, and prints commands to try meanwhile
  millpool-demo --seconds 90    kills the leader once, and stops after 90 seconds
  millpool-demo --stress        places all orders within a minute

Exit codes: 0 every promise and invariant held, 1 one was violated (the output names it), 2 the demo could not run."
)]
pub(crate) struct Args {
    /// End after this many seconds, checks included, or later if set-up and checks need longer; without it, run until Ctrl-C
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u64).range(20..=86_400))]
    pub(crate) seconds: Option<u64>,
    /// Orders that the buyers place; fewer if --seconds ends first
    #[arg(long, value_name = "N", default_value_t = 720)]
    pub(crate) orders: usize,
    /// Place the orders within a minute, instead of filling 40 % of the alliance's staffed hours
    #[arg(long)]
    pub(crate) stress: bool,
    /// Random seed
    #[arg(long, value_name = "K", default_value_t = 1)]
    pub(crate) seed: u64,
    /// Speed factor of the alliance's clock [default: 600 with --seconds, else 60, which leaves time to book by hand]
    #[arg(long, value_name = "X", value_parser = clap::value_parser!(i64).range(1..=10_000))]
    pub(crate) scale: Option<i64>,
    /// Keep the coordinators' and the agents' storage after the end; logs and plan.svg are always kept
    #[arg(long)]
    pub(crate) keep: bool,
    /// Folder for storage, logs and plan.svg; recreated on every run
    #[arg(long, value_name = "DIR", default_value = ".demo")]
    pub(crate) data: PathBuf,
}
