//! Measures catching up on generated busy plants, against a greedy choice that simulates every remedy.

use std::time::{Duration, Instant};

use anyhow::{Context, Result, anyhow};
use clap::Parser;
use millpool_solver::internals::simulating_greedy;
use millpool_solver::{
    ExtraShift, Fen, Instance, Options, Package, Part, Problem, Remedies, Subcontract, Tick,
    await_stragglers, catch_up, generate, solve_problem,
};

const DAY: Tick = 1440;
/// Each machine can work four more hours after each of its first 30 shifts, for 300 CNY.
const SHIFTS: usize = 30;
const SHIFT_TICKS: Tick = 240;
const SHIFT_FEN: Fen = 30_000;
/// Every second order can be bought for 100 CNY and 1.50 CNY a minute of work.
const PURCHASE_FEN: Fen = 10_000;
const PURCHASE_FEN_PER_TICK: Fen = 150;
/// The value of a weighted minute of lateness.
const LATENESS_FEN: Fen = 20;

#[derive(Parser)]
struct Arguments {
    #[arg(long, default_value_t = 300)]
    orders: usize,
    #[arg(long, default_value_t = 10)]
    seconds: u64,
    #[arg(long, num_args = 1.., default_values_t = [201, 202, 203])]
    seeds: Vec<u64>,
    /// Skip the rounded LP and the greedy choice.
    #[arg(long)]
    alone: bool,
}

struct Case {
    problem: Problem,
    remedies: Remedies,
}

fn main() -> Result<()> {
    let arguments = Arguments::parse();
    println!("| plant | method | spent, CNY | late orders | with lateness, CNY | seconds |");
    println!("|---|---|---|---|---|---|");

    let measured = arguments.seeds.iter().try_for_each(|&seed| measure(&arguments, seed));
    await_stragglers();
    measured
}

fn measure(arguments: &Arguments, seed: u64) -> Result<()> {
    let instance = generate::busy_plant(arguments.orders, seed);
    let case = Case { remedies: remedies(&instance), problem: instance.into() };
    let today =
        solve_problem(&case.problem, &Options { iterations: Some(1000), ..Options::default() }, |_| ())?;
    let name = &case.problem.instance.name;
    println!("| {name} | nothing | 0 | {} | {} | |", today.priced.late, today.cost * LATENESS_FEN / 100);

    let time_limit = Duration::from_secs(arguments.seconds);
    let options = Options { incumbent: Some(today.plan), time_limit, ..Options::default() };
    case.print_packages("integer program", &options)?;
    if arguments.alone {
        return Ok(());
    }
    case.print_packages("rounded LP", &Options { without: Some(Part::Master), ..options.clone() })?;

    let started = Instant::now();
    let greedy = simulating_greedy(&case.problem, &case.remedies, &options, LATENESS_FEN)
        .context("the greedy choice")?;
    case.print("simulating greedy", &greedy, started);
    Ok(())
}

fn remedies(instance: &Instance) -> Remedies {
    let mut shifts = Vec::new();
    for (index, machine) in instance.shop.machines.iter().enumerate() {
        let closings = machine.calendar.windows().iter().take(SHIFTS).map(|window| window.1);
        shifts.extend(closings.map(|from| ExtraShift {
            machine: index,
            from,
            until: from + SHIFT_TICKS,
            cost: SHIFT_FEN,
        }));
    }

    let mut subcontracts = Vec::new();
    for (index, job) in instance.jobs.iter().enumerate().step_by(2) {
        let work: Tick = job.ops.iter().map(|op| op.modes[0].duration).sum();
        let cost = PURCHASE_FEN + PURCHASE_FEN_PER_TICK * work;
        subcontracts.push(Subcontract { jobs: vec![index], arrives: job.release + work + 3 * DAY, cost });
    }
    Remedies { shifts, subcontracts }
}

impl Case {
    fn print_packages(&self, method: &str, options: &Options) -> Result<()> {
        let started = Instant::now();
        let found = catch_up(&self.problem, &self.remedies, options)?;

        found.packages.iter().for_each(|package| self.print(method, package, started));
        found.solver_errors.first().map_or(Ok(()), |error| Err(anyhow!("{error}")))
    }

    fn print(&self, method: &str, package: &Package, started: Instant) {
        let Instance { name, jobs, .. } = &self.problem.instance;
        let mut ends = vec![0; jobs.len()];
        package.plan.assignments.iter().for_each(|assignment| ends[assignment.job] = assignment.end);
        for bought in package.subcontracts.iter().map(|&index| &self.remedies.subcontracts[index]) {
            bought.jobs.iter().for_each(|&job| ends[job] = bought.arrives);
        }

        let lateness: Fen = jobs.iter().zip(ends).map(|(job, end)| job.tardiness(end)).sum();
        let total = (package.cost + LATENESS_FEN * lateness) / 100;
        let seconds = started.elapsed().as_secs_f64();
        println!(
            "| {name} | {method} | {} | {} | {total} | {seconds:.1} |",
            package.cost / 100,
            package.late_jobs.len()
        );
    }
}
