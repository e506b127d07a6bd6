//! Changed rates reach the jobs that are not accepted yet, so that a typing error does not stick.

use super::*;
use crate::capacity::registry::Machine;
use crate::command::Command;

fn rates(machine: &Machine) -> (i64, i64) {
    (machine.setup_rate_fen_per_hour, machine.rate_fen_per_hour)
}

impl State {
    /// Reprices the work on the machines whose rates this entry has changed.
    pub(crate) fn reprice_changed_rates(&mut self, command: &Command) {
        if !matches!(command, Command::PutMachine { .. } | Command::Planning(_))
            || self.travellers().is_empty()
        {
            return;
        }
        let changed = self.stations().changed().filter_map(|(_, old, new)| old.zip(new));
        let changed = changed.filter(|(old, new)| rates(&old.machine) != rates(&new.machine));
        for station in changed.map(|(_, new)| new.clone()).collect::<Vec<_>>() {
            for (lot, k) in station.line.iter().filter_map(|occupation| occupation.operation()) {
                self.edit_traveller(lot, |state, t| state.reprice_job(t, lot, k, &station.machine));
                self.record_agreement(lot);
            }
        }
    }

    /// The buyer's promise caps the new price. A job that it would pay less than half of counts as declined.
    fn reprice_job(&mut self, t: &mut Traveller, id: BookingId, k: u32, machine: &Machine) -> Option<()> {
        let j = t.job_index(id, k).filter(|j| t.jobs[*j].stage < JobStage::Accepted)?;
        let (lot, old_fen) = (self.bookings().get(&id)?, self.work(id, k)?.machining.quoted_fen);
        let own_fen = self.operation_fen(lot, k, machine);
        let limit_fen = self.pay_limit_fen(id, k, &t.jobs[j].member).unwrap_or(i64::MAX);
        let quoted_fen = own_fen.min(old_fen + (-self.price_gap_fen(lot)?).max(0)).min(limit_fen);
        if quoted_fen < own_fen / 2 {
            self.give_up(t, j, EndCause::Declined);
        } else if quoted_fen != old_fen || quoted_fen == own_fen {
            self.edit_work(id, k, |work| {
                work.machining.quoted_fen = quoted_fen;
                if let Some(fixed) = &mut work.rates {
                    (fixed.setup_fen_per_hour, fixed.run_fen_per_hour) = rates(machine);
                }
            });
        }
        Some(())
    }
}
