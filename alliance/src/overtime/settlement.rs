//! Calls follow their work. One that is not firm is dropped when its work leaves it. A firm one is paid when its operation
//! finishes or its lot closes, and if the work never came, by whoever kept it away.

use super::types::{Call, OvertimePurchase, Payer};
use crate::base::id::{BookingId, MachineId};
use crate::command::Move;
use crate::orders::booking::{Booking, Disturbance, DisturbanceKind, Status, Step};
use crate::schedule::rescheduling::Cause;
use crate::state::State;
use millpool_messages::msg;
use std::collections::BTreeSet;
use std::sync::Arc;

impl State {
    /// The pass after every command.
    pub(crate) fn follow_overtime(&mut self) {
        if self.overtime.purchases.is_empty() {
            return;
        }
        // Dropping a call can displace work that has calls of its own.
        while self.changed_with_overtime().into_iter().any(|id| self.follow_calls(id)) {}
        self.changed_with_overtime().into_iter().for_each(|id| self.announce_calls(id));
    }

    fn changed_with_overtime(&self) -> BTreeSet<BookingId> {
        let changed = self.changes.bookings.keys().map(|id| id.whole());
        changed.filter(|id| self.overtime.purchases.get(id).is_some()).collect()
    }

    /// Drops and settles a booking's calls. Returns whether any was dropped.
    pub(crate) fn follow_calls(&mut self, id: BookingId) -> bool {
        let (mut kept, mut closed) = (Vec::new(), BTreeSet::new());
        let Some(purchase) = self.overtime.purchases.get(&id.whole()).cloned() else { return false };
        for mut call in purchase.calls.iter().cloned() {
            let work = self.work_during(id, &call.machine, call.window);
            (call.lot, call.operation) = work.unwrap_or((call.lot, call.operation));
            // An amendment may have removed the lot.
            let Some(lot) = self.bookings().get(&call.lot).or(self.bookings().get(&id.whole())).cloned()
            else {
                continue;
            };
            if work.is_none() && (self.now <= call.firm_at || lot.status == Status::Expired) {
                closed.insert(call.machine);
                continue;
            }
            let step = lot.steps.get(call.operation as usize);
            if !call.is_settled && (!lot.is_open() || step.is_none_or(Step::is_finished)) {
                (call.payer, call.is_settled) = (self.final_payer(&lot, &call), true);
                self.on_overtime_settled(&lot, &call);
            }
            kept.push(call);
        }
        self.overtime.edit(id, |purchase| purchase.calls = kept);
        closed.iter().for_each(|machine| self.close_overtime(machine));
        !closed.is_empty()
    }

    fn close_overtime(&mut self, machine: &MachineId) {
        let (before, reason) =
            (self.clone(), msg!("disturbance-overtime-dropped", "overtime for other work was dropped"));
        self.recompute_open(machine);
        let cause =
            Cause { kind: DisturbanceKind::Overrun, machine: machine.clone(), reason, before: &before };
        self.give_way([machine.clone()].into(), BTreeSet::new(), &cause);
    }

    /// Who bears a firm call in the end.
    fn final_payer(&self, lot: &Booking, call: &Call) -> Payer {
        let step = lot.steps.get(call.operation as usize);
        let here = step.filter(|step| step.place.as_ref().is_some_and(|place| place.machine == call.machine));
        let has_come = here.and_then(Step::started_at).is_some_and(|at| at < call.window.end);
        let is_outage = |it: &Disturbance| {
            it.kind == DisturbanceKind::Breakdown
                && it.machine == call.machine
                && (call.firm_at..call.window.end).contains(&it.at)
        };
        if has_come && !lot.disturbances.iter().any(is_outage) || lot.amended_at > call.firm_at {
            return call.payer.clone();
        }
        match self.ask_who_delayed(lot, Some(&call.machine)) {
            // A buyer never pays more than it has accepted.
            Payer::Buyer => call.payer.clone(),
            other => other,
        }
    }

    /// The calls that a buyer pays for if it cancels now.
    fn owed_calls(&self, id: BookingId) -> impl Iterator<Item = &Call> {
        let is_owed = move |call: &&Call| {
            !call.is_settled
                && call.payer == Payer::Buyer
                && call.firm_at < self.now
                && self.work_during(id, &call.machine, call.window).is_some()
                && !self.ask_waives_fee(id)
        };
        self.overtime_of(id).iter().filter(is_owed)
    }

    /// Their premium.
    pub(crate) fn firm_overtime_fen(&self, id: BookingId) -> i64 {
        self.owed_calls(id).map(|call| call.fen).sum()
    }

    /// Charges them to a buyer that is cancelling.
    pub(crate) fn charge_firm_overtime(&mut self, id: BookingId) {
        for call in self.owed_calls(id).cloned().collect::<Vec<_>>() {
            let Some(lot) = self.bookings().get(&call.lot).cloned() else { continue };
            self.on_overtime_settled(&lot, &call);
            self.overtime.edit(id, |purchase| {
                purchase.calls.iter_mut().filter(|other| **other == call).for_each(|it| it.is_settled = true)
            });
        }
    }

    /// Drops the calls that are not firm of operations that an optimised plan has taken off their machines.
    pub(crate) fn leave_overtime(&mut self, moves: &[Move]) {
        for m in moves {
            let now = self.now;
            let is_left =
                |call: &Call| (call.lot, call.operation) == (m.booking, m.operation) && now <= call.firm_at;
            if let Some(machine) =
                self.overtime_of(m.booking).iter().find(|call| is_left(call)).map(|call| call.machine.clone())
            {
                self.overtime.edit(m.booking, |purchase| purchase.calls.retain(|call| !is_left(call)));
                self.recompute_open(&machine);
            }
        }
    }

    /// Tells plants of the calls that this entry has added to a confirmed booking, or dropped.
    fn announce_calls(&mut self, id: BookingId) {
        let known = |lot: Option<&Arc<Booking>>, purchase: Option<&Arc<OvertimePurchase>>| {
            let is_confirmed = lot.is_some_and(|lot| !matches!(lot.status, Status::Held | Status::Expired));
            let calls = purchase.filter(|_| is_confirmed).into_iter().flat_map(|purchase| &purchase.calls);
            calls
                .filter(|call| call.window.end > self.now)
                .map(|call| (call.machine.clone(), call.window))
                .collect::<BTreeSet<_>>()
        };
        let old = known(self.bookings().was(&id), self.overtime.purchases.was(&id));
        let new = known(self.bookings().get(&id), self.overtime.purchases.get(&id));
        for call @ (id, window) in old.symmetric_difference(&new) {
            let Some(machine) = self.stations().get(id).map(|station| station.machine.name.clone()) else {
                continue;
            };
            let (start, until) = (window.start, window.end);
            let summary = match new.contains(call) {
                true => msg!(
                    "overtime-alert-planned",
                    "Overtime is planned on {machine} from {start} to {until}",
                    machine,
                    start,
                    until
                ),
                false => msg!(
                    "overtime-alert-dropped",
                    "The overtime on {machine} from {start} to {until} is no longer needed",
                    machine,
                    start,
                    until
                ),
            };
            self.on_overtime_changed(id, &summary);
        }
    }
}

/// A buyer bears no more than it has accepted, idle calls are firm, and a closed booking's are settled.
pub(crate) fn check(state: &State, found: &mut Vec<String>) {
    for OvertimePurchase { booking, agreed_fen, calls } in state.overtime.purchases.values().map(|it| &**it) {
        if calls.iter().filter(|call| call.payer == Payer::Buyer).map(|call| call.fen).sum::<i64>()
            > *agreed_fen
        {
            found.push(format!("{booking}: its buyer bears more overtime than it has accepted"));
        }
        let is_open = state.lots(booking).iter().any(|lot| lot.is_open());
        for call in calls {
            let is_idle = state.now <= call.firm_at
                && state.work_during(*booking, &call.machine, call.window).is_none();
            if is_idle || !is_open && !call.is_settled {
                found.push(format!(
                    "{booking}: its overtime at {} is neither dropped nor settled",
                    call.window.start
                ));
            }
            if state.overtime_calls(&call.machine, call.window.start).first() != Some(&call) {
                found.push(format!("{booking}: its overtime at {} is sold twice", call.window.start));
            }
        }
    }
}
