//! A start that has moved forward is an offer. If the plant does not take it, the step moves back with the clock.

use super::model::{Queues, Work};
use super::turns::Change;
use crate::view::View;
use millpool_alliance::line::{Occupation, Phase, Station};
use millpool_alliance::{Booking, MachineId, Window};

/// How long the offer stands, seconds.
const OFFER_S: i64 = 1800;

/// The machines with such a step.
pub(crate) fn with_lapsed_start(state: View<'_>) -> Vec<MachineId> {
    let is_lapsed = |work: &Occupation| {
        let (id, operation) = work.operation().filter(|_| work.phase == Phase::Planned)?;
        Some(has_lapsed(state, state.bookings().get(&id)?, operation as usize, work.window()))
    };
    let has_one = |station: &Station| {
        station
            .line
            .iter()
            .take_while(|work| work.start < state.now())
            .any(|work| is_lapsed(work) == Some(true))
    };

    state.stations().values().filter(|station| has_one(station)).map(|station| station.id().clone()).collect()
}

/// Whether a step need not have started yet, whatever its place says.
pub(super) fn is_offered_early(state: View<'_>, lot: &Booking, operation: usize) -> bool {
    state.agreed_start(lot, operation as u32) >= Some(state.now())
}

fn has_lapsed(state: View<'_>, lot: &Booking, operation: usize, place: Window) -> bool {
    place.end.min(place.start + OFFER_S) <= state.now() && is_offered_early(state, lot, operation)
}

impl Queues<'_> {
    pub(super) fn move_lapsed_steps(&mut self, machines: &[usize]) {
        for &machine in machines {
            for step in self.machines[machine].queue.clone() {
                self.move_if_lapsed(step);
            }
        }
    }

    fn move_if_lapsed(&mut self, step: usize) -> Option<Change> {
        let Work::Pool { lot, operation } = self.steps[step].work else { return None };
        let place =
            self.steps[step].place.filter(|place| has_lapsed(self.state, lot, operation, place.window))?;

        let length = self.machines[place.machine].queue.len();
        let turns = self.turns_from(Change { step, place, turn: self.turn_of(step)?, fen: 0 });
        let fen_per_hour = self.orders[self.steps[step].order].penalty.fen_per_hour();
        self.make_best(step, turns.filter(|change| change.turn < length).collect(), fen_per_hour, i64::MAX)
    }
}
