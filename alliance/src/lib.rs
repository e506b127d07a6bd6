//! The replicated state machine: the alliance's machines, bookings, plan and ledger.
//!
//! The crate is pure: no clock, randomness, floats, async or I/O. Time arrives with each entry and every map
//! is ordered, so two nodes with the same log have the same [`State::hash`]. [`State::apply`] is the only way
//! to change the state.
//!
//! The subjects form layers, lowest first. Each uses only its own layer and those before it.
//!
//! | Layer | Folder | Subject |
//! |---|---|---|
//! | 0 | `base` | ids, time windows, refusals, formats and their features, tables |
//! | 1 | `capacity` | members, plants, machines, offers, calendars, the catalogue, the policy |
//! | 1 | `orders` | orders, prices, bookings, agreements, sub-lots, amendments, retention |
//! | 1 | `schedule` | machine schedules, placement rules, rescheduling, plan cost |
//! | 1 | `overtime` | time that is staffed on demand, for a premium |
//! | 1 | `supplies` | material, outside steps and delivery that plants provide |
//! | 1 | `shopfloor` | progress reports, pauses, worked time, usage totals, offline plants, remote operation |
//! | 2 | `ledger` | charges, payments, disputes, month end, the records of the audit log |
//! | 3 | `people` | people who sign in, buyer companies, tokens |
//! | 4 | `fulfilment` | jobs, transfers, quality, to-do lists, timelines, event feeds, companies' settings |
//! | 5 | `parts` | buyers' part libraries; enquiries to plants for a route and times |
//! | 6 | `learning` | actual against stated times; the histories of promises, plans and demand |
//! | 7 | `own` | members' own orders, and their times around the pool's work |
//! | 8 | `reporting` | the entry points for agents' and people's reports |
//! | 9 | `documents` | import mappings, order lists, purchases and quotations |
//! | 10 | `notifications` | the outbox for webhooks |
//! | 11 | `changelog` | audit records of who changed what |
//! | 12 | `replication` | applying entries, the state hash, upgrades, restores, idempotency records |
//!
//! The six subjects of layer 1 edit one plan, and call each other. Three modules are shared by all layers
//! above `base`: `state` holds, snapshots and rolls back the tables, `command` defines entries and replies,
//! and `hooks` has the only calls to a higher layer. Start reading at `replication/apply.rs`.
//!
//! A subject's tables are private to it. A file that defines stored types does not know [`State`]; the rules
//! that use those types are in `NAME/rules.rs`, or in a file of their own. Public paths are flat, as in
//! `millpool_alliance::order`, but code in this crate names the subject: `crate::orders::order`.
//!
//! `base/features.rs` names the rules that older formats lack, and `state/regime.rs` those that older
//! bookings lack. What applies in their place is in each subject's `legacy` module.
//!
//! The crate imports only `millpool-messages`, and shares no scheduling code with the solver. So `apply` is
//! an independent check of every plan.

#![allow(clippy::result_large_err, reason = "a refusal says why in full, and is the exception")]

mod base;
mod capacity;
mod changelog;
pub mod command;
pub mod documents;
pub mod fulfilment;
mod hooks;
pub mod internals;
pub mod learning;
pub mod ledger;
pub mod notifications;
mod orders;
pub mod overtime;
pub mod own;
pub mod parts;
pub mod people;
mod replication;
mod reporting;
pub mod sample;
mod schedule;
mod shopfloor;
pub mod state;
pub mod supplies;

pub use base::features::Feature;
pub use base::{
    digest, encoding, family, format, id, injected, refusal, restoration, stored_text, table, window,
};
pub use capacity::holidays;
pub use capacity::{calendar, catalogue, import, lending, notice, offer, planning, registry, zone};
pub use orders::reference_rules as references;
pub use orders::{agreement, disturbance};
pub use orders::{
    arrange, booking, details, eligibility, lots, nc_program, order, pause, pieces, price, retention,
};
pub use replication::{idempotency, invariants};
pub use schedule::forecast;
pub use schedule::{cost, line, rescheduling, rules};
pub use shopfloor::reports;
pub use shopfloor::{offline, program, progress, remote, totals, usage};

pub use booking::{Booking, Disturbance, DisturbanceKind, Place, Progress, Promise, Status, Step};
pub use command::{Caller, Command, Entry, Move, Outcome, PlanFigures, PlanKind, Reply};
pub use format::Format;
pub use id::{BookingId, MachineId, MemberId, OfferId, PlantId, PrincipalId, SessionId};
pub use order::{Objective, Operation, Order, Terms};
pub use refusal::{Obstacle, Reason, Refusal};
pub use restoration::Restoration;
pub use state::State;
pub use window::{TICK_S, Window, Windows};
