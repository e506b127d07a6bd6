//! Accepting and rejecting parts. A rejection ends in a credit, in a remake that the plant owes, or in a disagreement.

use super::shipments::check_count;
use super::*;
use crate::capacity::registry::Role;
use crate::ledger::{Dispute, Kind};
use crate::orders::arrange::Layout;

/// A ruling's credit may differ by this much from the value of the rejected pieces, because operators type whole yuan.
const ROUNDING_FEN: i64 = 99;

/// The parts that the buyer has, by its own word or by silence.
pub(super) fn delivered(t: &Traveller, lot: &Booking) -> u32 {
    let legs = t.route(lot.id).filter(|leg| leg.ends_stage(lot.id, lot.steps.len() as u32));
    legs.map(|leg| leg.pieces_received).sum()
}

impl State {
    /// Whether parts of a completed lot have yet to arrive, or to be found missing.
    pub(super) fn is_in_delivery(&self, t: &Traveller, lot: &Booking) -> bool {
        let mut legs = t.route(lot.id).filter(|leg| leg.is_in_stage(lot.id, lot.steps.len() as u32));
        legs.any(|leg| leg.received_at == 0 || self.leaving(leg) > leg.arriving())
    }

    /// The transfers whose receipt an inspection implies. None, if parts that have come wait for it. Otherwise those that have
    /// left, or else all.
    fn implied_by_inspection(&self, t: &Traveller, lot: &Booking) -> Vec<usize> {
        let brings = |x: &usize| t.transfers[*x].ends_stage(lot.id, lot.steps.len() as u32);
        let legs = || (0..t.transfers.len()).filter(brings);
        let (has_left, has_none) =
            (legs().any(|x| t.transfers[x].sent_at != 0), self.uninspected(t, lot) == 0);
        let is_implied = |leg: &Transfer| has_none && leg.received_at == 0 && (leg.sent_at != 0 || !has_left);
        legs().filter(|x| is_implied(&t.transfers[*x])).collect()
    }

    fn uninspected(&self, t: &Traveller, lot: &Booking) -> u32 {
        delivered(t, lot)
            .saturating_sub(self.record_of(lot.id).lot(lot.id).map_or(0, |record| record.inspected))
    }

    /// The parts that the buyer can accept or reject now.
    pub(crate) fn inspectable(&self, t: &Traveller, lot: &Booking) -> u32 {
        let implied = self.implied_by_inspection(t, lot).into_iter().map(|x| t.transfers[x].pieces);
        self.uninspected(t, lot) + implied.sum::<u32>()
    }

    /// When silence accepts the parts that have come; 0 if none wait for that.
    pub(super) fn acceptance_due(&self, t: &Traveller, lot: &Booking) -> i64 {
        let arrivals = t.route(lot.id).filter(|leg| leg.cargo == Cargo::Parts).map(|leg| leg.received_at);
        let last = arrivals.max().filter(|_| self.uninspected(t, lot) > 0);
        let seconds = self.working_share_s(self.fulfilment_rules().acceptance_s);
        last.map_or(0, |at| self.deadline(&t.account(), None, at, seconds))
    }

    /// Opens the inspection when parts come, and closes it when none are left to come.
    pub(super) fn reconcile_inspection(&mut self, t: &mut Traveller, lot: &Booking) {
        let (due, pieces, now) = (self.acceptance_due(t, lot), delivered(t, lot), self.now);
        let is_over = lot.status == Status::Completed && !self.is_in_delivery(t, lot);
        let tracked = t.lot_mut(lot.id);
        if due != 0 || pieces == 0 && !is_over {
            (tracked.accept_by, tracked.accepted_at) = (due, 0);
        } else if tracked.accepted_at == 0 {
            tracked.accepted_at = now;
        }
        if self.record_of(lot.id).lot(lot.id).is_some_and(|record| record.inspected > pieces) {
            self.record_mut(lot.id).lot_mut(lot.id).inspected = pieces;
        }
    }

    /// Records that the parts which have come were inspected, by the buyer or by silence.
    pub(super) fn inspect(&mut self, t: &mut Traveller, lot: &Booking, is_assumed: bool) {
        if !is_assumed {
            for x in self.implied_by_inspection(t, lot) {
                self.depart(t, x, true);
                t.transfers[x].imply_receipt(self.now);
            }
            self.confirm_material(t, lot.id);
        }
        t.lot_mut(lot.id).accepted_at = self.now;
        let record = self.record_mut(lot.id).lot_mut(lot.id);
        (record.inspected, record.is_acceptance_assumed) = (delivered(t, lot), is_assumed);
    }

    pub(super) fn accept_pieces(
        &mut self,
        t: &mut Traveller,
        id: BookingId,
        is_assumed: bool,
    ) -> Result<(), Refusal> {
        let lot = self.booking(&id)?.clone();
        t.log(self.now, 0, msg!("event-parts-accepted", "The parts of {id} were accepted", id));
        self.inspect(t, &lot, is_assumed);
        Ok(())
    }

    pub(super) fn reject_pieces(
        &mut self,
        t: &mut Traveller,
        id: BookingId,
        act: &Act,
    ) -> Result<(), Refusal> {
        let lot = self.booking(&id)?.clone();
        check_count("pieces", act.pieces, 1, self.inspectable(t, &lot))?;
        self.add_rejection(t, &lot, act)?;
        self.inspect(t, &lot, false);
        Ok(())
    }

    /// Takes back a rejection that the plant has not answered. The parts wait for inspection again, so a count can be corrected.
    pub(super) fn withdraw_rejection(&mut self, t: &mut Traveller, r: usize) -> Result<(), Refusal> {
        let Rejection { lot, pieces, .. } = t.rejections[r];
        self.settle_rejection(t, r, pieces, "")?;
        let standing =
            t.rejections.iter().filter(|it| it.lot == lot).map(|it| it.pieces - self.overruled(it));
        self.record_mut(lot).lot_mut(lot).inspected = standing.sum();
        Ok(())
    }

    /// Writes off a rejection's pieces but for the `good` ones.
    fn write_off_rejected(&mut self, t: &mut Traveller, r: usize, good: u32) -> Result<(), Refusal> {
        let Rejection { id, job, lot, pieces, .. } = t.rejections[r];
        let operation = self.booking(&lot)?.steps.len() as u32 - 1;
        let payer = t.job(job).map_or(Account::Fee, Job::account);
        let has_objected = self.record_of(lot).disagreement(id).is_some();
        let payer = if has_objected && fault(Fault::ObjectionCapsLiability) { Account::Fee } else { payer };
        let pieces = if fault(Fault::OverruledRejectionStays) { pieces } else { pieces - good };
        self.set_loss(t, Loss { subject: id, lot, operation, pieces, payer, is_unworked: false })
    }

    /// What the buyer would get back if all of a rejection's pieces were credited.
    fn rejection_value_fen(&self, t: &Traveller, r: usize) -> i64 {
        let charged_fen = |good| {
            let mut state = self.clone();
            state.write_off_rejected(&mut t.clone(), r, good).ok()?;
            state.settle_now(t.booking);
            state.ledger.charged_fen(&t.booking)
        };
        charged_fen(t.rejections[r].pieces).zip(charged_fen(0)).map_or(0, |(kept, credited)| kept - credited)
    }

    /// Ends a rejection: `good` of its pieces stand, and the others are credited at the cost of the job at fault.
    pub(super) fn settle_rejection(
        &mut self,
        t: &mut Traveller,
        r: usize,
        good: u32,
        why: &str,
    ) -> Result<(), Refusal> {
        let Rejection { id, job, lot, pieces, disputed_entry, .. } = t.rejections[r];
        let (buyer, member) = (t.account(), t.job(job).map_or(Account::Fee, Job::account));
        if self.is_disputed(disputed_entry, &buyer) {
            let credit_fen = share(self.rejection_value_fen(t, r), (pieces - good).into(), pieces.into());
            self.end_dispute(disputed_entry, &buyer, credit_fen, why);
        }
        if good > 0 && self.record_of(lot).disagreement(id).is_none() {
            let events = t.timeline.len();
            self.disagree(
                t,
                (id, lot, DisagreementKind::Quality),
                (member.clone(), pieces),
                (buyer.clone(), 0),
            );
            t.timeline.truncate(events);
        }
        let bad_before = self.record_of(lot).lost(id);
        let wants_remake = self.record_of(lot).wanted_remedy(id) == Some(Remedy::Remake)
            || self.applies(BookingRule::OwedRemakes, lot) && t.rejections[r].remedy == Some(Remedy::Remake);
        self.crediting(t, |state, t| state.write_off_rejected(t, r, good))?;
        self.close_disagreement(t, id, good, Some(if good == pieces { buyer } else { member }));
        self.record_mut(lot).clear_mark(id, MarkKind::CreditAssumed);
        t.rejections[r].remedy = Some(if good == pieces { Remedy::Dispute } else { Remedy::Credit });
        self.deliver_again(t, r, good);
        if wants_remake {
            self.owe_remake(t, r, bad_before)?;
        }
        Ok(())
    }

    /// Runs a write-off that ends in a credit. That asks the buyer nothing, unless other pieces were missing before.
    fn crediting(
        &mut self,
        t: &mut Traveller,
        write_off: impl FnOnce(&mut State, &mut Traveller) -> Result<(), Refusal>,
    ) -> Result<(), Refusal> {
        let is_short = |state: &State| {
            Whole::of(&state.lots(&t.booking)).map(|whole| (whole.status(), whole.shortfall().is_ok()))
        };
        let was_settled = is_short(self) == Some((Status::Completed, false));
        write_off(self, t)?;
        self.put_booking(Booking {
            accepted_short: was_settled,
            ..Booking::clone(self.booking(&t.booking)?)
        });
        Ok(())
    }

    /// The plant's answer, or its silence: a credit, or a remake with the lots of `layout`.
    pub(super) fn make_amends(
        &mut self,
        t: &mut Traveller,
        r: usize,
        remedy: Remedy,
        layout: &Layout,
    ) -> Result<(), Refusal> {
        let Rejection { id, lot, pieces, .. } = t.rejections[r];
        let outcome = self.record_of(lot);
        let was_booked = outcome.wanted_remedy(id).is_some() && outcome.lost(id) > 0 && self.is_remade(lot);

        self.settle_rejection(t, r, 0, "")?;
        t.rejections[r].remedy = Some(remedy);
        if remedy == Remedy::Remake {
            // Silence has granted the remake before, and the plant now drops its objection.
            if was_booked {
                t.log(
                    self.now,
                    id,
                    msg!("event-remade", "{pieces} rejected pieces will be made again", pieces),
                );
                return Ok(());
            }
            self.record_mut(t.booking).set_mark(id, MarkKind::RemakeAlone, pieces);
            self.reopen_shortfall(t.booking)?;
            return self.book_remake(t, r, layout);
        }
        t.log(self.now, id, msg!("event-credited", "{pieces} rejected pieces were credited", pieces));
        Ok(())
    }

    /// The plant objects to a rejection. The disputed charge gives the operator its usual page, if the job has one.
    pub(super) fn object_to_rejection(
        &mut self,
        t: &mut Traveller,
        r: usize,
        act: &Act,
    ) -> Result<(), Refusal> {
        let Rejection { id, job, lot, pieces, .. } = t.rejections[r];
        let member = t.job(job).map_or(Account::Fee, Job::account);
        let has_charge =
            act.entry.as_ref().is_some_and(|entry| Some(entry.id) == self.contested_entry(t.booking, id));
        let events = t.timeline.len();
        if has_charge && t.rejections[r].remedy.is_none() {
            self.object(t, r, act)?;
        }
        t.timeline.truncate(events);
        t.rejections[r].remedy = Some(Remedy::Dispute);
        self.record_mut(lot).clear_mark(id, MarkKind::CreditAssumed);
        self.disagree(t, (id, lot, DisagreementKind::Quality), (member, pieces), (t.account(), 0));
        Ok(())
    }

    /// The rejection that a dispute of a charge stands for.
    fn rejection_of(&self, dispute: &Dispute, is_open: bool) -> Option<(BookingId, usize)> {
        let item = &dispute.entry.item;
        let id = item.booking.filter(|_| dispute.account.is_buyer() && item.kind == Kind::Machining)?;
        let (t, outcome) = (self.traveller(id)?, self.outcome_record(id)?);
        let stands_for = |rejection: &Rejection| {
            rejection.disputed_entry == dispute.entry.id
                && outcome.disagreement(rejection.id).is_some_and(|found| found.is_open() == is_open)
        };
        Some((id, t.rejections.iter().position(stands_for)?))
    }

    /// Applies a ruling on a dispute that stands for a rejection. A credit of the pieces' whole value upholds the rejection, and
    /// the scrap rules post it; this then returns true. With a smaller one the parts stand, at a reduced price.
    pub(crate) fn rule_by_credit(&mut self, dispute: &Dispute, from_alliance: bool) -> Result<bool, Refusal> {
        let Some((id, r)) = self.rejection_of(dispute, true) else { return Ok(false) };
        let rule = |state: &mut State, t: &mut Traveller| {
            let (fen, most) = (dispute.credit_fen, state.rejection_value_fen(t, r));
            if fen > most + ROUNDING_FEN && !from_alliance {
                let accepted =
                    msg!("accepted-rejection-value", "at most {most}, which the rejected pieces cost", most);
                return Err(Refusal::of_field(Reason::InvalidField, "credit_fen", fen, accepted));
            }
            let is_upheld = fen > 0 && fen >= most - ROUNDING_FEN && !from_alliance;
            let summary = msg!(
                "event-dispute-resolved",
                "The operator resolved the dispute with a credit of {fen} fen",
                fen
            );
            t.log(state.now, t.rejections[r].id, summary);
            // The ledger ends its own dispute.
            let entry = std::mem::take(&mut t.rejections[r].disputed_entry);
            state.settle_rejection(t, r, if is_upheld { 0 } else { t.rejections[r].pieces }, "")?;
            t.rejections[r].disputed_entry = entry;
            if fen > 0 && !is_upheld {
                state.record_mut(id).set_mark(t.rejections[r].id, MarkKind::Discounted, 0);
            }
            Ok(is_upheld)
        };
        self.edit_traveller(id, rule).unwrap_or(Ok(false))
    }

    /// Reopens the rejection whose ruling is taken back. Returns whether that takes the credit back too.
    pub(crate) fn reopen_rejection(&mut self, dispute: &Dispute) -> Result<bool, Refusal> {
        let Some((id, r)) = self.rejection_of(dispute, false) else { return Ok(false) };
        let reopen = |state: &mut State, t: &mut Traveller| {
            let Rejection { id, job, lot, pieces, .. } = t.rejections[r];
            let was_credited = state.record_of(lot).lost(id) > 0;
            state.record_mut(lot).clear_mark(id, MarkKind::Discounted);
            state.write_off_rejected(t, r, pieces)?;
            if state.applies(BookingRule::OwedRemakes, lot) {
                state.record_mut(lot).clear_mark(id, MarkKind::RemakeAlone);
            }
            t.rejections[r].remedy = Some(Remedy::Dispute);
            let member = t.job(job).map_or(Account::Fee, Job::account);
            state.disagree(t, (id, lot, DisagreementKind::Quality), (member, pieces), (t.account(), 0));
            Ok(was_credited)
        };
        self.edit_traveller(id, reopen).unwrap_or(Ok(false))
    }

    /// Adds the transfer that takes rejected pieces back to the plant at fault.
    pub(super) fn request_return(&mut self, t: &mut Traveller, r: usize) {
        let Rejection { id, job, lot, pieces, .. } = t.rejections[r];
        let Some(plant) = t.job(job).map(|job| plant_stop(&job.plant, &job.member)) else { return };
        let pieces = pieces - self.overruled(&t.rejections[r]);
        t.log(
            self.now,
            id,
            msg!("event-return-requested", "{pieces} rejected pieces go back to the plant", pieces),
        );
        let leg = Transfer::new(0, lot, Cargo::Return, buyer_stop(t), plant);
        let leg = self.add_loose_transfer(t, Transfer { pieces, arranged_by: Arranger::Receiver, ..leg });
        self.record_mut(lot).set_mark(id, MarkKind::Returned, leg);
    }

    /// Keeps or brings back the returned pieces that are good after all.
    fn deliver_again(&mut self, t: &mut Traveller, r: usize, good: u32) {
        let (id, outcome) = (t.rejections[r].id, self.record_of(t.booking));
        let back = outcome.mark(id, MarkKind::Returned).and_then(|mark| t.subject(mark.other));
        let Some(Subject::Transfer(x)) =
            back.filter(|_| good > 0 && outcome.mark(id, MarkKind::Redelivered).is_none())
        else {
            return;
        };
        let leg = t.transfers[x].clone();
        if leg.sent_at != 0 && leg.pieces == 0 {
            return;
        }
        if leg.sent_at != 0 {
            let again = Transfer {
                pieces: good.min(leg.pieces),
                ..Transfer::new(0, leg.lot, Cargo::Parts, leg.to, leg.from)
            };
            let again = self.add_loose_transfer(t, again);
            self.record_mut(t.booking).set_mark(id, MarkKind::Redelivered, again);
        } else if good < t.rejections[r].pieces {
            t.transfers[x].pieces = leg.pieces.min(t.rejections[r].pieces - good);
        } else {
            t.transfers.remove(x);
        }
    }

    /// The pieces of a rejection that count as good after all.
    pub fn overruled(&self, rejection: &Rejection) -> u32 {
        let found = self.outcome_record(rejection.lot).and_then(|outcome| outcome.disagreement(rejection.id));
        found.filter(|found| !found.is_open()).map_or(0, |found| found.settled_pieces)
    }

    /// The most pieces of a booking's next remake.
    pub(crate) fn remake_limit(&self, id: BookingId) -> Option<i64> {
        let marks = self.outcome_record(id)?.marks.iter().filter(|mark| mark.kind == MarkKind::RemakeAlone);
        marks.map(|mark| i64::from(mark.other)).reduce(|sum, pieces| sum + pieces)
    }

    /// Whether a job is the remake that its own member has chosen, and so accepted.
    pub(in crate::fulfilment) fn owes_remake(&self, t: &Traveller, job: &Job) -> bool {
        let has_chosen = |rejection: &Rejection| {
            rejection.remedy == Some(Remedy::Remake)
                && t.job(rejection.job).is_some_and(|it| it.member == job.member)
        };
        self.applies(BookingRule::UrgentRemakes, job.lot)
            && self.bookings().get(&job.lot).is_some_and(|lot| lot.is_remake)
            && t.rejections.iter().any(has_chosen)
    }

    /// Cancels a remake. Its pieces are credited already, and the party at fault bears any work on it.
    pub(super) fn drop_remake(
        &mut self,
        t: &mut Traveller,
        id: BookingId,
        summary: Message,
    ) -> Result<(), Refusal> {
        let lot = self.booking(&id)?.clone();
        t.log(self.now, 0, summary);
        self.cancel_lot(&Caller { role: Role::Operator, id: t.buyer.clone() }, &lot, true)?;
        self.put_booking(Booking { accepted_short: true, ..Booking::clone(self.booking(&t.booking)?) });
        Ok(())
    }

    /// Drops a remake whose material the buyer has not sent in time.
    pub(in crate::fulfilment) fn drop_unsupplied_remake(
        &mut self,
        t: &mut Traveller,
        id: BookingId,
    ) -> Result<(), Refusal> {
        let summary =
            msg!("event-remake-unsupplied", "No material came for the remake, so its pieces stay credited");
        self.drop_remake(t, id, summary)
    }

    /// Whether a booking's bill must stay open: parts are not accepted, or something about them is undecided.
    pub(crate) fn awaits_acceptance(&self, id: BookingId) -> bool {
        let Some((t, outcome)) = self.traveller(id).zip(self.outcome_record(id)) else { return false };
        let is_unaccepted = |(lot, tracked): (&Arc<Booking>, &TrackedLot)| {
            lot.status == Status::Completed && (tracked.accepted_at == 0 || self.is_in_delivery(t, lot))
        };
        self.lots(&id).iter().zip(&t.lots).any(is_unaccepted)
            || t.rejections.iter().any(|rejection| rejection.remedy.is_none())
            || outcome.disagreements.iter().any(Disagreement::is_open)
            || outcome.claims.iter().any(PartyClaim::is_open)
    }
}
