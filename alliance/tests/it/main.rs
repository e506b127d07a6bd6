//! Every test that drives the state machine. As a unit test, one would compile the crate a second time.

#![allow(clippy::unwrap_used)] // In a test's helpers an unwrap is an assertion.
#![allow(clippy::result_large_err, reason = "as in the crate itself")]

mod apply;
mod calendars;
mod catalogue;
mod delays;
mod encoding;
mod formats;
mod fulfilment;
mod idempotency;
mod images;
#[cfg(feature = "planted")]
mod injected;
mod join;
mod layers;
mod ledger;
mod lending;
mod lost;
mod lots;
mod notifications;
mod office_hours;
mod own_work;
mod people;
mod pinned;
mod remote;
mod reports;
mod restore;
mod retention;
mod rules;
mod scenes;
mod sequences;
mod tally;
