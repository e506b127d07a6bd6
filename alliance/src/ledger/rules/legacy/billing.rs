//! Bookings without price lines: those from before format 19, and those without fair outcomes. Their supplies are part of an
//! operation's charge, and premiums and one-off costs are posted once, outside the promise.

use crate::base::id::MemberId;
use crate::ledger::rules::charges::{Pass, promised, room_fen};
use crate::ledger::rules::items::{item_of, within_fen};
use crate::ledger::rules::scrap::pieces_after;
use crate::ledger::*;
use crate::orders::booking::{Booking, Progress, Status};
use crate::orders::lots::Whole;
use crate::overtime::Payer;
use crate::state::{Regime, State};
use crate::supplies::PricedSupplies;

impl State {
    pub(in crate::ledger::rules) fn settle_without_lines(
        &mut self,
        whole: Whole<'_>,
        bill: &mut Bill,
        correction: Option<&Correction>,
        regime: Regime,
    ) {
        self.assert_replay();
        let id = whole.first.id;
        let promise = promised(whole, self.ask_has_traveller(id), regime.has_fair_outcomes());
        self.sign_promise(whole, bill, &promise);

        let due_fen = whole.delivery().map_or(promise.price_fen, |delivery| delivery.amount_due_fen);
        let most_fen = (due_fen - bill.cancellation_fen).max(0);
        let mut pass = Pass { promise: &promise, room_fen: room_fen(whole, most_fen), correction };
        let agreement = self.agreement_to_rate(bill);
        for (index, lot) in whole.lots.iter().enumerate() {
            self.rate_lot(lot, bill, agreement.as_ref());
            self.charge_lot(lot, &mut bill.lots[index], &mut pass);
        }

        self.settle_scrap(whole.lots, bill, most_fen, regime);
        self.settle_delay(whole, bill, regime);

        let is_open = whole.lots.iter().any(|lot| lot.is_open());
        let unpaid =
            self.overtime_of(id).iter().filter(|call| call.payer == Payer::Buyer && !call.is_settled);
        let overtime_fen: i64 = unpaid.map(|call| call.fen).sum();
        bill.committed_fen = if is_open { promise.price_fen + overtime_fen - bill.charged_fen() } else { 0 };
    }

    pub(crate) fn charge_one_off(&mut self, lot: &Booking, operation: u32, member: MemberId, fen: i64) {
        self.assert_replay();
        let item = Item { member: Some(member), ..item_of(Kind::OneOffCost, lot, operation as usize, None) };
        self.charge(item.clone(), item.payee(), lot.split(fen));
    }

    /// What an operation's supplies add to its metered time if the whole lot is delivered.
    pub(in crate::ledger::rules) fn earned_supplies(
        &self,
        lot: &Booking,
        k: usize,
        work: &Work,
    ) -> PricedSupplies {
        self.assert_replay();
        let agreed = self.supplies_in_charge(lot, k);
        let earned = match (&lot.steps[k].progress, work.usage.map(|usage| usage.source)) {
            (Progress::Finished { pieces_good, .. }, Some(Source::Interrupted)) => {
                let passed = pieces_after(lot, k);
                PricedSupplies { delivery_fen: 0, ..agreed }.scaled(passed.min((*pieces_good).into()), passed)
            }
            _ => agreed,
        };
        within_fen(earned, work.machining.quoted_fen)
    }

    /// Charges a cancelled lot once for the outside step that its blanks have left for.
    pub(crate) fn charge_step_before(&mut self, lot: &Booking, member: MemberId) {
        self.assert_replay();
        let fen =
            self.supplies_in_charge(lot, 0).step_before_fen.min(self.promised_supplies(lot).step_before_fen);
        if fen > 0 {
            self.drop_step(lot.id, 0, |priced| priced.step_before_fen = 0);
            let note = "取消前毛坯已送外协 The blanks had left for an outside step before the cancellation"
                .to_owned();
            let item = Item { member: Some(member), note, ..item_of(Kind::OneOffCost, lot, 0, None) };
            self.charge(item.clone(), item.payee(), lot.split(fen));
        }
    }

    /// Takes an outside step out of a cancelled lot's charge, unless the pieces have left for it.
    pub(in crate::ledger::rules) fn refund_unused_step(&mut self, lot: &Booking, k: usize, work: &mut Work) {
        self.assert_replay();
        let fen = self.supplies_in_charge(lot, k).step_after_fen;
        if fen > 0 && lot.status == Status::Cancelled && !self.ask_has_left_for_step(lot.id, k as u32) {
            self.drop_step(lot.id, k, |priced| priced.step_after_fen = 0);
            let Charge { quoted_fen, full_fen, .. } = &mut work.machining;
            (*quoted_fen, *full_fen) = ((*quoted_fen - fen).max(0), full_fen.map(|full| (full - fen).max(0)));
        }
    }
}
