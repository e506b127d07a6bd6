//! How often an operation moves in the plan.

use super::turns::Turns;
use millpool_alliance::{BookingId, Place, State};
use std::collections::BTreeMap;

/// A smaller change of a start is not counted, until several add up to this.
const MOVE_MIN_S: i64 = 1800;

#[derive(Default)]
pub(super) struct Moves {
    /// The place that was last announced for each operation.
    announced: BTreeMap<(BookingId, usize), Place>,
    by_lot: BTreeMap<BookingId, i64>,
    seen_revision: u64,
    /// The moves that are more than a drift.
    pub(super) turns: Turns,
}

impl Moves {
    /// Counts the moves since the last call. Losing a place is not one, but getting another is.
    pub(super) fn observe(&mut self, state: &State) {
        let seen_revision = std::mem::replace(&mut self.seen_revision, state.revision());
        self.turns.observe(state);

        for lot in state.open_bookings().filter(|lot| lot.revision > seen_revision) {
            for (operation, step) in lot.steps.iter().enumerate().filter(|(_, step)| step.is_planned()) {
                if let Some(place) = &step.place {
                    self.announce(lot.id, operation, place);
                }
            }
        }
    }

    /// The moves of all of a lot's operations.
    pub(super) fn of(&self, lot: BookingId) -> i64 {
        self.by_lot.get(&lot).copied().unwrap_or(0)
    }

    fn announce(&mut self, lot: BookingId, operation: usize, place: &Place) {
        let known = self.announced.entry((lot, operation)).or_insert_with(|| place.clone());

        if known.machine != place.machine || (known.start - place.start).abs() >= MOVE_MIN_S {
            *known = place.clone();
            *self.by_lot.entry(lot).or_default() += 1;
        }
    }
}
