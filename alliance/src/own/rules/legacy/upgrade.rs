//! The upgrade to format 19.

use crate::base::id::MemberId;
use crate::own::rules::reconcile::Impact;
use crate::state::State;

impl State {
    /// Corrects what format 18 could leave: an assumed step that runs beside a reported one, and an order that the leader's
    /// replan made late without an alert.
    pub(crate) fn repair_own_plans(&mut self) {
        let members: Vec<MemberId> = self.own.plans.values().map(|plan| plan.member.clone()).collect();

        for member in &members {
            let Some((book, plan)) = self.own_rows(member) else { continue };

            if plan.has_overlap() {
                self.retime_member(member, Impact::Everything);
            } else if self.has_untold_lateness(&book, &plan.outlooks) {
                self.retime_member(member, Impact::Times);
            }
        }
    }
}
