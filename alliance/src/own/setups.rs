//! Shared setups: a step needs none directly after the same part or family. Since format 19.

use super::plan::{Plan, Stage};
use super::timing::{Timing, Trigger};

/// What a machine is set up for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Setup<'a> {
    /// Any step of a family.
    Family(&'a str),
    /// One step of a part.
    Part {
        /// The part.
        part: &'a str,
        /// The step's name.
        step: &'a str,
        /// The later steps of that name. Exports may leave out earlier ones.
        repeats: usize,
    },
}

impl<'a> Timing<'a> {
    /// The setup that a task can share; None if it always has its own.
    pub(super) fn setup(&self, t: usize) -> Option<Setup<'a>> {
        let whole = self.positions.whole_task(t);
        if !self.facts.steps[whole].may_share_setup {
            return None;
        }

        let (o, k) = self.positions.locate(whole);
        let order = &self.book.orders[o].order;
        let step = &order.steps[k];
        if !step.setup_family.is_empty() {
            return Some(Setup::Family(&step.setup_family));
        }

        let repeats = order.steps[k + 1..].iter().filter(|later| later.name == step.name).count();
        Some(Setup::Part { part: &order.part, step: &step.name, repeats })
    }

    /// Since when the machine is set up for task `t`, if that directly follows the task `ahead`.
    pub(super) fn set_up_since(&self, plan: &Plan, t: usize, ahead: usize, trigger: Trigger) -> Option<i64> {
        let task = &plan.tasks[t];
        // A machinist leaves a finished step's setup in place only if the plan has asked for it.
        let may_gain = trigger != Trigger::Pool && plan.tasks[ahead].stage != Stage::Done;
        let may_share = task.setup_s > 0 && (may_gain || task.set_up_since.is_some());

        (may_share && self.setup(t)? == self.setup(ahead)?).then_some(plan.tasks[ahead].end)
    }
}
