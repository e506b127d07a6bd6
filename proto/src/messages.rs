//! [`Message`] to and from its protobuf form.

use crate::v1::message_argument::Value;
use crate::v1::{MessageArgument, MessageList, TypedMessage};
use millpool_messages::{Arg, Message};

/// Deeper nesting is dropped, so that a stored message stays far below protobuf's recursion limit.
const DEPTH_MAX: usize = 12;

impl From<&Message> for TypedMessage {
    fn from(message: &Message) -> Self {
        TypedMessage {
            id: message.id().to_owned(),
            args: message.args().map(|(name, arg)| write(name, arg)).collect(),
        }
    }
}

impl TypedMessage {
    /// The message, without an English text; `None` if it is malformed or nested too deeply.
    pub fn to_message(&self) -> Option<Message> {
        self.read(DEPTH_MAX)
    }

    fn read(&self, depth: usize) -> Option<Message> {
        let message = Message::new(self.id.clone(), "");
        self.args
            .iter()
            .try_fold(message, |message, arg| Some(message.with(arg.name.clone(), read(arg, depth)?)))
    }
}

fn write(name: &str, arg: &Arg) -> MessageArgument {
    let value = match arg {
        Arg::Number(number) => Value::Number(*number),
        Arg::Text(text) => Value::Text(text.clone()),
        Arg::Message(message) => Value::Message(message.into()),
        Arg::List(items) => {
            Value::List(MessageList { items: items.iter().map(|item| write("", item)).collect() })
        }
    };
    MessageArgument { name: name.to_owned(), value: Some(value) }
}

fn read(arg: &MessageArgument, depth: usize) -> Option<Arg> {
    let depth = depth.checked_sub(1)?;
    Some(match arg.value.as_ref()? {
        Value::Number(number) => Arg::Number(*number),
        Value::Text(text) => Arg::Text(text.clone()),
        Value::Message(message) => Arg::Message(message.read(depth)?),
        Value::List(list) => {
            Arg::List(list.items.iter().map(|item| read(item, depth)).collect::<Option<_>>()?)
        }
    })
}
