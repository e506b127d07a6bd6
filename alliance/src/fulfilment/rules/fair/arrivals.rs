//! The time to send, and the lateness, of parts whose promise is for their arrival.

use super::*;
use crate::base::window::floor_tick;

impl State {
    fn parts_legs(&self, lot: BookingId) -> impl Iterator<Item = &Transfer> {
        self.traveller(lot)
            .into_iter()
            .flat_map(move |t| t.route(lot))
            .filter(|leg| leg.cargo == Cargo::Parts)
    }

    pub(crate) fn has_left_for_buyer(&self, lot: BookingId) -> bool {
        self.parts_legs(lot).any(|leg| leg.sent_at != 0)
    }

    /// Times the leg to the buyer from the promise. Parts that are ready too late for it get the allowance of any other trip.
    pub(super) fn time_delivery(&self, leg: &mut Transfer, lot: &Booking) {
        let Some(ready_at) = lot.completes_at() else { return };
        let plant = leg.from.plant.as_ref();
        let trip_s = self.fulfilment_rules().material_transit_s;
        let due = self.arrival_due(lot);

        let mut latest = self.ready_by(&lot.order, Some(lot.id), due);
        if self.working_after(plant, latest, 1) != latest + 1 {
            // The plant is closed then.
            latest = self.working_before(plant, latest, 1) + 1;
        }

        let send_by = if ready_at <= latest { latest } else { self.working_after(plant, ready_at, trip_s) };
        leg.send_by = self.within_shift(lot, ready_at, send_by).unwrap_or(send_by);
        leg.due = due.max(self.handed_over_at(&lot.order, Some(lot.id), ready_at));
    }

    /// The last time up to `by`, on that day, at which a lot is ready and its last machine's shift has not ended.
    fn within_shift(&self, lot: &Booking, ready_at: i64, by: i64) -> Option<i64> {
        let place = lot.steps.last()?.place.as_ref()?;
        let shift = self.stations().get(&place.machine)?.open.between(ready_at - 1, by).last()?;
        let is_working_time = self.working_after(None, shift.end - 1, 1) == shift.end;

        (is_working_time && self.is_same_day(shift.end, by)).then_some(shift.end)
    }

    /// Parts that have left are due one trip later, whatever their promise.
    pub(super) fn expect_delivery(&self, leg: &mut Transfer) {
        if let Some(lot) = self.bookings().get(&leg.lot).filter(|_| leg.cargo == Cargo::Parts)
            && self.promises_arrival(&lot.order, Some(lot.id))
        {
            leg.due = self.handed_over_at(&lot.order, Some(lot.id), leg.sent_at);
        }
    }

    /// When the last parts of a completed lot arrived, or the present while some have not left. Without a signature, a trip
    /// takes its usual time.
    pub(crate) fn arrived_at(&self, lot: &Booking) -> Option<i64> {
        let arrival = |leg: &Transfer| {
            if leg.sent_at == 0 {
                return self.now;
            }
            let expected = self.handed_over_at(&lot.order, Some(lot.id), leg.sent_at);
            // Settling a count dates the receipt again, but the parts were there when the buyer counted them.
            let counted = self.record_of(lot.id).disagreement(leg.id).filter(|it| it.objector_pieces > 0);
            let signed = [leg.received_at, counted.map_or(0, |it| it.opened_at)];

            signed.into_iter().filter(|at| *at != 0).fold(expected, i64::min)
        };
        self.parts_legs(lot.id).map(arrival).max().or(lot.completes_at())
    }

    /// Whether a lot's promise is for its arrival, and some of its parts have not left.
    pub(crate) fn awaits_dispatch(&self, lot: &Booking) -> bool {
        let has_unsent =
            || lot.status == Status::Completed && self.parts_legs(lot.id).any(|leg| leg.sent_at == 0);
        self.promises_arrival(&lot.order, Some(lot.id)) && (lot.is_open() || has_unsent())
    }

    /// Whether a lot's charges wait for its delivery.
    pub(super) fn is_undelivered(&self, id: BookingId) -> bool {
        let lot = self.bookings().get(&id).filter(|lot| lot.order.supplies.delivery);
        lot.is_some_and(|lot| {
            self.has(Feature::DeliveryDecides)
                && self.fulfilment.written_off != Some(id)
                && self.awaits_dispatch(lot)
        })
    }

    /// Posts the charges that wait for a lot's delivery, because all of its pieces are about to be written off.
    pub(in crate::fulfilment) fn post_undelivered(&mut self, id: BookingId) {
        if self.is_undelivered(id) {
            self.fulfilment.written_off = Some(id);
            self.settle_now(id.whole());
            self.fulfilment.written_off = None;
        }
    }

    /// The lots that their buyers still wait for: the open ones, and finished ones that are yet to be sent.
    pub fn awaited_lots(&self) -> impl Iterator<Item = &Arc<Booking>> {
        let unsent = self.fulfilment.unsent.keys().filter_map(|id| self.bookings().get(id));
        self.open_bookings().chain(unsent.filter(|lot| !lot.is_open() && self.awaits_dispatch(lot)))
    }

    /// Whether a buyer has to fear for a lot's promise. With delivery, that is for the arrival.
    pub fn is_in_doubt(&self, lot: &Booking, now: i64) -> bool {
        self.is_behind(lot, now) || self.arrival_late_s(lot, now) > Some(0)
    }

    /// Whether a lot's production is in doubt. A planned time may pass unused while its plant can
    /// still keep the lead time that it stated.
    pub(crate) fn is_behind(&self, lot: &Booking, now: i64) -> bool {
        let allowed_until = || match is_running(lot) {
            true => self.lead_time_end(lot, stage_of(lot)),
            false => self.latest_start(lot, stage_of(lot)),
        };
        let is_excused = || !lot.at_risk() && !lot.is_overdue(now) && allowed_until() > Some(now);

        lot.is_in_doubt(now) && !is_excused()
    }

    /// By how much a lot that is still awaited misses its promise, by the plan or the clock.
    pub fn late_s(&self, lot: &Booking, now: i64) -> i64 {
        if let Some(late_s) = self.arrival_late_s(lot, now) {
            return late_s;
        }

        let end = lot.completes_at().unwrap_or(0).max(floor_tick(now));
        if lot.is_open() && !lot.order.is_slot() { (end - lot.promise.by).max(0) } else { 0 }
    }

    /// By how much parts that have not left miss their promised arrival, by the plan or the clock. None for other promises.
    fn arrival_late_s(&self, lot: &Booking, now: i64) -> Option<i64> {
        if !self.promises_arrival(&lot.order, Some(lot.id)) {
            return None;
        }

        let ready_at = lot.completes_at().unwrap_or(0).max(floor_tick(now));
        let late_s = self.handed_over_at(&lot.order, Some(lot.id), ready_at) - lot.promise.by;
        Some(if self.awaits_dispatch(lot) { late_s.max(0) } else { 0 })
    }
}
