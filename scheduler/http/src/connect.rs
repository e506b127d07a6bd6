//! RPCs by the Connect protocol: unary calls and server streams, as JSON or protobuf.

use crate::error::{self, Error, Result};
use crate::json::{self, DESCRIPTORS};
use crate::{Shared, guard};
use axum::body::Body;
use axum::http::{HeaderMap, StatusCode, Uri, header};
use axum::response::IntoResponse as _;
use bytes::{Buf as _, BufMut as _, Bytes, BytesMut};
use futures::{StreamExt as _, stream};
use millpool_scheduler_service::api::{MESSAGE_BYTES_READ_MAX, Operation};
use prost_reflect::{MessageDescriptor, MethodDescriptor};
use serde_json::json;
use std::convert::Infallible;
use std::time::Duration;
use tonic::{Status, Streaming};

/// The flag of the envelope that ends a stream.
const END_OF_STREAM: u8 = 2;

/// The schema of an operation that HTTP serves: one that takes a single request.
pub(crate) fn method(operation: &Operation) -> Option<MethodDescriptor> {
    let (service, name) = operation.path.strip_prefix('/')?.split_once('/')?;
    let method = DESCRIPTORS.get_service_by_name(service)?.methods().find(|method| method.name() == name);
    method.filter(|_| !operation.streams_requests)
}

#[derive(Clone, Copy)]
enum Encoding {
    Json,
    Protobuf,
}

impl Encoding {
    /// The request's encoding and media type, which the response has too.
    fn of(headers: &HeaderMap, is_stream: bool) -> Result<(Self, &'static str)> {
        let [json, protobuf] = match is_stream {
            true => ["application/connect+json", "application/connect+proto"],
            false => ["application/json", "application/proto"],
        };
        let given =
            headers.get(header::CONTENT_TYPE).and_then(|value| value.to_str().ok()).unwrap_or_default();
        match given.split(';').next().unwrap_or_default().trim().to_ascii_lowercase() {
            given if given == json => Ok((Encoding::Json, json)),
            given if given == protobuf => Ok((Encoding::Protobuf, protobuf)),
            _ => Err(Error::invalid("content-type", given, &format!("{json} or {protobuf}"))
                .with_http(StatusCode::UNSUPPORTED_MEDIA_TYPE)),
        }
    }

    fn read(self, message: MessageDescriptor, bytes: Bytes) -> Result<Bytes> {
        match self {
            Encoding::Json => json::to_protobuf(message, &bytes),
            Encoding::Protobuf => Ok(bytes),
        }
    }

    fn write(self, message: MessageDescriptor, bytes: Bytes) -> std::result::Result<Bytes, Status> {
        match self {
            Encoding::Json => json::from_protobuf(message, &bytes),
            Encoding::Protobuf => Ok(bytes),
        }
    }
}

/// `POST /package.Service/Method`.
pub(crate) async fn call(app: Shared, uri: Uri, headers: HeaderMap, body: Body) -> Result {
    let known = Operation::of(uri.path()).and_then(|operation| Some((operation.path, method(operation)?)));
    let (path, method) = known.ok_or_else(|| {
        Error::from(Status::unimplemented("there is no such RPC over HTTP; /openapi.json lists them"))
            .with_http(StatusCode::NOT_FOUND)
    })?;
    let (encoding, media_type) = Encoding::of(&headers, method.is_server_streaming())?;
    let opened = async {
        let metadata = guard::credentials(&app, &headers)?;
        // Before the body is read: only an admitted caller makes the node hold one, and only within its quota.
        let caller = app.core.admit(path, &metadata).await?;
        let expected = json::declared_length(&headers).map_or(usize::MAX, |length| length as usize);
        let _room = app.core.held.of(&caller).room(expected.min(MESSAGE_BYTES_READ_MAX))?;
        let mut request = json::read_body(&headers, body, MESSAGE_BYTES_READ_MAX).await?;
        if method.is_server_streaming() {
            request = open_envelope(request)?;
        }
        Ok::<_, Error>((metadata, encoding.read(method.input(), request)?))
    };
    let opened = opened.await;
    if method.is_server_streaming() {
        let responses = match opened {
            Ok((metadata, request)) => app.backend.stream(path, &metadata, request).await,
            Err(error) => Err(error.status),
        };
        let body = envelopes(responses, encoding, method.output());
        return Ok(([("content-type", media_type), ("x-accel-buffering", "no")], body).into_response());
    }
    let (metadata, request) = opened?;
    let response =
        tokio::time::timeout(timeout(&headers)?, app.backend.unary(path, &metadata, request)).await;
    let late = |_| {
        Status::deadline_exceeded("connect-timeout-ms has passed; repeat a write with the same request id")
    };
    let response = response.map_err(late)??;
    // A whole plan takes a while to translate and compress, and the runtime's threads also serve Raft.
    let written = tokio::task::spawn_blocking(move || {
        encoding.write(method.output(), response).map(|body| json::compressed(&headers, media_type, body))
    });
    Ok(written.await.map_err(|e| Status::internal(e.to_string()))??)
}

fn timeout(headers: &HeaderMap) -> Result<Duration> {
    let Some(given) = headers.get("connect-timeout-ms") else { return Ok(Duration::MAX) };
    let given = given.to_str().unwrap_or_default();
    given
        .parse()
        .map(Duration::from_millis)
        .map_err(|_| Error::invalid("connect-timeout-ms", given, "whole milliseconds"))
}

/// The one message of a stream's request.
fn open_envelope(mut body: Bytes) -> Result<Bytes> {
    let length = body.len();
    match (body.try_get_u8(), body.try_get_u32()) {
        (Ok(0), Ok(declared)) if declared as usize == body.len() => Ok(body),
        _ => Err(Error::invalid(
            "body (bytes)",
            length,
            "one envelope: a zero byte, the length in 4 bytes, and the message",
        )),
    }
}

fn envelope(flags: u8, message: &[u8]) -> Bytes {
    let mut envelope = BytesMut::with_capacity(5 + message.len());
    envelope.put_u8(flags);
    envelope.put_u32(message.len() as u32);
    envelope.put(message);
    envelope.freeze()
}

/// Each response in an envelope, and a last one that says how the stream ended.
fn envelopes(
    responses: std::result::Result<Streaming<Bytes>, Status>,
    encoding: Encoding,
    message: MessageDescriptor,
) -> Body {
    let envelopes = stream::unfold(Some(responses), move |responses| {
        let message = message.clone();
        async move {
            let next = async |mut responses: Streaming<Bytes>| match responses.message().await? {
                Some(bytes) => Ok(Some((encoding.write(message, bytes)?, responses))),
                None => Ok(None),
            };
            let next = match responses? {
                Ok(responses) => next(responses).await,
                Err(status) => Err(status),
            };
            let end = match next {
                Ok(Some((bytes, responses))) => return Some((envelope(0, &bytes), Some(Ok(responses)))),
                Ok(None) => json!({}),
                Err(status) => json!({ "error": error::to_json(&status) }),
            };
            Some((envelope(END_OF_STREAM, end.to_string().as_bytes()), None))
        }
    });
    Body::from_stream(envelopes.map(Ok::<_, Infallible>))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_stream_takes_exactly_one_uncompressed_envelope() {
        let whole = envelope(0, b"{}");
        assert_eq!(open_envelope(whole.clone()).unwrap(), "{}");
        let twice = [whole.clone(), whole.clone()].concat().into();
        for wrong in (0..whole.len()).map(|length| whole.slice(..length)).chain([envelope(1, b"{}"), twice]) {
            assert!(open_envelope(wrong.clone()).is_err(), "{wrong:?}");
        }
    }
}
