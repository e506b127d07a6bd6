//! Plans: the machine and times of each operation, and the rejected jobs.

use super::instance::{Fixed, Instance};
use super::objective::Objective;
use super::{Fen, Tick};

/// One operation on one machine over `[start, end)`, its setup included.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Assignment {
    /// Index of the job.
    pub job: usize,
    /// Index of the operation in its job.
    pub op: usize,
    /// Index of the machine.
    pub machine: usize,
    /// The start of its setup, or of its work if it has no setup.
    pub start: Tick,
    /// When it is done.
    pub end: Tick,
}

/// All assignments, sorted by job and operation, and the jobs rejected.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Plan {
    /// The assignments.
    pub assignments: Vec<Assignment>,
    /// Indices of the rejected jobs.
    pub rejected: Vec<usize>,
    /// Its claimed objective value.
    pub objective: Option<Fen>,
    /// A lower bound on what any plan costs.
    pub bound: Option<Fen>,
}

/// One operation's part of a placement.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Step {
    /// The machine.
    pub machine: usize,
    /// Start of its setup.
    pub start: Tick,
    /// End of its work.
    pub end: Tick,
    /// Its setup.
    pub setup: Tick,
}

/// A schedule for one job that is Pareto-optimal in completion, cost and carbon.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Placement {
    /// When the last operation ends.
    pub completion: Tick,
    /// The cost under the criterion asked for.
    pub cost: Fen,
    /// What the job is charged.
    pub charge: Fen,
    /// Its emissions in grams CO2e. Like the cost, they include setups only under [`crate::Cost::Plan`].
    pub carbon: i64,
    /// One step per operation.
    pub steps: Vec<Step>,
}

/// The cost of a plan in its parts.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Priced {
    /// Cost of the chosen modes.
    pub processing: Fen,
    /// Cost of changeovers.
    pub setup: Fen,
    /// Cost of trips between plants.
    pub transport: Fen,
    /// Cost of late jobs.
    pub tardiness: Fen,
    /// Cost of rejected jobs.
    pub rejection: Fen,
    /// Ticks of setup.
    pub setup_ticks: Tick,
    /// Grams CO2e.
    pub carbon: i64,
    /// The last end.
    pub makespan: Tick,
    /// Number of scheduled jobs.
    pub accepted: usize,
    /// Jobs that end after they are due.
    pub late: usize,
}

impl Priced {
    /// The total cost.
    pub fn total(&self) -> Fen {
        let parts = [self.processing, self.setup, self.transport, self.tardiness, self.rejection];
        // An invalid plan may end so late that the sum would overflow.
        parts.into_iter().fold(0, Fen::saturating_add)
    }

    /// The measures that an [`Objective`] weighs, in the order of its weights.
    pub fn measures(&self) -> [i64; 7] {
        [
            self.processing + self.setup + self.transport,
            self.tardiness,
            self.rejection,
            self.makespan,
            self.setup_ticks,
            self.late as i64,
            self.carbon,
        ]
    }

    /// The objective value under the given weights.
    pub fn objective(&self, objective: Objective) -> Fen {
        objective.weights().iter().zip(self.measures()).map(|((_, weight), measure)| weight * measure).sum()
    }
}

/// The machine and start of each of a job's operations; `None` for an unscheduled job.
pub(crate) type Chain = Option<Vec<Fixed>>;

/// The chain of each job that a plan assigns completely. A frozen operation's fixed slot overrides the plan.
pub fn chains_of(instance: &Instance, plan: &Plan) -> Vec<Chain> {
    let mut places: Vec<Vec<Option<Fixed>>> =
        instance.jobs.iter().map(|job| vec![None; job.ops.len()]).collect();
    for a in &plan.assignments {
        if let Some(place) = places.get_mut(a.job).and_then(|job| job.get_mut(a.op)) {
            let known = instance.jobs[a.job].ops[a.op].mode_on(a.machine).is_some();
            *place = known.then_some(Fixed { machine: a.machine, start: a.start });
        }
    }
    for (job, places) in instance.jobs.iter().zip(&mut places) {
        for (op, place) in job.ops.iter().zip(places) {
            *place = op.fixed.or(*place);
        }
    }
    places.into_iter().map(|chain| chain.into_iter().collect()).collect()
}
