//! Command failures: their messages and exit codes.

use crate::client::{ClientError, ErrorKind};
use millpool_locales::Translator;
use std::fmt;
use std::io;
use tonic::Code;

/// Why a command did not succeed.
#[derive(Debug)]
pub enum Failure {
    /// A coordinator said no, or none could be reached.
    Client(ClientError),
    /// What was typed, or a file that was named, cannot be used.
    Usage(String),
    /// The answer is no, and has been printed.
    Refused,
    /// Nobody knows whether it was done, and that has been printed.
    InDoubt,
    /// A write may have been done, and whoever asked for it has not been told.
    Untold {
        /// What came in between.
        why: String,
        /// By which it can be asked for again.
        request_id: String,
    },
    /// An earlier try may have been done, and is too long ago to be asked for again.
    Forgotten(String),
    /// An answer could not be written.
    Output(io::Error),
}

/// Exit code of a command that did what it was told.
pub(crate) const EXIT_OK: u8 = 0;
/// Exit code of a command that was refused.
pub(crate) const EXIT_REFUSED: u8 = 1;
/// Exit code of a command that was not understood; the same as clap's.
pub const EXIT_USAGE: u8 = 2;
/// Exit code where no coordinator could serve, and nothing has happened.
pub(crate) const EXIT_UNAVAILABLE: u8 = 3;
/// Exit code where a write may have happened.
pub(crate) const EXIT_OUTCOME_UNKNOWN: u8 = 4;

impl Failure {
    /// The same in a command that writes under this id.
    pub(crate) fn of_write(self, request_id: &str, is_repeated: bool) -> Self {
        // Who reaches nobody, or is not let in, is not told what an earlier try has done.
        let learns_nothing = |error: &ClientError| {
            error.kind == ErrorKind::Unavailable || error.details.code == Code::Unauthenticated
        };
        let why = match self {
            Self::Output(error) => format!("cannot write the output: {error}"),
            // Also where it fails before it writes: the earlier try may have come further.
            Self::Client(error) if is_repeated && learns_nothing(&error) => error.to_string(),
            told => return told,
        };
        Self::Untold { why, request_id: request_id.to_owned() }
    }

    /// The exit code.
    pub(crate) fn exit_code(&self) -> u8 {
        match self {
            Self::Client(error) => match error.kind {
                ErrorKind::Usage => EXIT_USAGE,
                ErrorKind::Refused => EXIT_REFUSED,
                ErrorKind::Unavailable => EXIT_UNAVAILABLE,
                ErrorKind::OutcomeUnknown => EXIT_OUTCOME_UNKNOWN,
            },
            Self::Usage(_) => EXIT_USAGE,
            Self::Refused => EXIT_REFUSED,
            Self::InDoubt | Self::Untold { .. } | Self::Forgotten(_) => EXIT_OUTCOME_UNKNOWN,
            // Whoever reads has read enough.
            Self::Output(error) if error.kind() == io::ErrorKind::BrokenPipe => EXIT_OK,
            Self::Output(_) => EXIT_USAGE,
        }
    }

    /// Translates a coordinator's message, and drops the details that repeat it in English.
    pub(crate) fn translate(&mut self, translator: &Translator) {
        let Self::Client(error) = self else { return };
        let Some(message) = error.typed_message() else { return };
        let details = &mut error.details;
        details.fields.retain(|(_, description)| description != message.english());
        details.conditions.retain(|condition| condition.description != message.english());
        details.metadata.remove("accepted");
        details.message = translator.text(&message);
    }
}

impl fmt::Display for Failure {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Client(error) => error.fmt(f),
            Self::Usage(told) | Self::Forgotten(told) => f.write_str(told),
            Self::Refused => f.write_str("refused"),
            Self::InDoubt => f.write_str("outcome unknown"),
            Self::Untold { why, .. } => f.write_str(why),
            Self::Output(error) => error.fmt(f),
        }
    }
}

impl std::error::Error for Failure {}

impl From<ClientError> for Failure {
    fn from(error: ClientError) -> Self {
        Self::Client(error)
    }
}

impl From<io::Error> for Failure {
    fn from(error: io::Error) -> Self {
        Self::Output(error)
    }
}

impl From<String> for Failure {
    fn from(told: String) -> Self {
        Self::Usage(told)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::client::error::ErrorDetails;
    use tonic::Status;

    #[test]
    fn a_refusal_is_translated() {
        let typed = millpool_messages::Message::new("token-missing", "");
        let mut details = Box::new(ErrorDetails::read("Book", &Status::unauthenticated("no token")));
        details.metadata.extend(typed.to_metadata());
        let mut failure = Failure::Client(ClientError { kind: ErrorKind::Refused, details });
        assert!(failure.to_string().ends_with("no token"), "{failure}");
        failure.translate(Translator::of(millpool_locales::Locale::Chinese));
        assert!(failure.to_string().ends_with("请求未携带令牌"), "{failure}");
    }
}
