//! The hours of a plant's own orders in its machines' tallies. Since format 21.

use super::{Counted, UsageTracker};
use crate::base::id::MachineId;
use crate::base::window::{Window, Windows};
use crate::shopfloor::totals::{Grain, UsageTotals};
use crate::state::State;
use std::collections::BTreeMap;
use std::sync::Arc;

/// A machine's time during a period, by its plant's own plan.
pub(crate) struct OwnTime {
    pub(crate) period: Window,
    /// The machine's working time.
    pub(crate) working: Windows,
    /// The part of it in which own steps ran.
    pub(crate) worked: Windows,
}

impl State {
    /// Up to when a machine's own work is in its tallies.
    pub(crate) fn own_time_counted_until(&self, machine: &MachineId) -> i64 {
        self.accounts().get(machine).map_or(0, |account| account.own_until)
    }

    /// Stores the time since then.
    pub(crate) fn add_own_time(&mut self, machine: &MachineId, time: &OwnTime) {
        for grain in Grain::ALL {
            for (start, more) in self.own_tallies(machine, grain, time) {
                self.add((machine.clone(), grain, start), more.end, &more.tally);
            }
            self.forget_tallies(machine, grain);
        }

        let account =
            UsageTracker { own_until: time.period.end, ..UsageTracker::clone(&self.open_account(machine)) };
        self.shopfloor.accounts.put(machine.clone(), Arc::new(account));
    }

    /// That time by shift or day.
    pub(super) fn own_tallies(
        &self,
        machine: &MachineId,
        grain: Grain,
        time: &OwnTime,
    ) -> BTreeMap<i64, Counted> {
        let unlent = time.working.without(self.open_account(machine).lent.iter().copied());
        let mut tallies = BTreeMap::new();
        let mut at = time.period.start;

        while at < time.period.end {
            let (start, end) = self.policy.span(grain, at);
            let seconds = |windows: &Windows| windows.between(start, end).map(|it| it.length()).sum();
            let tally = UsageTotals {
                own_s: seconds(&time.worked),
                unlent_s: seconds(&unlent),
                ..UsageTotals::default()
            };

            if tally != UsageTotals::default() {
                tallies.insert(start, Counted { end, tally });
            }
            at = end;
        }
        tallies
    }
}
