//! Read-only Siemens S7 adapter, for the PLC of a SINUMERIK control or any other PLC that allows PUT/GET.
//!
//! Machines on the same PLC share one connection. The crate can encode only four messages: connect, set up,
//! read values and read the operating mode. We encode them ourselves, because `snap7-client` would bring in
//! `aws-lc-sys`, and `rust7` blocks.

mod address;
mod connection;
mod frame;
mod mode;
mod options;
mod probe;
mod protocol;

pub use connection::replay;
pub use options::{S7, Settings};
