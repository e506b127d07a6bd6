//! Exit codes, besides 0 for success and 1 for a failed seed.

/// The command line is invalid.
pub const USAGE: u8 = 2;
/// A seed did not end within its time limit.
pub const TIMED_OUT: u8 = 3;
