//! The fulfilment tables of format 18.

use super::outcome_record::OutcomeRecord;
use super::policy_switches::PolicySwitches;
use crate::base::declare::tables;
use crate::base::id::BookingId;
use std::sync::Arc;

/// The key of the policy's extension.
pub(super) const POLICY: u8 = 0;

tables! {
    /// The tables as plain lists, for snapshots.
    #[derive(Clone, Debug, PartialEq, Eq, Default)]
    pub struct OutcomeImage;
    pub(crate) struct OutcomeTables {
        /// Outcome records.
        records: Table<BookingId, Arc<OutcomeRecord>> = key(|row| row.booking),
        /// The policy's extension, unless it is the default.
        policy: Table<u8, PolicySwitches> = single(POLICY),
    }
}

impl OutcomeTables {
    /// Drops the outcome record of a purged booking.
    pub(crate) fn purge(&mut self, id: &BookingId) {
        self.records.take(id);
    }
}
