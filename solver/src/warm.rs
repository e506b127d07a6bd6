//! What one solve hands to the next solve of a changing instance.

use std::collections::HashSet;

use crate::bound::Multipliers;
use crate::{Instance, MilpReport, Tick};

/// The coldest point of the cooling schedule at which a search resumes.
const RESUME_MAX: f64 = 0.7;
/// How much colder the next search starts after one that found nothing.
const COOLING: f64 = 0.15;

/// State that [`crate::solve_warm`] keeps between solves. Jobs and machines are matched by id. It only affects how fast plan
/// and bound improve: both are valid whatever instance it came from.
#[derive(Debug, Default)]
pub struct WarmStart {
    pub(crate) origin: Tick,
    pub(crate) multipliers: Multipliers,
    /// Operations in a MILP neighbourhood; 0 before the first.
    pub(crate) neighbourhood: usize,
    pub(crate) report: MilpReport,
    /// Where in the cooling schedule the search resumes, from 0 (hot) to 1.
    resume_at: f64,
    jobs: HashSet<String>,
}

impl WarmStart {
    /// Sets the absolute time, in ticks, of the next instance's tick 0.
    pub fn set_origin(&mut self, tick: Tick) {
        self.origin = tick;
    }

    /// What the integer program has done since the last call.
    pub fn take_milp_report(&mut self) -> MilpReport {
        std::mem::take(&mut self.report)
    }

    /// Where in the cooling schedule to start: the more jobs are new, the hotter.
    pub(crate) fn search_start(&self, instance: &Instance) -> f64 {
        let known = instance.jobs.iter().filter(|job| self.jobs.contains(&job.id)).count();
        self.resume_at * (known as f64 / instance.jobs.len().max(1) as f64).powi(2)
    }

    /// A search that did not improve the plan either melted it or was stuck, so the next ones try other temperatures.
    pub(crate) fn record_search(&mut self, instance: &Instance, has_improved: bool) {
        let next = self.resume_at + if has_improved { 0.0 } else { COOLING };
        self.resume_at = if next > RESUME_MAX { COOLING } else { next.max(COOLING) };
        self.jobs = instance.jobs.iter().map(|job| job.id.clone()).collect();
    }
}
