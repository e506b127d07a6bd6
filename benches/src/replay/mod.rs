//! Replay: weeks of orders and breakdowns in simulated time, through the planner's searches and the state machine.
//!
//! There is no cluster and no wall clock, so a seed and an effort always give the same result.
//!
//! - [`scenario`]: the alliance, its orders and its breakdowns. [`floor`]: machines that follow the plan.
//! - [`simulation`]: one policy on one scenario. [`bound`]: what no policy can beat.
//! - [`summary`]: the table. [`chart`]: the SVG.
//! - [`promises`]: the replay with wrong times, which [`reality`] draws from [`time_errors`]. [`machine_shop`] reads real ones.
//! - [`running`]: the reports on an operation with a wrong time. [`work`]: its real end. [`numeric`]: quantiles and roots.
//! - [`guesses`]: the ends that plants name. [`shipping`]: material and workpieces on the road.
//! - [`due_dates`]: when buyers want their parts. [`moves`] and [`turns`]: how often the plan changes.
//! - [`money`]: what bookings, optimisation and repairs add to the cost.
//! - [`own_jobs`]: the plants' own work at short notice. [`own_planning`] enters it, and [`own_floor`] makes it.

mod bound;
mod chart;
mod due_dates;
mod floor;
mod guesses;
mod machine_shop;
mod money;
mod moves;
mod numeric;
mod own_floor;
mod own_jobs;
mod own_planning;
pub(crate) mod promises;
mod reality;
mod running;
mod scenario;
mod shipping;
mod simulation;
mod summary;
mod time_errors;
mod turns;
mod work;

use crate::args::{Condition, Replay};
use crate::direct;
use anyhow::{Context as _, anyhow};
use scenario::Scenario;
use serde::Serialize;
use simulation::Policy;
use std::path::Path;
use std::sync::{Mutex, PoisonError};
use std::time::Instant;
use time_errors::TimeErrors;

/// The utilisation that the modelled alliance reports, percent.
const REPORTED_UTILISATION: f64 = 78.0;
/// The names of a level's series.
const SERIES: [&str; 3] = ["First come, first served", "Millpool", "Bound"];

/// The results of one series at one demand. Work is counted in standard hours, which is setup and run time at nominal speed, so
/// that neither changeovers nor slow machines raise the utilisation.
#[derive(Clone, Copy, Debug, Serialize)]
struct Measures {
    /// Own work plus the operations completed within the period, percent of staffed hours.
    utilisation: f64,
    /// The same in machine hours, changeovers included. The bound has none.
    busy: Option<f64>,
    /// Percent of all orders.
    accepted: f64,
    /// Percent of the accepted orders. The bound has none.
    promises_kept: Option<f64>,
    /// The mean time from booking to the promised date. The bound has none.
    promised_lead_hours: Option<f64>,
    /// Processing, changeovers, transport and tardiness of the completed orders, CNY per standard hour.
    cost: f64,
}

/// The results at one demand.
#[derive(Clone, Debug, Serialize)]
pub(crate) struct Level {
    /// Ordered work, percent of staffed hours.
    demand: u32,
    orders: usize,
    breakdowns: usize,
    /// Percent of staffed hours.
    own_work: f64,
    first_come: Measures,
    millpool: Measures,
    bound: Measures,
}

impl Level {
    /// In the order of [`SERIES`].
    fn series(&self) -> [Measures; 3] {
        [self.first_come, self.millpool, self.bound]
    }
}

/// Simulates every demand, prints the table, and writes the chart if one is asked for.
pub(crate) fn run(args: &Replay, chart: Option<&Path>) -> anyhow::Result<Vec<Level>> {
    let levels = all_levels(args)?;
    let title = format!(
        "Simulation: {}-week replay of 23 members with {} machines and {:.0} % own work",
        args.weeks, args.machines, levels[0].own_work
    );
    args.destination.print(format!("{title}\n{}", summary::table(&levels)));
    if let Some(file) = chart {
        std::fs::write(file, chart::svg(&title, &levels))
            .with_context(|| format!("--chart {}", file.display()))?;
    }
    Ok(levels)
}

/// One level per core at a time. The highest demand takes longest, so it starts first.
fn all_levels(args: &Replay) -> anyhow::Result<Vec<Level>> {
    let demands = Mutex::new(std::collections::BTreeSet::from_iter(&args.demand));
    let next = || demands.lock().unwrap_or_else(PoisonError::into_inner).pop_last();
    let work =
        || std::iter::from_fn(next).map(|demand| level(args, *demand)).collect::<anyhow::Result<Vec<_>>>();
    let cores = std::thread::available_parallelism().map_or(1, usize::from);
    std::thread::scope(|scope| {
        let workers: Vec<_> = (0..cores).map(|_| scope.spawn(work)).collect();
        let mut levels = Vec::new();
        for worker in workers {
            levels.extend(worker.join().map_err(|_| anyhow!("a simulation panicked"))??);
        }
        levels.sort_by_key(|level| level.demand);
        Ok(levels)
    })
}

fn level(args: &Replay, demand: u32) -> anyhow::Result<Level> {
    let began = Instant::now();
    let done = |series: &str| eprintln!("demand {demand} %, {:.0?}: {series}", began.elapsed());
    let mut scenario = Scenario::new(args.seed, args.machines, args.weeks, demand)?;
    if let Some(days) = args.breakdown_days {
        scenario.redraw_breakdowns(days);
    }
    let exact = TimeErrors::LogNormal { sigma: 0.0 };
    scenario.fates = reality::draw(&mut scenario.orders, Condition::Exact, &exact, args.seed);
    let reserve_s = scenario.empty.policy().promise_slack_s;
    direct::set_rules(&mut scenario.empty, direct::flat_rules(), reserve_s)?;

    let (first_come, _) = simulation::run(&scenario, Policy::FirstCome)?;
    done(SERIES[0]);
    let (millpool, end) = simulation::run(
        &scenario,
        Policy::Millpool { iterations: args.effort, prove_every: 0, uses_milp: false },
    )?;
    done(SERIES[1]);
    let bound = bound::of(&scenario, &end)?;
    done(SERIES[2]);
    Ok(Level {
        demand,
        orders: scenario.orders.len(),
        breakdowns: scenario.breakdowns.iter().filter(|(_, down)| down.start < scenario.period.end).count(),
        own_work: scenario.utilisation(0),
        first_come,
        millpool,
        bound,
    })
}

fn percent(part: i64, whole: i64) -> f64 {
    100.0 * part as f64 / whole.max(1) as f64
}

fn cny_per_hour(fen: i64, seconds: i64) -> f64 {
    (fen as f64 / 100.0) / (seconds.max(1) as f64 / 3600.0)
}
