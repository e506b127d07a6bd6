//! Fees for the time that a cancellation or an amendment frees, and their refund when the time is booked again.

use super::items::item_of;
use crate::base::features::Feature;
use crate::base::id::BookingId;
use crate::base::refusal::{Reason, Refusal};
use crate::base::window::{Window, Windows};
use crate::capacity::registry::Role;
use crate::command::Caller;
use crate::ledger::terms::vat_fen;
use crate::ledger::*;
use crate::orders::booking::{Booking, Status};
use crate::orders::lots::Whole;
use crate::orders::order::Order;
use crate::state::State;
use millpool_messages::msg;
use std::sync::Arc;

/// How far amended work may shift for free if it still overlaps its old time, seconds. Notice periods can rule out the old start.
const FREE_SHIFT_S: i64 = 3600;

impl State {
    /// What a buyer would pay for cancelling a booking now, with the premium for firm overtime.
    pub fn cancellation_fee_fen(&self, id: &BookingId) -> i64 {
        if let Some(after) = self.price_lines(*id).and_then(|_| self.ask_after_cancelling(*id)) {
            let charged_fen = |state: &State| state.ledger.charged_fen(&id.whole()).unwrap_or(0);
            return (charged_fen(&after) - charged_fen(self)).max(0);
        }

        self.cancelled_slots(id).iter().map(|slot| slot.left.gross_fen).sum::<i64>()
            + self.firm_overtime_fen(*id)
    }

    /// The slots that a cancellation now would be charged for, without their entries.
    fn cancelled_slots(&self, id: &BookingId) -> Vec<Slot> {
        if self.ask_waives_fee(*id) {
            Vec::new()
        } else {
            [self.planned_slots(id), self.ask_deferred_fees(*id), self.material_fees(id, &[])].concat()
        }
    }

    /// Charges for the time of a lot whose material is missing, as for an amendment that postpones it.
    pub(crate) fn charge_released_time(&mut self, lot: BookingId) {
        self.released_slots(lot).into_iter().for_each(|slot| self.charge_slot(slot));
    }

    /// The slots that this would charge for.
    pub(crate) fn released_slots(&self, lot: BookingId) -> Vec<Slot> {
        let mut slots = self.planned_slots(&lot);
        slots.retain(|slot| slot.item.lot == u32::from(lot.lot()));
        slots.iter_mut().for_each(|slot| slot.item.kind = Kind::AmendmentFee);
        slots
    }

    /// A booking's planned time within the cancellation window, with its fees.
    fn planned_slots(&self, id: &BookingId) -> Vec<Slot> {
        let bill =
            self.ledger.bills.get(&id.whole()).filter(|bill| bill.promise.terms.cancellation_fee_bp > 0);
        let (lots, mut slots) = (self.lots(id), Vec::new());
        let Some(bill) = bill else {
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
                let place = step
                    .place
                    .as_ref()
                    .filter(|_| step.is_planned() && self.agreed_start(lot, k as u32) < Some(until))?;
                let price_fen =
                    billed.allowance_fen(&work.machining, self.lot_budget_fen(lot, &bill.promise));
                let fen = share(
                    price_fen.min(work.machining.quoted_fen) - self.supplies_in_charge(lot, k).total_fen(),
                    terms.cancellation_fee_bp.into(),
                    WHOLE_BP,
                );
                (fen > 0).then_some(Slot {
                    entry: 0,
                    item: item_of(Kind::CancellationFee, lot, k, Some(&work.rates.as_ref()?.owner)),
                    end: place.end,
                    unsold: self
                        .stations()
                        .get(&place.machine)?
                        .open
                        .between(place.start, place.end)
                        .collect(),
                    left: Split::of(fen, terms.vat_bp, terms.fee_bp),
                    bookings_given: self.bookings_given,
                })
            }));
        }
        slots
    }

    /// Charges the fees for a booking that its buyer is about to cancel.
    pub(crate) fn charge_cancellation(&mut self, id: &BookingId) {
        for slot in self.cancelled_slots(id) {
            if let Some(bill) =
                self.ledger.bills.get_mut(&id.whole()).filter(|_| slot.item.kind == Kind::CancellationFee)
            {
                Arc::make_mut(bill).cancellation_fen += slot.left.gross_fen;
            }
            if let Some(detail) = self.material_detail(&slot.item) {
                self.log_detail(detail, &slot.item);
            }
            self.charge_slot(slot);
        }
    }

    /// What the caller would pay for an amendment that replaces a booking's lots with `amended`.
    pub fn amendment_fee_fen(&self, caller: &Caller, amended: &[Arc<Booking>]) -> i64 {
        self.freed_slots(caller, amended).iter().map(|slot| slot.left.gross_fen).sum()
    }

    /// Whether an amendment asks for all of the booked work and more, no later, and of the same plants.
    fn only_adds_work(&self, amended: &[Arc<Booking>]) -> bool {
        let Some(new) = Whole::of(amended).map(|whole| whole.order()) else { return false };
        let Some(old) = Whole::of(&self.lots(&amended[0].id)).map(|whole| whole.order()) else {
            return false;
        };
        let choice = |order: &Order| {
            let members =
                order.options.as_ref().map(|it| (it.excluded_members.clone(), it.allowed_members.clone()));
            (order.excluded_plants.clone(), members.unwrap_or_default())
        };

        old.is_within(&new)
            && !new.is_within(&old)
            && new.release <= old.release
            && choice(&new) == choice(&old)
    }

    /// The slots of a cancellation, less the time that the amended lots use again.
    fn freed_slots(&self, caller: &Caller, amended: &[Arc<Booking>]) -> Vec<Slot> {
        let Some(first) = amended.first().filter(|_| caller.role == Role::Buyer) else { return Vec::new() };
        let mut slots = self.cancelled_slots(&first.id);
        let is_free = self.has(Feature::ChangesKeepAgreement) && self.only_adds_work(amended);
        slots.retain(|slot| slot.item.kind == Kind::CancellationFee && !is_free);

        let booked: Vec<Windows> = slots.iter().map(|slot| Windows::union(slot.unsold.clone())).collect();
        let mut freed_s: Vec<i64> = booked.iter().map(Windows::total).collect();
        let is_postponed = booked.iter().flat_map(Windows::iter).any(|time| time.start < first.ready_at());
        let places = amended.iter().flat_map(|lot| &lot.steps).flat_map(|step| &step.place);
        for place in places {
            let Some(station) = self.stations().get(&place.machine) else { continue };
            let used_s =
                |time: &Windows| time.between(place.start, place.end).map(|w| w.length()).sum::<i64>();
            let reused: Vec<usize> = (0..slots.len())
                .filter(|n| {
                    slots[*n].item.machine.as_ref() == Some(&place.machine) && used_s(&booked[*n]) > 0
                })
                .collect();
            let added_s = used_s(&station.open) - reused.iter().map(|n| used_s(&booked[*n])).sum::<i64>();
            let mut shift_s = if is_postponed { 0 } else { added_s.clamp(0, FREE_SHIFT_S) };
            for n in reused {
                let left_s = (freed_s[n] - used_s(&booked[n])).max(0);
                (freed_s[n], shift_s) = ((left_s - shift_s).max(0), (shift_s - left_s).max(0));
                slots[n].sell(Window::new(place.start, place.end));
            }
        }
        for ((slot, booked), freed_s) in slots.iter_mut().zip(booked).zip(freed_s) {
            slot.item.kind = Kind::AmendmentFee;
            let vat_bp = self.credit_vat_bp(&slot.item, slot.left);
            slot.left = slot.left.take(share(slot.left.gross_fen, freed_s, booked.total()));
            if let Some(vat_bp) = vat_bp {
                slot.left.tax_fen = vat_fen(slot.left.gross_fen, vat_bp);
            }
        }
        slots.retain(|slot| slot.left.gross_fen > 0);
        slots.extend(self.material_fees(&first.id, amended));
        slots
    }

    /// Charges for the time that an amendment has just freed, in addition to the new promise. Refuses more than `fee_max_fen`.
    pub(crate) fn charge_amendment(
        &mut self,
        before: &State,
        caller: &Caller,
        id: &BookingId,
        fee_max_fen: i64,
    ) -> Result<(), Refusal> {
        let slots = before.freed_slots(caller, &self.lots(id));
        let fee: i64 = slots.iter().map(|slot| slot.left.gross_fen).sum();
        if fee > fee_max_fen {
            let accepted = msg!(
                "accepted-amendment-fee",
                "at least {fee}, the fee for the time that this amendment frees; preview it and accept the fee",
                fee
            );
            return Err(Refusal::of_field(Reason::PriceAboveTerms, "fee_max_fen", fee_max_fen, accepted));
        }

        for slot in slots {
            if let Some(detail) = before.material_detail(&slot.item) {
                self.log_detail(detail, &slot.item);
            }
            self.charge_slot(slot);
        }
        Ok(())
    }

    pub(crate) fn charge_slot(&mut self, mut slot: Slot) {
        slot.entry = self.charge(slot.item.clone(), slot.item.payee(), slot.left).entry;
        if slot.item.kind != Kind::OneOffCost {
            self.ledger.put_slot(Arc::new(slot));
        }
    }

    /// Returns the fees for the freed time that a later booking, an amended one or the same one takes.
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
                    let is_back =
                        slot.item.kind == Kind::AmendmentFee && slot.item.booking == Some(lot.id.whole());
                    let is_sale = lot.id.0 > slot.bookings_given || lot.amended_at == self.now;
                    (is_sale || is_back) && slot.unsold.iter().any(|time| time.overlaps(&sold))
                })
                .map(|slot| Slot::clone(slot))
                .collect();
            for mut slot in resold {
                let (sold_s, offered_s) = slot.sell(sold);
                let vat_bp = self.credit_vat_bp(&slot.item, slot.left);
                let refund = slot.left.credit(share(slot.left.gross_fen, sold_s, offered_s), vat_bp);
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
