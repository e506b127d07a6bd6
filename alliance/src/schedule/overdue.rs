//! Work that is past its planned time keeps its place, because it may be running without a report.
//! Its readers are given a date that can still happen.

use crate::base::window::ceil_tick;
use crate::orders::booking::{Booking, Place};
use crate::orders::price;
use crate::state::State;

impl State {
    /// When a lot is complete at the earliest, if its overdue operations start now. None while an
    /// operation has no place.
    pub fn earliest_completion(&self, lot: &Booking) -> Option<i64> {
        let mut ready_at = ceil_tick(self.now);
        let mut previous: Option<&Place> = None;

        for (k, step) in lot.steps.iter().enumerate().filter(|(_, step)| !step.is_finished()) {
            let place = step.place.as_ref()?;
            let trip_s = previous.map_or(0, |previous| self.trip(&previous.machine, &place.machine).seconds);
            let start = ready_at + trip_s;

            let mut end = place.end.max(ceil_tick(self.now));
            if step.is_planned() && start > place.start {
                let station = self.stations().get(&place.machine)?;
                let priced = price::reckon(&lot.order.planned(k), lot.order.quantity, &station.machine);
                end = station.open.go_on(start, place.changeover_s + priced.work_s);
            }

            ready_at = end + lot.order.route[k].wait_after_s();
            previous = Some(place);
        }
        Some(ready_at.max(lot.completes_at()?))
    }
}
