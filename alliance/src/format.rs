//! In which format the alliance's entries and snapshots are written, and by which rules they are played.
//!
//! Coordinators of two versions work side by side while a cluster is upgraded, and the older one stops at what it does
//! not understand. So a cluster writes the format that its state names, and goes to the next one by an entry of the
//! log, which the leader writes once every member understands it.
//!
//! A version knows two formats: its own, and the one before. What the rules do otherwise in the former one asks
//! [`Format::is_former`], and goes when the next format comes.

use crate::command::Reply;
use crate::refusal::{Reason, Refusal};
use crate::state::State;

/// A format of entries and snapshots.
///
/// - 14: the first that is still known;
/// - 15: what is told late of work counts in the time in which it was in hand ([`crate::account`]), what was made of a
///   booking that an operator cancels stays on record (`given_up.rs`), a member has so many plants and machines at most,
///   and a caller so many large answers ([`crate::answer`]).
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Format(u32);

impl Format {
    /// In which an alliance begins: until its coordinators have told what they understand, which takes a moment.
    const UNTOLD: Format = Format(1);
    /// The oldest format that is read.
    pub const V14: Format = Format(14);
    /// Late reports are counted in their own time, cancelled work stays on record, members and callers have limits.
    pub const V15: Format = Format(15);
    /// Sub-lots, pause rules, waits, amendments, the catalogue and plant calendars.
    pub const V16: Format = Format(16);
    /// That of the release before this one.
    pub const FORMER: Format = Self::V14;
    /// That of this release.
    pub const NEWEST: Format = Self::V16;

    /// The format of this number, if this version knows it.
    pub fn of(number: u32) -> Option<Format> {
        let is_known =
            |format: &Format| *format == Self::UNTOLD || (Self::FORMER..=Self::NEWEST).contains(format);
        Some(Format(number)).filter(is_known)
    }

    /// Its number, as it stands in entries and snapshots.
    pub fn number(self) -> u32 {
        self.0
    }

    /// Whether the rules are still those of the version before this one.
    pub fn is_former(self) -> bool {
        self < Self::V15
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

impl State {
    /// The format in which the cluster writes.
    pub fn format(&self) -> Format {
        self.format
    }

    /// The revision since which it does.
    pub fn format_since(&self) -> u64 {
        self.format_since
    }

    /// Refuses `feature` until the cluster writes `format`: a coordinator of an older release would ignore or misread it.
    pub fn require_format(&self, format: Format, feature: &str) -> Result<(), Refusal> {
        if self.format >= format {
            return Ok(());
        }
        let message = format!(
            "{feature} needs storage format {format}, and the cluster writes {}; finish upgrading every coordinator and \
             remove any --format-max setting",
            self.format
        );
        Err(Refusal::because(Reason::WrongStatus, message))
    }

    /// Goes on to a newer format. It never goes back: what is written could not be read.
    pub(crate) fn raise_format(&mut self, to: Format) -> Result<Reply, Refusal> {
        if to <= self.format {
            let accepted = format!("a format above {}, which the cluster writes", self.format);
            return Err(Refusal::invalid(Reason::InvalidField, "format", to, &accepted));
        }
        (self.format, self.format_since) = (to, self.revision);
        Ok(Reply::Done)
    }
}
