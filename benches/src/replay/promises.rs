//! The replay with wrong times: promises kept, plant changes, lead time and cost under the fulfilment rules.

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
use crate::args::{Args, Contender, PaidOvertime};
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
pub(crate) fn run(args: &Args, weeks: i64) -> anyhow::Result<Vec<Row>> {
    let (options, mut rows) = (&args.promises, Vec::new());
    ensure!(weeks + options.warm_up <= WEEKS_MAX, "WEEKS and --warm-up come to at most {WEEKS_MAX} weeks");
    let (policies, breakdown_days) = (policies(args)?, args.breakdown_days.unwrap_or(0));
    let conditions = options.conditions.iter().map(|it| anyhow::Ok((*it, TimeErrors::of(*it, options)?)));
    let conditions = conditions.collect::<anyhow::Result<Vec<_>>>()?;
    let breakdowns = match breakdown_days {
        0 => "no breakdowns".to_owned(),
        days => format!("a breakdown of each machine every {days} days"),
    };
    args.destination.print(format!(
        "Simulation: {weeks}-week replay of {} machines on {} seeds, with {breakdowns}\n{}",
        args.machines,
        options.seeds,
        Row::header()
    ));
    for (&demand, (condition, errors)) in pairs(&args.demand, &conditions) {
        for (&overtime_hours, &paid_overtime) in pairs(&options.overtime, &options.paid_overtime) {
            let mut settings = Vec::new();
            for &own_work in &options.own_work {
                let setting = Setting {
                    demand,
                    condition: *condition,
                    overtime_hours,
                    paid_overtime,
                    breakdown_days,
                    own_work,
                    due_dates: options.due_dates,
                    reports: options.reports,
                };
                let seeds = (0..options.seeds as u64).map(|n| args.seed.wrapping_add(n));
                let scenarios = seeds.map(|seed| setting.scenario(args, weeks, errors, seed));
                settings.push((setting, scenarios.collect::<Result<Vec<_>, _>>()?));
            }
            for (&policy, (setting, scenarios)) in pairs(&policies, &settings) {
                let reserve_minutes = options.reserve.filter(|_| policy == Contender::Matched);
                let case = Case { setting: *setting, policy, reserve_minutes };
                let row = match (policy, reserve_minutes) {
                    (Contender::Matched, None) => measure_matched(args, case, scenarios, &rows)?,
                    _ => measure(args, case, scenarios)?,
                };
                args.destination.print(row.line());
                rows.push(row);
            }
        }
    }
    args.destination.print(row::NOTES);
    for (index, row) in rows.iter().enumerate() {
        args.destination.print(format!("Row {}: {}", index + 1, row.totals.causes()));
        for line in row.totals.money().into_iter().chain(row.totals.solves()) {
            args.destination.print(format!("Row {}: {line}", index + 1));
        }
    }
    check_targets(args, &mut rows);
    Ok(rows)
}

/// The policies in the order in which they run. `matched` is last, because it needs the lead time of `millpool`.
fn policies(args: &Args) -> anyhow::Result<Vec<Contender>> {
    let (mut policies, has_reserve) = (args.promises.policies.clone(), args.promises.reserve.is_some());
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

fn check_targets(args: &Args, rows: &mut [Row]) {
    let outcomes: Vec<_> = rows.iter().map(|row| checks::outcomes(args, row, rows)).collect();
    for (index, (row, outcomes)) in rows.iter_mut().zip(outcomes).enumerate() {
        for outcome in &outcomes {
            args.destination.print(format!("{outcome}, row {}", index + 1));
        }
        row.targets = outcomes;
    }
}

fn measure(args: &Args, case: Case, scenarios: &[Scenario]) -> anyhow::Result<Row> {
    let (began, mut totals) = (Instant::now(), Totals::default());
    for scenario in scenarios {
        simulate(args, case, scenario, &mut totals)
            .with_context(|| format!("{case:?}, seed {}", scenario.seed()))?;
    }
    Ok(Row { case, totals, elapsed_s: began.elapsed().as_secs_f64(), targets: Vec::new() })
}

/// Measures a case with the flat reserve that gives it the lead time of Millpool's row among `rows`.
fn measure_matched(args: &Args, case: Case, scenarios: &[Scenario], rows: &[Row]) -> anyhow::Result<Row> {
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

fn simulate(args: &Args, case: Case, scenario: &Scenario, totals: &mut Totals) -> anyhow::Result<()> {
    let (options, measured) = (&args.promises, scenario.measured);
    let (mut simulation, mut day) = (case.simulation(args, scenario)?, 1);
    for (at, event) in events(scenario, options.round_hours) {
        let is_daily =
            matches!(event, Event::Round) && (measured.start + day * DAY_S..=measured.end).contains(&at);
        simulation.play(vec![(at, event)])?;
        if is_daily && case.policy == Contender::Millpool {
            if options.prove_every > 0 && !options.no_plant_proofs {
                totals.add_proofs(&simulation.state);
            }
            if let Some(folder) = &options.export {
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
    if options.bound && case.policy == Contender::Millpool {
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
