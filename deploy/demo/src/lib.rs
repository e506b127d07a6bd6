//! A sample alliance on a cluster of real processes, shared by the demo, the benchmarks and the fault tests.
//!
//! - [`alliance`] generates 23 members with their plants, machines, offers and orders from a seed. [`small`]
//!   generates small orders for load tests.
//! - [`cluster`] and [`agents`] start the coordinators and the plants' agents, on free [`ports`]. Their
//!   [`clock`] may run faster than real time.
//! - [`setup`] registers the alliance through the public API, and [`spreadsheets`] through `millpool import`.
//! - [`everyday`] adds own orders, overtime and price lists.
//! - [`ledger`] records the responses that clients got, and [`checks`] compares them with the final state.
//! - [`patience`] waits for a condition, and [`interrupt`] for Ctrl-C or SIGTERM.
//!
//! **Invariant:** the checks use only the public API. They share no code with the coordinator or the solver.

pub mod agents;
pub mod alliance;
pub mod checks;
pub mod clock;
pub mod cluster;
pub mod everyday;
pub mod interrupt;
pub mod ledger;
pub mod patience;
pub mod ports;
pub mod setup;
pub mod small;
pub mod spreadsheets;
