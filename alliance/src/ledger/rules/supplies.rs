//! The supplies in an operation's charge.

use crate::ledger::*;
use crate::orders::booking::{Booking, Progress, Status};
use crate::state::State;
use crate::supplies::PricedSupplies;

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

    /// Takes an outside step out of a cancelled lot's charge, unless the pieces have left for it.
    pub(super) fn refund_unused_step(&mut self, lot: &Booking, k: usize, work: &mut Work) {
        let fen = self.agreed_supplies(lot, k).step_after_fen;
        if fen > 0 && lot.status == Status::Cancelled && !self.ask_has_left_for_step(lot.id, k as u32) {
            self.drop_step_after(lot.id, k);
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
