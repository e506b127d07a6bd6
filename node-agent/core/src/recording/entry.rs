//! The format of a recording.

use crate::fault::Fault;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

#[derive(Clone, Debug, Serialize, Deserialize)]
pub(crate) struct Line {
    /// The time of arrival, ms since the Unix epoch.
    pub at_ms: i64,
    pub entry: Entry,
}

/// The content of one line.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Entry {
    /// The first line.
    Recording {
        /// The format's version.
        version: u32,
        /// The agent's version.
        agent: String,
    },
    /// What the probe found, or why it failed.
    Probe(String),
    /// The machine's settings. Replay starts here.
    Machine(toml::Table),
    /// A reply before decoding, for a person to examine.
    Reply {
        /// What was asked.
        request: String,
        /// What came back.
        body: Body,
    },
    /// The raw values of one poll, by setting.
    Poll {
        /// `None` for a value that is unreadable.
        values: BTreeMap<String, Option<String>>,
        /// Why values are unreadable.
        faults: Vec<Fault>,
        /// Set while the lamps are read too rarely to give a state.
        too_slow: Option<Fault>,
    },
    /// An MTConnect device model.
    Devices(String),
    /// An MTConnect document with all current values.
    Current(String),
    /// An MTConnect document with changes.
    Streamed {
        /// The document.
        text: String,
        /// It was not queued behind others.
        is_new: bool,
    },
    /// An MQTT message.
    Message {
        /// Its topic.
        topic: String,
        /// Its payload.
        body: Body,
        /// The broker had retained it.
        retained: bool,
    },
    /// Values in a protocol's own types.
    Decoded(serde_json::Value),
    /// A connection was opened.
    Connected,
    /// The last values still hold.
    Tick,
    /// The machine was lost, for this reason.
    Lost(String),
    /// The machine could not be read.
    Fault(Fault),
}

impl Entry {
    /// A reply to this request.
    pub fn reply(request: impl std::fmt::Display, body: &[u8]) -> Self {
        Self::Reply { request: request.to_string(), body: Body::new(body) }
    }

    /// Values in a protocol's own types.
    pub fn decoded(values: &impl Serialize) -> Self {
        Self::Decoded(serde_json::to_value(values).unwrap_or_default())
    }
}

/// Received bytes, as text where they are text.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(untagged)]
pub enum Body {
    /// UTF-8 text.
    Text(String),
    /// Anything else.
    Binary(Vec<u8>),
}

impl Body {
    /// Text if the bytes are UTF-8 without a NUL, and binary otherwise.
    pub fn new(bytes: &[u8]) -> Self {
        match std::str::from_utf8(bytes) {
            Ok(text) if !text.contains('\0') => Self::Text(text.to_owned()),
            _ => Self::Binary(bytes.to_vec()),
        }
    }

    /// The bytes as they were received.
    pub fn into_bytes(self) -> Vec<u8> {
        match self {
            Self::Text(text) => text.into_bytes(),
            Self::Binary(bytes) => bytes,
        }
    }
}
