//! The pace of requests to each receiver. Webhooks that post to one robot share its limit.

use super::file::{Format, Webhook};
use crate::backoff::pause_after;
use backon::ExponentialBuilder;
use reqwest::Url;
use std::collections::BTreeMap;
use std::sync::{Arc, PoisonError};
use std::time::Duration;
use tokio::sync::{Mutex, MutexGuard};
use tokio::time::Instant;

/// WeCom's and DingTalk's robots accept 20 messages a minute, and Feishu's more.
const CHAT_PAUSE: Duration = Duration::from_millis(3200);
/// The pause after a failure doubles from a second up to this.
pub(super) const RETRY_PAUSE_MAX: Duration = Duration::from_secs(600);

pub(super) fn retry_pause(attempt: u32) -> Duration {
    pause_after(attempt, ExponentialBuilder::new().with_max_delay(RETRY_PAUSE_MAX))
}

pub(super) struct Pace {
    pause: Duration,
    /// When the next request may start. The lock is fair, so webhooks take turns.
    next: Arc<Mutex<Instant>>,
}

/// The right to send one request.
pub(super) struct Turn<'a> {
    pause: Duration,
    next: MutexGuard<'a, Instant>,
}

/// The paces of all receivers, the operator's and the companies'.
#[derive(Clone, Default)]
pub(crate) struct Paces(Arc<std::sync::Mutex<BTreeMap<Url, Arc<Mutex<Instant>>>>>);

impl Paces {
    pub(super) fn of(&self, webhook: &Webhook) -> Pace {
        let (receiver, pause) = match webhook.format {
            Format::Json => (webhook.url.clone(), Duration::ZERO),
            _ => (robot(&webhook.url), CHAT_PAUSE),
        };
        let (mut all, now) = (self.0.lock().unwrap_or_else(PoisonError::into_inner), Instant::now());
        all.retain(|_, next| Arc::strong_count(next) > 1 || next.try_lock().is_ok_and(|next| *next > now));
        Pace { pause, next: all.entry(receiver).or_insert_with(|| Arc::new(Mutex::new(now))).clone() }
    }
}

impl Pace {
    pub(super) async fn turn(&self) -> Turn<'_> {
        let next = self.next.lock().await;
        tokio::time::sleep_until(*next).await;
        Turn { pause: self.pause, next }
    }
}

impl Turn<'_> {
    /// `requested` is the pause that the receiver has asked for.
    pub(super) fn end(mut self, requested: Duration) {
        *self.next = Instant::now() + requested.max(self.pause);
    }
}

/// The URL without parameters that do not identify the robot, such as `debug`.
fn robot(url: &Url) -> Url {
    let mut robot = url.clone();
    robot
        .query_pairs_mut()
        .clear()
        .extend_pairs(url.query_pairs().filter(|(name, _)| name == "key" || name == "access_token"));
    robot
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test(start_paused = true)]
    async fn webhooks_of_one_robot_share_its_limit() {
        let entries = ["key=a", "debug=1&key=a", "key=b"].map(|query| {
            format!("[[webhook]]\nname = '{query}'\nformat = 'wecom'\nurl = 'http://localhost/?{query}'\n")
        });
        let (shared, webhooks) =
            (Paces::default(), super::super::file::read(&entries.concat(), "localhost").unwrap());
        let paces: Vec<_> = webhooks.iter().map(|webhook| shared.of(webhook)).collect();
        let sent_in_a_minute = async |pace: &Pace| {
            let (end, mut sent) = (Instant::now() + Duration::from_secs(60), 0);
            while let Ok(turn) = tokio::time::timeout_at(end, pace.turn()).await {
                turn.end(Duration::ZERO);
                sent += 1;
            }
            sent
        };
        let all = || futures::future::join_all(paces.iter().map(&sent_in_a_minute));
        let sent = all().await;
        assert!(sent[0] + sent[1] == 19 && sent[0].min(sent[1]) == 9 && sent[2] == 19, "{sent:?}");
        paces[0].turn().await.end(Duration::from_secs(600));
        assert_eq!(all().await, [0, 0, 19]);
    }
}
