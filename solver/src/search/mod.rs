//! The search for good plans.
//!
//! `state` is a plan that can be edited and rolled back, and `greedy` constructs a first one. `lns` improves it by ruin and
//! recreate, alternating with `resequence` and steered by the bound's `guide`. `descend` and `rebase` are short searches for
//! callers that cannot wait for a whole solve.

mod completions;
mod descend;
pub mod greedy;
mod guide;
mod lns;
mod rebase;
mod resequence;
mod state;

pub use descend::{descend, descend_checked};
pub(crate) use guide::{Guide, Likelihood};
pub(crate) use rebase::rebase_until;
pub use {greedy::first_come, rebase::rebase};
pub use {lns::Search, resequence::Sequences, state::State};
