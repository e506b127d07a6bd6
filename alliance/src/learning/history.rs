//! The stored histories: promises, plans and demand.

use crate::base::id::{BookingId, MemberId};

/// A booking's promise, and how it was counted.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct StatedPromise {
    /// The booking.
    pub booking: BookingId,
    /// The promised time, seconds since the Unix epoch.
    pub by: i64,
    /// The confidence when that was promised, basis points; 0 if none was stated.
    pub confidence_bp: u32,
    /// The day on which it is counted; 0 while it is not.
    pub counted_day: i64,
    /// Whether it is counted as kept.
    pub is_kept: bool,
}

/// The promises that were decided on one day.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct PromiseDay {
    /// Its start, seconds since the Unix epoch.
    pub day: i64,
    /// Bookings completed, or cancelled while overdue or at risk.
    pub decided: i64,
    /// Those completed by their promise.
    pub kept: i64,
    /// Those with a stated confidence.
    pub stated: i64,
    /// The sum of these confidences, basis points.
    pub confidence_sum_bp: i64,
}

/// One committed optimisation.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct PlanPoint {
    /// When, seconds since the Unix epoch.
    pub at: i64,
    /// The revision that was optimised.
    pub base_revision: u64,
    /// The revision of its entry.
    pub committed_revision: u64,
    /// Plan cost before.
    pub cost_before_fen: i64,
    /// Plan cost after.
    pub cost_fen: i64,
    /// The lower bound.
    pub bound_fen: i64,
    /// Operations moved.
    pub moved: u32,
    /// Solver time.
    pub took_ms: u64,
}

/// Refused requests of one class and cause.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Demand {
    /// The machine class.
    pub class: String,
    /// The refusal's code.
    pub reason: String,
    /// The requirement that excluded most machines, if any.
    pub requirement: String,
    /// How many.
    pub requests: i64,
    /// Their machine time, seconds.
    pub work_s: i64,
}

/// Booked work of one day and class that a member won, or lost for one cause.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct MemberHours {
    /// The start of the day, seconds since the Unix epoch.
    pub day: i64,
    /// The member.
    pub member: MemberId,
    /// The machine class.
    pub class: String,
    /// `won` or the cause, as the API lists them.
    pub outcome: String,
    /// For `capability`: what its machine lacks.
    pub requirement: String,
    /// How many operations.
    pub operations: i64,
    /// Their stated time, seconds.
    pub work_s: i64,
}

/// How far bookings are counted in members' hours.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct ReviewCursor {
    /// Reports so far; it makes a repeated report harmless.
    pub reports: u64,
    /// When counting began, seconds since the Unix epoch.
    pub since: i64,
    /// The number of the last booking that was looked at.
    pub last_booking: u64,
    /// Those that were only held then.
    pub held: Vec<BookingId>,
}

/// What the leader has counted since its last report.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct DemandReport {
    /// The cursor after this report.
    pub cursor: ReviewCursor,
    /// To be added to refused demand.
    pub refused: Vec<Demand>,
    /// To be added to members' hours.
    pub hours: Vec<MemberHours>,
}
