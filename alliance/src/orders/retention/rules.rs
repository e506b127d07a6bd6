//! Purging closed bookings.

use super::*;
use crate::base::id::BookingId;
use crate::base::injected::{Bug, planted};
use crate::base::refusal::{Reason, Refusal};
use crate::orders::booking::Booking;
use crate::schedule::line::Use;
use crate::state::State;
use millpool_messages::msg;

impl State {
    /// How many bookings are over and known.
    pub fn over_len(&self) -> usize {
        self.orders.over.len()
    }

    /// Counts an id as open without storing a booking, for tests.
    pub(crate) fn count_as_open(&mut self, id: BookingId) {
        self.orders.open.add(id);
    }

    /// When the next booking is to be forgotten, seconds since the Unix epoch. O(log n).
    pub(crate) fn next_forgetting(&self) -> Option<i64> {
        self.next_to_forget(BOOKINGS_OVER_MAX).map(|(due, _)| due)
    }

    /// Forgets bookings that were known for as long as the policy says, and those above `most`.
    pub(crate) fn forget_bookings(&mut self, most: usize) {
        for _ in 0..FORGOTTEN_MAX {
            let next = self.next_to_forget(most).filter(|(due, _)| *due <= self.now);
            let Some(over) = next.map(|(_, over)| over.clone()) else { break };
            self.forget_lots(&over);
        }
    }

    /// Purges a booking's lots together, once the last of them is due. Until then the others wait for it.
    fn forget_lots(&mut self, over: &Over) {
        let lots = self.lots(&over.id);
        let last = lots.iter().map(|lot| if lot.is_open() { self.now } else { lot.over_at }).max();
        let last = last.filter(|last| *last > over.since || lots.iter().any(|lot| lot.is_open()));
        match (last, self.bookings().get(&over.id)) {
            (Some(over_at), Some(lot)) => self.put_booking(Booking { over_at, ..Booking::clone(lot) }),
            _ => lots.iter().filter_map(|lot| Over::of(lot)).for_each(|over| self.forget_booking(&over)),
        }
    }

    /// Removes a lot that has no place and of which nothing was made.
    pub(crate) fn drop_lot(&mut self, id: &BookingId) {
        self.release(id, crate::orders::booking::Status::Cancelled);
        if let Some(over) = self.bookings().get(id).and_then(|lot| Over::of(lot)) {
            self.forget_booking(&over);
        }
        self.changes.bookings.remove(id);
    }

    /// When the next booking is to be forgotten, and which.
    fn next_to_forget(&self, most: usize) -> Option<(i64, &Over)> {
        let keep_s = self.policy.history_keep_s;
        let keep_s = if planted(Bug::ForgottenTooSoon) { keep_s / 2 } else { keep_s };
        let is_nothing = |over: &&Over| !over.was_made && over.since + NOTHING_KEEP_S <= self.now;
        if self.orders.over.len() > most {
            let first = self.orders.over.first().filter(is_nothing).or_else(|| self.longest_over());
            return first.map(|over| (self.now, over));
        }
        self.longest_over().filter(|_| keep_s != 0).map(|over| (over.since + keep_s, over))
    }

    fn longest_over(&self) -> Option<&Over> {
        let from = |was_made| {
            let first = Over { was_made, since: i64::MIN, id: BookingId::numbered(0) };
            self.orders.over.range(first..).next()
        };
        [from(false), from(true)].into_iter().flatten().min_by_key(|over| over.since)
    }

    fn forget_booking(&mut self, over: &Over) {
        self.orders.over.take(over);
        let Some(booking) = self.orders.bookings.take(&over.id) else { return };
        self.orders.of_buyer.take(&(booking.buyer.clone(), over.id));
        self.orders.unindex_reference(&booking);
        self.forget_sessions(&over.id);
        self.on_booking_purged(&over.id);
        // The last work on a line stays while a changeover counts on it, and nobody needs to know whose it was.
        for (k, step) in booking.steps.iter().enumerate() {
            let machine = step.place.as_ref().map(|place| &place.machine);
            let at = machine.and_then(|id| self.stations().get(id)?.find_begun(&over.id, k as u32, self.now));
            if let (Some(machine), Some(at)) = (machine, at)
                && let Some(station) = self.station_mut(machine)
            {
                station.line[at].purpose = Use::Tooling;
                self.changes.machines.insert(machine.clone());
            }
        }
    }

    /// Refuses a booking for which the state has no room.
    pub(crate) fn check_room(&self) -> Result<(), Refusal> {
        let open = self.orders.open.len();
        if open < BOOKINGS_OPEN_MAX {
            return Ok(());
        }
        let accepted = msg!(
            "accepted-open-bookings",
            "fewer than {bookings_open_max} in the alliance: cancel bookings that are not needed",
            bookings_open_max = BOOKINGS_OPEN_MAX
        );
        Err(Refusal::of_field(Reason::TooManyBookings, "open bookings (count)", open, accepted))
    }
}
