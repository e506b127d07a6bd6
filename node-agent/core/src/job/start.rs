//! Start detection for the next operation on the dispatch list.
//!
//! - The next item **starts** when producing or setup begins while no operation is in progress: from [`MERGED_GAP_MS`]
//!   before the item's start, or before the previous item's listed end if the next is due by then. Other activity is the
//!   plant's own, including any that follows it within the gap. If the machine runs straight on, the first extra piece
//!   starts the next item.
//! - An item **does not start** by activity while its preceding operation has no reported start, because the part has
//!   probably not arrived. Nor does the item after it, since the two cannot be told apart. A manual report or its own job
//!   starts it. Once it would have finished, activity belongs to the next item.
//!
//! Pieces counted while the machine was unobserved belong to the current operation. An item that starts when contact returns
//! gets them only if the machine was idle and the item was due.

use super::cycles::Cycles;
use super::own::first_in_turn;
use super::{Item, JobTracker, MERGED_GAP_MS, Options, Running, SkippedItem};
use crate::event::MachineEvent;
use millpool_proto::v1::agent_event::What;
use millpool_proto::v1::{MachineState, OperationStarted};

impl JobTracker {
    /// Starts the item whose job is running, or else the next item if its activity has begun. This may end the current one.
    pub(super) fn begin(&mut self, options: &Options, events: &mut Vec<MachineEvent>) {
        if options.down {
            // What it has done until now is the plant's own.
            (self.active_since_ms, self.goes_on) = (self.active_since_ms.map(|_| self.at_ms), None);
        }
        if !options.bind || options.down {
            return;
        }
        let is_free = self.is_free();
        let mut at_work = self.listed.iter().filter(|job| is_free && job.standing.is_at_work());
        if let Some(item) = at_work.find_map(|job| self.item_of(job)).cloned() {
            return self.start_job(item, options, events);
        }
        let Some(since_ms) = self.active_since_ms else { return };
        let (ended_ms, booked_until_ms) = match &self.running {
            None => (None, self.booked_until_ms),
            Some(running) if self.yields_to_pool_work(running, since_ms) => (running.overtaken(since_ms), 0),
            // The job was stopped. Activity soon afterwards is preparation to resume it.
            Some(running) if is_free && since_ms > running.active_until_ms + MERGED_GAP_MS => {
                (None, self.booked_until_ms)
            }
            Some(running)
                if (is_free && !running.is_unlisted) || running.ended_by_next_item(since_ms).is_none() =>
            {
                return;
            }
            Some(running) => (running.ended_by_next_item(since_ms), running.item.end_ms),
        };
        let Some(item) = self.next(since_ms, booked_until_ms).cloned() else { return };
        if item.waits_for_part && !item.is_assumed {
            // This activity cannot be attributed, now or later. The next item needs new activity.
            self.active_since_ms = None;
            let done_ms = item.end_ms.max(since_ms + item.work_ms());
            self.passed_over.entry(item.job_id()).or_insert(SkippedItem { done_ms, worked_ms: 0 });
            return;
        }
        if let Some(ended_ms) = ended_ms {
            self.finish(ended_ms, since_ms, events);
        }
        if item.is_assumed {
            return self.leave_activity_unattributed();
        }
        self.start(item, since_ms, false, options, events);
    }

    /// The next item, if activity from `since_ms` belongs to it. The previous item was booked until `booked_until_ms`.
    pub(super) fn next(&self, since_ms: i64, booked_until_ms: i64) -> Option<&Item> {
        let at_hand = self.running.as_ref().map(|running| running.item.job_id());
        let waits = |item: &&Item| {
            let job_id = item.job_id();
            let is_begun = at_hand.as_ref() == Some(&job_id) || self.broken_off.contains(&job_id);
            // A warm-up is no operation.
            let is_made =
                |passed: &SkippedItem| passed.done_ms <= since_ms && passed.worked_ms >= item.run_ms() / 2;
            let may_be_done = self.passed_over.get(&job_id).is_some_and(is_made);
            let is_held_back = item.overtaken || self.is_put_off(item, since_ms);
            !is_held_back && !is_begun && !may_be_done && !self.is_over(item)
        };
        let of_a_job =
            |item: &Item| self.listed.iter().any(|job| job.standing.occupies() || job.id == item.job_id());
        let is_own_still = self.own_until_ms.is_some_and(|own_ms| since_ms <= own_ms + MERGED_GAP_MS);
        let early_ms = if is_own_still { 0 } else { MERGED_GAP_MS };
        let due_ms =
            if since_ms < booked_until_ms { booked_until_ms + MERGED_GAP_MS } else { since_ms + early_ms };
        // Activity during an hourly slot is its buyer's.
        let slot =
            self.items.iter().find(|item| item.is_slot && (item.start_ms..item.end_ms).contains(&since_ms));
        let next = match slot {
            Some(_) => slot.filter(waits),
            None => {
                let open = self.items.iter().filter(|item| !item.is_slot || since_ms < item.end_ms);
                first_in_turn(open.filter(waits), since_ms)
            }
        };
        next.filter(|item| item.start_ms <= due_ms && !of_a_job(item))
    }

    /// Starts or resumes an item, which pauses the current operation.
    pub(super) fn start(
        &mut self,
        item: Item,
        started_ms: i64,
        by_job: bool,
        options: &Options,
        events: &mut Vec<MachineEvent>,
    ) {
        let interrupts_pool_work = self.is_pool_work_running();
        self.make_way(&item, started_ms, options, events);
        self.goes_on = None;
        self.displaced.retain(|(displaced, _)| !displaced.is(&item));

        // For the coordinator, interrupted own work continues by itself once the pool work ends.
        let own = self.take_interrupted_own_work(&item);
        if own.is_none() || interrupts_pool_work {
            let started = OperationStarted { booking_id: item.booking_id.clone(), operation: item.operation };
            events.push(MachineEvent { at_ms: started_ms, what: What::OperationStarted(started) });
        }

        match (own, self.take_paused_job(&item)) {
            (Some(own), _) => {
                let since_ms = own.active_until_ms;
                self.resume(own, since_ms, item, started_ms);
            }
            (None, Some(job)) if item.is_own => self.track(job.rest_of(item), started_ms, by_job, options),
            (None, Some(job)) => self.resume(job.work, job.since_ms, item, started_ms),
            (None, None) => self.track(item, started_ms, by_job, options),
        }
        if let Some(running) = &mut self.running {
            running.by_job = by_job;
        }
    }

    /// Makes an item of which the agent has no record the current operation.
    fn track(&mut self, item: Item, started_ms: i64, by_job: bool, options: &Options) {
        let at_ms = self.at_ms;
        let due = |since_ms| by_job || item.start_ms <= since_ms;
        let begun_unseen = self.unseen_since_ms.is_some_and(due);
        let (worked_ms, worked_until_ms) =
            if self.state() == MachineState::Producing { (at_ms - started_ms, at_ms) } else { (0, 0) };
        let cycles = if begun_unseen { Cycles::default() } else { Cycles::observed(worked_ms) };
        let has_run_before = item.paused || item.begun && item.pieces_made > 0;

        let running = self.running.insert(Running {
            planned_end_ms: item.end_if_begun_ms(started_ms),
            item,
            started_ms,
            worked_ms,
            worked_until_ms,
            active_until_ms: at_ms,
            // Nobody saw it start, so it gets the same allowance as an early start.
            explained_ms: self
                .unseen_since_ms
                .filter(|_| begun_unseen)
                .map(|since_ms| since_ms - MERGED_GAP_MS),
            counted_cycles: cycles.clone(),
            ended_cycles: cycles,
            is_monitored: options.bind,
            begun_unseen,
            next_progress_ms: at_ms + i64::from(options.progress_s) * 1000,
            ..Running::default()
        });
        if has_run_before {
            running.add_untracked_runs(options);
        }
    }
}
