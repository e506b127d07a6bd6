//! The queue in front of the mail server: one session at a time, in order of arrival, with a pause that grows while it fails.

use super::failure::{Fault, Undelivered};
use super::server::{Email, Server};
use super::settings;
use crate::failed::{Failed, unread};
use millpool_messages::Message;
use std::collections::BTreeMap;
use std::path::Path;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;
use tokio::time::{Instant, sleep, sleep_until, timeout};

/// The limit of each read and write.
const TIMEOUT: Duration = Duration::from_secs(30);
/// The pause between two sessions while the server works.
const PAUSE_MIN: Duration = Duration::from_millis(500);
const PAUSE_MAX: Duration = Duration::from_secs(300);
/// A refusal of one email raises the pause at most to this, because it may not concern the others.
const PAUSE_FOR_ONE_MAX: Duration = Duration::from_secs(8);
/// A failure counts as current this long. It outlasts the longest pause, and ends on a node that no longer sends.
const FAILURE_LASTS: Duration = Duration::from_secs(600);
/// How long [`Mailer::send`] tries: half the life of a password reset's link.
const SEND_WITHIN: Duration = Duration::from_secs(1800);
/// Its pause after a refusal that concerns only its email.
const SEND_AGAIN_AFTER: Duration = Duration::from_secs(60);

/// The most refused addresses that are remembered.
const REFUSED_MAX: usize = 1000;

struct Backoff {
    pause: Duration,
    next: Instant,
    /// Addresses whose last attempt was refused, and whether other email has been accepted since their first refusal.
    refused: BTreeMap<String, bool>,
}

impl Backoff {
    fn new() -> Self {
        Backoff { pause: PAUSE_MIN, next: Instant::now(), refused: BTreeMap::new() }
    }

    /// Corrects a fault that reads like the server's, if the server keeps refusing this address and has accepted others.
    fn single_out(&mut self, to: &str, outcome: &mut Result<(), Undelivered>) {
        match outcome {
            Ok(()) => {
                self.refused.remove(to);
                self.refused.values_mut().for_each(|others_passed| *others_passed = true);
            }
            Err(error) if error.knew_recipient && error.fault.affects_all() => {
                if self.refused.len() >= REFUSED_MAX {
                    self.refused.pop_first();
                }
                if *self.refused.entry(to.to_owned()).or_default() {
                    error.fault = Fault::Address;
                }
            }
            Err(_) => {}
        }
    }

    fn after(&mut self, fault: Option<Fault>) {
        self.pause = match fault {
            None | Some(Fault::Recipient) => PAUSE_MIN,
            Some(fault) if fault.affects_all() => PAUSE_MAX.min(self.pause * 2),
            Some(_) => PAUSE_FOR_ONE_MAX.min(self.pause * 2),
        };
        self.next = Instant::now() + self.pause;
    }
}

/// A node's sender of email. Clones share the queue.
#[derive(Clone)]
pub(crate) struct Mailer {
    pub(super) server: Arc<Server>,
    /// The lock is fair, so its waiters are the queue.
    backoff: Arc<tokio::sync::Mutex<Backoff>>,
    failure: Arc<Mutex<Option<(Undelivered, Instant)>>>,
}

impl Mailer {
    /// Reads the file that the setting `smtp_file` names.
    pub(crate) fn of(path: &Path) -> Result<Self, Failed> {
        let read = || settings::read(&millpool_files::text(path)?, path.parent().unwrap_or(path));
        let server =
            read().map_err(|error| unread("smtp_file", path, std::io::Error::other(format!("{error:#}"))))?;
        Ok(Mailer {
            server: server.into(),
            backoff: Arc::new(Backoff::new().into()),
            failure: Arc::default(),
        })
    }

    /// Sends an email that is stored nowhere else, with retries for half an hour.
    pub(crate) async fn send(&self, to: &str, subject: &str, text: &str) -> Result<(), Undelivered> {
        let email = Email { id: String::new(), to: to.into(), subject: subject.into(), text: text.into() };
        let mut last = Undelivered::timed_out();
        let retries = async {
            loop {
                match self.attempt(email.clone()).await {
                    Err(error) if error.fault != Fault::Recipient => last = error,
                    outcome => return outcome,
                }
                if !last.fault.affects_all() {
                    sleep(SEND_AGAIN_AFTER).await;
                }
            }
        };
        timeout(SEND_WITHIN, retries).await.unwrap_or(Err(last))
    }

    /// Waits for its turn, and tries once. After a fault that affects all emails, the caller need not pause.
    pub(crate) async fn attempt(&self, email: Email) -> Result<(), Undelivered> {
        let mut backoff = self.backoff.clone().lock_owned().await;
        sleep_until(backoff.next).await;
        let this = self.clone();
        // The thread owns the turn, so a cancelled caller cannot let a second session start.
        blocking(move || {
            let mut outcome = this.server.send(&email, TIMEOUT);
            backoff.single_out(&email.to, &mut outcome);
            backoff.after(outcome.as_ref().err().map(|error| error.fault));
            this.report(outcome.as_ref().err());
            outcome
        })
        .await
    }

    /// The failure that currently holds up all emails.
    pub(crate) fn failure(&self) -> Option<Undelivered> {
        let failure = self.failure.lock().unwrap_or_else(PoisonError::into_inner).clone();
        failure.filter(|(_, at)| at.elapsed() < FAILURE_LASTS).map(|(failure, _)| failure)
    }

    fn report(&self, error: Option<&Undelivered>) {
        let failure =
            error.filter(|error| error.fault.affects_all()).map(|error| (error.clone(), Instant::now()));
        let before =
            std::mem::replace(&mut *self.failure.lock().unwrap_or_else(PoisonError::into_inner), failure);
        let host = &self.server.host;
        match error {
            None => {
                counter("delivered").increment(1);
                if before.is_some() {
                    tracing::info!("the mail server {host} accepts email again");
                }
            }
            Some(Undelivered { fault: Fault::Recipient, .. }) => counter("refused").increment(1),
            Some(Undelivered { fault, cause, .. }) => {
                counter("failed").increment(1);
                tracing::warn!(
                    "an email through {host} failed and will be retried: {cause}; {}",
                    fault.remedy()
                );
            }
        }
    }
}

pub(super) fn counter(outcome: &'static str) -> metrics::Counter {
    metrics::counter!("millpool_emails_total", "outcome" => outcome)
}

/// Runs a session on a thread that may block.
pub(super) async fn blocking(
    session: impl FnOnce() -> Result<(), Undelivered> + Send + 'static,
) -> Result<(), Undelivered> {
    let outcome = tokio::task::spawn_blocking(session).await;
    outcome.map_err(|error| Undelivered::new(Fault::Connection, Message::verbatim(error)))?
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_failure_of_the_server_makes_everybody_wait_long() {
        let mut backoff = Backoff::new();
        let mut pauses_ms = |fault, count| -> Vec<_> {
            let pause = |_| {
                backoff.after(fault);
                backoff.pause.as_millis()
            };
            (0..count).map(pause).collect()
        };
        assert_eq!(pauses_ms(Some(Fault::Address), 5), [1000, 2000, 4000, 8000, 8000]);
        assert_eq!(
            pauses_ms(Some(Fault::Login), 7),
            [16_000, 32_000, 64_000, 128_000, 256_000, 300_000, 300_000]
        );
        assert_eq!(pauses_ms(None, 1), [500]);
        assert_eq!(pauses_ms(Some(Fault::Recipient), 2), [500, 500]);
    }
}
