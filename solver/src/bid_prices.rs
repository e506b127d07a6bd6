//! Bid prices: what an hour of each machine is worth, given a typical demand.
//!
//! A linear program routes the jobs at least cost within each machine's capacity, and its duals are
//! the prices. It starts with each job's cheapest route, and adds routes that are cheaper at those
//! prices until there are none.

use crate::milp::run_highs;
use crate::model::{Fen, Job, Shop, Tick};
use good_lp::{Constraint, Expression, ProblemVariables, SolverModel, variable};
use highs::HighsModelStatus;

/// Most times that the program is solved.
const ROUNDS_MAX: usize = 12;
/// Time for each of them, seconds.
const TIME_LIMIT_S: f64 = 5.0;
/// A new route must save more than this.
const GAIN_MIN_FEN: f64 = 10.0;

/// A demand, and the capacity that it competes for.
#[derive(Clone, Copy, Debug)]
pub struct Market<'a> {
    /// Its calendars are not used.
    pub shop: &'a Shop,
    /// Their dates are not used.
    pub jobs: &'a [Job],
    /// By machine.
    pub capacity: &'a [Tick],
    /// The cost of a tick beyond a machine's capacity, and so the highest price.
    pub overload_fen: Fen,
}

/// A machine for each of a job's operations.
#[derive(Clone)]
struct Route {
    cost: Fen,
    /// Each operation's machine and duration.
    work: Vec<(usize, Tick)>,
}

impl Route {
    fn priced_fen(&self, prices: &[f64]) -> f64 {
        let time_fen: f64 = self.work.iter().map(|(machine, ticks)| prices[*machine] * *ticks as f64).sum();
        self.cost as f64 + time_fen
    }
}

/// The price of a tick on each machine, fen.
///
/// # Errors
/// With the reason why the program could not be solved.
pub fn bid_prices(market: Market<'_>) -> Result<Vec<Fen>, String> {
    let mut prices = vec![0.0; market.shop.machines.len()];
    let mut routes: Vec<Vec<Route>> = vec![Vec::new(); market.jobs.len()];

    for _ in 0..ROUNDS_MAX {
        let mut has_grown = false;
        for (job, known) in market.jobs.iter().zip(&mut routes) {
            let best_fen = known.iter().map(|route| route.priced_fen(&prices)).fold(f64::INFINITY, f64::min);
            let route = cheapest_route(market.shop, job, &prices).ok_or("an operation has no mode")?;
            if route.priced_fen(&prices) < best_fen - GAIN_MIN_FEN {
                known.push(route);
                has_grown = true;
            }
        }

        if !has_grown {
            break;
        }
        prices = duals(market, &routes)?;
    }
    Ok(prices.into_iter().map(|fen| fen.round() as Fen).collect())
}

fn cheapest_route(shop: &Shop, job: &Job, prices: &[f64]) -> Option<Route> {
    let cheaper = |a: &Route, b: &Route| a.priced_fen(prices).total_cmp(&b.priced_fen(prices));
    let mut layer = vec![Route { cost: 0, work: Vec::new() }];

    for op in &job.ops {
        let mut next = Vec::new();
        for mode in &op.modes {
            let to = shop.machines[mode.machine].plant;
            let trip_fen = |route: &Route| {
                route.work.last().map_or(0, |(from, _)| shop.transport_cost[shop.machines[*from].plant][to])
            };
            let arrival_fen = |route: &Route| route.priced_fen(prices) + trip_fen(route) as f64;

            let mut route = layer.iter().min_by(|a, b| arrival_fen(a).total_cmp(&arrival_fen(b)))?.clone();
            route.cost += trip_fen(&route) + mode.cost;
            route.work.push((mode.machine, mode.duration));
            next.push(route);
        }
        layer = next;
    }
    layer.into_iter().min_by(cheaper)
}

/// Solves the program over these routes.
fn duals(market: Market<'_>, routes: &[Vec<Route>]) -> Result<Vec<f64>, String> {
    let mut variables = ProblemVariables::new();
    let mut objective = Expression::default();
    let mut loads = vec![Expression::default(); market.capacity.len()];
    let mut choices: Vec<Constraint> = Vec::new();

    for routes in routes {
        let mut total = Expression::default();
        for route in routes {
            let share = variables.add(variable().min(0));
            total += share;
            objective.add_mul(route.cost as f64, share);
            route.work.iter().for_each(|(machine, ticks)| loads[*machine].add_mul(*ticks as f64, share));
        }
        choices.push(total.eq(1));
    }

    let mut limits: Vec<Constraint> = Vec::new();
    for (load, capacity) in loads.into_iter().zip(market.capacity) {
        let overload = variables.add(variable().min(0));
        objective.add_mul(market.overload_fen as f64, overload);
        limits.push((load - overload).leq(*capacity as f64));
    }

    let count = limits.len();
    let solve = move || {
        let problem = variables.minimise(objective).using(good_lp::highs).with_all(limits).with_all(choices);
        let mut model = problem.try_into_inner().map_err(|error| error.to_string())?;
        model.set_option("threads", 1);
        model.set_option("time_limit", TIME_LIMIT_S);

        let solved = model.try_solve().map_err(|status| format!("{status:?}"))?;
        match solved.status() {
            HighsModelStatus::Optimal => Ok(solved.get_solution().dual_rows()[..count].to_vec()),
            status => Err(format!("{status:?}")),
        }
    };

    let duals = run_highs(solve, &|| false)?.unwrap_or_default();
    Ok(duals.into_iter().map(|dual| (-dual).max(0.0)).collect())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::model::{Machine, Mode, Op};

    /// Ten jobs of 60 ticks, which cost 1 fen a tick on the first machine and 3 on the second.
    fn prices(capacity: [Tick; 2]) -> Vec<Fen> {
        let shop =
            Shop { machines: vec![Machine::default(); 2], transport_cost: vec![vec![0]], ..Shop::default() };
        let mode = |machine, cost| Mode { machine, duration: 60, cost, ..Mode::default() };
        let op = Op { modes: vec![mode(0, 60), mode(1, 180)], ..Op::default() };
        let jobs = vec![Job { ops: vec![op], ..Job::default() }; 10];

        bid_prices(Market { shop: &shop, jobs: &jobs, capacity: &capacity, overload_fen: 50 }).unwrap()
    }

    #[test]
    fn a_price_is_what_one_more_tick_would_save() {
        assert_eq!(prices([700, 700]), [0, 0]);
        assert_eq!(prices([330, 700]), [2, 0]);
        assert_eq!(prices([330, 100]), [50, 48]);
    }
}
