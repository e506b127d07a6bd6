//! A booking's fulfilment as one party sees it.

use super::acceptance;
use super::outcomes::OutcomeView;
use crate::api::booked_times::{clear_steps, hidden_steps};
use crate::api::shop_floor::{assigned_steps, order_for_plant};
use crate::wire::{Mapped, booking as wire, narrow};
use millpool_alliance::agreement::{Line, LineKind};
use millpool_alliance::fulfilment::{
    Cargo, HeldReport, Job, JobStage, Party, Processor, Rejection, Stop, Subject, TimelineEvent, Todo,
    TodoKind, Transfer, Traveller,
};
use millpool_alliance::ledger::Account;
use millpool_alliance::lots::Whole;
use millpool_alliance::registry::Role;
use millpool_alliance::window::LATEST;
use millpool_alliance::{Booking, BookingId, Caller, State, Step, price};
use millpool_locales::{Locale, Translator};
use millpool_messages::Message;
use millpool_proto::v1;
use std::collections::BTreeSet;

/// Most lines of a purchase in one response.
const DELIVERY_LINES_MAX: usize = 1000;

/// A booking; None if the caller has no part in it.
pub(super) fn fulfilment(state: &State, caller: &Caller, id: BookingId) -> Option<v1::Fulfilment> {
    let lots = state.lots(&id.whole());
    let (whole, is_plant) = (Whole::of(&lots)?, caller.role == Role::Member);
    let shown = match state.traveller(id) {
        Some(_) => View::of(state, caller, id)?.whole(),
        None => {
            let jobs: Vec<_> = lots.iter().flat_map(|lot| untracked_jobs(state, caller, lot)).collect();
            let takes_part = if is_plant {
                !jobs.is_empty()
            } else {
                caller.role != Role::Buyer || caller.id == whole.first.buyer
            };
            takes_part.then(|| v1::Fulfilment { jobs, ..Default::default() })?
        }
    };
    let order = whole.order();
    let mut shown_order =
        if is_plant { order_for_plant(state, caller, id, &order) } else { wire::order(&order) };
    if !is_plant {
        clear_steps(&mut shown_order, &hidden_steps(state, caller, whole.first));
    }

    let purchase_number =
        if shown_order.reference.is_empty() { "" } else { state.purchase_number(whole.first) };

    let unread = state.unread().from((id.whole(), 0)).take_while(|(key, _)| key.0 == id.whole());
    Some(v1::Fulfilment {
        unread: unread.filter_map(|(_, it)| super::inbox::shown(state, caller, it)).collect(),
        booking_id: whole.first.id.to_string(),
        order: Some(shown_order),
        purchase_number: purchase_number.to_owned(),
        status: wire::status(whole.status()).into(),
        promised_by_s: state.promised_by(whole),
        stage: state.order_stage(id).map_or(0, |stage| stage.wire()),
        price_fen: if is_plant { 0 } else { agreed_fen(state, whole) },
        price_lines: wire::price_lines(
            agreed_lines(state, id).filter(|_| !is_plant && state.viewer().sees_money()),
            |line| line.most_fen,
        ),
        allows_fixed_price: true,
        ..shown
    })
}

/// The lines of the maximum price, and the one-off costs that an earlier release put on top of it.
fn agreed_lines(state: &State, id: BookingId) -> impl Iterator<Item = &Line> {
    let all = state.price_lines(id).into_iter().flat_map(|priced| &priced.lines);
    let one_offs = all.filter(|line| line.kind == LineKind::OneOff);

    state.promised_lines(id).filter(|line| line.kind != LineKind::OneOff).chain(one_offs)
}

/// Their sum. A bill that was final before format 21 can have no lines, and then its jobs have the one-off costs.
fn agreed_fen(state: &State, whole: Whole<'_>) -> i64 {
    let id = whole.first.id;
    if state.price_lines(id).is_some() {
        return agreed_lines(state, id).map(|line| line.most_fen).sum();
    }

    let jobs = state.traveller(id).into_iter().flat_map(|t| &t.jobs);
    let one_offs = jobs.map(|job| if job.is_current() { job.one_off_fen } else { job.one_off_charged_fen });
    state.maximum_fen(whole) + one_offs.sum::<i64>()
}

/// The finished parts of a booking's purchase. A plant sees only the orders whose buyer it knows.
pub(super) fn purchase(state: &State, caller: &Caller, id: BookingId) -> Vec<v1::DeliveryLine> {
    let known = |id| View::of(state, caller, id).filter(|view| view.party.knows_buyer(view.t));
    let Some(own) = known(id) else { return Vec::new() };

    let first = own.first;
    let orders = state.bookings_by_purchase(&first.order);
    let others =
        orders.filter(|it| it.buyer == first.buyer && it.id != first.id).filter_map(|it| known(it.id));

    [own].into_iter().chain(others).flat_map(|view| view.delivery_lines()).take(DELIVERY_LINES_MAX).collect()
}

/// The caller's jobs of a lot without a traveller, from its plan: a hold, or a booking that an earlier release has closed.
pub(super) fn untracked_jobs(state: &State, caller: &Caller, lot: &Booking) -> Vec<v1::PlantJob> {
    let plant = |k: usize| {
        state.plants().get(&state.stations().get(&lot.steps[k].place.as_ref()?.machine)?.machine.plant)
    };
    let own: Vec<usize> = match caller.role {
        Role::Buyer => (0..lot.steps.len()).collect(),
        _ => assigned_steps(state, caller, lot).collect(),
    };
    let shown = |run: &[usize]| {
        let (plant, steps) = (plant(run[0])?, &lot.steps[run[0]..][..run.len()]);
        let stage = match steps.iter().all(Step::is_planned) {
            true => JobStage::Accepted,
            false if steps.iter().all(Step::is_finished) => JobStage::Finished,
            false => JobStage::Running,
        };
        let operations: Vec<u32> = run.iter().map(|k| *k as u32).collect();
        let pay_fen = operations
            .iter()
            .filter_map(|k| state.work(lot.id, *k))
            .map(|work| work.machining.quoted_fen)
            .sum();
        let job = Job {
            operations,
            stage,
            pay_fen,
            ..Job::new(0, lot.id, plant.id.clone(), plant.member.clone(), 0)
        };
        Some(plant_job(state, caller, lot, &job, true, caller.role != Role::Buyer))
    };
    own.chunk_by(|a, b| a + 1 == *b && plant(*a) == plant(*b)).filter_map(shown).collect()
}

fn plant_job(
    state: &State,
    caller: &Caller,
    lot: &Booking,
    job: &Job,
    knows_buyer: bool,
    sees_pay: bool,
) -> v1::PlantJob {
    let known = |text: &str| if knows_buyer { text.to_owned() } else { String::new() };
    // After a job has ended, its operations may be a competitor's.
    let operations = || job.operations.iter().copied().filter(|_| job.is_current());
    let machine = |k: u32| {
        let placed = lot.steps.get(k as usize)?.place.as_ref().map(|place| &place.machine);
        let id = placed.or_else(|| Some(&state.work(lot.id, k)?.rates.as_ref()?.owner.machine))?;
        Some(&state.stations().get(id)?.machine)
    };
    let assignment = |operation: u32| {
        wire::lot_assignment(state, lot, operation as usize).or_else(|| {
            Some(v1::Assignment {
                operation,
                machine_id: machine(operation)?.id.to_string(),
                plant_id: job.plant.to_string(),
                ..Default::default()
            })
        })
    };
    let hidden = hidden_steps(state, caller, lot);
    let shows_times = |k: &u32| !hidden.contains(&(*k as usize));
    let work_s = |k: u32| {
        Some(price::reckon(lot.order.route.get(k as usize)?, lot.order.quantity, machine(k)?).work_s)
    };
    let route = wire::order(&lot.order).route;
    let times = |operation: u32| {
        Some(v1::OperationTimes {
            operation,
            setup_s: route.get(operation as usize)?.setup_s,
            run_ms_per_piece: narrow(lot.order.route[operation as usize].piece_ms()),
        })
    };
    let sees_money = state.viewer().sees_money();
    let pay_fen = if sees_pay && sees_money { job.pay_fen } else { 0 };
    let supplies = Some(lot.order.supplies_of(&job.operations)).filter(|it| it.any() && job.is_current());
    let agreed = operations().map(|k| state.agreed_supplies(lot, k as usize));
    let fixed_fen: i64 = operations().filter_map(|k| state.fixed_fen(lot, k as usize, &job.plant)).sum();
    let proposed_fen = state.proposed_fen_per_piece(lot.id, job.id).unwrap_or(0);
    let counter = job.counter.as_ref().filter(|_| sees_money).map(|counter| {
        let mut shown = v1::Counter { fen_per_piece: proposed_fen, ..counter.wire() };
        shown.times.retain(|times| shows_times(&times.operation));
        shown
    });

    v1::PlantJob {
        pay_lines: wire::price_lines(
            state.job_lines(job).filter(|_| pay_fen > 0 && job.is_current()),
            |line| line.pay_fen,
        ),
        fen_per_piece: if sees_money { fixed_fen / lot.order.quantity } else { 0 },
        supplies: supplies.wire(),
        supply_amounts: (supplies.is_some() && pay_fen > 0).then(|| wire::supply_amounts(agreed)),
        id: job.id,
        booking_id: job.lot.to_string(),
        plant_id: job.plant.to_string(),
        plant_name: state.plant_name(&job.plant),
        member_id: job.member.to_string(),
        member_name: state.company_name(&job.account()),
        stage: job.stage.wire(),
        operations: job.operations.clone(),
        assignments: operations().filter_map(assignment).collect(),
        quantity: narrow(lot.order.quantity),
        pieces_arriving: narrow(lot.pieces_for(job.first())),
        work_s: operations().filter(shows_times).filter_map(work_s).sum(),
        pay_fen,
        net_pay_fen: lot.net_pay_fen(pay_fen),
        offer_at_s: job.offer_at,
        free_decline_until_s: job.review_by,
        was_offered: job.was_offered,
        counter,
        first_article: job.first_article.wire(),
        drawing_revision: job.drawing_revision,
        end_cause: job.end_cause.wire(),
        buyer_name: known(&state.company_name(&Account::Buyer(lot.buyer.clone()))),
        reference: known(&lot.order.reference),
        part: known(part(lot)),
        material: lot.order.material.clone(),
        slot: lot.order.slot().map(|slot| slot.wire()),
        actions: Vec::new(),
        times: operations().filter(shows_times).filter_map(times).collect(),
        is_remake: lot.is_remake,
        promised_by_s: lot.promise.by,
        finish_by_s: operations().next_back().and_then(|k| state.lead_time_end(lot, k)).unwrap_or(0),
        pieces_late: state.traveller(job.lot).map_or(0, |t| state.pieces_late(t, job)),
        pieces_held: state.pieces_held(job),
        review_note: crate::api::indication::review_note(state, lot, job),
        ..Default::default()
    }
}

fn part(lot: &Booking) -> &str {
    lot.order.details.as_ref().map_or("", |details| &details.part)
}

pub(in crate::api) fn states_amount(message: &Message) -> bool {
    message.args().any(|(name, _)| name.ends_with("fen"))
}

pub(in crate::api) fn english(message: &Message) -> String {
    Translator::of(Locale::English).text(message)
}

/// A traveller and the party that reads it.
pub(in crate::api) struct View<'a> {
    state: &'a State,
    caller: Caller,
    t: &'a Traveller,
    first: &'a Booking,
    party: Party,
}

impl<'a> View<'a> {
    pub(in crate::api) fn of(state: &'a State, caller: &Caller, id: BookingId) -> Option<Self> {
        let t = state.traveller(id)?;
        let first = state.bookings().get(&t.booking)?;
        let party = state.party(caller, t)?;

        Some(View { state, caller: caller.clone(), t, first, party })
    }

    fn sees(&self, subject: u32) -> bool {
        self.party.sees(self.t, subject)
    }

    fn actions(&self, subject: u32) -> Vec<i32> {
        self.state.actions(self.t, &self.party, subject).wire()
    }

    fn outcome_record(&self) -> Option<OutcomeView<'_>> {
        let View { state, t, party, .. } = self;
        Some(OutcomeView { state, t, outcome: state.outcome_record(t.booking)?, party })
    }

    fn disagreement(&self, subject: u32) -> Option<v1::Disagreement> {
        self.outcome_record()?.disagreement(subject)
    }

    /// The jobs that the party sees.
    pub(super) fn jobs(&self) -> impl Iterator<Item = &'a Job> {
        self.t.jobs.iter().filter(|job| self.sees(job.id))
    }

    /// All but the booking's own fields.
    fn whole(&self) -> v1::Fulfilment {
        let View { state, t, party, .. } = self;
        let mut jobs: Vec<&Job> = self.jobs().collect();
        jobs.sort_by_key(|job| (job.lot, job.first(), job.id));
        let mut transfers: Vec<&Transfer> = t.transfers.iter().filter(|leg| self.sees(leg.id)).collect();
        transfers.sort_by_key(|leg| leg.lot);
        let readers = t
            .readers
            .iter()
            .filter(|reader| party.sees_all() || party.account.id() == reader.member.as_str());
        let readers = readers.map(|reader| v1::DrawingReader {
            plant_id: reader.plant.to_string(),
            plant_name: state.plant_name(&reader.plant),
            member_name: state.company_name(&Account::Member(reader.member.clone())),
            drawing: reader.drawing.wire(),
            at_s: reader.at,
        });
        let outcome = self.outcome_record();
        let sees_drawings = party.sees_all() || party.job_with_drawings(t).is_some();
        v1::Fulfilment {
            is_tracked: true,
            has_fair_outcomes: true,
            waits: outcome.as_ref().map(OutcomeView::waits).unwrap_or_default(),
            delays: outcome.as_ref().map(OutcomeView::delays).unwrap_or_default(),
            claims: outcome.as_ref().map(OutcomeView::claims).unwrap_or_default(),
            movements: outcome.as_ref().map(OutcomeView::movements).unwrap_or_default(),
            jobs: jobs.into_iter().map(|job| self.job(job)).collect(),
            transfers: transfers.into_iter().map(|leg| self.transfer(leg)).collect(),
            lots: (0..t.lots.len() as u8).filter_map(|index| self.lot(t.booking.with_lot(index))).collect(),
            rejections: t
                .rejections
                .iter()
                .filter(|found| self.sees(found.id))
                .map(|found| self.rejection(found))
                .collect(),
            held_reports: t
                .held
                .iter()
                .filter(|held| self.sees(held.id))
                .map(|held| self.held_report(held))
                .collect(),
            drawing_revisions: if sees_drawings { t.revisions.wire() } else { Vec::new() },
            drawing_readers: readers.collect(),
            timeline: t
                .timeline
                .iter()
                .filter(|event| party.sees_event(event) && party.covers(t, event.subject))
                .filter(|event| state.viewer().sees_money() || !states_amount(&event.summary))
                .map(|event| self.event(event))
                .collect(),
            enquiry_messages: self.enquiry_messages(),
            todos: t
                .todos
                .iter()
                .filter(|todo| todo.account == party.account && todo.concerns(state.viewer()))
                .map(|todo| self.todo(todo))
                .collect(),
            ..Default::default()
        }
    }

    /// What the party has exchanged with the other side of its jobs before the booking.
    fn enquiry_messages(&self) -> Vec<v1::TimelineEvent> {
        let Some(answer) = self.first.order.booked_answer() else { return Vec::new() };
        let is_buyer = self.party.account == self.t.account();
        let own = self.jobs().filter(|job| is_buyer || job.account() == self.party.account);
        let plants: BTreeSet<_> = own.map(|job| &job.plant).collect();

        let mut messages: Vec<_> = plants
            .into_iter()
            .flat_map(|plant| self.state.enquiry_messages(&answer.enquiry, plant))
            .collect();
        messages.sort_by_key(|message| message.sent_at);

        let shown = messages.into_iter().map(|message| v1::TimelineEvent {
            at_s: message.sent_at,
            subject_id: self.jobs().find(|job| job.plant == message.plant).map_or(0, |job| job.id),
            author_name: match message.is_from_buyer {
                true => self.state.company_name(&self.t.account()),
                false => self.state.plant_name(&message.plant),
            },
            text: message.text.clone(),
            ..Default::default()
        });
        shown.collect()
    }

    /// When a line is due. A plant's stated lead time counts, if it is later than the plan.
    fn due(&self, todo: &Todo, lot: &Booking) -> i64 {
        let stated = match (todo.kind, self.t.subject(todo.subject)) {
            (TodoKind::Start, _) => self.state.latest_start(lot, todo.operation),
            (TodoKind::Finish, _) => self.state.lead_time_end(lot, todo.operation),
            (TodoKind::Send, Some(Subject::Transfer(x))) if self.t.transfers[x].is_on_route => {
                let previous = self.t.transfers[x].operation().checked_sub(1);
                previous.and_then(|k| self.state.lead_time_end(lot, k))
            }
            _ => None,
        };

        let planned = if todo.due == LATEST { 0 } else { todo.due };
        planned.max(stated.unwrap_or(0))
    }

    /// An amendment can drop the lot of an ended job.
    fn lot_or_first(&self, id: BookingId) -> &Booking {
        self.state.bookings().get(&id).map_or(self.first, |lot| lot)
    }

    pub(super) fn job(&self, job: &Job) -> v1::PlantJob {
        let shown = plant_job(
            self.state,
            &self.caller,
            self.lot_or_first(job.lot),
            job,
            self.party.knows_buyer(self.t),
            !self.party.account.is_buyer(),
        );
        // A member's share stands on its first job of the lot.
        let first = self
            .t
            .jobs
            .iter()
            .find(|other| other.lot == job.lot && other.member == job.member && other.is_current());
        let shows_cost = shown.pay_fen != 0 && first.is_some_and(|first| first.id == job.id);
        let own_cost_fen = if shows_cost {
            self.state.own_cost_fen(self.t, self.lot_or_first(job.lot), &job.account())
        } else {
            0
        };
        v1::PlantJob {
            actions: self.actions(job.id),
            disagreement: self.disagreement(job.id),
            own_cost_fen,
            acceptance: acceptance::of(self.t, job).into(),
            ..shown
        }
    }

    fn stop(&self, stop: &Stop) -> v1::Stop {
        let is_outside = !stop.outside_step.is_empty();
        let sender =
            self.t.transfers.iter().find(|leg| is_outside && leg.to == *stop).map_or(stop, |leg| &leg.from);
        let mut site = self.state.site(&stop.keeper, sender.plant.as_ref()).cloned().unwrap_or_default();
        if let Some(details) = self.first.order.details.as_ref().filter(|_| stop.keeper.is_buyer()) {
            if !details.delivery_address.is_empty() && details.delivery_address != site.address {
                (site.address, site.position) = (details.delivery_address.clone(), None);
            }
            if !(details.contact_name.is_empty() && details.contact_phone.is_empty()) {
                (site.contact_name, site.contact_phone) =
                    (details.contact_name.clone(), details.contact_phone.clone());
            }
        }
        let shown = v1::Stop {
            plant_id: stop.plant.wire(),
            is_outside,
            name: self.state.stop_name(stop),
            company_name: self.state.company_name(&stop.keeper),
            address: if is_outside { String::new() } else { site.address },
            contact_name: site.contact_name,
            contact_phone: site.contact_phone,
            position: site.position.filter(|_| !is_outside).wire(),
            processor_name: String::new(),
        };
        match self.state.outcome_record(self.t.booking).and_then(|outcome| outcome.processor(stop)).cloned() {
            Some(Processor { name: processor_name, address, contact_name, contact_phone }) => {
                v1::Stop { processor_name, address, contact_name, contact_phone, ..shown }
            }
            None => shown,
        }
    }

    fn transfer(&self, leg: &Transfer) -> v1::PartTransfer {
        v1::PartTransfer {
            id: leg.id,
            booking_id: leg.lot.to_string(),
            cargo: leg.cargo.wire(),
            from: Some(self.stop(&leg.from)),
            to: Some(self.stop(&leg.to)),
            pieces: leg.pieces,
            pieces_received: leg.pieces_received,
            send_by_s: leg.send_by,
            due_s: leg.due,
            sent_at_s: leg.sent_at,
            received_at_s: leg.received_at,
            is_implied: leg.is_receipt_implied,
            is_tentative: self.t.job_after(leg).is_some_and(|job| job.stage < JobStage::Accepted),
            arranged_by: leg.arranged_by.wire(),
            carrier: leg.carrier.clone(),
            tracking_number: leg.tracking_number.clone(),
            price_fen: if self.state.viewer().sees_money() { leg.price_fen } else { 0 },
            actions: self.actions(leg.id),
            disagreement: self.disagreement(leg.id),
        }
    }

    fn delivery_lines(&self) -> Vec<v1::DeliveryLine> {
        let line = |leg: &Transfer| {
            let lot = self.lot_or_first(leg.lot);
            v1::DeliveryLine {
                transfer: Some(self.transfer(leg)),
                lot: self.lot(leg.lot),
                part: part(lot).to_owned(),
                part_revision: lot
                    .order
                    .details
                    .as_ref()
                    .map(|it| it.part_revision.clone())
                    .unwrap_or_default(),
                material: lot.order.material.clone(),
                is_ready: leg.ready_at != 0,
                delivery_booking_id: self
                    .state
                    .delivery_payer(lot)
                    .map(|id| id.to_string())
                    .unwrap_or_default(),
            }
        };
        self.t
            .transfers
            .iter()
            .filter(|leg| leg.cargo == Cargo::Parts && self.sees(leg.id))
            .map(line)
            .collect()
    }

    fn lot(&self, id: BookingId) -> Option<v1::LotStatus> {
        let (lot, tracked) = (
            self.state.bookings().get(&id)?,
            self.t.lots.get(usize::from(id.lot())).filter(|lot| self.sees(lot.id))?,
        );
        let pieces = self.state.whereabouts(self.t, lot);
        Some(v1::LotStatus {
            id: tracked.id,
            booking_id: id.to_string(),
            quantity: narrow(lot.order.quantity),
            location: Some(self.stop(&pieces.location)),
            pieces_there: pieces.there,
            pieces_in_transit: pieces.in_transit,
            pieces_lost: pieces.lost,
            pieces_rejected: pieces.rejected,
            is_unplaced: tracked.is_unplaced,
            stand_in_extra_fen: tracked.extra_fen,
            accept_by_s: tracked.accept_by,
            accepted_at_s: tracked.accepted_at,
            actions: self.actions(tracked.id),
            allows_wanted_remedy: true,
            is_remake: lot.is_remake,
            promised_by_s: lot.promise.by,
        })
    }

    fn rejection(&self, rejection: &Rejection) -> v1::Rejection {
        v1::Rejection {
            id: rejection.id,
            job_id: rejection.job,
            pieces: rejection.pieces,
            reason: rejection.reason.clone(),
            answer_by_s: rejection.answer_by,
            remedy: rejection.remedy.wire(),
            disputed_entry_id: rejection.disputed_entry,
            actions: self.actions(rejection.id),
            disagreement: self.disagreement(rejection.id),
            pieces_overruled: self.state.overruled(rejection),
            wanted_remedy: self
                .state
                .outcome_record(rejection.lot)
                .and_then(|it| it.wanted_remedy(rejection.id))
                .wire(),
            is_remake_owed: self.state.is_remake_owed(rejection),
        }
    }

    fn held_report(&self, held: &HeldReport) -> v1::HeldReport {
        v1::HeldReport {
            id: held.id,
            job_id: held.job,
            machine_id: held.event.machine.to_string(),
            operation: held.operation,
            at_s: held.event.at,
            doubt: english(&held.doubt),
            typed_doubt: held.doubt.wire(),
            actions: self.actions(held.id),
        }
    }

    fn event(&self, event: &TimelineEvent) -> v1::TimelineEvent {
        let outcome = self.state.outcome_record(self.t.booking);
        let taken = outcome.and_then(|it| it.steps.iter().find(|step| step.event == event.number));
        let summary = acceptance::summary(self.t, event);

        v1::TimelineEvent {
            number: event.number,
            at_s: event.at,
            subject_id: event.subject,
            action: taken.map_or(event.action.wire(), |step| step.action.wire()),
            author: event.author.wire(),
            author_name: event
                .author
                .as_ref()
                .map(|author| self.state.company_name(author))
                .unwrap_or_default(),
            summary: english(&summary),
            typed_summary: summary.wire(),
            text: event.text.clone(),
            files: event.files.wire(),
        }
    }

    pub(in crate::api) fn todo(&self, todo: &Todo) -> v1::Todo {
        let (t, lot) = (self.t, self.lot_or_first(todo.lot));
        let mut shown = v1::Todo {
            kind: self
                .outcome_record()
                .and_then(|outcome| outcome.todo_kind(todo))
                .map_or(todo.kind.wire(), Into::into),
            booking_id: todo.lot.to_string(),
            subject_id: todo.subject,
            is_waiting: todo.is_waiting,
            due_s: self.due(todo, lot),
            reference: t.reference.clone(),
            purchase_number: self.state.purchase_number(lot).to_owned(),
            part: part(lot).to_owned(),
            slot: lot.order.slot().map(|slot| slot.wire()),
            operation: todo.operation,
            drawing_revision: t.drawing_revision(),
            ..Default::default()
        };
        let job = |id| t.job(id).map(|job| self.job(job));
        match t.subject(todo.subject) {
            Some(Subject::Lot(id)) => shown.lot = self.lot(id),
            Some(Subject::Transfer(x)) => shown.transfer = Some(self.transfer(&t.transfers[x])),
            Some(Subject::Rejection(r)) => {
                (shown.rejection, shown.job) =
                    (Some(self.rejection(&t.rejections[r])), job(t.rejections[r].job))
            }
            Some(Subject::HeldReport(h)) => {
                (shown.held_report, shown.job) = (Some(self.held_report(&t.held[h])), job(t.held[h].job))
            }
            Some(Subject::Job(_)) | None => shown.job = job(todo.subject),
        }
        if matches!(todo.kind, TodoKind::Start | TodoKind::Finish) {
            let assignment = shown
                .job
                .iter()
                .flat_map(|job| &job.assignments)
                .find(|assignment| assignment.operation == todo.operation);
            shown.machine_id = assignment.map(|assignment| assignment.machine_id.clone()).unwrap_or_default();
            let late = shown.job.as_ref().map(|job| job.pieces_late).filter(|pieces| *pieces > 0);
            shown.pieces = late.unwrap_or_else(|| self.state.pieces_to_work(t, lot, todo.operation));
            let next = t.route(todo.lot).find(|leg| leg.operation() > todo.operation);
            shown.transfer = next.filter(|leg| self.sees(leg.id)).map(|leg| self.transfer(leg));
        }
        shown
    }
}
