//! Job tracking from the machine's own job list.
//!
//! - An item with a job named `booking/operation` starts when the job runs, and finishes when the job does.
//! - While any job is running or allowed to start, activity belongs to that job.
//! - A stopped job does not finish its item. Nor does one that ends with too little work or too few pieces, as when its
//!   program makes one of twenty. It is stored and started again, or a person reports the result.
//! - Until then the item stays in progress or, once another starts, waits to be resumed manually. Another item's job can
//!   start at any time. Plain activity starts one only after an idle period, because it may be a tool change for the stopped
//!   job.
//! - An operation in progress without a job also yields to a running job.

use super::{Item, JobTracker, Observation, Options, Running};
use crate::event::MachineEvent;

/// A job on the machine's own list.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Listed {
    /// Its id.
    pub id: String,
    /// Its state.
    pub standing: Standing,
}

/// The state of a job on the machine's own list.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Standing {
    /// It may not begin yet.
    Open,
    /// The machine may begin it at any moment.
    Due,
    /// It has begun.
    AtWork,
    /// It has begun, and waits.
    Interrupted,
    /// It was aborted, and a person must report the result.
    Aborted,
    /// It is done.
    Done,
}

impl Standing {
    /// Whether its job has the machine.
    pub fn is_at_work(self) -> bool {
        matches!(self, Self::AtWork | Self::Interrupted)
    }

    /// Whether its job has the machine, or may take it at any moment.
    pub(crate) fn occupies(self) -> bool {
        self.is_at_work() || self == Self::Due
    }

    /// Whether its job has begun; it may be over.
    fn has_begun(self) -> bool {
        self.is_at_work() || matches!(self, Self::Aborted | Self::Done)
    }
}

impl JobTracker {
    /// Replaces the machine's job list. Later activity may belong to these jobs; [`JobTracker::follow_jobs`] applies their
    /// changes.
    pub(crate) fn set_jobs(&mut self, jobs: &[Listed]) {
        let was = |id: &str, standing| self.listed.iter().any(|job| job.id == id && job.standing == standing);
        // A job that ends from running is finished; one that ends from a pause was stopped.
        let stopped = jobs.iter().filter(|job| match job.standing {
            Standing::Done => was(&job.id, Standing::Interrupted),
            standing => standing == Standing::Aborted,
        });
        self.broken_off.extend(stopped.map(|job| job.id.clone()));
        // A running job that has disappeared ended unobserved, with an unknown result.
        let by_job = self.running.as_mut().filter(|running| running.by_job);
        if let Some(running) = by_job {
            running.gone = jobs.iter().all(|job| job.id != running.item.job_id());
        }
        let items = &self.items;
        self.broken_off.retain(|id| match jobs.iter().find(|job| job.id == *id) {
            Some(job) => job.standing.has_begun(),
            None => items.iter().any(|item| item.job_id() == *id),
        });
        let at_work = |jobs: &[Listed]| jobs.iter().any(|job| job.standing.is_at_work());
        if at_work(&self.listed) && !at_work(jobs) {
            // Activity that has not ended yet was the job's. The next item begins with activity of its own.
            self.active_since_ms = None;
        }
        self.note_stopped_jobs(jobs);
        self.listed = jobs.to_vec();
    }

    /// Records that a job was stopped, so that its end does not finish its item.
    pub fn break_off(&mut self, job_id: &str) {
        self.broken_off.insert(job_id.to_owned());
    }

    /// Starts and finishes items according to their jobs.
    pub(crate) fn follow_jobs(&mut self, at_ms: i64, options: &Options) -> Vec<MachineEvent> {
        let mut events = self.record(at_ms, Observation::Time, options);
        let at_ms = self.at_ms;
        for job in self.listed.clone() {
            let Some(item) = self.item_of(&job).cloned() else { continue };
            let gives_way = |running: &Running| !running.by_job && job.standing.is_at_work();
            let is_free = !options.down && (self.is_free() || self.running.as_ref().is_some_and(gives_way));
            let has_ended = job.standing == Standing::Done;
            let mut is_in_part = false;
            match &mut self.running {
                Some(running) if running.item.job_id() == job.id => {
                    running.by_job = true;
                    is_in_part = has_ended && !running.is_done_with_its_job();
                    running.in_parts |= is_in_part;
                }
                _ if is_free => self.start_job(item, options, &mut events),
                _ => continue,
            }
            if is_in_part {
                self.broken_off.insert(job.id);
            } else if has_ended {
                self.finish(at_ms, at_ms, &mut events);
            }
        }
        events
    }

    /// Whether a listed job that is not this item's is at work, or may begin at any moment.
    pub(super) fn has_other_job(&self, running: &Running) -> bool {
        self.listed.iter().any(|job| job.standing.occupies() && job.id != running.item.job_id())
    }

    /// Whether another item may start: none is in progress, or the current one was stopped or has left either list.
    pub(super) fn is_free(&self) -> bool {
        let may_give_way = |running: &Running| {
            running.gone || running.is_unlisted || self.broken_off.contains(&running.item.job_id())
        };
        self.running.as_ref().is_none_or(may_give_way)
    }

    /// The open item of a started job, unless that job is ignored.
    pub(super) fn item_of(&self, job: &Listed) -> Option<&Item> {
        let counts = job.standing.has_begun() && !self.broken_off.contains(&job.id);
        self.items
            .iter()
            .find(|item| counts && !item.is_assumed && item.job_id() == job.id && !self.is_over(item))
            .filter(|item| !self.stays_paused(item, job))
    }

    /// Starts the item of a running job. A previous operation without a job finishes if that is plausible; otherwise it
    /// needs a manual report.
    pub(super) fn start_job(&mut self, item: Item, options: &Options, events: &mut Vec<MachineEvent>) {
        let at_ms = self.at_ms;
        if let Some(ended_ms) = self.running.as_ref().and_then(|running| running.overtaken(at_ms)) {
            self.finish(ended_ms, at_ms, events);
        }
        self.start(item, at_ms, true, options, events);
    }
}
