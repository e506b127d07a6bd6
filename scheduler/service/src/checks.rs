//! What a running node knows about its own health, for `status`, the operator's to-do list and `doctor`.
//!
//! Each part of the coordinator that can fail unseen adds one [`Check`] at start-up.

use futures::future::{BoxFuture, join_all};
use millpool_messages::Message;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

/// What a finding is about.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Subject {
    /// Membership, leadership and replication.
    Nodes,
    /// Releases and storage formats.
    Versions,
    /// The nodes' and agents' clocks.
    Clocks,
    /// The data folder's disk.
    Disks,
    /// The store for drawings.
    Stores,
    /// Scheduled backups and their store.
    Backups,
    /// TLS certificates.
    Certificates,
    /// The mail server, webhooks and companies' channels.
    Mail,
    /// The plants' agents.
    Agents,
    /// The background optimiser.
    Optimiser,
    /// Work without a place.
    Plan,
    /// Commercial terms and recommended rules.
    Policy,
}

/// How serious a finding is.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Level {
    /// Nothing needs doing. Only `doctor` shows it.
    Ok,
    /// It works today, but will stop working, or a failure would lose data.
    Warning,
    /// It does not work.
    Error,
}

/// One result of a check. Only operators read it, and it never contains a secret or an order's contents.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Finding {
    /// What it is about.
    pub subject: Subject,
    /// How serious it is.
    pub level: Level,
    /// What was found.
    pub what: Message,
    /// What to do; None at [`Level::Ok`].
    pub remedy: Option<Message>,
}

impl Finding {
    /// A check that passed.
    pub fn ok(subject: Subject, what: Message) -> Self {
        Finding { subject, level: Level::Ok, what, remedy: None }
    }

    /// A finding at [`Level::Warning`].
    pub fn warning(subject: Subject, what: Message, remedy: Message) -> Self {
        Finding { subject, level: Level::Warning, what, remedy: Some(remedy) }
    }

    /// A finding at [`Level::Error`].
    pub fn error(subject: Subject, what: Message, remedy: Message) -> Self {
        Finding { subject, level: Level::Error, what, remedy: Some(remedy) }
    }
}

/// How much a check may do.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Depth {
    /// Report what the node already knows, without waiting for anything.
    Known,
    /// Try it now: write to the store, or log in to the mail server. A check takes at most 20 seconds.
    Probe,
}

/// A part of the coordinator that reports on itself.
pub trait Check: Send + Sync {
    /// Its findings on this node.
    fn run(&self, depth: Depth) -> BoxFuture<'_, Vec<Finding>>;

    /// Sends a test email, if this part sends mail.
    fn send_test_mail<'a>(&'a self, _to: &'a str) -> BoxFuture<'a, Vec<Finding>> {
        Box::pin(std::future::ready(Vec::new()))
    }
}

/// The checks of one node. Clones share them.
#[derive(Clone, Default)]
pub struct Checks(Arc<Mutex<Vec<Arc<dyn Check>>>>);

impl Checks {
    /// Adds a check.
    pub fn add(&self, check: Arc<dyn Check>) {
        self.0.lock().unwrap_or_else(PoisonError::into_inner).push(check);
    }

    /// Drops every check. A check may hold the node, so this is called at shutdown.
    pub fn clear(&self) {
        self.0.lock().unwrap_or_else(PoisonError::into_inner).clear();
    }

    /// Sends a test email from this node, within 20 seconds. A finding gives the outcome.
    pub async fn send_test_mail(&self, to: &str) -> Vec<Finding> {
        let checks = self.0.lock().unwrap_or_else(PoisonError::into_inner).clone();
        join_all(checks.iter().map(|check| check.send_test_mail(to))).await.concat()
    }

    /// Runs all checks at once. One that exceeds `limit` gives None.
    pub async fn run(&self, depth: Depth, limit: Duration) -> Vec<Option<Vec<Finding>>> {
        let checks = self.0.lock().unwrap_or_else(PoisonError::into_inner).clone();
        let results =
            join_all(checks.iter().map(|check| tokio::time::timeout(limit, check.run(depth)))).await;
        results.into_iter().map(Result::ok).collect()
    }
}
