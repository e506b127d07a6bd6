//! Who changed what. After each entry, the rows that it has touched are compared with their old values, so no rule has to log
//! itself. A request of a kind that is not known here is logged by the name of its RPC.

mod facts;

use crate::base::features::Feature;
use crate::base::id::{BookingId, MachineId, PlantId, PrincipalId};
use crate::base::stored_text::dashed;
use crate::base::table::Table;
use crate::capacity::planning::Planning;
use crate::capacity::registry::Role;
use crate::command::{Caller, Command, Entry, Happening};
use crate::fulfilment::Fulfil;
use crate::ledger::*;
use crate::orders::arrange::Change;
use crate::parts::PartCommand;
use crate::people::Person;
use crate::state::State;
use facts::Facts;
use std::sync::Arc;

/// A row's id, its company and its values.
type Row = (String, Option<Account>, Facts);

#[derive(Default)]
struct Records(Vec<ChangeRecord>);

impl Records {
    /// Adds a stated price to the last record.
    fn add_price(&mut self, fen_per_piece: i64) {
        let Some(record) = self.0.last_mut() else { return };
        record.fields.extend(Facts::of("fen_per_piece", fen_per_piece).since(&Facts::default()));
    }

    fn push(
        &mut self,
        action: String,
        subject: String,
        readers: [Option<Account>; 2],
        fields: Vec<ChangedField>,
    ) {
        let mut record = ChangeRecord { action, subject, fields, ..ChangeRecord::default() };
        for reader in readers {
            match reader {
                Some(Account::Buyer(id)) => record.buyer = Some(id),
                Some(Account::Member(id)) => record.member = Some(id),
                _ => {}
            }
        }
        self.0.push(record);
    }

    fn step(&mut self, action: &str, subject: impl ToString, reader: Option<Account>, facts: Facts) {
        self.push(dashed(action), subject.to_string(), [reader, None], facts.since(&Facts::default()));
    }

    fn dispute(
        &mut self,
        action: &str,
        dispute: Option<&Arc<Dispute>>,
        facts: impl FnOnce(&Dispute) -> Facts,
    ) {
        if let Some(dispute) = dispute {
            let readers = [Some(dispute.account.clone()), dispute.respondent().cloned().map(Account::Member)];
            self.push(
                action.to_owned(),
                dispute.entry.id.to_string(),
                readers,
                facts(dispute).since(&Facts::default()),
            );
        }
    }

    fn row(&mut self, kind: &str, old: Option<Row>, new: Option<Row>) {
        let (verb, fields, (subject, company, _)) = match (old, new) {
            // Neither company reads the other's values.
            (Some(old), Some(new)) if old.1 != new.1 => {
                self.row(kind, Some(old), None);
                return self.row(kind, None, Some(new));
            }
            (Some(old), Some(new)) => ("changed", new.2.since(&old.2), new),
            (None, Some(new)) => ("added", new.2.since(&Facts::default()), new),
            (Some(old), None) => ("removed", Facts::default().since(&old.2), old),
            (None, None) => return,
        };
        if !fields.is_empty() {
            self.push(format!("{kind}-{verb}"), subject, [company, None], fields);
        }
    }

    fn table<K: Ord + Clone, V: Clone>(&mut self, kind: &str, table: &Table<K, V>, row: impl Fn(&V) -> Row) {
        table.changed().for_each(|(_, old, new)| self.row(kind, old.map(&row), new.map(&row)));
    }
}

fn company_row(account: &Account, facts: Facts) -> Row {
    (account.id().to_owned(), Some(account.clone()), facts)
}

impl State {
    /// Logs what an entry has changed, as far as it has no record of its own kind.
    pub(crate) fn log_changes(&mut self, entry: &Entry) {
        // A booking is logged as its promise.
        if !self.has(Feature::ChangeLog) || matches!(entry.command, Command::Book { .. }) {
            return;
        }
        let mut records = Records::default();
        self.capacity_changes(&mut records);
        self.company_changes(&mut records);
        self.requested_change(entry, &mut records);
        records.0.into_iter().for_each(|record| self.log(Body::Change(Arc::new(record))));
    }

    fn plant_account(&self, plant: &PlantId) -> Option<Account> {
        self.plants().get(plant).map(|plant| Account::Member(plant.member.clone()))
    }

    fn machine_account(&self, machine: &MachineId) -> Option<Account> {
        self.owner_of(machine).map(|owner| Account::Member(owner.member))
    }

    fn principal_account(&self, role: Role, id: &PrincipalId) -> Option<Account> {
        match role {
            Role::Agent => self.plant_account(&PlantId::trusted(id.as_str())),
            _ => Account::of(&Caller { role, id: id.clone() }),
        }
    }

    fn capacity_changes(&self, records: &mut Records) {
        records.table("plant", self.plants(), |it| {
            (it.id.to_string(), Some(Account::Member(it.member.clone())), facts::plant(it))
        });
        for (id, old, new) in self.stations().changed() {
            let machines = [old, new].map(|station| station.map(|station| &station.machine));
            if machines[0] != machines[1] {
                let [old, new] = machines.map(|it| {
                    it.map(|it| (id.to_string(), self.plant_account(&it.plant), facts::machine(it)))
                });
                records.row("machine", old, new);
            }
        }
        // An offer is removed only when it is purged.
        for (id, old, new) in self.offers().changed().filter(|(.., new)| new.is_some()) {
            let with_terms = |facts: Facts| match self.overtime_terms(id) {
                Some(terms) => facts.and("premium_bp", terms.premium_bp),
                None => facts,
            };
            let [old, new] = [old, new].map(|it| {
                it.map(|it| (id.to_string(), self.machine_account(&it.machine), with_terms(facts::offer(it))))
            });
            records.row("offer", old, new);
        }
        records.table("calendar", self.capacity.stored().calendars, |it| {
            (it.plant.to_string(), self.plant_account(&it.plant), facts::calendar(it))
        });
        records.table("calendar", self.holidays.stored().holidays, |it| {
            let subject = it.buyer.as_ref().map_or("alliance", |id| id.as_str()).to_owned();
            (subject, it.buyer.clone().map(Account::Buyer), Facts::default().days(&it.days))
        });
        for (plant, old, new) in self.supplies.stored().lists.changed() {
            let [mut old, mut new] =
                [old, new].map(|it| it.map(|it| facts::rates(&it.list)).unwrap_or_default());
            for key in old.keys().chain(new.keys()).cloned().collect::<std::collections::BTreeSet<_>>() {
                let subject = format!("{plant} {}", key.1).trim_end().to_owned();
                let [old, new] = [old.remove(&key), new.remove(&key)]
                    .map(|facts| Some((subject.clone(), self.plant_account(plant), facts?)));
                records.row(key.0, old, new);
            }
        }
        records.table("hourly", self.fulfilment.stored().hourly, |it| {
            (it.machine.to_string(), self.machine_account(&it.machine), facts::hourly(it))
        });
    }

    fn company_changes(&self, records: &mut Records) {
        let access = self.access.stored();
        records.table("company", self.members(), |it| {
            company_row(&Account::Member(it.id.clone()), Facts::of("name", &it.name))
        });
        records.table("company", self.buyers(), |it| {
            company_row(&Account::Buyer(it.id.clone()), Facts::of("name", &it.name))
        });
        records.table("settings", self.companies(), |it| company_row(&it.account, facts::company(it)));
        records.table("billing-profile", self.ledger.stored().accounting.stored().profiles, |it| {
            company_row(&it.account, facts::billing_profile(it))
        });
        records.table("vat-rate", self.vat.stored().rates, |it| {
            company_row(
                &Account::Member(it.member.clone()),
                Facts::of("vat_bp", it.vat_bp).and("month", it.from),
            )
        });
        records.table("link", access.links, |it| company_row(&it.from, Facts::of("company", it.to.id())));
        records.table("restriction", access.memberships, |it| {
            company_row(
                &it.account,
                Facts::of("status", dashed(&format!("{:?}", it.status))).and("reason", &it.reason),
            )
        });
        let employer = |person: &Person| self.principal_account(person.role, person.company.as_ref()?);
        // Anyone can apply, so an application is logged only when it is decided.
        for (login, old, new) in
            self.people().changed().filter(|(.., new)| new.is_none_or(|it| it.company.is_some()))
        {
            let old = old.filter(|it| it.company.is_some() || new.is_none());
            let [old, new] =
                [old, new].map(|it| it.map(|it| (login.clone(), employer(it), facts::person(it))));
            records.row("person", old, new);
        }
        for (login, old, new) in access.profiles.changed() {
            if let Some(person) = self.people().get(login) {
                let profiles = [old, new].map(|it| it.cloned().unwrap_or_default());
                let [old, new] =
                    profiles.map(|it| Some((login.clone(), employer(person), facts::access(&it))));
                records.row("access", old, new);
            }
        }
        records.table("token", self.principals(), |it| {
            (it.id.to_string(), self.principal_account(it.role, &it.id), facts::principal(it))
        });
        records.table("token", access.tokens, |it| {
            (
                it.name.clone(),
                Some(it.account.clone()),
                Facts::of("expires_at", it.expires_at).rights(&it.rights),
            )
        });
        records.table("join-token", self.people.stored().join_tickets, |it| {
            let facts = Facts::of("expires_at", it.expires_at)
                .hidden("token", Some(it.sha256))
                .flag("used", it.is_used);
            (it.plant.to_string(), self.plant_account(&it.plant), facts)
        });
    }

    /// The record of a step that no followed row shows.
    fn requested_change(&self, entry: &Entry, records: &mut Records) {
        let (own, none) = (Account::of(&entry.caller), Facts::default());
        let party = |id: &BookingId| {
            own.clone().or_else(|| Some(Account::Buyer(self.bookings().get(id)?.buyer.clone())))
        };

        match entry.command.base() {
            Command::Cancel { booking, reason } => {
                records.step("cancel-booking", booking, party(booking), Facts::of("reason", reason))
            }
            Command::Arrange { change: Change::Amend { booking, .. }, .. } => {
                records.step("amend-booking", booking, party(booking), none)
            }
            Command::Arrange { change: Change::Remake { booking }, .. } => {
                records.step("remake", booking, party(booking), none)
            }
            Command::ExtendSlot(it) => records.step(
                "extend-slot",
                it.booking,
                party(&it.booking),
                none.number("extra_s", it.extra_s),
            ),
            Command::AcceptShort { booking } => records.step("accept-short", booking, party(booking), none),
            Command::OpenSession { booking, .. } => {
                records.step("open-session", booking, party(booking), none)
            }
            Command::CloseSession { session, because } => {
                let open = self.sessions().get(session);
                let readers = [
                    open.map(|it| Account::Buyer(it.holder.clone())),
                    open.and_then(|it| self.plant_account(&it.plant)),
                ];
                records.push(
                    "close-session".into(),
                    session.to_string(),
                    readers,
                    Facts::of("reason", because).since(&none),
                );
            }
            Command::ReportManually { machine, what } => self.reported_change(machine, what, records),
            Command::Billing(command) => self.billing_change(command, records),
            Command::Fulfil(command) => match &**command {
                Fulfil::Act(act, _) => {
                    let facts = facts::of_act(act);
                    // A plant also sees what an operator does to its job.
                    let job = self
                        .traveller(act.booking)
                        .and_then(|t| t.job(act.subject))
                        .filter(|_| own.is_none());
                    let readers = [party(&act.booking), job.map(|job| Account::Member(job.member.clone()))];
                    records.push(
                        dashed(&format!("{:?}", act.action)),
                        act.booking.to_string(),
                        readers,
                        facts.since(&none),
                    );
                    if act.fen_per_piece != 0 {
                        records.add_price(act.fen_per_piece);
                    }
                }
                Fulfil::BookSlot(slot) => {
                    records.step("book-slot", &slot.machine, own, none.list("booking", slot.replaces))
                }
                Fulfil::PutCompany(_) | Fulfil::PutHourly(_) => {}
                Fulfil::Report(report) => {
                    self.reported_change(&report.event.machine, &report.event.what, records)
                }
                _ => self.other_change(entry, records),
            },
            Command::PolicyChange(change) => {
                let facts = Facts::of("fair_outcomes", change.switches.fair_outcomes)
                    .and("adaptive_reserves", change.switches.adaptive_reserves)
                    .and("overtime_limit_fen", change.switches.overtime_limit_fen);
                records.step("put-policy", "", None, facts)
            }
            Command::Planning(command) => {
                let Planning::Block(block) = &**command else { return };
                for machine in &block.machines {
                    let action = if block.unblock { "unblock-time" } else { "block-time" };
                    let facts = Facts::of("reason", &block.reason).windows("windows", &block.windows);
                    records.step(action, machine, self.machine_account(machine), facts);
                }
            }
            Command::Parts(command) => match &**command {
                PartCommand::Save(order) => records.step(
                    "save-part",
                    order.details.as_ref().map_or("", |it| it.part.as_str()),
                    own,
                    none,
                ),
                PartCommand::Remove(part) => records.step("remove-part", &part.number, own, none),
                PartCommand::Ask(new) => {
                    records.step("open-enquiry", &new.id, own, none.list("plant", &new.plants))
                }
                PartCommand::Answer(answer) => {
                    let action = if answer.work.is_some() { "answer-enquiry" } else { "decline-enquiry" };
                    records.step(
                        action,
                        &answer.enquiry,
                        self.plant_account(&answer.plant),
                        none.number("amount_fen", answer.one_off_fen),
                    );
                    if let Some(terms) = &answer.terms {
                        records.add_price(terms.fen_per_piece);
                    }
                }
                PartCommand::Close(id) => records.step("close-enquiry", id, own, none),
            },
            // These have records of their own, or change followed rows.
            Command::Tick
            | Command::Arrange { .. }
            | Command::Confirm { .. }
            | Command::PutPolicy { .. }
            | Command::Operate(_) => {}
            Command::PutPerson(_) | Command::Access(_) | Command::PutBuyer(_) => {}
            Command::PutMember { .. } | Command::PutPlant { .. } | Command::PutMachine { .. } => {}
            _ => self.other_change(entry, records),
        }
    }

    fn other_change(&self, entry: &Entry, records: &mut Records) {
        if let Some(request) = entry.request.as_ref().filter(|_| records.0.is_empty()) {
            let rpc = request.method.rsplit('/').next().unwrap_or_default();
            records.step(
                rpc,
                "",
                self.principal_account(entry.caller.role, &entry.caller.id),
                Facts::default(),
            );
        }
    }

    fn reported_change(&self, machine: &MachineId, what: &Happening, records: &mut Records) {
        let (action, pieces) = match *what {
            Happening::Started { .. } => ("report-start", 0),
            Happening::Progress { pieces_good, .. } => ("report-progress", pieces_good),
            Happening::Paused { pieces_good, .. } => ("report-pause", pieces_good),
            Happening::Finished { pieces_good, .. } => ("report-finish", pieces_good),
            Happening::Scrapped { pieces_scrapped, .. } => ("report-scrap", pieces_scrapped),
            Happening::Down { .. } => ("report-down", 0),
            _ => ("report-state", 0),
        };
        let facts = Facts::default().list("booking", what.booking()).number("pieces", pieces.into());
        records.step(action, machine, self.machine_account(machine), facts);
    }

    fn billing_change(&self, command: &Billing, records: &mut Records) {
        let ledger = &self.ledger;
        let find = |entry: u64, account: &Account| ledger.disputes().get(&(entry, account.clone()));
        match command {
            Billing::Close { month, .. } => records.step("close-month", month, None, Facts::default()),
            Billing::Dispute { account, entry, reason } => {
                records.dispute("open-dispute", find(entry.id, account), |_| Facts::of("reason", reason))
            }
            Billing::Resolve(ruling) => {
                records.dispute("resolve-dispute", find(ruling.entry, &ruling.account), |dispute| {
                    facts::ruling(dispute, ledger.hearing(dispute).answered_at != 0)
                })
            }
            Billing::Accounting(AccountingCommand::Answer(answer)) => {
                records.dispute("answer-dispute", ledger.buyers_dispute(answer.entry), |_| {
                    Facts::of("answer", &answer.text)
                });
            }
            Billing::Accounting(AccountingCommand::ReverseRuling(it)) => {
                records.dispute("reverse-ruling", find(it.entry, &it.account), |_| {
                    Facts::of("reason", &it.reason)
                });
            }
            Billing::Accounting(AccountingCommand::RotateKey(_)) => {
                records.step("rotate-signing-key", "", None, Facts::default())
            }
            _ => {}
        }
    }
}
