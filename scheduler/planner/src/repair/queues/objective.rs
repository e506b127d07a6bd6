//! The objective of a repair, in fen: own due dates, then promises, then lateness and money.

use super::model::{Place, Queues, Work};

/// The least gain that justifies another sequence.
pub(super) const GAIN_MIN_FEN: i64 = 3_000;

impl Queues<'_> {
    /// A step's share of the objective at a place. An order counts at its last step.
    pub(super) fn cost_fen(&self, step: usize, place: Place) -> i64 {
        let order = &self.orders[self.steps[step].order];
        let mut fen = self.money_fen(step, place);

        if step + 1 == order.steps.end {
            fen += self.risk_fen(step, place);
            fen += order.penalty.tardiness_fen(place.window.end);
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
