//! The policy's switch, and the passes that bring dossiers up to date after an entry.

use super::*;
use crate::fulfilment::dossiers::POLICY;

impl State {
    /// The policy's fields of format 18 and later.
    pub fn policy_extension(&self) -> PolicyExtension {
        self.dossiers.policy.get(&POLICY).cloned().unwrap_or_default()
    }

    pub(crate) fn change_policy(&mut self, change: &PolicyChange) -> Result<Reply, Refusal> {
        self.require(Feature::FairOutcomes, "policy.fulfilment.fair_outcomes")?;
        let limit_fen = change.extension.overtime_limit_fen.into();
        within("policy.fulfilment.overtime_limit_fen", limit_fen, 0, 10_000_000)?;
        let reply = self.put_policy(change.policy.clone(), change.expected_revision)?;
        let was = self.policy_extension();
        match change.extension == PolicyExtension::default() {
            true => drop(self.dossiers.policy.take(&POLICY)),
            false => self.dossiers.policy.put(POLICY, change.extension.clone()),
        }
        if change.extension.fair_outcomes && !was.fair_outcomes {
            let is_open = |t: &&Arc<Traveller>| {
                !self.is_fair(t.booking)
                    && !self.is_slot(&t.booking)
                    && (!t.todos.is_empty() || self.lots(&t.booking).iter().any(|lot| lot.is_open()))
            };
            for id in self.travellers().values().filter(is_open).map(|t| t.booking).collect::<Vec<_>>() {
                self.open_dossier(id);
                self.edit_traveller(id, State::carry_over);
            }
        }
        Ok(reply)
    }

    pub(in crate::fulfilment) fn open_dossier(&mut self, id: BookingId) {
        if self.policy_extension().fair_outcomes && !self.is_slot(&id) {
            self.dossiers.dossiers.put(id, Arc::new(Dossier::new(id)));
        }
    }

    /// Translates what the frozen rules have recorded. No money moves.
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
            let dossier = self.record_mut(lot.id);
            // Whoever was at fault has paid for them already.
            for it in t
                .rejections
                .iter()
                .filter(|it| it.lot == lot.id && matches!(it.remedy, Some(Remedy::Credit | Remedy::Remake)))
            {
                let (subject, pieces) = (it.id, it.pieces);
                dossier.losses.push(Loss {
                    subject,
                    lot: lot.id,
                    operation,
                    pieces,
                    payer: payer.clone(),
                    is_unworked: false,
                });
            }
            let record = dossier.lot_mut(lot.id);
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

    /// The frozen rules have charged the pieces that a receiver missed to the operation before. A ruling can now correct that.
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

    /// The part that may change bookings or what they cost, and so precedes billing.
    pub(in crate::fulfilment) fn prepare_dossier(&mut self, t: &mut Traveller) {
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
            self.limit_pay(t, &lot);
            self.follow_disturbance(t, &lot);
            let subject = t.lot_mut(lot.id).id;
            let dossier = self.record_of(lot.id);
            let is_undone =
                |loss: &Loss| loss.lot == lot.id && !lot.steps[loss.operation as usize].is_finished();
            let is_placed = |fee: &DeferredFee| fee.subject == subject && lot.completes_at().is_some();
            if dossier.losses.iter().any(is_undone) || dossier.fees.iter().any(is_placed) {
                let dossier = self.record_mut(lot.id);
                dossier.losses.retain(|loss| !is_undone(loss));
                dossier.fees.retain(|fee| !is_placed(fee));
            }
        }
        self.follow_disagreements(t);
        self.drop_moot_claims(t);
        self.release_remakes(t);
        let lots = self.lots(&t.booking);
        for lot in &lots {
            // An open lot gets its transfers after its jobs, which need the bill.
            if !lot.is_open() {
                self.plan_transfers(t, lot, stage_of(lot));
            }
            self.follow_inspection(t, lot);
        }
        self.record_mut(t.booking).lots.truncate(lots.len());
    }

    /// The part of one lot that follows billing and its jobs.
    pub(in crate::fulfilment) fn follow_fair_lot(&mut self, t: &mut Traveller, lot: &Booking) {
        self.plan_transfers(t, lot, stage_of(lot));
        self.follow_waiting(t, lot);
        self.follow_payments(t, lot);
        self.follow_journal(t, lot);
        let is_settled = |leg: &Transfer| self.record_of(lot.id).open_disagreement(leg.id).is_none();
        let is_history = |leg: &Transfer| {
            leg.lot == lot.id && leg.is_off_account() && leg.received_at != 0 && is_settled(leg)
        };
        reconcile::trim_transfers(t, is_history);
    }
}

/// Puts the frozen rules' further and returned material on the lot's account, or takes it off for good.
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
