//! Text for the coordinator: limits and typed forms.

use millpool_messages::{Message, msg};
use millpool_proto::v1::TypedMessage;
/// Truncates text to at most `bytes_max` bytes, at a character boundary.
pub fn cut(text: &str, bytes_max: usize) -> &str {
    &text[..text.floor_char_boundary(bytes_max)]
}

/// The typed form of a sentence that came from a message; `None` for any other text.
pub fn typed(sentence: &str) -> Option<TypedMessage> {
    let message = Message::of_sentence(sentence);
    (message != Message::verbatim(sentence)).then(|| TypedMessage::from(&message))
}

/// A sentence as the argument of another message, so that both are translated.
pub fn nested(sentence: &impl std::fmt::Display) -> Message {
    Message::of_sentence(&sentence.to_string())
}

/// A job id, `BOOKING/OPERATION`, as the argument of a message. Translations count steps from 1.
pub fn job(id: &str) -> Message {
    match id.rsplit_once('/').map(|(booking, index)| (booking, index.parse::<u32>())) {
        Some((booking, Ok(operation))) => msg!("agent-job", "{booking}/{operation}", booking, operation),
        _ => Message::verbatim(id),
    }
}
