//! Applying an accepted event to the plan, the usage totals and the bill.

use super::*;

impl State {
    /// Applies all that follows from an event, or nothing. `source` is what its reporter says of the count.
    pub(super) fn apply_event(
        &mut self,
        plant: &PlantId,
        event: &Event,
        source: CountSource,
    ) -> Result<(), Refusal> {
        if self.station(&event.machine)?.machine.plant != *plant {
            return Err(Refusal::unknown("machine_id", &event.machine));
        }

        // Most events move no work, and so need no copy of the state.
        match event.what {
            Happening::State(state) => self.set_machine_state(&event.machine, event.at, state),
            Happening::Down { is_over: true, .. } => self.meter_outage(event),
            _ => {
                let before = self.clone();
                if let Err(refusal) = self.record_event(&before, plant, event, source) {
                    *self = before;
                    return Err(refusal);
                }
            }
        }
        Ok(())
    }

    fn record_event(
        &mut self,
        before: &State,
        plant: &PlantId,
        event: &Event,
        source: CountSource,
    ) -> Result<(), Refusal> {
        if let Some([finish, scrap]) = self.without_a_piece(event) {
            self.apply_event(plant, &finish, source)?;
            return self.apply_event(plant, &scrap, source);
        }

        if let Happening::Scrapped { booking, operation, pieces_scrapped, .. } = event.what
            && self.bookings().get(&booking).is_some_and(|lot| loses_all(lot, operation, pieces_scrapped))
        {
            self.post_undelivered(booking);
        }

        self.dispatch_event(before, plant, event)?;
        self.count(before, event);
        if let Happening::Started { booking, operation } = event.what {
            self.pause_if_overtaken(&booking, operation);
        }
        self.record_count_source(event, source);
        self.meter(before, event);
        self.note_pool_occupant(before, event);
        Ok(())
    }
}

fn loses_all(lot: &Booking, operation: u32, pieces: u32) -> bool {
    (operation as usize) < lot.steps.len() && i64::from(pieces) >= lot.pieces_at(operation)
}
