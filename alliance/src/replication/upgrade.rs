//! Raising the format, and migrating the state to it.

use crate::base::features::Feature;
use crate::base::format::Format;
use crate::base::id::BookingId;
use crate::base::refusal::{Reason, Refusal};
use crate::command::Reply;
use crate::state::State;
use millpool_messages::msg;
use std::collections::BTreeSet;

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

        self.migrate_to(to);
        Ok(Reply::Done)
    }

    pub(super) fn migrate_to(&mut self, to: Format) {
        let unified = Feature::OneRuleSet.since();
        self.format_since = self.revision;

        // The earlier migrations need the earlier rules.
        if self.format < unified {
            self.migrate_earlier(to.min(unified.previous()));
        }
        if self.format < unified && unified <= to {
            self.unify_rules(unified);
        }
        self.format = to;
    }

    fn migrate_earlier(&mut self, to: Format) {
        let from = std::mem::replace(&mut self.format, to);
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
    }

    /// Gives the policy, and every booking that can still change, the records of the one rule set.
    /// It moves no money and keeps every promise.
    fn unify_rules(&mut self, to: Format) {
        let billed = self.ledger.bills().iter().map(|(id, _)| *id);
        let live: BTreeSet<BookingId> = billed.chain(self.travellers().values().map(|t| t.booking)).collect();
        let outdated: Vec<BookingId> = live.iter().copied().filter(|id| !self.has_all_records(*id)).collect();
        let without_lines: Vec<BookingId> =
            outdated.iter().copied().filter(|id| self.price_lines(*id).is_none()).collect();

        for id in &without_lines {
            self.separate_supplies(*id);
            self.migrate_agreement(*id);
        }

        self.format = to;
        self.migrate_policy();
        self.migrate_feishu_channels();
        without_lines.into_iter().for_each(|id| self.migrate_bill(id));
        outdated.into_iter().for_each(|id| self.migrate_traveller(id));
        live.into_iter().for_each(|id| self.migrate_returns(id));
    }

    fn has_all_records(&self, id: BookingId) -> bool {
        self.outcome_record(id).is_some() && self.price_lines(id).is_some()
    }
}
