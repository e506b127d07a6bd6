//! MTConnect adapter: probe, current and streaming sample. The protocol is read-only.
//!
//! - [`document`]: the XML documents, with limits. [`multipart`]: the stream's parts.
//! - [`signals`]: which data item is which signal, and what state they amount to.
//! - [`endpoint`]: HTTP, TLS and basic authentication. [`watch`]: a machine's history from documents.
//!
//! [`run`] holds the line: it probes, reads on from where the watch stopped, and when it cannot
//! (`OUT_OF_RANGE`, another instance), it reads everything as it is now and records a gap in the evidence.
//! A line that is silent for twice the heartbeat is lost; a line that is back within that time is not
//! worth mentioning.

mod counter;
pub mod document;
pub mod endpoint;
pub mod multipart;
pub mod signals;
mod tls;
pub mod watch;

pub use endpoint::Access;
pub use signals::Signal;

use super::history::Rules;
use super::manual_report::Said;
use super::mapping::SignalTable;
use super::shop::{Post, Shop, Sight};
use super::{Happened, Running, Time};
use crate::fault::Fault;
use crate::outbox::OutboxError;
use crate::rng::{Backoff, Rng};
use document::{Device, Document, DocumentError, Header};
use endpoint::{Endpoint, encode, http, text};
use multipart::{Multipart, MultipartError};
use signals::MappingError;
use std::collections::BTreeMap;
use std::time::Duration;
use tokio::time::Instant;
use tokio_util::sync::CancellationToken;
use watch::Watch;

/// Observations asked for in one document.
const COUNT: u64 = 1000;
/// A connection must stand within this.
const CONNECT_MAX: Duration = Duration::from_secs(5);
/// A document that is not streamed must be here whole within this.
const DOCUMENT_MAX: Duration = Duration::from_secs(20);
/// First and longest delay between attempts.
const RETRY: (Duration, Duration) = (Duration::from_millis(100), Duration::from_secs(10));
/// Delay after what a retry does not cure soon: a device or data item that is not there.
const RETRY_SLOW: Duration = Duration::from_secs(30);
/// An MTConnect agent's clock that is further off than this is not believed, ms. Where the plant's time runs faster than
/// the wall's, as in a demonstration, it is as much more: the way here takes more of it.
const CLOCK_OFF_MAX_MS: f64 = 60_000.0;

/// How a machine is read.
#[derive(Clone, Debug, PartialEq)]
pub struct Options {
    /// The MTConnect agent, e.g. `http://10.1.2.3:5000`.
    pub url: String,
    /// Name, uuid or id of the device.
    pub device: Option<String>,
    /// Heartbeat asked for.
    pub heartbeat_ms: u64,
    /// Least time between two documents.
    pub interval_ms: u64,
    /// Whose time stamps events carry.
    pub time: Time,
    /// Data items of signals that are not to be found by type.
    pub signals: BTreeMap<Signal, SignalTable>,
    /// Condition items that count; all without.
    pub conditions: Option<Vec<String>>,
    /// How its history is told.
    pub rules: Rules,
}

/// Why the line was given up.
#[derive(Debug, thiserror::Error)]
pub(crate) enum Trouble {
    #[error("the MTConnect agent denied access: HTTP status {0}")]
    Denied(reqwest::StatusCode),
    #[error("{0}")]
    Certificate(String),
    #[error("{0}")]
    Http(String),
    #[error("no response within {0:?}")]
    TooLate(Duration),
    #[error("the response exceeds {max} bytes", max = document::DOCUMENT_BYTES_MAX)]
    TooLarge,
    #[error(transparent)]
    Document(#[from] DocumentError),
    #[error(transparent)]
    Multipart(#[from] MultipartError),
    #[error(transparent)]
    Mapping(#[from] MappingError),
    #[error("device {wanted:?} was not found; the MTConnect agent has {there}")]
    Device { wanted: String, there: String },
    #[error("the MTConnect agent returned an error: {code} {text}")]
    Refused { code: String, text: String },
    #[error("the stream ended")]
    Ended,
    #[error(transparent)]
    Outbox(#[from] OutboxError),
}

impl Trouble {
    pub(crate) fn fault(&self) -> Fault {
        let (code, remedy) = match self {
            Self::Mapping(_) | Self::Device { .. } => return Fault::mapping(self),
            Self::Denied(_) => {
                ("access_denied", "set `user` and `password_file` to an account that the server accepts")
            }
            Self::Certificate(_) => (
                "certificate",
                "set `ca_file` to the server's CA certificate, or to its own if that is self-signed; the \
                 server's certificate must be valid for the host in `url`",
            ),
            Self::Document(_) | Self::Multipart(_) | Self::TooLarge | Self::Refused { .. } => (
                "bad_response",
                "check that `url` is the MTConnect agent's base address, without a device name, /probe or \
                 /current",
            ),
            _ => return Fault::no_connection(self),
        };
        Fault::new(code, self.to_string(), remedy)
    }
}

/// Why a stream is left while the line is good.
enum Left {
    /// It cannot be read on: another instance answers, or what was next has left the buffer.
    Behind,
    /// An answer that was not a stream: ask again.
    Polled,
}

/// The HTTP client for MTConnect agents: no proxies, no redirects.
pub fn client() -> Result<reqwest::Client, reqwest::Error> {
    endpoint::client(None)
}

/// Watches one machine until `stop`.
pub fn run(
    machine_id: String,
    options: Options,
    client: reqwest::Client,
    shop: Shop,
    stop: CancellationToken,
) -> Running {
    let endpoint = Endpoint::with_client(&options.url, client);
    run_at(machine_id, options, endpoint, shop, stop)
}

/// As [`run`], through an endpoint that may need certificates and a password.
pub fn run_at(
    machine_id: String,
    options: Options,
    endpoint: Endpoint,
    shop: Shop,
    stop: CancellationToken,
) -> Running {
    Box::pin(async move {
        let memory = shop.outbox.mark(&machine_id);
        let watch = Watch::new(options.clone(), memory.as_deref());
        let post = Post::new(machine_id, watch);
        let mut line = Line { options, endpoint, shop, post, heard: Instant::now() };
        let mut backoff = Backoff::new(RETRY.0, RETRY.1, Rng::from_system());
        // A restart is a time in which nothing was seen.
        line.post.lose("the agent was started", &line.shop).await?;
        loop {
            let trouble = tokio::select! {
                () = stop.cancelled() => return Ok(()),
                trouble = line.follow(&mut backoff) => trouble,
            };
            let delay = match &trouble {
                Trouble::Outbox(error) => return Err(error.clone()),
                Trouble::Mapping(_) | Trouble::Device { .. } | Trouble::Denied(_) => {
                    backoff.jittered(RETRY_SLOW)
                }
                _ => backoff.delay(),
            };
            line.post.show_fault(trouble.fault(), &line.shop);
            tokio::select! {
                () = stop.cancelled() => return Ok(()),
                lost = line.wait(delay) => lost?,
            }
        }
    })
}

/// One machine's line.
struct Line {
    options: Options,
    endpoint: Endpoint,
    shop: Shop,
    post: Post<Watch>,
    /// When the last document came.
    heard: Instant,
}

impl Line {
    /// Reads until something goes wrong.
    async fn follow(&mut self, backoff: &mut Backoff) -> Trouble {
        match self.try_follow(backoff).await {
            Err(trouble) => trouble,
            Ok(never) => match never {},
        }
    }

    async fn try_follow(&mut self, backoff: &mut Backoff) -> Result<std::convert::Infallible, Trouble> {
        let mut device = self.probe().await?;
        loop {
            if !self.post.watch.reads_on() {
                self.read_current(&device).await?;
            }
            match self.stream(&device, backoff).await? {
                Left::Polled => {
                    let pause = Duration::from_millis(self.options.interval_ms.max(10));
                    self.rest(Instant::now() + pause).await?;
                }
                Left::Behind => {
                    // An agent that can never be read on must not be asked without a pause.
                    self.rest(Instant::now() + backoff.delay()).await?;
                    device = self.probe().await?;
                    self.read_current(&device).await?;
                }
            }
        }
    }

    /// Reads the device model, and finds the signals in it.
    async fn probe(&mut self) -> Result<String, Trouble> {
        let text = self.get("probe").await?;
        let devices = document::devices(&text)?;
        let device = pick(&devices, self.options.device.as_deref())?;
        let mapping = signals::resolve(device, &self.options.signals, self.options.conditions.as_deref())?;
        tracing::info!(
            machine = self.post.id,
            device = device.name,
            signals = mapping.describe(),
            "read the device model"
        );
        let capability = [device.description.as_str(), &device.uuid].join(" ").trim().to_owned();
        self.shop.health.machine(&self.post.id, |report| report.capability = capability);
        self.post.watch.set_mapping(mapping);
        Ok(device.label().to_owned())
    }

    /// Reads everything as it is now; if the machine was seen before, with a gap in the evidence.
    async fn read_current(&mut self, device: &str) -> Result<(), Trouble> {
        let text = self.get(&format!("{}/current", encode(device))).await?;
        let wanted = |item_id: &str| self.post.watch.wants(item_id);
        let (header, seen) = match document::streams(&text, wanted)? {
            Document::Streams(header, seen) => (header, seen),
            Document::Error { code, text } => return Err(Trouble::Refused { code, text }),
        };
        let why = match self.post.watch.place() {
            Some((instance_id, _)) if instance_id != header.instance_id => "the MTConnect agent restarted",
            Some(_) if !self.post.watch.reads_on() => "the signal mapping changed",
            _ => "the outage was longer than the MTConnect agent's buffer covers (OUT_OF_RANGE)",
        };
        if self.post.watch.place().is_some() {
            tracing::warn!(machine = self.post.id, why, "gap in the machine's data");
        }
        self.heard = Instant::now();
        self.take_list();
        self.judge_clock(&header);
        let happened = self.post.watch.current(header, &seen, self.shop.clock.now_ms(), why);
        Ok(self.tell(happened).await?)
    }

    /// Reads the stream from where the watch stands.
    async fn stream(&mut self, device: &str, backoff: &mut Backoff) -> Result<Left, Trouble> {
        let (_, from) = self.post.watch.place().unwrap_or_default();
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
            return Ok(self.take_part(&text, true, backoff).await?.unwrap_or(Left::Polled));
        }
        let mut parts = Multipart::new(&content_type)?;
        let mut is_first = true;
        let silence = self.silence();
        // Only whole parts count as signs of life: a server that drips bytes is as good as silent.
        let mut heard = Instant::now();
        loop {
            while let Some(part) = parts.part()? {
                heard = Instant::now();
                let is_new = std::mem::take(&mut is_first);
                if let Some(left) = self.take_part(&text(&part), is_new, backoff).await? {
                    return Ok(left);
                }
            }
            tokio::select! {
                chunk = tokio::time::timeout_at(heard + silence, response.chunk()) => {
                    let chunk = chunk.map_err(|_| Trouble::TooLate(silence))?.map_err(|error| http(&error))?;
                    parts.feed(&chunk.ok_or(Trouble::Ended)?);
                }
                said = self.shop.said() => self.hear(said).await?,
            }
        }
    }

    /// How many observations a document has at most.
    fn count(&self) -> u64 {
        COUNT.min(self.post.watch.buffer_size())
    }

    /// Takes in one document of a stream; `is_new` where it cannot have waited here for those before it. Says so if the
    /// stream is to be left.
    async fn take_part(
        &mut self,
        text: &str,
        is_new: bool,
        backoff: &mut Backoff,
    ) -> Result<Option<Left>, Trouble> {
        let wanted = |item_id: &str| self.post.watch.wants(item_id);
        let (mut header, seen) = match document::streams(text, wanted)? {
            Document::Streams(header, seen) => (header, seen),
            Document::Error { code, .. } if code == "OUT_OF_RANGE" => return Ok(Some(Left::Behind)),
            Document::Error { code, text } => return Err(Trouble::Refused { code, text }),
        };
        let (told, told_up_to) = header.told;
        if told >= self.count() {
            // Some agents name the end of their buffer, also where the document ends before it.
            header.next_seq = header.next_seq.min(told_up_to.saturating_add(1));
        }
        let (instance_id, next_seq) = self.post.watch.place().unwrap_or_default();
        if header.instance_id != instance_id || header.next_seq < next_seq {
            return Ok(Some(Left::Behind));
        }
        backoff.reset();
        self.heard = Instant::now();
        self.take_list();
        if is_new {
            self.judge_clock(&header);
        }
        metrics::counter!("millpool_agent_observations_total", "machine" => self.post.id.clone())
            .increment(header.next_seq - next_seq);
        let happened = self.post.watch.sample(header, &seen, self.shop.clock.now_ms());
        self.tell(happened).await?;
        Ok(None)
    }

    /// Events carry the data's own times while the clock of the MTConnect agent is near enough to the plant's, by a
    /// document that it has just made.
    fn judge_clock(&mut self, header: &Header) {
        let clock = self.shop.clock;
        let ahead_ms = header.created_ms.map(|created_ms| created_ms.saturating_sub(clock.now_ms()));
        let off_max_ms = CLOCK_OFF_MAX_MS * clock.scale();
        let is_near = ahead_ms.is_some_and(|ahead_ms| (ahead_ms as f64).abs() <= off_max_ms);
        let time = if is_near { self.options.time } else { Time::Arrival };
        let before = std::mem::replace(&mut self.post.watch.time, time);
        if before == Time::Source && time == Time::Arrival {
            tracing::error!(
                machine = self.post.id,
                ahead_ms,
                "the MTConnect agent's clock is wrong; using arrival times for events"
            );
        }
    }

    fn take_list(&mut self) {
        if let Some(kept) = self.shop.new_list() {
            self.post.take_list(&kept);
        }
    }

    /// Takes in what a person says.
    async fn hear(&mut self, said: Said) -> Result<(), OutboxError> {
        self.take_list();
        self.post.hear(said, self.sight(), &self.shop).await
    }

    /// Puts what happened into the outbox, and shows it.
    async fn tell(&mut self, happened: Vec<Happened>) -> Result<(), OutboxError> {
        self.post.tell(happened, self.sight(), &self.shop).await
    }

    fn sight(&self) -> Sight {
        if self.heard.elapsed() < self.silence() { Sight::Seen } else { Sight::Lost }
    }

    /// Waits before the next attempt; a machine that was not heard of for too long is lost meanwhile.
    async fn wait(&mut self, delay: Duration) -> Result<(), OutboxError> {
        let until = Instant::now() + delay;
        let lost_at = self.heard + self.silence();
        if lost_at <= until {
            self.rest(lost_at).await?;
            self.post.lose("no connection to the MTConnect agent", &self.shop).await?;
        }
        self.rest(until).await
    }

    /// Waits, and takes in what is said meanwhile.
    async fn rest(&mut self, until: Instant) -> Result<(), OutboxError> {
        loop {
            tokio::select! {
                () = tokio::time::sleep_until(until) => return Ok(()),
                said = self.shop.said() => self.hear(said).await?,
            }
        }
    }

    fn silence(&self) -> Duration {
        Duration::from_millis(self.options.heartbeat_ms.saturating_mul(2).max(200))
    }

    async fn get(&self, path: &str) -> Result<String, Trouble> {
        endpoint::whole(self.ask(path).await?).await
    }

    async fn ask(&self, path: &str) -> Result<reqwest::Response, Trouble> {
        self.endpoint.ask(path, DOCUMENT_MAX.min(self.silence() + CONNECT_MAX)).await
    }
}

fn pick<'a>(devices: &'a [Device], wanted: Option<&str>) -> Result<&'a Device, Trouble> {
    let found = match (wanted, devices) {
        (Some(wanted), _) => devices
            .iter()
            .find(|device| [&device.name, &device.uuid, &device.id].contains(&&wanted.to_owned())),
        (None, [only]) => Some(only),
        (None, _) => None,
    };
    found.ok_or_else(|| Trouble::Device {
        wanted: wanted.unwrap_or("(not set)").to_owned(),
        there: devices.iter().map(|device| device.name.as_str()).collect::<Vec<_>>().join(", "),
    })
}

#[cfg(test)]
mod tests;
