//! Jobs: following the plan, offers, and giving work up.

use super::outlays::Leaving;
use super::*;
use crate::orders::booking::Disturbance;
use crate::orders::disturbance::DisturbanceCause;
use std::collections::BTreeSet;

/// The cancellation of a booking follows this many timeouts of its material.
pub(super) const MATERIAL_MISSED_MAX: u32 = 3;

impl State {
    pub(super) fn reconcile_jobs(&self, t: &mut Traveller, lot: &Booking) {
        let current = |t: &Traveller| -> Vec<usize> {
            (0..t.jobs.len()).filter(|j| t.jobs[*j].lot == lot.id && t.jobs[*j].is_current()).collect()
        };
        if lot.status == Status::Cancelled {
            for j in current(t) {
                if t.jobs[j].stage != JobStage::Finished {
                    self.end_job(t, j, EndCause::Cancelled);
                }
            }
            return;
        }
        self.end_moved_jobs(t, lot, None);
        let known = t.jobs.len();
        self.add_jobs(t, lot);
        if known == 0 {
            self.add_answered_one_offs(t, lot);
        }
        for j in current(t) {
            self.reconcile_job(t, j, lot);
            let job = &t.jobs[j];
            if j >= known && job.stage == JobStage::Provisional {
                let (id, plant) = (job.id, self.plant_name(&job.plant));
                t.log(
                    self.now,
                    id,
                    msg!("event-job-planned", "A job is provisionally planned at {plant}", plant),
                );
            }
        }
    }

    /// Gives each plant's first job the one-off cost in its answer.
    fn add_answered_one_offs(&self, t: &mut Traveller, lot: &Booking) {
        let Some(answer) = lot.order.booked_answer() else { return };

        for j in 0..t.jobs.len() {
            let plant = &t.jobs[j].plant;
            let is_first_at_plant = t.jobs[..j].iter().all(|earlier| earlier.plant != *plant);

            t.jobs[j].one_off_fen = match self.ask_shared_one_off_fen(&lot.order, plant) {
                Some(fen) if is_first_at_plant => fen,
                None if j == 0 => answer.one_off_fen,
                _ => 0,
            };
        }
    }

    /// Ends the jobs, or the parts of jobs, whose operations are now at another plant.
    pub(super) fn end_moved_jobs(&self, t: &mut Traveller, lot: &Booking, cause: Option<EndCause>) {
        for j in 0..t.jobs.len() {
            let job = &t.jobs[j];
            let step = |k: &u32| lot.steps.get(*k as usize);
            let stays = |k: &u32| {
                step(k).is_some_and(|step| self.plant_of_step(step).is_none_or(|plant| *plant == job.plant))
            };
            if job.lot != lot.id || !job.is_current() || job.operations.iter().all(stays) {
                continue;
            }
            let (kept, moved): (Vec<u32>, Vec<u32>) = job.operations.iter().copied().partition(stays);
            let is_made_elsewhere = moved.iter().filter_map(step).any(|step| !step.is_planned());
            let cause = cause.unwrap_or(match job.stage {
                _ if job.is_taken_back => EndCause::TakenBack,
                JobStage::Provisional => EndCause::Replanned,
                _ if is_made_elsewhere || !lot.disturbances.is_empty() => EndCause::Disturbed,
                _ => EndCause::Replanned,
            });
            if kept.is_empty() {
                self.end_job(t, j, cause);
                continue;
            }
            let part =
                Job { operations: moved, pay_fen: 0, one_off_fen: 0, one_off_charged_fen: 0, ..job.clone() };
            (t.jobs[j].operations, t.jobs[j].counter) = (kept, None);
            let (id, last) = (t.next_subject(), t.jobs.len());
            t.jobs.push(Job { id, ..part });
            self.end_job(t, last, cause);
        }
    }

    /// Gives every scheduled operation a job. One that a plant has been offered does not grow.
    fn add_jobs(&self, t: &mut Traveller, lot: &Booking) {
        for (step, k) in lot.steps.iter().zip(0_u32..) {
            let plant = self.plant_of_step(step).filter(|_| t.job_of(lot.id, k).is_none());
            let Some(plant) = plant.and_then(|id| self.plants().get(id)) else { continue };
            let mut neighbours =
                [k.wrapping_sub(1), k + 1].into_iter().filter_map(|k| t.job_index(lot.id, k));
            match neighbours
                .find(|j| t.jobs[*j].plant == plant.id && t.jobs[*j].stage == JobStage::Provisional)
            {
                Some(j) => {
                    t.jobs[j].operations.push(k);
                    t.jobs[j].operations.sort_unstable();
                }
                None => {
                    let id = t.next_subject();
                    t.jobs.push(Job::new(id, lot.id, plant.id.clone(), plant.member.clone(), k));
                }
            }
        }
    }

    fn reconcile_job(&self, t: &mut Traveller, j: usize, lot: &Booking) {
        let is_on_its_way = self.location(t, lot).plant.as_ref() == Some(&t.jobs[j].plant);
        // All plants are asked for a remake at once, so that the buyer can send its material early.
        let is_urgent_remake = lot.is_remake && self.applies(BookingRule::UrgentRemakes, lot.id);
        let is_urgent = self.owes_remake(t, &t.jobs[j]) || is_urgent_remake && self.tracks_floor();
        let (job, options) = (&mut t.jobs[j], lot.order.options.as_deref());
        job.pay_fen = self.job_pay_fen(job).unwrap_or(job.pay_fen);
        let needs_approval = options.is_some_and(|options| options.first_article)
            && job.covers(lot.id, lot.steps.len() as u32 - 1);
        job.first_article = needs_approval.then(|| job.first_article.unwrap_or(FirstArticle::Required));
        if job.stage == JobStage::Provisional {
            job.offer_at = self.offer_time(lot, job).unwrap_or(0);
            let is_next = last_started(lot).is_some_and(|k| k + 1 >= job.first());
            let is_fixed = job.was_offered || options.is_some_and(|options| options.fix_plants);
            if is_next || is_fixed || is_urgent || is_on_its_way || (1..=self.now).contains(&job.offer_at) {
                self.offer(t, j);
            }
        } else if job.stage == JobStage::Accepted && self.has_revised_fixed_work(lot.id, &job.plant) {
            self.offer(t, j);
        }
        let job = &mut t.jobs[j];
        let steps = || job.operations.iter().map(|k| &lot.steps[*k as usize]);
        job.stage = match job.stage {
            _ if steps().all(Step::is_finished) => JobStage::Finished,
            _ if !steps().all(Step::is_planned) => JobStage::Running,
            stage => stage.min(JobStage::Accepted),
        };
        let takes_back = |disturbance: &Disturbance| {
            (disturbance.kind, disturbance.at) == (DisturbanceKind::OfferWithdrawn, self.now)
                && !disturbance.is_blameless()
                && self
                    .stations()
                    .get(&disturbance.machine)
                    .is_some_and(|station| station.machine.plant == job.plant)
        };
        let is_bound = matches!(job.stage, JobStage::Accepted | JobStage::Running);
        job.is_taken_back =
            lot.at_risk() && is_bound && (job.is_taken_back || lot.disturbances.iter().any(takes_back));
        if job.is_taken_back {
            let member = job.account();
            t.lot_mut(lot.id).liable = Some(member);
        }
    }

    fn offer_time(&self, lot: &Booking, job: &Job) -> Option<i64> {
        let (rules, k) = (self.fulfilment_rules(), job.first() as usize);
        let place = lot.steps[k].place.as_ref()?;
        let leaves = match k.checked_sub(1) {
            Some(before) => {
                place.start - self.trip(&lot.steps[before].place.as_ref()?.machine, &place.machine).seconds
            }
            None => self.material_leaves(lot, place.start),
        };
        let notice_s = self.stations().get(&place.machine)?.notice_s;
        Some(self.working_before(Some(&job.plant), leaves - notice_s, rules.offer_ahead_s).max(1))
    }

    /// Whether a job is no longer the one for which its plant has fixed a price.
    fn has_outdated_fixed_price(&self, job: &Job) -> bool {
        if job.was_offered {
            return self.has_cut_fixed_price(job.lot, &job.plant)
                || self.has_revised_fixed_work(job.lot, &job.plant);
        }

        self.bookings()
            .get(&job.lot)
            .is_some_and(|lot| !lot.is_remake && self.ask_goes_elsewhere(&lot.order, &job.plant))
    }

    /// Whether a job is paid by use for a part that its plant last made at a fixed price. The minutes alone may not cover its cost.
    fn repeats_fixed_price(&self, part: u64, job: &Job) -> bool {
        self.last_made_at_fixed_price(part, &job.plant).is_some_and(|id| id != job.lot.whole())
            && !self.is_price_fixed_at(job.lot, &job.plant)
    }

    /// A plant's last booking of a part, if that had a fixed price.
    pub(super) fn last_made_at_fixed_price(&self, part: u64, plant: &PlantId) -> Option<BookingId> {
        let key = |number| (part, plant.clone(), BookingId::numbered(number));
        let (_, _, id) = self.fulfilment.finished_parts.range(key(0)..key(u64::MAX)).next_back()?;

        self.is_price_fixed_at(*id, plant).then_some(*id)
    }

    fn is_price_fixed_at(&self, lot: BookingId, plant: &PlantId) -> bool {
        self.fixed_prices(lot).iter().any(|price| price.plant == *plant)
    }

    /// Offers a job, and applies the plant's standing rule.
    pub(super) fn offer(&self, t: &mut Traveller, j: usize) {
        let is_owed = self.owes_remake(t, &t.jobs[j]);
        let (revision, part, job) = (t.drawing_revision(), t.part, &mut t.jobs[j]);
        let is_new = || {
            let key = |number| (part, job.plant.clone(), BookingId::numbered(number));
            self.fulfilment.finished_parts.range(key(0)..key(u64::MAX)).next().is_none()
        };
        // Opting a machine in accepts its slots.
        let has_answered =
            self.bookings().get(&job.lot).is_some_and(|lot| self.ask_has_plant_times(&lot.order, &job.plant));
        let is_short = self.bookings().get(&job.lot).is_some_and(|lot| self.ask_has_short_times(lot));
        let is_reviewed = !self.is_slot(&job.lot)
            && !has_answered
            && !is_owed
            && (self.reviews(&job.plant, || job.pay_fen, is_new)
                || is_short
                || self.repeats_fixed_price(part, job));
        let is_reviewed = is_reviewed || self.has_outdated_fixed_price(job);
        if !job.was_offered {
            job.drawing_revision = revision;
        }
        let by = self.working_after(Some(&job.plant), self.now, self.fulfilment_rules().review_s);
        job.review_by = match (is_owed, is_reviewed) {
            (true, _) => 0,
            (false, true) => by,
            (false, false) => self.binds_from(job, by),
        };
        (job.was_offered, job.offer_at) = (true, self.now);
        job.stage = if is_reviewed { JobStage::Offered } else { JobStage::Accepted };
        let (id, plant) = (job.id, self.plant_name(&job.plant));
        let summary = match is_reviewed {
            true => {
                msg!("event-job-offered", "A job was offered to {plant}, which answers by {by}", plant, by)
            }
            false => msg!("event-job-accepted-by-rule", "{plant} accepted a job by its standing rule", plant),
        };
        t.log(self.now, id, summary);
    }

    pub(super) fn end_job(&self, t: &mut Traveller, j: usize, cause: EndCause) {
        let job = &mut t.jobs[j];
        (job.stage, job.end_cause, job.counter, job.is_taken_back) =
            (JobStage::Ended, Some(cause), None, false);
        if self.has_outlays(job.lot) && !matches!(cause, EndCause::Cancelled | EndCause::Amended) {
            job.one_off_charged_fen = 0;
        }
        if job.was_offered {
            job.acknowledge_by = self.now + i64::from(self.fulfilment_rules().timeline_keep_s);
        }
        let (id, plant) = (job.id, self.plant_name(&job.plant));
        let summary = match cause {
            EndCause::Replanned => {
                msg!("event-job-replanned", "The plan moved a provisional job away from {plant}", plant)
            }
            EndCause::Declined => msg!("event-job-declined", "{plant} declined the job", plant),
            EndCause::Unanswered => msg!(
                "event-job-unanswered",
                "{plant} did not answer in time, which counts as declining",
                plant
            ),
            EndCause::CounterRefused => msg!(
                "event-job-counter-refused",
                "The counter was not approved, so the job leaves {plant}",
                plant
            ),
            EndCause::TakenBack => {
                msg!("event-job-taken-back", "{plant} took back its time, so the job moves", plant)
            }
            EndCause::Disturbed => {
                msg!("event-job-disturbed", "The job left {plant} after a disturbance", plant)
            }
            EndCause::Amended => {
                msg!("event-job-amended", "The job left {plant} after a change by the buyer", plant)
            }
            EndCause::Cancelled => {
                msg!("event-job-cancelled", "The job at {plant} was cancelled; stop work on it", plant)
            }
        };
        t.log(self.now, id, summary);
    }

    /// Ends a job that has not started, and frees its time. The planner then looks for another plant.
    pub(super) fn give_up(&mut self, t: &mut Traveller, j: usize, cause: EndCause) {
        if let Some(lot) = self.bookings().get(&t.jobs[j].lot).filter(|_| cause == EndCause::Amended).cloned()
        {
            self.settle_outlay(t, j, &lot, Leaving::Amended);
        }

        self.end_job(t, j, cause);
        t.jobs[j].bars_plant = cause != EndCause::Amended;
        let job = t.jobs[j].clone();
        t.lot_mut(job.lot).liable = match cause {
            EndCause::TakenBack => Some(job.account()),
            EndCause::Amended => Some(t.account()),
            _ => t.lot_mut(job.lot).liable.take(),
        };
        if cause == EndCause::Amended {
            t.lot_mut(job.lot).repromise_by = LATEST;
        }
        let reason = match cause {
            EndCause::TakenBack => DisturbanceCause::JobTakenBack.message(),
            _ => DisturbanceCause::JobDeclined.message(),
        };
        self.unschedule(job.lot, &job.operations, DisturbanceKind::OfferWithdrawn, &reason);
    }

    pub(crate) fn note_party_suspended(&mut self, id: BookingId) {
        let summary = msg!(
            "event-party-suspended",
            "A company on this order was suspended; the operator takes its steps"
        );
        self.edit_traveller(id, |state, t| {
            t.log(state.now, 0, summary);
        });
    }

    /// Takes operations that have not started from a plant whose member is suspended or leaving. It is liable as if it had
    /// declined them now.
    pub(crate) fn take_from_plant(&mut self, id: BookingId, operations: &[u32]) {
        let reason = DisturbanceCause::MemberInactive.message();
        self.edit_traveller(id, |state, t| {
            for &k in operations {
                let Some(j) = t.job_index(id, k).filter(|j| t.jobs[*j].first() == k) else { continue };
                let cause = if state.binds(&t.jobs[j]) { EndCause::TakenBack } else { EndCause::Disturbed };
                t.log(state.now, t.jobs[j].id, reason.clone());
                state.give_up(t, j, cause);
                t.jobs[j].bars_plant = false;
            }
        });
        self.unschedule(id, operations, DisturbanceKind::OfferWithdrawn, &reason);
    }

    /// Takes those of a lot's operations that have not started off their machines.
    pub(super) fn unschedule(
        &mut self,
        id: BookingId,
        operations: &[u32],
        kind: DisturbanceKind,
        reason: &Message,
    ) {
        let before = self.clone();
        let Some(lot) = before.bookings().get(&id) else { return };
        let (mut machines, mut last) = (BTreeSet::new(), None);
        for &k in operations {
            let step = &lot.steps[k as usize];
            let Some(place) = step.place.as_ref().filter(|_| step.is_planned()) else { continue };
            let cause = last.insert(Cause {
                kind,
                machine: place.machine.clone(),
                reason: reason.clone(),
                before: &before,
            });
            machines.extend(self.displace(&id, k, cause));
        }
        if let Some(cause) = last {
            self.resolve_conflicts(machines, [id].into(), &cause);
        }
    }

    /// Takes a lot off its machines until its material can have come. Returns that time.
    pub(super) fn postpone(&mut self, id: BookingId) -> Result<i64, Refusal> {
        let operations: Vec<u32> = (0..self.booking(&id)?.steps.len() as u32).collect();
        let reason = DisturbanceCause::MaterialMissing.message();
        self.unschedule(id, &operations, DisturbanceKind::LatePart, &reason);
        let (mut lot, release) = (Booking::clone(self.booking(&id)?), self.answer_by(None));
        Arc::make_mut(&mut lot.order).release = release;
        self.put_booking(lot);
        Ok(release)
    }

    /// Releases a lot's time at the buyer's cost, and plans it for a later arrival of its material.
    pub(super) fn miss_material(&mut self, t: &mut Traveller, id: BookingId) -> Result<(), Refusal> {
        self.charge_released_time(id);
        self.keep_late_claim(id);
        let release = self.postpone(id)?;
        let (buyer, tracked) = (t.account(), t.lot_mut(id));
        (tracked.repromise_by, tracked.liable) = (LATEST, Some(buyer));
        tracked.material_missed += 1;
        t.log(
            self.now,
            0,
            msg!(
                "event-material-missing",
                "The material is missing; the work is planned again from {release}",
                release
            ),
        );
        Ok(())
    }
}
