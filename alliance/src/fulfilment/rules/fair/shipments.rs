//! Sending, receiving and correcting. Each end records its own count, and counts that differ open a disagreement.

use super::*;
use crate::orders::order::QUANTITY_MAX;

/// A lot with this many transfers takes no more partial shipments.
const TRANSFERS_MAX: usize = 60;

/// Refuses a count outside a range.
pub(super) fn check_count(field: &str, count: u32, least: u32, most: u32) -> Result<(), Refusal> {
    within(field, count.into(), least.into(), most.into())
}

/// The count that a step needs.
pub(super) fn counted(act: &Act) -> Result<u32, Refusal> {
    let accepted = || msg!("accepted-count", "a number of pieces; this step needs one");
    act.count.ok_or_else(|| Refusal::of_field(Reason::InvalidField, "count", "", accepted()))
}

impl State {
    /// The most that the sender of a transfer can have packed: any number of blanks, or what it has.
    fn sendable(&self, t: &Traveller, x: usize) -> u32 {
        let leg = &t.transfers[x];
        let is_rest = |other: &&Transfer| {
            other.sent_at == 0
                && other.id != leg.id
                && !other.is_off_account()
                && (other.lot, other.waypoint(), &other.from) == (leg.lot, leg.waypoint(), &leg.from)
        };
        match leg.cargo {
            Cargo::Material if leg.from.is_buyer() => QUANTITY_MAX as u32,
            _ => leg.pieces + t.transfers.iter().filter(is_rest).map(|rest| rest.pieces).sum::<u32>(),
        }
    }

    /// Sets the count of an unsent transfer. A stage derives its own rest, and a loose transfer needs another.
    fn load(&self, t: &mut Traveller, x: usize, pieces: u32) -> Result<(), Refusal> {
        let leg = t.transfers[x].clone();
        if pieces < leg.pieces
            && t.transfers.iter().filter(|other| other.lot == leg.lot).count() >= TRANSFERS_MAX
        {
            let accepted = msg!(
                "accepted-whole-rest",
                "{pieces}: this lot has too many transfers to split another",
                pieces = leg.pieces
            );
            return Err(Refusal::of_field(Reason::InvalidField, "pieces", pieces, accepted));
        }
        t.transfers[x].pieces = pieces;
        if leg.is_off_account() && pieces < leg.pieces {
            self.add_loose_transfer(t, Transfer { pieces: leg.pieces - pieces, ..leg });
        }
        Ok(())
    }

    /// Pieces that leave a stop have arrived there. Takes as many of its unsigned arrivals as received as that needs.
    fn imply_arrivals(&mut self, t: &mut Traveller, x: usize) {
        let leg = t.transfers[x].clone();
        let is_arrival = |other: &Transfer| {
            other.is_on_route
                && other.is_in_stage(leg.lot, leg.operation())
                && other.to == leg.from
                && other.is_after_outside_step() == leg.leaves_treated()
                && (other.sent_at != 0 || !leg.from.outside_step.is_empty())
        };
        let arrivals: Vec<usize> = (0..t.transfers.len()).filter(|y| is_arrival(&t.transfers[*y])).collect();
        let is_departure = |other: &&Transfer| {
            other.is_in_stage(leg.lot, leg.operation())
                && (&other.from, other.leaves_treated()) == (&leg.from, leg.leaves_treated())
                && other.sent_at != 0
        };
        let left: u32 = t.transfers.iter().filter(is_departure).map(|other| other.pieces).sum();
        let mut arrived: u32 = arrivals.iter().map(|y| t.transfers[*y].pieces_received).sum();
        for y in arrivals {
            if arrived < left && t.transfers[y].received_at == 0 {
                self.depart(t, y, true);
                t.transfers[y].imply_receipt(self.now);
                arrived += t.transfers[y].pieces;
            }
        }
    }

    /// Marks a transfer as sent, unless it is. It is implied if someone other than its sender says so.
    pub(super) fn depart(&mut self, t: &mut Traveller, x: usize, is_implied: bool) {
        if t.transfers[x].sent_at != 0 {
            return;
        }
        let leg = &mut t.transfers[x];
        (leg.sent_at, leg.is_sending_implied) = (self.now, is_implied);
        self.expect_delivery(leg);
        let leg = leg.clone();
        self.imply_arrivals(t, x);
        let options = self.bookings().get(&leg.lot).and_then(|lot| lot.order.options.as_ref());
        let is_owed = match options.and_then(|options| options.handover) {
            Some(Handover::Deliver) => true,
            Some(Handover::Collect) => false,
            None => !is_implied && leg.arranged_by != Arranger::Receiver,
        };
        if leg.cargo == Cargo::Parts && leg.is_on_route && is_owed && leg.send_by != 0 {
            let (party, seconds) = (leg.from.keeper.clone(), self.now - leg.send_by);
            let delay = Delay {
                party,
                reason: WaitReason::Delivery,
                operation: leg.operation(),
                disputed: 0,
                seconds,
            };
            let record = self.record_mut(leg.lot).lot_mut(leg.lot);
            record.delays.retain(|earlier| earlier.reason != WaitReason::Delivery);
            record.record(delay);
        }
    }

    pub(super) fn send_pieces(&mut self, t: &mut Traveller, x: usize, act: &Act) -> Result<(), Refusal> {
        text("carrier", &act.carrier, 0, 100)?;
        text("tracking_number", &act.tracking_number, 0, 100)?;
        let pieces = if act.pieces == 0 { t.transfers[x].pieces } else { act.pieces };
        check_count("pieces", pieces, 1, self.sendable(t, x))?;
        let leg = &mut t.transfers[x];
        leg.arranged_by = act.arranged_by.unwrap_or(leg.arranged_by);
        (leg.carrier, leg.tracking_number) = (act.carrier.clone(), act.tracking_number.clone());
        let (from, to) = (self.stop_name(&leg.from), self.stop_name(&leg.to));
        t.log(
            self.now,
            act.subject,
            msg!("event-sent", "{pieces} pieces left {from} for {to}", pieces, from, to),
        );
        if t.transfers[x].sent_at == 0 {
            self.load(t, x, pieces)?;
            self.depart(t, x, false);
            return Ok(());
        }
        // The plant has signed for it first.
        self.record_mut(t.booking).disagreements.retain(|found| found.subject != act.subject);
        (t.transfers[x].pieces, t.transfers[x].is_sending_implied) = (pieces, false);
        self.compare_counts(t, x)
    }

    /// Records the receiver's count, or replaces an earlier one.
    pub(super) fn count_arrival(
        &mut self,
        t: &mut Traveller,
        x: usize,
        field: &str,
        pieces: u32,
    ) -> Result<(), Refusal> {
        let leg = t.transfers[x].clone();
        let (sendable, least) = (self.sendable(t, x), self.least_received(t, &leg));
        check_count(field, pieces, least, sendable + self.miscounted(&leg))?;
        self.check_still_wanted(t, &leg, pieces)?;
        if leg.received_at != 0 && !leg.is_receipt_implied && pieces == leg.pieces_received {
            return Err(same_count(field, pieces));
        }
        let (to, sent) = (self.stop_name(&leg.to), leg.pieces);
        t.log(
            self.now,
            leg.id,
            match pieces {
                0 => msg!("event-not-received", "{to} reports that none of {sent} pieces arrived", to, sent),
                _ => msg!("event-received", "{to} received {pieces} of {sent} pieces", to, pieces, sent),
            },
        );
        if pieces > sendable {
            // The receiver has pieces that the finish report left out.
            self.change_good(leg.lot, leg.operation() - 1, i64::from(pieces - sendable))?;
        }
        // Nobody has said how many blanks left, or how many came back from an outside step.
        let is_first_word =
            leg.sent_at == 0 && (leg.cargo == Cargo::Material || leg.from.keeper == leg.to.keeper);
        if is_first_word && pieces > 0 || pieces > leg.pieces && !leg.from.is_buyer() {
            self.load(t, x, pieces)?;
        }
        self.depart(t, x, true);
        let counted = &mut t.transfers[x];
        if leg.received_at == 0 || pieces > leg.pieces_received {
            counted.received_at = self.now;
        }
        (counted.pieces_received, counted.is_receipt_implied) = (pieces, false);
        if leg.sent_at == 0 && pieces > 0 && self.doubt_material(t, x) {
            return Ok(());
        }
        self.compare_counts(t, x)?;
        self.invite_rest(t, &leg);
        Ok(())
    }

    /// The pieces that the sender of a transfer has reported as scrap, or left out of its finish, and that can still turn up.
    fn miscounted(&self, leg: &Transfer) -> u32 {
        let (Some(lot), Some(k)) = (self.bookings().get(&leg.lot), leg.operation().checked_sub(1)) else {
            return 0;
        };
        // An amendment may have shortened the route.
        let maker = lot.steps.get(k as usize).and_then(|step| self.stop_of_step(step));
        let is_direct = leg.is_on_route && maker.as_ref() == Some(&leg.from);
        if !is_direct || stage_of(lot) != k + 1 || self.work(lot.id, k).is_none() || self.is_remade(lot.id) {
            return 0;
        }
        let losses =
            self.record_of(lot.id).losses.iter().filter(|loss| (loss.lot, loss.operation) == (lot.id, k));
        (pieces_to(lot, k) - pieces_to(lot, k + 1)).saturating_sub(losses.map(|loss| loss.pieces).sum())
    }

    /// The least that can have come with a transfer. Machining proves the blanks that it used, and not the spare ones.
    fn least_received(&self, t: &Traveller, leg: &Transfer) -> u32 {
        let lot =
            self.bookings().get(&leg.lot).filter(|_| leg.is_receipt_implied && leg.ends_stage(leg.lot, 0));
        let spare =
            lot.into_iter().flat_map(|lot| self.spare_blanks(t, lot)).find(|held| held.stop == leg.to);
        match self.is_receipt_proven(t, leg) {
            true => leg.pieces_received.saturating_sub(spare.map_or(0, |held| held.pieces as u32)),
            false => 0,
        }
    }

    /// Whether fewer pieces can have come with a transfer than are recorded.
    pub(super) fn is_doubtable(&self, t: &Traveller, leg: &Transfer) -> bool {
        !self.is_receipt_proven(t, leg) || self.least_received(t, leg) < leg.pieces_received
    }

    /// Whether a later physical step shows that a transfer's pieces came: they were machined, inspected or sent on.
    pub(super) fn is_receipt_proven(&self, t: &Traveller, leg: &Transfer) -> bool {
        let (Some(lot), k) = (self.bookings().get(&leg.lot), leg.operation()) else { return true };
        let record = self.record_of(leg.lot).lot(leg.lot);
        let has_left = |other: &Transfer| {
            other.is_in_stage(leg.lot, k)
                && other.from == leg.to
                && other.sent_at != 0
                && other.leaves_treated() == leg.is_after_outside_step()
        };
        match leg.cargo {
            _ if leg.received_at == 0 => false,
            Cargo::Return => !leg.is_receipt_implied,
            _ if !leg.is_on_route => true,
            Cargo::Parts if self.work(lot.id, 0).is_none() => true,
            Cargo::Parts if leg.is_receipt_implied && record.is_some_and(|it| it.is_acceptance_assumed) => {
                false
            }
            Cargo::Parts => t.lots[usize::from(lot.id.lot())].accepted_at >= leg.received_at,
            _ => stage_of(lot) > k || t.transfers.iter().any(has_left),
        }
    }

    /// Replaces the sender's count. What it did not send is its own again.
    pub(super) fn correct_sent(&mut self, t: &mut Traveller, x: usize, pieces: u32) -> Result<(), Refusal> {
        let leg = t.transfers[x].clone();
        let is_unsent = self.is_unconfirmed(&leg);
        let least = match () {
            () if is_unsent => 0,
            () if leg.is_receipt_implied => self.least_received(t, &leg),
            () => leg.pieces_received,
        };
        check_count("count", pieces, least, self.sendable(t, x))?;
        if pieces == leg.pieces && !is_unsent {
            return Err(same_count("count", pieces));
        }
        let from = self.stop_name(&leg.from);
        t.log(
            self.now,
            leg.id,
            msg!("event-sent-corrected", "{from} corrected the pieces sent to {pieces}", from, pieces),
        );
        if is_unsent && pieces == 0 {
            self.escalate(t, leg.id);
            return Ok(());
        }
        if is_unsent {
            self.record_mut(t.booking).disagreements.retain(|found| found.subject != leg.id);
        }
        self.load(t, x, pieces)?;
        let corrected = &mut t.transfers[x];
        corrected.is_sending_implied = false;
        if leg.is_receipt_implied {
            corrected.pieces_received = pieces;
        }
        if pieces == 0 && leg.received_at == 0 {
            corrected.received_at = self.now;
        }
        match self.record_of(t.booking).open_disagreement(leg.id) {
            // It admits that the receiver waited for pieces that had not left.
            Some(_) if pieces == leg.pieces_received => {
                self.settle_count(t, x, pieces, Some(leg.from.keeper))
            }
            _ => self.compare_counts(t, x),
        }
    }

    /// Writes off pieces that their sender no longer has.
    pub(super) fn report_lost(&mut self, t: &mut Traveller, x: usize, pieces: u32) -> Result<(), Refusal> {
        check_count("count", pieces, 1, t.transfers[x].pieces)?;
        let (id, from) = (t.transfers[x].id, self.stop_name(&t.transfers[x].from));
        t.log(self.now, id, msg!("event-lost", "{pieces} pieces were lost at {from}", pieces, from));
        self.load(t, x, pieces)?;
        let leg = &mut t.transfers[x];
        (leg.sent_at, leg.received_at, leg.pieces_received) = (self.now, self.now, 0);
        let sender = leg.from.keeper.clone();
        self.imply_arrivals(t, x);
        self.settle_count(t, x, 0, Some(sender))
    }

    /// A plant has nothing to start with. If the pieces were reported as sent, that is a disagreement and costs nobody yet.
    pub(super) fn miss_pieces(&mut self, t: &mut Traveller, j: usize) -> Result<(), Refusal> {
        let (id, k) = (t.jobs[j].lot, t.jobs[j].first());
        let lot = self.booking(&id)?.clone();
        let unsigned: Vec<usize> = self.unsigned_for(t, &t.jobs[j]).collect();
        let was_sent = unsigned.iter().any(|x| t.transfers[*x].sent_at != 0);
        // An order that names no sender says that the material is at the plant.
        let is_contradicted = was_sent || k > 0 || !self.must_send(t, &lot);
        if !is_contradicted && lot.is_remake {
            return self.drop_unsupplied_remake(t, id);
        }
        if !is_contradicted || k == 0 && fault(Fault::MissingMaterialCosts) {
            return self.miss_material(t, id);
        }
        let mut subject = 0;
        for x in unsigned {
            if t.transfers[x].sent_at != 0 || !was_sent {
                self.count_arrival(t, x, "pieces", 0)?;
                subject = t.transfers[x].id;
            }
        }
        if k == 0 {
            self.defer_fees(id, subject, &lot.steps.iter().zip(0..).map(|(_, k)| k).collect::<Vec<_>>());
            self.set_back(&lot, Account::Fee, subject);
            self.postpone(id)?;
            // No stand-in may cost more until the buyer agrees.
            t.lot_mut(id).liable = Some(t.account());
        }
        Ok(())
    }

    /// The transfers that bring a job's pieces and that nobody has signed for.
    pub(super) fn unsigned_for<'a>(
        &self,
        t: &'a Traveller,
        job: &'a Job,
    ) -> impl Iterator<Item = usize> + use<'a> {
        (0..t.transfers.len()).filter(|x| {
            let leg = &t.transfers[*x];
            leg.ends_stage(job.lot, job.first())
                && leg.to.plant.as_ref() == Some(&job.plant)
                && leg.ready_at != 0
                && (leg.received_at == 0 || leg.is_receipt_implied)
        })
    }

    /// Whether the buyer is known to owe a lot's blanks. Otherwise the order says that they are at the first plant.
    pub(super) fn must_send(&self, t: &Traveller, lot: &Booking) -> bool {
        let is_restarted = t.lots.get(usize::from(lot.id.lot())).is_some_and(|tracked| tracked.is_restarted);
        !self.chosen_supplies(lot).material
            && (buyer_sends(&lot.order) || lot.is_remake || is_restarted || t.last_sent(lot.id).is_some())
    }

    pub(super) fn name_processor(&mut self, t: &mut Traveller, x: usize, act: &Act) -> Result<(), Refusal> {
        let processor = act.processor.clone().unwrap_or_default();
        lines("processor.name", &processor.name, 1, 100)?;
        text("processor.name", &processor.name, 1, 100)?;
        lines("processor.address", &processor.address, 0, 300)?;
        text("processor.contact_name", &processor.contact_name, 0, 100)?;
        text("processor.contact_phone", &processor.contact_phone, 0, 100)?;
        let leg = &t.transfers[x];
        let stop = if leg.to.outside_step.is_empty() { leg.from.clone() } else { leg.to.clone() };
        let summary = msg!(
            "event-processor-named",
            "{step} is done by {name}",
            step = stop.outside_step,
            name = processor.name
        );
        let named = &mut self.record_mut(t.booking).processors;
        named.retain(|known| known.stop != stop && t.transfers.iter().any(|leg| leg.to == known.stop));
        named.push(NamedStop { stop, processor });
        t.log(self.now, act.subject, summary);
        Ok(())
    }
}

fn same_count(field: &str, pieces: u32) -> Refusal {
    let accepted = msg!("accepted-other-count", "another count; this one is already recorded");
    Refusal::of_field(Reason::WrongStatus, field, pieces, accepted)
}
