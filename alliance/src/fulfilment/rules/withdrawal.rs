//! Taking back a mistaken start, pause, resumption or finish.

use super::*;
use crate::base::window::ceil_tick;
use crate::orders::disturbance::DisturbanceCause;
use crate::schedule::line::{Occupation, Phase};

/// A report that can be withdrawn.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Report {
    Start,
    Pause,
    Resumption,
    Finish,
}

impl State {
    /// The operation whose last report a plant can withdraw: a recent one on which nothing has been built.
    pub(super) fn withdrawable(&self, t: &Traveller, lot: &Booking, job: &Job) -> Option<u32> {
        let k = last_started(lot).filter(|k| job.covers(lot.id, *k) && lot.status != Status::Cancelled)?;
        let (_, at) = last_report(&lot.steps[k as usize])?;
        let has_left = t.last_sent(lot.id).is_some_and(|leg| leg.operation() > k);
        let is_remade = self.lots(&lot.id).iter().any(|other| other.is_remake && other.id > lot.id);
        let is_recent = self.now - at <= self.fulfilment_rules().backdate_s.into();
        let is_free = || self.disputes_of(lot.id, k).next().is_none();
        (is_recent && is_free() && !has_left && !is_remade && t.held.iter().all(|held| held.job != job.id))
            .then_some(k)
    }

    /// Makes a running operation one that waits for a place. Its time so far is spent.
    pub(super) fn unstart(
        &mut self,
        id: BookingId,
        k: u32,
        started_at: i64,
        cause: &Cause,
    ) -> Result<(), Refusal> {
        let mut lot = Booking::clone(self.booking(&id)?);
        (lot.steps[k as usize].progress, lot.steps[k as usize].place) = (Progress::Planned, None);
        self.record(&mut lot, k, cause);
        self.put_booking(lot);
        self.spend(&cause.machine, &id, k);
        self.put_down(&cause.machine, (id, k), started_at);
        self.resolve_conflicts([cause.machine.clone()].into(), [id].into(), cause);
        Ok(())
    }

    pub(super) fn withdraw_report(&mut self, t: &mut Traveller, j: usize) -> Result<(), Refusal> {
        let (before, id) = (self.clone(), t.jobs[j].lot);
        let mut lot = Booking::clone(self.booking(&id)?);
        let Some(k) = self.withdrawable(t, &lot, &t.jobs[j]) else { return Ok(()) };
        let report = last_report(&lot.steps[k as usize]).map(|(report, _)| report);
        let (arrived, step) = (lot.pieces_for(k) as u32, &mut lot.steps[k as usize]);
        let Some((place, started_at)) = step.place.clone().zip(step.started_at()) else { return Ok(()) };
        let (machine, plant) = (place.machine.clone(), self.plant_name(&t.jobs[j].plant));
        let reason = DisturbanceCause::ReportWithdrawn.message();
        let cause =
            Cause { kind: DisturbanceKind::LatePart, machine: machine.clone(), reason, before: &before };
        let summary = if let Progress::Finished { pieces_good, finished_at, .. } = step.progress {
            let scrapped = step.pieces_scrapped.min(arrived.saturating_sub(pieces_good));
            self.uncount_output(&machine, (id, k), scrapped);
            (step.progress, step.pieces_scrapped) =
                (Progress::Running { started_at, pieces_good: 0 }, step.pieces_scrapped - scrapped);
            (lot.status, lot.over_at) = (Status::Confirmed, 0);
            self.record(&mut lot, k, &cause);
            let station = before.station(&machine)?;
            let whole = Occupation::of(
                (id, k),
                &lot.order.planned(k as usize),
                lot.order.quantity,
                &station.machine,
                place.start,
            );
            let end = self
                .expected_end(station, &Occupation { changeover_s: place.changeover_s, ..whole })
                .max(ceil_tick(self.now));
            self.put_booking(lot);
            self.put_booking(Booking { accepted_short: false, ..Booking::clone(self.booking(&t.booking)?) });
            if self.restore_pause(&id, k).is_none() {
                self.edit_occupation(&machine, &id, k, |occupation| occupation.phase = Phase::Running);
                if !self.takes_up_again(&id, k, end, &cause) && self.last_in_hand(&id, k).is_some() {
                    self.ends_at(&id, k, place, end, &cause);
                }
                self.count_taken_up((id, k), finished_at);
                self.pause_if_overtaken(&id, k);
            }
            self.on_times_measured(id, k);
            msg!("event-finish-withdrawn", "{plant} withdrew the finish of operation {k}", plant, k)
        } else if report == Some(Report::Pause) {
            self.withdraw_pause_or_resumption(&id, k, &cause)?;
            msg!("event-pause-withdrawn", "{plant} withdrew the pause of operation {k}", plant, k)
        } else if report == Some(Report::Resumption) {
            self.withdraw_pause_or_resumption(&id, k, &cause)?;
            msg!("event-resumption-withdrawn", "{plant} withdrew the resumption of operation {k}", plant, k)
        } else {
            self.unstart(id, k, started_at, &cause)?;
            let started = last_started(self.booking(&id)?);
            undo_implied_receipts(t, id, started);
            t.lot_mut(id).liable = Some(t.jobs[j].account());
            msg!("event-start-withdrawn", "{plant} withdrew the start of operation {k}", plant, k)
        };
        t.log(self.now, t.jobs[j].id, summary);
        self.derive_state(&machine)
    }
}

/// An operation's last report, and its time. A pause stands once other work has had the machine.
fn last_report(step: &Step) -> Option<(Report, i64)> {
    let started_at = match step.progress {
        Progress::Planned => return None,
        Progress::Finished { finished_at, .. } => return Some((Report::Finish, finished_at)),
        Progress::Running { started_at, .. } => started_at,
    };
    let Some(pause) = step.pauses.last() else { return Some((Report::Start, started_at)) };

    // The start of the right job has paused the one that was started by mistake.
    let may_be_mistaken = step.pauses.len() == 1 && step.pieces_so_far() == 0;
    match pause.resumed_at {
        Some(at) => Some((Report::Resumption, at)),
        None if !pause.is_overtaken => Some((Report::Pause, pause.since)),
        None => may_be_mistaken.then_some((Report::Start, started_at)),
    }
}

/// Reopens the legs after the last started operation, back to the last one that a person reported.
fn undo_implied_receipts(t: &mut Traveller, lot: BookingId, started: Option<u32>) {
    for leg in
        t.transfers.iter_mut().rev().filter(|leg| leg.lot == lot && leg.is_on_route && leg.sent_at != 0)
    {
        if Some(leg.operation()) <= started || !leg.is_receipt_implied {
            return;
        }
        (leg.received_at, leg.pieces_received, leg.is_receipt_implied) = (0, 0, false);
        if !std::mem::take(&mut leg.is_sending_implied) {
            return;
        }
        leg.sent_at = 0;
    }
}
