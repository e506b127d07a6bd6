//! The timeouts of the basic rules, which count calendar time.

use super::*;

#[derive(Clone, Copy, PartialEq, Eq)]
pub(in crate::fulfilment) enum BasicTimeout {
    Receipt(usize),
    Rejection(usize),
    Acceptance(BookingId),
}

impl State {
    /// The timeouts of transfers and rejections, each with its time.
    pub(in crate::fulfilment) fn basic_timeouts(
        &self,
        t: &Traveller,
        lots: &[Arc<Booking>],
    ) -> Vec<(i64, BasicTimeout)> {
        self.assert_replay();
        let receipts =
            self.receipt_timeouts(t, lots).into_iter().map(|(at, x)| (at, BasicTimeout::Receipt(x)));
        let unanswered = t.rejections.iter().enumerate().filter(|(_, it)| it.remedy.is_none());

        receipts.chain(unanswered.map(|(r, it)| (it.answer_by, BasicTimeout::Rejection(r)))).collect()
    }

    /// When silence counts each open transfer as received, with its index.
    fn receipt_timeouts(&self, t: &Traveller, lots: &[Arc<Booking>]) -> Vec<(i64, usize)> {
        let mut options = lots.iter().flat_map(|lot| &lot.order.options);
        let must_deliver = options.any(|options| options.handover == Some(Handover::Deliver));
        let times_out = |leg: &Transfer| {
            leg.sent_at != 0
                || leg.to.is_buyer() && !(must_deliver && leg.cargo == Cargo::Parts)
                || !leg.is_on_route
        };
        let open = t
            .transfers
            .iter()
            .enumerate()
            .filter(|(_, leg)| leg.received_at == 0 && leg.ready_at != 0 && times_out(leg));
        let receipt_s = i64::from(self.fulfilment_rules().receipt_s);
        open.map(|(x, leg)| (leg.sent_at.max(leg.ready_at).max(leg.due) + receipt_s, x)).collect()
    }

    pub(in crate::fulfilment) fn apply_basic_timeout(
        &mut self,
        t: &mut Traveller,
        timeout: BasicTimeout,
    ) -> Result<(), Refusal> {
        self.assert_replay();
        match timeout {
            BasicTimeout::Receipt(x) => {
                self.imply_earlier_legs(t, x);
                t.transfers[x].imply_receipt(self.now);
                let to = self.stop_name(&t.transfers[x].to);
                t.log(
                    self.now,
                    t.transfers[x].id,
                    msg!("event-receipt-assumed", "The transfer to {to} counts as received", to),
                );
            }
            BasicTimeout::Rejection(r) => self.make_good(t, r, Remedy::Credit, &Layout::default())?,
            BasicTimeout::Acceptance(id) => self.accept_parts(t, id),
        }
        Ok(())
    }
}
