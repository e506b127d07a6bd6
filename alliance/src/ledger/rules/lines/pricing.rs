//! Deriving a booking's lines, and dividing the promised price among them.

use crate::base::features::Feature;
use crate::ledger::*;
use crate::orders::agreement::{Line, LineKind};
use crate::orders::booking::{Booking, Status};
use crate::orders::lots::Whole;
use crate::orders::price::div_up;
use crate::state::State;
use crate::supplies::PricedSupplies;

/// What the buyer pays at most for a lot.
#[derive(Clone, Copy, Default)]
struct Budget {
    work_fen: i64,
    supplies_fen: i64,
}

/// One of an operation's supplies.
struct Supply {
    kind: LineKind,
    /// It comes after the operation.
    is_after: bool,
    fen: fn(&PricedSupplies) -> i64,
}

const SUPPLIES: [Supply; 4] = [
    Supply { kind: LineKind::Material, is_after: false, fen: |it| it.material_fen },
    Supply { kind: LineKind::OutsideStep, is_after: false, fen: |it| it.step_before_fen },
    Supply { kind: LineKind::OutsideStep, is_after: true, fen: |it| it.step_after_fen },
    Supply { kind: LineKind::Delivery, is_after: true, fen: |it| it.delivery_fen },
];

fn pay_fen(lines: &[Line]) -> i64 {
    lines.iter().map(|line| line.pay_fen).sum()
}

/// Divides a budget by the lines' own prices.
fn spread(lines: &mut [Line], mut budget_fen: i64) {
    let mut weight = pay_fen(lines);
    for line in lines {
        line.most_fen = if weight == 0 { budget_fen } else { share(budget_fen, line.pay_fen, weight) };
        budget_fen -= line.most_fen;
        weight -= line.pay_fen;
    }
}

/// Gives each supply what was promised for it, and only then what it costs more. So one plant's price never cuts another's line.
fn allot(lines: &mut [Line], mut budget_fen: i64) {
    for line in lines.iter_mut() {
        line.most_fen = line.most_fen.min(budget_fen);
        budget_fen -= line.most_fen;
    }
    for line in lines.iter_mut() {
        let more_fen = (line.pay_fen - line.most_fen).min(budget_fen);
        line.most_fen += more_fen;
        budget_fen -= more_fen;
    }

    if let Some(first) = lines.first_mut() {
        first.most_fen += budget_fen;
    }
}

/// A remake's share of the same supply in the `earlier` lines.
fn remade_fen(whole: Whole<'_>, lot: &Booking, line: &Line, earlier: &[Line]) -> i64 {
    let ordered = earlier.iter().filter(|it| !whole.lots[usize::from(it.lot.lot())].is_remake);
    let same = ordered.filter(|it| it.kind == line.kind && it.subject == line.subject);

    share(same.map(|it| it.most_fen).sum(), lot.order.quantity, whole.quantity()).min(line.pay_fen)
}

impl State {
    /// A booking's lines as it stands, without their entries.
    pub(in crate::ledger::rules) fn derive_lines(&self, whole: Whole<'_>, bill: &Bill) -> Vec<Line> {
        let mut lots: Vec<_> = whole.lots.iter().zip(&bill.lots).collect();
        lots.sort_by_key(|(lot, _)| lot.is_remake);

        let mut lines = Vec::new();
        let mut ordered = Budget::default();
        for (lot, billed) in lots {
            let mut work = self.work_lines(lot, billed);
            let mut supplies = self.supply_lines(lot, billed);
            let budget = match lot.is_remake {
                true => self.remake_budget(whole, bill, lot, ordered, &lines),
                false => self.ordered_budget(lot, billed, &supplies),
            };
            if lot.is_remake {
                supplies.iter_mut().for_each(|line| line.most_fen = remade_fen(whole, lot, line, &lines));
            } else {
                ordered.work_fen += self.remade_work_fen(billed, budget.work_fen);
                ordered.supplies_fen += budget.supplies_fen;
            }

            spread(&mut work, budget.work_fen);
            allot(&mut supplies, budget.supplies_fen);
            lines.extend(work.into_iter().chain(supplies));
        }

        lines.extend(self.overtime_lines(whole));
        lines.extend(self.ask_one_off_lines(whole));
        lines
    }

    /// What a lot's work counts for its remakes: what it costs, and not the maximum that it did not need.
    fn remade_work_fen(&self, bill: &LotBill, budget_fen: i64) -> i64 {
        if !self.has(Feature::SeparateAmounts) {
            return budget_fen;
        }

        let cost_fen: i64 = bill.charges().map(|charge| charge.full_fen.unwrap_or(charge.quoted_fen)).sum();
        cost_fen.min(budget_fen)
    }

    fn work_lines(&self, lot: &Booking, bill: &LotBill) -> Vec<Line> {
        let mut lines = Vec::new();

        for (k, work) in (0..).zip(&bill.works) {
            let member = work.rates.as_ref().map(|rates| rates.owner.member.clone());
            let setup_fen = self.setup_fen(lot, k as usize, work).unwrap_or(0).min(work.machining.quoted_fen);
            lines.push(Line::new(
                LineKind::Machining,
                lot.id,
                k,
                member.clone(),
                work.machining.quoted_fen - setup_fen,
            ));

            let others = [
                Line::new(LineKind::Setup, lot.id, k, member, setup_fen),
                Line::new(LineKind::Trip, lot.id, k, None, work.trip.quoted_fen),
            ];
            lines.extend(others.into_iter().filter(|line| line.pay_fen > 0));
        }
        lines
    }

    /// None at a fixed price, which includes the setup, unless pieces are missing to pay for it.
    fn setup_fen(&self, lot: &Booking, k: usize, work: &Work) -> Option<i64> {
        let lacks_pieces = lot.pieces_for(k as u32).min(self.worked_pieces(lot, 0)) < lot.order.quantity;
        let has_line =
            lacks_pieces && self.has(Feature::CausesPay) || self.fixed_work_fen(lot, k, work).is_none();

        let rates = work.rates.as_ref().filter(|_| has_line)?;
        let operation = &lot.order.route[k];
        let changeover_s =
            self.stations().get(&rates.owner.machine)?.machine.longest_changeover_s(&operation.setup_family);

        Some(div_up((operation.setup_s + changeover_s) * rates.setup_fen_per_hour, 3600))
    }

    /// Each has as its maximum what was promised for it.
    fn supply_lines(&self, lot: &Booking, bill: &LotBill) -> Vec<Line> {
        let mut lines = self.left_delivery_lines(lot);

        for supply in SUPPLIES.iter().filter(|_| lot.order.supplies.any()) {
            let mut promised_fen = (supply.fen)(&self.promised_supplies(lot));
            for (k, work) in bill.works.iter().enumerate() {
                let fen = (supply.fen)(&self.agreed_supplies(lot, k));
                let Some(rates) = work.rates.as_ref().filter(|_| fen > 0) else { continue };
                lines.push(Line {
                    subject: k as i64 + i64::from(supply.is_after),
                    most_fen: fen.min(promised_fen),
                    minimum_fen: (supply.fen)(&self.least_supplies(lot, k)).min(fen),
                    ..Line::new(supply.kind, lot.id, k as u32, Some(rates.owner.member.clone()), fen)
                });
                promised_fen = (promised_fen - fen).max(0);
            }
        }
        lines
    }

    /// Work and supplies each keep their part of the promise. One gets what the other does not need only if a move requires that.
    fn ordered_budget(&self, lot: &Booking, bill: &LotBill, supplies: &[Line]) -> Budget {
        let total_fen = lot.promise.price.total_fen();
        let promised_fen = if supplies.is_empty() { 0 } else { self.promised_supplies(lot).total_fen() };
        let needed_fen = pay_fen(supplies);
        let work_fen: i64 = bill.charges().map(|charge| charge.quoted_fen).sum();
        let charged_fen: i64 = bill.charges().filter_map(|charge| charge.full_fen).sum();

        let wanted_fen =
            (total_fen - work_fen).clamp(promised_fen.min(needed_fen), promised_fen.max(needed_fen));
        let supplies_fen = wanted_fen.min(total_fen - charged_fen).max(0);
        Budget { work_fen: total_fen - supplies_fen, supplies_fen }
    }

    /// A remake gets its pieces' share of the `ordered` lots' price, as far as the `earlier` lines leave that.
    fn remake_budget(
        &self,
        whole: Whole<'_>,
        bill: &Bill,
        lot: &Booking,
        ordered: Budget,
        earlier: &[Line],
    ) -> Budget {
        let part = |fen| share(fen, lot.order.quantity, whole.quantity());
        let spent_fen = |is_meant: fn(LineKind) -> bool| -> i64 {
            earlier
                .iter()
                .filter(|line| is_meant(line.kind))
                .map(|line| self.due(whole, bill, line).net_fen())
                .sum()
        };
        let left_fen = if lot.status == Status::Cancelled {
            0
        } else {
            ordered.supplies_fen - spent_fen(LineKind::is_supply)
        };

        Budget {
            work_fen: (part(ordered.work_fen) - spent_fen(LineKind::is_work)).max(0),
            supplies_fen: part(ordered.supplies_fen).min(left_fen).max(0),
        }
    }

    /// One for each evening that the buyer pays for, and one for the accepted premium that is not in use.
    fn overtime_lines(&self, whole: Whole<'_>) -> Vec<Line> {
        let id = whole.first.id;
        let mut lines = Vec::new();

        for call in self.overtime_of(id) {
            let lot = self.bookings().get(&call.lot).map_or(id, |lot| lot.id);
            let operation = call.operation.min(whole.first.steps.len() as u32 - 1);
            let member = self.owner_of(&call.machine).map(|owner| owner.member);
            lines.push(Line {
                subject: call.window.start,
                ..Line::new(LineKind::Overtime, lot, operation, member, call.charged_fen())
            });
        }

        lines.push(Line::new(LineKind::Overtime, id, 0, None, self.spare_overtime_fen(id)));
        lines.retain(|line| line.pay_fen > 0);
        lines
    }
}
