//! Webhooks. The leader sends the events of the replicated outbox in order, and then logs how far each webhook has come. After a
//! failover, an event can therefore arrive twice.

mod alerts;
mod check;
mod companies;
mod file;
mod message;
mod pace;
mod send;
mod setback;

pub(crate) use companies::Channels;
pub(crate) use pace::Paces;

use crate::api::{self, Core};
use crate::config::Config;
use crate::failed::{Failed, unread};
use crate::leadership::takes_writes;
use check::WebhooksCheck;
use file::Webhook;
use message::{Detail, Message};
use millpool_alliance::Command;
use millpool_alliance::notifications::Cursor;
use pace::{Pace, RETRY_PAUSE_MAX, retry_pause};
use send::{Failure, Kind};
use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;
use tokio::time::sleep;

const POLL: Duration = Duration::from_millis(500);
/// A booking is reported once two scans in a row find it at risk, which leaves time for a repair.
const SCAN_EVERY: Duration = Duration::from_secs(5);
/// Most bookings that one scan reports.
const WARNINGS_MAX: usize = 1000;

/// The configured webhooks.
pub(crate) struct Webhooks {
    all: Vec<Webhook>,
    client: reqwest::Client,
    web_url: Option<String>,
}

impl Webhooks {
    /// None without `webhooks_file`. Such a node leaves the outbox alone.
    pub(crate) fn of(config: &Config) -> Result<Option<Self>, Failed> {
        let Some(path) = &config.webhooks_file else { return Ok(None) };
        let read = || {
            let all = file::read(&millpool_files::text(path)?, &config.webhook_hosts)?;
            let web_url = config.web.as_ref().and_then(|web| web.url.clone());
            anyhow::Ok(Some(Webhooks { all, client: send::client()?, web_url }))
        };
        read().map_err(|error| unread("webhooks_file", path, std::io::Error::other(format!("{error:#}"))))
    }

    pub(crate) async fn run(self, core: Core, paces: Paces) {
        let check = Arc::new(WebhooksCheck::new(core.clone()));
        core.checks.add(check.clone());

        let paces: Vec<_> = self.all.iter().map(|webhook| paces.of(webhook)).collect();
        let deliveries = futures::future::join_all(
            self.all.iter().zip(&paces).map(|(webhook, pace)| self.deliver(&core, webhook, pace, &check)),
        );
        tokio::join!(self.register(&core), report_risks(&core), deliveries);
    }

    async fn register(&self, core: &Core) {
        let names: BTreeSet<&String> = self.all.iter().map(|webhook| &webhook.name).collect();
        loop {
            leading(core).await;
            if core.consensus.with_view(|view| {
                view.state.0.cursors().iter().map(|(name, _)| name).ne(names.iter().copied())
            }) {
                submit(core, Command::SetWebhooks(names.iter().copied().cloned().collect())).await;
            }
            sleep(POLL).await;
        }
    }

    async fn deliver(&self, core: &Core, webhook: &Webhook, pace: &Pace, check: &WebhooksCheck) {
        let name = &webhook.name;
        let [delivered, failed, dropped] =
            ["delivered", "failed", "dropped"].map(|outcome| counter(webhook, outcome));
        // The last event of the last message whose content was refused.
        let mut refused_through = 0;
        loop {
            leading(core).await;
            let view = core.consensus.state();
            let (state, last) = (&view.state.0, view.state.0.last_notification());
            let Some(from) = state.cursors().get(name).map(|cursor| cursor.seq).filter(|seq| *seq < last)
            else {
                drop(view);
                sleep(POLL).await;
                continue;
            };
            if let Some(lost @ 1..) =
                state.notifications().first().map(|(oldest, _)| oldest.saturating_sub(from + 1))
            {
                dropped.increment(lost);
                tracing::error!(
                    "webhook {name:?} has missed up to {lost} events, because the outbox was full"
                );
            }
            let detail =
                if from < refused_through { Detail::Minimal } else { Detail::Full(self.web_url.as_deref()) };
            let message = message::next(webhook, state, from, detail);
            drop(view);
            let advance = |seq| submit(core, Command::AdvanceCursor(Cursor { webhook: name.clone(), seq }));
            let Some(message) = message else {
                advance(last).await;
                sleep(POLL).await;
                continue;
            };
            let Some(outcome) = self.send_with_retries(core, webhook, pace, &message, check).await else {
                continue;
            };
            match outcome {
                Ok(()) => delivered.increment(message.events),
                Err(Failure { kind: Kind::Gone, cause }) => return suspend(core, webhook, &cause).await,
                Err(Failure { kind: Kind::Content, cause }) if detail != Detail::Minimal => {
                    failed.increment(message.events);
                    tracing::warn!(
                        "webhook {name:?} resends {} without users' text and links: {cause}",
                        message.id
                    );
                    refused_through = message.seq;
                    continue;
                }
                Err(Failure { cause, .. }) => {
                    dropped.increment(message.events);
                    tracing::error!("webhook {name:?} gives up {}: {cause}", message.body);
                }
            }
            advance(message.seq).await;
        }
    }

    /// The outcome of the last attempt; None if this node has lost its leadership.
    async fn send_with_retries(
        &self,
        core: &Core,
        webhook: &Webhook,
        pace: &Pace,
        message: &Message,
        check: &WebhooksCheck,
    ) -> Option<Result<(), Failure>> {
        let (term, mut attempt) = (core.consensus.leadership().term, 1);
        loop {
            let turn = pace.turn().await;
            let leadership = core.consensus.leadership();
            if !leadership.is_ready || leadership.term != term {
                return None;
            }
            let outcome = send::send(&self.client, webhook, message).await;
            check.record(&webhook.name, outcome.as_ref().err().map(|failure| failure.cause.as_str()));
            let Err(Failure { kind: Kind::Temporary(pause), cause }) = &outcome else {
                turn.end(Duration::ZERO);
                return Some(outcome);
            };
            turn.end(*pause);
            if attempt == webhook.attempts {
                return Some(outcome);
            }
            counter(webhook, "failed").increment(message.events);
            tracing::warn!("webhook {:?} will retry {}: {cause}", webhook.name, message.id);
            sleep(retry_pause(attempt)).await;
            attempt += 1;
        }
    }
}

fn counter(webhook: &Webhook, outcome: &'static str) -> metrics::Counter {
    metrics::counter!("millpool_webhook_events_total", "webhook" => webhook.name.clone(), "outcome" => outcome)
}

/// Sends nothing more until the node restarts. The events stay in the outbox, and counting failures keeps the alert on.
async fn suspend(core: &Core, webhook: &Webhook, cause: &str) {
    loop {
        leading(core).await;
        counter(webhook, "failed").increment(1);
        tracing::error!(
            "webhook {:?} is suspended: {cause}; correct or remove it, and restart",
            webhook.name
        );
        sleep(RETRY_PAUSE_MAX).await;
    }
}

async fn report_risks(core: &Core) {
    let mut before = BTreeSet::new();
    loop {
        sleep(SCAN_EVERY).await;
        let (view, now) = (core.consensus.state(), core.clock.now_s());
        let state = &view.state.0;
        if !takes_writes(core) || state.cursors().is_empty() {
            before.clear();
            continue;
        }
        let in_doubt = state.open_bookings().filter(|lot| lot.is_in_doubt(now)).map(|lot| lot.id.whole());
        let found: BTreeSet<_> = in_doubt.filter(|id| state.needs_warning(id, now)).collect();
        let lasting: Vec<_> = found.intersection(&before).copied().take(WARNINGS_MAX).collect();
        before = found;
        if !lasting.is_empty() {
            submit(core, Command::Warn(lasting)).await;
        }
    }
}

/// Waits until this node can log what it sends. Otherwise it would send the same events again and again.
async fn leading(core: &Core) {
    while !takes_writes(core) {
        sleep(POLL).await;
    }
}

/// Callers read the state again, so a command that fails is repeated.
async fn submit(core: &Core, command: Command) {
    if let Err(error) = core.planner.execute(api::operator(), None, command).await {
        tracing::warn!(%error, "the webhooks' progress was not stored");
        sleep(POLL).await;
    }
}
