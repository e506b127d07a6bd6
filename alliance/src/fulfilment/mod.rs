//! From the promise to accepted parts: jobs, transfers, quality, to-do lists and timelines.
//!
//! A booking that is confirmed under the policy's [`Rules`] gets a [`Traveller`]. After each entry, the traveller of every changed
//! booking is reconciled with it, as its bill is. So jobs, transfers and to-do lines follow the plan, whichever rule changed it.
//! Times are seconds since the Unix epoch.
//!
//! Disagreements, losses and waiting times are in the booking's [`OutcomeRecord`].

mod action;
mod commands;
mod company;
pub mod feed;
mod job;
mod outcome_record;
mod outcome_tables;
mod policy_switches;
pub mod reminders;
mod rules;
pub mod slot;
mod tables;

mod transfer;
mod traveller;
mod waypoint;

pub use crate::capacity::operating_rules::{Position, Rules, rules_are_fixed};
pub use crate::ledger::payout::Payout;
pub use crate::orders::options::{BookedAnswer, Handover, HourlySlot, MaterialSupply, OrderOptions};
pub use action::{Action, Todo, TodoKind};
pub use commands::{Act, DatedReport, Delivered, Fulfil, Unplaced};
pub use company::{Alert, Channel, ChannelKind, Company, ReviewRule, Site};
pub use job::{
    Counter, EndCause, FirstArticle, HeldReport, Job, JobStage, OperationTimes, Rejection, Remedy,
};
pub use outcome_record::{
    CausedPayment, DeferredFee, Delay, Disagreement, DisagreementKind, Loss, LotRecord, Mark, MarkKind,
    Movement, MovementKind, NamedStop, OutcomeRecord, PartyClaim, PayLimit, PaymentCause, Processor, Setback,
    TakenStep, Turn, WaitReason,
};
pub use outcome_tables::OutcomeImage;
pub(crate) use outcome_tables::{OutcomeTables, Stored as StoredOutcomes};
pub use policy_switches::{PolicyChange, PolicySwitches};
#[cfg(feature = "planted")]
pub(crate) use rules::faults;
pub use rules::{OrderStage, Party, PlantRecord, Whereabouts};
pub(crate) use rules::{check, check_time, milestone};
pub use slot::{FreeSlots, HourlyMachine, SlotCalendar, SlotRequest, SlotSearch};
pub use tables::FulfilmentImage;
pub(crate) use tables::{Stored, Tables};
pub use transfer::{Arranger, Cargo, Stop, Transfer};
pub use traveller::{Debt, DrawingReader, DrawingRevision, Subject, TimelineEvent, TrackedLot, Traveller};
