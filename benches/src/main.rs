//! `millpool-load`: benchmarks of a three-node cluster with durable writes, and of the solver alone.
//!
//! Start at [`workload`], which chooses the benchmark. Each has a module, whose header says what it measures.
//!
//! | Subject | Modules |
//! |---|---|
//! | The command line and exit codes | [`subcommands`], [`args`], [`exit`] |
//! | The cluster and its clients | [`stage`], [`buyer`], [`floor`], [`pace`], [`cores`] |
//! | The default workload: bookings, quotes and reads | [`calls`] |
//! | The comparison with etcd | [`beside`], [`etcd`] |
//! | Benchmarks without a cluster | [`offline`], [`replay`], [`own_orders`] |
//! | Results | [`sample`], [`report`], [`labels`], [`targets`], [`destination`] |

mod agents;
mod args;
mod asked;
mod basket;
mod beside;
mod buyer;
mod calls;
mod cores;
mod destination;
mod direct;
mod disturbed;
mod drawings;
mod etcd;
mod exit;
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
mod solver_thread;
mod stage;
mod subcommands;
mod targets;
mod todo;
mod watches;
mod workload;
mod year;

use anyhow::Context as _;
use millpool_demo::interrupt::interrupted;
use solver_thread::detached;
use std::process::ExitCode;
use subcommands::Invocation;

fn main() -> ExitCode {
    let invocation = subcommands::parse(std::env::args_os().collect()).unwrap_or_else(|error| error.exit());

    match run_until_interrupted(invocation) {
        Ok(true) => ExitCode::SUCCESS,
        Ok(false) => ExitCode::from(exit::MISSED),
        Err(error) => {
            eprintln!("millpool-load: {error:#}");
            ExitCode::from(exit::FAILED)
        }
    }
}

/// Runs the benchmark. An interrupt drops it, which stops the coordinators that it has started.
fn run_until_interrupted(invocation: Invocation) -> anyhow::Result<bool> {
    let runtime = tokio::runtime::Builder::new_multi_thread().worker_threads(2).enable_all().build();

    runtime.context("starting the runtime")?.block_on(async {
        tokio::select! {
            done = run(invocation) => done,
            () = interrupted() => anyhow::bail!("interrupted"),
        }
    })
}

/// Returns whether every target was reached.
async fn run(invocation: Invocation) -> anyhow::Result<bool> {
    match invocation {
        Invocation::Offline(command) => detached(move || offline::run(&command)).await?.map(|()| true),
        Invocation::Workload(args) => workload::run(*args).await,
    }
}
