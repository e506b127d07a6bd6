//! The learning tables.

use super::history::{Demand, MemberHours, PlanPoint, PromiseDay, ReviewCursor, StatedPromise};
use super::series::{Series, SeriesKey};
use crate::base::declare::tables;
use crate::base::encoding::checksum;
use crate::base::id::BookingId;
use std::sync::Arc;

/// The key of the cursor, which is a table's only row so that it is undone like any other.
pub(super) const CURSOR: u32 = 0;

tables! {
    /// The learning tables as plain lists, for snapshots.
    #[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
    pub struct LearningImage;
    pub(crate) struct Tables {
        /// Samples.
        series: Table<SeriesKey, Arc<Series>> = key(|row| row.key()),
        /// Stated promises.
        promises: Table<BookingId, StatedPromise> = key(|row| row.booking),
        /// Promises by day.
        days: Table<i64, PromiseDay> = key(|row| row.day),
        /// Plan history.
        plans: Table<i64, PlanPoint> = key(|row| row.at),
        /// Refused demand.
        refused: Table<u64, Demand> = insert(Self::add_refused),
        /// Members' hours.
        hours: Table<(i64, u64), Arc<MemberHours>> = insert(|tables, row| tables.add_hours(Arc::unwrap_or_clone(row))),
        /// How far those are counted.
        cursor: Table<u32, ReviewCursor> = single(CURSOR),
    }
}

impl Tables {
    /// Drops the stated promise of a purged booking.
    pub(crate) fn purge(&mut self, id: &BookingId) {
        self.promises.take(id);
    }

    pub(super) fn add_refused(&mut self, mut row: Demand) {
        let key = checksum(&(&row.class, &row.reason, &row.requirement));
        if let Some(known) = self.refused.get(&key) {
            row.requests = row.requests.saturating_add(known.requests);
            row.work_s = row.work_s.saturating_add(known.work_s);
        }
        self.refused.put(key, row);
    }

    pub(super) fn add_hours(&mut self, mut row: MemberHours) {
        let key = (row.day, checksum(&(&row.member, &row.class, &row.outcome, &row.requirement)));
        if let Some(known) = self.hours.get(&key) {
            row.operations = row.operations.saturating_add(known.operations);
            row.work_s = row.work_s.saturating_add(known.work_s);
        }
        self.hours.put(key, Arc::new(row));
    }
}
