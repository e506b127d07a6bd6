//! Raises the storage format before a leader serves its first request.
//!
//! [`crate::upgrade`] raises it in the background, a moment after the election. Without this step, a client of a new or freshly
//! upgraded cluster would be refused the newest features during that moment.

use super::Planner;
use crate::requests::upgrade::supported_above;
use millpool_alliance::ledger::{Billing, Key};
use millpool_alliance::{Command, Entry, Feature, State};
use std::time::Duration;

/// How long the first request of a term waits for the members' answers.
const MEMBERS_DEADLINE: Duration = Duration::from_secs(1);

impl Planner {
    /// Gives the audit log its secret, as soon as the format has one.
    pub(super) async fn set_ledger_key(&mut self) {
        let lacks_key = |state: &State| state.has(Feature::Ledger) && state.ledger().head().key.is_none();
        let is_due = match &self.speculative {
            Some(speculative) => lacks_key(&speculative.state),
            None => self.consensus.with_view(|view| lacks_key(&view.state.0)),
        };
        if !is_due {
            return;
        }
        let command = match crate::consensus::fresh_secret() {
            Ok(secret) => Command::Billing(Box::new(Billing::SetKey(Key(secret)))),
            Err(error) => return tracing::error!(%error, "no randomness for the audit log's key"),
        };
        // After a failure the next request or housekeeping tries again.
        let _ = self
            .commit(Entry { at: self.clock.now_s(), caller: crate::operator(), request: None, command })
            .await;
    }

    /// Tries once per term, so that an unreachable or older member delays only one request.
    pub(super) async fn raise_format_first(&mut self) {
        let leadership = self.consensus.leadership();
        if !leadership.is_ready || self.format_checked_in.replace(leadership.term) == Some(leadership.term) {
            return;
        }
        let (from, newest) = self.consensus.with_view(|view| (view.state.0.format(), view.state.1));
        if from >= newest {
            return;
        }
        let supported = tokio::time::timeout(MEMBERS_DEADLINE, supported_above(&self.consensus, from)).await;
        let Ok(Some(to)) = supported else { return };
        let (at, caller) = (self.clock.now_s(), crate::operator());
        // Later entries follow this one in the log, so nothing waits for its commit.
        match self.commit(Entry { at, caller, request: None, command: Command::RaiseFormat { to } }).await {
            Ok(_) => tracing::info!("every coordinator supports format {to}; the cluster now writes it"),
            Err(failure) => tracing::warn!(%failure, "the format stays {from}"),
        }
    }
}
