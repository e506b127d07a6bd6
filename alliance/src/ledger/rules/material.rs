//! Supplied blanks that a cancellation or an amendment leaves unused.

use super::items::item_of;
use crate::base::id::BookingId;
use crate::ledger::detail::{ChargeKind, EntryDetail};
use crate::ledger::*;
use crate::orders::booking::{Booking, Status};
use crate::state::State;
use std::sync::Arc;

/// Blanks of a lot that has not started.
pub(crate) struct UnusedBlanks {
    pub(crate) lot: Arc<Booking>,
    pub(crate) pieces: i64,
    /// Their plant has bought them, so the buyer pays for them and owns them.
    pub(crate) are_bought: bool,
}

impl State {
    /// The blanks that plants have ordered, and that the `amended` lots do not use.
    pub(crate) fn unused_blanks(&self, id: &BookingId, amended: &[Arc<Booking>]) -> Vec<UnusedBlanks> {
        let mut needed: Vec<i64> = amended.iter().map(|lot| lot.order.quantity).collect();
        let mut all = Vec::new();

        for lot in self.lots(id).into_iter().filter(|lot| lot.status == Status::Confirmed && !lot.is_remake) {
            let window_s = i64::from(lot.terms.as_ref().map_or(0, |terms| terms.cancellation_window_s));
            let are_bought = self.pays_for_blanks(&lot);
            let place = lot.steps[0].place.as_ref().filter(|_| lot.steps[0].is_planned());
            let counts =
                place.is_some_and(|place| are_bought || window_s == 0 || place.start < self.now + window_s);
            let Some(supplier) = self.material_supplier(&lot).filter(|_| counts) else { continue };

            let mut pieces = if are_bought { self.ask_bought_blanks(&lot) } else { lot.order.quantity };
            for (new, needed) in amended.iter().zip(&mut needed) {
                let station =
                    new.steps[0].place.as_ref().and_then(|place| self.stations().get(&place.machine));
                if new.order.has_blanks_of(&lot.order)
                    && station.is_some_and(|it| it.machine.plant == *supplier)
                {
                    let used = pieces.min(*needed);
                    pieces -= used;
                    *needed -= used;
                }
            }
            all.push(UnusedBlanks { lot, pieces, are_bought });
        }
        all
    }

    /// The fees for them. Reselling the machine's time does not return these. A cancelled lot keeps the line of bought blanks.
    pub(super) fn material_fees(&self, id: &BookingId, amended: &[Arc<Booking>]) -> Vec<Slot> {
        let mut unused = self.unused_blanks(id, amended);
        unused.retain(|it| if it.are_bought { !amended.is_empty() } else { !self.ask_waives_fee(*id) });

        unused.iter().filter_map(|blanks| self.material_fee(blanks)).collect()
    }

    fn pays_for_blanks(&self, lot: &Booking) -> bool {
        self.ask_bought_blanks(lot) > 0
    }

    /// The detail of a slot's item, if it is such a fee. Ask the state in which the fee was calculated.
    pub(super) fn material_detail(&self, item: &Item) -> Option<EntryDetail> {
        let lots = self.lots(&item.booking.filter(|_| item.kind == Kind::OneOffCost)?);
        let are_bought = lots.get(item.lot as usize).is_some_and(|lot| self.pays_for_blanks(lot));
        let kind = if are_bought { ChargeKind::BoughtBlanks } else { ChargeKind::MaterialFee };

        Some(EntryDetail::Cause(kind))
    }

    fn material_fee(&self, UnusedBlanks { lot, pieces, are_bought }: &UnusedBlanks) -> Option<Slot> {
        let material_fen =
            self.agreed_supplies(lot, 0).material_fen.min(self.promised_supplies(lot).material_fen);
        let fee_bp = if *are_bought { WHOLE_BP } else { lot.terms.as_ref()?.cancellation_fee_bp.into() };
        let fen = share(share(material_fen, *pieces, lot.order.quantity), fee_bp, WHOLE_BP);

        let note = match are_bought {
            true => format!(
                "已购毛坯 {pieces} 件，归买方所有 {pieces} blanks were bought, and belong to the buyer"
            ),
            false => format!("{pieces} 件毛坯的备料取消费 Cancellation fee for {pieces} blanks"),
        };
        let owner = self.owner_of(&lot.steps[0].place.as_ref()?.machine);
        let item = Item { note, ..item_of(Kind::OneOffCost, lot, 0, owner.as_ref()) };

        (fen > 0).then(|| Slot {
            entry: 0,
            item,
            end: 0,
            unsold: Vec::new(),
            left: lot.split(fen),
            bookings_given: 0,
        })
    }
}
