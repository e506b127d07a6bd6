//! Attribution of past machine time to operations, for reports that arrive hours late.

use super::{Counted, Operation, Stretch, UsageTracker, remembered};
use crate::base::features::Feature;
use crate::base::id::MachineId;
use crate::base::window::Window;
use crate::orders::booking::Step;
use crate::shopfloor::totals::{Grain, Spent};
use crate::state::State;
use std::sync::Arc;

impl UsageTracker {
    /// What was in hand at a time; of one before what is remembered, what was when that begins.
    fn in_hand_at(&self, at: i64) -> Option<Operation> {
        let stretch = self.lately.iter().rfind(|stretch| stretch.since <= at).or(self.lately.first());
        stretch.filter(|_| at < self.until).map_or(self.in_hand, |stretch| stretch.in_hand)
    }
}

impl State {
    /// When a machine recently had pool work in hand, without that of one operation.
    pub(crate) fn pool_time(&self, machine: &MachineId, except: Option<Operation>) -> Vec<Window> {
        let account = self.open_account(machine);
        let counted = account.stretches().map(|(it, end)| (it.in_hand, Window::new(it.since, end)));
        let latest = (account.in_hand, Window::new(account.until, self.now));

        let busy = counted.chain([latest]).filter(|(in_hand, _)| in_hand.is_some() && *in_hand != except);
        busy.map(|(_, window)| window).filter(|window| window.length() > 0).collect()
    }

    /// Work is in hand on a machine since `at`. What was before it and is not told to have ended has by then; the rest stands.
    /// Format 14 took the place of whatever was in hand.
    pub(crate) fn put_in_hand(&mut self, machine: &MachineId, begun: Operation, at: i64) {
        let goes_on = |was: &Operation| {
            let step = self.step_of(*was).filter(|step| !step.is_finished());
            step.and_then(Step::started_at).is_some_and(|began| began <= at)
        };
        let was = self.accounts().get(machine).and_then(|account| account.in_hand_at(at));
        let was = was.filter(|was| !self.has(Feature::LateUsageReports) || goes_on(was));
        self.turn_over(machine, at, |in_hand| match in_hand {
            Some(later) if in_hand != was => Some(later),
            _ => Some(begun),
        });
    }

    /// Work is not in hand any more since `at`.
    pub(crate) fn put_down(&mut self, machine: &MachineId, done: Operation, at: i64) {
        self.turn_over(machine, at, |in_hand| in_hand.filter(|other| *other != done));
    }

    /// Something else is in hand on a machine since `at`, which may be counted already.
    fn turn_over(
        &mut self,
        machine: &MachineId,
        at: i64,
        in_hand: impl Fn(Option<Operation>) -> Option<Operation>,
    ) {
        self.count_until(machine, at);
        let mut account = UsageTracker::clone(&self.open_account(machine));
        let mut lately: Vec<Stretch> = Vec::with_capacity(account.lately.len() + 1);
        for (was, end) in account.stretches() {
            if was.since < at {
                lately.push(was);
            }
            if end > at {
                let was = Stretch { since: was.since.max(at), ..was };
                let is = Stretch { in_hand: in_hand(was.in_hand), ..was };
                self.count_anew(&account, was, is.in_hand.is_some(), end);
                lately.push(is);
            }
        }
        (account.lately, account.in_hand) = (remembered(lately), in_hand(account.in_hand));
        self.shopfloor.accounts.put(machine.clone(), Arc::new(account));
    }

    /// Shifts and days are others from now on: what is counted by the former ones stays as it is.
    pub(crate) fn forget_stretches(&mut self) {
        let remembering = self.accounts().values().filter(|account| !account.lately.is_empty());
        for account in remembering.cloned().collect::<Vec<_>>() {
            let forgetful = UsageTracker { lately: Arc::default(), ..UsageTracker::clone(&account) };
            self.shopfloor.accounts.put(account.machine.clone(), Arc::new(forgetful));
        }
    }

    /// Of a stretch that is counted it is known by now whether anything was in hand.
    fn count_anew(&mut self, account: &UsageTracker, was: Stretch, in_hand: bool, until: i64) {
        if was.in_hand.is_some() == in_hand {
            return;
        }
        for grain in Grain::ALL {
            for (start, stretch) in account.cut(&self.policy, grain, was, until) {
                let key = (account.machine.clone(), grain, start);
                let Some(mut counted) = self.tallies().get(&key).map(|known| Counted::clone(known)) else {
                    continue;
                };
                for (spent, seconds) in stretch.tally.seconds() {
                    counted.tally.spend_otherwise(spent, Spent { in_hand, ..spent }, seconds);
                }
                self.shopfloor.tallies.put(key, Arc::new(counted));
            }
        }
    }
}
