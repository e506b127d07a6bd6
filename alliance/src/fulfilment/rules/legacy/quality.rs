//! A lot is inspected once, and missing or rejected pieces count as scrap at once.

use super::*;

impl State {
    /// Starts the time for the inspection when the parts are received.
    pub(super) fn reconcile_acceptance(&self, t: &mut Traveller, lot: &Booking) {
        self.assert_replay();
        let delivery = t.last_sent(lot.id).filter(|leg| leg.to.is_buyer() && leg.cargo == Cargo::Parts);
        let (delivered_at, tracked) = (delivery.map_or(0, |leg| leg.received_at), t.lot_mut(lot.id));
        if delivered_at == 0 {
            (tracked.accept_by, tracked.accepted_at) = (0, 0);
        } else if tracked.accept_by == 0 {
            tracked.accept_by = delivered_at + i64::from(self.fulfilment_rules().acceptance_s);
        }
    }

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
        self.assert_replay();
        self.count_as_scrap(id, operation, pieces)?;
        if let Some(payee) = t.job_of(id, operation).map(Job::account).filter(|payee| *payee != payer) {
            let income_fen = |state: &State| state.ledger.totals(&payee, state.open_month()).total_fen;
            let (before_fen, lot) = (income_fen(self), self.booking(&id)?.clone());
            self.settle_now(t.booking);
            self.post_basic_payouts(t, &lot);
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
        self.assert_replay();
        self.close_inspection(t, id);
        t.log(self.now, 0, msg!("event-parts-accepted", "The parts of {id} were accepted", id));
    }

    pub(super) fn reject_parts(&self, t: &mut Traveller, id: BookingId, act: &Act) -> Result<(), Refusal> {
        self.assert_replay();
        let lot = self.booking(&id)?;
        within("pieces", act.pieces.into(), 1, good_pieces(lot).into())?;
        self.add_rejection(t, lot, act)?;
        self.close_inspection(t, id);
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
        self.assert_replay();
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
        self.book_remake(t, r, layout)
    }
}
