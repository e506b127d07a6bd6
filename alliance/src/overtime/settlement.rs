//! Calls follow their work. One that is not firm is dropped when its work leaves it, and a firm one is paid when its operation
//! ends. If the work misses a firm call, the buyer's premium falls on whoever caused that.

use super::types::{Call, OvertimePurchase, Payer};
use crate::base::id::{BookingId, MachineId};
use crate::base::window::{STAYS_S, Window};
use crate::command::Move;
use crate::orders::booking::{Booking, DisturbanceKind, Status};
use crate::orders::disturbance::DisturbanceCause;
use crate::schedule::rescheduling::Cause;
use crate::state::{BookingRule, Regime, State};
use millpool_messages::msg;
use std::collections::BTreeSet;
use std::sync::Arc;

fn uses(lot: &Booking, call: &Call) -> bool {
    let mut places = lot.steps.iter().flat_map(|step| &step.place);
    places.any(|place| {
        place.machine == call.machine && call.window.overlaps(&Window::new(place.start, place.end))
    })
}

/// Whether a call's operation is paused during all of it.
fn is_paused_over(lot: &Booking, call: &Call) -> bool {
    let mut pauses = lot.steps.get(call.operation as usize).into_iter().flat_map(|step| &step.pauses);
    pauses.any(|pause| {
        pause.since <= call.window.start + STAYS_S && pause.resumed_at.is_none_or(|at| at >= call.window.end)
    })
}

/// Whether a call's operation has started on its machine before the call's end, and has not paused for it.
fn has_begun(lot: &Booking, call: &Call) -> bool {
    let step = lot.steps.get(call.operation as usize);
    let here = step.filter(|step| step.place.as_ref().is_some_and(|place| place.machine == call.machine));
    here.and_then(|step| step.started_at()).is_some_and(|at| at < call.window.end)
        && !is_paused_over(lot, call)
}

impl State {
    /// The pass after every command.
    pub(crate) fn reconcile_overtime(&mut self) {
        if self.overtime.purchases.is_empty() {
            return;
        }
        // Dropping a call can displace work that has calls of its own.
        while self.changed_with_overtime().into_iter().any(|id| self.reconcile_calls(id)) {}
        self.changed_with_overtime().into_iter().for_each(|id| self.announce_calls(id));
    }

    /// The bookings whose calls this entry has changed.
    pub(crate) fn changed_overtime(&self) -> impl Iterator<Item = BookingId> {
        self.overtime.purchases.changed().map(|(id, ..)| *id)
    }

    fn changed_with_overtime(&self) -> BTreeSet<BookingId> {
        let changed = self.changes.bookings.keys().map(|id| id.whole());
        let changed = changed.chain(self.changed_overtime());
        changed.filter(|id| self.overtime.purchases.get(id).is_some()).collect()
    }

    /// Drops and settles a booking's calls. Returns whether any was dropped.
    pub(crate) fn reconcile_calls(&mut self, id: BookingId) -> bool {
        let (mut kept, mut closed) = (Vec::new(), BTreeSet::new());
        let Some(purchase) = self.overtime.purchases.get(&id.whole()).cloned() else { return false };
        let regime = self.regime(id);
        let mut spare_fen = self.spare_overtime_fen(id);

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
            if !call.is_settled {
                match regime {
                    Regime::Current | Regime::LinesOnly => {
                        self.reconcile_call(&lot, &mut call, work.is_some(), &mut spare_fen)
                    }
                    Regime::FairOnly | Regime::Basic => {
                        self.reconcile_call_without_lines(&lot, &mut call, work.is_some())
                    }
                }
                if call.is_settled {
                    self.on_overtime_settled(&lot, &call);
                }
            }
            kept.push(call);
        }
        self.overtime.edit(id, |purchase| purchase.calls = kept);
        closed.iter().for_each(|machine| self.close_overtime(machine));
        !closed.is_empty()
    }

    /// Sets who bears a call, and whether it is due.
    fn reconcile_call(&self, lot: &Booking, call: &mut Call, is_used: bool, spare_fen: &mut i64) {
        let payer = self.present_payer(lot, call, is_used, false);
        call.is_settled = !lot.is_open();

        // A repair may have spent the buyer's premium on another evening.
        *spare_fen += call.charged_fen();
        if payer != Payer::Buyer || call.fen <= *spare_fen {
            call.payer = payer;
        }
        if !is_used && !has_begun(lot, call) {
            call.buyers_fen = 0;
        }
        *spare_fen -= call.charged_fen();
        call.is_settled |= lot.steps.get(call.operation as usize).is_some_and(|step| step.is_finished());
    }

    /// Notes a count. If it has not risen over an evening that had time for a piece, that evening was not worked.
    pub(crate) fn count_overtime(&mut self, id: BookingId, operation: u32, pieces: u32, at: i64) {
        let lot = self
            .bookings()
            .get(&id)
            .filter(|_| self.applies(BookingRule::OvertimeLines, id) && !self.overtime_of(id).is_empty());
        let Some(lot) = lot.filter(|lot| (1..lot.pieces_for(operation)).contains(&pieces.into())) else {
            return;
        };
        let piece_s = lot.order.route[operation as usize].piece_ms() / 1000;

        let mut calls = self.overtime_of(id).to_vec();
        for call in
            calls.iter_mut().filter(|call| (call.lot, call.operation) == (id, operation) && !call.is_settled)
        {
            let was_idle =
                at >= call.window.end && pieces == call.pieces_before && piece_s <= call.window.length();
            if at <= call.window.start + STAYS_S {
                call.pieces_before = pieces;
            } else if let Some(seller) = self.seller_of(call).filter(|_| was_idle) {
                call.payer = seller;
                call.buyers_fen = 0;
            }
        }
        self.overtime.edit(id, |purchase| purchase.calls = calls);
    }

    fn seller_of(&self, call: &Call) -> Option<Payer> {
        let plant = self.plants().get(&self.stations().get(&call.machine)?.machine.plant)?;
        Some(Payer::Member(plant.member.clone()))
    }

    fn close_overtime(&mut self, machine: &MachineId) {
        let (before, reason) = (self.clone(), DisturbanceCause::OvertimeDropped.message());
        self.recompute_open(machine);
        let cause =
            Cause { kind: DisturbanceKind::Overrun, machine: machine.clone(), reason, before: &before };
        self.resolve_conflicts([machine.clone()].into(), BTreeSet::new(), &cause);
    }

    /// Who bears a call after this entry. The cause of a miss is taken when it happens, because later events hide it.
    /// With `is_late`, it counts as missed although the work has used it.
    pub(super) fn present_payer(&self, lot: &Booking, call: &Call, is_used: bool, is_late: bool) -> Payer {
        let seller = self.seller_of(call);
        let was_used = self.bookings().was(&lot.id).is_some_and(|was| uses(was, call));
        // A stop finishes the pieces that are made, and moves the rest to a new lot.
        let rest = self.lots(&lot.id).pop().filter(|last| self.bookings().was(&last.id).is_none());
        let is_missed =
            was_used && !is_used && lot.amended_at != self.now && (rest.is_some() || !has_begun(lot, call));

        let payer = if is_used && !was_used && !call.is_rescue { Payer::Buyer } else { call.payer.clone() };
        if !is_missed && !is_late {
            return payer;
        }
        if let Some(seller) =
            seller.clone().filter(|_| is_missed && lot.is_open() && is_paused_over(lot, call))
        {
            return seller;
        }
        match self.ask_who_delayed(rest.as_deref().unwrap_or(lot), Some(&call.machine)) {
            culprit if is_missed && Some(&culprit) == seller.as_ref() => culprit,
            _ if payer != Payer::Buyer => payer,
            // What a cancelling buyer owes is settled by now.
            Payer::Buyer if lot.status == Status::Cancelled => Payer::Alliance,
            culprit => culprit,
        }
    }

    /// The calls that a buyer pays for if it cancels now. A free cancellation spares it those whose work has yet to start.
    fn owed_calls(&self, id: BookingId) -> impl Iterator<Item = &Call> {
        let is_owed = move |call: &&Call| {
            let is_ahead =
                self.bookings().get(&call.lot).is_some_and(|lot| uses(lot, call) && !has_begun(lot, call));
            !call.is_settled
                && call.payer == Payer::Buyer
                && call.firm_at < self.now
                && !(is_ahead && self.ask_waives_fee(id))
        };
        self.overtime_of(id).iter().filter(is_owed)
    }

    /// The accepted premium that stays in the price when an amendment replaces a booking's lots with these.
    pub fn kept_overtime_fen(&self, lots: &[Arc<Booking>]) -> i64 {
        let calls = lots.first().into_iter().flat_map(|first| self.overtime_of(first.id));
        let stays = |call: &&Call| call.firm_at < self.now || lots.iter().any(|lot| uses(lot, call));
        calls.filter(stays).map(|call| self.accepted_premium_fen(call)).sum()
    }

    /// Drops the overtime that an amended booking no longer needs, from the plan and from its price.
    pub(crate) fn amend_overtime(&mut self, id: BookingId) {
        if self.overtime.purchases.get(&id).is_some() {
            self.reconcile_calls(id);
            let fen = self.kept_overtime_fen(&self.lots(&id));
            self.overtime.edit(id, |purchase| purchase.agreed_fen = fen);
        }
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
        if calls.iter().map(Call::charged_fen).sum::<i64>() > *agreed_fen {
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
