//! Rules for restoring a state.

use crate::base::format::Format;
use crate::base::restoration::*;
use crate::ledger::Body;
use crate::shopfloor::remote::SESSIONS_SKIPPED;
use crate::state::State;
use millpool_messages::msg;
use std::sync::Arc;

impl State {
    /// What the alliance was restored from, the latest last.
    pub fn restorations(&self) -> &[Restoration] {
        &self.restorations
    }

    /// This state as the beginning of a new cluster, in the newest format.
    pub fn restored(mut self, cluster: &str, at: i64, reason: &str) -> State {
        let restoration = Restoration {
            cluster: cluster.to_owned(),
            revision: self.revision,
            state_at: self.now,
            at,
            reason: reason.to_owned(),
        };
        self.restorations.push(restoration.clone());
        let too_many = self.restorations.len().saturating_sub(RESTORATIONS_MAX);
        self.restorations.drain(..too_many);
        self.revision = revision_restored(self.revision, at);
        self.bookings_given = above(self.bookings_given + BOOKINGS_SKIPPED, at, BOOKINGS_A_SECOND);
        self.sessions_given = above(self.sessions_given + SESSIONS_SKIPPED, at, BOOKINGS_A_SECOND);
        self.close_all_sessions(&msg!("session-alliance-restored", "the alliance was restored"));
        self.migrate_to(Format::NEWEST);
        self.own.skip_numbers();
        self.fall_silent();
        self.ledger.fork(cluster);
        self.log(Body::Restoration(Arc::new(restoration)));
        self.repair_own_plans();
        self.keep();
        self
    }
}
