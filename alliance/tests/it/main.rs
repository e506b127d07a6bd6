//! The state machine, tested through its public interface.

#![allow(clippy::unwrap_used)] // In a test's helpers an unwrap is an assertion.
#![allow(clippy::result_large_err, reason = "as in the crate itself")]

#[path = "../scenes/mod.rs"]
mod scenes;

mod calendars;
mod delays;
mod fulfilment;
mod images;
mod layers;
mod lending;
mod lost;
mod lots;
mod people;
mod remote;
mod reports;
mod rules;
mod sequences;
mod tally;
