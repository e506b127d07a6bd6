//! Makespan solver for flexible job shops and assembly shops, whose machines are always open.
//!
//! Each thread runs its own tabu search (`tabu`) with restarts. The first starts come from dispatching, and later ones from
//! path relinking between two schedules of a shared pool (`elite`). The lower bound comes from an assignment model (`bound`)
//! and, if that is small enough, a time-indexed model (`indexed`). The search ends when the bound meets the makespan.

mod bound;
mod elite;
mod failure;
mod indexed;
mod schedule;
mod tabu;

use std::sync::atomic::{AtomicBool, AtomicI64, AtomicU64, Ordering};
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Instant;

use crate::milp::POLL;
use crate::model::{Dag, Instance, Job, Objective, Op, Plan, Tick};
use crate::runtime::{Options, Progress, Random, detach, lower_priority};
use bound::Allowance;
use elite::Elite;
use failure::Failure;
pub use schedule::{Graph, Schedule};
pub use tabu::Tabu;

/// Moves between two checks of the clock.
const MOVES_PER_CHECK: u64 = 16;
/// Moves without a new best until a search begins from another start.
/// Restarts after 1,500 to 3,000 moves do far better than long runs.
const PATIENCE: u64 = 2000;
/// The share of the time limit at which the proof ends: with several threads, and with one.
const PROOF_SHARE: f64 = 0.5;
const PROOF_SHARE_ALONE: f64 = 0.25;

/// Limit on operations times machines. At this size the tabu table takes half a gigabyte.
const TABU_TABLE_MAX: usize = 1 << 26;
/// Limit on operations times jobs. Dispatching ranks all jobs for each operation, which at this size takes a second or two.
const RANKINGS_MAX: usize = 1 << 28;

/// Whether an instance is a classic flexible job shop within the size limits: the objective is the makespan, machines are always
/// open, and there are no other constraints.
pub fn is_flexible_job_shop(instance: &Instance) -> bool {
    let Instance { shop, jobs, .. } = instance;
    let longest = |op: &Op| op.modes.iter().map(|mode| mode.duration).max().unwrap_or(0);
    // An operation of zero duration still starts at an open tick.
    let has_zero = instance.ops().any(Op::may_take_no_time);
    let is_free = |op: &Op| op.fixed.is_none() && op.needs == 0 && op.modes.iter().all(|m| m.earliest == 0);
    let is_plain = |job: &Job| {
        job.release == 0
            && (job.deadline, job.rejection_cost, job.budget, job.origin) == (None, None, None, None)
            && job.ops.iter().enumerate().all(|(k, op)| is_free(op) && job.wait_before(k) == 0)
    };
    instance.objective == Objective::MAKESPAN
        && instance.ops().count().saturating_mul(shop.machines.len()) <= TABU_TABLE_MAX
        && instance.ops().count().saturating_mul(jobs.len()) <= RANKINGS_MAX
        && shop.transport.iter().flatten().all(|&ticks| ticks == 0)
        && !shop.has_changeovers()
        && shop.machines.iter().all(|m| m.calendar.windows() == [(0, instance.horizon)])
        && instance.ops().map(longest).sum::<Tick>() + Tick::from(has_zero) <= instance.horizon
        && jobs.iter().all(is_plain)
}

/// Searches and proves within the options' limits. Returns the plan with its bound, the number of moves and HiGHS's errors.
pub(crate) fn solve(
    instance: &Instance,
    dag: &Dag,
    options: &Options,
    started: Instant,
    progress: &mut dyn FnMut(Progress),
) -> (Plan, u64, Vec<String>) {
    let graph = Graph::linked(instance, dag.clone());
    let given = options.incumbent.as_ref().map(|plan| Schedule::like(&graph, plan));
    let at = |share: f64| started + options.time_limit.mul_f64(share);
    let shared = Shared {
        graph: &graph,
        elite: Elite::default(),
        first: Mutex::new(given),
        proof: Proof::new(&graph, options),
        moves: AtomicU64::new(0),
        limit: options.iterations.unwrap_or(u64::MAX),
        until: at(1.0),
        seed: options.seed,
    };
    let start = if options.incumbent.is_some() { "incumbent" } else { "dispatch" };
    let mut reporter = Reporter { shared: &shared, started, start, shown: None, progress };
    let mut first = Searcher::new(&shared, 0);
    if options.iterations.is_some() {
        first.search(shared.until, || reporter.look());
        shared.proof.start(shared.elite.best(), shared.until).wait();
    } else if options.threads >= 2 {
        // A little search first gives the proof a makespan to aim below.
        first.search(at(0.03), || reporter.look());
        let proof = shared.proof.start(shared.elite.best(), at(PROOF_SHARE));
        std::thread::scope(|scope| {
            for number in 1..options.threads as u64 {
                let (shared, proof) = (&shared, (number == 1).then_some(&proof));
                scope.spawn(move || {
                    lower_priority(options);
                    proof.into_iter().for_each(RunningProof::wait);
                    Searcher::new(shared, number).search(shared.until, || ());
                });
            }
            first.search(shared.until, || reporter.look());
            shared.proof.stop();
        });
    } else {
        first.search(at(0.1), || reporter.look());
        shared.proof.start(shared.elite.best(), at(PROOF_SHARE_ALONE)).wait();
        first.search(shared.until, || reporter.look());
    }
    shared.proof.stop();
    reporter.look();
    let plan = Plan { bound: Some(shared.proof.bound()), ..shared.elite.best_plan(&graph) };
    (plan, shared.moves.load(Ordering::Relaxed), shared.proof.errors())
}

/// A closure that makes one tabu move per call, from a dispatched schedule.
pub(crate) fn moves(instance: &Instance) -> impl FnMut() + use<> {
    let graph = Graph::new(instance);
    let mut random = Random::new(1);
    let start = Schedule::dispatch(&graph, &mut random, 0.0);
    let mut tabu = Tabu::new(&graph, start, random);
    move || {
        tabu.step(&graph);
    }
}

/// HiGHS's errors in a proof that is told of a schedule with the makespan `incumbent`, for tests.
pub fn proof_errors(instance: &Instance, options: &Options, incumbent: Tick) -> Vec<String> {
    let proof = Proof::new(&Graph::new(instance), options);
    proof.start(incumbent, Instant::now() + options.time_limit).wait();
    proof.errors()
}

/// What the time-indexed model proves without the assignment model, for tests.
pub fn time_indexed_bound(instance: &Instance, incumbent: Tick, until: Instant) -> Result<Tick, String> {
    let graph = Graph::new(instance);
    let operations = bound::operations(&graph);
    let allowed = Allowance { until, counted: false };

    indexed::refute(&operations, graph.machines, bound::plain(&graph), incumbent, allowed, |_| false)
        .map_err(|failure| failure.to_string())
}

/// The state that all threads of a solve share.
struct Shared<'a> {
    graph: &'a Graph,
    elite: Elite,
    /// The incumbent schedule, from which the first search starts.
    first: Mutex<Option<Schedule>>,
    proof: Proof,
    /// Moves made by all threads.
    moves: AtomicU64,
    limit: u64,
    until: Instant,
    seed: u64,
}

impl Shared<'_> {
    fn is_over(&self, until: Instant) -> bool {
        self.proof.is_cancelled()
            || self.elite.best() <= self.proof.bound()
            || self.moves.load(Ordering::Relaxed) >= self.limit
            || Instant::now() >= until
    }
}

/// One thread's search.
struct Searcher<'a> {
    shared: &'a Shared<'a>,
    random: Random,
    tabu: Option<Tabu>,
    /// Moves already added to the shared count.
    counted: u64,
}

impl<'a> Searcher<'a> {
    fn new(shared: &'a Shared<'a>, number: u64) -> Searcher<'a> {
        Searcher { shared, random: Random::new(shared.seed ^ (number << 32)), tabu: None, counted: 0 }
    }

    /// Searches with restarts, until the time or move limit is reached or the makespan is proven optimal.
    fn search(&mut self, until: Instant, mut look: impl FnMut()) {
        let Shared { graph, elite, moves, first, .. } = self.shared;
        let mut tabu = self.tabu.take().unwrap_or_else(|| {
            let given = first.lock().ok().and_then(|mut first| first.take());
            let start = given.unwrap_or_else(|| elite.start(graph, &mut self.random));
            Tabu::new(graph, start, Random::new(self.random.next()))
        });
        elite.offer(graph, &tabu.best);
        loop {
            if tabu.moves.is_multiple_of(MOVES_PER_CHECK) {
                moves.fetch_add(tabu.moves - self.counted, Ordering::Relaxed);
                self.counted = tabu.moves;
                look();
                if self.shared.is_over(until) {
                    break;
                }
            }
            if tabu.step(graph) {
                elite.met(&tabu.best);
            } else if tabu.moves - tabu.best_at > PATIENCE {
                elite.offer(graph, &tabu.best);
                tabu.begin(elite.start(graph, &mut self.random));
                elite.met(&tabu.best);
            }
        }
        self.tabu = Some(tabu);
    }
}

/// Reports each improvement of the makespan or the bound.
struct Reporter<'a, P> {
    shared: &'a Shared<'a>,
    started: Instant,
    /// The method that gave the first schedule.
    start: &'static str,
    shown: Option<(Tick, Tick)>,
    progress: P,
}

impl<P: FnMut(Progress)> Reporter<'_, P> {
    fn look(&mut self) {
        let (cost, bound) = (self.shared.elite.best(), self.shared.proof.bound());
        if cost == Tick::MAX || self.shown == Some((cost, bound)) {
            return;
        }
        let found_by = if self.shown.is_some() { "tabu" } else { self.start };
        self.shown = Some((cost, bound));
        let (elapsed, iterations) = (self.started.elapsed(), self.shared.moves.load(Ordering::Relaxed));
        (self.progress)(Progress { elapsed, cost, missing: 0, bound, iterations, found_by });
    }
}

/// The lower bound, proven on its own thread. The `highs` crate cannot interrupt HiGHS, so a stopped proof runs on until its
/// time limit.
struct Proof {
    graph: Arc<Graph>,
    options: Options,
    bound: Arc<AtomicI64>,
    stop: Arc<AtomicBool>,
    errors: Arc<Mutex<Vec<String>>>,
}

/// A running proof.
struct RunningProof<'a> {
    proof: &'a Proof,
    thread: Option<std::thread::JoinHandle<()>>,
}

impl Proof {
    fn new(graph: &Graph, options: &Options) -> Proof {
        Proof {
            graph: Arc::new(graph.clone()),
            options: options.clone(),
            bound: Arc::new(AtomicI64::new(bound::plain(graph))),
            stop: Arc::default(),
            errors: Arc::default(),
        }
    }

    fn bound(&self) -> Tick {
        self.bound.load(Ordering::Relaxed)
    }

    fn errors(&self) -> Vec<String> {
        self.errors.lock().unwrap_or_else(PoisonError::into_inner).clone()
    }

    fn is_cancelled(&self) -> bool {
        self.options.cancel.load(Ordering::Relaxed)
    }

    fn stop(&self) {
        self.stop.store(true, Ordering::Relaxed);
    }

    fn start(&self, incumbent: Tick, until: Instant) -> RunningProof<'_> {
        let allowed = Allowance { until, counted: self.options.iterations.is_some() };
        let (graph, options) = (self.graph.clone(), self.options.clone());
        let (bound, stop, errors) = (self.bound.clone(), self.stop.clone(), self.errors.clone());
        let thread = std::thread::spawn(move || {
            lower_priority(&options);
            let report = |proven| {
                bound.fetch_max(proven, Ordering::Relaxed);
                stop.load(Ordering::Relaxed) || options.cancel.load(Ordering::Relaxed)
            };
            let record = |model: &str, failure: Failure| {
                errors.lock().unwrap_or_else(PoisonError::into_inner).push(format!("{model}: {failure}"));
                bound.load(Ordering::Relaxed)
            };
            let proven = bound::assignment(&graph, incumbent, allowed, report);
            let proven = proven.unwrap_or_else(|failure| record("assignment model", failure));
            if !report(proven) && proven < incumbent {
                let (operations, machines) = (bound::operations(&graph), graph.machines);
                let proven = indexed::refute(&operations, machines, proven, incumbent, allowed, report);
                report(proven.unwrap_or_else(|failure| record("time-indexed model", failure)));
            }
        });
        RunningProof { proof: self, thread: Some(thread) }
    }
}

impl RunningProof<'_> {
    /// Waits until the proof ends, is stopped or is cancelled.
    fn wait(&self) {
        let running = || self.thread.as_ref().is_some_and(|thread| !thread.is_finished());
        let wanted = || !self.proof.is_cancelled() && !self.proof.stop.load(Ordering::Relaxed);
        while running() && wanted() {
            std::thread::sleep(POLL);
        }
    }
}

impl Drop for RunningProof<'_> {
    fn drop(&mut self) {
        self.thread.take().into_iter().for_each(detach);
    }
}
