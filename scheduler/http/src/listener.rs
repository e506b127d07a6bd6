//! Serving connections: TLS, HTTP/1.1 and HTTP/2.

use crate::{guard, throttle};
use axum::Router;
use axum::http::Request;
use futures::StreamExt as _;
use futures::stream::BoxStream;
use hyper::body::Incoming;
use hyper_util::rt::{TokioExecutor, TokioIo, TokioTimer};
use hyper_util::server::conn::auto::Builder;
use rustls::ServerConfig;
use std::net::IpAddr;
use std::sync::Arc;
use std::time::Duration;
use tokio::io::{AsyncRead, AsyncWrite};
use tokio::sync::watch;
use tokio::task::JoinSet;
use tokio_rustls::TlsAcceptor;
use tower::ServiceExt as _;

const HANDSHAKE_TIMEOUT: Duration = Duration::from_secs(10);
const HEADER_TIMEOUT: Duration = Duration::from_secs(30);

/// A connection.
pub trait Io: AsyncRead + AsyncWrite + Send + Unpin {}
impl<T: AsyncRead + AsyncWrite + Send + Unpin> Io for T {}

/// The address by which a request is throttled.
#[derive(Clone, Copy)]
pub(crate) struct Client(pub(crate) IpAddr);

/// Serves `router` until `stop` is true, and then lets open requests end.
pub async fn serve(
    router: Router,
    mut incoming: BoxStream<'static, (Box<dyn Io>, IpAddr)>,
    tls: Option<Arc<ServerConfig>>,
    stop: watch::Receiver<bool>,
) {
    let mut connections = JoinSet::new();
    loop {
        tokio::select! {
            Some((io, peer)) = incoming.next() => {
                connections.spawn(connection(router.clone(), io, peer, tls.clone(), stop.clone()));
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
    mut io: Box<dyn Io>,
    peer: IpAddr,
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
        // Only a reverse proxy on this machine is believed, and only the address that it has added.
        let forwarded =
            guard::text(request.headers(), "x-forwarded-for").filter(|_| peer.to_canonical().is_loopback());
        let forwarded = forwarded.and_then(|list| list.rsplit(',').next()?.trim().parse().ok());
        request.extensions_mut().insert(Client(throttle::network(forwarded.unwrap_or(peer))));
        router.clone().oneshot(request)
    });
    let mut builder = Builder::new(TokioExecutor::new());
    builder.http1().timer(TokioTimer::new()).header_read_timeout(HEADER_TIMEOUT).max_buf_size(64 << 10);
    builder.http2().timer(TokioTimer::new()).max_concurrent_streams(100);
    let mut served = std::pin::pin!(builder.serve_connection(TokioIo::new(io), service));
    tokio::select! {
        _ = served.as_mut() => return,
        () = stopped(stop) => served.as_mut().graceful_shutdown(),
    }
    let _ = served.await;
}
