//! Analyses a part's files: [`nc`] estimates an NC program's cycle time, and [`step`] measures a STEP model.
//!
//! The CLI calls both directly. A coordinator runs them in a [`worker`] process, because a thread can be
//! neither killed nor limited in memory.

mod cgroup;
mod input;
pub mod nc;
pub mod step;
mod vector;
mod warning;
pub mod worker;

pub use input::{FILE_BYTES_MAX, File, check_length};
pub use warning::Warning;

/// Receives the share of the work that is done, from 0 to 1.
pub type Progress<'a> = &'a mut dyn FnMut(f64);
