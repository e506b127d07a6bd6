//! Operations in progress: expected ends and interruptions.
//!
//! Running work occupies its machine until it is reported to have ended or paused, however long it was planned to take.

use crate::base::id::BookingId;
use crate::base::window::{STAYS_S, TICK_S, ceil_tick, floor_tick};
use crate::orders::booking::{Booking, DisturbanceKind, Place, Progress};
use crate::orders::disturbance::DisturbanceCause;
use crate::schedule::line::{Occupation, Phase, Station};
use crate::schedule::rescheduling::Cause;
use crate::shopfloor::progress::OVERRUN_GRACE_S;
use crate::state::State;

/// Work that is in hand is told of every quarter of an hour. What was last told of longer ago than this, seconds, may be over,
/// and only its end not be told yet: a person catches up on the day, say.
pub(crate) const TOLD_OF_S: i64 = 20 * 60;

impl State {
    /// Work in hand at `place` ends at another time, and what stands in its way gives way.
    pub(crate) fn ends_at(&mut self, id: &BookingId, operation: u32, place: Place, end: i64, cause: &Cause) {
        let Some(mut booking) = self.bookings().get(id).map(|b| Booking::clone(b)) else { return };
        let machine = place.machine.clone();
        booking.steps[operation as usize].place = Some(Place { end, ..place });
        self.put_booking(booking);
        self.edit_occupation(&machine, id, operation, |o| o.end = end);
        self.resolve_conflicts([machine].into(), [*id].into(), cause);
    }

    /// Work that is reported to be in hand, last at the time `told_of`, and not to have ended, ends no sooner than now: its
    /// machine is not free before.
    pub(crate) fn work_until_now(&mut self, id: &BookingId, operation: u32, told_of: i64) {
        let Some(place) = self.last_in_hand(id, operation) else { return };
        let is_long_ago = self.plausible(told_of, place.start) < self.now - TOLD_OF_S;
        if is_long_ago || self.is_slot(id) {
            return;
        }
        let until = ceil_tick(self.now);
        if until > place.end + OVERRUN_GRACE_S {
            let cause = Cause {
                kind: DisturbanceKind::Overrun,
                machine: place.machine.clone(),
                reason: DisturbanceCause::Overrun.message(),
                before: &self.clone(),
            };
            self.ends_at(id, operation, place, until, &cause);
        }
    }

    /// The place of a started operation, unless it is paused or other work was begun after it on its machine.
    pub(crate) fn last_in_hand(&self, id: &BookingId, operation: u32) -> Option<Place> {
        let step = self.bookings().get(id)?.steps.get(operation as usize)?;
        let (Progress::Running { .. }, Some(place)) = (&step.progress, &step.place) else { return None };
        let line = &self.stations().get(&place.machine)?.line;
        let at = line.iter().position(|o| o.is_of(id, operation) && o.phase != Phase::Paused)?;
        line[at + 1..].iter().all(|o| !o.phase.has_begun()).then(|| place.clone())
    }

    /// Started work that has no time on a machine's line, because it may lack only the report of its finish.
    pub fn overtaken<'a>(&'a self, station: &'a Station) -> impl Iterator<Item = Occupation> + 'a {
        let begun =
            self.running_on(station.id()).filter(|(id, operation)| station.find(id, **operation).is_none());
        begun.filter_map(|(id, operation)| {
            let booking = self.bookings().get(id)?;
            let place = booking.steps.get(*operation as usize)?.place.as_ref()?;
            let wanted = &*booking.order.planned(*operation as usize);
            let Place { start, end, changeover_s, .. } = *place;
            let stood =
                Occupation::of((*id, *operation), wanted, booking.order.quantity, &station.machine, start);
            Some(Occupation { end, changeover_s, phase: Phase::Running, ..stood })
        })
    }

    /// Work that other work was begun after has its machine again, if it goes on and nothing else is in hand there.
    pub(crate) fn takes_up_again(
        &mut self,
        id: &BookingId,
        operation: u32,
        expected_end: i64,
        cause: &Cause,
    ) -> bool {
        let machine = &cause.machine;
        let Some(station) = self.stations().get(machine) else { return false };
        let Some(stood) = self.overtaken(station).find(|o| o.is_of(id, operation)) else { return false };
        let Some(mut booking) = self.bookings().get(id).map(|b| Booking::clone(b)) else { return false };
        if station.line.iter().any(|o| o.phase == Phase::Running) {
            return false;
        }
        let start = floor_tick(self.now);
        // Nobody knows how much of it was left: its plant may say.
        let again =
            Occupation { start, end: expected_end.max(start + TICK_S), work_s: 0, pieces: None, ..stood };
        booking.steps[operation as usize].place = Some(crate::schedule::rules::place_of(machine, &again));
        self.put_booking(booking);
        self.occupy(machine, again);
        self.resolve_conflicts([machine.clone()].into(), [*id].into(), cause);
        true
    }

    /// Where work that is reported to begin at `start` ends: by the rule, or straight on where its plant works outside its offer.
    /// What may pause while the machine is closed does so, but for what was done before it opened.
    pub(crate) fn reported_end(&self, station: &Station, start: i64, occupation_s: i64, pauses: bool) -> i64 {
        let open = &station.open;
        if !pauses {
            return open
                .finish(start, occupation_s, false)
                .unwrap_or_else(|| ceil_tick(start + occupation_s));
        }
        let opens = open.opens_after(start).unwrap_or(start);
        // Who prepares it in the evening may go home: only what has gone by was worked.
        let worked_s = opens.min(self.now) - start;
        // Who begins some minutes early gets ready.
        let (from, done_s) = if worked_s > STAYS_S { (opens, worked_s) } else { (start, 0) };
        match occupation_s <= done_s {
            true => ceil_tick(start + occupation_s),
            false => ceil_tick(open.go_on(from, occupation_s - done_s)),
        }
    }

    /// Up to when an expected end may come nearer: what work in hand should take since it began is not given away before
    /// it is done. While its machine is down nobody knows.
    pub(crate) fn soonest_end(&self, id: &BookingId, operation: u32) -> Option<i64> {
        let place = self.last_in_hand(id, operation)?;
        let station = self.stations().get(&place.machine).filter(|station| station.down.is_none())?;
        let o = &station.line[station.find(id, operation)?];
        Some(self.expected_end(station, o).max(ceil_tick(self.now)))
    }

    /// [`State::reported_end`] of a whole occupation, with the time that its pieces leave unused before each break, and another
    /// setup after own work.
    pub(crate) fn expected_end(&self, station: &Station, o: &Occupation) -> i64 {
        let end = self.reported_end(station, o.start, o.changeover_s + o.work_s, o.splittable);
        let start = station.open.opens_after(o.start).filter(|opens| *opens - o.start <= STAYS_S);
        let by_pieces =
            o.pieces.and_then(|p| p.finish(&station.open, start.unwrap_or(o.start), o.changeover_s));
        let end = by_pieces.map_or(end, |by_pieces| by_pieces.max(end));
        self.with_repeated_setups(station, self.repeated_setup_s(o), o.start, end)
    }
}
