//! Giving price lines to a bill that has none, at the raise to format 21. Nothing is posted.
//!
//! Such a bill has its supplies in the charge of their operation, and its one-off costs and premiums
//! in entries of their own. Each line takes over the amount that was charged for it.

use crate::base::id::BookingId;
use crate::ledger::*;
use crate::orders::agreement::{Line, LineKind};
use crate::orders::booking::Booking;
use crate::orders::lots::Whole;
use crate::state::State;
use std::sync::Arc;

/// An amount that `entry` has charged together with others; 0 for an entry that the bill does not name.
fn part_of(entry: u64, split: Split) -> Posted {
    Posted { entry, split, machine_s: 0, energy_wh: 0, carbon_g: 0 }
}

impl State {
    /// Takes the supplies out of the prices of a booking's operations. It needs the rules of the earlier format.
    pub(crate) fn separate_supplies(&mut self, id: BookingId) {
        let Some(mut bill) = self.ledger.bills.get(&id).map(|bill| Bill::clone(bill)) else { return };

        for (lot, billed) in self.lots(&id).iter().zip(&mut bill.lots) {
            for (k, work) in billed.works.iter_mut().enumerate() {
                let quoted_fen = work.machining.quoted_fen;
                let agreed_fen = self.supplies_in_charge(lot, k).total_fen().min(quoted_fen);
                let allowed = work.machining.allowance_fen.min(quoted_fen);
                let charged_fen = self.earned_supplies(lot, k, work).scaled(allowed, quoted_fen).total_fen();

                let charge = &mut work.machining;
                charge.quoted_fen -= agreed_fen;
                if let Some(full_fen) = &mut charge.full_fen {
                    *full_fen = (*full_fen - charged_fen).max(0);
                    charge.allowance_fen = (charge.allowance_fen - charged_fen).max(0);
                }
            }
        }
        self.ledger.put_bill(Arc::new(bill));
    }

    /// Derives the lines of a booking whose supplies are separated.
    pub(crate) fn migrate_bill(&mut self, id: BookingId) {
        let lots = self.lots(&id);
        let Some(whole) = Whole::of(&lots) else { return };
        let Some(mut bill) = self.ledger.bills.get(&id).map(|bill| Bill::clone(bill)) else { return };

        self.open_price_lines(id);
        let mut lines = self.derive_lines(whole, &bill);
        self.store_lines(id, &lines);
        for line in &mut lines {
            let lot = &lots[usize::from(line.lot.lot())];
            line.posted = match line.kind.is_supply() {
                true => self.take_from_charge(whole, &mut bill, line),
                false => self.charged_apart(lot, line),
            };
            // A closed lot has had its last charge, unless a disagreement withholds that.
            if line.posted.is_none()
                && !lot.is_open()
                && !self.ask_withholds_charges(lot.id)
                && !matches!(line.kind, LineKind::Machining | LineKind::Trip)
            {
                line.waived_fen = line.most_fen;
            }
        }
        self.store_lines(id, &lines);
        self.keep_one_offs_on_top(id);

        // The audit log gets a changed promise before the booking's next charge.
        let promise = self.promise_with_lines(whole);
        bill.is_logged &= bill.promise == promise;
        bill.promise = promise;
        self.ledger.put_bill(Arc::new(bill));
    }

    fn store_lines(&mut self, id: BookingId, lines: &[Line]) {
        if let Some(priced) = self.price_lines_mut(id) {
            priced.lines = lines.to_vec();
        }
    }

    /// Moves a supply's amount out of its operation's posted charge, and the credits that went beyond the work.
    fn take_from_charge(&self, whole: Whole<'_>, bill: &mut Bill, line: &mut Line) -> Option<Posted> {
        let index = usize::from(line.lot.lot());
        let due_fen = self.due(whole, bill, line).charged_fen;
        let charge = &mut bill.lots[index].works[line.operation as usize].machining;
        let fen = due_fen.min(charge.posted.map_or(0, |posted| posted.split.gross_fen));

        let credited_fen = (due_fen - fen).min(charge.waived_fen);
        charge.waived_fen -= credited_fen;
        line.waived_fen += credited_fen;

        let posted = charge.posted.as_mut().filter(|_| fen > 0)?;
        let split = whole.lots[index].split(fen);
        posted.split = posted.split + -split;
        Some(part_of(posted.entry, split))
    }

    /// What an entry of its own has charged for a one-off cost or a premium.
    fn charged_apart(&self, lot: &Booking, line: &Line) -> Option<Posted> {
        let fen = match line.kind {
            LineKind::OneOff => self.ask_charged_one_off_fen(lot.id, line.subject as u32),
            LineKind::Overtime => {
                let calls = self.overtime_of(lot.id).iter();
                let settled = calls.filter(|call| call.is_settled && call.window.start == line.subject);
                settled.map(|call| call.charged_fen()).sum::<i64>().min(line.pay_fen)
            }
            _ => 0,
        };
        (fen > 0).then(|| part_of(0, lot.split(fen)))
    }
}
