//! The coordinator: one node of the Raft cluster that quotes, books and plans an alliance's work.
//!
//! This crate builds `millpool-scheduler`, and re-exports the crates in its folder. Lowest layer first:
//!
//! | Crate | Subject | Modules |
//! |---|---|---|
//! | `consensus` | the Raft log | [`consensus`] |
//! | `store` | the state machine on the log | [`replica`], [`wire`], [`records`], [`clock`] |
//! | `planner` | quotes, bookings, repair and optimisation | [`planner`], [`upgrade`] |
//! | `service` | the table of operations and its handlers | [`api`], [`drawings`], [`watch`], [`today`] |
//! | `http` | the web listener | |
//! | `server` | settings, startup and recovery | [`config`], [`serve`], [`metrics`], [`recovery`] |
//!
//! ARCHITECTURE.md follows one booking through them.

pub use millpool_scheduler_consensus as consensus;
pub use millpool_scheduler_planner as planner;
pub use millpool_scheduler_planner::upgrade;
pub use millpool_scheduler_server::{backups, config, init, metrics, recovery, serve};
pub use millpool_scheduler_service::{api, drawings, today, watch};
pub use millpool_scheduler_store::{clock, injected, records, replica, wire};

// Names of release 9a0c8af.
#[doc(hidden)]
pub use {millpool_scheduler_server::metrics as meters, millpool_scheduler_store::injected as planted};
