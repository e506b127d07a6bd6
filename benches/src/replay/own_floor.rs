//! Own orders on the simulated shop floor. A machinist follows the dispatch list: an own job starts as planned if the machine is
//! free, pauses when the plan interrupts it for pool work, and then repeats its setup. Work follows
//! the working time of the plant's plan, which changes with breakdowns and overtime.

use super::guesses::Warning;
use super::scenario::Scenario;
use super::work::{FreeOverrun, Work};
use crate::args::Reports;
use crate::direct::apply_as;
use anyhow::Context as _;
use millpool_alliance::command::{Event, Happening};
use millpool_alliance::fulfilment::{DatedReport, Fulfil};
use millpool_alliance::line::{Occupation, Phase, Station};
use millpool_alliance::own::Held;
use millpool_alliance::window::ceil_tick;
use millpool_alliance::{BookingId, Command, MachineId, State, Window};
use std::collections::BTreeMap;

pub(super) struct OwnFloor<'a> {
    scenario: &'a Scenario,
    runs: BTreeMap<MachineId, Run>,
    /// When each job was finished, by its index.
    pub(super) finished: BTreeMap<usize, i64>,
    /// From the start to the end of each finished step, by its job's index and its own.
    pub(super) made: BTreeMap<(usize, usize), Window>,
    /// The times at which own jobs held their machines.
    pub(super) worked: Vec<(MachineId, Window)>,
}

/// A job that has started.
struct Run {
    job: usize,
    id: BookingId,
    step: usize,
    /// The index of its machine in the plant's plan.
    machine_index: usize,
    started_at: i64,
    work: Work,
    /// When it started or resumed, and the work that remained then; None while it pauses for pool work.
    since: Option<(i64, i64)>,
    warning: Warning,
}

fn runs_pool_work(station: &Station, now: i64) -> bool {
    station.line.iter().take_while(|o| o.start <= now).any(|o| o.phase == Phase::Running)
}

impl<'a> OwnFloor<'a> {
    pub(super) fn new(scenario: &'a Scenario) -> Self {
        OwnFloor {
            scenario,
            runs: BTreeMap::new(),
            finished: BTreeMap::new(),
            made: BTreeMap::new(),
            worked: Vec::new(),
        }
    }

    /// The next report's time and machine.
    pub(super) fn next(&self, state: &State) -> Option<(i64, MachineId)> {
        let mut next: Option<(i64, &MachineId)> = None;
        for station in state.stations().values().filter(|station| station.down.is_none()) {
            let at = match self.runs.get(station.id()) {
                Some(run) => run.work.reaches(run.warning.at_left_s().unwrap_or(0)).map(ceil_tick),
                None => self.next_step(state, station).map(|held| held.planned.start),
            };
            if let Some(at) = at.filter(|at| {
                next.is_none_or(|(first, _)| *at < first) && !runs_pool_work(station, state.now())
            }) {
                next = Some((at, station.id()));
            }
        }
        next.map(|(at, machine)| (at, machine.clone()))
    }

    /// A machine's first own step, if its pieces are ready.
    fn next_step(&self, state: &State, station: &Station) -> Option<Held> {
        let first = *state.own_line(station)?.first()?;
        let plan = state.own_plans().get(&state.plants().get(&station.machine.plant)?.member)?;

        // Most steps need no lookup of their order.
        let Some(before) = first.task.checked_sub(1).filter(|it| plan.tasks[*it as usize].is_open()) else {
            return Some(first);
        };
        let own = state.own_plan(&plan.member)?;
        (own.step_of(before).0.index != own.step_of(first.task).0.index).then_some(first)
    }

    /// Whether a machine is free of own work for a pool operation, or the plan interrupts that work for it.
    pub(super) fn gives_way(&self, state: &State, station: &Station, work: &Occupation) -> bool {
        let running = state.own_line(station).and_then(|line| line.first());
        !self.runs.contains_key(station.id()) || running.is_some_and(|held| held.planned.end > work.start)
    }

    /// Pauses and resumes jobs for pool work and breakdowns. Call it after a change of the state, before time passes.
    pub(super) fn reconcile(&mut self, state: &State) {
        let now = state.now();
        for (machine, run) in &mut self.runs {
            let job = &self.scenario.own_jobs[run.job];
            let Some((station, plan)) = state.stations().get(machine).zip(state.own_plans().get(&job.member))
            else {
                continue;
            };
            if !runs_pool_work(station, now) {
                run.since.get_or_insert_with(|| (now, run.work.left_s(now)));
            } else if let Some((since, left_s)) = run.since.take() {
                let repeated_s = job.steps[run.step].setup_s().min(left_s - run.work.left_s(now));
                run.work.add(now, repeated_s);
                self.worked.push((machine.clone(), Window::new(since, now)));
            }
            let can_work = run.since.is_some() && station.down.is_none();
            run.work.reconcile(now, can_work.then_some(&plan.working[run.machine_index].windows));
        }
    }

    /// Makes the report that [`OwnFloor::next`] has named.
    pub(super) fn report(&mut self, state: &mut State, machine: MachineId, at: i64) -> anyhow::Result<()> {
        let happened = match self.runs.remove(&machine) {
            Some(run) => self.warn_or_finish(run, &machine, at),
            None => self.start(state, &machine, at),
        };
        let (job, what) = happened.with_context(|| format!("{machine} has no own job to report"))?;
        let report =
            DatedReport { event: Event { seq: 0, at, machine, what }, started_at: 0, is_confirmed: true };
        apply_as(
            state,
            &self.scenario.own_jobs[job].member,
            at,
            Command::Fulfil(Box::new(Fulfil::Report(report))),
        )?;
        Ok(())
    }

    fn start(&mut self, state: &State, machine: &MachineId, at: i64) -> Option<(usize, Happening)> {
        let station = state.stations().get(machine)?;
        let own = state.own_plan(&state.plants().get(&station.machine.plant)?.member)?;
        let (of, step) = own.step_of(state.own_line(station)?.first()?.task);
        let (job, id): (usize, _) = (of.order.reference.parse().ok()?, of.record.id());
        let left_s = self.scenario.own_jobs[job].steps[step].actual_s;
        let warning = match self.scenario.reports {
            Reports::Guesses => Warning::first(left_s, of.route[step].work_s()),
            Reports::StartFinish => Warning::default(),
        };

        let machine_index = own.book.machine_index(machine)? as usize;
        let work = Work::start(at, left_s, &own.plan.working[machine_index].windows, FreeOverrun::default());
        let run =
            Run { job, id, step, machine_index, started_at: at, work, since: Some((at, left_s)), warning };
        self.runs.insert(machine.clone(), run);
        Some((job, Happening::Started { booking: id, operation: step as u32 }))
    }

    fn warn_or_finish(&mut self, mut run: Run, machine: &MachineId, at: i64) -> Option<(usize, Happening)> {
        let (job, booking, operation) = (run.job, run.id, run.step as u32);
        if let Some(guess_s) = run.warning.take() {
            let expected_end = run.work.end_of(at, guess_s)?;
            self.runs.insert(machine.clone(), run);
            return Some((
                job,
                Happening::Progress { booking, operation, pieces_good: 0, expected_end, left: None },
            ));
        }

        if run.step + 1 == self.scenario.own_jobs[job].steps.len() {
            self.finished.insert(job, at);
        }
        self.made.insert((job, run.step), Window::new(run.started_at, at));
        self.worked.push((machine.clone(), Window::new(run.since?.0, at)));
        let finished = Happening::Finished {
            booking,
            operation,
            pieces_good: 1,
            pieces_scrapped: 0,
            measured_s: 0,
            energy_wh: 0,
            energy_measured: false,
            by_hand: true,
        };
        Some((job, finished))
    }
}
