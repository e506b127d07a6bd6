//! OPC UA errors and their remedies.

use millpool_agent_core::fault::Fault;
use millpool_agent_core::outbox::OutboxError;
use millpool_messages::{Message, msg};
use std::time::Duration;

/// Why the connection failed.
#[derive(Debug, thiserror::Error)]
#[error("{}", self.message())]
pub enum AdapterError {
    /// A service or transport error.
    Service(#[from] opcua_types::Error),
    /// The session could not be opened, or is over.
    Refused(Message),
    /// No answer.
    TooLate(Duration),
    /// Nothing was published for too long.
    Silent(Duration),
    /// The server does not offer the wanted security.
    Endpoint {
        /// The configured value.
        wanted: String,
        /// The available alternatives.
        there: String,
    },
    /// The server's certificate is not trusted yet.
    Untrusted {
        /// The validation error.
        why: String,
        /// Where it was put.
        rejected: String,
        /// Where it belongs.
        trusted: String,
    },
    /// The server's certificate is trusted, and is for something else.
    Certificate {
        /// The validation error.
        why: Message,
    },
    /// The server does not let this identity in.
    Denied(Message),
    /// The server does not accept the agent's certificate.
    NotTrustedThere {
        /// The server's status.
        why: String,
        /// Where the agent's certificate is.
        certificate: String,
    },
    /// The machine is not there.
    Machine {
        /// The configured value.
        wanted: String,
        /// The available alternatives.
        there: Message,
    },
    /// A mapping cannot be used, or one is needed.
    Mapping(Message),
    /// The server does what it must not.
    Unusable(Message),
    /// Events can be kept no more.
    #[error(transparent)]
    Outbox(#[from] OutboxError),
}

impl AdapterError {
    /// What is wrong, in a form that can be translated.
    pub fn message(&self) -> Message {
        match self {
            Self::Service(error) => Message::verbatim(error),
            Self::Refused(message) | Self::Denied(message) | Self::Mapping(message) => message.clone(),
            Self::TooLate(time) => {
                msg!("agent-timeout", "no response within {time}", time = format!("{time:?}"))
            }
            Self::Silent(time) => msg!(
                "agent-opcua-silent",
                "the server has published nothing for {time}",
                time = format!("{time:?}")
            ),
            Self::Endpoint { wanted, there } => {
                msg!("agent-security", "the server does not offer {wanted}; it offers {there}", wanted, there)
            }
            Self::Untrusted { why, rejected, trusted } => msg!(
                "agent-untrusted",
                "the server's certificate is not trusted ({why}); compare the one in {rejected} \
                 with the server's own, and move it to {trusted}",
                why,
                rejected,
                trusted
            ),
            Self::Certificate { why } => msg!(
                "agent-certificate-invalid",
                "the server's certificate is trusted, but {why}: install one that is valid for \
                 the address in `url`, or set pinned_certificate = true",
                why
            ),
            Self::NotTrustedThere { why, certificate } => msg!(
                "agent-channel-rejected",
                "the server rejected the secure channel ({why}); it must trust the agent's \
                 certificate, {certificate}",
                why,
                certificate
            ),
            Self::Machine { wanted, there } => msg!(
                "agent-machine-missing",
                "machine {wanted:?} was not found; the server has {there}",
                wanted,
                there
            ),
            Self::Unusable(cause) => {
                msg!("agent-server-unusable", "the server cannot be used: {cause}", cause)
            }
            Self::Outbox(error) => Message::verbatim(error),
        }
    }

    /// The fault to show, with its remedy.
    pub fn fault(&self) -> Fault {
        let (code, remedy) = match self {
            Self::Machine { .. } | Self::Mapping(_) => return Fault::mapping(self.message()),
            Self::Endpoint { there, .. }
                if there.split([' ', ',']).any(|policy| ["Basic256", "Basic128Rsa15"].contains(&policy)) =>
            {
                (
                    "security_mismatch",
                    msg!(
                        "agent-security-deprecated-remedy",
                        "set `security` and `security_mode` to a combination that the server offers; \
                         Basic256 and Basic128Rsa15 need allow_deprecated_security = true, and are \
                         read-only"
                    ),
                )
            }
            Self::Endpoint { .. } => (
                "security_mismatch",
                msg!(
                    "agent-security-remedy",
                    "set `security` and `security_mode` to a combination that the server offers"
                ),
            ),
            Self::Denied(_) => (
                "access_denied",
                msg!(
                    "agent-opcua-denied-remedy",
                    "set `user` and `password_file` to an account that the server accepts, or \
                     `user_cert_file` and `user_key_file` to a certificate that it accepts"
                ),
            ),
            Self::Untrusted { .. } | Self::Certificate { .. } | Self::NotTrustedThere { .. } => (
                "certificate",
                msg!(
                    "agent-opcua-certificate-remedy",
                    "follow the certificate steps in the message; the agent keeps retrying"
                ),
            ),
            _ => return Fault::no_connection(self.message()),
        };
        Fault::new(code, self.message(), remedy)
    }

    /// Whether a retry is unlikely to succeed until a person acts.
    pub(super) fn is_slow(&self) -> bool {
        matches!(
            self,
            Self::Endpoint { .. }
                | Self::Denied(_)
                | Self::Untrusted { .. }
                | Self::Certificate { .. }
                | Self::Machine { .. }
                | Self::Mapping(_)
        )
    }
}
