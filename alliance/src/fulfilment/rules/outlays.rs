//! A plant's outlay is what it spends on a job before it makes it: the one-off cost and the blanks.
//! If a job that binds is never made there, whoever caused that pays the outlay.

use super::*;
use crate::orders::agreement::LineKind;

/// How a job leaves its plant.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Leaving {
    Cancelled,
    /// The buyer has changed the order, or its choice of companies.
    Amended,
    /// A repair has moved it.
    Moved,
}

impl State {
    /// The outlay that is lost if an operation's job leaves its plant.
    pub fn outlay_fen(&self, lot: &Booking, operation: u32) -> i64 {
        let job = self.traveller(lot.id).and_then(|t| t.job_of(lot.id, operation));
        job.map_or(0, |job| self.spent_one_off_fen(job) + self.spent_on_blanks_fen(lot, job))
    }

    fn spent_one_off_fen(&self, job: &Job) -> i64 {
        if self.binds(job) { job.one_off_fen } else { job.one_off_charged_fen }
    }

    fn spent_on_blanks_fen(&self, lot: &Booking, job: &Job) -> i64 {
        let material = self.job_lines(job).filter(|line| line.kind == LineKind::Material);
        let all_fen = material.map(|line| line.pay_fen).sum();

        share(all_fen, self.ordered_blanks(lot, job).min(lot.order.quantity), lot.order.quantity)
    }

    /// Keeps the one-off costs that are owed, before an amendment gives their plants a new review time.
    pub(super) fn keep_one_offs(&self, t: &mut Traveller) {
        if self.has_outlays(t.booking) {
            for job in t.jobs.iter_mut().filter(|job| job.is_current()) {
                job.one_off_charged_fen = self.spent_one_off_fen(job);
            }
        }
    }

    pub(super) fn has_outlays(&self, lot: BookingId) -> bool {
        self.has(Feature::CausesPay) && self.regime(lot) == Regime::Current
    }

    /// Who pays for the outlay of a job of `was`; None if its own plant has given the cause.
    pub(super) fn who_pays_outlay(&self, was: &Booking, job: &Job, leaving: Leaving) -> Option<Account> {
        let mut steps = job.operations.iter().filter_map(|k| was.steps.get(*k as usize));
        let is_stranded = steps.any(|step| self.stranded_by(was, step).is_some());
        if job.counter.is_some() || job.is_taken_back || is_stranded {
            return None;
        }

        let buyer = Account::Buyer(was.buyer.clone());
        if leaving != Leaving::Moved && !self.is_in_doubt(was, self.now) {
            return Some(buyer);
        }

        let blame = self.main_cause(was);
        let is_promise_lost = was.at_risk() || self.late_s(was, self.now) > 0;
        match leaving {
            _ if blame.origin == job.account() => None,
            Leaving::Moved => Some(blame.payer),
            Leaving::Cancelled if is_promise_lost => Some(blame.payer),
            Leaving::Cancelled | Leaving::Amended => Some(buyer),
        }
    }

    /// Settles the outlays of the jobs that this entry has cancelled or moved.
    pub(super) fn settle_outlays(&mut self, t: &mut Traveller, lot: &Booking) {
        let Some(was) = self.bookings().was(&lot.id).cloned() else { return };
        let leaving = if lot.status == Status::Cancelled { Leaving::Cancelled } else { Leaving::Moved };

        for j in 0..t.jobs.len() {
            let job = &t.jobs[j];
            let is_open = job.lot == lot.id && job.stage < JobStage::Finished;
            if is_open && (leaving == Leaving::Cancelled || self.has_left(lot, job)) {
                self.settle_outlay(t, j, &was, leaving);
            }
        }
    }

    /// Whether none of a job's operations is at its plant any more.
    pub(super) fn has_left(&self, lot: &Booking, job: &Job) -> bool {
        let is_gone = |step: &Step| self.plant_of_step(step).is_some_and(|plant| *plant != job.plant);
        job.operations.iter().all(|k| lot.steps.get(*k as usize).is_none_or(is_gone))
    }

    /// The buyer pays by the price lines that the job keeps, and others pay compensation.
    pub(super) fn settle_outlay(&mut self, t: &mut Traveller, j: usize, was: &Booking, leaving: Leaving) {
        let job = t.jobs[j].clone();
        let one_off_fen = self.spent_one_off_fen(&job);
        let outlay_fen = one_off_fen + self.spent_on_blanks_fen(was, &job);
        if !self.has_outlays(was.id) || job.one_off_fen == 0 && outlay_fen == 0 {
            return;
        }

        let payer = self.who_pays_outlay(was, &job, leaving);
        let buyers_fen = if payer.as_ref().is_some_and(Account::is_buyer) { one_off_fen } else { 0 };
        (t.jobs[j].one_off_fen, t.jobs[j].one_off_charged_fen) = (buyers_fen, buyers_fen);

        match payer {
            Some(Account::Buyer(_)) if leaving == Leaving::Moved => self.end_job(t, j, EndCause::Amended),
            Some(Account::Buyer(_)) | None => {}
            Some(payer) => self.post_outlay(was, job.first(), payer, job.account(), outlay_fen),
        }
    }
}
