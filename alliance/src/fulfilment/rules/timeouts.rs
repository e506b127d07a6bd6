//! What happens when nobody takes a step. Timeouts apply in the leader's ticks, so that no other entry has such side effects.

use super::jobs::MATERIAL_MISSED_MAX;
use super::*;
use crate::capacity::registry::Role;

/// Most travellers that one tick handles.
const EXPIRED_MAX: usize = 256;
/// A buyer's silence has plants asked again until this many of the lot's jobs have ended.
const ENDED_BEFORE_GIVING_UP: usize = 5;

#[derive(Clone, Copy, PartialEq, Eq)]
enum Timeout {
    Offer(usize),
    Review(usize),
    Counter(usize),
    FirstArticle(usize),
    Acknowledgement(usize),
    HeldReport(usize),
    Decision(BookingId),
    Slot(BookingId),
    Material(BookingId),
    ShortDelivery,
    Timeline,
    Fair(fair::FairTimeout),
    Basic(legacy::BasicTimeout),
}

impl State {
    pub(crate) fn expire_travellers(&mut self) {
        let due = self.fulfilment.timeouts.keys().take_while(|(at, _)| *at <= self.now).take(EXPIRED_MAX);
        for id in due.map(|(_, id)| *id).collect::<Vec<_>>() {
            self.edit_traveller(id, State::expire);
        }
    }

    /// When a traveller next needs a tick; 0 for never.
    pub(super) fn next_timeout(&self, t: &Traveller) -> i64 {
        self.timeouts(t).iter().map(|(at, _)| *at).min().unwrap_or(0)
    }

    pub(super) fn expire(&mut self, t: &mut Traveller) {
        // An outcome can remove other timeouts. Those that it adds wait for the next tick.
        for _ in 0..self.timeouts(t).len() {
            let due =
                self.timeouts(t).into_iter().filter(|(at, _)| *at <= self.now).min_by_key(|(at, _)| *at);
            if due.is_none_or(|(_, timeout)| self.time_out(t, timeout).is_err()) {
                return;
            }
        }
    }

    /// When silence accepts a short delivery; 0 while parts await inspection.
    pub(super) fn short_delivery_by(&self, t: &Traveller, whole: Whole<'_>) -> i64 {
        let accepted = || {
            whole
                .current()
                .map(|lot| t.lots.get(usize::from(lot.id.lot())).map_or(0, |tracked| tracked.accepted_at))
        };
        let last = accepted().chain(t.rejections.iter().map(|rejection| rejection.answer_by)).max();
        last.filter(|_| accepted().all(|at| at != 0)).map_or(0, |at| {
            match self.applies(BookingRule::BuyerWorkingTime, t.booking) {
                true => {
                    self.buyer_deadline(t, at, self.working_share_s(self.fulfilment_rules().acceptance_s))
                }
                false => at + i64::from(self.fulfilment_rules().acceptance_s),
            }
        })
    }

    fn timeouts(&self, t: &Traveller) -> Vec<(i64, Timeout)> {
        let (rules, lots, mut all) = (self.fulfilment_rules(), self.lots(&t.booking), Vec::new());
        let mut add =
            |applies: bool, at: i64, timeout| all.extend((applies && at != 0).then_some((at, timeout)));
        for (j, job) in t.jobs.iter().enumerate() {
            add(job.stage == JobStage::Provisional, job.offer_at, Timeout::Offer(j));
            add(job.stage == JobStage::Offered && job.counter.is_none(), job.review_by, Timeout::Review(j));
            add(true, job.counter.as_ref().map_or(0, |counter| counter.answer_by), Timeout::Counter(j));
            add(
                job.is_current() && job.first_article == Some(FirstArticle::Submitted),
                job.first_article_by,
                Timeout::FirstArticle(j),
            );
            add(true, job.acknowledge_by, Timeout::Acknowledgement(j));
        }

        let regime = self.regime(t.booking);
        match regime {
            Regime::Current | Regime::FairOnly => {
                for (at, timeout) in self.fair_timeouts(t, &lots) {
                    add(true, at, Timeout::Fair(timeout));
                }
            }
            Regime::LinesOnly | Regime::Basic => {
                for (at, timeout) in self.basic_timeouts(t, &lots) {
                    add(true, at, Timeout::Basic(timeout));
                }
            }
        }

        for (h, held) in t.held.iter().enumerate() {
            add(true, held.decide_by, Timeout::HeldReport(h));
        }
        for (lot, tracked) in lots.iter().zip(&t.lots) {
            add(true, State::slot_closes_at(lot, tracked), Timeout::Slot(lot.id));
            add(!lot.order.is_slot(), tracked.decide_by, Timeout::Decision(lot.id));
            let due = match regime {
                Regime::Current | Regime::FairOnly => {
                    t.job_of(lot.id, 0).and_then(|job| self.missing_from(t, lot, job))
                }
                Regime::LinesOnly | Regime::Basic => {
                    let acceptance = Timeout::Basic(legacy::BasicTimeout::Acceptance(lot.id));
                    add(tracked.accepted_at == 0, tracked.accept_by, acceptance);
                    self.material_due(t, lot)
                }
            };

            // Silence proves nothing unless the buyer was asked to report the sending, and the plant can report a start.
            let is_unsent = buyer_sends(&lot.order) && t.last_sent(lot.id).is_none() && t.held.is_empty();
            if let Some(due) = due.filter(|_| is_unsent && self.silent_since(&lot.steps[0]).is_none()) {
                add(true, self.buyer_deadline(t, due, rules.answer_s), Timeout::Material(lot.id));
            }
        }
        if let Some(whole) = Whole::of(&lots).filter(|_| lots.iter().all(|lot| !lot.is_open())) {
            add(whole.shortfall().is_ok(), self.short_delivery_by(t, whole), Timeout::ShortDelivery);
            add(
                t.todos.is_empty(),
                t.timeline.last().map_or(0, |last| last.at + i64::from(rules.timeline_keep_s)),
                Timeout::Timeline,
            );
        }
        all
    }

    fn time_out(&mut self, t: &mut Traveller, timeout: Timeout) -> Result<(), Refusal> {
        let (first, operator) = (t.timeline.len(), Caller { role: Role::Operator, id: t.buyer.clone() });
        match timeout {
            Timeout::Offer(j) => self.offer(t, j),
            Timeout::Review(j) => self.give_up(t, j, EndCause::Unanswered),
            Timeout::Counter(j) => self.refuse_counter(t, j),
            Timeout::FirstArticle(j) => {
                t.jobs[j].first_article = Some(FirstArticle::Approved);
                t.log(
                    self.now,
                    t.jobs[j].id,
                    msg!("event-first-article-approved", "The first article was approved"),
                );
            }
            Timeout::Acknowledgement(j) => t.jobs[j].acknowledge_by = 0,
            Timeout::HeldReport(h)
                if t.job(t.held[h].job).is_some_and(|job| {
                    job.is_current() && job.first_article.is_none_or(|state| state == FirstArticle::Approved)
                }) =>
            {
                self.settle_report(t, h)
            }
            Timeout::HeldReport(h) => self.discard_report(t, h),
            Timeout::Decision(id)
                if t.jobs.iter().filter(|job| job.lot == id && !job.is_current()).count()
                    < ENDED_BEFORE_GIVING_UP =>
            {
                let wait = Act::new(id, Action::Wait, t.lot_mut(id).id);
                self.decide_unplaced(t, id, &wait)?;
            }
            Timeout::Decision(id) => t.lot_mut(id).decide_by = 0,
            Timeout::Slot(id) => self.close_slot(&operator, id)?,
            Timeout::Material(id) => {
                self.miss_material(t, id)?;
                let is_untouched =
                    self.lots(&id).iter().all(|lot| !lot.is_open() || last_started(lot).is_none());
                if t.lot_mut(id).material_missed >= MATERIAL_MISSED_MAX && is_untouched {
                    self.cancel(&operator, &id, "")?;
                    self.lots(&id).iter().for_each(|lot| self.reconcile_jobs(t, lot));
                }
            }
            Timeout::ShortDelivery => {
                self.accept_short(&operator, &t.booking)?;
                t.log(
                    self.now,
                    t.lots[0].id,
                    msg!("event-short-accepted", "The short delivery was accepted"),
                );
            }
            Timeout::Timeline => t.timeline = Vec::new(),
            Timeout::Fair(timeout) => self.time_out_fairly(t, timeout)?,
            Timeout::Basic(timeout) => self.apply_basic_timeout(t, timeout)?,
        }
        if let Some(event) =
            t.timeline.get_mut(first).filter(|_| !matches!(timeout, Timeout::Offer(_) | Timeout::Review(_)))
        {
            Arc::make_mut(event).summary =
                msg!("event-timed-out", "No answer in time: {outcome}", outcome = event.summary).bare();
        }
        Ok(())
    }
}
