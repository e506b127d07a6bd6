//! A connection to a peer, which sends no faster than the link carries.
//!
//! Request bodies leave in pieces, as the [`Window`] allows. HTTP/2 does not tell a sender what has
//! arrived, so a probe follows the pieces on the same connection. The peer answers it without
//! its disk.

use super::window::{PIECE_BYTES_MIN, Window};
use crate::limits;
use crate::progress::Progress;
use bytes::Bytes;
use futures::future::BoxFuture;
use http_body::Frame;
use http_body_util::{BodyExt as _, StreamBody};
use millpool_proto::encoded::EncodedCodec;
use millpool_proto::v1::peer_service_client::PeerServiceClient;
use std::error::Error as _;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::task::{Context, Poll};
use tokio::sync::{Notify, oneshot};
use tokio::time::Instant;
use tonic::Status;
use tonic::body::Body;
use tonic::client::Grpc;
use tonic::codegen::http::uri::PathAndQuery;
use tonic::codegen::http::{Request, Response};
use tonic::transport::{Channel, Error};
use tower::Service;

const PROBE_PATH: &str = "/millpool.v1.PeerService/StateHash";

/// The client for one call.
pub(super) type PeerClient = PeerServiceClient<Paced>;

/// Resolves once a probe has been passed to the connection, or has failed.
type Departure = oneshot::Receiver<()>;

/// A channel, and what is in flight on it.
pub(super) struct Connection {
    pub(super) channel: Channel,
    window: Mutex<Window>,
    /// Bodies take turns piece by piece, so that a large one does not hold up the others.
    turn: tokio::sync::Mutex<Option<Departure>>,
    /// Wakes the body whose turn it is.
    freed: Notify,
}

impl Connection {
    pub(super) fn new(channel: Channel) -> Self {
        Self { channel, window: Mutex::new(Window::new()), turn: Default::default(), freed: Notify::new() }
    }

    /// A client that reports to `progress`.
    pub(super) fn client(self: &Arc<Self>, progress: &Progress) -> PeerClient {
        let paced =
            Paced { channel: self.channel.clone(), connection: self.clone(), progress: progress.clone() };

        PeerServiceClient::new(paced)
            .max_decoding_message_size(limits::PEER_MESSAGE_BYTES_MAX)
            .max_encoding_message_size(limits::PEER_REQUEST_BYTES_MAX)
    }

    /// Waits for room, and returns how many of `wanted` bytes may leave.
    ///
    /// Only a piece that had to wait is progress. Any other shows nothing about the peer.
    async fn admit(self: &Arc<Self>, wanted: usize, progress: &Progress) -> usize {
        let mut had_to_wait = self.window().is_full();
        let mut last_probe = self.turn.lock().await;

        loop {
            // Otherwise all probes would follow the last piece, and the link would idle between bursts.
            if let Some(departure) = last_probe.take() {
                let _ = departure.await;
            }

            let bytes = self.window().take(wanted);
            *last_probe = self.start_probe();

            if bytes > 0 {
                if had_to_wait {
                    progress.advance(bytes);
                }
                return bytes;
            }

            had_to_wait = true;
            self.freed.notified().await;
        }
    }

    /// Starts a probe if one is due.
    fn start_probe(self: &Arc<Self>) -> Option<Departure> {
        let probe = self.window().next_probe(Instant::now())?;
        let (departed, departure) = oneshot::channel();

        let this = self.clone();
        tokio::spawn(async move {
            match ask(this.channel.clone(), departed).await {
                Err(status) if status.source().is_some() => this.window().lose(&probe),
                // The peer refuses the empty request, which is a response too.
                _ => this.window().acknowledge(&probe, Instant::now()),
            }
            this.freed.notify_one();
        });
        Some(departure)
    }

    fn window(&self) -> MutexGuard<'_, Window> {
        self.window.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

/// Makes a probe's call. The connection's pings end the wait for a frozen peer.
async fn ask(channel: Channel, departed: oneshot::Sender<()>) -> Result<(), Status> {
    let empty_request = futures::stream::once(async move {
        let _ = departed.send(());
        Bytes::new()
    });

    let mut grpc = Grpc::new(channel);
    grpc.ready().await.map_err(|error| Status::from_error(error.into()))?;

    let path = PathAndQuery::from_static(PROBE_PATH);
    grpc.client_streaming(tonic::Request::new(empty_request), path, EncodedCodec).await.map(drop)
}

/// The transport of one call: it paces the request, and reports both directions' progress.
pub(super) struct Paced {
    channel: Channel,
    connection: Arc<Connection>,
    progress: Progress,
}

impl Service<Request<Body>> for Paced {
    type Response = Response<Body>;
    type Error = Error;
    type Future = BoxFuture<'static, Result<Response<Body>, Error>>;

    fn poll_ready(&mut self, context: &mut Context<'_>) -> Poll<Result<(), Error>> {
        self.channel.poll_ready(context)
    }

    fn call(&mut self, request: Request<Body>) -> Self::Future {
        let request = request.map(|body| paced(body, self.connection.clone(), self.progress.clone()));
        let response = self.channel.call(request);

        let progress = self.progress.clone();
        Box::pin(async move { Ok(response.await?.map(|body| counted(body, progress))) })
    }
}

fn paced(body: Body, connection: Arc<Connection>, progress: Progress) -> Body {
    let pieces = Pieces { body, rest: Bytes::new(), has_begun: false, connection, progress };
    Body::new(StreamBody::new(futures::stream::try_unfold(pieces, Pieces::next)))
}

fn counted(body: Body, progress: Progress) -> Body {
    Body::new(body.map_frame(move |frame| {
        progress.advance(frame.data_ref().map_or(0, Bytes::len));
        frame
    }))
}

/// A request's body, cut to fit the window.
struct Pieces {
    body: Body,
    /// Read from the body, and not yet sent.
    rest: Bytes,
    has_begun: bool,
    connection: Arc<Connection>,
    progress: Progress,
}

impl Pieces {
    async fn next(mut self) -> Result<Option<(Frame<Bytes>, Self)>, Status> {
        while self.rest.is_empty() {
            let Some(frame) = self.body.frame().await.transpose()? else { return Ok(None) };
            match frame.into_data() {
                Ok(data) => self.rest = data,
                Err(trailers) => return Ok(Some((trailers, self))),
            }
        }

        // Votes, heartbeats and other small requests never wait.
        let is_small_request = !self.has_begun && self.rest.len() < PIECE_BYTES_MIN;
        self.has_begun = true;

        let wanted = self.rest.len();
        let bytes =
            if is_small_request { wanted } else { self.connection.admit(wanted, &self.progress).await };
        Ok(Some((Frame::data(self.rest.split_to(bytes)), self)))
    }
}
