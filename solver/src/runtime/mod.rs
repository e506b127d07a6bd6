//! What every algorithm runs with: options, the time limit, thread priorities and random numbers.

mod control;
mod options;
mod random;
mod stragglers;

pub(crate) use control::{Timer, lower_priority};
pub use options::{Options, Part, Progress};
pub use random::Random;
pub(crate) use stragglers::detach;
pub use {control::use_idle_priority, stragglers::await_stragglers};
