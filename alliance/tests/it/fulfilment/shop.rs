//! Four members with one plant each, and the recommended settings. The clock starts on Monday at 08:00 in China.

pub use millpool_alliance::arrange::{Change, Layout, Lot};
pub use millpool_alliance::command::{Event, Happening};
pub use millpool_alliance::fulfilment::*;
pub use millpool_alliance::ledger::{Account, CommercialTerms};
pub use millpool_alliance::sample::*;
pub use millpool_alliance::{
    BookingId, Caller, Command, MemberId, OfferId, Order, PlanKind, PlantId, Reason, Refusal, Status, Terms,
};
pub use std::sync::Arc;

use millpool_alliance::details::{Details, Drawing};
use millpool_alliance::ledger::{Auditor, Body, LedgerEntry};
use millpool_alliance::registry::{Machine, MachineClass, Plant, Policy, Role};
use millpool_alliance::{Format, State};

/// Each has a plant and a mill of the same name: its hourly rate in yuan, and kilometres east.
pub const MEMBERS: [(&str, i64, i64); 4] = [("a", 90, 0), ("b", 120, 28), ("c", 120, 0), ("d", 400, 0)];
pub const SOON: i64 = MONDAY + HOUR;

pub struct Shop {
    pub alliance: Alliance,
    pub auditor: Auditor,
    /// The booking that the helpers are about.
    pub id: BookingId,
}

pub fn who(name: &str) -> Caller {
    match name {
        "op" => operator(),
        "bo" | "li" => buyer(name),
        _ => Caller { role: Role::Member, ..buyer(name) },
    }
}

pub fn account(name: &str) -> Account {
    Account::of(&who(name)).unwrap_or(Account::Fee)
}

/// Twenty pieces that take an hour in each operation.
pub fn shaft(operations: usize) -> Order {
    Order {
        quantity: 20,
        due: MONDAY + 10 * DAY,
        ..order(vec![operation(MachineClass::Mill, "a", 3); operations])
    }
}

pub fn with_options(order: Order, options: OrderOptions) -> Order {
    Order { options: Some(options.into()), ..order }
}

pub fn drawing(version: u8) -> Drawing {
    Drawing { sha256: millpool_alliance::program::Sha256([version; 32]), name: "shaft.pdf".into(), bytes: 9 }
}

pub fn with_drawing(order: Order, version: u8) -> Order {
    Order {
        details: Some(Details { drawings: vec![drawing(version)], ..Default::default() }.into()),
        ..order
    }
}

pub fn made(booking: BookingId, operation: u32, pieces_good: u32, pieces_scrapped: u32) -> Happening {
    Happening::Finished {
        booking,
        operation,
        pieces_good,
        pieces_scrapped,
        measured_s: 0,
        energy_wh: 0,
        energy_measured: false,
        by_hand: false,
    }
}

pub fn one_lot(quantity: i64, seats: &[(&str, i64)]) -> Layout {
    let placement = seats.iter().map(|(machine, start)| (machine_id(machine), *start)).collect();
    Layout { lots: vec![Lot { quantity, placement }], ..Layout::default() }
}

impl Shop {
    pub fn new() -> Shop {
        Shop::with_terms(CommercialTerms::default())
    }

    pub fn with_terms(terms: CommercialTerms) -> Shop {
        Shop::in_format(Format::NEWEST, terms)
    }

    pub fn in_format(to: Format, terms: CommercialTerms) -> Shop {
        let mut alliance = Alliance::empty();
        alliance.state = State::default();
        alliance.revision = 0;
        alliance.ok(operator(), Command::RaiseFormat { to });

        let rules = if to == Format::NEWEST { Rules::recommended() } else { Rules::of_format_17() };
        let mut policy = Policy { fulfilment: Some(rules.into()), ..policy() };
        policy.commercial.terms = terms;
        let switches =
            PolicySwitches { fair_outcomes: true, adaptive_reserves: true, overtime_limit_fen: 50_000 };
        let command = match (Format::V18..Format::NEWEST).contains(&to) {
            true => Command::PolicyChange(PolicyChange { policy, switches, expected_revision: 0 }.into()),
            false => Command::PutPolicy { policy, expected_revision: 0 },
        };
        alliance.ok(operator(), command);

        for (id, yuan, km) in MEMBERS {
            alliance.ok(operator(), Command::PutMember { member: member(id), expected_revision: 0 });
            alliance.plant(Plant { east_m: km * 1000, ..plant(id, id) });
            let mill = Machine {
                rate_fen_per_hour: yuan * 100,
                changeover_default_s: 0,
                ..machine(id, id, MachineClass::Mill)
            };
            alliance.lend(mill, &[(MONDAY, MONDAY + 300 * DAY)]);
        }
        Shop { alliance, auditor: Auditor::default(), id: BookingId::numbered(1) }
    }

    pub fn limit_credit(&mut self, fen: i64) {
        let mut policy = self.alliance.state.policy().clone();
        policy.commercial.credit_limit_fen = fen;

        self.run("op", Command::PutPolicy { expected_revision: policy.revision, policy }).unwrap();
    }

    /// Applies a command and audits the ledger. A refusal must change nothing.
    pub fn run(&mut self, name: &str, command: Command) -> Result<(), Refusal> {
        let before = self.alliance.state.clone();
        let outcome = self.alliance.apply(&self.alliance.entry(who(name), command));
        let state = &self.alliance.state;
        self.auditor.follow(state, &outcome.changes).unwrap();
        assert!(outcome.result.is_ok() || before.now() != state.now() || before.hash() == state.hash());
        outcome.result.map(drop)
    }

    pub fn fulfil(&mut self, name: &str, command: Fulfil) -> Result<(), Refusal> {
        self.run(name, Command::Fulfil(command.into()))
    }

    /// Lets time pass, with a tick at each timeout as the leader gives.
    pub fn until(&mut self, at: i64) {
        for _ in 0..200 {
            let due = self.alliance.state.next_due().filter(|due| *due <= at);
            self.alliance.now = self.alliance.now.max(due.unwrap_or(at));
            self.run("op", Command::Tick).unwrap();
            if due.is_none() {
                return;
            }
        }
        panic!("a timeout has no outcome: {:#?}", self.t());
    }

    pub fn book(&mut self, order: Order, seats: &[(&str, i64)]) {
        self.id = self.alliance.try_book_on(order, Terms::default(), seats, 0).unwrap();
    }

    pub fn amend(&mut self, order: Order, layout: Layout) -> Result<(), Refusal> {
        let change = Change::Amend {
            booking: self.id,
            order: order.into(),
            terms: Terms::default(),
            keeps_lots: layout.lots.is_empty(),
            fee_max_fen: i64::MAX,
        };
        self.run("bo", Command::Arrange { change, layout })
    }

    pub fn cancel(&mut self, name: &str) -> Result<(), Refusal> {
        self.run(name, Command::Cancel { booking: self.id, reason: String::new() })
    }

    pub fn withdraw_offer(&mut self, name: &str) {
        self.run(
            name,
            Command::WithdrawOffer {
                offer: OfferId::trusted(&format!("o-{name}")),
                accept_disturbance: true,
            },
        )
        .unwrap();
    }

    pub fn replan(&mut self, kind: PlanKind, machine: &str, start: i64) -> Result<(), Refusal> {
        self.alliance.plan(kind, vec![move_to(&self.id.to_string(), 0, machine, start)]).map(drop)
    }

    pub fn settings(&mut self, name: &str, edit: impl FnOnce(&mut Company)) -> Result<(), Refusal> {
        let known = self.alliance.state.companies().get(&account(name));
        let mut company = known.map_or_else(|| Company::new(account(name)), |known| Company::clone(known));
        edit(&mut company);
        self.fulfil(name, Fulfil::PutCompany(company))
    }

    pub fn review(&mut self, name: &str, rule: ReviewRule) {
        let site = Site {
            plant: Some(PlantId::trusted(name)),
            review: Some(rule),
            review_above_fen: 10_000,
            ..Site::default()
        };
        self.settings(name, |company| company.sites = vec![site]).unwrap();
    }

    pub fn t(&self) -> Arc<Traveller> {
        self.alliance.state.traveller(self.id).unwrap().clone()
    }

    /// A plant's latest job.
    pub fn job(&self, name: &str) -> Job {
        self.t().jobs.iter().rfind(|job| job.plant.as_str() == name).unwrap().clone()
    }

    /// What is a company's turn.
    pub fn todo(&self, name: &str) -> Vec<TodoKind> {
        self.alliance
            .state
            .todos(&account(name))
            .filter(|todo| !todo.is_waiting)
            .map(|todo| todo.kind)
            .collect()
    }

    pub fn subject(&self, name: &str, kind: TodoKind) -> u32 {
        self.alliance
            .state
            .todos(&account(name))
            .find(|todo| todo.kind == kind)
            .expect("a to-do line")
            .subject
    }

    pub fn act(
        &mut self,
        name: &str,
        action: Action,
        subject: u32,
        edit: impl FnOnce(&mut Act),
    ) -> Result<(), Refusal> {
        let mut act = Act { text: "why".into(), ..Act::new(self.id, action, subject) };
        edit(&mut act);
        self.fulfil(name, Fulfil::Act(act, Layout::default()))
    }

    pub fn on_job(&mut self, name: &str, action: Action, plant: &str) -> Result<(), Refusal> {
        self.act(name, action, self.job(plant).id, |_| ())
    }

    /// Takes a step from a to-do list.
    pub fn answer(&mut self, name: &str, kind: TodoKind, action: Action) {
        self.act(name, action, self.subject(name, kind), |_| ()).unwrap();
    }

    pub fn report(&mut self, name: &str, what: Happening) -> Result<(), Refusal> {
        self.run(name, Command::ReportManually { machine: machine_id(name), what })
    }

    pub fn report_dated(
        &mut self,
        name: &str,
        what: Happening,
        (started_at, at): (i64, i64),
        is_confirmed: bool,
    ) -> Result<(), Refusal> {
        let event = Event { seq: 0, at, machine: machine_id(name), what };
        self.fulfil(name, Fulfil::Report(DatedReport { event, started_at, is_confirmed }))
    }

    /// Makes an operation exactly as planned.
    pub fn make(&mut self, k: u32) {
        let (name, start, end) = self.alliance.place(&self.id, k as usize).unwrap();
        self.until(start);
        self.report(&name, started(&self.id, k)).unwrap();
        self.until(end);
        self.report(&name, made(self.id, k, self.alliance.booking(&self.id).pieces_for(k) as u32, 0))
            .unwrap();
    }

    /// What each company has been charged or has earned.
    pub fn fen<const N: usize>(&self, names: [&str; N]) -> [i64; N] {
        let state = &self.alliance.state;
        names.map(|name| state.ledger().totals(&account(name), state.open_month()).closing_fen())
    }

    pub fn contested(&self, rejection: u32) -> Option<Arc<LedgerEntry>> {
        let state = &self.alliance.state;
        match &state.ledger().tail().get(&(state.contested_entry(self.id, rejection)? - 1))?.body {
            Body::Entry(entry) => Some(entry.clone()),
            _ => None,
        }
    }

    /// Sender, receiver and pieces of each transfer.
    pub fn legs(&self) -> Vec<String> {
        let name = |stop| self.alliance.state.stop_name(stop);
        let t = self.alliance.state.traveller(self.id).unwrap();
        t.transfers
            .iter()
            .map(|leg| format!("{} {} {}", name(&leg.from), name(&leg.to), leg.pieces))
            .collect()
    }
}
