//! Buying overtime. The solver's prices do not depend on the time of day, so `search` places one job with all overtime open,
//! prices what it uses, and then closes what is not worth its premium. `purchase` does that for a new order, and `rescue` for a
//! promise at risk. An alliance without overtime runs none of it.

mod purchase;
mod rescue;
mod search;
#[cfg(test)]
mod tests;

pub use purchase::{Purchase, booking, options};
pub(crate) use rescue::repair_within_limit;
pub use rescue::{Repair, repair};
