//! The public API of a coordinator, whatever the transport. Start at `api/operations.rs`, the table of operations.

pub mod api;
#[doc(hidden)]
pub mod checks;
pub mod drawings;
mod status;
pub mod today;
pub mod watch;

use millpool_scheduler_consensus as consensus;
use millpool_scheduler_planner as planner;
use millpool_scheduler_store::{clock, injected, records, replica, wire};
