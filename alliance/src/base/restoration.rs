//! Restoring an alliance from a backup.
//!
//! What happened between the moment that it is taken back to and the loss is gone, and others may still know of it:
//! buyers have bookings' ids, agents and watchers have revisions. So none of them is ever given again: also not those that were
//! given after an earlier restoration from the same backup.

/// Booking ids that a restored alliance leaves out.
pub(crate) const BOOKINGS_SKIPPED: u64 = 1_000_000;
/// Revisions that a restored alliance leaves out.
pub(crate) const REVISIONS_SKIPPED: u64 = 1_000_000_000;
/// Booking ids, and revisions, for each second since the Unix epoch at which an alliance is restored: it gives none below.
pub(crate) const BOOKINGS_A_SECOND: u64 = 100;
const REVISIONS_A_SECOND: u64 = 10_000;
/// Restorations that are remembered; above it the oldest go first.
pub const RESTORATIONS_MAX: usize = 64;
/// Longest reason, characters.
pub const RESTORATION_REASON_LENGTH_MAX: usize = 500;

/// That an alliance was taken back to an earlier moment, for good.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Restoration {
    /// The cluster that it was restored from.
    pub cluster: String,
    /// The revision that it was taken back to: whatever had a later one is gone.
    pub revision: u64,
    /// The alliance's clock at that revision, seconds since the Unix epoch.
    pub state_at: i64,
    /// When it was restored, seconds since the Unix epoch.
    pub at: i64,
    /// Why, in the operator's words.
    pub reason: String,
}

/// The revision with which an alliance goes on that is taken back to a revision, at this time.
pub fn revision_restored(revision: u64, at: i64) -> u64 {
    above(revision + REVISIONS_SKIPPED, at, REVISIONS_A_SECOND)
}

/// At least `least`, and above all that was given after an earlier restoration, if that was no more than so much a second.
pub(crate) fn above(least: u64, at: i64, a_second: u64) -> u64 {
    least.max(u64::try_from(at).unwrap_or(0).saturating_mul(a_second))
}
