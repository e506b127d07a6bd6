//! A plant's agent, and how far its outboxes are applied.

use crate::base::id::PlantId;
use crate::base::injected::{Bug, planted};

/// Outboxes of a plant that are remembered, the one in use among them.
pub const OUTBOXES_MAX: usize = 8;

/// A plant's agent.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Agent {
    /// The plant.
    pub plant: PlantId,
    /// Its name.
    pub agent: String,
    /// Identity of its outbox.
    pub outbox: String,
    /// Highest event applied.
    pub applied_seq: u64,
    /// Outboxes that served the plant before and may come back, the latest last.
    pub earlier: Vec<Outbox>,
}

/// How far an outbox is applied.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Outbox {
    /// Its identity.
    pub id: String,
    /// Highest event applied.
    pub applied_seq: u64,
}

impl Agent {
    /// The agent after it attaches with this outbox. A known outbox resumes at its last applied event, so that nothing is
    /// applied twice after a spare computer has stood in.
    pub(crate) fn with_outbox(&self, agent: String, outbox: String) -> Agent {
        let mut earlier = self.earlier.clone();
        // An outbox with no applied event counts as unknown.
        if self.applied_seq > 0 {
            earlier.push(Outbox { id: self.outbox.clone(), applied_seq: self.applied_seq });
        }
        let known = earlier.iter().position(|o| o.id == outbox && !planted(Bug::OutboxForgotten));
        let applied_seq = known.map_or(0, |at| earlier.remove(at).applied_seq);
        earlier.drain(..earlier.len().saturating_sub(OUTBOXES_MAX - 1));
        Agent { plant: self.plant.clone(), agent, outbox, applied_seq, earlier }
    }
}
