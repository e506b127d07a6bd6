//! Tests of the command and the client against a fake cluster, in one binary so that it is linked once.

#![allow(clippy::unwrap_used)]

mod backup;
mod bookings;
mod catalogue;
mod chart;
mod client;
mod cluster;
mod drawings;
mod fake;
mod fulfilment;
mod inspect;
mod kpi;
mod orders;
mod overtime;
mod people;
mod plan;
mod quote;
mod registry;
mod remote;
mod retries;
mod supplies;
mod usage;
mod watch;
