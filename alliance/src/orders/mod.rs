//! Orders and bookings: what is asked, promised, changed and kept.

pub mod agreement;
pub(crate) mod amounts;
pub mod arrange;
pub mod booking;
pub(crate) mod cancellation;
pub mod details;
pub mod disturbance;
pub mod eligibility;
mod legacy;
pub mod lots;
pub mod nc_program;
pub(crate) mod options;
pub mod order;
pub mod pause;
pub mod pieces;
pub mod price;
pub mod reference_rules;
mod register;
pub mod retention;
pub(crate) mod runs;
pub(crate) mod tables;
