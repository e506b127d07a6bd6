//! `millpool-load`: throughput, latency and failover benchmarks of a three-coordinator cluster with durable writes.
//!
//! - [`subcommands`] and [`args`]: the command line. [`offline`]: the solver alone.
//! - [`stage`]: the cluster, the alliance, the clients. [`buyer`]: one of them.
//! - [`pace`]: how requests come: again as soon as they are answered, or at a rate, whoever still waits.
//! - [`calls`]: bookings, quotes and reads; [`watches`] of the bookings. [`mod@todo`]: to-do lists.
//! - [`beside`]: bookings and puts into [`etcd`] in turn, or with the solver and without.
//! - [`agents`]: many plants' agents at once; [`disturbed`]: machines that fail. [`floor`]: the agents of both.
//! - [`kills`]: the leader killed under load. [`overload`]: many times more than it bears. [`year`]: many bookings known.
//!   [`soak`]: most of what it bears, for long.
//! - [`rush`]: orders that move other work. [`list`]: an order list. [`ledger`]: statements and month end after a year.
//! - [`long_lists`]: requests far over their limits. [`drawings`]: large uploads. [`basket`]: prices for several parts.
//! - [`live`]: the live plan against an offline search. [`replay`]: simulated weeks, without a cluster.
//! - [`own_orders`]: a large plant's own orders, without a cluster. [`direct`]: the state machine for such runs.
//! - [`late_quotes`]: whether asking otherwise gets a better date.
//! - [`overtime`]: the offers of paid overtime, for a cluster and for the replay.
//! - [`report`]: the table and the JSON. [`labels`]: printed wording. [`targets`]: performance targets.

mod agents;
mod args;
mod asked;
mod basket;
mod beside;
mod buyer;
mod calls;
mod destination;
mod direct;
mod disturbed;
mod drawings;
mod etcd;
mod feeds;
mod floor;
mod kills;
mod labels;
mod late_quotes;
mod ledger;
mod list;
mod live;
mod long_lists;
mod offline;
mod overload;
mod overtime;
mod own_orders;
mod pace;
mod replay;
mod report;
mod rush;
mod sample;
mod soak;
mod stage;
mod subcommands;
mod targets;
mod todo;
mod watches;
mod year;

use anyhow::Context as _;
use args::{Args, Beside, Solver};
use millpool_demo::interrupt::interrupted;
use report::Results;
use stage::Stage;
use std::process::ExitCode;
use subcommands::Invocation;

/// A target was missed.
const EXIT_MISSED: u8 = 1;
/// The run could not be carried out.
const EXIT_FAILED: u8 = 2;

fn main() -> ExitCode {
    let invocation = subcommands::parse(std::env::args_os().collect()).unwrap_or_else(|error| error.exit());
    let runtime = tokio::runtime::Builder::new_multi_thread().worker_threads(2).enable_all().build();
    // Broken off, it takes the coordinators that it started with it.
    let measured = async {
        tokio::select! {
            done = run(invocation) => done,
            () = interrupted() => anyhow::bail!("interrupted"),
        }
    };
    let run = runtime.context("starting the runtime").and_then(|runtime| runtime.block_on(measured));
    match run {
        Ok(true) => ExitCode::SUCCESS,
        Ok(false) => ExitCode::from(EXIT_MISSED),
        Err(error) => {
            eprintln!("millpool-load: {error:#}");
            ExitCode::from(EXIT_FAILED)
        }
    }
}

/// Runs what is asked for, and answers whether every target was reached.
async fn run(invocation: Invocation) -> anyhow::Result<bool> {
    match invocation {
        Invocation::Offline(command) => detached(move || offline::run(&command)).await?.map(|()| true),
        Invocation::Workload(args) => run_workload(*args).await,
    }
}

async fn run_workload(args: Args) -> anyhow::Result<bool> {
    anyhow::ensure!(
        args.overload.is_none() || args.solver != Solver::Usual,
        "overload needs --solver off or --solver always: an intermittent solver would skew the peak or \
         the overload measurement at random"
    );
    if let Some(weeks) = args.replay {
        return detached(move || simulate(&args, weeks)).await?;
    }
    let mut results = Results::new(&args);
    if let Some(rate) = args.live {
        live::run(&args, rate, &mut results).await?;
        tell(&args, &results)?;
    } else if let Some(orders) = args.own_orders {
        let copy = args.clone();
        results = detached(move || own_orders::run(&copy, orders)).await??;
        tell(&args, &results)?;
    } else if let Some(count) = args.late_quotes {
        late_quotes::run(&args, count, &mut results).await?;
        tell(&args, &results)?;
    } else if let Some(orders) = args.list {
        list::run(&args, orders, &mut results).await?;
        tell(&args, &results)?;
    } else if let Some(items) = args.long_lists {
        long_lists::run(&args, items, &mut results).await?;
        tell(&args, &results)?;
    } else if let Some(megabytes) = args.drawing {
        drawings::run(&args, megabytes, &mut results).await?;
        tell(&args, &results)?;
    } else if args.beside == Some(Beside::Solver) {
        beside::solver(&args, &mut results).await?;
        tell(&args, &results)?;
    } else {
        let mut stage = Stage::set_up(&args).await?;
        measure(&mut stage, &args, &mut results).await?;
        // First: a node that does not stop as it should must not take the figures with it.
        tell(&args, &results)?;
        stage.tear_down().await?;
    }
    Ok(results.reached_all())
}

/// Runs a replay, and returns whether every target was reached.
fn simulate(args: &Args, weeks: i64) -> anyhow::Result<bool> {
    if args.promises.conditions.is_empty() {
        args.destination.write_json(&replay::run(args, weeks)?)?;
        return Ok(true);
    }
    let rows = replay::promises::run(args, weeks)?;
    args.destination.write_json(&rows)?;
    Ok(rows.iter().flat_map(|row| &row.targets).all(|outcome| outcome.is_reached))
}

async fn measure(stage: &mut Stage, args: &Args, results: &mut Results) -> anyhow::Result<()> {
    if args.beside.is_some() {
        beside::etcd(stage, args, results).await
    } else if let Some(plants) = args.agents {
        agents::run(stage, args, plants, results).await
    } else if let Some(failures) = args.failures {
        disturbed::run(stage, args, failures, results).await
    } else if let Some(factor) = args.overload {
        overload::run(stage, args, factor, results).await
    } else if let Some(minutes) = args.soak {
        soak::run(stage, args, minutes, results).await
    } else if let Some(bookings) = args.ledger {
        ledger::run(stage, args, bookings, results).await
    } else if let Some(bookings) = args.year {
        year::run(stage, args, bookings, results).await
    } else if let Some(baskets) = args.baskets {
        basket::run(stage, args, baskets, results).await
    } else if let Some(orders) = args.rush {
        rush::run(stage, args, orders, results).await
    } else if let Some(bookings) = args.todo {
        todo::run(stage, args, bookings, results).await
    } else if let Some(count) = args.feeds {
        feeds::run(stage, args.seed, count, results).await
    } else if let Some(kills) = args.kills {
        kills::run(stage, kills, results).await
    } else {
        for clients in &args.clients {
            calls::run(stage, args, *clients, results).await?;
        }
        Ok(())
    }
}

/// Runs solver work on a thread that Ctrl-C does not wait for.
async fn detached<T: Send + 'static>(work: impl FnOnce() -> T + Send + 'static) -> anyhow::Result<T> {
    let (sender, receiver) = tokio::sync::oneshot::channel();
    std::thread::spawn(move || {
        let result = work();
        millpool_solver::await_stragglers();
        drop(sender.send(result));
    });
    receiver.await.context("the solver panicked")
}

fn tell(args: &Args, results: &Results) -> anyhow::Result<()> {
    args.destination.print(report::table(results));
    args.destination.write_json(results)
}
