//! The plant's own orders on the dispatch list. They are tracked like pool work, with these differences:
//!
//! - Pool work that is due comes first. Own work pauses for it, and resumes with its count.
//! - Own work that leaves the list is dropped without a report.
//! - Assumed work is never started, and activity during its time belongs to no other item.

use super::pause::Origin;
use super::{Item, JobTracker, MERGED_GAP_MS, Running};

impl Item {
    fn covers(&self, at_ms: i64) -> bool {
        (self.start_ms..self.end_ms).contains(&at_ms)
    }
}

/// The item that activity from `at_ms` most likely belongs to. `open` is in order of start.
pub(super) fn first_in_turn<'a>(
    open: impl Iterator<Item = &'a Item> + Clone,
    at_ms: i64,
) -> Option<&'a Item> {
    let mut open = open.filter(|item| !item.is_assumed || at_ms < item.end_ms);
    let pool = open.clone().find(|item| !item.is_own);
    if let Some(assumed) = open.clone().find(|item| item.is_assumed && item.covers(at_ms)) {
        return pool.filter(|pool| pool.covers(at_ms) && pool.start_ms >= assumed.start_ms).or(Some(assumed));
    }
    let first = open.next()?;
    let early_ms = if first.end_ms <= at_ms { MERGED_GAP_MS } else { 0 };
    pool.filter(|pool| pool.start_ms <= at_ms + early_ms).or(Some(first))
}

impl JobTracker {
    /// Drops own work that is no longer listed, or whose count the coordinator has reset.
    pub(super) fn drop_withdrawn_own_work(&mut self) {
        let items = &self.items;
        let is_withdrawn = |own: &Item| {
            let listed = items.iter().find(|item| item.job_id() == own.job_id());
            own.is_own
                && listed.is_none_or(|item| item.is_assumed || (own.has_started() && !item.has_started()))
        };
        self.interrupted_own.take_if(|own| is_withdrawn(&own.item));
        if self.running.take_if(|running| is_withdrawn(&running.item)).is_some() {
            self.leave_activity_unattributed();
        }
    }

    /// Marks the present activity as the plant's own, so that the next item needs new activity.
    pub(super) fn leave_activity_unattributed(&mut self) {
        (self.active_since_ms, self.own_until_ms) = (None, Some(self.at_ms));
    }

    /// Whether assumed work is planned now, in a pause of the current operation.
    pub(super) fn waits_for_assumed_work(&self, at_ms: i64) -> bool {
        let Some(Running { item: current, .. }) = &self.running else { return false };
        let is_inside = |item: &Item| current.start_ms < item.start_ms && item.end_ms < current.end_ms;
        current.pauses()
            && self.items.iter().any(|item| item.is_assumed && item.covers(at_ms) && is_inside(item))
    }

    /// Whether activity from `since_ms` is pool work that takes the machine from the running own work. It is not if a person
    /// has started the own work in that pool work's time, or has paused the pool work for it.
    pub(super) fn yields_to_pool_work(&self, running: &Running, since_ms: i64) -> bool {
        let has_moved = running.item.start_ms > since_ms + MERGED_GAP_MS;
        let started_ms = running.run_started_ms();
        let is_due = |next: &Item| has_moved || (started_ms < next.start_ms && next.start_ms <= since_ms);
        running.item.is_own
            && started_ms < since_ms
            && self
                .next(since_ms, 0)
                .is_some_and(|next| !next.is_own && !self.is_paused(next) && is_due(next))
    }

    /// Takes the interrupted own work if it is `item`. Other own work returns it to its queue, as
    /// it does for the coordinator.
    pub(super) fn take_interrupted_own_work(&mut self, item: &Item) -> Option<Running> {
        let own = *self.interrupted_own.take_if(|_| item.is_own)?;
        if own.item.is(item) {
            return Some(own);
        }

        let since_ms = own.active_until_ms;
        self.set_aside(own, since_ms, Origin::OtherWork);
        None
    }

    /// Resumes the interrupted own work if the list shows it as running.
    pub(super) fn resume_own_work_as_listed(&mut self) {
        let listed = self.interrupted_own.as_ref().and_then(|own| self.listed_item(&own.item));
        let Some(item) = listed.filter(|item| item.begun).cloned() else { return };

        if let Some(own) = self.interrupted_own.take() {
            let since_ms = own.active_until_ms;
            self.resume(*own, since_ms, item, self.at_ms);
        }
    }
}
