//! The connection to one PLC. It is dropped after any failure, so a late response is never read.

use crate::address::Address;
use crate::frame::{self, ConnectionType, Response};
use crate::mode::{ATTEMPTS_MAX, Mode, ModeCheck};
use millpool_agent_core::fault::Fault;
use millpool_agent_core::polling::{Device, Sample};
use millpool_agent_core::recording;
use millpool_messages::msg;
use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;
use tokio::io::{AsyncRead, AsyncReadExt as _, AsyncWrite, AsyncWriteExt as _};
use tokio::net::TcpStream;
use tokio::time::Instant;

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Endpoint {
    pub address: String,
    pub rack: u8,
    pub slot: u8,
    pub connection_type: ConnectionType,
}

/// What is read for one machine.
#[derive(Clone, Debug)]
pub(crate) struct Query {
    pub addresses: Vec<Address>,
    pub timeout: Duration,
}

enum Failure {
    Unreachable(std::io::Error),
    Closed,
    Late,
    Malformed,
    Refused(u16),
    Stopped,
}

impl Failure {
    fn fault(self, address: &str) -> Fault {
        let (code, message) = match self {
            Self::Unreachable(cause) => return Fault::cannot_connect(address, &cause),
            Self::Stopped => return stopped(),
            Self::Closed => {
                ("no_connection", msg!("agent-s7-closed", "the PLC refused or closed the connection"))
            }
            Self::Late => {
                ("no_connection", msg!("agent-s7-late", "the PLC did not respond within timeout_ms"))
            }
            Self::Malformed => ("bad_response", msg!("agent-s7-malformed", "the response is not valid S7")),
            Self::Refused(error) => {
                let error = format!("{error:#06x}");
                (
                    "access_denied",
                    msg!("agent-s7-refused", "the PLC refused the request with error {error}", error),
                )
            }
        };
        let remedy = msg!(
            "agent-s7-remedy",
            "check url, rack, slot and connection_type, and that the control allows S7 \
             communication (port 102, PUT/GET)"
        );
        Fault::new(code, message, remedy)
    }
}

fn stopped() -> Fault {
    Fault::new(
        "plc_stopped",
        msg!("agent-s7-stopped", "the PLC is not in RUN, so its values are out of date"),
        msg!("agent-s7-stopped-remedy", "check the control's alarms and the PLC's mode switch"),
    )
}

fn rejected(address: &str, code: u8) -> Fault {
    Fault::new(
        "signal_not_read",
        msg!("agent-s7-rejected", "the PLC rejected reading {address} with code {code}", address, code),
        msg!(
            "agent-s7-rejected-remedy",
            "check that the preset fits the control, and that the address exists"
        ),
    )
}

struct Session<S> {
    stream: S,
    /// The number of the latest job, which its response repeats.
    reference: u16,
}

impl<S: AsyncRead + AsyncWrite + Unpin> Session<S> {
    async fn open(stream: S, kind: ConnectionType, rack: u8, slot: u8) -> Result<Self, Failure> {
        let mut session = Self { stream, reference: 0 };
        if !frame::is_connected(&session.exchange(&frame::connect(kind, rack, slot)).await?) {
            return Err(Failure::Closed);
        }
        if session.job(frame::set_up).await?.is_set_up() { Ok(session) } else { Err(Failure::Malformed) }
    }

    async fn exchange(&mut self, request: &[u8]) -> Result<Vec<u8>, Failure> {
        self.stream.write_all(request).await.map_err(|_| Failure::Closed)?;
        loop {
            let mut header = [0; 4];
            self.stream.read_exact(&mut header).await.map_err(|_| Failure::Closed)?;
            recording::reply("header", &header);

            let mut body = vec![0; frame::body_length(header).ok_or(Failure::Malformed)?];
            self.stream.read_exact(&mut body).await.map_err(|_| Failure::Malformed)?;
            recording::reply(format_args!("{request:02x?}"), &body);

            // Some PLCs send an empty data unit first.
            if !matches!(body[..], [2, 0xf0, _]) {
                return Ok(body);
            }
        }
    }

    async fn job(&mut self, encode: impl FnOnce(u16) -> Vec<u8>) -> Result<Response, Failure> {
        self.reference = self.reference.wrapping_add(1);
        let body = self.exchange(&encode(self.reference)).await?;
        let response = Response::decode(&body, self.reference).ok_or(Failure::Malformed)?;
        if response.error == 0 { Ok(response) } else { Err(Failure::Refused(response.error)) }
    }

    async fn read(&mut self, addresses: &[Address]) -> Result<Sample, Failure> {
        let spans = Vec::from_iter(addresses.iter().map(|address| address.span).collect::<BTreeSet<_>>());
        let mut items = BTreeMap::new();
        for spans in spans.chunks(frame::ITEMS_MAX) {
            let response = self.job(|reference| frame::read(reference, spans)).await?;
            items.extend(spans.iter().copied().zip(response.items(spans).ok_or(Failure::Malformed)?));
        }
        let values =
            addresses.iter().map(|address| address.decode(items.get(&address.span)?.ok()?)).collect();
        let faults = addresses
            .iter()
            .filter(|address| !address.is_optional)
            .filter_map(|address| Some(rejected(&address.text, items.remove(&address.span)?.err()?)));
        Ok(Sample { values, faults: faults.collect() })
    }

    /// Reads the values, and then checks that the PLC still updates them.
    async fn read_live(&mut self, addresses: &[Address], check: &mut ModeCheck) -> Result<Sample, Failure> {
        let sample = self.read(addresses).await?;
        let (values, now) = (&sample.values, Instant::now());
        if check.begin(values, now) && !check.finish(self.mode().await?, values, now) {
            return Err(Failure::Stopped);
        }
        Ok(sample)
    }

    async fn mode(&mut self) -> Result<Mode, Failure> {
        self.reference = self.reference.wrapping_add(1);
        let body = self.exchange(&frame::read_mode(self.reference)).await?;
        frame::mode(&body, self.reference).ok_or(Failure::Malformed)
    }
}

/// Connects when it is first used, and again after a failure.
pub(crate) struct Connection {
    endpoint: Endpoint,
    session: Option<Session<TcpStream>>,
    check: ModeCheck,
}

impl Connection {
    pub fn new(endpoint: Endpoint) -> Self {
        Self { endpoint, session: None, check: ModeCheck::default() }
    }

    /// Whether the PLC accepts this access point. The session stays open.
    pub(crate) async fn is_accepted(&mut self, timeout: Duration) -> bool {
        self.session = tokio::time::timeout(timeout, self.connect()).await.ok().and_then(Result::ok);
        self.session.is_some()
    }

    /// Asks until it is known whether the PLC reports its mode, so that later polls do not fail on that request.
    pub(crate) async fn reports_mode(&mut self, timeout: Duration) -> bool {
        for _ in 0..ATTEMPTS_MAX {
            let failed = self.poll(&mut Query { addresses: Vec::new(), timeout }).await.is_err();
            if self.check.is_supported || (failed && self.check.attempts == 0) {
                break;
            }
        }
        self.check.is_supported
    }

    async fn read(&mut self, addresses: &[Address]) -> Result<Sample, Failure> {
        if let Some(session) = &mut self.session {
            match session.read_live(addresses, &mut self.check).await {
                // The PLC may close a connection between polls.
                Err(Failure::Closed) => self.session = None,
                result => return result,
            }
        }
        let session = self.connect().await?;
        self.session.insert(session).read_live(addresses, &mut self.check).await
    }

    async fn connect(&self) -> Result<Session<TcpStream>, Failure> {
        let Endpoint { address, rack, slot, connection_type } = &self.endpoint;
        let stream = TcpStream::connect(address).await.map_err(Failure::Unreachable)?;
        stream.set_nodelay(true).map_err(Failure::Unreachable)?;
        Session::open(stream, *connection_type, *rack, *slot).await
    }
}

impl Device for Connection {
    type Query = Query;

    async fn poll(&mut self, query: &mut Query) -> Result<Sample, Fault> {
        let result = tokio::time::timeout(query.timeout, self.read(&query.addresses)).await;
        result.unwrap_or(Err(Failure::Late)).map_err(|failure| {
            self.session = None;
            failure.fault(&self.endpoint.address)
        })
    }
}

/// Reads `addresses` from the recorded responses of a PLC, for fuzzing. `None` if either is malformed.
pub async fn replay(addresses: &[&str], responses: &[u8]) -> Option<Sample> {
    let addresses: Vec<_> = addresses.iter().map(|text| Address::parse(text)).collect::<Option<_>>()?;
    let mut session =
        Session::open(tokio::io::join(responses, tokio::io::sink()), ConnectionType::Pg, 0, 2).await.ok()?;
    session.read_live(&addresses, &mut ModeCheck::default()).await.ok()
}
