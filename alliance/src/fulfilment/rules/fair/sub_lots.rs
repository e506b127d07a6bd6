//! Dividing a displaced lot that has not started, so that several machines can keep its promise.

use super::splitting::{divide, split_debts, split_transfers};
use super::*;
use crate::command::Move;
use crate::schedule::rules::conflict;

impl State {
    /// The most sub-lots that a repair may make of a lot. A plant's own times or one-off cost were agreed for the whole lot.
    pub fn sub_lots_max(&self, lot: &Booking) -> i64 {
        let Some(traveller) = self.fair_traveller(lot.id) else { return 1 };
        let has_own_terms = |job: &Job| {
            job.lot == lot.id && job.is_current() && (job.one_off_fen > 0 || job.counter.is_some())
        };
        let is_waiting = lot.steps.iter().all(|step| step.is_planned() && step.pieces_scrapped == 0)
            && lot.completes_at().is_none()
            && !self.may_have_begun(lot);

        let is_divisible = self.applies(BookingRule::SplitsInRepair, lot.id) && is_waiting && !lot.is_remake;
        if !is_divisible || traveller.jobs.iter().any(has_own_terms) {
            return 1;
        }
        let others = self.lots(&lot.id).len() as i64 - 1;
        (i64::from(lot.order.machines_max) - others).min(lot.order.quantity).max(1)
    }

    /// Takes a lot off its machines, and moves some of its pieces into new lots of these sizes. Returns their ids.
    pub(crate) fn divide_lot(
        &mut self,
        id: BookingId,
        sizes: &[i64],
        moves: &[Move],
    ) -> Result<Vec<BookingId>, Refusal> {
        let lot = self.booking(&id)?.clone();
        within("sub-lots (count)", sizes.len() as i64 + 1, 1, self.sub_lots_max(&lot))?;
        let budget_fen = self.stand_in_budget_fen(&lot);
        self.vacate_lots(std::slice::from_ref(&lot))?;

        let mut added = Vec::new();
        for &pieces in sizes {
            within("sub_lot_quantity", pieces, 1, self.booking(&id)?.order.quantity - 1)?;
            let new = self.edit_traveller(id, |state, t| state.take_sub_lot(t, id, pieces as u32));
            added.push(new.ok_or_else(|| Refusal::unknown_booking(&id))??);
        }

        // The added setups count against the limit too.
        let mut total_fen = 0;
        for part in added.iter().chain([&id]) {
            total_fen += self.price_after(self.booking(part)?, moves)?;
        }
        if budget_fen.is_some_and(|budget_fen| total_fen > budget_fen) {
            return Err(conflict(msg!(
                "plan-stand-in-too-dear",
                "a stand-in at this price needs the buyer's consent"
            )));
        }
        Ok(added)
    }

    fn take_sub_lot(&mut self, t: &mut Traveller, id: BookingId, moved: u32) -> Result<BookingId, Refusal> {
        let was = Booking { is_split: true, ..Booking::clone(self.booking(&id)?) };
        let new = id.with_lot(self.lots(&id).len() as u8);
        let sent: i64 = self.stock(t, &was, 0).iter().map(|held| held.pieces).sum();
        let (kept, rest) = divide(&was, 0, moved);
        let spare = (sent - kept.order.quantity).clamp(0, moved.into());

        self.split_supplies(id, new);
        self.put_booking(kept);
        self.put_booking(Booking { id: new, steps: was.steps.clone(), ..rest });
        self.split_bill(&was, new, None)?;

        let part = |fen| share(fen, moved.into(), was.order.quantity);
        let old = t.lot_mut(id).clone();
        t.lot_mut(id).covered_fen -= part(old.covered_fen);
        let tracked = t.lot_mut(new);
        tracked.liable = old.liable;
        tracked.repromise_by = old.repromise_by;
        tracked.covered_fen = part(old.covered_fen);
        split_debts(t, &was, new, moved);
        split_transfers(t, id, new, |_| spare as u32);

        let outcome = self.record_mut(new);
        *outcome.lot_mut(new) = outcome.lot_mut(id).clone();
        let mut limits = Vec::new();
        for limit in outcome.pay_limits.iter_mut().filter(|limit| limit.lot == id) {
            limits.push(PayLimit { lot: new, fen: part(limit.fen), ..limit.clone() });
            limit.fen -= part(limit.fen);
        }
        outcome.pay_limits.extend(limits);

        let summary =
            msg!("event-lot-divided", "To save time, {moved} pieces are made as {id}", moved, id = new);
        t.log(self.now, 0, summary);
        Ok(new)
    }

    /// What a lot costs on the machines that `moves` give it.
    fn price_after(&self, lot: &Booking, moves: &[Move]) -> Result<i64, Refusal> {
        let mut fen = 0;
        let mut previous = None;
        for moved in moves.iter().filter(|moved| moved.booking == lot.id) {
            within("operation", moved.operation.into(), 0, lot.steps.len() as i64 - 1)?;
            fen += self.operation_fen(lot, moved.operation, &self.station(&moved.machine)?.machine);
            fen += self.supply_lines_fen(lot, moved.operation, &moved.machine);
            fen += previous.replace(&moved.machine).map_or(0, |from| self.trip(from, &moved.machine).fen);
        }
        Ok(fen)
    }
}
