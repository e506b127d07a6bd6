//! The invariants of the account of pieces, for tests and the simulation.

use super::*;

impl State {
    /// No stop sends more than it has, and the pieces of a lot that was machined are held, under way or disputed.
    pub(in crate::fulfilment) fn check_pieces(
        &self,
        t: &Traveller,
        lot: &Booking,
        require: &mut impl FnMut(bool, &str),
    ) {
        let (k, outcome) = (stage_of(lot), self.record_of(lot.id));
        let legs = || t.transfers.iter().filter(|leg| leg.is_in_stage(lot.id, k));
        for leg in t.transfers.iter().filter(|leg| leg.lot == lot.id) {
            require(leg.received_at == 0 || leg.sent_at != 0, "pieces arrived before they left");
            require(leg.sent_at != 0 || leg.pieces > 0, "a transfer has nothing to send");
        }
        let stock = self.stock(t, lot, k);
        for held in stock.iter().filter(|held| !held.stop.is_buyer()) {
            let arriving: u32 =
                legs().filter(|leg| leg.to == held.stop && leg.sent_at == 0).map(|leg| leg.pieces).sum();
            let leaving: u32 =
                legs().filter(|leg| leg.from == held.stop && leg.sent_at == 0).map(|leg| leg.pieces).sum();
            let here: i64 =
                stock.iter().filter(|other| other.stop == held.stop).map(|other| other.pieces).sum();
            require(i64::from(leaving) <= here + i64::from(arriving), "a stop is to send more than it holds");
        }
        let Whereabouts { there, in_transit, lost, rejected, .. } = self.whereabouts(t, lot);
        require(
            i64::from(there + in_transit + lost + rejected) == lot.order.quantity,
            "its pieces do not add up",
        );
        if lot.status == Status::Completed {
            let gone: u32 =
                t.rejections.iter().filter(|it| it.lot == lot.id).map(|it| outcome.lost(it.id)).sum();
            let coming: u32 = legs()
                .filter(|leg| leg.to.is_buyer())
                .map(|leg| if leg.sent_at == 0 { leg.pieces } else { self.leaving(leg) })
                .sum();
            require(coming >= good_pieces(lot) + gone, "some of its parts never reach the buyer");
        }
        require(
            !lot.is_open() || outcome.lot(lot.id).is_some_and(|record| !record.turns.is_empty()),
            "it waits for nobody",
        );
    }
}
