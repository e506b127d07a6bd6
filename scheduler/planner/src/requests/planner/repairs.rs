//! The planner's repairs: displaced lots one by one, and then the queues that the floor has changed.

use super::{DRAIN_DEADLINE, Planner};
use crate::failure::Failure;
use std::time::Duration;
use tokio::time::Instant;

/// Reports that follow each other within this time share one examination of the queues.
const LEFT_SHIFT_APART: Duration = Duration::from_millis(20);
/// The pause after an examination is also at least this many times its length, so that requests keep most of the planner's time.
const LEFT_SHIFT_PAUSE_FACTOR: u32 = 5;

impl Planner {
    /// Reschedules displaced work. An interrupted repair is retried at the next housekeeping.
    pub(super) async fn repair(&mut self) {
        let done = self.repair_all().await;
        self.repair_interrupted = done.is_err();
        if let Err(failure) = done {
            tracing::warn!(%failure, "the repair was interrupted and will be retried");
            if let Some(speculative) = &mut self.speculative {
                speculative.needs_repair = false;
            }
        }
    }

    /// The most urgent promise first. Fails only where trying again may help.
    async fn repair_all(&mut self) -> Result<(), Failure> {
        let at = self.clock.now_s();
        self.expire_due(at).await?;
        let speculative = self.drained().await?;
        let backlog = speculative.begin_repair(at);
        if !backlog.is_empty() {
            tracing::info!(bookings = backlog.len(), "rescheduling displaced work");
        }
        let mut waiting = 0;
        for id in backlog {
            // A plan entry names the revision that it was computed from, so each waits for the one before.
            let disconnected = self.handle.disconnected.clone();
            let speculative = self.drained().await?;
            let Some(entry) = speculative.repair_entry(&id, at, &disconnected.in_term(speculative.term))
            else {
                waiting += 1;
                continue;
            };
            let committed = match self.commit(entry).await {
                Ok(pending) => tokio::time::timeout(DRAIN_DEADLINE, pending).await,
                Err(Failure::Refused(refusal)) => {
                    tracing::error!(booking = %id, %refusal, "the state refuses a repair that was computed from it");
                    continue;
                }
                Err(failure) => return Err(failure),
            };
            match committed {
                Ok(Ok(Ok(_))) => {}
                Ok(Ok(Err(Failure::Refused(refusal)))) => {
                    tracing::warn!(booking = %id, %refusal, "displaced work was not rescheduled");
                }
                Ok(Ok(Err(failure))) => return Err(failure),
                Ok(Err(_)) | Err(_) => return Err(Failure::Unknown),
            }
        }
        if waiting > 0 {
            tracing::info!(bookings = waiting, "no free time yet for the displaced bookings");
        }
        Ok(())
    }

    /// Shifts work into the time that reports have freed, unless that was just done.
    pub(super) async fn left_shift_queues(&mut self) {
        let is_due = self.speculative.as_ref().is_some_and(|speculative| speculative.has_changed_queues());
        if !is_due || Instant::now() < self.next_left_shift_at {
            return;
        }

        let at = self.clock.now_s();
        let disconnected = self.handle.disconnected.clone();
        let Ok(speculative) = self.speculative().await else { return };

        let began = Instant::now();
        let entry = speculative.left_shift_queues(at, &disconnected.in_term(speculative.term));
        self.next_left_shift_at =
            Instant::now() + LEFT_SHIFT_APART.max(LEFT_SHIFT_PAUSE_FACTOR * began.elapsed());
        if let Some(entry) = entry {
            drop(self.propose(entry).await);
        }
    }
}
