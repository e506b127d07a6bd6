//! The parts of the plant agent that all protocols share.
//!
//! A [`protocol::Protocol`] reads machines, and [`mod@derive`] derives events from what it reads. The
//! [`context`] stores them in the [`outbox`], with a checkpoint. An adapter knows nothing of the coordinator,
//! and the session nothing of machines.

pub mod address;
pub mod alarms;
pub mod clock;
pub mod command;
pub mod context;
pub mod derive;
pub mod dispatch;
mod downtime;
pub mod environment;
pub mod event;
pub mod fault;
pub mod health;
pub mod history;
pub mod identity;
pub mod interlock;
pub mod job;
pub mod json;
pub mod manual;
pub mod manual_report;
pub mod mapping;
pub mod os;
pub mod outbox;
pub mod polling;
pub mod preset;
pub mod probe;
pub mod program;
pub mod protocol;
pub mod recording;
pub mod replay;
pub mod rng;
pub mod samples;
pub mod settings;
pub mod state_rules;
pub mod text;
mod timestamps;
pub mod tls;
pub mod verb;
pub mod versioned;
pub mod when;
