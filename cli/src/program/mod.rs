//! The parts of `millpool` that belong to the process, not to the library.

pub(crate) mod signals;
pub(crate) mod terminal;
