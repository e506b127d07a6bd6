//! The replicated state machine: what the alliance has, what it has promised, and the plan.
//!
//! Pure: no clock, no randomness, no float, no async, no I/O. Time comes in with each entry, and every
//! map is ordered, so that two nodes with the same log have the same [`State::hash`].
//!
//! - [`State::apply`] is the one door for changes: an [`Entry`] in, an [`Outcome`] out.
//! - [`registry`]: members, plants, machines, principals, the policy; [`offer`]: what is lent, and when.
//! - [`catalogue`]: names of machine classes, materials and outside steps.
//! - [`calendar`], [`zone`]: when a plant works; [`planning`], [`import`]: its planner's commands; [`notice`]: notice periods.
//! - [`order`]: what a buyer asks, and [`eligibility`]: which machines can make it.
//! - [`booking`]: what was promised; [`line`]: the occupations of one machine, [`family`]: what it is set up for by them;
//!   [`rules`]: what every plan must obey, checked here again whoever computed it.
//! - [`lots`]: a booking as the sum of its sub-lots; [`arrange`]: sub-lots, rush orders, amendments and remakes;
//!   [`pieces`]: pausing between pieces.
//! - [`price`]: money and carbon, in integers; [`cost`]: what the plan costs the pool;
//! - [`progress`]: what the plants report; [`giving_way`]: how the plan gives way to it, and disturbances.
//!   `lost`: pieces that have to be made anew; `given_up`: bookings that are cancelled.
//! - [`tally`]: what machines did with their time, by shift and day; [`account`]: how it is counted. [`silence`]: plants
//!   of which nobody knows it.
//! - [`remote`]: the right to operate a machine from afar, and the record of it. [`program`]: programs that come by it.
//! - [`answer`]: what was answered, so that a repeated request is done once; [`retention`]: what is over, and
//!   how long it is known.
//! - [`mod@format`]: storage formats and their gates; [`encoding`]: the input of the state hash;
//!   [`restoration`]: an alliance that begins again.
//! - [`invariants`]: the whole state held against every rule, for tests and audits.
//!
//! Architecture invariant: this crate imports no other crate of the workspace, and nothing here shares
//! code with the solver. A plan is a claim; `apply` checks it.

#![allow(clippy::result_large_err, reason = "a refusal says why in full, and is the exception")]

#[cfg(test)]
extern crate self as millpool_alliance;

#[cfg(test)]
#[path = "../tests/scenes/mod.rs"]
mod scenes;

pub mod account;
pub mod answer;
pub mod arrange;
pub mod booking;
pub mod calendar;
pub mod catalogue;
pub mod command;
pub mod cost;
pub mod digest;
pub mod eligibility;
pub mod encoding;
pub mod family;
pub mod format;
mod given_up;
pub mod giving_way;
pub mod id;
pub mod import;
mod in_hand;
pub mod invariants;
pub mod lending;
pub mod line;
mod lost;
pub mod lots;
pub mod notice;
pub mod offer;
mod offer_id;
pub mod order;
pub mod pieces;
pub mod planning;
pub mod planted;
pub mod price;
pub mod program;
pub mod progress;
pub mod refusal;
pub mod registry;
pub mod remote;
pub mod restoration;
pub mod retention;
pub mod rules;
pub mod silence;
pub mod state;
pub mod table;
pub mod tally;
mod undo;
pub mod window;
pub mod zone;

pub use booking::{Booking, Disturbance, DisturbanceKind, Place, Progress, Promise, Status, Step};
pub use command::{Caller, Command, Entry, Move, Outcome, PlanFigures, PlanKind, Reply};
pub use format::Format;
pub use id::{BookingId, MachineId, MemberId, OfferId, PlantId, PrincipalId, SessionId};
pub use order::{Objective, Operation, Order, Terms};
pub use refusal::{Obstacle, Reason, Refusal};
pub use restoration::Restoration;
pub use state::State;
pub use window::{TICK_S, Window, Windows};
