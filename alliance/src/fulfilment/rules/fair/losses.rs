//! Writing pieces off, and back on. The ledger's scrap rules then charge the operation's member, and `pay` moves that cost to the
//! party at fault.

use super::*;
use crate::orders::disturbance::DisturbanceCause;

impl State {
    /// Sets how many pieces are written off after an operation for one subject.
    pub(super) fn set_loss(&mut self, t: &mut Traveller, loss: Loss) -> Result<(), Refusal> {
        let (id, k) = (loss.lot, loss.operation);
        let more = i64::from(loss.pieces) - i64::from(self.record_of(id).lost(loss.subject));
        let lot = self.booking(&id)?.clone();
        let is_last = k as usize + 1 == lot.steps.len();
        if more < 0 && self.is_remade(id) {
            self.recall_remakes(t, id)?;
        }
        if more >= i64::from(pieces_to(&lot, k + 1)) && !is_last {
            return self.lose_lot(t, &lot, k, loss.payer);
        }
        if more < 0 {
            self.reduce_damages(&loss, -more)?;
        }

        let losses = &mut self.record_mut(id).losses;
        losses.retain(|known| known.subject != loss.subject);
        losses.extend((loss.pieces > 0).then_some(loss));
        self.change_good(id, k, -more)?;

        // The next operation's time was divided among pieces that it never had.
        let next = lot.steps.get(k as usize + 1);
        if more > 0
            && self.applies(BookingRule::LatePieces, id)
            && next.is_some_and(|next| next.is_finished() && next.pieces_scrapped > 0)
        {
            self.charge_again(id, k + 1, 0)?;
        }
        Ok(())
    }

    /// Adds to the good pieces of a finished operation, and takes as many from its scrap.
    pub(super) fn change_good(&mut self, id: BookingId, k: u32, more: i64) -> Result<(), Refusal> {
        let mut lot = Booking::clone(self.booking(&id)?);
        let (arrived, good) = (pieces_to(&lot, k), i64::from(pieces_to(&lot, k + 1)));
        let left = (good + more).clamp(0, arrived.into()) as u32;
        let shifted = |count: u32, by: i64| (i64::from(count) + by).max(0) as u32;
        let (step, later) = lot.steps[k as usize..].split_first_mut().expect("the operation exists");
        let Progress::Finished { pieces_good, .. } = &mut step.progress else { return Ok(()) };
        *pieces_good = left;
        // A count of 0 alone would mean that the plant did not count.
        step.pieces_scrapped = shifted(step.pieces_scrapped, -more).max(if left == 0 { arrived } else { 0 });
        // The next operation has counted them as missing, or must now.
        if let Some(next) = later.first_mut().filter(|next| next.is_finished()) {
            next.pieces_scrapped = shifted(next.pieces_scrapped, more);
        }
        self.put_booking(lot);
        Ok(())
    }

    /// Writes off all pieces of a lot after an operation, so that it starts again.
    pub(super) fn lose_lot(
        &mut self,
        t: &mut Traveller,
        lot: &Booking,
        k: u32,
        payer: Account,
    ) -> Result<(), Refusal> {
        let step = &lot.steps[k as usize];
        let (Some(stop), Some(place)) = (self.stop_of_step(step), &step.place) else { return Ok(()) };
        let (pieces, machine) = (lot.pieces_at(k) as u32, place.machine.clone());
        if lot.status == Status::Cancelled {
            self.refund_lost_work(lot, (pieces, pieces), &payer);
            return Ok(());
        }
        self.post_undelivered(lot.id);
        let spent_fen = self.spent_on_lot_fen(lot);
        let open_trips = self.uncharged_trips(lot.id);
        let reason = DisturbanceCause::PiecesLost.message().to_string();
        let what = Happening::Scrapped { booking: lot.id, operation: k, pieces_scrapped: pieces, reason };
        let plant = self.station(&machine)?.machine.plant.clone();
        let event = Event { seq: 0, at: self.now, machine: machine.clone(), what };
        self.apply_event(&plant, &event, CountSource::Unspecified)?;
        self.derive_state(&machine)?;
        if payer != stop.keeper {
            for (account, fen) in [(&stop.keeper, spent_fen), (&payer, -spent_fen)] {
                let paid = CausedPayment {
                    lot: lot.id,
                    operation: k,
                    cause: PaymentCause::Loss,
                    account: account.clone(),
                    fen,
                };
                self.post_caused(lot, &paid, pieces.into());
            }
        }
        self.pay_lost_trips(t, lot, k, &open_trips);
        self.start_again(t, lot, payer);
        t.log(
            self.now,
            0,
            msg!(
                "event-lot-lost",
                "All pieces of {id} are lost; it starts again with new material",
                id = lot.id
            ),
        );
        Ok(())
    }

    /// Why an operation has fewer good pieces than its lot, for its ledger lines; empty under the basic rules.
    pub(crate) fn loss_note(&self, lot: &Booking, k: u32) -> String {
        let Some(outcome) = self.outcome_record(lot.id) else { return String::new() };
        let mut counts =
            [("报废", "scrapped"), ("短缺", "missing"), ("拒收", "rejected")].map(|words| (words, 0));
        for loss in outcome.losses.iter().filter(|loss| (loss.lot, loss.operation) == (lot.id, k)) {
            let is_counted =
                outcome.disagreement(loss.subject).is_some_and(|it| it.kind == DisagreementKind::Count);
            counts[if is_counted || loss.is_unworked { 1 } else { 2 }].1 += loss.pieces;
        }
        let good = pieces_to(lot, k + 1);
        counts[0].1 = pieces_to(lot, k).saturating_sub(good + counts[1].1 + counts[2].1);
        let (mut chinese, mut english) = (format!("合格 {good} 件"), format!("{good} good"));
        for ((zh, en), pieces) in counts.into_iter().filter(|(_, pieces)| *pieces > 0) {
            chinese += &format!("，{zh} {pieces} 件");
            english += &format!(", {pieces} {en}");
        }
        format!("{chinese} {english}")
    }

    /// The blanks that never reached an operation, although the booking counts them.
    pub(crate) fn unworked_pieces(&self, lot: BookingId, operation: u32) -> i64 {
        let losses = self.outcome_record(lot).into_iter().flat_map(|outcome| &outcome.losses);
        let unworked =
            losses.filter(|loss| (loss.lot, loss.operation) == (lot, operation) && loss.is_unworked);
        unworked.map(|loss| i64::from(loss.pieces)).sum()
    }
}
