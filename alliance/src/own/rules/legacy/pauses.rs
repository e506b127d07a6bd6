//! Up to format 19, a running own step pauses for pool work that cannot wait some minutes.

use crate::base::id::MachineId;
use crate::base::window::Window;
use crate::orders::booking::DisturbanceKind;
use crate::orders::disturbance::DisturbanceCause;
use crate::schedule::line::Phase;
use crate::schedule::rescheduling::Cause;
use crate::state::State;
use std::sync::Arc;

impl State {
    /// Lets pool work wait some minutes for a running own step, if its promise and reserve allow. Otherwise the own step pauses.
    pub(in crate::own::rules) fn let_own_step_finish(&mut self, machine: &MachineId, rest: Window) {
        self.assert_replay();
        let next =
            self.stations().get(machine).and_then(|it| it.line.iter().find(|o| o.window().overlaps(&rest)));
        let next =
            next.filter(|o| o.phase == Phase::Planned && rest.end > self.now).and_then(|o| o.operation());
        let Some((id, operation)) = next.filter(|(id, _)| !self.is_slot(id)) else { return };
        let before = self.clone();
        let reason = DisturbanceCause::Overrun.message();
        let cause =
            Cause { kind: DisturbanceKind::Overrun, machine: machine.clone(), reason, before: &before };
        self.right_shift(&id, operation, rest.end, &cause);
        let is_harmless = self.changes.bookings.values().all(|lot| {
            let Some(was) = before.bookings().get(&lot.id).filter(|was| !Arc::ptr_eq(was, lot)) else {
                return true;
            };
            let has_reserve =
                lot.completes_at().is_some_and(|end| end + self.policy.promise_slack_s / 4 <= lot.promise.by);
            let confidence =
                |state: &State, it| state.confidence_bp(std::slice::from_ref(it), lot.promise.by);
            has_reserve
                && self.chain_fault(lot).is_none()
                && confidence(self, lot) >= confidence(&before, was)
        });
        if !is_harmless {
            *self = before;
        }
    }
}
