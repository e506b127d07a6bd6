//! Stopping a job. Its finished pieces are paid and go on as the lot, and the rest becomes a lot of its own that is placed again.

use super::shipments::check_count;
use super::splitting::{finished_by_hand, part_of, stop_cause};
use super::*;
use crate::ledger::Source;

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
        let (Regime::Current | Regime::FairOnly) = self.regime(t.booking) else { return None };

        let job = &t.jobs[j];
        let lot =
            self.bookings().get(&job.lot).filter(|lot| !self.ask_has_plant_times(&lot.order, &job.plant))?;
        let (k, started_at, pieces) = running(lot, job)?;
        let times = job.counter.as_ref()?.times.iter().find(|times| times.operation == k)?;
        let station = self.stations().get(&lot.steps[k as usize].place.as_ref()?.machine)?;
        let (stated, claimed) = (&lot.order.route[k as usize], counters::with_times(&lot.order, times));
        let work_s = |operation, pieces| price::reckon(operation, pieces, &station.machine).work_s;
        let more = |seconds| seconds + share(seconds, OVERRUN_MIN_BP, WHOLE_BP);
        let early =
            share(lot.order.quantity, self.fulfilment_rules().early_overrun_bp.into(), WHOLE_BP).max(1);
        let worked_s = match self.has(Feature::WorkedTime) {
            true => self.worked_so_far_s(lot, k as usize),
            false => self.elapsed_s(station, stated.splittable, started_at, self.now),
        };
        // The plant's own reports must not show that it is further on, or that the stated times hold.
        let is_early = i64::from(pieces) <= early && worked_s <= more(work_s(&claimed, early));
        let is_slow = work_s(&claimed, lot.order.quantity) >= more(work_s(stated, lot.order.quantity))
            && (pieces == 0 || worked_s >= more(work_s(stated, pieces.into())) - TICK_S);
        (is_early && is_slow).then(|| self.record_mut(t.booking).set_mark(job.id, MarkKind::EarlyCounter, 0))
    }

    /// Keeps the claim of a buyer that approves a counter after others have made its lot late.
    pub(in crate::fulfilment) fn note_approval(&mut self, t: &Traveller, j: usize) {
        let (Regime::Current | Regime::FairOnly) = self.regime(t.booking) else { return };

        let Job { id, lot, .. } = t.jobs[j];
        self.keep_late_claim(lot);
        let outcome = self.record_mut(lot);
        outcome.clear_mark(id, MarkKind::EarlyCounter);
        // The running operation gets a new allowance.
        outcome.lot_mut(lot).running_since = 0;
    }

    /// Keeps the credit that others' delays have earned the buyer, before a lot gets a new promise.
    pub(in crate::fulfilment) fn keep_late_claim(&mut self, id: BookingId) {
        let (Regime::Current | Regime::FairOnly) = self.regime(id) else { return };

        let Some(lot) = self.bookings().get(&id).filter(|lot| !lot.is_remake) else {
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
        let is_in_order = lot.steps[..stage_of(lot) as usize].iter().all(Step::is_finished);
        // Otherwise only the job that has the pieces can be stopped, unless its finish is waiting to be confirmed.
        let has_pieces = || {
            self.applies(BookingRule::StopsAnyRunningJob, lot.id)
                && running(lot, job).is_some()
                && self.traveller(lot.id).is_some_and(|t| t.held.iter().all(|held| held.job != job.id))
        };

        lot.is_open()
            && job.stage < JobStage::Finished
            && (is_in_order || has_pieces())
            && !fault(Fault::RunningWorkHasNoExit)
    }

    /// Whether the buyer may stop a job: its machine is down for long, or it is far behind.
    pub(super) fn buyer_may_stop(&self, lot: &Booking, job: &Job) -> bool {
        self.can_stop(lot, job)
            && (self.excuse(lot, job) == Some(Excuse::Breakdown)
                || self.record_of(lot.id).mark(job.id, MarkKind::Stalled).is_some())
    }

    /// Whether a job gives the buyer cause to cancel: it may stop it, or the plant asks for more while it runs.
    fn gives_cause(&self, lot: &Booking, job: &Job) -> bool {
        self.buyer_may_stop(lot, job)
            || self.can_stop(lot, job) && job.counter.is_some() && job.stage == JobStage::Running
    }

    /// Until when the plant of a job that the buyer has stopped can state its count; 0 if it is not asked to.
    pub(super) fn stop_by(&self, lot: &Booking, job: &Job) -> i64 {
        let record =
            self.record_of(lot.id).lot(lot.id).filter(|_| job.is_current() && running(lot, job).is_some());
        record.map_or(0, |record| record.stop_by)
    }

    /// Whether a job has run long enough to finish more pieces than its plant has reported.
    fn may_be_ahead(&self, lot: &Booking, job: &Job) -> Option<bool> {
        let (k, started_at, pieces) = running(lot, job)?;
        let station = self.stations().get(&lot.steps[k as usize].place.as_ref()?.machine)?;
        let until = station.down.as_ref().map_or(self.now, |down| down.since.min(self.now));
        let next = price::reckon(&lot.order.route[k as usize], i64::from(pieces) + 1, &station.machine);
        Some(pieces < pieces_to(lot, k) && until - started_at >= next.run_s)
    }

    /// The buyer stops a job. The count is the plant's, so a plant that may be ahead of its reports is asked first.
    pub(super) fn stop_for_buyer(
        &mut self,
        t: &mut Traveller,
        j: usize,
        count: Option<u32>,
    ) -> Result<(), Refusal> {
        let (lot, job) = (self.booking(&t.jobs[j].lot)?.clone(), &t.jobs[j]);
        let reported = running(&lot, job).map_or(0, |(_, _, pieces)| pieces);
        if let Some(count) = count.filter(|count| *count != reported) {
            let accepted = msg!("accepted-no-count", "none; the plant states how many pieces are finished");
            return Err(Refusal::of_field(Reason::InvalidField, "count", count, accepted));
        }
        if self.may_be_ahead(&lot, job) != Some(true) {
            return self.stop_job(t, j, None, true);
        }
        let by = self.working_after(Some(&job.plant), self.now, self.fulfilment_rules().review_s);
        self.record_mut(lot.id).lot_mut(lot.id).stop_by = by;
        let summary = msg!(
            "event-stop-requested",
            "The buyer stops the job. The plant states its finished pieces by {by}, or else {reported} count",
            by,
            reported
        );
        t.log(self.now, job.id, summary);
        Ok(())
    }

    /// Carries out the buyer's stop with the last reported count, unless its cause has gone or it is no longer possible.
    pub(super) fn stop_unanswered(&mut self, t: &mut Traveller, j: usize) -> Result<(), Refusal> {
        let lot = self.booking(&t.jobs[j].lot)?.clone();
        self.record_mut(lot.id).lot_mut(lot.id).stop_by = 0;
        let is_possible = self.clone().stop_job(&mut t.clone(), j, None, true).is_ok();
        if is_possible && self.buyer_may_stop(&lot, &t.jobs[j]) {
            self.stop_job(t, j, None, true)?;
        }
        Ok(())
    }

    /// Whether the buyer may cancel although work runs or is due: it may stop a job, or no plant has had its material.
    pub(crate) fn may_end_work(&self, id: BookingId) -> bool {
        let Some(t) = self.fair_traveller(id) else { return false };
        let may_stop =
            |job: &Job| self.bookings().get(&job.lot).is_some_and(|lot| self.gives_cause(lot, job));
        let is_unsent = |lot: &Arc<Booking>| {
            !lot.is_open()
                || self.must_send(t, lot) && t.last_sent(lot.id).is_none() && last_started(lot).is_none()
        };
        t.jobs.iter().any(may_stop) || self.lots(&id).iter().all(is_unsent) && t.held.is_empty()
    }

    /// Stops the jobs that give a buyer cause to cancel, so that it pays for their finished pieces and no one-off cost.
    pub(crate) fn stop_before_cancelling(&mut self, id: BookingId) -> Result<(), Refusal> {
        if self.fair_traveller(id).is_none() {
            return Ok(());
        }

        let stop = |state: &mut State, t: &mut Traveller| {
            for j in 0..t.jobs.len() {
                let job = t.jobs[j].clone();
                let Some(lot) = state.bookings().get(&job.lot).cloned() else { continue };
                let run = running(&lot, &job);
                if state.gives_cause(&lot, &job)
                    && run.is_none_or(|(k, _, pieces)| pieces < pieces_to(&lot, k))
                {
                    let is_ahead = state.may_be_ahead(&lot, &job) == Some(true);
                    state.stop_job(t, j, None, true)?;
                    if let Some((k, ..)) = run.filter(|_| is_ahead) {
                        state.invite_claim(t, &job.plant, k);
                    }
                } else if !state.has_outlays(id) && state.forfeits_one_off_before_outlays(&lot, &job) {
                    t.jobs[j].one_off_fen = job.one_off_charged_fen;
                }
            }
            state.record_mut(id).fees.retain(|fee| t.lots.iter().all(|lot| lot.id != fee.subject));
            Ok(())
        };
        self.edit_traveller(id, stop).unwrap_or(Ok(()))
    }

    /// Finishes the unreported operations before a running job, whose start shows that they were done.
    fn finish_earlier(&mut self, t: &mut Traveller, j: usize) -> Result<(), Refusal> {
        let lot = self.booking(&t.jobs[j].lot)?.clone();
        let Some((k, started_at, _)) =
            running(&lot, &t.jobs[j]).filter(|_| self.applies(BookingRule::StopsAnyRunningJob, lot.id))
        else {
            return Ok(());
        };

        for (step, operation) in lot.steps.iter().zip(0..k).filter(|(step, _)| !step.is_finished()) {
            let placed = step.place.as_ref().map(|place| &place.machine);
            let machine = placed.or(self.billed_machine(lot.id, operation)).cloned();
            let machine = machine.ok_or_else(|| Refusal::unknown("operation", operation))?;
            let what = finished_by_hand(lot.id, operation, pieces_to(&lot, operation));
            let at = started_at.max(step.started_at().unwrap_or(0));

            let subject = t.job_of(lot.id, operation).map_or(0, |job| job.id);
            let summary = msg!(
                "event-finish-assumed",
                "The work counts as finished, because a later operation has had the pieces"
            );
            t.log(self.now, subject, summary);

            let plant = self.station(&machine)?.machine.plant.clone();
            let event = Event { seq: 0, at, machine: machine.clone(), what };
            self.apply_event(&plant, &event, CountSource::Unspecified)?;
            // No plant has confirmed so short a time.
            if step.started_at().is_some_and(|start| at - start < TICK_S) {
                self.meter_end(lot.id, operation, Source::Planned, 0);
            }
            self.derive_state(&machine)?;
            self.reconcile_jobs(t, self.booking(&lot.id)?);
            self.settle_now(t.booking);
        }
        Ok(())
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

        let (cause, party) = match excuse {
            Some(Excuse::Breakdown) => (EndCause::Disturbed, job.account()),
            Some(Excuse::RefusedCounter) => (EndCause::CounterRefused, Account::Fee),
            None => (EndCause::TakenBack, job.account()),
        };
        let pieces = run.map_or(0, |(_, _, reported)| finished.unwrap_or(reported));
        if let Some((k, ..)) = run {
            check_rest(&lot, k, pieces)?;
            self.check_undisputed(t, &lot, k, pieces)?;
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

        self.finish_earlier(t, j)?;
        let lot = self.booking(&job.lot)?.clone();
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
        let posted_fen = if self.has_outlays(lot.id) { 0 } else { stopped.one_off_charged_fen };
        stopped.one_off_fen = share(stopped.one_off_fen, pieces.into(), lot.order.quantity).max(posted_fen);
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
        let outcome = self.record_mut(lot.id);
        outcome.marks.retain(|mark| mark.subject != job.id);
        [lot.id, rest].into_iter().for_each(|id| outcome.lot_mut(id).stop_by = 0);
        Ok(())
    }

    /// Refuses finished pieces that the plant says it never got. Without price lines, any disputed count blocks them.
    fn check_undisputed(&self, t: &Traveller, lot: &Booking, k: u32, pieces: u32) -> Result<(), Refusal> {
        let disputed = self.disputed_legs(t, lot.id);
        if self.applies(BookingRule::StopsAnyRunningJob, lot.id) {
            let missing: u32 =
                disputed.iter().filter(|leg| leg.operation() == k).map(Transfer::missing).sum();
            return check_count("count", pieces, 0, pieces_to(lot, k).saturating_sub(missing));
        }

        if pieces > 0 && !disputed.is_empty() {
            let message = msg!(
                "stop-count-disputed",
                "the lot's count is disputed; concede, or ask the operator to rule first"
            );
            return Err(Refusal::new(Reason::WrongStatus, message));
        }
        Ok(())
    }
}

/// Refuses a count that leaves no rest.
fn check_rest(lot: &Booking, k: u32, pieces: u32) -> Result<(), Refusal> {
    let arrived = pieces_to(lot, k);
    if pieces == arrived {
        let message = msg!(
            "stop-all-finished",
            "all {arrived} pieces are finished; the plant reports the finish instead",
            arrived
        );
        return Err(Refusal::new(Reason::WrongStatus, message));
    }
    check_count("count", pieces, 0, arrived - 1)
}
