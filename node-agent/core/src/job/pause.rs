//! Pausing and resuming.
//!
//! - A job **pauses** by a manual report, when other work starts, or when the list shows it as
//!   paused. It then gets no activity and reports no progress.
//! - It **resumes** like any item starts, or when the list shows it as running again. Its count,
//!   time and energy continue. An own step restarts instead, with the pieces that are left.
//! - Activity does not end a pause for which nobody has named other work or a time, because it
//!   probably belongs to the work that the pause was made for.
//!
//! The list lags behind the agent's own reports, so only a change in it pauses or resumes a job.

use super::{Item, JobTracker, Listed, MERGED_GAP_MS, Options, Running, Standing};
use crate::event::MachineEvent;
use millpool_proto::v1::MachineState;
use serde::{Deserialize, Serialize};

/// The coordinator rounds listed starts down to this, ms.
const TICK_MS: i64 = 60_000;

/// Started work that is off its machine.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub(super) struct PausedJob {
    pub work: Running,
    pub since_ms: i64,
    origin: Origin,
    /// The machine's own list has shown its job at work ever since, which does not resume it.
    job_runs_on: bool,
}

/// Where a pause was first known.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(super) enum Origin {
    /// At this agent's console, with the expected resumption if the person named one.
    Console { until_ms: Option<i64> },
    /// At this agent, when other work started.
    OtherWork,
    /// On the dispatch list. It is open-ended if that plans neither other work nor a wait before the rest.
    List { is_open_ended: bool },
}

impl JobTracker {
    /// Takes the current operation off the machine, so that `next` can start.
    pub(super) fn make_way(
        &mut self,
        next: &Item,
        at_ms: i64,
        options: &Options,
        events: &mut Vec<MachineEvent>,
    ) {
        let Some(mut work) = self.running.take().filter(Running::can_pause) else { return };

        // The next start tells the coordinator of the pause, but not of the count.
        if work.item.is_own || work.pieces_so_far() > work.item.pieces_made {
            events.push(work.progress(at_ms, options.bind));
        }

        if work.item.is_own && !next.is_own {
            self.interrupted_own = Some(Box::new(work));
        } else {
            self.set_aside(work, at_ms, Origin::OtherWork);
        }
    }

    /// Keeps paused work until it resumes or leaves the list.
    pub(super) fn set_aside(&mut self, mut work: Running, since_ms: i64, origin: Origin) {
        let since_ms = since_ms.max(work.run_started_ms());
        work.stop_at(since_ms);

        let has_stopped = |job: &Listed| job.id == work.item.job_id() && job.standing != Standing::AtWork;
        let job_runs_on = work.by_job && !work.gone && !self.listed.iter().any(has_stopped);
        self.paused_jobs.push(PausedJob { work, since_ms, origin, job_runs_on });
    }

    /// Makes paused work the current operation again. Its start moves by the length of the pause.
    pub(super) fn resume(&mut self, work: Running, since_ms: i64, item: Item, resumed_ms: i64) {
        let pause_ms = (resumed_ms - since_ms).max(0);
        let at_ms = self.at_ms.max(resumed_ms);
        let produced_ms = if self.state() == MachineState::Producing { at_ms - resumed_ms } else { 0 };
        let early_ms = if item.paused { (item.start_ms - resumed_ms).max(0) } else { 0 };

        self.running = Some(Running {
            planned_end_ms: item.end_ms - early_ms,
            item,
            started_ms: work.started_ms + pause_ms,
            resumed_ms: Some(resumed_ms),
            explained_ms: work.explained_ms.map(|explained_ms| explained_ms + pause_ms),
            worked_ms: work.worked_ms + produced_ms,
            worked_until_ms: at_ms,
            active_until_ms: at_ms,
            next_progress_ms: at_ms,
            said_end_ms: None,
            awaits_count: false,
            by_job: false,
            gone: false,
            ..work
        });
    }

    /// Pauses the current operation if the new list is the first to show it as paused.
    pub(super) fn pause_as_listed(&mut self) {
        let Some(Running { item: known, .. }) = &self.running else { return };
        let Some(rest) = self.listed_item(known).filter(|item| item.paused && !known.paused) else { return };
        let is_open_ended = rest.start_ms <= self.at_ms + MERGED_GAP_MS;
        if known.is_own && !self.is_pool_work_running() {
            return;
        }

        let Some(work) = self.running.take() else { return };
        self.leave_activity_unattributed();
        if work.item.is_own {
            self.interrupted_own = Some(Box::new(work));
        } else {
            self.set_aside(work, self.at_ms, Origin::List { is_open_ended });
            self.resume_own_work_as_listed();
        }
    }

    /// Updates the paused jobs from the new list, and resumes one that it shows as running again.
    pub(super) fn follow_paused_jobs(&mut self) {
        for mut job in std::mem::take(&mut self.paused_jobs) {
            let Some(listed) = self.listed_item(&job.work.item).filter(|item| job.is_still(item)).cloned()
            else {
                continue;
            };

            let is_free = self.running.as_ref().is_none_or(|other| self.listed_item(&other.item).is_none());
            let resumes = is_free && job.is_resumed(&listed);
            if resumes || listed.paused {
                job.work.follow_listed_count(&listed);
            }

            if resumes {
                let resumed_ms = listed.start_ms.max(job.since_ms);
                self.resume(job.work, job.since_ms, listed, resumed_ms);
            } else {
                job.work.item = listed;
                self.paused_jobs.push(job);
            }
        }
    }

    /// Notes which paused jobs the machine's own list no longer shows at work.
    pub(super) fn note_stopped_jobs(&mut self, jobs: &[Listed]) {
        for paused in &mut self.paused_jobs {
            let id = paused.work.item.job_id();
            paused.job_runs_on &= jobs.iter().any(|job| job.id == id && job.standing == Standing::AtWork);
        }
    }

    /// What the agent has kept of a paused item.
    pub(super) fn paused_job(&self, item: &Item) -> Option<&PausedJob> {
        self.paused_jobs.iter().find(|job| job.work.item.is(item))
    }

    pub(super) fn take_paused_job(&mut self, item: &Item) -> Option<PausedJob> {
        self.paused_jobs.extract_if(.., |job| job.work.item.is(item)).next()
    }

    /// Whether an item is paused, here or on the list.
    pub(super) fn is_paused(&self, item: &Item) -> bool {
        let is_current = self.running.as_ref().is_some_and(|running| running.item.is(item));
        !is_current && (item.paused || self.paused_job(item).is_some())
    }

    /// Whether activity must not resume an item: its pause is open-ended, or lasts longer than the list shows yet.
    pub(super) fn is_put_off(&self, item: &Item, at_ms: i64) -> bool {
        match self.paused_job(item).map(|job| job.origin) {
            Some(Origin::Console { until_ms: Some(until_ms) }) => {
                !item.paused && at_ms + MERGED_GAP_MS < until_ms
            }
            Some(Origin::Console { until_ms: None }) => true,
            Some(Origin::List { is_open_ended }) => is_open_ended,
            Some(Origin::OtherWork) | None => false,
        }
    }

    /// Whether an item is paused, and the machine was not seen to take up its job again.
    pub(super) fn stays_paused(&self, item: &Item, job: &Listed) -> bool {
        let is_at_work = job.standing == Standing::AtWork && self.state() != MachineState::Unknown;
        let runs_on = self.paused_job(item).is_some_and(|paused| paused.job_runs_on);

        self.is_paused(item) && (runs_on || !is_at_work)
    }

    /// Whether the coordinator will have a pool job running once it has the reports so far.
    pub(super) fn is_pool_work_running(&self) -> bool {
        let is_current = self.running.as_ref().is_some_and(|work| !work.item.is_own && work.can_pause());
        let mut pool = self.items.iter().filter(|item| !item.is_own && !item.is_slot && !item.overtaken);

        is_current || pool.any(|item| item.begun && !self.is_over(item) && !self.is_paused(item))
    }
}

impl PausedJob {
    /// Whether a listed item is still this work, and not a new attempt or a requeued own step.
    fn is_still(&self, listed: &Item) -> bool {
        let known = &self.work.item;
        if known.is_own {
            return listed.has_started() && listed.quantity == known.quantity;
        }

        let is_reset = known.has_started() && !listed.has_started();
        !is_reset && listed.lost_s <= known.lost_s
    }

    /// Whether the list shows a resumption after this pause, rather than the run before it.
    fn is_resumed(&self, listed: &Item) -> bool {
        let known = &self.work.item;
        let is_later = match self.origin {
            Origin::List { .. } => true,
            _ if known.paused => listed.start_ms + TICK_MS > self.since_ms,
            _ => listed.start_ms > self.since_ms,
        };

        listed.begun && !listed.is_own && is_later
    }

    /// The item of an own step without the pieces that it had made at the pause.
    pub(super) fn rest_of(&self, item: Item) -> Item {
        let quantity = item.quantity.saturating_sub(self.work.pieces_so_far()).max(1);
        let run_s = u64::from(item.run_s) * u64::from(quantity) / u64::from(item.pieces());

        Item { quantity, run_s: run_s as u32, pieces_made: 0, begun: false, paused: false, ..item }
    }
}

impl Running {
    /// An hourly slot is never paused, and withdrawn work cannot resume.
    pub(super) fn can_pause(&self) -> bool {
        !self.item.is_slot && !self.is_unlisted
    }

    /// When it started or last resumed.
    pub(super) fn run_started_ms(&self) -> i64 {
        self.resumed_ms.unwrap_or(self.started_ms)
    }

    /// Adds the listed pieces of runs that this agent has not tracked, with their planned work.
    pub(super) fn add_untracked_runs(&mut self, options: &Options) {
        let pieces = self.item.pieces_made.min(self.item.pieces());
        let planned_ms = self.item.piece_ms() * i64::from(pieces);
        let power = options.power.or(self.item.power).unwrap_or_default();

        self.has_untracked_runs = true;
        self.worked_ms += planned_ms;
        self.counted = pieces;
        self.counted_worked_ms = planned_ms;
        self.energy.draw(planned_ms, power.at(MachineState::Producing), None);
        self.energy.keep();
    }

    /// Ends the present run. A backdated pause takes back the work and the energy since.
    fn stop_at(&mut self, at_ms: i64) {
        self.worked_ms -= (self.worked_until_ms - at_ms).clamp(0, self.worked_ms);
        self.counted_worked_ms = self.counted_worked_ms.min(self.worked_ms);
        self.energy.stop(at_ms - self.started_ms, self.active_until_ms - self.started_ms);

        self.worked_until_ms = self.worked_until_ms.min(at_ms);
        self.active_until_ms = self.active_until_ms.min(at_ms);
        self.end_run();
    }

    /// Takes over a count that a person has reported elsewhere. A lower one may be the agent's own last report.
    fn follow_listed_count(&mut self, listed: &Item) {
        let is_higher = listed.pieces_made > self.pieces_so_far();
        let is_entered = ![self.item.pieces_made, self.reported_pieces].contains(&listed.pieces_made);

        if is_higher || is_entered {
            self.enter_count(listed.pieces_made);
        }
    }
}
