//! MTConnect adapter: probe, current and streaming sample. The protocol is read-only.
//!
//! - [`document`] and [`multipart`] parse responses, with limits.
//! - [`signals`] maps data items to signals and a state.
//! - [`endpoint`] handles HTTP, TLS and basic authentication.
//! - [`watch`] derives events from documents.
//!
//! [`run`] probes, and resumes the stream at the checkpoint. If it cannot (`OUT_OF_RANGE`, or another
//! instance), it reads the current values and records a gap. The machine is lost after two heartbeats of
//! silence; shorter outages are not reported.

mod client;
mod counter;
pub mod document;
pub mod endpoint;
mod error;
pub mod multipart;
mod options;
mod probe;
mod protocol;
pub mod replay;
pub mod signals;
#[cfg(test)]
mod tests;
pub mod watch;

pub use client::{client, run};
pub use endpoint::Access;
pub use options::Options;
pub use protocol::Settings;
pub use signals::Signal;
