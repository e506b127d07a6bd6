//! Limits that several layers check.

/// Longest request id, characters; the API takes 64 at most.
pub const REQUEST_ID_LENGTH_MAX: usize = 100;
