//! The passes that bring outcome records up to date after an entry.

use super::*;

impl State {
    pub(in crate::fulfilment) fn open_outcome_record(&mut self, id: BookingId) {
        if self.has_fair_outcomes() {
            self.outcomes.records.put(id, Arc::new(OutcomeRecord::new(id)));
        }
    }

    /// The part that may change bookings or what they cost, and so precedes billing.
    pub(in crate::fulfilment) fn prepare_outcome_record(&mut self, t: &mut Traveller) {
        if self.is_slot(&t.booking) {
            return;
        }

        for lot in self.lots(&t.booking) {
            if lot.is_remake && lot.created_at == self.now && self.bookings().was(&lot.id).is_none() {
                self.record_mut(lot.id).marks.retain(|mark| mark.kind != MarkKind::RemakeAlone);
            }
            if lot.is_remake && lot.is_open() && t.lot_mut(lot.id).is_unplaced {
                let summary = msg!(
                    "event-remake-credited",
                    "No plant can make the remake, so its pieces stay credited"
                );
                // Cancelling an open lot as the operator is never refused.
                let _ = self.drop_remake(t, lot.id, summary);
            }
            self.settle_outlays(t, &lot);
            self.limit_pay(t, &lot);
            self.attribute_disturbance(t, &lot);
            let subject = t.lot_mut(lot.id).id;
            let outcome = self.record_of(lot.id);
            let is_undone =
                |loss: &Loss| loss.lot == lot.id && !lot.steps[loss.operation as usize].is_finished();
            let is_placed = |fee: &DeferredFee| fee.subject == subject && lot.completes_at().is_some();
            if outcome.losses.iter().any(is_undone) || outcome.fees.iter().any(is_placed) {
                let outcome = self.record_mut(lot.id);
                outcome.losses.retain(|loss| !is_undone(loss));
                outcome.fees.retain(|fee| !is_placed(fee));
            }
        }
        self.drop_moot_disagreements(t);
        self.drop_moot_claims(t);
        self.release_remakes(t);
        let lots = self.lots(&t.booking);
        for lot in &lots {
            // An open lot gets its transfers after its jobs, which need the bill.
            if !lot.is_open() {
                self.plan_transfers(t, lot, stage_of(lot));
            }
            self.reconcile_inspection(t, lot);
        }
        self.record_mut(t.booking).lots.truncate(lots.len());
    }

    /// The part of one lot that follows billing and its jobs.
    pub(in crate::fulfilment) fn reconcile_fair_lot(&mut self, t: &mut Traveller, lot: &Booking) {
        self.plan_transfers(t, lot, stage_of(lot));
        self.reconcile_waiting(t, lot);
        self.post_payments(t, lot);
        self.update_journal(t, lot);
        let is_settled = |leg: &Transfer| self.record_of(lot.id).open_disagreement(leg.id).is_none();
        let is_history = |leg: &Transfer| {
            leg.lot == lot.id && leg.is_off_account() && leg.received_at != 0 && is_settled(leg)
        };
        reconcile::trim_transfers(t, is_history);
    }
}
