//! Remedies for the jobs that are still late.
//!
//! The LP sees a shift only as capacity. It misses that a shift also speeds up an order that waits for nothing.

use super::prune::FEW_CANDIDATES;
use super::simulator::{Choice, Outcome, Simulator};
use crate::list::Stint;
use crate::model::{Plan, Tick};
use crate::plant::Supply;

/// Of many added shifts, a rescue first keeps those that its jobs run in, and of the others one in this many.
const STRIDES: [usize; 4] = [usize::MAX, 16, 6, 3];
/// The trials with which a rescue prunes its additions, so that the other late jobs get their turn.
const PRUNING_TRIALS: u64 = 16;

/// The kinds of remedy that a rescue may add.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum AllowedRemedies {
    Shifts,
    Purchases,
    Both,
}

impl Simulator<'_> {
    /// Puts one late job after another on time, each by the cheapest remedies found.
    pub(super) fn rescue_each(&self, mut outcome: Outcome, stint: &mut Stint) -> Outcome {
        for job in outcome.late_jobs.clone() {
            if outcome.late_jobs.contains(&job) {
                let rescues = [AllowedRemedies::Purchases, AllowedRemedies::Shifts]
                    .map(|allowed| self.rescue(&outcome, &[job], allowed, stint));
                outcome = rescues.into_iter().flatten().min_by_key(Outcome::rank).unwrap_or(outcome);
            }
        }
        outcome
    }

    /// Adds all that may help some jobs, and prunes the additions. `None` unless fewer jobs are late then.
    pub(super) fn rescue(
        &self,
        from: &Outcome,
        jobs: &[usize],
        allowed: AllowedRemedies,
        stint: &mut Stint,
    ) -> Option<Outcome> {
        let added = &self.helpers(jobs, allowed) - &from.choice;
        let mut rescued = self.with_added(from, jobs, &added, stint)?;

        if added.len() > FEW_CANDIDATES {
            let own = self.used_by(jobs, &added, &rescued.plan);
            let mut narrower =
                STRIDES.into_iter().map(|stride| &own | &added.iter().copied().step_by(stride).collect());
            let narrowed = narrower.find_map(|fewer| {
                let trial = self.spend(stint).then(|| self.adjust(&from.choice | &fewer, &rescued))??;
                (trial.rank() < rescued.rank()).then_some(trial)
            });
            rescued = narrowed.unwrap_or(rescued);
        }

        let brief = &mut Stint { iterations: PRUNING_TRIALS, ..*stint };
        Some(self.prune_among(rescued, &added, brief))
    }

    /// The outcome with more remedies, if fewer jobs are late in it. The late jobs keep their places, or else
    /// enter the sequences again, because the plan may have given up on them.
    fn with_added(
        &self,
        from: &Outcome,
        jobs: &[usize],
        added: &Choice,
        stint: &mut Stint,
    ) -> Option<Outcome> {
        if added.is_empty() || !self.spend(stint) {
            return None;
        }

        let is_needed = self.needed_by(jobs);
        let mut without_jobs = from.clone();
        without_jobs.plan.assignments.retain(|assignment| !is_needed[assignment.job]);

        let mut trials =
            [from, &without_jobs].into_iter().filter_map(|start| self.adjust(&from.choice | added, start));
        trials.find(|trial| trial.late_jobs.len() < from.late_jobs.len())
    }

    /// The purchases among some remedies, and the shifts in which these jobs themselves run.
    fn used_by(&self, jobs: &[usize], remedies: &Choice, plan: &Plan) -> Choice {
        let is_needed = self.needed_by(jobs);
        let own = plan.assignments.iter().copied().filter(|assignment| is_needed[assignment.job]);
        self.used(remedies, own.collect())
    }

    /// The remedies that come before the jobs are due, and work on them or on what they wait for.
    pub(super) fn helpers(&self, late: &[usize], allowed: AllowedRemedies) -> Choice {
        let instance = &self.problem.instance;
        let due = late.iter().map(|&job| instance.jobs[job].due).max().unwrap_or(0);
        let is_needed = self.needed_by(late);

        let mut needed_from = vec![Tick::MAX; instance.shop.machines.len()];
        for (job, _) in instance.jobs.iter().zip(&is_needed).filter(|(_, is_needed)| **is_needed) {
            for mode in job.ops.iter().flat_map(|op| &op.modes) {
                needed_from[mode.machine] = needed_from[mode.machine].min(job.release);
            }
        }

        let helpers = self.remedies.iter().enumerate().filter(|(_, remedy)| match remedy.supply {
            Supply::Shift { machine, from, until } => {
                allowed != AllowedRemedies::Purchases && from < due && until > needed_from[machine]
            }
            Supply::Jobs { ref jobs, arrives } => {
                let is_late_anyway =
                    jobs.iter().any(|job| late.contains(job) && instance.jobs[*job].tardiness(arrives) > 0);
                allowed != AllowedRemedies::Shifts
                    && arrives <= due
                    && !is_late_anyway
                    && jobs.iter().any(|&job| is_needed[job])
            }
        });
        helpers.map(|(index, _)| index).collect()
    }

    /// By job: whether it is one of these, or one of them waits for it.
    pub(super) fn needed_by(&self, jobs: &[usize]) -> Vec<bool> {
        let mut is_needed = vec![false; self.problem.instance.jobs.len()];
        let mut pending = jobs.to_vec();
        while let Some(job) = pending.pop() {
            if !std::mem::replace(&mut is_needed[job], true) {
                pending.extend(
                    self.problem.links.iter().filter(|link| link.to.0 == job).map(|link| link.from.0),
                );
            }
        }
        is_needed
    }
}
