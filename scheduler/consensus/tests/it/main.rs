//! The consensus room from outside: a toy state machine over loopback, with real connections and
//! real threads. openraft's storage suite runs inside the crate; simulated faults have their own
//! harness.

mod cluster;
mod durability;
mod gated;
mod leaders;
mod ledger;
mod limits;
mod members;
mod overtaken;
mod replication;
mod restoration;
mod snapshots;
mod subscribers;
mod trust;
