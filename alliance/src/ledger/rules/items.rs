//! Helpers for the ledger items of a booking.

use crate::ledger::{Item, Kind, Owner, Posted};
use crate::orders::booking::Booking;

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
