//! Plausible reports. A person's implausible report is refused, so that they can correct it. An agent's is held, so that it is
//! not lost.

use super::*;
use crate::base::window::{STAYS_S, TICK_S};
use crate::shopfloor::pace::{implausible, question};
use crate::shopfloor::worked::Cutoff;
use std::mem::discriminant;

/// Most held reports about one operation from one plant.
const HELD_MAX: usize = 8;

#[derive(Clone, Copy, PartialEq, Eq)]
enum Doubt {
    GaveUp,
    Previous,
    Material { ready_at: i64 },
    FirstArticle,
    Duration { took_s: i64, planned_s: i64, sets_pay: bool },
    LeftBehind { pieces: u32 },
}

impl Doubt {
    fn message(self) -> Message {
        match self {
            Doubt::GaveUp => msg!("doubt-gave-up", "the job is no longer at this plant"),
            Doubt::Previous => msg!("doubt-previous", "the previous operation is not reported as finished"),
            Doubt::Material { ready_at } => msg!(
                "doubt-material",
                "the material is not received, and is not due before {ready_at}",
                ready_at
            ),
            Doubt::FirstArticle => msg!("doubt-first-article", "the first article is not approved"),
            Doubt::LeftBehind { pieces } => msg!(
                "doubt-left-behind",
                "{pieces} pieces have yet to be sent here, and would count as missing; report progress to wait for them",
                pieces
            ),
            Doubt::Duration { took_s, planned_s, sets_pay: true } => msg!(
                "doubt-duration-paid",
                "it would have taken {took_s} s, and {planned_s} s of run time are planned; so short a time earns only the minimum pay",
                took_s,
                planned_s
            ),
            Doubt::Duration { took_s, planned_s, sets_pay: false } => {
                msg!(
                    "doubt-duration",
                    "it would have taken {took_s} s, and {planned_s} s of run time are planned",
                    took_s,
                    planned_s
                )
            }
        }
    }
}

/// The operation that an event starts, finishes or scraps.
pub(crate) fn milestone(event: &Event) -> Option<(BookingId, u32)> {
    match event.what {
        Happening::Started { booking, operation }
        | Happening::Finished { booking, operation, .. }
        | Happening::Scrapped { booking, operation, .. } => Some((booking, operation)),
        _ => None,
    }
}

impl State {
    /// The latest job of the reporting plant that has or had an event's operation.
    fn reporting_job<'a>(&self, t: &'a Traveller, event: &Event) -> Option<&'a Job> {
        let ((id, k), plant) = (milestone(event)?, &self.stations().get(&event.machine)?.machine.plant);
        t.jobs
            .iter()
            .filter(|job| job.plant == *plant && job.covers(id, k))
            .max_by_key(|job| (job.is_current(), job.id))
    }

    /// What speaks against a report; None also if the ordinary rules will refuse it.
    fn doubt(&self, t: &Traveller, event: &Event, is_manual: bool) -> Option<Doubt> {
        let ((id, k), job) = (milestone(event)?, self.reporting_job(t, event)?);
        let lot = self.bookings().get(&id).filter(|lot| lot.status != Status::Cancelled)?;
        let step = lot.steps.get(k as usize)?;
        // An agent that was cut off may have worked from an old dispatch list, and is believed.
        let gave_up = matches!(
            job.end_cause,
            Some(EndCause::Declined | EndCause::CounterRefused | EndCause::TakenBack)
        );
        if !job.is_current() && (is_manual || gave_up) && self.plant_of_step(step) != Some(&job.plant) {
            return Some(Doubt::GaveUp);
        }
        let pieces = match event.what {
            Happening::Started { .. } if is_manual && step.is_planned() => None,
            Happening::Finished { pieces_good: 0, pieces_scrapped: 0, .. } if !step.is_finished() => {
                Some(lot.pieces_for(k))
            }
            Happening::Finished { pieces_good, .. } if !step.is_finished() => {
                Some(lot.pieces_for(k).min(pieces_good.into()))
            }
            _ => return None,
        };
        let (at, ready_at) = (self.plausible(event.at, lot.created_at), lot.ready_at());
        let earlier = &lot.steps[..k as usize];
        if !earlier.iter().all(Step::is_finished) {
            return Some(Doubt::Previous);
        }
        let received_at =
            t.route(id).find(|leg| leg.leads_to(0)).map(|leg| leg.received_at).filter(|at| *at != 0);
        // People start a few minutes early.
        if at + STAYS_S < ready_at && received_at.is_none() && last_started(lot).is_none() {
            return Some(Doubt::Material { ready_at });
        }
        let pieces = pieces.filter(|pieces| *pieces > 0)?;
        if k as usize + 1 == lot.steps.len()
            && job.first_article.is_some_and(|state| state != FirstArticle::Approved)
        {
            return Some(Doubt::FirstArticle);
        }
        if let Happening::Finished { pieces_scrapped, .. } = event.what
            && let pieces @ 1.. = self.left_behind(t, lot, k, (pieces as u32).saturating_add(pieces_scrapped))
        {
            return Some(Doubt::LeftBehind { pieces });
        }

        // An agent's outbox can hold a finish from before the upgrade, when no rule limited its duration.
        if at < t.derived_at && matches!(event.what, Happening::Finished { by_hand: false, .. }) {
            return None;
        }

        let could_begin = match earlier.last().map(|step| &step.progress) {
            Some(Progress::Finished { finished_at, .. }) if *finished_at <= at => *finished_at,
            _ => received_at.unwrap_or(LATEST).min(ready_at).max(lot.created_at),
        };
        self.duration_doubt(lot, k as usize, event, pieces, could_begin)
    }

    /// Whether a finish of `pieces` comes too soon after its start.
    fn duration_doubt(
        &self,
        lot: &Booking,
        k: usize,
        event: &Event,
        pieces: i64,
        could_begin: i64,
    ) -> Option<Doubt> {
        let Happening::Finished { by_hand, measured_s, .. } = event.what else { return None };
        let machine = &self.stations().get(&event.machine)?.machine;
        let planned = price::reckon(&lot.order.route[k], pieces, machine);
        let least_s = share(planned.run_s, self.fulfilment_rules().duration_min_bp.into(), WHOLE_BP);
        let at = self.plausible(event.at, lot.created_at);
        let span_s = lot.steps[k].started_at().map(|start| (at - start).max(0));

        let is_paid_as_entered = by_hand
            && self.applies(BookingRule::PaysEnteredTime, lot.id)
            && self.fixed_fen(lot, k, &machine.plant).is_none();
        let worked_s = match span_s {
            Some(_) if self.has(Feature::WorkedTime) => {
                Some(self.worked_s(lot, k, Cutoff::finish(at, pieces, by_hand)))
            }
            span_s => span_s,
        };
        let entered_s = if measured_s > 0 { Some(measured_s) } else { worked_s };
        if let Some(took_s) = entered_s.filter(|_| is_paid_as_entered)
            && took_s < least_s.max(planned.work_s.min(TICK_S))
        {
            return Some(Doubt::Duration { took_s, planned_s: planned.run_s, sets_pay: true });
        }

        // A start that was entered together with the finish says nothing, so the work may have begun as early as it could.
        let took_s = span_s.filter(|span_s| *span_s >= TICK_S).unwrap_or(at - could_begin).max(0);
        (took_s < least_s).then_some(Doubt::Duration { took_s, planned_s: planned.run_s, sets_pay: false })
    }

    /// What speaks against the count or the end in a plant's progress report.
    fn pace_doubt(&self, plant: &PlantId, event: &Event) -> Option<Message> {
        self.stations().get(&event.machine).filter(|station| station.machine.plant == *plant)?;
        self.estimate_end(event)?.doubt
    }

    /// Applies an agent's event, holds it or refuses it.
    pub(crate) fn screen_agent_event(
        &mut self,
        plant: &PlantId,
        event: &Event,
        stated: CountSource,
    ) -> Result<(), Refusal> {
        if let Some(result) = self.report_on_slot(plant, event, false) {
            return result;
        }
        if self.station(&event.machine)?.machine.plant != *plant {
            return Err(Refusal::unknown("machine_id", &event.machine));
        }
        // The agent shows the refusal, and its next report replaces this one.
        if let Some(why) = self.pace_doubt(plant, event) {
            return Err(implausible(why));
        }

        // Another outbox can repeat a held finish under the same number. Its source then replaces the held one.
        let source = if stated == CountSource::Unspecified {
            self.held_count_source(event)
        } else {
            self.drop_held_count_source(event);
            stated
        };

        let screen = |state: &mut State, t: &mut Traveller| state.hold_or_apply(t, event, source);
        let screened = event.what.booking().and_then(|id| self.edit_traveller(id, screen));
        screened.unwrap_or_else(|| self.apply_event(plant, event, source))
    }

    fn hold_or_apply(
        &mut self,
        t: &mut Traveller,
        event: &Event,
        source: CountSource,
    ) -> Result<(), Refusal> {
        // Reports about one operation keep their order.
        let job = self.reporting_job(t, event).map(|job| job.id);
        let ahead =
            t.held.iter().find(|held| Some(held.job) == job && milestone(&held.event) == milestone(event));
        let doubt =
            ahead.and_then(|held| self.doubt(t, &held.event, false)).or_else(|| self.doubt(t, event, false));
        let Some(doubt) = doubt else { return self.apply_report(t, event, source) };

        self.hold_report(t, event, doubt, false)?;
        self.hold_count_source(event, source);
        Ok(())
    }

    /// Applies a person's report, or refuses it.
    pub(crate) fn screen_manual_event(
        &mut self,
        plant: &PlantId,
        event: &Event,
        is_confirmed: bool,
    ) -> Result<(), Refusal> {
        if let Some(result) = self.report_on_slot(plant, event, true) {
            return result;
        }
        if let Some(why) = self.pace_doubt(plant, event).filter(|_| !is_confirmed) {
            return Err(question(why));
        }
        if let Happening::Paused { booking, operation, .. } = event.what
            && !is_confirmed
        {
            self.check_may_pause(&event.machine, &booking, operation)?;
        }

        let screen = |state: &mut State, t: &mut Traveller| {
            let job =
                state.reporting_job(t, event).filter(|_| !matches!(event.what, Happening::Scrapped { .. }));
            let (subject, revision) = (job.map_or(0, |job| job.id), t.drawing_revision());
            if job.is_some_and(|job| {
                job.was_offered && job.stage < JobStage::Finished && job.drawing_revision < revision
            }) {
                let message = msg!(
                    "report-needs-acknowledgement",
                    "acknowledge drawing revision {revision} first",
                    revision
                );
                return Err(Refusal::new(Reason::WrongStatus, message));
            }
            let Some(doubt) = state.doubt(t, event, true) else {
                return state.apply_report(t, event, CountSource::Entered);
            };
            let (is_finish, why) = (matches!(event.what, Happening::Finished { .. }), doubt.message());
            match (doubt, is_finish) {
                (Doubt::GaveUp | Doubt::FirstArticle, _) | (Doubt::Material { .. }, true) => {
                    Err(implausible(why))
                }
                _ if !is_confirmed => {
                    let accepted = msg!("accepted-confirmed-report", "true, or the real times: {why}", why);
                    Err(Refusal::of_field(Reason::WrongStatus, "confirmed", false, accepted))
                }
                (Doubt::Previous, true) => state.hold_report(t, event, doubt, true),
                _ => {
                    t.log(
                        state.now,
                        subject,
                        msg!("event-report-insisted", "The plant confirmed a report although {why}", why),
                    );
                    state.apply_report(t, event, CountSource::Entered)
                }
            }
        };
        let screened = event.what.booking().and_then(|id| self.edit_traveller(id, screen));
        screened.unwrap_or_else(|| self.apply_event(plant, event, CountSource::Entered))
    }

    /// Applies an event, and brings its traveller up to date.
    fn apply_report(&mut self, t: &mut Traveller, event: &Event, source: CountSource) -> Result<(), Refusal> {
        let plant = self.station(&event.machine)?.machine.plant.clone();
        let was = event.what.booking().and_then(|id| self.bookings().get(&id)).cloned();
        let open_trips = milestone(event).map(|(id, _)| self.uncharged_trips(id)).unwrap_or_default();
        self.apply_event(&plant, event, source)?;

        if let Happening::Progress { booking, operation, expected_end, left, .. } = event.what
            // An end that the plan has derived is no request for more pay.
            && (expected_end != 0 || left.is_some() || !self.tracks_floor())
        {
            let countered = self.counter_overrun(t, booking, operation, expected_end);
            countered.and_then(|()| self.note_counter(t, t.job_index(booking, operation)?));
        }

        let (Some((id, k)), Some(was)) = (milestone(event), was) else { return Ok(()) };
        let lot = self.booking(&id)?.clone();
        // The timeline gets a resumption together with its pause.
        if matches!(event.what, Happening::Started { .. }) && !was.steps[k as usize].is_planned() {
            return Ok(());
        }
        // One entry can hold a lot's whole story, so the traveller keeps up with each event.
        self.reconcile_jobs(t, &lot);

        let (plant, at) = (self.plant_name(&plant), self.plausible(event.at, lot.created_at));
        let (summary, lost) = match event.what {
            Happening::Finished { pieces_good: good, pieces_scrapped: lost, .. } => (
                msg!(
                    "event-finished",
                    "{plant} finished operation {k} at {at}: {good} good, {lost} scrapped",
                    plant,
                    k,
                    at,
                    good,
                    lost
                ),
                lost,
            ),
            Happening::Scrapped { pieces_scrapped: lost, .. } => (
                msg!("event-scrapped", "{plant} scrapped {lost} pieces in operation {k}", plant, lost, k),
                lost,
            ),
            _ => (msg!("event-started", "{plant} started operation {k} at {at}", plant, k, at), 0),
        };
        let job = self.reporting_job(t, event).map(|job| (job.id, job.account()));
        let subject = job.as_ref().map_or(t.lot_mut(id).id, |job| job.0);
        t.log(self.now, subject, summary).author = job.as_ref().map(|job| job.1.clone());
        if lot.steps[k as usize].is_planned() {
            t.lot_mut(id).liable = job.map(|job| job.1);
        }

        match self.regime(id) {
            Regime::Current | Regime::FairOnly => {
                self.track_fair_report(t, &was, k, &event.what, &open_trips)?;
            }
            Regime::LinesOnly | Regime::Basic => self.track_basic_report(t, &was, &lot, k, lost),
        }
        Ok(())
    }

    fn hold_report(
        &self,
        t: &mut Traveller,
        event: &Event,
        doubt: Doubt,
        is_confirmed: bool,
    ) -> Result<(), Refusal> {
        let Some(((lot, operation), job)) =
            milestone(event).zip(self.reporting_job(t, event).map(|job| job.id))
        else {
            return Ok(());
        };
        let (lot, mut event) = (self.booking(&lot)?, event.clone());
        let mut others = t.held.iter().filter(|held| (held.job, held.operation) == (job, operation));
        let is_full = others.clone().count() >= HELD_MAX;
        if is_full
            || is_confirmed && others.any(|held| discriminant(&held.event.what) == discriminant(&event.what))
        {
            return Err(Refusal::new(
                Reason::WrongStatus,
                msg!("report-already-held", "this report is already held for confirmation"),
            ));
        }
        event.at = self.plausible(event.at, lot.created_at);
        if let Happening::Scrapped { reason, .. } = &mut event.what {
            *reason = reason.chars().take(crate::shopfloor::progress::REASON_LENGTH_MAX).collect();
        }
        let (id, why) = (t.next_subject(), doubt.message());
        let decide_by = self.now.max(lot.ready_at()) + i64::from(self.fulfilment_rules().acceptance_s);
        let plant_may_confirm = matches!(doubt, Doubt::Duration { .. });
        t.held.push(HeldReport {
            id,
            job,
            operation,
            event,
            doubt: why.bare(),
            plant_may_confirm,
            is_confirmed,
            decide_by,
        });
        t.log(
            self.now,
            job,
            msg!("event-report-held", "A report on operation {operation} is held: {why}", operation, why),
        );
        Ok(())
    }

    /// Applies the held reports that have become plausible.
    pub(super) fn release_reports(&mut self, t: &mut Traveller) {
        let mut h = 0;
        while let Some(held) = t.held.get(h) {
            let is_behind =
                t.held[..h].iter().any(|other| (other.job, other.operation) == (held.job, held.operation));
            let is_duration = |doubt: &Doubt| matches!(doubt, Doubt::Duration { .. });
            match self.doubt(t, &held.event, false).filter(|doubt| !(held.is_confirmed && is_duration(doubt)))
            {
                _ if is_behind => h += 1,
                Some(doubt) => {
                    (t.held[h].doubt, t.held[h].plant_may_confirm) =
                        (doubt.message().bare(), is_duration(&doubt));
                    h += 1;
                }
                None => {
                    self.settle_report(t, h);
                    h = 0;
                }
            }
        }
    }

    /// Applies a held report, or discards it if the ordinary rules refuse it by now.
    pub(super) fn settle_report(&mut self, t: &mut Traveller, h: usize) {
        let kept = t.clone();
        if self.confirm_report(t, h).is_err() {
            *t = kept;
            self.discard_report(t, h);
        }
    }

    pub(super) fn confirm_report(&mut self, t: &mut Traveller, h: usize) -> Result<(), Refusal> {
        let HeldReport { job, operation, event, .. } = t.held.remove(h);
        t.log(
            self.now,
            job,
            msg!("event-report-applied", "The held report on operation {operation} was applied", operation),
        );
        self.apply_report(t, &event, self.held_count_source(&event))?;
        self.derive_state(&event.machine)
    }

    pub(super) fn discard_report(&self, t: &mut Traveller, h: usize) {
        let HeldReport { job, operation, event, .. } = t.held.remove(h);
        let summary = msg!(
            "event-report-discarded",
            "The held report of {at} on operation {operation} was discarded",
            at = event.at,
            operation
        );
        t.log(self.now, job, summary);
    }
}

pub(crate) fn check_time(field: &str, at: i64, earliest: i64, latest: i64) -> Result<(), Refusal> {
    if (earliest..=latest).contains(&at) {
        return Ok(());
    }
    let accepted = msg!("accepted-report-time", "a time from {earliest} to {latest}", earliest, latest);
    Err(Refusal::of_field(Reason::InvalidField, field, at, accepted))
}
