//! Text for the coordinator: limits and typed forms.

use millpool_messages::{Message, msg};
use millpool_proto::v1::TypedMessage;

/// Truncates text to at most `bytes_max` bytes, at a character boundary.
pub fn cut(text: &str, bytes_max: usize) -> &str {
    &text[..text.floor_char_boundary(bytes_max)]
}

/// The form of a message that can be translated; `None` for text that is the same in every language.
pub fn typed(message: &Message) -> Option<TypedMessage> {
    (message.id() != "verbatim").then(|| message.into())
}

/// A job id, `BOOKING/OPERATION`, as the argument of a message. Translations count steps from 1.
pub fn job(id: &str) -> Message {
    match id.rsplit_once('/').map(|(booking, index)| (booking, index.parse::<u32>())) {
        Some((booking, Ok(operation))) => msg!("agent-job", "{booking}/{operation}", booking, operation),
        _ => Message::verbatim(id),
    }
}
