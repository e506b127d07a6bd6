//! Live plan quality: the coordinator's plan under steady arrivals, against an offline search of the same problem.

use crate::args::Live;
use crate::report::Results;
use crate::solver_thread::detached;
use crate::stage::Stage;
use crate::targets;
use anyhow::Context as _;
use millpool_cli::client::instance::InstanceExport;
use millpool_cli::client::{Client, ClientOptions, ErrorKind};
use millpool_cli::display::{money, share};
use millpool_demo::alliance::{Alliance, Blueprint, wishes};
use millpool_demo::clock::{AllianceClock, wall_ms};
use millpool_proto::v1::BookRequest;
use millpool_solver as solver;
use std::time::Duration;
use tokio::time::Instant;

/// Threads of the offline search.
const OFFLINE_THREADS: usize = 2;
const BOOKING_TIMEOUT: Duration = Duration::from_secs(120);

/// Books the backlog at once and then orders at a steady rate, exports the problem without a pause, and searches it offline,
/// starting from the live plan.
pub(crate) async fn run(args: &Live) -> anyhow::Result<Results> {
    // The slowest clock that can start on a Monday, which gives every run the same calendars.
    let clock = AllianceClock::from_monday(wall_ms(), 2);
    let blueprint = Blueprint {
        machines: args.setup.machines,
        ..Blueprint::demo(args.setup.seed, clock.now_s() / 60 * 60)
    };
    let stage = Stage::with(&args.setup, Alliance::new(blueprint), clock).await?;
    let export = book_and_export(&stage, args).await?;
    stage.tear_down().await?;

    let instance = solver::read_json(str::from_utf8(&export.instance)?)?;
    let options = solver::Options {
        incumbent: Some(solver::Plan::read_json(&instance, str::from_utf8(&export.plan)?)?),
        time_limit: Duration::from_secs(args.offline_seconds),
        threads: OFFLINE_THREADS,
        seed: args.setup.seed,
        ..solver::Options::default()
    };
    let offline =
        detached(move || solver::solve(&instance, &options, |_| {})).await?.context("solving the export")?;

    let mut results = Results::of(&args.setup);
    let live_fen = export.summary.cost_fen;
    results.note(format!(
        "{} operations after {} s at {} orders per second: live cost {}; after {} s offline {}, gap {}",
        export.summary.operations,
        args.length.seconds,
        args.rate,
        money(live_fen),
        args.offline_seconds,
        money(offline.cost),
        share(offline.cost - offline.bound, offline.cost),
    ));
    results.check(&targets::LIVE_COST, 100.0 * (live_fen - offline.cost) as f64 / offline.cost.max(1) as f64);
    Ok(results)
}

async fn book_and_export(stage: &Stage, args: &Live) -> anyhow::Result<InstanceExport> {
    // Latency is not measured here, and a retry would start a late order's search again.
    let buyer = Client::new(ClientOptions {
        attempt_timeout: BOOKING_TIMEOUT,
        deadline: BOOKING_TIMEOUT,
        ..stage.client_options("buyer:live", 0)
    })?;
    let count = args.backlog + args.length.seconds as usize * args.rate as usize;
    let mut due = Instant::now();
    for (number, wish) in wishes(&stage.alliance, count).iter().enumerate() {
        if number < args.backlog {
            due = Instant::now();
        } else {
            due += Duration::from_secs(1) / args.rate;
            tokio::time::sleep_until(due).await;
        }
        let order = wish.order(stage.alliance.blueprint.start_s, stage.clock.now_s());
        match buyer.book(BookRequest { order: Some(order), ..BookRequest::default() }).await {
            Err(error) if error.kind != ErrorKind::Refused => return Err(error.into()),
            _ => {}
        }
    }
    Ok(stage.client("operator:live", 0)?.export_instance().await?)
}
