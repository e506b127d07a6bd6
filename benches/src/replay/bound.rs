//! Bounds for a planner that knows every order in advance and has no breakdowns. Each measure is bounded by itself, and no
//! schedule need reach any of them.
//!
//! - Utilisation: per machine class, the work of the orders that fit an empty alliance, up to the class's lent time.
//! - Orders accepted: those that fit an empty alliance, less the fewest that the most overloaded class must refuse.
//! - Cost: the solver's lower bound for the orders that Millpool completed.

use super::scenario::{Scenario, open_s, standard_s};
use super::simulation::{UNLIMITED, completed, per_completed_hour};
use super::{Measures, percent};
use millpool_alliance::line::Station;
use millpool_alliance::registry::MachineClass;
use millpool_alliance::{Order, State, TICK_S, Terms, Window};
use millpool_scheduler_planner::pool::Pool;
use millpool_solver as solver;
use std::collections::BTreeSet;

/// The bounds of a scenario that Millpool ended in state `end`.
pub(super) fn of(scenario: &Scenario, end: &State) -> anyhow::Result<Measures> {
    let Scenario { empty, period, .. } = scenario;
    let mut pool = Pool::build(empty, period.start);
    let cost_fen = least_cost_fen(&pool, hindsight_jobs(empty, &pool, end, period.start)?)?;
    // In an empty shop without initial families, no order pays for a changeover.
    pool.shop.machines.iter_mut().for_each(|machine| machine.initial_family = None);
    let lines = solver::Lines::new(&pool.shop);
    let fits = |at: i64, order: &Order| {
        let job = pool.job_of_order(&empty.as_of(at), order, &Terms::default());
        job.is_ok_and(|job| solver::place_best(&pool.shop, &lines, &job, solver::Aim::Soonest).is_some())
    };
    let feasible: Vec<&Order> =
        scenario.orders.iter().filter(|(at, order)| fits(*at, order)).map(|(_, order)| &**order).collect();
    let last_deadline = feasible.iter().filter_map(|order| order.deadline).fold(period.end, i64::max);

    let (mut work_s, mut accepted) = (0, feasible.len());
    for class in empty.stations().values().map(|station| station.machine.class).collect::<BTreeSet<_>>() {
        let needs_s: Vec<i64> = feasible.iter().map(|order| need_s(order, class)).collect();
        work_s += capacity_s(empty, class, *period).min(needs_s.iter().sum());
        let until_deadline_s = capacity_s(empty, class, Window::new(period.start, last_deadline));
        accepted = accepted.min(most_that_fit(needs_s, until_deadline_s));
    }
    Ok(Measures {
        utilisation: scenario.utilisation(work_s),
        busy: None,
        accepted: percent(accepted as i64, scenario.orders.len() as i64),
        promises_kept: None,
        promised_lead_hours: None,
        cost: per_completed_hour(end, cost_fen),
    })
}

/// An order's work on a class, standard seconds.
fn need_s(order: &Order, class: MachineClass) -> i64 {
    (0..order.route.len()).filter(|&k| order.route[k].class == class).map(|k| standard_s(order, k)).sum()
}

/// The most standard seconds that a class can work in `period`. Setups take their nominal time even on a slow machine.
fn capacity_s(state: &State, class: MachineClass, period: Window) -> i64 {
    let of =
        |station: &Station| open_s(&station.open, period) * station.machine.speed_permille.max(1000) / 1000;
    state
        .stations()
        .values()
        .filter(|station| station.machine.class == class)
        .map(|station| of(station))
        .sum()
}

fn most_that_fit(mut needs_s: Vec<i64>, mut left_s: i64) -> usize {
    needs_s.sort_unstable();
    let fits = |need_s: &i64| {
        left_s -= need_s;
        left_s >= 0
    };
    needs_s.into_iter().take_while(fits).count()
}

/// A lower bound on the money for the measured orders that Millpool completed in state `end`, fen.
/// It also has the hours that own orders take at short notice.
pub(super) fn least_money_fen(scenario: &Scenario, end: &State) -> anyhow::Result<i64> {
    let pool = Pool::build(&scenario.empty, scenario.period.start);
    let mut jobs = hindsight_jobs(&scenario.empty, &pool, end, scenario.measured.start)?;

    jobs.iter_mut().for_each(|job| job.tardiness_weight = 0);
    least_cost_fen(&pool, jobs)
}

/// The completed lots that were booked from `since` on.
fn hindsight_jobs(empty: &State, pool: &Pool, end: &State, since: i64) -> anyhow::Result<Vec<solver::Job>> {
    let mut jobs = Vec::new();
    for booking in completed(end) {
        let booked_at = end.lots(&booking.id).first().map_or(booking.created_at, |first| first.created_at);
        if booked_at < since {
            continue;
        }

        // A repair may exceed the deadline and the budget, so the bound must allow that too.
        let deadline = booking.order.deadline.max(booking.completes_at());
        let order = Order { deadline, budget_fen: None, ..Order::clone(&booking.order) };
        jobs.push(solver::Job {
            id: booking.id.to_string(),
            // The option to reject can only lower the bound, and spares the solver the search for a complete plan.
            rejection_cost: Some(4 * end.cost_of(booking, 0)),
            ..pool.job_of_order(&empty.as_of(booked_at), &order, &Terms::default())?
        });
    }
    Ok(jobs)
}

/// A lower bound on the cost of any schedule of some jobs, fen.
fn least_cost_fen(pool: &Pool, jobs: Vec<solver::Job>) -> anyhow::Result<i64> {
    let instance = solver::Instance {
        name: "hindsight".into(),
        tick_seconds: TICK_S,
        horizon: pool.horizon(),
        objective: solver::Objective::COST,
        shop: pool.shop.clone(),
        jobs,
    };
    // Without the search, the iteration limit only sets the number of the bound's passes.
    let options = solver::Options {
        iterations: Some(300 * instance.jobs.len() as u64),
        time_limit: UNLIMITED,
        without: Some(solver::Part::Search),
        ..solver::Options::default()
    };
    Ok(solver::solve(&instance, &options, |_| {})?.bound)
}
