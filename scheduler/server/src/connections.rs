//! Connection limits and idle timeouts. Each connection takes a file descriptor and needs no token, and a node with no
//! descriptor left for its next snapshot would stop.

use axum::serve::Listener;
use futures::stream::BoxStream;
use futures::{Stream, StreamExt as _};
use rustix::process::{Resource, getrlimit};
use std::future::Future as _;
use std::io::{self, IoSlice};
use std::pin::Pin;
use std::sync::{Arc, Weak};
use std::task::{Context, Poll};
use std::time::Duration;
use tokio::io::{AsyncRead, AsyncWrite, ReadBuf};
use tokio::net::TcpStream;
use tokio::sync::{OwnedSemaphorePermit, Semaphore};
use tokio::time::{Instant, Sleep};
use tonic::transport::server::{Connected, TcpConnectInfo, TcpIncoming};

/// Where nothing limits the descriptors.
const UNLIMITED: u64 = 65_536;
/// Whoever speaks HTTP/2 answers a sign of life every 10 s; whoever reads metrics connects again.
const SILENCE_MAX: Duration = Duration::from_secs(60);
/// How long nobody else is let in over HTTP/1 after a connection that could not be taken.
const ACCEPT_PAUSE: Duration = Duration::from_secs(1);

/// Who comes in, by the name of his meter, and his share of the file descriptors that the process may have: one in so many.
pub(crate) struct Share(&'static str, u64);

/// Clients and plants' agents.
pub(crate) const CLIENTS: Share = Share("millpool_connections", 2);
/// Other coordinators.
pub(crate) const PEERS: Share = Share("millpool_peer_connections", 8);
/// Those who read metrics and health.
pub(crate) const READERS: Share = Share("millpool_http_connections", 32);

/// Browsers and HTTP clients.
pub(crate) const WEB: Share = Share("millpool_web_connections", 4);
/// An ACME authority's validation, and browsers on port 80.
pub(crate) const CHALLENGES: Share = Share("millpool_acme_connections", 32);

/// What comes in, at most its share at once: who comes then waits until somebody leaves.
pub(crate) fn limited(incoming: TcpIncoming, share: Share) -> impl Stream<Item = io::Result<Connection>> {
    let Share(meter, part) = share;
    let most = getrlimit(Resource::Nofile).current.unwrap_or(UNLIMITED) / part;
    metrics::gauge!("millpool_limit", "of" => meter).set(most as f64);
    at_most(incoming, most as usize, meter)
}

fn at_most(
    incoming: TcpIncoming,
    most: usize,
    meter: &'static str,
) -> impl Stream<Item = io::Result<Connection>> {
    let places = Arc::new(Semaphore::new(most));
    incoming.then(move |stream| {
        let places = places.clone();
        async move {
            let place = places.acquire_owned().await.map_err(io::Error::other)?;
            let stream = stream?;
            metrics::gauge!(meter).increment(1);
            let (heard, silence) = (Instant::now(), Box::pin(tokio::time::sleep(SILENCE_MAX)));
            Ok(Connection {
                stream,
                heard,
                silence,
                meter,
                writes_count: false,
                busy: Arc::default(),
                _place: place,
            })
        }
    })
}

/// What comes in, at most its share at once, as axum takes it.
pub(crate) struct Http(BoxStream<'static, io::Result<Connection>>);

impl Http {
    /// The same as [`limited`].
    pub(crate) fn limited(incoming: TcpIncoming, share: Share) -> Self {
        Self(limited(incoming, share).boxed())
    }
}

impl Listener for Http {
    type Io = Connection;
    /// Nobody asks where a reader is.
    type Addr = ();

    async fn accept(&mut self) -> (Connection, ()) {
        loop {
            if let Some(Ok(connection)) = self.0.next().await {
                return (connection, ());
            }
            tokio::time::sleep(ACCEPT_PAUSE).await;
        }
    }

    fn local_addr(&self) -> io::Result<()> {
        Ok(())
    }
}

/// A connection, with its place.
pub(crate) struct Connection {
    stream: TcpStream,
    heard: Instant,
    silence: Pin<Box<Sleep>>,
    meter: &'static str,
    writes_count: bool,
    busy: Arc<()>,
    _place: OwnedSemaphorePermit,
}

impl Connection {
    /// Counts successful writes as activity too: an HTTP/1.1 client sends nothing during a watch or a download.
    pub(crate) fn kept_alive_by_writes(mut self) -> Self {
        self.writes_count = true;
        self
    }

    /// The idle timeout is suspended while anyone holds a strong reference to this: a client sends nothing while it waits for a response.
    pub(crate) fn busy(&self) -> Weak<()> {
        Arc::downgrade(&self.busy)
    }

    fn wrote(&mut self, written: Poll<io::Result<usize>>) -> Poll<io::Result<usize>> {
        if self.writes_count && written.is_ready() {
            self.heard = Instant::now();
        }
        written
    }

    /// Ready once nothing was heard for too long.
    fn poll_silence(&mut self, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        while self.silence.as_mut().poll(cx).is_ready() {
            if Arc::strong_count(&self.busy) > 1 {
                self.heard = Instant::now();
            }
            let until = self.heard + SILENCE_MAX;
            if until <= Instant::now() {
                return Poll::Ready(Err(io::ErrorKind::TimedOut.into()));
            }
            self.silence.as_mut().reset(until);
        }
        Poll::Pending
    }
}

impl Drop for Connection {
    fn drop(&mut self) {
        metrics::gauge!(self.meter).decrement(1);
    }
}

impl Connected for Connection {
    type ConnectInfo = TcpConnectInfo;

    fn connect_info(&self) -> TcpConnectInfo {
        self.stream.connect_info()
    }
}

impl AsyncRead for Connection {
    fn poll_read(
        mut self: Pin<&mut Self>,
        cx: &mut Context<'_>,
        to: &mut ReadBuf<'_>,
    ) -> Poll<io::Result<()>> {
        let read = Pin::new(&mut self.stream).poll_read(cx, to);
        if read.is_pending() {
            return self.poll_silence(cx);
        }
        self.heard = Instant::now();
        read
    }
}

impl AsyncWrite for Connection {
    fn poll_write(mut self: Pin<&mut Self>, cx: &mut Context<'_>, from: &[u8]) -> Poll<io::Result<usize>> {
        let written = Pin::new(&mut self.stream).poll_write(cx, from);
        self.wrote(written)
    }

    fn poll_write_vectored(
        mut self: Pin<&mut Self>,
        cx: &mut Context<'_>,
        from: &[IoSlice<'_>],
    ) -> Poll<io::Result<usize>> {
        let written = Pin::new(&mut self.stream).poll_write_vectored(cx, from);
        self.wrote(written)
    }

    fn is_write_vectored(&self) -> bool {
        self.stream.is_write_vectored()
    }

    fn poll_flush(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.stream).poll_flush(cx)
    }

    fn poll_shutdown(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.stream).poll_shutdown(cx)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use tokio::io::AsyncReadExt as _;
    use tokio::net::TcpListener;

    #[tokio::test]
    async fn one_too_many_waits_until_somebody_leaves() {
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let address = listener.local_addr().unwrap();
        let mut incoming = std::pin::pin!(at_most(TcpIncoming::from(listener), 2, "connections"));
        let clients = [address; 3].map(|address| async move { TcpStream::connect(address).await.unwrap() });
        let _clients = futures::future::join_all(clients).await;
        let (first, _second) = (incoming.next().await, incoming.next().await);
        assert!(tokio::time::timeout(Duration::from_millis(50), incoming.next()).await.is_err());
        drop(first);
        assert!(incoming.next().await.is_some_and(|third| third.is_ok()));
    }

    #[tokio::test]
    async fn whoever_reads_metrics_waits_as_others_do() {
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let address = listener.local_addr().unwrap();
        let mut http = Http(at_most(TcpIncoming::from(listener), 1, "connections").boxed());
        let _clients =
            [TcpStream::connect(address).await.unwrap(), TcpStream::connect(address).await.unwrap()];
        let first = http.accept().await;
        assert!(tokio::time::timeout(Duration::from_millis(50), http.accept()).await.is_err());
        drop(first);
        http.accept().await;
    }

    #[tokio::test(start_paused = true)]
    async fn a_connection_is_not_idle_during_a_request() {
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let _client = TcpStream::connect(listener.local_addr().unwrap()).await.unwrap();
        let mut incoming = std::pin::pin!(at_most(TcpIncoming::from(listener), 1, "connections"));
        let mut connection = incoming.next().await.unwrap().unwrap();
        let request = connection.busy().upgrade();
        assert!(tokio::time::timeout(10 * SILENCE_MAX, connection.read_u8()).await.is_err());
        drop(request);
        assert_eq!(connection.read_u8().await.unwrap_err().kind(), io::ErrorKind::TimedOut);
    }

    #[tokio::test(start_paused = true)]
    async fn who_says_nothing_is_hung_up_on() {
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let address = listener.local_addr().unwrap();
        let mut incoming = std::pin::pin!(at_most(TcpIncoming::from(listener), 2, "connections"));
        let _client = TcpStream::connect(address).await.unwrap();
        let mut connection = incoming.next().await.unwrap().unwrap();
        let begun = Instant::now();
        let read = connection.read_u8().await;
        assert_eq!((read.unwrap_err().kind(), begun.elapsed()), (io::ErrorKind::TimedOut, SILENCE_MAX));
    }
}
