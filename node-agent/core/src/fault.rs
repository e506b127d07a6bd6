//! Named faults: conditions that need a person, shown in health, the console and the log.

use crate::text::cut;
use millpool_messages::{Message, msg};
use serde::{Deserialize, Serialize};

/// Longest value that a fault quotes, bytes.
const VALUE_BYTES_MAX: usize = 100;

/// A fault and its remedy.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Fault {
    /// A stable name for scripts, e.g. `checkpoint_unreadable`.
    pub code: String,
    /// What is wrong.
    #[serde(with = "english")]
    pub message: Message,
    /// What to do about it.
    #[serde(with = "english")]
    pub remedy: Message,
}

impl Fault {
    /// A fault with a code, a message and a remedy.
    pub fn new(code: &str, message: Message, remedy: Message) -> Self {
        Self { code: code.to_owned(), message, remedy }
    }

    /// The source of a setting, e.g. `signals.state`, has no value or one of bad quality.
    pub fn unreadable(setting: &str) -> Self {
        Self::new(
            "no_value",
            msg!("agent-unreadable", "{setting} has no value, or one of bad quality", setting),
            msg!(
                "agent-unreadable-remedy",
                "check that the control is switched on and connected to its gateway, or correct {setting}",
                setting
            ),
        )
    }

    /// The connection to a machine failed for this cause.
    pub fn no_connection(cause: Message) -> Self {
        let remedy = msg!(
            "agent-connection-remedy",
            "check the address, the network and that the server is running; the agent keeps retrying"
        );
        Self::new("no_connection", cause, remedy)
    }

    /// A TCP connection to `address` could not be opened.
    pub fn cannot_connect(address: &str, cause: &dyn std::fmt::Display) -> Self {
        Self::no_connection(msg!("agent-connect", "cannot connect to {address}: {cause}", address, cause))
    }

    /// The configuration names something that the machine does not have.
    pub fn mapping(cause: Message) -> Self {
        let remedy = msg!(
            "agent-mapping-remedy",
            "correct the machine's settings and restart the agent; `millpool-node-agent probe \
             URL` shows what the machine offers"
        );
        Self::new("mapping", cause, remedy)
    }

    /// A signal has a value without a meaning.
    pub fn unmapped(signal: &str, value: &str) -> Self {
        let message = msg!(
            "agent-unmapped",
            "{signal} is {value:?}, which is not mapped to a known value",
            signal,
            value = cut(value, VALUE_BYTES_MAX)
        );
        Self::new(
            "unmapped_value",
            message,
            msg!("agent-unmapped-remedy", "add the value to signals.{signal}.values", signal),
        )
    }

    /// The configuration maps a signal's present value to the state `unknown`.
    pub fn mapped_to_unknown(signal: &str) -> Self {
        let message = msg!(
            "agent-mapped-unknown",
            "data arrives, but the present value of {signal} is mapped to \"unknown\"",
            signal
        );
        let remedy = msg!(
            "agent-mapped-unknown-remedy",
            "check the machine, or map the value to its real state in signals.{signal}.values",
            signal
        );
        Self::new("state_unknown", message, remedy)
    }

    /// A numeric signal has a value that is not a number.
    pub fn not_a_number(signal: &str, value: &str) -> Self {
        let message = msg!(
            "agent-not-a-number",
            "{signal} is {value:?}, which is not a number",
            signal,
            value = cut(value, VALUE_BYTES_MAX)
        );
        Self::new(
            "not_a_number",
            message,
            msg!(
                "agent-not-a-number-remedy",
                "map signals.{signal} to a source that holds one number",
                signal
            ),
        )
    }
}

impl std::fmt::Display for Fault {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "{}: {}. Remedy: {}", self.code, self.message, self.remedy)
    }
}

/// Health reports, the console and recordings hold a message as its English text.
mod english {
    use millpool_messages::Message;
    use serde::{Deserialize as _, Deserializer, Serializer};

    pub(super) fn serialize<S: Serializer>(message: &Message, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_str(message.english())
    }

    pub(super) fn deserialize<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Message, D::Error> {
        String::deserialize(deserializer).map(Message::verbatim)
    }
}

/// Escapes control characters and text-direction overrides, so that text from machines and users cannot drive a terminal.
pub fn printable(text: &str) -> String {
    millpool_messages::printable(text).to_string()
}
