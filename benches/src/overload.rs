//! Overload workload: goodput, refusals and recovery time at a multiple of the peak throughput.
//!
//! Peak and overload take turns, as a machine's speed changes within minutes: each overload is held against the peak just before.

use crate::args::Overload;
use crate::buyer::Buyer;
use crate::pace::{AT_ONCE_MAX, NOT_SENT, Pace};
use crate::report::{Results, median};
use crate::sample::Sample;
use crate::stage::Stage;
use crate::targets;
use crate::{calls, cores};
use anyhow::ensure;
use std::time::{Duration, Instant};

/// How often each has its turn.
const ROUNDS: usize = 7;
/// Connections that the arrivals share: few, as requests that travel together cost both sides less; and no more on each than
/// the 256 that a coordinator takes at once.
const CONNECTIONS: usize = AT_ONCE_MAX / 256;
/// So many in a row as fast as before, and the overload is over.
const CALM_IN_A_ROW: usize = 20;
/// After this it is not over.
const PATIENCE: Duration = Duration::from_secs(60);

/// A peak, and the overload after it.
struct Round {
    /// Bookings a second, at the peak and under the overload.
    peak: f64,
    goodput: f64,
    offered: Sample,
    /// What another buyer asked for meanwhile, one after the other.
    beside: Sample,
    recovered: Duration,
}

/// Offers a multiple of the peak throughput.
pub(crate) async fn run(stage: &Stage, args: &Overload, results: &mut Results) -> anyhow::Result<()> {
    if args.yielding {
        cores::lower_priority()?;
        results
            .note("the clients had the lowest priority, including during the peak measurements".to_owned());
    }
    if args.separate_cores {
        cores::separate_from(stage.process_ids())?;
        results.note("the clients had one half of the cores, and the coordinators the other".to_owned());
    }

    let memory_before = stage.resident_bytes();
    let alone = calls::book(stage, Pace::of(args.length), 1).await?;
    results.add("book", 1, &alone);
    let usual = Duration::from_secs_f64(2.0 * alone.ms(0.99) / 1000.0);
    let mut rounds = Vec::new();
    for _ in 0..ROUNDS {
        let peak = calls::peak(stage, args.length, results).await?;
        let pace = Pace::of(args.length).at(peak * f64::from(args.factor));
        let round = overload(stage, pace, peak, usual).await?;
        results.add(&pace.name("book, no retries"), CONNECTIONS, &round.offered);
        rounds.push(round);
    }
    judge(&rounds, args.factor, results)?;
    let mib = |bytes: Vec<u64>| bytes.iter().map(|b| format!("{}", b >> 20)).collect::<Vec<_>>().join(", ");
    let (before, after) = (mib(memory_before), mib(stage.resident_bytes()));
    results.note(format!("resident memory of the nodes before and after: {before} and {after} MiB"));
    Ok(())
}

/// Lets bookings arrive, waits until all is as before, and gives the time back.
async fn overload(stage: &Stage, pace: Pace, peak: f64, usual: Duration) -> anyhow::Result<Round> {
    let all =
        stage.buyers(CONNECTIONS + 1)?.into_iter().map(Buyer::impatient).collect::<Result<Vec<_>, _>>()?;
    let (lone, crowd) = all.split_at(1);
    let over = Instant::now() + pace.lasts();
    let ((offered, made), (beside, made_beside)) = tokio::try_join!(
        calls::book_and_keep(pace, crowd),
        calls::book_and_keep(Pace { rate: None, ..pace }, lone)
    )?;
    // Seconds after it was due, where this machine could not keep up.
    let last_sent = over - pace.measured + offered.elapsed;
    let recovered = calm_again(&lone[0], last_sent, usual).await?;
    let made: Vec<_> = made.into_iter().chain(made_beside).collect();
    let goodput = calls::rate(&made, over, pace);
    calls::cancel(made).await;
    Ok(Round { peak, goodput, offered, beside, recovered })
}

/// Holds the rounds against the targets: what was made by the one in the middle, answers by all, everything else by the worst.
fn judge(rounds: &[Round], factor: u32, results: &mut Results) -> anyhow::Result<()> {
    let (mut offered, mut beside) = (Sample::new()?, Sample::new()?);
    for round in rounds {
        offered.add(&round.offered);
        beside.add(&round.beside);
        beside.elapsed += round.beside.elapsed;
    }
    results.add("book as another buyer during overload, no retries", 1, &beside);
    let came: Vec<f64> = rounds
        .iter()
        .map(|r| arrived(&r.offered) as f64 / r.offered.elapsed.as_secs_f64() / r.peak)
        .collect();
    let goodput: Vec<f64> = rounds.iter().map(|r| r.goodput / r.peak).collect();
    let listed = |times: &[f64]| times.iter().map(|t| format!("{t:.2}")).collect::<Vec<_>>().join(", ");
    results
        .note(format!("of {factor} times the peak, the multiple actually sent per round: {}", listed(&came)));
    results.note(format!("goodput per round, relative to the peak: {}", listed(&goodput)));
    results
        .check(&targets::ARRIVED, 100.0 * came.into_iter().fold(f64::INFINITY, f64::min) / f64::from(factor));
    results.check(&targets::GOODPUT, 100.0 * median(goodput));
    results.check(&targets::ANSWERED, 100.0 * answered(&offered) as f64 / arrived(&offered) as f64);
    // He asks little while he is kept waiting: among all rounds, one that locked him out would hardly show.
    let got = rounds.iter().map(|r| made(&r.beside) as f64 / arrived(&r.beside).max(1) as f64);
    results.check(&targets::BYSTANDER, 100.0 * got.fold(f64::INFINITY, f64::min));
    results.check(&targets::RECOVERY, rounds.iter().map(|r| r.recovered.as_secs_f64()).fold(0.0, f64::max));
    Ok(())
}

fn made(sample: &Sample) -> u64 {
    sample.latency_us.len()
}

fn answered(sample: &Sample) -> u64 {
    made(sample) + sample.refused.values().sum::<u64>()
}

/// What was due, but for what this machine could not send.
fn arrived(sample: &Sample) -> u64 {
    let unanswered = sample.unanswered.iter().filter(|(how, _)| *how != NOT_SENT);
    answered(sample) + unanswered.map(|(_, count)| count).sum::<u64>()
}

/// How long after `over` a lone buyer was as fast as usual again: until the first of some bookings in a row that were made
/// within `usual`.
async fn calm_again(lone: &Buyer, over: Instant, usual: Duration) -> anyhow::Result<Duration> {
    // Later than `over`, by as long as the last answers took.
    let (mut since, mut in_a_row) = (Instant::now(), 0);
    while in_a_row < CALM_IN_A_ROW {
        ensure!(over.elapsed() < PATIENCE, "latency did not recover within {PATIENCE:?}");
        let began = Instant::now();
        let is_made = lone.book().await.is_ok();
        match is_made && began.elapsed() <= usual {
            true => in_a_row += 1,
            false => (since, in_a_row) = (Instant::now(), 0),
        }
    }
    Ok(since - over)
}
