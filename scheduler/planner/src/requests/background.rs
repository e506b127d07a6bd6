//! Continuous optimisation on the leader. Each round takes a snapshot of the open work, searches it, by default at idle priority,
//! and commits the result group by group.

mod pace;

use super::handle::{Handle, WeakHandle};
use super::worker;
use crate::clock::Clock;
use crate::consensus::{self, Offload, Term};
use crate::failure::Failure;
use crate::optimise::{EXACT_SHARE, Improvement, Optimiser, Pending, Problem};
use crate::replica::Replica;
use millpool_alliance::PlanFigures;
use millpool_solver as solver;
use pace::Pace;
use std::time::Duration;
use tokio::time::Instant;

/// Time allowed from the end of a search to its commit. Work that freezes until then is not moved.
const COMMIT_SLACK: Duration = Duration::from_secs(1);
/// The same from the start of a rebase.
const REBASE_SLACK: Duration = Duration::from_millis(250);
/// A round gives up its remaining groups after this many refused entries in a row.
const REFUSALS_MAX: u32 = 8;
/// The time limit of a search that is limited by iterations.
const UNLIMITED: Duration = Duration::from_secs(86_400);

/// How often and how long the plan is optimised.
#[derive(Clone, Copy, Debug)]
pub struct Schedule {
    /// The shortest pause between two rounds.
    pub every: Duration,
    /// Search time per round; zero turns optimisation off.
    pub time_limit: Duration,
    /// Solver threads.
    pub threads: usize,
    /// An iteration limit in place of the time limit, which makes a simulation deterministic.
    pub tries: Option<u64>,
}

impl Schedule {
    fn limits(&self, is_idle: bool) -> solver::Options {
        let is_simulated = self.tries.is_some();
        solver::Options {
            time_limit: if is_simulated { UNLIMITED } else { self.time_limit },
            iterations: self.tries,
            threads: self.threads,
            idle_priority: is_idle && !is_simulated,
            // A simulation does not use the bound, which would take a quarter of its time.
            without: is_simulated.then_some(solver::Part::Bound),
            ..solver::Options::default()
        }
    }
}

/// Runs until the planner is gone.
pub(crate) async fn optimise(
    planner: WeakHandle,
    consensus: consensus::Handle<Replica>,
    clock: Clock,
    schedule: Schedule,
) {
    if schedule.time_limit.is_zero() {
        return;
    }
    let mut rounds = Rounds { consensus, clock, schedule, optimiser: Box::default(), pace: Pace::default() };
    loop {
        tokio::time::sleep(schedule.every).await;
        let Some(planner) = planner.upgrade() else { return };
        rounds.run_if_due(&planner).await;
    }
}

struct Rounds {
    consensus: consensus::Handle<Replica>,
    clock: Clock,
    schedule: Schedule,
    optimiser: Box<Optimiser>,
    pace: Pace,
}

impl Rounds {
    async fn run_if_due(&mut self, planner: &Handle) {
        let leadership = self.consensus.leadership();
        if !leadership.is_ready {
            self.pace = Pace::default();
            return;
        }
        let plan_revision = self.consensus.with_view(|view| view.state.0.plan_revision());
        if !self.pace.is_due(plan_revision, planner.disconnected.in_term(leadership.term)) {
            return;
        }
        let round = self.round(planner, leadership.term);
        let ended = match planner.offload {
            Offload::Threads => planner.cpu.measure(round).await,
            Offload::Inline => round.await,
        };
        match ended {
            Ok(has_committed) => self.pace.record(has_committed, self.optimiser.is_adapting()),
            Err(failure) => tracing::debug!(%failure, "the optimisation was interrupted"),
        }
    }

    /// One round. Returns whether it committed moves or new figures.
    async fn round(&mut self, planner: &Handle, term: Term) -> Result<bool, Failure> {
        let began = Instant::now();
        // The solver may take a tenth longer than its limit to undo moves that save too little.
        let ready_in_s =
            self.clock.stretch_s(self.schedule.time_limit.mul_f64(1.1 + EXACT_SHARE) + COMMIT_SLACK);
        let problem = planner.with_state(term, ready_in_s, Problem::of).await?;
        let Some(problem) = problem else { return Ok(false) };
        let Some(mut pending) = self.search(problem, planner).await else { return Ok(false) };
        let (mut has_moved, mut refusals) = (false, 0);
        let slack_s = self.clock.stretch_s(REBASE_SLACK);
        while refusals < REFUSALS_MAX {
            let proposal;
            (proposal, pending) =
                planner.with_state(term, 0, move |state| (pending.propose(state, slack_s), pending)).await?;
            let Some(proposal) = proposal else { break };
            match self.commit(planner, proposal, began).await {
                Ok(figures) => {
                    pending.committed(figures);
                    (has_moved, refusals) = (true, 0);
                }
                Err(Failure::Refused(refusal)) => {
                    metrics::counter!("millpool_plans_overtaken_total").increment(1);
                    tracing::debug!(%refusal, "an improvement became stale before its commit");
                    refusals += 1;
                }
                Err(failure) => return Err(failure),
            }
        }
        if has_moved && self.optimiser.has_repaired {
            // The published figures predate the repair, so they must not let the optimiser rest.
            self.pace.published = None;
        }
        let unmoved = pending.figures_only();
        if has_moved || !self.pace.is_news(unmoved.figures) {
            return Ok(has_moved);
        }
        self.commit(planner, unmoved, began).await.map(|_| true)
    }

    /// Searches until the time is up or this node stops leading. Errors are logged and counted.
    async fn search(&mut self, problem: Problem, planner: &Handle) -> Option<Pending> {
        let (mut optimiser, limits) =
            (std::mem::take(&mut self.optimiser), self.schedule.limits(planner.cpu.is_idle()));
        let cancel = limits.cancel.clone();
        let search = move || (optimiser.search(&problem, limits), optimiser);
        let consensus = &self.consensus;
        let ended = match planner.offload {
            Offload::Threads => {
                let sampled = planner.cpu.reserve();
                let entrance = sampled.entrance();
                let measured = move || {
                    entrance.enter();
                    search()
                };
                worker::run(measured, cancel, || consensus.leadership().is_ready).await
            }
            Offload::Inline => {
                // In simulated time a search is instant, but the plan should change under it as it does in production.
                let ended = search();
                tokio::time::sleep(self.schedule.time_limit).await;
                Ok(ended)
            }
        };
        match ended {
            Ok((Ok(pending), optimiser)) => {
                self.optimiser = optimiser;
                return Some(pending);
            }
            Ok((Err(solver::SolveError::Cancelled { .. }), _)) => return None,
            Ok((Err(error), _)) => tracing::warn!(%error, "the solver found no plan"),
            Err(error) => tracing::error!(%error, "the solver's thread failed"),
        }
        metrics::counter!("millpool_solver_errors_total").increment(1);
        None
    }

    /// Commits one entry of the round that `began` then, and returns its figures.
    async fn commit(
        &mut self,
        planner: &Handle,
        proposal: Improvement,
        began: Instant,
    ) -> Result<PlanFigures, Failure> {
        let figures = PlanFigures { took_ms: began.elapsed().as_millis() as u64, ..proposal.figures };
        let plan_revision = self.pace.plan_revision;
        let improved = planner.improve(Improvement { figures, plan_revision, ..proposal }).await?;
        self.pace.published = Some(figures);
        if improved.undisturbed {
            self.pace.plan_revision = improved.plan_revision;
        }
        let PlanFigures { cost_before_fen, cost_fen, bound_fen, took_ms, .. } = figures;
        metrics::gauge!("millpool_plan_cost_fen").set(cost_fen as f64);
        metrics::gauge!("millpool_plan_bound_fen").set(bound_fen as f64);
        metrics::counter!("millpool_plan_moves_total").increment(improved.moved.into());
        tracing::info!(
            moved = improved.moved,
            cost_before_fen,
            cost_fen,
            bound_fen,
            took_ms,
            "plan improved"
        );
        Ok(figures)
    }
}
