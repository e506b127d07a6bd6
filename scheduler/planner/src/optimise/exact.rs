//! A round's exact solves, after its search: each plant's next day, and then repairs of broken promises.

use super::{EXACT_SHARE, Problem, SAVING_MIN_FEN};
use millpool_solver as solver;
use std::sync::atomic::Ordering::Relaxed;
use std::time::Duration;

/// Longest solve of one part. The process waits for it at shutdown.
pub(super) const PART_LIMIT: Duration = Duration::from_secs(1);

/// What the exact solves of one kind have achieved.
#[derive(Clone, Copy, Debug, Default)]
pub struct Tally {
    /// Models solved.
    pub solves: u64,
    /// Those that changed the plan.
    pub improvements: u64,
    /// By how much they lowered its score, fen.
    pub saved_fen: i64,
    /// The time that they took.
    pub elapsed: Duration,
}

/// The exact solves of all rounds so far.
#[derive(Clone, Copy, Debug, Default)]
pub struct Tallies {
    /// Of a plant's next day.
    pub plants: Tally,
    /// Of a late booking.
    pub repairs: Tally,
}

/// Improves one plan part by part.
pub(super) struct Refinement<'a> {
    problem: &'a Problem,
    options: solver::Options,
    /// Time for the plants, and again for the repairs.
    budget: Duration,
    report: &'a mut solver::MilpReport,
}

impl<'a> Refinement<'a> {
    /// For a round that was searched with these options.
    pub(super) fn new(
        problem: &'a Problem,
        search: solver::Options,
        report: &'a mut solver::MilpReport,
    ) -> Self {
        let is_on = matches!(search.without, None | Some(solver::Part::Search));
        let budget = if is_on { search.time_limit.mul_f64(EXACT_SHARE / 2.0) } else { Duration::ZERO };
        let options = solver::Options { stability: search.stability.max(SAVING_MIN_FEN), ..search };
        Refinement { problem, options, budget, report }
    }

    /// Solves each plant's next day.
    pub(super) fn solve_plants(&mut self, plan: &mut solver::Plan, tally: &mut Tally) {
        let Problem { instance, day_end, .. } = self.problem;
        self.each(
            &mut Vec::from_iter(0..instance.shop.plants.len()),
            plan,
            instance,
            tally,
            |exact, plant, options| exact.plant(plant, *day_end, options),
        );
    }

    /// Brings one late booking back within its promise by moving other work within theirs, and returns whether it did. The next
    /// round sees the restored promise as a deadline, and repairs another.
    pub(super) fn repair(&mut self, plan: &mut solver::Plan, tally: &mut Tally) -> bool {
        let mut has_repaired = false;
        let (late, mut instance) = (&self.problem.late, std::borrow::Cow::Borrowed(&self.problem.instance));
        for &(job, by) in late {
            // The search has restored this promise, and a repair must not break it again.
            if plan.assignments.iter().all(|a| a.job != job || a.end <= by) {
                instance.to_mut().jobs[job].deadline = Some(by);
            }
        }
        self.each(&mut late.clone(), plan, &instance, tally, |exact, (job, by), options| {
            let proof = if has_repaired { None } else { exact.expedite(job, by, options) };
            proof.inspect(|proof| has_repaired = proof.better.is_some())
        });
        has_repaired
    }

    /// Solves parts until the budget is used. Each round starts with another, so that a hard one does not starve the rest.
    fn each<P: Copy>(
        &mut self,
        parts: &mut [P],
        plan: &mut solver::Plan,
        instance: &solver::Instance,
        tally: &mut Tally,
        mut solve: impl FnMut(&solver::Exact<'_>, P, &solver::Options) -> Option<solver::Proof>,
    ) {
        parts.rotate_left(self.options.seed as usize % parts.len().max(1));
        let (mut left, mut exact) = (self.budget, None);
        for &part in parts.iter() {
            if left.is_zero() || self.options.cancel.load(Relaxed) {
                return;
            }
            self.options.time_limit =
                if self.options.iterations.is_some() { left } else { left.min(PART_LIMIT) };
            let proof = match exact.get_or_insert_with(|| solver::Exact::new(instance, plan)) {
                Ok(exact) => solve(exact, part, &self.options),
                Err(error) => return self.report.errors.push(error.to_string()),
            };
            let Some(proof) = proof else { continue };
            left = left.saturating_sub(proof.elapsed);
            tally.elapsed += proof.elapsed;
            tally.solves += u64::from(proof.status != solver::ProofStatus::TooLarge);
            self.report.solves += u64::from(proof.status != solver::ProofStatus::TooLarge);
            self.report.errors.extend(proof.error);
            if let Some(better) = proof.better {
                tally.improvements += 1;
                tally.saved_fen += proof.saving.max(0);
                self.report.improvements += 1;
                self.report.saved += proof.saving.max(0);
                (*plan, exact) = (better, None);
            }
        }
    }
}
