//! The replay's input: the demo's alliance, with random arrivals of its orders and random breakdowns.

use super::own_jobs::{self, OwnJob};
use super::percent;
use super::reality::{Fate, Fates};
use super::time_errors::TimeErrors;
use crate::args::{OwnWork, Reports};
use crate::direct::{self, START_S};
use crate::overtime;
use millpool_alliance::offer::Offer;
use millpool_alliance::window::floor_tick;
use millpool_alliance::{MachineId, Order, Refusal, State, Window, Windows};
use millpool_demo::alliance::{Alliance, Blueprint, DAY_S, TIME_ZONE, wishes};
use millpool_scheduler_store::wire::{booking, registry};
use rand::{RngExt as _, SeedableRng as _, rngs::StdRng};
use std::collections::BTreeMap;
use std::ops::RangeInclusive;
use std::sync::Arc;

/// Own jobs keep arriving at short notice for this long after the last order. Later ones are known from the start.
const OWN_TAIL_S: i64 = 5 * DAY_S;
/// Machines are lent for this long after the last arrival, so that every accepted order can finish.
const DRAIN_DAYS: i64 = 21;
/// A buyer accepts a promise up to this long after the due date, seconds.
const PATIENCE_S: i64 = 3 * DAY_S;
/// The default mean time between a machine's breakdowns.
const BREAKDOWN_DAYS: u32 = 21;
/// Length of a breakdown, hours.
const BREAKDOWN_HOURS: RangeInclusive<i64> = 2..=12;

/// What every policy faces at one demand.
pub(super) struct Scenario {
    /// The alliance before the first order.
    pub(super) empty: State,
    /// When orders arrive and utilisation is measured.
    pub(super) period: Window,
    /// The period without its warm-up.
    pub(super) measured: Window,
    /// Orders with their arrival times.
    pub(super) orders: Vec<(i64, Arc<Order>)>,
    pub(super) breakdowns: Vec<(MachineId, Window)>,
    pub(super) fates: Fates,
    /// How long plants work beyond their lent time to finish an operation, seconds.
    pub(super) free_overrun_s: i64,
    pub(super) reports: Reports,
    pub(super) own_work: OwnWork,
    /// The own work that is not known from the start.
    pub(super) own_jobs: Vec<OwnJob>,
    /// Each machine's offer without its exceptions.
    pub(super) shifts: BTreeMap<MachineId, Offer>,
    alliance: Alliance,
    /// Each machine's staffed time that its plant does not need.
    lent: Vec<Windows>,
}

/// The time of all machines in a period, seconds.
pub(super) struct Hours {
    pub(super) staffed_s: i64,
    /// What the plants' own work takes of it, at stated times.
    pub(super) own_s: i64,
}

impl Scenario {
    /// Orders come to `demand` percent of the staffed hours. A higher demand adds orders and changes nothing else.
    pub(super) fn new(seed: u64, machines: usize, weeks: i64, demand: u32) -> Result<Scenario, Refusal> {
        let alliance = Alliance::new(Blueprint {
            machines,
            days: 7 * weeks + DRAIN_DAYS,
            ..Blueprint::demo(seed, START_S)
        });
        let period = Window::new(START_S, START_S + 7 * weeks * DAY_S);
        let mut scenario = Scenario {
            empty: direct::register(&alliance)?,
            period,
            measured: period,
            orders: Vec::new(),
            breakdowns: Vec::new(),
            fates: Fates::new(),
            free_overrun_s: 0,
            reports: Reports::Guesses,
            own_work: OwnWork::Fixed,
            own_jobs: Vec::new(),
            shifts: BTreeMap::new(),
            alliance: alliance.clone(),
            lent: Vec::new(),
        };
        let mut random = StdRng::seed_from_u64(!seed);
        scenario.read_shifts(&alliance)?;
        scenario.draw_breakdowns(&mut random, BREAKDOWN_DAYS, period.end);
        scenario.draw_orders(&mut random, &alliance, demand)?;
        Ok(scenario)
    }

    /// Lets the plants announce their own work at short notice. This replaces the empty state.
    pub(super) fn announce_own_work(
        &mut self,
        own_work: OwnWork,
        errors: &TimeErrors,
    ) -> Result<(), Refusal> {
        self.own_jobs = own_jobs::take_from(&mut self.alliance, self.period.end + OWN_TAIL_S, errors);
        (self.own_work, self.empty) = (own_work, direct::register(&self.alliance)?);
        self.orders.retain(|_| own_work != OwnWork::Alone);
        Ok(())
    }

    /// Replaces the breakdowns with one of each machine every `days` on average, or with none for 0. They continue after the last
    /// order has arrived, so that it runs the same risk as the first.
    pub(super) fn redraw_breakdowns(&mut self, days: u32) {
        self.breakdowns.clear();
        if days > 0 {
            let mut random = StdRng::seed_from_u64(self.seed() ^ 0x646f_776e);
            self.draw_breakdowns(&mut random, days, self.end_s());
        }
    }

    /// Adds the offers of paid overtime to the empty state.
    pub(super) fn offer_overtime(&mut self) -> Result<(), Refusal> {
        overtime::offers(&self.alliance)
            .into_iter()
            .try_for_each(|offer| direct::lend_overtime(&mut self.empty, offer))
    }

    pub(super) fn fate(&self, order: &Order) -> &Fate {
        &self.fates[&order.reference]
    }

    pub(super) fn seed(&self) -> u64 {
        self.alliance.blueprint.seed
    }

    /// The own orders whose material arrives in the measured weeks, with their indices.
    pub(super) fn measured_own_orders(&self) -> impl Iterator<Item = (usize, &OwnJob)> {
        let orders = self.own_jobs.iter().enumerate().filter(|_| self.own_work != OwnWork::Blocks);
        orders.filter(|(_, job)| (self.measured.start..self.measured.end).contains(&job.release()))
    }

    /// Own work plus `work_s`, as a percentage of the staffed hours.
    pub(super) fn utilisation(&self, work_s: i64) -> f64 {
        let hours = self.hours_in(self.period);
        percent(hours.own_s + work_s, hours.staffed_s)
    }

    pub(super) fn hours_in(&self, period: Window) -> Hours {
        let staffed_s = self.shifts.values().map(|shift| open_s(&shift.open, period)).sum();
        let lent_s: i64 = self.lent.iter().map(|lent| open_s(lent, period)).sum();

        Hours { staffed_s, own_s: staffed_s - lent_s }
    }

    /// When the last machine closes.
    pub(super) fn end_s(&self) -> i64 {
        self.period.end + DRAIN_DAYS * DAY_S
    }

    fn read_shifts(&mut self, alliance: &Alliance) -> Result<(), Refusal> {
        for offer in &alliance.offers {
            let mut lent = registry::read_offer(offer.clone())?;
            let mut staffed = Offer { except: Vec::new(), ..lent.clone() };
            lent.expand(TIME_ZONE)?;
            staffed.expand(TIME_ZONE)?;

            self.lent.push(lent.open);
            self.shifts.insert(staffed.machine.clone(), staffed);
        }
        Ok(())
    }

    fn draw_breakdowns(&mut self, random: &mut StdRng, days: u32, until: i64) {
        for station in self.empty.stations().values() {
            let mut up = self.period.start;
            loop {
                let exponential = -(1.0 - random.random::<f64>()).ln();
                let down = floor_tick(up + (exponential * (i64::from(days) * DAY_S) as f64) as i64);
                if down >= until {
                    break;
                }
                up = down + 3600 * random.random_range(BREAKDOWN_HOURS);
                self.breakdowns.push((station.id().clone(), Window::new(down, up)));
            }
        }
    }

    fn draw_orders(&mut self, random: &mut StdRng, alliance: &Alliance, demand: u32) -> Result<(), Refusal> {
        let mut left_s = self.hours_in(self.period).staffed_s * i64::from(demand) / 100;
        // One wish per hour is more than enough: the average order takes about five.
        for wish in wishes(alliance, 1 + left_s as usize / 3600) {
            let at = floor_tick(random.random_range(self.period.start..self.period.end));
            // With a start of 0, the order is released on arrival.
            let mut order = booking::read_client_order(wish.order(0, at))?;
            order.deadline.get_or_insert(order.due + PATIENCE_S);
            left_s -= order_standard_s(&order);
            self.orders.push((at, Arc::new(order)));
            if left_s <= 0 {
                break;
            }
        }
        Ok(())
    }
}

/// Setup and run time of an operation at nominal speed, seconds.
pub(super) fn standard_s(order: &Order, operation: usize) -> i64 {
    let operation = &order.route[operation];
    operation.setup_s + operation.run_s_per_lot + operation.piece_ms() * order.quantity / 1000
}

/// The same for a whole order.
pub(super) fn order_standard_s(order: &Order) -> i64 {
    (0..order.route.len()).map(|operation| standard_s(order, operation)).sum()
}

/// Open time within `period`, seconds.
pub(super) fn open_s(open: &Windows, period: Window) -> i64 {
    open.between(period.start, period.end).map(|window| window.length()).sum()
}
