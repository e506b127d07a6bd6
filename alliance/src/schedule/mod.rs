//! The plan: each machine's schedule, the rules that every plan obeys, and its cost.

pub(crate) mod assumptions;
pub mod cost;
mod distribution;
pub mod forecast;
mod in_place;
pub mod line;
mod overdue;
pub mod rescheduling;
pub mod rules;
pub(crate) mod slots;
pub(crate) mod tables;
mod teardowns;
mod timing;
