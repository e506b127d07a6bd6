//! Remarks on a result.

use millpool_messages::Message;
use serde::Serialize;

/// Something that was left out or assumed.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct Warning {
    /// The name of the file.
    pub file: String,
    /// The first line that it concerns, from 1; none for the whole file.
    pub line: Option<u32>,
    /// The message in English.
    pub text: String,
    /// The message's id and arguments, for translation.
    pub message: Message,
}

impl Warning {
    pub(crate) fn new(file: &str, line: Option<u32>, message: Message) -> Self {
        Warning { file: file.to_owned(), line, text: message.to_string(), message }
    }
}
