//! gRPC framing for the rows of `operations.rs`.

use super::{Core, MESSAGE_BYTES_READ_MAX, bytes_read_max};
use bytes::Bytes;
use futures::future::BoxFuture;
use millpool_proto::encoded::{self, EncodedCodec};
use prost::Message;
use std::sync::Arc;
use tonic::codec::{BufferSettings, Codec};
use tonic::server::Grpc;
use tonic::service::Routes;
use tonic::{Request, Response, Status};
use tonic_prost::{ProstCodec, ProstDecoder, ProstEncoder};

/// The size that a stream's send buffer starts with. It grows with the messages.
const SEND_BUFFER_BYTES: usize = 512;
/// Messages that are ready together are sent in chunks of this size, which is tonic's default.
const SEND_CHUNK_BYTES: usize = 32 * 1024;

type HttpRequest = axum::extract::Request;
type HttpResponse = BoxFuture<'static, axum::http::Response<tonic::body::Body>>;

/// Serves one RPC's HTTP/2 request.
pub(super) type Endpoint = fn(Arc<Core>, HttpRequest) -> HttpResponse;
type Responding<'a, T> = BoxFuture<'a, Result<Response<T>, Status>>;
/// Starts a unary RPC on encoded messages.
type EncodedHandler = fn(&Core, Request<Bytes>) -> Result<Responding<'_, Bytes>, Status>;

/// Protobuf for streams. Most are idle, and tonic's codec would hold 8 KiB for each.
#[derive(Default)]
pub(super) struct StreamCodec<A, Q>(ProstCodec<A, Q>);

impl<A: Message + 'static, Q: Message + Default + 'static> Codec for StreamCodec<A, Q> {
    type Encode = A;
    type Decode = Q;
    type Encoder = ProstEncoder<A>;
    type Decoder = ProstDecoder<Q>;

    fn encoder(&mut self) -> Self::Encoder {
        ProstEncoder::new(BufferSettings::new(SEND_BUFFER_BYTES, SEND_CHUNK_BYTES))
    }

    fn decoder(&mut self) -> Self::Decoder {
        self.0.decoder()
    }
}

pub(super) fn decode_request<T: Message + Default>(request: Request<Bytes>) -> Result<Request<T>, Status> {
    let (metadata, extensions, bytes) = request.into_parts();
    Ok(Request::from_parts(metadata, extensions, encoded::decode(bytes)?))
}

/// This future must not hold the `Core`: to box one that does, rustc walks every type of the state, once for each RPC.
pub(super) fn encode_response<T: Message + 'static>(response: Responding<'_, T>) -> Responding<'_, Bytes> {
    Box::pin(async move { Ok(response.await?.map(|message| message.encode_to_vec().into())) })
}

pub(super) fn grpc<C: Codec>(codec: C) -> Grpc<C> {
    Grpc::new(codec).max_decoding_message_size(MESSAGE_BYTES_READ_MAX)
}

pub(super) fn unary(core: Arc<Core>, request: HttpRequest, handler: EncodedHandler) -> HttpResponse {
    let service = tower::service_fn(move |request| {
        let core = core.clone();
        async move { handler(&core, request)?.await }
    });

    let mut grpc = grpc(EncodedCodec).max_decoding_message_size(bytes_read_max(request.uri().path()));
    Box::pin(async move { grpc.unary(service, request).await })
}

pub(super) fn add_routes(routes: Routes, core: &Core, endpoints: &[(&str, Endpoint)]) -> Routes {
    let (mut router, core) = (routes.into_axum_router(), Arc::new(core.clone()));
    for &(path, endpoint) in endpoints {
        let core = core.clone();
        router = router.route(path, axum::routing::any(move |request| endpoint(core, request)));
    }
    router.into()
}
