//! The tables of parts and enquiries, and their indexes.

use super::enquiry::Enquiry;
use super::library::{Key, Part};
use crate::base::id::{BookingId, PrincipalId};
use crate::ledger::Account;
use crate::base::table::{Index, Table, Undo};
use std::sync::Arc;

/// The tables as plain lists, for snapshots.
#[derive(Clone, Debug, PartialEq, Eq, Default)]
pub struct PartsImage {
    /// All buyers' parts.
    pub library: Vec<Arc<Part>>,
    /// Enquiries.
    pub enquiries: Vec<Arc<Enquiry>>,
}

#[derive(Clone, Default)]
pub(crate) struct Tables {
    pub(crate) library: Table<Key, Arc<Part>>,
    pub(crate) enquiries: Table<String, Arc<Enquiry>>,
    pub(crate) indexes: Indexes,
}

#[derive(Clone, Default, PartialEq)]
pub(crate) struct Indexes {
    /// The size of each library.
    pub(super) sizes: Index<PrincipalId, usize>,
    /// The parts that follow a booking, oldest first within a library.
    pub(super) unsaved: Index<(PrincipalId, BookingId, Key)>,
    /// Each party's enquiries, oldest first.
    pub(super) parties: Index<(Account, i64, String)>,
    pub(super) timeouts: Index<(i64, String)>,
}

fn parties(enquiry: &Enquiry) -> impl Iterator<Item = (Account, i64, String)> {
    let members = enquiry.plants.iter().map(|asked| Account::Member(asked.member.clone()));
    let all = members.chain([Account::Buyer(enquiry.buyer.clone())]);
    all.map(move |account| (account, enquiry.asked_at, enquiry.id.clone()))
}

impl Tables {
    pub(super) fn size_of(&self, buyer: &PrincipalId) -> usize {
        self.indexes.sizes.get(buyer).copied().unwrap_or(0)
    }

    pub(super) fn put_part(&mut self, part: Arc<Part>) {
        let key = part.key();
        self.take_part(&key);
        let size = self.size_of(&part.buyer);
        self.indexes.sizes.put(part.buyer.clone(), size + 1);
        if let Some(booking) = part.follows {
            self.indexes.unsaved.add((part.buyer.clone(), booking, key.clone()));
        }
        self.library.put(key, part);
    }

    pub(super) fn take_part(&mut self, key: &Key) -> Option<Arc<Part>> {
        let part = self.library.take(key)?;
        match self.size_of(&part.buyer) {
            0 | 1 => self.indexes.sizes.take(&part.buyer),
            size => self.indexes.sizes.put(part.buyer.clone(), size - 1),
        }
        if let Some(booking) = part.follows {
            self.indexes.unsaved.take(&(part.buyer.clone(), booking, key.clone()));
        }
        Some(part)
    }

    pub(super) fn put_enquiry(&mut self, enquiry: Arc<Enquiry>) {
        self.purge_enquiry(&enquiry);
        parties(&enquiry).for_each(|key| self.indexes.parties.add(key));
        self.indexes.timeouts.add((enquiry.next_timeout, enquiry.id.clone()));
        self.enquiries.put(enquiry.id.clone(), enquiry);
    }

    pub(super) fn purge_enquiry(&mut self, enquiry: &Enquiry) {
        if let Some(old) = self.enquiries.take(&enquiry.id) {
            parties(&old).for_each(|key| self.indexes.parties.take(&key));
            self.indexes.timeouts.take(&(old.next_timeout, old.id.clone()));
        }
    }

    pub(crate) fn next_timeout(&self) -> Option<i64> {
        self.indexes.timeouts.first().map(|(at, _)| *at)
    }

    pub(crate) fn image(&self) -> PartsImage {
        PartsImage {
            library: self.library.values().cloned().collect(),
            enquiries: self.enquiries.values().cloned().collect(),
        }
    }

    pub(crate) fn from_image(PartsImage { library, enquiries }: PartsImage) -> Tables {
        let mut tables = Tables::default();
        library.into_iter().for_each(|part| tables.put_part(part));
        enquiries.into_iter().for_each(|enquiry| tables.put_enquiry(enquiry));
        tables
    }

    fn undoable(&mut self) -> [&mut dyn Undo; 6] {
        let Tables { library, enquiries, indexes: Indexes { sizes, unsaved, parties, timeouts } } = self;
        [library, enquiries, sizes, unsaved, parties, timeouts]
    }
}

impl Undo for Tables {
    fn keep(&mut self) {
        self.undoable().into_iter().for_each(Undo::keep);
    }

    fn undo(&mut self) {
        self.undoable().into_iter().for_each(Undo::undo);
    }
}
