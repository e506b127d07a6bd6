//! Credits for broken promises.

use super::items::{gross_fen, item_of};
use crate::base::format::Format;
use crate::ledger::*;
use crate::orders::booking::{Status, is_blameless};
use crate::orders::lots::Whole;
use crate::orders::price::div_up;
use crate::shopfloor::totals::DAY_S;
use crate::state::State;
use std::sync::Arc;

/// The credit that a completed booking has earned, and the delay that it is for.
fn late_credit(whole: Whole<'_>, bill: &Bill) -> (i64, i64) {
    let (terms, charged_fen) = (bill.promise.terms, bill.charged_fen());
    let most_bp = if terms.late_credit_max_bp == 0 { WHOLE_BP } else { terms.late_credit_max_bp.into() };
    let credit = |fen, late_s| {
        let bp = most_bp.min(div_up(late_s, DAY_S) * i64::from(terms.late_credit_bp_per_day));
        (share(fen, bp, WHOLE_BP), late_s)
    };
    let late_s = whole.current().filter_map(|lot| lot.lateness_s()).fold(0, i64::max);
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
        let late_s = expected.unwrap_or(0).max(self.now) - promise.by;
        if late_s > 0
            && was.status() == Status::Confirmed
            && let Some(bill) = self.ledger.bills.get_mut(&was.first.id)
        {
            let first = BrokenPromise { by: promise.by, price_fen: promise.price.total_fen(), late_s: 0 };
            Arc::make_mut(bill).broken.get_or_insert(first).late_s += late_s;
        }
    }

    /// Notes who made a booking late, and posts the credit once it is complete. Without a known cause the alliance pays.
    pub(super) fn settle_delay(&mut self, whole: Whole<'_>, bill: &mut Bill) {
        let terms = bill.promise.terms;
        if terms.late_credit_bp_per_day == 0 {
            return;
        }
        if bill.late_credit.is_none() && (bill.broken.is_none() || bill.delayed_by.is_none()) {
            let late = whole.current().find(|lot| lot.lateness_s() != Some(0));
            bill.delayed_by = late.and_then(|lot| {
                bill.delayed_by.take().or_else(|| {
                    self.owner_of(&lot.disturbances.last().filter(|last| !is_blameless(last))?.machine)
                })
            });
        }
        let (fen, late_s) = late_credit(whole, bill);
        let is_forfeited = self.ask_forfeits_late_credit(whole.first.id);
        let fen = if whole.status() == Status::Completed && !is_forfeited { fen } else { 0 };
        let credit = match self.format >= Format::V17 {
            true => Split { fee_fen: 0, ..bill.charged().credit(fen, Some(terms.vat_bp)) },
            false => Split::of(fen, terms.vat_bp, 0),
        };
        let has_other_vat = bill
            .late_credit
            .is_some_and(|posted| posted.split.tax_fen != -credit.tax_fen && self.format >= Format::V17);
        if has_other_vat || -fen != gross_fen(bill.late_credit).unwrap_or(0) {
            let item = Item {
                late_s: late_s.max(1),
                ..item_of(Kind::LateCredit, whole.first, 0, bill.delayed_by.as_ref())
            };
            self.repost(&mut bill.late_credit, item, (fen > 0).then_some(-credit));
        }
    }
}
