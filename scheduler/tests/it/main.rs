//! The shipped binary, seen from outside: started as one process or three, spoken to over gRPC.

#![allow(clippy::unwrap_used)] // In a test's helpers an unwrap is an assertion.

mod accounting;
mod acme;
mod agents;
mod agreement;
mod arbitrary;
mod audit;
mod backups;
mod bad_input;
mod billing;
mod calendars;
mod catalogue;
mod doctor;
mod drawings;
mod flood;
mod flow;
mod fulfilment;
mod harness;
mod http;
mod http_api;
mod indicators;
mod kills;
mod long_lists;
mod orders;
mod own_work;
mod process;
mod proofs;
mod purchases;
mod quotations;
mod recovery;
mod remote;
mod roles;
mod setup;
mod shop_floor;
mod sign_in;
mod simulated;
mod smtp;
mod stored;
mod upgrade;
mod webhooks;
mod wire;
mod worker;
mod world;
