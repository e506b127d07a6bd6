//! Cancellation fees, and their refund when the time is booked again.

use super::charges::item_of;
use crate::booking::{Booking, Status};
use crate::id::BookingId;
use crate::ledger::*;
use crate::state::State;
use crate::window::{Window, Windows};
use std::sync::Arc;

impl State {
    /// What a buyer would pay for cancelling a booking now.
    pub fn cancellation_fee_fen(&self, id: &BookingId) -> i64 {
        self.cancelled_slots(id).iter().map(|slot| slot.left.gross_fen).sum()
    }

    /// The slots that a cancellation now would be charged for, without their entries.
    fn cancelled_slots(&self, id: &BookingId) -> Vec<Slot> {
        let bill =
            self.ledger.bills.get(&id.whole()).filter(|bill| bill.promise.terms.cancellation_fee_bp > 0);
        let (lots, mut slots) = (self.lots(id), Vec::new());
        let Some(bill) = bill.filter(|_| !lots.iter().any(|lot| lot.is_in_doubt(self.now))) else {
            return slots;
        };
        let terms = bill.promise.terms;
        let until = if terms.cancellation_window_s == 0 {
            i64::MAX
        } else {
            self.now + i64::from(terms.cancellation_window_s)
        };
        for (lot, billed) in
            lots.iter().zip(&bill.lots).filter(|(lot, _)| lot.status == Status::Confirmed && !lot.is_remake)
        {
            slots.extend(lot.steps.iter().zip(&billed.works).enumerate().filter_map(|(k, (step, work))| {
                let place = step.place.as_ref().filter(|place| step.is_planned() && place.start < until)?;
                let price_fen = billed.allowance_fen(&work.machining, lot.promise.price.total_fen());
                let fen = share(
                    price_fen.min(work.machining.quoted_fen),
                    terms.cancellation_fee_bp.into(),
                    WHOLE_BP,
                );
                (fen > 0).then_some(Slot {
                    entry: 0,
                    item: item_of(Kind::CancellationFee, lot, k, Some(&work.rates.as_ref()?.owner)),
                    end: place.end,
                    unsold: self.stations.get(&place.machine)?.open.between(place.start, place.end).collect(),
                    left: Split::of(fen, terms.vat_bp, terms.fee_bp),
                    bookings_given: self.bookings_given,
                })
            }));
        }
        slots
    }

    /// Charges the fees for a booking that its buyer is about to cancel.
    pub(crate) fn charge_cancellation(&mut self, id: &BookingId) {
        for mut slot in self.cancelled_slots(id) {
            slot.entry = self.charge(slot.item.clone(), slot.item.payee(), slot.left).entry;
            if let Some(bill) = self.ledger.bills.get_mut(&id.whole()) {
                Arc::make_mut(bill).cancellation_fen += slot.left.gross_fen;
            }
            self.ledger.put_slot(Arc::new(slot));
        }
    }

    /// Returns the fees for the cancelled time that a later booking takes.
    pub(super) fn refund_resold(&mut self, lot: &Booking) {
        if self.ledger.slots.is_empty() || !matches!(lot.status, Status::Confirmed | Status::Completed) {
            return;
        }
        for place in lot.steps.iter().flat_map(|step| &step.place) {
            let (machine, sold) = (Some(place.machine.clone()), Window::new(place.start, place.end));
            let slots = self.ledger.slots.from((machine.clone(), place.start, 0)).map(|(_, slot)| slot);
            let resold: Vec<Slot> = slots
                .take_while(|slot| slot.item.machine == machine)
                .filter(|slot| {
                    lot.id.0 > slot.bookings_given && slot.unsold.iter().any(|time| time.overlaps(&sold))
                })
                .map(|slot| Slot::clone(slot))
                .collect();
            for mut slot in resold {
                let before = Windows::union(slot.unsold);
                let after = before.without([sold]);
                let refund = slot.left.take(share(
                    slot.left.gross_fen,
                    before.total() - after.total(),
                    before.total(),
                ));
                slot.unsold = after.iter().copied().collect();
                if refund.gross_fen > 0 {
                    self.charge(
                        slot.item.follow_up(Kind::CancellationRefund, slot.entry),
                        slot.item.payee(),
                        -refund,
                    );
                }
                self.ledger.put_slot(Arc::new(slot));
            }
        }
    }

    /// Drops the slots whose time has passed.
    pub(super) fn forget_slots(&mut self) {
        let passed = self.ledger.slots.iter().filter(|(_, slot)| slot.end <= self.now);
        for key in passed.map(|(key, _)| key.clone()).collect::<Vec<_>>() {
            self.ledger.slots.take(&key);
        }
    }
}
