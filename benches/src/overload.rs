//! Many times more than a cluster bears: what still gets done, how the rest is told, and how soon it is over.

use crate::args::Args;
use crate::buyer::Buyer;
use crate::calls;
use crate::marks;
use crate::pace::{AT_ONCE_MAX, NOT_SENT, Pace, drive};
use crate::report::Results;
use crate::stage::Stage;
use anyhow::{Context as _, ensure};
use std::time::{Duration, Instant};

/// Connections that the arrivals share: few, as requests that travel together cost both sides less; and no more on each than
/// the 256 that a coordinator takes at once.
const CONNECTIONS: usize = AT_ONCE_MAX / 256;
/// So many in a row as fast as before, and the overload is over.
const CALM_IN_A_ROW: usize = 20;
/// After this it is not over.
const PATIENCE: Duration = Duration::from_secs(60);

/// Offers `factor` times what is got done at most.
pub(crate) async fn run(
    stage: &Stage,
    args: &Args,
    factor: u32,
    results: &mut Results,
) -> anyhow::Result<()> {
    if args.apart {
        results.note("the clients had one core to themselves, and the coordinators the others".to_owned());
    }
    let memory_before = stage.resident_bytes();
    let peak = calls::peak(stage, args, results).await?;
    let alone = calls::book(stage, Pace::of(args), 1).await?;
    results.add("book", 1, &alone);
    let all =
        stage.buyers(CONNECTIONS + 1)?.into_iter().map(Buyer::impatient).collect::<Result<Vec<_>, _>>()?;
    let (lone, buyers) = all.split_first().context("a buyer")?;
    let pace = Pace::of(args).at(peak * f64::from(factor));
    let over = Instant::now() + pace.lasts();
    let offer = drive(pace, buyers, async |buyer| buyer.book().await.into());
    let usual = Duration::from_secs_f64(2.0 * alone.ms(0.99) / 1000.0);
    let (offered, recovered) = tokio::try_join!(offer, calm_again(lone, over, usual))?;
    results.add(&pace.name("book, asked once"), CONNECTIONS, &offered);
    let answered = offered.latency_us.len() + offered.refused.values().sum::<u64>();
    let not_sent = offered.unanswered.get(NOT_SENT).copied().unwrap_or(0);
    let arrived = answered + offered.unanswered.values().sum::<u64>() - not_sent;
    results.note(format!(
        "{:.1} times the peak arrived; {factor} times were due, and {not_sent} bookings could not be sent on this machine",
        arrived as f64 / offered.elapsed.as_secs_f64() / peak
    ));
    results.hold(&marks::GOODPUT, 100.0 * offered.rate() / peak);
    results.hold(&marks::ANSWERED, 100.0 * answered as f64 / arrived as f64);
    results.hold(&marks::RECOVERY, recovered.as_secs_f64());
    let mib = |bytes: Vec<u64>| bytes.iter().map(|b| format!("{}", b >> 20)).collect::<Vec<_>>().join(", ");
    let (before, after) = (mib(memory_before), mib(stage.resident_bytes()));
    results.note(format!("resident memory of the nodes before and after: {before} and {after} MiB"));
    Ok(())
}

/// How long after `over` a lone buyer was as fast as usual again: until the first of some bookings in a row that were made
/// within `usual`.
async fn calm_again(lone: &Buyer, over: Instant, usual: Duration) -> anyhow::Result<Duration> {
    tokio::time::sleep_until(over.into()).await;
    let (mut since, mut in_a_row) = (over, 0);
    while in_a_row < CALM_IN_A_ROW {
        ensure!(over.elapsed() < PATIENCE, "not as fast as before within {PATIENCE:?}");
        let began = Instant::now();
        let is_made = lone.book().await.is_ok();
        match is_made && began.elapsed() <= usual {
            true => in_a_row += 1,
            false => (since, in_a_row) = (Instant::now(), 0),
        }
    }
    Ok(since - over)
}
