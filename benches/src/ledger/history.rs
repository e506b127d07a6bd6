//! A past year of charged bookings, made by the state machine and written as backups.

use millpool_alliance::command::{Event, Happening};
use millpool_alliance::ledger::{Billing, Key, Month};
use millpool_alliance::registry::MachineClass::Mill;
use millpool_alliance::sample::{self, DAY, HOUR};
use millpool_alliance::state::Image;
use millpool_alliance::{
    BookingId, Command, Entry, Format, Order, PlantId, PrincipalId, Reply, State, Terms,
};
use millpool_scheduler_consensus::{Taken, archive, backup_file};
use millpool_scheduler_store::records::segment;
use millpool_scheduler_store::replica::Replica;
use std::path::Path;

/// Members, each with one plant.
const MEMBERS: i64 = 23;
/// Bookings that run at once, each on two machines of different members.
const AT_ONCE: i64 = 50;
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
                for machine in (0..2 * AT_ONCE).map(name) {
                    let offer =
                        sample::offer(&format!("{machine}-{round}"), &machine, &[(history.now, lent_until)]);
                    history.apply(Command::CreateOffer(offer))?;
                }
            }
            history.work(round * AT_ONCE..bookings.min((round + 1) * AT_ONCE))?;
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
        self.apply(Command::PutPolicy { policy, expected_revision: 0 })?;
        for id in (0..MEMBERS).map(name) {
            self.apply(Command::PutMember { member: sample::member(&id), expected_revision: 0 })?;
            self.apply(Command::PutPlant { plant: sample::plant(&id, &id), expected_revision: 0 })?;
            self.apply(Command::AttachAgent { plant: PlantId::trusted(&id), agent: id.clone(), outbox: id })?;
        }
        for number in 0..2 * AT_ONCE {
            let machine = sample::machine(&name(number), &name(number % MEMBERS), Mill);
            self.apply(Command::PutMachine { machine, expected_revision: 0 })?;
        }
        Ok(())
    }

    /// Books these bookings, and reports their operations as they end.
    fn work(&mut self, numbers: std::ops::Range<i64>) -> anyhow::Result<()> {
        let (start, machine) = (self.now, |number: i64, k: i64| number % AT_ONCE * 2 + k);
        for number in numbers.clone() {
            self.apply(Command::Book {
                buyer: PrincipalId::trusted(&name(if number % 10 == 0 { 0 } else { number % BUYERS })),
                order: Order { due: start + DAY, ..sample::order(vec![sample::operation(Mill, "a", 30); 2]) }
                    .into(),
                terms: Terms::default(),
                placement: (0..2)
                    .map(|k| (sample::machine_id(&name(machine(number, k))), start + k * HOUR))
                    .collect(),
                hold_s: 0,
            })?;
        }
        for k in 0..2 {
            self.now = start + k * HOUR + HOUR / 2;
            for number in numbers.clone() {
                let what = sample::finished(&BookingId::numbered(number as u64 + 1), k as u32);
                self.report(machine(number, k), what)?;
            }
        }
        Ok(())
    }

    fn report(&mut self, machine: i64, what: Happening) -> anyhow::Result<()> {
        let outbox = name(machine % MEMBERS);
        let plant = PlantId::trusted(&outbox);
        let seq = self.state.agents().get(&plant).map_or(0, |agent| agent.applied_seq) + 1;
        let events = vec![Event { seq, at: self.now, machine: sample::machine_id(&name(machine)), what }];
        let reply = self.apply(Command::Report { plant, outbox, events })?;
        anyhow::ensure!(reply == Reply::Applied(seq, Vec::new()), "a report was refused: {reply:?}");
        Ok(())
    }

    /// Writes one backup of everything, and one of the same bookings without a ledger.
    pub(super) fn write(self, full: &Path, bare: &Path) -> std::io::Result<()> {
        let without = State::from_image(Image { ledger: Default::default(), ..self.state.image() });
        for (file, state, segments) in [(full, self.state, &self.segments[..]), (bare, without, &[][..])] {
            let taken = Taken {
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
