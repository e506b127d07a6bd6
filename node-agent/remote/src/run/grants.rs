//! Start permissions: granted, used, or revoked when their conditions no longer hold.

use super::{Omitted, Remote};
use crate::CommandRequest;
use crate::guard::LEASE;
use crate::permit::lock;
use millpool_agent_core::command::{Answer, CommandOutcome, MachineCommand};
use millpool_agent_core::outbox::OutboxError;
use millpool_agent_core::verb::Verb;
use millpool_messages::{Message, msg};
use serde::{Deserialize, Serialize};
use std::time::Duration;
use tokio::sync::oneshot;
use tokio::time::Instant;

/// A start permission is revoked within this time, or tried again.
const REVOKE_WITHIN: Duration = Duration::from_secs(5);
/// A machine that was asked to allow a start, and has not answered, may still do so for this long: the command may have
/// waited for half a minute, and a slow control takes its time.
const UNANSWERED_MAX: Duration = Duration::from_secs(90);

/// A start permission.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub(super) struct Grant {
    machine_id: String,
    pub(super) job: String,
    /// By which command it was given: its session and number.
    epoch: u64,
    nonce: u32,
    /// Whose session it was.
    holder: String,
}

impl Grant {
    pub(super) fn by(asked: &CommandRequest) -> Self {
        let (machine_id, job) = (asked.machine_id.clone(), asked.job());
        Self { machine_id, job, epoch: asked.epoch, nonce: asked.nonce, holder: asked.holder.clone() }
    }

    /// Whether another was given for the same job before.
    fn replaces(&self, other: &Grant) -> bool {
        (&self.machine_id, &self.job) == (&other.machine_id, &other.job)
            && (other.epoch, other.nonce) < (self.epoch, self.nonce)
    }
}

/// A permission that is being revoked.
pub(super) struct Revoking {
    why: Message,
    /// It is tried again after this.
    again: Instant,
    answered: oneshot::Receiver<Answer>,
    /// The last logged failure.
    instead: String,
}

impl Remote {
    /// Updates start permissions from an outcome. Results can arrive out of order, so nonces decide which came first.
    pub(super) fn update_grants(&mut self, asked: &CommandRequest, came: &CommandOutcome) {
        let own = Grant::by(asked);
        if !matches!(came, CommandOutcome::NoAnswer(_)) {
            self.unanswered.remove(&own);
        }
        let ends = matches!(
            asked.act.verb(),
            Some(Verb::Start | Verb::RevokeStart | Verb::Stop | Verb::Abort | Verb::Cancel)
        );
        match came {
            CommandOutcome::Answered { done: true, .. } if ends => {
                self.memory.granted.retain(|grant| !own.replaces(grant));
                self.revoking.retain(|grant, _| !own.replaces(grant));
            }
            // It was not given; an earlier one may stand.
            CommandOutcome::NotAsked(_)
            | CommandOutcome::Rejected(_)
            | CommandOutcome::Answered { done: false, .. } => {
                self.memory.granted.remove(&own);
            }
            CommandOutcome::Answered { .. }
            | CommandOutcome::Done(_)
            | CommandOutcome::NoAnswer(_)
            | CommandOutcome::Spent(_) => {}
        }
    }

    /// Whether a machine that was asked to allow this job's start, and has not answered, may still do so.
    pub(super) fn may_be_allowed(&self, asked: &CommandRequest) -> bool {
        let own = Grant::by(asked);
        let unanswered =
            |grant: &Grant| self.unanswered.get(grant).is_some_and(|since| since.elapsed() <= UNANSWERED_MAX);
        self.memory.granted.iter().any(|grant| own.replaces(grant) && unanswered(grant))
    }

    /// Revokes start permissions whose session, connection or consent has ended, and all of them on shutdown.
    pub(super) async fn revoke_lost(&mut self) -> Result<(), OutboxError> {
        if self.omits(Omitted::TakeBack) {
            return Ok(());
        }
        self.collect_revocations().await?;
        let now = Instant::now();
        let line = self.options.line.borrow().clone();
        let alive = line.alive.is_some_and(|alive| now - alive <= LEASE);
        let consents = lock(&self.consents).clone();
        let agreed = |Grant { machine_id, job, holder, .. }: &Grant| {
            let hand = self.options.hands.get(machine_id);
            hand.is_some_and(|hand| consents.find(machine_id, job, holder, &hand.rule, now).is_some())
        };
        let open = |grant: &Grant| line.sessions.iter().any(|session| session.epoch == grant.epoch);
        let why = |grant: &Grant| match () {
            () if self.stopping => Some(msg!("remote-revoked-agent-stopped", "the agent was stopped")),
            () if !alive => {
                Some(msg!("remote-revoked-disconnected", "the connection to the coordinator was lost"))
            }
            () if !open(grant) => Some(msg!("remote-revoked-session-closed", "the session was closed")),
            () if !agreed(grant) && !self.omits(Omitted::Consent) => {
                Some(msg!("remote-revoked-consent-ended", "the plant's consent ended"))
            }
            () => None,
        };
        let is_asked = |grant: &&Grant| self.revoking.get(*grant).is_some_and(|asked| now < asked.again);
        let standing = self.memory.granted.iter().filter(|grant| !is_asked(grant));
        let lost: Vec<_> = standing.filter_map(|grant| Some((grant.clone(), why(grant)?))).collect();
        for (grant, why) in lost {
            let Some(way) = self.options.ways.get(&grant.machine_id) else { continue };
            let deadline = now + REVOKE_WITHIN;
            let (bid, answered) =
                MachineCommand::own(&grant.machine_id, Verb::RevokeStart, &grant.job, deadline);
            // If the queue is full, it is retried.
            let _ = way.try_send(bid);
            let instead = self.revoking.remove(&grant).map_or_else(String::new, |asked| asked.instead);
            self.revoking.insert(grant, Revoking { why, again: deadline, answered, instead });
        }
        Ok(())
    }

    /// Logs permissions that cannot be revoked because their machines are no longer configured. They are kept in case that
    /// changes.
    pub(super) fn log_irrevocable(&self) {
        let ways = &self.options.ways;
        for grant in self.memory.granted.iter().filter(|grant| !ways.contains_key(&grant.machine_id)) {
            tracing::error!(
                plant = self.options.plant_id,
                machine = grant.machine_id,
                job = grant.job,
                "the machine may still start this job, but its control is no longer configured; remove the \
                 job at the machine's panel, or configure the control again"
            );
        }
    }

    /// Processes revocation results. A success is reported with the command that gave the permission. After any other result
    /// the machine may still start, so it is retried.
    async fn collect_revocations(&mut self) -> Result<(), OutboxError> {
        let believes = self.omits(Omitted::TryAgain);
        let mut answered = Vec::new();
        self.revoking.retain(|grant, _| self.memory.granted.contains(grant));
        self.unanswered.retain(|grant, _| self.memory.granted.contains(grant));
        let is_over = |grant: &Grant, came: &CommandOutcome| match came {
            CommandOutcome::Answered { done, .. } => *done,
            // The machine's list does not show a permission that it is about to give.
            CommandOutcome::Spent(_) => {
                self.unanswered.get(grant).is_none_or(|since| since.elapsed() > UNANSWERED_MAX)
            }
            _ => false,
        };
        self.revoking.retain(|grant, revoking| match revoking.answered.try_recv() {
            Ok(Answer { came, .. }) if believes || is_over(grant, &came) => {
                answered.push((grant.clone(), revoking.why.clone(), came));
                false
            }
            Ok(Answer { came, .. }) => {
                let instead = format!("{came:?}");
                if instead != revoking.instead {
                    tracing::error!(
                        machine = grant.machine_id,
                        job = grant.job,
                        why = revoking.why.english(),
                        ?came,
                        "the machine may still start: revoking its start permission failed and will be retried"
                    );
                    revoking.instead = instead;
                }
                true
            }
            Err(_) => true,
        });
        let mut events = Vec::new();
        for (grant, why, came) in &answered {
            tracing::warn!(
                plant = self.options.plant_id,
                machine = grant.machine_id,
                job = grant.job,
                why = why.english(),
                ?came,
                "start permission revoked, unless the machine had already used it"
            );
            self.memory.granted.remove(grant);
            if let CommandOutcome::Answered { done: true, words, status } = came {
                let (done, status, words) = (
                    true,
                    *status,
                    msg!(
                        "remote-revoked",
                        "{why}; the machine's response: {response}",
                        why,
                        response = words
                    ),
                );
                let answer =
                    Answer { interlocks: Vec::new(), came: CommandOutcome::Answered { done, status, words } };
                let outcome = self.outcome(None, answer);
                events.push(self.event(&grant.machine_id, (grant.epoch, grant.nonce), outcome, true));
            }
        }
        if answered.is_empty() { Ok(()) } else { self.keep(events).await }
    }
}
