//! The parts of `millpool-scheduler` that belong to the process, not to the library.

pub(crate) mod commands;
pub(crate) mod exit_code;
pub(crate) mod logging;
pub(crate) mod signals;
