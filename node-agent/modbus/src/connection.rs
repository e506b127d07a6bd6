//! The connection to one Modbus device or gateway. This is the only file that sends requests.
//!
//! An RTU response names neither its request nor its address, and a device server passes it to whoever is connected. So a
//! late response would pass for the next one, even on a new socket. Three rules prevent that: input is discarded before each
//! request; a failure is followed by silence; and the unit's next response is discarded, and followed by silence again.

use crate::point::{Block, Table};
use crate::socket::Socket;
use futures::future::BoxFuture;
use millpool_agent_core::address::HostPort;
use millpool_agent_core::fault::Fault;
use millpool_messages::{Message, msg};
use std::collections::BTreeSet;
use std::time::Duration;
use tokio::net::TcpStream;
use tokio_modbus::client::{Client as _, Context, rtu, tcp};
use tokio_modbus::slave::SlaveContext as _;
use tokio_modbus::{ExceptionCode, Request, Response, Slave};
use url::Url;

/// The accepted form of a URL, for error messages.
pub(crate) const URL_FORM: &str = "modbus://host:port, or modbus+rtu://host:port for RTU frames over TCP";

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Endpoint {
    address: String,
    is_rtu: bool,
}

impl Endpoint {
    pub fn parse(url: &str) -> Option<Self> {
        let url = Url::parse(url).ok().filter(|url| ["modbus", "modbus+rtu"].contains(&url.scheme()))?;
        Some(Self { address: HostPort::of(&url)?.to_string(), is_rtu: url.scheme() == "modbus+rtu" })
    }

    /// The default of `pause_ms`. RTU needs 3.5 characters of silence, which is 8 ms at 4,800 baud.
    pub(crate) fn pause_ms(&self) -> u64 {
        if self.is_rtu { 10 } else { 0 }
    }

    /// The unit ids that can respond. On a serial bus, 0 is the broadcast address and those above 247 are reserved.
    pub fn units(&self) -> (u8, u8) {
        if self.is_rtu { (1, 247) } else { (0, 255) }
    }
}

/// Why a block was not read.
#[derive(Debug)]
pub(crate) enum ReadError {
    /// The device responded with an exception. Its other addresses may be readable.
    Rejected(Fault),
    /// The device gave no usable response.
    Failed(Fault),
}

fn failed(code: &str, message: Message) -> ReadError {
    let remedy = msg!(
        "agent-modbus-remedy",
        "check the device's power and cable, `unit_id`, and whether `url` needs modbus:// or modbus+rtu://; \
         a slow device needs a higher `pause_ms` or `timeout_ms`"
    );
    ReadError::Failed(Fault::new(code, message, remedy))
}

fn no_response(unit: u8) -> ReadError {
    failed("no_connection", msg!("agent-modbus-silent", "Modbus unit {unit} does not respond", unit))
}

fn bad_response(cause: Message) -> ReadError {
    failed("bad_response", msg!("agent-modbus-bad-response", "invalid Modbus response: {cause}", cause))
}

fn exception(unit: u8, block: Block, code: ExceptionCode) -> ReadError {
    if matches!(code, ExceptionCode::GatewayPathUnavailable | ExceptionCode::GatewayTargetDevice) {
        return no_response(unit);
    }
    if matches!(code, ExceptionCode::Acknowledge | ExceptionCode::ServerDeviceBusy) {
        return ReadError::Failed(Fault::new(
            "no_connection",
            msg!("agent-modbus-busy", "Modbus unit {unit} is busy", unit),
            msg!(
                "agent-modbus-busy-remedy",
                "raise pause_ms or interval_ms, and check whether another master polls it"
            ),
        ));
    }
    let (source, count) = (format!("{}:{}", block.table.name(), block.address), block.count);
    ReadError::Rejected(Fault::new(
        "signal_not_read",
        msg!(
            "agent-modbus-exception",
            "Modbus unit {unit} rejected reading {source} (length {count}): {code}",
            unit,
            source,
            count,
            code
        ),
        msg!(
            "agent-modbus-exception-remedy",
            "check the device and its manual; addresses count from 0, so 40001 is holding:0"
        ),
    ))
}

#[derive(Clone, Copy, Debug)]
pub(crate) struct Timing {
    pub timeout: Duration,
    /// The silence before each request.
    pub pause: Duration,
}

/// Opens a socket to an address.
pub(crate) type Dial = Box<dyn Fn(String) -> BoxFuture<'static, std::io::Result<Socket>> + Send>;

/// A complete response: one word for each address, or an exception.
type Reply = Result<Vec<u16>, ExceptionCode>;

/// Why a request has no complete response.
enum Failure {
    Closed,
    Other(ReadError),
}

/// Connects when it is first used, and again after a failure.
pub(crate) struct Connection {
    endpoint: Endpoint,
    dial: Dial,
    link: Option<Link>,
    /// The RTU units that may still respond to an earlier request.
    overdue: BTreeSet<u8>,
    /// The server closes each connection after one response.
    is_one_shot: bool,
}

impl Connection {
    pub fn new(endpoint: Endpoint) -> Self {
        let connect = |address: String| async move {
            let stream = TcpStream::connect(address).await?;
            stream.set_nodelay(true).map(|()| Socket::new(stream))
        };
        Self::with_dial(endpoint, Box::new(move |address| Box::pin(connect(address))))
    }

    pub(crate) fn with_dial(endpoint: Endpoint, dial: Dial) -> Self {
        Self { endpoint, dial, link: None, overdue: BTreeSet::new(), is_one_shot: false }
    }

    /// Reads one word for each address of a block.
    pub async fn read(&mut self, unit: u8, block: Block, timing: Timing) -> Result<Vec<u16>, ReadError> {
        // A request is repeated once for a closed socket, and once for a discarded response.
        for _ in 0..3 {
            let mut link = self.idle_link(unit, timing).await?;
            let reply = tokio::time::timeout(timing.timeout, link.call(unit, block)).await;
            match reply.unwrap_or_else(|_| Err(Failure::Other(no_response(unit)))) {
                Ok(_) if self.overdue.remove(&unit) => {
                    link.await_silence(timing.timeout).await;
                    self.link = Some(link);
                }
                Ok(reply) => {
                    self.link = Some(link);
                    return reply.map_err(|code| exception(unit, block, code));
                }
                Err(failure) => {
                    if self.endpoint.is_rtu && self.overdue.insert(unit) {
                        link.await_silence(timing.timeout).await;
                    }
                    match failure {
                        Failure::Closed if link.requests == 1 => break,
                        Failure::Closed => self.is_one_shot = link.requests == 2,
                        Failure::Other(error) => return Err(error),
                    }
                }
            }
        }
        Err(no_response(unit))
    }

    /// An open link on which the pause has passed.
    async fn idle_link(&mut self, unit: u8, timing: Timing) -> Result<Link, ReadError> {
        let needs_silence = self.endpoint.is_rtu || !timing.pause.is_zero();
        let kept = self.link.take().filter(|_| !self.is_one_shot);
        if let Some(mut link) = kept
            && (!needs_silence || link.socket.drain(timing.pause).await)
        {
            return Ok(link);
        }
        let Endpoint { address, is_rtu } = &self.endpoint;
        let connecting = tokio::time::timeout(timing.timeout, (self.dial)(address.clone()));
        let socket = connecting.await.map_err(|_| no_response(unit))?;
        let mut socket = socket.map_err(|cause| ReadError::Failed(Fault::cannot_connect(address, &cause)))?;
        socket.drain(timing.pause).await;
        let client = if *is_rtu { rtu::attach(socket.clone()) } else { tcp::attach(socket.clone()) };
        Ok(Link { socket, client, requests: 0 })
    }
}

/// One TCP connection.
struct Link {
    socket: Socket,
    client: Context,
    requests: u64,
}

impl Link {
    async fn await_silence(&mut self, silence: Duration) {
        if !self.socket.drain(silence).await {
            tokio::time::sleep(silence).await;
        }
    }

    async fn call(&mut self, unit: u8, block: Block) -> Result<Reply, Failure> {
        self.requests += 1;
        self.client.set_slave(Slave(unit));
        let request = match block.table {
            Table::Coil => Request::ReadCoils,
            Table::Discrete => Request::ReadDiscreteInputs,
            Table::Holding => Request::ReadHoldingRegisters,
            Table::Input => Request::ReadInputRegisters,
        }(block.address, block.count);
        let count = usize::from(block.count);
        match self.client.call(request).await {
            Ok(Ok(Response::ReadCoils(bits) | Response::ReadDiscreteInputs(bits))) if bits.len() >= count => {
                Ok(Ok(bits[..count].iter().map(|bit| u16::from(*bit)).collect()))
            }
            Ok(Ok(Response::ReadHoldingRegisters(words) | Response::ReadInputRegisters(words)))
                if words.len() == count =>
            {
                Ok(Ok(words))
            }
            Ok(Err(code)) => Ok(Err(code)),
            Ok(Ok(_)) => {
                Err(Failure::Other(bad_response(msg!("agent-modbus-length", "it has the wrong length"))))
            }
            Err(tokio_modbus::Error::Transport(error)) if error.kind() != std::io::ErrorKind::InvalidData => {
                Err(Failure::Closed)
            }
            Err(error) => Err(Failure::Other(bad_response(Message::verbatim(error.to_string())))),
        }
    }
}
