//! Sequences that are made by hand, without the solver.

use super::search::{Candidate, Search};
use millpool_alliance::own::{Edit, OrderView, OwnPlan, Seat, Stage, Task};

/// A waiting step.
#[derive(Clone, Copy)]
pub(super) struct QueuedStep<'a> {
    pub(super) of: OrderView<'a>,
    pub(super) k: usize,
    pub(super) machine: u32,
}

impl<'a> QueuedStep<'a> {
    pub(super) fn task(&self) -> &'a Task {
        &self.of.route[self.k]
    }

    pub(super) fn seat(&self) -> Seat {
        Seat { number: self.of.record.number, step: self.k as u32, machine: self.machine }
    }
}

/// A plan's waiting steps, in its sequence.
pub(super) fn of<'a>(own: &OwnPlan<'a>) -> Vec<QueuedStep<'a>> {
    let steps = own.plan.sequence.iter().map(|task| own.step_of(*task));
    let waiting = steps.filter(|(of, k)| of.route[*k].stage == Stage::Waiting);

    waiting.filter_map(|(of, k)| Some(QueuedStep { of, k, machine: of.route[k].machine? })).collect()
}

impl Search<'_> {
    /// A candidate in another sequence.
    pub(super) fn with_sequence(
        &self,
        candidate: &Candidate,
        sequence: &[QueuedStep<'_>],
    ) -> Option<Candidate> {
        let seats = sequence.iter().map(QueuedStep::seat).collect();
        self.judge(Edit { machines: candidate.machine_ids(), seats, ..candidate.edit.clone() }).ok()
    }
}
