//! Exit codes, besides 0 for success.

/// A promise or an invariant was violated.
pub const BROKEN: u8 = 1;
/// The demo could not be run.
pub const FAILED: u8 = 2;
