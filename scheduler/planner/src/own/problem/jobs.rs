//! Orders as jobs. A sub-lot is a job without a due date, which is linked into its order's route.
//!
//! A closing operation takes one tick on a machine of its own, and only waits. It ends an order whose last step is split, and it
//! charges for any delay of a step with a pinned start.

use super::families::Family;
use super::{Builder, HORIZON, LATE_MINUTES, Operation, OwnJob, Row};
use millpool_alliance::own::{OrderView, Seat, Stage, Task};
use millpool_alliance::{TICK_S, Window};
use millpool_solver::{self as solver, Link, Tick};

/// The weight of a minute by which a pin is missed.
const PIN_WEIGHT: i64 = 100_000;

/// A waiting run of a step.
struct Run<'a> {
    of: OrderView<'a>,
    k: usize,
    /// Its step's index in the whole order.
    step: usize,
    op: solver::Op,
    /// The setup that is a part of its duration.
    lead: Tick,
}

/// What must end before a step, and by how much.
type Waits = Vec<(Operation, Tick)>;

impl<'a> Builder<'a> {
    /// The sequence has each order after those that it waits for.
    pub(super) fn add_orders(&mut self) {
        let own = self.own;
        let mut is_added = vec![false; own.book.orders.len()];

        for (of, k) in own.plan.sequence.iter().map(|task| own.step_of(*task)) {
            let (whole, _) = own.whole_step(of, k);
            if of.route[k].stage == Stage::Waiting && !std::mem::replace(&mut is_added[whole.index], true) {
                self.job_of[whole.index] = self.add_order(whole);
            }
        }
    }

    /// Adds an order's waiting steps; None if it lacks a machine, a tool or its parts in any plan.
    fn add_order(&mut self, of: OrderView<'a>) -> Option<usize> {
        let (release, mut waits) = self.release(of)?;
        let runs = self.waiting_runs(of)?;
        let job = self.add_job(of.record.number, release);

        let mut lead = 0;
        for runs in runs.chunk_by(|a, b| a.step == b.step) {
            let before = std::mem::take(&mut waits);
            for run in runs {
                let own_job =
                    if run.of.index == of.index { job } else { self.add_job(of.record.number, release) };
                let operation = self.add_run(own_job, run, of);
                self.link(&before, operation);
                self.add_overlap(run, operation, lead);
                if let Some((_, end)) = self.own.feeds_purchase(of).filter(|(step, _)| *step == run.step) {
                    self.end_by(run, operation, end);
                }
                waits.push((operation, run.op.wait));
            }
            lead = runs[0].lead;
        }

        self.set_due(of, job);
        if waits.iter().any(|(operation, _)| operation.0 != job) {
            self.model.problem.instance.jobs[job].ops.last_mut().into_iter().for_each(|last| last.wait = 0);
            self.close(job, waits.into_iter().map(|(operation, _)| operation));
        }
        Some(job)
    }

    /// When an order's parts are there, apart from the operations that it waits for.
    fn release(&self, of: OrderView<'_>) -> Option<(Tick, Waits)> {
        let mut release = self.own.supplied_at(of)?;
        let mut waits = Vec::new();

        for (index, lag_s) in self.own.book.predecessors(of.index) {
            let other = self.own.order(index);
            match self.job_of[index].filter(|_| other.record.final_purchase().is_none()) {
                Some(job) => {
                    let last = self.model.problem.instance.jobs[job].ops.len() - 1;
                    waits.push(((job, last), (lag_s + other.final_wait_s()) / TICK_S));
                    release = release.max(other.route.last()?.outside.expected_at + lag_s);
                }
                None => release = release.max(other.outlook.completes_at? + lag_s),
            }
        }
        Some((self.model.tick(release).clamp(0, HORIZON), waits))
    }

    fn waiting_runs(&mut self, whole: OrderView<'a>) -> Option<Vec<Run<'a>>> {
        let own = self.own;
        let mut runs = Vec::new();

        for step in 0..whole.route.len() {
            for (of, k) in own.runs(whole, step).filter(|(of, k)| of.route[*k].stage == Stage::Waiting) {
                runs.push(self.run(of, k, step)?);
            }
        }
        Some(runs)
    }

    fn run(&mut self, of: OrderView<'a>, k: usize, step: usize) -> Option<Run<'a>> {
        let choices = self.choices(of, k);
        let setup = choices.iter().map(|(_, there)| there.setup_s / TICK_S).min()?;
        let shared = self.own.setup(of, k).filter(|setup| self.families.is_shared(setup));
        let has_setter = of.order.steps[k].needs.iter().any(|need| need.is_setup_only);

        let family = (shared.is_some() || has_setter)
            .then(|| self.families.index(Family { shared, ticks: setup }))
            .flatten();
        self.model.is_relaxation &= shared.is_none() || family.is_some();
        // A step with a rest can start, and hand on batches, sooner than its links allow.
        self.model.is_relaxation &= !of.route[k].has_pieces && !of.route[k].is_rest;
        // The days off in a wait depend on when it begins.
        self.model.is_relaxation &= !of.order.steps[k].waits_working_days;
        let lead = |there: &Task| match (family, shared) {
            (None, _) => there.setup_s / TICK_S,
            (Some(_), None) => (there.setup_s / TICK_S - setup).max(0),
            (Some(_), Some(_)) => 0,
        };

        let op = solver::Op {
            family: family.unwrap_or(0),
            splittable: true,
            modes: choices.iter().map(|(m, there)| self.mode(of, k, *m, there, lead(there))).collect(),
            needs: self.need_set(of, k),
            wait: of.wait_s(k) / TICK_S,
            fixed: None,
        };
        Some(Run { of, k, step, op, lead: lead(&of.route[k]) })
    }

    /// A step on each machine that its pin, its tools and its cycle allow.
    fn choices(&self, of: OrderView<'a>, k: usize) -> Vec<(u32, Task)> {
        let pinned = of.route[k].pinned_machine.filter(|m| Some(*m) == of.route[k].machine);
        let can_run = |there: &Task| {
            !self.own.has_demands(of, k) || self.own.place_alone(of, k, there, self.from).is_some()
        };

        self.own
            .alternatives(of, k)
            .filter(|(m, there)| pinned.is_none_or(|it| it == *m) && can_run(there))
            .collect()
    }

    fn mode(&self, of: OrderView<'_>, k: usize, machine: u32, there: &Task, lead: Tick) -> solver::Mode {
        let task = &of.route[k];
        let floor = match task.window().filter(|_| Some(machine) == task.machine) {
            _ if task.pinned_start != 0 => task.pinned_start,
            Some(place) => place.start.min(self.from),
            None => self.from,
        };
        let (whole, step) = self.own.whole_step(of, k);
        let previous = whole.route[..step].last().filter(|it| it.is_open() && !task.has_pieces);
        let expected_at = previous.map_or(0, |it| it.outside.expected_at);
        let ready = floor
            .max(expected_at)
            .max(self.own.after_started_step(of, k, there).unwrap_or(0))
            .max(self.tools_free_at(of, k));

        let run = (there.run_s / TICK_S).min(HORIZON);
        let cycle = there.cycle_s / TICK_S;
        let pieces = (1..=run).contains(&cycle).then(|| solver::Pieces {
            count: (run / cycle) as u32,
            each: cycle as u32,
            per_tick: 1,
            slack: 0,
        });

        solver::Mode {
            machine: machine as usize,
            duration: lead + run,
            earliest: self.model.tick(ready).clamp(0, HORIZON),
            pieces,
            ..Default::default()
        }
    }

    fn add_job(&mut self, number: u32, release: Tick) -> usize {
        let job = self.model.jobs.len();

        self.model.jobs.push(OwnJob { number, ..OwnJob::default() });
        self.model.problem.instance.jobs.push(solver::Job {
            id: job.to_string(),
            release,
            due: HORIZON,
            ..Default::default()
        });
        job
    }

    /// Adds a run to a job, and to the incumbent if its `whole` order is known and planned.
    fn add_run(&mut self, job: usize, run: &Run<'_>, whole: OrderView<'_>) -> Operation {
        let task = &run.of.route[run.k];
        let machine = task.machine.unwrap_or(0);
        let operation = (job, self.model.jobs[job].seats.len());
        self.model.jobs[job].seats.push(Seat { number: run.of.record.number, step: run.k as u32, machine });
        self.model.problem.instance.jobs[job].ops.push(run.op.clone());

        let is_pinned = task.pinned_machine == Some(machine) && task.pinned_start >= self.model.epoch;
        let pinned =
            is_pinned.then(|| self.own.place_alone(run.of, run.k, task, task.pinned_start)).flatten();
        let pinned = pinned.filter(|place| place.start == task.pinned_start);
        let row = pinned
            .and_then(|place| self.add_copy(run, operation, machine, place))
            .unwrap_or(machine as usize);

        if whole.record.number <= self.known && whole.outlook.completes_at.is_some() {
            let place = pinned.unwrap_or(Window::new(task.start, task.end));
            let [start, end] = [place.start, place.end].map(|at| self.model.tick(at).max(0));
            self.model.incumbent.assignments.push(solver::Assignment {
                job,
                op: operation.1,
                machine: row,
                start,
                end,
            });
        }
        if let Some(place) = pinned {
            self.end_by(run, operation, place.end);
        }
        operation
    }

    /// Moves a pinned step to a copy of its machine, unless its neighbours there may share its setup.
    fn add_copy(
        &mut self,
        run: &Run<'_>,
        (job, op): Operation,
        machine: u32,
        place: Window,
    ) -> Option<usize> {
        if self.own.setup(run.of, run.k).is_some_and(|setup| self.families.is_shared(&setup)) {
            return None;
        }

        let row = self.rows.len();
        self.model.problem.instance.jobs[job].ops[op].modes[0].machine = row;
        self.rows.push(Row::Pinned { machine, place });
        Some(row)
    }

    fn end_by(&mut self, run: &Run<'_>, operation: Operation, end: i64) {
        let job = self.add_fixed_job(self.own.task_index(run.of, run.k), end);
        self.close(job, [operation].into_iter());
    }

    /// A job that must end with task `t`.
    fn add_fixed_job(&mut self, t: usize, end: i64) -> usize {
        let job = self.add_job(0, 0);
        self.model.jobs[job].is_fixed = true;
        self.model.jobs[job].tasks = vec![t];
        self.model.problem.instance.jobs[job].due = self.model.tick(end);
        self.model.problem.instance.jobs[job].tardiness_weight = PIN_WEIGHT;
        job
    }

    /// Gives each unit that a running step holds a job until that step's end.
    pub(super) fn add_held_units(&mut self) {
        let own = self.own;

        for (tool, resource) in self.resources.clone() {
            let holders = self.holders.remove(&tool).unwrap_or_default();
            for t in holders.into_iter().take(own.book.tools[tool].units as usize) {
                let end = own.plan.tasks[t].end;
                let open_s = match own.book.tools[tool].shifts.is_empty() {
                    true => end - self.model.epoch,
                    false => own.plan.tool_time[tool]
                        .windows
                        .between(self.model.epoch, end)
                        .map(|it| it.length())
                        .sum(),
                };
                if open_s >= TICK_S {
                    self.hold_unit(t, resource, (open_s / TICK_S).min(HORIZON));
                }
            }
        }
    }

    fn hold_unit(&mut self, t: usize, resource: usize, duration: Tick) {
        let job = self.add_fixed_job(t, self.own.plan.tasks[t].end);
        self.model.incumbent.assignments.push(solver::Assignment {
            job,
            op: 0,
            machine: self.rows.len(),
            start: 0,
            end: duration,
        });
        self.close(job, std::iter::empty());

        let instance = &mut self.model.problem.instance;
        let op = &mut instance.jobs[job].ops[0];
        op.needs =
            instance.shop.need_set(vec![solver::Need { resource, during: solver::During::Occupation }]);
        op.modes[0].duration = duration;
    }

    /// The route already links the operations of one job.
    fn link(&mut self, waits: &Waits, to: Operation) {
        let others = waits.iter().filter(|(from, _)| from.0 != to.0);
        self.model.problem.links.extend(others.map(|(from, lag)| Link { from: *from, to, lag: *lag }));
    }

    fn add_overlap(&mut self, run: &Run<'_>, (job, op): Operation, lead_before: Tick) {
        let Some(batch) = self.own.batch_into(run.of, run.k) else { return };
        let before = &run.of.route[run.k - 1];

        if before.stage == Stage::Waiting {
            let overlap = solver::Overlap::new((job, op - 1), before.pieces, batch);
            self.model.problem.overlaps.push(overlap.with_setups(lead_before, run.lead));
        }
    }

    fn set_due(&mut self, of: OrderView<'_>, job: usize) {
        let own = self.own;
        let ships_by = own.ships_by(of).unwrap_or(i64::MAX);
        let [due, target] = [of.order.due, of.outlook.target]
            .map(|by| self.model.tick((by - of.final_wait_s()).min(ships_by)));
        let open =
            (0..of.route.len()).flat_map(|k| own.runs(of, k)).filter(|(run, k)| run.route[*k].is_open());

        self.model.jobs[job].tasks = open.map(|(run, k)| own.task_index(run, k)).collect();
        self.model.jobs[job].reserve = due - target;

        let job = &mut self.model.problem.instance.jobs[job];
        job.due = target;
        job.tardiness_weight = of.order.priority.weight();
        job.late_cost = job.tardiness_weight * LATE_MINUTES;
    }

    /// Ends a job with a closing operation that waits for some others.
    fn close(&mut self, index: usize, after: impl Iterator<Item = Operation>) {
        let mode = solver::Mode { machine: self.rows.len(), duration: 1, ..Default::default() };
        self.rows.push(Row::Closing);

        let job = &mut self.model.problem.instance.jobs[index];
        let closing = (index, job.ops.len());
        job.ops.push(solver::Op { splittable: true, modes: vec![mode], ..Default::default() });
        job.due += 1;
        self.link(&after.map(|operation| (operation, 0)).collect(), closing);
    }
}
