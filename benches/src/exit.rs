//! Exit codes, besides 0 for success.

/// A target was missed.
pub const MISSED: u8 = 1;
/// The benchmark could not be run.
pub const FAILED: u8 = 2;
