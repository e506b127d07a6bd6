//! Sockets of the simulated network, as tonic wants them.

use futures::stream::{self, Stream};
use hyper_util::rt::TokioIo;
use millpool_scheduler::consensus::limits;
use std::io;
use std::net::{IpAddr, Ipv4Addr};
use std::pin::Pin;
use std::task::{Context, Poll};
use std::time::Duration;
use tokio::io::{AsyncRead, AsyncWrite, ReadBuf};
use tonic::transport::server::Connected;
use tonic::transport::{Channel, Endpoint, Uri};
use turmoil::net::{TcpListener, TcpStream};

/// Where every coordinator listens for clients.
pub const PUBLIC_PORT: u16 = 7400;
/// Where every coordinator listens for its peers.
pub const PEER_PORT: u16 = 7401;

/// A connection that a listener has accepted.
pub struct Accepted(TcpStream);

impl Connected for Accepted {
    type ConnectInfo = ();

    fn connect_info(&self) {}
}

impl AsyncRead for Accepted {
    fn poll_read(
        mut self: Pin<&mut Self>,
        cx: &mut Context<'_>,
        buf: &mut ReadBuf<'_>,
    ) -> Poll<io::Result<()>> {
        Pin::new(&mut self.0).poll_read(cx, buf)
    }
}

impl AsyncWrite for Accepted {
    fn poll_write(mut self: Pin<&mut Self>, cx: &mut Context<'_>, buf: &[u8]) -> Poll<io::Result<usize>> {
        Pin::new(&mut self.0).poll_write(cx, buf)
    }

    fn poll_flush(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.0).poll_flush(cx)
    }

    fn poll_shutdown(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.0).poll_shutdown(cx)
    }
}

/// Listens on a port of the host that calls.
pub async fn listen(port: u16) -> io::Result<impl Stream<Item = io::Result<Accepted>>> {
    let listener = TcpListener::bind((IpAddr::from(Ipv4Addr::UNSPECIFIED), port)).await?;
    Ok(stream::unfold(listener, |listener| async {
        let accepted = listener.accept().await.map(|(stream, _)| Accepted(stream));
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
async fn to_socket(uri: Uri) -> io::Result<TokioIo<TcpStream>> {
    let (host, port) = (uri.host().unwrap_or_default(), uri.port_u16().unwrap_or_default());
    let connected = tokio::time::timeout(limits::CONNECT_DEADLINE, TcpStream::connect((host, port))).await;
    connected.map_err(|_| io::Error::from(io::ErrorKind::TimedOut))?.map(TokioIo::new)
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
