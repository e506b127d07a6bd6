//! The options of the workloads. [`crate::subcommands`] presents them.

use crate::destination::Destination;
use clap::builder::RangedU64ValueParser;
use clap::{Parser, ValueEnum};
use serde::Serialize;
use std::ops::RangeBounds;
use std::path::PathBuf;

/// The longest flat reserve that a policy accepts.
pub(crate) const RESERVE_MAX_MINUTES: u32 = 31 * 24 * 60;

/// Benchmark a three-coordinator cluster started on this machine, or an existing cluster.
#[derive(Parser, Clone, Debug)]
#[command(name = "millpool-load", version)]
pub(crate) struct Args {
    /// Benchmark these --insecure-dev coordinators with their existing data [default: start three]
    #[arg(long, value_name = "HOST:PORT,...", value_delimiter = ',', conflicts_with = "run")]
    pub(crate) endpoints: Vec<String>,
    /// Numbers of concurrent clients; each is one measurement
    #[arg(long, value_name = "N,...", value_delimiter = ',', default_value = "1,16,64", value_parser = count(1..))]
    pub(crate) clients: Vec<usize>,
    /// Duration of each measurement
    #[arg(long, value_name = "SECONDS", default_value_t = 8, value_parser = clap::value_parser!(u64).range(1..))]
    pub(crate) seconds: u64,
    /// Send this many requests per second regardless of responses (open loop); clients also watch their bookings
    #[arg(long, value_name = "R", conflicts_with = "run", value_parser = clap::value_parser!(u32).range(1..))]
    pub(crate) rate: Option<u32>,
    /// Number of machines in the alliance
    #[arg(long, value_name = "N", default_value_t = 60, value_parser = count(23..=5000))]
    pub(crate) machines: usize,
    /// Operations per order [default: one, or two for 30 % of orders]
    #[arg(long, value_name = "N", value_parser = count(1..=16))]
    pub(crate) operations: Option<usize>,
    /// Offer two hours of overtime after each machine's working day, at 50 % more and with four hours' notice
    #[arg(long, conflicts_with_all = ["endpoints", "replay", "own_orders"])]
    pub(crate) offer_overtime: bool,
    /// Apply the recommended policy preset to the cluster
    #[arg(long, conflicts_with_all = ["endpoints", "replay", "own_orders"])]
    pub(crate) preset: bool,
    /// Use the recommended preset, with own orders, overtime, and material and delivery in every third order
    #[arg(long, conflicts_with_all = ["endpoints", "replay", "own_orders", "offer_overtime", "ledger", "rush", "feeds", "live", "late_quotes"])]
    pub(crate) everyday: bool,
    /// Book the cheapest option where a third of the clients' orders would ask for the fastest, which moves other work
    #[arg(long)]
    pub(crate) no_fastest: bool,
    /// When the solver runs: never (off), five seconds in every ten (usual), or continuously (always)
    #[arg(long, value_name = "WHEN", default_value = "usual")]
    pub(crate) solver: Solver,
    /// Spread clients over all nodes instead of preferring the leader
    #[arg(long)]
    pub(crate) spread: bool,
    /// Run the clients at the lowest priority, to approximate clients on separate machines
    #[arg(long, requires = "overload")]
    pub(crate) yielding: bool,
    /// Run the clients on one half of the cores, and the coordinators on the other (needs taskset)
    #[arg(long, requires = "overload", conflicts_with = "yielding")]
    pub(crate) separate_cores: bool,
    /// Random seed
    #[arg(long, value_name = "K", default_value_t = 1)]
    pub(crate) seed: u64,
    /// Log filter for the coordinators
    #[arg(long, value_name = "FILTER", default_value = "warn")]
    pub(crate) log: String,
    #[command(flatten)]
    pub(crate) destination: Destination,
    /// Folder for storage and logs, on a real disk [default: a new folder beside this program]
    #[arg(long, value_name = "DIR")]
    pub(crate) data: Option<PathBuf>,

    /// Compare bookings with puts into a three-node etcd cluster, or with and without the solver
    #[arg(long, value_name = "WHAT", group = "run")]
    pub(crate) beside: Option<Beside>,
    /// Offer this multiple of the peak throughput, without retries, and measure goodput
    #[arg(long, value_name = "FACTOR", group = "run", value_parser = clap::value_parser!(u32).range(1..))]
    pub(crate) overload: Option<u32>,
    /// Run at 70 % of the peak throughput for this long, sampling memory every minute
    #[arg(long, value_name = "MINUTES", group = "run", value_parser = clap::value_parser!(u64).range(1..))]
    pub(crate) soak: Option<u64>,
    /// Load this many bookings, mostly closed, then measure snapshots and restarts
    #[arg(long, value_name = "BOOKINGS", group = "run", value_parser = clap::value_parser!(u64).range(1..))]
    pub(crate) year: Option<u64>,
    /// Load a year with this many charged bookings, then measure statements, closing a month and memory
    #[arg(long, value_name = "BOOKINGS", group = "run", value_parser = clap::value_parser!(i64).range(1000..=250_000))]
    pub(crate) ledger: Option<i64>,
    /// Bookings per second while the month closes
    #[arg(long, value_name = "R", default_value_t = 200, value_parser = clap::value_parser!(u32).range(1..))]
    pub(crate) booking_rate: u32,
    /// Open this many bookings under the recommended policy, then measure to-do lists
    #[arg(long, value_name = "BOOKINGS", group = "run", value_parser = count(1..=100_000))]
    pub(crate) todo: Option<usize>,
    /// Open this many event feeds, then measure their latency and memory
    #[arg(long, value_name = "FEEDS", group = "run", value_parser = count(1..=10_000))]
    pub(crate) feeds: Option<usize>,
    /// Kill the leader this many times under load, and measure failover time
    #[arg(long, value_name = "N", group = "run", value_parser = clap::value_parser!(u32).range(1..))]
    pub(crate) kills: Option<u32>,
    /// Fail this many machines in turn, and measure how soon plants and buyers are notified
    #[arg(long, value_name = "N", group = "run", value_parser = count(1..))]
    pub(crate) failures: Option<usize>,
    /// Book this many rush orders, each of which must move other work, when the first week is full
    #[arg(long, value_name = "N", group = "run", value_parser = count(1..))]
    pub(crate) rush: Option<usize>,
    /// In a busy week, ask for this many late orders with other due dates and in a basket
    #[arg(long, value_name = "N", group = "run", value_parser = count(1..=10_000))]
    pub(crate) late_quotes: Option<usize>,
    /// Price this many baskets of ten parts at four quantities
    #[arg(long, value_name = "N", group = "run", value_parser = count(1..))]
    pub(crate) baskets: Option<usize>,
    /// Plan and book a list of this many orders in three row orders, and a list of a tenth of them
    #[arg(long, value_name = "N", group = "run", value_parser = count(10..=5000))]
    pub(crate) list: Option<usize>,
    /// Plan this many linked own orders on 50 machines, also a tenth and five times as many, and quote among ten times as many operations
    #[arg(long, value_name = "N", group = "run", value_parser = count(20..=2000))]
    pub(crate) own_orders: Option<usize>,
    /// Send requests with lists of this many items under booking load, and measure how soon they are refused
    #[arg(long, value_name = "ITEMS", groups = ["run", "compared"], value_parser = count(10_001..=100_000))]
    pub(crate) long_lists: Option<usize>,
    /// Upload drawings of this size, and measure their time, the nodes' memory and booking latency
    #[arg(long, value_name = "MB", groups = ["run", "compared"], value_parser = count(1..=100))]
    pub(crate) drawing: Option<usize>,
    /// First run the same against this millpool-scheduler, such as the previous release's
    #[arg(long, value_name = "FILE", requires = "compared")]
    pub(crate) baseline: Option<PathBuf>,
    /// Start this millpool-scheduler, such as an earlier release's [default: the one beside this program]
    #[arg(long, value_name = "FILE", conflicts_with = "endpoints")]
    pub(crate) coordinator: Option<PathBuf>,
    /// Run agents for this many plants, each with ten machines that change state once a second
    #[arg(long, value_name = "PLANTS", group = "run", value_parser = count(1..))]
    pub(crate) agents: Option<usize>,
    /// Run the alliance's clock this many times faster than real time
    #[arg(long, value_name = "FACTOR", default_value_t = 1, requires = "agents", value_parser = clap::value_parser!(i64).range(1..=100_000))]
    pub(crate) scale: i64,
    /// Book this many orders per second, then compare the live plan with an offline search that starts from it
    #[arg(long, value_name = "RATE", group = "run", value_parser = clap::value_parser!(u32).range(1..=1000))]
    pub(crate) live: Option<u32>,
    /// Orders to book before the steady arrivals
    #[arg(long, value_name = "N", default_value_t = 400, requires = "live", value_parser = count(0..=100_000))]
    pub(crate) backlog: usize,
    /// Time limit of the offline search
    #[arg(long, value_name = "SECONDS", default_value_t = 60, requires = "live", value_parser = clap::value_parser!(u64).range(1..=86_400))]
    pub(crate) offline_seconds: u64,
    /// Simulate this many weeks of orders and breakdowns, first come, first served and with Millpool
    #[arg(long, value_name = "WEEKS", group = "run", value_parser = clap::value_parser!(i64).range(1..=10))]
    pub(crate) replay: Option<i64>,
    /// Ordered work as percentages of the staffed hours; each is one simulation
    #[arg(long, value_name = "PERCENT,...", value_delimiter = ',', default_value = "20,30,40,50", requires = "replay", value_parser = clap::value_parser!(u32).range(1..=200))]
    pub(crate) demand: Vec<u32>,
    /// Search iterations per round; there is a round every four simulated hours
    #[arg(long, value_name = "ITERATIONS", default_value_t = 1000, requires = "replay")]
    pub(crate) effort: u64,
    /// Mean time between a machine's breakdowns of 2 to 12 hours; 0 for none [default: 21, or 0 for promises]
    #[arg(long, value_name = "DAYS", requires = "replay", value_parser = clap::value_parser!(u32).range(..=3650))]
    pub(crate) breakdown_days: Option<u32>,
    /// Write a chart to this file as SVG
    #[arg(long, value_name = "FILE", requires = "replay")]
    pub(crate) chart: Option<PathBuf>,
    #[command(flatten)]
    pub(crate) promises: Promises,
}

impl Args {
    /// The same run against the baseline's coordinator, if one is given.
    pub(crate) fn for_baseline(&self) -> Option<Args> {
        let data = self.data.as_ref().map(|folder| folder.with_extension("baseline"));
        Some(Args { coordinator: Some(self.baseline.clone()?), data, ..self.clone() })
    }
}

/// The replay with wrong times.
#[derive(clap::Args, Clone, Debug)]
#[command(about = None, long_about = None)]
pub(crate) struct Promises {
    /// Measure promises under these conditions and the recommended policy
    #[arg(
        long,
        value_name = "NAME,...",
        value_delimiter = ',',
        requires = "replay",
        conflicts_with = "chart"
    )]
    pub(crate) conditions: Vec<Condition>,
    /// The policies to compare
    #[arg(
        long,
        value_name = "NAME,...",
        value_delimiter = ',',
        default_value = "first-come,flat,millpool",
        requires = "conditions"
    )]
    pub(crate) policies: Vec<Contender>,
    /// The flat reserve of the policy `matched` [default: calibrated in up to three runs]
    #[arg(long, value_name = "MINUTES", requires = "conditions", value_parser = clap::value_parser!(u32).range(..=i64::from(RESERVE_MAX_MINUTES)))]
    pub(crate) reserve: Option<u32>,
    /// The folder that contains machine-shop/orders.csv, for the condition `empirical`
    #[arg(long, value_name = "DIR", requires = "conditions")]
    pub(crate) public_data: Option<PathBuf>,
    /// How plants enter their own work; each value is one simulation
    #[arg(
        long,
        value_name = "NAME,...",
        value_delimiter = ',',
        default_value = "fixed",
        requires = "conditions"
    )]
    pub(crate) own_work: Vec<OwnWork>,
    /// When buyers want their parts
    #[arg(long, value_name = "NAME", default_value = "rush", requires = "conditions")]
    pub(crate) due_dates: DueDates,
    /// What plants report about running work and breakdowns
    #[arg(long, value_name = "NAME", default_value = "guesses", requires = "conditions")]
    pub(crate) reports: Reports,
    /// Standard deviation of the logarithm of actual over stated time, in hundredths
    #[arg(long, value_name = "N", default_value_t = 30, requires = "conditions", value_parser = clap::value_parser!(u32).range(..=100))]
    pub(crate) time_error: u32,
    /// How long plants work unpaid beyond their lent time to finish an operation; each value is one simulation
    #[arg(
        long,
        value_name = "HOURS,...",
        value_delimiter = ',',
        default_value = "0",
        requires = "conditions"
    )]
    pub(crate) overtime: Vec<u8>,
    /// Whether plants sell overtime; each value is one simulation
    #[arg(
        long,
        value_name = "NAME,...",
        value_delimiter = ',',
        default_value = "off",
        requires = "conditions"
    )]
    pub(crate) paid_overtime: Vec<PaidOvertime>,
    /// Pool the results of this many seeds, from --seed on
    #[arg(long, value_name = "N", default_value_t = 1, requires = "conditions", value_parser = count(1..=100))]
    pub(crate) seeds: usize,
    /// Weeks of orders before those that are measured
    #[arg(long, value_name = "WEEKS", default_value_t = 0, requires = "conditions", value_parser = clap::value_parser!(i64).range(0..=4))]
    pub(crate) warm_up: i64,
    /// Simulated time between two optimisation rounds
    #[arg(long, value_name = "HOURS", default_value_t = 4, requires = "conditions", value_parser = count(1..=24))]
    pub(crate) round_hours: usize,
    /// Every Nth round after the warm-up also runs the bound and the integer program; 0 for none
    #[arg(long, value_name = "N", default_value_t = 1, requires = "conditions")]
    pub(crate) prove_every: usize,
    /// Skip the daily count of plants whose plan is proven optimal; no other result changes
    #[arg(long, requires = "conditions")]
    pub(crate) no_plant_proofs: bool,
    /// Also compute the solver's lower bound on the money for the orders that `millpool` has completed
    #[arg(long, requires = "conditions")]
    pub(crate) bound: bool,
    /// The service level of the policy `millpool` and its ablations, in place of the preset's
    #[arg(long, value_name = "BASIS_POINTS", requires = "conditions")]
    pub(crate) service_level: Option<u32>,
    /// Its charge for a plant change, in place of the preset's
    #[arg(long, value_name = "FEN", requires = "conditions")]
    pub(crate) plant_change: Option<u32>,
    /// Write the live plan of each day into this folder, for millpool-solve
    #[arg(long, value_name = "DIR", requires = "conditions")]
    pub(crate) export: Option<PathBuf>,
}

/// How reality differs from the orders.
#[derive(ValueEnum, Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
pub(crate) enum Condition {
    /// Stated times are right
    Exact,
    /// Each operation has a log-normal error
    Errors,
    /// The same, and all take 15 % longer
    Biased,
    /// Errors, buyers that are 0 to 30 % short, repeat parts, declines and late material
    Shop,
    /// Log errors from Student's t with 3 degrees of freedom and the quartiles of --time-error; ratios are 0.3 to 5, with a mean of 1
    StudentT,
    /// The same with the errors of a real shop's cutting times; needs --public-data
    Empirical,
}

/// When the replay's buyers want their parts.
#[derive(ValueEnum, Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
pub(crate) enum DueDates {
    /// All in about 40 hours
    Rush,
    /// A fifth in about 40 hours, half in 5 to 9 days, and the rest in 10 to 16
    Mixed,
}

/// What the replay's plants report.
#[derive(ValueEnum, Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
pub(crate) enum Reports {
    /// They guess when an overrun or a breakdown will end, and guess again when that time has passed
    Guesses,
    /// They press only Start, Finish, Down and Up
    StartFinish,
}

/// Whether the replay's plants sell overtime.
#[derive(ValueEnum, Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
pub(crate) enum PaidOvertime {
    /// None is on offer
    Off,
    /// Two hours after each working day, at 50 % more and with four hours' notice, also for late own orders
    On,
}

/// How the plants' own work enters the replay. The hours are the same in all.
#[derive(ValueEnum, Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
pub(crate) enum OwnWork {
    /// Blocks that are all known from the start
    Fixed,
    /// Blocks with one to five days' notice
    Blocks,
    /// Own orders of up to four steps with the same notice, a day of slack and wrong times
    Orders,
    /// The same own orders without any pool work
    Alone,
}

/// A policy of the replay with wrong times.
#[derive(ValueEnum, Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
pub(crate) enum Contender {
    /// First come, first served, with a flat reserve
    FirstCome,
    /// Optimised, with a flat reserve and no learning
    Flat,
    /// The recommended preset
    Millpool,
    /// First come, first served, with the flat reserve that gives the mean promised lead time of `millpool`
    Matched,
    /// The preset's reserves, learning and repairs; nothing is optimised, and new orders move no work
    Reserves,
    /// The preset without the integer program
    Search,
    /// The preset without adaptive reserves
    NonAdaptive,
}

pub(crate) fn count(within: impl RangeBounds<u64>) -> RangedU64ValueParser<usize> {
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
        for wrong in [
            "--kills 3 --soak 1",
            "--soak 1 --endpoints a:1",
            "--beside etcd --rate 9",
            "--kills 3 --baseline a",
        ] {
            assert!(!is_taken(&format!("millpool-load {wrong}")), "{wrong}");
        }
    }

    #[test]
    fn a_run_of_nothing_is_refused_as_it_would_reach_its_targets() {
        for flag in ["--clients", "--seconds", "--soak", "--year", "--kills", "--failures", "--agents"] {
            let is_taken = |value| Args::try_parse_from(["millpool-load", flag, value]).is_ok();
            assert!(is_taken("1") && !is_taken("0"), "{flag}");
        }
    }
}
