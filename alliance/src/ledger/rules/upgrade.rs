//! The ledger's beginning in an existing alliance.

use crate::base::features::Feature;
use crate::base::id::BookingId;
use crate::command::Reply;
use crate::ledger::Body;
use crate::orders::lots::Whole;
use crate::state::State;

/// Most earlier bookings that one entry bills.
const EARLIER_MAX: usize = 500;

impl State {
    /// Starts bills for open bookings at today's rates, and sets closed ones aside.
    pub(crate) fn begin_ledger(&mut self) {
        self.log(Body::Policy(self.policy.clone()));
        // Older formats have one lot per booking.
        for lot in self.bookings().clone().values() {
            if lot.is_open() {
                self.settle(&lot.id, None);
            } else if Whole::of(std::slice::from_ref(lot)).is_some_and(|whole| whole.has_finished_work()) {
                self.ledger.unbilled.put(lot.id, lot.id);
            }
        }
    }

    fn unbilled_since(&self, since: i64) -> Vec<BookingId> {
        let is_meant = |id: &BookingId| self.bookings().get(id).is_some_and(|lot| lot.over_at >= since);
        self.ledger.unbilled.values().copied().filter(is_meant).collect()
    }

    /// Bills bookings, and returns their total.
    fn bill_all(&mut self, ids: &[BookingId]) -> i64 {
        let charged = ids.iter().map(|id| {
            self.ledger.unbilled.take(id);
            if self.has(Feature::OneRuleSet) {
                self.open_price_lines(*id);
            }
            self.settle(id, None);
            self.ledger.bills.get(id).map_or(0, |bill| bill.charged_fen())
        });
        charged.fold(0, i64::saturating_add)
    }

    pub(super) fn bill_earlier(&mut self, since: i64) -> Reply {
        let all = self.unbilled_since(since);
        let (now, later) = all.split_at(all.len().min(EARLIER_MAX));
        Reply::Billed(now.len() as u32, self.bill_all(now), later.len() as u32)
    }

    /// The number and the total of all earlier bookings that closed at or after `since`.
    pub fn preview_earlier(&self, since: i64) -> (u32, i64) {
        let all = self.unbilled_since(since);
        (
            all.len() as u32,
            all.chunks(EARLIER_MAX).map(|ids| self.clone().bill_all(ids)).fold(0, i64::saturating_add),
        )
    }
}
