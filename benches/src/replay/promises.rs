//! The replay with wrong times: promises kept, plant changes, lead time and cost.

mod calibration;
mod case;
mod causes;
mod checks;
mod row;
mod totals;

use super::bound;
use super::scenario::Scenario;
use super::simulation::{Event, events};
use super::time_errors::TimeErrors;
use crate::args::{Contender, PaidOvertime, Promises};
use anyhow::{Context as _, ensure};
use case::{Case, Setting};
use millpool_alliance::State;
use millpool_demo::alliance::DAY_S;
use millpool_scheduler_planner::optimise::Export;
use row::Row;
use std::path::Path;
use std::time::Instant;
use totals::Totals;

/// Most weeks of orders, which one offer must outlast.
const WEEKS_MAX: i64 = 10;

/// Simulates every case on every seed, prints each row when it is finished, and checks the targets.
pub(crate) fn run(args: &Promises) -> anyhow::Result<Vec<Row>> {
    let (weeks, mut rows) = (args.replay.weeks, Vec::new());
    ensure!(weeks + args.warm_up <= WEEKS_MAX, "WEEKS and --warm-up come to at most {WEEKS_MAX} weeks");
    let (policies, breakdown_days) = (policies(args)?, args.replay.breakdown_days.unwrap_or(0));
    let conditions = args.conditions.iter().map(|it| anyhow::Ok((*it, TimeErrors::of(*it, args)?)));
    let conditions = conditions.collect::<anyhow::Result<Vec<_>>>()?;
    let breakdowns = match breakdown_days {
        0 => "no breakdowns".to_owned(),
        days => format!("a breakdown of each machine every {days} days"),
    };
    args.replay.destination.print(format!(
        "Simulation: {weeks}-week replay of {} machines on {} seeds, with {breakdowns}\n{}",
        args.replay.machines,
        args.seeds,
        Row::header()
    ));
    for (&demand, (condition, errors)) in pairs(&args.replay.demand, &conditions) {
        for (&overtime_hours, &paid_overtime) in pairs(&args.overtime, &args.paid_overtime) {
            let mut settings = Vec::new();
            for &own_work in &args.own_work {
                let setting = Setting {
                    demand,
                    condition: *condition,
                    overtime_hours,
                    paid_overtime,
                    breakdown_days,
                    own_work,
                    due_dates: args.due_dates,
                    reports: args.reports,
                };
                let seeds = (0..args.seeds as u64).map(|n| args.replay.seed.wrapping_add(n));
                let scenarios = seeds.map(|seed| setting.scenario(args, errors, seed));
                settings.push((setting, scenarios.collect::<Result<Vec<_>, _>>()?));
            }
            for (&policy, (setting, scenarios)) in pairs(&policies, &settings) {
                let reserve_minutes = args.reserve.filter(|_| policy == Contender::Matched);
                let case = Case { setting: *setting, policy, reserve_minutes };
                let row = match (policy, reserve_minutes) {
                    (Contender::Matched, None) => measure_matched(args, case, scenarios, &rows)?,
                    _ => measure(args, case, scenarios)?,
                };
                args.replay.destination.print(row.line());
                rows.push(row);
            }
        }
    }
    args.replay.destination.print(row::NOTES);
    for (index, row) in rows.iter().enumerate() {
        args.replay.destination.print(format!("Row {}: {}", index + 1, row.totals.causes()));
        for line in row.totals.money().into_iter().chain(row.totals.solves()) {
            args.replay.destination.print(format!("Row {}: {line}", index + 1));
        }
    }
    check_targets(args, &mut rows);
    Ok(rows)
}

/// The policies in the order in which they run. `matched` is last, because it needs the lead time of `millpool`.
fn policies(args: &Promises) -> anyhow::Result<Vec<Contender>> {
    let (mut policies, has_reserve) = (args.policies.clone(), args.reserve.is_some());
    if policies.contains(&Contender::Matched) {
        ensure!(
            has_reserve || policies.contains(&Contender::Millpool),
            "the policy matched needs millpool in --policies, or --reserve MINUTES"
        );
    } else {
        ensure!(!has_reserve, "--reserve needs matched in --policies");
    }
    policies.sort_by_key(|policy| *policy == Contender::Matched);
    Ok(policies)
}

fn pairs<'a, A, B>(first: &'a [A], second: &'a [B]) -> impl Iterator<Item = (&'a A, &'a B)> {
    first.iter().flat_map(move |a| second.iter().map(move |b| (a, b)))
}

fn check_targets(args: &Promises, rows: &mut [Row]) {
    let outcomes: Vec<_> = rows.iter().map(|row| checks::outcomes(args, row, rows)).collect();
    for (index, (row, outcomes)) in rows.iter_mut().zip(outcomes).enumerate() {
        for outcome in &outcomes {
            args.replay.destination.print(format!("{outcome}, row {}", index + 1));
        }
        row.targets = outcomes;
    }
}

fn measure(args: &Promises, case: Case, scenarios: &[Scenario]) -> anyhow::Result<Row> {
    let (began, mut totals) = (Instant::now(), Totals::default());
    for scenario in scenarios {
        simulate(args, case, scenario, &mut totals)
            .with_context(|| format!("{case:?}, seed {}", scenario.seed()))?;
    }
    Ok(Row { case, totals, elapsed_s: began.elapsed().as_secs_f64(), targets: Vec::new() })
}

/// Measures a case with the flat reserve that gives it the lead time of Millpool's row among `rows`.
fn measure_matched(args: &Promises, case: Case, scenarios: &[Scenario], rows: &[Row]) -> anyhow::Result<Row> {
    let reference =
        rows.iter().find(|row| (row.case.setting, row.case.policy) == (case.setting, Contender::Millpool));
    let (reference, began) = (reference.context("the policy millpool has not run")?, Instant::now());
    let excess_hours =
        |row: &Row| row.totals.lead_hours().unwrap_or(0.0) - reference.totals.lead_hours().unwrap_or(0.0);
    let run = |minutes: u32| {
        let row = measure(args, Case { reserve_minutes: Some(minutes), ..case }, scenarios)?;
        eprintln!("--reserve {minutes}: lead time {:+.2} h from Millpool's", excess_hours(&row));
        anyhow::Ok(row)
    };
    let row = calibration::calibrate(&reference.totals.dates, run, |row| row.totals.dates.as_slice())?;
    if 3600.0 * excess_hours(&row).abs() > calibration::TOLERANCE_S {
        eprintln!("warning: the lead times still differ; try another --reserve");
    }
    Ok(Row { elapsed_s: began.elapsed().as_secs_f64(), ..row })
}

fn simulate(args: &Promises, case: Case, scenario: &Scenario, totals: &mut Totals) -> anyhow::Result<()> {
    let measured = scenario.measured;
    let (mut simulation, mut day) = (case.simulation(args, scenario)?, 1);
    for (at, event) in events(scenario, args.round_hours) {
        let is_daily =
            matches!(event, Event::Round) && (measured.start + day * DAY_S..=measured.end).contains(&at);
        simulation.play(vec![(at, event)])?;
        if is_daily && case.policy == Contender::Millpool {
            if args.prove_every > 0 && !args.no_plant_proofs {
                totals.add_proofs(&simulation.state);
            }
            if let Some(folder) = &args.export {
                let Setting { condition, demand, overtime_hours, paid_overtime, .. } = case.setting;
                let paid = if paid_overtime == PaidOvertime::On { "-paid" } else { "" };
                let name = format!(
                    "{condition:?}-{demand}-{overtime_hours}h{paid}-seed{}-day{day}",
                    scenario.seed()
                );
                export(&simulation.state, folder, &name.to_lowercase())
                    .with_context(|| format!("--export {}", folder.display()))?;
            }
            day += 1;
        }
    }
    totals.add(scenario, &simulation)?;
    if args.bound && case.policy == Contender::Millpool {
        *totals.bound_fen.get_or_insert(0) += bound::least_money_fen(scenario, &simulation.state)?;
    }
    simulation.check()
}

fn export(state: &State, folder: &Path, name: &str) -> std::io::Result<()> {
    let Export { instance, plan, .. } = Export::of(state);
    std::fs::create_dir_all(folder)?;
    std::fs::write(folder.join(format!("{name}.json")), instance)?;
    std::fs::write(folder.join(format!("{name}.plan.json")), plan)
}
