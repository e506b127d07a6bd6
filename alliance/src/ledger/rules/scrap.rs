//! Credits for scrap. A member is paid for the pieces that it passes on, and a carrier for each trip. The buyer pays only for good
//! pieces, and the member that scrapped the others pays the difference.

use super::items::{gross_fen, item_of};
use crate::base::id::MachineId;
use crate::ledger::*;
use crate::orders::booking::{Booking, Status};
use crate::state::{Regime, State};
use std::sync::Arc;

/// The pieces of a lot that are good after an operation.
pub(super) fn pieces_after(lot: &Booking, k: usize) -> i64 {
    match lot.status {
        Status::Completed if k + 1 == lot.steps.len() => lot.pieces_delivered(),
        _ => lot.pieces_for(k as u32 + 1),
    }
}

fn loses_pieces(lot: &Booking, k: usize) -> bool {
    lot.steps[k].is_finished() && pieces_after(lot, k) < lot.pieces_for(k as u32)
}

/// The last lot and operation that lost pieces.
pub(super) fn last_loss(lots: &[Arc<Booking>]) -> Option<(usize, usize)> {
    lots.iter()
        .enumerate()
        .rev()
        .find_map(|(index, lot)| Some((index, (0..lot.steps.len()).rfind(|k| loses_pieces(lot, *k))?)))
}

/// What others have charged for the pieces that an operation lost.
fn wasted(lot: &Booking, bill: &LotBill, k: usize, terms: CommercialTerms) -> Split {
    if !loses_pieces(lot, k) {
        return Split::default();
    }
    let machining = bill.works[..k].iter().map(|work| (&work.machining, terms.fee_bp));
    // A trip costs the same however few pieces are left, so later trips count too.
    let trips = bill.works.iter().map(|work| (&work.trip, 0));
    machining.chain(trips).fold(Split::default(), |sum, (charge, fee_bp)| {
        let [arrived, good] = [lot.pieces_for(k as u32), pieces_after(lot, k)].map(|pieces| {
            let fen = charge.fen_for(pieces, lot.order.quantity) - charge.waived_fen;
            Split::of(fen.max(0), terms.vat_bp, fee_bp)
        });
        sum + arrived + -good
    })
}

/// How far the charges for the good pieces exceed `most_fen`, as they can when a cheap sub-lot is short or a remake costs more.
fn excess_fen(lots: &[Arc<Booking>], bill: &Bill, most_fen: i64, regime: Regime) -> i64 {
    let (mut total, mut payable, mut dropped) = (0, 0, 0);
    for (lot, billed) in lots.iter().zip(&bill.lots) {
        let good = pieces_after(lot, lot.steps.len() - 1);
        for charge in billed.charges() {
            let fen = charge.fen_for(good, lot.order.quantity);
            if regime.has_fair_outcomes() && lot.is_remake && lot.status == Status::Cancelled {
                // The buyer gets nothing of a remake that was given up.
                dropped += (fen - charge.waived_fen).max(0);
                continue;
            }
            total += fen;
            payable += (fen - charge.waived_fen).max(0);
        }
    }
    (total - most_fen).clamp(0, payable) + dropped
}

impl State {
    /// Posts each operation's credit for scrap, where it differs from what is posted. The buyer then owes at most `most_fen`.
    pub(super) fn settle_scrap(
        &mut self,
        lots: &[Arc<Booking>],
        bill: &mut Bill,
        most_fen: i64,
        regime: Regime,
    ) {
        let (terms, last) = (bill.promise.terms, last_loss(lots));
        for (index, lot) in lots.iter().enumerate() {
            for k in 0..lot.steps.len() {
                if lot.steps[k].is_finished()
                    && bill.lots[index].works[k].machining.posted.is_none()
                    && self.ask_withholds_charges(lot.id)
                {
                    continue;
                }
                let mut credit = wasted(lot, &bill.lots[index], k, terms);
                if last == Some((index, k)) {
                    credit = credit
                        + Split::of(excess_fen(lots, bill, most_fen, regime), terms.vat_bp, terms.fee_bp);
                }
                let work = &mut bill.lots[index].works[k];
                if -credit.gross_fen != gross_fen(work.scrap_credit).unwrap_or(0) {
                    let item = Item {
                        note: self.ask_loss_note(lot, k as u32),
                        ..item_of(Kind::ScrapCredit, lot, k, work.rates.as_ref().map(|rates| &rates.owner))
                    };
                    self.repost(&mut work.scrap_credit, item, (credit.gross_fen > 0).then_some(-credit));
                }
            }
        }
    }

    /// Settles a lot whose last pieces `machine` has just scrapped. The entries for earlier work stand but leave the bill, and the
    /// machine's member refunds them to the buyer. The operation's own charge is reversed by [`State::settle`].
    pub(super) fn write_off_lot(&mut self, was: &Booking, operation: usize, machine: &MachineId) {
        let Some(lot) = self.bookings().get(&was.id).cloned() else { return };
        let Some(mut bill) = self.ledger.bills.get(&lot.id.whole()).map(|bill| Bill::clone(bill)) else {
            return;
        };
        let Some(billed) = bill.lots.get_mut(usize::from(lot.id.lot())) else { return };
        let mut lost: Vec<Posted> = Vec::new();
        let sum = |lost: &[Posted]| lost.iter().fold(Split::default(), |sum, posted| sum + posted.split);
        let restart = |charge: &mut Charge| {
            (charge.full_fen, charge.waived_fen) = (None, 0);
            charge.posted.take()
        };
        let undone =
            (0..lot.steps.len()).filter(|k| lot.steps[*k].is_planned() && !was.steps[*k].is_planned());
        for k in undone.clone() {
            let trip = self.trip_item(&lot, billed, k);
            let work = &mut billed.works[k];
            // A trip is charged when its operation finishes, which this one now never does.
            if work.trip.full_fen.is_none() && work.trip.quoted_fen > 0 {
                let split = Split::of(work.trip.quoted_fen, bill.promise.terms.vat_bp, 0);
                self.repost(&mut work.trip.posted, trip, Some(split));
            }
            lost.extend(restart(&mut work.trip));
            if k != operation {
                lost.extend(restart(&mut work.machining));
            }
        }
        for k in undone {
            // Pieces that were scrapped earlier stay at the cost of the member that scrapped them.
            let lost_fen = sum(&lost).gross_fen;
            lost.extend(billed.works[k].scrap_credit.take_if(|credit| -credit.split.gross_fen <= lost_fen));
        }
        if lot.steps[0].is_planned() {
            lost.extend(self.restart_lines(lot.id));
        }
        if !lost.is_empty() {
            let item = item_of(Kind::LostLotCredit, &lot, operation, self.owner_of(machine).as_ref());
            self.charge(item.clone(), item.payee(), -sum(&lost));
        }
        self.ledger.put_bill(Arc::new(bill));
    }
}
