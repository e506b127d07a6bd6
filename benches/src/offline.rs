//! `generate` and `solver`: generated alliances, without a cluster.

use crate::args::count;
use crate::destination::Destination;
use anyhow::{Context as _, anyhow};
use comfy_table::{Table, presets};
use millpool_cli::display::amount;
use millpool_solver::{Instance, Options, await_stragglers, generate, solve, verify, write_json};
use serde::Serialize;
use std::ops::RangeInclusive;
use std::path::PathBuf;
use std::time::Duration;

/// An alliance needs a machine of each of its five classes.
const MACHINES: RangeInclusive<u64> = 5..=3000;

#[derive(clap::Subcommand, Debug)]
pub(crate) enum Offline {
    /// Write a generated alliance with its orders, for millpool-solve
    Generate(GenerateArgs),
    /// Measure the solver on generated alliances of several sizes
    Solver(SolverArgs),
}

#[derive(clap::Args, Debug)]
pub(crate) struct GenerateArgs {
    /// The JSON file to write
    file: PathBuf,
    /// Number of machines
    #[arg(long, value_name = "N", default_value_t = 60, value_parser = count(MACHINES))]
    machines: usize,
    #[command(flatten)]
    scenario: Scenario,
}

#[derive(clap::Args, Debug)]
pub(crate) struct SolverArgs {
    /// Numbers of machines; each is one measurement
    #[arg(long, value_name = "N,...", value_delimiter = ',', default_value = "12,60,300", value_parser = count(MACHINES))]
    machines: Vec<usize>,
    /// Time limit of each measurement
    #[arg(long, default_value_t = 5, value_parser = clap::value_parser!(u64).range(1..=86_400))]
    seconds: u64,
    /// Solver threads
    #[arg(long, value_name = "N", default_value_t = 1, value_parser = count(1..=256))]
    threads: usize,
    #[command(flatten)]
    scenario: Scenario,
    #[command(flatten)]
    destination: Destination,
}

#[derive(clap::Args, Debug)]
struct Scenario {
    /// Days to plan
    #[arg(long, value_name = "N", default_value_t = 7, value_parser = clap::value_parser!(i64).range(1..=28))]
    days: i64,
    /// Ordered work as a percentage of the lent time
    #[arg(long, value_name = "PERCENT", default_value_t = 60, value_parser = clap::value_parser!(i64).range(1..=200))]
    demand: i64,
    /// Random seed
    #[arg(long, value_name = "K", default_value_t = 1)]
    seed: u64,
}

impl Scenario {
    fn alliance(&self, machines: usize) -> Instance {
        generate::alliance(machines, self.seed, self.days, self.demand)
    }
}

#[derive(Serialize)]
struct Measurement {
    machines: usize,
    orders: usize,
    operations: usize,
    rejected: usize,
    late: usize,
    cost_fen: i64,
    bound_fen: i64,
    /// A fraction of the cost, as in `millpool-solve`.
    gap: f64,
    seconds: f64,
    iterations: u64,
}

pub(crate) fn run(command: &Offline) -> anyhow::Result<()> {
    match command {
        Offline::Generate(args) => write_alliance(args),
        Offline::Solver(args) => {
            let rows = args.machines.iter().map(|&machines| measure(args, machines));
            let rows = rows.collect::<anyhow::Result<Vec<_>>>()?;

            args.destination.print(table(&rows));
            args.destination.write_json(&rows)
        }
    }
}

fn write_alliance(args: &GenerateArgs) -> anyhow::Result<()> {
    let instance = args.scenario.alliance(args.machines);
    let file = args.file.display();
    std::fs::write(&args.file, write_json(&instance)).with_context(|| format!("writing {file}"))?;

    println!(
        "{file}: {} machines, {} orders, {} operations",
        args.machines,
        instance.jobs.len(),
        operations(&instance)
    );
    Ok(())
}

fn operations(instance: &Instance) -> usize {
    instance.jobs.iter().map(|job| job.ops.len()).sum()
}

fn measure(args: &SolverArgs, machines: usize) -> anyhow::Result<Measurement> {
    let instance = args.scenario.alliance(machines);
    let options = Options {
        time_limit: Duration::from_secs(args.seconds),
        threads: args.threads,
        seed: args.scenario.seed,
        ..Options::default()
    };

    eprintln!("solving {} orders on {machines} machines", instance.jobs.len());
    let solution = solve(&instance, &options, |_| {}).context("solving the alliance")?;
    await_stragglers();
    let priced =
        verify(&instance, &solution.plan).map_err(|faults| anyhow!("the plan is invalid: {faults:?}"))?;

    Ok(Measurement {
        machines,
        orders: instance.jobs.len(),
        operations: operations(&instance),
        rejected: solution.plan.rejected.len(),
        late: priced.late,
        cost_fen: solution.cost,
        bound_fen: solution.bound,
        gap: solution.gap(),
        seconds: solution.elapsed.as_secs_f64(),
        iterations: solution.iterations,
    })
}

fn table(rows: &[Measurement]) -> String {
    let mut table = Table::new();
    table.load_style(presets::UTF8_HORIZONTAL_ONLY);
    table.set_header([
        "machines",
        "orders",
        "operations",
        "rejected",
        "late",
        "cost CNY",
        "gap",
        "seconds",
        "iterations",
    ]);

    for row in rows {
        table.add_row([
            row.machines.to_string(),
            row.orders.to_string(),
            row.operations.to_string(),
            row.rejected.to_string(),
            row.late.to_string(),
            amount(row.cost_fen),
            format!("{:.1} %", 100.0 * row.gap),
            format!("{:.2}", row.seconds),
            row.iterations.to_string(),
        ]);
    }
    format!(
        "{table}\nCost includes penalties for late and rejected orders. No plan is cheaper by more than the gap."
    )
}
