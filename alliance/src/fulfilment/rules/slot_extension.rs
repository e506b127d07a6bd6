//! Extending a slot. It keeps its changeover and its rate, and no other work moves for it.

use super::*;
use crate::base::window::{Window, Windows};
use crate::fulfilment::slot::{ExtendSlot, SLOT_MAX_S, SLOT_STEP_S};
use crate::orders::booking::Place;

impl State {
    /// The longest time by which the caller can extend a slot now, seconds.
    pub fn longest_extension_s(&self, caller: &Caller, id: &BookingId) -> Result<i64, Refusal> {
        let (lot, place) = self.extendable_slot(caller, id)?;
        let station = self.station(&place.machine)?;
        let plant = &station.machine.plant;
        if self.silences().get(plant).is_some() || !self.order_admits(&lot.order, plant) {
            return Ok(0);
        }
        // The plant is already there for the slot, so only time with a longer notice than the slot's can be too soon.
        let notice_s = station.notice_for_s(Window::new(place.start, place.end));
        let too_soon = station.too_soon(self.now).filter(|soon| station.notice_for_s(*soon) > notice_s);
        let taken = station.line.iter().map(|o| o.window()).chain(station.teardowns().iter().copied());
        let until = place.end + SLOT_MAX_S - lot.order.route[0].run_s_per_lot;
        let free = Windows::union(station.open.between(place.end, until)).without(taken.chain(too_soon));
        let gap_s = |own: &Windows| {
            let first = free.without(own.iter().copied()).iter().next().copied();
            first.filter(|gap| gap.start == place.end).map_or(0, |gap| gap.length())
        };
        Ok(self.ask_own_times(station).iter().map(gap_s).fold(0, i64::max) / SLOT_STEP_S * SLOT_STEP_S)
    }

    /// A slot of the caller that has not ended, with its place.
    fn extendable_slot(&self, caller: &Caller, id: &BookingId) -> Result<(&Arc<Booking>, &Place), Refusal> {
        self.require(Feature::SlotExtensions, "extending a slot")?;
        let lot = self.owned(caller, id)?;
        let refuse = |reason, accepted| Err(Refusal::of_field(reason, "booking_id", id, accepted));
        if !lot.order.is_slot() {
            return refuse(Reason::InvalidField, msg!("accepted-slot-booking", "a booking by the hour"));
        }
        let Some(place) = lot.steps[0].place.as_ref().filter(|place| lot.is_open() && place.end > self.now)
        else {
            let accepted = msg!(
                "accepted-running-slot",
                "a slot that is not over, lost or cancelled; book a new slot instead"
            );
            return refuse(Reason::WrongStatus, accepted);
        };
        if self.hourly_machines().get(&place.machine).is_none() {
            let accepted =
                msg!("accepted-still-hourly", "a slot on a machine that its plant still lets by the hour");
            return refuse(Reason::WrongStatus, accepted);
        }
        self.ask_may_order(&lot.buyer)?;
        Ok((lot, place))
    }

    /// Extends a slot. The passes after the command check the buyer's credit, and tell both parties.
    pub(crate) fn extend_slot(&mut self, caller: &Caller, request: &ExtendSlot) -> Result<Reply, Refusal> {
        let ExtendSlot { booking: id, extra_s, price_max_fen } = *request;
        let (lot, place) = self.extendable_slot(caller, &id)?;
        let (mut lot, machine, end) = (Booking::clone(lot), place.machine.clone(), place.end);
        let length_s = lot.order.route[0].run_s_per_lot;
        if !(SLOT_STEP_S..=SLOT_MAX_S - length_s).contains(&extra_s) || extra_s % SLOT_STEP_S != 0 {
            let accepted = msg!(
                "accepted-slot-extension",
                "a multiple of 30 minutes that keeps the slot within 24 hours"
            );
            return Err(Refusal::of_field(Reason::InvalidField, "extra_s", extra_s, accepted));
        }
        let free_s = self.longest_extension_s(caller, &id)?;
        if extra_s > free_s {
            return Err(not_free_for(free_s));
        }
        let booked = self.work(id, 0).and_then(|work| work.rates.as_ref()).map(|it| it.run_fen_per_hour);
        let rate = booked.unwrap_or(self.station(&machine)?.machine.rate_fen_per_hour);
        let added_fen =
            price::div_up((length_s + extra_s) * rate, 3600) - price::div_up(length_s * rate, 3600);
        if price_max_fen != 0 && added_fen > price_max_fen {
            let accepted = msg!(
                "accepted-extension-price",
                "at least {added_fen}, the price of the added time",
                added_fen
            );
            return Err(Refusal::of_field(Reason::PriceAboveTerms, "price_max_fen", price_max_fen, accepted));
        }

        let order = Arc::make_mut(&mut lot.order);
        (order.route[0].run_s_per_lot, order.due) = (length_s + extra_s, order.due + extra_s);
        if let Some(slot) = order.options.as_mut().and_then(|options| Arc::make_mut(options).slot.as_mut()) {
            slot.end += extra_s;
        }
        lot.promise.by += extra_s;
        lot.promise.price.processing_fen += added_fen;
        lot.promise.carbon = self.price(&lot.order, std::slice::from_ref(&machine))?.1;
        lot.steps[0].place.iter_mut().for_each(|place| place.end += extra_s);
        self.edit_occupation(&machine, &id, 0, |o| (o.end, o.work_s) = (end + extra_s, o.work_s + extra_s));
        self.put_booking(lot);
        self.edit_work(id, 0, |work| work.machining.quoted_fen += added_fen);
        self.booking_reply(&id)
    }
}

/// The refusal of a longer extension than `free_s`. Like the calendar, it does not say what the other time is used for.
fn not_free_for(free_s: i64) -> Refusal {
    let message = match free_s {
        0 => msg!("slot-no-extension", "the machine is not free after this slot; book another slot"),
        _ => msg!(
            "slot-shorter-extension",
            "the machine is free for only {minutes} minutes after this slot; extend it by at most that",
            minutes = free_s / 60
        ),
    };
    Refusal::new(Reason::NoCapacity, message)
}
