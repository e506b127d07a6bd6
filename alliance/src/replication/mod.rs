//! The top layer, which knows every subject: applying entries, hashing, upgrades, restores and idempotency.

mod apply;
mod encoding;
pub mod idempotency;

pub mod invariants;
mod restore;
mod upgrade;
