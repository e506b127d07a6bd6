//! Reading a member's own work. The caller decides who may.

use super::book::{Book, Record};
use super::fleet::Fleet;
use super::hours::Hours;
use super::order::OwnOrder;
use super::plan::{HORIZON_S, Held, Outlook, Plan, Stage, Task, held_time};
use super::rows;
use super::setups::Setup;
use super::timing::Timing;
use crate::base::features::Feature;
use crate::base::id::{BookingId, MachineId, MemberId};
use crate::base::rounding::div_up;
use crate::base::table::Table;
use crate::base::window::{Window, Windows, ceil_tick, floor_tick};
use crate::orders::booking::Step;
use crate::schedule::line::{Occupation, Phase, Station};
use crate::state::State;
use std::sync::Arc;

/// The step in which [`State::own_cut`] advances, so that views of the plan can be cached.
const CUT_STEP_S: i64 = 900;

/// A member's own orders with their schedule.
pub struct OwnPlan<'a> {
    /// Orders and settings.
    pub book: &'a Book,
    /// The schedule.
    pub plan: &'a Plan,
    pub(super) state: &'a State,
    pub(super) fleet: Fleet<'a>,
    pub(super) timing: Timing<'a>,
}

/// One own order with its schedule.
#[derive(Clone, Copy)]
pub struct OrderView<'a> {
    /// Its index in the book.
    pub index: usize,
    /// As stored.
    pub record: &'a Record,
    /// As stated.
    pub order: &'a OwnOrder,
    /// One task for each step.
    pub route: &'a [Task],
    /// Its forecast.
    pub outlook: Outlook,
    /// Where it stands.
    pub status: OwnStatus,
}

/// Where an own order stands, most urgent first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum OwnStatus {
    /// A step has no place.
    Unplanned,
    /// Planned to complete after its due date.
    Late,
    /// Planned to complete by then.
    OnTime,
    /// On hold.
    Held,
    /// Complete.
    Done,
}

/// A machine's planned time in a period, seconds.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Load {
    /// Own work.
    pub own_s: i64,
    /// Pool work.
    pub pool_s: i64,
    /// Working or lent time with neither.
    pub idle_s: i64,
    /// The idle time that is not lent.
    pub idle_unlent_s: i64,
}

impl OrderView<'_> {
    /// The wait after step `k`, where the plan has that step.
    pub fn wait_s(&self, k: usize) -> i64 {
        self.route[k].wait_s(&self.order.steps[k])
    }

    /// The same for its last step.
    pub fn final_wait_s(&self) -> i64 {
        self.wait_s(self.route.len() - 1)
    }
}

impl State {
    /// The schedules of the members that plan own work.
    pub fn own_plans(&self) -> &Table<MemberId, Arc<Plan>> {
        &self.own.plans
    }

    /// A member's own work. O(steps), so keep the result.
    pub fn own_plan(&self, member: &MemberId) -> Option<OwnPlan<'_>> {
        let (book, plan) = (self.own.books.get(member)?, self.own.plans.get(member)?);
        Some(OwnPlan {
            book,
            plan,
            state: self,
            fleet: self.own_fleet(book),
            timing: self.own_timing(book, plan),
        })
    }

    /// The open own tasks on a machine, by start; None if its plant plans no own work.
    pub fn own_line(&self, station: &Station) -> Option<&Arc<[Held]>> {
        if self.own.books.is_empty() {
            return None;
        }
        self.own.lines.get(&(self.owner_of_station(station)?.clone(), station.id().clone()))
    }

    /// The earliest `cut` for [`held_time`]: own work that starts later is not frozen while a quote is valid.
    pub fn own_cut(&self) -> i64 {
        div_up(self.now + self.policy.freeze_s + self.policy.quote_valid_s + 1, CUT_STEP_S) * CUT_STEP_S
    }

    /// The time on a machine that new pool work should leave to own work.
    pub(crate) fn own_time(&self, station: &Station) -> Windows {
        self.own_line(station).map(|line| held_time(line, station, self.own_cut())).unwrap_or_default()
    }

    /// A machine's planned hours. Without own work, only its lent time is known.
    pub fn machine_load(&self, station: &Station, period: Window) -> Load {
        let working = self.owner_of_station(station).and_then(|member| {
            let m = self.own.books.get(member)?.machine_index(station.id())?;
            Some(self.own.plans.get(member)?.working[m as usize].windows.clone())
        });
        let during = |windows: &Windows| Windows::union(windows.between(period.start, period.end));
        let (working, lent) = (during(&working.unwrap_or_default()), during(&station.open));
        let pool = pool_time(station);
        let unbooked = working.without(pool.iter().copied());
        let own = self.own_line(station).into_iter().flat_map(|line| line.iter().map(|held| held.planned));
        let own = unbooked.without(unbooked.without(own).iter().copied());
        let pool_s = lent.total() - lent.without(pool.iter().copied()).total();
        let all_s = Windows::union(working.iter().chain(lent.iter()).copied()).total();
        let idle_unlent_s = working.without(own.iter().chain(lent.iter()).copied()).total();
        Load { own_s: own.total(), pool_s, idle_s: all_s - own.total() - pool_s, idle_unlent_s }
    }

    pub(super) fn owner_of_station(&self, station: &Station) -> Option<&MemberId> {
        self.plants().get(&station.machine.plant).map(|plant| &plant.member)
    }

    pub(super) fn own_fleet<'a>(&'a self, book: &'a Book) -> Fleet<'a> {
        let station = |id: &MachineId| {
            self.stations()
                .get(id)
                .map(Arc::as_ref)
                .filter(|it| self.owner_of_station(it) == Some(&book.member))
        };
        let assuming =
            book.sites.iter().filter(|site| !site.reports_progress && self.has(Feature::OwnAssumedProgress));

        Fleet {
            assuming: assuming.map(|site| &site.plant).collect(),
            resources: &book.machines,
            stations: book.machines.iter().map(|it| station(&it.id)).collect(),
        }
    }

    /// The pool's time on a machine until now. A running step has paused for it, even if this entry
    /// has removed that work.
    pub(super) fn past_pool_time(&self, machine: &MachineId) -> impl Iterator<Item = Window> {
        let now = floor_tick(self.now);
        let line = self.stations().was(machine).into_iter().flat_map(|station| &station.line);

        let run = move |work: &Occupation| {
            let step = work.operation().and_then(|(id, k)| self.bookings().get(&id)?.steps.get(k as usize));
            let until = step.and_then(Step::pause).map_or(now, |pause| floor_tick(pause.since));
            Window::new(floor_tick(work.start), ceil_tick(work.end).min(until))
        };

        line.filter(|work| work.phase != Phase::Paused).map(run).filter(|past| past.start < past.end)
    }

    pub(super) fn own_timing<'a>(&self, book: &'a Book, plan: &Plan) -> Timing<'a> {
        let pool = |id: &MachineId| {
            let planned = self.stations().get(id).map(|station| pool_time(station)).unwrap_or_default();
            Windows::union(self.past_pool_time(id).chain(planned.iter().copied()))
        };
        let shipment = |&order: &usize| {
            let lot = self.bookings().get(&book.orders[order].purchase?.booking)?;
            lot.is_open().then(|| (order, ceil_tick(lot.order.release.max(lot.created_at))))
        };
        let positions = self.own.positions_of(book);
        let shipments = positions.bought.iter().filter_map(shipment).collect();
        let machines = book.machines.iter().zip(&plan.working);
        let hours =
            machines.map(|(machine, working)| Hours::new(&working.windows, pool(&machine.id))).collect();
        let facts = self.own.facts_of(book);
        let sites = book.sites.iter().filter(|_| facts.has_working_days);

        Timing {
            book,
            calendars: sites.map(|site| self.calendar(&site.plant)).collect(),
            follows_pieces: self.follows_own_pieces(),
            positions,
            facts,
            hours,
            shipments,
            now: self.now,
            was_down: book
                .machines
                .iter()
                .map(|it| self.stations().was(&it.id).is_some_and(|was| was.down.is_some()))
                .collect(),
            is_down: book
                .machines
                .iter()
                .map(|it| self.stations().get(&it.id).is_some_and(|it| it.down.is_some()))
                .collect(),
            is_repair: false,
            plans_pauses: !self.tracks_floor() && !self.has(Feature::OwnStepsFinish),
            tracks_floor: self.tracks_floor(),
        }
    }
}

/// The time that pool work occupies a machine.
pub(super) fn pool_time(station: &Station) -> Windows {
    Windows::union(station.line.iter().map(|o| Window::new(floor_tick(o.start), ceil_tick(o.end))))
}

impl<'a> OwnPlan<'a> {
    /// The order at an index.
    pub fn order(&self, index: usize) -> OrderView<'a> {
        let (record, outlook) = (&*self.book.orders[index], self.plan.outlooks[index]);
        let route = &self.plan.tasks[self.timing.positions.route(index)];
        let is_open = rows::is_open(record, route, &outlook, self.state.now)
            || record.closed_at == 0
                && self.timing.positions.all_runs(index).any(|t| self.plan.tasks[t].is_open());
        let status = match outlook.completes_at {
            _ if !is_open => OwnStatus::Done,
            _ if record.order.is_held() => OwnStatus::Held,
            None => OwnStatus::Unplanned,
            _ if self.state.now > record.order.due && route.last().is_some_and(|it| it.outside.is_away()) => {
                OwnStatus::Late
            }
            Some(end) if end > record.order.due => OwnStatus::Late,
            Some(_) => OwnStatus::OnTime,
        };
        OrderView { index, record, order: &record.order, route, outlook, status }
    }

    /// All orders, oldest first.
    pub fn orders(&self) -> impl Iterator<Item = OrderView<'a>> {
        self.lots().filter(|of| of.record.sub_lot.is_none())
    }

    /// All orders and their sub-lots, as the book has them.
    pub fn lots(&self) -> impl Iterator<Item = OrderView<'a>> {
        (0..self.book.orders.len()).map(|index| self.order(index))
    }

    /// The index of step `k` among the plan's tasks.
    pub fn task_index(&self, of: OrderView<'_>, k: usize) -> usize {
        self.timing.positions.route(of.index).start + k
    }

    /// The running or next step on the machine at an index.
    pub fn first_on(&self, machine: u32) -> Option<(OrderView<'a>, usize)> {
        Some(self.step_of(self.state.own_line(self.station(machine)?)?.first()?.task))
    }

    /// The setup that step `k` can share.
    pub fn setup(&self, of: OrderView<'_>, k: usize) -> Option<Setup<'a>> {
        self.timing.setup(self.task_index(of, k))
    }

    /// Whether step `k` needs tools, or has cycles that do not pause.
    pub fn has_demands(&self, of: OrderView<'_>, k: usize) -> bool {
        self.timing.has_demands(self.task_index(of, k))
    }

    /// The place that step `k` would have as `task` from a time on, if there were no other work.
    pub fn place_alone(&self, of: OrderView<'_>, k: usize, task: &Task, from: i64) -> Option<Window> {
        let demands = self.timing.demands(self.plan, self.task_index(of, k), task.machine?);
        Some(demands.spells(task, from)?.place())
    }

    /// The size of the batches that step `k` gets from the previous one, if they overlap.
    pub fn batch_into(&self, of: OrderView<'_>, k: usize) -> Option<u32> {
        self.timing.batch(self.plan, self.task_index(of, k.checked_sub(1)?), self.task_index(of, k))
    }

    /// The lateness of the open orders, weighted by priority. An unplanned one counts as ending well beyond the horizon.
    pub fn weighted_lateness_s(&self) -> i64 {
        let late_s = |of: OrderView<'_>| {
            of.outlook.completes_at.unwrap_or(floor_tick(self.state.now) + 2 * HORIZON_S) - of.order.due
        };
        self.orders()
            .filter(|of| of.status < OwnStatus::OnTime)
            .map(|of| late_s(of).max(0) * of.order.priority.weight())
            .sum()
    }

    /// The overtime that is planned for late orders, seconds.
    pub fn overtime_s(&self) -> i64 {
        self.plan.working.iter().map(|working| working.overtime.total()).sum()
    }

    /// The order with this number.
    pub fn numbered(&self, number: u32) -> Option<OrderView<'a>> {
        Some(self.order(self.book.position(number)?))
    }

    /// The order with this reference, or else this id. O(orders).
    pub fn find(&self, reference: &str) -> Option<OrderView<'a>> {
        match self.book.orders.iter().position(|record| record.order.reference == reference) {
            Some(index) => Some(self.order(index)),
            None => {
                let lot = self.numbered(BookingId::parse_reported(reference).ok()?.own_number()?)?;
                Some(self.whole_step(lot, 0).0)
            }
        }
    }

    /// A task's order, and its index in the route.
    pub fn step_of(&self, task: u32) -> (OrderView<'a>, usize) {
        let (index, k) = self.timing.positions.locate(task as usize);
        (self.order(index), k)
    }

    /// Whether no repair of pool work may delay step `k`.
    pub fn is_anchored(&self, of: OrderView<'_>, k: usize) -> bool {
        self.timing.is_anchored(self.plan, self.task_index(of, k))
    }

    /// The work that is left of a step now, seconds.
    pub fn left_s(&self, task: &Task) -> i64 {
        match self.timing.hours_of(task).filter(|_| task.stage == Stage::Running) {
            Some(hours) => hours.left_at(task.left_at, task.left_s, task.setup_s, floor_tick(self.state.now)),
            None => task.work_s(),
        }
    }

    /// The machine at an index, unless the member no longer has it.
    pub fn station(&self, machine: u32) -> Option<&'a Station> {
        *self.fleet.stations.get(machine as usize)?
    }

    /// The time in which the machine at an index is expected to stay down.
    pub fn outage(&self, machine: u32) -> Option<Window> {
        self.state.own_outage(self.station(machine)?)
    }

    /// A step as it would be on each machine that can do it.
    pub fn alternatives(&self, of: OrderView<'a>, k: usize) -> impl Iterator<Item = (u32, Task)> {
        (0..self.book.machines.len() as u32).filter_map(move |m| {
            let (task, choice) = (of.route[k], self.fleet.choice(of.order, k, m)?);
            let (setup_s, run_s) = of.order.steps[k].times_s(choice, task.pieces, of.order.quantity);
            let cycle_s = of.order.steps[k].whole_cycle_s(choice, run_s);
            Some((m, Task { machine: Some(m), setup_s, run_s, cycle_s, ..task }))
        })
    }

    /// When an order's material and bought parts are there; None if a booking was cancelled.
    pub fn supplied_at(&self, of: OrderView<'_>) -> Option<i64> {
        self.timing.supplied_at(self.plan, of.index)
    }

    /// The earliest start that the previous step allows step `k` as `task`, if that step has started.
    pub fn after_started_step(&self, of: OrderView<'_>, k: usize, task: &Task) -> Option<i64> {
        let t = self.task_index(of, k);
        let started =
            self.timing.earlier_steps(self.plan, t).filter(|it| self.plan.tasks[*it].stage != Stage::Waiting);

        started.filter_map(|earlier| self.timing.after_step(self.plan, earlier, t, task)).max()
    }

    /// When the pool needs the result of an order's own steps, because its later steps or an order that waits for it are bought.
    pub fn ships_by(&self, of: OrderView<'_>) -> Option<i64> {
        let needs = self.timing.shipments.iter().filter_map(|(order, at)| match *order == of.index {
            true => of.record.final_purchase().map(|_| *at),
            false => self
                .book
                .predecessors(*order)
                .find(|link| link.0 == of.index)
                .map(|(_, lag_s)| at - lag_s - of.final_wait_s()),
        });
        needs.min()
    }

    /// The step that feeds a purchase in mid-route, and when it must end.
    pub fn feeds_purchase(&self, of: OrderView<'_>) -> Option<(usize, i64)> {
        let k = of.record.purchase.filter(|it| it.step_count > 0)?.from_step.checked_sub(1)? as usize;
        Some((k, self.timing.shipments.get(&of.index)? - of.wait_s(k)))
    }

    /// Whether an order is complete only by the plan.
    pub fn is_assumed_done(&self, of: OrderView<'_>) -> bool {
        of.status == OwnStatus::Done
            && rows::is_assumed_done(of.record, of.route, &of.outlook, self.state.now)
    }

    /// The pieces of a run that are done by now, with those that its plant assumes.
    pub fn pieces_by_now(&self, of: OrderView<'_>, k: usize) -> u32 {
        let task = &of.route[k];
        if self.book.assumes_progress(&of.order.plant) {
            task.pieces_by_plan(self.left_s(task))
        } else {
            task.pieces_done()
        }
    }

    /// The first place for a task from a time on that avoids pool work, if there were no other own work.
    pub fn place_beside_pool(&self, task: &Task, mut from: i64) -> Option<Window> {
        let hours = self.timing.hours_of(task)?;
        loop {
            let place = hours.span(from, task.setup_s + task.run_s)?;
            match hours.obstacle(place) {
                Some(pool) => from = pool.end,
                None => return Some(place),
            }
        }
    }

    /// The earliest start that its material, links and earlier steps allow step `k` as `task`.
    pub fn earliest_start(&self, of: OrderView<'_>, k: usize, task: &Task) -> Option<i64> {
        let t = self.task_index(of, k);
        let later = |at: i64, earlier| Some(at.max(self.timing.after_step(self.plan, earlier, t, task)?));
        self.timing.earlier_steps(self.plan, t).try_fold(self.timing.released_at(self.plan, of.index)?, later)
    }

    /// When all pieces are ready for step `k`; None if something before it is unplanned.
    pub fn parts_ready_at(&self, of: OrderView<'_>, k: usize) -> Option<i64> {
        let mut ready = self.timing.released_at(self.plan, of.index)?;
        if of.route[k].has_pieces {
            return Some(ready);
        }

        let (whole, k) = self.whole_step(of, k);
        for earlier in 0..k {
            for (run, at) in
                self.runs(whole, earlier).filter(|(run, at)| run.route[*at].is_open() || earlier + 1 == k)
            {
                ready = ready.max(self.timing.ready_after(self.plan, self.task_index(run, at))?);
            }
        }
        Some(ready)
    }
}
