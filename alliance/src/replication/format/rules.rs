//! Format gates, and raising the format.

use super::Format;
use crate::replication::command::Reply;
use crate::base::refusal::{Reason, Refusal};
use crate::replication::state::State;
use millpool_messages::msg;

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
        let message = msg!(
            "format-too-old",
            "{feature} needs storage format {format}, and the cluster writes {current}; finish upgrading every coordinator and \
             remove any --format-max setting",
            feature,
            format,
            current = self.format
        );
        Err(Refusal::new(Reason::WrongStatus, message))
    }

    /// Goes on to a newer format. It never goes back: what is written could not be read.
    pub(crate) fn raise_format(&mut self, to: Format) -> Result<Reply, Refusal> {
        if to <= self.format {
            let accepted = msg!(
                "accepted-newer-format",
                "a format above {current}, which the cluster writes",
                current = self.format
            );
            return Err(Refusal::of_field(Reason::InvalidField, "format", to, accepted));
        }
        let from = self.format;
        (self.format, self.format_since) = (to, self.revision);
        self.resolve_materials();
        if from < Format::V16 && to >= Format::V16 {
            self.separate_notices();
            self.begin_ledger();
        }
        if from < Format::V17 {
            self.suspend_revoked();
        }
        Ok(Reply::Done)
    }
}
