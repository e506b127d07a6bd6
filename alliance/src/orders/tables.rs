//! The table of bookings, and its indexes.

use crate::base::declare::tables;
use crate::base::encoding::checksum;
use crate::base::id::{BookingId, MachineId, PrincipalId};
use crate::base::table::Index;
use crate::orders::booking::Booking;
use crate::orders::retention::Over;
use crate::state::Image;
use std::sync::Arc;

tables! {
    pub(crate) struct Tables in Image {
        bookings: Table<BookingId, Arc<Booking>> = insert(Self::load_booking),
    }
    indexes {
        open: Index<BookingId>,
        /// The open lots with an operation that has no place.
        unplaced: Index<BookingId>,
        over: Index<Over>,
        of_buyer: Index<(PrincipalId, BookingId)>,
        /// The first lots that have a reference, by its key and by that of their purchase number.
        references: Index<(u64, BookingId)>,
        holds: Index<(i64, BookingId)>,
        begun: Index<(MachineId, BookingId, u32)>,
        /// Those of them that are paused.
        paused: Index<(MachineId, BookingId, u32)>,
    }
}

/// References that differ only in the spaces around them have the same key.
pub(super) fn reference_key(reference: &str) -> u64 {
    checksum(&reference.trim().to_owned())
}

fn names(booking: &Booking) -> [&str; 2] {
    [booking.order.reference.trim(), booking.order.purchase_number()]
}

fn keys(booking: &Booking) -> impl Iterator<Item = (u64, BookingId)> {
    let [reference, purchase] = names(booking);
    let distinct = std::iter::once(reference).chain((purchase != reference).then_some(purchase));

    distinct.filter(|name| !name.is_empty()).map(|name| (reference_key(name), booking.id))
}

fn is_unplaced(booking: &Booking) -> bool {
    booking.is_open() && booking.steps.iter().any(|step| step.place.is_none())
}

impl Tables {
    pub(super) fn unindex_reference(&mut self, booking: &Booking) {
        for key in keys(booking) {
            self.references.take(&key);
        }
    }

    fn index_reference(&mut self, old: Option<&Booking>, booking: &Booking) {
        if booking.id.lot() != 0 || old.is_some_and(|old| names(old) == names(booking)) {
            return;
        }

        if let Some(old) = old {
            self.unindex_reference(old);
        }
        for key in keys(booking) {
            self.references.add(key);
        }
    }

    fn index_unplaced(&mut self, old: Option<&Booking>, booking: &Booking) {
        match (old.is_some_and(is_unplaced), is_unplaced(booking)) {
            (false, true) => self.unplaced.add(booking.id),
            (true, false) => self.unplaced.take(&booking.id),
            _ => {}
        }
    }

    fn index_paused(&mut self, old: Option<&Booking>, booking: &Booking) {
        for (machine, operation) in old.into_iter().flat_map(Booking::paused) {
            self.paused.take(&(machine.clone(), booking.id, operation));
        }
        for (machine, operation) in booking.paused() {
            self.paused.add((machine.clone(), booking.id, operation));
        }
    }

    fn load_booking(&mut self, booking: Arc<Booking>) {
        self.index(None, &booking);
        self.bookings.put(booking.id, booking);
    }

    /// Updates the indexes for a booking's new version.
    pub(super) fn index(&mut self, old: Option<&Booking>, booking: &Booking) {
        self.index_reference(old, booking);
        self.index_unplaced(old, booking);
        self.index_paused(old, booking);

        let id = booking.id;
        let in_work = |b: &Booking| -> Vec<_> { b.in_work().map(|(on, k)| (on.clone(), id, k)).collect() };
        let (was, is) = (old.map(in_work).unwrap_or_default(), in_work(booking));
        if was != is {
            was.iter().for_each(|operation| self.begun.take(operation));
            is.into_iter().for_each(|operation| self.begun.add(operation));
        }
        let place = |b: &Booking| (b.hold_expires_at, Over::of(b));
        let (hold_expires_at, over) = place(booking);
        if let Some(was) = old.map(place) {
            // Most changes affect none of these indexes.
            if was == (hold_expires_at, over.clone()) {
                return;
            }
            self.holds.take(&(was.0, id));
            was.1.iter().for_each(|over| self.over.take(over));
        }
        if hold_expires_at != 0 {
            self.holds.add((hold_expires_at, id));
        }
        match over {
            None => self.open.add(id),
            Some(over) => {
                self.open.take(&id);
                self.over.add(over);
            }
        }
        self.of_buyer.add((booking.buyer.clone(), id));
    }
}
