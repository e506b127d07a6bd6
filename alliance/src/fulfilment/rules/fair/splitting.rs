//! Dividing a lot whose running operation is stopped.

use super::*;
use crate::orders::arrange::ALL_LOTS_MAX;
use crate::orders::disturbance::DisturbanceCause;
use crate::orders::price::{Carbon, Price};

impl State {
    /// Finishes a running operation with `pieces`, and moves the others into a new lot that has yet to do it.
    pub(super) fn split_off_rest(
        &mut self,
        t: &mut Traveller,
        was: &Booking,
        (k, pieces): (u32, u32),
        end: EndCause,
    ) -> Result<BookingId, Refusal> {
        let (before, lots) = (self.clone(), self.lots(&was.id));
        within("lots of the booking (count)", lots.len() as i64 + 1, 1, ALL_LOTS_MAX as i64)?;
        let (id, moved, cause) =
            (was.id.with_lot(lots.len() as u8), pieces_to(was, k) - pieces, stop_cause(&before, was, k, end));
        let held =
            self.stop_of_step(&was.steps[k as usize]).map_or(0, |plant| self.held_at(t, was, k, &plant));
        let later: Vec<u32> = (k + 1..was.steps.len() as u32).collect();
        let reason = DisturbanceCause::EarlierJobStopped.message();
        self.unschedule(was.id, &later, DisturbanceKind::LatePart, &reason);
        for lot in lots.iter().filter(|lot| !lot.is_split) {
            self.put_booking(Booking { is_split: true, ..Booking::clone(self.booking(&lot.id)?) });
        }
        let (kept, mut rest) = divide(self.booking(&was.id)?, k, moved);
        rest.id = id;
        self.record(&mut rest, k, &cause);
        self.split_supplies(was.id, id);
        self.copy_count_sources(was.id, id);
        self.put_booking(kept);
        self.put_booking(rest);
        self.split_bill(was, id, Some(k))?;
        let quoted_fen = |state: &State| state.work(was.id, k).map_or(0, |work| work.machining.quoted_fen);
        let fen = quoted_fen(&before) - quoted_fen(self);
        if let Some(owner) = self.owner_of(&cause.machine) {
            self.record_mut(id).pay_limits.push(PayLimit {
                lot: id,
                operation: k,
                member: owner.member,
                fen,
            });
        }

        let liable = t.lot_mut(was.id).liable.clone();
        t.lot_mut(id).liable = liable;
        split_debts(t, was, id, moved);
        for j in 0..t.jobs.len() {
            let done: Vec<u32> =
                t.jobs[j].operations.iter().copied().filter(|operation| *operation < k).collect();
            if t.jobs[j].lot == was.id && t.jobs[j].is_current() && !done.is_empty() {
                part_of(t, j, id, done);
            }
        }
        self.split_account(t, was.id, id, k, moved.min(held.saturating_sub(pieces)));
        let outcome = self.record_mut(id);
        *outcome.lot_mut(id) = outcome.lot_mut(was.id).clone();

        self.end_pause_without_work(&was.id, k, self.now);
        let machine = cause.machine.clone();
        let what = finished_by_hand(was.id, k, pieces);
        let plant = self.station(&machine)?.machine.plant.clone();
        let event = Event { seq: 0, at: self.now, machine: machine.clone(), what };
        self.apply_event(&plant, &event, CountSource::Unspecified)?;
        self.derive_state(&machine)?;
        t.log(
            self.now,
            0,
            msg!("event-rest-split", "The other {moved} pieces are placed again as {id}", moved, id),
        );
        Ok(id)
    }

    /// The transfers of machined pieces whose count is in disagreement.
    pub(super) fn disputed_legs(&self, t: &Traveller, lot: BookingId) -> Vec<Transfer> {
        let is_disputed = |leg: &&Transfer| {
            leg.cargo != Cargo::Material
                && self.record_of(lot).open_disagreement(leg.id).is_some_and(Disagreement::is_about_pieces)
        };
        t.route(lot).filter(is_disputed).cloned().collect()
    }

    /// Moves the `unfinished` pieces at operation `k` to the account of the `rest`. Pieces whose arrival there is disputed go
    /// with them, so the finished ones are paid at once.
    fn split_account(&mut self, t: &mut Traveller, lot: BookingId, rest: BookingId, k: u32, unfinished: u32) {
        let disputed = self.disputed_legs(t, lot);
        let short = || disputed.iter().filter(|leg| leg.operation() == k);
        let missing: u32 = short().map(Transfer::missing).sum();
        let first_copy = t.subjects_given + 1;
        split_transfers(t, lot, rest, |leg| if leg.leads_to(k) { unfinished } else { unfinished + missing });
        short().for_each(|leg| hand_over(t, leg.id, rest, first_copy));

        for leg in t.transfers.iter().filter(|leg| disputed.iter().any(|was| was.id == leg.id)) {
            if let Some(found) = self.record_mut(lot).disagreement_mut(leg.id) {
                found.lot = leg.lot;
                found.supplier_pieces = leg.pieces;
                found.objector_pieces = leg.arriving();
            }
        }
    }
}

pub(super) fn finished_by_hand(booking: BookingId, operation: u32, pieces: u32) -> Happening {
    Happening::Finished {
        booking,
        operation,
        pieces_good: pieces,
        pieces_scrapped: 0,
        measured_s: 0,
        energy_wh: 0,
        energy_measured: false,
        by_hand: true,
    }
}

pub(super) fn stop_cause<'a>(before: &'a State, lot: &Booking, k: u32, end: EndCause) -> Cause<'a> {
    let machine = lot.steps[k as usize].place.as_ref().map(|place| place.machine.clone());
    let kind =
        if end == EndCause::Disturbed { DisturbanceKind::Breakdown } else { DisturbanceKind::OfferWithdrawn };
    let reason = DisturbanceCause::JobStopped.message();
    Cause { kind, machine: machine.expect("a running operation has a place"), reason, before }
}

/// The job that has some operations of job `j` in a lot: that job itself if those are all of it, and else a new one.
pub(super) fn part_of(t: &mut Traveller, j: usize, lot: BookingId, operations: Vec<u32>) -> usize {
    if t.jobs[j].lot == lot {
        if t.jobs[j].operations == operations {
            return j;
        }
        t.jobs[j].operations.retain(|k| !operations.contains(k));
    }
    let id = t.next_subject();
    let part = Job {
        id,
        lot,
        operations,
        pay_fen: 0,
        one_off_fen: 0,
        one_off_charged_fen: 0,
        counter: None,
        ..t.jobs[j].clone()
    };
    t.jobs.push(Job { end_cause: None, stage: JobStage::Running, acknowledge_by: 0, ..part });
    t.jobs.len() - 1
}

/// A lot without `moved` of its pieces, and a lot of those pieces that has done the operations before `k`.
pub(super) fn divide(lot: &Booking, k: u32, moved: u32) -> (Booking, Booking) {
    let (mut kept, mut rest) = (lot.clone(), lot.clone());
    let part = |whole: i64| share(whole, moved.into(), lot.order.quantity);
    let (price, carbon) = (lot.promise.price, &lot.promise.carbon);
    let prices = [price.processing_fen, price.setup_fen, price.transport_fen];
    let grams = [carbon.machine_g, carbon.transport_g, carbon.energy_wh];
    let shares =
        [(&mut rest, i64::from(moved), true), (&mut kept, lot.order.quantity - i64::from(moved), false)];
    for (half, quantity, is_rest) in shares {
        let own = |whole| if is_rest { part(whole) } else { whole - part(whole) };
        let ([processing_fen, setup_fen, transport_fen], [machine_g, transport_g, energy_wh]) =
            (prices.map(own), grams.map(own));
        half.order = Arc::new(lot.order.lot_of(quantity));
        half.promise.price = Price { processing_fen, setup_fen, transport_fen };
        half.promise.carbon = Carbon { machine_g, transport_g, energy_wh, ..carbon.clone() };
    }
    for (index, (old, new)) in kept.steps.iter_mut().zip(&mut rest.steps).enumerate() {
        match (&mut old.progress, &mut new.progress) {
            _ if index >= k as usize => *new = Step::waiting(),
            (
                Progress::Finished { pieces_good: stay, energy_wh: used, .. },
                Progress::Finished { pieces_good, energy_wh, .. },
            ) => {
                *energy_wh = part(*used as i64) as u64;
                (*stay, *pieces_good, *used) = (stay.saturating_sub(moved), moved, *used - *energy_wh);
                new.pieces_scrapped = 0;
            }
            _ => {}
        }
    }
    rest.accepted_short = false;
    (kept, rest)
}

/// Gives a new lot its share of what others owe for the old one.
pub(super) fn split_debts(t: &mut Traveller, was: &Booking, rest: BookingId, moved: u32) {
    let mut debts = t.lot_mut(was.id).debts.clone();
    for (old, new) in t.lot_mut(was.id).debts.iter_mut().zip(&mut debts) {
        new.fen = share(old.fen, moved.into(), was.order.quantity);
        old.fen -= new.fen;
    }
    t.lot_mut(rest).debts = debts;
}

/// Moves `pieces` of each way that a lot has come to the account of a new lot.
pub(super) fn split_transfers(
    t: &mut Traveller,
    lot: BookingId,
    rest: BookingId,
    pieces: impl Fn(&Transfer) -> u32,
) {
    let mut left = Vec::<((Waypoint, Stop), u32)>::new();
    for x in 0..t.transfers.len() {
        let leg = &mut t.transfers[x];
        if leg.lot != lot || !leg.is_on_route || leg.sent_at == 0 {
            continue;
        }
        let way = (leg.waypoint(), leg.to.clone());
        let at = left.iter().position(|(known, _)| *known == way).unwrap_or_else(|| {
            left.push((way, pieces(leg)));
            left.len() - 1
        });
        let moved = left[at].1.min(leg.arriving()).min(leg.pieces);
        if moved > 0 {
            let received = if leg.received_at == 0 { 0 } else { moved };
            (left[at].1, leg.pieces, leg.pieces_received) =
                (left[at].1 - moved, leg.pieces - moved, leg.pieces_received - received);
            let copy =
                Transfer { lot: rest, pieces: moved, pieces_received: received, price_fen: 0, ..leg.clone() };
            let id = t.next_subject();
            t.transfers.push(Transfer { id, ..copy });
        }
    }
}

/// Gives a short transfer, which has been divided, to the `rest`. A new one keeps the pieces that stay in the old lot.
fn hand_over(t: &mut Traveller, id: u32, rest: BookingId, first_copy: u32) {
    let Some(Subject::Transfer(x)) = t.subject(id) else { return };
    let was = t.transfers[x].clone();
    let is_its_copy = |leg: &Transfer| {
        leg.id >= first_copy
            && (leg.lot, leg.waypoint(), &leg.from, &leg.to) == (rest, was.waypoint(), &was.from, &was.to)
            && leg.sent_at == was.sent_at
    };
    let moved = t.transfers.iter().position(is_its_copy).map_or(0, |copy| t.transfers.remove(copy).pieces);

    t.transfers[x] = Transfer {
        lot: rest,
        pieces: was.missing() + moved,
        pieces_received: moved,
        price_fen: 0,
        ..was.clone()
    };
    if was.pieces_received > 0 {
        let id = t.next_subject();
        t.transfers.insert(x, Transfer { id, pieces: was.pieces_received, ..was });
    }
}
