//! A lot travels whole. Transfers that have left are history; the others are planned again from where the pieces are.

use super::*;
use crate::fulfilment::waypoint::Waypoint;

impl State {
    /// Counts a lot's pieces by where they are.
    pub(in crate::fulfilment) fn basic_whereabouts(&self, t: &Traveller, lot: &Booking) -> Whereabouts {
        self.assert_replay();
        let rejected = |is_written_off: bool| -> u32 {
            let counts = |r: &&Rejection| {
                r.lot == lot.id && is_written_off == matches!(r.remedy, Some(Remedy::Credit | Remedy::Remake))
            };
            t.rejections.iter().filter(counts).map(|rejection| rejection.pieces).sum()
        };
        let (good, quantity) = (good_pieces(lot), lot.order.quantity as u32);
        let (contested, written_off) = (rejected(false).min(good), rejected(true).min(quantity - good));
        let travelling = t.last_sent(lot.id).filter(|leg| leg.received_at == 0);
        let in_transit = travelling.map_or(0, |leg| (good - contested).saturating_sub(leg.pieces_received));
        Whereabouts {
            location: self.location(t, lot),
            there: good - contested - in_transit,
            in_transit,
            lost: quantity - good - written_off,
            rejected: contested + written_off,
        }
    }

    pub(super) fn reconcile_transfers(&self, t: &mut Traveller, lot: &Booking) {
        self.assert_replay();
        let mut planned: Vec<Transfer> = t
            .transfers
            .extract_if(.., |leg| leg.lot == lot.id && leg.is_on_route && leg.sent_at == 0)
            .collect();
        let is_void = |leg: &mut Transfer| {
            lot.status == Status::Cancelled
                && leg.lot == lot.id
                && leg.sent_at == 0
                && leg.cargo != Cargo::Return
        };
        let never_sent: u32 = t.transfers.extract_if(.., is_void).map(|leg| leg.pieces).sum();
        let (mut from, reached) = (self.location(t, lot), t.last_sent(lot.id).map_or(0, |leg| leg.position));
        for (position, to) in remaining_stops(t, lot, reached, from.keeper.clone()) {
            if to == from {
                continue;
            }
            let known =
                planned.iter().position(|leg| (leg.position, &leg.from, &leg.to) == (position, &from, &to));
            let mut leg = known.map(|at| planned.remove(at)).unwrap_or_else(|| {
                let is_detour = from.plant.is_some()
                    && to.plant.is_some()
                    && position == reached.max(Waypoint::Operation(0).position());
                let payer = is_detour.then(|| t.lot_mut(lot.id).liable.clone().unwrap_or(Account::Fee));
                Transfer {
                    position,
                    payer,
                    ..Transfer::new(t.next_subject(), lot.id, Cargo::Material, from.clone(), to.clone())
                }
            });
            if leg.cargo != Cargo::Return {
                self.plan_leg(&mut leg, lot);
                leg.pieces = leg.pieces.saturating_sub(never_sent);
            }
            t.transfers.push(leg);
            from = to;
        }
        // A start implies the receipt of all that leads to it.
        let started = last_started(lot);
        for leg in t
            .transfers
            .iter_mut()
            .filter(|leg| leg.lot == lot.id && leg.cargo != Cargo::Return && Some(leg.operation()) <= started)
        {
            leg.imply_receipt(self.now);
        }
        // What the plant has signed for stands, and the material that did not come is still owed.
        let is_short = |leg: &&mut Transfer| {
            leg.cargo == Cargo::Material && leg.received_at != 0 && leg.pieces_received < leg.pieces
        };
        while let Some(leg) = t.transfers.iter_mut().find(is_short) {
            let pieces = std::mem::replace(&mut leg.pieces, leg.pieces_received) - leg.pieces_received;
            let rest = Transfer::new(0, leg.lot, Cargo::Material, leg.from.clone(), leg.to.clone());
            let (id, now) = (t.next_subject(), self.now);
            // Only the start of the second operation implies that it came.
            t.transfers.push(Transfer {
                id,
                is_on_route: false,
                position: Waypoint::StepBefore(1).position(),
                pieces,
                ready_at: now,
                send_by: now,
                ..rest
            });
        }
    }

    /// Takes the legs before this one as received.
    pub(super) fn imply_earlier_legs(&self, t: &mut Traveller, x: usize) {
        self.assert_replay();
        let Transfer { lot, is_on_route, .. } = t.transfers[x];
        for leg in t.transfers[..x].iter_mut().filter(|leg| is_on_route && leg.is_on_route && leg.lot == lot)
        {
            leg.imply_receipt(self.now);
        }
    }

    pub(super) fn send(&self, t: &mut Traveller, x: usize, act: &Act) -> Result<(), Refusal> {
        self.assert_replay();
        text("carrier", &act.carrier, 0, 100)?;
        text("tracking_number", &act.tracking_number, 0, 100)?;
        let pieces = t.transfers[x].pieces;
        if ![0, pieces].contains(&act.pieces) {
            let accepted = msg!(
                "accepted-whole-lot",
                "{pieces}, because a lot travels whole; report lost pieces as scrap first",
                pieces
            );
            return Err(Refusal::of_field(Reason::InvalidField, "pieces", act.pieces, accepted));
        }
        self.imply_earlier_legs(t, x);
        let leg = &mut t.transfers[x];
        (leg.sent_at, leg.arranged_by) = (self.now, act.arranged_by.unwrap_or(leg.arranged_by));
        (leg.carrier, leg.tracking_number) = (act.carrier.clone(), act.tracking_number.clone());
        t.forfeits_late_credit |= leg.from.is_buyer() && leg.is_on_route && (1..self.now).contains(&leg.due);
        let (from, to) = (self.stop_name(&leg.from), self.stop_name(&leg.to));
        t.log(
            self.now,
            act.subject,
            msg!("event-sent", "{pieces} pieces left {from} for {to}", pieces, from, to),
        );
        Ok(())
    }

    pub(super) fn receive(&mut self, t: &mut Traveller, x: usize, pieces: u32) -> Result<(), Refusal> {
        self.assert_replay();
        let (sent, least) = (t.transfers[x].pieces, t.transfers[x].pieces_received + 1);
        if pieces != 0 && !(least..=sent).contains(&pieces) {
            let accepted = msg!(
                "accepted-received-pieces",
                "{least} to {sent}: the total received, of {sent} that were sent",
                least,
                sent
            );
            return Err(Refusal::of_field(Reason::InvalidField, "pieces", pieces, accepted));
        }
        let pieces = if pieces == 0 { sent } else { pieces };
        self.imply_earlier_legs(t, x);
        let leg = &mut t.transfers[x];
        leg.imply_receipt(self.now);
        (leg.pieces_received, leg.is_receipt_implied) = (pieces, false);
        match leg.cargo {
            Cargo::Material if pieces < sent => leg.received_at = 0,
            Cargo::Workpieces | Cargo::Parts => {
                let missing = good_pieces(self.booking(&leg.lot)?).saturating_sub(pieces);
                let (last, sender) = ((leg.lot, leg.operation() - 1), leg.from.keeper.clone());
                if missing > 0 {
                    self.write_off(t, last, missing, sender)?;
                }
            }
            _ => {}
        }
        let leg = &t.transfers[x];
        let (id, to) = (leg.id, self.stop_name(&leg.to));
        t.log(
            self.now,
            id,
            msg!("event-received", "{to} received {pieces} of {sent} pieces", to, pieces, sent),
        );
        Ok(())
    }

    /// Starts a lot's route again with new material.
    pub(super) fn restart_route(&self, t: &mut Traveller, lot: BookingId) {
        self.assert_replay();
        t.lot_mut(lot).is_restarted = true;
        for leg in t.transfers.iter_mut().filter(|leg| leg.lot == lot && leg.is_on_route && leg.sent_at != 0)
        {
            leg.imply_receipt(self.now);
            leg.is_on_route = false;
        }
    }

    /// Starts a lot again after operation `k` has scrapped all its pieces.
    pub(super) fn restart_lot(&self, t: &mut Traveller, lot: &Booking, k: u32) {
        self.assert_replay();
        self.restart_route(t, lot.id);
        // As in the ledger, what was paid for earlier work on the lost pieces stands.
        let is_redone =
            |payout: &Payout| lot.steps.get(payout.operation as usize).is_none_or(Step::is_planned);
        t.lot_mut(lot.id).payouts.retain(|payout| {
            !is_redone(payout) || (payout.operation, payout.kind) == (k, Kind::Compensation)
        });
        t.rejections.retain(|rejection| rejection.lot != lot.id);
    }

    /// Sends or returns the difference between the two ordered quantities.
    pub(in crate::fulfilment) fn reconcile_amended_legs(&self, t: &mut Traveller, old: &Booking) {
        self.assert_replay();
        let new = self.bookings().get(&old.id);
        let same_stock = new.filter(|new| is_same_stock(&old.order, &new.order));
        t.transfers.retain(|leg| leg.lot != old.id || leg.sent_at != 0 || !leg.is_on_route || new.is_some());
        let Some(holder) = t.last_sent(old.id).map(|leg| leg.to.clone()) else { return };
        let more = same_stock.map_or(0, |new| new.order.quantity) - old.order.quantity;
        if same_stock.is_none() {
            self.restart_route(t, old.id);
        }
        if more != 0 {
            let (cargo, from, to) = if more > 0 {
                (Cargo::Material, buyer_stop(t), holder)
            } else {
                (Cargo::Return, holder, buyer_stop(t))
            };
            let leg = Transfer::new(t.next_subject(), new.map_or(t.booking, |new| new.id), cargo, from, to);
            let pieces = more.unsigned_abs() as u32;
            t.transfers.push(Transfer {
                is_on_route: false,
                pieces,
                ready_at: self.now,
                send_by: self.now,
                ..leg
            });
        }
    }

    /// The start of an accepted first job whose material the buyer has yet to deliver.
    pub(in crate::fulfilment) fn material_due(&self, t: &Traveller, lot: &Booking) -> Option<i64> {
        self.assert_replay();
        t.job_of(lot.id, 0).filter(|job| {
            job.stage == JobStage::Accepted && job.counter.is_none() && last_started(lot).is_none()
        })?;
        t.route(lot.id)
            .rfind(|leg| leg.leads_to(0))
            .filter(|leg| leg.from.keeper.is_buyer() && leg.received_at == 0)?;
        Some(lot.steps[0].place.as_ref()?.start)
    }
}

/// A lot's stops from a position on, up to the first operation that has no plant.
fn remaining_stops(t: &Traveller, lot: &Booking, from: u32, mut keeper: Account) -> Vec<(u32, Stop)> {
    let last = Waypoint::Operation(lot.steps.len() as u32).position();
    let mut stops = Vec::new();
    for position in (from..last).filter(|_| lot.status != Status::Cancelled) {
        let waypoint = Waypoint::at(position);
        let (Waypoint::StepBefore(k) | Waypoint::Operation(k)) = waypoint else { break };
        if waypoint == Waypoint::StepBefore(k) {
            let name = k
                .checked_sub(1)
                .map_or(&lot.order.outside_step_before, |k| &lot.order.route[k as usize].outside_step);
            if !name.is_empty() {
                stops.push((
                    position,
                    Stop { plant: None, outside_step: name.clone(), keeper: keeper.clone() },
                ));
            }
        } else if let Some(job) = t.job_of(lot.id, k) {
            keeper = job.account();
            stops.push((
                position,
                Stop { plant: Some(job.plant.clone()), outside_step: String::new(), keeper: keeper.clone() },
            ));
        } else if Some(k) > last_started(lot) {
            return stops;
        }
    }
    stops.push((last, buyer_stop(t)));
    stops
}
