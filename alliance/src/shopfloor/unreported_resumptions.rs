//! A count or a finish can show that a paused operation has resumed, although nobody reported that. Since format 21.

use super::pauses::PauseReport;
use crate::base::id::BookingId;
use crate::base::refusal::Refusal;
use crate::base::window::{TICK_S, Window, Windows, floor_tick};
use crate::orders::booking::{Booking, Progress};
use crate::orders::pause::Pause;
use crate::schedule::line::{Phase, Station};
use crate::schedule::rescheduling::Cause;
use crate::state::State;

/// Unreported work is believed if it went at most this many times faster than stated.
const FASTEST_PACE: i64 = 2;

impl State {
    /// Applies a person's count for a paused operation. It has resumed if its machine has had time for the new pieces since.
    pub(super) fn record_progress_in_pause(
        &mut self,
        id: &BookingId,
        operation: u32,
        report: PauseReport,
        cause: &Cause,
    ) -> Result<(), Refusal> {
        let (lot, place) = self.in_work(&cause.machine, id, operation)?;
        let station = self.station(&place.machine)?;
        let Some(pause) = lot.steps[operation as usize].pause() else { return Ok(()) };

        let at = self.plausible(report.at, 0);
        let other_ends = self.other_work(station, &lot, operation).iter().map(|work| work.end).max();
        let free_since = other_ends.unwrap_or(0).max(pause.since);
        let needed_s = self.unexplained_work_s(&lot, operation, report.pieces_good.into());

        let lent = self.lent_time(station);
        let has_had_time = needed_s > TICK_S && lent.work_between(free_since, at) >= needed_s / FASTEST_PACE;
        if has_had_time && place.machine == cause.machine && !self.is_busy(station) {
            let resumed_at = self.latest_resumption(station, &lot, operation, report.pieces_good.into(), at);
            return self.resume(id, operation, resumed_at.max(free_since), cause);
        }

        let count = PauseReport { at: self.now, expected_until: pause.expected_until, ..report };
        self.record_pause(id, operation, count, cause)
    }

    /// Ends the pause of an operation that is reported to be finished with `pieces`, or with all if that is 0.
    pub(super) fn end_pause_by_finish(
        &mut self,
        id: &BookingId,
        operation: u32,
        pieces: i64,
        at: i64,
        cause: &Cause,
    ) -> Result<(), Refusal> {
        let (lot, place) = self.in_work(&cause.machine, id, operation)?;
        let station = self.station(&place.machine)?;
        let pieces = if pieces > 0 { pieces } else { lot.pieces_for(operation) };
        let resumed_at = self.latest_resumption(station, &lot, operation, pieces, at);

        if resumed_at < at {
            let setup_s = self.second_setup_s(station, &lot, operation as usize, at);
            self.end_pause(id, operation, resumed_at, setup_s);
            self.put_in_hand(&place.machine, (*id, operation), resumed_at);
        } else {
            self.end_pause_without_work(id, operation, at);
        }
        Ok(())
    }

    /// Ends the pause of an operation that ends at a time without having resumed.
    pub(crate) fn end_pause_without_work(&mut self, id: &BookingId, operation: u32, at: i64) -> Option<()> {
        self.end_pause(id, operation, at, 0)?;

        // A finish that is reported late can precede the pauses.
        let mut lot = Booking::clone(self.bookings().get(id)?);
        lot.steps[operation as usize].pauses.retain(|pause| pause.since < at);
        self.put_booking(lot);
        Some(())
    }

    fn end_pause(&mut self, id: &BookingId, operation: u32, at: i64, setup_s: i64) -> Option<()> {
        let step = &self.bookings().get(id)?.steps[operation as usize];
        let machine = step.pause().and(step.place.as_ref())?.machine.clone();
        self.lift_rest(&machine, id, operation);

        let mut lot = Booking::clone(self.bookings().get(id)?);
        let step = &mut lot.steps[operation as usize];
        let count_before_finish = Some(step.pieces_so_far());
        let pause = step.pause_mut()?;

        *pause = Pause { resumed_at: Some(at), setup_s, count_before_finish, ..*pause };
        self.put_booking(lot);
        Some(())
    }

    /// Pauses an operation again whose withdrawn finish had ended its pause. None if it was running when it finished.
    pub(crate) fn restore_pause(&mut self, id: &BookingId, operation: u32) -> Option<()> {
        let mut lot = Booking::clone(self.bookings().get(id)?);
        let step = &mut lot.steps[operation as usize];
        let (started_at, pause) = (step.started_at()?, step.pauses.last_mut()?);
        let pieces_good = pause.count_before_finish.take()?;

        *pause = Pause { resumed_at: None, setup_s: 0, ..*pause };
        step.progress = Progress::Running { started_at, pieces_good };
        let place = step.place.as_mut()?;
        place.end = floor_tick(pause.since).max(place.start);

        self.put_down(&place.machine, (*id, operation), pause.since);
        self.put_booking(lot);
        Some(())
    }

    /// When a paused operation must have resumed to have `pieces` by a time, at their stated time and around the machine's
    /// other work. It is that time if they needed no more work.
    fn latest_resumption(
        &self,
        station: &Station,
        lot: &Booking,
        operation: u32,
        pieces: i64,
        at: i64,
    ) -> i64 {
        let k = operation as usize;
        let needed_s = self.unexplained_work_s(lot, operation, pieces);
        let Some(pause) = lot.steps[k].pause().filter(|_| needed_s > 0) else { return at };

        let lent = self.lent_time(station);
        let other = self.other_work(station, lot, operation);
        let work_s = needed_s + self.second_setup_s(station, lot, k, at);
        let from = lent.without(other.iter().copied()).go_back(at, work_s).max(pause.since);

        let in_the_way = other.ending_after(from).first().filter(|work| work.start <= from);
        in_the_way.map_or(from, |work| work.end).min(at)
    }

    /// The stated time of a paused operation's new pieces that its runs so far do not account for.
    fn unexplained_work_s(&self, lot: &Booking, operation: u32, pieces: i64) -> i64 {
        let (k, step) = (operation as usize, &lot.steps[operation as usize]);
        let pause = step.pause().filter(|_| pieces > step.pieces_so_far().into());

        pause.map_or(0, |pause| {
            (self.stated_s(lot, k, pieces) - self.worked_so_far_s(lot, k)).min(pause.left_s)
        })
    }

    fn lent_time(&self, station: &Station) -> Windows {
        Windows::union(self.open_account(station.id()).lent.iter().copied())
    }

    /// The reported times of other pool and own work on a machine.
    fn other_work(&self, station: &Station, lot: &Booking, operation: u32) -> Windows {
        let pool: Vec<Window> = self.pool_time(station.id(), Some((lot.id, operation)));

        Windows::union(pool.into_iter().chain(self.ask_reported_own_work(station)))
    }

    fn is_busy(&self, station: &Station) -> bool {
        station.line.iter().any(|work| work.phase == Phase::Running)
            || self.ask_own_step_running(station.id()).is_some()
    }
}
