//! The replicated state: commands, storage formats, hashing and idempotency.

pub mod command;
pub mod encoding;
pub mod format;
pub mod idempotency;
pub mod injected;
pub mod invariants;
pub mod restoration;
pub mod state;
pub(crate) mod undo;
