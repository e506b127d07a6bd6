//! Taking over the open bookings of the basic rules when the policy turns fair outcomes on.

use super::*;

impl State {
    pub(super) fn adopt_open_bookings(&mut self) {
        let is_open = |t: &&Arc<Traveller>| {
            matches!(self.regime(t.booking), Regime::LinesOnly | Regime::Basic)
                && !self.is_slot(&t.booking)
                && (!t.todos.is_empty() || self.lots(&t.booking).iter().any(|lot| lot.is_open()))
        };

        for id in self.travellers().values().filter(is_open).map(|t| t.booking).collect::<Vec<_>>() {
            self.open_outcome_record(id);
            self.edit_traveller(id, State::carry_over);
        }
    }

    /// Translates what the basic rules have recorded. No money moves.
    fn carry_over(&mut self, t: &mut Traveller) {
        let bill = self.ledger.bills().get(&t.booking).cloned();
        let delayed_by =
            bill.and_then(|bill| bill.delayed_by.clone()).map(|owner| Account::Member(owner.member));
        let party = if t.forfeits_late_credit { t.account() } else { delayed_by.unwrap_or(Account::Fee) };
        for lot in self.lots(&t.booking) {
            carry_transfers_over(t, &lot, self.now);
            let tracked = t.lot_mut(lot.id);
            let (payouts, is_accepted) = (std::mem::take(&mut tracked.payouts), tracked.accepted_at != 0);
            let (now, operation) = (self.now, lot.steps.len() as u32 - 1);
            let payer = t.job_of(lot.id, operation).map_or(Account::Fee, Job::account);
            let outcome = self.record_mut(lot.id);
            // Whoever was at fault has paid for them already.
            for it in t
                .rejections
                .iter()
                .filter(|it| it.lot == lot.id && matches!(it.remedy, Some(Remedy::Credit | Remedy::Remake)))
            {
                let (subject, pieces) = (it.id, it.pieces);
                outcome.losses.push(Loss {
                    subject,
                    lot: lot.id,
                    operation,
                    pieces,
                    payer: payer.clone(),
                    is_unworked: false,
                });
            }
            let record = outcome.lot_mut(lot.id);
            record.counted_until = now;
            record.inspected = if is_accepted { inspection::delivered(t, &lot) } else { 0 };
            let seconds = lot.lateness_s().unwrap_or(0);
            record.record(Delay {
                party: party.clone(),
                reason: WaitReason::NewPlace,
                operation: 0,
                disputed: 0,
                seconds,
            });
            self.carry_payouts_over(t, &lot, &payouts);
            self.carry_losses_over(t, &lot);
        }
        for Rejection { id, job, lot, pieces, disputed_entry, .. } in t.rejections.clone() {
            if disputed_entry != 0 {
                let (member, events) = (t.job(job).map_or(Account::Fee, Job::account), t.timeline.len());
                self.disagree(t, (id, lot, DisagreementKind::Quality), (member, pieces), (t.account(), 0));
                t.timeline.truncate(events);
                if !self.is_disputed(disputed_entry, &t.account()) {
                    self.close_disagreement(t, id, pieces, None);
                }
            }
        }
    }

    /// The basic rules have charged the pieces that a receiver missed to the operation before. A ruling can now correct that.
    fn carry_losses_over(&mut self, t: &mut Traveller, lot: &Booking) {
        let is_short = |leg: &&Transfer| leg.received_at != 0 && leg.pieces_received < leg.pieces;
        for leg in t.route(lot.id).filter(is_short).cloned().collect::<Vec<_>>() {
            let Some(operation) = leg.operation().checked_sub(1) else { continue };
            let payer = t.job_of(lot.id, operation).map_or(Account::Fee, Job::account);
            let (subject, arrived, events) = (leg.id, leg.pieces_received, t.timeline.len());
            let about = (subject, lot.id, DisagreementKind::Count);
            self.disagree(t, about, (leg.from.keeper, leg.pieces), (leg.to.keeper, arrived));
            t.timeline.truncate(events);
            self.close_disagreement(t, subject, arrived, Some(payer.clone()));
            let pieces = leg.pieces - arrived;
            let loss = Loss { subject, lot: lot.id, operation, pieces, payer, is_unworked: false };
            self.record_mut(lot.id).losses.push(loss);
        }
    }
}

/// Puts the basic rules' further and returned material on the lot's account, or takes it off for good.
fn carry_transfers_over(t: &mut Traveller, lot: &Booking, now: i64) {
    let is_restarted = t.lot_mut(lot.id).is_restarted;
    t.transfers.retain(|leg| {
        leg.lot != lot.id
            || leg.sent_at != 0
            || !leg.is_on_route && is_restarted && leg.cargo == Cargo::Return
    });
    for leg in t.transfers.iter_mut().filter(|leg| leg.lot == lot.id) {
        if leg.received_at == 0 && leg.pieces_received > 0 {
            (leg.pieces, leg.received_at) = (leg.pieces_received, now);
        }
        let is_treated = leg.from.outside_step.is_empty();
        let (is_on_route, waypoint) = match (leg.is_on_route, leg.cargo) {
            (true, Cargo::Return) => (false, Waypoint::in_stage(stage_of(lot), is_treated)),
            (true, _) => continue,
            (false, _) if is_restarted => (false, Waypoint::OffAccount),
            (false, Cargo::Return) => (false, Waypoint::in_stage(0, is_treated)),
            (false, _) => (true, Waypoint::in_stage(0, leg.to.outside_step.is_empty())),
        };
        leg.is_on_route = is_on_route;
        leg.position = waypoint.position();
    }
}

// Before format 20, and without price lines, only a counter, taken-back time or a breakdown cost a plant its outlay.
impl State {
    pub(super) fn forfeits_one_off_before_outlays(&self, lot: &Booking, job: &Job) -> bool {
        let has_let_down = self.applies(BookingRule::WaivesOneOffs, lot.id)
            && lot.at_risk()
            && self.has_given_up(lot, &job.member);

        job.stage < JobStage::Finished && (job.counter.is_some() || has_let_down)
    }

    pub(in crate::fulfilment) fn gave_cause_before_outlays(
        &self,
        lot: &Booking,
        was: &Booking,
        job: &Job,
    ) -> bool {
        job.counter.is_some()
            || was.at_risk() && self.has_given_up(lot, &job.member)
            || was.steps[0].is_unbegun(self.now)
    }
}
