//! The request loop: how requests reach the planner, its speculative state, and where long searches
//! run.

pub(crate) mod background;
pub(crate) mod cpu;
pub(crate) mod handle;
mod in_flight;
pub(crate) mod local_quotes;
pub(crate) mod planner;
pub(crate) mod pricing;
pub(crate) mod queue;
pub(crate) mod request;
pub(crate) mod slow;
pub(crate) mod speculative;
pub(crate) mod turns;
pub mod upgrade;
pub(crate) mod worker;
