//! OPC UA adapter: the MachineTool model where present, otherwise a vendor's mapped nodes.
//!
//! - [`session`] and [`pki`] handle the connection and its certificates.
//! - [`space`] and [`discover`] browse the server and find machines.
//! - [`jobs`] and `operate` execute remote commands through ISA-95 job control.
//! - [`signals`] and [`watch`] derive states and events.
//!
//! [`run`] serves all machines of one server over one session, because many controls allow only one. After a
//! short outage it reactivates the session and reads the queued values. After a longer one, a server restart
//! or three missed keep-alives, it repeats discovery and records a gap.
//!
//! Unknown structures stay undecoded, so they cannot break the connection.

mod client;
pub mod discover;
mod endpoint;
mod error;
pub mod jobs;
mod operate;
mod options;
pub mod pki;
mod preset;
mod probe;
mod protocol;
mod replay;
pub mod session;
pub mod signals;
pub mod space;
mod user_certificate;
mod value;
pub mod watch;

pub use client::run;
pub use error::AdapterError;
pub use opcua_types;
pub use options::{CHANNEL_LIFETIME, MachineOptions, Options, Policy, Security, Server};
pub use protocol::Settings;
pub use signals::Signal;
pub use user_certificate::UserCertificate;
pub use value::seen;
