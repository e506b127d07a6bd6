//! Plans that break exactly one rule. A random plan usually breaks several, so another check hides the missing one.
//!
//! Each step lends an empty copy of an operation's machine and moves the operation there.

use super::*;

impl Run {
    /// Sets up a near miss, and returns its plan; None if no booking suits it.
    pub(super) fn near_miss(
        &mut self,
        kind: Kind,
        dice: &mut Dice,
    ) -> Result<Option<(Caller, Command)>, String> {
        self.now = self.now.max(self.state.now());
        let suits = |lot: &&Arc<Booking>| !lot.at_risk() && (lot.is_greenest || kind != Kind::MoveToDirtier);
        let last_operation = |lot: &Arc<Booking>| {
            let place = lot.steps.last().filter(|step| step.is_planned())?.place.clone()?;
            Some((lot.clone(), place))
        };
        let candidates: Vec<_> =
            self.state.open_bookings().filter(suits).filter_map(last_operation).collect();
        let Some((lot, place)) = dice.pick(&candidates) else { return Ok(None) };
        let Policy { freeze_s, lead_s, .. } = *self.state.policy();
        let mut copy =
            Machine::clone(&self.state.stations().get(&place.machine).ok_or("no machine")?.machine);
        let mut start = place.start;
        match kind {
            Kind::MoveFrozen => self.now = self.now.max(place.start - freeze_s + 1),
            Kind::MoveToDirtier => copy.power.cutting_w += 20_000,
            Kind::MoveToUnfit => copy.mass_max_g = lot.order.mass_g - 1,
            _ => start = lot.promise.by,
        }
        let start = ceil_tick(start.max(self.now + freeze_s.max(lead_s)));
        let machine = self.lend_copy(copy, start)?;
        let moves = vec![Move { booking: lot.id, operation: lot.steps.len() as u32 - 1, machine, start }];
        let (base_revision, figures) = (self.state.revision(), PlanFigures::default());
        Ok(Some((
            operator(),
            Command::CommitPlan { kind: PlanKind::Optimisation, base_revision, moves, figures },
        )))
    }

    fn lend_copy(&mut self, machine: Machine, from: i64) -> Result<MachineId, String> {
        self.given += 1;
        let id = format!("copy{}", self.given);
        for command in [
            Command::PutMachine { machine: Machine { id: machine_id(&id), ..machine }, expected_revision: 0 },
            Command::CreateOffer(offer(&id, &id, &[(from, from + 3 * DAY)])),
        ] {
            self.enter(Entry { at: self.now, caller: operator(), request: None, command })?;
        }
        Ok(machine_id(&id))
    }
}
