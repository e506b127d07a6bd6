//! Overtime of a booking without price lines. Stored logs replay through it, so it must not change.

use super::types::Call;
use crate::orders::booking::{Booking, Status};
use crate::state::State;

impl State {
    /// A call is paid when its lot closes, and any lateness counts as a miss.
    pub(super) fn reconcile_call_without_lines(&self, lot: &Booking, call: &mut Call, is_used: bool) {
        self.assert_replay();
        let is_late = lot.status == Status::Completed && lot.lateness_s() > Some(0);

        call.payer = self.present_payer(lot, call, is_used, is_late);
        call.is_settled = !lot.is_open();
    }
}

impl Call {
    /// A repair's call uses nothing of the buyer's premium, and any other its whole price.
    pub(super) fn fen_without_lines(&self) -> i64 {
        if self.is_rescue { 0 } else { self.fen }
    }
}
