//! MTConnect errors and their remedies.

use crate::document::{self, DocumentError};
use crate::multipart::MultipartError;
use crate::signals::MappingError;
use millpool_agent_core::fault::Fault;
use millpool_agent_core::outbox::OutboxError;
use millpool_messages::{Message, msg};
use std::time::Duration;

/// Why the connection failed.
#[derive(Debug, thiserror::Error)]
#[error("{}", self.message())]
pub(crate) enum AdapterError {
    Denied(reqwest::StatusCode),
    Certificate(String),
    Http(Message),
    TooLate(Duration),
    TooLarge,
    #[error(transparent)]
    Document(#[from] DocumentError),
    #[error(transparent)]
    Multipart(#[from] MultipartError),
    #[error(transparent)]
    Mapping(#[from] MappingError),
    Device {
        wanted: String,
        there: String,
    },
    Refused {
        code: String,
        text: String,
    },
    Ended,
    #[error(transparent)]
    Outbox(#[from] OutboxError),
}

impl AdapterError {
    /// What is wrong, in a form that can be translated.
    pub(crate) fn message(&self) -> Message {
        match self {
            Self::Denied(status) => msg!(
                "agent-mtconnect-denied",
                "the MTConnect agent denied access: HTTP status {status}",
                status
            ),
            Self::Certificate(error) => Message::verbatim(error),
            Self::Http(message) => message.clone(),
            Self::TooLate(time) => {
                msg!("agent-timeout", "no response within {time}", time = format!("{time:?}"))
            }
            Self::TooLarge => msg!(
                "agent-response-size",
                "the response exceeds {max} bytes",
                max = document::DOCUMENT_BYTES_MAX
            ),
            Self::Document(error) => error.message(),
            Self::Multipart(error) => error.message(),
            Self::Mapping(error) => error.message(),
            Self::Device { wanted, there } => msg!(
                "agent-device-missing",
                "device {wanted:?} was not found; the MTConnect agent has {there}",
                wanted,
                there
            ),
            Self::Refused { code, text } => msg!(
                "agent-mtconnect-error",
                "the MTConnect agent returned an error: {code} {text}",
                code,
                text
            ),
            Self::Ended => msg!("agent-stream-ended", "the stream ended"),
            Self::Outbox(error) => Message::verbatim(error),
        }
    }

    pub(crate) fn fault(&self) -> Fault {
        let (code, remedy) = match self {
            Self::Mapping(_) | Self::Device { .. } => return Fault::mapping(self.message()),
            Self::Denied(_) => (
                "access_denied",
                msg!(
                    "agent-mtconnect-denied-remedy",
                    "set `user` and `password_file` to an account that the server accepts"
                ),
            ),
            Self::Certificate(_) => (
                "certificate",
                msg!(
                    "agent-mtconnect-certificate-remedy",
                    "set `ca_file` to the server's CA certificate, or to its own if that is \
                     self-signed; the server's certificate must be valid for the host in `url`"
                ),
            ),
            Self::Document(_) | Self::Multipart(_) | Self::TooLarge | Self::Refused { .. } => (
                "bad_response",
                msg!(
                    "agent-mtconnect-url-remedy",
                    "check that `url` is the MTConnect agent's base address, without a device name, \
                     /probe or /current"
                ),
            ),
            _ => return Fault::no_connection(self.message()),
        };
        Fault::new(code, self.message(), remedy)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use millpool_messages::Arg;

    #[test]
    fn a_fault_keeps_its_cause_translatable() {
        let truncated = document::devices("<MTConnectDevices>").unwrap_err();
        let message = AdapterError::from(truncated).fault().message;

        assert_eq!(message.english(), "malformed MTConnect document: it is truncated");
        assert_eq!(message.id(), "agent-xml-malformed");
        assert!(
            matches!(message.arg("cause"), Some(Arg::Message(cause)) if cause.id() == "agent-xml-truncated")
        );
    }
}
