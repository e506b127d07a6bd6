//! Optimisation: the open work as the solver's [`Problem`], the [`Optimiser`] that searches it, and the [`Pending`] result that is
//! committed in independent groups of moves. Nothing here waits or reads a clock; `background` runs the rounds.

pub mod comparison;
mod descent;
mod exact;
mod export;
mod first_come;
mod groups;
mod optimiser;
mod overtime;
mod penalty;
mod pending;
mod proofs;
#[cfg(test)]
mod tests;
mod trial;

pub use exact::{Tallies, Tally};
pub use export::Export;
pub use optimiser::Optimiser;
pub use pending::Pending;
pub use proofs::{Proof, Proofs};
pub use solver::ProofStatus;

use super::pool::{Freedom, Pool};
use super::view::View;
use millpool_alliance::command::Changes;
use millpool_alliance::{Booking, BookingId, Move, PlanFigures, State, TICK_S};
use millpool_solver as solver;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

/// The least saving that justifies changing a plant's dispatch list, fen.
pub(crate) const SAVING_MIN_FEN: i64 = 1_000;
/// Most moves in one entry, so that it fits the log whatever their ids.
const MOVES_PER_ENTRY: usize = 2000;
/// The length of a plant's next day, seconds.
const NEXT_DAY_S: i64 = 86_400;
/// Time for a round's exact solves, relative to its search.
pub(crate) const EXACT_SHARE: f64 = 0.2;

/// The open work of a state, as an instance for the solver.
pub struct Problem {
    /// Revision of the state that it was built from.
    pub base_revision: u64,
    /// Revision of the plan in it.
    pub plan_revision: u64,
    pool: Pool,
    instance: solver::Instance,
    /// The current plan.
    incumbent: solver::Plan,
    /// Its cost, fen.
    cost_before_fen: i64,
    /// Tardiness that every plan has and the instance omits, fen.
    overdue_fen: i64,
    /// Booking and first operation of each job.
    jobs: Vec<(BookingId, usize)>,
    /// The jobs that break their promises, each with the tick that would keep it.
    late: Vec<(usize, solver::Tick)>,
    /// The end of the next day.
    day_end: solver::Tick,
}

/// An improved plan.
#[derive(Clone)]
pub struct Improvement {
    /// The operations that move.
    pub moves: Vec<Move>,
    /// Cost and bound.
    pub figures: PlanFigures,
    /// Revision of the plan that it improves.
    pub plan_revision: u64,
}

impl Problem {
    /// The problem of moving what is not frozen. `state` has the clock of the time by which the result will
    /// be committed, so that nothing freezes meanwhile. None if nothing can move.
    pub fn of(state: &State) -> Option<Problem> {
        Self::if_movable(View::of(state))
    }

    fn if_movable(state: View<'_>) -> Option<Problem> {
        let may_leave_overtime =
            || state.open_bookings().any(|lot| overtime::loose_calls(state, lot).next().is_some());
        Some(Problem::build(state)).filter(|problem| problem.movable() > 0 || may_leave_overtime())
    }

    fn build(state: View<'_>) -> Problem {
        let mut pool = Pool::new(state, state.now());
        // Own work stays where it is planned, so no saving uses its slack.
        pool.hold_own_work(i64::MAX);

        let (mut cost_before_fen, mut overdue_fen) = (0, 0);
        let (mut jobs, mut late) = (Vec::new(), Vec::new());
        let mut work = Vec::new();
        let mut incumbent = solver::Plan::default();
        for booking in state.open_bookings() {
            // A displaced booking is left to the repair, so its other steps are fixed. So are steps that a plant has skipped.
            let whole = booking.completes_at().is_some();
            let job = pool.booking_job(state, booking, Freedom::Unfrozen).filter(|_| whole);
            let first = job.as_ref().map_or(booking.steps.len(), |(first, _)| *first);
            for kept in pool.fixed_steps(state, booking, first) {
                cost_before_fen += kept.cost_fen;
                incumbent.assignments.push(solver::Assignment { job: work.len(), ..kept.assignment });
                jobs.push((booking.id, kept.operation));
                work.push(kept.job);
            }
            let Some((first, mut job)) = job else { continue };
            // A step that its plant has passed over still has to be done, so the booking is late until then in every plan.
            let passed_over =
                booking.steps[..first].iter().filter(|step| step.is_planned()).flat_map(|step| &step.place);
            let late_anyway = passed_over.map(|place| pool.tick(place.end) - job.due).fold(0, i64::max);
            job.due += late_anyway;
            overdue_fen += late_anyway * job.tardiness_weight;
            add_places(&pool, booking, first, work.len(), &job, &mut incumbent);
            cost_before_fen += state.cost_of(booking, first);
            overdue_fen +=
                pool.overdue(booking.order.due - booking.order.final_wait_s()) * job.tardiness_weight;
            if booking.lateness_s() > Some(0) {
                late.push((work.len(), pool.tick(booking.work_due())));
            }
            jobs.push((booking.id, first));
            work.push(job);
        }
        // Behind the bookings' jobs, so that these keep their indices.
        for kept in pool.tooling() {
            cost_before_fen += kept.cost_fen;
            incumbent.assignments.push(solver::Assignment { job: work.len(), ..kept.assignment });
            work.push(kept.job);
        }
        // Standing offers reach months beyond the last promise. No plan can use that time, and the bound would have to price it.
        let ends = incumbent.assignments.iter().map(|a| a.end);
        let last_deadline = work.iter().filter_map(|job| job.deadline).max().unwrap_or(0);
        let horizon = ends.fold(last_deadline.min(pool.horizon()), i64::max);
        let instance = solver::Instance {
            name: format!("plan at revision {}", state.revision()),
            tick_seconds: TICK_S,
            horizon,
            objective: solver::Objective::COST,
            shop: shop_until(&pool.shop, horizon),
            jobs: work,
        };
        let (base_revision, plan_revision) = (state.revision(), state.plan_revision());
        Problem {
            base_revision,
            plan_revision,
            late,
            day_end: pool.tick(state.now() + NEXT_DAY_S),
            pool,
            instance,
            incumbent,
            cost_before_fen,
            overdue_fen,
            jobs,
        }
    }

    /// Operations that can move.
    pub(crate) fn movable(&self) -> usize {
        self.instance.jobs.iter().flat_map(|job| &job.ops).filter(|op| op.fixed.is_none()).count()
    }

    /// Solves it once, starting from the current plan; None if nothing better was found.
    pub fn solve(
        &self,
        options: &solver::Options,
        progress: impl FnMut(solver::Progress),
    ) -> Result<Option<Improvement>, solver::SolveError> {
        let options = solver::Options { incumbent: Some(self.incumbent.clone()), ..options.clone() };
        let solution = solver::solve(&self.instance, &options, progress).inspect_err(|_| self.log_flaws())?;
        Ok(self.improvement(&solution))
    }

    /// Solves it once, with moves that were found for an earlier state as a hint.
    pub fn solve_with(
        &self,
        former: &[Move],
        options: &solver::Options,
    ) -> Result<Option<Improvement>, solver::SolveError> {
        let hint = (!former.is_empty()).then(|| self.with(former));
        self.solve(&solver::Options { hint, ..options.clone() }, |_| {})
    }

    fn figures(&self, solution: &solver::Solution) -> PlanFigures {
        PlanFigures {
            base_revision: self.base_revision,
            cost_before_fen: self.cost_before_fen,
            cost_fen: solution.cost + self.overdue_fen,
            bound_fen: solution.bound + self.overdue_fen,
            // The caller measures it.
            took_ms: 0,
        }
    }

    fn improvement(&self, solution: &solver::Solution) -> Option<Improvement> {
        let figures = self.figures(solution);
        let is_better = figures.cost_fen < self.cost_before_fen;
        let mut moves = if is_better { self.groups(&solution.plan).concat() } else { Vec::new() };
        moves.sort_by_key(|m| (m.booking, m.operation));
        (figures.cost_fen <= self.cost_before_fen).then_some(Improvement {
            moves,
            figures,
            plan_revision: self.plan_revision,
        })
    }

    /// The current plan with those of `moves` whose operations have not started. It may be infeasible.
    fn with(&self, moves: &[Move]) -> solver::Plan {
        let to: BTreeMap<_, _> = moves.iter().map(|m| ((&m.booking, m.operation as usize), m)).collect();
        let mut plan = self.incumbent.clone();
        for a in &mut plan.assignments {
            let Some((booking, first)) = self.jobs.get(a.job) else { continue };
            let Some(to) = to.get(&(booking, first + a.op)) else { continue };
            if let Some(machine) = self.pool.index(&to.machine) {
                (a.machine, a.start) = (machine, self.pool.tick(to.start));
            }
        }
        plan
    }

    /// The solver's objections to the current plan. The state machine has accepted that plan, so any objection is a bug in one of
    /// them or in this mapping.
    pub fn flaws(&self) -> Vec<String> {
        match solver::verify(&self.instance, &self.incumbent) {
            Ok(priced) => {
                let cost = priced.total() + self.overdue_fen;
                let other = (cost != self.cost_before_fen).then_some((cost, self.cost_before_fen));
                other.map(|(cost, before)| format!("it costs {cost} and not {before}")).into_iter().collect()
            }
            Err(violations) => violations.iter().map(ToString::to_string).collect(),
        }
    }

    fn log_flaws(&self) {
        for flaw in self.flaws().into_iter().take(5) {
            tracing::error!(flaw, instance = self.instance.name, "the solver rejects the current plan");
        }
    }

    /// Carries `moves` that were found for an earlier state over to this one, as independent groups.
    fn rebase(&self, moves: &[Move]) -> Vec<Vec<Move>> {
        let plan = solver::rebase(&self.instance, &self.incumbent, &self.with(moves));
        tracing::debug!(moves = moves.len(), is_feasible = plan.is_some(), "conflicting moves rebased");
        plan.map_or(Vec::new(), |plan| self.groups(&plan))
    }

    /// The move to an assignment; None for a job that is no booking.
    fn move_to(&self, a: &solver::Assignment) -> Option<Move> {
        let (booking, first) = self.jobs.get(a.job)?;
        Some(Move {
            booking: *booking,
            operation: (first + a.op) as u32,
            machine: self.pool.machine(a.machine).clone(),
            start: self.pool.second(a.start),
        })
    }

    /// The moves from the current plan to `plan`, as independent groups.
    fn groups(&self, plan: &solver::Plan) -> Vec<Vec<Move>> {
        let place = |a: &solver::Assignment| (a.job, a.op, a.machine, a.start);
        let current: BTreeSet<_> = self.incumbent.assignments.iter().map(place).collect();
        // An operation whose changeover alone changes needs no move.
        let as_move = |a: &solver::Assignment| self.move_to(a).filter(|_| !current.contains(&place(a)));
        let groups = groups::independent(self.instance.jobs.len(), &self.incumbent, plan);
        groups.iter().map(|group| group.iter().filter_map(as_move).collect()).collect()
    }
}

/// Whether a booking that was late `before` these changes keeps its promise `after` them. That justifies moves at any cost.
pub(crate) fn restores_promise(before: View<'_>, after: View<'_>, changes: &Changes) -> bool {
    let lateness_s =
        |state: View<'_>, id: &BookingId| state.bookings().get(id).and_then(|booking| booking.lateness_s());
    changes.bookings.keys().any(|id| lateness_s(before, id) > Some(0) && lateness_s(after, id) == Some(0))
}

/// The shop with every machine closed from `horizon` on.
pub(crate) fn shop_until(shop: &solver::Shop, horizon: solver::Tick) -> solver::Shop {
    let mut shop = shop.clone();
    for machine in &mut shop.machines {
        let windows = machine.calendar.windows().iter().take_while(|(start, _)| *start < horizon);
        let windows = windows.map(|&(start, end)| (start, end.min(horizon))).collect();
        let teardowns =
            machine.calendar.teardowns().iter().copied().take_while(|tick| *tick < horizon).collect();
        let calendar = solver::Calendar::new(windows).and_then(|open| open.with_teardowns(teardowns));
        machine.calendar = calendar.expect("a prefix of a calendar is a calendar");
    }
    shop
}

fn add_places(
    pool: &Pool,
    booking: &Arc<Booking>,
    first: usize,
    index: usize,
    job: &solver::Job,
    plan: &mut solver::Plan,
) {
    for (op, step) in booking.steps[first..].iter().enumerate() {
        let Some(place) = &step.place else { continue };
        let machine = job.ops[op].modes.iter().find(|m| pool.machine(m.machine) == &place.machine);
        if let Some(mode) = machine {
            plan.assignments.push(solver::Assignment {
                job: index,
                op,
                machine: mode.machine,
                start: pool.tick(place.start),
                end: pool.tick(place.end),
            });
        }
    }
}
