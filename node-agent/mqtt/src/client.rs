//! The connection loop: reads, reconnects, and passes values to each machine's watch.

use crate::broker::{AdapterError, Broker, Opening};
use crate::host::{DEVICE_OFFLINE, Kind, NAMESPACE, News, Node, Place, Seen, Topic, What};
use crate::options::{Address, MachineOptions, Options, is_sparkplug, topic};
use crate::payload::{self, Payload};
use crate::plain;
use crate::reader::{self, Requests};
use crate::reorder::Reorder;
use crate::signals::{Signal, Value};
use crate::watch::Watch;
use millpool_agent_core::context::{AdapterContext, Monitor, Running, Visibility};
use millpool_agent_core::event::{MachineEvent, Time};
use millpool_agent_core::fault::Fault;
use millpool_agent_core::manual_report::ReportRequest;
use millpool_agent_core::outbox::OutboxError;
use millpool_agent_core::protocol::StartError;
use millpool_agent_core::recording::{self, Body, Entry, MACHINE};
use millpool_agent_core::replay::{Player, replay_outage};
use millpool_agent_core::rng::{Backoff, Rng};
use millpool_agent_core::text::cut;
use millpool_messages::{Message, msg};
use std::collections::{BTreeMap, BTreeSet};
use std::pin::pin;
use std::time::Duration;
use tokio::time::Instant;
use tokio_util::sync::CancellationToken;

/// First and longest delay between attempts.
pub(crate) const RETRY: (Duration, Duration) = (Duration::from_millis(250), Duration::from_secs(10));
/// Delay after what a retry does not cure soon: certificates, passwords, rights.
pub(crate) const RETRY_SLOW: Duration = Duration::from_secs(30);
/// A connection that lasts this long resets the backoff. So retries slow down if the broker accepts and drops it, as with
/// a duplicate client id.
pub(crate) const STOOD: Duration = Duration::from_secs(30);
/// How long a machine may await a birth or a first value before it is lost.
pub const PATIENCE: Duration = Duration::from_secs(10);
/// Time passes at least this often: progress, downtime, patience.
const TICK: Duration = Duration::from_secs(1);
/// Maximum clock offset at which source timestamps are used, ms.
const CLOCK_OFF_MAX_MS: i64 = 60_000;
/// Longest topic that is named, bytes.
const TOPIC_BYTES_MAX: usize = 200;
/// Topics that are named in the log once each; more are only counted.
const IGNORED_TOPICS_MAX: usize = 64;

/// Watches the machines behind one broker until `stop`.
pub fn run(
    broker: Broker,
    machines: Vec<(String, MachineOptions)>,
    context: AdapterContext,
    stop: CancellationToken,
) -> Running {
    Box::pin(async move {
        let mut client = Client::new(broker, machines, context);
        let mut backoff = Backoff::new(RETRY.0, RETRY.1, Rng::from_system());
        // A restart is a time in which nothing was seen.
        client.lose_all("the agent was started").await?;
        loop {
            let error = tokio::select! {
                () = stop.cancelled() => return Ok(()),
                error = client.read(&mut backoff) => error,
            };
            let delay = match &error {
                AdapterError::Outbox(error) => return Err(error.clone()),
                error if error.is_slow() => backoff.jittered(RETRY_SLOW),
                _ => backoff.delay(),
            };
            client.report_failure(&error);
            tokio::select! {
                () = stop.cancelled() => return Ok(()),
                waited = client.wait(delay) => waited?,
            }
        }
    })
}

/// Passes recorded messages through a client that never connects.
pub(crate) async fn replay(
    Options { broker, mut machine }: Options,
    context: AdapterContext,
    player: &mut Player,
) -> Result<(), StartError> {
    // The recording has the timeouts that occurred.
    machine.gateway.silence = None;
    let mut client = Client::new(broker, vec![(MACHINE.to_owned(), machine)], context);

    while let Some(entry) = player.next(&mut client.context).await? {
        client.last_received = Instant::now();
        match entry {
            Entry::Connected => client.join(),
            Entry::Tick => client.pass_time().await?,
            Entry::Message { topic, body, retained } => {
                client.take(reader::Message { topic, payload: body.into_bytes().into(), retained }).await?;
            }
            other => {
                let machine = &mut client.machines[0];
                if let (Entry::Lost(why), Phase::Watching) = (&other, &machine.phase) {
                    machine.monitor.watch.forget();
                    machine.phase = Phase::Awaited { since: Instant::now(), missed: Some(why.clone()) };
                }
                replay_outage(other, &mut machine.monitor, &client.context).await?;
            }
        }
    }
    Ok(())
}

/// How far a machine's reading is.
#[derive(Clone, Debug, PartialEq)]
enum Phase {
    /// A birth, or a topic's value, is awaited.
    Awaited {
        /// Since when.
        since: Instant,
        /// Why something may have been missed, if so.
        missed: Option<String>,
    },
    /// Values are being received.
    Watching,
}

/// One machine on the connection.
struct Machine {
    monitor: Monitor<Watch>,
    options: MachineOptions,
    phase: Phase,

    /// When one of its plain topics last had a message.
    last_received: Instant,
}

/// The connection to one broker.
struct Client {
    broker: Broker,

    machines: Vec<Machine>,
    /// Machine and position of each input that is a Sparkplug metric. Their places are numbered after the machines.
    inputs: Vec<(usize, usize)>,
    /// The edge nodes, by group and name.
    nodes: BTreeMap<(String, String), Node>,
    /// Their messages that came early.
    early: BTreeMap<(String, String), Reorder>,
    context: AdapterContext,
    /// When the broker last sent anything.
    last_received: Instant,
    /// Topics that have been named as strange.
    ignored_topics: BTreeSet<String>,
}

impl Client {
    fn new(broker: Broker, machines: Vec<(String, MachineOptions)>, context: AdapterContext) -> Self {
        let now = Instant::now();
        let mut places: BTreeMap<(String, String), Vec<Place>> = BTreeMap::new();
        let mut inputs = Vec::new();
        for (at, (_, options)) in machines.iter().enumerate() {
            if let Some(Address { group, node, device }) = options.address.clone() {
                let metrics = options.signals.iter().filter(|(_, table)| topic(table).is_none());
                let metrics = metrics.map(|(signal, table)| (*signal, table.clone())).collect();
                let places = places.entry((group, node)).or_default();
                // Inputs come first, so that their values are queued when the machine's own arrive.
                for (input, (_, table)) in options.state_rules.sources().iter().enumerate() {
                    if topic(table).is_none() {
                        places.push(Place::new(
                            machines.len() + inputs.len(),
                            device.clone(),
                            vec![(Signal::State, table.clone())],
                        ));
                        inputs.push((at, input));
                    }
                }
                places.push(Place::new(at, device, metrics));
            }
        }
        let machines = machines.into_iter().map(|(id, options)| {
            let memory = context.outbox.mark(&id);
            let mut watch = Watch::new(options.rules, &options.signals, memory.as_deref());
            watch.state_rules = options.state_rules.clone();
            let input_names = watch.state_rules.sources().iter().map(|(name, _)| name.as_str());
            let names: Vec<_> =
                input_names.chain(options.signals.keys().map(|signal| signal.name())).collect();
            context.health.machine(&id, |report| report.capability = format!("mapped: {}", names.join(", ")));
            let phase = Phase::Awaited { since: now, missed: None };
            Machine { monitor: Monitor::new(id, watch), options, phase, last_received: now }
        });
        let machines = machines.collect();
        let nodes = places.into_iter().map(|(name, places)| (name, Node::new(places))).collect();
        Self {
            broker,
            inputs,
            machines,
            nodes,
            early: BTreeMap::new(),
            context,
            last_received: now,
            ignored_topics: BTreeSet::new(),
        }
    }

    /// Connects, and reads until something goes wrong.
    async fn read(&mut self, backoff: &mut Backoff) -> AdapterError {
        match self.try_read(backoff).await {
            Err(error) => error,
            Ok(never) => match never {},
        }
    }

    async fn try_read(&mut self, backoff: &mut Backoff) -> Result<std::convert::Infallible, AdapterError> {
        // Of all nodes rebirths may be asked at once.
        let opening = Opening { filters: self.filters(), unsent_max: self.nodes.len(), will: None };
        let retaining = self.machines.iter().filter(|machine| machine.options.gateway.retained);
        let retained = retaining.flat_map(Machine::topics).map(str::to_owned).collect();
        let broker = self.broker.clone();
        let (client, mut events) = reader::connect(&broker, opening, &retained).await?;
        let opened = Instant::now();
        self.last_received = opened;
        self.join();
        let mut tick = tokio::time::interval(TICK);
        loop {
            // Polling is not cancel-safe, so the future is kept across ticks.
            let event = {
                let mut poll = pin!(events.next(&broker));
                loop {
                    tokio::select! {
                        event = &mut poll => break event,
                        _ = tick.tick() => {
                            if opened.elapsed() >= STOOD {
                                backoff.reset();
                            }
                            self.pass_time().await?;
                            self.ask(&client);
                        }
                        request = self.context.next_report() => self.apply_report(request).await?,
                    }
                }
            };
            let message = event?;
            self.last_received = Instant::now();
            if let Some(message) = message {
                self.take(message).await?;
                self.ask(&client);
            }
        }
    }

    /// Resets the nodes after connecting, to await their births.
    fn join(&mut self) {
        recording::note(|| Entry::Connected);
        self.nodes.values_mut().for_each(Node::rejoin);
        self.early.clear();
        for machine in &self.machines {
            self.context.health.machine(&machine.monitor.id, |report| {
                report.adapter_state = "waiting".to_owned();
                report.set_faults(&machine.monitor.id, Vec::new());
            });
        }
    }

    /// The subscriptions: plain topics, and all messages of each edge node, because they share one sequence.
    fn filters(&self) -> BTreeSet<String> {
        let nodes = self.nodes.keys().map(|(group, node)| format!("{NAMESPACE}/{group}/+/{node}/#"));
        nodes.chain(self.machines.iter().flat_map(Machine::topics).map(str::to_owned)).collect()
    }

    /// Asks for the rebirths that are due.
    fn ask(&mut self, client: &Requests) {
        let now = Instant::now();
        for ((group, node), state) in &mut self.nodes {
            let Some(why) = state.ask(now) else { continue };
            tracing::info!(
                broker = self.broker.name(),
                group,
                node,
                why,
                "requesting a rebirth from the edge node"
            );
            metrics::counter!("millpool_agent_rebirths_asked_total", "node" => format!("{group}/{node}"))
                .increment(1);
            let wall_ms = jiff::Timestamp::now().as_millisecond();
            if let Err(error) = client.ask_rebirth(group, node, wall_ms) {
                tracing::warn!(group, node, %error, "cannot request a rebirth");
            }
        }
    }

    /// Applies a message.
    async fn take(&mut self, message: reader::Message) -> Result<(), OutboxError> {
        self.take_list();
        let reader::Message { topic: name, payload: bytes, retained } = message;
        recording::note(|| Entry::Message { topic: name.clone(), body: Body::new(&bytes), retained });

        if !is_sparkplug(&name) {
            return self.take_plain(&name, &bytes, retained).await;
        }
        if retained {
            self.ignore("retained", &name, "a retained Sparkplug message may be out of date");
            return Ok(());
        }
        let Some(topic) = Topic::parse(&name) else {
            self.ignore("topic", &name, "not a Sparkplug 3.0 topic");
            return Ok(());
        };
        let key = (topic.group.to_owned(), topic.node.to_owned());
        let Some(expected) = self.nodes.get(&key).map(Node::expected) else { return Ok(()) };
        let payload = match Payload::read(bytes) {
            Ok(payload) => payload,
            Err(unreadable) => {
                self.ignore("payload", &name, &unreadable.to_string());
                self.show_unreadable(&topic, &unreadable);
                return Ok(());
            }
        };
        let early = self.early.entry(key.clone()).or_default();
        match (topic.kind, topic.device) {
            (Kind::Command, _) => return Ok(()),
            (Kind::Birth | Kind::Death, None) => self.take_early(&key, None).await?,
            _ if early.holds(&payload, expected) => {
                early.hold(name, payload, Instant::now());
                return Ok(());
            }
            _ => {}
        }
        self.take_in_order(&key, &name, &payload).await?;
        self.take_early(&key, Some(Instant::now())).await
    }

    async fn take_in_order(
        &mut self,
        node: &(String, String),
        name: &str,
        payload: &Payload,
    ) -> Result<(), OutboxError> {
        let (Some(node), Some(topic)) = (self.nodes.get_mut(node), Topic::parse(name)) else { return Ok(()) };
        for News { machine, what } in node.take(&topic, payload) {
            match machine.checked_sub(self.machines.len()) {
                Some(input) => self.learn_input(input, what),
                None => self.learn(machine, what, payload).await?,
            }
        }
        Ok(())
    }

    /// Takes a node's early messages that are due `now`; all of them without a time.
    async fn take_early(&mut self, node: &(String, String), now: Option<Instant>) -> Result<(), OutboxError> {
        loop {
            let expected = self.nodes.get(node).and_then(Node::expected);
            let Some((name, payload)) = self.early.get_mut(node).and_then(|early| early.next(expected, now))
            else {
                return Ok(());
            };
            self.take_in_order(node, &name, &payload).await?;
        }
    }

    /// Names a birth that cannot be read at the machines that wait for it.
    fn show_unreadable(&self, topic: &Topic<'_>, why: &payload::Unreadable) {
        let waits = |Address { group, node, device }: &Address| {
            (group.as_str(), node.as_str()) == (topic.group, topic.node)
                && (topic.device.is_none() || topic.device == device.as_deref())
        };
        let machines =
            self.machines.iter().filter(|machine| machine.options.address.as_ref().is_some_and(waits));
        for machine in machines.filter(|_| topic.kind == Kind::Birth) {
            let remedy = msg!(
                "agent-birth-remedy",
                "configure the edge node to publish valid Sparkplug B birth messages within the \
                 limit, e.g. by splitting it into several devices"
            );
            machine.monitor.show_fault(
                Fault::new(
                    "birth_unreadable",
                    msg!("agent-birth", "cannot read the birth message: {why}", why = why.message()),
                    remedy,
                ),
                &self.context,
            );
        }
    }

    /// Stores what a message says of an input.
    fn learn_input(&mut self, number: usize, what: What) {
        let ((at, input), now_ms) = (self.inputs[number], self.context.clock.now_ms());
        let machine = &mut self.machines[at];
        let rules = &mut machine.monitor.watch.state_rules;
        match what {
            What::Said(seen) => {
                seen.iter().for_each(|seen| machine.take_input(input, seen.at_ms, &seen.value, now_ms))
            }
            What::Born(seen) => rules.preset(input, seen.last().and_then(|seen| seen.value.text())),
            What::Lacks(_) | What::Doubted(_) | What::Died(_) => rules.preset(input, None),
        }
    }

    /// Applies a Sparkplug update to a machine.
    async fn learn(&mut self, at: usize, what: What, payload: &Payload) -> Result<(), OutboxError> {
        let now_ms = self.context.clock.now_ms();
        match what {
            What::Born(seen) => {
                let sent_ms = payload.timestamp_ms.and_then(|at_ms| i64::try_from(at_ms).ok());
                let time = self.time_source(at, sent_ms, now_ms);
                self.find(at, seen, time, now_ms).await
            }
            What::Said(seen) => {
                self.count(at, seen.len());
                let events = self.machines[at].monitor.watch.record(seen, now_ms);
                self.record(at, events).await
            }
            What::Doubted(missed) => {
                self.machines[at].doubt(missed);
                Ok(())
            }
            What::Died(why) => {
                let why = match why {
                    DEVICE_OFFLINE => {
                        msg!("agent-device-offline", "the edge node reported the device offline")
                    }
                    _ => msg!("agent-node-offline", "the edge node went offline"),
                };
                self.lose(at, why).await
            }
            What::Lacks(words) => {
                self.lose(at, Message::verbatim("a mapped metric is missing or has the wrong unit")).await?;
                self.machines[at].monitor.show_fault(Fault::mapping(words), &self.context);
                Ok(())
            }
        }
    }

    /// A machine is seen, with these values.
    async fn find(&mut self, at: usize, seen: Vec<Seen>, time: Time, now_ms: i64) -> Result<(), OutboxError> {
        self.count(at, seen.len());
        let machine = &mut self.machines[at];
        let missed = match std::mem::replace(&mut machine.phase, Phase::Watching) {
            Phase::Awaited { missed, .. } => missed,
            Phase::Watching => None,
        };
        let events = machine.monitor.watch.born(seen, now_ms, missed.as_deref(), time);
        self.record(at, events).await
    }

    /// Takes the value of a topic outside Sparkplug. A machine that has nothing else is seen by it.
    async fn take_plain(&mut self, name: &str, bytes: &[u8], retained: bool) -> Result<(), OutboxError> {
        let (now_ms, message) = (self.context.clock.now_ms(), plain::Message::new(name, bytes));
        for at in 0..self.machines.len() {
            let machine = &mut self.machines[at];
            if !machine.topics().any(|own| own == name) {
                continue;
            }
            if retained && !machine.options.gateway.retained {
                self.ignore("retained", name, "retained values are used only with retained = true");
                continue;
            }
            let watch = &mut machine.monitor.watch;
            let Some(values) = message.decode(&machine.options.signals, &machine.options.selection, watch)
            else {
                continue;
            };
            if !values.are_all_bad() {
                machine.last_received = Instant::now();
            } else if machine.phase != Phase::Watching && machine.silent_s().is_some() {
                // The gateway still publishes, so the fault points at the control.
                let id = &machine.monitor.id;
                let fault = Fault::unreadable(if machine.monitor.watch.state_rules.is_empty() {
                    "signals.state"
                } else {
                    "inputs"
                });
                self.context.health.machine(id, |report| report.set_not_read(id, fault));
                continue;
            }
            for (input, value) in values.inputs {
                machine.take_input(input, None, &value, now_ms);
            }
            let seen = values.signals;
            match (&machine.phase, &machine.options.address) {
                (Phase::Watching, _) => {
                    let events = machine.monitor.watch.record(seen, now_ms);
                    self.record(at, events).await?;
                }
                (Phase::Awaited { .. }, None) => self.find(at, seen, Time::Arrival, now_ms).await?,
                (Phase::Awaited { .. }, Some(_)) => {
                    seen.into_iter().for_each(|seen| machine.monitor.watch.hold(seen))
                }
            }
        }
        Ok(())
    }

    /// A second has passed.
    async fn pass_time(&mut self) -> Result<(), OutboxError> {
        self.take_list();
        let now_ms = self.context.clock.now_ms();
        for node in self.early.keys().cloned().collect::<Vec<_>>() {
            self.take_early(&node, Some(Instant::now())).await?;
        }
        for at in 0..self.machines.len() {
            let silent_s = self.machines[at].silent_s();
            match &self.machines[at].phase {
                Phase::Watching if silent_s.is_some() => {
                    self.machines[at].monitor.watch.forget();
                    self.lose(
                        at,
                        msg!(
                            "agent-mqtt-silent",
                            "no message on any of its topics for {silent_s} s",
                            silent_s = silent_s.unwrap_or(0)
                        ),
                    )
                    .await?;
                }
                // Time counts as observed only while the connection is known to be alive.
                Phase::Watching
                    if self.last_received.elapsed()
                        < Duration::from_secs(self.broker.keep_alive_s.into()) * 3 / 2 =>
                {
                    recording::note(|| Entry::Tick);
                    let events = self.machines[at].monitor.watch.record(Vec::new(), now_ms);
                    self.record(at, events).await?;
                }
                Phase::Awaited { since, .. } if since.elapsed() >= PATIENCE => {
                    self.report_no_data(at).await?
                }
                _ => {}
            }
        }
        Ok(())
    }

    /// A birth was awaited for too long.
    async fn report_no_data(&mut self, at: usize) -> Result<(), OutboxError> {
        let machine = &mut self.machines[at];
        let awaited = machine.awaited();
        self.context.health.machine(&machine.monitor.id, |report| {
            if report.faults.len() == report.config_faults.len() {
                let remedy = msg!(
                    "agent-mqtt-no-data-remedy",
                    "check that the gateway runs and publishes under these names, in messages of at \
                     most 1 MiB; if it publishes retained values only on change, set retained = true. \
                     `millpool-node-agent probe URL` shows what the broker receives"
                );
                report.set_not_read(&machine.monitor.id, Fault::new("no_data", awaited, remedy));
            }
        });
        machine.monitor.lose("no data arrived in time", &self.context).await
    }

    /// A machine is gone.
    async fn lose(&mut self, at: usize, why: Message) -> Result<(), OutboxError> {
        let machine = &mut self.machines[at];
        machine.phase = Phase::Awaited { since: Instant::now(), missed: Some(why.to_string()) };
        let fault = Fault::new(
            "source_gone",
            why.clone(),
            msg!(
                "agent-source-gone-remedy",
                "check the machine and its gateway; reading resumes automatically"
            ),
        );
        self.context
            .health
            .machine(&machine.monitor.id, |report| report.set_not_read(&machine.monitor.id, fault));
        machine.monitor.lose(why.english(), &self.context).await
    }

    async fn lose_all(&mut self, why: &str) -> Result<(), OutboxError> {
        for machine in &mut self.machines {
            machine.monitor.lose(why, &self.context).await?;
        }
        Ok(())
    }

    fn take_list(&mut self) {
        if let Some(kept) = self.context.new_list() {
            self.machines.iter_mut().for_each(|machine| machine.monitor.take_list(&kept));
        }
    }

    /// Applies a manual report.
    async fn apply_report(&mut self, request: ReportRequest) -> Result<(), OutboxError> {
        self.take_list();
        let Some(at) = self.machines.iter().position(|machine| machine.monitor.id == request.machine_id)
        else {
            return Ok(());
        };
        let sight = self.sight(at);
        self.machines[at].monitor.apply_report(request, sight, &self.context).await
    }

    /// Puts what happened into the outbox, and shows it.
    async fn record(&mut self, at: usize, events: Vec<MachineEvent>) -> Result<(), OutboxError> {
        let sight = self.sight(at);
        self.machines[at].monitor.record(events, sight, &self.context).await
    }

    fn sight(&self, at: usize) -> Visibility {
        if self.machines[at].phase == Phase::Watching { Visibility::Seen } else { Visibility::Lost }
    }

    /// Chooses the edge node's timestamps if its clock is close to the agent's.
    fn time_source(&self, at: usize, sent_ms: Option<i64>, now_ms: i64) -> Time {
        let machine = &self.machines[at];
        let Some(sent_ms) = sent_ms.filter(|_| machine.options.time == Time::Source) else {
            return Time::Arrival;
        };
        let ahead_ms = sent_ms.saturating_sub(now_ms);
        if ahead_ms.saturating_abs() <= CLOCK_OFF_MAX_MS {
            return Time::Source;
        }
        let id = &machine.monitor.id;
        tracing::error!(
            machine = id,
            ahead_ms,
            "the edge node's clock is wrong; using arrival times for events"
        );
        Time::Arrival
    }

    /// Something came that is not taken: it is counted, and a topic is named once.
    fn ignore(&mut self, kind: &'static str, topic: &str, why: &str) {
        metrics::counter!("millpool_agent_mqtt_ignored_total", "broker" => self.broker.name(), "why" => kind)
            .increment(1);
        let topic = cut(topic, TOPIC_BYTES_MAX);
        if self.ignored_topics.len() < IGNORED_TOPICS_MAX && self.ignored_topics.insert(topic.to_owned()) {
            tracing::warn!(broker = self.broker.name(), topic, why, "ignoring a message");
        }
    }

    fn count(&self, at: usize, observations: usize) {
        metrics::counter!("millpool_agent_observations_total", "machine" => self.machines[at].monitor.id.clone())
            .increment(observations as u64);
    }

    /// Invalidates all values after a connection failure.
    fn report_failure(&mut self, error: &AdapterError) {
        for machine in &mut self.machines {
            machine.doubt(Some("no connection to the MQTT broker"));
            machine.monitor.watch.forget();
            machine.monitor.show_fault(error.fault(), &self.context);
        }
    }

    /// Waits before the next attempt, and marks machines as lost when their timeout expires.
    async fn wait(&mut self, delay: Duration) -> Result<(), OutboxError> {
        let until = Instant::now() + delay;
        loop {
            let now = Instant::now();
            if now >= until {
                return Ok(());
            }
            tokio::select! {
                () = tokio::time::sleep((until - now).min(TICK)) => self.pass_time().await?,
                request = self.context.next_report() => self.apply_report(request).await?,
            }
        }
    }
}

impl Machine {
    /// The plain topics of its signals and inputs.
    fn topics(&self) -> impl Iterator<Item = &str> {
        let inputs = self.monitor.watch.state_rules.sources().iter().map(|(_, table)| table);
        self.options.signals.values().chain(inputs).filter_map(topic)
    }

    /// `silence_s`, if that time has passed without a sign of life.
    fn silent_s(&self) -> Option<u64> {
        self.options
            .gateway
            .silence
            .filter(|silence| self.last_received.elapsed() >= *silence)
            .map(|silence| silence.as_secs())
    }

    fn take_input(&mut self, input: usize, at_ms: Option<i64>, value: &Value, now_ms: i64) {
        match self.phase {
            Phase::Watching => self.monitor.watch.push_input(input, at_ms, value.text(), now_ms),
            Phase::Awaited { .. } => self.monitor.watch.state_rules.preset(input, value.text()),
        }
    }

    /// Until a birth nothing is known of it.
    fn doubt(&mut self, why: Option<&str>) {
        match &mut self.phase {
            Phase::Watching => {
                let missed = why.map(str::to_owned);
                self.phase = Phase::Awaited { since: Instant::now(), missed };
            }
            Phase::Awaited { missed, .. } => *missed = missed.take().or(why.map(str::to_owned)),
        }
    }

    /// Describes the data that is missing.
    fn awaited(&self) -> Message {
        match &self.options.address {
            Some(Address { group, node, device: Some(device) }) => msg!(
                "agent-no-device-birth",
                "no birth message for {device} has arrived from the edge node {group}/{node}",
                device,
                group,
                node
            ),
            Some(Address { group, node, device: None }) => msg!(
                "agent-no-node-birth",
                "no birth message has arrived from the edge node {group}/{node}",
                group,
                node
            ),
            None => msg!("agent-mqtt-no-data", "no message has arrived on any of its topics"),
        }
    }
}
