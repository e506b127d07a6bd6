//! Helpers for the ledger items of a booking.

use crate::ledger::{Item, Kind, Owner, Posted};
use crate::orders::booking::Booking;
use crate::supplies::PricedSupplies;

/// The item for an operation of a lot, without quantities.
pub(super) fn item_of(kind: Kind, lot: &Booking, operation: usize, owner: Option<&Owner>) -> Item {
    Item {
        kind,
        booking: Some(lot.id.whole()),
        lot: lot.id.lot().into(),
        operation: operation as u32,
        reference: lot.order.reference.clone(),
        buyer: Some(lot.buyer.clone()),
        member: owner.map(|owner| owner.member.clone()),
        machine: owner.map(|owner| owner.machine.clone()),
        ..Item::default()
    }
}

pub(super) fn gross_fen(posted: Option<Posted>) -> Option<i64> {
    posted.map(|posted| posted.split.gross_fen)
}

pub(super) fn within_fen(supplies: PricedSupplies, most_fen: i64) -> PricedSupplies {
    supplies.scaled(most_fen.min(supplies.total_fen()), supplies.total_fen())
}

/// Lists the supplies in a line of `line_fen` at the start of its note, in both languages. Only frozen bookings have any.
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
