//! The part of a member's plan that a change has reached. The forward and backward passes derive only that part again.

use super::plan::{Plan, Task};
use super::timing::Timing;

pub(super) struct Reach {
    is_total: bool,
    /// By machine: its pool work has changed.
    machines: Vec<bool>,
    /// By machine: the last step that the pass has placed there has moved.
    queues: Vec<bool>,
    /// By whole order: one of its steps or limits has moved.
    orders: Vec<bool>,
    /// By machine: one of its steps was derived again.
    derived: Vec<bool>,
    /// Set after events: the clock may move a step whose machine is free before this time.
    near_until: Option<i64>,
}

impl Reach {
    pub(super) fn total(timing: &Timing<'_>) -> Reach {
        let machines = vec![true; timing.hours.len()];
        Reach {
            is_total: true,
            queues: machines.clone(),
            derived: machines.clone(),
            machines,
            orders: vec![true; timing.book.orders.len()],
            near_until: None,
        }
    }

    /// Starts from the machines whose pool work has changed, and from bought orders, which follow their bookings.
    pub(super) fn from_machines(timing: &Timing<'_>, machines: Vec<bool>) -> Reach {
        let mut orders = vec![false; timing.book.orders.len()];
        timing.shipments.keys().for_each(|order| orders[*order] = true);

        let none = vec![false; machines.len()];
        Reach { is_total: false, queues: none.clone(), derived: none, machines, orders, near_until: None }
    }

    /// Also starts from the tasks that events have changed since the plan was `before`.
    pub(super) fn with_events(
        mut self,
        timing: &Timing<'_>,
        before: &Plan,
        plan: &Plan,
        near_until: i64,
    ) -> Reach {
        self.near_until = Some(near_until);

        for (t, (old, new)) in before.tasks.iter().zip(&plan.tasks).enumerate() {
            if old == new {
                continue;
            }

            let (order, _) = timing.positions.locate(t);
            let whole = timing.positions.whole_order(order);
            self.orders[whole] = true;
            timing.positions.predecessors(whole).for_each(|(other, _)| self.orders[other] = true);

            for m in old.machine.into_iter().chain(new.machine) {
                self.machines[m as usize] = true;
                self.derived[m as usize] = true;
            }
        }
        self
    }

    pub(super) fn near_until(&self) -> Option<i64> {
        self.near_until
    }

    pub(super) fn is_total(&self) -> bool {
        self.is_total
    }

    pub(super) fn has_order(&self, whole: usize) -> bool {
        self.orders[whole]
    }

    pub(super) fn has_task(&self, whole: usize, task: &Task) -> bool {
        self.orders[whole]
            || task.machine.is_some_and(|m| self.machines[m as usize] || self.queues[m as usize])
    }

    pub(super) fn has_derived_on(&self, machine: usize) -> bool {
        self.derived[machine]
    }

    pub(super) fn add_order(&mut self, whole: usize) {
        self.orders[whole] = true;
    }

    /// Records a task that was derived again. One that stays in its place shields the rest of its queue.
    pub(super) fn record(&mut self, whole: usize, task: &Task, has_moved: bool) {
        self.orders[whole] |= has_moved;

        let Some(m) = task.machine else { return };
        self.derived[m as usize] = true;
        if has_moved || task.start != 0 {
            self.queues[m as usize] = has_moved;
        }
    }
}
