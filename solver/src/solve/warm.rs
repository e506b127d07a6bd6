//! Warm starts: the state carried between solves of a changing instance.

use std::collections::{HashMap, HashSet};

use crate::bound::Multipliers;
use crate::milp::MilpReport;
use crate::model::{Instance, Plan, Tick};

/// The coldest point of the cooling schedule at which a search resumes.
const RESUME_MAX: f64 = 0.7;
/// How much colder the next search starts after one that found nothing.
const COOLING: f64 = 0.15;

/// State that [`crate::solve_warm`] keeps between solves. Jobs and machines are matched by id. It only affects how fast plan
/// and bound improve: both are valid whatever instance it came from.
#[derive(Debug, Default)]
pub struct WarmStart {
    /// No other solve follows, so nothing is recorded.
    pub(super) is_single_use: bool,
    pub(super) origin: Tick,
    pub(super) multipliers: Multipliers,
    pub(super) report: MilpReport,
    /// Where in the cooling schedule the search resumes, from 0 (hot) to 1.
    resume_at: f64,
    jobs: HashSet<String>,
    /// The last search's best plan: for each job, the machine, its place and the absolute start of each operation.
    best: HashMap<String, Vec<(String, Option<u32>, Tick)>>,
}

impl WarmStart {
    pub(super) fn single_use() -> WarmStart {
        WarmStart { is_single_use: true, ..WarmStart::default() }
    }

    /// Sets the absolute time, in ticks, of the next instance's tick 0.
    pub fn set_origin(&mut self, tick: Tick) {
        self.origin = tick;
    }

    /// What the integer program has done since the last call.
    pub fn take_milp_report(&mut self) -> MilpReport {
        std::mem::take(&mut self.report)
    }

    /// Records the best plan, so that savings add up even if they were too small to commit or were in conflict.
    pub(super) fn record_plan(&mut self, instance: &Instance, plan: &Plan) {
        if self.is_single_use {
            return;
        }
        self.best.clear();
        for a in &plan.assignments {
            let (job, machine) = (&instance.jobs[a.job], &instance.shop.machines[a.machine]);
            let places = self.best.entry(job.id.clone()).or_default();
            places.resize(job.ops.len(), Default::default());
            places[a.op] = (machine.id.clone(), machine.place, self.origin + a.start);
        }
    }

    /// The incumbent with the recorded plan's machines and starts, which may be infeasible. None if nothing differs.
    pub(super) fn recorded_plan(&self, instance: &Instance, incumbent: &Plan) -> Option<Plan> {
        let machines: HashMap<_, _> =
            instance.shop.machines.iter().map(|m| (&m.id, m.place)).zip(0..).collect();
        let mut plan = incumbent.clone();
        for a in &mut plan.assignments {
            let job = instance.jobs.get(a.job)?;
            // Finished operations leave the front of a job, so they are matched from its end.
            let from_end = job.ops.len().checked_sub(a.op + 1)?;
            if let Some((id, place, start)) =
                self.best.get(&job.id).and_then(|places| places.iter().nth_back(from_end))
                && let Some(&machine) = machines.get(&(id, *place))
            {
                (a.machine, a.start) = (machine, (start - self.origin).max(0));
            }
        }
        (plan.assignments != incumbent.assignments).then_some(plan)
    }

    /// Where in the cooling schedule to start: the more jobs are new, the hotter.
    pub(super) fn search_start(&self, instance: &Instance) -> f64 {
        let known = instance.jobs.iter().filter(|job| self.jobs.contains(&job.id)).count();
        self.resume_at * (known as f64 / instance.jobs.len().max(1) as f64).powi(2)
    }

    /// Sets the next starting temperature. A search without improvement was either too hot or stuck, so the next tries
    /// another.
    pub(super) fn record_search(&mut self, instance: &Instance, has_improved: bool) {
        let next = self.resume_at + if has_improved { 0.0 } else { COOLING };
        self.resume_at = if next > RESUME_MAX { COOLING } else { next.max(COOLING) };
        self.jobs = instance.jobs.iter().map(|job| job.id.clone()).collect();
    }
}
