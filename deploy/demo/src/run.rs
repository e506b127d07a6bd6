//! The demo's steps: set-up, the buyers' week, and the checks.

use crate::args::Args;
use crate::outage::{self, Outage};
use crate::screen::{Scene, Screen};
use crate::stage::{self, Stage};
use crate::{closing, gateway, month_end, report};
use millpool_demo::interrupt::interrupted;
use std::time::{Duration, Instant};
use tokio::sync::watch;
use tokio::task::JoinSet;

/// The time that `--seconds` leaves for the checks. They take as long as they need.
const CHECKS: Duration = Duration::from_secs(12);
/// The market stays open this long even if the set-up has used up `--seconds`.
const MARKET_MIN: Duration = Duration::from_secs(15);
/// Without `--seconds`, `--stress` places its orders within this time.
const ORDERS_WITHIN: Duration = Duration::from_secs(60);

/// Runs the demonstration, and answers with the number of broken promises and invariants.
pub(crate) async fn run(args: Args) -> anyhow::Result<usize> {
    let mut screen = Screen::new(args.orders as u64);
    let (stop, stopped) = watch::channel(false);
    let mut stage = tokio::select! {
        stage = stage::set_up(args, &screen, &stopped) => stage?,
        () = interrupted() => anyhow::bail!("interrupted during the set-up"),
    };
    tokio::spawn(until_interrupted(stop.clone()));
    let week = async {
        let outage = play(&mut stage, &mut screen, &stopped, &stop).await?;
        screen.clear();
        screen.say("the run has ended; checking every promise and invariant");
        closing::close(stage, outage).await
    };
    let report = tokio::select! {
        report = week => report?,
        () = twice_interrupted() => anyhow::bail!("interrupted before the end of the checks"),
    };
    println!("\n{}", report::table(&report));
    println!("\n{}", month_end::table(&report.settlement));
    Ok(report::verdict(&report))
}

/// Ctrl-C and SIGTERM end the buyers' day; the checks follow.
async fn until_interrupted(stop: watch::Sender<bool>) {
    interrupted().await;
    let _ = stop.send(true);
}

async fn twice_interrupted() {
    interrupted().await;
    interrupted().await;
}

/// The buyers' week. It ends by time, or when told to stop. Returns the last failover.
async fn play(
    stage: &mut Stage,
    screen: &mut Screen,
    stopped: &watch::Receiver<bool>,
    stop: &watch::Sender<bool>,
) -> anyhow::Result<Option<Outage>> {
    let total = stage.args.seconds.map(Duration::from_secs);
    let left = total.map(|total| total.saturating_sub(screen.elapsed() + CHECKS).max(MARKET_MIN));
    let trading = left.map_or(ORDERS_WITHIN, |left| left.mul_f64(0.62));

    let began = Instant::now();
    let clock = stage.cluster.clock();
    let mut buyers = stage.market.trade(stage.week.arrivals(&stage.args, clock, trading), clock, stopped);

    // In an unattended run, nobody else presses the banner's button.
    let mut stand_in = JoinSet::new();
    if total.is_some() {
        let web_url = stage.gateway.url.clone();
        stand_in.spawn(async move {
            tokio::time::sleep(trading / 2).await;
            gateway::request_kill(web_url).await
        });
    }

    let mut outage = None;
    while !*stopped.borrow() && (!stand_in.is_empty() || left.is_none_or(|left| began.elapsed() < left)) {
        if let Ok(request) = stage.gateway.kills.try_recv() {
            let result = fail_over(stage, screen, stopped).await?;
            let _visitor_has_left = request.send(result);
            outage = Some(result);
        }
        if let Some(pressed) = stand_in.try_join_next() {
            pressed??;
        }
        tick(stage, screen).await?;
        while buyers.try_join_next().is_some() {}
    }

    let _ = stop.send(true);
    wait_for(&mut buyers, stage, screen).await?;
    Ok(outage)
}

async fn fail_over(
    stage: &mut Stage,
    screen: &Screen,
    stopped: &watch::Receiver<bool>,
) -> anyhow::Result<Outage> {
    screen.say("killing the leader with SIGKILL while the buyers keep booking");
    let clock = stage.cluster.clock();
    let burst = stage.market.trade(stage.week.failover(clock.now_s()), clock, stopped);

    let outage = outage::kill_leader(&mut stage.cluster, &stage.market, burst).await?;
    screen.say(&report::outage(&outage));
    Ok(outage)
}

/// Shows how things stand, and looks after the processes.
async fn tick(stage: &mut Stage, screen: &mut Screen) -> anyhow::Result<()> {
    tokio::time::sleep(Duration::from_millis(250)).await;
    stage.cluster.check_alive()?;
    stage.agents.check_alive()?;
    let plan = report::plan_in_brief(&stage.observer.seen().summary);
    let tally = stage.market.tally();
    screen.show(&Scene {
        asked: tally.asked,
        orders: stage.args.orders as u64,
        promised: tally.promised,
        refused: tally.refused.values().sum(),
        time: report::time(stage.cluster.clock().now_s()),
        plan,
    });
    Ok(())
}

async fn wait_for(buyers: &mut JoinSet<()>, stage: &mut Stage, screen: &mut Screen) -> anyhow::Result<()> {
    while !buyers.is_empty() {
        tick(stage, screen).await?;
        while buyers.try_join_next().is_some() {}
    }
    Ok(())
}
