//! Re-optimisation in the background: while this node leads, take the open work, improve it on
//! idle-priority threads, and hand the result back to be checked and committed.

use super::handle::{Failure, Handle, Improved, WeakHandle};
use super::optimise::{Improvement, Problem};
use crate::clock::Clock;
use crate::consensus::{self, Offload};
use crate::replica::Replica;
use millpool_alliance::PlanFigures;
use millpool_solver as solver;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::thread::JoinHandle;
use std::time::Duration;
use tokio::sync::oneshot;
use tokio::time::Instant;

/// How often and how long the plan is improved.
#[derive(Clone, Copy, Debug)]
pub struct Schedule {
    /// Pause between two optimisations.
    pub every: Duration,
    /// Time for one; zero switches them off.
    pub time_limit: Duration,
    /// Solver threads.
    pub threads: usize,
    /// Tries instead of time, for simulations, which are the same on every run.
    pub tries: Option<u64>,
}

/// Runs until the planner is gone.
pub(super) async fn optimise(
    planner: WeakHandle,
    consensus: consensus::Handle<Replica>,
    clock: Clock,
    schedule: Schedule,
) {
    if schedule.time_limit.is_zero() {
        return;
    }
    // The plan's revision that has been optimised, and whom that left alone: there is no more to be had from it.
    let mut seen = None;
    let mut weight = Weight::default();
    loop {
        tokio::time::sleep(schedule.every).await;
        let Some(planner) = planner.upgrade() else { return };
        let plan_revision = consensus.look(|view| view.state.0.plan_revision());
        let leadership = consensus.leadership();
        let unheard = planner.unheard.in_term(leadership.term);
        if !leadership.is_ready || seen == Some((plan_revision, unheard.clone())) {
            continue;
        }
        match round(&planner, &consensus, clock, schedule, &mut weight).await {
            Ok(Round::Done { plan_revision }) => seen = Some((plan_revision, unheard)),
            Ok(Round::Nothing) => seen = Some((plan_revision, unheard)),
            Ok(Round::Overtaken) => {}
            Err(failure) => tracing::debug!(%failure, "the optimisation failed"),
        }
    }
}

/// What came of an optimisation.
enum Round {
    /// Committed; the plan of this revision has been optimised.
    Done { plan_revision: u64 },
    /// There is nothing to move, or the solver has nothing to say.
    Nothing,
    /// The plan changed faster than it could be improved, or there is more to be had from it.
    Overtaken,
}

/// How often a plan that has been overtaken is fitted to what has happened since.
const FITTED_MAX: u32 = 8;
/// Time to fit it and to prove a bound again.
const FIT_LIMIT: Duration = Duration::from_millis(50);
/// Most operations that one entry moves, so that it fits the log whatever their ids.
const MOVES_PER_ENTRY: usize = 2000;
/// Least that a move weighs in a large plan, and most, fen.
const MOVE_WEIGHT_FEN: std::ops::RangeInclusive<i64> = 1_000..=10_000_000;
/// What an operation's move saves at least, fen: less is no reason to tell a plant otherwise.
const MOVE_WORTH_FEN: i64 = 1_000;
/// Where tries are limited.
const UNLIMITED: Duration = Duration::from_secs(86_400);
/// From a solver's result to its place in the log, at most, or it is overtaken.
const COMMIT_SLACK: Duration = Duration::from_secs(1);

/// What it weighs against an improvement that an operation moves, fen. Of a large plan the solver would move nearly everything,
/// an entry takes only so much, and a part of such a plan does not hold without the rest. Where many operations save about alike,
/// a little more or less decides on all of them: so what was too little and what was too much close in on what will do.
#[derive(Debug)]
struct Weight {
    fen: i64,
    /// With this one more moved than an entry takes, as far as is known.
    too_little: Option<i64>,
    /// With this one next to nothing did.
    too_much: Option<i64>,
}

/// What is to be had from a large plan, after an optimisation in which moves weighed something.
#[derive(Debug, PartialEq)]
enum Rest {
    /// All: an entry does not take what was found.
    TooMuch,
    /// Perhaps more, with another weight or from where that leads.
    More,
    /// Nothing, for as long as the plan stays as it is.
    Nothing,
}

impl Default for Weight {
    fn default() -> Self {
        Weight { fen: *MOVE_WEIGHT_FEN.start(), too_little: None, too_much: None }
    }
}

impl Weight {
    /// Where so many operations can move.
    fn among(&self, movable: usize) -> i64 {
        if movable > MOVES_PER_ENTRY { self.fen } else { 0 }
    }

    /// Learns from how many have moved with it.
    fn learn(&mut self, moves: usize) -> Rest {
        let fen = self.fen;
        let is_too_much = moves < MOVES_PER_ENTRY / 4;
        let is_no_news = is_too_much && self.too_much == Some(fen);
        if moves > MOVES_PER_ENTRY {
            (self.too_little, self.too_much) = (Some(fen), self.too_much.filter(|known| *known > fen));
        } else if is_too_much {
            (self.too_little, self.too_much) = (self.too_little.filter(|known| *known < fen), Some(fen));
        } else {
            (self.too_little, self.too_much) = (None, None);
            return Rest::More;
        }
        let next = match (self.too_little, self.too_much) {
            // As near as it gets; but the plan may have changed since the other was tried.
            (Some(little), Some(much)) if much - little <= much / 1000 => {
                if is_too_much && !is_no_news {
                    little
                } else {
                    much
                }
            }
            (Some(little), Some(much)) => little.midpoint(much),
            (Some(little), None) => little * 4,
            _ => fen / 2,
        };
        self.fen = next.clamp(*MOVE_WEIGHT_FEN.start(), *MOVE_WEIGHT_FEN.end());
        let is_settled = is_too_much && self.fen == fen;
        if is_settled {
            (self.too_little, self.too_much) = (None, None);
        }
        match moves {
            0 if is_settled => Rest::Nothing,
            _ if is_too_much => Rest::More,
            _ => Rest::TooMuch,
        }
    }
}

/// One optimisation. While the solver worked, the plan went on: a result that no longer holds is fitted to
/// the plan as it is by then, which takes a moment, so that it is overtaken less the more often it is tried.
async fn round(
    planner: &Handle,
    consensus: &consensus::Handle<Replica>,
    clock: Clock,
    schedule: Schedule,
    weight: &mut Weight,
) -> Result<Round, Failure> {
    let mut time_limit = schedule.time_limit;
    let mut former: Option<Improvement> = None;
    for _ in 0..=FITTED_MAX {
        let ready_in_s = clock.stretch_s(time_limit + COMMIT_SLACK);
        let term = consensus.leadership().term;
        let Some(problem) = planner.problem(term, ready_in_s).await? else { return Ok(Round::Nothing) };
        let (is_fitted, movable) = (former.is_some(), problem.movable());
        let options = solver::Options {
            // Where tries are counted, time must not: the machine may be busy.
            time_limit: if schedule.tries.is_some() { UNLIMITED } else { time_limit },
            threads: schedule.threads,
            seed: problem.base_revision,
            // The search gives way to bookings. To fit is a moment's work, and overtaken if it waits.
            idle_priority: !is_fitted && schedule.tries.is_none(),
            iterations: is_fitted.then_some(0).or(schedule.tries),
            stability: if is_fitted { 0 } else { weight.among(movable) },
            worth: if is_fitted { 0 } else { MOVE_WORTH_FEN },
            // A simulation asks what becomes of plans, and a quarter of its time would go into how good they are.
            without: schedule.tries.map(|_| solver::Part::Bound),
            ..solver::Options::default()
        };
        let weighs_fen = options.stability;
        let solved = solve(problem, former.take(), options, consensus, planner.offload, time_limit).await;
        let Some(improvement) = solved else {
            // One that was broken off has said nothing of this plan.
            return Ok(if consensus.leadership().is_ready { Round::Nothing } else { Round::Overtaken });
        };
        let moves = improvement.moves.len();
        let PlanFigures { cost_before_fen, cost_fen, .. } = improvement.figures;
        let rest = if weighs_fen > 0 { weight.learn(moves) } else { Rest::Nothing };
        tracing::debug!(
            movable,
            moves,
            weighs_fen,
            is_fitted,
            ?rest,
            cost_before_fen,
            cost_fen,
            "plan found"
        );
        if rest == Rest::TooMuch {
            return Ok(Round::Overtaken);
        }
        match planner.improve(improvement.clone()).await {
            Ok(improved) => {
                tell(&improved, improvement.figures);
                // What could not be fitted is lost, and has yet to be found again.
                if is_fitted || rest == Rest::More {
                    return Ok(Round::Overtaken);
                }
                // What was booked while the solver worked has its turn next time.
                let posed_at = improvement.plan_revision;
                let plan_revision = if improved.undisturbed { improved.plan_revision } else { posed_at };
                return Ok(Round::Done { plan_revision });
            }
            Err(Failure::Refused(refusal)) => {
                metrics::counter!("millpool_plans_overtaken_total").increment(1);
                tracing::debug!(%refusal, "the improved plan is stale and was discarded");
                former = Some(improvement);
                time_limit = FIT_LIMIT.min(schedule.time_limit);
            }
            Err(failure) => return Err(failure),
        }
    }
    Ok(Round::Overtaken)
}

fn tell(improved: &Improved, figures: PlanFigures) {
    metrics::gauge!("millpool_plan_cost_fen").set(figures.cost_fen as f64);
    metrics::gauge!("millpool_plan_bound_fen").set(figures.bound_fen as f64);
    metrics::counter!("millpool_plan_moves_total").increment(improved.moved.into());
    tracing::info!(
        moved = improved.moved,
        cost_before_fen = figures.cost_before_fen,
        cost_fen = figures.cost_fen,
        bound_fen = figures.bound_fen,
        took_ms = figures.took_ms,
        "plan improved"
    );
}

/// Solves on a thread of its own, where there are threads, as its priority never rises again; stops early when this
/// node no longer leads. Without threads it `lasts` as long as it would with them. None if nothing better was found.
async fn solve(
    problem: Problem,
    former: Option<Improvement>,
    options: solver::Options,
    consensus: &consensus::Handle<Replica>,
    offload: Offload,
    lasts: Duration,
) -> Option<Improvement> {
    let begun = Instant::now();
    let cancel = options.cancel.clone();
    let (answer, mut answered) = oneshot::channel();
    let work = move || {
        let former = former.map_or(Vec::new(), |former| former.moves);
        let _ = answer.send(problem.solve_with(&former, &options));
    };
    let thread = match offload {
        Offload::Inline => {
            // It takes no time by itself, and the plan is to go on meanwhile.
            work();
            tokio::time::sleep(lasts).await;
            None
        }
        Offload::Threads => {
            let thread = std::thread::Builder::new().name("optimiser".into()).spawn(work);
            let failed = |error: &_| tracing::error!(%error, "the optimiser's thread cannot be started");
            Some(thread.inspect_err(failed).ok()?)
        }
    };
    let mut search = Search { cancel: cancel.clone(), thread };
    let mut watch = tokio::time::interval(Duration::from_millis(50));
    let solved = loop {
        tokio::select! {
            solved = &mut answered => break solved,
            _ = watch.tick() => {
                if !consensus.leadership().is_ready {
                    cancel.store(true, Ordering::Relaxed);
                }
            }
        }
    };
    // It has only memory left to give back. To wait for that would hold up a thread of the runtime, and the calls that it
    // serves, until a core has nothing better to do.
    search.thread = None;
    let failed = || metrics::counter!("millpool_solver_errors_total").increment(1);
    match solved {
        Ok(Ok(improvement)) => {
            let mut improvement = improvement.filter(|_| !cancel.load(Ordering::Relaxed))?;
            improvement.figures.took_ms = begun.elapsed().as_millis() as u64;
            Some(improvement)
        }
        Ok(Err(error)) => {
            failed();
            tracing::warn!(%error, "the solver found no plan");
            None
        }
        Err(_) => {
            failed();
            tracing::error!("the solver's thread failed");
            None
        }
    }
}

/// A search under way. It notices within some milliseconds that nobody waits for it.
struct Search {
    cancel: Arc<AtomicBool>,
    thread: Option<JoinHandle<()>>,
}

impl Drop for Search {
    fn drop(&mut self) {
        self.cancel.store(true, Ordering::Relaxed);
        // If it panics now, nobody is left to be told.
        drop(self.thread.take().map(JoinHandle::join));
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_move_weighs_as_much_as_it_takes_for_an_entry_to_hold_them_all() {
        let mut weight = Weight::default();
        assert_eq!(weight.among(MOVES_PER_ENTRY), 0, "they fit whatever is found");
        let first = weight.among(MOVES_PER_ENTRY + 1);
        assert_eq!(weight.learn(MOVES_PER_ENTRY + 1), Rest::TooMuch);
        let raised = weight.among(usize::MAX);
        assert!(raised > first && weight.learn(MOVES_PER_ENTRY) == Rest::More);
        assert_eq!(weight.among(usize::MAX), raised);
        while weight.learn(0) == Rest::More {}
        assert_eq!(weight.among(usize::MAX), first, "nothing is left once moves weigh next to nothing");
        (0..99).for_each(|_| assert_eq!(weight.learn(usize::MAX), Rest::TooMuch));
        assert_eq!(weight.among(usize::MAX), *MOVE_WEIGHT_FEN.end());
    }

    #[test]
    fn what_saves_about_alike_moves_in_parts() {
        for least_fen in [1_100, 5_000, 70_000, 3_000_000] {
            // They save from `least_fen` to a tenth more.
            let mut savings: Vec<i64> =
                (0..12_000).map(|n| least_fen + least_fen / 10 * n / 12_000).collect();
            move_all(&mut Weight::default(), &mut savings);
            assert!(savings.len() <= MOVES_PER_ENTRY, "{} stay that save {least_fen} fen", savings.len());
        }
    }

    #[test]
    fn what_was_too_little_once_is_tried_again() {
        let mut weight = Weight::default();
        while weight.among(usize::MAX) < 64_000 {
            assert_eq!(weight.learn(usize::MAX), Rest::TooMuch);
        }
        assert_eq!(weight.learn(usize::MAX), Rest::TooMuch);
        // What saved so much is gone, and what is left saves less.
        let mut savings: Vec<i64> = (0..6_000).map(|n| 2_000 + 3 * n).collect();
        move_all(&mut weight, &mut savings);
        assert!(savings.len() <= MOVES_PER_ENTRY, "{} stay", savings.len());
    }

    /// Moves what saves more than a move weighs, in parts that an entry takes, until there is nothing more to be had.
    fn move_all(weight: &mut Weight, savings: &mut Vec<i64>) {
        for _ in 0..100 {
            let fen = weight.among(savings.len());
            let moves = savings.iter().filter(|saved| **saved > fen).count();
            let rest = weight.learn(moves);
            if rest == Rest::More {
                savings.retain(|saved| *saved <= fen);
            }
            if rest == Rest::Nothing || savings.len() <= MOVES_PER_ENTRY {
                return;
            }
        }
        panic!("it goes on for ever, with {} left", savings.len());
    }
}
