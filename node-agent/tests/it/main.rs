//! The agent against coordinators, machines and brokers, some of other makes. One program, so that it is built once.

#![allow(clippy::unwrap_used)]

mod analyst;
mod binary;
mod config;
mod console;
mod gateways;
mod mtconnect;
mod opcua;
mod outbox;
mod probe;
mod publish;
mod remote;
mod samples;
mod session;
mod simulated;
mod sparkplug;
mod support;
