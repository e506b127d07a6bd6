//! The table of bookings, and its indexes.

use crate::base::declare::tables;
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
        over: Index<Over>,
        of_buyer: Index<(PrincipalId, BookingId)>,
        holds: Index<(i64, BookingId)>,
        begun: Index<(MachineId, BookingId, u32)>,
    }
}

impl Tables {
    fn load_booking(&mut self, booking: Arc<Booking>) {
        self.index(None, &booking);
        self.bookings.put(booking.id, booking);
    }

    /// Updates the indexes for a booking's new version.
    pub(super) fn index(&mut self, old: Option<&Booking>, booking: &Booking) {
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
