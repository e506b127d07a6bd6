//! Who holds a lot's pieces, and so who must send or return how many.
//!
//! A lot passes through stages: stage `k` brings its pieces to operation `k`, and the last stage to the buyer. What a stop holds
//! in a stage is what the stage began with, plus what arrived, less what left. Unsent transfers are derived from that after every
//! change, and are never edited.

use super::*;

/// Pieces that a stop holds, or that are on their way to it.
#[derive(Clone, Debug)]
pub(super) struct Holding {
    pub(super) stop: Stop,
    /// The stage's outside step is behind them, or it has none.
    pub(super) is_treated: bool,
    pub(super) pieces: i64,
}

/// A transfer that is needed.
struct RequiredTransfer {
    waypoint: Waypoint,
    from: Stop,
    to: Stop,
    pieces: i64,
    is_return: bool,
}

fn add(stock: &mut Vec<Holding>, stop: &Stop, is_treated: bool, pieces: i64) {
    match stock.iter_mut().find(|held| (&held.stop, held.is_treated) == (stop, is_treated)) {
        Some(held) => held.pieces += pieces,
        None => stock.push(Holding { stop: stop.clone(), is_treated, pieces }),
    }
}

/// The name of the outside step before an operation; empty for none.
fn outside_step(lot: &Booking, k: u32) -> &str {
    k.checked_sub(1).map_or(&lot.order.outside_step_before, |k| &lot.order.route[k as usize].outside_step)
}

impl Transfer {
    /// Whether it moves a lot's pieces in a stage.
    pub(super) fn is_in_stage(&self, lot: BookingId, k: u32) -> bool {
        self.lot == lot && !self.is_off_account() && self.operation() == k
    }

    /// Whether it ends a stage, at a plant or at the buyer.
    pub(super) fn ends_stage(&self, lot: BookingId, k: u32) -> bool {
        self.is_on_route && self.lot == lot && self.leads_to(k)
    }

    /// Whether its pieces leave a stop at which the stage's outside step is behind them.
    pub(super) fn leaves_treated(&self) -> bool {
        self.is_after_outside_step() && self.from.outside_step.is_empty()
    }

    /// The pieces that were sent and have not come, by the receiver's count.
    pub(super) fn missing(&self) -> u32 {
        self.pieces.saturating_sub(self.arriving())
    }

    /// The cautious count: the receiver's if there is one, and else the sender's.
    pub(super) fn arriving(&self) -> u32 {
        if self.received_at == 0 { self.pieces } else { self.pieces_received }
    }
}

impl State {
    /// The pieces of a transfer that count as having left. Once a loss is settled, the lot no longer has them at all.
    pub(super) fn leaving(&self, leg: &Transfer) -> u32 {
        let is_disputed = self.record_of(leg.lot).open_disagreement(leg.id).is_some();
        if is_disputed { leg.pieces.max(leg.arriving()) } else { leg.arriving() }
    }

    /// Where a stage's pieces come from. The buyer has any number of blanks, and is no holding.
    fn origin(&self, t: &Traveller, lot: &Booking, k: u32) -> Option<Holding> {
        let is_treated = outside_step(lot, k).is_empty();
        let Some(before) = k.checked_sub(1) else {
            let stop = self.first_stop(t, lot);
            return stop.plant.is_some().then_some(Holding {
                stop,
                is_treated,
                pieces: self.first_blanks(t, lot),
            });
        };
        let job = || t.job_of(lot.id, before).map(|job| plant_stop(&job.plant, &job.member));
        let stop = self.stop_of_step(&lot.steps[before as usize]).or_else(job)?;
        // Rejected parts are written off, and were delivered all the same.
        let rejections = t.rejections.iter().filter(|it| it.lot == lot.id && k as usize == lot.steps.len());
        let rejected: u32 = rejections.map(|rejection| self.record_of(lot.id).lost(rejection.id)).sum();
        let pieces = self.pieces_after(t, lot, before, &stop) + rejected;
        Some(Holding { stop, is_treated, pieces: pieces.into() })
    }

    /// The pieces that an operation leaves at its plant. One that a cancellation ended may have had fewer than the lot.
    pub(super) fn pieces_after(&self, t: &Traveller, lot: &Booking, k: u32, plant: &Stop) -> u32 {
        let pieces = pieces_to(lot, k + 1);
        let progress = &lot.steps[k as usize].progress;
        let is_short = matches!(*progress, Progress::Finished { pieces_good, .. } if pieces_good < pieces);
        if lot.status != Status::Cancelled || !is_short || !self.has(Feature::ReturnsHeldPieces) {
            return pieces;
        }

        match self.held_at(t, lot, k, plant) {
            0 => pieces,
            held => held.min(pieces),
        }
    }

    /// What each stop holds in a stage, with what is on its way there.
    pub(super) fn stock(&self, t: &Traveller, lot: &Booking, k: u32) -> Vec<Holding> {
        let mut stock: Vec<Holding> = self.origin(t, lot, k).into_iter().collect();
        // A company that no longer supplies the material keeps its blanks.
        let supplier = stock
            .first()
            .filter(|_| k == 0 && lot.order.supplies.material)
            .map(|held| held.stop.keeper.clone());
        let counts = |leg: &&Transfer| supplier.as_ref().is_none_or(|keeper| leg.from.keeper == *keeper);
        for leg in
            t.transfers.iter().filter(|leg| leg.is_in_stage(lot.id, k) && leg.sent_at != 0).filter(counts)
        {
            let is_treated = leg.is_after_outside_step();
            if !leg.from.is_buyer() {
                let left = -i64::from(self.leaving(leg));
                add(&mut stock, &leg.from, leg.leaves_treated(), left);
            }
            if leg.cargo != Cargo::Return {
                add(&mut stock, &leg.to, is_treated, leg.arriving().into());
            }
        }
        stock.retain(|held| held.pieces > 0);
        stock
    }

    /// The pieces that are ready for an operation at a stop, or on their way there.
    pub(super) fn held_at(&self, t: &Traveller, lot: &Booking, k: u32, stop: &Stop) -> u32 {
        let stock = self.stock(t, lot, k);
        stock.iter().find(|held| held.stop == *stop && held.is_treated).map_or(0, |held| held.pieces as u32)
    }

    /// The buyer's blanks that the first operation did not use, or will not.
    pub(super) fn spare_blanks(&self, t: &Traveller, lot: &Booking) -> Vec<Holding> {
        if self.chosen_supplies(lot).material {
            return Vec::new();
        }
        let (mut stock, step) = (self.stock(t, lot, 0), &lot.steps[0]);
        let earlier = self.record_of(lot.id).lot(lot.id).map_or(0, |record| record.scrapped_before);
        let made = match step.progress {
            Progress::Finished { pieces_good, .. } => {
                i64::from(pieces_good) + i64::from(step.pieces_scrapped.saturating_sub(earlier))
            }
            _ => 0,
        };
        if let Some(plant) = self.stop_of_step(step) {
            add(&mut stock, &plant, true, -made.max(lot.order.quantity));
        }
        stock.retain(|held| held.pieces > 0);
        stock
    }

    /// The transfers that bring a lot's pieces through the stages from `first` on, or back to the buyer.
    fn needs(&self, t: &Traveller, lot: &Booking, first: u32) -> Vec<RequiredTransfer> {
        let (last, mut needs) = (lot.steps.len() as u32, Vec::new());
        // Unworked blanks that a plant supplies are its own, unless a cancellation has paid for them.
        let is_supplied = self.chosen_supplies(lot).material;
        if is_supplied
            && first == 0
            && !self.buyer_owns_blanks(lot.id)
            && (lot.status == Status::Cancelled || t.job_of(lot.id, 0).is_none())
        {
            return needs;
        }
        if first > 0 {
            needs.extend(self.spare_blanks(t, lot).into_iter().map(|held| returning(t, 0, held)));
        }
        let mut stock = self.stock(t, lot, first);
        if lot.status == Status::Cancelled {
            if fault(Fault::ReturnsOrderedQuantity) {
                stock.iter_mut().for_each(|held| held.pieces = lot.order.quantity);
            }
            let held = stock.into_iter().filter(|held| !held.stop.is_buyer());
            needs.extend(held.map(|held| returning(t, first, held)));
            return needs;
        }
        for k in first..=last {
            let job = t.job_of(lot.id, k).map(|job| plant_stop(&job.plant, &job.member));
            let to = if k == last { Some(buyer_stop(t)) } else { job };
            let wanted = if k == 0 { lot.order.quantity } else { stock.iter().map(|held| held.pieces).sum() };
            if k == 0 && !is_supplied {
                add(&mut stock, &buyer_stop(t), outside_step(lot, 0).is_empty(), wanted);
            }
            stage_needs(t, lot, k, (stock, wanted), to.as_ref(), &mut needs);
            if k == 0 && is_supplied {
                needs.retain(|need| !need.is_return);
            }
            let Some(stop) = to.filter(|_| k < last) else { break };
            let is_treated = outside_step(lot, k + 1).is_empty();
            stock = vec![Holding { stop, is_treated, pieces: wanted.min(pieces_to(lot, k + 1).into()) }];
        }
        needs
    }

    /// Replaces a lot's unsent transfers by those that the stages from `first` on need. One that is still needed keeps its id.
    pub(super) fn plan_transfers(&self, t: &mut Traveller, lot: &Booking, first: u32) {
        let is_derived = |leg: &mut Transfer| leg.lot == lot.id && leg.sent_at == 0 && !leg.is_off_account();
        let mut planned: Vec<Transfer> = t.transfers.extract_if(.., is_derived).collect();
        for RequiredTransfer { waypoint, from, to, pieces, is_return } in self.needs(t, lot, first) {
            let key = (waypoint, &from, &to, !is_return);
            let known =
                planned.iter().position(|leg| (leg.waypoint(), &leg.from, &leg.to, leg.is_on_route) == key);
            let mut leg = known.map(|at| planned.remove(at)).unwrap_or_else(|| {
                let payer = self.detour_payer(t, lot, waypoint, (&from, &to));
                let leg = Transfer::new(t.next_subject(), lot.id, Cargo::Material, from, to);
                Transfer { position: waypoint.position(), payer, is_on_route: !is_return, ..leg }
            });
            if is_return {
                // Spare blanks stay until the plant knows that it does not need them.
                let is_due = stage_of(lot) > 0 || lot.status == Status::Cancelled || lot.amended_at != 0;
                let ready_at = if leg.ready_at == 0 && is_due { self.now } else { leg.ready_at };
                (leg.cargo, leg.arranged_by, leg.ready_at) = (Cargo::Return, Arranger::Receiver, ready_at);
            } else {
                self.plan_leg(&mut leg, lot);
                self.await_arrivals(t, &mut leg);
            }
            leg.pieces = pieces as u32;
            if leg.cargo == Cargo::Parts && self.promises_arrival(&lot.order, Some(lot.id)) {
                self.time_delivery(&mut leg, lot);
            } else if leg.to.is_buyer() {
                if leg.ready_at != 0 {
                    let answer_s = self.fulfilment_rules().answer_s;
                    let ready_at = if is_return { leg.ready_at } else { leg.send_by };
                    leg.send_by =
                        self.deadline(&leg.from.keeper, leg.from.plant.as_ref(), ready_at, answer_s);
                }
                leg.due = 0;
            } else if leg.from.is_buyer() && leg.ready_at != 0 {
                // Material for a remake or a new start has an allowance beyond the plan.
                let more_s = self.sending_due(t, lot, &leg) - leg.due;
                if leg.due != 0 && more_s > 0 {
                    (leg.send_by, leg.due) = (leg.send_by + more_s, leg.due + more_s);
                }
            }
            t.transfers.push(leg);
        }
    }

    /// Who pays for a trip that a move has added. A member pays for moving pieces between its own plants.
    fn detour_payer(
        &self,
        t: &Traveller,
        lot: &Booking,
        waypoint: Waypoint,
        ends: (&Stop, &Stop),
    ) -> Option<Account> {
        let (from, to) = ends;
        let was_brought = |leg: &Transfer| leg.sent_at != 0 && leg.waypoint() == waypoint && leg.to == *from;
        let is_detour = from.plant.is_some()
            && to.plant.is_some()
            && (waypoint == Waypoint::Operation(0) || t.route(lot.id).any(was_brought));
        let liable = t.lots.get(usize::from(lot.id.lot())).and_then(|tracked| tracked.liable.clone());
        is_detour.then(|| {
            if from.keeper == to.keeper { from.keeper.clone() } else { liable.unwrap_or(Account::Fee) }
        })
    }

    /// Takes a lot's transfers off its account, because it starts again with other material. What is `left` goes back.
    pub(super) fn close_account(&mut self, t: &mut Traveller, lot: BookingId, left: Vec<Holding>) {
        t.transfers.retain(|leg| leg.lot != lot || leg.sent_at != 0 || leg.is_off_account());
        for leg in t.transfers.iter_mut().filter(|leg| leg.lot == lot) {
            leg.take_off_account();
        }
        for Holding { stop, pieces, .. } in left {
            let leg = Transfer::new(0, lot, Cargo::Return, stop, buyer_stop(t));
            self.add_loose_transfer(
                t,
                Transfer { pieces: pieces as u32, arranged_by: Arranger::Receiver, ..leg },
            );
        }
        t.lot_mut(lot).is_restarted = true;
        let scrapped = self.bookings().get(&lot).map_or(0, |lot| lot.steps[0].pieces_scrapped);
        let outcome = self.record_mut(lot);
        outcome.losses.retain(|loss| loss.lot != lot);
        let record = outcome.lot_mut(lot);
        (record.inspected, record.scrapped_before) = (0, scrapped);
    }

    /// Adds a transfer that no stage accounts for. Returns its id.
    pub(in crate::fulfilment) fn add_loose_transfer(&self, t: &mut Traveller, mut leg: Transfer) -> u32 {
        let answer_s = self.fulfilment_rules().answer_s;
        leg.send_by = self.deadline(&leg.from.keeper, leg.from.plant.as_ref(), self.now, answer_s);
        leg.id = t.next_subject();
        leg.ready_at = self.now;
        leg.take_off_account();

        t.transfers.push(leg);
        t.subjects_given
    }

    /// Follows an amendment that has replaced a lot. Stock of the same kind stays on the account, and other stock goes back.
    pub(in crate::fulfilment) fn reconcile_amended_stock(&mut self, t: &mut Traveller, old: &Booking) {
        let (new, first) = (self.bookings().get(&old.id), self.bookings().get(&t.booking));
        let home = new.map_or(t.booking, |new| new.id);
        // Withdrawn reports can leave transfers to operations that the new route lacks.
        if let Some(first) = first.filter(|_| self.has(Feature::AmendedRoutes)) {
            let sent = t.transfers.iter_mut().filter(|leg| leg.lot == old.id && leg.sent_at != 0);
            sent.filter(|leg| leg.operation() as usize >= first.steps.len())
                .for_each(Transfer::take_off_account);
        }

        let is_same = first.is_some_and(|first| {
            is_same_stock(&old.order, &first.order)
                && old.order.outside_step_before == first.order.outside_step_before
        });
        if !is_same && t.last_sent(old.id).is_some() {
            let held = if old.order.supplies.material { Vec::new() } else { self.stock(t, old, 0) };
            self.close_account(t, old.id, held);
        }
        let keeps_causes = self.bookings().get(&old.id).is_some_and(|new| {
            self.applies(BookingRule::KeepsLiability, new.id) && !new.disturbances.is_empty()
        });
        let outcome = self.record_mut(old.id);
        if !keeps_causes {
            outcome.lot_mut(old.id).setbacks.clear();
        }
        outcome.pay_limits.retain(|limit| limit.lot != old.id);
        if home != old.id {
            t.transfers.retain(|leg| leg.lot != old.id || leg.sent_at != 0 || leg.is_off_account());
            let lots = t.transfers.iter_mut().map(|leg| &mut leg.lot);
            let lots = lots.chain(outcome.disagreements.iter_mut().map(|found| &mut found.lot));
            let lots = lots.chain(outcome.claims.iter_mut().map(|claim| &mut claim.lot));
            let lots = lots.chain(outcome.movements.iter_mut().map(|line| &mut line.lot));
            lots.filter(|lot| **lot == old.id).for_each(|lot| *lot = home);
        }
    }
}

fn returning(t: &Traveller, k: u32, held: Holding) -> RequiredTransfer {
    let waypoint = Waypoint::in_stage(k, held.is_treated);
    RequiredTransfer { waypoint, from: held.stop, to: buyer_stop(t), pieces: held.pieces, is_return: true }
}

/// Adds the transfers that bring `wanted` pieces of a stage's stock to `to`, the furthest advanced first. Other blanks go back.
fn stage_needs(
    t: &Traveller,
    lot: &Booking,
    k: u32,
    (mut stock, mut wanted): (Vec<Holding>, i64),
    to: Option<&Stop>,
    needs: &mut Vec<RequiredTransfer>,
) {
    let is_there = |held: &Holding| held.is_treated && Some(&held.stop) == to;
    stock.sort_by_key(|held| {
        (!is_there(held), held.stop.is_buyer(), !held.is_treated, held.stop.outside_step.is_empty())
    });
    let mut onward = Vec::new();
    for held in stock {
        let pieces = held.pieces.min(wanted);
        wanted -= pieces;
        if pieces > 0 && !is_there(&held) {
            let mut from = held.stop.clone();
            if !held.is_treated && from.outside_step.is_empty() {
                let outside =
                    Stop { plant: None, outside_step: outside_step(lot, k).to_owned(), ..from.clone() };
                let from = std::mem::replace(&mut from, outside.clone());
                needs.push(RequiredTransfer {
                    waypoint: Waypoint::StepBefore(k),
                    from,
                    to: outside,
                    pieces,
                    is_return: false,
                });
            }
            add(&mut onward, &from, true, pieces);
        }
        if pieces < held.pieces && !held.stop.is_buyer() {
            needs.push(returning(t, k, Holding { pieces: held.pieces - pieces, ..held }));
        }
    }
    for (Holding { stop, pieces, .. }, to) in onward.into_iter().zip(to.into_iter().cycle()) {
        needs.push(RequiredTransfer {
            waypoint: Waypoint::Operation(k),
            from: stop,
            to: to.clone(),
            pieces,
            is_return: false,
        });
    }
}
