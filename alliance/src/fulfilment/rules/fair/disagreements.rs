//! Disagreements: a statement that contradicts the other party's record moves no money until that party concedes, the first
//! withdraws it, or an operator rules.

use super::shipments::{check_count, counted};
use super::*;

impl State {
    /// Opens a disagreement between a supplier and an objector, each with its count, or updates the open one.
    pub(super) fn disagree(
        &mut self,
        t: &mut Traveller,
        (subject, lot, kind): (u32, BookingId, DisagreementKind),
        (supplier, supplier_pieces): (Account, u32),
        (objector, objector_pieces): (Account, u32),
    ) {
        let (opened_at, answer_s) = (self.now, self.fulfilment_rules().answer_s);
        let plant =
            t.jobs.iter().find(|job| job.lot == lot && job.account() == supplier).map(|job| &job.plant);
        let asked = if kind == DisagreementKind::Count { &supplier } else { &objector };
        let answer_by = self.deadline(asked, plant, opened_at, answer_s);
        let outcome = self.record_mut(lot);
        if let Some(open) =
            outcome.disagreement_mut(subject).filter(|found| found.is_open() && found.kind == kind)
        {
            (open.supplier_pieces, open.objector_pieces) = (supplier_pieces, objector_pieces);
            return;
        }
        outcome.disagreements.retain(|found| found.subject != subject);
        outcome.disagreements.push(Disagreement {
            subject,
            lot,
            kind,
            supplier,
            supplier_pieces,
            objector,
            objector_pieces,
            opened_at,
            answer_by,
            // Both have had their say about quality.
            is_escalated: matches!(kind, DisagreementKind::Quality | DisagreementKind::FirstArticle),
            settled_at: 0,
            settled_pieces: 0,
            liable: None,
        });
        let summary = match kind {
            DisagreementKind::Count | DisagreementKind::Finished => msg!(
                "event-counts-differ",
                "The counts differ. Either side can concede; after {answer_by}, the operator rules",
                answer_by
            ),
            DisagreementKind::Unsent => msg!(
                "event-material-unconfirmed",
                "The buyer has not reported this material as sent; nothing is charged until it does"
            ),
            _ => msg!("event-objected", "The plant objects to the rejection; the operator decides"),
        };
        t.log(opened_at, subject, summary);
    }

    pub(super) fn escalate(&mut self, t: &mut Traveller, subject: u32) {
        if let Some(found) = self.record_mut(t.booking).disagreement_mut(subject) {
            found.is_escalated = true;
        }
        t.log(self.now, subject, msg!("event-escalated", "The operator rules on the disagreement"));
    }

    /// Opens a disagreement if a plant has signed for, or used, material that the buyer was to report as sent and has not.
    pub(super) fn doubt_material(&mut self, t: &mut Traveller, x: usize) -> bool {
        let leg = t.transfers[x].clone();
        let is_doubted = leg.is_sending_implied
            && leg.from.keeper.is_buyer()
            && !leg.to.keeper.is_buyer()
            && self.bookings().get(&leg.lot).is_some_and(|lot| buyer_sends(&lot.order))
            && !fault(Fault::StartWithoutMaterialPays);
        if is_doubted {
            let about = (leg.id, leg.lot, DisagreementKind::Unsent);
            self.disagree(t, about, (leg.to.keeper, leg.pieces), (leg.from.keeper, 0));
        }
        is_doubted
    }

    /// Whether the buyer has yet to confirm that it sent a transfer.
    pub(super) fn is_unconfirmed(&self, leg: &Transfer) -> bool {
        let open = self.record_of(leg.lot).open_disagreement(leg.id);
        open.is_some_and(|found| found.kind == DisagreementKind::Unsent)
    }

    /// The buyer has the parts, so the plant had the material.
    pub(super) fn confirm_material(&mut self, t: &mut Traveller, lot: BookingId) {
        let outcome = self.record_mut(lot);
        let is_proven = |found: &mut Disagreement| found.lot == lot && found.kind == DisagreementKind::Unsent;
        for Disagreement { subject, .. } in outcome.disagreements.extract_if(.., is_proven) {
            t.transfers
                .iter_mut()
                .filter(|leg| leg.id == subject)
                .for_each(|leg| leg.is_sending_implied = false);
        }
    }

    /// Opens, updates or ends the disagreement about a transfer after one of its counts has changed.
    pub(super) fn compare_counts(&mut self, t: &mut Traveller, x: usize) -> Result<(), Refusal> {
        let leg = t.transfers[x].clone();
        let (arrived, sender) = (leg.arriving(), leg.from.keeper.clone());
        if leg.cargo == Cargo::Parts && arrived > 0 && leg.received_at != 0 && !leg.is_receipt_implied {
            self.confirm_material(t, leg.lot);
        }
        let known = self.record_of(leg.lot).disagreement(leg.id).cloned();
        let is_open = known.as_ref().is_some_and(Disagreement::is_open);
        match known {
            Some(found) if self.is_unconfirmed(&leg) && arrived > 0 => {
                t.transfers[x].pieces = arrived;
                self.disagree(t, (leg.id, leg.lot, found.kind), (found.supplier, arrived), (sender, 0));
            }
            // Pieces that were written off have turned up.
            Some(found) if !found.is_open() && arrived > found.settled_pieces => {
                return self.settle_count(t, x, arrived, found.liable);
            }
            Some(found) if found.is_open() && arrived >= leg.pieces && !self.has_stakes(&found) => {
                return self.settle_count(t, x, arrived, None);
            }
            _ if arrived >= leg.pieces && !is_open => {}
            // A company cannot disagree with itself.
            _ if sender == leg.to.keeper || fault(Fault::ShortReceiptStands) => {
                return self.settle_count(t, x, arrived, Some(sender));
            }
            _ => {
                self.dispute_start_delay(&leg);
                let about = (leg.id, leg.lot, DisagreementKind::Count);
                self.disagree(t, about, (sender, leg.pieces), (leg.to.keeper, arrived.min(leg.pieces)));
            }
        }
        Ok(())
    }

    /// Whether a fee or a late credit depends on who was right, even once the pieces are there.
    pub(super) fn has_stakes(&self, found: &Disagreement) -> bool {
        let outcome = self.record_of(found.lot);
        let credits_delay = self.bookings().get(&found.lot).and_then(|lot| lot.terms.as_ref());
        let credits_delay = credits_delay.is_some_and(|terms| terms.late_credit_bp_per_day > 0);
        let has_delayed = outcome.lot(found.lot).is_some_and(|record| {
            record.delays_at(self.now).iter().any(|delay| delay.disputed == found.subject)
                || record.setbacks.iter().any(|setback| setback.disputed == found.subject)
        });
        credits_delay && has_delayed || outcome.fees.iter().any(|fee| fee.subject == found.subject)
    }

    /// Ends a subject's disagreement, and gives the time and the fee that waited for it to the liable party.
    pub(super) fn close_disagreement(
        &mut self,
        t: &Traveller,
        subject: u32,
        pieces: u32,
        liable: Option<Account>,
    ) {
        let (now, party) = (self.now, liable.clone().unwrap_or(Account::Fee));
        let outcome = self.record_mut(t.booking);
        if let Some(found) = outcome.disagreement_mut(subject) {
            (found.settled_at, found.settled_pieces, found.liable) = (now, pieces, liable);
        }
        for record in &mut outcome.lots {
            record.count_until(now);
            let delays = record.delays.iter_mut().map(|delay| (delay.disputed, &mut delay.party));
            let setbacks = record.setbacks.iter_mut().map(|setback| (setback.disputed, &mut setback.party));
            delays
                .chain(setbacks)
                .filter(|(disputed, _)| *disputed == subject)
                .for_each(|(_, it)| *it = party.clone());
        }
        let fees: Vec<DeferredFee> = outcome.fees.extract_if(.., |fee| fee.subject == subject).collect();
        // A plant that had some of the blanks could have started.
        let is_partial = self
            .record_of(t.booking)
            .disagreement(subject)
            .is_some_and(|found| (1..found.supplier_pieces).contains(&pieces));
        fees.into_iter()
            .filter(|_| party.is_buyer() && !is_partial)
            .for_each(|fee| self.charge_slot(fee.slot));
    }

    /// Settles how many pieces of a transfer arrived, and writes the others off at the liable party's cost.
    pub(super) fn settle_count(
        &mut self,
        t: &mut Traveller,
        x: usize,
        arrived: u32,
        liable: Option<Account>,
    ) -> Result<(), Refusal> {
        let leg = t.transfers[x].clone();
        // A buyer that has lost parts pays for them.
        let is_buyers = leg.cargo == Cargo::Parts && liable.as_ref().is_some_and(Account::is_buyer);
        let arrived = if is_buyers { leg.pieces } else { arrived };
        let was_settled = self.record_of(leg.lot).disagreement(leg.id).is_some_and(|found| !found.is_open());
        if self.record_of(leg.lot).disagreement(leg.id).is_none() {
            let (about, events) = ((leg.id, leg.lot, DisagreementKind::Count), t.timeline.len());
            self.disagree(t, about, (leg.from.keeper.clone(), leg.pieces), (leg.to.keeper.clone(), arrived));
            t.timeline.truncate(events);
        }
        self.close_disagreement(t, leg.id, arrived, liable.clone());
        let settled = &mut t.transfers[x];
        if arrived > settled.pieces_received {
            settled.received_at = self.now;
        }
        (settled.pieces_received, settled.is_receipt_implied) = (arrived, false);
        let (pieces, payer) = (leg.pieces.saturating_sub(arrived), liable.unwrap_or(Account::Fee));
        let lot = self.booking(&leg.lot)?.clone();
        let Some(operation) = leg.operation().checked_sub(1).filter(|_| !leg.is_off_account()) else {
            return Ok(());
        };
        if leg.cargo != Cargo::Return {
            let payer = if payer.is_buyer() { Account::Fee } else { payer };
            return self.set_loss(
                t,
                Loss { subject: leg.id, lot: leg.lot, operation, pieces, payer, is_unworked: false },
            );
        }
        if !was_settled && !payer.is_buyer() {
            self.refund_lost_work(&lot, (pieces, pieces_to(&lot, operation + 1)), &payer);
        }
        Ok(())
    }

    /// Settles whether the buyer's material came. If it did not, the work that was reported on it is void.
    fn settle_material(&mut self, t: &mut Traveller, x: usize, has_come: bool) -> Result<(), Refusal> {
        let leg = t.transfers[x].clone();
        let lot = self.booking(&leg.lot)?.clone();
        if has_come {
            t.transfers[x].is_sending_implied = false;
            self.close_disagreement(t, leg.id, leg.pieces, None);
            return Ok(());
        }
        (t.transfers[x].pieces, t.transfers[x].pieces_received) = (0, 0);
        match last_started(&lot) {
            // The cancelled work was never charged, and must not be now.
            Some(_) if lot.status == Status::Cancelled => self.waive_lot(&lot),
            Some(k) if self.held_at(t, &lot, 0, &leg.to) == 0 => {
                self.lose_lot(t, &lot, k, leg.to.keeper.clone())?
            }
            _ => {}
        }
        self.close_disagreement(t, leg.id, 0, Some(leg.to.keeper));
        Ok(())
    }

    /// Ends a disagreement in the other party's favour.
    pub(super) fn concede(
        &mut self,
        t: &mut Traveller,
        party: &Account,
        subject: Subject,
        id: u32,
    ) -> Result<(), Refusal> {
        let company = self.company_name(party);
        t.log(self.now, id, msg!("event-conceded", "{company} conceded", company));
        let open = self.record_of(t.booking).open_disagreement(id);
        // Without a disagreement, the buyer withdraws a rejection.
        let (is_supplier, pieces) = open.map_or((false, u32::MAX), |found| match found.supplier == *party {
            true => (true, found.objector_pieces),
            false => (false, found.supplier_pieces),
        });
        match subject {
            Subject::Transfer(x) if self.is_unconfirmed(&t.transfers[x]) => {
                self.settle_material(t, x, !is_supplier)
            }
            Subject::Transfer(x) => self.settle_count(t, x, pieces, Some(party.clone())),
            Subject::Rejection(r) if t.rejections[r].remedy.is_none() => self.withdraw_rejection(t, r),
            Subject::Rejection(r) => self.settle_rejection(t, r, pieces.min(t.rejections[r].pieces), ""),
            Subject::Job(j) if self.claimed(&t.jobs[j]).is_some() => self.settle_claim(t, j, pieces),
            Subject::Job(j) => {
                self.settle_first_article(t, j, !is_supplier);
                Ok(())
            }
            _ => Ok(()),
        }
    }

    /// Whether a subject has a count that an operator can decide or correct.
    pub(super) fn is_rulable(&self, t: &Traveller, subject: Subject, id: u32) -> bool {
        let outcome = self.record_of(t.booking);
        let is_decided = match subject {
            Subject::Transfer(x) => {
                t.transfers[x].is_on_route
                    && outcome.disagreement(id).is_some_and(|it| it.kind == DisagreementKind::Count)
            }
            Subject::Rejection(r) => t.rejections[r].remedy.is_some(),
            _ => false,
        };

        outcome.open_disagreement(id).is_some() || is_decided && self.ledger.bills().get(&t.booking).is_some()
    }

    /// Ends a disagreement by an operator's count, or corrects an earlier outcome.
    pub(super) fn rule(&mut self, t: &mut Traveller, subject: Subject, act: &Act) -> Result<(), Refusal> {
        if !self.is_rulable(t, subject, act.subject) {
            return Err(party_claims::missing_award());
        }

        let pieces = counted(act)?;
        let summary = match subject {
            Subject::Transfer(_) => {
                msg!("event-ruled-arrived", "The operator ruled that {pieces} pieces arrived", pieces)
            }
            _ => msg!("event-ruled-good", "The operator ruled that {pieces} pieces are good", pieces),
        };
        t.log(self.now, act.subject, summary);
        match subject {
            Subject::Transfer(x) if self.is_unconfirmed(&t.transfers[x]) => {
                let all = t.transfers[x].pieces;
                if ![0, all].contains(&pieces) {
                    let accepted = msg!(
                        "accepted-none-or-all",
                        "0 or {all}; the parties can correct the count afterwards",
                        all
                    );
                    return Err(Refusal::of_field(Reason::InvalidField, "count", pieces, accepted));
                }
                self.settle_material(t, x, pieces > 0)
            }
            Subject::Transfer(x) => {
                let leg = &t.transfers[x];
                let least = if self.is_receipt_proven(t, leg) { self.proven_pieces(leg) } else { 0 };
                check_count("count", pieces, least.min(leg.pieces), leg.pieces)?;
                let liable = match act.liable.unwrap_or(if pieces < leg.pieces {
                    Arranger::Sender
                } else {
                    Arranger::Receiver
                }) {
                    Arranger::Sender => leg.from.keeper.clone(),
                    Arranger::Receiver => leg.to.keeper.clone(),
                    Arranger::Alliance => Account::Fee,
                };
                self.settle_count(t, x, pieces, Some(liable))
            }
            Subject::Rejection(r) => {
                check_count("count", pieces, 0, t.rejections[r].pieces)?;
                if self.record_of(t.booking).mark(act.subject, MarkKind::Discounted).is_some() {
                    let message = msg!(
                        "rejection-discounted",
                        "a dispute has reduced the price of these pieces; take that ruling back first"
                    );
                    return Err(Refusal::new(Reason::WrongStatus, message));
                }
                if act.job != 0 {
                    let job = t.job(act.job).filter(|job| job.lot == t.rejections[r].lot && job.is_current());
                    t.rejections[r].job = job.ok_or_else(|| Refusal::unknown("job_id", act.job))?.id;
                }
                self.settle_rejection(t, r, pieces, &act.text)
            }
            Subject::Job(j) => {
                let claimed = self.claimed(&t.jobs[j]);
                check_count("count", pieces, 0, claimed.unwrap_or(1))?;
                if claimed.is_some() {
                    return self.settle_claim(t, j, pieces);
                }
                self.settle_first_article(t, j, pieces == 1);
                Ok(())
            }
            _ => Ok(()),
        }
    }

    /// The least that can have arrived with a transfer whose receiver has gone on with it.
    fn proven_pieces(&self, leg: &Transfer) -> u32 {
        let found = self.record_of(leg.lot).disagreement(leg.id);
        found.map_or(leg.pieces_received, |found| found.objector_pieces.min(leg.pieces_received))
    }

    fn settle_first_article(&mut self, t: &mut Traveller, j: usize, is_good: bool) {
        let (id, liable) = (t.jobs[j].id, if is_good { t.account() } else { t.jobs[j].account() });
        if is_good {
            t.jobs[j].first_article = Some(FirstArticle::Approved);
        }
        self.record_mut(t.booking).clear_mark(id, MarkKind::FirstArticleRejected);
        self.close_disagreement(t, id, is_good.into(), Some(liable));
    }

    /// Drops the disagreements whose subject is gone or undone.
    pub(super) fn drop_moot_disagreements(&mut self, t: &Traveller) {
        for found in self.record_of(t.booking).disagreements.clone() {
            let is_moot = match t.subject(found.subject) {
                None => true,
                // The plant has withdrawn its start.
                Some(Subject::Transfer(x)) if t.transfers[x].received_at == 0 => true,
                Some(Subject::Job(j)) => {
                    found.is_open()
                        && found.kind == DisagreementKind::FirstArticle
                        && (!t.jobs[j].is_current()
                            || t.jobs[j].first_article == Some(FirstArticle::Approved))
                }
                _ => false,
            };
            if is_moot {
                self.record_mut(t.booking).disagreements.retain(|other| other.subject != found.subject);
            }
        }
    }

    /// Whether a lot's new charges wait: for its delivery, or for a disagreement about its pieces.
    pub fn withholds_charges(&self, lot: BookingId) -> bool {
        let mut all = self.outcome_record(lot).into_iter().flat_map(|outcome| &outcome.disagreements);
        // A remake earns what the other lots leave of the promise.
        let is_remake = || self.bookings().get(&lot).is_some_and(|lot| lot.is_remake);
        all.any(|found| self.is_withholding(found) && (found.lot == lot || is_remake()))
            || self.is_undelivered(lot)
    }

    /// Whether a disagreement keeps its lot's new charges from being posted.
    pub fn is_withholding(&self, found: &Disagreement) -> bool {
        let is_machined = || {
            let mut legs = self.traveller(found.lot).into_iter().flat_map(|t| t.route(found.lot));
            legs.any(|leg| leg.id == found.subject && leg.cargo != Cargo::Material)
        };
        found.is_about_pieces()
            && (found.kind == DisagreementKind::Unsent
                || found.kind == DisagreementKind::Count && is_machined())
    }
}
