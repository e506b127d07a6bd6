//! Catching up: the cheapest overtime and purchases that put a plant's orders on time.
//!
//! The integer program makes a choice of `remedies` (`choose`). The `simulator` schedules the `remedied` problem.
//! `rescue` adds what the last late orders need, and `prune` drops what the schedule can do without.

mod bottlenecks;
mod choose;
mod greedy;
mod prune;
mod remedied;
mod remedies;
mod rescue;
mod simulator;
mod stages;

use crate::model::{Fen, Plan, Problem};
use crate::runtime::{Options, lower_priority};
use crate::solve::SolveError;
pub use bottlenecks::Bottleneck;
pub use greedy::simulating_greedy;
pub use remedies::{ExtraShift, Remedies, Subcontract};
use simulator::Simulator;

/// The ways to catch up.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct CatchUp {
    /// Up to three packages, cheapest first, each with fewer late jobs than the one before and than today's plan.
    /// The last is the cheapest way found to have the fewest. It buys nothing if replanning alone achieves that.
    pub packages: Vec<Package>,
    /// The machines that cause the lateness, most important first.
    pub bottlenecks: Vec<Bottleneck>,
    /// Failures of HiGHS. The packages are valid all the same.
    pub solver_errors: Vec<String>,
}

/// A choice of remedies, with a verified plan that uses them.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Package {
    /// Ascending indices into [`Remedies::shifts`].
    pub shifts: Vec<usize>,
    /// Ascending indices into [`Remedies::subcontracts`].
    pub subcontracts: Vec<usize>,
    /// The price of them all.
    pub cost: Fen,
    /// The jobs that still pay for lateness, bought ones included.
    pub late_jobs: Vec<usize>,
    /// The plan, in which bought jobs have no assignments.
    pub plan: Plan,
}

/// Chooses overtime and purchases that put late jobs on time. [`Options::incumbent`] is today's plan.
///
/// It uses one thread. At the time limit, or when cancelled, it returns the packages found so far. With
/// [`Options::iterations`] the result depends only on the input and the seed.
pub fn catch_up(problem: &Problem, remedies: &Remedies, options: &Options) -> Result<CatchUp, SolveError> {
    lower_priority(options);
    stages::run(Simulator::new(problem, remedies, options)?)
}
