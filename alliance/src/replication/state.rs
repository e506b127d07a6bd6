//! The replicated state and its single entry point, [`State::apply`].

mod image;

pub use image::Image;

use crate::orders::booking::{Booking, Status, Step};
use crate::capacity::calendar::Calendar;
use crate::capacity::catalogue::Catalogue;
use crate::replication::command::{Caller, Changes, Command, Entry, Outcome, PlanFigures, Reply};
use crate::documents::{Document, DocumentKey};
use crate::replication::encoding::checksum;
use crate::replication::format::Format;
use crate::fulfilment;
use crate::base::id::{BookingId, MachineId, MemberId, OfferId, PlantId, PrincipalId, SessionId};
use crate::replication::idempotency::{ANSWERS_MAX, Answer, Asked, REQUEST_ID_LENGTH_MAX};
use crate::replication::injected::{Bug, planted};
use crate::learning::LearningTables;
use crate::ledger::Ledger;
use crate::schedule::line::Station;
use crate::notifications::{Cursor, Notification, Warning};
use crate::capacity::offer::Offer;
use crate::people::join::JoinTicket;
use crate::people::{Buyer, Person};
use crate::orders::price::{Carbon, Price, Trip, self};
use crate::base::refusal::{Refusal, text};
use crate::capacity::registry::{Machine, Member, Plant, Policy, Principal, Role};
use crate::shopfloor::remote::Session;
use crate::replication::restoration::Restoration;
use crate::orders::retention::{BOOKINGS_OVER_MAX, Over};
use crate::base::table::{Index, Table};
use crate::shopfloor::usage::{Counted, TallyKey, UsageTracker};
use crate::base::window::{LATEST, Window};
use std::sync::Arc;

/// Outboxes of a plant that are remembered, the one in use among them.
pub const OUTBOXES_MAX: usize = 8;

/// A plant's agent.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Agent {
    /// The plant.
    pub plant: PlantId,
    /// Its name.
    pub agent: String,
    /// Identity of its outbox.
    pub outbox: String,
    /// Highest event applied.
    pub applied_seq: u64,
    /// Outboxes that served the plant before and may come back, the latest last.
    pub earlier: Vec<Outbox>,
}

/// How far an outbox is applied.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Outbox {
    /// Its identity.
    pub id: String,
    /// Highest event applied.
    pub applied_seq: u64,
}

impl Agent {
    /// The plant's agent with another outbox, or the same. One that is remembered goes on where it was, so
    /// that nothing is applied twice after a spare has stood in.
    pub(crate) fn with_outbox(&self, agent: String, outbox: String) -> Agent {
        let mut earlier = self.earlier.clone();
        // One of which nothing is applied is the same as one that nobody has seen.
        if self.applied_seq > 0 {
            earlier.push(Outbox { id: self.outbox.clone(), applied_seq: self.applied_seq });
        }
        let known = earlier.iter().position(|o| o.id == outbox && !planted(Bug::OutboxForgotten));
        let applied_seq = known.map_or(0, |at| earlier.remove(at).applied_seq);
        earlier.drain(..earlier.len().saturating_sub(OUTBOXES_MAX - 1));
        Agent { plant: self.plant.clone(), agent, outbox, applied_seq, earlier }
    }
}

/// The last optimisation that was committed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Optimisation {
    /// Revision at which it was committed.
    pub committed_revision: u64,
    /// What the solver said.
    pub figures: PlanFigures,
    /// Operations moved.
    pub moved: u32,
    /// When, seconds since the Unix epoch.
    pub at: i64,
}

/// The state of the alliance. A clone is cheap: the maps are persistent.
#[derive(Clone, Default)]
pub struct State {
    pub(crate) format: Format,
    pub(crate) format_since: u64,
    pub(crate) restorations: Vec<Restoration>,
    pub(crate) now: i64,
    pub(crate) revision: u64,
    pub(crate) bookings_given: u64,
    pub(crate) plan_revision: u64,
    pub(crate) policy: Arc<Policy>,
    pub(crate) catalogue: Option<Arc<Catalogue>>,
    pub(crate) optimisation: Option<Optimisation>,
    pub(crate) members: Table<MemberId, Arc<Member>>,
    pub(crate) plants: Table<PlantId, Arc<Plant>>,
    pub(crate) stations: Table<MachineId, Arc<Station>>,
    pub(crate) offers: Table<OfferId, Arc<Offer>>,
    pub(crate) principals: Table<(Role, PrincipalId), Arc<Principal>>,
    pub(crate) bookings: Table<BookingId, Arc<Booking>>,
    pub(crate) agents: Table<PlantId, Arc<Agent>>,
    pub(crate) answers: Table<Asked, Arc<Answer>>,
    pub(crate) sessions_given: u64,
    pub(crate) sessions: Table<SessionId, Arc<Session>>,
    pub(crate) accounts: Table<MachineId, Arc<UsageTracker>>,
    pub(crate) tallies: Table<TallyKey, Arc<Counted>>,
    pub(crate) silences: Table<PlantId, i64>,
    pub(crate) calendars: Table<PlantId, Arc<Calendar>>,
    pub(crate) people: Table<String, Arc<Person>>,
    pub(crate) buyers: Table<PrincipalId, Arc<Buyer>>,
    pub(crate) ledger: Ledger,
    pub(crate) join_tickets: Table<PlantId, JoinTicket>,
    pub(crate) notifications: Table<u64, Arc<Notification>>,
    pub(crate) cursors: Table<String, Cursor>,
    pub(crate) warnings: Table<BookingId, Warning>,
    pub(crate) documents: Table<DocumentKey, Arc<Document>>,
    pub(crate) fulfilment: fulfilment::Tables,
    pub(crate) parts: crate::parts::Tables,
    pub(crate) access: crate::people::Tables,
    pub(crate) learning: LearningTables,
    // Derived from the tables above, for quick answers; not hashed, not in snapshots.
    pub(crate) open: Index<BookingId>,
    pub(crate) over: Index<Over>,
    pub(crate) of_buyer: Index<(PrincipalId, BookingId)>,
    pub(crate) holds: Index<(i64, BookingId)>,
    pub(crate) begun: Index<(MachineId, BookingId, u32)>,
    pub(crate) answers_by_expiry: Index<(i64, u64, Asked)>,
    pub(crate) large_answers: Index<Caller, usize>,
    pub(crate) sessions_of: Index<(BookingId, SessionId)>,
    pub(crate) sessions_by_end: Index<(i64, SessionId)>,
    pub(crate) open_sessions: Index<MachineId, SessionId>,
    pub(crate) tokens: Index<[u8; 32], (Role, PrincipalId)>,
    pub(crate) credentials: Index<[u8; 32], String>,
    // What the entry being applied has changed so far.
    pub(crate) changes: Changes,
}

impl State {
    /// Applies one entry: the whole change, or none of it but that time passes. The same entries in the
    /// same order give the same state on every node.
    pub fn apply(&mut self, revision: u64, entry: &Entry) -> Outcome {
        self.attempt(revision, entry).unwrap_or_else(|refusal| {
            self.enter(revision, entry.at);
            self.keep();
            Outcome { result: Err(refusal), revision, changes: std::mem::take(&mut self.changes) }
        })
    }

    /// Applies one entry, or refuses it and leaves all as it was: not even time passes.
    pub fn attempt(&mut self, revision: u64, entry: &Entry) -> Result<Outcome, Refusal> {
        let found = self.figures();
        self.enter(revision, entry.at);
        match self.answer(entry) {
            Ok((reply, revision)) => {
                self.keep();
                Ok(Outcome { result: Ok(reply), revision, changes: std::mem::take(&mut self.changes) })
            }
            Err(refusal) => {
                self.undo(found);
                Err(refusal)
            }
        }
    }

    fn enter(&mut self, revision: u64, at: i64) {
        self.revision = revision;
        self.changes = Changes::default();
        self.pass_time(at);
        // What an entry does to a booking is held against what it was by then.
        self.bookings.mark();
    }

    /// Does what an entry asks, unless it is done. Answers with the revision at which it was.
    fn answer(&mut self, entry: &Entry) -> Result<(Reply, u64), Refusal> {
        let asked = entry.request.as_ref().map(|request| (Asked::of(&entry.caller, request), request));
        if let Some(first) = asked.as_ref().and_then(|(asked, request)| self.answer_to(asked, request)) {
            return first;
        }
        let known = self.bookings_given;
        self.begin_acting(entry);
        let reply = self.perform(entry)?;
        self.follow_rates(&entry.command);
        self.prepare_travellers(&entry.command, known);
        self.settle_changes(known)?;
        self.follow_parts(known)?;
        self.reconcile_travellers();
        self.record_promises(known);
        self.log_changes(entry);
        self.notify_changes(&entry.command);
        if let Some((asked, request)) = asked {
            self.remember(&entry.command, asked, request.fingerprint, reply.clone())?;
        }
        self.seal_segments();
        Ok((reply, self.revision))
    }

    fn perform(&mut self, entry: &Entry) -> Result<Reply, Refusal> {
        if let Some(request) = &entry.request {
            text("request_id", &request.id, 1, REQUEST_ID_LENGTH_MAX)?;
        }
        let caller = &entry.caller;
        match entry.command.clone() {
            Command::Tick => {
                self.expire_travellers();
                self.expire_enquiries();
                Ok(Reply::Done)
            }
            Command::Fulfil(command) => self.fulfil(caller, *command),
            Command::Parts(command) => self.change_parts(caller, *command),
            Command::PutMember { member, expected_revision } => self.put_member(member, expected_revision),
            Command::PutPlant { plant, expected_revision } => {
                self.put_plant(caller, plant, expected_revision)
            }
            Command::PutMachine { machine, expected_revision } => {
                self.put_machine(caller, machine, expected_revision)
            }
            Command::CreateOffer(offer) => self.create_offer(caller, offer),
            Command::Planning(command) => self.plan(caller, *command),
            Command::WithdrawOffer { offer, accept_disturbance } => {
                self.withdraw_offer(caller, &offer, accept_disturbance)
            }
            Command::PutPolicy { policy, expected_revision } => self.put_policy(policy, expected_revision),
            Command::PutCatalogue { catalogue, expected_revision } => {
                self.put_catalogue(&catalogue, expected_revision)
            }
            Command::PutPrincipal(principal) => self.grant_access(principal),
            Command::RevokePrincipal { role, id } => self.revoke_access(role, &id),
            Command::Book { buyer, order, terms, placement, hold_s } => {
                self.book(buyer, order, &terms, &placement, hold_s)
            }
            Command::Arrange { change, layout } => self.arrange(caller, &change, &layout),
            Command::AcceptShort { booking } => self.accept_short(caller, &booking),
            Command::Confirm { booking } => self.confirm(caller, &booking),
            Command::Cancel { booking, reason } => self.cancel(caller, &booking, &reason),
            Command::CommitPlan { kind, base_revision, moves, figures } => {
                self.commit_plan(kind, base_revision, &moves, figures)
            }
            Command::RaiseFormat { to } => self.raise_format(to),
            Command::AttachAgent { plant, agent, outbox } => self.attach_agent(plant, agent, outbox),
            Command::NoteSilence { plant, since } => self.note_silence(plant, since),
            Command::Report { plant, outbox, events } => self.report(&plant, &outbox, &events),
            Command::OpenSession { booking, operation } => self.open_session(caller, &booking, operation),
            Command::CloseSession { session, because } => self.close_session(caller, &session, &because),
            Command::Operate(asked) => self.operate(caller, &asked),
            Command::PutPerson(person) => self.put_person(*person),
            Command::RemovePerson(login) => self.remove_person(&login),
            Command::Billing(command) => self.bill(caller, *command),
            Command::PutBuyer(buyer) => self.put_buyer(buyer),
            Command::PutJoinTicket(ticket) => self.put_join_ticket(ticket),
            Command::Join { ticket, token } => self.join(&ticket, token),
            Command::SetWebhooks(names) => self.set_webhooks(&names),
            Command::AdvanceCursor(cursor) => self.advance_cursor(&cursor),
            Command::PutDocument(document) => self.put_document(document),
            Command::Access(change) => self.change_access(*change),
            Command::RecordDemand(report) => self.record_demand(*report),
            Command::Warn(bookings) => self.warn(&bookings),
            Command::ReportManually { machine, what } => self.report_manually(caller, machine, what),
        }
    }

    /// The alliance's clock, seconds since the Unix epoch.
    pub fn now(&self) -> i64 {
        self.now
    }

    /// Revision of the last entry.
    pub fn revision(&self) -> u64 {
        self.revision
    }

    /// Revision of the last change to the plan.
    pub fn plan_revision(&self) -> u64 {
        self.plan_revision
    }

    /// Hash of everything that is replicated. O(rows that have changed lately, a thousand of each kind at most).
    pub fn hash(&self) -> u64 {
        checksum(self)
    }

    /// The policy.
    pub fn policy(&self) -> &Policy {
        &self.policy
    }

    /// The last optimisation that was committed.
    pub fn optimisation(&self) -> Option<Optimisation> {
        self.optimisation
    }

    /// Members by id.
    pub fn members(&self) -> &Table<MemberId, Arc<Member>> {
        &self.members
    }

    /// Plants by id.
    pub fn plants(&self) -> &Table<PlantId, Arc<Plant>> {
        &self.plants
    }

    /// Machines with their lines by id.
    pub fn stations(&self) -> &Table<MachineId, Arc<Station>> {
        &self.stations
    }

    /// Offers by id.
    pub fn offers(&self) -> &Table<OfferId, Arc<Offer>> {
        &self.offers
    }

    /// Principals by role and id.
    pub fn principals(&self) -> &Table<(Role, PrincipalId), Arc<Principal>> {
        &self.principals
    }

    /// Bookings by id.
    pub fn bookings(&self) -> &Table<BookingId, Arc<Booking>> {
        &self.bookings
    }

    /// Agents by plant.
    pub fn agents(&self) -> &Table<PlantId, Arc<Agent>> {
        &self.agents
    }

    /// Bookings with work to come, by id.
    pub fn open_bookings(&self) -> impl Iterator<Item = &Arc<Booking>> {
        self.open.keys().filter_map(|id| self.bookings.get(id))
    }

    /// A buyer's bookings, by id, from `from` on.
    pub fn bookings_of(&self, buyer: &PrincipalId, from: BookingId) -> impl Iterator<Item = &Arc<Booking>> {
        let buyer = buyer.clone();
        self.of_buyer
            .range((buyer.clone(), from)..)
            .take_while(move |(of, _)| *of == buyer)
            .filter_map(|(_, id)| self.bookings.get(id))
    }

    /// When something next changes by itself: a hold expires, a session ends, a step times out, or a booking is forgotten.
    /// Seconds since the Unix epoch.
    pub fn next_due(&self) -> Option<i64> {
        let next_end = self.sessions_by_end.first().map(|(at, _)| *at);
        [
            self.next_expiry(),
            next_end,
            self.next_forgetting(),
            self.fulfilment.next_timeout(),
            self.parts.next_timeout(),
        ]
        .into_iter()
        .flatten()
        .min()
    }

    /// When the next hold expires, seconds since the Unix epoch: then the plan changes by itself.
    pub fn next_expiry(&self) -> Option<i64> {
        self.holds.first().map(|(at, _)| *at)
    }

    /// Who holds the token with this SHA-256, if it is good now.
    pub fn principal_of_token(&self, sha256: &[u8; 32], now: i64) -> Option<&Arc<Principal>> {
        let key = self.tokens.get(sha256)?;
        self.principals.get(key).filter(|p| !p.revoked && p.expires_at > now)
    }

    /// Moves the clock on, never back, expires what has expired, and forgets what is over for long.
    fn pass_time(&mut self, at: i64) {
        self.now = self.now.max(at.min(LATEST));
        self.forget_answers(ANSWERS_MAX);
        while let Some((expires_at, id)) = self.holds.first().cloned() {
            if expires_at > self.now || planted(Bug::HoldNeverExpires) {
                break;
            }
            self.holds.take(&(expires_at, id));
            self.release(&id, Status::Expired);
            self.ledger.forget(&id);
        }
        self.expire_sessions();
        self.expire_bills();
        self.forget_bookings(BOOKINGS_OVER_MAX);
    }

    /// Gives a booking's planned time back and closes it.
    pub(crate) fn release(&mut self, id: &BookingId, status: Status) {
        let Some(booking) = self.bookings.get(id) else { return };
        let mut booking = Booking::clone(booking);
        for (k, step) in booking.steps.iter_mut().enumerate().filter(|(_, step)| step.is_planned()) {
            if let Some(place) = step.place.take() {
                let settled = self.edit_station(&place.machine, |station| {
                    station.vacate(id, k as u32);
                    station.recompute()
                });
                self.sync(&place.machine, settled.unwrap_or_default().changed);
            }
        }
        booking.status = status;
        booking.hold_expires_at = 0;
        self.put_booking(booking);
    }

    pub(crate) fn put_booking(&mut self, mut booking: Booking) {
        booking.revision = self.revision;
        let id = booking.id;
        let old = self.bookings.get(&id).cloned();
        // Amendments and remakes keep the terms of the first booking.
        booking.terms = match old.as_ref().or_else(|| self.bookings.get(&id.whole())) {
            Some(first) => first.terms.clone(),
            None => {
                Some(self.policy.commercial.terms).filter(|terms| *terms != Default::default()).map(Arc::new)
            }
        };
        if let Some(old) = &old {
            if old.is_open() && !booking.is_open() {
                booking.over_at = self.now;
            }
            self.note_plants(old, &mut booking);
        }
        self.index(old.as_deref(), &booking);
        let booking = Arc::new(booking);
        self.changes.bookings.insert(id, booking.clone());
        self.bookings.put(id, booking.clone());
        // Whoever follows a booking is shown all of its lots as of one revision.
        if booking.is_split {
            self.changes.bookings.extend(self.lots(&id).into_iter().map(|lot| (lot.id, lot)));
        }
        self.follow_sessions(&booking);
    }

    /// Puts a booking where it is looked for, and takes it from where it was.
    fn index(&mut self, old: Option<&Booking>, booking: &Booking) {
        let id = booking.id;
        let in_work = |b: &Booking| -> Vec<_> { b.in_work().map(|(on, k)| (on.clone(), id, k)).collect() };
        let (was, is) = (old.map(in_work).unwrap_or_default(), in_work(booking));
        if was != is {
            was.iter().for_each(|operation| self.begun.take(operation));
            is.into_iter().for_each(|operation| self.begun.add(operation));
        }
        let place = |b: &Booking| (b.hold_expires_at, Over::of(b));
        let (hold_expires_at, over) = place(booking);
        if let Some(was) = old.map(place) {
            // Most changes are of no account here.
            if was == (hold_expires_at, over.clone()) {
                return;
            }
            self.holds.take(&(was.0, id));
            was.1.iter().for_each(|over| self.over.take(over));
        }
        if hold_expires_at != 0 {
            self.holds.add((hold_expires_at, id));
        }
        match over {
            None => self.open.add(id),
            Some(over) => {
                self.open.take(&id);
                self.over.add(over);
            }
        }
        self.of_buyer.add((booking.buyer.clone(), id));
    }

    /// Every step that stands in another plant than before, or nowhere, remembers the plant that it left; and since when the
    /// other has it to do, which is never while it is held.
    fn note_plants(&self, old: &Booking, new: &mut Booking) {
        let plant = |step: &Step| {
            let station = self.stations.get(&step.place.as_ref()?.machine)?;
            Some(station.machine.plant.clone())
        };
        let is_held = new.status == Status::Held;
        let is_confirmed = old.status == Status::Held && !is_held;
        for (was, is) in old.steps.iter().zip(&mut new.steps) {
            if was.place == is.place && !is_confirmed {
                continue;
            }
            let (left, stands) = (plant(was), plant(is));
            let has_moved = left != stands;
            if has_moved || is_confirmed {
                is.listed_at = if stands.is_some() && !is_held { self.now } else { 0 };
                is.unlisted = None;
            }
            if let Some(left) = left.filter(|_| has_moved) {
                is.leave(&left);
            }
        }
        self.note_lists(old, new);
    }

    /// Every step that its plant's list lacks by now, or has again, remembers since when, or until when.
    fn note_lists(&self, old: &Booking, new: &mut Booking) {
        // What has a place, and what has begun, decides what is on the lists.
        let decides = |step: &Step| (step.place.is_some(), step.is_planned());
        let is_same = old.steps.iter().map(decides).eq(new.steps.iter().map(decides));
        if is_same && old.status == new.status {
            return;
        }
        for k in 0..new.steps.len() {
            let step = &new.steps[k];
            let is_lacking = step.listed_at != 0 && !new.is_listed(k as u32);
            // One that is cut off works from the list that it had: what was on that leaves it later, and nothing else can.
            let silent_since = self.silent_since(step);
            let has_it = silent_since.is_none_or(|since| step.was_listed(since));
            let from = silent_since.map_or(self.now, |since| self.now.max(since + 1));
            let lacked_before = step.unlisted.filter(|lacked| lacked.end == LATEST);
            let unlisted = match (is_lacking, lacked_before) {
                (true, None) if has_it => Some(Window::new(from, LATEST)),
                (false, Some(lacked)) => Some(Window::new(lacked.start, self.now)),
                _ => step.unlisted,
            };
            new.steps[k].unlisted = unlisted.filter(|unlisted| unlisted.start < unlisted.end);
        }
    }

    /// Edits a machine's line or windows, and marks the plan as changed.
    pub(crate) fn edit_station<R>(
        &mut self,
        id: &MachineId,
        edit: impl FnOnce(&mut Station) -> R,
    ) -> Option<R> {
        let (now, revision) = (self.now, self.revision);
        let station = Arc::make_mut(self.stations.get_mut(id)?);
        // Before the edit, so that an index which it answers with is one of the line as stored.
        station.prune(now);
        let result = edit(station);
        station.revision = revision;
        self.changes.machines.insert(id.clone());
        self.changes.plan = true;
        self.plan_revision = self.revision;
        Some(result)
    }

    pub(crate) fn booking(&self, id: &BookingId) -> Result<&Arc<Booking>, Refusal> {
        self.bookings.get(id).ok_or_else(|| Refusal::unknown_booking(id))
    }

    pub(crate) fn station(&self, id: &MachineId) -> Result<&Arc<Station>, Refusal> {
        self.stations.get(id).ok_or_else(|| Refusal::unknown("machine_id", id))
    }

    pub(crate) fn plant(&self, id: &PlantId) -> Result<&Arc<Plant>, Refusal> {
        self.plants.get(id).ok_or_else(|| Refusal::unknown("plant_id", id))
    }

    /// The trip of a part from one machine to another.
    pub fn trip(&self, from: &MachineId, to: &MachineId) -> Trip {
        let plant = |id: &MachineId| self.stations.get(id).and_then(|s| self.plants.get(&s.machine.plant));
        match (plant(from), plant(to)) {
            (Some(a), Some(b)) => price::trip(&self.policy.transport, a, b),
            _ => Trip::default(),
        }
    }

    /// Price and carbon of making `order` on these machines, one an operation.
    pub fn price(
        &self,
        order: &crate::orders::order::Order,
        machines: &[MachineId],
    ) -> Result<(Price, Carbon), Refusal> {
        let mut chain: Vec<(&Machine, &Plant)> = Vec::with_capacity(machines.len());
        for id in machines {
            let machine = &self.station(id)?.machine;
            chain.push((machine, self.plant(&machine.plant)?));
        }
        Ok(price::of_chain(&self.policy, order, &chain))
    }

    /// What would be promised for work that completes at `completes_at`: the fastest option promises its
    /// own completion with the policy's slack; others the due date where that is later. Never after the
    /// deadline or the terms.
    pub fn promise_by(
        &self,
        order: &crate::orders::order::Order,
        terms: &crate::orders::order::Terms,
        completes_at: i64,
    ) -> i64 {
        let soon = completes_at + self.policy.promise_slack_s;
        let by = match terms.objective {
            crate::orders::order::Objective::Fastest => soon,
            _ => soon.max(order.due),
        };
        [order.deadline, terms.promised_by].into_iter().flatten().fold(by, i64::min)
    }

    /// A machine's frozen stretch ends here: what starts sooner is not moved by optimisation. See [`State::is_frozen`].
    pub fn frozen_until(&self, station: &Station) -> i64 {
        self.now + self.policy.freeze_s.max(station.shortest_notice_s())
    }

    /// From here on new work may use all of a machine's time. See [`State::first_start`] for the time before.
    pub fn earliest_start(&self, station: &Station) -> i64 {
        (self.now + self.policy.lead_s).max(station.notice_ends(self.now))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::capacity::registry::MachineClass;
    use crate::scenes::build::*;

    #[test]
    fn what_a_booking_was_before_an_entry_is_what_it_was_after_time_had_passed() {
        let mut alliance = Alliance::mills(&["m1"]);
        let order = order(vec![operation(MachineClass::Mill, "a", 60)]);
        let held = alliance.hold(order, &[("m1", MONDAY + 8 * HOUR)], HOUR);
        let state = &mut alliance.state;
        state.enter(state.revision + 1, state.now + 2 * HOUR);
        let was = |state: &State| state.bookings.was(&held).map(|booking| booking.status);
        assert_eq!(was(state), Some(Status::Expired), "its expiry is not what the entry is about");
        state.release(&held, Status::Cancelled);
        assert_eq!(was(state), Some(Status::Expired));
        assert_eq!(state.bookings.get(&held).map(|booking| booking.status), Some(Status::Cancelled));
    }
}
