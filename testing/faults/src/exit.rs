//! Exit codes.

/// Every guarantee held.
pub const HELD: u8 = 0;
/// A guarantee was violated.
pub const BROKEN: u8 = 1;
/// A scenario could not be run.
pub const FAILED: u8 = 2;
