//! A count or a finish can show that a paused operation has resumed, although nobody reported that. Since format 21.

use super::pauses::PauseReport;
use crate::base::id::BookingId;
use crate::base::refusal::Refusal;
use crate::base::window::{TICK_S, Window, Windows};
use crate::orders::booking::Booking;
use crate::schedule::line::{Phase, Station};
use crate::schedule::rescheduling::Cause;
use crate::state::State;

impl State {
    /// Applies a progress report on a paused operation. One that shows new work resumes it, if its machine is free.
    pub(super) fn record_progress_in_pause(
        &mut self,
        id: &BookingId,
        operation: u32,
        report: PauseReport,
        names_end: bool,
        cause: &Cause,
    ) -> Result<(), Refusal> {
        let (lot, place) = self.in_work(&cause.machine, id, operation)?;
        let (step, station) = (&lot.steps[operation as usize], self.station(&place.machine)?);
        let Some(pause) = step.pause().copied() else { return Ok(()) };

        let at = self.plausible(report.at, 0);
        let has_worked =
            at > pause.since + TICK_S && (names_end || report.pieces_good > step.pieces_so_far());
        if has_worked && place.machine == cause.machine && !self.is_busy(station) {
            let free_since = self.other_work(station, &lot, operation).iter().map(|work| work.end).max();
            let needed_from = self.latest_resumption(station, &lot, operation, report.pieces_good.into(), at);
            return self.resume(id, operation, needed_from.max(free_since.unwrap_or(0)).min(at), cause);
        }

        if report.pieces_good == 0 {
            return Ok(());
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
        let pause = lot.steps[operation as usize].pause_mut()?;
        pause.resumed_at = Some(at);
        pause.setup_s = setup_s;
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
        let (k, step) = (operation as usize, &lot.steps[operation as usize]);
        let Some(pause) = step.pause().filter(|_| pieces > step.pieces_so_far().into()) else { return at };

        let needed_s = (self.stated_s(lot, k, pieces) - self.worked_so_far_s(lot, k)).min(pause.left_s);
        if needed_s <= 0 {
            return at;
        }

        let lent = Windows::union(self.open_account(station.id()).lent.iter().copied());
        let other = self.other_work(station, lot, operation);
        let work_s = needed_s + self.second_setup_s(station, lot, k, at);
        let from = lent.without(other.iter().copied()).go_back(at, work_s).max(pause.since);

        let in_the_way = other.ending_after(from).first().filter(|work| work.start <= from);
        in_the_way.map_or(from, |work| work.end).min(at)
    }

    /// The reported times of other pool and own work on a machine.
    fn other_work(&self, station: &Station, lot: &Booking, operation: u32) -> Windows {
        let pool: Vec<Window> = self.pool_time(station.id(), Some((lot.id, operation)));

        Windows::union(pool.into_iter().chain(self.ask_reported_own_work(station)))
    }

    /// Whether other work has been reported on a machine since an operation paused there.
    pub(crate) fn has_had_work_since(&self, station: &Station, paused_at: i64) -> bool {
        let mut reported =
            self.pool_time(station.id(), None).into_iter().chain(self.ask_reported_own_work(station));

        self.is_busy(station) || reported.any(|work| work.end > paused_at)
    }

    fn is_busy(&self, station: &Station) -> bool {
        station.line.iter().any(|work| work.phase == Phase::Running)
            || self.ask_own_step_running(station.id()).is_some()
    }
}
