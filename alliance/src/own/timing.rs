//! What the times of a step depend on: earlier steps and orders, its pace and the clock.

use super::book::{Book, Purchase};
use super::facts::Facts;
use super::hours::Hours;
use super::order::{OwnStep, batch_size};
use super::plan::{Plan, Stage, Task};
use super::positions::Positions;
use crate::base::window::{TICK_S, Window, ceil_tick, floor_tick};
use crate::capacity::calendar::Calendar;
use crate::shopfloor::pace::{OVERDUE_S, Pace};
use std::collections::BTreeMap;
use std::sync::Arc;

/// A start or finish that is this late without a report moves the plan.
const GRACE_S: i64 = 1800;
/// How often the working time is extended to the horizon.
pub(super) const ROLL_S: i64 = 86_400;

/// Why times are derived again.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Trigger {
    /// Pool work was booked or moved. Nothing else changes, so that its effect can be judged.
    Pool,
    /// The member has changed or replanned its work.
    Member,
    /// Something was reported, or time has passed.
    Events,
}

/// The fixed inputs of a pass.
pub(super) struct Timing<'a> {
    pub(super) book: &'a Book,
    pub(super) positions: Arc<Positions>,
    pub(super) facts: Arc<Facts>,
    /// By machine.
    pub(super) hours: Vec<Hours>,
    /// By machine: it was down until this entry, even if for longer than expected.
    pub(super) was_down: Vec<bool>,
    /// By machine.
    pub(super) is_down: Vec<bool>,
    /// The planner has timed the queues, own work included.
    pub(super) is_repair: bool,
    /// By bought order: when its booking expects the workpieces.
    pub(super) shipments: BTreeMap<usize, i64>,
    pub(super) now: i64,
    /// An overdue step is assumed to need more time.
    pub(super) tracks_floor: bool,
    /// A waiting step that is delayed into pool work keeps its turn, and pauses for that work.
    pub(super) plans_pauses: bool,
    /// A running step waits for the pieces that it has not received.
    pub(super) follows_pieces: bool,
    /// By site, if any step waits for working days.
    pub(super) calendars: Vec<Arc<Calendar>>,
}

/// A running task's pace at a time. Time in which it has paused for pool work does not count.
pub(super) fn pace_of(task: &Task, step: &OwnStep, hours: &Hours, at: i64) -> Pace {
    let per_cycle = step
        .choices
        .iter()
        .filter_map(|choice| choice.pieces_per_cycle)
        .fold(step.pieces_per_cycle, u32::max);

    Pace {
        setup_s: task.first_setup_s(),
        run_s: task.run_s,
        pieces: task.pieces.max(1).into(),
        worked_s: (task.worked_s + hours.free_s(task.left_at, at) - hours.free_s(at, task.left_at)).max(0),
        per_cycle: per_cycle.max(1).into(),
        has_waited: false,
        named_before_s: (hours.offset(task.named_end) - hours.offset(at)).max(0),
    }
}

/// For each transfer batch from one task to the next: the first task's work after it, and the second's work before it.
pub(super) fn handovers(from: &Task, to: &Task, batch: u32) -> impl Iterator<Item = (i64, i64)> {
    let share =
        |task: &Task, pieces: u32| floor_tick(task.run_s * i64::from(pieces) / i64::from(task.pieces.max(1)));
    let in_stock = to.pieces.saturating_sub(from.pieces);
    // The pieces before a rest's own go to its step's first run.
    let taken = if to.is_rest { from.pieces.saturating_sub(to.pieces) } else { 0 };

    (taken - taken % batch..from.pieces.max(1)).step_by(batch as usize).map(move |made| {
        let before_s = if made <= taken {
            0
        } else {
            to.first_setup_s() + share(to, in_stock + made - taken).min(to.run_s - TICK_S)
        };
        (share(from, from.pieces.saturating_sub(made + batch)), before_s)
    })
}

impl Timing<'_> {
    pub(super) fn step(&self, task: usize) -> &OwnStep {
        let (o, k) = self.positions.locate(task);
        &self.book.orders[o].order.steps[k]
    }

    pub(super) fn hours_of(&self, task: &Task) -> Option<&Hours> {
        self.hours.get(task.machine? as usize)
    }

    /// The runs of its own route that a task follows: those of the previous step, and of any that the plant has skipped.
    pub(super) fn earlier_steps<'s>(
        &'s self,
        plan: &Plan,
        task: usize,
    ) -> impl Iterator<Item = usize> + use<'s> {
        let has_pieces = plan.tasks[task].has_pieces;
        let task = self.positions.whole_task(task);
        let first = if has_pieces { task } else { task - self.positions.locate(task).1 };
        let is_waiting = |t: &usize| plan.tasks[*t].stage == Stage::Waiting;
        let previous = (task > first).then(|| task - 1);
        let skipped = (first..task).rev().find(is_waiting).filter(|t| Some(*t) != previous);

        let positions = &self.positions;
        previous.into_iter().chain(skipped).flat_map(move |t| positions.runs(t))
    }

    /// The size of the batches that `from` hands to the task `to`, if they overlap.
    pub(super) fn batch(&self, plan: &Plan, from: usize, to: usize) -> Option<u32> {
        let task = &plan.tasks[from];
        let step = Some(&self.facts.steps[from]).filter(|step| !step.waits_working_days)?;
        let batch = batch_size(step.transfer_batch, task.pieces)?;

        let is_single = |t: usize| !self.positions.is_split(t) || plan.tasks[t].is_rest;
        let is_steady = |t: usize| is_single(t) && !self.is_intermittent(t);
        let is_next = self.positions.whole_task(from) + 1 == self.positions.whole_task(to);
        (task.is_open() && is_next && is_steady(from) && is_steady(to)).then_some(batch)
    }

    /// When all pieces of a task are ready for the next step; None if it is unplanned.
    pub(super) fn ready_after(&self, plan: &Plan, t: usize) -> Option<i64> {
        let task = &plan.tasks[t];
        if task.stage != Stage::Bought {
            return (task.end != 0).then(|| task.ready_after(self.facts.steps[t].wait_after_s));
        }

        // Steps that are bought in mid-route are as much later as the own work that feeds them.
        let (order, _) = self.positions.locate(t);
        let bought = self.book.orders[order].purchase.filter(|it| it.step_count > 0)?;
        let feeding = self
            .positions
            .all_runs(order)
            .filter(|it| self.positions.whole_task(*it) < t && plan.tasks[*it].is_open());
        let fed_at = feeding.map(|it| plan.tasks[it].ready_at(self.step(it))).max().unwrap_or(0);
        let delay_s = self.shipments.get(&order).map_or(0, |ships_at| (fed_at - ships_at).max(0));

        Some(ceil_tick(plan.arrival(bought.booking)? + i64::from(bought.delivery_s)) + delay_s)
    }

    /// The earliest start that an earlier step allows `task`, which is at index `to`; None if that step is unplanned.
    pub(super) fn after_step(&self, plan: &Plan, from: usize, to: usize, task: &Task) -> Option<i64> {
        let ready = self.ready_after(plan, from)?;
        let Some(batch) = self.batch(plan, from, to) else { return Some(ready) };

        let earlier = &plan.tasks[from];
        let wait_s = self.facts.steps[from].wait_after_s;
        let (source, target) = (self.hours_of(earlier)?, self.hours_of(task)?);
        let (end, mut start) = (source.offset(earlier.end), 0);
        if earlier.outside.expected_at != 0 {
            start = target.offset(earlier.outside.expected_at);
        }
        for (after_s, before_s) in handovers(earlier, task, batch) {
            let made_at = if after_s == 0 { earlier.end } else { source.end_at(end - after_s)? };
            start = start.max(target.offset(made_at + wait_s) - before_s);
        }
        target.start_at(start)
    }

    /// When an order's material and bought parts are there; None if a booking was cancelled, or it is on hold.
    pub(super) fn supplied_at(&self, plan: &Plan, order: usize) -> Option<i64> {
        if let Some(at) = self.facts.orders[order].supplied_at {
            return Some(at);
        }

        let order = Some(&self.book.orders[order].order).filter(|order| !order.is_held())?;
        let mut bookings = order.links.iter().filter_map(|link| Some((link.booking?, i64::from(link.lag_s))));
        bookings
            .try_fold(order.release, |at, (id, lag_s)| Some(at.max(plan.arrival(id)? + lag_s)))
            .map(ceil_tick)
    }

    /// When an order can start, after the orders that it waits for.
    pub(super) fn released_at(&self, plan: &Plan, order: usize) -> Option<i64> {
        let later = |at: i64, (other, lag_s)| Some(at.max(self.completion(plan, other)? + lag_s));
        self.positions.predecessors(order).try_fold(self.supplied_at(plan, order)?, later)
    }

    /// A bought order is as much later as the own work that feeds its booking.
    pub(super) fn completion(&self, plan: &Plan, order: usize) -> Option<i64> {
        let end = self.completion_as_booked(plan, order)?;
        let Some(ships_at) = self.final_purchase(order).and(self.shipments.get(&order)) else {
            return Some(end);
        };
        let is_open = |t: &usize| plan.tasks[*t].is_open();
        let mut ready = self
            .positions
            .all_runs(order)
            .filter(is_open)
            .map(|t| plan.tasks[t].end)
            .fold(*ships_at, i64::max);
        for (other, lag_s) in self.positions.predecessors(order) {
            if self.positions.all_runs(other).any(|t| is_open(&t)) {
                ready = ready.max(self.completion_as_booked(plan, other)? + lag_s);
            }
        }
        Some(end + ready - ships_at)
    }

    fn final_purchase(&self, order: usize) -> Option<Purchase> {
        self.facts.orders[order].has_purchase.then(|| self.book.orders[order].final_purchase())?
    }

    fn completion_as_booked(&self, plan: &Plan, order: usize) -> Option<i64> {
        let facts = &self.facts.orders[order];
        if facts.closed_at != 0 {
            return Some(floor_tick(facts.closed_at));
        }

        let route = &plan.tasks[self.positions.route(order)];
        let last = match self.final_purchase(order) {
            Some(bought) => ceil_tick(plan.arrival(bought.booking)? + i64::from(bought.delivery_s)),
            None => route.last()?.ready_after(facts.final_wait_s),
        };
        let last = self.positions.sub_lots(self.positions.route(order)).try_fold(last, |at, t| {
            (plan.tasks[t].end != 0).then(|| at.max(plan.tasks[t].ready_at(self.step(t))))
        })?;
        route.iter().try_fold(last, |at, task| (task.end != 0 || !task.is_open()).then(|| at.max(task.end)))
    }

    /// The earliest start of a waiting task by itself; None if it stays unplanned.
    pub(super) fn floor(&self, task: &Task, trigger: Trigger, from: i64) -> Option<i64> {
        let floor = match (task.start, trigger) {
            (0, Trigger::Pool) => return None,
            (start, Trigger::Pool) if task.pauses || task.pinned_start != 0 => start,
            _ if task.pinned_start != 0 => task.pinned_start,
            (0, _) => from,
            (start, _) => start.min(from),
        };
        let may_be_past = trigger == Trigger::Pool || self.now < task.start + GRACE_S;
        Some(floor.max(if may_be_past { task.start.min(ceil_tick(self.now)) } else { ceil_tick(self.now) }))
    }

    /// Brings the work that running tasks have left up to now, at the plants that assume progress.
    pub(super) fn count_work_done(&self, plan: &mut Plan) {
        for t in 0..plan.tasks.len() {
            let Some(hours) = self.hours_of(&plan.tasks[t]).filter(|_| plan.tasks[t].stage == Stage::Running)
            else {
                continue;
            };
            if self.book.assumes_progress(&self.book.orders[self.positions.locate(t).0].order.plant) {
                plan.tasks[t] = self.continued(plan, t, hours, Trigger::Member);
            }
        }
    }

    /// A running task with its expected end. It pauses for the pool work in `hours`.
    pub(super) fn continued(&self, plan: &Plan, t: usize, hours: &Hours, trigger: Trigger) -> Task {
        let (mut task, now) = (plan.tasks[t], floor_tick(self.now));
        let spells = self.own_hours(plan, t, &task);
        if spells.is_some()
            && trigger == Trigger::Pool
            && hours.obstacle(Window::new(now, task.end)).is_none()
        {
            return task;
        }

        let so_far = spells.as_ref().unwrap_or(hours);
        let pace = pace_of(&task, self.step(t), so_far, now);
        task.left_s = so_far.left_at(task.left_at, task.left_s, task.setup_s, now);
        task.left_at = now;

        let inflow = self.inflow(plan, t, hours);
        if let Some(inflow) = inflow.filter(|_| trigger != Trigger::Pool) {
            task.left_s = task.left_s.max(inflow.missing_s);
        }

        if self.tracks_floor {
            if task.machine.is_some_and(|m| !self.was_down[m as usize]) {
                task.worked_s = pace.worked_s;
            }
            if task.left_s == 0 && trigger != Trigger::Pool && task.end <= now {
                if now < task.end + OVERDUE_S {
                    return task;
                }
                task.left_s = pace.overdue_left_s(task.pieces_made.into());
            }
        }

        let spells = self.own_hours(plan, t, &task);
        let hours = spells.as_ref().unwrap_or(hours);
        task.end = match task.left_s {
            left_s if trigger == Trigger::Pool && (left_s == 0 || hours.span(now, left_s).is_none()) => {
                return task;
            }
            0 => ceil_tick(self.now).max(task.start + TICK_S),
            left_s => hours.end_with_pauses(now, left_s, task.setup_s),
        };
        if let Some(inflow) = inflow {
            task.end = task.end.max(inflow.end);
        }

        // Its last batch may still be on the previous machine.
        let feeding =
            self.earlier_steps(plan, t).next().filter(|from| plan.tasks[*from].stage == Stage::Running);
        if let Some(from) = feeding
            && let Some(batch) = self.batch(plan, from, t)
            && let Some((_, before_s)) = handovers(&plan.tasks[from], &task, batch).last()
        {
            let arrives = plan.tasks[from].end + self.step(from).wait_after_s();
            task.end = task.end.max(hours.end_with_pauses(arrives, task.work_s() - before_s, task.setup_s));
        }
        task
    }

    pub(super) fn next_due(&self, plan: &Plan) -> i64 {
        let mut due = plan.rolled_at + ROLL_S;
        for (t, task) in plan.tasks.iter().enumerate() {
            if task.is_awaited() {
                due = due.min(task.ready_at(self.step(t)));
            }
            if !task.is_open() || !(1..due).contains(&task.start) {
                continue;
            }
            let plant = &self.book.orders[self.positions.locate(t).0].order.plant;
            due = due.min(match (task.stage, self.book.assumes_progress(plant)) {
                (Stage::Waiting, true) => task.start + 1,
                (_, true) => task.end,
                (Stage::Waiting, false) => task.start + GRACE_S,
                _ if self.tracks_floor => task.end + OVERDUE_S,
                _ => {
                    self.hours_of(task).and_then(|hours| hours.span(task.end, GRACE_S)).map_or(due, |w| w.end)
                }
            });
        }
        due.max(self.now + 1)
    }
}
