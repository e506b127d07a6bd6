//! Refusals are replicated, so that any leader can repeat those whose acknowledgement was lost.

use super::RefusedReport;
use crate::base::features::Feature;
use crate::base::id::PlantId;
use crate::command::RefusedEvent;
use crate::shopfloor::agent::Agent;
use crate::state::State;
use std::sync::Arc;

/// An agent has at most this many unacknowledged events, so it knows of all earlier refusals.
const UNACKNOWLEDGED_MAX: u64 = 1024;

impl State {
    /// The recently refused events of an outbox, in order.
    pub fn refused_reports(&self, plant: &PlantId, outbox: &str) -> impl Iterator<Item = &RefusedReport> {
        let rows = self.reports.refused_reports.from((plant.clone(), outbox.to_owned(), 0));
        rows.map(|(_, row)| &**row).take_while(move |row| row.plant == *plant && row.outbox == outbox)
    }

    /// Stores a report's refusals, and drops those that the agent must have received.
    pub(in crate::shopfloor) fn keep_refusals(&mut self, agent: &Agent, refused: &[RefusedEvent]) {
        if !self.has(Feature::StoredRefusals) {
            return;
        }

        let Agent { plant, outbox, applied_seq, .. } = agent;
        for RefusedEvent { seq, reason } in refused.iter().cloned() {
            let row = RefusedReport { plant: plant.clone(), outbox: outbox.clone(), seq, reason };
            self.reports.refused_reports.put((plant.clone(), outbox.clone(), seq), Arc::new(row));
        }

        self.drop_refusals(plant, outbox, applied_seq.saturating_sub(UNACKNOWLEDGED_MAX));
    }

    /// Drops the refusals of the outboxes that are forgotten when this agent attaches.
    pub(in crate::shopfloor) fn drop_forgotten_refusals(&mut self, attached: &Agent) {
        let Some(before) = self.agents().get(&attached.plant).cloned() else { return };

        for outbox in &before.earlier {
            if outbox.id != attached.outbox && !attached.earlier.contains(outbox) {
                self.drop_refusals(&attached.plant, &outbox.id, u64::MAX);
            }
        }
    }

    fn drop_refusals(&mut self, plant: &PlantId, outbox: &str, through_seq: u64) {
        let seqs = self.refused_reports(plant, outbox).map(|row| row.seq);
        for seq in Vec::from_iter(seqs.take_while(|seq| *seq <= through_seq)) {
            self.reports.refused_reports.take(&(plant.clone(), outbox.to_owned(), seq));
        }
    }
}
