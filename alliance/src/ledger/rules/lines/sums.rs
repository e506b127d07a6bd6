//! Sums of lines for the other rules. All are 0 for a booking without lines.

use super::super::items::gross_fen;
use super::super::scrap::pieces_after;
use super::dues::fen_for;
use crate::base::id::{BookingId, MemberId};
use crate::ledger::*;
use crate::orders::agreement::{Line, LineKind};
use crate::orders::booking::{Booking, Status};
use crate::orders::lots::Whole;
use crate::state::State;

impl State {
    pub(crate) fn lines_of(&self, lot: BookingId) -> impl Iterator<Item = &Line> {
        self.price_lines(lot).into_iter().flat_map(move |priced| priced.of(lot))
    }

    /// What a booking's lines of some kinds have charged, less refunds. The bill has the charges for work.
    pub(in crate::ledger::rules) fn posted_lines(
        &self,
        id: BookingId,
        is_meant: fn(LineKind) -> bool,
    ) -> Split {
        self.posted_where(id, |_, kind| is_meant(kind))
    }

    /// The same for one lot's supplies.
    pub(in crate::ledger::rules) fn posted_supplies(&self, lot: BookingId) -> Split {
        self.posted_where(lot, |of, kind| of == lot && kind.is_supply())
    }

    fn posted_where(&self, id: BookingId, is_meant: impl Fn(BookingId, LineKind) -> bool) -> Split {
        let Some(priced) = self.price_lines(id) else { return Split::default() };
        let charges = priced.lines.iter().filter(|it| is_meant(it.lot, it.kind)).map(|it| it.posted);
        let refunds = priced.credits.iter().filter(|it| is_meant(it.lot, it.kind)).map(|it| it.posted);

        charges.chain(refunds).flatten().fold(Split::default(), |sum, posted| sum + posted.split)
    }

    /// What a lot's lines besides its work have yet to charge the buyer, or to pay one member.
    pub(crate) fn unposted_lines_fen(&self, lot: &Booking, payee: Option<&MemberId>) -> i64 {
        let open = self
            .lines_of(lot.id)
            .filter(|line| !line.kind.is_work() && line.posted.is_none() && line.payee.is_some());
        let expected = |line: &Line| match payee {
            _ if lot.status == Status::Cancelled => 0,
            None => {
                fen_for(line, line.pay_fen.min(line.most_fen), pieces_after(lot, lot.steps.len() - 1), lot)
            }
            _ if line.payee.as_ref() == payee => {
                fen_for(line, line.pay_fen, pieces_after(lot, line.operation as usize), lot)
            }
            _ => 0,
        };
        open.map(expected).sum()
    }

    /// The most that the bill may charge for a booking's work.
    pub(super) fn work_due_fen(&self, whole: Whole<'_>, bill: &Bill) -> i64 {
        let id = whole.first.id;
        let all_fen =
            self.promised_lines(id).filter(|line| line.kind.is_work()).map(|line| line.most_fen).sum();
        let setups =
            self.promised_lines(id).filter(|line| line.kind == LineKind::Setup && line.posted.is_some());
        let unshared_fen: i64 = setups.map(|line| self.due(whole, bill, line).net_fen()).sum();

        whole
            .delivery()
            .map_or(all_fen, |delivery| share(all_fen, delivery.pieces_good, whole.quantity()))
            .min(all_fen - unshared_fen)
    }

    /// The most that a completed booking costs for its good pieces; None if it has no lines.
    ///
    /// A watch passes the lots of an earlier revision, so the promised price is taken from them.
    pub fn delivered_fen(&self, whole: Whole<'_>) -> Option<i64> {
        let id = whole.first.id;
        self.price_lines(id)?;

        let promised_fen = whole.promise().price.total_fen();
        let work_fen = promised_fen - self.promised_lines_fen(id, LineKind::is_supply);
        let extras_fen = self.promised_lines_fen(id, |kind| !kind.is_work() && !kind.is_supply());

        let unposted_fen: i64 = whole.lots.iter().map(|lot| self.unposted_lines_fen(lot, None)).sum();
        let fen = share(work_fen, whole.delivery()?.pieces_good, whole.quantity())
            + self.posted_lines(id, |_| true).gross_fen;

        Some((fen + unposted_fen).min(promised_fen + extras_fen))
    }

    fn promised_lines_fen(&self, id: BookingId, is_meant: fn(LineKind) -> bool) -> i64 {
        self.promised_lines(id).filter(|line| is_meant(line.kind)).map(|line| line.most_fen).sum()
    }

    /// By how much a lot's supplies cost more than the buyer pays for them.
    pub(in crate::ledger::rules) fn supplies_gap_fen(&self, lot: BookingId) -> i64 {
        self.lines_of(lot)
            .filter(|line| line.kind.is_supply())
            .map(|line| (line.pay_fen - line.most_fen).max(0))
            .sum()
    }

    /// The net part of that which an operation's member has earned.
    pub(in crate::ledger::rules) fn supplies_short_fen(&self, lot: &Booking, k: u32) -> i64 {
        let earned = self
            .lines_of(lot.id)
            .filter(|line| line.operation == k && line.kind.is_supply() && self.is_earned(lot, line));
        let net_fen = |line, fen| lot.net_pay_fen(fen_for(line, fen, pieces_after(lot, k as usize), lot));

        earned.map(|line| (net_fen(line, line.pay_fen) - net_fen(line, line.most_fen)).max(0)).sum()
    }

    /// What an operation's member has refunded of the lines, without VAT and fee.
    pub(in crate::ledger::rules) fn refunded_lines_fen(&self, lot: &Booking, k: u32) -> i64 {
        let credits = self.price_lines(lot.id).into_iter().flat_map(|priced| &priced.credits);
        let own = credits.filter(|it| (it.lot, it.operation) == (lot.id, k));

        own.map(|it| lot.net_pay_fen(-gross_fen(it.posted).unwrap_or(0))).sum()
    }
}
