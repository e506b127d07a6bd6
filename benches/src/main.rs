//! `millpool-load`: benchmarks of a three-node cluster with durable writes, and of the solver alone.
//!
//! Start at [`workload`], which chooses the benchmark. Each has a module, whose header says what it measures.
//!
//! | Subject | Modules |
//! |---|---|
//! | The command line and exit codes | [`subcommands`], [`args`], [`exit`] |
//! | The cluster and its clients | [`stage`], [`buyer`], [`floor`], [`pace`], [`cores`] |
//! | Bookings, quotes and reads | [`calls`] |
//! | The comparison with etcd | [`beside`], [`etcd`] |
//! | Benchmarks without a cluster | [`offline`], [`replay`], [`own_orders`] |
//! | Results | [`sample`], [`report`], [`targets`], [`destination`] |

mod agents;
mod args;
mod asked;
mod beside;
mod buyer;
mod calls;
mod cores;
mod destination;
mod direct;
mod disturbed;
mod etcd;
mod exit;
mod floor;
mod kills;
mod ledger;
mod list;
mod live;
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
mod watches;
mod workload;

use anyhow::Context as _;
use clap::Parser as _;
use millpool_demo::interrupt::interrupted;
use std::process::ExitCode;
use subcommands::Workload;

fn main() -> ExitCode {
    match run_until_interrupted(Workload::parse()) {
        Ok(true) => ExitCode::SUCCESS,
        Ok(false) => ExitCode::from(exit::MISSED),
        Err(error) => {
            eprintln!("millpool-load: {error:#}");
            ExitCode::from(exit::FAILED)
        }
    }
}

/// Runs the benchmark. An interrupt drops it, which stops the coordinators that it has started.
fn run_until_interrupted(workload: Workload) -> anyhow::Result<bool> {
    let runtime = tokio::runtime::Builder::new_multi_thread().worker_threads(2).enable_all().build();

    runtime.context("starting the runtime")?.block_on(async {
        tokio::select! {
            done = workload::run(workload) => done,
            () = interrupted() => anyhow::bail!("interrupted"),
        }
    })
}
