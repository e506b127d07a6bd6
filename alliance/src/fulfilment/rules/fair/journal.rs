//! The account of pieces as people read it. After each entry, the totals that the transfers and reports give are compared with
//! the lines so far, and the difference is added. So a corrected count becomes a counter-entry.

use super::stock::Holding;
use super::*;

/// Most lines of a booking. Beyond that, each count is merged with its corrections.
const MOVEMENTS_MAX: usize = 400;

fn is_same_count(a: &Movement, b: &Movement) -> bool {
    (a.lot, a.kind, a.subject, a.operation, &a.stop, a.is_final)
        == (b.lot, b.kind, b.subject, b.operation, &b.stop, b.is_final)
}

fn merge(lines: impl IntoIterator<Item = Movement>) -> Vec<Movement> {
    let mut merged = Vec::<Movement>::new();
    for line in lines {
        match merged.iter_mut().find(|known| is_same_count(known, &line)) {
            Some(known) => known.pieces += line.pieces,
            None => merged.push(line),
        }
    }
    merged.retain(|line| line.pieces != 0);
    merged
}

impl State {
    /// What a lot's lines must add up to.
    fn totals(&self, t: &Traveller, lot: &Booking) -> Vec<Movement> {
        let (outcome, mut totals) = (self.record_of(lot.id), Vec::new());
        let mut add = |kind, stop: &Stop, pieces: i64, subject, operation| {
            let stop = stop.clone();
            totals.push(Movement {
                lot: lot.id,
                at: self.now,
                kind,
                stop,
                pieces,
                subject,
                operation,
                is_final: false,
            });
        };
        if self.chosen_supplies(lot).material
            && (!lot.steps[0].is_planned() || t.last_sent(lot.id).is_some())
            && let Some(job) = t.job_of(lot.id, 0)
        {
            add(MovementKind::Received, &self.first_stop(t, lot), lot.order.quantity, job.id, 0);
        } else if lot.steps[0].is_planned() && self.buyer_owns_blanks(lot.id) {
            add(MovementKind::Received, &self.first_stop(t, lot), self.first_blanks(t, lot), t.lots[0].id, 0);
        }
        let is_final = |id| outcome.movements.iter().any(|line| line.is_final && line.subject == id);
        for leg in t.transfers.iter().filter(|leg| leg.lot == lot.id && leg.sent_at != 0 && !is_final(leg.id))
        {
            let kind = if leg.cargo == Cargo::Return { MovementKind::Returned } else { MovementKind::Sent };
            let left = self.leaving(leg);
            add(kind, &leg.from, left.into(), leg.id, 0);
            add(MovementKind::Lost, &leg.from, leg.pieces.saturating_sub(left).into(), leg.id, 0);
            add(MovementKind::Received, &leg.to, leg.pieces_received.into(), leg.id, 0);
        }
        for (step, k) in lot.steps.iter().zip(0..).filter(|(step, _)| step.is_finished()) {
            let Some(plant) = self.stop_of_step(step) else { continue };
            let later = outcome
                .losses
                .iter()
                .filter(|loss| (loss.lot, loss.operation) == (lot.id, k) && !loss.is_unworked);
            let lost_later: u32 = later.map(|loss| loss.pieces).sum();
            let made = i64::from(self.pieces_after(t, lot, k, &plant) + lost_later);
            let held = i64::from(self.held_at(t, lot, k, &plant));
            let spare = self.spare_blanks(t, lot).into_iter().find(|held| k == 0 && held.stop == plant);
            let subject = t.job_of(lot.id, k).map_or(0, |job| job.id);
            add(MovementKind::Made, &plant, made, subject, k);
            add(
                MovementKind::Scrapped,
                &plant,
                (held - made - spare.map_or(0, |held| held.pieces)).max(0),
                subject,
                k,
            );
        }
        for rejection in t.rejections.iter().filter(|rejection| rejection.lot == lot.id) {
            let pieces = rejection.pieces - self.overruled(rejection);
            add(MovementKind::Rejected, &buyer_stop(t), pieces.into(), rejection.id, 0);
        }
        totals
    }

    pub(super) fn update_journal(&mut self, t: &Traveller, lot: &Booking) {
        let (now, known) = (self.now, &self.record_of(lot.id).movements);
        // A transfer that was dropped to make room keeps its lines.
        let open = known
            .iter()
            .filter(|line| line.lot == lot.id && !line.is_final && t.subject(line.subject).is_some());
        let reversed = open.map(|line| Movement { at: now, pieces: -line.pieces, ..line.clone() });
        let new = merge(self.totals(t, lot).into_iter().chain(reversed));
        if !new.is_empty() {
            let movements = &mut self.record_mut(lot.id).movements;
            movements.reserve_exact(new.len());
            movements.extend(new);
            if movements.len() > MOVEMENTS_MAX {
                *movements = merge(std::mem::take(movements));
                movements.drain(..movements.len().saturating_sub(4 * MOVEMENTS_MAX));
            }
        }
    }

    /// Enters blanks that a plant has bought, and that no lot uses.
    pub(in crate::fulfilment) fn enter_unused_blanks(&mut self, t: &Traveller, stop: Stop, pieces: i64) {
        let line = Movement {
            lot: t.booking,
            at: self.now,
            kind: MovementKind::Received,
            stop,
            pieces,
            subject: t.lots[0].id,
            operation: 0,
            is_final: true,
        };
        self.record_mut(t.booking).movements.push(line);
    }

    /// Ends the lines of a lot whose pieces are all lost: what a plant still holds is scrap, but for `spare` blanks.
    pub(super) fn close_journal(&mut self, t: &Traveller, was: &Booking, spare: &[Holding]) {
        self.update_journal(t, was);
        let (now, subject) =
            (self.now, t.lots.get(usize::from(was.id.lot())).map_or(0, |tracked| tracked.id));
        let movements = &mut self.record_mut(was.id).movements;
        let open =
            movements.iter().filter(|line| line.lot == was.id && !line.is_final && !line.stop.is_buyer());
        let mut held = merge(open.map(|line| Movement {
            at: now,
            kind: MovementKind::Scrapped,
            pieces: line.change(),
            subject,
            operation: 0,
            ..line.clone()
        }));
        for line in &mut held {
            line.pieces -=
                spare.iter().filter(|kept| kept.stop == line.stop).map(|kept| kept.pieces).sum::<i64>();
        }
        movements.extend(held.into_iter().filter(|line| line.pieces > 0));
        movements.iter_mut().filter(|line| line.lot == was.id).for_each(|line| line.is_final = true);
    }
}

impl Movement {
    /// What it adds to the pieces that its stop holds.
    pub fn change(&self) -> i64 {
        match self.kind {
            MovementKind::Received => self.pieces,
            MovementKind::Made | MovementKind::Rejected => 0,
            _ => -self.pieces,
        }
    }
}
