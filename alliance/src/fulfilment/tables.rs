//! The fulfilment tables and their indexes.

use super::action::Todo;
use super::company::{Alert, Company};
use super::job::JobStage;
use super::slot::HourlyMachine;
use super::traveller::Traveller;
use crate::replication::encoding::checksum;
use crate::base::id::{BookingId, MachineId, PlantId};
use crate::ledger::Account;
use crate::base::table::{Index, Table, Undo};
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

/// The fulfilment tables as plain lists, for snapshots.
#[derive(Clone, Debug, PartialEq, Eq, Default)]
pub struct FulfilmentImage {
    /// Travellers.
    pub travellers: Vec<Arc<Traveller>>,
    /// Companies' settings.
    pub companies: Vec<Arc<Company>>,
    /// Their outboxes.
    pub alerts: Vec<Arc<Alert>>,
    /// Machines that can be booked by the hour.
    pub hourly: Vec<Arc<HourlyMachine>>,
}

#[derive(Clone, Default)]
pub(crate) struct Tables {
    pub(crate) travellers: Table<BookingId, Arc<Traveller>>,
    pub(crate) companies: Table<Account, Arc<Company>>,
    pub(crate) alerts: Table<(Account, u64), Arc<Alert>>,
    pub(crate) hourly: Table<MachineId, Arc<HourlyMachine>>,
    pub(crate) indexes: Indexes,
    /// The travellers that the present entry has edited.
    pub(crate) touched: BTreeSet<BookingId>,
}

/// What is derived from the travellers.
#[derive(Clone, Default, PartialEq)]
pub(crate) struct Indexes {
    pub(super) todos: Index<Todo>,
    pub(super) timeouts: Index<(i64, BookingId)>,
    /// By the checksum of buyer and reference.
    pub(super) references: Index<(u64, BookingId)>,
    pub(super) finished_parts: Index<(u64, PlantId, BookingId)>,
    pub(super) content_bytes: Index<Account, usize>,
}

/// Replaces the keys of a traveller's old version by those of its new one.
fn reindex<K: Ord + Clone>(
    index: &mut Index<K>,
    versions: [Option<&Traveller>; 2],
    keys: fn(&Traveller) -> BTreeSet<K>,
) {
    let [old, new] = versions.map(|version| version.map(keys).unwrap_or_default());
    old.difference(&new).for_each(|key| index.take(key));
    new.difference(&old).for_each(|key| index.add(key.clone()));
}

impl Indexes {
    fn update(&mut self, versions: [Option<&Traveller>; 2]) {
        reindex(&mut self.todos, versions, |t| t.todos.iter().cloned().collect());
        reindex(&mut self.timeouts, versions, |t| {
            (t.next_timeout != 0).then_some((t.next_timeout, t.booking)).into_iter().collect()
        });
        reindex(&mut self.references, versions, |t| {
            [(checksum(&(&t.buyer, &t.reference)), t.booking)].into()
        });
        reindex(&mut self.finished_parts, versions, |t| {
            let finished = t.jobs.iter().filter(|job| job.stage == JobStage::Finished);
            finished.map(|job| (t.part, job.plant.clone(), t.booking)).collect()
        });
        let mut growth = BTreeMap::<&Account, isize>::new();
        for (version, sign) in versions.into_iter().zip([-1, 1]) {
            for event in version.into_iter().flat_map(|t| &t.timeline) {
                if let Some(author) = &event.author {
                    *growth.entry(author).or_default() += sign * event.content_bytes() as isize;
                }
            }
        }
        for (author, bytes) in growth.into_iter().filter(|(_, bytes)| *bytes != 0) {
            match self.content_bytes.get(author).unwrap_or(&0).saturating_add_signed(bytes) {
                0 => self.content_bytes.take(author),
                total => self.content_bytes.put(author.clone(), total),
            }
        }
    }
}

impl Tables {
    pub(super) fn put(&mut self, traveller: Arc<Traveller>) {
        self.indexes.update([self.travellers.get(&traveller.booking).map(|old| &**old), Some(&traveller)]);
        self.travellers.put(traveller.booking, traveller);
    }

    /// Drops the traveller of a purged booking.
    pub(crate) fn purge(&mut self, id: &BookingId) {
        if let Some(old) = self.travellers.take(id) {
            self.indexes.update([Some(&old), None]);
        }
    }

    pub(crate) fn next_timeout(&self) -> Option<i64> {
        self.indexes.timeouts.first().map(|(at, _)| *at)
    }

    pub(crate) fn image(&self) -> FulfilmentImage {
        FulfilmentImage {
            travellers: self.travellers.values().cloned().collect(),
            companies: self.companies.values().cloned().collect(),
            alerts: self.alerts.values().cloned().collect(),
            hourly: self.hourly.values().cloned().collect(),
        }
    }

    pub(crate) fn from_image(
        FulfilmentImage { travellers, companies, alerts, hourly }: FulfilmentImage,
    ) -> Tables {
        let mut tables = Tables::default();
        hourly.into_iter().for_each(|hourly| tables.hourly.put(hourly.machine.clone(), hourly));
        travellers.into_iter().for_each(|traveller| tables.put(traveller));
        companies.into_iter().for_each(|company| tables.companies.put(company.account.clone(), company));
        alerts.into_iter().for_each(|alert| tables.alerts.put((alert.account.clone(), alert.number), alert));
        tables
    }

    fn end_entry(&mut self) -> [&mut dyn Undo; 9] {
        let Tables { travellers, companies, alerts, hourly, indexes, touched } = self;
        let Indexes { todos, timeouts, references, finished_parts, content_bytes } = indexes;
        touched.clear();
        [travellers, companies, alerts, hourly, todos, timeouts, references, finished_parts, content_bytes]
    }
}

impl Undo for Tables {
    fn keep(&mut self) {
        self.end_entry().into_iter().for_each(Undo::keep);
    }

    fn undo(&mut self) {
        self.end_entry().into_iter().for_each(Undo::undo);
    }
}
