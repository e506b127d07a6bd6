//! The learning tables.

use super::history::{Demand, MemberHours, PlanPoint, PromiseDay, ReviewCursor, StatedPromise};
use super::series::{Series, SeriesKey};
use crate::replication::encoding::checksum;
use crate::base::id::BookingId;
use crate::base::table::{Table, Undo};
use std::sync::Arc;

/// The learning tables as plain lists, for snapshots.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct LearningImage {
    /// Samples.
    pub series: Vec<Arc<Series>>,
    /// Stated promises.
    pub promises: Vec<StatedPromise>,
    /// Promises by day.
    pub days: Vec<PromiseDay>,
    /// Plan history.
    pub plans: Vec<PlanPoint>,
    /// Refused demand.
    pub refused: Vec<Demand>,
    /// Members' hours.
    pub hours: Vec<Arc<MemberHours>>,
    /// How far those are counted.
    pub cursor: Option<ReviewCursor>,
}

/// The key of the cursor, which is a table's only row so that it is undone like any other.
pub(super) const CURSOR: u32 = 0;

#[derive(Clone, Default)]
pub(crate) struct LearningTables {
    pub(crate) series: Table<SeriesKey, Arc<Series>>,
    pub(crate) promises: Table<BookingId, StatedPromise>,
    pub(crate) days: Table<i64, PromiseDay>,
    pub(crate) plans: Table<i64, PlanPoint>,
    pub(crate) refused: Table<u64, Demand>,
    pub(crate) hours: Table<(i64, u64), Arc<MemberHours>>,
    pub(crate) cursor: Table<u32, ReviewCursor>,
}

impl LearningTables {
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

    pub(crate) fn image(&self) -> LearningImage {
        LearningImage {
            series: self.series.values().cloned().collect(),
            promises: self.promises.values().copied().collect(),
            days: self.days.values().copied().collect(),
            plans: self.plans.values().copied().collect(),
            refused: self.refused.values().cloned().collect(),
            hours: self.hours.values().cloned().collect(),
            cursor: self.cursor.get(&CURSOR).cloned(),
        }
    }

    pub(crate) fn from_image(image: LearningImage) -> Self {
        let LearningImage { series, promises, days, plans, refused, hours, cursor } = image;
        let mut tables = Self::default();
        series.into_iter().for_each(|row| tables.series.put(row.key(), row));
        promises.into_iter().for_each(|row| tables.promises.put(row.booking, row));
        days.into_iter().for_each(|row| tables.days.put(row.day, row));
        plans.into_iter().for_each(|row| tables.plans.put(row.at, row));
        refused.into_iter().for_each(|row| tables.add_refused(row));
        hours.into_iter().for_each(|row| tables.add_hours(Arc::unwrap_or_clone(row)));
        cursor.into_iter().for_each(|row| tables.cursor.put(CURSOR, row));
        tables
    }

    fn all(&mut self) -> [&mut dyn Undo; 7] {
        let LearningTables { series, promises, days, plans, refused, hours, cursor } = self;
        [series, promises, days, plans, refused, hours, cursor]
    }
}

impl Undo for LearningTables {
    fn keep(&mut self) {
        self.all().into_iter().for_each(Undo::keep);
    }

    fn undo(&mut self) {
        self.all().into_iter().for_each(Undo::undo);
    }
}
