//! A list as the solver's jobs, and a schedule for them.

use super::Item;
use crate::pool::Pool;
use crate::pool::reserve;
use crate::search::{AllowedMoves, PlacementRequest};
use crate::view::View;
use millpool_alliance::{Objective, Order, Terms};
use millpool_solver::{self as solver, Tick};

pub(super) struct Problem<'a> {
    /// The orders that fit an empty pool as one lot.
    pub(super) jobs: Vec<ListJob<'a>>,
    /// The rest, which are split or refused.
    pub(super) others: Vec<&'a Item>,
    pub(super) objective: Objective,
}

pub(super) struct ListJob<'a> {
    pub(super) item: &'a Item,
    /// It is due when it must end to be promised on time, and costs what the buyer pays.
    pub(super) job: solver::Job,
    /// As one lot it is late even on an empty pool.
    pub(super) is_always_late: bool,
}

#[derive(Clone)]
pub(super) struct Schedule {
    /// By job: its operations; none if it is left out.
    pub(super) steps: Vec<Vec<solver::Step>>,
    /// All jobs, in the sequence in which to book them.
    pub(super) sequence: Vec<usize>,
}

impl Schedule {
    /// A schedule that is booked in order of first start, so that a job mostly finds its predecessors in place.
    pub(super) fn by_start(steps: Vec<Vec<solver::Step>>) -> Schedule {
        let mut sequence: Vec<usize> = (0..steps.len()).collect();
        sequence.sort_by_key(|&j| steps[j].first().map_or(Tick::MAX, |step| step.start));
        Schedule { steps, sequence }
    }

    pub(super) fn end(&self, job: usize) -> Option<Tick> {
        self.steps[job].last().map(|step| step.end)
    }
}

impl<'a> Problem<'a> {
    pub(super) fn new(state: View<'_>, pool: &Pool, items: &'a [Item]) -> Self {
        let objective = items.first().map_or(Objective::Cheapest, |item| item.terms.objective);
        let mut problem = Problem { jobs: Vec::new(), others: Vec::new(), objective };
        let empty = solver::Lines::new(&pool.shop);
        for item in items {
            match ListJob::new(state, pool, &empty, item) {
                Some(job) => problem.jobs.push(job),
                None => problem.others.push(item),
            }
        }
        problem
    }

    /// Jobs left out, late jobs and total tardiness; lower is better.
    pub(super) fn score(&self, schedule: &Schedule) -> (usize, usize, Tick) {
        let lateness =
            self.jobs.iter().enumerate().filter_map(|(j, listed)| Some(schedule.end(j)? - listed.job.due));
        let late = lateness.clone().filter(|ticks| *ticks > 0);
        (self.jobs.len() - lateness.count(), late.clone().count(), late.sum())
    }

    /// Jobs left out and total tardiness; lower is better.
    pub(super) fn tardiness(&self, schedule: &Schedule) -> (usize, Tick) {
        let (missing, _, ticks) = self.score(schedule);
        (missing, ticks)
    }

    /// Whether every job is scheduled, and on time if it can be.
    pub(super) fn is_punctual(&self, schedule: &Schedule) -> bool {
        let (missing, late, _) = self.score(schedule);
        missing == 0 && late <= self.jobs.iter().filter(|listed| listed.is_always_late).count()
    }
}

impl<'a> ListJob<'a> {
    fn new(state: View<'_>, pool: &Pool, empty: &solver::Lines, item: &'a Item) -> Option<Self> {
        state.check_order(&item.order).ok()?;
        let mut job = pool.order_job(state, &item.order, &item.terms).ok()?;
        // A previewed promise is a deadline, and should keep its reserve too.
        let wanted =
            Order { due: item.terms.promised_by.unwrap_or(item.order.due), ..Order::clone(&item.order) };
        job.due = pool.work_by(
            &wanted,
            PlacementRequest::new(&wanted, &Terms::default(), AllowedMoves::PLAIN).planned_by(state),
        );
        job.budget = job.budget.map(|fen| fen.min(solver::FEN_MAX));
        job.ops.iter_mut().flat_map(|op| &mut op.modes).for_each(|mode| mode.cost = mode.charge);
        crate::pool::preference::weigh(pool, &item.order, &mut job);
        let alone = solver::place_best(&pool.shop, empty, &job, solver::Aim::Soonest)?;
        if state.service_level_bp().is_some() {
            // Its reserve depends on its place, so the one that it would have alone is the estimate.
            let reserve_s = state.forecast_order(&wanted, &reserve::places(pool, &alone.steps)).reserve_s();
            job.due = job.due.min(pool.work_by(&wanted, wanted.due - reserve_s).max(alone.completion));
        }
        Some(ListJob { item, is_always_late: alone.completion > job.due, job })
    }
}
