//! List scheduling, for problems with links or overlaps and for a plant's own work.
//!
//! A `recipe` lists the operations by priority. The `builder` places them one by one into the machines' `gaps`, in that order or
//! by `dispatch`, which gives a `draft`. `starts` has the first recipes, and `improve` anneals the list and the machine sequences.

mod builder;
mod dispatch;
mod draft;
mod gaps;
mod improve;
mod recipe;
mod setting;
mod starts;

pub(crate) use improve::{Improver, Stint};
pub use {draft::Draft, recipe::Recipe, setting::Setting};
