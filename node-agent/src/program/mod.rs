//! The command line of `millpool-node-agent`.

pub(crate) mod commands;
pub(crate) mod flags;
