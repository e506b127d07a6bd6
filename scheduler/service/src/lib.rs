//! The public API of a coordinator, for both gRPC and HTTP.
//!
//! Start at `api/operations.rs`. Its table gives each RPC the roles that may call it, the node that runs it,
//! and its handler. A handler reads the applied state, or passes a write to the planner.
//!
//! [`api`] has the handlers and access control. [`drawings`] stores uploaded files, which stay out of the
//! log.

pub mod api;
pub mod checks;
pub mod drawings;
mod status;
pub mod today;
pub mod watch;

use millpool_scheduler_consensus as consensus;
use millpool_scheduler_planner as planner;
use millpool_scheduler_store::{clock, injected, records, replica, wire};
