//! Runs the workload that the command line selects, and prints its results.

use crate::args::{Args, Beside, Solver};
use crate::report::{self, Results};
use crate::solver_thread::detached;
use crate::stage::Stage;
use crate::{
    agents, basket, beside, calls, disturbed, drawings, feeds, kills, late_quotes, ledger, list, live,
    long_lists, overload, own_orders, replay, rush, soak, todo, year,
};

/// Runs the workload, and returns whether every target was reached.
pub(crate) async fn run(args: Args) -> anyhow::Result<bool> {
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
    } else if let Some(orders) = args.own_orders {
        let copy = args.clone();
        results = detached(move || own_orders::run(&copy, orders)).await??;
    } else if let Some(count) = args.late_quotes {
        late_quotes::run(&args, count, &mut results).await?;
    } else if let Some(orders) = args.list {
        list::run(&args, orders, &mut results).await?;
    } else if let Some(items) = args.long_lists {
        long_lists::run(&args, items, &mut results).await?;
    } else if let Some(megabytes) = args.drawing {
        drawings::run(&args, megabytes, &mut results).await?;
    } else if args.beside == Some(Beside::Solver) {
        beside::solver(&args, &mut results).await?;
    } else {
        return run_on_stage(&args, results).await;
    }

    print_results(&args, &results)?;
    Ok(results.reached_all())
}

/// Runs a workload on the standard cluster, and returns whether every target was reached.
async fn run_on_stage(args: &Args, mut results: Results) -> anyhow::Result<bool> {
    let mut stage = Stage::set_up(args).await?;
    measure(&mut stage, args, &mut results).await?;

    // Print first, so that the results survive a node that fails to stop.
    print_results(args, &results)?;
    stage.tear_down().await?;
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

fn print_results(args: &Args, results: &Results) -> anyhow::Result<()> {
    args.destination.print(report::table(results));
    args.destination.write_json(results)
}
