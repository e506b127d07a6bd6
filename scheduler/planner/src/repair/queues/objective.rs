//! The plan's cost step by step, so that a change of turn is priced by the steps that it reaches.
//! A forecast for each trial would take too long, so a lot's risk is estimated like an own order's.

use super::model::{Place, Queues, Work};
use crate::cost::prices::{MOVE_FEN, MOVE_MIN_S};
use crate::cost::wait_fen;

/// The least gain that justifies another sequence.
pub(super) const GAIN_MIN_FEN: i64 = 3_000;

impl Queues<'_> {
    /// A step's share of the objective at a place. An order counts at its last step.
    pub(super) fn cost_fen(&self, step: usize, place: Place) -> i64 {
        let order = &self.orders[self.steps[step].order];
        let mut fen = self.money_fen(step, place) + self.move_fen(step, place);

        if step + 1 == order.steps.end {
            fen += self.risk_fen(step, place);
            fen += order.penalty.tardiness_fen(place.window.end);
            fen += if self.steps[step].is_own() { 0 } else { wait_fen(self.state, place.window.end) };
        }
        fen
    }

    /// The risk and the lateness of an order as it is placed now.
    pub(super) fn urgency_fen(&self, order: usize) -> i64 {
        let last = self.orders[order].steps.end - 1;
        self.steps[last].place.map_or(0, |place| self.risk_fen(last, place))
    }

    fn risk_fen(&self, last: usize, place: Place) -> i64 {
        let machine = &self.machines[place.machine];
        let open = if self.steps[last].is_own() { &machine.working } else { &machine.station.open };

        self.orders[self.steps[last].order].penalty.risk_fen(open, place.window.end)
    }

    fn move_fen(&self, step: usize, place: Place) -> i64 {
        let Some(was) = self.steps[step].was.filter(|_| !self.steps[step].is_own()) else { return 0 };
        let is_noticed =
            was.machine != place.machine || (was.window.start - place.window.start).abs() >= MOVE_MIN_S;

        if is_noticed { MOVE_FEN } else { 0 }
    }

    fn money_fen(&self, step: usize, place: Place) -> i64 {
        let Work::Pool { lot, .. } = self.steps[step].work else { return 0 };
        let machine = &self.machines[place.machine];

        // Overtime that is not firm is dropped when its work leaves. Firm overtime would be paid for nothing.
        let used =
            machine.calls.iter().filter(|call| call.lot == lot.id && call.window.overlaps(&place.window));
        let premium_fen: i64 =
            used.map(|call| if self.state.now() <= call.firm_at { call.fen } else { -call.fen }).sum();
        premium_fen + place.occupation.map_or(0, |work| machine.station.changeover_fen(work.changeover_s))
    }
}
