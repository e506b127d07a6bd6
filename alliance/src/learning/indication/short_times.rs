//! Typed times far below the estimate. They are never refused, but the plant reviews the job.

use super::IndicatedPart;
use super::record::stated_piece_ms;
use crate::base::id::PrincipalId;
use crate::base::rounding::div_up;
use crate::orders::order::Order;
use crate::state::State;

/// A time is short if the estimate is more than this many times as long.
const SHORT_FACTOR: i64 = 5;
/// A known time backs a stated one if it is at most this many times as long.
const BACKED_FACTOR: i64 = 2;

/// Run times of one piece, over all operations.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ShortTimes {
    /// What the order states.
    pub stated_ms: i64,
    /// What its blank suggests.
    pub estimated_ms: i64,
}

impl ShortTimes {
    /// The stated time, rounded up.
    pub fn stated_s(&self) -> i64 {
        div_up(self.stated_ms, 1000)
    }

    /// The estimate, rounded up.
    pub fn estimated_minutes(&self) -> i64 {
        div_up(self.estimated_ms, 60_000)
    }

    fn is_backed_by(&self, known_ms: Option<i64>) -> bool {
        known_ms.is_some_and(|known_ms| known_ms <= self.stated_ms * BACKED_FACTOR)
    }
}

impl IndicatedPart {
    /// Its measured time, or else the plant's.
    fn known_ms(&self) -> Option<i64> {
        let answered_ms = self.answer.as_ref().map(|answer| answer.piece_ms);
        self.measured.as_ref().map(|lot| lot.piece_ms).or(answered_ms)
    }
}

/// The time of an order's NC programs, if it has any with a complete estimate.
fn programs_ms(order: &Order) -> Option<i64> {
    let programs = (0..order.route.len()).filter_map(|k| order.program(k));
    Some(programs.map(|program| i64::from(program.cycle_ms)).sum()).filter(|ms| *ms > 0)
}

impl State {
    /// An order's times if they are short, and no plant, measurement or NC program backs them.
    pub fn short_times(&self, buyer: &PrincipalId, order: &Order) -> Option<ShortTimes> {
        let times = self.short_times_of_model(order)?;
        let part = self.modelled_part(buyer, order)?;
        if times.is_backed_by(self.indications.parts.get(&part.key).and_then(|row| row.known_ms())) {
            return None;
        }

        // The part may have been measured without its model, or before format 19.
        let measured = order.route.iter().enumerate().map(|(k, operation)| {
            Some(self.measured_times(buyer, order.part_name().0, k, operation)?.run_ms_per_piece)
        });
        (!times.is_backed_by(measured.sum())).then_some(times)
    }

    /// [`State::short_times`] for the planner, which does not know an order's buyer, and so uses nobody's records.
    pub(crate) fn short_times_of_model(&self, order: &Order) -> Option<ShortTimes> {
        let estimate = self.model_estimate(order)?;
        let times = ShortTimes { stated_ms: stated_piece_ms(order), estimated_ms: estimate.piece_ms };
        if times.stated_ms * SHORT_FACTOR >= times.estimated_ms {
            return None;
        }

        let is_backed =
            order.booked_answer().is_some_and(|answer| self.has_plant_times(order, &answer.plant))
                || times.is_backed_by(programs_ms(order));
        (!is_backed).then_some(times)
    }
}
