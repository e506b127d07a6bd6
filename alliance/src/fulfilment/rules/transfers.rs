//! Transfers. Those that have left are history; the others are planned again from where the pieces are.

use super::*;

/// Where a lot's pieces are. The counts add up to its quantity.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Whereabouts {
    /// Where the good ones are, or are travelling to.
    pub location: Stop,
    pub there: u32,
    pub in_transit: u32,
    pub lost: u32,
    pub rejected: u32,
}

pub(super) fn buyer_stop(t: &Traveller) -> Stop {
    Stop { plant: None, outside_step: String::new(), keeper: t.account() }
}

impl State {
    /// Where a lot's pieces are, or are travelling to.
    pub fn location(&self, t: &Traveller, lot: &Booking) -> Stop {
        let needs_new_stock = lot.is_remake
            || t.lots.get(usize::from(lot.id.lot())).is_some_and(|tracked| tracked.is_restarted);
        let origin = || {
            let plant = self.plants().get(match lot.order.slot() {
                Some(slot) => &self.stations().get(&slot.machine)?.machine.plant,
                None => lot.order.options.as_ref()?.material_plant.as_ref().filter(|_| !needs_new_stock)?,
            })?;
            Some(Stop {
                plant: Some(plant.id.clone()),
                outside_step: String::new(),
                keeper: Account::Member(plant.member.clone()),
            })
        };
        t.last_sent(lot.id).map(|leg| leg.to.clone()).or_else(origin).unwrap_or_else(|| buyer_stop(t))
    }

    /// Counts a lot's pieces by where they are.
    pub fn whereabouts(&self, t: &Traveller, lot: &Booking) -> Whereabouts {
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

    /// The name of a plant, an outside step or the buyer.
    pub fn stop_name(&self, stop: &Stop) -> String {
        match &stop.plant {
            Some(plant) => self.plant_name(plant),
            None if stop.is_buyer() => self.company_name(&stop.keeper),
            None => stop.outside_step.clone(),
        }
    }

    pub(super) fn follow_transfers(&self, t: &mut Traveller, lot: &Booking) {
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
                let is_detour = from.plant.is_some() && to.plant.is_some() && position == reached.max(1);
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
                position: 2,
                pieces,
                ready_at: now,
                send_by: now,
                ..rest
            });
        }
    }

    /// Sets the cargo, times and price of a leg that has not left.
    fn plan_leg(&self, leg: &mut Transfer, lot: &Booking) {
        let k = leg.operation() as usize;
        leg.cargo = match k {
            _ if lot.status == Status::Cancelled => Cargo::Return,
            0 => Cargo::Material,
            _ if leg.to.is_buyer() => Cargo::Parts,
            _ => Cargo::Workpieces,
        };
        leg.pieces = if k == lot.steps.len() { good_pieces(lot) } else { lot.pieces_for(k as u32) as u32 };
        leg.ready_at = match leg.cargo == Cargo::Return || lot.steps[..k].iter().all(Step::is_finished) {
            true if leg.ready_at == 0 => self.now,
            true => leg.ready_at,
            false => 0,
        };
        let collects =
            lot.order.options.as_ref().is_some_and(|options| options.handover == Some(Handover::Collect));
        let is_buyers = leg.to.is_buyer() && collects || leg.cargo == Cargo::Return;
        leg.arranged_by = if is_buyers { Arranger::Receiver } else { Arranger::Sender };
        let plant = |stop: &Stop| self.plants().get(stop.plant.as_ref()?);
        let trip = plant(&leg.from)
            .zip(plant(&leg.to))
            .map(|(a, b)| price::trip(&self.policy.transport, a, b))
            .unwrap_or_default();
        let quoted = self.work(lot.id, k as u32).filter(|_| leg.payer.is_none() && leg.to.plant.is_some());
        leg.price_fen = quoted.map_or(trip.fen, |work| work.trip.quoted_fen);
        let place = |k: usize| lot.steps.get(k)?.place.as_ref();
        let times = match (leg.cargo, &leg.to.plant) {
            (Cargo::Return, _) => Some((leg.ready_at, leg.ready_at)),
            (_, Some(_)) if leg.from.is_buyer() => {
                place(k).map(|next| (self.material_leaves(lot, next.start), next.start))
            }
            (_, Some(_)) => place(k).map(|next| (next.start - trip.seconds, next.start)),
            (Cargo::Material, None) => {
                place(k).map(|next| next.start - lot.order.wait_before_s).map(|at| (at, at))
            }
            (Cargo::Parts, None) => lot.completes_at().map(|at| (at, at)),
            (Cargo::Workpieces, None) => place(k - 1).map(|last| (last.end, last.end)),
        };
        (leg.send_by, leg.due) = times.unwrap_or_default();
    }

    /// Takes the legs before this one as received.
    pub(super) fn imply_earlier_legs(&self, t: &mut Traveller, x: usize) {
        let Transfer { lot, is_on_route, .. } = t.transfers[x];
        for leg in t.transfers[..x].iter_mut().filter(|leg| is_on_route && leg.is_on_route && leg.lot == lot)
        {
            leg.imply_receipt(self.now);
        }
    }

    pub(super) fn send(&self, t: &mut Traveller, x: usize, act: &Act) -> Result<(), Refusal> {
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
        t.lot_mut(lot).is_restarted = true;
        for leg in t.transfers.iter_mut().filter(|leg| leg.lot == lot && leg.is_on_route && leg.sent_at != 0)
        {
            leg.imply_receipt(self.now);
            leg.is_on_route = false;
        }
    }
}

/// A lot's stops from a position on, up to the first operation that has no plant.
fn remaining_stops(t: &Traveller, lot: &Booking, from: u32, mut keeper: Account) -> Vec<(u32, Stop)> {
    let (last, mut stops) = (2 * lot.steps.len() as u32 + 1, Vec::new());
    for position in (from..last).filter(|_| lot.status != Status::Cancelled) {
        let k = position / 2;
        if position % 2 == 0 {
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
