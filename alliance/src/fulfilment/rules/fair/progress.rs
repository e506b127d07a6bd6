//! What a start, a finish or a loss of all pieces shows about the pieces before it.

use super::*;
use crate::ledger::UnchargedTrip;

impl State {
    /// Follows a report that has changed a lot from `was`, when `open_trips` were not charged yet.
    pub(in crate::fulfilment) fn track_fair_report(
        &mut self,
        t: &mut Traveller,
        was: &Booking,
        k: u32,
        what: &Happening,
        open_trips: &[UnchargedTrip],
    ) -> Result<(), Refusal> {
        let lot = self.booking(&was.id)?.clone();
        let step = &lot.steps[k as usize];
        let Some(plant) = self.stop_of_step(step).filter(|_| !step.is_planned()) else {
            if stage_of(&lot) == 0
                && matches!(what, Happening::Scrapped { pieces_scrapped, .. } | Happening::Finished { pieces_scrapped, .. } if i64::from(*pieces_scrapped) >= was.pieces_at(k))
            {
                let party = t.job_of(lot.id, k).map_or(Account::Fee, Job::account);
                self.pay_lost_trips(t, was, k, open_trips);
                self.start_again(t, was, party);
            }
            self.plan_transfers(t, &lot, stage_of(&lot));
            return Ok(());
        };
        self.clear_stall(t, lot.id, k);
        if stage_of(was) <= k {
            for earlier in stage_of(was)..k {
                self.plan_transfers(t, &lot, earlier);
                self.take_as_arrived(t, &lot, earlier, u32::MAX)?;
            }
            self.plan_transfers(t, &lot, k);
            if was.steps[k as usize].is_planned() {
                self.take_start(t, &lot, k, &plant)?;
            }
            if let Happening::Finished { pieces_good, pieces_scrapped, by_hand, .. } = *what {
                let counted = pieces_good.saturating_add(pieces_scrapped);
                self.take_finish(t, &lot, (k, &plant), (counted > 0).then_some(counted), by_hand)?;
            }
        }
        let lot = self.booking(&was.id)?.clone();
        self.plan_transfers(t, &lot, stage_of(&lot));
        Ok(())
    }

    /// The machined pieces that a finish of `counted` would leave behind, because they have not been sent to it yet.
    pub(in crate::fulfilment) fn left_behind(
        &self,
        t: &Traveller,
        lot: &Booking,
        k: u32,
        counted: u32,
    ) -> u32 {
        let (Regime::Current | Regime::FairOnly) = self.regime(lot.id) else { return 0 };

        let unsent = t.route(lot.id).filter(|leg| k > 0 && leg.ends_stage(lot.id, k) && leg.sent_at == 0);
        let has_some = t.route(lot.id).any(|leg| leg.ends_stage(lot.id, k) && leg.sent_at != 0);
        let unsent: u32 = unsent.filter(|_| has_some).map(|leg| leg.pieces).sum();
        unsent.min(pieces_to(lot, k).saturating_sub(counted))
    }

    /// A start shows that pieces are there: all that were sent, and if none were, all that were to be.
    fn take_start(&mut self, t: &mut Traveller, lot: &Booking, k: u32, plant: &Stop) -> Result<(), Refusal> {
        for leg in t.transfers.iter_mut().filter(|leg| leg.ends_stage(lot.id, k) && leg.to == *plant) {
            if leg.sent_at != 0 {
                leg.imply_receipt(self.now);
            }
        }
        if self.held_at(t, lot, k, plant) == 0 {
            self.take_as_arrived(t, lot, k, pieces_to(lot, k))?;
        }
        Ok(())
    }

    /// Takes `more` pieces as having reached an operation: first those in disagreement, and then unsent ones.
    fn take_as_arrived(
        &mut self,
        t: &mut Traveller,
        lot: &Booking,
        k: u32,
        mut more: u32,
    ) -> Result<(), Refusal> {
        let Some(job) = t.job_of(lot.id, k).map(|job| plant_stop(&job.plant, &job.member)) else {
            return Ok(());
        };
        let arrivals = |t: &Traveller, is_sent: bool| -> Vec<usize> {
            let brings =
                |leg: &Transfer| leg.ends_stage(lot.id, k) && leg.to == job && (leg.sent_at != 0) == is_sent;
            (0..t.transfers.len()).filter(|x| brings(&t.transfers[*x])).collect()
        };
        for x in arrivals(t, true) {
            t.transfers[x].imply_receipt(self.now);
            let found = more.min(self.leaving(&t.transfers[x]) - t.transfers[x].pieces_received);
            if found > 0 {
                more -= found;
                t.transfers[x].pieces_received += found;
                self.compare_counts(t, x)?;
            }
        }
        self.plan_transfers(t, lot, k);
        for x in arrivals(t, false) {
            let pieces = more.min(t.transfers[x].pieces);
            if pieces > 0 {
                more -= pieces;
                t.transfers[x].pieces = pieces;
                self.depart(t, x, true);
                t.transfers[x].imply_receipt(self.now);
                self.doubt_material(t, x);
            }
        }
        self.plan_transfers(t, lot, k);
        Ok(())
    }

    /// A finish ends a stage. Pieces that it counted have come, and those that never came are written off where they are.
    fn take_finish(
        &mut self,
        t: &mut Traveller,
        lot: &Booking,
        (k, plant): (u32, &Stop),
        counted: Option<u32>,
        by_hand: bool,
    ) -> Result<(), Refusal> {
        let held = self.held_at(t, lot, k, plant);
        let present = self.stock(t, lot, k).iter().map(|held| held.pieces).sum::<i64>() as u32;
        let worked = counted.unwrap_or(if k == 0 { held } else { present }).min(pieces_to(lot, k));
        // A box that left after the start, and that the finish does not need, may never have come.
        let mut spare = if by_hand { held.min(pieces_to(lot, k)).saturating_sub(worked) } else { 0 };
        for x in 0..t.transfers.len() {
            let leg = &t.transfers[x];
            if leg.ends_stage(lot.id, k)
                && leg.to == *plant
                && leg.sent_at != 0
                && leg.received_at == 0
                && spare > 0
            {
                let missing = spare.min(leg.pieces);
                spare -= missing;
                (t.transfers[x].received_at, t.transfers[x].pieces_received) =
                    (self.now, leg.pieces - missing);
                self.compare_counts(t, x)?;
            }
        }
        self.take_as_arrived(t, lot, k, worked.saturating_sub(held))?;
        let blanks = if k == 0 { self.held_at(t, lot, 0, plant).max(worked) } else { u32::MAX };
        if blanks < pieces_to(lot, k) {
            let subject = t.job_of(lot.id, 0).map_or(0, |job| job.id);
            let pieces = pieces_to(lot, 0) - blanks;
            let loss =
                Loss { subject, lot: lot.id, operation: 0, pieces, payer: Account::Fee, is_unworked: true };
            self.record_mut(lot.id).losses.push(loss);
        }
        let is_left = |leg: &Transfer| k > 0 && leg.ends_stage(lot.id, k) && leg.sent_at == 0;
        while let Some(x) = t.transfers.iter().position(is_left) {
            self.count_arrival(t, x, "pieces", 0)?;
        }
        // A machine's counter may miss pieces, so only a person's count, or a known lack, reduces the lot.
        let mut lot = Booking::clone(self.booking(&lot.id)?);
        let arrived = pieces_to(&lot, k);
        let known = if by_hand { worked } else { arrived }.min(blanks).min(if k == 0 {
            u32::MAX
        } else {
            present.max(worked)
        });
        if let Step { progress: Progress::Finished { pieces_good, .. }, pieces_scrapped, .. } =
            &mut lot.steps[k as usize]
            && known < arrived
        {
            if counted.is_none() {
                *pieces_good = known;
            }
            *pieces_scrapped += arrived - known;
            self.put_booking(lot);
        }
        Ok(())
    }

    /// Starts a lot again with new material, because `party` has lost all its pieces. The time spent on them is that party's.
    pub(super) fn start_again(&mut self, t: &mut Traveller, was: &Booking, party: Account) {
        let (id, now) = (was.id, self.now);
        let spare = self.spare_blanks(t, was);
        self.close_journal(t, was, &spare);
        // A transfer that nobody signed for has led to these pieces.
        for leg in t.transfers.iter_mut().filter(|leg| leg.lot == id && leg.is_on_route && leg.sent_at != 0) {
            leg.imply_receipt(now);
        }
        self.close_account(t, id, spare);
        self.reorder_material(was);
        self.set_back(was, party.clone(), 0);
        let seconds = was.steps.iter().filter_map(Step::started_at).min().map_or(0, |since| now - since);
        let gone: Vec<u32> =
            t.rejections.extract_if(.., |rejection| rejection.lot == id).map(|it| it.id).collect();
        let last = last_started(was).unwrap_or(0);
        let outcome = self.record_mut(id);
        let record = outcome.lot_mut(id);
        record.count_until(now);
        let recorded: i64 = record.delays.iter().filter(|it| it.operation > 0).map(|it| it.seconds).sum();
        let seconds = seconds - recorded;
        record.record(Delay {
            party: party.clone(),
            reason: WaitReason::NewPlace,
            operation: 0,
            disputed: 0,
            seconds,
        });
        outcome.disagreements.retain(|it| {
            !gone.contains(&it.subject) && (it.lot != id || it.kind != DisagreementKind::Unsent)
        });
        // As in the ledger, what was paid for the earlier work stands. Only the last operation's own pay is taken back.
        outcome.payments.retain(|paid| {
            let is_own_pay = matches!(paid.cause, PaymentCause::OwnRates | PaymentCause::ExtraCost);
            paid.lot != id || paid.cause == PaymentCause::Delay || paid.operation == last && is_own_pay
        });
        t.lot_mut(id).liable = Some(party);
    }
}
