//! Stopping a job. Its finished pieces are paid and go on as the lot, and the rest becomes a lot of its own that is placed again.

use super::shipments::check_count;
use super::*;
use crate::orders::arrange::ALL_LOTS_MAX;
use crate::orders::price::{Carbon, Price};

/// A counter is about wrong times if it asks for this much more, basis points.
const OVERRUN_MIN_BP: i64 = 2000;

/// Why a job may be stopped without its plant paying for the stand-in.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Excuse {
    Breakdown,
    RefusedCounter,
}

/// The operation of a job that is running, with its start and its reported pieces.
fn running(lot: &Booking, job: &Job) -> Option<(u32, i64, u32)> {
    let k = last_started(lot).filter(|k| job.covers(lot.id, *k))?;
    match lot.steps[k as usize].progress {
        Progress::Running { started_at, pieces_good } => Some((k, started_at, pieces_good)),
        _ => None,
    }
}

impl State {
    /// Marks a counter that shows, early in a running lot, that the order's times are wrong.
    pub(in crate::fulfilment) fn note_counter(&mut self, t: &Traveller, j: usize) -> Option<()> {
        let job = &t.jobs[j];
        let lot = self
            .bookings()
            .get(&job.lot)
            .filter(|lot| self.is_fair(lot.id) && !self.ask_has_plant_times(&lot.order, &job.plant))?;
        let (k, started_at, pieces) = running(lot, job)?;
        let times = job.counter.as_ref()?.times.iter().find(|times| times.operation == k)?;
        let station = self.stations().get(&lot.steps[k as usize].place.as_ref()?.machine)?;
        let (stated, claimed) = (&lot.order.route[k as usize], counters::with_times(&lot.order, times));
        let work_s = |operation, pieces| price::reckon(operation, pieces, &station.machine).work_s;
        let more = |seconds| seconds + share(seconds, OVERRUN_MIN_BP, WHOLE_BP);
        let early =
            share(lot.order.quantity, self.fulfilment_rules().early_overrun_bp.into(), WHOLE_BP).max(1);
        let worked_s = if stated.splittable {
            station.open.work_between(started_at, self.now)
        } else {
            self.now - started_at
        };
        // The plant's own reports must not show that it is further on, or that the stated times hold.
        let is_early = i64::from(pieces) <= early && worked_s <= more(work_s(&claimed, early));
        let is_slow = work_s(&claimed, lot.order.quantity) >= more(work_s(stated, lot.order.quantity))
            && (pieces == 0 || worked_s >= more(work_s(stated, pieces.into())) - TICK_S);
        (is_early && is_slow).then(|| self.record_mut(t.booking).set_mark(job.id, MarkKind::EarlyCounter, 0))
    }

    /// Keeps the claim of a buyer that approves a counter after others have made its lot late.
    pub(in crate::fulfilment) fn note_approval(&mut self, t: &Traveller, j: usize) {
        let Job { id, lot, .. } = t.jobs[j];
        if self.is_fair(lot) {
            self.keep_late_claim(lot);
            let dossier = self.record_mut(lot);
            dossier.clear_mark(id, MarkKind::EarlyCounter);
            // The running operation gets a new allowance.
            dossier.lot_mut(lot).running_since = 0;
        }
    }

    /// Keeps the credit that others' delays have earned the buyer, before a lot gets a new promise.
    pub(in crate::fulfilment) fn keep_late_claim(&mut self, id: BookingId) {
        let Some(lot) = self.bookings().get(&id).filter(|lot| self.is_fair(id) && !lot.is_remake) else {
            return;
        };
        let expected =
            lot.steps.iter().filter(|step| !step.is_finished()).filter_map(|step| step.place.as_ref());
        let end = lot.completes_at().unwrap_or(0).max(
            self.now + expected.map(|it| it.end - it.start.max(self.now)).filter(|s| *s > 0).sum::<i64>(),
        );
        let late_s = (end - lot.promise.by).min(self.delay_s(id, |delay| !delay.party.is_buyer()));
        if late_s > STAYS_S {
            self.keep_claim(id.whole(), late_s);
        }
    }

    pub(super) fn excuse(&self, lot: &Booking, job: &Job) -> Option<Excuse> {
        let (k, ..) = running(lot, job).filter(|_| job.is_current())?;
        let station = self.stations().get(&lot.steps[k as usize].place.as_ref()?.machine)?;
        let answer_s = self.fulfilment_rules().answer_s;
        if station
            .down
            .as_ref()
            .is_some_and(|down| down.until > self.working_after(Some(&job.plant), down.since, answer_s))
        {
            return Some(Excuse::Breakdown);
        }
        let is_refused =
            job.counter.is_none() && self.record_of(lot.id).mark(job.id, MarkKind::EarlyCounter).is_some();
        is_refused.then_some(Excuse::RefusedCounter)
    }

    /// Whether a job has work that can be stopped at all.
    pub(super) fn can_stop(&self, lot: &Booking, job: &Job) -> bool {
        // Reports out of order leave it open what is finished.
        let is_in_order = lot.steps[..stage_of(lot) as usize].iter().all(Step::is_finished);
        lot.is_open() && job.stage < JobStage::Finished && is_in_order && !fault(Fault::RunningWorkHasNoExit)
    }

    /// Whether the buyer may stop a job: its machine is down for long, it is far behind, or its plant asks for more.
    pub(super) fn buyer_may_stop(&self, lot: &Booking, job: &Job) -> bool {
        self.can_stop(lot, job)
            && (self.excuse(lot, job) == Some(Excuse::Breakdown)
                || self.record_of(lot.id).mark(job.id, MarkKind::Stalled).is_some()
                || job.counter.is_some() && job.stage == JobStage::Running)
    }

    /// Whether the buyer may cancel although work runs or is due: it may stop a job, or no plant has had its material.
    pub(crate) fn may_end_work(&self, id: BookingId) -> bool {
        let Some(t) = self.traveller(id).filter(|_| self.is_fair(id)) else { return false };
        let may_stop =
            |job: &Job| self.bookings().get(&job.lot).is_some_and(|lot| self.buyer_may_stop(lot, job));
        let is_unsent = |lot: &Arc<Booking>| {
            !lot.is_open()
                || self.must_send(t, lot) && t.last_sent(lot.id).is_none() && last_started(lot).is_none()
        };
        t.jobs.iter().any(may_stop) || self.lots(&id).iter().all(is_unsent) && t.held.is_empty()
    }

    /// Stops the jobs that give a buyer cause to cancel, so that it pays for their finished pieces and no one-off cost.
    pub(crate) fn stop_before_cancelling(&mut self, id: BookingId) -> Result<(), Refusal> {
        let stop = |state: &mut State, t: &mut Traveller| {
            for j in 0..t.jobs.len() {
                let job = t.jobs[j].clone();
                let Some(lot) = state.bookings().get(&job.lot).cloned() else { continue };
                let may_stop = state.buyer_may_stop(&lot, &job);
                if may_stop && running(&lot, &job).is_none_or(|(k, _, pieces)| pieces < pieces_to(&lot, k)) {
                    state.stop_job(t, j, None, true)?;
                } else if job.counter.is_some() && job.stage < JobStage::Finished {
                    t.jobs[j].one_off_fen = job.one_off_charged_fen;
                }
            }
            state.record_mut(id).fees.retain(|fee| t.lots.iter().all(|lot| lot.id != fee.subject));
            Ok(())
        };
        if self.is_fair(id) { self.edit_traveller(id, stop).unwrap_or(Ok(())) } else { Ok(()) }
    }

    /// Stops a job after `finished` pieces, or after those of its last progress report.
    pub(super) fn stop_job(
        &mut self,
        t: &mut Traveller,
        j: usize,
        finished: Option<u32>,
        by_buyer: bool,
    ) -> Result<(), Refusal> {
        let job = t.jobs[j].clone();
        let lot = self.booking(&job.lot)?.clone();
        let (excuse, run) = (self.excuse(&lot, &job), running(&lot, &job));
        let is_counter_early = self.record_of(lot.id).mark(job.id, MarkKind::EarlyCounter).is_some();
        let (cause, party) = match excuse {
            Some(Excuse::Breakdown) => (EndCause::Disturbed, job.account()),
            _ if is_counter_early => (EndCause::CounterRefused, Account::Fee),
            _ => (EndCause::TakenBack, job.account()),
        };
        let pieces = run.map_or(0, |(_, _, reported)| finished.filter(|_| !by_buyer).unwrap_or(reported));
        if let Some((k, ..)) = run {
            check_stop(t, self.record_of(lot.id), &lot, k, pieces)?;
        }
        let plant = self.plant_name(&job.plant);
        t.log(
            self.now,
            job.id,
            msg!(
                "event-job-stopped",
                "The job at {plant} was stopped after {pieces} finished pieces",
                plant,
                pieces
            ),
        );
        self.set_back(&lot, party, 0);
        let rest = match run {
            Some((k, started_at, _)) if pieces == 0 => {
                let before = self.clone();
                let cause = stop_cause(&before, &lot, k, cause);
                self.unstart(lot.id, k, started_at, &cause)?;
                self.derive_state(&cause.machine)?;
                lot.id
            }
            Some((k, ..)) => self.split_off_rest(t, &lot, (k, pieces), cause)?,
            None => lot.id,
        };
        let stopped = &mut t.jobs[j];
        stopped.counter = None;
        stopped.one_off_fen =
            share(stopped.one_off_fen, pieces.into(), lot.order.quantity).max(stopped.one_off_charged_fen);
        let mut lots = vec![lot.id, rest];
        lots.dedup();
        for id in lots {
            let steps = &self.booking(&id)?.steps;
            let left: Vec<u32> =
                job.operations.iter().copied().filter(|k| steps[*k as usize].is_planned()).collect();
            if !left.is_empty() {
                let part = part_of(t, j, id, left);
                self.give_up(t, part, cause);
                t.jobs[part].bars_plant = cause != EndCause::Disturbed;
                if !by_buyer {
                    t.jobs[part].acknowledge_by = 0;
                }
            }
            t.lot_mut(id).liable = (cause == EndCause::TakenBack).then(|| job.account());
        }
        let dossier = self.record_mut(lot.id);
        dossier.marks.retain(|mark| mark.subject != job.id);
        Ok(())
    }

    /// Finishes a running operation with `pieces`, and moves the others into a new lot that has yet to do it.
    fn split_off_rest(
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
        self.unschedule(was.id, &later, cause.kind, &cause.reason);
        for lot in lots.iter().filter(|lot| !lot.is_split) {
            self.put_booking(Booking { is_split: true, ..Booking::clone(self.booking(&lot.id)?) });
        }
        let (kept, mut rest) = divide(self.booking(&was.id)?, k, moved);
        rest.id = id;
        self.record(&mut rest, k, &cause);
        self.put_booking(kept);
        self.put_booking(rest);
        self.split_bill(was, id, k)?;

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
        split_transfers(t, was.id, id, moved.min(held.saturating_sub(pieces)));
        let dossier = self.record_mut(id);
        *dossier.lot_mut(id) = dossier.lot_mut(was.id).clone();

        let (booking, operation, machine) = (was.id, k, cause.machine.clone());
        let what = Happening::Finished {
            booking,
            operation,
            pieces_good: pieces,
            pieces_scrapped: 0,
            measured_s: 0,
            energy_wh: 0,
            energy_measured: false,
            by_hand: true,
        };
        let plant = self.station(&machine)?.machine.plant.clone();
        self.happen(&plant, &Event { seq: 0, at: self.now, machine: machine.clone(), what }, &[])?;
        self.derive_state(&machine)?;
        t.log(
            self.now,
            0,
            msg!("event-rest-split", "The other {moved} pieces are placed again as {id}", moved, id),
        );
        Ok(id)
    }
}

/// Refuses a count that leaves no rest, and a stop while it is unknown how many pieces the plant has.
fn check_stop(t: &Traveller, dossier: &Dossier, lot: &Booking, k: u32, pieces: u32) -> Result<(), Refusal> {
    let arrived = pieces_to(lot, k);
    if pieces == arrived {
        let message = msg!(
            "stop-all-finished",
            "all {arrived} pieces are finished; the plant reports the finish instead",
            arrived
        );
        return Err(Refusal::new(Reason::WrongStatus, message));
    }
    check_count("count", pieces, 0, arrived - 1)?;
    let is_disputed = |leg: &Transfer| {
        leg.cargo != Cargo::Material
            && dossier.open_disagreement(leg.id).is_some_and(Disagreement::is_about_pieces)
    };
    if pieces > 0 && t.route(lot.id).any(is_disputed) {
        let message = msg!(
            "stop-count-disputed",
            "the lot's count is disputed; concede, or ask the operator to rule first"
        );
        return Err(Refusal::new(Reason::WrongStatus, message));
    }
    Ok(())
}

fn stop_cause<'a>(before: &'a State, lot: &Booking, k: u32, end: EndCause) -> Cause<'a> {
    let machine = lot.steps[k as usize].place.as_ref().map(|place| place.machine.clone());
    let kind =
        if end == EndCause::Disturbed { DisturbanceKind::Breakdown } else { DisturbanceKind::OfferWithdrawn };
    let reason = msg!("disturbance-job-stopped", "the job was stopped");
    Cause { kind, machine: machine.expect("a running operation has a place"), reason, before }
}

/// The job that has some operations of job `j` in a lot: that job itself if those are all of it, and else a new one.
fn part_of(t: &mut Traveller, j: usize, lot: BookingId, operations: Vec<u32>) -> usize {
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
fn divide(lot: &Booking, k: u32, moved: u32) -> (Booking, Booking) {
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
fn split_debts(t: &mut Traveller, was: &Booking, rest: BookingId, moved: u32) {
    let mut debts = t.lot_mut(was.id).debts.clone();
    for (old, new) in t.lot_mut(was.id).debts.iter_mut().zip(&mut debts) {
        new.fen = share(old.fen, moved.into(), was.order.quantity);
        old.fen -= new.fen;
    }
    t.lot_mut(rest).debts = debts;
}

/// Moves `pieces` of each way that a lot has come to the account of a new lot.
fn split_transfers(t: &mut Traveller, lot: BookingId, rest: BookingId, pieces: u32) {
    let mut left = Vec::<((u32, Stop), u32)>::new();
    for x in 0..t.transfers.len() {
        let leg = &mut t.transfers[x];
        if leg.lot != lot || !leg.is_on_route || leg.sent_at == 0 {
            continue;
        }
        let way = (leg.position, leg.to.clone());
        let at = left.iter().position(|(known, _)| *known == way).unwrap_or_else(|| {
            left.push((way, pieces));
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
