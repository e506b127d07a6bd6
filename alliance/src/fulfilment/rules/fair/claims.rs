//! Pieces that a plant had finished but not reported when the buyer cancelled. They are paid once the buyer or an operator agrees.

use super::shipments::check_count;
use super::*;

impl State {
    /// Lets the plant whose operation a cancellation has just stopped claim such pieces.
    pub(super) fn invite_claim(&mut self, t: &mut Traveller, plant: &PlantId, k: u32) {
        let is_stopped = |job: &&Job| !job.is_current() && job.plant == *plant && job.operations.contains(&k);
        let Some(Job { id, lot, member, .. }) = t.jobs.iter().rfind(is_stopped).cloned() else { return };
        // A cancelled booking without charges keeps no bill, so the price is noted here.
        let fen = self.work(lot, k).map_or(0, |work| work.machining.quoted_fen);
        if self.pay_limit_fen(lot, k, &member).is_none() {
            self.record_mut(lot).pay_limits.push(PayLimit { lot, operation: k, member, fen });
        }
        self.record_mut(lot).set_mark(id, MarkKind::Interrupted, k);
        let summary = msg!(
            "event-claim-invited",
            "If the plant has finished more pieces, it can correct the job's count before it returns them"
        );
        t.log(self.now, id, summary);
    }

    /// Whether a job's plant can still claim pieces: it has not sent them back, and no claim is settled.
    pub(super) fn may_claim(&self, t: &Traveller, job: &Job) -> bool {
        let outcome = self.record_of(job.lot);
        let is_held = |leg: &Transfer| {
            leg.lot == job.lot && leg.sent_at == 0 && leg.from.plant.as_ref() == Some(&job.plant)
        };
        // A plant returns no blanks of its own, so it has until it acknowledges the end.
        let is_supplied = self.bookings().get(&job.lot).is_some_and(|lot| self.chosen_supplies(lot).material);
        outcome.mark(job.id, MarkKind::Interrupted).is_some_and(|mark| {
            t.transfers.iter().any(is_held) || is_supplied && mark.other == 0 && job.acknowledge_by != 0
        })
    }

    pub(super) fn claim_pieces(&mut self, t: &mut Traveller, j: usize, pieces: u32) -> Result<(), Refusal> {
        let job = &t.jobs[j];
        check_count("count", pieces, 1, pieces_to(self.booking(&job.lot)?, job.first()))?;
        let (about, member) = ((job.id, job.lot, DisagreementKind::Finished), job.account());
        self.disagree(t, about, (member, pieces), (t.account(), 0));
        Ok(())
    }

    /// The pieces of a job's open claim; None if it has none.
    pub(super) fn claimed(&self, job: &Job) -> Option<u32> {
        let open = self.record_of(job.lot).open_disagreement(job.id);
        open.filter(|found| found.kind == DisagreementKind::Finished).map(|found| found.supplier_pieces)
    }

    /// Charges the buyer the operation's price for the pieces that count as finished.
    pub(super) fn settle_claim(&mut self, t: &mut Traveller, j: usize, pieces: u32) -> Result<(), Refusal> {
        let Job { id, lot, ref member, .. } = t.jobs[j];
        let lot = self.booking(&lot)?.clone();
        let k = self.record_of(lot.id).mark(id, MarkKind::Interrupted).map_or(0, |mark| mark.other);
        let unused = self.agreed_supplies(&lot, k as usize);
        let fen = self.pay_limit_fen(lot.id, k, member).unwrap_or(0).min(lot.promise.price.total_fen());
        // The cancellation has paid for a step before the first operation.
        let paid_fen = if k == 0 { self.promised_supplies(&lot).step_before_fen } else { 0 };
        let fen = match self.applies(BookingRule::SupplyLines, lot.id) {
            true => fen + unused.material_fen.min(self.promised_supplies(&lot).material_fen),
            false => fen - paid_fen - unused.step_after_fen - unused.delivery_fen,
        };
        self.charge_claim(&lot, (k, member.clone()), pieces, share(fen, pieces.into(), lot.order.quantity));
        if k == 0 && pieces > 0 && self.chosen_supplies(&lot).material {
            let leg = Transfer::new(0, lot.id, Cargo::Return, self.first_stop(t, &lot), buyer_stop(t));
            self.add_loose_transfer(t, Transfer { pieces, arranged_by: Arranger::Receiver, ..leg });
        }
        self.record_mut(lot.id).clear_mark(id, MarkKind::Interrupted);
        self.close_disagreement(t, id, pieces, None);
        Ok(())
    }
}
