//! The connection loop: reads, reconnects, and passes values to each machine's watch.

use crate::document::{self, Device, Document, Header};
use crate::endpoint::{self, CONNECT_MAX, DOCUMENT_MAX, Endpoint, encode, http, text};
use crate::error::AdapterError;
use crate::multipart::Multipart;
use crate::options::Options;
use crate::signals;
use crate::watch::Watch;
use millpool_agent_core::context::{AdapterContext, Monitor, Running, Visibility};
use millpool_agent_core::event::{MachineEvent, Time};
use millpool_agent_core::manual_report::ReportRequest;
use millpool_agent_core::outbox::OutboxError;
use millpool_agent_core::protocol::StartError;
use millpool_agent_core::recording::{self, Entry, MACHINE};
use millpool_agent_core::replay::{Player, replay_outage};
use millpool_agent_core::rng::{Backoff, Rng};
use std::time::Duration;
use tokio::time::Instant;
use tokio_util::sync::CancellationToken;

/// Observations asked for in one document.
const COUNT: u64 = 1000;
/// First and longest delay between attempts.
const RETRY: (Duration, Duration) = (Duration::from_millis(100), Duration::from_secs(10));
/// Delay after what a retry does not cure soon: a device or data item that is not there.
const RETRY_SLOW: Duration = Duration::from_secs(30);
/// Maximum clock offset at which an MTConnect agent's timestamps are used, ms. It is multiplied by the clock scale,
/// because transit takes more plant time on a fast clock.
const CLOCK_OFF_MAX_MS: f64 = 60_000.0;

/// Why a stream ends without a connection failure.
enum StreamEnd {
    /// It cannot be resumed: the instance changed, or the next observation has left the buffer.
    Behind,
    /// An answer that was not a stream: ask again.
    Polled,
}

/// The HTTP client for MTConnect agents: no proxies, no redirects.
pub fn client() -> Result<reqwest::Client, reqwest::Error> {
    endpoint::client(None)
}

/// Watches one machine until `stop`. `client` must trust the authority that the options name.
pub fn run(
    machine_id: String,
    options: Options,
    client: reqwest::Client,
    context: AdapterContext,
    stop: CancellationToken,
) -> Running {
    Box::pin(async move {
        let memory = context.outbox.mark(&machine_id);
        let monitor = Monitor::new(machine_id, Watch::new(options.clone(), memory.as_deref()));
        let endpoint = Endpoint::new(&options.url, client, options.access.as_ref());
        let mut client = Client { options, endpoint, context, monitor, last_received: Instant::now() };
        let mut backoff = Backoff::new(RETRY.0, RETRY.1, Rng::from_system());
        // A restart is a time in which nothing was seen.
        client.monitor.lose("the agent was started", &client.context).await?;
        loop {
            let error = tokio::select! {
                () = stop.cancelled() => return Ok(()),
                error = client.read_until_error(&mut backoff) => error,
            };
            let delay = match &error {
                AdapterError::Outbox(error) => return Err(error.clone()),
                AdapterError::Mapping(_) | AdapterError::Device { .. } | AdapterError::Denied(_) => {
                    backoff.jittered(RETRY_SLOW)
                }
                _ => backoff.delay(),
            };
            client.monitor.show_fault(error.fault(), &client.context);
            tokio::select! {
                () = stop.cancelled() => return Ok(()),
                lost = client.wait(delay) => lost?,
            }
        }
    })
}

/// Passes recorded documents through a client that never connects.
pub(crate) async fn replay(
    options: Options,

    context: AdapterContext,
    player: &mut Player,
) -> Result<(), StartError> {
    let monitor = Monitor::new(MACHINE.to_owned(), Watch::new(options.clone(), None));
    let endpoint = Endpoint::new(&options.url, client()?, None);
    let mut client = Client { options, endpoint, context, monitor, last_received: Instant::now() };
    let mut backoff = Backoff::new(RETRY.0, RETRY.1, Rng::from_system());

    while let Some(entry) = player.next(&mut client.context).await? {
        let taken = match entry {
            Entry::Devices(text) => client.take_devices(&text).map(drop),
            Entry::Current(text) => client.take_current(&text).await,
            Entry::Streamed { text, is_new } => client.take_part(&text, is_new, &mut backoff).await.map(drop),
            other => replay_outage(other, &mut client.monitor, &client.context).await.map_err(Into::into),
        };
        if let Err(error) = taken {
            client.monitor.show_fault(error.fault(), &client.context);
        }
    }
    Ok(())
}

/// The connection for one machine.
struct Client {
    options: Options,
    endpoint: Endpoint,
    context: AdapterContext,
    monitor: Monitor<Watch>,
    /// When the last document came.
    last_received: Instant,
}

impl Client {
    /// Reads until something goes wrong.
    async fn read_until_error(&mut self, backoff: &mut Backoff) -> AdapterError {
        match self.try_read(backoff).await {
            Err(error) => error,
            Ok(never) => match never {},
        }
    }

    async fn try_read(&mut self, backoff: &mut Backoff) -> Result<std::convert::Infallible, AdapterError> {
        let mut device = self.probe().await?;
        loop {
            if !self.monitor.watch.reads_on() || self.monitor.watch.lacks_inputs() {
                self.read_current(&device).await?;
            }
            match self.stream(&device, backoff).await? {
                StreamEnd::Polled => {
                    let pause = Duration::from_millis(self.options.interval_ms.max(10));
                    self.rest(Instant::now() + pause).await?;
                }
                StreamEnd::Behind => {
                    // An agent that can never be read on must not be asked without a pause.
                    self.rest(Instant::now() + backoff.delay()).await?;
                    device = self.probe().await?;
                    self.read_current(&device).await?;
                }
            }
        }
    }

    /// Reads the device model, and finds the signals in it.
    async fn probe(&mut self) -> Result<String, AdapterError> {
        let text = self.get("probe").await?;
        recording::note(|| Entry::Devices(text.clone()));
        self.take_devices(&text)
    }

    fn take_devices(&mut self, text: &str) -> Result<String, AdapterError> {
        let devices = document::devices(text)?;
        let device = pick(&devices, self.options.device.as_deref())?;
        let mapping = signals::resolve_with_inputs(
            device,
            &self.options.signals,
            self.options.conditions.as_deref(),
            self.monitor.watch.state_rules.sources(),
        )?;
        tracing::info!(
            machine = self.monitor.id,
            device = device.name,
            signals = mapping.describe(),
            "read the device model"
        );
        let capability = [device.description.as_str(), &device.uuid].join(" ").trim().to_owned();
        self.context.health.machine(&self.monitor.id, |report| report.capability = capability);
        self.monitor.watch.set_mapping(mapping);
        Ok(device.label().to_owned())
    }

    /// Reads everything as it is now; if the machine was seen before, with a gap in the evidence.
    async fn read_current(&mut self, device: &str) -> Result<(), AdapterError> {
        let text = self.get(&format!("{}/current", encode(device))).await?;
        recording::note(|| Entry::Current(text.clone()));
        self.take_current(&text).await
    }

    async fn take_current(&mut self, text: &str) -> Result<(), AdapterError> {
        let wanted = |item_id: &str| self.monitor.watch.wants(item_id);
        let (header, seen) = match document::streams(text, wanted)? {
            Document::Streams(header, seen) => (header, seen),
            Document::Error { code, text } => return Err(AdapterError::Refused { code, text }),
        };
        let why = match self.monitor.watch.place() {
            Some((instance_id, _)) if instance_id != header.instance_id => "the MTConnect agent restarted",
            Some(_) if !self.monitor.watch.reads_on() => "the signal mapping changed",
            Some(_) if self.monitor.watch.lacks_inputs() => "no data from the machine",
            _ => "the outage was longer than the MTConnect agent's buffer covers (OUT_OF_RANGE)",
        };
        if self.monitor.watch.place().is_some() {
            tracing::warn!(machine = self.monitor.id, why, "gap in the machine's data");
        }
        self.last_received = Instant::now();
        self.take_list();
        self.choose_time_source(&header);
        let events = self.monitor.watch.current(header, &seen, self.context.clock.now_ms(), why);
        Ok(self.record(events).await?)
    }

    /// Reads the stream from the watch's position.
    async fn stream(&mut self, device: &str, backoff: &mut Backoff) -> Result<StreamEnd, AdapterError> {
        let (_, from) = self.monitor.watch.place().unwrap_or_default();
        let Options { interval_ms, heartbeat_ms, .. } = self.options;
        let path = format!(
            "{}/sample?from={from}&count={}&interval={interval_ms}&heartbeat={heartbeat_ms}",
            encode(device),
            self.count()
        );
        let mut response = self.ask(&path).await?;
        let content_type = response.headers().get(reqwest::header::CONTENT_TYPE);
        let content_type = content_type.and_then(|value| value.to_str().ok()).unwrap_or_default().to_owned();
        if !content_type.starts_with("multipart/") {
            let text = endpoint::whole(response).await?;
            return Ok(self.take_part(&text, true, backoff).await?.unwrap_or(StreamEnd::Polled));
        }
        let mut parts = Multipart::new(&content_type)?;
        let mut is_first = true;
        let silence = self.silence();
        // Only complete parts reset the timeout, so a server that trickles bytes counts as silent.
        let mut last_received = Instant::now();
        loop {
            while let Some(part) = parts.part()? {
                last_received = Instant::now();
                let is_new = std::mem::take(&mut is_first);
                if let Some(left) = self.take_part(&text(&part), is_new, backoff).await? {
                    return Ok(left);
                }
            }
            tokio::select! {
                chunk = tokio::time::timeout_at(last_received + silence, response.chunk()) => {
                    let chunk = chunk.map_err(|_| AdapterError::TooLate(silence))?.map_err(|error| http(&error))?;
                    parts.feed(&chunk.ok_or(AdapterError::Ended)?);
                }
                request = self.context.next_report() => self.apply_report(request).await?,
            }
        }
    }

    /// How many observations a document has at most.
    fn count(&self) -> u64 {
        COUNT.min(self.monitor.watch.buffer_size())
    }

    /// Applies one document, and returns a reason to leave the stream, if any. `is_new` means that it was not queued
    /// behind others.
    async fn take_part(
        &mut self,
        text: &str,
        is_new: bool,
        backoff: &mut Backoff,
    ) -> Result<Option<StreamEnd>, AdapterError> {
        recording::note(|| Entry::Streamed { text: text.to_owned(), is_new });

        let wanted = |item_id: &str| self.monitor.watch.wants(item_id);
        let (mut header, seen) = match document::streams(text, wanted)? {
            Document::Streams(header, seen) => (header, seen),
            Document::Error { code, .. } if code == "OUT_OF_RANGE" => return Ok(Some(StreamEnd::Behind)),
            Document::Error { code, text } => return Err(AdapterError::Refused { code, text }),
        };
        let (told, told_up_to) = header.told;
        if told >= self.count() {
            // Some agents name the end of their buffer, also where the document ends before it.
            header.next_seq = header.next_seq.min(told_up_to.saturating_add(1));
        }
        let (instance_id, next_seq) = self.monitor.watch.place().unwrap_or_default();
        if header.instance_id != instance_id || header.next_seq < next_seq {
            return Ok(Some(StreamEnd::Behind));
        }
        backoff.reset();
        self.last_received = Instant::now();
        self.take_list();
        if is_new {
            self.choose_time_source(&header);
        }
        metrics::counter!("millpool_agent_observations_total", "machine" => self.monitor.id.clone())
            .increment(header.next_seq - next_seq);
        let events = self.monitor.watch.sample(header, &seen, self.context.clock.now_ms());
        self.record(events).await?;
        Ok(None)
    }

    /// Events carry the data's own times while the clock of the MTConnect agent is near enough to the plant's, by a
    /// document that it has just made.
    fn choose_time_source(&mut self, header: &Header) {
        let clock = self.context.clock;
        let ahead_ms = header.created_ms.map(|created_ms| created_ms.saturating_sub(clock.now_ms()));
        let off_max_ms = CLOCK_OFF_MAX_MS * clock.scale();
        let is_near = ahead_ms.is_some_and(|ahead_ms| (ahead_ms as f64).abs() <= off_max_ms);
        let time = if is_near { self.options.time } else { Time::Arrival };
        let before = std::mem::replace(&mut self.monitor.watch.time, time);
        if before == Time::Source && time == Time::Arrival {
            tracing::error!(
                machine = self.monitor.id,
                ahead_ms,
                "the MTConnect agent's clock is wrong; using arrival times for events"
            );
        }
    }

    fn take_list(&mut self) {
        if let Some(kept) = self.context.new_list() {
            self.monitor.take_list(&kept);
        }
    }

    /// Applies a manual report.
    async fn apply_report(&mut self, request: ReportRequest) -> Result<(), OutboxError> {
        self.take_list();
        self.monitor.apply_report(request, self.sight(), &self.context).await
    }

    /// Puts what happened into the outbox, and shows it.
    async fn record(&mut self, events: Vec<MachineEvent>) -> Result<(), OutboxError> {
        self.monitor.record(events, self.sight(), &self.context).await
    }

    fn sight(&self) -> Visibility {
        if self.last_received.elapsed() < self.silence() { Visibility::Seen } else { Visibility::Lost }
    }

    /// Waits before the next attempt, and marks machines as lost when their timeout expires.
    async fn wait(&mut self, delay: Duration) -> Result<(), OutboxError> {
        let until = Instant::now() + delay;
        let lost_at = self.last_received + self.silence();
        if lost_at <= until {
            self.rest(lost_at).await?;
            self.monitor.lose("no connection to the MTConnect agent", &self.context).await?;
        }
        self.rest(until).await
    }

    /// Waits, while serving requests.
    async fn rest(&mut self, until: Instant) -> Result<(), OutboxError> {
        loop {
            tokio::select! {
                () = tokio::time::sleep_until(until) => return Ok(()),
                request = self.context.next_report() => self.apply_report(request).await?,
            }
        }
    }

    fn silence(&self) -> Duration {
        Duration::from_millis(self.options.heartbeat_ms.saturating_mul(2).max(200))
    }

    async fn get(&self, path: &str) -> Result<String, AdapterError> {
        endpoint::whole(self.ask(path).await?).await
    }

    async fn ask(&self, path: &str) -> Result<reqwest::Response, AdapterError> {
        self.endpoint.ask(path, DOCUMENT_MAX.min(self.silence() + CONNECT_MAX)).await
    }
}

pub(crate) fn pick<'a>(devices: &'a [Device], wanted: Option<&str>) -> Result<&'a Device, AdapterError> {
    let found = match (wanted, devices) {
        (Some(wanted), _) => devices
            .iter()
            .find(|device| [&device.name, &device.uuid, &device.id].contains(&&wanted.to_owned())),
        (None, [only]) => Some(only),
        (None, _) => None,
    };
    found.ok_or_else(|| AdapterError::Device {
        wanted: wanted.unwrap_or("(not set)").to_owned(),
        there: devices.iter().map(|device| device.name.as_str()).collect::<Vec<_>>().join(", "),
    })
}
