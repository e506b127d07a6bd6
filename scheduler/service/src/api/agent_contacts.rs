//! Each agent's version, last contact and last refusal, kept in the leader's memory.

use millpool_alliance::PlantId;
use millpool_messages::Message;
use std::collections::BTreeMap;
use std::sync::{Mutex, PoisonError};
use std::time::Duration;
use tokio::time::Instant;
use tonic::Status;
use tonic_types::StatusExt as _;

/// A refused agent retries within 20 s, so an older refusal is stale.
const REFUSAL_KEPT: Duration = Duration::from_secs(60);
const VERSION_LENGTH_MAX: usize = 40;

/// What this node last heard from a plant's agent.
#[derive(Clone, Default)]
pub(super) struct Contact {
    pub(super) version: String,
    /// Seconds of the alliance's clock; 0 for never.
    pub(super) heard_s: i64,
    refusal: Option<Refused>,
}

/// Why an agent was not admitted.
#[derive(Clone)]
pub(super) struct Refused {
    pub(super) reason: String,
    pub(super) message: Message,
    at: Instant,
}

impl Contact {
    /// The last refusal, if it is recent.
    pub(super) fn refusal(&self) -> Option<&Refused> {
        self.refusal.as_ref().filter(|refused| refused.at.elapsed() < REFUSAL_KEPT)
    }
}

/// The contacts, by registered plant.
#[derive(Default)]
pub(super) struct AgentContacts(Mutex<BTreeMap<PlantId, Contact>>);

impl AgentContacts {
    pub(super) fn of(&self, plant: &PlantId) -> Contact {
        self.0.lock().unwrap_or_else(PoisonError::into_inner).get(plant).cloned().unwrap_or_default()
    }

    pub(super) fn admitted(&self, plant: &PlantId, version: &str, now_s: i64) {
        let version = version.chars().filter(char::is_ascii_graphic).take(VERSION_LENGTH_MAX).collect();
        self.change(plant, |contact| *contact = Contact { version, heard_s: now_s, refusal: None });
    }

    pub(super) fn heard(&self, plant: &PlantId, now_s: i64) {
        self.change(plant, |contact| contact.heard_s = now_s);
    }

    pub(super) fn refused(&self, plant: &PlantId, status: &Status) {
        let Some(info) = status.get_details_error_info() else { return };
        let Some(message) = Message::from_metadata(|key| info.metadata.get(key), status.message()) else {
            return;
        };
        let refused = Refused { reason: info.reason, message, at: Instant::now() };
        self.change(plant, |contact| contact.refusal = Some(refused));
    }

    fn change(&self, plant: &PlantId, change: impl FnOnce(&mut Contact)) {
        change(self.0.lock().unwrap_or_else(PoisonError::into_inner).entry(plant.clone()).or_default());
    }
}
