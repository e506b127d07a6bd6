//! What a line comes to, by the rules of its kind.
//!
//! Its payee is paid for the pieces that reach its operation. The buyer pays only for good pieces, and the member of each
//! operation refunds the difference for the pieces that were lost there.

use super::super::scrap::pieces_after;
use crate::ledger::*;
use crate::orders::agreement::{Cancelled, Earned, Line, LineKind, Lost};
use crate::orders::booking::{Booking, Status};
use crate::orders::lots::Whole;
use crate::state::State;

/// A line's amounts once it is earned.
#[derive(Default)]
pub(in crate::ledger::rules) struct Due {
    pub(in crate::ledger::rules) charged_fen: i64,
    /// By operation.
    pub(super) refunds_fen: Vec<i64>,
}

impl Due {
    /// What the buyer pays in the end.
    pub(super) fn net_fen(&self) -> i64 {
        self.charged_fen - self.refunds_fen.iter().sum::<i64>()
    }
}

/// An operation's amounts for a whole lot: what the buyer pays, or the plant's own price.
#[derive(Clone, Copy)]
struct Amounts {
    setup_fen: i64,
    whole_fen: i64,
}

/// What some of a lot's pieces cost of a line whose whole is `fen`. Only supplies depend on the pieces.
pub(super) fn fen_for(line: &Line, fen: i64, pieces: i64, lot: &Booking) -> i64 {
    match pieces {
        _ if !line.kind.is_supply() => fen,
        0 => 0,
        _ => share(fen, pieces, lot.order.quantity).max(line.minimum_fen.min(fen)),
    }
}

impl State {
    pub(super) fn is_earned(&self, lot: &Booking, line: &Line) -> bool {
        line.payee.is_some()
            && (line.is_kept
                || match line.kind.rule().earned {
                    Earned::WithOperation => lot.steps[line.operation as usize].is_finished(),
                    Earned::WhenSent => self.ask_has_sent(lot, line),
                    Earned::WithJob => self.ask_has_finished_job(lot, line.subject as u32),
                })
    }

    /// Whether a line of a lot that is being cancelled is paid although it is not earned. Fees and trips are the bill's.
    pub(super) fn survives_cancellation(&self, lot: &Booking, line: &Line) -> bool {
        match line.kind.rule().cancelled {
            Cancelled::Free | Cancelled::Fee | Cancelled::PaidIfSent => false,
            Cancelled::PaidIfBought => self.ask_bought_blanks(lot) > 0,
            // Overtime that was not firm has lost its line.
            Cancelled::PaidIfFirm | Cancelled::Paid => true,
        }
    }

    pub(in crate::ledger::rules) fn due(&self, whole: Whole<'_>, bill: &Bill, line: &Line) -> Due {
        let index = usize::from(line.lot.lot());
        let lot = &whole.lots[index];
        let fen = match line.kind {
            LineKind::Machining | LineKind::Trip => return Due::default(),
            LineKind::Delivery if line.is_left_delivery() => {
                let charged_fen = (line.most_fen.min(line.pay_fen) - line.waived_fen).max(0);
                return Due { charged_fen, refunds_fen: Vec::new() };
            }
            LineKind::Setup => self.unshared_setup_fen(lot, &bill.lots[index], line).unwrap_or(0),
            _ => line.most_fen.min(line.pay_fen),
        };

        // Blanks that never came make the lot smaller, and are nobody's loss.
        let begun = self.worked_pieces(lot, 0);
        let arrived = lot.pieces_for(line.operation).min(begun);
        let cost = |pieces| (fen_for(line, fen, pieces, lot) - line.waived_fen).max(0);
        let kept_fen = match line.kind {
            LineKind::Delivery => self.delivery_for_others_fen(lot).min(cost(arrived)),
            _ => 0,
        };
        let value = |pieces| match line.kind.rule().lost {
            Lost::Share => share(cost(begun), pieces, begun).max(kept_fen),
            Lost::AllOrNothing if pieces > 0 || line.is_kept || has_good_piece(whole) => cost(begun),
            Lost::AllOrNothing => 0,
        };

        let all_fen = cost(arrived) - value(pieces_after(lot, lot.steps.len() - 1).min(arrived));
        let mut refunded_fen = 0;
        let mut refunds_fen = Vec::new();
        for good in (0..lot.steps.len()).map(|k| pieces_after(lot, k).min(begun)) {
            let so_far_fen = (cost(good.max(arrived)) - value(good)).min(all_fen).max(refunded_fen);
            refunds_fen.push(so_far_fen - refunded_fen);
            refunded_fen = so_far_fen;
        }
        Due { charged_fen: cost(arrived), refunds_fen }
    }

    /// A setup costs the same for fewer blanks, but the bill charges an operation by its pieces. This is the rest.
    fn unshared_setup_fen(&self, lot: &Booking, bill: &LotBill, line: &Line) -> Option<i64> {
        let work = &bill.works[line.operation as usize];
        let paid = Amounts { setup_fen: line.most_fen, whole_fen: work.machining.full_fen? };

        self.setup_beyond_pieces_fen(lot, work, line.operation, paid, self.worked_pieces(lot, 0))
    }

    /// What the pieces that were lost before an operation have cut from its setup, without VAT and fee.
    pub(crate) fn unpaid_setup_fen(&self, lot: &Booking, k: u32) -> i64 {
        let line = self.lines_of(lot.id).find(|line| (line.kind, line.operation) == (LineKind::Setup, k));
        let Some((line, work)) = line.zip(self.work(lot.id, k)) else { return 0 };

        let begun = self.worked_pieces(lot, 0);
        let arrived = lot.pieces_for(k).min(begun);
        let own = Amounts { setup_fen: line.pay_fen, whole_fen: self.own_price_fen(lot, k, work) };
        let beyond_fen = |pieces| self.setup_beyond_pieces_fen(lot, work, k, own, pieces).unwrap_or(0);
        let unpaid_fen = (beyond_fen(arrived) - beyond_fen(begun)).max(0);

        lot.net_pay_fen(share(unpaid_fen, pieces_after(lot, k as usize).min(arrived), arrived))
    }

    /// The part of a finished operation's setup that its charge for so many pieces leaves unpaid.
    fn setup_beyond_pieces_fen(
        &self,
        lot: &Booking,
        work: &Work,
        k: u32,
        amounts: Amounts,
        pieces: i64,
    ) -> Option<i64> {
        let Amounts { setup_fen, whole_fen } = amounts;
        let missing = Some(lot.order.quantity - pieces).filter(|missing| *missing > 0)?;
        let most_fen = share(setup_fen.min(whole_fen), missing, lot.order.quantity);
        if self.fixed_work_fen(lot, k as usize, work).is_some() {
            return Some(most_fen);
        }

        let used_fen = work.rates.as_ref()?.metered_fen(&work.usage?);
        Some((used_fen - share(whole_fen, pieces, lot.order.quantity)).clamp(0, most_fen))
    }
}

/// Whether the buyer has a good piece, or can still get one.
fn has_good_piece(whole: Whole<'_>) -> bool {
    whole.lots.iter().any(|lot| lot.status != Status::Cancelled && pieces_after(lot, lot.steps.len() - 1) > 0)
}
