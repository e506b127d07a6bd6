//! The command line.

use clap::builder::RangedU64ValueParser;
use clap::{Parser, ValueEnum};
use serde::Serialize;
use std::ops::RangeBounds;
use std::path::PathBuf;

/// Over the runs that exclude each other.
const RUNS: &str = "Instead of bookings, quotes and reads, one of";

/// Measures a cluster of three coordinators on this machine, or one that is pointed to.
#[derive(Parser, Clone, Debug)]
#[command(
    name = "millpool-load",
    version,
    max_term_width = 110,
    after_help = "\
Examples:
  millpool-load                                  bookings, quotes and reads at 1, 16 and 64 clients
  millpool-load --clients 1024 --rate 500        the same and watches, with 500 requests a second
  millpool-load --beside solver --machines 300   bookings while the solver never rests, and without it
  millpool-load --overload 10 --solver off       ten times more than it bears
  millpool-load --agents 300 --scale 10000       plants' agents, in an alliance whose days take nine seconds

Latencies are a client's own, retries included. Without --rate a client asks again as soon as it is answered; \
at a rate the clock starts when a request was due, so that a stall is seen by all who come during it.

Exit codes: 0 done, and every mark reached that the run has; 1 one was missed; 2 it could not be carried out."
)]
pub(crate) struct Args {
    /// Coordinators to measure, in the alliance that they have; without it, three are started
    #[arg(long, value_name = "HOST:PORT,...", value_delimiter = ',', conflicts_with = "run")]
    pub(crate) endpoints: Vec<String>,
    /// Clients at once, one measurement each
    #[arg(long, value_name = "N,...", value_delimiter = ',', default_value = "1,16,64", value_parser = count(1..))]
    pub(crate) clients: Vec<usize>,
    /// Length of a measurement
    #[arg(long, value_name = "SECONDS", default_value_t = 8, value_parser = clap::value_parser!(u64).range(1..))]
    pub(crate) seconds: u64,
    /// Requests a second, whoever still waits; clients then follow their bookings, too
    #[arg(long, value_name = "R", conflicts_with = "run", value_parser = clap::value_parser!(u32).range(1..))]
    pub(crate) rate: Option<u32>,
    /// Machines of the alliance
    #[arg(long, value_name = "N", default_value_t = 60, value_parser = count(23..=5000))]
    pub(crate) machines: usize,
    /// Operations of each order [default: one, and two in three of ten]
    #[arg(long, value_name = "N", value_parser = count(1..=16))]
    pub(crate) operations: Option<usize>,
    /// When the solver works: never, five seconds of every ten, or without a rest
    #[arg(long, value_name = "WHEN", default_value = "usual")]
    pub(crate) solver: Solver,
    /// Spread clients over all nodes instead of preferring the leader
    #[arg(long)]
    pub(crate) spread: bool,
    /// With --overload: clients take only the processor time that coordinators leave, as if they had machines of their own
    #[arg(long, requires = "overload")]
    pub(crate) yielding: bool,
    /// Everything that is drawn comes from this number
    #[arg(long, value_name = "K", default_value_t = 1)]
    pub(crate) seed: u64,
    /// What coordinators log
    #[arg(long, value_name = "FILTER", default_value = "warn")]
    pub(crate) log: String,
    /// Write the results here too
    #[arg(long, value_name = "FILE")]
    pub(crate) json: Option<PathBuf>,
    /// Folder for storage and logs, on a disk [default: a new one beside this program]
    #[arg(long, value_name = "DIR")]
    pub(crate) data: Option<PathBuf>,

    /// Bookings beside puts into three members of etcd, or beside a solver that never rests, in turn
    #[arg(long, value_name = "WHAT", group = "run", help_heading = RUNS)]
    pub(crate) beside: Option<Beside>,
    /// So many times what is got done at most, asked once, and what still is
    #[arg(long, value_name = "FACTOR", group = "run", help_heading = RUNS, value_parser = clap::value_parser!(u32).range(1..))]
    pub(crate) overload: Option<u32>,
    /// Seven tenths of what is got done at most for so long, with a look at the nodes every minute
    #[arg(long, value_name = "MINUTES", group = "run", help_heading = RUNS, value_parser = clap::value_parser!(u64).range(1..))]
    pub(crate) soak: Option<u64>,
    /// So many bookings, most of which are over, and snapshots and starts beside them
    #[arg(long, value_name = "BOOKINGS", group = "run", help_heading = RUNS, value_parser = clap::value_parser!(u64).range(1..))]
    pub(crate) year: Option<u64>,
    /// The leader killed this often under load, and the time without a booking
    #[arg(long, value_name = "N", group = "run", help_heading = RUNS, value_parser = clap::value_parser!(u32).range(1..))]
    pub(crate) kills: Option<u32>,
    /// So many machines that fail, one after the other, and how soon everybody knows what comes of it
    #[arg(long, value_name = "N", group = "run", help_heading = RUNS, value_parser = count(1..))]
    pub(crate) failures: Option<usize>,
    /// This many rush orders, each of which has to move other work, on a pool whose first week is full
    #[arg(long, value_name = "N", group = "run", help_heading = RUNS, value_parser = count(1..))]
    pub(crate) rush: Option<usize>,
    /// Agents of so many plants, each of ten machines with a change of state a second
    #[arg(long, value_name = "PLANTS", group = "run", help_heading = RUNS, value_parser = count(1..))]
    pub(crate) agents: Option<usize>,
    /// With --agents: seconds of the alliance in one of the wall; in a minute, what a week leaves behind
    #[arg(long, value_name = "FACTOR", default_value_t = 1, requires = "agents", help_heading = RUNS, value_parser = clap::value_parser!(i64).range(1..=100_000))]
    pub(crate) scale: i64,
}

fn count(within: impl RangeBounds<u64>) -> RangedU64ValueParser<usize> {
    RangedU64ValueParser::new().range(within)
}

/// When the solver improves the plan.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, ValueEnum)]
#[serde(rename_all = "lowercase")]
pub(crate) enum Solver {
    Off,
    Usual,
    Always,
}

/// What bookings are measured beside.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub(crate) enum Beside {
    Etcd,
    Solver,
}

#[cfg(test)]
mod tests {
    use super::Args;
    use clap::Parser as _;

    #[test]
    fn a_run_with_a_cluster_of_its_own_excludes_another_and_somebody_elses_cluster() {
        let is_taken = |line: &str| Args::try_parse_from(line.split(' ')).is_ok();
        assert!(is_taken("millpool-load --kills 3") && is_taken("millpool-load --endpoints a:1 --rate 9"));
        for wrong in ["--kills 3 --soak 1", "--soak 1 --endpoints a:1", "--beside etcd --rate 9"] {
            assert!(!is_taken(&format!("millpool-load {wrong}")), "{wrong}");
        }
    }

    #[test]
    fn a_run_of_nothing_is_refused_as_it_would_reach_its_marks() {
        for flag in ["--clients", "--seconds", "--soak", "--year", "--kills", "--failures", "--agents"] {
            let is_taken = |value| Args::try_parse_from(["millpool-load", flag, value]).is_ok();
            assert!(is_taken("1") && !is_taken("0"), "{flag}");
        }
    }
}
