//! Reserves, and the backward pass: the latest place of every step that keeps them. O(steps).

use super::plan::{Plan, Stage, Task};
use super::reach::Reach;
use super::timing::{Timing, handovers};
use crate::base::window::{LATEST, TICK_S, Window, ceil_tick, floor_tick};

/// A reserve covers the order's own overrun, and as much again for the work that it waits or pauses for.
const OVERRUNS_COVERED: i64 = 2;

impl Timing<'_> {
    /// Sets each order's target. Its reserve is at least `least_s`, and covers overruns of `overrun_permille` along its most
    /// uncertain chain of steps and links. Steps vary independently, and of overlapping steps only the longer counts.
    pub(super) fn set_targets(
        &self,
        plan: &mut Plan,
        least_s: i64,
        overrun_permille: i64,
        reach: &mut Reach,
    ) {
        let overrun_permille = OVERRUNS_COVERED * overrun_permille;
        // By order: the sums of squared minutes before its present run of overlapping steps, and up to its last step so far.
        let mut squares: Vec<Option<(i64, i64)>> = vec![None; plan.outlooks.len()];
        for t in plan.sequence.iter().map(|t| *t as usize).filter(|t| plan.tasks[*t].is_open()) {
            let ((order, k), task) = (self.positions.locate(t), &plan.tasks[t]);
            let (before, total) = squares[order].unwrap_or_else(|| {
                let linked =
                    self.positions.predecessors(order).filter_map(|(other, _)| Some(squares[other]?.1));
                linked.max().map_or((0, 0), |total| (total, total))
            });
            let before = if k > 0 && self.batch(plan, t - 1, t).is_some() { before } else { total };
            let minutes = if task.stage == Stage::Running { task.left_s } else { task.work_s() } / TICK_S;
            squares[order] = Some((before, total.max(before.saturating_add(minutes * minutes))));
        }
        for (order, facts) in self.facts.orders.iter().enumerate() {
            let buffer_s =
                squares[order].map_or(0, |(_, total)| total.isqrt()) * TICK_S * overrun_permille / 1000;
            let (due, wait_s) = (floor_tick(facts.due), facts.final_wait_s);
            let last = plan.tasks[self.positions.route(order)].last().filter(|_| buffer_s > 0);
            let hours = last.and_then(|task| self.hours_of(task));
            let safe = hours.and_then(|hours| hours.end_at(hours.offset(due - wait_s) - ceil_tick(buffer_s)));
            let whole = self.positions.whole_order(order);
            let target = match whole == order {
                true => floor_tick(due - least_s).min(safe.map_or(due, |end| end + wait_s)),
                false => plan.outlooks[whole].target,
            };
            if std::mem::replace(&mut plan.outlooks[order].target, target) != target {
                reach.add_order(whole);
            }
        }
    }

    /// Derives the latest places from the planned ones, for the steps that a change reaches.
    pub(super) fn backward(&self, plan: &mut Plan, reach: &mut Reach) {
        let is_after_events = reach.near_until().is_some();
        let keeps_place = |task: &&mut Task| match task.stage {
            Stage::Running => true,
            Stage::Waiting => reach.is_total(),
            _ => reach.is_total() || is_after_events,
        };
        for task in plan.tasks.iter_mut().filter(keeps_place) {
            (task.latest_start, task.latest_end) = (task.start, task.end);
        }

        let mut limits = Limits::new(self, plan);
        for position in (0..plan.sequence.len()).rev() {
            let t = plan.sequence[position] as usize;
            if plan.tasks[t].stage != Stage::Waiting {
                continue;
            }

            let (order, _) = self.positions.locate(t);
            let whole = self.positions.whole_order(order);
            if reach.has_task(whole, &plan.tasks[t]) {
                let place = limits.latest_place(plan, t);
                let task = &mut plan.tasks[t];
                reach.record(whole, task, place.start != task.latest_start);
                (task.latest_start, task.latest_end) = (place.start, place.end);
            }
            limits.hand_back(plan, t, reach);
        }
    }

    /// Whether new pool work must not delay a task at all, however far ahead it is.
    pub(super) fn is_fixed(&self, plan: &Plan, t: usize) -> bool {
        plan.tasks[t].pauses || self.is_anchored(plan, t)
    }

    /// Whether a repair must not delay it either. The steps before a purchase feed its booking, and pool work does not
    /// know of tools, whole cycles and working days.
    pub(super) fn is_anchored(&self, plan: &Plan, t: usize) -> bool {
        let (order, _) = self.positions.locate(self.positions.whole_task(t));

        plan.tasks[t].pinned_start != 0
            || self.has_demands(t)
            || self.facts.steps[t].waits_working_days
            || plan.outlooks[order].completes_at.is_none()
            || self.facts.orders[order].has_purchase
    }

    /// The latest end of an earlier step that lets the task `to` have its latest start.
    fn before_step(&self, plan: &Plan, from: usize, to: usize) -> Option<i64> {
        let earlier = &plan.tasks[from];
        let task = &plan.tasks[to];
        let wait_s = self.facts.steps[from].wait_after_s;
        let Some(batch) = self.batch(plan, from, to) else { return Some(task.latest_start - wait_s) };
        let (source, target) = (self.hours_of(earlier)?, self.hours_of(task)?);
        let (start, mut end) = (target.offset(task.latest_start), i64::MAX);
        for (after_s, before_s) in handovers(earlier, task, batch) {
            end = end.min(source.offset(target.start_at(start + before_s)? - wait_s) + after_s);
        }
        source.end_at(end)
    }
}

/// What the steps that the backward pass has visited require of earlier ones.
struct Limits<'t> {
    timing: &'t Timing<'t>,
    /// By order.
    completion_by: Vec<i64>,
    /// By task, without the limit that its `follower` sets.
    end_by: Vec<i64>,
    /// By task: a step that waits for it. That limit is costly, and few tasks need it.
    follower: Vec<Option<u32>>,
    /// By machine.
    next_start: Vec<i64>,
}

impl<'t> Limits<'t> {
    fn new(timing: &'t Timing<'t>, plan: &Plan) -> Self {
        let mut completion_by: Vec<i64> = plan.outlooks.iter().map(|it| it.limit().unwrap_or(0)).collect();
        for (order, ships_at) in &timing.shipments {
            for (other, lag_s) in timing.positions.predecessors(*order) {
                completion_by[other] = completion_by[other].min(ships_at - lag_s);
            }
        }

        Limits {
            timing,
            completion_by,
            end_by: vec![LATEST; plan.tasks.len()],
            follower: vec![None; plan.tasks.len()],
            next_start: vec![LATEST; timing.hours.len()],
        }
    }

    fn end_by(&self, plan: &Plan, t: usize) -> i64 {
        let Some(follower) = self.follower[t] else { return self.end_by[t] };
        self.end_by[t].min(self.timing.before_step(plan, t, follower as usize).unwrap_or(0))
    }

    fn latest_place(&self, plan: &Plan, t: usize) -> Window {
        let timing = self.timing;
        let task = &plan.tasks[t];
        let planned = Window { start: task.start, end: task.end };
        let Some(m) = task.machine.filter(|_| task.start != 0 && !timing.is_fixed(plan, t)) else {
            return planned;
        };

        let (order, _) = timing.positions.locate(t);
        let is_last = t + 1 == timing.positions.route(order).end;
        let wait_s = if is_last { timing.facts.orders[order].final_wait_s } else { 0 };
        let completion_by = self.completion_by[timing.positions.whole_order(order)];
        let by = self.end_by(plan, t).min(self.next_start[m as usize]).min(completion_by - wait_s);

        // Pool work that pushes it also removes a setup that it shares.
        timing.hours[m as usize].last_fit(task.start, by, task.setup_s + task.run_s).unwrap_or(planned)
    }

    /// Limits the work before a task: on its machine, on its route, and in linked orders.
    fn hand_back(&mut self, plan: &Plan, t: usize, reach: &mut Reach) {
        let timing = self.timing;
        let task = &plan.tasks[t];
        if let Some(m) = task.machine.filter(|_| task.start != 0) {
            self.next_start[m as usize] = task.latest_start;
        }

        let mut is_first = true;
        timing.earlier_steps(plan, t).for_each(|earlier| {
            self.end_by[earlier] = self.end_by(plan, earlier);
            self.follower[earlier] = Some(t as u32);
            is_first &= plan.tasks[earlier].stage != Stage::Waiting;
        });
        if !is_first {
            return;
        }

        let (order, _) = timing.positions.locate(t);
        let is_reached = reach.has_order(timing.positions.whole_order(order));
        for (other, lag_s) in timing.positions.predecessors(order) {
            self.completion_by[other] = self.completion_by[other].min(task.latest_start - lag_s);
            if is_reached {
                reach.add_order(other);
            }
        }
    }
}
