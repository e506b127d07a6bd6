//! Removal of finished remote jobs from the machine's job list, whose size is limited. The buyer cannot remove them, because
//! the session closes with the job.

use super::{Remote, job_of};
use crate::CommandRequest;
use millpool_agent_core::command::{Answer, CommandOutcome, MachineCommand};
use millpool_agent_core::outbox::OutboxError;
use millpool_agent_core::verb::Verb;
use std::time::Duration;
use tokio::time::Instant;

/// Jobs that are done are looked for this often: a machine may be switched off meanwhile.
pub(super) const CLEAR_INTERVAL: Duration = Duration::from_secs(300);
/// Deadline of a clear call. After it, the next check retries.
const CLEAR_DEADLINE: Duration = Duration::from_secs(30);

impl Remote {
    /// What a command's outcome means for the jobs that was supplied remotely.
    pub(super) fn update_stored_jobs(&mut self, asked: &CommandRequest, came: &CommandOutcome) {
        let job = (asked.machine_id.clone(), asked.job());
        match (asked.act.verb(), came) {
            (Some(Verb::Store), CommandOutcome::Answered { done: true, .. }) => {
                self.memory.stored.insert(job);
            }
            (Some(Verb::Cancel | Verb::Clear), CommandOutcome::Answered { done: true, .. }) => {
                self.memory.stored.remove(&job);
            }
            _ => {}
        }
    }

    /// Clears jobs whose operations have left the dispatch list, which shows that the coordinator knows their end. The
    /// adapter clears only jobs that the machine shows as finished.
    pub(super) async fn clear_finished(&mut self) -> Result<(), OutboxError> {
        while let Some(cleared) = self.clearing.try_join_next() {
            for job in cleared.unwrap_or_default() {
                tracing::info!(
                    machine = job.0,
                    job = job.1,
                    "removed a finished job from the machine's job list"
                );
                self.memory.stored.remove(&job);
                self.keep(Vec::new()).await?;
            }
        }
        if Instant::now() < self.look_at || !self.clearing.is_empty() {
            return Ok(());
        }
        self.look_at = Instant::now() + CLEAR_INTERVAL;
        let kept = self.options.kept.borrow().clone();
        let is_over = |(machine_id, job): &&(String, String)| {
            let items = kept.items_of(machine_id);
            items.iter().all(|item| job_of(&item.booking_id, item.operation) != *job)
        };
        let way = |job: &(String, String)| Some((self.options.ways.get(&job.0)?.clone(), job.clone()));
        let over: Vec<_> = self.memory.stored.iter().filter(is_over).filter_map(way).collect();
        // One at a time, so that a stop command waits for at most one.
        self.clearing.spawn(async move {
            let mut cleared = Vec::new();
            for (way, job) in over {
                let (bid, answered) =
                    MachineCommand::own(&job.0, Verb::Clear, &job.1, Instant::now() + CLEAR_DEADLINE);
                // If the queue is full, the next check retries.
                let _ = way.try_send(bid);
                if let Ok(Answer {
                    came: CommandOutcome::Answered { done: true, .. } | CommandOutcome::Spent(_),
                    ..
                }) = answered.await
                {
                    cleared.push(job);
                }
            }
            cleared
        });
        Ok(())
    }
}
