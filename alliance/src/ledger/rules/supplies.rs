//! The supplies in an operation's charge, and what a cancellation costs of them.

use super::items::item_of;
use crate::base::id::{BookingId, MemberId};
use crate::ledger::*;
use crate::orders::booking::{Booking, Progress, Status};
use crate::state::State;
use crate::supplies::PricedSupplies;
use std::sync::Arc;

impl State {
    /// What an operation's supplies add to its metered time if the whole lot is delivered.
    pub(super) fn earned_supplies(&self, lot: &Booking, k: usize, work: &Work) -> PricedSupplies {
        let agreed = self.agreed_supplies(lot, k);
        let earned = match (&lot.steps[k].progress, work.usage.map(|usage| usage.source)) {
            (Progress::Finished { pieces_good, .. }, Some(Source::Interrupted)) => {
                let passed = super::scrap::pieces_after(lot, k);
                PricedSupplies { delivery_fen: 0, ..agreed }.scaled(passed.min((*pieces_good).into()), passed)
            }
            _ => agreed,
        };
        within_fen(earned, work.machining.quoted_fen)
    }

    /// The cancellation fees on the blanks that plants have ordered, and that the `amended` lots do not use. Reselling the machine's
    /// time does not return them, so they are one-off costs.
    pub(super) fn material_fees(&self, id: &BookingId, amended: &[Arc<Booking>]) -> Vec<Slot> {
        let (mut fees, mut needed): (_, Vec<i64>) =
            (Vec::new(), amended.iter().map(|lot| lot.order.quantity).collect());
        for lot in self.lots(id).iter().filter(|lot| lot.status == Status::Confirmed && !lot.is_remake) {
            let (terms, first) = (lot.terms.as_deref().copied().unwrap_or_default(), &lot.steps[0]);
            let window_s = i64::from(terms.cancellation_window_s);
            let place = first
                .place
                .as_ref()
                .filter(|place| first.is_planned() && (window_s == 0 || place.start < self.now + window_s));
            let Some((supplier, place)) = self.material_supplier(lot).zip(place) else { continue };
            let mut unused = lot.order.quantity;
            for (new, needed) in amended.iter().zip(&mut needed) {
                let station =
                    new.steps[0].place.as_ref().and_then(|place| self.stations().get(&place.machine));
                if new.order.has_blanks_of(&lot.order)
                    && station.is_some_and(|it| it.machine.plant == *supplier)
                {
                    (unused, *needed) = ((unused - *needed).max(0), (*needed - unused).max(0));
                }
            }
            let material_fen =
                self.agreed_supplies(lot, 0).material_fen.min(self.promised_supplies(lot).material_fen);
            let fen = share(
                share(material_fen, unused, lot.order.quantity),
                terms.cancellation_fee_bp.into(),
                WHOLE_BP,
            );
            if fen > 0 && !self.ask_waives_fee(*id) {
                let note = format!("{unused} 件毛坯的备料取消费 Cancellation fee for {unused} blanks");
                let item = Item {
                    note,
                    ..item_of(Kind::OneOffCost, lot, 0, self.owner_of(&place.machine).as_ref())
                };
                fees.push(Slot {
                    entry: 0,
                    item,
                    end: 0,
                    unsold: Vec::new(),
                    left: lot.split(fen),
                    bookings_given: 0,
                });
            }
        }
        fees
    }

    /// Charges a cancelled lot once for the outside step that its blanks have left for.
    pub(crate) fn charge_step_before(&mut self, lot: &Booking, member: MemberId) {
        let fen =
            self.agreed_supplies(lot, 0).step_before_fen.min(self.promised_supplies(lot).step_before_fen);
        if fen > 0 {
            self.drop_step(lot.id, 0, |priced| priced.step_before_fen = 0);
            let note = "取消前毛坯已送外协 The blanks had left for an outside step before the cancellation"
                .to_owned();
            let item = Item { member: Some(member), note, ..item_of(Kind::OneOffCost, lot, 0, None) };
            self.charge(item.clone(), item.payee(), lot.split(fen));
        }
    }

    /// Takes an outside step out of a cancelled lot's charge, unless the pieces have left for it.
    pub(super) fn refund_unused_step(&mut self, lot: &Booking, k: usize, work: &mut Work) {
        let fen = self.agreed_supplies(lot, k).step_after_fen;
        if fen > 0 && lot.status == Status::Cancelled && !self.ask_has_left_for_step(lot.id, k as u32) {
            self.drop_step(lot.id, k, |priced| priced.step_after_fen = 0);
            let Charge { quoted_fen, full_fen, .. } = &mut work.machining;
            (*quoted_fen, *full_fen) = ((*quoted_fen - fen).max(0), full_fen.map(|full| (full - fen).max(0)));
        }
    }
}

fn within_fen(supplies: PricedSupplies, most_fen: i64) -> PricedSupplies {
    supplies.scaled(most_fen.min(supplies.total_fen()), supplies.total_fen())
}

/// Lists the supplies in a line of `line_fen` at the start of its note, in both languages.
pub(super) fn itemise(item: &mut Item, supplies: PricedSupplies, line_fen: i64) {
    let supplies = within_fen(supplies, line_fen);
    let parts = [
        (["材料", "material"], supplies.material_fen),
        (["外协", "outside steps"], supplies.outside_steps_fen()),
        (["送货", "delivery"], supplies.delivery_fen),
    ];
    let listed = |language: usize, comma| {
        let shown = parts.iter().filter(|(_, fen)| *fen > 0);
        shown
            .map(|(name, fen)| format!("{} {}.{:02}", name[language], fen / 100, fen % 100))
            .collect::<Vec<_>>()
            .join(comma)
    };
    if supplies.total_fen() > 0 {
        let separator = if item.note.is_empty() { "" } else { "; " };
        item.note = format!("含{} Includes {}{separator}{}", listed(0, "、"), listed(1, ", "), item.note);
    }
}
