//! To-do lists. Each traveller stores its lines, and an index sorts them by company and urgency.

use super::*;

/// The lines about one subject.
pub(super) struct Lines<'a> {
    pub(super) all: &'a mut Vec<Todo>,
    pub(super) lot: BookingId,
    pub(super) subject: u32,
    pub(super) operation: u32,
    pub(super) plant: Option<&'a PlantId>,
}

impl Lines<'_> {
    pub(super) fn add(&mut self, account: &Account, kind: TodoKind, due: i64, is_waiting: bool) {
        let Lines { lot, subject, operation, plant, .. } = *self;
        let due = if due == 0 { LATEST } else { due };
        self.all.push(Todo {
            account: account.clone(),
            is_waiting,
            due,
            lot,
            kind,
            subject,
            operation,
            plant: plant.cloned(),
        });
    }

    /// A line for the party whose turn it is, and one for the party that waits for it.
    fn ask(&mut self, asked: &Account, waiting: &Account, kind: TodoKind, due: i64) {
        self.add(asked, kind, due, false);
        self.add(waiting, kind, due, true);
    }
}

impl State {
    /// A company's to-do list: its own turn first, then by time.
    pub fn todos<'a>(&'a self, account: &'a Account) -> impl Iterator<Item = &'a Todo> {
        let (lot, kind) = (BookingId::numbered(0), TodoKind::ReviewJob);
        let first = Todo {
            account: account.clone(),
            is_waiting: false,
            due: i64::MIN,
            lot,
            kind,
            subject: 0,
            operation: 0,
            plant: None,
        };
        self.fulfilment.todos.range(first..).take_while(move |todo| todo.account == *account)
    }

    pub(super) fn derive_todos(&self, t: &mut Traveller, whole: Whole<'_>) {
        let mut all = Vec::new();
        t.jobs.iter().for_each(|job| self.job_todos(t, job, &mut all));
        t.transfers
            .iter()
            .filter(|leg| leg.received_at == 0 && leg.ready_at != 0)
            .for_each(|leg| transfer_todos(t, leg, &mut all));
        self.lot_todos(t, whole, &mut all);
        self.fair_todos(t, &mut all);
        all.sort();
        let old = std::mem::replace(&mut t.todos, all);
        let has = |todos: &[Todo], kind, subject| {
            todos.iter().any(|todo| (todo.kind, todo.subject, todo.is_waiting) == (kind, subject, false))
        };
        for x in 0..t.transfers.len() {
            let leg = &t.transfers[x];
            if leg.sent_at == 0 && has(&t.todos, TodoKind::Send, leg.id) && !has(&old, TodoKind::Send, leg.id)
            {
                let (id, pieces, from, to) =
                    (leg.id, leg.pieces, self.stop_name(&leg.from), self.stop_name(&leg.to));
                t.log(
                    self.now,
                    id,
                    msg!(
                        "event-ready-to-send",
                        "{pieces} pieces are to be sent from {from} to {to}",
                        pieces,
                        from,
                        to
                    ),
                );
            }
        }

        if let Regime::LinesOnly | Regime::Basic = self.regime(t.booking) {
            self.log_resolved_disputes(t, &old);
        }
    }

    fn job_todos(&self, t: &Traveller, job: &Job, all: &mut Vec<Todo>) {
        let (buyer, member) = (t.account(), job.account());
        let mut lines = Lines { all, lot: job.lot, subject: job.id, operation: 0, plant: Some(&job.plant) };
        if job.acknowledge_by != 0 {
            let ended_at = job.acknowledge_by - i64::from(self.fulfilment_rules().timeline_keep_s);
            lines.add(&member, TodoKind::AcknowledgeEnd, ended_at, false);
        }
        match &job.counter {
            Some(counter) => lines.ask(&buyer, &member, TodoKind::AnswerCounter, counter.answer_by),
            None if job.stage == JobStage::Offered => {
                lines.ask(&member, &buyer, TodoKind::ReviewJob, job.review_by)
            }
            None => {}
        }
        if let Some(lot) =
            self.bookings().get(&job.lot).filter(|_| job.was_offered && job.stage < JobStage::Finished)
        {
            work_todos(t, job, lot, &mut lines);
        }
        for held in t.held.iter().filter(|held| held.job == job.id) {
            (lines.subject, lines.operation) = (held.id, held.operation);
            lines.add(&member, TodoKind::ConfirmReport, held.decide_by, !held.plant_may_confirm);
            if !held.plant_may_confirm {
                lines.ask(&buyer, &Account::Fee, TodoKind::ConfirmReport, held.decide_by);
            }
        }
        for rejection in t.rejections.iter().filter(|rejection| rejection.job == job.id) {
            lines.subject = rejection.id;
            let dispute = self.ledger.disputes().get(&(rejection.disputed_entry, buyer.clone()));
            if rejection.remedy.is_none() {
                lines.ask(&member, &buyer, TodoKind::AnswerRejection, rejection.answer_by);
            } else if dispute.is_some_and(|dispute| dispute.resolved_at.is_none()) {
                lines.ask(&Account::Fee, &buyer, TodoKind::ResolveDispute, 0);
                lines.add(&member, TodoKind::ResolveDispute, 0, true);
            }
        }
    }

    fn lot_todos(&self, t: &Traveller, whole: Whole<'_>, all: &mut Vec<Todo>) {
        let buyer = t.account();
        for (lot, tracked) in whole.lots.iter().zip(&t.lots) {
            let mut lines = Lines { all, lot: lot.id, subject: tracked.id, operation: 0, plant: None };
            if tracked.is_unplaced {
                lines.add(&buyer, TodoKind::DecideUnplaced, tracked.decide_by, tracked.decide_by == 0);
                lines.add(&Account::Fee, TodoKind::DecideUnplaced, tracked.decide_by, tracked.extra_fen == 0);
            }
            if tracked.accept_by != 0 && tracked.accepted_at == 0 {
                lines.add(&buyer, TodoKind::InspectParts, tracked.accept_by, false);
            }
            if lot.id == t.booking && !lot.is_open() && whole.shortfall().is_ok() {
                lines.add(&buyer, TodoKind::ResolveShort, self.short_delivery_by(t, whole), false);
            }
        }
    }
}

/// The lines of an offered job that has work left.
fn work_todos(t: &Traveller, job: &Job, lot: &Booking, lines: &mut Lines<'_>) {
    let (buyer, member) = (t.account(), job.account());
    let revision = t.revisions.last().filter(|revision| revision.number > job.drawing_revision);
    if let Some(revision) = revision {
        lines.ask(&member, &buyer, TodoKind::AcknowledgeDrawing, revision.at);
    }
    let next = job.operations.iter().map(|k| *k as usize).find(|k| !lot.steps[*k].is_finished());
    let Some(k) = next.filter(|_| job.stage >= JobStage::Accepted) else { return };
    let (start, end) = lot.steps[k].place.as_ref().map_or((0, 0), |place| (place.start, place.end));
    let is_blocked = revision.is_some()
        || !lot.steps[..k].iter().all(Step::is_finished)
        || t.held.iter().any(|held| held.job == job.id);
    let approval =
        job.first_article.filter(|state| *state != FirstArticle::Approved && k + 1 == lot.steps.len());
    lines.operation = k as u32;
    if job.first_article == Some(FirstArticle::Submitted) {
        lines.ask(&buyer, &member, TodoKind::ApproveFirstArticle, job.first_article_by);
    }
    if lot.steps[k].is_planned() {
        // An operation that a later one has overtaken is never rescheduled, and still needs its report.
        let awaits_plan = start == 0 && last_started(lot) < Some(k as u32);
        return lines.add(&member, TodoKind::Start, start, is_blocked || awaits_plan);
    }
    if approval == Some(FirstArticle::Required) {
        lines.add(&member, TodoKind::SubmitFirstArticle, start, false);
    }
    lines.add(&member, TodoKind::Finish, end, is_blocked || approval.is_some() || lot.order.is_slot());
}

/// A transfer that can leave is on both lists until it is received.
fn transfer_todos(t: &Traveller, leg: &Transfer, all: &mut Vec<Todo>) {
    let (sender, receiver, next) = (&leg.from.keeper, &leg.to.keeper, t.job_after(leg));
    let mut lines =
        Lines { all, lot: leg.lot, subject: leg.id, operation: 0, plant: leg.from.plant.as_ref() };
    if leg.sent_at == 0 {
        let is_first = !leg.is_on_route
            || t.route(leg.lot).find(|other| other.sent_at == 0).is_some_and(|first| first.id == leg.id);
        lines.add(
            sender,
            TodoKind::Send,
            leg.send_by,
            !is_first || next.is_some_and(|job| job.stage < JobStage::Accepted),
        );
    } else if sender != receiver {
        lines.add(sender, TodoKind::Receive, leg.due, true);
    }
    lines.plant = leg.to.plant.as_ref().or(lines.plant);
    if next.is_none_or(|job| job.was_offered) && (leg.sent_at != 0 || sender != receiver) {
        lines.add(
            receiver,
            TodoKind::Receive,
            leg.due,
            leg.sent_at == 0 && leg.arranged_by != Arranger::Receiver,
        );
    }
}
