//! Turning fair outcomes on and off.

use super::*;
use crate::fulfilment::outcome_tables::POLICY;

impl State {
    pub(crate) fn change_policy(&mut self, change: &PolicyChange) -> Result<Reply, Refusal> {
        self.assert_replay();
        self.require(Feature::FairOutcomes, "policy.fulfilment.fair_outcomes")?;
        let limit_fen = change.switches.overtime_limit_fen.into();
        within("policy.fulfilment.overtime_limit_fen", limit_fen, 0, 10_000_000)?;
        let reply = self.put_policy(change.policy.clone(), change.expected_revision)?;
        let was = self.policy_switches();
        match change.switches == PolicySwitches::default() {
            true => drop(self.outcomes.policy.take(&POLICY)),
            false => self.outcomes.policy.put(POLICY, change.switches.clone()),
        }
        if change.switches.fair_outcomes && !was.fair_outcomes {
            self.adopt_open_bookings();
        }
        Ok(reply)
    }

    /// Takes over the open bookings of the basic rules when the policy turns fair outcomes on.
    fn adopt_open_bookings(&mut self) {
        let is_open = |t: &&Arc<Traveller>| {
            matches!(self.regime(t.booking), Regime::LinesOnly | Regime::Basic)
                && !self.is_slot(&t.booking)
                && (!t.todos.is_empty() || self.lots(&t.booking).iter().any(|lot| lot.is_open()))
        };

        for id in self.travellers().values().filter(is_open).map(|t| t.booking).collect::<Vec<_>>() {
            self.open_outcome_record(id);
            self.edit_traveller(id, State::carry_over);
        }
    }
}
