//! RPCs by the Connect protocol: unary calls and server streams, as JSON or protobuf.

use crate::error::{self, Error, Result, internal, transport};
use crate::json::{self, DESCRIPTORS};
use crate::transcode::transcode;
use crate::{Shared, guard};
use axum::Extension;
use axum::body::Body;
use axum::http::{HeaderMap, StatusCode, Uri, header};
use axum::response::IntoResponse as _;
use bytes::{Buf as _, BufMut as _, Bytes, BytesMut};
use futures::{StreamExt as _, stream};
use millpool_messages::msg;
use millpool_scheduler_service::api::{
    Exchange, MESSAGE_BYTES_READ_MAX, Operation, bytes_read_max, check_lists,
};
use prost_reflect::{MessageDescriptor, MethodDescriptor};
use serde_json::json;
use std::convert::Infallible;
use std::time::Duration;
use tokio::time::Instant;
use tonic::{Code, Status, Streaming};

/// The flag of an envelope whose message is compressed.
const COMPRESSED: u8 = 1;
/// The flag of the envelope that ends a stream.
const END_OF_STREAM: u8 = 2;
/// A larger request is translated off the runtime's threads, which also serve Raft.
const INLINE_JSON_BYTES_MAX: usize = 16 << 10;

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
            _ => Err(Error::of_field(
                "content-type",
                given,
                msg!("accepted-http-media-type", "{json} or {protobuf}", json, protobuf),
            )
            .with_http(StatusCode::UNSUPPORTED_MEDIA_TYPE)),
        }
    }

    async fn read(self, rpc: &'static str, message: MessageDescriptor, bytes: Bytes) -> Result<Bytes> {
        match self {
            Encoding::Json if bytes.len() > INLINE_JSON_BYTES_MAX => {
                let translated = tokio::task::spawn_blocking(move || translate_large(rpc, message, &bytes));
                translated.await.map_err(internal)?
            }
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

/// Translates a large JSON request. One with a list over its limit is never built as a message: the service gets the bytes that
/// were counted, and refuses them as it does over gRPC.
fn translate_large(rpc: &str, message: MessageDescriptor, json: &[u8]) -> Result<Bytes> {
    match transcode(&message, json) {
        Some(encoded) if check_lists(rpc, &encoded).is_err() => Ok(encoded.into()),
        _ => json::to_protobuf(message, json),
    }
}

/// `POST /package.Service/Method`.
pub(crate) async fn call(
    app: Shared,
    Extension(exchange): Extension<Exchange>,
    uri: Uri,
    headers: HeaderMap,
    body: Body,
) -> Result {
    let known = Operation::of(uri.path()).and_then(|operation| Some((operation.path, method(operation)?)));
    let (path, method) = known.ok_or_else(|| {
        Error::from(transport(
            Code::Unimplemented,
            msg!("http-unknown-rpc", "there is no such RPC over HTTP; /openapi.json lists them"),
        ))
        .with_http(StatusCode::NOT_FOUND)
    })?;
    let (encoding, media_type) = Encoding::of(&headers, method.is_server_streaming())?;
    let opened = async {
        let metadata = guard::credentials(&app, &headers)?;
        // Before the body is read: only an admitted caller makes the node hold one, and only within its quota.
        let caller = app.core.admit(path, &metadata).await?;
        let deadline = Deadline::of(&headers)?;
        let has_gzip_envelope = json::is_gzip(&headers, "connect-content-encoding")?;
        let may_grow = has_gzip_envelope || json::is_gzip(&headers, "content-encoding")?;
        let expected = json::declared_length(&headers)
            .filter(|_| !may_grow)
            .map_or(usize::MAX, |length| length as usize);
        let _room = app.core.held.of(&caller).room(expected.min(bytes_read_max(path)))?;
        let mut request = json::read_body(&headers, body, bytes_read_max(path)).await?;
        if method.is_server_streaming() {
            request = open_envelope(request, has_gzip_envelope).await?;
        }
        Ok::<_, Error>((metadata, encoding.read(path, method.input(), request).await?, deadline))
    };
    let opened = opened.await;
    if method.is_server_streaming() {
        let (responses, deadline) = match opened {
            Ok((metadata, request, deadline)) => {
                (deadline.limit(app.backend.stream(path, &metadata, request)).await, deadline)
            }
            Err(error) => (Err(error.status), Deadline(None)),
        };
        let body = envelopes(responses, encoding, method.output(), deadline, exchange);
        return Ok(([("content-type", media_type), ("x-accel-buffering", "no")], body).into_response());
    }
    let (metadata, request, deadline) = opened?;
    let response = deadline.limit(app.backend.unary(path, &metadata, request)).await?;
    // A whole plan takes a while to translate and compress, and the runtime's threads also serve Raft.
    let written = tokio::task::spawn_blocking(move || {
        encoding.write(method.output(), response).map(|body| json::compressed(&headers, media_type, body))
    });
    Ok(written.await.map_err(internal)??)
}

/// When the client's `connect-timeout-ms` ends a call.
#[derive(Clone, Copy)]
struct Deadline(Option<Instant>);

impl Deadline {
    fn of(headers: &HeaderMap) -> Result<Self> {
        let Some(given) = headers.get("connect-timeout-ms") else { return Ok(Deadline(None)) };
        let given = given.to_str().unwrap_or_default();
        let ms = given.parse().map_err(|_| {
            Error::of_field("connect-timeout-ms", given, msg!("accepted-http-timeout", "whole milliseconds"))
        })?;
        Ok(Deadline(Instant::now().checked_add(Duration::from_millis(ms))))
    }

    async fn limit<T>(
        self,
        work: impl Future<Output = std::result::Result<T, Status>>,
    ) -> std::result::Result<T, Status> {
        let Some(deadline) = self.0 else { return work.await };
        tokio::select! {
            // The deadline goes first, so that it also ends a stream that always has a response ready.
            biased;
            () = tokio::time::sleep_until(deadline) => Err(too_late()),
            done = work => done,
        }
    }
}

fn too_late() -> Status {
    transport(
        Code::DeadlineExceeded,
        msg!("http-timeout-passed", "connect-timeout-ms has passed; repeat a write with the same request id"),
    )
}

/// The one message of a stream's request.
async fn open_envelope(mut body: Bytes, may_be_gzip: bool) -> Result<Bytes> {
    let length = body.len();
    match (body.try_get_u8(), body.try_get_u32()) {
        (Ok(0), Ok(declared)) if declared as usize == body.len() => Ok(body),
        (Ok(COMPRESSED), Ok(declared)) if may_be_gzip && declared as usize == body.len() => {
            json::inflate(body, MESSAGE_BYTES_READ_MAX).await
        }
        _ => Err(Error::of_field(
            "body (bytes)",
            length,
            msg!(
                "accepted-http-envelope",
                "one envelope: a zero byte, the length in 4 bytes, and the message"
            ),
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
    deadline: Deadline,
    exchange: Exchange,
) -> Body {
    let envelopes = stream::unfold(Some(responses), move |responses| {
        let message = message.clone();
        let exchange = exchange.clone();
        async move {
            let next =
                async |mut responses: Streaming<Bytes>| match deadline.limit(responses.message()).await? {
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
                Err(status) => {
                    json!({ "error": error::to_json(&exchange.report(&status).unwrap_or(status)) })
                }
            };
            Some((envelope(END_OF_STREAM, end.to_string().as_bytes()), None))
        }
    });
    Body::from_stream(envelopes.map(Ok::<_, Infallible>))
}

#[cfg(test)]
mod tests {
    use super::*;
    use millpool_scheduler_service::api::{OPERATIONS, path};
    use prost_reflect::DynamicMessage;

    /// Each field of each request, with values of every JSON type. A field of a type that `transcode` lacks fails here.
    #[test]
    fn both_translations_agree_on_every_field() {
        let values = r#"null true false 0 1 -1 2.0 2.5 300 2147483648 4294967296 18446744073709551615 1e30 "" "7" "-7" "-0"
            "钢\n" "+/8=" "-_8" "QQ===" "MACHINE_CLASS_MILL" {} {"unknown":1} []"#;
        let mut messages: Vec<_> = OPERATIONS.iter().filter_map(method).map(|rpc| rpc.input()).collect();
        let mut seen = std::collections::BTreeSet::new();
        while let Some(message) = messages.pop() {
            let read = |bytes: &[u8]| (bytes.len(), DynamicMessage::decode(message.clone(), bytes).unwrap());
            for field in message.fields().filter(|field| seen.insert(field.full_name().to_owned())) {
                messages.extend(field.kind().as_message().cloned());
                for value in values.split_whitespace() {
                    let single = format!(r#"{{"{}":{value}}}"#, field.name());
                    for json in [single, format!(r#"{{"{}":[{value},{value}]}}"#, field.json_name())] {
                        let full = json::to_protobuf(message.clone(), json.as_bytes()).ok();
                        let streamed = transcode(&message, json.as_bytes());
                        assert_eq!(streamed.as_deref().map(read), full.as_deref().map(read), "{json}");
                    }
                }
            }
        }
        assert!(seen.len() > 500, "{}", seen.len());
    }

    #[test]
    fn a_long_list_gets_the_same_refusal_without_being_built() {
        let input = method(Operation::of(path::Quote).unwrap()).unwrap().input();
        let refusal =
            |bytes: &[u8]| check_lists(path::Quote, bytes).err().map(|status| status.message().to_owned());
        for (length, expected) in [(1, "order.route (count)"), (250, "request (bytes)")] {
            let route = json!(vec![json!({ "setupFamily": "a".repeat(length) }); 5000]);
            let json = format!(r#"{{"order":{{"route":{route},"reference":"a"}}}}"#);
            let sent = translate_large(path::Quote, input.clone(), json.as_bytes()).unwrap();
            let built = json::to_protobuf(input.clone(), json.as_bytes()).unwrap();
            assert!(sent != built, "only a message that was built has its fields in the schema's order");
            assert_eq!(refusal(&sent), refusal(&built));
            assert!(refusal(&sent).unwrap().starts_with(expected));

            let replaced = format!(r#"{{"order":{{"route":{route},"route":[]}}}}"#);
            assert_eq!(
                refusal(&translate_large(path::Quote, input.clone(), replaced.as_bytes()).unwrap()),
                None
            );
        }
    }

    #[tokio::test]
    async fn a_stream_takes_exactly_one_envelope() {
        let whole = envelope(0, b"{}");
        assert_eq!(open_envelope(whole.clone(), false).await.unwrap(), "{}");
        let twice = [whole.clone(), whole.clone()].concat().into();
        for wrong in (0..whole.len()).map(|length| whole.slice(..length)).chain([envelope(1, b"{}"), twice]) {
            assert!(open_envelope(wrong.clone(), false).await.is_err(), "{wrong:?}");
        }
    }
}
