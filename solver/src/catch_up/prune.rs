//! Dropping the remedies that a schedule can do without.

use super::simulator::{Choice, Outcome, Simulator};
use crate::list::Stint;
use crate::model::{Assignment, Fen};
use crate::plant::Supply;
use crate::sort::CompactSort;
use crate::verify::verify_problem;

/// Up to this many remedies are tried one by one.
pub(super) const FEW_CANDIDATES: usize = 16;

impl Simulator<'_> {
    /// Drops remedies, the most expensive first, as long as no more jobs are late.
    pub(super) fn prune(&self, outcome: Outcome, stint: &mut Stint) -> Outcome {
        let all = outcome.choice.clone();
        self.prune_among(outcome, &all, stint)
    }

    /// The same for some of them. It tries twice as many at once after a success, and half as many after a failure.
    pub(super) fn prune_among(&self, outcome: Outcome, candidates: &Choice, stint: &mut Stint) -> Outcome {
        // An idle shift may yet replace a more expensive one, but only a few are worth a trial each.
        let mut outcome =
            if candidates.len() > FEW_CANDIDATES { self.without_idle_shifts(outcome) } else { outcome };
        let mut pending: Vec<usize> = candidates.intersection(&outcome.choice).copied().collect();
        pending.compact_sort_by_key(|&remedy| self.remedies[remedy].cost);

        let mut count = pending.len().div_ceil(4);
        while !pending.is_empty() && self.spend(stint) {
            let kept = pending.len().saturating_sub(count);
            let dropped: Choice = pending[kept..].iter().copied().collect();
            let trial = self.adjust(&outcome.choice - &dropped, &outcome);

            match trial.filter(|trial| self.is_as_punctual(trial, &outcome)) {
                Some(cheaper) => {
                    outcome = cheaper;
                    pending.truncate(kept);
                    count = 2 * dropped.len();
                }
                None if dropped.len() == 1 => pending.truncate(kept),
                None => count = dropped.len() / 2,
            }
        }
        self.without_idle_shifts(outcome)
    }

    /// Whether the late jobs are no more than before, and no more important.
    fn is_as_punctual(&self, trial: &Outcome, before: &Outcome) -> bool {
        trial.late_jobs.len() <= before.late_jobs.len() && self.late_weight(trial) <= self.late_weight(before)
    }

    fn late_weight(&self, outcome: &Outcome) -> Fen {
        outcome.late_jobs.iter().map(|&job| self.problem.instance.jobs[job].tardiness_weight).sum()
    }

    /// Some remedies, without the shifts in which none of the assignments runs.
    pub(super) fn used(&self, remedies: &Choice, mut assignments: Vec<Assignment>) -> Choice {
        assignments.sort_unstable_by_key(|assignment| (assignment.machine, assignment.end));
        remedies
            .iter()
            .copied()
            .filter(|&remedy| is_used(&self.remedies[remedy].supply, &assignments))
            .collect()
    }

    /// Drops the shifts in which nothing runs, which needs no new plan.
    fn without_idle_shifts(&self, outcome: Outcome) -> Outcome {
        let used = self.used(&outcome.choice, outcome.plan.assignments.clone());

        // An operation of zero duration can depend on a shift that it takes no time of.
        if used == outcome.choice || verify_problem(&self.remedied(&used), &outcome.plan).is_err() {
            return outcome;
        }
        self.outcome(used, outcome.plan)
    }
}

fn is_used(supply: &Supply, by_machine: &[Assignment]) -> bool {
    let Supply::Shift { machine, from, until } = *supply else { return true };
    let next =
        by_machine.partition_point(|assignment| (assignment.machine, assignment.end) <= (machine, from));
    by_machine.get(next).is_some_and(|assignment| assignment.machine == machine && assignment.start < until)
}
