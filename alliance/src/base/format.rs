//! Storage formats: how log entries and snapshots are written, and by which rules entries are applied.
//!
//! Two releases run side by side during an upgrade, and the older one stops at anything it cannot read. A cluster therefore
//! writes the format that its state names. The leader raises it with a log entry once every member supports the next one.
//!
//! Every format from 14 on is read for good. `features.rs` names the rules that each one adds.

/// A format of entries and snapshots.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Format(u32);

impl Format {
    /// The format of a new cluster until its leader has asked the members what they support. It has the rules of format 14,
    /// and its entries are stamped 14, which every release reads.
    pub(crate) const UNTOLD: Format = Format(1);
    /// The first format that is kept for good.
    pub const V14: Format = Format(14);
    /// Late reports are counted in their own time, cancelled work stays on record, members and callers have limits.
    pub const V15: Format = Format(15);
    /// Sub-lots, pause rules, waits, amendments, the catalogue, plant calendars, people, order details, manual reports and
    /// the ledger.
    pub const V16: Format = Format(16);
    /// Typed messages, order lines and lists, saved import mappings, and fulfilment.
    pub const V17: Format = Format(17);
    /// Members' own work, and drawings and backups on two nodes.
    pub const V18: Format = Format(18);
    /// Agreements, the sources of counts, and stored refusals of agents' events. A machine never runs two own steps at once,
    /// and the second of two starts within a minute ends the first.
    pub const V19: Format = Format(19);
    /// The format of version 0.4.0.
    pub const V20: Format = Format(20);
    /// The format of version 0.5.0.
    pub(crate) const V21: Format = Format(21);
    /// Every format that this release reads, oldest first.
    pub const ALL: &[Format] =
        &[Self::V14, Self::V15, Self::V16, Self::V17, Self::V18, Self::V19, Self::V20, Self::V21];
    /// The oldest format that is read. It never changes.
    pub const OLDEST: Format = Self::V14;
    /// The format of the previous release, from which a rolling upgrade starts. Not a gate.
    pub const PREVIOUS: Format = Self::ALL[Self::ALL.len() - 2];
    /// The format of this release. Not a gate.
    pub const NEWEST: Format = Self::ALL[Self::ALL.len() - 1];
    /// The format of this number, if this release reads it.
    pub fn of(number: u32) -> Option<Format> {
        Some(Format(number)).filter(|format| *format == Self::UNTOLD || Self::ALL.contains(format))
    }

    /// The format before this one.
    pub(crate) fn previous(self) -> Format {
        Format(self.0 - 1)
    }

    /// Its number, as it stands in entries and snapshots.
    pub fn number(self) -> u32 {
        self.0
    }
}

impl Default for Format {
    fn default() -> Self {
        Self::UNTOLD
    }
}

impl std::fmt::Display for Format {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        self.0.fmt(f)
    }
}
