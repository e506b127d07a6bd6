//! Runs the workload that the command line selects, and prints its results.

use crate::args::{Beside, Promises, Setup, Solver};
use crate::destination::Destination;
use crate::report::{self, Results};
use crate::solver_thread::detached;
use crate::stage::Stage;
use crate::subcommands::Workload;
use crate::{
    agents, beside, calls, disturbed, kills, ledger, list, live, offline, overload, own_orders, replay, rush,
    soak,
};

/// Runs the workload, and returns whether every target was reached.
pub(crate) async fn run(workload: Workload) -> anyhow::Result<bool> {
    match workload {
        Workload::Offline(command) => detached(move || offline::run(&command)).await?.map(|()| true),
        Workload::Cluster(args) => {
            let stage = Stage::at(&args.endpoints, &args.setup).await?;
            measure_on(stage, &args.setup, async |stage, results| calls::run(stage, &args, results).await)
                .await
        }
        Workload::Beside { what: Beside::Etcd, load, setup } => {
            measure(&setup, async |stage, results| beside::etcd(stage, &load, results).await).await
        }
        Workload::Beside { what: Beside::Solver, load, setup } => {
            print(&beside::solver(&setup, load.length).await?, &setup.destination)
        }
        Workload::Overload(args) => {
            anyhow::ensure!(
                args.setup.solver != Solver::Usual,
                "overload needs --solver off or --solver always: an intermittent solver would skew the peak or \
                 the overload measurement at random"
            );
            measure(&args.setup, async |stage, results| overload::run(stage, &args, results).await).await
        }
        Workload::Soak { minutes, length, setup } => {
            measure(&setup, async |stage, results| soak::run(stage, length, minutes, results).await).await
        }
        Workload::Kills { times, setup } => {
            measure(&setup, async |stage, results| kills::run(stage, times, results).await).await
        }
        Workload::Ledger(args) => {
            measure(&args.setup, async |stage, results| ledger::run(stage, &args, results).await).await
        }
        Workload::Agents(args) => {
            let stage = Stage::at_speed(args.scale, &args.setup).await?;
            measure_on(stage, &args.setup, async |stage, results| agents::run(stage, &args, results).await)
                .await
        }
        Workload::Failures { failures, setup } => {
            measure(&setup, async |stage, results| disturbed::run(stage, &setup, failures, results).await)
                .await
        }
        Workload::Rush { orders, setup } => {
            measure(&setup, async |stage, results| rush::run(stage, &setup, orders, results).await).await
        }
        Workload::List { orders, setup } => print(&list::run(&setup, orders).await?, &setup.destination),
        Workload::Live(args) => print(&live::run(&args).await?, &args.setup.destination),
        Workload::OwnOrders(args) => {
            detached(move || print(&own_orders::run(&args)?, &args.destination)).await?
        }
        Workload::Replay { replay: args, chart } => {
            let simulate = move || args.destination.write_json(&replay::run(&args, chart.as_deref())?);
            detached(simulate).await?.map(|()| true)
        }
        Workload::Promises(args) => detached(move || simulate_promises(&args)).await?,
    }
}

/// Runs a workload on the standard cluster, and returns whether every target was reached.
async fn measure(
    setup: &Setup,
    workload: impl AsyncFnOnce(&mut Stage, &mut Results) -> anyhow::Result<()>,
) -> anyhow::Result<bool> {
    measure_on(Stage::set_up(setup).await?, setup, workload).await
}

async fn measure_on(
    mut stage: Stage,
    setup: &Setup,
    workload: impl AsyncFnOnce(&mut Stage, &mut Results) -> anyhow::Result<()>,
) -> anyhow::Result<bool> {
    let mut results = Results::of(setup);
    workload(&mut stage, &mut results).await?;

    // Print first, so that the results survive a node that fails to stop.
    let is_reached = print(&results, &setup.destination)?;
    stage.tear_down().await?;
    Ok(is_reached)
}

/// Returns whether every target was reached.
fn simulate_promises(args: &Promises) -> anyhow::Result<bool> {
    let rows = replay::promises::run(args)?;

    args.replay.destination.write_json(&rows)?;
    Ok(rows.iter().flat_map(|row| &row.targets).all(|outcome| outcome.is_reached))
}

/// Prints the results, and returns whether every target was reached.
fn print(results: &Results, destination: &Destination) -> anyhow::Result<bool> {
    destination.print(report::table(results));
    destination.write_json(results)?;
    Ok(results.reached_all())
}
