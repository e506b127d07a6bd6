//! Coordinator session: handshake, ordered event delivery and dispatch list updates.
//!
//! One task tries the [`addresses`] in turn, follows NOT_LEADER redirects and backs off with jitter. After a Welcome it sends
//! from the first unapplied event, with at most [`link::WINDOW_EVENTS`] unacknowledged. No delivery state outlives a
//! connection: the outbox and the Welcome alone decide, so events arrive once and in order across restarts of either side. A
//! Welcome below the acknowledged number means that the coordinator lost data, and a new outbox continues with the
//! unacknowledged events.
//!
//! Refusals that retrying cannot cure soon (another agent is connected, the clock is off, the plant is
//! unknown) are logged and shown in the health report, and retried slowly.

mod addresses;
mod faults;
mod link;
mod refusals;
mod witness;

pub(crate) use addresses::host_port;

use addresses::{Addresses, Target};
use faults::Reporter;
use futures::future::BoxFuture;
use link::Link;
use millpool_agent_core::clock::Clock;
use millpool_agent_core::dispatch::{self, Dispatch};
use millpool_agent_core::environment::Environment;
use millpool_agent_core::health::{Health, Line};
use millpool_agent_core::outbox::{self, Outbox, OutboxError};
use millpool_agent_core::program::Sha256;
use millpool_agent_core::rng::Backoff;
use millpool_agent_remote as remote;
use millpool_agent_remote::quarantine::{Part, Supply};
use millpool_proto::v1 as wire;
use millpool_proto::v1::agent_message::Body as Up;
use millpool_proto::v1::agent_service_client::AgentServiceClient;
use millpool_proto::v1::coordinator_message::Body as Down;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;
use tokio::sync::{mpsc, watch};
use tokio::time::Instant;
use tokio_stream::wrappers::ReceiverStream;
use tokio_util::sync::CancellationToken;
use tonic::metadata::{Ascii, MetadataValue};
use tonic::transport::{Certificate, Channel, ClientTlsConfig, Endpoint, Identity};
use tonic::{Code, Request, Status};
use tonic_types::StatusExt;

/// Messages that wait for the network.
const SENDING_MAX: usize = 8;
/// Bytes of one response in flight: two seconds at 256 kbit/s. Heartbeats wait behind a program's.
const RESPONSE_WINDOW_BYTES: u32 = 64 << 10;
/// Redirects followed before backing off.
const REDIRECTS_MAX: u32 = 4;
/// Longest delay that a coordinator may ask for.
const RETRY_ASKED_MAX: Duration = Duration::from_secs(60);

/// Deadlines and delays. The defaults follow the API; tests shorten them.
#[derive(Clone, Debug)]
pub struct Timing {
    /// Heartbeat interval. The intervals of fault reports are derived from it.
    pub heartbeat: Duration,
    /// Idle time after which the connection counts as lost.
    pub silence: Duration,
    /// Timeout of connecting, of the Welcome, and of a fault report.
    pub connect: Duration,
    /// First delay after a failure.
    pub retry_first: Duration,
    /// Longest delay after a failure.
    pub retry_max: Duration,
    /// Delay after a refusal that a retry does not cure soon.
    pub retry_slow: Duration,
    /// Machines' states that were refused are reported again this often.
    pub tell_again: Duration,
}

impl Default for Timing {
    fn default() -> Self {
        Self {
            heartbeat: Duration::from_secs(5),
            silence: Duration::from_secs(15),
            connect: Duration::from_secs(5),
            retry_first: Duration::from_millis(200),
            retry_max: Duration::from_secs(5),
            retry_slow: Duration::from_secs(20),
            tell_again: Duration::from_secs(600),
        }
    }
}

/// Where the bearer token comes from.
#[derive(Clone, Default)]
pub enum Token {
    /// There is none.
    #[default]
    None,
    /// Given as it is.
    Given(String),
    /// In a file, read again for every connection, so that it can be renewed.
    File(PathBuf),
}

impl std::fmt::Debug for Token {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self {
            Self::None => f.write_str("None"),
            Self::Given(_) => f.write_str("Given(..)"),
            Self::File(path) => f.debug_tuple("File").field(path).finish(),
        }
    }
}

/// Certificates, PEM.
#[derive(Clone, Debug, Default)]
pub struct Tls {
    /// The authority that signed the coordinators' certificates.
    pub ca_pem: Vec<u8>,
    /// The agent's own certificate and key.
    pub identity_pem: Option<(Vec<u8>, Vec<u8>)>,
    /// Name in the coordinators' certificates, where it is not the host that is dialled.
    pub domain: Option<String>,
}

/// The options of a session.
#[derive(Clone, Debug)]
pub struct Options {
    /// The plant.
    pub plant_id: String,
    /// The agent's name.
    pub agent_id: String,
    /// `host:port` of each coordinator.
    pub coordinators: Vec<String>,
    /// The bearer token.
    pub token: Token,
    /// Certificates; plain text without.
    pub tls: Option<Tls>,
    /// Deadlines and delays.
    pub timing: Timing,
}

/// Why a connection ended.
#[derive(Debug, thiserror::Error)]
enum Ended {
    #[error("{0}")]
    Lost(String),
    #[error("the leader is {0}")]
    Elsewhere(String),
    #[error("{reason}: {why}")]
    Refused { reason: String, why: String },
    #[error("the coordinator asked for a retry after {0:?}: {1}")]
    AskedToWait(Duration, String),
    #[error("the coordinator no longer has events that it had acknowledged from this outbox")]
    Forgotten,
    #[error(transparent)]
    Outbox(#[from] OutboxError),
}

/// The session of one plant's agent.
pub struct Session {
    /// The options.
    pub options: Options,
    /// The plant's clock.
    pub clock: Clock,
    /// The environment: connections and randomness.
    pub environment: Environment,
    /// Events to send.
    pub outbox: Outbox,
    /// Where lists are kept.
    pub dispatch: Dispatch,
    /// Where its state is shown.
    pub health: Health,
    /// What remote operation has to know of the connection.
    pub line: watch::Sender<remote::Line>,
    /// The source of programs while connected.
    pub supply: watch::Sender<Option<Arc<dyn Supply>>>,
    /// Where remote commands go.
    pub remote: mpsc::Sender<remote::run::Input>,
}

impl Session {
    /// Runs until `stop`, or until the outbox has stopped. Learned addresses are kept in the plant's
    /// `folder`, if there is one.
    pub fn run(
        self,
        folder: Option<&Path>,
        stop: CancellationToken,
    ) -> BoxFuture<'static, Result<(), OutboxError>> {
        let mut addresses = Addresses::open(self.options.coordinators.clone(), folder);
        Box::pin(async move {
            let timing = self.options.timing.clone();
            let mut backoff = Backoff::new(timing.retry_first, timing.retry_max, self.environment.rng());
            let mut leader: Option<Target> = None;
            let mut redirects = 0;
            loop {
                let target = leader.take().unwrap_or_else(|| addresses.next_target());
                let ended = tokio::select! {
                    () = stop.cancelled() => return Ok(()),
                    ended = self.attach(&target, &mut addresses, &mut backoff) => ended,
                };
                metrics::gauge!("millpool_agent_connected", "plant" => self.options.plant_id.clone()).set(0);
                metrics::counter!("millpool_agent_disconnects_total", "plant" => self.options.plant_id.clone())
                .increment(1);
                let delay = match ended {
                    Ended::Outbox(error) => return Err(error),
                    Ended::Elsewhere(address) if redirects < REDIRECTS_MAX => {
                        redirects += 1;
                        tracing::info!(
                            plant = self.options.plant_id,
                            from = target.address,
                            to = address,
                            "redirected to the leader"
                        );
                        leader = Some(Target { address, ..target });
                        continue;
                    }
                    ended => self.back_off(&target.address, ended, &mut backoff).await?,
                };
                redirects = 0;
                tokio::select! {
                    () = stop.cancelled() => return Ok(()),
                    () = tokio::time::sleep(delay) => {}
                }
            }
        })
    }

    /// Records why a connection ended, and returns the delay before the next.
    async fn back_off(
        &self,
        tried: &str,
        ended: Ended,
        backoff: &mut Backoff,
    ) -> Result<Duration, OutboxError> {
        let plant = self.options.plant_id.as_str();
        if let Ended::Refused { reason, why } = ended {
            tracing::error!(
                plant,
                coordinator = tried,
                reason,
                why,
                "the coordinator rejected the connection; retrying at long intervals until the cause is fixed"
            );
            self.health.set_line(Line::Refused { by: tried.to_owned(), reason, why });
            return Ok(backoff.jittered(self.options.timing.retry_slow));
        }
        tracing::warn!(plant, coordinator = tried, why = %ended, "no connection to the coordinator");
        self.health.set_line(Line::Waiting { tried: tried.to_owned(), why: ended.to_string() });
        match ended {
            Ended::AskedToWait(delay, _) => Ok(backoff.jittered(delay.min(RETRY_ASKED_MAX) * 2)),
            Ended::Forgotten => {
                tracing::error!(
                    plant,
                    "starting a new outbox with the current machine states and the unacknowledged events; \
                     other events that the coordinator acknowledged and then lost are not sent again"
                );
                self.outbox.refound().await?;
                Ok(backoff.delay())
            }
            _ => Ok(backoff.delay()),
        }
    }

    /// One connection, from dialling to its end.
    async fn attach(&self, target: &Target, addresses: &mut Addresses, backoff: &mut Backoff) -> Ended {
        self.health.set_line(Line::Connecting { to: target.address.clone() });
        match self.handshake(target).await {
            Ok((link, welcome, channel, bearer)) => {
                backoff.reset();
                addresses.connected(target, &welcome.cluster_id);
                addresses.save(&self.environment).await;
                let since_ms = self.clock.now_ms();
                tracing::info!(
                    plant = self.options.plant_id,
                    coordinator = target.address,
                    cluster = welcome.cluster_id,
                    applied = welcome.applied_seq,
                    "connected to the coordinator"
                );
                metrics::gauge!("millpool_agent_connected", "plant" => self.options.plant_id.clone()).set(1);
                let cluster_id = welcome.cluster_id;
                self.health.set_line(Line::Connected { to: target.address.clone(), cluster_id, since_ms });
                let Err(ended) = tokio::select! {
                    biased;
                    ended = link.exchange(addresses) => ended,
                    never = Reporter::new(channel.clone(), bearer.clone()).run(self) => Ok(never),
                    never = witness::run(self, channel, bearer) => Ok(never),
                };
                self.supply.send_replace(None);
                self.health.set_sessions(&[]);
                ended
            }
            Err(ended) => ended,
        }
    }

    /// Dials, says Hello, and waits for the Welcome.
    async fn handshake(
        &self,
        target: &Target,
    ) -> Result<(Link<'_>, wire::Welcome, Channel, Option<MetadataValue<Ascii>>), Ended> {
        let patience = self.options.timing.connect;
        let channel =
            tokio::time::timeout(patience, self.environment.connect(self.dial(&target.address)?)).await;
        let channel = channel
            .map_err(|_| Ended::Lost(format!("connecting timed out after {patience:?}")))?
            .map_err(|error| Ended::Lost(chain(&error)))?;
        let (sending, outgoing) = mpsc::channel(SENDING_MAX);
        let status = self.outbox.status();
        let hello = self.hello(&status.borrow(), target);
        let greeted = (hello.clock_ms, Instant::now());
        // The channel is new and has room.
        let _ = sending.try_send(message(Up::Hello(hello)));
        let mut request = Request::new(ReceiverStream::new(outgoing));
        let bearer = self.bearer()?;
        carry(&mut request, bearer.as_ref());
        let mut client =
            AgentServiceClient::new(channel.clone()).max_decoding_message_size(dispatch::BYTES_MAX);
        let programs = Programs { client: client.clone(), bearer: bearer.clone() };
        let answered = tokio::time::timeout(patience, async {
            let mut incoming = client.attach(request).await.map_err(Box::new)?.into_inner();
            let first = incoming.message().await.map_err(Box::new)?;
            Ok::<_, Box<Status>>((incoming, first))
        });
        let (incoming, first) = answered
            .await
            .map_err(|_| Ended::Lost(format!("no Welcome message within {patience:?}")))?
            .map_err(|status| classify(&status))?;
        let Some(wire::CoordinatorMessage { body: Some(Down::Welcome(welcome)) }) = first else {
            return Err(Ended::Lost("the coordinator's first message is not a Welcome".to_owned()));
        };
        self.compare(&welcome, &status.borrow())?;
        let acked_seq = status.borrow().acked_seq;
        self.take_missed_refusals(&welcome, acked_seq).await?;
        self.outbox.trim(welcome.applied_seq).await?;
        self.supply.send_replace(Some(Arc::new(programs)));
        let link = Link::new(self, sending, incoming, status, welcome.applied_seq, greeted);
        Ok((link, welcome, channel, bearer))
    }

    /// Checks the Welcome against the outbox.
    fn compare(&self, welcome: &wire::Welcome, status: &outbox::Status) -> Result<(), Ended> {
        if welcome.applied_seq > status.last_seq {
            let why = format!(
                "the coordinator has applied event {}, but this outbox ends at event {}: it is an older \
                 copy or was truncated; move its folder away to start a new outbox",
                welcome.applied_seq, status.last_seq
            );
            return Err(Ended::Refused { reason: "OUTBOX_BEHIND".to_owned(), why });
        }
        // Never resend acknowledged events, even if they are still on disk: the coordinator may have lost their numbers but
        // kept their effects.
        if welcome.applied_seq < status.acked_seq {
            return Err(Ended::Forgotten);
        }
        Ok(())
    }

    fn hello(&self, status: &outbox::Status, target: &Target) -> wire::Hello {
        let machines = self.health.report().machines.into_keys();
        wire::Hello {
            plant_id: self.options.plant_id.clone(),
            agent_id: self.options.agent_id.clone(),
            outbox_id: status.outbox_id.clone(),
            last_seq: status.last_seq,
            clock_ms: self.clock.now_ms(),
            version: env!("CARGO_PKG_VERSION").to_owned(),
            machines: machines.map(|machine_id| wire::AgentMachine { machine_id }).collect(),
            wants_coordinators: true,
            cluster_id: target.cluster_id.clone().unwrap_or_default(),
        }
    }

    fn dial(&self, target: &str) -> Result<Endpoint, Ended> {
        let bare = addresses::bare(target);
        let scheme = if self.options.tls.is_some() { "https" } else { "http" };
        let unusable = |why: String| Ended::Lost(format!("invalid coordinator address {target:?}: {why}"));
        let endpoint = Endpoint::from_shared(format!("{scheme}://{bare}"));
        let mut endpoint = endpoint
            .map_err(|error| unusable(chain(&error)))?
            .connect_timeout(self.options.timing.connect)
            .tcp_nodelay(true)
            .initial_stream_window_size(RESPONSE_WINDOW_BYTES)
            .http2_keep_alive_interval(self.options.timing.heartbeat)
            .keep_alive_timeout(self.options.timing.silence)
            .keep_alive_while_idle(true);
        if let Some(tls) = &self.options.tls {
            endpoint = endpoint.tls_config(client_tls(tls)).map_err(|error| unusable(chain(&error)))?;
        }
        Ok(endpoint)
    }

    /// The authorization header.
    fn bearer(&self) -> Result<Option<MetadataValue<Ascii>>, Ended> {
        let token = match &self.options.token {
            Token::None => return Ok(None),
            Token::Given(token) => token.clone(),
            Token::File(path) => millpool_files::text(path).map_err(|error| Ended::Refused {
                reason: "TOKEN_UNREADABLE".to_owned(),
                why: format!("{}: {error}", path.display()),
            })?,
        };
        let value = format!("Bearer {}", token.trim()).parse().map_err(|_| Ended::Refused {
            reason: "TOKEN_MALFORMED".to_owned(),
            why: "the token contains characters that are not allowed in an HTTP header".to_owned(),
        })?;
        Ok(Some(value))
    }
}

fn carry<T>(request: &mut Request<T>, bearer: Option<&MetadataValue<Ascii>>) {
    if let Some(bearer) = bearer {
        request.metadata_mut().insert("authorization", bearer.clone());
    }
}

/// The content of programs, from the coordinator that the agent is attached to.
struct Programs {
    client: AgentServiceClient<Channel>,
    bearer: Option<MetadataValue<Ascii>>,
}

impl Supply for Programs {
    fn part(&self, epoch: u64, sha256: Sha256, offset: u64) -> Part<'_> {
        let asked = wire::FetchProgramRequest {
            session_id: format!("s{epoch:06}"),
            program_sha256: sha256.to_string(),
            offset,
        };
        let mut request = Request::new(asked);
        carry(&mut request, self.bearer.as_ref());
        let mut client = self.client.clone();
        Box::pin(async move {
            let answer = client.fetch_program(request).await;
            answer.map(|answer| answer.into_inner().part).map_err(|status| status.message().to_owned())
        })
    }
}

fn message(body: Up) -> wire::AgentMessage {
    wire::AgentMessage { body: Some(body) }
}

fn client_tls(tls: &Tls) -> ClientTlsConfig {
    let mut config = ClientTlsConfig::new().ca_certificate(Certificate::from_pem(&tls.ca_pem));
    if let Some((certificate, key)) = &tls.identity_pem {
        config = config.identity(Identity::from_pem(certificate, key));
    }
    if let Some(domain) = &tls.domain {
        config = config.domain_name(domain);
    }
    config
}

/// What a refusal means for the next attempt.
fn classify(status: &Status) -> Ended {
    let info = status.get_details_error_info();
    let reason = info.as_ref().map(|info| info.reason.clone()).unwrap_or_default();
    if reason == "NOT_LEADER" {
        let leader = info.and_then(|mut info| info.metadata.remove("leader"));
        if let Some(leader) = leader.filter(|leader| !leader.is_empty()) {
            return Ended::Elsewhere(leader);
        }
    }
    let why = status.message().to_owned();
    let cureless = matches!(
        status.code(),
        Code::NotFound
            | Code::InvalidArgument
            | Code::FailedPrecondition
            | Code::AlreadyExists
            | Code::Unauthenticated
            | Code::PermissionDenied
            | Code::Unimplemented
    );
    if cureless {
        let reason = if reason.is_empty() { format!("{:?}", status.code()) } else { reason };
        return Ended::Refused { reason, why };
    }
    let retry = status.get_details_retry_info().and_then(|info| info.retry_delay);
    match retry {
        Some(delay) => Ended::AskedToWait(delay, why),
        None => Ended::Lost(format!("{:?} {reason} {why}", status.code())),
    }
}

/// An error with its causes.
fn chain(error: &dyn std::error::Error) -> String {
    let mut words = error.to_string();
    let mut source = error.source();
    while let Some(cause) = source {
        let cause_words = cause.to_string();
        if !words.contains(&cause_words) {
            words = format!("{words}: {cause_words}");
        }
        source = cause.source();
    }
    words
}
