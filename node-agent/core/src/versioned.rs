//! The format version of the agent's checkpoints, dispatch list and quarantine records.
//!
//! Data without a version is version 0, which has the layout of version 1 and stays readable. Raise [`VERSION`] when an
//! older agent would misread the data; a new optional field needs no new version.

use millpool_messages::{Message, msg};
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};

/// The version that this release writes, and the highest that it reads.
pub const VERSION: u32 = 1;

/// Why stored data cannot be used.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{}", self.message())]
pub enum Unreadable {
    /// A later release wrote it.
    Newer(u32),
    /// It cannot be decoded.
    Damaged(Message),
}

impl Unreadable {
    /// What is wrong, in a form that can be translated.
    pub fn message(&self) -> Message {
        match self {
            Self::Newer(found) => msg!(
                "agent-format-newer",
                "it has format version {found}, and this agent reads up to version {version}",
                found,
                version = VERSION
            ),
            Self::Damaged(cause) => {
                msg!("agent-undecodable-because", "it cannot be decoded ({cause})", cause)
            }
        }
    }
}

/// A JSON object with a `version` beside its own fields.
#[derive(Serialize)]
pub struct Versioned<'a, T> {
    version: u32,
    #[serde(flatten)]
    value: &'a T,
}

impl<'a, T> Versioned<'a, T> {
    /// A value in the current version.
    pub fn new(value: &'a T) -> Self {
        Self { version: VERSION, value }
    }
}

/// The version of a JSON object.
#[derive(Deserialize)]
pub struct Stamp {
    /// 0 if the object has none.
    #[serde(default)]
    pub version: u32,
}

/// Refuses a version that this release cannot read.
pub fn check(version: u32) -> Result<(), Unreadable> {
    if version > VERSION { Err(Unreadable::Newer(version)) } else { Ok(()) }
}

/// Encodes a struct as JSON, with the current version.
pub fn to_json<T: Serialize>(value: &T) -> Vec<u8> {
    serde_json::to_vec(&Versioned::new(value)).unwrap_or_default()
}

/// Decodes JSON of the current or an earlier version.
pub fn from_json<T: DeserializeOwned>(bytes: &[u8]) -> Result<T, Unreadable> {
    let damaged = |error: serde_json::Error| Unreadable::Damaged(Message::verbatim(error));
    check(serde_json::from_slice::<Stamp>(bytes).map_err(damaged)?.version)?;
    serde_json::from_slice(bytes).map_err(damaged)
}
