//! Cancelling in format 14. Stored logs replay through this code, so it must not change.

use super::booking::{Booking, Progress};
use super::cancellation::RunningOperation;
use crate::state::State;

impl State {
    /// Ends a cancelled lot's running operations as if they had never started.
    pub(super) fn discard_running_work(&mut self, lot: &Booking) {
        self.assert_replay();
        let running = self.running_operations(lot);

        let mut booking = lot.clone();
        for work in &running {
            let step = &mut booking.steps[work.operation as usize];
            step.progress = Progress::Planned;
            step.place = None;
        }
        self.put_booking(booking);

        for RunningOperation { machine, operation, known_until } in running {
            self.spend(&machine, &lot.id, operation);
            self.put_down(&machine, (lot.id, operation), known_until);
            self.on_operation_interrupted(lot.id, operation);
        }
    }
}
