//! The shop floor: progress reports, machine usage and remote operation.

pub(crate) mod agent;
mod expected_end;
pub(crate) mod in_progress;
mod legacy;
pub mod offline;
pub(crate) mod pace;
mod pauses;
pub mod program;
pub mod progress;
pub mod remote;
pub mod reports;
mod rests;
pub(crate) mod scrap;
pub(crate) mod tables;
pub mod totals;
mod unreported_resumptions;
pub mod usage;
pub(crate) mod worked;
