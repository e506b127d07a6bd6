//! Rescheduling after reports and disturbances.
//!
//! Whatever is impossible by now is put off by some minutes on its machine, if that breaks no promise; else it loses its place,
//! with the disturbance on record, and waits for a repair. Nothing else moves.

use crate::base::id::{BookingId, MachineId};
use crate::base::stored_text;
use crate::base::window::{Windows, ceil_tick};
use crate::orders::booking::{Booking, DISTURBANCES_MAX, Disturbance, DisturbanceKind, Place, Step};
use crate::orders::disturbance::DisturbanceCause;
use crate::schedule::line::{Occupation, Phase, Station, Use};
use crate::schedule::rules::TooSoon;
use crate::state::State;
use millpool_messages::Message;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::LazyLock;

/// Work is put off by this at most for one thing that happens, seconds. For more, another machine may be the sooner one.
pub const PUT_OFF_MAX_S: i64 = 3600;
/// Who writes up a day's work in the evening, or the next morning, has told of it by then, seconds after its time.
pub(crate) const TOLD_WITHIN_S: i64 = 86_400;

static PLANT_OFFLINE: LazyLock<Message> = LazyLock::new(|| DisturbanceCause::PlantOffline.message());

/// What happened, to be put on record with every booking that it touches.
#[derive(Clone)]
pub(crate) struct Cause<'a> {
    pub(crate) kind: DisturbanceKind,
    pub(crate) machine: MachineId,
    pub(crate) reason: Message,
    /// The state before it happened, to tell what has become late by it.
    pub(crate) before: &'a State,
}

impl State {
    /// Makes the plan whole again after something happened to `machines` and `bookings`: what can no longer
    /// stand where it is is put off there, or else loses its place, and no more than that.
    pub(crate) fn resolve_conflicts(
        &mut self,
        mut machines: BTreeSet<MachineId>,
        mut bookings: BTreeSet<BookingId>,
        cause: &Cause,
    ) {
        while !machines.is_empty() || !bookings.is_empty() {
            while let Some(next) = machines.pop_first() {
                bookings.extend(self.clear_line(&next, cause));
            }
            while let Some(next) = bookings.pop_first() {
                machines.extend(self.clear_chain(&next, cause));
            }
        }
    }

    /// What pauses while its machine is closed would wait for as long as that is closed now, though it is due. Where that is no
    /// matter of minutes, or breaks a promise that was kept, it loses its place, as what does not pause does by the rule.
    /// Answers with the bookings.
    pub(crate) fn displace_kept_waiting(&mut self, cause: &Cause) -> BTreeSet<BookingId> {
        self.disturb_slots(cause);
        let Some(station) = self.stations().get(&cause.machine) else { return BTreeSet::new() };
        let is_due = |o: &&Occupation| o.phase == Phase::Planned && o.splittable && o.start <= self.now;
        // An outage may be prolonged again and again, by half an hour each time.
        let lent = self.offers().values().filter(|offer| {
            offer.machine == cause.machine && !offer.withdrawn && self.overtime_terms(&offer.id).is_none()
        });
        let is_long = station.down.as_ref().is_some_and(|down| {
            Windows::union(lent.flat_map(|offer| offer.open.between(down.since, down.until))).total()
                > PUT_OFF_MAX_S
        });
        let due = station.line.iter().filter(is_due);
        let kept_waiting: Vec<(BookingId, u32)> = due
            .filter_map(|o| {
                let (id, operation) = o.operation()?;
                let booking = self.bookings().get(&id)?;
                let stood_until = booking.steps.get(operation as usize)?.place.as_ref()?.end;
                let latest = match stood_until <= booking.work_due() {
                    _ if is_long => stood_until,
                    true => booking.work_due().min(stood_until + PUT_OFF_MAX_S),
                    false => stood_until + PUT_OFF_MAX_S,
                };
                let end = o.end_in(&station.open, o.changeover_s);
                end.is_none_or(|end| end > latest).then_some((id, operation))
            })
            .collect();
        kept_waiting.iter().for_each(|(id, operation)| drop(self.displace(id, *operation, cause)));
        kept_waiting.into_iter().map(|(id, _)| id).collect()
    }

    /// Puts off or displaces what breaks the rule on a line. Answers with the bookings whose places changed.
    fn clear_line(&mut self, machine: &MachineId, cause: &Cause) -> BTreeSet<BookingId> {
        let mut touched = BTreeSet::new();
        let mut changed = Vec::new();
        loop {
            let broken = self.edit_station(machine, |s| {
                let settled = s.recompute();
                changed.extend(settled.changed);
                let first = settled.broken.into_iter().next()?;
                match &s.line[first.index].purpose {
                    Use::Work { booking, operation } => Some(Some((*booking, *operation))),
                    Use::Tooling => {
                        s.remove_tooling(first.index);
                        Some(None)
                    }
                }
            });
            match broken.flatten() {
                None => break,
                Some(None) => {}
                Some(Some(blocked)) => {
                    let (booking, operation) = self.giving_way(machine, blocked);
                    if self.right_shift(&booking, operation, i64::MIN, cause).as_ref() != Some(machine)
                        && self.displace(&booking, operation, cause).as_ref() != Some(machine)
                    {
                        self.edit_station(machine, |s| s.take(&booking, operation));
                    }
                    touched.insert(booking);
                }
            }
        }
        touched.extend(self.sync(machine, changed));
        touched
    }

    /// Puts off or displaces what its part cannot reach in time. Answers with the machines whose lines change. What
    /// has become late by it, or later, has the cause on record.
    fn clear_chain(&mut self, id: &BookingId, cause: &Cause) -> BTreeSet<MachineId> {
        let mut machines = BTreeSet::new();
        while let Some(booking) = self.bookings().get(id) {
            let Some(TooSoon { operation, possible, .. }) = self.chain_fault(booking) else { break };
            let late = Cause { kind: DisturbanceKind::LatePart, ..cause.clone() };
            let shifted = self.right_shift(id, operation, possible, &late);
            machines.extend(shifted.or_else(|| self.displace(id, operation, &late)));
        }
        self.note_lateness(id, cause);
        machines
    }

    /// Puts the cause on record with a booking that has become late by it, or later, unless that was done already.
    fn note_lateness(&mut self, id: &BookingId, cause: &Cause) {
        if let (Some(was), Some(is)) = (cause.before.bookings().get(id), self.bookings().get(id))
            && is.lateness_s() > was.lateness_s().or(is.lateness_s())
            && is.disturbances == was.disturbances
        {
            let mut booking = Booking::clone(is);
            let operation = booking.steps.iter().position(|s| !s.is_finished()).unwrap_or(0) as u32;
            self.record(&mut booking, operation, cause);
            self.put_booking(booking);
        }
    }

    /// Puts a cause on record. When pieces were lost is remembered longest: plants tell by it what to make anew.
    pub(crate) fn record(&self, booking: &mut Booking, operation: u32, cause: &Cause) {
        let Cause { kind, machine, reason, .. } = cause.clone();
        if booking.disturbances.len() == DISTURBANCES_MAX {
            let is_less = |d: &Disturbance| d.kind != DisturbanceKind::Scrap;
            booking.disturbances.remove(booking.disturbances.iter().position(is_less).unwrap_or(0));
        }
        let (reason, typed_reason) = (reason.to_string(), stored_text::typed(self.format, Some(&reason)));
        booking.disturbances.push(Disturbance {
            kind,
            at: self.now,
            machine,
            operation,
            reason,
            cause: typed_reason.as_ref().and_then(DisturbanceCause::of_message),
            typed_reason,
        });
    }

    /// Puts planned work off on its machine, until `soonest` at least, and what stands behind it with it: where that is a
    /// matter of minutes, and breaks no promise. Answers with the machine; None where it cannot stay there.
    ///
    /// It ends: whatever gives way begins later each time, and never by more than [`PUT_OFF_MAX_S`] than it did before
    /// all this.
    pub(crate) fn right_shift(
        &mut self,
        id: &BookingId,
        operation: u32,
        soonest: i64,
        cause: &Cause,
    ) -> Option<MachineId> {
        let place = self.bookings().get(id)?.steps.get(operation as usize)?.place.clone()?;
        let mut station = Station::clone(self.stations().get(&place.machine)?);
        station.prune(self.now);
        let moved = station.right_shift(id, operation, ceil_tick(soonest.max(place.start)))?;
        let is_later = station.find(id, operation).is_some_and(|at| station.line[at].start > place.start);
        let moved = self.moved(&station, &moved, cause)?;
        let pushes_slot = !self.is_slot(id) && moved.values().any(|b| b.order.is_slot());
        if pushes_slot || !is_later || !moved.values().all(|b| b.id == *id || self.chain_fault(b).is_none()) {
            return None;
        }
        for (id, booking) in moved {
            self.put_booking(booking);
            self.note_lateness(&id, cause);
        }
        self.edit_station(&place.machine, |s| s.line = station.line);
        Some(place.machine)
    }

    /// The bookings of operations that have other times on `station` than they had; None if one begins much later than
    /// before the cause, or ends after its promise. What was late before the cause may end as much later as it may begin.
    fn moved(
        &self,
        station: &Station,
        moved: &[(BookingId, u32, usize)],
        cause: &Cause,
    ) -> Option<BTreeMap<BookingId, Booking>> {
        let mut bookings = BTreeMap::new();
        for (id, operation, at) in moved {
            let (occupation, k) = (&station.line[*at], *operation as usize);
            let place = crate::schedule::rules::place_of(station.id(), occupation);
            let known = self.bookings().get(id)?;
            if known.steps.get(k)?.place.as_ref() == Some(&place) {
                continue;
            }
            let here = |state: &State| {
                let place = state.bookings().get(id)?.steps.get(k)?.place.clone();
                place.filter(|place| place.machine == *station.id())
            };
            let before = here(cause.before).or_else(|| here(self))?;
            let was_late = cause.before.bookings().get(id).is_some_and(|was| was.lateness_s() > Some(0));
            let latest = match was_late {
                _ if known.order.is_slot() => known.work_due() + PUT_OFF_MAX_S,
                true => known.work_due().max(before.end + PUT_OFF_MAX_S),
                false => known.work_due(),
            };
            if place.start > before.start + PUT_OFF_MAX_S || place.end > latest {
                return None;
            }
            let booking = bookings.entry(*id).or_insert_with(|| Booking::clone(known));
            booking.steps[k].place = Some(place);
        }
        Some(bookings)
    }

    /// Takes an operation's place and puts the cause on record. Answers with the machine that it leaves.
    pub(crate) fn displace(&mut self, id: &BookingId, operation: u32, cause: &Cause) -> Option<MachineId> {
        let mut booking = Booking::clone(self.bookings().get(id)?);
        let place = booking.steps.get_mut(operation as usize)?.place.take()?;
        self.record(&mut booking, operation, cause);
        self.put_booking(booking);
        self.edit_station(&place.machine, |s| s.vacate(id, operation));
        Some(place.machine)
    }

    /// Why planned work is stranded: an outage keeps it from being made where it stands, and it was not, as nobody has told so
    /// within a day of its time; or its plant was cut off before it could hear of it, and has a day left for that at most.
    pub fn stranded_by(&self, booking: &Booking, step: &Step) -> Option<&str> {
        self.stranding_reason(booking, step).map(|(english, _)| english)
    }

    fn stranding_reason(&self, booking: &Booking, step: &Step) -> Option<(&str, Option<&Message>)> {
        let is_soon = |place: &Place| place.start < self.now + TOLD_WITHIN_S;
        if self.is_unheard_of(booking, step) && step.place.as_ref().is_some_and(is_soon) {
            return Some((PLANT_OFFLINE.english(), Some(&PLANT_OFFLINE)));
        }
        let is_long_over = |place: &&Place| self.now >= place.end + TOLD_WITHIN_S;
        let place = step.place.as_ref().filter(is_long_over)?;
        let down = self.stations().get(&place.machine)?.down.as_ref()?;
        step.is_planned().then_some((&down.reason, down.typed_reason.as_ref()))
    }

    /// Puts on record with work that a repair has just moved why it was stranded `before`, if it was: it was displaced like
    /// what was to come then.
    pub(crate) fn note_stranded(&mut self, before: &State, id: &BookingId, operation: u32) {
        let stranded = before.bookings().get(id).and_then(|was| {
            let step = was.steps.get(operation as usize)?;
            Some((before.stranding_reason(was, step)?, step.place.as_ref()?))
        });
        let booking = self.bookings().get(id).map(|booking| Booking::clone(booking));
        let (Some(((english, typed), place)), Some(mut booking)) = (stranded, booking) else { return };
        let (machine, reason) = (place.machine.clone(), stored_text::restored(english, typed));
        let cause = Cause { kind: DisturbanceKind::Breakdown, machine, reason, before };
        self.record(&mut booking, operation, &cause);
        self.put_booking(booking);
    }
}
