//! Before format 20, and without price lines, only a counter, taken-back time or a breakdown cost a plant its outlay.

use super::*;

impl State {
    pub(in crate::fulfilment) fn forfeits_one_off_before_outlays(&self, lot: &Booking, job: &Job) -> bool {
        self.assert_replay();
        let has_let_down = self.applies(BookingRule::WaivesOneOffs, lot.id)
            && lot.at_risk()
            && self.has_given_up(lot, &job.member);

        job.stage < JobStage::Finished && (job.counter.is_some() || has_let_down)
    }

    pub(in crate::fulfilment) fn gave_cause_before_outlays(
        &self,
        lot: &Booking,
        was: &Booking,
        job: &Job,
    ) -> bool {
        self.assert_replay();
        job.counter.is_some()
            || was.at_risk() && self.has_given_up(lot, &job.member)
            || was.steps[0].is_unbegun(self.now)
    }
}
