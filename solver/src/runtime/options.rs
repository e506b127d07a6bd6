//! The options of a solve, and its progress reports.

use std::sync::Arc;
use std::sync::atomic::AtomicBool;
use std::time::Duration;

use crate::model::{Fen, Plan};

/// How to solve.
#[derive(Clone, Debug)]
pub struct Options {
    /// Wall-clock limit.
    pub time_limit: Duration,
    /// Limit on search iterations; with it the result depends on nothing but the instance and the seed.
    pub iterations: Option<u64>,
    /// Threads to use, at least 1.
    pub threads: usize,
    /// Seed of the search.
    pub seed: u64,
    /// A plan to start from. What of it no longer holds is repaired.
    pub incumbent: Option<Plan>,
    /// A plan that was found for the same shop a moment ago. As much of it as goes with the rest of the
    /// incumbent is taken over before the search begins.
    pub hint: Option<Plan>,
    /// What moving an operation against the incumbent weighs, in fen.
    pub stability: Fen,
    /// What moving an operation against the incumbent must save at least, in fen. The search is free to move it for less, unless
    /// that weighs as much, and in the end it goes back.
    pub worth: Fen,
    /// Set from outside to stop early.
    pub cancel: Arc<AtomicBool>,
    /// Run the solver's threads at the lowest scheduling priority.
    pub idle_priority: bool,
    /// A part to do without, to see what it is good for. Flexible job shops have no such parts.
    pub without: Option<Part>,
}

/// A part of the solver that others can do without.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Part {
    /// Removing and reinserting, under annealing.
    Search,
    /// The mixed-integer program in HiGHS.
    Master,
    /// The Lagrangian relaxation, which gives the bound and guides the search.
    Bound,
}

impl Options {
    pub(crate) fn searches(&self) -> bool {
        self.without != Some(Part::Search)
    }

    pub(crate) fn uses_milp(&self) -> bool {
        self.without != Some(Part::Master)
    }
}

impl Default for Options {
    fn default() -> Options {
        Options {
            time_limit: Duration::from_secs(10),
            iterations: None,
            threads: 1,
            seed: 1,
            incumbent: None,
            hint: None,
            stability: 0,
            worth: 0,
            cancel: Arc::default(),
            idle_priority: false,
            without: None,
        }
    }
}

/// Where a solve stands.
#[derive(Clone, Copy, Debug)]
pub struct Progress {
    /// Time since the start.
    pub elapsed: Duration,
    /// Cost of the best plan so far.
    pub cost: Fen,
    /// Promised jobs that it leaves out; it is no plan before there are none.
    pub missing: usize,
    /// The bound so far.
    pub bound: Fen,
    /// Search iterations so far.
    pub iterations: u64,
    /// What found the best plan.
    pub found_by: &'static str,
}
