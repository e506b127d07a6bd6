//! MQTT adapter: Sparkplug B edge nodes and mapped plain topics.
//!
//! - [`broker`] and [`reader`] handle the connection.
//! - [`payload`], `template` and [`host`] decode Sparkplug messages and track their sequence.
//! - [`json`] selects fields of gateways' payloads.
//! - [`signals`] and [`watch`] derive states and events.
//!
//! [`run`] serves all machines behind one broker over one connection. It requests a rebirth from each edge
//! node, because births are not retained. After missed messages, a machine has [`PATIENCE`] for a birth
//! before its state becomes unknown. The missed time is a gap.
//!
//! Retained messages may be of any age, so they need [`Gateway::retained`]. The agent is not a primary host,
//! and neither publishes nor needs a STATE.
//!
//! **Nothing is written to a machine.** The adapter publishes only the rebirth request to an edge node (NCMD,
//! `Node Control/Rebirth`). Publishing the plant's own data is a separate feature, in [`crate::publish`].

pub mod broker;
pub mod broker_settings;
mod client;
pub mod host;
pub mod json;
mod options;
pub mod payload;
mod plain;
mod probe;
mod protocol;
pub mod publish;
pub mod reader;
mod reorder;
pub mod signals;
mod template;
pub mod watch;

pub use broker::{Broker, Tls};
pub use client::{PATIENCE, run};
pub use options::{Address, Gateway, MachineOptions, Options, Selection, field, topic};
pub use protocol::Settings;
pub use signals::Signal;
