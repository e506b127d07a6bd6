//! Supplied blanks that a cancellation or an amendment leaves unused.
//!
//! The buyer pays in full for blanks that a plant has bought, and a cancellation fee for those
//! that it has only ordered. `amended` is the booking's new lots, and is empty for a cancellation.

use super::items::item_of;
use crate::base::id::{BookingId, PlantId};
use crate::ledger::detail::{ChargeKind, EntryDetail};
use crate::ledger::*;
use crate::orders::booking::{Booking, Status};
use crate::orders::order::Order;
use crate::state::State;
use std::sync::Arc;

/// Blanks of a lot that has not started.
pub(crate) struct UnusedBlanks {
    pub(crate) lot: Arc<Booking>,
    /// Zero if the amended lots use them all.
    pub(crate) pieces: i64,
    /// Their plant has bought them, so the buyer pays for them and owns them.
    pub(crate) are_bought: bool,
}

/// The blanks that an amended lot still needs.
struct Demand<'a> {
    order: &'a Order,
    /// The plant of the lot's first operation.
    plant: &'a PlantId,
    pieces: i64,
}

impl UnusedBlanks {
    /// Gives blanks to the amended lots that need the same kind at their `supplier`, in lot order.
    fn allocate(&mut self, supplier: &PlantId, demands: &mut [Demand<'_>]) {
        for demand in demands {
            if demand.plant == supplier && demand.order.has_blanks_of(&self.lot.order) {
                let used = self.pieces.min(demand.pieces);
                self.pieces -= used;
                demand.pieces -= used;
            }
        }
    }

    /// The share of their price that the buyer pays, basis points.
    fn fee_bp(&self) -> i64 {
        if self.are_bought {
            return WHOLE_BP;
        }

        self.lot.terms.as_ref().map_or(0, |terms| i64::from(terms.cancellation_fee_bp))
    }

    /// The note of the fee's entry. The audit log hashes it, so its text must not change.
    fn note(&self) -> String {
        let pieces = self.pieces;

        if self.are_bought {
            format!("已购毛坯 {pieces} 件，归买方所有 {pieces} blanks were bought, and belong to the buyer")
        } else {
            format!("{pieces} 件毛坯的备料取消费 Cancellation fee for {pieces} blanks")
        }
    }
}

impl State {
    /// The blanks that plants have ordered and that the `amended` lots do not use, in lot order.
    pub(crate) fn unused_blanks(&self, id: &BookingId, amended: &[Arc<Booking>]) -> Vec<UnusedBlanks> {
        let mut demands: Vec<Demand<'_>> =
            amended.iter().filter_map(|lot| self.demand_for_blanks(lot)).collect();
        let mut unused = Vec::new();

        for lot in self.lots(id) {
            let Some(mut blanks) = self.committed_blanks(&lot) else { continue };
            let Some(supplier) = self.material_supplier(&lot) else { continue };

            blanks.allocate(supplier, &mut demands);
            unused.push(blanks);
        }

        unused
    }

    /// The fees for unused blanks. Reselling the machine's time does not return them.
    pub(super) fn material_fees(&self, id: &BookingId, amended: &[Arc<Booking>]) -> Vec<Slot> {
        let is_amendment = !amended.is_empty();
        let mut fees = Vec::new();

        for blanks in self.unused_blanks(id, amended) {
            // A cancelled lot keeps its price line for bought blanks, so they need no fee.
            let is_charged = if blanks.are_bought { is_amendment } else { !self.ask_waives_fee(*id) };
            if is_charged {
                fees.extend(self.material_fee(&blanks));
            }
        }

        fees
    }

    /// The detail of a slot's item, if it is a fee for blanks. Ask the state that calculated it.
    pub(super) fn material_detail(&self, item: &Item) -> Option<EntryDetail> {
        if item.kind != Kind::OneOffCost {
            return None;
        }

        let lots = self.lots(&item.booking?);
        let lot = lots.get(item.lot as usize);
        let are_bought = lot.is_some_and(|lot| self.ask_bought_blanks(lot) > 0);
        let kind = if are_bought { ChargeKind::BoughtBlanks } else { ChargeKind::MaterialFee };

        Some(EntryDetail::Cause(kind))
    }

    /// An amended lot's whole demand; None if its first operation has no machine.
    fn demand_for_blanks<'a>(&'a self, lot: &'a Booking) -> Option<Demand<'a>> {
        let place = lot.steps[0].place.as_ref()?;
        let station = self.stations().get(&place.machine)?;

        Some(Demand { order: &lot.order, plant: &station.machine.plant, pieces: lot.order.quantity })
    }

    /// The blanks that a supplier has bought or ordered by now for a lot that has not started.
    fn committed_blanks(&self, lot: &Arc<Booking>) -> Option<UnusedBlanks> {
        if lot.status != Status::Confirmed || lot.is_remake || !lot.steps[0].is_planned() {
            return None;
        }
        let place = lot.steps[0].place.as_ref()?;

        let bought = self.ask_bought_blanks(lot);
        if bought > 0 {
            return Some(UnusedBlanks { lot: lot.clone(), pieces: bought, are_bought: true });
        }

        if !is_in_cancellation_window(lot, place.start, self.now) {
            return None;
        }
        Some(UnusedBlanks { lot: lot.clone(), pieces: lot.order.quantity, are_bought: false })
    }

    /// The fee for one lot's blanks, as a slot without time to resell; None if nothing is due.
    fn material_fee(&self, blanks: &UnusedBlanks) -> Option<Slot> {
        let lot = &blanks.lot;
        let agreed_fen = self.agreed_supplies(lot, 0).material_fen;
        let promised_fen = self.promised_supplies(lot).material_fen;

        // Each share rounds down, so merging the two would change the amounts of a replayed log.
        let unused_fen = share(agreed_fen.min(promised_fen), blanks.pieces, lot.order.quantity);
        let fee_fen = share(unused_fen, blanks.fee_bp(), WHOLE_BP);
        if fee_fen <= 0 {
            return None;
        }

        let place = lot.steps[0].place.as_ref()?;
        let owner = self.owner_of(&place.machine);
        let item = Item { note: blanks.note(), ..item_of(Kind::OneOffCost, lot, 0, owner.as_ref()) };

        Some(Slot { entry: 0, item, end: 0, unsold: Vec::new(), left: lot.split(fee_fen), bookings_given: 0 })
    }
}

/// Whether a lot starts soon enough for a cancellation fee. Without a window, every lot does.
fn is_in_cancellation_window(lot: &Booking, start: i64, now: i64) -> bool {
    match &lot.terms {
        Some(terms) if terms.cancellation_window_s > 0 => {
            start < now + i64::from(terms.cancellation_window_s)
        }
        _ => true,
    }
}
