//! Sockets of the simulated network, as tonic wants them.
//!
//! A socket holds back what it receives until its [`link`] would have carried it.

use crate::frames::{Frames, PACKET_BYTES};
use crate::link;
use futures::stream::{self, Stream};
use hyper_util::rt::TokioIo;
use millpool_scheduler_consensus::limits;
use prost::bytes::Bytes;
use std::collections::VecDeque;
use std::io;
use std::net::{IpAddr, Ipv4Addr};
use std::pin::Pin;
use std::task::{Context, Poll, ready};
use std::time::Duration;
use tokio::io::{AsyncRead, AsyncWrite, ReadBuf};
use tokio::time::{Instant, Sleep};
use tonic::transport::server::Connected;
use tonic::transport::{Channel, Endpoint, Uri};
use turmoil::net::{TcpListener, TcpStream};

/// Where every coordinator listens for clients.
pub const PUBLIC_PORT: u16 = 7400;
/// Where every coordinator listens for its peers.
pub const PEER_PORT: u16 = 7401;

/// One end of a connection.
pub struct Socket {
    stream: TcpStream,
    /// The link on which it receives.
    ends: link::Ends,
    frames: Frames,
    under_way: VecDeque<Packet>,
    /// Whether the stream's end or failure is among the packets.
    has_ended: bool,
    arrival: Pin<Box<Sleep>>,
}

struct Packet {
    arrives_at: Instant,
    /// Empty at the end of the stream.
    content: Result<Bytes, io::ErrorKind>,
}

impl Socket {
    fn new(stream: TcpStream) -> io::Result<Self> {
        let ends = (stream.peer_addr()?.ip(), stream.local_addr()?.ip());
        let arrival = Box::pin(tokio::time::sleep(Duration::ZERO));
        Ok(Self {
            stream,
            ends,
            frames: Frames::default(),
            under_way: VecDeque::new(),
            has_ended: false,
            arrival,
        })
    }

    /// Puts all that the peer has sent on the link.
    fn queue_packets(&mut self, cx: &mut Context<'_>) {
        let mut space = [0; PACKET_BYTES];

        while !self.has_ended {
            let mut packet = ReadBuf::new(&mut space);
            let Poll::Ready(read) = Pin::new(&mut self.stream).poll_read(cx, &mut packet) else { return };
            let bytes = packet.filled();
            self.has_ended = bytes.is_empty();

            for piece in self.frames.push(bytes) {
                self.queue(Ok(piece.bytes), piece.link_bytes);
            }

            if self.has_ended {
                let end = read.map(|()| Bytes::new()).map_err(|error| error.kind());
                self.queue(end, 0);
            }
        }
    }

    fn queue(&mut self, content: Result<Bytes, io::ErrorKind>, link_bytes: usize) {
        let now = turmoil::sim_elapsed().expect("only a host has sockets");
        let takes = link::carry(self.ends, link_bytes, now) - now;
        self.under_way.push_back(Packet { arrives_at: Instant::now() + takes, content });
    }

    fn poll_packet(&mut self, cx: &mut Context<'_>, buf: &mut ReadBuf<'_>) -> Poll<io::Result<()>> {
        self.queue_packets(cx);
        let Some(packet) = self.under_way.front_mut() else { return Poll::Pending };

        if packet.arrives_at > Instant::now() {
            self.arrival.as_mut().reset(packet.arrives_at);
            ready!(self.arrival.as_mut().poll(cx));
        }

        // The end of the stream stays in the queue, for every later read.
        let bytes = packet.content.as_mut().map_err(|kind| io::Error::from(*kind))?;
        let is_end = bytes.is_empty();
        buf.put_slice(&bytes.split_to(bytes.len().min(buf.remaining())));

        if bytes.is_empty() && !is_end {
            self.under_way.pop_front();
        }
        Poll::Ready(Ok(()))
    }
}

impl Connected for Socket {
    type ConnectInfo = ();

    fn connect_info(&self) {}
}

impl AsyncRead for Socket {
    fn poll_read(
        mut self: Pin<&mut Self>,
        cx: &mut Context<'_>,
        buf: &mut ReadBuf<'_>,
    ) -> Poll<io::Result<()>> {
        if link::is_shaped() {
            self.poll_packet(cx, buf)
        } else {
            Pin::new(&mut self.stream).poll_read(cx, buf)
        }
    }
}

impl AsyncWrite for Socket {
    fn poll_write(mut self: Pin<&mut Self>, cx: &mut Context<'_>, buf: &[u8]) -> Poll<io::Result<usize>> {
        Pin::new(&mut self.stream).poll_write(cx, buf)
    }

    fn poll_flush(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.stream).poll_flush(cx)
    }

    fn poll_shutdown(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.stream).poll_shutdown(cx)
    }
}

/// Listens on a port of the host that calls.
pub async fn listen(port: u16) -> io::Result<impl Stream<Item = io::Result<Socket>>> {
    let listener = TcpListener::bind((IpAddr::from(Ipv4Addr::UNSPECIFIED), port)).await?;
    Ok(stream::unfold(listener, |listener| async {
        let accepted = listener.accept().await.and_then(|(stream, _)| Socket::new(stream));
        Some((accepted, listener))
    }))
}

/// A channel over the simulated network to whom an endpoint names.
pub fn dial(endpoint: &Endpoint) -> Channel {
    timeless(endpoint.clone()).connect_with_connector_lazy(tower::service_fn(to_socket))
}

/// The same, once it is connected.
pub async fn connect(endpoint: Endpoint) -> Result<Channel, tonic::transport::Error> {
    timeless(endpoint).connect_with_connector(tower::service_fn(to_socket)).await
}

/// HTTP/2 forgets a stream that was reset after a second on the wall's clock, which no seed decides.
fn timeless(endpoint: Endpoint) -> Endpoint {
    endpoint.http2_reset_stream_duration(Duration::MAX)
}

/// With a deadline of its own, as real connections have: by its error it is known that nothing was sent.
async fn to_socket(uri: Uri) -> io::Result<TokioIo<Socket>> {
    let (host, port) = (uri.host().unwrap_or_default(), uri.port_u16().unwrap_or_default());
    let connected = tokio::time::timeout(limits::CONNECT_DEADLINE, TcpStream::connect((host, port))).await;
    connected.map_err(|_| io::Error::from(io::ErrorKind::TimedOut))?.and_then(Socket::new).map(TokioIo::new)
}

/// A client's channel to a coordinator's public listener.
pub fn client_channel(host: &str) -> anyhow::Result<Channel> {
    // Shorter than on the real network: a lost segment is never sent again here, so that the keep-alive is all that
    // finds a dead connection.
    let endpoint = Endpoint::from_shared(format!("http://{host}:{PUBLIC_PORT}"))?
        .http2_keep_alive_interval(Duration::from_secs(1))
        .keep_alive_timeout(Duration::from_secs(1))
        .keep_alive_while_idle(true);
    Ok(dial(&endpoint))
}
