//! Billing by price lines. After each change, `pricing` derives a booking's lines from its places, supplies, overtime and jobs.
//! `dues` says what each line comes to, `posting` posts the difference, and `sums` serves the other rules.

mod dues;
mod posting;
mod pricing;
mod sums;

use super::charges::{Pass, promised, room_fen};
use crate::base::features::Feature;
use crate::ledger::*;
use crate::orders::booking::Booking;
use crate::orders::lots::Whole;
use crate::state::{Regime, State};

impl State {
    fn has_charges_to_come(&self, lot: &Booking) -> bool {
        lot.is_open() || self.has(Feature::DeliveryDecides) && self.ask_withholds_charges(lot.id)
    }

    /// What the audit log signs: the most that all lines can charge.
    pub(super) fn promise_with_lines(&self, whole: Whole<'_>) -> Promised {
        let price_fen = self.maximum_fen(whole) + self.on_top_fen(whole.first.id);
        Promised { price_fen, ..promised(whole, true, true) }
    }

    pub(super) fn settle_with_lines(
        &mut self,
        whole: Whole<'_>,
        bill: &mut Bill,
        correction: Option<&Correction>,
        regime: Regime,
    ) {
        let id = whole.first.id;
        let agreement = self.agreement_to_rate(bill);
        whole.lots.iter().for_each(|lot| self.rate_lot(lot, bill, agreement.as_ref()));
        self.replace_lines(whole, bill, self.derive_lines(whole, bill));

        let promise = self.promise_with_lines(whole);
        self.sign_promise(whole, bill, &promise);

        let most_fen = (self.work_due_fen(whole, bill) - bill.cancellation_fen).max(0);
        let mut pass = Pass { promise: &promise, room_fen: room_fen(whole, most_fen), correction };
        for (lot, billed) in whole.lots.iter().zip(&mut bill.lots) {
            self.charge_lot(lot, billed, &mut pass);
        }

        self.settle_scrap(whole.lots, bill, most_fen, regime);
        self.post_lines(whole, bill);
        self.settle_delay(whole, bill, regime);

        bill.committed_fen = match whole.lots.iter().any(|lot| self.has_charges_to_come(lot)) {
            true => {
                (promise.price_fen - bill.charged_fen() - self.posted_lines(id, |_| true).gross_fen).max(0)
            }
            false => whole.lots.iter().map(|lot| self.unposted_lines_fen(lot, None)).sum(),
        };
    }
}
