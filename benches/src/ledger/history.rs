//! A past year of charged bookings, made by the state machine and written as backups.
//!
//! Every booking has material and delivery. One in five also has a one-off cost and a fixed price, and one in a hundred overtime.

use anyhow::Context as _;
use millpool_alliance::command::{Event, Happening};
use millpool_alliance::fulfilment::{Act, Action, Handover, OrderOptions, Rules, Traveller};
use millpool_alliance::ledger::{Billing, Key, Month};
use millpool_alliance::overtime::{Claim, OvertimeTerms};
use millpool_alliance::registry::MachineClass::Mill;
use millpool_alliance::sample::{self, DAY, HOUR};
use millpool_alliance::state::Image;
use millpool_alliance::supplies::{PlantPrices, PriceList, Supplies, SupplyRate};
use millpool_alliance::zone::ZoneOffsets;
use millpool_alliance::{
    BookingId, Command, Entry, Format, Order, PlantId, PrincipalId, Reply, State, Terms, Window,
};
use millpool_scheduler_consensus::{ExportedState, archive, backup_file};
use millpool_scheduler_store::records::segment;
use millpool_scheduler_store::replica::Replica;
use std::path::Path;

/// Members, each with one plant.
const MEMBERS: i64 = 23;
/// Bookings that run at once, each on two machines of different members.
const AT_ONCE: i64 = 50;
/// A further machine, which is lent only as overtime.
const OVERTIME_MACHINE: i64 = 2 * AT_ONCE;
/// Buyers. The first has a tenth of the bookings.
const BUYERS: i64 = 500;

/// The state, and the files of its segments.
#[derive(Default)]
pub(super) struct History {
    state: State,
    now: i64,
    pub(super) segments: Vec<u8>,
}

/// The id of the member, plant, machine or buyer with this number.
pub(super) fn name(number: i64) -> String {
    format!("past-{number}")
}

fn price_list(plant: &str) -> Command {
    let rate = |name: &str| SupplyRate { name: name.into(), fen_per_kg: 3000, ..Default::default() };
    let list = PriceList { materials: vec![rate("steel")], delivery: Some(rate("")), ..Default::default() };

    Command::PutPrices(PlantPrices { plant: PlantId::trusted(plant), list }.into())
}

fn finished_part(due: i64) -> Order {
    let options = OrderOptions { handover: Some(Handover::Deliver), ..Default::default() };
    let plain = sample::order(vec![sample::operation(Mill, "a", 30); 2]);
    let order = Order { due, material_ids: vec!["steel".into()], options: Some(options.into()), ..plain };

    order.with_supplies(Supplies { material: true, outside_steps: false, delivery: true })
}

fn booking_id(number: i64) -> BookingId {
    BookingId::numbered(number as u64 + 1)
}

fn step(number: i64, action: Action, subject: u32, amount_fen: i64) -> Command {
    Command::act(Act { amount_fen, ..Act::new(booking_id(number), action, subject) })
}

impl History {
    /// The year before `end`, with all months closed but the last whole one, which is returned.
    pub(super) fn of(bookings: i64, end: i64) -> anyhow::Result<(History, Month)> {
        let (start, rounds) = (end - 365 * DAY, (bookings + AT_ONCE - 1) / AT_ONCE);
        let mut history = History { now: start, ..History::default() };
        history.found()?;
        let last = Month::of(end, history.state.policy().commercial.offset_s()).plus(-1);
        let (mut lent_until, mut open) = (0, history.state.current_month());
        for round in 0..rounds {
            history.now = start + round * 365 * DAY / rounds / 60 * 60;
            if history.now + 2 * HOUR > lent_until {
                lent_until = end.min(history.now + 60 * DAY);
                history.lend(lent_until)?;
            }
            history.work(round * AT_ONCE..bookings.min((round + 1) * AT_ONCE))?;
            // As a leader does, so that old timelines expire.
            history.apply(Command::Tick)?;
            while open < last.min(history.state.current_month()) {
                history.apply(Command::Billing(Box::new(Billing::Close { month: open, early: false })))?;
                open = open.plus(1);
            }
        }
        Ok((history, last))
    }

    fn apply(&mut self, command: Command) -> anyhow::Result<Reply> {
        let entry = Entry { at: self.now, caller: sample::operator(), request: None, command };
        let outcome = self.state.apply(self.state.revision() + 1, &entry);
        for sealed in &outcome.changes.sealed {
            self.segments.extend_from_slice(&archive::file_of(sealed.number, &segment::encode(sealed)));
        }
        Ok(outcome.result?)
    }

    fn found(&mut self) -> anyhow::Result<()> {
        self.apply(Command::RaiseFormat { to: Format::NEWEST })?;
        self.apply(Command::Billing(Box::new(Billing::SetKey(Key([1; 32])))))?;
        let mut policy = sample::policy();
        (policy.commercial.terms.fee_bp, policy.commercial.terms.vat_bp) = (500, 1300);
        policy.fulfilment = Some(Rules { learn_times: false, ..Rules::recommended() }.into());
        self.apply(Command::PutPolicy { policy, expected_revision: self.state.policy().revision })?;

        for id in (0..MEMBERS).map(name) {
            self.apply(Command::PutMember { member: sample::member(&id), expected_revision: 0 })?;
            self.apply(Command::PutPlant { plant: sample::plant(&id, &id), expected_revision: 0 })?;
            self.apply(price_list(&id))?;
            self.apply(Command::AttachAgent { plant: PlantId::trusted(&id), agent: id.clone(), outbox: id })?;
        }
        for number in 0..=OVERTIME_MACHINE {
            let machine = sample::machine(&name(number), &name(number % MEMBERS), Mill);
            self.apply(Command::PutMachine { machine, expected_revision: 0 })?;
        }
        Ok(())
    }

    fn lend(&mut self, until: i64) -> anyhow::Result<()> {
        for number in 0..=OVERTIME_MACHINE {
            let machine = name(number);
            let offer = sample::offer(&format!("{machine}-{}", self.now), &machine, &[(self.now, until)]);
            let terms = OvertimeTerms { premium_bp: 5000, for_own_orders: false };

            self.apply(match number {
                OVERTIME_MACHINE => {
                    Command::lend_overtime(offer, ZoneOffsets::resolve("Asia/Shanghai", None)?, terms)
                }
                _ => Command::CreateOffer(offer),
            })?;
        }
        Ok(())
    }

    /// Books these bookings, reports their operations as they end, and accepts their parts.
    fn work(&mut self, numbers: std::ops::Range<i64>) -> anyhow::Result<()> {
        let start = self.now;
        let routes = numbers.clone().map(|number| self.book(number)).collect::<anyhow::Result<Vec<_>>>()?;
        numbers.clone().step_by(5).try_for_each(|number| self.fix_price(number))?;

        for k in 0..2 {
            self.now = start + k * HOUR + HOUR / 2;
            for (number, machines) in numbers.clone().zip(&routes) {
                self.report(machines[k as usize], sample::finished(&booking_id(number), k as u32))?;
            }
        }

        for number in numbers {
            self.apply(step(number, Action::AcceptParts, self.traveller(number)?.lots[0].id, 0))?;
        }
        Ok(())
    }

    /// Returns the numbers of its two machines.
    fn book(&mut self, number: i64) -> anyhow::Result<[i64; 2]> {
        let claim = self.overtime_now().filter(|_| number % 100 == 0);
        let usual = number % AT_ONCE * 2;
        let machines = [if claim.is_some() { OVERTIME_MACHINE } else { usual }, usual + 1];

        let machine = |k: i64| sample::machine_id(&name(machines[k as usize]));
        let command = Command::Book {
            buyer: PrincipalId::trusted(&name(if number % 10 == 0 { 0 } else { number % BUYERS })),
            order: Order { reference: format!("PO-{number}"), ..finished_part(self.now + DAY) }.into(),
            terms: Terms::default(),
            placement: (0..2).map(|k| (machine(k), self.now + k * HOUR)).collect(),
            hold_s: 0,
        };

        self.apply(command.with_overtime(Vec::from_iter(claim)))?;
        Ok(machines)
    }

    /// The next half hour of overtime. It is not for sale where one offer follows another.
    fn overtime_now(&self) -> Option<Claim> {
        let window = Window::new(self.now, self.now + HOUR / 2);
        let claim = Claim { machine: sample::machine_id(&name(OVERTIME_MACHINE)), window };

        (self.state.as_of(self.now).overtime_for(&claim)?.window == window).then_some(claim)
    }

    fn fix_price(&mut self, number: i64) -> anyhow::Result<()> {
        let job = self.traveller(number)?.jobs[0].id;
        let counter = Act {
            amount_fen: 5000,
            fen_per_piece: 20_000,
            text: "fixture".into(),
            ..Act::new(booking_id(number), Action::Counter, job)
        };

        self.apply(Command::act(counter))?;
        self.apply(step(number, Action::ApproveCounter, job, 25_000)).map(drop)
    }

    fn traveller(&self, number: i64) -> anyhow::Result<&Traveller> {
        Ok(self.state.traveller(booking_id(number)).context("a booking has no jobs")?)
    }

    fn report(&mut self, machine: i64, what: Happening) -> anyhow::Result<()> {
        let outbox = name(machine % MEMBERS);
        let plant = PlantId::trusted(&outbox);
        let seq = self.state.agents().get(&plant).map_or(0, |agent| agent.applied_seq) + 1;
        let events = vec![Event { seq, at: self.now, machine: sample::machine_id(&name(machine)), what }];
        let reply = self.apply(Command::Report { plant, outbox, events, sources: Vec::new() })?;
        anyhow::ensure!(reply == Reply::Applied(seq, Vec::new()), "a report was refused: {reply:?}");
        Ok(())
    }

    /// Writes one backup of everything, and one of the same bookings without a ledger.
    pub(super) fn write(self, full: &Path, bare: &Path) -> std::io::Result<()> {
        let without = State::from_image(Image { ledger: Default::default(), ..self.state.image() });
        for (file, state, segments) in [(full, self.state, &self.segments[..]), (bare, without, &[][..])] {
            let taken = ExportedState {
                cluster_id: "past".into(),
                revision: state.revision(),
                term: 1,
                state: Replica(state, Format::NEWEST),
            };
            let [header, state] = backup_file(&taken);
            std::fs::write(file, [&header[..], &state[..], segments].concat())?;
        }
        Ok(())
    }
}
