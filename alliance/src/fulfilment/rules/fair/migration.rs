//! Giving the policy and the bookings of earlier rules today's records, at the raise to format 21. No money moves.

use super::*;
use crate::capacity::registry::Policy;
use crate::fulfilment::outcome_tables::POLICY;

impl State {
    /// The switches of a policy before format 21.
    pub(crate) fn policy_switches(&self) -> PolicySwitches {
        self.outcomes.policy.get(&POLICY).cloned().unwrap_or_default()
    }

    /// A policy keeps its settings. One without rules gets the recommended ones.
    pub(crate) fn migrate_policy(&mut self) {
        let overtime_limit_fen = self.policy_switches().overtime_limit_fen;
        let rules = match self.policy.fulfilment.as_deref() {
            Some(rules) => Rules { overtime_limit_fen, ..rules.clone() },
            None => Rules::recommended(),
        };

        self.outcomes.policy.take(&POLICY);
        self.policy = Arc::new(Policy { fulfilment: Some(Arc::new(rules)), ..Policy::clone(&self.policy) });
        self.recompute_teardowns();
    }

    /// Gives a booking a traveller and an outcome record, unless it is only held. Nobody is notified.
    pub(crate) fn migrate_traveller(&mut self, id: BookingId) {
        let lots = self.lots(&id);
        let Some(whole) = Whole::of(&lots).filter(|whole| whole.status() != Status::Held) else { return };
        let stored = self.traveller(id).map(|t| Traveller::clone(t));
        let has_record = self.outcome_record(id).is_some();
        if !has_record {
            self.open_outcome_record(id);
        }

        let mut t = match stored {
            Some(t) if has_record || whole.first.order.is_slot() => t,
            Some(mut t) => {
                // Planning finds these again, so they keep their ids and are not announced twice.
                let unsent: Vec<Transfer> =
                    t.transfers.iter().filter(|leg| is_still_planned(leg)).cloned().collect();
                self.carry_over(&mut t);
                t.transfers.extend(unsent);
                t
            }
            None => self.reconstruct_traveller(whole),
        };
        self.fulfilment.put(Arc::new(t.clone()));

        for lot in &lots {
            self.assume_paid(&mut t, lot);
            if !lot.order.is_slot() {
                self.reconcile_fair_lot(&mut t, lot);
                self.reconcile_inspection(&mut t, lot);
            }
        }
        self.derive_todos(&mut t, whole);
        t.next_timeout = self.next_timeout(&t);
        self.fulfilment.put(Arc::new(t));
    }

    /// Corrects what the plants are to return of a booking's cancelled lots.
    pub(crate) fn migrate_returns(&mut self, id: BookingId) {
        let lots = self.lots(&id);
        let Some(mut t) = self.traveller(id).map(|t| Traveller::clone(t)) else { return };
        let Some(whole) = Whole::of(&lots).filter(|whole| !whole.first.order.is_slot()) else { return };

        for lot in lots.iter().filter(|lot| lot.status == Status::Cancelled) {
            self.plan_transfers(&mut t, lot, stage_of(lot));
        }
        if self.traveller(id).is_some_and(|stored| stored.transfers != t.transfers) {
            self.derive_todos(&mut t, whole);
            t.next_timeout = self.next_timeout(&t);
            self.fulfilment.put(Arc::new(t));
        }
    }

    /// The traveller of a booking that had none. Its plants have their work already, so none is asked to review it.
    fn reconstruct_traveller(&mut self, whole: Whole<'_>) -> Traveller {
        let mut t = Traveller::new(whole.first.id, whole.first.buyer.clone());
        t.derived_at = self.now;
        self.fulfilment.put(Arc::new(t.clone()));
        self.copy_order_details(&mut t, &whole.first.order);

        for lot in whole.lots {
            t.lot_mut(lot.id);
            // A cancelled lot keeps the jobs of its finished operations.
            self.reconcile_jobs(&mut t, &Booking { status: Status::Confirmed, ..Booking::clone(lot) });
            self.reconcile_jobs(&mut t, lot);
        }
        for job in &mut t.jobs {
            job.stage = if job.stage == JobStage::Offered { JobStage::Accepted } else { job.stage };
            job.review_by = 0;
            job.acknowledge_by = 0;
            job.first_article = None;
        }
        self.fulfilment.put(Arc::new(t.clone()));

        for lot in whole.lots {
            self.assume_transfers(&mut t, lot);
            self.carry_delay_over(&t, lot);
        }

        t.timeline.clear();
        let promised = msg!("event-booked", "Booked, and promised by {by}", by = whole.promise().by);
        t.log(whole.first.created_at, 0, promised);
        t
    }

    /// Takes the pieces as having reached every operation that has begun, and those of a closed lot as back with the buyer.
    /// Material for an accepted job was due without anybody being asked for it, so it counts as there too.
    fn assume_transfers(&mut self, t: &mut Traveller, lot: &Booking) {
        let is_accepted = t.job_of(lot.id, 0).is_some_and(|job| job.stage != JobStage::Provisional);
        let reached = match last_started(lot) {
            _ if !lot.is_open() => stage_of(lot) + 1,
            Some(k) => k + 1,
            None => u32::from(is_accepted && buyer_sends(&lot.order)),
        };

        let now = self.now;
        for k in 0..reached {
            self.plan_transfers(t, lot, k);
            for leg in t.transfers.iter_mut().filter(|leg| leg.is_in_stage(lot.id, k)) {
                leg.imply_receipt(now);
            }
        }

        if !lot.is_open() {
            t.lot_mut(lot.id).accepted_at = now;
            self.record_mut(lot.id).lot_mut(lot.id).inspected = inspection::delivered(t, lot);
        }
    }

    /// Records a lot's lateness so far against whoever the earlier rules blamed for it.
    fn carry_delay_over(&mut self, t: &Traveller, lot: &Booking) {
        let blamed = self.ledger.bills().get(&t.booking).and_then(|bill| bill.delayed_by.clone());
        let party = match blamed {
            _ if t.forfeits_late_credit => t.account(),
            Some(owner) => Account::Member(owner.member),
            None => Account::Fee,
        };
        let (now, seconds) = (self.now, lot.lateness_s().unwrap_or(0));

        let record = self.record_mut(lot.id).lot_mut(lot.id);
        record.counted_until = now;
        record.record(Delay { party, reason: WaitReason::NewPlace, operation: 0, disputed: 0, seconds });
    }

    /// Translates what the basic rules have recorded. No money moves.
    pub(in crate::fulfilment) fn carry_over(&mut self, t: &mut Traveller) {
        for lot in self.lots(&t.booking) {
            carry_transfers_over(t, &lot, self.now);
            let tracked = t.lot_mut(lot.id);
            let (payouts, is_accepted) = (std::mem::take(&mut tracked.payouts), tracked.accepted_at != 0);
            let operation = lot.steps.len() as u32 - 1;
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
            outcome.lot_mut(lot.id).inspected = if is_accepted { inspection::delivered(t, &lot) } else { 0 };
            self.carry_delay_over(t, &lot);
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

fn is_still_planned(leg: &Transfer) -> bool {
    leg.sent_at == 0 && leg.is_on_route && leg.cargo != Cargo::Return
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
