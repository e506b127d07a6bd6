//! First schedules for a list: insertion by earliest due date, repeated with a higher priority for the jobs that were late
//! (squeaky wheel optimisation).

use super::Search;
use super::problem::{Problem, Schedule};
use crate::pool::Draft;
use crate::pool::Pool;
use crate::search;
use millpool_alliance::BookingId;
use millpool_solver::{self as solver, Aim, Tick};
use std::collections::BTreeSet;

/// Passes with adjusted priorities.
const PASSES: usize = 6;
const PROGRESS: (usize, usize) = (5, 30);

/// What insertion does with a job that cannot be on time.
#[derive(Clone, Copy)]
enum Late {
    InTurn,
    /// It gives way to the jobs that are due up to this many ticks after it, unless it is late in any schedule.
    Yields(Tick),
    /// It gives way to all jobs.
    Last,
}

/// Of several schedules, the one with the fewest late jobs and the one with the least tardiness.
pub(super) fn best(search: &Search, pool: &mut Pool, problem: &Problem<'_>) -> [Schedule; 2] {
    let all = Builder { search, problem, draft: Draft::new(search.state.view(), pool) }.candidates();
    [all.iter().min_by_key(|s| problem.score(s)), all.iter().min_by_key(|s| problem.tardiness(s))]
        .map(|best| best.expect("there are at least two candidates").clone())
}

struct Builder<'a> {
    search: &'a Search,
    problem: &'a Problem<'a>,
    draft: Draft<'a>,
}

impl Builder<'_> {
    fn candidates(&mut self) -> Vec<Schedule> {
        let problem = self.problem;
        let due: Vec<Tick> = problem.jobs.iter().map(|listed| listed.job.due).collect();
        let mut all =
            vec![self.right_shift(), self.insert(&due, search::aim(problem.objective), Late::InTurn)];
        let mut priorities = due.clone();
        for pass in 0..PASSES {
            self.search.control.report(PROGRESS, pass, PASSES);
            if all.iter().any(|schedule| problem.is_punctual(schedule)) {
                return all;
            }
            let schedule = self.insert(&priorities, Aim::Soonest, Late::InTurn);
            for (j, listed) in problem.jobs.iter().enumerate().filter(|(_, listed)| !listed.is_always_late) {
                if schedule.end(j).is_none_or(|end| end > due[j]) {
                    priorities[j] -= (due[j] - listed.job.release) / 3 + 1;
                }
            }
            all.push(schedule);
        }
        // In an overloaded pool, one late job makes all later ones late unless it gives way.
        let last = due.iter().copied().max().unwrap_or(0);
        for late in [16, 8, 4, 2, 1].map(|share| Late::Yields(last / share)).into_iter().chain([Late::Last]) {
            all.push(self.insert(&due, Aim::Soonest, late));
        }
        all
    }

    /// Inserts the jobs one by one, lowest priority value first.
    fn insert(&mut self, priorities: &[Tick], aim: Aim, late: Late) -> Schedule {
        self.draft.reset();
        let jobs = &self.problem.jobs;
        let mut queue: BTreeSet<(Tick, usize, bool)> =
            (0..jobs.len()).map(|j| (priorities[j], j, false)).collect();
        let (mut steps, mut sequence) = (vec![Vec::new(); jobs.len()], Vec::new());
        while let Some((priority, j, is_late)) = queue.pop_first() {
            let job = &jobs[j].job;
            let on_time = || solver::Job {
                deadline: Some(job.deadline.unwrap_or(job.due).min(job.due)),
                ..job.clone()
            };
            let found =
                if is_late { self.place(j, 0, job, Aim::Soonest) } else { self.place(j, 0, &on_time(), aim) };
            if found.is_some() || is_late {
                steps[j] = found.unwrap_or_default();
                sequence.push(j);
                continue;
            }
            let priority = match late {
                Late::Yields(ticks) if !jobs[j].is_always_late => priority + ticks,
                Late::Last => Tick::MAX,
                _ => priority,
            };
            queue.insert((priority, j, true));
        }
        Schedule { steps, sequence }
    }

    /// The schedule that the orders already have, with each operation delayed on its machine as far as it must be.
    fn right_shift(&mut self) -> Schedule {
        self.draft.reset();
        let jobs = &self.problem.jobs;
        let mut operations = Vec::new();
        for (j, listed) in jobs.iter().enumerate() {
            if let [lot] = &listed.item.layout.lots[..] {
                let pool = &self.draft.pool;
                let places = lot.placement.iter().enumerate();
                operations.extend(
                    places.map(|(k, (machine, start))| (pool.tick(*start), j, k, pool.index(machine))),
                );
            }
        }
        operations.sort_unstable();
        let mut steps: Vec<Vec<solver::Step>> = vec![Vec::new(); jobs.len()];
        for (start, j, k, machine) in operations {
            if steps[j].len() != k {
                continue;
            }
            let (job, previous) = (&jobs[j].job, steps[j].last());
            let mut op = job.ops[k].clone();
            op.modes.retain(|mode| Some(mode.machine) == machine);
            op.modes.iter_mut().for_each(|mode| mode.earliest = mode.earliest.max(start));
            let single = (!op.modes.is_empty()).then(|| solver::Job {
                release: previous.map_or(job.release, |step| step.end + job.ops[k - 1].wait),
                origin: previous.map(|step| self.draft.pool.shop.machines[step.machine].plant),
                deadline: job.deadline,
                ops: vec![op],
                ..solver::Job::default()
            });
            match single.and_then(|single| self.place(j, k, &single, Aim::Soonest)) {
                Some(placed) => steps[j].extend(placed),
                None => steps[j].clear(),
            }
        }
        Schedule::by_start(steps)
    }

    /// Places `job`, which has operations of job `j` from index `from` on.
    fn place(&mut self, j: usize, from: usize, job: &solver::Job, aim: Aim) -> Option<Vec<solver::Step>> {
        if self.search.control.is_cancelled() {
            return None;
        }
        let pool = &self.draft.pool;
        let placed = solver::place_best(&pool.shop, &pool.lines, job, aim)?;
        let assignments = pool.seats(&placed);
        // No booking has the number 0.
        self.draft.occupy(BookingId::numbered(0), &self.problem.jobs[j].item.order, from, &assignments);
        Some(placed.steps)
    }
}
