//! The forward pass: every step starts as early as its sequence, its predecessors, its tools and the pool's work allow. O(steps).

use super::hours::Hours;
use super::plan::{Plan, Stage, Task};
use super::reach::Reach;
use super::timing::{Timing, Trigger};
use super::tools::Usage;
use crate::base::window::Window;
use std::collections::BTreeSet;

struct Pass<'t> {
    timing: &'t Timing<'t>,
    trigger: Trigger,
    from: i64,
    reach: &'t mut Reach,
    /// By machine: when it is free.
    free: Vec<i64>,
    /// By machine: its last task so far.
    last: Vec<Option<usize>>,
    /// By tool.
    usage: Vec<Usage>,
    /// The machines and ends of the tasks whose setup the next one counts on.
    handed_on: BTreeSet<(u32, i64)>,
}

/// What the pass derives for a waiting task; the default if it stays unplanned.
#[derive(Clone, Copy, Default, PartialEq, Eq)]
struct Place {
    start: i64,
    end: i64,
    pauses: bool,
    set_up_since: Option<i64>,
}

impl Timing<'_> {
    /// Derives all places and completions. No step moves forward to a start before `from`.
    pub(super) fn forward(&self, plan: &mut Plan, trigger: Trigger, from: i64) {
        self.forward_within(plan, trigger, from, &mut Reach::total(self));
    }

    /// The same for the steps that a change reaches.
    pub(super) fn forward_within(&self, plan: &mut Plan, trigger: Trigger, from: i64, reach: &mut Reach) {
        let mut pass = Pass {
            timing: self,
            trigger,
            from,
            reach,
            free: vec![0; self.hours.len()],
            last: vec![None; self.hours.len()],
            usage: vec![Usage::default(); self.book.tools.len()],
            handed_on: BTreeSet::new(),
        };

        pass.time_started(plan);
        pass.place_waiting(plan);

        for order in 0..self.book.orders.len() {
            let whole = self.positions.whole_order(order);
            if reach.has_order(whole) {
                plan.outlooks[order].completes_at = self.completion(plan, whole);
            }
        }
        plan.next_due = self.next_due(plan);
    }
}

impl Pass<'_> {
    fn time_started(&mut self, plan: &mut Plan) {
        let mut running = Vec::new();

        for t in 0..plan.tasks.len() {
            if plan.tasks[t].stage == Stage::Done {
                self.timing.count_days_off(t, &mut plan.tasks[t]);
            }

            let task = &plan.tasks[t];
            let Some(machine) = task.machine else { continue };
            let last = self.last[machine as usize].map(|last| &plan.tasks[last]);

            match task.stage {
                Stage::Running => running.push((t, machine)),
                Stage::Waiting => self.handed_on.extend(task.set_up_since.map(|since| (machine, since))),
                Stage::Done if last.is_none_or(|it| it.stage == Stage::Done && it.start < task.start) => {
                    self.last[machine as usize] = Some(t);
                }
                _ => {}
            }
        }

        // Each follows the runs that feed it.
        running.sort_by_key(|(t, _)| self.timing.positions.whole_task(*t));
        for (t, machine) in running {
            self.time_running(plan, t, machine);
        }
    }

    fn time_running(&mut self, plan: &mut Plan, t: usize, machine: u32) {
        let m = machine as usize;
        let mut task = self.timing.continued(plan, t, &self.timing.hours[m], self.trigger);
        self.timing.count_days_off(t, &mut task);

        if self.timing.has_demands(t) {
            let demands = self.timing.demands(plan, t, machine);
            let spells = demands.rest(&task, self.timing.is_down[m]);
            demands.hold(Window::new(task.start, task.end), spells.as_ref(), &mut self.usage);
        }

        if task.end != plan.tasks[t].end || self.trigger == Trigger::Events && task != plan.tasks[t] {
            let (order, _) = self.timing.positions.locate(t);
            self.reach.record(self.timing.positions.whole_order(order), &task, true);
        }
        self.free[m] = self.free[m].max(task.end);
        self.last[m] = Some(t);
        plan.tasks[t] = task;
    }

    fn place_waiting(&mut self, plan: &mut Plan) {
        let timing = self.timing;
        let mut released = vec![None; timing.book.orders.len()];
        let mut has_moved_link = vec![None; timing.book.orders.len()];

        for position in 0..plan.sequence.len() {
            let t = plan.sequence[position] as usize;
            let (Stage::Waiting, Some(m)) = (plan.tasks[t].stage, plan.tasks[t].machine) else { continue };
            let (order, _) = timing.positions.locate(t);
            let whole = timing.positions.whole_order(order);

            // A step with tools is always placed, because that takes them.
            let is_reached = self.reach.has_task(whole, &plan.tasks[t])
                || *has_moved_link[order].get_or_insert_with(|| self.has_moved_link(order))
                || !timing.book.tools.is_empty() && timing.has_demands(t)
                || self.may_move_by_itself(plan, t, m);
            if is_reached {
                let released_at = *released[order].get_or_insert_with(|| timing.released_at(plan, order));
                let place = released_at.and_then(|at| self.placed(plan, t, m, at)).unwrap_or_default();
                let has_moved = self.move_to(place, t, &mut plan.tasks[t]);
                self.reach.record(whole, &plan.tasks[t], has_moved);
            }

            if plan.tasks[t].end != 0 {
                self.free[m as usize] = plan.tasks[t].end;
                self.last[m as usize] = Some(t);
            }
        }
    }

    /// Whether a pass after events may move a task that no change has reached. The clock moves near
    /// ones, and a pass for pool work holds some others in place.
    fn may_move_by_itself(&self, plan: &Plan, t: usize, machine: u32) -> bool {
        let Some(near_until) = self.reach.near_until() else { return false };
        let task = &plan.tasks[t];

        let is_near = self.free[machine as usize] < near_until || task.start < near_until;
        let is_held = task.pauses || task.pinned_start != 0 || self.timing.has_demands(t);
        is_near || is_held || self.shares_setup(plan, t, machine)
    }

    fn shares_setup(&self, plan: &Plan, t: usize, machine: u32) -> bool {
        let task = &plan.tasks[t];
        let ahead = self.last[machine as usize];

        task.set_up_since.is_some()
            || self.handed_on.contains(&(machine, task.end))
            || ahead.is_some_and(|ahead| self.timing.set_up_since(plan, t, ahead, self.trigger).is_some())
    }

    /// Returns whether the task has changed.
    fn move_to(&self, place: Place, t: usize, task: &mut Task) -> bool {
        let Task { start, end, pauses, set_up_since, .. } = *task;
        let days_off_s = task.outside.days_off_s;

        task.start = place.start;
        task.end = place.end;
        task.pauses = place.pauses;
        task.set_up_since = place.set_up_since;
        self.timing.count_days_off(t, task);

        place != Place { start, end, pauses, set_up_since } || task.outside.days_off_s != days_off_s
    }

    fn has_moved_link(&self, order: usize) -> bool {
        self.timing.positions.predecessors(order).any(|(other, _)| self.reach.has_order(other))
    }

    /// A task at its earliest place, without a setup if it can keep the previous one.
    fn placed(&mut self, plan: &Plan, t: usize, machine: u32, released_at: i64) -> Option<Place> {
        let task = &plan.tasks[t];
        let floor = self.timing.floor(task, self.trigger, self.from)?;
        let floor = if self.keeps_start(t, task, machine) { task.start } else { floor };
        let at = floor.max(released_at).max(self.free[machine as usize]);

        let ahead = self.last[machine as usize];
        let set_up_since = ahead.and_then(|ahead| self.timing.set_up_since(plan, t, ahead, self.trigger));
        let shared = set_up_since.and_then(|_| self.fitted(plan, t, set_up_since, at));

        shared.or_else(|| self.fitted(plan, t, None, at))
    }

    /// Whether starting sooner could cost another task its tool or its setup, which pool work must not cause.
    fn keeps_start(&self, t: usize, task: &Task, machine: u32) -> bool {
        self.trigger == Trigger::Pool
            && (self.timing.has_demands(t)
                || !self.timing.is_repair && self.handed_on.contains(&(machine, task.end)))
    }

    /// Places a task from `at` on, and takes its tools. None also if pool work removes the setup that it counts on.
    fn fitted(&mut self, plan: &Plan, t: usize, set_up_since: Option<i64>, at: i64) -> Option<Place> {
        let stored = &plan.tasks[t];
        let task =
            if stored.set_up_since == set_up_since { stored } else { &Task { set_up_since, ..*stored } };

        let timing = self.timing;
        let hours = timing.hours_of(task)?;
        let later = |at: i64, earlier| Some(at.max(timing.after_step(plan, earlier, t, task)?));
        let ready = timing.earlier_steps(plan, t).try_fold(at, later)?;
        let keeps_setup = |place: Window| {
            set_up_since.is_none_or(|since| hours.obstacle(Window::new(since, place.start)).is_none())
        };

        if !timing.has_demands(t) {
            let may_pause = self.trigger == Trigger::Events && timing.plans_pauses;
            let (place, pauses) = fit(hours, task, ready, may_pause)?;
            return keeps_setup(place).then_some(Place {
                start: place.start,
                end: place.end,
                pauses,
                set_up_since,
            });
        }

        let demands = timing.demands(plan, t, task.machine?);
        let spells = demands.fit(task, ready, hours, &self.usage).filter(|it| keeps_setup(it.place()))?;
        let place = spells.place();
        demands.hold(place, Some(&spells), &mut self.usage);

        Some(Place { start: place.start, end: place.end, pauses: false, set_up_since })
    }
}

/// The first place for a task from `at` on, and whether it pauses for pool work. It does so only if events have delayed it into
/// that work and half of it still fits; otherwise a delay of a minute would leave its whole place idle.
fn fit(hours: &Hours, task: &Task, mut at: i64, may_pause: bool) -> Option<(Window, bool)> {
    loop {
        let place = hours.span(at, task.work_s())?;
        let Some(pool) = hours.obstacle(place) else { return Some((place, false)) };
        let was_ahead = match task.pauses {
            true => task.start < pool.start,
            false => may_pause && (1..=pool.start).contains(&task.end),
        };
        if was_ahead && hours.offset(pool.start) - hours.offset(place.start) >= task.setup_s + task.run_s / 2
        {
            let end = hours.end_with_pauses(place.start, task.work_s(), task.setup_s);
            return Some((Window::new(place.start, end), true));
        }
        at = pool.end;
    }
}
