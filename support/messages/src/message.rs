//! The message type.

use crate::by_name::ByName;
use serde::{Deserialize, Serialize};
use std::borrow::Cow;
use std::fmt;

/// The value of an argument. In JSON it is a number, a string, an array or an object.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(untagged)]
pub enum Arg {
    /// A count, or a quantity in the API's unit: seconds, fen, grams.
    Number(i64),
    /// An id, a name or a user's text. It is never translated.
    Text(String),
    /// Several values.
    List(Vec<Arg>),
    /// A nested message.
    Message(Message),
}

/// A message for people. `Display` gives its English text, which is not serialised.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Message {
    id: Cow<'static, str>,
    #[serde(default = "ByName::new", skip_serializing_if = "ByName::is_empty")]
    pub(crate) args: ByName<Arg>,
    #[serde(skip)]
    english: String,
}

impl Message {
    /// A message without arguments. Use [`msg!`](crate::msg) instead, except to decode one.
    pub fn new(id: impl Into<Cow<'static, str>>, english: impl Into<String>) -> Self {
        Message { id: id.into(), args: ByName::new(), english: english.into() }
    }

    /// Text that is the same in every language: a user's words, or another system's error.
    pub fn verbatim(text: impl fmt::Display) -> Self {
        let text = text.to_string();
        Message::new("verbatim", &text).with("text", Arg::Text(text))
    }

    /// Adds an argument.
    #[must_use]
    pub fn with(mut self, name: impl Into<Cow<'static, str>>, value: Arg) -> Self {
        self.args.insert(name.into(), value);
        self
    }

    /// Marks a refusal as a question: the same request passes once it is confirmed.
    #[must_use]
    pub fn confirmable(self) -> Self {
        self.with("confirmable", Arg::Number(1))
    }

    /// Whether it has that mark.
    pub fn is_confirmable(&self) -> bool {
        self.args.get("confirmable").is_some()
    }

    /// Replaces the English text.
    #[must_use]
    pub fn worded(self, english: impl Into<String>) -> Self {
        Message { english: english.into(), ..self }
    }

    /// The id and arguments without the English text, as they are stored and sent.
    #[must_use]
    pub fn bare(&self) -> Self {
        Message { id: self.id.clone(), args: self.args.clone(), english: String::new() }
    }

    /// The id in the catalogues.
    pub fn id(&self) -> &str {
        &self.id
    }

    /// The English text; empty if the message was decoded.
    pub fn english(&self) -> &str {
        &self.english
    }

    /// One argument.
    pub fn arg(&self, name: &str) -> Option<&Arg> {
        self.args.get(name)
    }

    /// The arguments, by name.
    pub fn args(&self) -> impl ExactSizeIterator<Item = (&str, &Arg)> {
        self.args.iter()
    }

    /// The bytes of its id, names and texts, plus 16 for each value. Limits on stored messages use it, so it never changes.
    pub fn size(&self) -> usize {
        self.id.len() + self.args().map(|(name, value)| name.len() + value.size()).sum::<usize>()
    }
}

impl Arg {
    fn size(&self) -> usize {
        16 + match self {
            Arg::Number(_) => 0,
            Arg::Text(text) => text.len(),
            Arg::List(items) => items.iter().map(Arg::size).sum(),
            Arg::Message(message) => message.size(),
        }
    }
}

impl fmt::Display for Message {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.pad(&self.english)
    }
}

impl std::error::Error for Message {}
