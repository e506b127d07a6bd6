//! OPC UA client session: security, subscriptions, reconnection and shutdown.
//!
//! The pump polls the library's event loop, and forwards values, publish responses and connection changes in order over
//! one channel. So the values of one response are applied together, and a missing response is noticed.
//!
//! After a disconnection the same session is reactivated if possible: the server has queued its values, and one that
//! allows a single session refuses another until the first times out. Getting a new session means that the server has
//! restarted, which invalidates discovery.

use crate::endpoint::{choose, explain, unreachable};
use crate::error::AdapterError;
use crate::options::{Security, Server};
use crate::pki::Pki;
use crate::user_certificate::UserCertificate;
use futures::StreamExt;
use millpool_agent_core::identity::Identity;
use millpool_messages::{Message, msg};
use opcua_client::{
    Client, ClientBuilder, IdentityToken, MonitoredItemMap, OnSubscriptionNotificationCore, Session,
    SessionActivity, SessionConnectMode, SessionPollResult, SubscriptionActivity,
};
use opcua_types::{
    DataChangeNotification, DataValue, EndpointDescription, MonitoredItemCreateRequest, MonitoringMode,
    MonitoringParameters, NotificationMessage, ReadValueId, StatusChangeNotification, StatusCode,
    TimestampsToReturn,
};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;
use tokio::sync::mpsc;
use tokio::task::JoinHandle;

/// Timeout for connecting and for each request.
const ANSWER_MAX: Duration = Duration::from_secs(5);
/// A server that does not answer has no more than this to close a session.
const CLOSE_MAX: Duration = Duration::from_secs(2);
/// Requested session timeout. After a disconnection, a single-session server refuses new sessions for this long.
const SESSION_KEPT: Duration = Duration::from_secs(20);
/// Attempts to come back to a session, and the delays between them.
const RECONNECT: (i32, Duration, Duration) = (4, Duration::from_millis(250), Duration::from_secs(2));
/// Requested keep-alive interval.
const KEEP_ALIVE: Duration = Duration::from_secs(2);
/// Upper limit on the keep-alive interval that a server grants, so that a dead connection is noticed.
const KEEP_ALIVE_MAX: Duration = Duration::from_secs(60);
/// Timeout of a publish request. It is long, because a later response is dropped with its values; keep-alives detect a
/// dead connection.
const PUBLISH_MAX: Duration = Duration::from_secs(600);
/// Missed keep-alives after which the connection is lost.
const KEEP_ALIVES_MISSED_MAX: u32 = 3;
/// Values of one variable that the server keeps between two responses.
const QUEUE: u32 = 100;
/// Maximum queued responses.
const WAITING_MAX: usize = 1_024;
/// Monitored items asked for at once.
const ITEMS_AT_ONCE: usize = 500;
/// Largest message, array and string that are accepted.
const MESSAGE_BYTES_MAX: usize = 16 << 20;
const ARRAY_MAX: usize = 100_000;
const STRING_BYTES_MAX: usize = 1 << 20;

/// An event from the pump.
#[derive(Debug)]
pub enum News {
    /// The values of a publish response, by the handles that were asked for.
    Values(Vec<(u32, DataValue)>),
    /// A publish response came; it may have held no value.
    Published,
    /// The session is connected or reactivated.
    Back,
    /// The session is over.
    Over(Message),
}

/// An open session. Call [`Open::close`]: a session that is dropped is kept by the server for a while.
pub struct Open {
    /// For requests.
    pub session: Arc<Session>,
    news: mpsc::Receiver<News>,
    sending: mpsc::Sender<News>,
    overrun: Arc<AtomicBool>,
    pump: JoinHandle<()>,
}

impl Open {
    /// Opens a session.
    pub async fn connect(server: &Server, pki: &Pki) -> Result<Self, AdapterError> {
        let mut client = client(server, pki)?;
        let offered =
            tokio::time::timeout(ANSWER_MAX, client.get_server_endpoints_from_url(server.url.as_str()));
        let offered = match offered.await.map_err(|_| AdapterError::TooLate(ANSWER_MAX))? {
            Ok(offered) => offered,
            Err(error) => return Err(unreachable(&server.url, error).await),
        };
        let endpoint = choose(&offered, server)?;
        let opened = Self::open(&mut client, endpoint.clone(), server).await;
        opened.map_err(|error| explain(error, &endpoint, pki))
    }

    async fn open(
        client: &mut Client,
        endpoint: EndpointDescription,
        server: &Server,
    ) -> Result<Self, AdapterError> {
        let identity = match &server.identity {
            Identity::Anonymous => server
                .user_certificate
                .as_ref()
                .and_then(UserCertificate::token)
                .unwrap_or(IdentityToken::Anonymous),
            Identity::User { name, password } => IdentityToken::new_user_name(name, password.as_str()),
        };
        let (session, events) = client.connect_to_endpoint_directly(endpoint, identity)?;
        let (sending, mut news) = mpsc::channel(WAITING_MAX);
        let overrun = Arc::new(AtomicBool::new(false));
        let pump = Pump { session: session.clone(), news: sending.clone(), overrun: overrun.clone() };
        let pump = tokio::spawn(pump.run(events.enter()));
        // The first event is the result of connecting.
        match tokio::time::timeout(2 * ANSWER_MAX, news.recv()).await {
            Ok(Some(News::Back)) => Ok(Self { session, news, sending, overrun, pump }),
            Ok(Some(News::Over(why))) => Err(AdapterError::Refused(why)),
            Ok(_) => Err(AdapterError::Refused(msg!(
                "agent-session-not-opened",
                "the session closed while it was being opened"
            ))),
            Err(_) => {
                pump.abort();
                Err(AdapterError::TooLate(2 * ANSWER_MAX))
            }
        }
    }

    /// Subscribes to variables. Returns the silence timeout, and the rejected variables with their status.
    pub async fn subscribe(
        &self,
        interval: Duration,
        wanted: Vec<(u32, ReadValueId)>,
    ) -> Result<(Duration, Vec<(u32, StatusCode)>), AdapterError> {
        let alive = (KEEP_ALIVE.as_millis() / interval.as_millis().max(1)).max(1) as u32;
        let callback = Notifications {
            news: self.sending.clone(),
            overrun: self.overrun.clone(),
            numbers: Sequence::default(),
        };
        let subscription =
            self.session.create_subscription(interval, alive * 10, alive, 0, 0, true, callback).await?;
        let mut refused = Vec::new();
        for some in wanted.chunks(ITEMS_AT_ONCE) {
            let items = some.iter().map(|(handle, variable)| MonitoredItemCreateRequest {
                item_to_monitor: variable.clone(),
                monitoring_mode: MonitoringMode::Reporting,
                requested_parameters: MonitoringParameters {
                    client_handle: *handle,
                    sampling_interval: interval.as_secs_f64() * 1e3,
                    queue_size: QUEUE,
                    discard_oldest: true,
                    ..MonitoringParameters::default()
                },
            });
            let created =
                self.session.create_monitored_items(subscription, TimestampsToReturn::Both, items.collect());
            for ((handle, _), created) in some.iter().zip(created.await?) {
                if created.result.status_code.is_bad() {
                    refused.push((*handle, created.result.status_code));
                }
            }
        }
        let state = self.session.subscription_state().lock();
        let granted = state
            .get(subscription)
            .and_then(|granted| granted.publishing_interval().checked_mul(granted.max_keep_alive_count()));
        let alive = granted.unwrap_or(KEEP_ALIVE).clamp(KEEP_ALIVE, KEEP_ALIVE_MAX);
        Ok((KEEP_ALIVES_MISSED_MAX * alive, refused))
    }

    /// The next thing that happens.
    pub async fn next(&mut self) -> News {
        self.news.recv().await.unwrap_or_else(|| News::Over(msg!("agent-session-ended", "the session ended")))
    }

    /// Closes the session, so that the server may take another.
    pub async fn close(mut self) {
        let _ = tokio::time::timeout(CLOSE_MAX, self.session.disconnect()).await;
        self.news.close();
        self.pump.abort();
    }
}

/// Forwards a subscription's notifications.
struct Notifications {
    news: mpsc::Sender<News>,
    overrun: Arc<AtomicBool>,
    numbers: Sequence,
}

/// The numbers of a subscription's messages.
#[derive(Default)]
struct Sequence {
    /// Of the last message that held something.
    last: Option<u32>,
    /// Keep-alives since then.
    alive: u32,
    /// The last message's number, if it was a keep-alive.
    sign: Option<u32>,
    /// This server does not count keep-alives: two in a row had the same number.
    repeats: bool,
}

impl Sequence {
    /// Whether messages are missing before this one. A keep-alive should carry the next message's number, but some
    /// servers count it.
    fn misses_some(&mut self, number: u32, is_keep_alive: bool) -> bool {
        self.repeats |= is_keep_alive && self.sign == Some(number);
        self.sign = is_keep_alive.then_some(number);
        let counted = if self.repeats { 0 } else { self.alive };
        let misses = self.last.is_some_and(|last| number > last.saturating_add(1).saturating_add(counted));
        if is_keep_alive {
            self.alive = self.alive.saturating_add(1);
        } else {
            (self.last, self.alive) = (Some(number), 0);
        }
        misses
    }
}

impl Notifications {
    fn forward(&self, news: News) {
        if self.news.try_send(news).is_err() {
            self.overrun.store(true, Ordering::Relaxed);
        }
    }
}

impl OnSubscriptionNotificationCore for Notifications {
    fn on_subscription_notification(&mut self, message: NotificationMessage, _: MonitoredItemMap<'_>) {
        let is_keep_alive = message.notification_data.as_ref().is_none_or(|data| data.is_empty());
        if self.numbers.misses_some(message.sequence_number, is_keep_alive) {
            return self
                .forward(News::Over(msg!("agent-notifications-lost", "notification messages were lost")));
        }
        for data in message.notification_data.unwrap_or_default() {
            let news = if let Some(changes) = data.inner_as::<DataChangeNotification>() {
                let values = changes.monitored_items.iter().flatten();
                News::Values(values.map(|item| (item.client_handle, item.value.clone())).collect())
            } else if let Some(change) = data.inner_as::<StatusChangeNotification>() {
                News::Over(msg!(
                    "agent-subscription-ended",
                    "the server ended the subscription: {status}",
                    status = change.status
                ))
            } else {
                continue;
            };
            self.forward(news);
        }
    }
}

/// Polls the library's event loop.
struct Pump {
    session: Arc<Session>,
    news: mpsc::Sender<News>,
    overrun: Arc<AtomicBool>,
}

impl Pump {
    /// Until the session is over.
    async fn run(self, events: impl futures::Stream<Item = Result<SessionPollResult, StatusCode>>) {
        // The event loop is dropped first, which fails pending requests, so that their callers get to read this event.
        let why = self.forward(events).await;
        let _ = self.news.send(News::Over(why)).await;
    }

    /// Forwards events until the session ends, and returns the reason.
    async fn forward(
        &self,
        events: impl futures::Stream<Item = Result<SessionPollResult, StatusCode>>,
    ) -> Message {
        futures::pin_mut!(events);
        let mut known = false;
        loop {
            let event = events.next().await;
            if self.overrun.load(Ordering::Relaxed) {
                return msg!("agent-overrun", "values arrived faster than the agent could process them");
            }
            let news = match event {
                Some(Ok(SessionPollResult::Subscription(SubscriptionActivity::Publish))) => News::Published,
                Some(Ok(SessionPollResult::Subscription(SubscriptionActivity::FatalFailure(code)))) => {
                    return msg!("agent-subscription-failed", "the subscription failed: {code}", code);
                }
                Some(Ok(SessionPollResult::Reconnected(SessionConnectMode::NewSession(_)))) if known => {
                    return msg!(
                        "agent-server-restarted",
                        "the server no longer has the session; it has restarted"
                    );
                }
                Some(Ok(SessionPollResult::Reconnected(_))) => {
                    known = true;
                    // The library does not resume publishing after a reconnection.
                    self.session.trigger_publish_now();
                    News::Back
                }
                Some(Ok(SessionPollResult::ReconnectFailed(code))) if !known => {
                    return Message::verbatim(code);
                }
                Some(Ok(SessionPollResult::SessionActivity(SessionActivity::KeepAliveFailed(code)))) => {
                    tracing::debug!(%code, "an OPC UA keep-alive failed");
                    continue;
                }
                Some(Ok(_)) => continue,
                Some(Err(code)) => return Message::verbatim(code),
                None => return msg!("agent-session-closed", "the session was closed"),
            };
            // While this waits, the server queues further values. The timeout prevents a deadlock: the receiver may be
            // waiting for a response that only this loop can read.
            if self.news.send_timeout(news, ANSWER_MAX).await.is_err() {
                return msg!(
                    "agent-notifications-late",
                    "the agent did not process the server's notifications in time"
                );
            }
        }
    }
}

fn client(server: &Server, pki: &Pki) -> Result<Client, AdapterError> {
    let (attempts, first, longest) = RECONNECT;
    let builder = ClientBuilder::new()
        .application_name("Millpool node agent")
        .application_uri(&pki.application_uri)
        .product_uri("urn:millpool:node-agent")
        .session_name("Millpool node agent")
        .pki_dir(&pki.dir)
        .certificate_path("own/cert.der")
        .private_key_path("private/private.pem")
        .trust_server_certs(false)
        .verify_server_certs(!matches!(
            server.security,
            Security::Basic256Sha256 { pinned: true } | Security::Chosen { pinned: true, .. }
        ))
        .session_retry_limit(attempts)
        .session_retry_initial(first)
        .session_retry_max(longest)
        .session_timeout(SESSION_KEPT.as_millis() as u32)
        .channel_lifetime(server.channel_lifetime.as_millis() as u32)
        .keep_alive_interval(KEEP_ALIVE)
        .max_failed_keep_alive_count(u64::from(KEEP_ALIVES_MISSED_MAX))
        .request_timeout(ANSWER_MAX)
        .publish_timeout(PUBLISH_MAX)
        // A control whose clock is off has its keys renewed all the time otherwise, and values are lost by that.
        .ignore_clock_skew(true)
        .min_publish_interval(Duration::from_millis(10))
        .recreate_subscriptions(false)
        .max_message_size(MESSAGE_BYTES_MAX)
        .max_array_length(ARRAY_MAX)
        .max_string_length(STRING_BYTES_MAX)
        .max_byte_string_length(STRING_BYTES_MAX);
    builder.client().map_err(|why| AdapterError::Unusable(Message::verbatim(why.join("; "))))
}

#[cfg(test)]
mod tests {
    use super::Sequence;

    /// By message: its number, whether it is a sign of life, and whether some are missing before it.
    #[test]
    fn a_message_that_is_missing_is_noticed_whether_signs_of_life_count_or_not() {
        let by_the_book = [
            (1, false, false),
            (2, true, false),
            (2, true, false),
            (2, false, false),
            (3, true, false),
            (4, true, true),
        ];
        let counting =
            [(1, false, false), (2, true, false), (3, true, false), (4, false, false), (6, false, true)];
        for told in [&by_the_book[..], &counting[..]] {
            let mut numbers = Sequence::default();
            for &(number, is_keep_alive, misses) in told {
                assert_eq!(numbers.misses_some(number, is_keep_alive), misses, "{number} of {told:?}");
            }
        }
    }
}
