//! Comparison workloads: bookings against etcd puts, and with and without a continuously running solver.

use crate::args::{Length, Load, Setup, Solver};
use crate::calls::{self, PEAK_CLIENTS};
use crate::etcd::Etcd;
use crate::pace::{Pace, drive};
use crate::report::{Results, median};
use crate::sample::Done;
use crate::stage::Stage;
use crate::targets;

/// How often each has its turn.
const REPEATS: usize = 3;
/// Bookings for each machine, so that the solver has work.
const BOOKINGS_PER_MACHINE: usize = 5;

/// Measures bookings and etcd's puts at every number of clients.
pub(crate) async fn etcd(stage: &Stage, load: &Load, results: &mut Results) -> anyhow::Result<()> {
    let etcd = Etcd::start(stage.folder()?).await?;
    let pace = Pace::of(load.length);
    for repeat in 0..REPEATS {
        for &clients in &load.clients {
            let putters = etcd.clients(clients, &format!("{repeat}/{clients}"))?;
            let puts = drive(pace, &putters, async |putter| match putter.put().await {
                Ok(()) => Done::Well,
                Err(error) => Done::Unanswered(error.to_string()),
            });
            let puts = puts.await?;
            results.add_pair(clients, &puts, &calls::book(stage, pace, clients).await?);
        }
    }
    results.check_pairs();
    Ok(())
}

/// Measures bookings at one rate beside a solver that never rests, and without one, each time in a new cluster.
pub(crate) async fn solver(args: &Setup, length: Length) -> anyhow::Result<Results> {
    let mut results = Results::of(args);
    results.solver = None;

    let mut easy = None;
    let (mut alone, mut beside) = (Vec::new(), Vec::new());
    for repeat in 1..=REPEATS {
        let turns =
            [("without solver", Solver::Off, &mut alone), ("with solver", Solver::Always, &mut beside)];
        for (how, solver, p99_ms) in turns {
            let data = args.data.as_ref().map(|folder| folder.join(format!("{solver:?}-{repeat}")));
            let stage = Stage::set_up(&Setup { solver, data, ..args.clone() }).await?;
            calls::fill(&stage, BOOKINGS_PER_MACHINE * args.machines).await?;
            let pace = match easy {
                Some(pace) => pace,
                None => *easy.insert(calls::easy_pace(&stage, length, &mut results).await?),
            };
            let booked = calls::book(&stage, pace, PEAK_CLIENTS).await?;
            results.add(&pace.name(&format!("book {how}")), PEAK_CLIENTS, &booked);
            p99_ms.push(booked.ms(0.99));
            let metrics = crate::asked::metrics_page(&stage).await?;
            let moves = metrics.lines().find_map(|line| line.strip_prefix("millpool_plan_moves_total "));
            results.note(format!("run {repeat} {how}: {} operations moved", moves.unwrap_or("0")));
            stage.tear_down().await?;
        }
    }
    results.check(&targets::BESIDE_SOLVER, median(beside) / median(alone));
    Ok(results)
}
