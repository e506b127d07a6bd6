//! The time that running work has had, before format 21.
//!
//! Stored logs replay through this code, so nothing here may change what an entry does.

use crate::orders::booking::Booking;
use crate::orders::price;
use crate::schedule::line::{Occupation, Station};
use crate::state::State;

impl State {
    /// The open time since its start. A breakdown has added its length to the occupation's work.
    pub(super) fn open_time_worked_s(
        &self,
        station: &Station,
        lot: &Booking,
        work: &Occupation,
        at: i64,
    ) -> i64 {
        self.assert_replay();

        let k = work.operation().map_or(0, |(_, operation)| operation as usize);
        let whole = price::reckon(&lot.order.planned(k), lot.order.quantity, &station.machine);
        let down_s = (work.work_s - whole.work_s).max(0);

        (station.open.work_between(work.start, at) - down_s).max(0)
    }

    /// The open time between two times, or all of it if the operation may not pause.
    pub(crate) fn elapsed_s(&self, station: &Station, may_pause: bool, from: i64, until: i64) -> i64 {
        self.assert_replay();

        if may_pause { station.open.work_between(from, until) } else { until - from }
    }
}
