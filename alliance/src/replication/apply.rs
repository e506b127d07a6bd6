//! Applying an entry: time passes, the command runs, and the other subjects follow what it has changed.

use crate::base::features::Feature;
use crate::base::refusal::{Refusal, text};
use crate::base::window::LATEST;
use crate::capacity::operating_rules::rules_are_fixed;
use crate::command::{Caller, Changes, Command, Entry, Outcome, Reply};
use crate::fulfilment::Fulfil;
use crate::ledger::Actor;
use crate::orders::retention::BOOKINGS_OVER_MAX;
use crate::replication::idempotency::{ANSWERS_MAX, Asked, REQUEST_ID_LENGTH_MAX};
use crate::state::State;

impl State {
    /// Applies one entry: all of it, or, if it is refused, only its time. The same entries in the
    /// same order give the same state on every node.
    pub fn apply(&mut self, revision: u64, entry: &Entry) -> Outcome {
        self.attempt(revision, entry).unwrap_or_else(|refusal| {
            self.enter(revision, entry.at);
            self.keep();
            Outcome { result: Err(refusal), revision, changes: std::mem::take(&mut self.changes) }
        })
    }

    /// [`State::apply`] for an entry that names the person or token behind its caller.
    /// No outcome depends on the actor.
    pub fn apply_by(&mut self, revision: u64, entry: &Entry, actor: Option<Actor>) -> Outcome {
        self.name_actor(actor);
        self.apply(revision, entry)
    }

    /// Applies one entry, or refuses it and changes nothing, not even the clock.
    pub fn attempt(&mut self, revision: u64, entry: &Entry) -> Result<Outcome, Refusal> {
        let found = self.savepoint();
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

    pub(crate) fn enter(&mut self, revision: u64, at: i64) {
        self.revision = revision;
        self.changes = Changes::default();
        self.pass_time(at);
        self.mark_bookings();
    }

    /// Advances the clock, which never goes back, and expires or purges whatever is due.
    fn pass_time(&mut self, at: i64) {
        let before = self.now;
        self.now = before.max(at.min(LATEST));
        self.forget_answers(ANSWERS_MAX);
        self.expire_holds();
        self.expire_sessions();
        self.expire_bills();
        self.forget_bookings(BOOKINGS_OVER_MAX);
        self.warn_of_ageing_tokens(before);
    }

    /// Runs an entry, unless it repeats a request. Returns the reply, and the revision at which it was first given.
    fn answer(&mut self, entry: &Entry) -> Result<(Reply, u64), Refusal> {
        let asked = entry.request.as_ref().map(|request| (Asked::of(&entry.caller, request), request));
        if let Some(first) = asked.as_ref().and_then(|(asked, request)| self.answer_to(asked, request)) {
            return first;
        }
        let known = self.bookings_given;
        self.begin_acting(entry);
        let reply = self.perform(entry)?;
        self.run_passes(entry, known)?;
        if let Some((asked, request)) = asked {
            self.remember(&entry.command, asked, request.fingerprint, reply.clone())?;
        }
        // Sealing follows every step that logs a record or can refuse the entry.
        self.seal_segments();
        Ok((reply, self.revision))
    }

    /// The passes after every command. They follow the rows that it has changed, so no rule has to call them. Passes 1, 2 and
    /// 7 to 11 also match on the command, so check them when you add one.
    ///
    /// Their order is part of the storage formats, because it decides the order of audit records and which refusal is given.
    /// Bookings numbered above `known` are new.
    fn run_passes(&mut self, entry: &Entry, known: u64) -> Result<(), Refusal> {
        let command = entry.command.base();
        // 1. Plan the rests of paused work, let pool work wait for running own steps, return slots to their time, and reprice
        // jobs on machines whose rates changed. Later passes use the new places and rates.
        if !command.is_choice() && !matches!(command, Command::OwnEdit(_)) {
            self.plan_rests(command);
        }
        self.finish_running_own_steps(&entry.command);
        self.return_slots();
        self.reprice_changed_rates(command);
        // 2. Open agreements and travellers, release held reports and follow outcome records. This precedes billing.
        self.open_agreement(command);
        self.prepare_travellers(command, known);
        // 3. Drop or pay the overtime of changed bookings. Dropping can displace work.
        self.reconcile_overtime();
        // 4. Post the difference between each changed booking and its bill, within the buyer's credit.
        self.settle_changes(known)?;
        // 5. Book a plant's answer and update part libraries. The credit check for a one-off cost needs the bill.
        self.reconcile_parts(known)?;
        // 6. Derive jobs, transfers, pay and to-do lines from the bookings, bills and enquiries.
        self.reconcile_travellers();
        // 7. Record agreements, and count promises and breakdowns. The bill has the rates, and says whether an amended promise
        // was already broken.
        self.record_agreements();
        self.record_promises(known);
        self.record_outages();
        self.record_confirmed_prices(known);
        // 8. Log who changed which rows, now that none of them changes again.
        self.log_changes(entry);
        // 9. Store feed and webhook events for the bookings' final status, and for a new token.
        self.feed_status_changes();
        self.warn_of_new_token(command);
        self.notify_changes(command);
        // 10. Retime own work around the final pool schedule, or refuse pool work for which it cannot give way.
        self.reconcile_own_work(&entry.command)?;
        // 11. Record what a disturbance or its repair has moved.
        self.record_aftermath(command, self.own_orders_saved(command));
        Ok(())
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
                self.extend_overdue_work();
                self.count_settled_own_time();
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
            Command::Report { plant, outbox, events, sources } => {
                self.report(&plant, &outbox, &events, &sources)
            }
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
            Command::OwnEdit(edit) => self.edit_own_work(caller, &edit),
            Command::PutHolidays(command) => self.put_holidays(caller, &command),
            Command::PutVatProfile(command) => self.put_vat_profile(caller, &command),
            Command::ExtendSlot(request) => self.extend_slot(caller, &request),
            Command::PolicyChange(_) if self.has(Feature::OneRuleSet) => Err(rules_are_fixed()),
            Command::PolicyChange(change) => self.change_policy(&change),
            Command::LendOvertime(lent) => self.lend_overtime(caller, &lent),
            Command::ChangePlan(change) => self.apply_plan_change(caller, &change),
            Command::PutPrices(prices) => self.put_prices(caller, &prices),
            Command::SavePlant(form) => self.save_plant(caller, &form),
            Command::EnquiryMessage(message) => self.send_enquiry_message(caller, &message),
            Command::MarkRead(read) => self.mark_read(caller, &read),
            Command::PutBidPrices(prices) => self.put_bid_prices(&prices),
            Command::Access(change) => self.change_access(*change),
            Command::RecordDemand(report) => self.record_demand(*report),
            Command::Warn(bookings) => self.warn(&bookings),
            Command::ReportManually { machine, what } => self.report_manually(caller, machine, what),
        }
    }

    fn fulfil(&mut self, caller: &Caller, command: Fulfil) -> Result<Reply, Refusal> {
        self.require(Feature::Fulfilment, "fulfilment")?;

        match command {
            Fulfil::Act(act, layout) => self.act(caller, &act, &layout)?,
            Fulfil::PutCompany(company) => self.put_company(caller, company)?,
            Fulfil::Report(report) => self.report_dated(caller, report)?,
            Fulfil::Unplaced(unplaced) => self.note_unplaced(&unplaced)?,
            Fulfil::Delivered(delivered) => self.note_delivered(&delivered)?,
            Fulfil::BookSlot(request) => return self.book_slot(caller, request),
            Fulfil::PutHourly(hourly) => self.put_hourly(caller, hourly)?,
        }
        Ok(Reply::Stored)
    }

    /// When something next changes by itself: a hold expires, a session ends, a step times out or is overdue, a booking is forgotten,
    /// or a company is warned of a token's expiry. Seconds since the Unix epoch.
    pub fn next_due(&self) -> Option<i64> {
        [
            self.next_expiry(),
            self.shopfloor.next_timeout(),
            self.next_overdue(),
            self.next_resumption(),
            self.next_forgetting(),
            self.fulfilment.next_timeout(),
            self.parts.next_timeout(),
            self.own.next_timeout(),
            self.next_token_warning(),
        ]
        .into_iter()
        .flatten()
        .min()
    }
}
