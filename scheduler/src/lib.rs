//! The coordinator, `millpool-scheduler`. This crate gathers the nested ones, lowest layer first:
//!
//! | Crate | Subject | Modules |
//! |---|---|---|
//! | `consensus` | the replicated log | [`consensus`] |
//! | `store` | the state machine on the log, and its protobuf mapping | [`replica`], [`wire`], [`records`], [`clock`] |
//! | `planner` | quotes, bookings, repair and optimisation | [`planner`], [`upgrade`] |
//! | `service` | the table of operations and its handlers | [`api`], [`drawings`], [`watch`], [`today`] |
//! | `http` | the web listener | |
//! | `server` | settings, start-up and recovery | [`config`], [`serve`], [`metrics`], [`recovery`] |

pub use millpool_scheduler_consensus as consensus;
pub use millpool_scheduler_planner as planner;
pub use millpool_scheduler_planner::upgrade;
pub use millpool_scheduler_server::{backups, config, init, metrics, recovery, serve};
pub use millpool_scheduler_service::{api, drawings, today, watch};
pub use millpool_scheduler_store::{clock, injected, records, replica, wire};

// Names of release 9a0c8af.
#[doc(hidden)]
pub use {millpool_scheduler_server::metrics as meters, millpool_scheduler_store::injected as planted};
