//! Read-only Modbus adapter: Modbus TCP, and RTU frames over TCP for serial device servers.
//!
//! Machines with the same address share one connection, because many devices accept only one. Only function
//! codes 1 to 4 are ever sent.

mod connection;
mod options;
mod point;
mod poll;
mod probe;
mod protocol;
mod socket;
#[cfg(test)]
mod tests;

pub use options::{Modbus, Settings};
