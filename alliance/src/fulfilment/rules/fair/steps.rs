//! The steps of the fair rules: who may take which, what it does, what silence does, and the lines that ask for it.

use super::super::access::{Denial, require};
use super::super::acts::Words;
use super::super::todos::Lines;
use super::shipments::counted;
use super::stopping::Excuse;
use super::*;
use crate::capacity::registry::Role;
use crate::fulfilment::TakenStep;
use crate::orders::arrange::Layout;

impl Act {
    /// The feature that has the step and its arguments.
    fn feature(&self) -> Feature {
        use Action::*;

        let is_later = matches!(self.action, ClaimDamages | BackdateSending | FinishRest)
            || self.damages_fen.is_some()
            || self.sent_at != 0
            || self.wanted.is_some();
        if is_later { Feature::Claims } else { Feature::FairOutcomes }
    }
}

impl State {
    pub(in crate::fulfilment::rules) fn permit_exception(
        &self,
        t: &Traveller,
        party: &Party,
        action: Action,
        (subject, id): (Subject, u32),
    ) -> Result<(), Denial> {
        use Action::*;
        require(matches!(party.role, Role::Buyer | Role::Member | Role::Operator), Denial::OtherParty)?;
        let outcome = self.outcome_record(t.booking).ok_or(Denial::Closed)?;
        require(!self.is_slot(&t.booking), Denial::OtherSubject)?;
        let lot = |id| self.bookings().get(&id).ok_or(Denial::Unknown);
        let is_open = match (subject, action) {
            (Subject::Transfer(_), CorrectCount | Concede | Rule) if fault(Fault::CountIsFinal) => false,
            (Subject::Lot(_) | Subject::HeldReport(_), Concede | Rule) => return Err(Denial::OtherSubject),
            (_, Concede) if outcome.open_claim(id).is_some() => {
                let is_side =
                    |claim: &PartyClaim| [&claim.claimant, &claim.respondent].contains(&&party.account);
                return require(outcome.open_claim(id).is_some_and(is_side), Denial::OtherParty);
            }
            (_, Concede) => match (outcome.open_disagreement(id), subject) {
                (Some(found), _) => {
                    require(
                        [&found.supplier, &found.objector].contains(&&party.account),
                        Denial::OtherParty,
                    )?;
                    true
                }
                (None, Subject::Rejection(r)) => {
                    party.acts_for(&t.account())?;
                    t.rejections[r].remedy.is_none()
                }
                _ => false,
            },
            (_, Rule) => {
                require(party.role == Role::Operator, Denial::OtherParty)?;
                self.is_rulable(t, subject, id)
                    || outcome.open_claim(id).is_some()
                    || self.correctable_claim(t.booking, id).is_some()
            }
            (_, ClaimDamages) => self.damages_sides(t, &party.account, id).is_some(),
            (Subject::Transfer(x), _) => return self.permit_on_transfer(t, party, action, &t.transfers[x]),
            (Subject::Job(j), StopJob) => {
                let (job, lot) = (&t.jobs[j], lot(t.jobs[j].lot)?);
                require(job.is_current(), Denial::Ended)?;
                let by_plant = party.acts_for(&job.account()).is_ok() && job.stage == JobStage::Running;
                by_plant && self.can_stop(lot, job)
                    || party.acts_for(&t.account()).is_ok()
                        && self.buyer_may_stop(lot, job)
                        && self.stop_by(lot, job) == 0
            }
            (Subject::Job(j), CorrectCount) => {
                party.acts_for(&t.jobs[j].account())?;
                self.may_claim(t, &t.jobs[j])
            }
            (Subject::Job(j), FinishRest) => {
                party.acts_for(&t.jobs[j].account())?;
                self.pieces_late(t, &t.jobs[j]) > 0
            }
            (Subject::Lot(id), DropRemake) => {
                party.acts_for(&t.account())?;
                let lot = lot(id)?;
                lot.is_remake && lot.is_open() && (last_started(lot).is_none() || lot.is_in_doubt(self.now))
            }
            (Subject::Rejection(r), RequestReturn) => {
                let rejection = &t.rejections[r];
                outcome.mark(id, MarkKind::Returned).is_none() && self.overruled(rejection) < rejection.pieces
            }
            _ => return Err(Denial::OtherSubject),
        };
        require(is_open, Denial::Closed)
    }

    fn permit_on_transfer(
        &self,
        t: &Traveller,
        party: &Party,
        action: Action,
        leg: &Transfer,
    ) -> Result<(), Denial> {
        let is_open = match action {
            Action::ReportNotReceived => {
                party.acts_for(&leg.to.keeper)?;
                let lot = self.bookings().get(&leg.lot).ok_or(Denial::Unknown)?;
                let is_due = || {
                    leg.ready_at != 0
                        && leg.cargo != Cargo::Material
                        && (1..=self.now).contains(&if leg.is_on_route {
                            self.sending_due(t, lot, leg)
                        } else {
                            leg.send_by
                        })
                };
                require(leg.sent_at != 0 || is_due(), Denial::TooEarly)?;
                (leg.received_at == 0 || leg.is_receipt_implied) && !self.is_receipt_proven(t, leg)
            }
            Action::CorrectCount => {
                party.acts_for(&leg.to.keeper).or(party.acts_for(&leg.from.keeper))?;
                require(leg.sent_at != 0, Denial::TooEarly)?;
                if corrects_receipt(party, leg) {
                    self.may_recount(t, leg)
                } else {
                    self.may_correct_sent(t, leg)
                }
            }
            Action::ReportLost => {
                party.acts_for(&leg.from.keeper)?;
                require(leg.ready_at != 0, Denial::TooEarly)?;
                leg.sent_at == 0 && !leg.from.is_buyer()
            }
            Action::BackdateSending => {
                party.acts_for(&leg.from.keeper)?;
                require(leg.sent_at != 0, Denial::TooEarly)?;
                self.backdating_sides(leg).is_some()
            }
            Action::NameProcessor => {
                let outside = [&leg.to, &leg.from].into_iter().find(|stop| !stop.outside_step.is_empty());
                party.acts_for(&outside.ok_or(Denial::OtherSubject)?.keeper)?;
                leg.received_at == 0
            }
            _ => return Err(Denial::OtherSubject),
        };
        require(is_open, Denial::Closed)
    }

    /// Whether the receiver can replace its count: lower it until a later step proves it, or raise it while pieces are missing.
    fn may_recount(&self, t: &Traveller, leg: &Transfer) -> bool {
        let can_change_bill = leg.is_on_route && self.ledger.bills().get(&t.booking).is_some();
        let is_short =
            leg.pieces_received < leg.pieces && (can_change_bill || self.leaving(leg) == leg.pieces);
        leg.received_at != 0 && (is_short || self.is_doubtable(t, leg)) && !fault(Fault::CountIsFinal)
    }

    /// Whether the sender can replace its count: until the receiver's count has confirmed it, or a loss is settled.
    fn may_correct_sent(&self, t: &Traveller, leg: &Transfer) -> bool {
        let is_past = self
            .bookings()
            .get(&leg.lot)
            .is_some_and(|lot| leg.is_on_route && stage_of(lot) > leg.operation());
        match self.record_of(leg.lot).disagreement(leg.id) {
            Some(found) => found.is_open() && (!is_past || leg.cargo == Cargo::Material),
            None => leg.received_at == 0 || leg.is_receipt_implied && self.is_doubtable(t, leg),
        }
    }

    /// Whether a normal step is permitted, where the fair rules differ; None where they do not.
    pub(in crate::fulfilment::rules) fn permit_fair(
        &self,
        t: &Traveller,
        party: &Party,
        action: Action,
        subject: Subject,
    ) -> Option<Result<(), Denial>> {
        let outcome = self.outcome_record(t.booking)?;
        let lot = |id| self.bookings().get(&id);
        let (account, is_open) = match (subject, action) {
            (Subject::Transfer(x), Action::Send) if self.is_unconfirmed(&t.transfers[x]) => {
                (t.account(), true)
            }
            // A second box, or the first after all.
            (Subject::Transfer(x), Action::Receive)
                if t.transfers[x].pieces_received < t.transfers[x].pieces
                    && t.transfers[x].received_at != 0 =>
            {
                (t.transfers[x].to.keeper.clone(), self.may_recount(t, &t.transfers[x]))
            }
            (Subject::Lot(id), Action::AcceptParts | Action::RejectParts)
                if lot(id)?.status == Status::Completed =>
            {
                (t.account(), self.inspectable(t, lot(id)?) > 0)
            }
            // The buyer has asked for the other remedy.
            (Subject::Rejection(r), _)
                if matches!(
                    (action, outcome.wanted_remedy(t.rejections[r].id)),
                    (Action::Remake, Some(Remedy::Credit)) | (Action::Credit, Some(Remedy::Remake))
                ) =>
            {
                (t.job(t.rejections[r].job)?.account(), false)
            }
            (Subject::Rejection(r), Action::Remake | Action::Credit | Action::Object)
                if t.rejections[r].remedy.is_some() =>
            {
                let id = t.rejections[r].id;
                let is_open = match action {
                    Action::Object => {
                        outcome.mark(id, MarkKind::CreditAssumed).is_some()
                            && !(self.applies(BookingRule::OwedRemakes, t.booking)
                                && self.has_begun_remake(t.rejections[r].lot))
                            && self.ledger.bills().get(&t.booking).is_some()
                    }
                    _ => outcome.open_disagreement(id).is_some(),
                };
                (t.job(t.rejections[r].job)?.account(), is_open)
            }
            (Subject::Job(j), _) if t.jobs[j].is_current() => {
                let (job, lot) = (&t.jobs[j], lot(t.jobs[j].lot)?);
                let is_open = match action {
                    Action::Object => {
                        outcome.mark(job.id, MarkKind::FirstArticleRejected).is_some()
                            && outcome.open_disagreement(job.id).is_none()
                    }
                    Action::ReportMaterialMissing => {
                        !lot.order.supplies_of(&job.operations).material
                            && self.missing_from(t, lot, job).is_some_and(|at| at <= self.now)
                    }
                    _ => return None,
                };
                (job.account(), is_open)
            }
            _ => return None,
        };
        Some(party.acts_for(&account).and_then(|()| require(is_open, Denial::Closed)))
    }

    /// From when a plant can report that it has nothing to start a job with.
    pub(in crate::fulfilment) fn missing_from(&self, t: &Traveller, lot: &Booking, job: &Job) -> Option<i64> {
        let k = job.first();
        let is_waiting = job.stage == JobStage::Accepted
            && job.counter.is_none()
            && stage_of(lot) == k
            && !is_running(lot);
        let start = lot.steps.get(k as usize).filter(|_| is_waiting)?.place.as_ref()?.start;
        let legs: Vec<&Transfer> = self.unsigned_for(t, job).map(|x| &t.transfers[x]).collect();
        let sent = legs
            .iter()
            .filter(|leg| leg.sent_at != 0)
            .map(|leg| self.arrival(leg).min(start.max(leg.sent_at)))
            .min();
        let is_disputed =
            t.route(lot.id).any(|leg| leg.is_in_stage(lot.id, k) && self.leaving(leg) > leg.arriving());
        let unsent =
            || legs.iter().filter(|_| !is_disputed).map(|leg| self.sending_due(t, lot, leg).max(start)).min();
        sent.or_else(unsent)
    }

    /// Applies a permitted, normal step.
    pub(in crate::fulfilment) fn take_fair_step(
        &mut self,
        t: &mut Traveller,
        subject: Subject,
        act: &Act,
        layout: &Layout,
    ) -> Result<(), Refusal> {
        match (subject, act.action) {
            (Subject::Transfer(x), Action::Send) => self.send_pieces(t, x, act),
            (Subject::Transfer(x), _) => {
                let pieces = if act.pieces == 0 { t.transfers[x].pieces } else { act.pieces };
                self.count_arrival(t, x, "pieces", pieces)
            }
            (Subject::Job(j), Action::ReportMaterialMissing) => self.miss_pieces(t, j),
            (Subject::Job(j), Action::Object) => {
                let job = &t.jobs[j];
                let (about, member) = ((job.id, job.lot, DisagreementKind::FirstArticle), job.account());
                self.disagree(t, about, (member, 1), (t.account(), 0));
                Ok(())
            }
            (Subject::Job(_), Action::SubmitFirstArticle) if act.files.is_empty() => {
                let accepted =
                    msg!("accepted-first-article-files", "at least one photo or report of the first article");
                Err(Refusal::of_field(Reason::InvalidField, "files", 0, accepted))
            }
            (Subject::Job(_), Action::SubmitFirstArticle) => {
                self.record_mut(t.booking).clear_mark(act.subject, MarkKind::FirstArticleRejected);
                self.take_step(t, subject, act)
            }
            (Subject::Job(_), Action::RejectFirstArticle) => {
                self.record_mut(t.booking).set_mark(act.subject, MarkKind::FirstArticleRejected, 0);
                self.take_step(t, subject, act)
            }
            (Subject::Lot(id), Action::AcceptParts) => self.accept_pieces(t, id, false),
            (Subject::Lot(id), Action::RejectParts) => self.reject_pieces(t, id, act),
            (Subject::Rejection(r), Action::Remake) => self.make_amends(t, r, Remedy::Remake, layout),
            (Subject::Rejection(r), Action::Credit) => self.make_amends(t, r, Remedy::Credit, layout),
            (Subject::Rejection(r), _) => self.object_to_rejection(t, r, act),
            _ => self.take_step(t, subject, act),
        }
    }

    /// The stop that declining a running job amounts to.
    pub(in crate::fulfilment::rules) fn as_stop(&self, act: &Act) -> Option<Act> {
        let t = self.fair_traveller(act.booking)?;
        let is_running = t.job(act.subject)?.stage == JobStage::Running;

        (act.action == Action::DeclineJob && is_running).then(|| Act {
            text: act.text.clone(),
            files: act.files.clone(),
            count: (act.pieces > 0).then_some(act.pieces),
            ..Act::new(act.booking, Action::StopJob, act.subject)
        })
    }

    pub(in crate::fulfilment::rules) fn take_exception(
        &mut self,
        caller: &Caller,
        act: &Act,
    ) -> Result<(), Refusal> {
        self.require(act.feature(), "this step")?;

        let words = Words { action: None, text: &act.text, files: &act.files };
        let permit = |state: &State, t: &Traveller, party: &Party, subject| {
            state.permit_exception(t, party, act.action, (subject, act.subject))
        };
        self.take(caller, (act.booking, act.subject), words, permit, |state, t, party, subject| {
            act.check_in(state.format)?;
            let first = t.timeline.len();
            state.apply_exception(t, party, subject, act)?;
            state.note_step(t, first, act.action);
            Ok(())
        })
    }

    /// Records the step behind the event at `index`, and forgets those whose events are gone.
    fn note_step(&mut self, t: &Traveller, index: usize, action: Action) {
        let Some(event) = t.timeline.get(index).filter(|_| self.has(Feature::NamedSteps)) else { return };

        let steps = &mut self.record_mut(t.booking).steps;
        steps.retain(|step| t.timeline.iter().any(|kept| kept.number == step.event));
        steps.push(TakenStep { event: event.number, action });
    }

    fn apply_exception(
        &mut self,
        t: &mut Traveller,
        party: &Party,
        subject: Subject,
        act: &Act,
    ) -> Result<(), Refusal> {
        if let Some(index) = self.answered_claim(act) {
            return self.answer_claim(t, index, &party.account, act);
        }

        match (subject, act.action) {
            (_, Action::ClaimDamages) => self.claim_damages(t, &party.account, act),
            (Subject::Transfer(x), Action::BackdateSending) => self.claim_sending(t, x, act),
            (Subject::Job(j), Action::FinishRest) => self.finish_rest(t, j, counted(act)?),
            (_, Action::Concede) => self.concede(t, &party.account, subject, act.subject),
            (_, Action::Rule) => self.rule(t, subject, act),
            (Subject::Transfer(x), Action::ReportNotReceived) => self.count_arrival(t, x, "count", 0),
            (Subject::Transfer(x), Action::ReportLost) => self.report_lost(t, x, counted(act)?),
            (Subject::Transfer(x), Action::NameProcessor) => self.name_processor(t, x, act),
            (Subject::Transfer(x), _) if corrects_receipt(party, &t.transfers[x]) => {
                self.count_arrival(t, x, "count", counted(act)?)
            }
            (Subject::Transfer(x), _) => self.correct_sent(t, x, counted(act)?),
            (Subject::Job(j), Action::CorrectCount) => self.claim_pieces(t, j, counted(act)?),
            (Subject::Job(j), _) if party.account.is_buyer() => self.stop_for_buyer(t, j, act.count),
            (Subject::Job(j), _) => self.stop_job(t, j, act.count, false),
            (Subject::Lot(id), _) => self.drop_remake(
                t,
                id,
                msg!("event-remake-dropped", "The buyer dropped the remake; its pieces stay credited"),
            ),
            (Subject::Rejection(r), _) => {
                self.request_return(t, r);
                Ok(())
            }
            (Subject::HeldReport(_), _) => Ok(()),
        }
    }

    /// Adds the lines that only the fair rules have, and holds back those that would waste work.
    pub(in crate::fulfilment) fn fair_todos(&self, t: &Traveller, all: &mut Vec<Todo>) {
        let Some(outcome) = self.outcome_record(t.booking).filter(|_| !self.is_slot(&t.booking)) else {
            return;
        };
        for found in outcome.disagreements.iter().filter(|found| found.is_open()) {
            all.retain(|todo| (todo.kind, todo.subject) != (TodoKind::ResolveDispute, found.subject));
            let is_unsent = found.kind == DisagreementKind::Unsent && !found.is_escalated;
            let asked = if found.kind == DisagreementKind::Count { &found.supplier } else { &found.objector };
            let mut lines = Lines { all, lot: found.lot, subject: found.subject, operation: 0, plant: None };
            if found.is_escalated || !is_unsent {
                lines.add(&Account::Fee, TodoKind::ResolveDispute, found.answer_by, !found.is_escalated);
            }
            for account in [&found.supplier, &found.objector] {
                lines.plant = party_claims::plant_in(t, found.subject, account);
                let kind = if found.kind == DisagreementKind::Unsent && account == asked {
                    TodoKind::Send
                } else {
                    TodoKind::ResolveDispute
                };
                lines.add(
                    account,
                    kind,
                    found.answer_by,
                    account != asked || found.is_escalated && kind != TodoKind::Send,
                );
            }
        }
        for job in t.jobs.iter().filter(|job| job.stage < JobStage::Finished) {
            let Some(lot) = self.bookings().get(&job.lot) else { continue };
            let mut lines =
                Lines { all, lot: job.lot, subject: job.id, operation: 0, plant: Some(&job.plant) };
            // The API shows these lines as a choice to stop.
            let stop_by = self.stop_by(lot, job);
            if stop_by != 0 {
                lines.add(&job.account(), TodoKind::DecideUnplaced, stop_by, false);
                lines.add(&t.account(), TodoKind::DecideUnplaced, stop_by, true);
                continue;
            }
            if job.counter.is_none() && self.buyer_may_stop(lot, job) {
                lines.add(&t.account(), TodoKind::DecideUnplaced, 0, false);
            }
            if let Some(excuse) = self.excuse(lot, job).filter(|_| self.can_stop(lot, job)) {
                lines.add(
                    &job.account(),
                    TodoKind::DecideUnplaced,
                    0,
                    excuse == Excuse::Breakdown && job.counter.is_some(),
                );
            }
        }
        self.claim_todos(t, all);
        self.rest_todos(t, all);
        self.remake_todos(t, all);
        for todo in all.iter_mut().filter(|todo| !todo.is_waiting) {
            self.adjust_todo(t, todo);
        }
    }

    fn adjust_todo(&self, t: &Traveller, todo: &mut Todo) -> Option<()> {
        let lot = self.bookings().get(&todo.lot)?;
        let record = self.record_of(lot.id).lot(lot.id)?;
        let lacks_plant = waiting::awaits_later_plant(t, lot);
        match (todo.kind, t.subject(todo.subject)?) {
            (TodoKind::Start, Subject::Job(j)) => {
                let plant = plant_stop(&t.jobs[j].plant, &t.jobs[j].member);
                let is_owed = todo.operation > 0 || self.must_send(t, lot);
                todo.is_waiting = lacks_plant || is_owed && self.held_at(t, lot, todo.operation, &plant) == 0;
            }
            (TodoKind::Send, Subject::Transfer(x))
                if t.transfers[x].is_on_route && t.transfers[x].sent_at == 0 =>
            {
                todo.is_waiting = lacks_plant && t.transfers[x].from.is_buyer();
            }
            (TodoKind::SubmitFirstArticle, _) => {
                todo.is_waiting = self.record_of(lot.id).open_disagreement(todo.subject).is_some();
                let (k, place) =
                    (todo.operation as usize, lot.steps[todo.operation as usize].place.as_ref()?);
                let first_s =
                    price::reckon(&lot.order.route[k], 1, &self.stations().get(&place.machine)?.machine)
                        .work_s;
                let approval_s =
                    lot.order.options.as_ref().map_or(0, |options| i64::from(options.first_article_s));
                todo.due = (place.start + place.changeover_s + first_s - approval_s)
                    .min(record.finish_by.max(place.start));
            }
            _ => {}
        }
        Some(())
    }
}

/// Whether a party's correction is of the receiver's count. An operator corrects that one once it exists.
fn corrects_receipt(party: &Party, leg: &Transfer) -> bool {
    let is_both = party.account == Account::Fee || leg.from.keeper == leg.to.keeper;
    if is_both { leg.received_at != 0 } else { party.account == leg.to.keeper }
}
