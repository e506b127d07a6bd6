//! What is kept of reports beside their effects: the sources of counts, and recent refusals. Since format 19.

mod aftermath;
mod counts;
mod refusals;
mod step_times;

use crate::base::declare::tables;
use crate::base::id::{BookingId, MachineId, MemberId, PlantId};
use crate::orders::booking::DisturbanceKind;
use millpool_messages::Message;
use std::sync::Arc;

/// Where a number of good pieces comes from.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum CountSource {
    /// The report did not say.
    #[default]
    Unspecified,
    /// A part counter, or one program end for each piece.
    Measured,
    /// A person's report.
    Entered,
    /// The planned quantity.
    Assumed,
}

/// The source of the count with which an operation last finished.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct FinalCount {
    /// The lot.
    pub booking: BookingId,
    /// Index in the route.
    pub operation: u32,
    /// The source.
    pub source: CountSource,
}

/// The source of the count in a finish that is not applied yet. A held report can wait for days.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PendingCount {
    /// The lot.
    pub booking: BookingId,
    /// The event's machine.
    pub machine: MachineId,
    /// The event's number.
    pub seq: u64,
    /// The source.
    pub source: CountSource,
}

/// An agent's event that was refused.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RefusedReport {
    /// The plant.
    pub plant: PlantId,
    /// The agent's outbox.
    pub outbox: String,
    /// The event's number.
    pub seq: u64,
    /// The refusal's text. No rule reads it and the hash leaves it out, so its wording may change.
    pub reason: Message,
}

/// What a disturbance and its repairs have moved.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Aftermath {
    /// When it happened.
    pub at: i64,
    /// None if no lot lost its place or its promise.
    pub kind: Option<DisturbanceKind>,
    /// The pool's steps.
    pub steps: Vec<MovedStep>,
    /// The member of each own order that is on time again.
    pub own_orders_saved: Vec<MemberId>,
}

/// A step before a disturbance, and after the repairs.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct MovedStep {
    /// The lot.
    pub lot: BookingId,
    /// Index in the route.
    pub operation: u32,
    /// Its old place.
    pub from: Option<PlannedStart>,
    /// Its new one.
    pub to: Option<PlannedStart>,
    /// The lot was late or had no place.
    pub was_at_risk: bool,
    /// It still is.
    pub is_at_risk: bool,
}

/// Where and when a step is planned to start.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PlannedStart {
    /// The machine.
    pub machine: MachineId,
    /// The time.
    pub start: i64,
}

/// The times of an operation that the plan has departed from; each is 0 if there is none.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct StepTimes {
    /// The lot.
    pub lot: BookingId,
    /// Index in the route.
    pub operation: u32,
    /// The machine on which they hold.
    pub machine: MachineId,
    /// The amendment for which they hold.
    pub amended_at: i64,
    /// Its start before it moved into free time.
    pub agreed_start: i64,
    /// The end that its plant has named.
    pub named_end: i64,
}

tables! {
    /// The tables as plain lists, for snapshots.
    #[derive(Clone, Debug, PartialEq, Eq, Default)]
    pub struct ReportImage;
    pub(crate) struct Tables {
        /// The counts of pool work. An own step holds its own.
        counts: Table<(BookingId, u32), FinalCount> = key(|row| (row.booking, row.operation)),
        /// The counts of held reports.
        pending_counts: Table<(BookingId, u64, MachineId), PendingCount> =
            key(|row| (row.booking, row.seq, row.machine.clone())),
        /// The refusals that an agent may have missed.
        refused_reports: Table<(PlantId, String, u64), Arc<RefusedReport>> =
            key(|row| (row.plant.clone(), row.outbox.clone(), row.seq)),
        /// The last disturbance, as the only row.
        aftermath: Table<u64, Arc<Aftermath>> = key(|_| 0),
        /// Agreed starts and named ends.
        step_times: Table<(BookingId, u32), StepTimes> = key(|row| (row.lot, row.operation)),
    }
}
