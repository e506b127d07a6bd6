//! Credits for broken promises.

use super::items::{gross_fen, item_of};
use crate::base::features::Feature;
use crate::base::id::BookingId;
use crate::ledger::*;
use crate::orders::agreement::Late;
use crate::orders::booking::{Booking, Status};
use crate::orders::lots::Whole;
use crate::orders::price::div_up;
use crate::shopfloor::totals::DAY_S;
use crate::state::{Regime, State};
use std::sync::Arc;

/// The credit for a delay of work that cost `fen`.
pub(super) fn credit_fen(terms: CommercialTerms, fen: i64, late_s: i64) -> i64 {
    let most_bp = if terms.late_credit_max_bp == 0 { WHOLE_BP } else { terms.late_credit_max_bp.into() };
    share(fen, most_bp.min(div_up(late_s, DAY_S) * i64::from(terms.late_credit_bp_per_day)), WHOLE_BP)
}

/// The credit that a booking has earned by completing `late_s` late, and the delay that it is for.
pub(super) fn late_credit(whole: Whole<'_>, bill: &Bill, charged_fen: i64, late_s: i64) -> (i64, i64) {
    let credit = |fen, late_s| (credit_fen(bill.promise.terms, fen, late_s), late_s);
    // The time and the price that an amendment added earn nothing under the promise that it replaced.
    let earlier = bill.broken.map(|broken| {
        let completed_at = whole.ordered().filter_map(|lot| lot.completes_at()).fold(0, i64::max);
        credit(charged_fen.min(broken.price_fen), (completed_at - broken.by).clamp(0, broken.late_s + late_s))
    });
    credit(charged_fen, late_s).max(earlier.unwrap_or_default())
}

impl State {
    /// Keeps the claim of a late booking that an amendment has just promised for a later time.
    pub(crate) fn keep_broken_promise(&mut self, was: Whole<'_>) {
        let (lots, promise) = (self.lots(&was.first.id), was.promise());
        let Some(amended) = Whole::of(&lots).filter(|amended| amended.promise().by > promise.by) else {
            return;
        };
        // Displaced work has no expected end. Its new one stands in, less any wait that the buyer has added.
        let postponed_s = (amended.first.ready_at() - was.first.ready_at().max(self.now)).max(0);
        let expected = was.completes_at().or_else(|| Some(amended.completes_at()? - postponed_s));
        let late_s = expected.unwrap_or(0).max(self.now) - promise.by - self.ask_buyers_delay_s(was.first.id);
        if late_s > 0
            && was.status() == Status::Confirmed
            && let Some(bill) = self.ledger.bills.get_mut(&was.first.id)
        {
            let first = BrokenPromise { by: promise.by, price_fen: promise.price.total_fen(), late_s: 0 };
            Arc::make_mut(bill).broken.get_or_insert(first).late_s += late_s;
        }
    }

    /// Keeps a claim to the credit for `late_s`, before a booking gets a new promise.
    pub(crate) fn keep_claim(&mut self, id: BookingId, late_s: i64) {
        if let Some(bill) = self.ledger.bills.get_mut(&id).map(Arc::make_mut) {
            let first = BrokenPromise { by: bill.promise.by, price_fen: bill.promise.price_fen, late_s: 0 };
            let broken = bill.broken.get_or_insert(first);
            broken.late_s = broken.late_s.max(late_s);
        }
    }

    /// The delay of the ordered pieces that earns a credit, once none of them is open.
    fn ordered_late_s(&self, whole: Whole<'_>) -> i64 {
        if whole.ordered().any(|lot| lot.is_open()) {
            return 0;
        }
        whole
            .ordered()
            .filter(|lot| lot.status == Status::Completed)
            .map(|lot| self.ask_creditable_late_s(lot))
            .fold(0, i64::max)
    }

    /// What a delay returns of the lines that were paid for an earlier date.
    pub(super) fn late_refund(&self, bill: &Bill, late_s: i64) -> Split {
        let paid = self.posted_lines(bill.promise.booking, |kind| kind.rule().late == Late::Refunded);
        Split::of(share(paid.gross_fen.max(0), late_s.min(DAY_S), DAY_S), bill.promise.terms.vat_bp, 0)
    }

    /// The alliance pays this credit, and the fair rules share it out. A late remake earns it on its own pieces.
    fn fair_late_credit(&self, whole: Whole<'_>, bill: &mut Bill) -> (i64, i64) {
        // A credit that was posted under the basic rules stays with its member.
        if bill.late_credit.is_none() {
            bill.delayed_by = None;
        }
        if whole.ordered().any(|lot| lot.is_open()) {
            return (0, 0);
        }
        // Parts that came late earn it even if the rest was cancelled.
        let is_delivered = |lot: &Booking| !lot.is_remake && lot.status == Status::Completed;
        let late_s = self.ordered_late_s(whole);
        let lots = || whole.lots.iter().zip(&bill.lots);
        let ordered_fen = lots()
            .filter(|(lot, _)| is_delivered(lot))
            .map(|(_, billed)| billed.charged().gross_fen)
            .sum::<i64>()
            + self.posted_lines(whole.first.id, |kind| kind.rule().late == Late::Counts).gross_fen;
        let (mut fen, mut longest_s) = late_credit(whole, bill, ordered_fen.max(0), late_s);
        for (lot, billed) in lots().filter(|(lot, _)| lot.is_remake && lot.status == Status::Completed) {
            let late_s = self.ask_creditable_late_s(lot);
            fen += credit_fen(bill.promise.terms, billed.charged().gross_fen.max(0), late_s);
            longest_s = longest_s.max(late_s);
        }
        (fen.min(bill.charged_fen().max(0)), longest_s)
    }

    /// Posts the credit of a late booking once it is complete.
    pub(super) fn settle_delay(&mut self, whole: Whole<'_>, bill: &mut Bill, regime: Regime) {
        let terms = bill.promise.terms;
        if terms.late_credit_bp_per_day == 0
            && bill.late_credit.is_none()
            && self.late_refund(bill, DAY_S).gross_fen == 0
        {
            return;
        }
        let (fen, late_s) = match regime {
            _ if whole.lots.iter().any(|lot| self.ask_withholds_charges(lot.id)) => return,
            Regime::Current | Regime::FairOnly => self.fair_late_credit(whole, bill),
            Regime::LinesOnly | Regime::Basic => self.basic_late_credit(whole, bill),
        };
        let credit = match self.has(Feature::ExactCreditVat) {
            true => Split { fee_fen: 0, ..bill.charged().credit(fen, Some(terms.vat_bp)) },
            false => Split::of(fen, terms.vat_bp, 0),
        };

        let refunded_s = if regime.has_fair_outcomes() { self.ordered_late_s(whole) } else { 0 };
        let credit = credit + self.late_refund(bill, refunded_s);
        let fen = credit.gross_fen;
        let has_other_vat = bill.late_credit.is_some_and(|posted| {
            posted.split.tax_fen != -credit.tax_fen && self.has(Feature::ExactCreditVat)
        });
        if has_other_vat || -fen != gross_fen(bill.late_credit).unwrap_or(0) {
            let item = Item {
                late_s: late_s.max(1),
                ..item_of(Kind::LateCredit, whole.first, 0, bill.delayed_by.as_ref())
            };
            self.repost(&mut bill.late_credit, item, (fen > 0).then_some(-credit));
        }
    }
}
