//! MQTT subscriber: MQTT 5, with fallback to MQTT 3.1.1.

use crate::broker::{self, AdapterError, Broker, CONNECT_MAX, Connection, Opening};
use crate::payload::PACKET_BYTES_MAX;
use bytes::Bytes;
use millpool_agent_core::identity::Identity;
use rumqttc_v4 as v4;
use std::collections::BTreeSet;

/// MQTT 3.1.1 cannot tell the broker a size limit, and a larger packet ends the connection. So packets up to this size are
/// received, and dropped if they exceed [`PACKET_BYTES_MAX`].
const V4_PACKET_BYTES_MAX: usize = 16 << 20;

/// A message from the broker.
pub struct Message {
    /// Its topic.
    pub topic: String,
    /// Its payload.
    pub payload: Bytes,
    /// The broker kept it from before the subscription.
    pub retained: bool,
}

/// Sends rebirth requests.
pub enum Requests {
    /// MQTT 5.
    V5(rumqttc::AsyncClient),
    /// MQTT 3.1.1.
    V4(v4::AsyncClient),
}

/// Receives messages while it is polled.
pub enum Events {
    /// MQTT 5.
    V5(Box<rumqttc::EventLoop>),
    /// MQTT 3.1.1.
    V4(Box<v4::EventLoop>),
}

/// Connects and subscribes. The broker is asked for the retained messages of the `retained` filters.
pub async fn connect(
    broker: &Broker,
    opening: Opening,
    retained: &BTreeSet<String>,
) -> Result<(Requests, Events), AdapterError> {
    let (filters, unsent_max) = (opening.filters.clone(), opening.unsent_max);
    let first = match broker.connect(opening, retained).await {
        Ok(Connection { client, events }) => return Ok((Requests::V5(client), Events::V5(Box::new(events)))),
        Err(trouble) if may_be_older(&trouble) => trouble,
        Err(trouble) => return Err(trouble),
    };
    match tokio::time::timeout(CONNECT_MAX, connect_v4(broker, &filters, unsent_max)).await {
        Ok(Ok(connected)) => {
            tracing::info!(broker = broker.name(), %first, "connected with MQTT 3.1.1");
            Ok(connected)
        }
        Ok(Err(refusal)) if refusal.is_slow() => Err(refusal),
        _ => Err(first),
    }
}

/// Brokers without MQTT 5 refuse the version, answer in the older format, or just close the connection.
fn may_be_older(trouble: &AdapterError) -> bool {
    match trouble {
        AdapterError::Refused { why, .. } => why.contains("ProtocolVersion"),
        AdapterError::Line(error) => match &**error {
            rumqttc::ConnectionError::Io(error) => error.kind() != std::io::ErrorKind::ConnectionRefused,
            rumqttc::ConnectionError::Tls(_) | rumqttc::ConnectionError::Timeout(_) => false,
            _ => true,
        },
        _ => false,
    }
}

async fn connect_v4(
    broker: &Broker,

    filters: &BTreeSet<String>,
    unsent_max: usize,
) -> Result<(Requests, Events), AdapterError> {
    let mut options = v4::MqttOptions::new(&broker.client_id, (broker.host.as_str(), broker.port));
    options.set_keep_alive(broker.keep_alive_s);
    options.set_max_packet_size(V4_PACKET_BYTES_MAX, PACKET_BYTES_MAX as usize);
    if let Identity::User { name, password } = &broker.identity {
        options.set_credentials(name, password.as_str().to_owned());
    }
    if let Some(tls) = &broker.tls {
        options.set_transport(v4::Transport::tls_with_config(tls.configuration()));
    }
    let (client, mut events) = v4::AsyncClient::builder(options).capacity(unsent_max + 2).build();
    while !matches!(poll_v4(broker, &mut events).await?, Some(v4::Packet::ConnAck(_))) {}
    // Subscriptions are confirmed later, so that no message that arrives between them is lost.
    let filters: Vec<_> = filters
        .iter()
        .map(|filter| v4::SubscribeFilterInput::new(filter.as_str(), v4::QoS::AtLeastOnce))
        .collect();
    client.try_subscribe_many(filters).map_err(|error| AdapterError::OlderLine(error.to_string()))?;
    Ok((Requests::V4(client), Events::V4(Box::new(events))))
}

async fn poll_v4(broker: &Broker, events: &mut v4::EventLoop) -> Result<Option<v4::Packet>, AdapterError> {
    match events.poll().await {
        Ok(v4::Event::Incoming(packet)) => Ok(Some(packet)),
        Ok(_) => Ok(None),
        Err(v4::ConnectionError::ConnectionRefused(code))
            if code != v4::ConnectReturnCode::ServiceUnavailable =>
        {
            Err(AdapterError::Refused { who: broker.who(), why: format!("{code:?}") })
        }
        Err(error) => Err(AdapterError::OlderLine(error.to_string())),
    }
}

impl Events {
    /// Waits for the next packet from the broker, and returns it if it is a message.
    pub async fn next(&mut self, broker: &Broker) -> Result<Option<Message>, AdapterError> {
        let message = |topic: &[u8], payload, retained| Message {
            topic: String::from_utf8_lossy(topic).into_owned(),
            payload,
            retained,
        };
        loop {
            match self {
                Self::V5(events) => match events.poll().await.map_err(|error| broker.explain(error))? {
                    rumqttc::Event::Incoming(rumqttc::Packet::Publish(one)) => {
                        return Ok(Some(message(&one.topic, one.payload, one.retain)));
                    }
                    rumqttc::Event::Incoming(rumqttc::Packet::SubAck(answer)) => {
                        let refused = answer
                            .return_codes
                            .iter()
                            .find(|code| !matches!(code, rumqttc::SubscribeReasonCode::Success(_)));
                        return refused.map_or(Ok(None), |code| {
                            Err(AdapterError::Subscription {
                                filter: "a topic with retained = true".to_owned(),
                                why: format!("{code:?}"),
                            })
                        });
                    }
                    rumqttc::Event::Incoming(_) => return Ok(None),
                    _ => {}
                },
                Self::V4(events) => match poll_v4(broker, events).await? {
                    Some(v4::Packet::Publish(one)) if one.payload.len() <= PACKET_BYTES_MAX as usize => {
                        return Ok(Some(message(&one.topic, one.payload, one.retain)));
                    }
                    Some(v4::Packet::SubAck(answer)) => {
                        let refused = answer
                            .return_codes
                            .iter()
                            .position(|code| *code == v4::SubscribeReasonCode::Failure);
                        return refused.map_or(Ok(None), |at| {
                            Err(AdapterError::Subscription {
                                filter: format!("topic number {} in sorted order", at + 1),
                                why: "Failure".to_owned(),
                            })
                        });
                    }
                    Some(_) => return Ok(None),
                    None => {}
                },
            }
        }
    }
}

impl Requests {
    /// Asks an edge node for a rebirth.
    pub fn ask_rebirth(&self, group: &str, node: &str, now_ms: i64) -> Result<(), String> {
        match self {
            Self::V5(client) => {
                broker::ask_rebirth(client, group, node, now_ms).map_err(|error| error.to_string())
            }
            Self::V4(client) => {
                let (topic, payload) = broker::rebirth(group, node, now_ms);
                client
                    .try_publish(topic, payload, v4::PublishOptions::at_most_once())
                    .map_err(|error| error.to_string())
            }
        }
    }
}
