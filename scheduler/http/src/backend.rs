//! Calls to this node's gRPC services, without a socket.

use crate::error::internal;
use bytes::Bytes;
use millpool_proto::{encoded::EncodedCodec, v1};
use prost::Message;
use tonic::client::Grpc;
use tonic::codegen::http::uri::PathAndQuery;
use tonic::metadata::MetadataMap;
use tonic::service::Routes;
use tonic::{Extensions, Request, Status, Streaming};

pub(crate) struct Backend(pub(crate) Routes);

impl Backend {
    /// Sends one encoded request, and returns the encoded responses.
    pub(crate) async fn stream(
        &self,
        path: &'static str,
        metadata: &MetadataMap,
        request: Bytes,
    ) -> Result<Streaming<Bytes>, Status> {
        let mut client = Grpc::new(self.0.clone()).max_decoding_message_size(usize::MAX);
        client.ready().await.map_err(internal)?;
        let request = Request::from_parts(metadata.clone(), Extensions::new(), request);
        Ok(client
            .server_streaming(request, PathAndQuery::from_static(path), EncodedCodec)
            .await?
            .into_inner())
    }

    /// The same for a unary RPC.
    pub(crate) async fn unary(
        &self,
        path: &'static str,
        metadata: &MetadataMap,
        request: Bytes,
    ) -> Result<Bytes, Status> {
        let mut responses = self.stream(path, metadata, request).await?;
        let response = responses.message().await?.ok_or_else(|| internal("the service gave no response"))?;
        responses.trailers().await.map(|_| response)
    }

    /// The same with typed messages.
    pub(crate) async fn call<A: Message + Default>(
        &self,
        path: &'static str,
        metadata: &MetadataMap,
        request: impl Message,
    ) -> Result<A, Status> {
        let response = self.unary(path, metadata, request.encode_to_vec().into()).await?;
        A::decode(response).map_err(internal)
    }

    /// Every item of a paged list. `split` takes a response apart into its items and the next page's token.
    pub(crate) async fn all<Q: Message, A: Message + Default, T>(
        &self,
        path: &'static str,
        metadata: &MetadataMap,
        request: impl Fn(Option<v1::Page>) -> Q,
        split: fn(A) -> (Vec<T>, String),
    ) -> Result<Vec<T>, Status> {
        let (mut all, mut token) = (Vec::new(), String::new());
        loop {
            let (items, next) =
                split(self.call(path, metadata, request(Some(v1::Page { size: 1000, token }))).await?);
            all.extend(items);
            if next.is_empty() {
                return Ok(all);
            }
            token = next;
        }
    }
}
