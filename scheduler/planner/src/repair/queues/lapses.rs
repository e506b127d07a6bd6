//! A start that has moved forward is an offer. If the plant does not take it, the step returns to its
//! agreed start and stays there. The dispatch list still shows that it can start now.

use super::model::{Place, Queues, Work};
use super::turns::Change;
use crate::view::View;
use millpool_alliance::line::{Occupation, Phase, Station};
use millpool_alliance::{Booking, BookingId, MachineId, Window};
use std::collections::BTreeMap;

/// How long the offer stands, seconds.
const OFFER_S: i64 = 1800;

/// The operations whose offer has lapsed. Only the leader remembers them, so the next leader may
/// offer each once more.
#[derive(Clone, Debug, Default)]
pub struct LapsedOffers(BTreeMap<(BookingId, usize), Lapse>);

#[derive(Clone, Debug)]
struct Lapse {
    /// The plant has declined only the time before this.
    agreed_start: i64,
    circumstances: Circumstances,
}

/// When these change, an offer can be made again.
#[derive(Clone, Debug, PartialEq, Eq)]
struct Circumstances {
    machine: MachineId,
    had_pieces: bool,
}

impl Circumstances {
    /// None unless the operation is planned.
    fn of(state: View<'_>, lot: &Booking, operation: usize) -> Option<Circumstances> {
        let step = lot.steps.get(operation).filter(|step| step.is_planned() && lot.is_open())?;
        let machine = step.place.as_ref()?.machine.clone();

        Some(Circumstances { machine, had_pieces: state.is_ready(lot, operation as u32) })
    }
}

impl LapsedOffers {
    fn forget_outdated(&mut self, state: View<'_>) {
        self.0.retain(|(id, operation), lapse| {
            let present = state.bookings().get(id).and_then(|lot| Circumstances::of(state, lot, *operation));
            present.as_ref() == Some(&lapse.circumstances)
        });
    }
}

/// The machines with an offer that has just lapsed.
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
    /// Returns the steps whose offers lapse on some machines, and keeps all that have lapsed out of the declined time.
    pub(super) fn move_lapsed_steps(&mut self, machines: &[usize], lapsed: &mut LapsedOffers) {
        lapsed.forget_outdated(self.state);
        for &machine in machines {
            for step in self.machines[machine].queue.clone() {
                self.move_if_lapsed(step, lapsed);
            }
        }

        for step in 0..self.steps.len() {
            if let Work::Pool { lot, operation } = self.steps[step].work
                && let Some(lapse) = lapsed.0.get(&(lot.id, operation))
            {
                let declined_until = lapse.agreed_start.min(self.steps[step].start());
                self.steps[step].floor = self.floor(step).max(declined_until).into();
            }
        }
    }

    fn move_if_lapsed(&mut self, step: usize, lapsed: &mut LapsedOffers) -> Option<Change> {
        let Work::Pool { lot, operation } = self.steps[step].work else { return None };
        let place =
            self.steps[step].place.filter(|place| has_lapsed(self.state, lot, operation, place.window))?;
        let agreed_start = self.state.agreed_start(lot, operation as u32)?;
        let circumstances = Circumstances::of(self.state, lot, operation)?;
        lapsed.0.insert((lot.id, operation), Lapse { agreed_start, circumstances });

        // If other work has taken its old place and it cannot wait longer, it stays near the clock.
        let agreed = Place { earliest: Some(agreed_start), ..place };
        self.take_best_turn(step, agreed).or_else(|| self.take_best_turn(step, place))
    }

    fn take_best_turn(&mut self, step: usize, place: Place) -> Option<Change> {
        let others = self.machines[place.machine].queue.len() - 1;
        let turn = self.first_useful_turn(step, place).saturating_sub(1).max(self.turn_of(step)?);
        let turns = self.turns_from(Change { step, place, turn, fen: 0 });

        let fen_per_hour = self.orders[self.steps[step].order].penalty.fen_per_hour();
        self.make_best(step, turns.filter(|change| change.turn <= others).collect(), fen_per_hour, i64::MAX)
    }
}
