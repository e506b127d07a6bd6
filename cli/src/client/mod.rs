//! Client for the coordinators' public API, used by the `millpool` command, the load generator and the demo.
//!
//! A [`Client`] knows a list of endpoints and prefers one of them. A call goes to the preferred
//! endpoint; when that one cannot serve it, everybody moves on to the next. Retrying is safe because
//! every intent carries one request id through all its attempts (`retry`); what comes back is the
//! answer or one [`ClientError`] that says what was tried and why it failed ([`error`]). Watches
//! survive the death of the node that served them ([`watch`]); a backup is checked as it comes ([`backup`]).
//!
//! Not here: what a person types or reads. Nothing in this module prints, or reads a file or the
//! environment.
//!
//! # Example: book an order and watch it until it closes
//!
//! Nodes may die meanwhile: nothing here has to know.
//!
//! ```no_run
//! use millpool_cli::client::{Client, ClientError, ClientOptions, WatchEvent};
//! use millpool_proto::v1::{BookRequest, BookingStatus, Order, WatchBookingsRequest};
//!
//! async fn book_and_follow(token: String, order: Order, request_id: String) -> Result<(), ClientError> {
//!     let endpoints = ["localhost:10000", "localhost:10003", "localhost:10006"].map(String::from).to_vec();
//!     let client = Client::new(ClientOptions { endpoints, token: Some(token), ..Default::default() })?;
//!
//!     // An empty request id would be filled in. One that the caller has written down outlasts his own crash, too:
//!     // he asks again with it, and with `in_doubt` among the options.
//!     let booked = client.book(BookRequest { request_id, order: Some(order), ..Default::default() }).await?;
//!     let booking_id = booked.booking.unwrap_or_default().id;
//!
//!     let mut watch = client.watch_bookings(WatchBookingsRequest { booking_id, start_revision: 0 });
//!     loop {
//!         let WatchEvent::Changed(changed) = watch.next().await? else { continue };
//!         if changed.bookings.iter().any(|booking| booking.status() != BookingStatus::Confirmed) {
//!             return Ok(());
//!         }
//!     }
//! }
//! ```

pub mod backup;
pub mod drawings;
pub mod error;
mod events;
pub mod instance;
mod order_list;
mod own_work;
mod retry;
mod rpc;
pub mod watch;

use rand::{RngExt as _, SeedableRng as _, rngs::StdRng};
use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;
use tokio::sync::Semaphore;
use tonic::metadata::{Ascii, MetadataValue};
use tonic::transport::{Certificate, Channel, ClientTlsConfig, Endpoint};
use url::{Host, Position, Url};

pub use error::{ClientError, ErrorKind, REQUEST_ID_REUSED};
pub use events::Events;
pub(crate) use order_list::LIST_ORDERS_MAX;
pub use watch::{Watch, WatchEvent};

/// Most endpoints that a client accepts.
const ENDPOINTS_MAX: usize = 64;

/// Largest answer that a client reads, bytes: a plan of a hundred thousand assignments fits.
pub(crate) const ANSWER_BYTES_MAX: usize = 256 << 20;

/// The longest that a host may take to let a client connect: one that is off never does.
const CONNECT_MAX: Duration = Duration::from_secs(1);

/// The longest that a node may take to agree on a key: a frozen one never does.
const HANDSHAKE_MAX: Duration = Duration::from_secs(2);

/// The longest that a node may take to answer a ping: a frozen one never does. On a slow line the ping waits behind what
/// was sent before it, such as a part of a program.
const PONG_MAX: Duration = Duration::from_secs(5);

/// Bytes of one response in flight: two seconds at 256 kbit/s. Pings and their answers wait behind them.
const RESPONSE_WINDOW_BYTES: u32 = 64 << 10;

/// Drawings that a client transfers at once. At 256 kbit/s, a ping behind three windows would miss [`PONG_MAX`].
const TRANSFERS_MAX: usize = 2;

/// Where a client sends a token.
const TOKEN_ACCEPTED: &str = "TLS (--ca FILE or MILLPOOL_CA) or a local endpoint (localhost, 127.0.0.1, [::1]); otherwise the token \
 would be sent unencrypted";

/// How a client finds the coordinators and how long it tries.
#[derive(Clone)]
pub struct ClientOptions {
    /// Coordinators' public listeners, `host:port`, in order of preference.
    pub endpoints: Vec<String>,
    /// TLS; plain text without it.
    pub tls: Option<TlsOptions>,
    /// Bearer token sent with every call; without TLS to loopback addresses only.
    pub token: Option<String>,
    /// The longest that one attempt waits for its answer to begin, or to go on.
    pub attempt_timeout: Duration,
    /// The longest that a call waits over all its attempts. One that may not be repeated only has to begin its attempt
    /// before that. A transfer that makes progress is not cut short.
    pub deadline: Duration,
    /// Most attempts at one call; 1 never retries. The deadline counts too.
    pub attempts_max: u32,
    /// Longest pause before the second attempt; it doubles from there. Jitter shortens a pause by up to half.
    pub backoff_min: Duration,
    /// Longest pause between attempts.
    pub backoff_max: Duration,
    /// A watch that hears nothing for this long is taken to be cut. Coordinators speak at least every
    /// 15 seconds.
    pub watch_silence_max: Duration,
    /// What is written may have been tried before, with an outcome that nobody knows: a refusal is to stand, however late
    /// that try arrives.
    pub in_doubt: bool,
    /// Seed of request ids and jitter, for runs that must replay; the operating system's randomness
    /// without it.
    pub seed: Option<u64>,
}

impl Default for ClientOptions {
    fn default() -> Self {
        Self {
            endpoints: Vec::new(),
            tls: None,
            token: None,
            attempt_timeout: Duration::from_secs(10),
            deadline: Duration::from_secs(30),
            attempts_max: u32::MAX,
            backoff_min: Duration::from_millis(50),
            backoff_max: Duration::from_secs(2),
            watch_silence_max: Duration::from_secs(40),
            in_doubt: false,
            seed: None,
        }
    }
}

/// TLS towards the coordinators.
#[derive(Clone, Debug)]
pub struct TlsOptions {
    /// Certificates that are trusted, PEM.
    pub ca_pem: Vec<u8>,
    /// Name that the coordinators' certificates carry, where it is not the endpoint's host.
    pub server_name: Option<String>,
}

/// A client of a cluster of coordinators. Clones share connections and preference, and cost nothing.
#[derive(Clone)]
pub struct Client {
    shared: Arc<Shared>,
}

/// What all clones of a client share.
struct Shared {
    /// Where to connect and for how long to try.
    options: ClientOptions,
    /// One channel an endpoint; each connects on first use and again after a cut.
    channels: Vec<Channel>,
    /// Limits the drawings in transfer on these channels.
    transfers: Arc<Semaphore>,
    /// Index of the endpoint that calls go to.
    preferred: AtomicUsize,
    /// The `authorization` header, made once.
    authorization: Option<MetadataValue<Ascii>>,
    /// Where request ids and jitter come from.
    random: Mutex<StdRng>,
}

impl Client {
    /// Makes a client. Nothing is connected yet: that happens with the first call.
    ///
    /// Fails where an endpoint, the CA or the token cannot be understood, and where the token would leave
    /// this host unencrypted.
    pub fn new(options: ClientOptions) -> Result<Self, ClientError> {
        let channels =
            options.endpoints.iter().map(|at| channel(at, &options)).collect::<Result<Vec<_>, _>>()?;
        Self::with_channels(options, channels)
    }

    /// Makes a client over channels that somebody else has made, one for each of `options.endpoints`:
    /// for simulated networks.
    pub fn with_channels(options: ClientOptions, channels: Vec<Channel>) -> Result<Self, ClientError> {
        let count = options.endpoints.len();
        if count == 0 || count > ENDPOINTS_MAX || channels.len() != count {
            let told = options.endpoints.join(",");
            return Err(ClientError::usage("endpoints", &told, "1 to 64 addresses of the form host:port"));
        }
        let authorization = options.token.as_deref().map(authorization).transpose()?;
        let random = options.seed.map_or_else(rand::make_rng, StdRng::seed_from_u64);
        Ok(Self {
            shared: Arc::new(Shared {
                options,
                channels,
                transfers: Arc::new(Semaphore::new(TRANSFERS_MAX)),
                preferred: AtomicUsize::new(0),
                authorization,
                random: Mutex::new(random),
            }),
        })
    }

    /// A client of one node alone, with this client's credentials and patience: to ask each node what
    /// it knows.
    pub fn at(&self, address: &str) -> Result<Self, ClientError> {
        Self::new(ClientOptions { endpoints: vec![address.to_owned()], ..self.shared.options.clone() })
    }

    /// The same, with connections of its own, and with no more attempts than these at each call.
    pub fn with_attempts(&self, attempts_max: u32) -> Result<Self, ClientError> {
        Self::new(ClientOptions { attempts_max, ..self.shared.options.clone() })
    }

    /// The same connections with other time limits.
    pub fn with_patience(&self, attempt_timeout: Duration, deadline: Duration) -> Self {
        self.with(ClientOptions { attempt_timeout, deadline, ..self.shared.options.clone() })
    }

    /// The same connections for what is of no use later: a call is tried for no longer than this, and what an attempt leaves for
    /// the other endpoints.
    pub fn within(&self, longest: Duration) -> Self {
        let options = self.shared.options.clone();
        let others = options.endpoints.len().saturating_sub(1) as u32;
        let deadline = options.deadline.min(longest + retry::LEFT_FOR_EACH * others);
        self.with(ClientOptions { deadline, ..options })
    }

    /// The same connections for what takes long once it has begun. How long a call is tried stays as it is.
    pub fn with_attempt_timeout(&self, attempt_timeout: Duration) -> Self {
        self.with(ClientOptions { attempt_timeout, ..self.shared.options.clone() })
    }

    /// The same connections for what may have been tried before.
    pub fn doubting(&self, in_doubt: bool) -> Self {
        self.with(ClientOptions { in_doubt, ..self.shared.options.clone() })
    }

    fn with(&self, options: ClientOptions) -> Self {
        let old = &self.shared;
        Self {
            shared: Arc::new(Shared {
                options,
                channels: old.channels.clone(),
                transfers: old.transfers.clone(),
                preferred: AtomicUsize::new(old.preferred.load(Ordering::Relaxed)),
                authorization: old.authorization.clone(),
                random: Mutex::new(rand::make_rng()),
            }),
        }
    }

    /// The endpoints, as they were given.
    pub fn endpoints(&self) -> &[String] {
        &self.shared.options.endpoints
    }

    /// The endpoint that the next call goes to.
    pub fn preferred_endpoint(&self) -> &str {
        &self.shared.options.endpoints[self.preferred()]
    }

    /// A fresh request id: 128 random bits in hexadecimal. One for each intent.
    pub fn fresh_request_id(&self) -> String {
        format!("{:032x}", self.with_random(|random| random.random::<u128>()))
    }

    fn preferred(&self) -> usize {
        self.shared.preferred.load(Ordering::Relaxed) % self.shared.channels.len()
    }

    /// Leaves an endpoint that cannot serve. Where others have left it before, nothing changes, so that
    /// many tasks that fail at once move on one step, not many.
    fn move_on(&self, from: usize, leader: Option<&str>) {
        let endpoints = &self.shared.options.endpoints;
        let told = leader.and_then(|leader| endpoints.iter().position(|at| at == leader));
        let next = told.filter(|told| *told != from).unwrap_or((from + 1) % endpoints.len());
        let _already_left =
            self.shared.preferred.compare_exchange(from, next, Ordering::Relaxed, Ordering::Relaxed);
    }

    fn with_random<T>(&self, draw: impl FnOnce(&mut StdRng) -> T) -> T {
        draw(&mut self.shared.random.lock().unwrap_or_else(PoisonError::into_inner))
    }

    /// A request with the headers that every call carries.
    fn request<T>(&self, body: T) -> tonic::Request<T> {
        let mut request = tonic::Request::new(body);
        if let Some(authorization) = &self.shared.authorization {
            request.metadata_mut().insert("authorization", authorization.clone());
        }
        request
    }
}

impl std::fmt::Debug for Client {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Client").field("endpoints", &self.endpoints()).finish_non_exhaustive()
    }
}

/// Reads `host:port`, which may follow `http://` or `https://`.
fn host_and_port(address: &str) -> Option<(Host, u16)> {
    let bare =
        address.strip_prefix("https://").or_else(|| address.strip_prefix("http://")).unwrap_or(address);
    // This scheme has no default port, so `Url` keeps 80 and 443.
    let url = Url::parse(&format!("tcp://{}", bare.trim_end_matches('/'))).ok()?;

    let has_more = !url[Position::BeforeUsername..Position::BeforeHost].is_empty()
        || !url[Position::AfterPort..].is_empty();
    if has_more {
        return None;
    }
    Some((Host::parse(url.host_str()?).ok()?, url.port()?))
}

/// Whether a host is this one, by its name: nothing is looked up.
fn is_loopback(host: &Host) -> bool {
    match host {
        Host::Domain(name) => name == "localhost",
        Host::Ipv4(address) => address.is_loopback(),
        Host::Ipv6(address) => address.is_loopback(),
    }
}

fn authorization(token: &str) -> Result<MetadataValue<Ascii>, ClientError> {
    let mut value = MetadataValue::try_from(format!("Bearer {}", token.trim()))
        .map_err(|_| ClientError::usage("token", "(not shown)", "visible ASCII characters"))?;
    value.set_sensitive(true);
    Ok(value)
}

/// A channel that connects on first use.
fn channel(address: &str, options: &ClientOptions) -> Result<Channel, ClientError> {
    let bad = |accepted: &str| ClientError::usage("endpoint", address, accepted);
    if address.starts_with("https://") && options.tls.is_none() {
        return Err(bad("https:// only with a CA certificate (--ca FILE)"));
    }
    let (host, port) = host_and_port(address).ok_or_else(|| bad("host:port"))?;
    if options.token.is_some() && options.tls.is_none() && !is_loopback(&host) {
        return Err(bad(TOKEN_ACCEPTED));
    }
    let scheme = if options.tls.is_some() { "https" } else { "http" };
    let mut endpoint = Endpoint::from_shared(format!("{scheme}://{host}:{port}"))
        .map_err(|_| bad("host:port"))?
        .connect_timeout(CONNECT_MAX)
        .tcp_nodelay(true)
        .initial_stream_window_size(RESPONSE_WINDOW_BYTES)
        .http2_keep_alive_interval(Duration::from_secs(1))
        .keep_alive_timeout(PONG_MAX);
    if let Some(tls) = &options.tls {
        let ca = Certificate::from_pem(&tls.ca_pem);
        let mut config = ClientTlsConfig::new().ca_certificate(ca).timeout(HANDSHAKE_MAX);
        if let Some(name) = &tls.server_name {
            config = config.domain_name(name);
        }
        endpoint = endpoint
            .tls_config(config)
            .map_err(|error| ClientError::usage("ca", &error.to_string(), "PEM certificates"))?;
    }
    Ok(endpoint.connect_lazy())
}
