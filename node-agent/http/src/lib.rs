//! Read-only adapter for controls and gateways that serve JSON over HTTP, such as KND's. It sends only GET
//! requests, and uses no proxy and follows no redirect.

mod client;
mod options;
mod probe;
mod protocol;

pub use options::{Http, Settings};
