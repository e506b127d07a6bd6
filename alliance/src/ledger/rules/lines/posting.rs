//! Posting the difference between a booking's lines and their entries.

use super::super::items::{gross_fen, item_of};
use crate::base::id::{BookingId, MachineId, MemberId};
use crate::ledger::detail::EntryDetail;
use crate::ledger::*;
use crate::orders::agreement::{Line, LineKind, LossCredit, PriceLines};
use crate::orders::booking::{Booking, Status};
use crate::orders::lots::Whole;
use crate::state::State;
use std::collections::BTreeMap;

/// Identifies a [`LossCredit`].
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
struct Loser {
    lot: BookingId,
    operation: u32,
    kind: LineKind,
    member: MemberId,
}

impl Loser {
    fn of(credit: &LossCredit) -> Loser {
        Loser {
            lot: credit.lot,
            operation: credit.operation,
            kind: credit.kind,
            member: credit.member.clone(),
        }
    }
}

/// The note of a line's entries.
fn label(kind: LineKind) -> &'static str {
    match kind {
        LineKind::Machining => "加工费 Machining",
        LineKind::Setup => "来料不足，补足调机费 The rest of the setup, because blanks were missing",
        LineKind::Trip => "运费 Trip",
        LineKind::Material => "材料费 Material",
        LineKind::OutsideStep => "外协费 Outside step",
        LineKind::Delivery => "送货费 Delivery",
        LineKind::Overtime => "加班费 Overtime premium",
        LineKind::OneOff => "",
    }
}

/// The machine that has an operation, if it is this member's.
fn machine_of(bill: &Bill, lot: BookingId, operation: u32, member: &MemberId) -> Option<MachineId> {
    let work = bill.lots.get(usize::from(lot.lot()))?.works.get(operation as usize)?;
    let owner = &work.rates.as_ref()?.owner;

    (owner.member == *member).then(|| owner.machine.clone())
}

impl State {
    fn line_item(&self, first: &Booking, bill: &Bill, line: &Line) -> Item {
        let is_extra = matches!(line.kind, LineKind::Overtime | LineKind::OneOff);
        let kind = if is_extra { Kind::OneOffCost } else { Kind::Machining };

        Item {
            lot: line.lot.lot().into(),
            member: line.payee.clone(),
            machine: self.line_machine(bill, line),
            note: label(line.kind).to_owned(),
            ..item_of(kind, first, line.operation as usize, None)
        }
    }

    /// The machine whose income a line is. Firm overtime stays with its machine when the work moves.
    fn line_machine(&self, bill: &Bill, line: &Line) -> Option<MachineId> {
        if line.kind == LineKind::Overtime {
            for call in self.overtime_of(line.lot.whole()) {
                let member = self.owner_of(&call.machine).map(|owner| owner.member);
                if (call.lot, call.window.start, &member) == (line.lot, line.subject, &line.payee) {
                    return Some(call.machine.clone());
                }
            }
        }
        machine_of(bill, line.lot, line.operation, line.payee.as_ref()?)
    }

    fn put_price_lines(&mut self, id: BookingId, priced: PriceLines) {
        if self.price_lines(id) != Some(&priced)
            && let Some(stored) = self.price_lines_mut(id)
        {
            *stored = priced;
        }
    }

    /// Stores new lines with the entries of the old ones, and reverses those that are gone.
    pub(super) fn replace_lines(&mut self, whole: Whole<'_>, bill: &Bill, mut lines: Vec<Line>) {
        let id = whole.first.id;
        let Some(mut priced) = self.price_lines(id).cloned() else { return };

        for line in &mut lines {
            if let Some(at) = priced.lines.iter().position(|old| old.is_same(line)) {
                let old = priced.lines.remove(at);
                line.is_kept |= old.is_kept;
                line.waived_fen = old.waived_fen;
                line.posted = old.posted;
                line.entries = old.entries;
            }

            let lot = &whole.lots[usize::from(line.lot.lot())];
            if !line.is_kept && lot.status == Status::Cancelled && self.survives_cancellation(lot, line) {
                line.is_kept = true;
                if line.kind == LineKind::Material {
                    let unbought = lot.order.quantity - self.ask_bought_blanks(lot);
                    line.waived_fen +=
                        share(line.most_fen.min(line.pay_fen), unbought.max(0), lot.order.quantity);
                }
            }
        }

        for mut gone in std::mem::replace(&mut priced.lines, lines) {
            // The stored bill still has the machine from before a move.
            let stored = self.ledger.bills.get(&id).map_or(bill, |stored| &**stored);
            let item = self.line_item(whole.first, stored, &gone);
            self.repost_line(gone.kind, &mut gone.posted, item, None);
        }
        priced.proposed.retain(|it| self.ask_has_counter(id, it.job));
        self.put_price_lines(id, priced);
    }

    pub(super) fn post_lines(&mut self, whole: Whole<'_>, bill: &Bill) {
        let Some(mut priced) = self.price_lines(whole.first.id).cloned() else { return };
        let mut refunds: BTreeMap<Loser, i64> = priced.credits.iter().map(|it| (Loser::of(it), 0)).collect();

        for line in &mut priced.lines {
            let index = usize::from(line.lot.lot());
            let lot = &whole.lots[index];
            let is_due =
                self.is_earned(lot, line) && (line.posted.is_some() || !self.ask_withholds_charges(lot.id));
            let due = if is_due { self.due(whole, bill, line) } else { Default::default() };

            if due.charged_fen != gross_fen(line.posted).unwrap_or(0) {
                let item = self.line_item(whole.first, bill, line);
                self.repost_line(
                    line.kind,
                    &mut line.posted,
                    item,
                    (due.charged_fen > 0).then(|| lot.split(due.charged_fen)),
                );
                line.entries.extend(line.posted.map(|posted| posted.entry));
            }

            for ((operation, work), fen) in (0..).zip(&bill.lots[index].works).zip(due.refunds_fen) {
                if let Some(rates) = work.rates.as_ref().filter(|_| fen > 0) {
                    let loser =
                        Loser { lot: lot.id, operation, kind: line.kind, member: rates.owner.member.clone() };
                    *refunds.entry(loser).or_default() += fen;
                }
            }
        }

        let old = std::mem::take(&mut priced.credits);
        for (loser, fen) in refunds {
            let posted = old.iter().find(|it| Loser::of(it) == loser).and_then(|it| it.posted);
            priced.credits.extend(self.post_refund(whole, bill, loser, posted, fen));
        }
        self.put_price_lines(whole.first.id, priced);
    }

    fn post_refund(
        &mut self,
        whole: Whole<'_>,
        bill: &Bill,
        loser: Loser,
        mut posted: Option<Posted>,
        fen: i64,
    ) -> Option<LossCredit> {
        let Loser { lot, operation, kind, member } = loser;
        let booking = whole.lots.get(usize::from(lot.lot()))?;

        if -fen != gross_fen(posted).unwrap_or(0) {
            let item = Item {
                member: Some(member.clone()),
                machine: machine_of(bill, lot, operation, &member),
                note: self.ask_loss_note(booking, operation),
                ..item_of(Kind::ScrapCredit, booking, operation as usize, None)
            };
            self.repost_line(kind, &mut posted, item, (fen > 0).then(|| -booking.split(fen)));
        }
        (fen > 0).then_some(LossCredit { kind, lot, operation, member, posted })
    }

    /// [`State::repost`], with the kind before each entry.
    fn repost_line(
        &mut self,
        kind: LineKind,
        posted: &mut Option<Posted>,
        mut item: Item,
        split: Option<Split>,
    ) {
        if let Some(old) = *posted {
            self.log_detail(EntryDetail::Line(kind.into()), &item);
            self.repost(posted, item.clone(), None);
            item.refers_to = old.entry;
        }
        if split.is_some() {
            self.log_detail(EntryDetail::Line(kind.into()), &item);
            self.repost(posted, item, split);
        }
    }

    /// Takes the entries off the supplies of a lot that was lost whole, so that they stand and are charged again when it is
    /// repeated. Returns them for the refund.
    pub(in crate::ledger::rules) fn restart_lines(&mut self, lot: BookingId) -> Vec<Posted> {
        let Some(priced) = self.price_lines_mut(lot) else { return Vec::new() };
        let mut standing = Vec::new();

        let is_repeated =
            |line: &&mut Line| line.lot == lot && line.kind.is_supply() && !line.is_left_delivery();
        for line in priced.lines.iter_mut().filter(is_repeated) {
            standing.extend(line.posted.take());
            line.waived_fen = 0;
            line.entries.clear();
        }
        standing.extend(
            priced
                .credits
                .extract_if(.., |it| it.lot == lot && it.kind.is_supply())
                .filter_map(|it| it.posted),
        );
        standing
    }
}
