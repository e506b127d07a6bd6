//! Serving connections: TLS, HTTP/1.1 and HTTP/2.

use crate::proxies::Peer;
use axum::Router;
use axum::http::Request;
use futures::StreamExt as _;
use futures::stream::BoxStream;
use hyper::body::Incoming;
use hyper_util::rt::{TokioExecutor, TokioIo, TokioTimer};
use hyper_util::server::conn::auto::Builder;
use rustls::ServerConfig;
use std::net::IpAddr;
use std::sync::{Arc, Weak};
use std::time::Duration;
use tokio::io::{AsyncRead, AsyncWrite};
use tokio::sync::watch;
use tokio::task::JoinSet;
use tokio_rustls::TlsAcceptor;
use tower::ServiceExt as _;

const HANDSHAKE_TIMEOUT: Duration = Duration::from_secs(10);
const HEADER_TIMEOUT: Duration = Duration::from_secs(30);
/// Bytes of one HTTP/2 request in flight. An upload that waits for its turn keeps that many unread.
const REQUEST_WINDOW_BYTES: u32 = 128 << 10;
/// Enough for 31 waiting uploads to leave room for the running ones.
const CONNECTION_WINDOW_BYTES: u32 = 32 * REQUEST_WINDOW_BYTES;

/// A connection.
pub trait Io: AsyncRead + AsyncWrite + Send + Unpin {}
impl<T: AsyncRead + AsyncWrite + Send + Unpin> Io for T {}

/// An accepted connection.
pub struct Accepted {
    io: Box<dyn Io>,
    peer: IpAddr,
    busy: Weak<()>,
}

impl Accepted {
    /// Each request holds a strong reference to `busy` until its response begins, so that `io` can suspend its idle timeout.
    pub fn new(io: Box<dyn Io>, peer: IpAddr, busy: Weak<()>) -> Self {
        Accepted { io, peer, busy }
    }
}

/// Serves `router` until `stop` is true, and then lets open requests end.
pub async fn serve(
    router: Router,
    mut incoming: BoxStream<'static, Accepted>,
    tls: Option<Arc<ServerConfig>>,
    stop: watch::Receiver<bool>,
) {
    let mut connections = JoinSet::new();
    loop {
        tokio::select! {
            Some(accepted) = incoming.next() => {
                connections.spawn(connection(router.clone(), accepted, tls.clone(), stop.clone()));
            }
            Some(_) = connections.join_next() => {}
            () = stopped(stop.clone()) => break,
        }
    }
    drop(incoming);
    while connections.join_next().await.is_some() {}
}

async fn stopped(mut stop: watch::Receiver<bool>) {
    let _ = stop.wait_for(|stopping| *stopping).await;
}

async fn connection(
    router: Router,
    Accepted { mut io, peer, busy }: Accepted,
    tls: Option<Arc<ServerConfig>>,
    stop: watch::Receiver<bool>,
) {
    if let Some(tls) = tls {
        let Ok(Ok(secured)) =
            tokio::time::timeout(HANDSHAKE_TIMEOUT, TlsAcceptor::from(tls).accept(io)).await
        else {
            return;
        };
        io = Box::new(secured);
    }
    let service = hyper::service::service_fn(move |mut request: Request<Incoming>| {
        request.extensions_mut().insert(Peer(peer));
        let (busy, response) = (busy.upgrade(), router.clone().oneshot(request));
        async move {
            let _busy = busy;
            response.await
        }
    });
    let mut builder = Builder::new(TokioExecutor::new());
    builder.http1().timer(TokioTimer::new()).header_read_timeout(HEADER_TIMEOUT).max_buf_size(64 << 10);
    builder
        .http2()
        .timer(TokioTimer::new())
        .max_concurrent_streams(100)
        .initial_stream_window_size(REQUEST_WINDOW_BYTES)
        .initial_connection_window_size(CONNECTION_WINDOW_BYTES);
    let mut served = std::pin::pin!(builder.serve_connection(TokioIo::new(io), service));
    tokio::select! {
        _ = served.as_mut() => return,
        () = stopped(stop) => served.as_mut().graceful_shutdown(),
    }
    let _ = served.await;
}

#[cfg(test)]
mod tests {
    use super::*;
    use axum::body::Body;
    use axum::routing::post;
    use bytes::Bytes;
    use hyper::client::conn::http2;

    #[tokio::test(start_paused = true)]
    async fn uploads_that_wait_do_not_block_their_connection() {
        let wait = |body: Body| async move {
            let _unread = body;
            std::future::pending::<()>().await;
        };
        let router = Router::new().route("/wait", post(wait)).route("/read", post(|_: Bytes| async {}));

        let (near, far) = tokio::io::duplex(64 << 10);
        let (_running, stop) = watch::channel(false);
        let accepted = Accepted::new(Box::new(far), IpAddr::from([127, 0, 0, 1]), Weak::new());
        tokio::spawn(connection(router, accepted, None, stop));

        let (mut client, driver) = http2::handshake(TokioExecutor::new(), TokioIo::new(near)).await.unwrap();
        tokio::spawn(driver);
        let mut upload = |path: &str| {
            let request = Request::post(format!("http://node{path}")).body(Body::from(vec![0; 1 << 20]));
            client.send_request(request.unwrap())
        };

        let _waiting: Vec<_> = (0..31).map(|_| upload("/wait")).collect();
        tokio::time::sleep(Duration::from_secs(1)).await;

        let response = tokio::time::timeout(Duration::from_secs(60), upload("/read")).await;
        assert!(response.expect("it is not blocked").unwrap().status().is_success());
    }
}
