//! The options of the workloads that [`crate::subcommands`] lists.

use crate::destination::Destination;
use clap::builder::RangedU64ValueParser;
use clap::{Args, ValueEnum, value_parser};
use serde::Serialize;
use std::ops::{RangeBounds, RangeInclusive};
use std::path::PathBuf;

/// The longest flat reserve that a policy accepts.
pub(crate) const RESERVE_MAX_MINUTES: u32 = 31 * 24 * 60;
/// Each of the 23 members needs a machine.
const MACHINES: RangeInclusive<u64> = 23..=5000;

/// The options of every workload on a cluster.
#[derive(Args, Clone, Debug)]
pub(crate) struct Setup {
    /// Number of machines in the alliance
    #[arg(long, value_name = "N", default_value_t = 60, value_parser = count(MACHINES))]
    pub(crate) machines: usize,
    /// Operations per order [default: one, or two for 30 % of orders]
    #[arg(long, value_name = "N", value_parser = count(1..=16))]
    pub(crate) operations: Option<usize>,
    /// Offer two hours of overtime after each machine's working day, at 50 % more and with four hours' notice
    #[arg(long)]
    pub(crate) offer_overtime: bool,
    /// Add own orders, overtime, and material and delivery in every third order
    #[arg(long, conflicts_with = "offer_overtime")]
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
    /// Random seed
    #[arg(long, value_name = "K", default_value_t = 1)]
    pub(crate) seed: u64,
    /// Log filter for the coordinators
    #[arg(long, value_name = "FILTER", default_value = "warn")]
    pub(crate) log: String,
    /// Folder for storage and logs, on a real disk [default: a new folder beside this program]
    #[arg(long, value_name = "DIR")]
    pub(crate) data: Option<PathBuf>,
    /// Start this millpool-scheduler, such as an earlier release's [default: the one beside this program]
    #[arg(long, value_name = "FILE")]
    pub(crate) coordinator: Option<PathBuf>,
    #[command(flatten)]
    pub(crate) destination: Destination,
}

#[derive(Args, Clone, Copy, Debug)]
pub(crate) struct Length {
    /// Duration of each measurement
    #[arg(long, value_name = "SECONDS", default_value_t = 8, value_parser = value_parser!(u64).range(1..))]
    pub(crate) seconds: u64,
}

#[derive(Args, Debug)]
pub(crate) struct Load {
    /// Numbers of concurrent clients; each is one measurement
    #[arg(long, value_name = "N,...", value_delimiter = ',', default_value = "1,16,64", value_parser = count(1..))]
    pub(crate) clients: Vec<usize>,
    #[command(flatten)]
    pub(crate) length: Length,
}

#[derive(Args, Debug)]
pub(crate) struct Calls {
    /// Benchmark these --insecure-dev coordinators with their existing data [default: start three]
    #[arg(
        long,
        value_name = "HOST:PORT,...",
        value_delimiter = ',',
        conflicts_with_all = ["offer_overtime", "everyday", "coordinator"]
    )]
    pub(crate) endpoints: Vec<String>,
    #[command(flatten)]
    pub(crate) load: Load,
    /// Send this many requests per second regardless of responses (open loop); clients also watch their bookings
    #[arg(long, value_name = "R", value_parser = value_parser!(u32).range(1..))]
    pub(crate) rate: Option<u32>,
    #[command(flatten)]
    pub(crate) setup: Setup,
}

#[derive(Args, Debug)]
pub(crate) struct Overload {
    /// Offer this multiple of the peak throughput, without retries, and measure goodput
    #[arg(value_parser = value_parser!(u32).range(1..))]
    pub(crate) factor: u32,
    #[command(flatten)]
    pub(crate) length: Length,
    /// Run the clients at the lowest priority, to approximate clients on separate machines
    #[arg(long)]
    pub(crate) yielding: bool,
    /// Run the clients on one half of the cores, and the coordinators on the other (needs taskset)
    #[arg(long, conflicts_with = "yielding")]
    pub(crate) separate_cores: bool,
    #[command(flatten)]
    pub(crate) setup: Setup,
}

#[derive(Args, Debug)]
pub(crate) struct Ledger {
    /// Load a year with this many charged bookings, then measure statements, closing a month and memory
    #[arg(conflicts_with = "everyday", value_parser = value_parser!(i64).range(1000..=250_000))]
    pub(crate) bookings: i64,
    #[command(flatten)]
    pub(crate) length: Length,
    /// Bookings per second while the month closes
    #[arg(long, value_name = "R", default_value_t = 200, value_parser = value_parser!(u32).range(1..))]
    pub(crate) booking_rate: u32,
    #[command(flatten)]
    pub(crate) setup: Setup,
}

#[derive(Args, Debug)]
pub(crate) struct Agents {
    /// Run agents for this many plants, each with ten machines that change state once a second
    #[arg(value_parser = count(1..))]
    pub(crate) plants: usize,
    #[command(flatten)]
    pub(crate) length: Length,
    /// Run the alliance's clock this many times faster than real time
    #[arg(long, value_name = "FACTOR", default_value_t = 1, value_parser = value_parser!(i64).range(1..=100_000))]
    pub(crate) scale: i64,
    #[command(flatten)]
    pub(crate) setup: Setup,
}

#[derive(Args, Debug)]
pub(crate) struct Live {
    /// Book this many orders per second, then compare the live plan with an offline search that starts from it
    #[arg(conflicts_with = "everyday", value_parser = value_parser!(u32).range(1..=1000))]
    pub(crate) rate: u32,
    #[command(flatten)]
    pub(crate) length: Length,
    /// Orders to book before the steady arrivals
    #[arg(long, value_name = "N", default_value_t = 400, value_parser = count(0..=100_000))]
    pub(crate) backlog: usize,
    /// Time limit of the offline search
    #[arg(long, value_name = "SECONDS", default_value_t = 60, value_parser = value_parser!(u64).range(1..=86_400))]
    pub(crate) offline_seconds: u64,
    #[command(flatten)]
    pub(crate) setup: Setup,
}

#[derive(Args, Debug)]
pub(crate) struct OwnOrders {
    /// Plan this many linked own orders on 50 machines, also a tenth and five times as many, and quote among ten times as many operations
    #[arg(value_name = "N", value_parser = count(20..=2000))]
    pub(crate) orders: usize,
    /// Number of the alliance's other machines
    #[arg(long, value_name = "N", default_value_t = 60, value_parser = count(MACHINES))]
    pub(crate) machines: usize,
    /// Random seed
    #[arg(long, value_name = "K", default_value_t = 1)]
    pub(crate) seed: u64,
    #[command(flatten)]
    pub(crate) destination: Destination,
}

/// The options of both replays.
#[derive(Args, Debug)]
pub(crate) struct Replay {
    /// Simulate this many weeks of orders and breakdowns, first come, first served and with Millpool
    #[arg(value_parser = value_parser!(i64).range(1..=10))]
    pub(crate) weeks: i64,
    /// Number of machines in the alliance
    #[arg(long, value_name = "N", default_value_t = 60, value_parser = count(MACHINES))]
    pub(crate) machines: usize,
    /// Ordered work as percentages of the staffed hours; each is one simulation
    #[arg(long, value_name = "PERCENT,...", value_delimiter = ',', default_value = "20,30,40,50", value_parser = value_parser!(u32).range(1..=200))]
    pub(crate) demand: Vec<u32>,
    /// Search iterations per round; there is a round every four simulated hours
    #[arg(long, value_name = "ITERATIONS", default_value_t = 1000)]
    pub(crate) effort: u64,
    /// Mean time between a machine's breakdowns of 2 to 12 hours; 0 for none [default: 21, or 0 for promises]
    #[arg(long, value_name = "DAYS", value_parser = value_parser!(u32).range(..=3650))]
    pub(crate) breakdown_days: Option<u32>,
    /// Random seed
    #[arg(long, value_name = "K", default_value_t = 1)]
    pub(crate) seed: u64,
    #[command(flatten)]
    pub(crate) destination: Destination,
}

/// The replay with wrong times.
#[derive(Args, Debug)]
pub(crate) struct Promises {
    #[command(flatten)]
    pub(crate) replay: Replay,
    /// Measure promises under these conditions and the recommended policy
    #[arg(long, value_name = "NAME,...", value_delimiter = ',', required = true)]
    pub(crate) conditions: Vec<Condition>,
    /// The policies to compare
    #[arg(long, value_name = "NAME,...", value_delimiter = ',', default_value = "first-come,flat,millpool")]
    pub(crate) policies: Vec<Contender>,
    /// The flat reserve of the policy `matched` [default: calibrated in up to three runs]
    #[arg(long, value_name = "MINUTES", value_parser = value_parser!(u32).range(..=i64::from(RESERVE_MAX_MINUTES)))]
    pub(crate) reserve: Option<u32>,
    /// The folder that contains machine-shop/orders.csv, for the condition `empirical`
    #[arg(long, value_name = "DIR")]
    pub(crate) public_data: Option<PathBuf>,
    /// How plants enter their own work; each value is one simulation
    #[arg(long, value_name = "NAME,...", value_delimiter = ',', default_value = "fixed")]
    pub(crate) own_work: Vec<OwnWork>,
    /// When buyers want their parts
    #[arg(long, value_name = "NAME", default_value = "rush")]
    pub(crate) due_dates: DueDates,
    /// What plants report about running work and breakdowns
    #[arg(long, value_name = "NAME", default_value = "guesses")]
    pub(crate) reports: Reports,
    /// Standard deviation of the logarithm of actual over stated time, in hundredths
    #[arg(long, value_name = "N", default_value_t = 30, value_parser = value_parser!(u32).range(..=100))]
    pub(crate) time_error: u32,
    /// How long plants work unpaid beyond their lent time to finish an operation; each value is one simulation
    #[arg(long, value_name = "HOURS,...", value_delimiter = ',', default_value = "0")]
    pub(crate) overtime: Vec<u8>,
    /// Whether plants sell overtime; each value is one simulation
    #[arg(long, value_name = "NAME,...", value_delimiter = ',', default_value = "off")]
    pub(crate) paid_overtime: Vec<PaidOvertime>,
    /// Pool the results of this many seeds, from --seed on
    #[arg(long, value_name = "N", default_value_t = 1, value_parser = count(1..=100))]
    pub(crate) seeds: usize,
    /// Weeks of orders before those that are measured
    #[arg(long, value_name = "WEEKS", default_value_t = 0, value_parser = value_parser!(i64).range(0..=4))]
    pub(crate) warm_up: i64,
    /// Simulated time between two optimisation rounds
    #[arg(long, value_name = "HOURS", default_value_t = 4, value_parser = count(1..=24))]
    pub(crate) round_hours: usize,
    /// Every Nth round after the warm-up also runs the bound and the integer program; 0 for none
    #[arg(long, value_name = "N", default_value_t = 1)]
    pub(crate) prove_every: usize,
    /// Skip the daily count of plants whose plan is proven optimal; no other result changes
    #[arg(long)]
    pub(crate) no_plant_proofs: bool,
    /// Also compute the solver's lower bound on the money for the orders that `millpool` has completed
    #[arg(long)]
    pub(crate) bound: bool,
    /// The service level of the policy `millpool` and its ablations, in place of the recommended one
    #[arg(long, value_name = "BASIS_POINTS")]
    pub(crate) service_level: Option<u32>,
    /// Its charge for a plant change, in place of the recommended one
    #[arg(long, value_name = "FEN")]
    pub(crate) plant_change: Option<u32>,
    /// Write the live plan of each day into this folder, for millpool-solve
    #[arg(long, value_name = "DIR")]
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
    /// The recommended settings
    Millpool,
    /// First come, first served, with the flat reserve that gives the mean promised lead time of `millpool`
    Matched,
    /// Millpool's reserves, learning and repairs; nothing is optimised, and new orders move no work
    Reserves,
    /// Millpool without the integer program
    Search,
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
