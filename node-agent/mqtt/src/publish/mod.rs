//! Sparkplug B publisher of the dispatch list and machine states, for the plant's SCADA or shop-floor displays.
//!
//! - [`facts`]: what is published. [`edge`]: births, data and deaths in their order.
//!
//! [`run`] watches the health report and the stored list, and publishes the differences. It never blocks the agent and
//! buffers nothing while the broker is slow or away. Each connection is a new session, with births and a death as its will.
//!
//! **It cannot command a machine.** Only rebirth requests are honoured. Other writes are counted and ignored.

pub mod edge;
pub(crate) mod facts;

use crate::broker::{self, AdapterError, Broker, Connection, KEEP_ALIVE_S, Opening};
use crate::client::{RETRY, RETRY_SLOW, STOOD};
use crate::host::{Kind, NAMESPACE, REBIRTH, Topic};
use crate::payload::{Content, Metric, Payload};
use edge::{Edge, Message, Now};
use facts::List;
use futures::future::BoxFuture;
use millpool_agent_core::clock::Clock;
use millpool_agent_core::dispatch::StoredList;
use millpool_agent_core::health::{Health, Publishing};
use millpool_agent_core::rng::{Backoff, Rng};
use rumqttc::{AsyncClient, Event, EventLoop, LastWill, Outgoing, Packet, Publish, PublishOptions, QoS};
use std::collections::{BTreeMap, BTreeSet};
use std::path::PathBuf;
use std::pin::pin;
use std::sync::Arc;
use std::time::Duration;
use tokio::sync::{Notify, mpsc, watch};
use tokio::time::Instant;
use tokio_util::sync::CancellationToken;

/// Minimum interval between updates.
const PUBLISH_INTERVAL: Duration = Duration::from_millis(200);
/// Minimum interval between rebirths.
pub const BIRTHS_EVERY: Duration = Duration::from_secs(1);
/// Messages that are on their way to the broker.
const UNSENT_MAX: usize = 16;
/// Idle time before the broker is probed.
const PROBE_AFTER: Duration = Duration::from_secs(KEEP_ALIVE_S as u64);
/// Idle time before the connection is dropped.
const SILENCE_MAX: Duration = Duration::from_secs(KEEP_ALIVE_S as u64 * 3);
/// Time allowed for publishing the death on shutdown.
pub(crate) const LEAVE_MAX: Duration = Duration::from_secs(2);
/// File in the plant's folder with the number of the last session.
const SESSION_FILE: &str = "sparkplug-session";

/// Where it is published, and as whom.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Options {
    /// The broker.
    pub broker: Broker,
    /// The Sparkplug group: the member.
    pub group: String,
    /// The edge node: the site's agent.
    pub node: String,
}

/// The sources of the published data.
pub struct Plant {
    /// Its id.
    pub id: String,
    /// The plant's clock.
    pub clock: Clock,
    /// The machines, each a device.
    pub machines: Vec<String>,
    /// What the agent says of them.
    pub health: Health,
    /// The dispatch list on disk.
    pub kept: watch::Receiver<Arc<StoredList>>,
    /// The plant's folder.
    pub data_dir: PathBuf,
}

/// Publishes until `stop`, then publishes the node's death.
pub fn run(options: Options, plant: Plant, stop: CancellationToken) -> BoxFuture<'static, ()> {
    Box::pin(async move {
        let mut publisher = Publisher { options, plant, kept: None, lists: BTreeMap::new(), session: None };
        let mut backoff = Backoff::new(RETRY.0, RETRY.1, Rng::from_system());
        publisher.show(false, None);
        loop {
            let trouble = match publisher.publish(&mut backoff, &stop).await {
                Ok(()) => return publisher.show(false, None),
                Err(trouble) => trouble,
            };
            publisher.show(false, Some(&trouble));
            let delay = if trouble.is_slow() { backoff.jittered(RETRY_SLOW) } else { backoff.delay() };
            tokio::select! {
                () = stop.cancelled() => return publisher.show(false, None),
                () = tokio::time::sleep(delay) => {}
            }
        }
    })
}

struct Publisher {
    options: Options,
    plant: Plant,
    /// The list, and each machine's part of it.
    kept: Option<Arc<StoredList>>,
    lists: BTreeMap<String, List>,
    /// The last session's number.
    session: Option<u8>,
}

impl Publisher {
    /// One session: connects, and publishes changes until `stop` or an error.
    async fn publish(&mut self, backoff: &mut Backoff, stop: &CancellationToken) -> Result<(), AdapterError> {
        let Options { broker, group, node } = self.options.clone();
        let commands = format!("{NAMESPACE}/{group}/NCMD/{node}");
        let mut edge = Edge::new(&group, &node, self.next_session().await, &self.plant.machines);
        let Message { topic, payload, .. } = edge.death(self.plant.clock.now_ms());
        let opening = Opening {
            filters: [commands.clone(), format!("{NAMESPACE}/{group}/DCMD/{node}/+")].into(),
            unsent_max: UNSENT_MAX,
            will: Some(LastWill::new(topic, payload, QoS::AtLeastOnce, false, None)),
        };
        let retained = BTreeSet::new();
        let Connection { client, events } = tokio::select! {
            () = stop.cancelled() => return Ok(()),
            opened = broker.connect(opening, &retained) => opened?,
        };
        let opened = Instant::now();
        self.show(true, None);
        // A request that comes while another waits is answered with it.
        let (ask, asked) = mpsc::channel(1);
        let taken = Notify::new();
        let patience = async {
            stop.cancelled().await;
            tokio::time::sleep(LEAVE_MAX).await;
        };
        let ear = Incoming {
            broker: &broker,
            plant_id: &self.plant.id.clone(),
            client: &client,
            commands: &commands,
        };
        let ended = tokio::select! {
            heard = ear.listen(events, &ask, &taken) => heard,
            told = self.publish_changes(&client, &mut edge, asked, &taken, stop) => told,
            () = patience => Ok(()),
        };
        if opened.elapsed() >= STOOD {
            backoff.reset();
        }
        ended
    }

    /// Publishes changes at the broker's pace, and finally the death.
    async fn publish_changes(
        &mut self,
        client: &AsyncClient,
        edge: &mut Edge,
        mut asked: mpsc::Receiver<()>,
        taken: &Notify,
        stop: &CancellationToken,
    ) -> Result<(), AdapterError> {
        let mut changes = self.plant.health.changes();
        let mut born = Instant::now();
        while !stop.is_cancelled() {
            let now = self.now();
            while let Some(message) = edge.next(&now) {
                tokio::select! {
                    () = stop.cancelled() => break,
                    sent = self.send(client, message, PublishOptions::at_most_once()) => sent?,
                }
            }
            tokio::time::sleep(PUBLISH_INTERVAL).await;
            let bearable = born.elapsed() >= BIRTHS_EVERY;
            tokio::select! {
                () = stop.cancelled() => {}
                _ = changes.changed() => {}
                _ = self.plant.kept.changed() => {}
                () = tokio::time::sleep_until(born + BIRTHS_EVERY), if !bearable => {}
                Some(()) = asked.recv(), if bearable => {
                    edge.bear_again();
                    born = Instant::now();
                }
            }
        }
        let death = edge.death(self.plant.clock.now_ms());
        self.send(client, death, PublishOptions::at_least_once()).await?;
        taken.notified().await;
        client.disconnect().await.map_err(|error| AdapterError::Request(Box::new(error)))?;
        // The connection ends when that is on its way.
        std::future::pending().await
    }

    async fn send(
        &self,
        client: &AsyncClient,
        message: Message,
        how: PublishOptions,
    ) -> Result<(), AdapterError> {
        let Message { kind, topic, payload } = message;
        let sent = client.publish(topic, payload, how).await;
        sent.map_err(|error| AdapterError::Request(Box::new(error)))?;
        metrics::counter!("millpool_agent_published_total", "plant" => self.plant.id.clone(), "kind" => kind)
            .increment(1);
        Ok(())
    }

    /// The current values.
    fn now(&mut self) -> Now {
        let report = self.plant.health.report();
        let kept = self.plant.kept.borrow().clone();
        if !self.kept.as_ref().is_some_and(|known| Arc::ptr_eq(known, &kept)) {
            self.lists = facts::lists(kept.list.as_ref(), &self.plant.machines);
        }
        let machine = |id: &String| {
            let (report, list) = (report.machines.get(id)?, self.lists.get(id)?);
            report.there.then(|| facts::of_machine(report, list))
        };
        let machines = self.plant.machines.iter().map(machine).collect();
        let plant = facts::of_plant(&report, kept.revision());
        self.kept = Some(kept);
        Now { at_ms: self.plant.clock.now_ms(), plant, machines }
    }

    /// The next session number, so that no host attributes an old death to the new session. It is stored across restarts; if
    /// that fails, hosts still see the births.
    async fn next_session(&mut self) -> u8 {
        let path = self.plant.data_dir.join(SESSION_FILE);
        let last = match self.session {
            Some(last) => Some(last),
            None => tokio::fs::read_to_string(&path).await.ok().and_then(|text| text.trim().parse().ok()),
        };
        let next = last.map_or(0, |last: u8| last.wrapping_add(1));
        self.session = Some(next);
        if let Err(error) = tokio::fs::write(&path, next.to_string()).await {
            tracing::warn!(path = %path.display(), %error, "cannot store the Sparkplug session number");
        }
        next
    }

    fn show(&self, connected: bool, trouble: Option<&AdapterError>) {
        let broker = self.options.broker.name();
        metrics::gauge!("millpool_agent_publishing", "plant" => self.plant.id.clone())
            .set(f64::from(u8::from(connected)));
        if let Some(trouble) = trouble {
            tracing::warn!(broker, why = %trouble, "cannot publish to the broker");
        } else if connected {
            tracing::info!(
                broker,
                group = self.options.group,
                node = self.options.node,
                "publishing to the broker"
            );
        }
        let trouble = trouble.map(ToString::to_string);
        self.plant.health.set_publishing(Publishing { broker, connected, trouble });
    }
}

/// The receiving side of the connection.
struct Incoming<'a> {
    broker: &'a Broker,
    plant_id: &'a str,
    client: &'a AsyncClient,
    /// Where the node's commands come.
    commands: &'a str,
}

impl Incoming<'_> {
    /// Takes what comes, until the line ends.
    async fn listen(
        &self,
        mut events: EventLoop,
        ask: &mpsc::Sender<()>,
        taken: &Notify,
    ) -> Result<(), AdapterError> {
        let mut heard = Instant::now();
        let mut tick = tokio::time::interval(PROBE_AFTER);
        loop {
            // Polling is not cancel safe, so the future is kept across timer ticks.
            let event = {
                let mut poll = pin!(events.poll());
                loop {
                    tokio::select! {
                        event = &mut poll => break event,
                        _ = tick.tick() => self.check_liveness(heard.elapsed())?,
                    }
                }
            };
            match event.map_err(|error| self.broker.explain(error))? {
                Event::Incoming(packet) => {
                    heard = Instant::now();
                    match packet {
                        Packet::Publish(publish) => self.take(publish, ask),
                        Packet::PubAck(_) => taken.notify_one(),
                        _ => {}
                    }
                }
                Event::Outgoing(Outgoing::Disconnect) => return Ok(()),
                _ => {}
            }
        }
    }

    /// Probes or abandons an idle broker.
    fn check_liveness(&self, silence: Duration) -> Result<(), AdapterError> {
        if silence >= SILENCE_MAX {
            return Err(AdapterError::TooLate(SILENCE_MAX));
        }
        if silence >= PROBE_AFTER {
            // If the queue is full, its messages serve as the probe.
            let _ = broker::ask_life(self.client, self.commands);
        }
        Ok(())
    }

    fn take(&self, publish: Publish, ask: &mpsc::Sender<()>) {
        let (rebirth, others) = requests(publish);
        if rebirth {
            // If the queue is full, a rebirth is already pending.
            let _ = ask.try_send(());
        }
        let plant = self.plant_id.to_owned();
        metrics::counter!("millpool_agent_publish_commands_ignored_total", "plant" => plant)
            .increment(others);
    }
}

/// Whether a rebirth is requested, and the number of other writes.
fn requests(publish: Publish) -> (bool, u64) {
    let Ok(topic) = std::str::from_utf8(&publish.topic) else { return (false, 1) };
    let to_node =
        Topic::parse(topic).is_some_and(|topic| topic.kind == Kind::Command && topic.device.is_none());
    let Ok(payload) = Payload::read(publish.payload) else { return (false, 1) };
    let is_rebirth = |metric: &&Metric| to_node && is_rebirth(metric);
    let rebirths = payload.metrics.iter().filter(is_rebirth).count();
    (rebirths > 0, (payload.metrics.len() - rebirths) as u64)
}

fn is_rebirth(metric: &Metric) -> bool {
    metric.name.as_deref() == Some(REBIRTH) && metric.content == Some(Content::Boolean(true))
}
