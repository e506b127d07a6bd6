//! The open orders as planned, against first come, first served.

use super::{Problem, first_come};
use crate::view::View;
use millpool_alliance::{Booking, BookingId, State, TICK_S, price};
use millpool_solver::{self as solver, Assignment};
use std::collections::{BTreeMap, BTreeSet};

/// What a plan means for the work that has not started.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Measures {
    /// Orders that end after their promise.
    pub orders_after_promise: u32,
    /// Orders that end after their due date.
    pub orders_after_due: u32,
    /// The total time by which they do, seconds.
    pub after_due_s: i64,
    /// Changeover time, seconds.
    pub changeover_s: i64,
    /// Machining, setups, changeovers, supplies and transport, fen.
    pub cost_fen: i64,
    /// The sum of the orders' times from now, or from a later release, to their end, seconds.
    pub flow_s: i64,
}

/// Two plans for the same orders.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Comparison {
    /// The scheduled orders with work that has not started.
    pub orders: u32,
    /// Those for which the baseline finds no time. Neither plan's measures include them.
    pub orders_unplaced: u32,
    /// The current plan.
    pub planned: Measures,
    /// The baseline.
    pub first_come: Measures,
}

impl Comparison {
    /// Plans the optimiser's problem in order of booking, and measures both plans. None if `stop` returns true first.
    ///
    /// # Errors
    /// If the solver rejects either plan, which is a bug.
    pub fn of(state: &State, stop: impl Fn() -> bool) -> Result<Option<Comparison>, solver::Refusal> {
        let state = View::of(state);
        let mut problem = Problem::build(state);

        // The baseline may need time after the last promise. Emissions would only slow its search.
        problem.instance.shop = problem.pool.shop.clone();
        problem.instance.shop.transport_carbon.clear();
        for machine in &mut problem.instance.shop.machines {
            machine.setup_carbon_per_tick = 0;
        }
        for mode in problem.instance.jobs.iter_mut().flat_map(|job| &mut job.ops).flat_map(|op| &mut op.modes)
        {
            mode.carbon = 0;
        }

        let Some(baseline) = first_come::plan(&problem.instance, &problem.incumbent, stop)? else {
            return Ok(None);
        };
        let unplaced: BTreeSet<BookingId> =
            baseline.rejected.iter().map(|job| problem.jobs[*job].0.whole()).collect();
        let lots = (0..problem.jobs.len()).filter_map(|job| problem.compared_lot(state, job));
        let orders: BTreeSet<BookingId> = lots.map(|lot| lot.id.whole()).collect();

        Ok(Some(Comparison {
            orders: orders.len() as u32,
            orders_unplaced: unplaced.len() as u32,
            planned: problem.measure(state, &problem.incumbent, &unplaced)?,
            first_come: problem.measure(state, &baseline, &unplaced)?,
        }))
    }
}

impl Problem {
    /// The lot of a job, unless it is an hourly slot or waits for a repair.
    fn compared_lot<'a>(&self, state: View<'a>, job: usize) -> Option<&'a Booking> {
        let lot: &Booking = state.bookings().get(&self.jobs.get(job)?.0)?;
        (lot.completes_at().is_some() && !lot.order.is_slot()).then_some(lot)
    }

    fn measure(
        &self,
        state: View<'_>,
        plan: &solver::Plan,
        left_out: &BTreeSet<BookingId>,
    ) -> Result<Measures, solver::Refusal> {
        let lines = solver::Lines::from_plan(&self.instance, plan)?;
        let mut measures = Measures::default();
        let mut after_promise = BTreeSet::new();
        let mut after_due_s = BTreeMap::new();
        let mut flow_s = BTreeMap::new();

        for route in plan.assignments.chunk_by(|a, b| a.job == b.job) {
            let lot = self.compared_lot(state, route[0].job);
            let Some(lot) = lot.filter(|lot| !left_out.contains(&lot.id.whole())) else { continue };

            measures.cost_fen += self.route_fen(state, lot, route);
            for at in route {
                let line = lines.on(at.machine);
                let changeover_s = line[line.partition_point(|other| other.start < at.start)].setup * TICK_S;
                measures.changeover_s += changeover_s;
                measures.cost_fen += self.pool.station(at.machine).changeover_fen(changeover_s);
            }

            let end = self.pool.second(route[route.len() - 1].end) + lot.order.final_wait_s();
            let longest_s = flow_s.entry(lot.id.whole()).or_insert(0);
            *longest_s = (end - lot.order.release.max(state.now())).max(*longest_s);
            if end > lot.promise.by {
                after_promise.insert(lot.id.whole());
            }
            if end > lot.order.due {
                let worst_s = after_due_s.entry(lot.id.whole()).or_insert(0);
                *worst_s = (end - lot.order.due).max(*worst_s);
            }
        }

        Ok(Measures {
            orders_after_promise: after_promise.len() as u32,
            orders_after_due: after_due_s.len() as u32,
            after_due_s: after_due_s.values().sum(),
            flow_s: flow_s.values().sum(),
            ..measures
        })
    }

    /// The cost of a job's route without changeovers. A mode's cost would include the optimiser's charge for changing plant.
    fn route_fen(&self, state: View<'_>, lot: &Booking, route: &[Assignment]) -> i64 {
        let shop = &self.instance.shop;
        let mut from = self.instance.jobs[route[0].job].origin;
        let mut total_fen = 0;

        for at in route {
            let operation = self.jobs[at.job].1 + at.op;
            let machine = &self.pool.station(at.machine).machine;
            total_fen += price::reckon(&lot.order.route[operation], lot.order.quantity, machine).cost_fen;
            total_fen += state.supplies_fen_at(lot, operation, &machine.plant).unwrap_or(0);

            let to = shop.machines[at.machine].plant;
            total_fen += from.map_or(0, |from| shop.transport_cost[from][to]);
            from = Some(to);
        }
        total_fen
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use millpool_alliance::Order;
    use millpool_alliance::registry::MachineClass;
    use millpool_alliance::sample::*;

    const TUESDAY: i64 = EIGHT + DAY;

    fn compare(alliance: &Alliance) -> Comparison {
        Comparison::of(&alliance.state, || false).unwrap().unwrap()
    }

    fn one_mill(windows: &[(i64, i64)]) -> Alliance {
        let mut alliance = Alliance::with(Vec::new());
        alliance.lend(machine("mill", "ya-1", MachineClass::Mill), windows);
        alliance
    }

    /// The earlier order is planned last, which leaves the first hour to an urgent one.
    fn with_urgent_order() -> Alliance {
        let mut alliance = one_mill(&[(TUESDAY, TUESDAY + DAY)]);
        alliance.book_mill("a", 120, "mill", TUESDAY + HOUR);

        let urgent = Order { due: TUESDAY + HOUR, ..order(vec![operation(MachineClass::Mill, "a", 60)]) };
        alliance.book(urgent, &[("mill", TUESDAY)]);
        alliance
    }

    #[test]
    fn an_urgent_order_waits_its_turn_and_lateness_is_not_money() {
        let alliance = with_urgent_order();
        let flow_s = 2 * (TUESDAY - alliance.state.now()) + 4 * HOUR;
        let planned = Measures { cost_fen: 3 * 36_000, flow_s, ..Measures::default() };
        let first_come = Measures {
            orders_after_promise: 1,
            orders_after_due: 1,
            after_due_s: 2 * HOUR,
            flow_s: flow_s + HOUR,
            ..planned
        };

        let found = compare(&alliance);
        assert_eq!(found, Comparison { orders: 2, orders_unplaced: 0, planned, first_come });
    }

    #[test]
    fn frozen_work_stays_in_both_plans() {
        let mut alliance = with_urgent_order();
        alliance.tick(TUESDAY - 90 * MINUTE);

        let found = compare(&alliance);
        assert_eq!((found.orders, found.first_come), (2, found.planned));
    }

    #[test]
    fn an_order_without_a_place_is_left_out_of_both_plans() {
        let mut alliance = one_mill(&[(TUESDAY, TUESDAY + 2 * HOUR), (TUESDAY + DAY, TUESDAY + DAY + HOUR)]);
        alliance.book_mill("a", 60, "mill", TUESDAY + DAY);
        alliance.book_mill("a", 120, "mill", TUESDAY);

        let flow_s = TUESDAY + HOUR - alliance.state.now();
        let first_come = Measures { cost_fen: 36_000, flow_s, ..Measures::default() };
        let planned = Measures { flow_s: flow_s + DAY, ..first_come };
        let found = compare(&alliance);
        assert_eq!(found, Comparison { orders: 2, orders_unplaced: 1, planned, first_come });
    }

    #[test]
    fn a_stopped_comparison_has_no_partial_result() {
        assert_eq!(Comparison::of(&with_urgent_order().state, || true), Ok(None));
    }

    #[test]
    fn an_empty_alliance_has_nothing_to_compare() {
        assert_eq!(compare(&Alliance::with(Vec::new())), Comparison::default());
    }
}
