//! Why an own order is unplanned or late.

use super::plan::{HORIZON_S, Stage, Task};
use super::view::{OrderView, OwnPlan, OwnStatus};
use crate::base::window::{TICK_S, ceil_tick};
use millpool_messages::{Message, msg};

/// Most links of a chain of delays.
const DELAYS_MAX: usize = 20;

/// One link of the chain that delays an order.
#[derive(Clone, Debug)]
pub struct Delay {
    /// The index of the order that waits.
    pub order: usize,
    /// Its step.
    pub step: usize,
    /// When the wait ends.
    pub until: i64,
    /// Who waits for what.
    pub text: Message,
    /// What it waits for.
    pub kind: DelayKind,
}

/// Something that a task waits for: until when, its name, and the task that causes it.
type Wait = (i64, Awaited, Option<usize>);

/// What a step waits for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum DelayKind {
    /// Its machine, which makes another own order.
    Machine,
    /// Pool work on its machine.
    Pool,
    /// A tool that another order needs first.
    Tool,
    /// Its pinned start.
    Pin,
    /// Its machine, which is down or blocked.
    Closed,
    /// An outside step.
    Outside,
    /// Its material.
    Material,
    /// Parts from a booking in the pool.
    Booking,
    /// A linked order.
    Order,
    /// An earlier step.
    Step,
    /// Nothing: its own work takes this long.
    Work,
}

/// The same with its name.
struct Awaited {
    kind: DelayKind,
    name: Message,
}

impl DelayKind {
    fn named(self, name: Message) -> Awaited {
        Awaited { kind: self, name }
    }
}

impl<'a> OwnPlan<'a> {
    /// The orders that have become late, later or unplanned, each as it was and as it is.
    pub fn delayed_since<'b>(
        &self,
        before: &OwnPlan<'b>,
    ) -> impl Iterator<Item = (OrderView<'b>, OrderView<'a>)> {
        let late = self.orders().filter(|of| of.status < OwnStatus::OnTime);
        let pairs = late.filter_map(|of| Some((before.numbered(of.record.number)?, of)));

        pairs.filter(|(was, of)| was.outlook.completes_at.is_some_and(|end| of.outlook.ends_after(end)))
    }

    /// When an order would be complete if step `k` got its parts at a time, and it and later steps took the free gaps of the plan.
    pub fn completion_from(&self, of: OrderView<'a>, k: usize, parts_at: i64) -> Option<i64> {
        (k..of.route.len()).filter(|k| of.route[*k].is_open()).try_fold(ceil_tick(parts_at), |ready, k| {
            let ends = self.alternatives(of, k).filter_map(|(_, task)| self.end_in_gap(of, &task, ready));
            Some((ends.min()? + of.wait_s(k)).max(of.route[k].outside.expected_at))
        })
    }

    fn end_in_gap(&self, of: OrderView<'_>, task: &Task, from: i64) -> Option<i64> {
        let line = self.state.own_line(self.station(task.machine?)?)?;
        let mut place = self.place_beside_pool(task, from)?;

        for next in
            line.iter().filter(|held| self.step_of(held.task).0.index != of.index && held.planned.end > from)
        {
            if place.end <= next.latest.start {
                break;
            }
            place = self.place_beside_pool(task, next.planned.end)?;
        }
        Some(place.end)
    }

    /// Why an order is unplanned; None if it is not.
    pub fn cause(&self, of: OrderView<'_>) -> Option<Message> {
        (of.status == OwnStatus::Unplanned).then_some(())?;
        if let Some(booking) = of.record.bookings().find(|id| self.state.lacks_plant(*id)) {
            return Some(msg!(
                "own-cause-no-plant",
                "It waits for {booking}, which no plant can take now; wait, or cancel that booking",
                booking
            ));
        }

        let step =
            self.whole_route(of).iter().position(|task| task.stage != Stage::Done && task.start == 0)?;
        let mut bookings = of.order.links.iter().filter_map(|link| link.booking);
        let mut linked = self.book.predecessors(of.index).map(|(other, _)| self.order(other));
        let (work_s, days) = (of.route[step].work_s(), HORIZON_S / 86_400);
        Some(if let Some(booking) = bookings.find(|id| self.plan.arrival(*id).is_none()) {
            msg!(
                "own-cause-cancelled",
                "It waits for {booking}, which was cancelled; remove or replace the link",
                booking
            )
        } else if let Some(other) = linked.find(|other| other.outlook.completes_at.is_none()) {
            match other.status {
                OwnStatus::Held => msg!(
                    "own-cause-held",
                    "It waits for {other}, which is on hold",
                    other = other.order.reference
                ),
                _ => msg!(
                    "own-cause-link",
                    "It waits for {other}, which is unplanned",
                    other = other.order.reference
                ),
            }
        } else if self.parts_ready_at(of, step) >= Some(self.plan.rolled_at + HORIZON_S) {
            msg!(
                "own-cause-not-ready",
                "Its material or parts are not ready within the {days} days that are planned",
                days
            )
        } else if let Some(cause) = self.unmet_demand(of, step) {
            cause
        } else if let Some(station) = of.route[step].machine.and_then(|m| self.station(m)) {
            msg!(
                "own-cause-horizon",
                "Step {number} takes {hours} h, and {machine} has no such time left in the next {days} days; check its times, \
                 add shifts or machines, or buy it from the pool",
                number = of.order.step_number(step),
                hours = (work_s + 3599) / 3600,
                machine = station.machine.name,
                days
            )
        } else {
            msg!(
                "own-cause-machine",
                "No machine can do step {number}; add one to its group, or change the step",
                number = of.order.step_number(step)
            )
        })
    }

    /// Why step `k` could not run even in an empty plant, if its tools or its cycle are to blame.
    fn unmet_demand(&self, of: OrderView<'_>, k: usize) -> Option<Message> {
        let number = of.order.step_number(k);
        let needs = &of.order.steps[k].needs;
        for name in needs.iter().map(|need| &need.resource) {
            let tool = self.book.find_tool(&of.order.plant, name).ok().map(|at| &self.book.tools[at]);
            match tool.map(|tool| tool.units) {
                None => {
                    return Some(msg!(
                        "own-cause-no-tool",
                        "Step {number} needs {name}, which the plant does not have; add that resource, or correct its name",
                        number,
                        name
                    ));
                }
                Some(0) => {
                    return Some(msg!(
                        "own-cause-no-units",
                        "Step {number} needs {name}, which has no units; enter how many there are",
                        number,
                        name
                    ));
                }
                Some(_) => {}
            }
        }

        let task = Some(of.route[k]).filter(|task| task.machine.is_some())?;
        let fits = |cycle_s| {
            self.place_alone(of, k, &Task { cycle_s, run_s: cycle_s, ..task }, self.state.now).is_some()
        };
        if !fits(TICK_S) {
            let name = needs.iter().map(|need| need.resource.as_str()).collect::<Vec<_>>().join(", ");
            return needs.first().map(|_| msg!("own-cause-tool-shifts", "Step {number} needs {name}, whose shifts never meet those of its machine; change the shifts", number, name));
        }

        let minutes = task.cycle_s / 60;
        (!fits(task.cycle_s)).then(|| msg!("own-cause-cycle", "A cycle of step {number} takes {minutes} min without a pause, and fits in no shift; give the machine longer shifts or overtime", number, minutes))
    }

    /// What a planned order waits for, from its last step backwards.
    pub fn delays(&self, of: OrderView<'_>) -> Vec<Delay> {
        let (mut chain, mut next) = (Vec::new(), self.last_task(of.index));
        if let (Some(bought), Some(until)) = (of.record.final_purchase(), of.outlook.completes_at) {
            let what = DelayKind::Booking.named(msg!(
                "own-wait-booking",
                "the parts from {booking}",
                booking = bought.booking
            ));
            chain.push(self.delay(of.index, bought.from_step as usize, until, &what));
        }
        let last = of.route.len() - 1;
        if let Some(window) = self.outside(of, last).and_then(|it| it.window).filter(|_| next.is_none()) {
            let what = DelayKind::Outside.named(msg!(
                "own-wait-outside",
                "the outside step {name}",
                name = of.order.steps[last].outside_step_left()
            ));
            chain.push(self.delay(of.index, last, window.end, &what));
        }

        while let Some(t) =
            next.filter(|t| self.plan.tasks[*t].stage == Stage::Waiting && chain.len() < DELAYS_MAX)
        {
            let waits = self
                .waits_for_tools(t)
                .into_iter()
                .chain(self.waits_for_machine(t))
                .chain(self.waits_for_parts(t));
            let binding =
                waits.filter(|(until, ..)| (self.state.now + 1..=self.plan.tasks[t].start).contains(until));
            let Some((until, what, cause)) = binding.max_by_key(|(until, ..)| *until) else { break };
            let (order, step) = self.timing.positions.locate(self.timing.positions.whole_task(t));
            chain.push(self.delay(order, step, until, &what));
            next = cause;
        }
        if let Some(t) = next.filter(|_| chain.len() < DELAYS_MAX) {
            let (of, step) = self.step_of(self.timing.positions.whole_task(t) as u32);
            let task = &self.plan.tasks[t];
            if let Some(station) = task.machine.and_then(|m| self.station(m))
                && let Some(outage) = self.state.own_outage(station)
            {
                let what = DelayKind::Closed.named(msg!(
                    "own-wait-closed",
                    "{machine}, which is down or blocked",
                    machine = station.machine.name
                ));
                chain.push(self.delay(of.index, step, outage.end, &what));
                return chain;
            }

            let text = msg!(
                "own-delay-work",
                "Step {number} of {reference} waits for nothing, and takes {minutes} min of working time",
                number = of.order.step_number(step), reference = of.order.reference, minutes = task.work_s() / 60; work_s = task.work_s()
            );
            chain.push(Delay { order: of.index, step, until: task.end, text, kind: DelayKind::Work });
        }
        chain
    }

    /// What keeps step `k` from its pinned start.
    pub(crate) fn pin_obstacle(&self, of: OrderView<'_>, k: usize) -> Message {
        let t = self.timing.positions.route(of.index).start + k;
        let last = |waits: Vec<Wait>| {
            waits.into_iter().filter(|wait| wait.0 > of.route[k].pinned_start).max_by_key(|wait| wait.0)
        };
        let wait = last(self.waits_for_parts(t))
            .or_else(|| last(self.waits_for_machine(t)))
            .or_else(|| last(self.waits_for_tools(t)));
        wait.map_or_else(
            || msg!("own-wait-shift", "enough working time on its machine"),
            |(_, what, _)| what.name,
        )
    }

    fn delay(&self, order: usize, step: usize, until: i64, what: &Awaited) -> Delay {
        let reference = &self.book.orders[order].order.reference;
        let text = msg!(
            "own-delay",
            "Step {number} of {reference} waits for {what}",
            number = self.book.orders[order].order.step_number(step),
            reference,
            what = what.name
        );
        Delay { order, step, until, text, kind: what.kind }
    }

    fn last_task(&self, order: usize) -> Option<usize> {
        let placed = |t: &usize| self.plan.tasks[*t].is_open() && self.plan.tasks[*t].start != 0;
        self.timing.positions.all_runs(order).filter(placed).max_by_key(|t| self.plan.tasks[*t].end)
    }

    fn waits_for_parts(&self, t: usize) -> Vec<Wait> {
        let ((of, _), task) = (self.step_of(t as u32), &self.plan.tasks[t]);
        let mut waits = vec![
            (
                ceil_tick(of.order.release),
                DelayKind::Material.named(msg!("own-wait-material", "its material")),
                None,
            ),
            (task.pinned_start, DelayKind::Pin.named(msg!("own-wait-pin", "its pinned start")), None),
        ];
        for (booking, lag_s) in
            of.order.links.iter().filter_map(|link| Some((link.booking?, i64::from(link.lag_s))))
        {
            let what =
                DelayKind::Booking.named(msg!("own-wait-booking", "the parts from {booking}", booking));
            waits.extend(self.plan.arrival(booking).map(|at| (at + lag_s, what, None)));
        }
        for (index, lag_s) in self.book.predecessors(of.index) {
            let other = self.order(index);
            let what = DelayKind::Order.named(msg!(
                "own-wait-order",
                "order {other}",
                other = other.order.reference
            ));
            waits.extend(other.outlook.completes_at.map(|at| (at + lag_s, what, self.last_task(index))));
        }
        for earlier in self.timing.earlier_steps(self.plan, t) {
            let (whole, k) = self.step_of(self.timing.positions.whole_task(earlier) as u32);
            let bought = whole.record.purchase.filter(|_| whole.route[k].stage == Stage::Bought);
            let what = match (bought, whole.order.steps[k].outside_step_left()) {
                (Some(bought), _) => DelayKind::Booking.named(msg!(
                    "own-wait-booking",
                    "the parts from {booking}",
                    booking = bought.booking
                )),
                (_, "") => DelayKind::Step.named(msg!(
                    "own-wait-step",
                    "step {number}",
                    number = whole.order.step_number(k)
                )),
                (_, name) => {
                    DelayKind::Outside.named(msg!("own-wait-outside", "the outside step {name}", name))
                }
            };
            let cause = self.plan.tasks[earlier].is_open().then_some(earlier);
            waits.extend(self.timing.after_step(self.plan, earlier, t, task).map(|at| (at, what, cause)));
        }
        waits
    }

    /// For each of a task's tools, the task that returns it last before its start.
    fn waits_for_tools(&self, t: usize) -> Vec<Wait> {
        let mut waits = Vec::new();

        for name in self.timing.step(t).needs.iter().map(|need| &need.resource) {
            let tool = self.timing.tool_index(t, name);
            let holders = self.plan.sequence.iter().map(|other| *other as usize).filter_map(|other| {
                let need = self.timing.step(other).needs.iter().find(|need| need.resource == *name)?;
                let task = &self.plan.tasks[other];
                let until = if need.is_setup_only { task.start + task.first_setup_s() } else { task.end };
                let is_ahead = (task.start + 1..=self.plan.tasks[t].start).contains(&until);
                (is_ahead && self.timing.tool_index(other, name) == tool).then_some((until, other))
            });

            if let Some((until, holder)) = holders.max() {
                let other = &self.step_of(holder as u32).0.order.reference;
                waits.push((
                    until,
                    DelayKind::Tool.named(msg!(
                        "own-wait-tool",
                        "{name}, which {other} needs first",
                        name,
                        other
                    )),
                    Some(holder),
                ));
            }
        }
        waits
    }

    fn waits_for_machine(&self, t: usize) -> Vec<Wait> {
        let task = &self.plan.tasks[t];
        let Some(station) = task.machine.and_then(|m| self.station(m)) else { return Vec::new() };
        let (machine, mut waits) = (&station.machine.name, Vec::new());
        let line = self.state.own_line(station).map_or(&[][..], |line| line);
        if let Some(ahead) = line[..line.partition_point(|held| held.planned.start < task.start)].last() {
            let other = &self.step_of(ahead.task).0.order.reference;
            let what = DelayKind::Machine.named(msg!(
                "own-wait-machine",
                "{machine}, which is making {other}",
                machine,
                other
            ));
            waits.push((ahead.planned.end, what, Some(ahead.task as usize)));
        }
        if let Some(pool) = station.line.iter().rfind(|o| o.end <= task.start) {
            waits.push((
                pool.end,
                DelayKind::Pool.named(msg!("own-wait-pool", "pool work on {machine}", machine)),
                None,
            ));
        }
        let closed = station
            .blocks
            .iter()
            .map(|block| block.window.end)
            .chain(self.state.own_outage(station).map(|outage| outage.end));
        if let Some(until) = closed.filter(|end| *end <= task.start).max() {
            waits.push((
                until,
                DelayKind::Closed.named(msg!(
                    "own-wait-closed",
                    "{machine}, which is down or blocked",
                    machine
                )),
                None,
            ));
        }
        waits
    }
}
