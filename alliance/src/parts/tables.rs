//! The tables of parts and enquiries, and their indexes.

use super::enquiry::Enquiry;
use super::library::{Key, Part};
use crate::base::declare::tables;
use crate::base::encoding::checksum;
use crate::base::id::{BookingId, PrincipalId};
use crate::base::table::Index;
use crate::ledger::Account;
use crate::orders::order::Order;
use std::sync::Arc;

tables! {
    /// The tables as plain lists, for snapshots.
    #[derive(Clone, Debug, PartialEq, Eq, Default)]
    pub struct PartsImage;
    pub(crate) struct Tables {
        /// All buyers' parts.
        library: Table<Key, Arc<Part>> = insert(Self::put_part),
        /// Enquiries.
        enquiries: Table<String, Arc<Enquiry>> = insert(Self::put_enquiry),
    }
    indexes {
        /// The size of each library.
        sizes: Index<PrincipalId, usize>,
        /// The parts that follow a booking, oldest first within a library.
        unsaved: Index<(PrincipalId, BookingId, Key)>,
        /// The buyers that have a part, by its [`likeness`].
        owners: Index<(u64, PrincipalId)>,
        /// Each party's enquiries, oldest first.
        parties: Index<(Account, i64, String)>,
        timeouts: Index<(i64, String)>,
    }
}

fn parties(enquiry: &Enquiry) -> impl Iterator<Item = (Account, i64, String)> {
    let members = enquiry.plants.iter().map(|asked| Account::Member(asked.member.clone()));
    let all = members.chain([Account::Buyer(enquiry.buyer.clone())]);
    all.map(move |account| (account, enquiry.asked_at, enquiry.id.clone()))
}

/// A hash of a part's number, revision and blank.
fn likeness(order: &Order) -> u64 {
    checksum(&(order.part_name(), order.size))
}

impl Tables {
    /// The buyers whose libraries have a part like this order's.
    pub(crate) fn owners_of(&self, order: &Order) -> impl Iterator<Item = &PrincipalId> {
        let hash = likeness(order);
        let later = self.owners.range((hash, PrincipalId::trusted(""))..);
        later.take_while(move |(other, _)| *other == hash).map(|(_, buyer)| buyer)
    }

    pub(super) fn size_of(&self, buyer: &PrincipalId) -> usize {
        self.sizes.get(buyer).copied().unwrap_or(0)
    }

    pub(super) fn put_part(&mut self, part: Arc<Part>) {
        let key = part.key();
        self.take_part(&key);
        let size = self.size_of(&part.buyer);
        self.sizes.put(part.buyer.clone(), size + 1);
        if let Some(booking) = part.follows {
            self.unsaved.add((part.buyer.clone(), booking, key.clone()));
        }
        self.owners.add((likeness(&part.order), part.buyer.clone()));
        self.library.put(key, part);
    }

    pub(super) fn take_part(&mut self, key: &Key) -> Option<Arc<Part>> {
        let part = self.library.take(key)?;
        match self.size_of(&part.buyer) {
            0 | 1 => self.sizes.take(&part.buyer),
            size => self.sizes.put(part.buyer.clone(), size - 1),
        }
        if let Some(booking) = part.follows {
            self.unsaved.take(&(part.buyer.clone(), booking, key.clone()));
        }
        self.owners.take(&(likeness(&part.order), part.buyer.clone()));
        Some(part)
    }

    pub(super) fn put_enquiry(&mut self, enquiry: Arc<Enquiry>) {
        self.purge_enquiry(&enquiry);
        parties(&enquiry).for_each(|key| self.parties.add(key));
        self.timeouts.add((enquiry.next_timeout, enquiry.id.clone()));
        self.enquiries.put(enquiry.id.clone(), enquiry);
    }

    pub(super) fn purge_enquiry(&mut self, enquiry: &Enquiry) {
        if let Some(old) = self.enquiries.take(&enquiry.id) {
            parties(&old).for_each(|key| self.parties.take(&key));
            self.timeouts.take(&(old.next_timeout, old.id.clone()));
        }
    }

    pub(crate) fn next_timeout(&self) -> Option<i64> {
        self.timeouts.first().map(|(at, _)| *at)
    }
}
