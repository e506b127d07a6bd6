//! The end of running pool work follows its piece count and the clock. Since format 19.

use super::pace::{OVERDUE_S, Pace};
use super::worked::Cutoff;
use crate::base::features::Feature;
use crate::base::id::BookingId;
use crate::base::window::{ceil_tick, floor_tick};
use crate::command::{Event, Happening};
use crate::orders::booking::{Booking, DisturbanceKind, Progress};
use crate::orders::disturbance::DisturbanceCause;
use crate::orders::order::OPERATION_MAX_S;
use crate::orders::price;
use crate::schedule::line::{Occupation, Phase, Station};
use crate::schedule::rescheduling::Cause;
use crate::state::State;
use millpool_messages::Message;

/// A count that changes an end by less than this leaves the plan as it is, seconds.
const DRIFT_S: i64 = 600;
/// Overdue work is assumed to be finished before its machinist leaves, until this long after closing time; seconds.
const STAYS_ON_S: i64 = 3600;

/// What a progress report says about the end of its operation.
pub(crate) struct Estimate {
    /// The end by the count; None if the report's own end, or the present one, stands.
    pub(crate) end: Option<i64>,
    pub(crate) doubt: Option<Message>,
}

impl State {
    /// None unless the event reports progress on the work that its machine is running.
    pub(crate) fn estimate_end(&self, event: &Event) -> Option<Estimate> {
        let Happening::Progress { booking, operation, pieces_good, expected_end, left } = event.what else {
            return None;
        };
        let station = self.stations().get(&event.machine).filter(|_| self.tracks_floor())?;
        let work = self.running_work(station).filter(|work| work.is_of(&booking, operation))?;
        let at = self.plausible(event.at, work.start);
        let pace = self.pace_of(station, work, at)?;

        let by_end =
            (expected_end > at).then(|| time_until(station, at, expected_end.min(at + OPERATION_MAX_S)));
        let named_s = by_end.max(left.map(|left| left.work_s.clamp(0, OPERATION_MAX_S)));
        // The time that interrupted work has had is not known.
        let made = if work.work_s == 0 { 0 } else { pieces_good.into() };
        let left_s = pace.left_s(made, named_s)?;

        let end = self.end_after(station, work, at, left_s.min(OPERATION_MAX_S));
        // A slot gives way only if the rest cannot be made before it at the planned pace.
        let soonest = self.end_after(station, work, at, pace.least_left_s(made));
        let end = if named_s.is_some() { end } else { end.min(self.next_slot(station).max(soonest)) };

        let keeps_named_end = pace.named_before_s > 0 && left_s < pace.named_before_s + DRIFT_S;
        let is_on_plan = pace.worked_s + left_s == pace.setup_s + pace.run_s;
        Some(Estimate {
            end: match named_s {
                Some(named_s) if left_s < named_s + DRIFT_S => None,
                None if keeps_named_end => Some(end.min(work.end)),
                None if is_on_plan => Some(self.soonest_end(&booking, operation)?.min(work.end)),
                _ if (end - work.end).abs() < DRIFT_S => Some(work.end),
                _ => Some(end),
            },
            doubt: pace.doubt(made, named_s, station.open.work_between(at, work.end)),
        })
    }

    /// When running work is next overdue.
    pub(crate) fn next_overdue(&self) -> Option<i64> {
        let stations = self.stations().values().take_while(|_| self.tracks_floor());
        let mut running: Vec<_> =
            stations.filter_map(|station| Some((self.running_work(station)?.end, station))).collect();
        running.sort_by_key(|(end, _)| *end);

        running.into_iter().find_map(|(_, station)| Some(self.watched_work(station)?.end + OVERDUE_S))
    }

    /// Gives more time to the running work that is overdue.
    pub(crate) fn extend_overdue_work(&mut self) {
        if self.next_overdue().is_none_or(|due| self.now < due) {
            return;
        }

        let before = self.clone();
        for station in before.stations().values() {
            let overdue = before.running_work(station).filter(|work| work.end + OVERDUE_S <= self.now);
            if let Some(work) = overdue.and_then(|_| before.watched_work(station)) {
                self.extend_overdue(&before, station, work);
            }
        }
    }

    fn extend_overdue(&mut self, before: &State, station: &Station, work: &Occupation) -> Option<()> {
        let (id, operation) = work.operation()?;
        let place = self.last_in_hand(&id, operation)?;
        let made = match self.bookings().get(&id)?.steps[operation as usize].progress {
            Progress::Running { pieces_good, .. } => pieces_good.into(),
            _ => 0,
        };
        let left_s = self.pace_of(station, work, self.now)?.overdue_left_s(made);

        let today = station
            .open
            .ending_after(self.now - STAYS_ON_S)
            .iter()
            .take_while(|it| it.start <= self.now)
            .last();
        let leaves_at = today.map_or(i64::MAX, |open| open.end.max(ceil_tick(self.now) + 2 * OVERDUE_S));
        let end = self.end_after(station, work, self.now, left_s).min(leaves_at).min(self.next_slot(station));

        let reason = DisturbanceCause::Overrun.message();
        let cause = Cause { kind: DisturbanceKind::Overrun, machine: station.id().clone(), reason, before };
        self.ends_at(&id, operation, place, end, &cause);
        Some(())
    }

    /// The operation that a working machine has started last, unless it is finished or ends by the clock.
    fn running_work<'a>(&self, station: &'a Station) -> Option<&'a Occupation> {
        let due = station.line.iter().take_while(|work| work.start <= self.now);
        let last = due.filter(|work| work.phase.has_begun()).last()?;
        let (id, _) = last.operation().filter(|_| last.phase == Phase::Running)?;

        let is_down = station.down.as_ref().is_some_and(|down| self.now < down.until);
        (!is_down && !self.is_slot(&id)).then_some(last)
    }

    /// The running work whose finish would be known by now.
    fn watched_work<'a>(&self, station: &'a Station) -> Option<&'a Occupation> {
        let work = self.running_work(station)?;
        let (id, operation) = work.operation()?;

        let is_overtaken =
            || self.ask_own_step_running(station.id()).is_some_and(|(.., start)| start > work.start);
        let is_watched = self.silences().get(&station.machine.plant).is_none()
            && self.is_open_and_running(id, operation)
            && !self.ask_has_held_report(id, operation)
            && self.now.max(work.end + OVERDUE_S) < self.next_slot(station)
            && !is_overtaken();
        is_watched.then_some(work)
    }

    /// The start of a machine's next hourly slot. A guess does not displace it; its own rules say what an occupied slot costs.
    fn next_slot(&self, station: &Station) -> i64 {
        let is_slot = |work: &&Occupation| work.operation().is_some_and(|(id, _)| self.is_slot(&id));
        let planned = station.line.iter().filter(|work| work.phase == Phase::Planned);

        planned.filter(is_slot).map(|slot| slot.start).next().unwrap_or(i64::MAX)
    }

    fn is_open_and_running(&self, id: BookingId, operation: u32) -> bool {
        self.bookings().get(&id).is_some_and(|lot| lot.is_open())
            && self.last_in_hand(&id, operation).is_some()
    }

    fn pace_of(&self, station: &Station, work: &Occupation, at: i64) -> Option<Pace> {
        let (id, operation) = work.operation()?;
        let (lot, k) = (self.bookings().get(&id)?, operation as usize);
        let worked_s = match self.has(Feature::WorkedTime) {
            true => self.worked_s(lot, k, Cutoff::count(at)),
            false => self.open_time_worked_s(station, lot, work, at),
        };

        let pace = self.step_pace(station, lot, k, worked_s);
        Some(Pace {
            has_waited: pace.has_waited || self.ask_own_step_started_after(station, work.start),
            named_before_s: time_until(station, at, self.named_end(id, operation).min(work.end)),
            ..pace
        })
    }

    /// An operation against its plan, after it was worked for so long.
    pub(super) fn step_pace(&self, station: &Station, lot: &Booking, k: usize, worked_s: i64) -> Pace {
        let planned = lot.order.planned(k);
        let whole = price::reckon(&planned, lot.order.quantity, &station.machine);
        let pieces = lot.pieces_for(k as u32).max(1);
        let changeover_s = lot.steps[k].place.as_ref().map_or(0, |place| place.changeover_s);

        let is_last = k + 1 == lot.steps.len();
        let awaits_approval =
            is_last && lot.order.options.as_ref().is_some_and(|options| options.first_article);

        Pace {
            setup_s: changeover_s + whole.work_s - whole.run_s,
            run_s: price::reckon(&planned, pieces, &station.machine).run_s,
            pieces,
            worked_s,
            per_cycle: 1,
            has_waited: awaits_approval,
            named_before_s: 0,
        }
    }

    fn end_after(&self, station: &Station, work: &Occupation, at: i64, left_s: i64) -> i64 {
        let end = station.open.go_on(floor_tick(at), left_s);
        ceil_tick(self.with_repeated_setups(station, self.repeated_setup_s(work), at, end).max(self.now + 1))
    }
}

/// The time to work until a named end. One after closing time says that the machinist stays on.
pub(super) fn time_until(station: &Station, at: i64, end: i64) -> i64 {
    let closes_at = station.open.between(at, end).last().map_or(at, |open| open.end);

    station.open.between(at, end).map(|open| open.length()).sum::<i64>() + (end - closes_at).max(0)
}
