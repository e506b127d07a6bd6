//! Messages in the state.
//!
//! From format 17, the id and arguments of a text are stored. Types of earlier formats also keep their English field.

use crate::base::features::Feature;
use crate::base::format::Format;
use millpool_messages::Message;

/// Largest stored message, by [`Message::size`]. A larger one keeps only its English text.
const SIZE_MAX: usize = 2048;

/// What `format` stores of a message besides its English text.
pub(crate) fn typed(format: Format, message: Option<&Message>) -> Option<Message> {
    let is_stored = |message: &&Message| {
        format.has(Feature::TypedMessages) && message.id() != "verbatim" && message.size() <= SIZE_MAX
    };
    message.filter(is_stored).map(Message::bare)
}

/// A stored text as a message.
pub fn restored(english: &str, typed: Option<&Message>) -> Message {
    typed.map_or_else(|| Message::verbatim(english), |typed| typed.clone().worded(english))
}

/// The name of a variant or an RPC in lower case, with dashes between its words.
pub(crate) fn dashed(name: &str) -> String {
    let letters = name
        .char_indices()
        .flat_map(|(at, c)| (at > 0 && c.is_ascii_uppercase()).then_some('-').into_iter().chain([c]));
    letters.collect::<String>().to_ascii_lowercase()
}
