//! Request and response bodies: size limits, protobuf's JSON mapping and compression.

use crate::error::{Error, Result, internal, transport};
use axum::body::Body;
use axum::http::{HeaderMap, StatusCode, header};
use axum::response::{IntoResponse as _, Response};
use bytes::Bytes;
use flate2::{Compression, read::MultiGzDecoder, write::GzEncoder};
use http_body_util::{BodyExt as _, LengthLimitError, Limited};
use millpool_alliance::{Reason, Refusal};
use millpool_messages::msg;
use millpool_scheduler_consensus::progress::Progress;
pub(crate) use millpool_scheduler_service::api::SCHEMA as DESCRIPTORS;
use prost::Message;
use prost_reflect::{DynamicMessage, MessageDescriptor};
use serde_path_to_error::{Path, Segment};
use std::io::{Read as _, Write as _};
use std::time::Duration;
use tonic::{Code, Status};

/// Smallest response that is compressed, bytes.
const COMPRESS_FROM: usize = 1024;
/// How long a body may make no progress while it arrives.
const ARRIVAL_PATIENCE: Duration = Duration::from_secs(30);

/// The length that a request declares.
pub(crate) fn declared_length(headers: &HeaderMap) -> Option<u64> {
    headers.get(header::CONTENT_LENGTH)?.to_str().ok()?.parse().ok()
}

fn too_large(length: impl ToString, most: usize) -> Error {
    Error::of_field("body (bytes)", length, msg!("accepted-http-body-size", "at most {most}", most))
        .with_http(StatusCode::PAYLOAD_TOO_LARGE)
}

/// Whether the header `name` announces gzip. Any other compression is refused.
pub(crate) fn is_gzip(headers: &HeaderMap, name: &str) -> Result<bool> {
    let Some(coding) = headers.get(name) else { return Ok(false) };
    match String::from_utf8_lossy(coding.as_bytes()).to_ascii_lowercase().as_str() {
        "identity" => Ok(false),
        "gzip" => Ok(true),
        coding => Err(transport(
            Code::Unimplemented,
            msg!(
                "http-unknown-compression",
                "{name} is {coding:?}; accepted: identity or gzip",
                name,
                coding
            ),
        )
        .into()),
    }
}

/// Decompresses gzip, and stops as soon as the content exceeds `most` bytes.
pub(crate) async fn inflate(packed: Bytes, most: usize) -> Result<Bytes> {
    // Connect never decompresses an empty message.
    if packed.is_empty() {
        return Ok(packed);
    }
    let inflated = tokio::task::spawn_blocking(move || {
        let mut plain = Vec::new();
        match MultiGzDecoder::new(&*packed).take(most as u64 + 1).read_to_end(&mut plain) {
            Ok(length) if length > most => Err(too_large(format!("more than {most}"), most)),
            Ok(_) => Ok(plain.into()),
            Err(_) => Err(Error::of_field(
                "body (bytes)",
                packed.len(),
                msg!("accepted-http-gzip", "complete gzip data, as the headers announce"),
            )),
        }
    });
    inflated.await.map_err(internal)?
}

/// A body of at most `most` bytes, before and after decompression. One that declares more is refused unread.
pub(crate) async fn read_body(headers: &HeaderMap, body: Body, most: usize) -> Result<Bytes> {
    if let Some(length) = declared_length(headers).filter(|length| *length > most as u64) {
        return Err(too_large(length, most));
    }
    let is_gzip = is_gzip(headers, "content-encoding")?;

    let progress = Progress::new(ARRIVAL_PATIENCE);
    let body = Limited::new(body, most).map_frame(|frame| {
        progress.advance(frame.data_ref().map_or(0, Bytes::len));
        frame
    });

    match progress.within(body.collect()).await {
        Ok(Ok(collected)) if is_gzip => inflate(collected.to_bytes(), most).await,
        Ok(Ok(collected)) => Ok(collected.to_bytes()),
        Ok(Err(error)) if error.is::<LengthLimitError>() => Err(too_large(format!("more than {most}"), most)),
        Ok(Err(error)) => Err(transport(
            Code::Cancelled,
            msg!("http-request-ended", "the request ended early: {error}", error),
        )
        .into()),
        Err(_) => Err(transport(
            Code::DeadlineExceeded,
            msg!("http-request-late", "the request did not arrive in time"),
        )
        .into()),
    }
}

/// JSON to protobuf. An unknown field is refused, because it is most likely a typing error.
pub(crate) fn to_protobuf(message: MessageDescriptor, json: &[u8]) -> Result<Bytes> {
    let json = json.strip_prefix("\u{feff}".as_bytes()).unwrap_or(json);
    let mut reader = serde_json::Deserializer::from_slice(if json.is_empty() { b"{}" } else { json });
    let mut track = serde_path_to_error::Track::new();
    let read =
        DynamicMessage::deserialize(message, serde_path_to_error::Deserializer::new(&mut reader, &mut track));
    read.and_then(|read| reader.end().map(|()| read.encode_to_vec().into())).map_err(|error| {
        let path = track.path();
        let field = Some(path.to_string()).filter(|path| path != ".").unwrap_or_else(|| "body".to_owned());
        let cause: String = error.to_string().chars().take(200).collect();
        let found = number_at(json, &path).map(|number| format!(" (it is {number})")).unwrap_or_default();
        let cause = cause + &found;
        let message =
            msg!("http-invalid-json", "{field}: {cause}; /openapi.json describes the request", field, cause);
        Refusal { field, ..Refusal::new(Reason::InvalidField, message) }.into()
    })
}

/// The number at `path`, which an error about its range does not quote.
fn number_at(json: &[u8], path: &Path) -> Option<serde_json::Number> {
    let root: serde_json::Value = serde_json::from_slice(json).ok()?;
    let value = path.iter().try_fold(&root, |value, segment| match segment {
        Segment::Seq { index } => value.get(*index),
        Segment::Map { key } => value.get(key),
        _ => None,
    });
    value?.as_number().cloned()
}

/// Protobuf to JSON.
pub(crate) fn from_protobuf(message: MessageDescriptor, bytes: &[u8]) -> std::result::Result<Bytes, Status> {
    let read = DynamicMessage::decode(message, bytes).map_err(internal)?;
    serde_json::to_vec(&read).map(Bytes::from).map_err(internal)
}

fn descriptor(name: &str) -> Result<MessageDescriptor> {
    let unknown = || internal(format!("{name} is not in the schema")).into();
    DESCRIPTORS.get_message_by_name(&format!("millpool.{name}")).ok_or_else(unknown)
}

/// A small JSON body as the message `millpool.NAME`.
pub(crate) async fn read<M: Message + Default>(name: &str, headers: &HeaderMap, body: Body) -> Result<M> {
    parse(name, &read_body(headers, body, 16 << 10).await?)
}

/// JSON as the message `millpool.NAME`.
pub(crate) fn parse<M: Message + Default>(name: &str, json: &[u8]) -> Result<M> {
    let bytes = to_protobuf(descriptor(name)?, json)?;
    Ok(M::decode(bytes).map_err(internal)?)
}

/// The message `millpool.NAME` as a JSON response to a request with these headers.
pub(crate) fn respond(name: &str, message: &impl Message, request: &HeaderMap) -> Result {
    Ok(compressed(request, "application/json", from_protobuf(descriptor(name)?, &message.encode_to_vec())?))
}

pub(crate) fn accepts_gzip(request: &HeaderMap) -> bool {
    let accepted =
        request.get(header::ACCEPT_ENCODING).and_then(|value| value.to_str().ok()).unwrap_or_default();
    accepted
        .split(',')
        .map(str::trim)
        .any(|coding| coding.split(';').next() == Some("gzip") && !coding.ends_with("q=0"))
}

/// A response, compressed if that helps and the client accepts it.
pub(crate) fn compressed(request: &HeaderMap, media_type: &str, body: Bytes) -> Response {
    let media_type = (header::CONTENT_TYPE, media_type);
    if body.len() >= COMPRESS_FROM && accepts_gzip(request) {
        let mut encoder = GzEncoder::new(Vec::new(), Compression::fast());
        if let Ok(packed) = encoder.write_all(&body).and_then(|()| encoder.finish()) {
            return ([media_type, (header::CONTENT_ENCODING, "gzip")], packed).into_response();
        }
    }
    ([media_type], body).into_response()
}

#[cfg(test)]
mod tests {
    use super::*;
    use millpool_proto::v1;

    fn quote(json: &str) -> std::result::Result<v1::QuoteRequest, String> {
        let bytes = to_protobuf(descriptor("v1.QuoteRequest").unwrap(), json.as_bytes());
        bytes
            .map(|bytes| v1::QuoteRequest::decode(bytes).unwrap())
            .map_err(|error| error.status.message().to_owned())
    }

    #[test]
    fn both_spellings_of_a_field_and_of_a_number_are_read() {
        let order = quote("\u{feff}{\"order\": {\"massG\": \"7\", \"due_s\": 9}}").unwrap().order.unwrap();
        assert_eq!((order.mass_g, order.due_s), (7, 9));
        assert_eq!(quote(""), Ok(v1::QuoteRequest::default()));
    }

    #[test]
    fn an_error_names_the_field() {
        let wrong = quote(r#"{"order": {"route": [{}, {"setupS": -1}]}}"#).unwrap_err();
        assert!(wrong.starts_with("order.route[1].setupS: ") && wrong.contains("-1"), "{wrong}");
        assert!(quote(r#"{"order": {"quantitiy": 1}}"#).unwrap_err().contains("quantitiy"));
        assert!(quote("{} {}").unwrap_err().starts_with("body: "));
    }
}
