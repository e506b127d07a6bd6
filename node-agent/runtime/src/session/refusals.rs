//! Events that the coordinator has refused.

use super::Session;
use millpool_agent_core::outbox::OutboxError;
use millpool_proto::v1::{RefusedEvent, Welcome};

impl Session {
    /// Shows refusals, and has the machines compare their work with the dispatch list again.
    pub(super) async fn take_refusals(&self, refused: &[RefusedEvent]) -> Result<(), OutboxError> {
        if refused.is_empty() {
            return Ok(());
        }

        self.dispatch.show_again();
        self.outbox.refuse(refused.iter().map(|event| event.seq).collect()).await?;

        let plant = self.options.plant_id.as_str();
        for RefusedEvent { seq, reason } in refused {
            tracing::warn!(plant, seq, why = reason, "the coordinator rejected an event");
            metrics::counter!("millpool_agent_events_refused_total", "plant" => plant.to_owned())
                .increment(1);
            self.health.add_refused(*seq, reason);
        }
        Ok(())
    }

    /// Takes the refusals whose acknowledgement was lost with the last connection.
    pub(super) async fn take_missed_refusals(
        &self,
        welcome: &Welcome,
        acked_seq: u64,
    ) -> Result<(), OutboxError> {
        let known = welcome.refused.partition_point(|event| event.seq <= acked_seq);
        self.take_refusals(&welcome.refused[known..]).await
    }
}
