//! Machine schedules: the operations on each machine, their timing and the resources that they hold.

mod lines;
mod rejection;
mod right_shift;
mod span;
mod usage;

pub use lines::{Key, Lines, Occupation, Refusal};
pub use span::Span;
pub(crate) use {lines::raw_occupation, right_shift::Shifter, usage::Usage};
