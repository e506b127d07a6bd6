//! A plant that has stated a lead time is overdue when that ends, and not before.
//!
//! Its agreed start is the last one that keeps the lead time with a reserve. An earlier place is an
//! offer, so work that the plant leaves for later moves there, and keeps its machine time.

use super::*;
use crate::base::window::{Windows, floor_tick};

/// The lent time that an agreed start leaves before the lead time ends, besides a share of the work.
const RESERVE_S: i64 = 8 * 3600;
const RESERVE_PERCENT: i64 = 30;

/// When work of so many open seconds must begin to end by `until`; None if that is before `from`.
fn count_back(open: &Windows, from: i64, until: i64, work_s: i64) -> Option<i64> {
    let windows: Vec<_> = open.between(from, until).collect();
    let mut left_s = work_s;

    for window in windows.iter().rev() {
        if left_s <= window.length() {
            return Some(floor_tick(window.end - left_s));
        }
        left_s -= window.length();
    }
    None
}

impl State {
    /// When the plant of an operation must have finished its job; None if it stated no lead time.
    /// Delays of the buyer or of an earlier plant move that time.
    pub fn lead_time_end(&self, lot: &Booking, operation: u32) -> Option<i64> {
        lot.order.booked_answer()?;
        self.lead_time_end_in(self.traveller(lot.id)?, lot, operation)
    }

    /// When that plant should start the operation.
    pub fn latest_start(&self, lot: &Booking, operation: u32) -> Option<i64> {
        let mut start = self.lead_time_end(lot, operation)?;
        let job = self.traveller(lot.id)?.job_of(lot.id, operation)?;
        let mut reserve_s = RESERVE_S;

        for k in job.operations.iter().rev().filter(|k| **k >= operation).map(|k| *k as usize) {
            let ends_by = start - lot.order.route.get(k)?.wait_s;
            start = self.last_start_before(lot, k, ends_by, std::mem::take(&mut reserve_s))?;
        }
        Some(start)
    }

    /// The last start in time that no other lot has on the operation's machine, or else its planned start.
    fn last_start_before(&self, lot: &Booking, k: usize, ends_by: i64, reserve_s: i64) -> Option<i64> {
        let place = lot.steps.get(k)?.place.as_ref()?;
        let station = self.stations().get(&place.machine)?;
        let work_s = price::reckon(&lot.order.planned(k), lot.order.quantity, &station.machine).work_s;
        let needed_s = place.changeover_s + work_s;

        let reserve_s = reserve_s + work_s * RESERVE_PERCENT / 100;
        let mut gap_end = count_back(&station.open, place.start, ends_by, reserve_s).unwrap_or(place.start);
        let others = station.line.iter().filter(|work| work.operation().is_none_or(|(id, _)| id != lot.id));

        for other in others.rev().take_while(|other| other.end > place.start) {
            if let Some(start) = count_back(&station.open, other.end, gap_end, needed_s) {
                return Some(start);
            }
            gap_end = gap_end.min(other.start);
        }
        Some(count_back(&station.open, place.start, gap_end, needed_s).unwrap_or(place.start))
    }

    /// When a plant needs the buyer's material. A lead time counts on it from its beginning.
    pub(in crate::fulfilment) fn material_needed_at(
        &self,
        lot: &Booking,
        plant: &PlantId,
        start: i64,
    ) -> i64 {
        if lot.is_remake || self.ask_lead_time(&lot.order, 0, plant).is_none() {
            return start;
        }

        let ready_at = lot.created_at.max(lot.order.release) + lot.order.wait_before_s;
        start.min(self.material_arrives(&lot.order, ready_at))
    }

    pub(super) fn lead_time_end_in(&self, t: &Traveller, lot: &Booking, operation: u32) -> Option<i64> {
        lot.order.booked_answer().filter(|_| !lot.is_remake)?;
        let job = t.job_of(lot.id, operation)?;
        let lead = self.ask_lead_time(&lot.order, operation, &job.plant)?;
        let ends_at = lead.ends_at + self.delay_s(lot.id, |delay| delay.party.is_buyer());

        let first = job.first();
        let from_plant =
            t.route(lot.id).filter(|leg| first > 0 && leg.ends_stage(lot.id, first) && leg.sent_at != 0);
        let later_ends =
            from_plant.map(|leg| self.closing_time_after(&job.plant, self.arrival(leg), lead.days));
        Some(later_ends.fold(ends_at, i64::max))
    }

    /// Whether a party has work on a lot whose lead time has not ended. Its timing is then its own affair.
    pub(super) fn is_within_lead_time(&self, t: &Traveller, lot: &Booking, party: &Account) -> bool {
        let mut own = (0..lot.steps.len() as u32)
            .filter(|k| t.job_of(lot.id, *k).is_some_and(|job| job.account() == *party));
        own.any(|k| self.lead_time_end_in(t, lot, k).is_some_and(|end| self.now <= end))
    }
}
