//! The alliance's state as the consensus crate drives it: bytes in, outcomes out.

use crate::consensus::archive::Content;
use crate::consensus::{Applied, ApplyError, DecodeError, Revision, StateMachine};
use crate::injected::{Bug, planted};
use crate::{records, wire};
use millpool_alliance::command::Changes;
use millpool_alliance::{Format, Outcome, State};
use std::sync::Arc;

/// The state machine of the log, and the newest format that this node reads.
#[derive(Clone)]
pub struct Replica(pub State, pub Format);

impl Default for Replica {
    fn default() -> Self {
        Self(State::default(), Format::NEWEST)
    }
}

impl StateMachine for Replica {
    type Reply = Arc<Outcome>;
    type Event = Arc<Changes>;

    fn apply(
        &mut self,
        revision: Revision,
        entry: &[u8],
    ) -> Result<Applied<Self::Reply, Self::Event>, ApplyError> {
        let (entry, actor) = wire::command::decode_by(entry, self.1)
            .map_err(|refusal| ApplyError(refusal.message.to_string()))?;
        let outcome = self.0.apply_by(revision, &entry, actor);
        // Events are kept for watchers, and must not keep sealed records in memory.
        let event = Arc::new(Changes { sealed: Vec::new(), ..outcome.changes.clone() });
        Ok(Applied { reply: Arc::new(outcome), event: Some(event) })
    }

    fn encode(&self) -> Vec<u8> {
        wire::snapshot::encode(&self.0.image())
    }

    fn decode(&self, bytes: &[u8]) -> Result<Self, DecodeError> {
        let image = wire::snapshot::decode(bytes, self.1);
        let mut image = image.map_err(|refusal| DecodeError(refusal.message.to_string()))?;
        if planted(Bug::AnswersForgotten) {
            image.answers.clear();
        }
        Ok(Replica(State::from_image(image), self.1))
    }

    fn revision(&self) -> Revision {
        self.0.revision()
    }

    fn format(&self) -> u32 {
        self.0.format().number()
    }

    fn sealed(reply: &Self::Reply) -> Vec<(u64, Content)> {
        let sealed = reply.changes.sealed.iter().cloned();
        sealed
            .map(|segment| (segment.number, Arc::new(move || records::segment::encode(&segment)) as Content))
            .collect()
    }

    fn segments(&self) -> u64 {
        self.0.ledger().head().segments
    }

    fn hash(&self) -> u64 {
        self.0.hash()
    }
}
