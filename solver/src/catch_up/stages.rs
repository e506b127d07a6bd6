//! The stages of catching up: replan, find the complete package, and then cheaper partial ones.

use super::CatchUp;
use super::choose::Terms;
use super::rescue::AllowedRemedies;
use super::simulator::{Choice, Outcome, Simulator};
use crate::model::{Fen, Tick};
use crate::solve::SolveError;
use crate::sort::CompactSort;

/// The shares of the capacity for which the complete package is chosen, and the share for partial ones.
const UTILISATIONS: [f64; 2] = [0.95, 0.9];
const PARTIAL_UTILISATION: f64 = 0.96;
/// The values of lateness for partial packages, relative to what the complete one pays for it on average.
const PARTIAL_VALUES: [f64; 2] = [1.2, 0.7];
/// Being late at all costs this many times today's mean cost of a late job.
const LATE_FACTOR: Fen = 4;
/// In the complete package, a punctual job is worth this many of the most expensive shift or purchase.
const WORTH_IN_SHIFTS: Fen = 20;
const WORTH_IN_PURCHASES: Fen = 2;
/// With at most this many remedies, rescues that do not start from the integer program are cheap enough to try.
const FEW_REMEDIES: usize = 100;

/// Shares of the time limit.
const REPLAN_SHARE: f64 = 0.04;
const RESCUE_SHARE: f64 = 0.06;
const PARTIAL_PRUNE_SHARE: f64 = 0.04;
const PRUNE_SHARE: f64 = 0.1;
const LAST_SHARE: f64 = 0.97;

struct Stages<'a> {
    simulator: &'a Simulator<'a>,
    /// The best plan without remedies.
    base: Outcome,
    /// Every choice that was scheduled and pruned.
    outcomes: Vec<Outcome>,
    errors: Vec<String>,
}

pub(super) fn run(mut simulator: Simulator<'_>) -> Result<CatchUp, SolveError> {
    let today = simulator.today()?;
    let late_today = today.late_jobs.len();
    if late_today == 0 {
        return Ok(CatchUp::default());
    }
    let bottlenecks = simulator.bottlenecks(&today);

    let penalty = penalise_late_jobs(&mut simulator, &today)?;
    let today = simulator.outcome(today.choice, today.plan);
    let replanned = simulator.replan(Choice::new(), &today, REPLAN_SHARE);
    let base = replanned.filter(|replanned| replanned.rank() < today.rank()).unwrap_or(today);

    let mut stages = Stages { simulator: &simulator, base, outcomes: Vec::new(), errors: Vec::new() };
    if !stages.base.late_jobs.is_empty() && !simulator.remedies.is_empty() {
        stages.find_complete(penalty);
        stages.find_partial();
        stages.polish();
    }

    let offered = stages.offered().into_iter().filter(|outcome| outcome.late_jobs.len() < late_today);
    let packages = offered.map(|outcome| simulator.package(outcome.clone())).collect::<Result<_, _>>()?;
    Ok(CatchUp { packages, bottlenecks, solver_errors: stages.errors })
}

/// Makes the number of late jobs count more than their delays, and returns the penalty that all jobs get. Each
/// also pays for the mean delay at its own weight, so that a heavy job is not given up for light ones.
fn penalise_late_jobs(simulator: &mut Simulator<'_>, today: &Outcome) -> Result<Fen, SolveError> {
    let jobs = &mut simulator.problem.instance.jobs;
    let penalty = LATE_FACTOR * (today.lateness / today.late_jobs.len() as Fen);
    let weights: Fen = today.late_jobs.iter().map(|&job| jobs[job].tardiness_weight).sum();
    let mean_delay: Tick = today.lateness.checked_div(weights).unwrap_or(0);

    for job in jobs.iter_mut().filter(|job| job.can_be_late()) {
        job.late_cost =
            job.tardiness_weight.saturating_mul(mean_delay).saturating_add(job.late_cost + penalty);
    }
    simulator.problem.check()?;
    Ok(penalty)
}

impl Stages<'_> {
    fn best(&self) -> &Outcome {
        self.outcomes
            .iter()
            .fold(&self.base, |best, other| if other.rank() < best.rank() { other } else { best })
    }

    /// Schedules the integer program's choice.
    fn schedule(&mut self, terms: Terms) -> Option<Outcome> {
        let choice = self.simulator.choose(&self.base.plan, terms, &mut self.errors)?;
        if choice.is_empty() {
            return Some(self.base.clone());
        }
        self.simulator.replan(choice, &self.base, REPLAN_SHARE)
    }

    /// Finds the cheapest way to have the fewest late jobs.
    fn find_complete(&mut self, penalty: Fen) {
        let simulator = self.simulator;
        let worths = simulator
            .remedies
            .iter()
            .map(|remedy| remedy.cost * if remedy.is_shift() { WORTH_IN_SHIFTS } else { WORTH_IN_PURCHASES });
        let value = worths.fold(1, Fen::max) as f64 / penalty as f64;

        let candidates = UTILISATIONS.map(|utilisation| self.schedule(Terms { value, utilisation }));
        let chosen =
            candidates.into_iter().flatten().min_by_key(Outcome::rank).unwrap_or_else(|| self.base.clone());

        // Rescues succeed more often before pruning has taken the slack out of the plan.
        let rescued = simulator.rescue_each(chosen.clone(), &mut simulator.allowance(2.0 * RESCUE_SHARE));
        let rescued = self.rescue_rest(rescued);
        if rescued.choice != chosen.choice {
            self.outcomes.push(simulator.prune(chosen, &mut simulator.allowance(PARTIAL_PRUNE_SHARE)));
        }
        self.outcomes.push(simulator.prune(rescued, &mut simulator.allowance(PRUNE_SHARE)));

        if simulator.remedies.len() <= FEW_REMEDIES {
            self.rescue_base();
        }
    }

    /// In a small plant, buckets say little about single orders.
    fn rescue_base(&mut self) {
        let Stages { simulator, base, outcomes, .. } = self;
        let stint = &mut simulator.allowance(RESCUE_SHARE);
        for jobs in [&base.late_jobs[..]].into_iter().chain(base.late_jobs.chunks(1)) {
            for allowed in [AllowedRemedies::Shifts, AllowedRemedies::Purchases] {
                outcomes.extend(simulator.rescue(base, jobs, allowed, stint));
            }
        }
    }

    /// Tries ever more remedies for the jobs that are still late: their own, and then those of all jobs.
    fn rescue_rest(&self, mut outcome: Outcome) -> Outcome {
        let simulator = self.simulator;
        let all: Vec<usize> = (0..simulator.problem.instance.jobs.len()).collect();
        let stint = &mut simulator.allowance(RESCUE_SHARE);
        for jobs in [outcome.late_jobs.clone(), all] {
            for allowed in [AllowedRemedies::Purchases, AllowedRemedies::Shifts, AllowedRemedies::Both] {
                if !outcome.late_jobs.is_empty() {
                    outcome = simulator.rescue(&outcome, &jobs, allowed, stint).unwrap_or(outcome);
                }
            }
        }
        outcome
    }

    /// Lowers the value of lateness, until only the remedies that save the most are worth their price.
    fn find_partial(&mut self) {
        let complete = self.best();
        if complete.cost == 0 || complete.late_jobs.len() + 1 >= self.base.late_jobs.len() {
            return;
        }

        let simulator = self.simulator;
        let mean_value = complete.cost as f64 / (self.base.lateness - complete.lateness).max(1) as f64;
        for factor in PARTIAL_VALUES {
            if let Some(chosen) =
                self.schedule(Terms { value: factor * mean_value, utilisation: PARTIAL_UTILISATION })
            {
                self.outcomes.push(simulator.prune(chosen, &mut simulator.allowance(PARTIAL_PRUNE_SHARE)));
            }
        }
    }

    /// Prunes the complete package again, for as long as that saves anything.
    fn polish(&mut self) {
        let simulator = self.simulator;
        let stint = &mut simulator.allowance(LAST_SHARE - simulator.timer.share());
        loop {
            let pruned = simulator.prune(self.best().clone(), stint);
            if pruned.choice == self.best().choice || pruned.rank() >= self.best().rank() {
                return;
            }
            self.outcomes.push(pruned);
        }
    }

    /// The cheapest, a middle and the most punctual of the outcomes that no other beats.
    fn offered(&self) -> Vec<&Outcome> {
        let mut front: Vec<&Outcome> = self.outcomes.iter().chain([&self.base]).collect();
        front.compact_sort_by_key(|outcome| {
            (outcome.cost, outcome.late_jobs.len(), outcome.choice.len(), outcome.lateness)
        });
        front.dedup_by(|costlier, kept| costlier.late_jobs.len() >= kept.late_jobs.len());

        if front.len() > 1 {
            front.retain(|outcome| !outcome.choice.is_empty());
        }
        match front[..] {
            [cheapest, _, _, .., complete] => vec![cheapest, front[front.len() / 2], complete],
            _ => front,
        }
    }
}
