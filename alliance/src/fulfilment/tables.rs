//! The fulfilment tables and their indexes.

use super::action::Todo;
use super::company::{Alert, Company};
use super::job::JobStage;
use super::slot::HourlyMachine;
use super::transfer::Cargo;
use super::traveller::Traveller;
use crate::base::declare::tables;
use crate::base::encoding::checksum;
use crate::base::id::{BookingId, MachineId, PlantId};
use crate::base::table::Index;
use crate::ledger::Account;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

tables! {
    /// The fulfilment tables as plain lists, for snapshots.
    #[derive(Clone, Debug, PartialEq, Eq, Default)]
    pub struct FulfilmentImage;
    pub(crate) struct Tables {
        /// Travellers.
        travellers: Table<BookingId, Arc<Traveller>> = insert(Self::put),
        /// Companies' settings.
        companies: Table<Account, Arc<Company>> = key(|row| row.account.clone()),
        /// Their outboxes.
        alerts: Table<(Account, u64), Arc<Alert>> = key(|row| (row.account.clone(), row.number)),
        /// Machines that can be booked by the hour.
        hourly: Table<MachineId, Arc<HourlyMachine>> = key(|row| row.machine.clone()),
    }
    indexes {
        todos: Index<Todo>,
        timeouts: Index<(i64, BookingId)>,
        /// By the checksum of buyer and reference.
        references: Index<(u64, BookingId)>,
        finished_parts: Index<(u64, PlantId, BookingId)>,
        /// The lots with parts that are ready to be sent to their buyer.
        unsent: Index<BookingId>,
        content_bytes: Index<Account, usize>,
    }
    per_entry {
        /// The travellers that the present entry has edited.
        touched: BTreeSet<BookingId>,
        /// Set only while the charges of a lost lot are being posted.
        written_off: Option<BookingId>,
    }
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

impl Tables {
    fn index(&mut self, versions: [Option<&Traveller>; 2]) {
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
        reindex(&mut self.unsent, versions, |t| {
            let unsent = t.transfers.iter().filter(|leg| leg.cargo == Cargo::Parts && leg.sent_at == 0);
            unsent.filter(|leg| leg.ready_at != 0).map(|leg| leg.lot).collect()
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

    pub(super) fn put(&mut self, traveller: Arc<Traveller>) {
        let old = self.travellers.get(&traveller.booking).cloned();
        self.index([old.as_deref(), Some(&traveller)]);
        self.travellers.put(traveller.booking, traveller);
    }

    /// Drops the traveller of a purged booking.
    pub(crate) fn purge(&mut self, id: &BookingId) {
        if let Some(old) = self.travellers.take(id) {
            self.index([Some(&old), None]);
        }
    }

    pub(crate) fn next_timeout(&self) -> Option<i64> {
        self.timeouts.first().map(|(at, _)| *at)
    }
}
