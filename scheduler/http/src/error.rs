//! Errors in the Connect protocol's JSON form.

use axum::http::{HeaderValue, StatusCode, header};
use axum::response::{IntoResponse, Response};
use base64::Engine as _;
use base64::engine::general_purpose::STANDARD_NO_PAD;
use millpool_alliance::{Reason, Refusal};
use millpool_messages::{Message, msg};
use millpool_scheduler_service::api::{failed_with, refused};
use prost::Message as _;
use serde_json::{Value, json};
use tonic::{Code, Status};
use tonic_types::StatusExt as _;

pub(crate) type Result<T = Response> = std::result::Result<T, Error>;

/// A gRPC status, and the HTTP status that carries it.
#[derive(Debug)]
pub(crate) struct Error {
    pub(crate) status: Status,
    http: StatusCode,
}

/// A failure of the request's transport. It has no reason, so its ErrorInfo carries only the message.
pub(crate) fn transport(code: Code, message: Message) -> Status {
    failed_with(code, "", message, &[])
}

/// A fault of this node.
pub(crate) fn internal(cause: impl std::fmt::Display) -> Status {
    transport(Code::Internal, msg!("http-internal", "{cause}", cause))
}

impl Error {
    pub(crate) fn of_field(field: &str, value: impl ToString, accepted: Message) -> Self {
        Refusal::of_field(Reason::InvalidField, field, value, accepted).into()
    }

    /// The same error under a more specific HTTP status.
    pub(crate) fn with_http(self, http: StatusCode) -> Self {
        Error { http, ..self }
    }
}

impl From<Status> for Error {
    fn from(status: Status) -> Self {
        Error { http: names(status.code()).1, status }
    }
}

impl From<Refusal> for Error {
    fn from(refusal: Refusal) -> Self {
        refused(&refusal).into()
    }
}

impl IntoResponse for Error {
    fn into_response(self) -> Response {
        let body = to_json(&self.status).to_string();
        let mut response = (self.http, [(header::CONTENT_TYPE, "application/json")], body).into_response();
        let wait =
            self.status.get_details_error_info().and_then(|mut info| info.metadata.remove("retry_after_s"));
        if let Some(seconds) = wait.and_then(|seconds| HeaderValue::try_from(seconds).ok()) {
            response.headers_mut().insert(header::RETRY_AFTER, seconds);
        }

        // `guard` logs and translates it.
        response.extensions_mut().insert(self.status);
        response
    }
}

/// `{code, message, details}`. The ErrorInfo detail is readable without protobuf, under `debug`.
pub(crate) fn to_json(status: &Status) -> Value {
    let details = tonic_types::Status::decode(status.details()).unwrap_or_default().details;
    let details = details.iter().map(|any| {
        let name = any.type_url.rsplit('/').next().unwrap_or_default();
        let mut detail = json!({ "type": name, "value": STANDARD_NO_PAD.encode(&any.value) });
        if let Some(info) = status.get_details_error_info().filter(|_| name == "google.rpc.ErrorInfo") {
            detail["debug"] =
                json!({ "reason": info.reason, "domain": info.domain, "metadata": info.metadata });
        }
        detail
    });
    json!({ "code": names(status.code()).0, "message": status.message(), "details": details.collect::<Vec<_>>() })
}

/// A code's name and HTTP status in the Connect protocol.
fn names(code: Code) -> (&'static str, StatusCode) {
    let (name, http) = match code {
        Code::Cancelled => ("canceled", 499),
        Code::Ok | Code::Unknown => ("unknown", 500),
        Code::InvalidArgument => ("invalid_argument", 400),
        Code::DeadlineExceeded => ("deadline_exceeded", 504),
        Code::NotFound => ("not_found", 404),
        Code::AlreadyExists => ("already_exists", 409),
        Code::PermissionDenied => ("permission_denied", 403),
        Code::ResourceExhausted => ("resource_exhausted", 429),
        Code::FailedPrecondition => ("failed_precondition", 400),
        Code::Aborted => ("aborted", 409),
        Code::OutOfRange => ("out_of_range", 400),
        Code::Unimplemented => ("unimplemented", 501),
        Code::Internal => ("internal", 500),
        Code::Unavailable => ("unavailable", 503),
        Code::DataLoss => ("data_loss", 500),
        Code::Unauthenticated => ("unauthenticated", 401),
    };
    (name, StatusCode::from_u16(http).unwrap_or(StatusCode::INTERNAL_SERVER_ERROR))
}
