//! The credit for a late booking without fair outcomes.

use crate::ledger::Bill;
use crate::ledger::rules::delays::late_credit;
use crate::orders::booking::Status;
use crate::orders::lots::Whole;
use crate::state::State;

impl State {
    /// The member with the last disturbance pays this credit, or else the alliance.
    pub(in crate::ledger::rules) fn basic_late_credit(
        &self,
        whole: Whole<'_>,
        bill: &mut Bill,
    ) -> (i64, i64) {
        self.assert_replay();
        if bill.late_credit.is_none() && (bill.broken.is_none() || bill.delayed_by.is_none()) {
            let late = whole.current().find(|lot| lot.lateness_s() != Some(0));
            bill.delayed_by = late.and_then(|lot| {
                bill.delayed_by.take().or_else(|| {
                    self.owner_of(&lot.disturbances.last().filter(|last| !last.is_blameless())?.machine)
                })
            });
        }
        let (fen, late_s) = late_credit(
            whole,
            bill,
            bill.charged_fen(),
            whole.current().filter_map(|lot| lot.lateness_s()).fold(0, i64::max),
        );
        let is_earned = whole.status() == Status::Completed && !self.ask_forfeits_late_credit(whole.first.id);
        (if is_earned { fen } else { 0 }, late_s)
    }
}
