//! Draft plants and unread messages. Since format 18.

use super::company::Site;
use crate::base::declare::tables;
use crate::base::id::{BookingId, PlantId};
use crate::capacity::registry::Plant;
use crate::ledger::Account;
use std::sync::Arc;

/// Stores a plant with its site.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SavePlant {
    /// The plant, with the revision that it replaces. Its position follows the site's.
    pub plant: Plant,
    /// Its site.
    pub site: Site,
}

/// A plant from the form whose site has never been complete.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct DraftPlant {
    /// The plant.
    pub plant: PlantId,
}

/// The messages about a job that a company has not read.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Unread {
    /// The company.
    pub reader: Account,
    /// The whole booking.
    pub booking: BookingId,
    /// The job.
    pub job: u32,
    /// Their timeline numbers, oldest first.
    pub events: Vec<u32>,
}

/// Marks a job's messages as read.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct MarkRead {
    /// The booking, or one of its lots.
    pub booking: BookingId,
    /// The job.
    pub job: u32,
    /// The last message that was seen.
    pub last_event: u32,
}

tables! {
    /// The tables as plain lists, for snapshots.
    #[derive(Clone, Debug, PartialEq, Eq, Default)]
    pub struct ReminderImage;
    pub(crate) struct Tables {
        /// Draft plants.
        drafts: Table<PlantId, DraftPlant> = key(|row| row.plant.clone()),
        /// A reply reads what it answers, so only one side of a job has unread messages.
        unread: Table<(BookingId, u32), Arc<Unread>> = key(|row| (row.booking, row.job)),
    }
}

impl Tables {
    /// Drops the messages of a purged booking.
    pub(crate) fn purge(&mut self, id: &BookingId) {
        let keys = self.unread.from((*id, 0)).map(|(key, _)| *key).take_while(|key| key.0 == *id);
        for key in keys.collect::<Vec<_>>() {
            self.unread.take(&key);
        }
    }
}
