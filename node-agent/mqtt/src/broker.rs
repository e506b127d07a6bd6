//! MQTT broker connection for reading or publishing: setup, subscriptions and errors.
//!
//! MQTT 5 is preferred, because it can limit the packet size and exclude retained messages and the client's own. Sessions
//! are never resumed: queued messages are stale, and a rebirth supplies current values.

use crate::host::{NAMESPACE, REBIRTH};
use crate::payload::{BOOLEAN, Content, Metric, PACKET_BYTES_MAX, Payload};
use millpool_agent_core::fault::Fault;
use millpool_agent_core::identity::Identity;
use millpool_agent_core::outbox::OutboxError;
use millpool_messages::{Message, msg};
use rumqttc::{
    AsyncClient, ClientError, ConnectReturnCode, ConnectionError, Event, EventLoop, LastWill, MqttOptions,
    Packet, PublishOptions, QoS, RetainForwardRule, SubscribeFilterInput, SubscribeReasonCode,
    TlsConfiguration, Transport,
};
use std::collections::BTreeSet;
use std::time::Duration;

/// Default keep-alive interval, s. It is also the timeout for the broker's response.
pub const KEEP_ALIVE_S: u16 = 4;
/// Timeout for connecting and subscribing.
pub(super) const CONNECT_MAX: Duration = Duration::from_secs(10);
/// Filters in one request.
const FILTERS_MAX: usize = 64;

/// A broker, and how it is spoken to. Machines behind equal ones share a connection.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Broker {
    /// Its host's name or address.
    pub host: String,
    /// Its port.
    pub port: u16,
    /// Certificates; plain text without.
    pub tls: Option<Tls>,
    /// The agent's credentials.
    pub identity: Identity,
    /// The agent's name on the broker; of two connections with one name, the broker ends the older.
    pub client_id: String,
    /// The keep-alive interval, s.
    pub keep_alive_s: u16,
}

/// Certificates.
#[derive(Clone, PartialEq, Eq)]
pub struct Tls {
    /// Authorities that may have signed the broker's.
    pub ca_pem: Vec<u8>,
    /// The agent's own certificate and key.
    pub identity_pem: Option<(Vec<u8>, Vec<u8>)>,
}

impl Tls {
    /// TLS settings that also accept a self-signed broker certificate that is itself in `ca_pem`.
    pub(crate) fn configuration(&self) -> TlsConfiguration {
        match millpool_agent_core::tls::config(&self.ca_pem, self.identity_pem.as_ref()) {
            Some(config) => config.into(),
            // On connecting, the library reports what is wrong with the files.
            None => TlsConfiguration::Simple {
                ca: self.ca_pem.clone(),
                alpn: None,
                client_auth: self.identity_pem.clone(),
            },
        }
    }
}

impl std::fmt::Debug for Tls {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Tls").field("identity", &self.identity_pem.is_some()).finish_non_exhaustive()
    }
}

/// Why the connection failed.
#[derive(Debug, thiserror::Error)]
#[error("{}", self.message())]
pub enum AdapterError {
    /// The broker is unreachable, or the connection failed.
    Line(Box<ConnectionError>),
    /// As [`AdapterError::Line`], with MQTT 3.1.1.
    OlderLine(String),
    /// The broker does not let the agent in.
    Refused {
        /// The rejected identity.
        who: Message,
        /// The broker's reason.
        why: String,
    },
    /// The certificates do not fit.
    Certificate(String),
    /// The broker does not let the agent read a topic.
    Subscription {
        /// The topic filter.
        filter: String,
        /// The broker's reason.
        why: String,
    },
    /// No answer.
    TooLate(Duration),
    /// A request could not be made.
    Request(Box<ClientError>),
    /// Events can be kept no more.
    #[error(transparent)]
    Outbox(#[from] OutboxError),
}

impl AdapterError {
    /// What is wrong, in a form that can be translated.
    pub fn message(&self) -> Message {
        match self {
            Self::Line(error) => Message::verbatim(error),
            Self::OlderLine(error) => Message::verbatim(format!("MQTT 3.1.1: {error}")),
            Self::Refused { who, why } => {
                msg!("agent-mqtt-rejected", "the broker rejected {who}: {why}", who, why)
            }
            Self::Certificate(cause) => {
                msg!("agent-mqtt-certificate", "TLS certificate error: {cause}", cause)
            }
            Self::Subscription { filter, why } => msg!(
                "agent-mqtt-subscription",
                "the broker rejected the subscription to {filter}: {why}",
                filter,
                why
            ),
            Self::TooLate(time) => {
                msg!("agent-timeout", "no response within {time}", time = format!("{time:?}"))
            }
            Self::Request(error) => Message::verbatim(error),
            Self::Outbox(error) => Message::verbatim(error),
        }
    }

    /// The fault to show, with its remedy.
    pub fn fault(&self) -> Fault {
        let (code, remedy) = match self {
            Self::Refused { .. } => (
                "access_denied",
                msg!(
                    "agent-mqtt-rejected-remedy",
                    "check `user`, `password_file` and `client_id` against the broker's accounts"
                ),
            ),
            Self::Subscription { .. } => (
                "access_denied",
                msg!(
                    "agent-mqtt-subscription-remedy",
                    "allow this user to read the topic in the broker's access list"
                ),
            ),
            Self::Certificate(_) => (
                "certificate",
                msg!(
                    "agent-mqtt-certificate-remedy",
                    "set `ca_file` to the broker's CA certificate; the broker's certificate must be \
                     valid for the host"
                ),
            ),
            _ => return Fault::no_connection(self.message()),
        };
        Fault::new(code, self.message(), remedy)
    }

    /// Whether a retry is unlikely to succeed until a person acts.
    pub(crate) fn is_slow(&self) -> bool {
        matches!(self, Self::Refused { .. } | Self::Certificate(_) | Self::Subscription { .. })
    }
}

/// Parameters of a new connection.
pub struct Opening {
    /// The topic filters.
    pub filters: BTreeSet<String>,
    /// Messages that may wait until they are sent.
    pub unsent_max: usize,
    /// The last will.
    pub will: Option<LastWill>,
}

/// An open connection.
pub struct Connection {
    /// Takes requests.
    pub client: AsyncClient,
    /// The event loop, which must be polled.
    pub events: EventLoop,
}

impl Broker {
    /// Its name in logs and metrics.
    pub fn name(&self) -> String {
        format!("{}:{}", self.host, self.port)
    }

    /// Connects and subscribes. The `retained` filters are subscribed to last, with their retained messages.
    pub async fn connect(
        &self,
        mut opening: Opening,
        retained: &BTreeSet<String>,
    ) -> Result<Connection, AdapterError> {
        opening.filters.retain(|filter| !retained.contains(filter));
        let Opening { filters, unsent_max, will } = opening;
        let requests_max = unsent_max + filters.len().div_ceil(FILTERS_MAX) + 1;
        let mut options = self.options();
        if let Some(will) = will {
            options.set_last_will(will);
        }
        let (client, events) = AsyncClient::builder(options).capacity(requests_max).build();
        let mut line = Connection { client, events };
        let opened = tokio::time::timeout(CONNECT_MAX, self.open(&mut line, &filters));
        opened.await.unwrap_or(Err(AdapterError::TooLate(CONNECT_MAX)))?;
        if !retained.is_empty() {
            // The caller polls for the answer: retained messages may arrive before it.
            let wanted = retained
                .iter()
                .map(|filter| wanted(filter).retain_forward_rule(RetainForwardRule::OnEverySubscribe));
            line.client.try_subscribe_many(wanted).map_err(|error| AdapterError::Request(Box::new(error)))?;
        }
        Ok(line)
    }

    async fn open(&self, line: &mut Connection, filters: &BTreeSet<String>) -> Result<(), AdapterError> {
        let mut events = async || line.events.poll().await.map_err(|error| self.explain(error));
        while !matches!(events().await?, Event::Incoming(Packet::ConnAck(_))) {}
        let filters: Vec<_> = filters.iter().collect();
        for filters in filters.chunks(FILTERS_MAX) {
            let wanted = filters.iter().map(|filter| wanted(filter));
            let requested = line.client.try_subscribe_many(wanted);
            requested.map_err(|error| AdapterError::Request(Box::new(error)))?;
            let answer = loop {
                if let Event::Incoming(Packet::SubAck(answer)) = events().await? {
                    break answer;
                }
            };
            for (filter, code) in filters.iter().zip(&answer.return_codes) {
                if !matches!(code, SubscribeReasonCode::Success(_)) {
                    let why = format!("{code:?}");
                    return Err(AdapterError::Subscription { filter: (*filter).clone(), why });
                }
            }
        }
        Ok(())
    }

    fn options(&self) -> MqttOptions {
        let mut options = MqttOptions::new(&self.client_id, (self.host.as_str(), self.port));
        options.set_connect_timeout(CONNECT_MAX);
        options.set_keep_alive(self.keep_alive_s);
        options.set_max_packet_size(Some(PACKET_BYTES_MAX));
        if let Identity::User { name, password } = &self.identity {
            options.set_credentials(name, password.as_str().to_owned());
        }
        if let Some(tls) = &self.tls {
            options.set_transport(Transport::tls_with_config(tls.configuration()));
        }
        options
    }

    pub(super) fn who(&self) -> Message {
        match &self.identity {
            Identity::Anonymous => msg!("agent-mqtt-anonymous", "the anonymous client"),
            Identity::User { name, .. } => msg!("agent-mqtt-user", "the user {name:?}", name),
        }
    }

    /// Classifies the errors that need a person.
    pub(crate) fn explain(&self, error: ConnectionError) -> AdapterError {
        let who = self.who();
        match error {
            ConnectionError::ConnectionRefused(
                code @ (ConnectReturnCode::BadUserNamePassword
                | ConnectReturnCode::NotAuthorized
                | ConnectReturnCode::Banned
                | ConnectReturnCode::ClientIdentifierNotValid
                | ConnectReturnCode::UnsupportedProtocolVersion
                | ConnectReturnCode::RefusedProtocolVersion),
            ) => AdapterError::Refused { who, why: format!("{code:?}") },
            ConnectionError::Tls(error) if error.to_string().contains("ertificate") => {
                AdapterError::Certificate(error.to_string())
            }
            error => AdapterError::Line(Box::new(error)),
        }
    }
}

/// A subscription without retained messages or the client's own.
fn wanted(filter: &str) -> SubscribeFilterInput {
    SubscribeFilterInput::new(filter, QoS::AtLeastOnce)
        .no_local(true)
        .retain_forward_rule(RetainForwardRule::Never)
}

/// Checks that the broker is alive by repeating a subscription. The library pings only when idle, and unacknowledged
/// publications prove nothing.
pub(crate) fn ask_life(client: &AsyncClient, filter: &str) -> Result<(), ClientError> {
    client.try_subscribe_many([wanted(filter)])
}

/// Requests a rebirth from an edge node. The adapter publishes nothing else.
pub fn ask_rebirth(client: &AsyncClient, group: &str, node: &str, now_ms: i64) -> Result<(), ClientError> {
    let (topic, payload) = rebirth(group, node, now_ms);
    client.try_publish(topic, payload, PublishOptions::at_most_once())
}

/// The topic and payload of a rebirth request.
pub(super) fn rebirth(group: &str, node: &str, now_ms: i64) -> (String, Vec<u8>) {
    let mut rebirth = Metric::named(REBIRTH, BOOLEAN, Content::Boolean(true));
    rebirth.timestamp = u64::try_from(now_ms).ok();
    let payload = Payload { timestamp_ms: rebirth.timestamp, seq: None, metrics: vec![rebirth] };
    let topic = format!("{NAMESPACE}/{group}/NCMD/{node}");
    (topic, payload.write())
}
