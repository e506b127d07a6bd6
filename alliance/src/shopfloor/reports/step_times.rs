//! Two times of an operation that its place no longer shows: the start that its plant agreed to, and the end that it named.

use super::StepTimes;
use crate::base::id::BookingId;
use crate::command::Move;
use crate::orders::booking::Booking;
use crate::state::State;

impl State {
    /// When a planned operation must start. A move into free time offers an earlier start, and binds nobody.
    /// Nor does a place before the start that a plant's lead time needs.
    pub fn agreed_start(&self, lot: &Booking, operation: u32) -> Option<i64> {
        let place = lot.steps.get(operation as usize)?.place.as_ref()?;
        let start = self.step_times(lot, operation)?.agreed_start.max(place.start);

        Some(self.ask_latest_start(lot, operation).map_or(start, |latest| latest.max(start)))
    }

    /// The end that the plant has last named for a running operation; 0 for none.
    pub(crate) fn named_end(&self, id: BookingId, operation: u32) -> i64 {
        let times = self.bookings().get(&id).and_then(|lot| self.step_times(lot, operation));
        times.map_or(0, |times| times.named_end)
    }

    pub(crate) fn note_named_end(&mut self, id: BookingId, operation: u32, named_end: i64) {
        let times = self.bookings().get(&id).and_then(|lot| self.step_times(lot, operation));

        if let Some(times) = times.filter(|times| self.tracks_floor() && times.named_end != named_end) {
            self.reports.step_times.put((id, operation), StepTimes { named_end, ..times });
        }
    }

    /// Keeps the start of an operation that is about to move forward.
    pub(crate) fn note_advance(&mut self, advance: &Move) -> Option<()> {
        let lot = self.bookings().get(&advance.booking)?;
        let agreed_start =
            self.agreed_start(lot, advance.operation).filter(|start| advance.start < *start)?;
        let times = self.step_times(lot, advance.operation)?;

        self.reports
            .step_times
            .put((advance.booking, advance.operation), StepTimes { agreed_start, ..times });
        Some(())
    }

    /// The row of a placed operation. It starts empty on another machine, and after an amendment.
    fn step_times(&self, lot: &Booking, operation: u32) -> Option<StepTimes> {
        let machine = &lot.steps.get(operation as usize)?.place.as_ref()?.machine;
        let stored = self.reports.step_times.get(&(lot.id, operation));

        Some(
            stored
                .filter(|it| it.machine == *machine && it.amended_at == lot.amended_at)
                .cloned()
                .unwrap_or_else(|| StepTimes {
                    lot: lot.id,
                    operation,
                    machine: machine.clone(),
                    amended_at: lot.amended_at,
                    agreed_start: 0,
                    named_end: 0,
                }),
        )
    }
}
