//! Buying overtime, for a new booking or to save a promise.

use super::types::{Call, Claim, Payer};
use crate::base::id::{BookingId, MachineId};
use crate::base::refusal::Refusal;
use crate::base::window::{Window, ceil_tick, floor_tick};
use crate::orders::booking::{Booking, DisturbanceKind, Status};
use crate::orders::disturbance::DisturbanceCause;
use crate::schedule::line::Occupation;
use crate::schedule::rescheduling::Cause;
use crate::schedule::rules::conflict;
use crate::state::{BookingRule, Regime, State};
use millpool_messages::msg;

fn unavailable(machine: &MachineId, start: i64) -> Refusal {
    conflict(msg!(
        "overtime-unavailable",
        "the overtime on {machine} at {start} is taken, withdrawn or within its notice period; ask for a new quote",
        machine,
        start
    ))
}

pub(super) fn no_rescue() -> Refusal {
    conflict(msg!("overtime-no-rescue", "this overtime saves no promise within the policy's limit"))
}

impl State {
    /// The calls of a lot's booking.
    pub fn overtime_of(&self, lot: BookingId) -> &[Call] {
        self.overtime.purchases.get(&lot.whole()).map_or(&[], |purchase| &purchase.calls)
    }

    /// The premium that a booking's buyer has accepted. Its promised price is this plus that of its lots.
    pub fn agreed_overtime_fen(&self, lot: BookingId) -> i64 {
        self.overtime.purchases.get(&lot.whole()).map_or(0, |purchase| purchase.agreed_fen)
    }

    /// The part of it that no call uses, because the work has left its overtime. A repair spends it first.
    pub fn spare_overtime_fen(&self, lot: BookingId) -> i64 {
        let used_fen: i64 = self.overtime_of(lot).iter().map(|call| self.accepted_premium_fen(call)).sum();
        self.agreed_overtime_fen(lot) - used_fen
    }

    /// What a call uses of the premium that the buyer has accepted.
    pub(super) fn accepted_premium_fen(&self, call: &Call) -> i64 {
        match self.regime(call.lot) {
            Regime::Current | Regime::LinesOnly => call.charged_fen(),
            Regime::FairOnly | Regime::Basic => call.fen_without_lines(),
        }
    }

    /// What overtime to save a lot's promise may still cost others; None if it gets none. A buyer's own delay is not made up for.
    fn others_budget_fen(&self, lot: &Booking) -> Option<i64> {
        let limit_fen = Some(self.overtime_limit_fen()).filter(|fen| *fen > 0)?;
        let spent_fen: i64 = self
            .overtime_of(lot.id)
            .iter()
            .filter(|call| call.is_rescue)
            .map(|call| call.fen - call.buyers_fen)
            .sum();
        (self.ask_who_delayed(lot, None) != Payer::Buyer).then_some(limit_fen - spent_fen)
    }

    /// The most that a repair can spend on overtime to save a lot's promise; None if that is not at risk, or cannot be saved.
    pub fn rescue_budget_fen(&self, lot: &Booking) -> Option<i64> {
        let is_confirmed = lot.status == Status::Confirmed && !lot.order.is_slot();
        if !(self.has_overtime() && is_confirmed && lot.at_risk() && self.now < lot.work_due()) {
            return None;
        }

        let spare_fen = Some(self.spare_overtime_fen(lot.id)).filter(|fen| *fen > 0);
        let shared_fen = spare_fen.filter(|_| self.applies(BookingRule::OvertimeLines, lot.id)).unwrap_or(0);
        self.others_budget_fen(lot).map(|fen| fen + shared_fen).max(spare_fen)
    }

    /// A copy in which a lot's running work has this overtime.
    pub fn with_rescue(&self, lot: BookingId, claims: &[Claim]) -> Result<State, Refusal> {
        let mut state = self.clone();
        state.open_for_rescue(lot, claims, &[])?;
        state.keep();
        Ok(state)
    }

    /// Makes calls of claims. The `leaving` operations are about to be taken off their machines.
    pub(super) fn open_claims(
        &mut self,
        lot: BookingId,
        claims: &[Claim],
        hold_s: i64,
        rescued: Option<&Booking>,
        leaving: &[(BookingId, u32)],
    ) -> Result<Vec<Call>, Refusal> {
        let mut calls = Vec::new();
        for claim @ Claim { machine, window } in claims {
            let period = self
                .overtime_for(claim)
                .filter(|it| it.window == *window && hold_s <= it.firm_at() - self.now);
            let station = self.station(machine)?;
            // Other work that pauses across this time would run in it.
            let is_leaving = |o: &Occupation| o.operation().is_some_and(|work| leaving.contains(&work));
            let is_rescued =
                |o: &Occupation| rescued.is_some() && o.operation().is_some_and(|(id, _)| id == lot);
            let is_taken =
                station.line.iter().any(|o| o.window().overlaps(window) && !is_leaving(o) && !is_rescued(o));
            let period = period.filter(|_| !is_taken).ok_or_else(|| unavailable(machine, window.start))?;
            let fen = period.premium_fen(&station.machine);
            let rescued = rescued.filter(|_| fen.max(1) > self.spare_overtime_fen(lot));
            let call = Call {
                machine: machine.clone(),
                window: *window,
                firm_at: period.firm_at(),
                fen,
                lot,
                operation: 0,
                payer: rescued.map_or(Payer::Buyer, |lot| self.ask_who_delayed(lot, Some(machine))),
                is_rescue: rescued.is_some(),
                is_settled: false,
                buyers_fen: rescued
                    .filter(|_| self.applies(BookingRule::OvertimeLines, lot))
                    .map_or(0, |_| self.spare_overtime_fen(lot).max(0)),
                pieces_before: 0,
            };
            calls.push(call.clone());
            self.overtime.edit(lot, |purchase| purchase.calls.push(call));
            self.recompute_open(machine);
            self.recompute([machine.clone()].into())?;
        }
        Ok(calls)
    }

    /// Opens overtime for a lot at risk. Running work that pauses across it ends that much sooner. Returns whether
    /// others than the buyer bear any of it.
    pub(super) fn open_for_rescue(
        &mut self,
        id: BookingId,
        claims: &[Claim],
        leaving: &[(BookingId, u32)],
    ) -> Result<bool, Refusal> {
        let (before, now) = (self.clone(), floor_tick(self.now));
        let lot = before.booking(&id)?;
        let calls =
            self.open_claims(id, claims, (lot.hold_expires_at - self.now).max(0), Some(lot), leaving)?;
        let others_fen = calls
            .iter()
            .filter(|call| call.is_rescue)
            .map(|call| call.fen - call.buyers_fen)
            .reduce(|a, b| a + b);
        if !lot.at_risk() || others_fen > before.rescue_budget_fen(lot).and(before.others_budget_fen(lot)) {
            return Err(no_rescue());
        }
        for (machine, k) in lot.in_work() {
            let Some(place) = self.last_in_hand(&id, k) else { continue };
            if !claims.iter().any(|claim| claim.machine == *machine && claim.window.start < place.end) {
                continue;
            }
            let open: Vec<Window> = before.station(machine)?.open.between(now, place.end).collect();
            let after_closing_s = place.end - open.last().map_or(now, |last| last.end);
            let left_s = open.iter().map(Window::length).sum::<i64>() + after_closing_s;
            let end = ceil_tick(self.station(machine)?.open.go_on(now, left_s)).min(place.end);
            let reason = DisturbanceCause::Overrun.message();
            let cause =
                Cause { kind: DisturbanceKind::Overrun, machine: machine.clone(), reason, before: &before };
            self.ends_at(&id, k, place, end, &cause);
        }
        Ok(others_fen.is_some())
    }

    pub(super) fn check_used(&self, id: BookingId, claims: &[Claim]) -> Result<(), Refusal> {
        let idle = claims.iter().find(|claim| self.work_during(id, &claim.machine, claim.window).is_none());
        idle.map_or(Ok(()), |claim| Err(unavailable(&claim.machine, claim.window.start)))
    }

    /// The first operation of a lot's booking whose place overlaps this time.
    pub(super) fn work_during(
        &self,
        id: BookingId,
        machine: &MachineId,
        during: Window,
    ) -> Option<(BookingId, u32)> {
        self.lots(&id).iter().find_map(|lot| {
            let mut places = lot
                .steps
                .iter()
                .map(|step| step.place.as_ref().filter(|_| lot.is_open() || !step.is_planned()));
            let k = places.position(|place| {
                place.is_some_and(|it| {
                    it.machine == *machine && during.overlaps(&Window::new(it.start, it.end))
                })
            })?;
            Some((lot.id, k as u32))
        })
    }

    /// Refuses new work in another booking's overtime that may still be dropped.
    pub(crate) fn check_others_overtime(
        &self,
        id: BookingId,
        machine: &MachineId,
        work: Window,
    ) -> Result<(), Refusal> {
        let is_others = |call: &&Call| {
            call.window.overlaps(&work) && call.lot.whole() != id.whole() && self.now <= call.firm_at
        };
        let found = self.overtime_calls(machine, work.start).into_iter().find(is_others);
        found.map_or(Ok(()), |call| Err(unavailable(machine, call.window.start)))
    }
}
