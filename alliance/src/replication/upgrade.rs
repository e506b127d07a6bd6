//! Format gates, and raising the format.

use crate::base::features::Feature;
use crate::base::format::Format;
use crate::base::refusal::{Reason, Refusal};
use crate::command::Reply;
use crate::state::State;
use millpool_messages::msg;

impl State {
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

        if to.adds(Feature::PlantCalendars, from) {
            self.separate_notices();
        }
        if to.adds(Feature::Ledger, from) {
            self.begin_ledger();
        }
        if to.adds(Feature::CompanyAccess, from) {
            self.suspend_revoked();
        }
        if to.adds(Feature::OwnAssumedProgress, from) {
            self.repair_own_plans();
        }
        if to.adds(Feature::FeishuKind, from) {
            self.migrate_feishu_channels();
        }

        Ok(Reply::Done)
    }
}
