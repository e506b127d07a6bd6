//! Final check of a queued command, immediately before the call: session, deadline, window, dispatch list and consent.

use crate::consent::{Consents, Rule};
use crate::guard::{AdmissionContext, Guard};
use crate::{CommandRequest, Line};
use millpool_agent_core::clock::Clock;
use millpool_agent_core::command::Admission;
use millpool_agent_core::dispatch::StoredList;
use millpool_messages::{Message, msg};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use tokio::sync::watch;
use tokio::time::Instant;

/// An admitted command and the conditions that it depends on.
pub(super) struct Admitted {
    pub(super) asked: CommandRequest,
    pub(super) needs_consent: bool,
    pub(super) rule: Rule,
    pub(super) clock: Clock,
    pub(super) guard: Guard,
    pub(super) line: watch::Receiver<Line>,
    pub(super) kept: watch::Receiver<Arc<StoredList>>,
    pub(super) consents: Arc<Mutex<Consents>>,
}

impl std::fmt::Debug for Admitted {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        self.asked.fmt(f)
    }
}

impl Admission for Admitted {
    fn id(&self) -> (u64, u32) {
        self.asked.id()
    }

    fn needs_consent(&self) -> bool {
        self.needs_consent
    }

    fn check(&self) -> Result<(), Message> {
        let items = self.kept.borrow().items_of(&self.asked.machine_id);
        let line = self.line.borrow();
        let known = AdmissionContext {
            now: Instant::now(),
            now_ms: self.clock.now_ms(),
            alive: line.alive,
            commanded: true,
            from_afar: self.rule.from_afar,
            sessions: &line.sessions,
            items: &items,
        };
        self.guard.still(&self.asked, &known).map_err(|refused| refused.message())?;
        if self.needs_consent && self.consent().is_none() {
            return Err(msg!(
                "remote-consent-lapsed",
                "the plant's consent to machine motion was withdrawn or has expired"
            ));
        }
        Ok(())
    }

    fn consent(&self) -> Option<Message> {
        let CommandRequest { machine_id, holder, .. } = &self.asked;
        lock(&self.consents).find(machine_id, &self.asked.job(), holder, &self.rule, Instant::now())
    }
}

pub(super) fn lock<T>(shared: &Mutex<T>) -> MutexGuard<'_, T> {
    shared.lock().unwrap_or_else(PoisonError::into_inner)
}
