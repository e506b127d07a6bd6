//! Capacity: who lends which machines, and when.

pub mod calendar;
pub mod catalogue;
pub(crate) mod commercial;
pub mod holidays;
pub mod import;
pub(crate) mod lead_time;
mod legacy;
pub mod lending;
pub mod notice;
pub mod offer;
pub(crate) mod offer_id;
mod office_hours;
pub(crate) mod operating_rules;
pub mod planning;
pub mod registry;
pub(crate) mod shift;
pub(crate) mod tables;
pub mod zone;
