//! What jobs and transfers mean for a booking's price lines.

use super::outlays::Leaving;
use super::*;
use crate::orders::agreement::{Line, LineKind};

impl State {
    /// The one-off costs of the current jobs, and of those that the buyer has dropped.
    pub(crate) fn one_off_lines(&self, whole: Whole<'_>) -> Vec<Line> {
        let first = whole.first;
        let Some(t) = self.traveller(first.id) else { return Vec::new() };
        let answer = first.order.booked_answer().filter(|answer| answer.one_off_fen > 0);
        if let Some(answer) = answer.filter(|_| t.jobs.is_empty()) {
            // Its job is made later in this entry.
            return vec![Line::new(LineKind::OneOff, first.id, 0, None, answer.one_off_fen)];
        }

        let is_dropped = |job: &Job| matches!(job.end_cause, Some(EndCause::Cancelled | EndCause::Amended));
        let line = |job: &Job| {
            let lot = self.bookings().get(&job.lot).map_or(first.id, |lot| lot.id);
            let operation = job.first().min(first.steps.len() as u32 - 1);
            Line {
                subject: job.id.into(),
                is_kept: is_dropped(job),
                ..Line::new(LineKind::OneOff, lot, operation, Some(job.member.clone()), job.one_off_fen)
            }
        };
        t.jobs
            .iter()
            .filter(|job| job.one_off_fen > 0 && (job.is_current() || is_dropped(job)))
            .map(line)
            .collect()
    }

    /// The lines that add up to a job's pay.
    pub fn job_lines<'a>(&'a self, job: &'a Job) -> impl Iterator<Item = &'a Line> {
        self.lines_of(job.lot).filter(|line| match line.kind {
            LineKind::OneOff => line.subject == i64::from(job.id),
            _ => line.payee.as_ref() == Some(&job.member) && job.operations.contains(&line.operation),
        })
    }

    pub(super) fn job_pay_fen(&self, job: &Job) -> Option<i64> {
        let fen: Option<i64> = match self.regime(job.lot) {
            // A one-off cost gets its line after its job.
            Regime::Current | Regime::LinesOnly => {
                let lines = self.job_lines(job).filter(|line| line.kind != LineKind::OneOff);
                self.price_lines(job.lot).map(|_| lines.map(|line| line.pay_fen).sum())
            }
            Regime::FairOnly | Regime::Basic => {
                job.operations.iter().map(|k| Some(self.work(job.lot, *k)?.machining.quoted_fen)).sum()
            }
        };
        Some(fen? + job.one_off_fen)
    }

    pub(crate) fn has_finished_job(&self, lot: &Booking, id: u32) -> bool {
        let job = self.traveller(lot.id).and_then(|t| t.job(id));
        job.is_some_and(|job| {
            job.operations.iter().all(|k| lot.steps.get(*k as usize).is_some_and(Step::is_finished))
        })
    }

    /// Whether pieces have left for a line's outside step or delivery.
    pub(crate) fn has_sent(&self, lot: &Booking, line: &Line) -> bool {
        let next = line.subject as u32;
        let is_made = lot.steps[line.operation as usize].is_finished();
        let Some(t) = self.traveller(lot.id) else { return is_made };
        if next == 0 {
            // Treated blanks stay with their plant if the job moves, so the buyer pays once they are its own.
            let is_payees =
                |leg: &Transfer| Some(&leg.from.keeper) == line.payee.clone().map(Account::Member).as_ref();
            let is_cancelled = lot.status == Status::Cancelled
                && t.jobs.iter().any(|job| {
                    job.covers(lot.id, 0) && job.end_cause.is_none_or(|it| it == EndCause::Cancelled)
                });
            return is_made || is_cancelled && t.route(lot.id).any(|leg| leg.sent_at != 0 && is_payees(leg));
        }

        let is_meant = |leg: &Transfer| {
            let is_written_off =
                self.has(Feature::DeliveryDecides) && leg.received_at != 0 && leg.pieces_received == 0;
            match line.kind {
                LineKind::Delivery => leg.to.is_buyer() && !is_written_off,
                _ => leg.operation() >= next,
            }
        };
        is_made && t.route(lot.id).any(|leg| leg.sent_at != 0 && is_meant(leg))
    }

    /// The blanks of a lot that its buyer must pay for if the lot is cancelled or amended away.
    pub(crate) fn bought_blanks(&self, lot: &Booking) -> i64 {
        let Some(job) = self.traveller(lot.id).and_then(|t| t.job_of(lot.id, 0)) else { return 0 };
        let was = self.bookings().was(&lot.id).map_or(lot, |was| was);
        let leaving = if lot.status == Status::Cancelled { Leaving::Cancelled } else { Leaving::Amended };

        let is_buyers = match self.has_outlays(lot.id) {
            true => self.who_pays_outlay(was, job, leaving).is_some_and(|payer| payer.is_buyer()),
            false => !self.gave_cause_before_outlays(lot, was, job),
        };
        if is_buyers { self.ordered_blanks(lot, job) } else { 0 }
    }

    /// A plant buys a lot's blanks once its job binds. Those that replace lost pieces are its own cost.
    pub(super) fn ordered_blanks(&self, lot: &Booking, job: &Job) -> i64 {
        let was = self.bookings().was(&lot.id).map_or(lot, |was| was);
        let is_repeated = lot.is_remake
            || was.steps[0].is_planned() && was.steps.iter().any(|step| step.pieces_scrapped > 0);
        if is_repeated || !self.applies(BookingRule::PaysBoughtBlanks, lot.id) {
            return 0;
        }

        if self.binds(job) { lot.order.quantity } else { self.carried_blanks(job).unwrap_or(0) }
    }

    fn carried_blanks(&self, job: &Job) -> Option<i64> {
        Some(self.outcome_record(job.lot)?.mark(job.id, MarkKind::BoughtBlanks)?.other.into())
    }

    /// The blanks that a lot begins with. A cancelled one lacks those that an amendment had added, and that were not bought yet.
    pub(super) fn first_blanks(&self, t: &Traveller, lot: &Booking) -> i64 {
        let is_partly_paid = lot.steps[0].is_planned()
            && self
                .lines_of(lot.id)
                .any(|line| line.kind == LineKind::Material && line.is_kept && line.waived_fen > 0);
        let job = t.jobs.iter().rfind(|job| is_partly_paid && job.covers(lot.id, 0));

        job.and_then(|job| self.carried_blanks(job))
            .filter(|pieces| *pieces > 0)
            .unwrap_or(lot.order.quantity)
    }

    /// Notes the bought blanks that the amended lots use, because their plant gets a new review time.
    pub(crate) fn carry_blanks_over(&mut self, before: &State, id: BookingId) {
        let Some(t) = self.traveller(id).filter(|_| self.applies(BookingRule::PaysBoughtBlanks, id)).cloned()
        else {
            return;
        };
        let old = before.lots(&id);
        let mut left: Vec<i64> = old.iter().map(|lot| before.blanks_to_carry(lot)).collect();

        for lot in self.lots(&id).iter().filter(|lot| lot.order.supplies.material) {
            let Some(job) = t.job_of(lot.id, 0) else { continue };
            let mut pieces = 0;
            for (was, left) in old.iter().zip(&mut left) {
                if lot.order.has_blanks_of(&was.order) && before.material_supplier(was) == Some(&job.plant) {
                    let used = (*left).min(lot.order.quantity - pieces);
                    *left -= used;
                    pieces += used;
                }
            }
            self.record_mut(id).set_mark(job.id, MarkKind::BoughtBlanks, pieces as u32);
        }
    }

    /// Who pays for a job's blanks is decided only when it leaves its plant.
    fn blanks_to_carry(&self, lot: &Booking) -> i64 {
        match self.traveller(lot.id).and_then(|t| t.job_of(lot.id, 0)) {
            Some(job) if self.has_outlays(lot.id) => self.ordered_blanks(lot, job),
            _ => self.bought_blanks(lot),
        }
    }

    /// Whether a cancelled lot's blanks are paid, and so belong to the buyer.
    pub(super) fn buyer_owns_blanks(&self, lot: BookingId) -> bool {
        self.lines_of(lot).any(|line| line.kind == LineKind::Material && line.is_kept)
    }

    /// Lets the buyer collect the bought blanks that its amendment no longer needs.
    pub(crate) fn hand_over_blanks(&mut self, before: &State, id: BookingId) {
        let unused = before.unused_blanks(&id, &self.lots(&id));

        for blanks in unused.iter().filter(|it| it.are_bought && it.pieces > 0) {
            let Some(plant) = before.stop_of_step(&blanks.lot.steps[0]) else { continue };
            self.edit_traveller(id, |state, t| {
                state.enter_unused_blanks(t, plant.clone(), blanks.pieces);
                let leg = Transfer::new(0, id, Cargo::Return, plant, transfers::buyer_stop(t));
                state.add_loose_transfer(
                    t,
                    Transfer { pieces: blanks.pieces as u32, arranged_by: Arranger::Receiver, ..leg },
                )
            });
        }
    }
}
