//! The top layer, which knows every subject: applying entries, snapshots, hashing, upgrades and idempotency.

mod apply;
mod encoding;
pub mod idempotency;
pub(crate) mod image;
pub mod invariants;
#[cfg(test)]
mod pinned;
mod restore;
mod upgrade;
