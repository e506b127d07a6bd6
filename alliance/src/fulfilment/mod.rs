//! From the promise to accepted parts: jobs, transfers, quality, to-do lists and timelines.
//!
//! A booking that is confirmed under the policy's [`Rules`] gets a [`Traveller`]. After each entry, the traveller of every changed
//! booking is reconciled with it, as its bill is. So jobs, transfers and to-do lines follow the plan, whichever rule changed it.
//! Times are seconds since the Unix epoch.
//!
//! These types are shared with the coordinator's other crates, and are not a stable interface: they gain fields with each format.

mod action;
mod commands;
mod company;
mod job;
mod rules;
pub mod slot;
mod tables;

mod transfer;
mod traveller;

pub use crate::capacity::operating_rules::{Position, Rules};
pub use crate::ledger::payout::Payout;
pub use crate::orders::options::{BookedAnswer, Handover, HourlySlot, MaterialSupply, OrderOptions};
pub use action::{Action, Todo, TodoKind};
pub use commands::{Act, DatedReport, Delivered, Fulfil, Unplaced};
pub use company::{Alert, Channel, ChannelKind, Company, ReviewRule, Site};
pub use job::{
    Counter, EndCause, FirstArticle, HeldReport, Job, JobStage, OperationTimes, Rejection, Remedy,
};
pub(crate) use rules::check;
pub use rules::{Party, Whereabouts};
pub use slot::{FreeSlots, HourlyMachine, SlotCalendar, SlotRequest, SlotSearch};
pub use tables::FulfilmentImage;
pub(crate) use tables::{Stored, Tables};
pub use transfer::{Arranger, Cargo, Stop, Transfer};
pub use traveller::{Debt, DrawingReader, DrawingRevision, Subject, TimelineEvent, TrackedLot, Traveller};
