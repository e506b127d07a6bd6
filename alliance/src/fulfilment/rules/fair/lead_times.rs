//! A plant that has stated a lead time is not late before it ends, whatever earlier time the plan offers.

use super::*;

#[doc(hidden)]
impl State {
    /// When the plant of an operation must have finished its job; None if it stated no lead time.
    /// Pieces that reach it late move that time.
    pub fn lead_time_end(&self, lot: &Booking, operation: u32) -> Option<i64> {
        let t = self.traveller(lot.id)?;
        self.lead_time_end_in(t, lot, operation)
    }

    /// When that plant must start the operation to finish by then.
    pub fn latest_start(&self, lot: &Booking, operation: u32) -> Option<i64> {
        let t = self.traveller(lot.id)?;
        self.latest_start_in(t, lot, operation)
    }

    pub(super) fn lead_time_end_in(&self, t: &Traveller, lot: &Booking, operation: u32) -> Option<i64> {
        lot.order.booked_answer().filter(|_| !lot.is_remake)?;
        let job = t.job_of(lot.id, operation)?;
        let lead = self.ask_lead_time(&lot.order, operation, &job.plant)?;

        let sent = t.route(lot.id).filter(|leg| leg.ends_stage(lot.id, job.first()) && leg.sent_at != 0);
        let ends = sent.map(|leg| self.closing_time_after(&job.plant, self.arrival(leg), lead.days));
        Some(ends.fold(lead.ends_at, i64::max))
    }

    pub(super) fn latest_start_in(&self, t: &Traveller, lot: &Booking, operation: u32) -> Option<i64> {
        let mut start = self.lead_time_end_in(t, lot, operation)?;
        let job = t.job_of(lot.id, operation)?;

        for k in job.operations.iter().rev().filter(|k| **k >= operation) {
            let step = lot.order.route.get(*k as usize)?;
            let work_s = u32::try_from(step.lot_time_s(lot.order.quantity)).ok()?;
            start = self.working_before(Some(&job.plant), start - step.wait_s, work_s);
        }
        Some(start)
    }
}
