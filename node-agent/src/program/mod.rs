//! The parts of `millpool-node-agent` that belong to the process, not to the library.

pub(crate) mod commands;
pub(crate) mod flags;
