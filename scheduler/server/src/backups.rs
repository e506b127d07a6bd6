//! Scheduled backups, as `CLUSTER/TIME.backup` in the nodes' data folders or in an object store. In an object store they share one
//! copy of each drawing, under `CLUSTER/drawings`.
//!
//! The store's listing is the schedule's only state, so a new leader continues it.

mod fetch;
mod findings;
mod schedule;
mod store;

pub use fetch::fetch;
pub(crate) use findings::BackupsCheck;
pub(crate) use schedule::Schedule;
pub(crate) use store::BackupStore;
