//! The demo's steps: set-up, the buyers' week with a failover, and the checks.

use crate::args::Args;
use crate::outage::{self, Outage};
use crate::screen::{Scene, Screen};
use crate::stage::{self, Stage};
use crate::{closing, month_end, report, visitor};
use millpool_demo::interrupt::interrupted;
use std::time::{Duration, Instant};
use tokio::sync::watch;
use tokio::task::JoinSet;

/// The time that `--seconds` leaves for the checks. They take as long as they need.
const CHECKS: Duration = Duration::from_secs(12);
/// The market stays open this long even if the set-up has used up `--seconds`.
const MARKET_MIN: Duration = Duration::from_secs(15);
/// Without `--seconds`, the leader is killed after half of this time, and `--stress` places its orders within it.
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

/// The buyers' week, with the leader's death in it. Ends by time, or when told to stop.
async fn play(
    stage: &mut Stage,
    screen: &mut Screen,
    stopped: &watch::Receiver<bool>,
    stop: &watch::Sender<bool>,
) -> anyhow::Result<Option<Outage>> {
    let total = stage.args.seconds.map(Duration::from_secs);
    let left = total.map(|total| total.saturating_sub(screen.elapsed() + CHECKS).max(MARKET_MIN));
    let trading = left.map_or(ORDERS_WITHIN, |left| left.mul_f64(0.62));
    let (began, clock) = (Instant::now(), stage.cluster.clock());
    let arrivals = stage.week.arrivals(&stage.args, &stage.alliance, clock, trading);
    let mut buyers = stage.market.trade(arrivals, clock, stopped);
    let mut outage = None;
    while !*stopped.borrow() && (outage.is_none() || left.is_none_or(|left| began.elapsed() < left)) {
        if outage.is_none() && began.elapsed() >= trading / 2 {
            screen.say("killing the leader with SIGKILL while the buyers keep booking");
            let burst =
                stage.market.trade(stage.week.failover(&stage.alliance, clock.now_s()), clock, stopped);
            let cost = outage::kill_leader(&mut stage.cluster, &stage.market, burst).await?;
            screen.say(&report::outage(&cost));
            outage = Some(cost);
            if total.is_none() {
                screen.say(&report::invitation(&stage.cluster.endpoints(), &stage.bin_dir, clock.now_s()));
                screen.say(&visitor::sign_ins(&stage.web_url));
            }
        }
        tick(stage, screen).await?;
        while buyers.try_join_next().is_some() {}
    }
    let _ = stop.send(true);
    wait_for(&mut buyers, stage, screen).await?;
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
