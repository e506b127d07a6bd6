//! The plan: each machine's schedule, the rules that every plan obeys, and its cost.

pub mod cost;
pub mod line;
pub mod rescheduling;
pub mod rules;
