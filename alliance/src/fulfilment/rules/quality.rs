//! Rejections, remakes and objections.

use super::*;
use crate::capacity::registry::Role;
use crate::orders::arrange::{Change, Layout};

impl State {
    /// Records that the buyer rejects some pieces of a lot.
    pub(super) fn add_rejection(
        &self,
        t: &mut Traveller,
        booking: &Booking,
        act: &Act,
    ) -> Result<(), Refusal> {
        let (lot, pieces) = (booking.id, act.pieces);
        let job = match act.job {
            0 => t.job_of(lot, booking.steps.len() as u32 - 1),
            id => t.job(id).filter(|job| job.lot == lot && job.is_current()),
        };
        let job = job.ok_or_else(|| Refusal::unknown("job_id", act.job))?;
        let (job, by) = (job.id, self.answer_by(Some(&job.plant)));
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

    /// Books the lots of `layout` in place of a rejection's pieces, which are written off.
    pub(super) fn book_remake(
        &mut self,
        t: &mut Traveller,
        r: usize,
        layout: &Layout,
    ) -> Result<(), Refusal> {
        let Rejection { id, pieces, .. } = t.rejections[r];
        t.log(self.now, id, msg!("event-remade", "{pieces} rejected pieces will be made again", pieces));
        if layout.lots.is_empty() && self.applies(BookingRule::OwedRemakes, t.booking) {
            t.log(
                self.now,
                id,
                msg!("event-remake-owed", "The remake is booked as soon as it can be planned"),
            );
        } else if layout.lots.is_empty() {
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
