//! Webhooks. The leader sends the events of the replicated outbox in order, and then logs how far each webhook has come. After a
//! failover, an event can therefore arrive twice.

mod file;
mod message;
mod send;

use crate::api::{self, Core};
use crate::config::Config;
use crate::failed::{Failed, unread};
use file::{Format, Webhook};
use millpool_alliance::Command;
use millpool_alliance::notifications::Cursor;
use std::collections::BTreeSet;
use std::time::Duration;
use tokio::time::sleep;

const POLL: Duration = Duration::from_millis(500);
/// Chat robots accept 20 messages a minute.
const CHAT_PAUSE: Duration = Duration::from_millis(3200);
/// The pause after a failure doubles from a second up to this.
const RETRY_PAUSE_MAX_S: u64 = 600;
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

    pub(crate) async fn run(self, core: Core) {
        let deliveries =
            futures::future::join_all(self.all.iter().map(|webhook| self.deliver(&core, webhook)));
        tokio::join!(self.register(&core), report_risks(&core), deliveries);
    }

    async fn register(&self, core: &Core) {
        let names: BTreeSet<&String> = self.all.iter().map(|webhook| &webhook.name).collect();
        loop {
            leading(core).await;
            if core
                .consensus
                .look(|view| view.state.0.cursors().iter().map(|(name, _)| name).ne(names.iter().copied()))
            {
                submit(core, Command::SetWebhooks(names.iter().copied().cloned().collect())).await;
            }
            sleep(POLL).await;
        }
    }

    async fn deliver(&self, core: &Core, webhook: &Webhook) {
        let name = &webhook.name;
        let [delivered, failed, dropped] = ["delivered", "failed", "dropped"]
            .map(|outcome| metrics::counter!("millpool_webhook_events_total", "webhook" => name.clone(), "outcome" => outcome));
        let pause = if webhook.format == Format::Json { Duration::ZERO } else { CHAT_PAUSE };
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
            let message = message::next(webhook, state, from, self.web_url.as_deref());
            drop(view);
            let advance = |seq| submit(core, Command::AdvanceCursor(Cursor { webhook: name.clone(), seq }));
            let Some(message) = message else {
                advance(last).await;
                sleep(POLL).await;
                continue;
            };
            let term = core.consensus.leadership().term;
            let still_leads = |_: &u32| {
                let leadership = core.consensus.leadership();
                leadership.is_ready && leadership.term == term
            };
            for attempt in (1..=webhook.attempts).take_while(still_leads) {
                match send::send(&self.client, webhook, &message).await {
                    Ok(()) => delivered.increment(message.events),
                    Err(error) if attempt == webhook.attempts => {
                        dropped.increment(message.events);
                        tracing::error!(
                            "webhook {name:?} gives up {} after {attempt} attempts: {error:#}",
                            message.body
                        );
                    }
                    Err(error) => {
                        failed.increment(message.events);
                        tracing::warn!("webhook {name:?} will retry {}: {error:#}", message.id);
                        sleep(
                            Duration::from_secs(2_u64.saturating_pow(attempt - 1).min(RETRY_PAUSE_MAX_S))
                                .max(pause),
                        )
                        .await;
                        continue;
                    }
                }
                advance(message.seq).await;
                break;
            }
            sleep(pause).await;
        }
    }
}

async fn report_risks(core: &Core) {
    let mut before = BTreeSet::new();
    loop {
        sleep(SCAN_EVERY).await;
        let (view, now) = (core.consensus.state(), core.clock.now_s());
        let state = &view.state.0;
        if !core.consensus.leadership().is_ready || state.cursors().is_empty() {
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

/// Waits until this node leads a cluster whose format has the outbox.
async fn leading(core: &Core) {
    while !core.consensus.leadership().is_ready
        || core.consensus.look(|view| view.state.0.format() < millpool_alliance::Format::V16)
    {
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
