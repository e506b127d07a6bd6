//! Acceptance and rejection of parts, and the plant's remedy.

use super::*;
use crate::capacity::registry::Role;
use crate::ledger::Kind;
use crate::orders::arrange::{Change, Layout};

impl State {
    /// Counts good pieces of a finished operation as scrap, so that the ledger's scrap rules apply.
    fn count_as_scrap(&mut self, id: BookingId, k: u32, pieces: u32) -> Result<(), Refusal> {
        let (before, mut lot) = (self.clone(), Booking::clone(self.booking(&id)?));
        let (left, arrived) = (good_pieces(&lot).saturating_sub(pieces), lot.pieces_for(k) as u32);
        let Some(Step {
            progress: Progress::Finished { pieces_good, .. },
            place: Some(place),
            pieces_scrapped,
            ..
        }) = lot.steps.get_mut(k as usize).filter(|_| pieces > 0)
        else {
            return Ok(());
        };
        *pieces_good = left;
        // A count of 0 alone would mean that the plant did not count.
        *pieces_scrapped = pieces_scrapped.saturating_add(pieces).max(if left == 0 { arrived } else { 0 });
        let what =
            Happening::Scrapped { booking: id, operation: k, pieces_scrapped: pieces, reason: String::new() };
        let event = Event { seq: 0, at: self.now, machine: place.machine.clone(), what };
        self.put_booking(lot);
        self.count(&before, &event);
        Ok(())
    }

    /// Writes pieces off after an operation. The scrap rules charge that operation's member, so a different `payer` refunds it.
    pub(super) fn write_off(
        &mut self,
        t: &mut Traveller,
        (id, operation): (BookingId, u32),
        pieces: u32,
        payer: Account,
    ) -> Result<(), Refusal> {
        self.count_as_scrap(id, operation, pieces)?;
        if let Some(payee) = t.job_of(id, operation).map(Job::account).filter(|payee| *payee != payer) {
            let income_fen = |state: &State| state.ledger.totals(&payee, state.open_month()).total_fen;
            let (before_fen, lot) = (income_fen(self), self.booking(&id)?.clone());
            self.settle_now(t.booking);
            self.follow_pay(t, &lot);
            let fen = before_fen - income_fen(self);
            self.pay_out(&lot, Payout { kind: Kind::Compensation, operation, payer, payee, fen });
        }
        Ok(())
    }

    fn close_inspection(&self, t: &mut Traveller, id: BookingId) {
        t.transfers
            .iter_mut()
            .filter(|leg| leg.lot == id && leg.is_on_route)
            .for_each(|leg| leg.imply_receipt(self.now));
        t.lot_mut(id).accepted_at = self.now;
    }

    pub(super) fn accept_parts(&self, t: &mut Traveller, id: BookingId) {
        self.close_inspection(t, id);
        t.log(self.now, 0, msg!("event-parts-accepted", "The parts of {id} were accepted", id));
    }

    pub(super) fn reject_parts(&self, t: &mut Traveller, lot: BookingId, act: &Act) -> Result<(), Refusal> {
        let (booking, pieces) = (self.booking(&lot)?, act.pieces);
        within("pieces", pieces.into(), 1, good_pieces(booking).into())?;
        let job = match act.job {
            0 => t.job_of(lot, booking.steps.len() as u32 - 1),
            id => t.job(id).filter(|job| job.lot == lot && job.is_current()),
        };
        let job = job.ok_or_else(|| Refusal::unknown("job_id", act.job))?;
        let (job, by) = (job.id, self.answer_by(Some(&job.plant)));
        self.close_inspection(t, lot);
        let id = t.next_subject();
        t.rejections.push(Rejection {
            id,
            job,
            lot,
            pieces,
            reason: act.text.clone(),
            answer_by: by,
            remedy: None,
            disputed_entry: 0,
        });
        t.log(
            self.now,
            id,
            msg!(
                "event-parts-rejected",
                "The buyer rejected {pieces} pieces; the plant answers by {by}",
                pieces,
                by
            ),
        );
        Ok(())
    }

    /// Credits rejected pieces, and books the lots of `layout` in their place.
    pub(super) fn make_good(
        &mut self,
        t: &mut Traveller,
        r: usize,
        remedy: Remedy,
        layout: &Layout,
    ) -> Result<(), Refusal> {
        t.rejections[r].remedy = Some(remedy);
        let Rejection { id, job, lot, pieces, .. } = t.rejections[r];
        let lots = self.lots(&lot);
        let was_settled = Whole::of(&lots)
            .is_some_and(|whole| whole.status() == Status::Completed && whole.shortfall().is_err());
        let (last, payer) =
            (self.booking(&lot)?.steps.len() as u32 - 1, t.job(job).map_or(Account::Fee, Job::account));
        self.write_off(t, (lot, last), pieces, payer)?;
        let accepted_short = remedy == Remedy::Credit && was_settled;
        self.put_booking(Booking { accepted_short, ..Booking::clone(self.booking(&t.booking)?) });
        if remedy == Remedy::Credit {
            t.log(self.now, id, msg!("event-credited", "{pieces} rejected pieces were credited", pieces));
            return Ok(());
        }
        t.log(self.now, id, msg!("event-remade", "{pieces} rejected pieces will be made again", pieces));
        if layout.lots.is_empty() {
            t.log(self.now, id, msg!("event-remake-pending", "The remake cannot be planned yet; the pieces are credited, and the buyer orders it from the to-do list"));
        } else {
            let buyer = Caller { role: Role::Buyer, id: t.buyer.clone() };
            self.arrange(&buyer, &Change::Remake { booking: t.booking }, layout)?;
        }
        Ok(())
    }

    /// The entry that an objection to a rejection disputes: the largest charge of the job at fault.
    pub fn contested_entry(&self, booking: BookingId, rejection: u32) -> Option<u64> {
        let t = self.traveller(booking)?;
        let job = t.job(t.rejections.iter().find(|known| known.id == rejection)?.job)?;
        let charges = job.operations.iter().filter_map(|k| self.work(job.lot, *k)?.machining.posted);
        charges.max_by_key(|posted| posted.split.gross_fen).map(|posted| posted.entry)
    }

    pub(super) fn object(&mut self, t: &mut Traveller, r: usize, act: &Act) -> Result<(), Refusal> {
        let Some(entry) =
            act.entry.clone().filter(|entry| Some(entry.id) == self.contested_entry(t.booking, act.subject))
        else {
            return Err(Refusal::new(
                Reason::WrongStatus,
                msg!(
                    "objection-without-charge",
                    "the job's charge has changed or is final; try again, or ask the operator"
                ),
            ));
        };
        let (buyer, rejection) = (t.account(), &mut t.rejections[r]);
        (rejection.remedy, rejection.disputed_entry) = (Some(Remedy::Dispute), entry.id);
        if self
            .ledger
            .disputes()
            .get(&(entry.id, buyer.clone()))
            .is_none_or(|dispute| dispute.resolved_at.is_some())
        {
            // An earlier ruling was about something else, and its credit stays in the ledger.
            self.ledger.forget_dispute(entry.id, &buyer);
            self.open_dispute(buyer, entry.clone(), rejection.reason.replace(['\r', '\n', '\t'], " "))?;
        }
        self.note_answer(entry.id, act.text.replace(['\r', '\n', '\t'], " "));
        t.log(
            self.now,
            act.subject,
            msg!("event-objected", "The plant objects to the rejection; the operator decides"),
        );
        Ok(())
    }
}
