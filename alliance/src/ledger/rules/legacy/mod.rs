//! Billing without price lines or without fair outcomes.
//!
//! Stored logs replay through this code, so nothing here may change what an entry does.

mod billing;
mod delays;
