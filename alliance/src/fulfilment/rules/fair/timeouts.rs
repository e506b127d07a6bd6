//! What silence means under the fair rules. Every deadline counts the working time of whoever must act.

use super::*;
use crate::orders::arrange::Layout;

/// A timeout that the basic rules lack, or handle otherwise.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(in crate::fulfilment) enum FairTimeout {
    Receipt(usize),
    Acceptance(BookingId),
    Rejection(usize),
    Disagreement(u32),
    Claim(usize),
    Stall(u32),
    Stop(usize),
}

impl State {
    pub(in crate::fulfilment) fn fair_timeouts(
        &self,
        t: &Traveller,
        lots: &[Arc<Booking>],
    ) -> Vec<(i64, FairTimeout)> {
        let (rules, outcome, mut all) = (self.fulfilment_rules(), self.record_of(t.booking), Vec::new());
        let must_deliver = lots
            .iter()
            .flat_map(|lot| &lot.order.options)
            .any(|options| options.handover == Some(Handover::Deliver));
        for (x, leg) in
            t.transfers.iter().enumerate().filter(|(_, leg)| leg.received_at == 0 && leg.ready_at != 0)
        {
            // What is collected is often never reported as sent.
            let is_collected = leg.cargo == Cargo::Return || leg.to.is_buyer() && !must_deliver;
            if leg.sent_at != 0 || is_collected {
                let since = leg.sent_at.max(leg.ready_at).max(leg.due);
                let seconds = self.working_share_s(rules.receipt_s);
                all.push((
                    self.deadline(&leg.to.keeper, leg.to.plant.as_ref(), since, seconds),
                    FairTimeout::Receipt(x),
                ));
            }
        }
        for (r, rejection) in
            t.rejections.iter().enumerate().filter(|(_, rejection)| rejection.remedy.is_none())
        {
            all.push((rejection.answer_by, FairTimeout::Rejection(r)));
        }
        for found in outcome.disagreements.iter().filter(|found| found.is_open() && !found.is_escalated) {
            // Most buyers that forget to report their material confirm it by signing for the parts.
            let awaits_parts = lots.iter().any(|lot| {
                lot.id == found.lot
                    && (lot.is_open() || lot.status == Status::Completed && self.is_in_delivery(t, lot))
            });
            if found.kind != DisagreementKind::Unsent || !awaits_parts {
                all.push((found.answer_by, FairTimeout::Disagreement(found.subject)));
            }
        }
        for (index, claim) in
            outcome.claims.iter().enumerate().filter(|(_, claim)| claim.is_open() && !claim.is_escalated)
        {
            all.push((claim.answer_by, FairTimeout::Claim(index)));
        }
        for (j, job) in t.jobs.iter().enumerate().filter(|(_, job)| job.stage == JobStage::Running) {
            let lot = lots.iter().find(|lot| lot.id == job.lot);
            all.extend(lot.map(|lot| (self.stop_by(lot, job), FairTimeout::Stop(j))));
        }
        for lot in lots {
            all.push((self.acceptance_due(t, lot), FairTimeout::Acceptance(lot.id)));
            let last = outcome.lot(lot.id).and_then(|record| record.turns.last());
            let idle = last.filter(|turn| {
                turn.is_overdue && matches!(turn.reason, WaitReason::Start | WaitReason::Finish)
            });
            if let Some((turn, job)) = idle.and_then(|turn| Some((turn, t.job_of(lot.id, turn.operation)?)))
                && outcome.mark(job.id, MarkKind::Stalled).is_none()
            {
                all.push((
                    self.working_after(Some(&job.plant), turn.from, rules.answer_s),
                    FairTimeout::Stall(job.id),
                ));
            }
        }
        all
    }

    pub(in crate::fulfilment) fn time_out_fairly(
        &mut self,
        t: &mut Traveller,
        timeout: FairTimeout,
    ) -> Result<(), Refusal> {
        match timeout {
            FairTimeout::Receipt(x) => {
                let (id, to) = (t.transfers[x].id, self.stop_name(&t.transfers[x].to));
                t.log(
                    self.now,
                    id,
                    msg!("event-receipt-assumed", "The transfer to {to} counts as received", to),
                );
                self.depart(t, x, true);
                t.transfers[x].imply_receipt(self.now);
            }
            FairTimeout::Acceptance(id) => self.accept_pieces(t, id, true)?,
            FairTimeout::Rejection(r) => {
                let wanted = self.record_of(t.booking).wanted_remedy(t.rejections[r].id);
                self.make_amends(t, r, wanted.unwrap_or(Remedy::Credit), &Layout::default())?;
                self.record_mut(t.booking).set_mark(t.rejections[r].id, MarkKind::CreditAssumed, 0);
            }
            FairTimeout::Disagreement(subject) => self.escalate(t, subject),
            FairTimeout::Claim(index) => self.escalate_claim(t, index),
            FairTimeout::Stop(j) => self.stop_unanswered(t, j)?,
            FairTimeout::Stall(id) => {
                self.record_mut(t.booking).set_mark(id, MarkKind::Stalled, 0);
                t.log(
                    self.now,
                    id,
                    msg!("event-job-stalled", "The job is far behind, so the buyer may stop it"),
                );
            }
        }
        Ok(())
    }

    /// Lets a job that has moved on be late again before it can be stopped.
    pub(super) fn clear_stall(&mut self, t: &Traveller, lot: BookingId, k: u32) {
        if let Some(job) =
            t.job_of(lot, k).filter(|job| self.record_of(lot).mark(job.id, MarkKind::Stalled).is_some())
        {
            self.record_mut(lot).clear_mark(job.id, MarkKind::Stalled);
        }
    }
}
