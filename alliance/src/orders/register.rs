//! Storing and finding bookings. Every change of one goes through [`State::put_booking`].

use crate::base::id::{BookingId, MachineId, PrincipalId};
use crate::base::injected::{Bug, planted};
use crate::base::refusal::{Reason, Refusal};
use crate::base::table::Table;
use crate::base::window::{LATEST, Window};
use crate::orders::booking::{Booking, Status, Step};
use crate::state::State;
use millpool_messages::msg;
use std::sync::Arc;

impl State {
    /// Bookings by id.
    pub fn bookings(&self) -> &Table<BookingId, Arc<Booking>> {
        &self.orders.bookings
    }

    pub(crate) fn booking(&self, id: &BookingId) -> Result<&Arc<Booking>, Refusal> {
        self.bookings().get(id).ok_or_else(|| Refusal::unknown_booking(id))
    }

    /// Bookings with work to come, by id.
    pub fn open_bookings(&self) -> impl Iterator<Item = &Arc<Booking>> {
        self.orders.open.keys().filter_map(|id| self.bookings().get(id))
    }

    /// The open lots with an operation that has no place, by id.
    pub fn unplaced_lots(&self) -> Vec<BookingId> {
        self.orders.unplaced.keys().copied().collect()
    }

    /// A buyer's bookings, by id, from `from` on.
    pub fn bookings_of(&self, buyer: &PrincipalId, from: BookingId) -> impl Iterator<Item = &Arc<Booking>> {
        let buyer = buyer.clone();
        self.orders
            .of_buyer
            .range((buyer.clone(), from)..)
            .take_while(move |(of, _)| *of == buyer)
            .filter_map(|(_, id)| self.bookings().get(id))
    }

    /// A buyer's bookings before an id, the newest first.
    pub fn bookings_before(
        &self,
        buyer: &PrincipalId,
        end: BookingId,
    ) -> impl Iterator<Item = &Arc<Booking>> {
        let first = (buyer.clone(), BookingId::numbered(0));
        let ids = self.orders.of_buyer.range(first..(buyer.clone(), end));

        ids.rev().filter_map(|(_, id)| self.bookings().get(id))
    }

    /// When the next hold expires, seconds since the Unix epoch: then the plan changes by itself.
    pub fn next_expiry(&self) -> Option<i64> {
        self.orders.holds.first().map(|(at, _)| *at)
    }

    pub(crate) fn check_holds(&self, buyer: &PrincipalId) -> Result<(), Refusal> {
        // The alliance has fewer holds than a buyer may have past bookings.
        let of_buyer = |id| self.bookings().get(id).is_some_and(|b: &Arc<Booking>| b.buyer == *buyer);
        let held = self.orders.holds.keys().filter(|(_, id)| id.lot() == 0 && of_buyer(id)).count() as i64;
        if held < self.policy.holds_max_per_buyer {
            return Ok(());
        }
        Err(Refusal::of_field(
            Reason::TooManyHolds,
            "hold_s",
            held,
            msg!(
                "accepted-holds",
                "at most {most} holds at once: confirm or cancel one first",
                most = self.policy.holds_max_per_buyer
            ),
        ))
    }

    /// The operations that are running on a machine.
    pub(crate) fn running_on<'a>(
        &'a self,
        machine: &'a MachineId,
    ) -> impl Iterator<Item = (&'a BookingId, &'a u32)> {
        let begun = self.orders.begun.range((machine.clone(), BookingId::numbered(0), 0)..);
        begun.take_while(move |(on, ..)| on == machine).map(|(_, id, operation)| (id, operation))
    }

    /// The paused operations, by machine.
    pub(crate) fn paused_work(&self) -> impl Iterator<Item = &(MachineId, BookingId, u32)> {
        self.orders.paused.keys()
    }

    /// Makes [`Table::was`] return the bookings as they are now, so that a command is not blamed for earlier expiries.
    pub(crate) fn mark_bookings(&mut self) {
        self.orders.bookings.mark();
    }

    pub(crate) fn expire_holds(&mut self) {
        while let Some((expires_at, id)) = self.orders.holds.first().cloned() {
            if expires_at > self.now || planted(Bug::HoldNeverExpires) {
                break;
            }
            self.orders.holds.take(&(expires_at, id));
            self.release(&id, Status::Expired);
            self.on_hold_expired(&id);
        }
    }

    /// Gives a booking's planned time back and closes it.
    pub(crate) fn release(&mut self, id: &BookingId, status: Status) {
        let Some(booking) = self.bookings().get(id) else { return };
        let mut booking = Booking::clone(booking);
        for (k, step) in booking.steps.iter_mut().enumerate().filter(|(_, step)| step.is_planned()) {
            if let Some(place) = step.place.take() {
                let settled = self.edit_station(&place.machine, |station| {
                    station.vacate(id, k as u32);
                    station.recompute()
                });
                self.sync(&place.machine, settled.unwrap_or_default().changed);
            }
        }
        booking.status = status;
        booking.hold_expires_at = 0;
        self.put_booking(booking);
    }

    pub(crate) fn put_booking(&mut self, mut booking: Booking) {
        booking.revision = self.revision;
        booking.steps.iter_mut().filter(|step| step.is_planned()).for_each(|step| step.pauses.clear());
        let id = booking.id;
        let old = self.bookings().get(&id).cloned();
        // Amendments and remakes keep the terms of the first booking.
        booking.terms = match old.as_ref().or_else(|| self.bookings().get(&id.whole())) {
            Some(first) => first.terms.clone(),
            None => {
                Some(self.policy.commercial.terms).filter(|terms| *terms != Default::default()).map(Arc::new)
            }
        };
        if let Some(old) = &old {
            if old.is_open() && !booking.is_open() {
                booking.over_at = self.now;
            }
            self.note_plants(old, &mut booking);
        }
        self.orders.index(old.as_deref(), &booking);
        let booking = Arc::new(booking);
        self.changes.bookings.insert(id, booking.clone());
        self.orders.bookings.put(id, booking.clone());
        // Whoever follows a booking is shown all of its lots as of one revision.
        if booking.is_split {
            self.changes.bookings.extend(self.lots(&id).into_iter().map(|lot| (lot.id, lot)));
        }
        self.reconcile_sessions(&booking);
        self.reprice_moved_supplies(&booking);
    }

    /// Records on each step that has left a plant which one that was, and since when it is on its new plant's dispatch list.
    /// A held step is on no list.
    fn note_plants(&self, old: &Booking, new: &mut Booking) {
        let plant = |step: &Step| {
            let station = self.stations().get(&step.place.as_ref()?.machine)?;
            Some(station.machine.plant.clone())
        };
        let is_held = new.status == Status::Held;
        let is_confirmed = old.status == Status::Held && !is_held;
        for (was, is) in old.steps.iter().zip(&mut new.steps) {
            if was.place == is.place && !is_confirmed {
                continue;
            }
            let (left, stands) = (plant(was), plant(is));
            let has_moved = left != stands;
            if has_moved || is_confirmed {
                is.listed_at = if stands.is_some() && !is_held { self.now } else { 0 };
                is.unlisted = None;
            }
            if let Some(left) = left.filter(|_| has_moved) {
                is.leave(&left);
            }
        }
        self.note_lists(old, new);
    }

    /// Records when a step leaves its plant's dispatch list, and when it returns.
    fn note_lists(&self, old: &Booking, new: &mut Booking) {
        // What has a place, and what has begun, decides what is on the lists.
        let decides = |step: &Step| (step.place.is_some(), step.is_planned());
        let is_same = old.steps.iter().map(decides).eq(new.steps.iter().map(decides));
        if is_same && old.status == new.status {
            return;
        }
        for k in 0..new.steps.len() {
            let step = &new.steps[k];
            let is_lacking = step.listed_at != 0 && !new.is_listed(k as u32);
            // An offline plant works from its last list, so only a step on that list can leave it, and only after that time.
            let silent_since = self.silent_since(step);
            let has_it = silent_since.is_none_or(|since| step.was_listed(since));
            let from = silent_since.map_or(self.now, |since| self.now.max(since + 1));
            let lacked_before = step.unlisted.filter(|lacked| lacked.end == LATEST);
            let unlisted = match (is_lacking, lacked_before) {
                (true, None) if has_it => Some(Window::new(from, LATEST)),
                (false, Some(lacked)) => Some(Window::new(lacked.start, self.now)),
                _ => step.unlisted,
            };
            new.steps[k].unlisted = unlisted.filter(|unlisted| unlisted.start < unlisted.end);
        }
    }
}
