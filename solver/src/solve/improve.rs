//! The second stage of a solve: search, bound and MILP, and how they share threads and time.
//!
//! The bound goes first on one thread, or runs beside the search on two, and hands the search a guide. If the instance's
//! independent components are small, the MILP then solves each of them.

use std::sync::PoisonError;
use std::sync::atomic::Ordering::{Relaxed, Release};
use std::sync::mpsc::{self, Receiver};
use std::time::{Duration, Instant};

use super::prover::{Effort, Finding, Prover, Shared, is_small};
use super::warm::WarmStart;
use crate::bound::{self, Proof};
use crate::milp::Outcome;
use crate::model::{Fen, Instance};
use crate::runtime::{Options, Progress, Timer, lower_priority};
use crate::search::Search;

/// Search iterations between two checks of the clock.
const BATCH: u64 = 32;
/// Time between two progress reports.
const REPORT_EVERY: Duration = Duration::from_millis(40);
/// Iterations per job of the short search that gives the whole MILP its cutoff, and of a round in a counted run.
const SHORT_ROUND: u64 = 2000;
/// Iterations per job after which a round ends, and where in the cooling schedule the next one starts.
const LONG_ROUND: u64 = 3000;
const REHEAT: f64 = 0.3;
/// Iterations per job from which a round starts at the highest temperature.
const AMPLE: f64 = 100.0;
/// The share of the time limit for the bound on a single thread.
const BOUND_SHARE: f64 = 0.35;

struct Run<'a, 'r> {
    instance: &'a Instance,
    options: &'r Options,
    timer: Timer<'r>,
    search: &'r mut Search<'a>,
    warm: &'r mut WarmStart,
    shared: &'r Shared,
    findings: Receiver<Finding>,
    progress: &'r mut dyn FnMut(Progress),
    reported: Instant,
}

/// Improves the search's plan and proves a bound.
pub(super) fn improve(
    search: &mut Search<'_>,
    options: &Options,
    warm: &mut WarmStart,
    timer: Timer<'_>,
    progress: &mut dyn FnMut(Progress),
) -> Proof {
    let instance = search.state.instance;
    let shared = &Shared {
        incumbent: search.best_cost().into(),
        is_feasible: (search.best_missing() == 0).into(),
        bound: bound::trivial(instance).into(),
        is_finished: false.into(),
        is_small: is_small(instance),
        job_costs: None.into(),
    };
    let (sender, findings) = mpsc::channel();
    let mut multipliers = std::mem::take(&mut warm.multipliers);
    let saved = (!warm.is_single_use).then_some((&mut multipliers, warm.origin));
    let prover = Prover { instance, options, timer, shared, findings: sender, saved };
    let before = search.best_score();
    let mut run =
        Run { instance, options, timer, search, warm, shared, findings, progress, reported: timer.started };
    run.publish();
    let prices = match (options.iterations, options.threads) {
        (Some(iterations), _) => {
            run.search_counted(iterations);
            prover.run(Effort::Iterations(iterations))
        }
        (None, 0 | 1) => {
            run.find_cutoff(SHORT_ROUND, 0.1);
            let prices = prover.run(Effort::Time { bound_until: BOUND_SHARE, milp_until: 0.7 });
            run.search_timed();
            prices
        }
        (None, _) => std::thread::scope(|scope| {
            run.find_cutoff(SHORT_ROUND / 10, 0.01);
            let proving = scope.spawn(|| {
                lower_priority(options);
                prover.run(Effort::Time { bound_until: 0.98, milp_until: 0.97 })
            });
            run.find_cutoff(SHORT_ROUND, 0.1);
            run.search_timed();
            // Without a search, the prover keeps its time.
            shared.is_finished.store(options.searches(), Relaxed);
            proving.join().unwrap_or_else(|panic| std::panic::resume_unwind(panic))
        }),
    };
    run.exchange();
    run.report();
    warm.multipliers = multipliers;
    if !warm.is_single_use && search.iterations > 0 {
        warm.record_search(instance, search.best_score() < before);
    }
    Proof { bound: shared.bound.load(Relaxed), prices }
}

impl Run<'_, '_> {
    fn is_done(&self) -> bool {
        self.timer.is_over() || self.search.best_score() <= self.shared.bound.load(Relaxed).into()
    }

    fn report(&mut self) {
        self.reported = Instant::now();
        (self.progress)(Progress {
            elapsed: self.timer.started.elapsed(),
            cost: self.search.best_cost(),
            missing: self.search.best_missing(),
            bound: self.shared.bound.load(Relaxed).min(self.search.best_cost()),
            iterations: self.search.iterations,
            found_by: self.search.found_by(),
        });
    }

    /// Takes over the prover's findings, and publishes the best plan's cost.
    fn exchange(&mut self) {
        while let Ok(finding) = self.findings.try_recv() {
            match finding {
                Finding::Guide(_) if self.is_done() => {}
                Finding::Guide(guide) => self.search.adopt_guide(guide, &|| self.timer.is_over()),
                Finding::Milp(result) => self.apply(result),
            }
        }
        self.publish();
        if self.reported.elapsed() >= REPORT_EVERY {
            self.report();
        }
    }

    fn publish(&self) {
        let (cost, is_feasible) = (self.search.best_cost(), self.search.best_missing() == 0);
        if self.shared.is_small && is_feasible {
            let mut costs = self.shared.job_costs.lock().unwrap_or_else(PoisonError::into_inner);
            if costs.as_ref().is_none_or(|costs| cost < costs.iter().sum()) {
                *costs = Some(self.search.best_state().job_costs());
            }
        }
        self.shared.incumbent.store(cost, Relaxed);
        self.shared.is_feasible.store(is_feasible, Release);
    }

    /// Counts a MILP result and takes its plan if that is better.
    fn apply(&mut self, result: Result<Outcome, String>) {
        let report = &mut self.warm.report;
        report.solves += 1;
        let outcome = result.map_err(|error| report.errors.push(error)).unwrap_or_default();
        let before = self.search.best_cost();
        if !outcome.chains.is_empty() && self.search.merge(outcome.chains) {
            report.improvements += 1;
            report.saved += Fen::max(before - self.search.best_cost(), 0);
        }
    }

    /// A fixed number of iterations, with the same result on every run.
    fn search_counted(&mut self, iterations: u64) {
        let rounds = (iterations / (SHORT_ROUND * self.instance.jobs.len().max(1) as u64)).clamp(1, 24);
        let start = self.warm.search_start(self.instance);
        for left in (1..=rounds).rev().filter(|_| self.options.searches()) {
            let (first, length) = (self.search.iterations, (iterations - self.search.iterations) / left);
            while self.search.iterations < first + length && !self.timer.is_over() {
                let done = self.search.iterations - first;
                let progress = start + (1.0 - start) * done as f64 / length as f64;
                self.search.advance(BATCH.min(length - done), progress, &|| self.timer.is_over());
            }
            if left > 1 {
                self.search.return_to_best();
            }
        }
        self.exchange();
    }

    /// A short search, if the instance is small enough for the whole MILP or the first plan breaks a promise.
    fn find_cutoff(&mut self, per_job: u64, until: f64) {
        if self.options.searches() && (self.shared.is_small || self.search.best_missing() > 0) {
            self.anneal(0.0, per_job, until);
        }
    }

    fn search_timed(&mut self) {
        let mut start = self.warm.search_start(self.instance);
        while self.options.searches() && !self.is_done() {
            self.anneal(start, LONG_ROUND, 1.0);
            start = REHEAT;
        }
    }

    /// One round of cooling from `start`. It ends after a number of iterations per job, or at a share of the time.
    fn anneal(&mut self, start: f64, per_job: u64, until: f64) {
        let (first, began) = (self.search.work(), self.timer.share());
        let length = (per_job * self.instance.jobs.len().max(1) as u64) as f64;
        loop {
            self.exchange();
            let by_time = (self.timer.share() - began) / (until - began).max(1e-9);
            let done = by_time.max((self.search.work() - first) as f64 / length);
            if done >= 1.0 || self.is_done() {
                break;
            }
            // With few iterations per job there is no time to recover from a high temperature.
            let expected =
                (self.search.work() - first + 1) as f64 / done.max(1e-9) / self.instance.jobs.len() as f64;
            let start = start.max(((AMPLE / expected).ln() / 6.0).min(0.7));
            self.search.advance(BATCH, start + (1.0 - start) * done, &|| self.timer.is_over());
        }
        if !self.is_done() {
            self.search.return_to_best();
        }
    }
}
